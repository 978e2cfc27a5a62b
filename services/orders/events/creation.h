/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Validates and stores order.created and credit_note.issued, as an event or as a first version.
 *
 * Only the checks can fail, and they change nothing. The rules are in
 * docs/reference/rules/orders.md.
 */
#ifndef TALLY_ORDERS_CREATION_H
#define TALLY_ORDERS_CREATION_H

#include "services/orders/model/record.h"

/* Checks that the payees of the splits are distinct. */
struct verdict check_payees(const struct order_created_split_list *);
bool event_is_credit_note(const struct event *);
/* Returns true if a creation with this content digest created the order, under any event ID. */
bool creation_was_applied(const struct order *, uint64_t content);
/* The check prepares the price, the rate and the sellers' terms for creation_store(). */
struct verdict creation_check(const struct folding *, const struct event *, struct order *draft,
                              struct order_split *frozen);
void creation_store(const struct folding *, const struct event *, const struct order *draft,
                    const struct order_split *frozen);

#endif
