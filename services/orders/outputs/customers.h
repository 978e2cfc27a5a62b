/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reports purchases to tally-leads if the company counts customers, and sales if they can conflict
 * with a deal registration.
 *
 * The order records whether it is counted, so older orders can be reported later and none is
 * reported twice. A counted order stays up to date even if the company disables the setting.
 * Nothing here fails.
 *
 * The rules are in docs/reference/rules/balances.md.
 */
#ifndef TALLY_ORDERS_CUSTOMERS_H
#define TALLY_ORDERS_CUSTOMERS_H

#include "services/orders/model/record.h"

extern const struct output orders_purchases, orders_sales;

/* Returns true for a purchase that tally-leads does not count yet. */
bool customers_miss(const struct order *);
/* Records whether tally-leads counts the order from now on. */
void customers_settle(const struct folding *);

/* Returns whether tally-leads should compare the order with its customer's deal registrations. */
bool customers_check_registrations(const struct folding *);

void customers_send_change(const struct folding *, const struct order *before,
                           const struct held *cause);

#endif
