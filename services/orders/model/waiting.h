/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Events that wait for what they need of their order, and in which order they are applied.
 *
 * They live in the order's record (order.internal) with the ids that it knows, and both are
 * bounded: LIMIT_ORDER_EVENTS ids, LIMIT_ORDER_HELD waiting events. Nothing here fails.
 *
 * Source of the rules: docs/reference/rules/orders.md, "Orders in".
 */
#ifndef TALLY_ORDERS_WAITING_H
#define TALLY_ORDERS_WAITING_H

#include "common/runtime/held.h"
#include "common/runtime/ids.h"
#include "services/orders/model/record.h"
#include "services/shared/record_version.h"

#define WAITING_ORDERS_KEY "waiting:orders"

/* A refused event leaves no id behind, so that a redrive works; nor does one that came to nothing:
 * who sends a payment again and again under new ids would use up the order's room for events. */
bool ids_have_room(const struct folding *, enum step);

/* Is what the event needs there? */
typedef bool waiting_ready(const struct folding *, const struct held *fact);

/* Returns false if the event's data is too large to wait beside the other held events. */
bool waiting_has_capacity(const struct folding *, const struct held *fact, const struct event *);
void waiting_add(const struct folding *, const struct held *fact, const struct event *);
/* The first one, in the order of application, that is ready; count: none is. */
uint32_t waiting_first_ready(const struct folding *, waiting_ready *);
struct held waiting_take(const struct folding *, uint32_t index);
struct version_stamp stamp_of_fact(const struct held *);
/* Drops any held version of the same record, so that a held version is always the latest. */
void waiting_drop_versions(const struct folding *, const struct held *version);
/* Returns true if the event has another currency, which a version can still give the order. */
bool waiting_needs_currency(const struct order *, const struct held *fact);
/* Returns the JSON pointer of the ID that is missing: that of the order, or else of the payment. */
const char *path_of_missing(const struct order *);
/* Returns the rejection that a held event receives if it expires. */
struct verdict waiting_cause(const struct order *, const struct held *fact);
/* Does the same, but disregards the currency. */
struct verdict waiting_cause_of_transfer(const struct order *, const struct held *fact);
/* To the DLQ with its original bytes. */
void waiting_refuse(const struct folding *, const struct held *fact, enum reason, const char *path);
/* Updates the timer after the list of held events has changed. */
void waiting_set_due(struct order *);
/* Updates both the timer and the order's entry in WAITING_ORDERS_KEY. */
void waiting_update(const struct folding *);
/* Does so if an event has deleted or restored the order. The flag is from before that event. */
void waiting_follow_deletion(const struct folding *, bool held_indefinitely);
/* Returns true if the held event is a payment that the void of its order does not cover. */
bool waiting_payment_is_orphaned(const struct order *, const struct held *);

#endif
