/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recognizes files that only update a source: a single order, or new and newly paid orders. Their
 * dates overlap earlier exports, but an absent order has not been deleted. A complete export
 * differs because it repeats orders that have no new payment.
 *
 * Files without orders are an update if they have a single payment, refund or credit, or only
 * remove such transfers. Everything is allocated in the session's arena, and nothing fails.
 */
#ifndef TALLY_IMPORT_UPDATE_FILES_H
#define TALLY_IMPORT_UPDATE_FILES_H

#include "services/office/import/history/baseline.h"

/* The time is that of the row's `time` field, or 0. */
void update_files_add_row(struct baseline *, const struct row *, int64_t at_ms);
void update_files_add_event(struct baseline *, const struct message *, const struct event *);
/* Call this after the events, with the number of the source's orders that the files lack. */
bool update_files_recognize(struct baseline *, unsigned absent_orders);

/* The transfers in the files. A zeroed value has no rows. */
struct transfer_update {
	struct str first_key;
	int64_t receipt_micros; /* The amount of a receipt that names no order, or 0. */
	int32_t receipt_day;
	bool has_orders, has_several, has_amounts;
	bool is_repeated; /* An import of other files has sent one of the transfers. */
};

void transfer_update_add_row(struct transfer_update *, const struct row *, int64_t at_ms);
/* Receives the logged events of the transfers that are in the files. */
void transfer_update_add_event(struct transfer_update *, const struct baseline *,
                               const struct message *);
/* Call this after the events, with the number of the source's transfers that the files lack. */
bool transfer_update_recognize(const struct transfer_update *, const struct baseline *,
                               unsigned absent_transfers);
/* Returns true if a new receipt that names no order may be this stored payment under another ID.
 * duplicates.h compares only the transfers of the same order. */
bool transfer_update_equals(const struct transfer_update *, const struct baseline *,
                            const struct logged_transfer *);

#endif
