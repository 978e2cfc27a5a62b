/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lists the payments and refunds whose order is unknown, perhaps because its ID was mistyped.
 *
 * Such a transfer is the same `waiting` item before and after it expires, so one decision covers
 * it. If the order's creation was rejected, the decision about that rejection covers its transfers.
 * Memory and errors follow the conventions in session.h.
 */
#ifndef TALLY_CORRECTIONS_UNMATCHED_TRANSFERS_H
#define TALLY_CORRECTIONS_UNMATCHED_TRANSFERS_H

#include "events.h"
#include "services/lib/session/open_item.h"
#include "services/office/pay/cash_rules.h"

bool event_is_transfer(const struct held *);
/* Returns true if the event is a void of the transfer, or of its payment. */
bool event_voids_transfer(const struct held *event, const struct held *transfer);
/* Returns true if the order holds such a void, or a void of itself. */
bool order_voids_transfer(const struct order *, const struct held *transfer);
bool transfer_can_affect_pay(struct cash_rules, const struct held *transfer);

struct unmatched_transfers {
	struct item_search *search;
	struct cash_rules rules;
	struct open_item *items;
	unsigned count, capacity;
};

/* The item only informs if the transfer cannot affect pay. */
void unmatched_transfer_add(struct unmatched_transfers *, struct str order_id,
                            const struct held *transfer, struct str message);
/* Adds the collected items to the search. */
struct rc unmatched_transfers_report(const struct unmatched_transfers *);

#endif
