/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the orders that a list or a sorted set names. Memory and errors follow session.h. */
#ifndef TALLY_CORRECTIONS_LISTED_ORDERS_H
#define TALLY_CORRECTIONS_LISTED_ORDERS_H

#include "events.h"
#include "services/lib/session/session.h"
#include "services/office/pay/cash_rules.h"

/* The order is valid only during the call. */
typedef void listed_order_fn(void *self, const struct order *);

/* Visits the orders, including archived ones. An ID without an order is skipped. */
struct rc listed_orders_each(struct session *, struct str_list ids, listed_order_fn *, void *self);
/* Does the same for the members of a sorted set whose day is at most `last_day`. It fails with
 * RC_DATA if one of those orders is missing. */
struct rc indexed_orders_each(struct session *, struct str set, int64_t last_day, listed_order_fn *,
                              void *self);
/* Does the same for the orders that have waiting events, whether or not they were created. */
struct rc waiting_orders_each(struct session *, listed_order_fn *, void *self);
/* Appends the IDs of the entities that have a timer. The prefix is their kind and a slash. */
struct rc timers_list(struct session *, const struct worker *, struct str prefix,
                      struct str_list *ids);
/* Returns false if a close only warns of the event. */
bool waiting_event_is_item(const struct reference *, struct cash_rules, const struct order *,
                           const struct held *);
struct str waiting_event_message(const struct order *, const struct held *, struct arena *);

#endif
