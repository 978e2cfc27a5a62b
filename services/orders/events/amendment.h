/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Validates and applies order.amended.
 *
 * Each field of an order has the value of the latest amendment that names it, by
 * time, then id, whenever it arrives. amount, lines, tax and shipping are one field.
 * Different values with the same time are also an open item (ties.h).
 * Whoever was ever in the order keeps the terms that were frozen then; only a
 * recalculation reads them anew.
 *
 * Source of the rules: docs/reference/rules/corrections.md "Events" and "Late or wrong
 * reference data".
 */
#ifndef TALLY_ORDERS_AMENDMENT_H
#define TALLY_ORDERS_AMENDMENT_H

#include "services/orders/model/record.h"

void splits_replace(const struct folding *, const struct order_split *frozen, uint32_t count);
/* These give a copy of an order the payees of an event, without their terms, for field_digest(). */
void state_splits(struct order *stated, const struct order_created_split_list *, struct arena *);
void state_overlays(struct order *stated, const struct order_created_overlay_list *,
                    struct arena *);
/* Adopts the credit rules for exchanges and line taxes, which the superseded rules do not know. */
void price_adopt_rules(const struct folding *);
/* These checks need neither the order nor reference data. */
struct verdict check_amended_alone(const struct order_amended *);
step_check check_amended;
step_apply apply_amended;
/* Only pay_by and the partner change the due date. The order's own pay_by takes precedence. */
void amend_due_date(const struct folding *, const struct order_amended *amended,
                    const struct held *fact, bool names_partner);
/* Returns true if a later event has already set the field. */
bool amendment_is_superseded(const struct order *, struct str field, const struct held *fact);
/* Records that the event sets the field, or returns false if the event is superseded. */
bool amendment_record(const struct folding *, struct str field, const struct held *fact);

#endif
