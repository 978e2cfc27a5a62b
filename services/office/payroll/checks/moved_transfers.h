/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds payments and refunds that their source has moved to another order without deleting the
 * former record, so that they count twice.
 *
 * An ID needs to be unique only within its order, so an equal ID alone proves nothing. The rules
 * are in docs/reference/rules/versions.md. Imports detect their own moves. Memory and errors
 * follow session.h.
 */
#ifndef TALLY_PAYROLL_MOVED_TRANSFERS_H
#define TALLY_PAYROLL_MOVED_TRANSFERS_H

#include "services/office/payroll/close/close_state.h"

struct moved_transfers {
	struct closing *closing;
	struct id_map by_id, sources;
	struct id_map
		other_days; /* A copy can be among the orders of these days outside the month. */
	struct id_map by_value; /* The watched payments, by amount and time. */
	unsigned order_count;
};

/* Initializes a struct cash_part from a stored or held transfer. */
#define TRANSFER_PART_OF(record)                                                    \
	.payment_id = (record)->payment_id, .amount_minor = (record)->amount_minor, \
	.time_ms = (record)->time_ms

/* A payment or refund that does not count in its own order. */
struct sent_transfer {
	struct str id;
	bool is_refund;
	int64_t source; /* See transfer_source_sender(). */
	int64_t amount_minor, time_ms;
};

struct transfer_holders {
	struct str_list order_ids;
	/* These orders have the ID from the same source, whose IDs are otherwise unique. */
	struct str_list with_unique_id;
};

struct moved_transfers moved_transfers_start(struct closing *);
void moved_transfers_add_order(struct moved_transfers *, const struct order *);
/* Notes the time of a payment or refund that has arrived since the previous close. */
void moved_transfers_add_arrival(struct moved_transfers *, int64_t time_ms);
/* Reads the orders of the other days, and adds one open item for each moved transfer. */
struct rc moved_transfers_report(struct moved_transfers *, const struct fleet *orders);
/* Makes the report also search the orders of the transfer's day for its ID. */
void moved_transfers_watch(struct moved_transfers *, const struct sent_transfer *);
/* Makes the report also search for a watched payment's amount and time under other IDs. */
void moved_transfers_watch_value(struct moved_transfers *, const struct sent_transfer *);
/* After the report, this returns the order of the only payment with that amount and time. The
 * result is absent if there are several such payments, or none. */
struct str moved_transfers_find_equal(const struct moved_transfers *, const struct sent_transfer *);
/* After the report, this adds the orders in which the transfer's ID counts, unless it is reused. */
void moved_transfers_add_holders(const struct moved_transfers *, const struct sent_transfer *,
                                 struct transfer_holders *);

#endif
