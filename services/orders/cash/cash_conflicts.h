/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds reports about an order's cash that contradict each other, so that the close can list them.
 * These checks never change how much cash counts. Nothing here fails.
 */
#ifndef TALLY_ORDERS_CASH_CONFLICTS_H
#define TALLY_ORDERS_CASH_CONFLICTS_H

#include "services/orders/cash/cash_parts.h"

/* Adds doubts to the draft. Call this before the refunds are assigned to payments. */
void cash_find_conflicts(struct cash_draft *, const struct parts *, bool refunds);
/* Returns true if the order may already count this payment or refund under other IDs. */
bool transfer_repeats_another(const struct folding *, const struct held *);
/* Adds a doubt for each chargeback whose place is partly taken by later refunds, although the
 * order has `spare_minor` of other cash. Call this after the refunds are assigned. */
void cash_check_chargebacks(struct cash_draft *, const struct parts *refunds, int64_t spare_minor);
/* Drops the doubts about duplicates that were refunded. Call this after assigning the refunds. */
void cash_settle_conflicts(struct cash_draft *, const struct parts *payments);
/* Returns true if two transfers of one source are distinct merely because their IDs differ. */
bool cash_trusts_ids(const struct order_transfer *, const struct order_transfer *);

#endif
