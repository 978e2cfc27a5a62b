/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recognizes an order that its source has renumbered without deleting the former order.
 *
 * Orders that share a contract and a payment are copies. Deleting only one of those records would
 * leave the rest of the order counting twice, so the advice is to delete a whole order. Memory and
 * errors follow the conventions in session.h.
 */
#ifndef TALLY_CORRECTIONS_COPIED_ORDERS_H
#define TALLY_CORRECTIONS_COPIED_ORDERS_H

#include "common/codec/record.h"
#include "services/lib/session/session.h"

struct copied_orders {
	struct str message;        /* This is absent unless two of the orders are copies. */
	struct str_list deletions; /* The data of order.voided, if one copy is the older one. */
	bool contract_counts_twice;
};

/* Describes the first two of the orders that are copies. A deleted contract is evidence too. */
struct rc copied_orders_find(struct session *, struct str_list order_ids, struct copied_orders *);

#endif
