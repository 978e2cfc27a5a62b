/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tracks corrections that have the same time but state different values.
 *
 * The event ID selects one of them, so that results do not depend on arrival order. That choice
 * can be wrong, so the tie is an open item until a later correction settles it. A tie is an entry
 * in the order's `amendments`, whose `field` is one of the kinds below and whose `id` is the
 * subject. Orders without ties therefore store nothing. Nothing here fails.
 */
#ifndef TALLY_ORDERS_TIES_H
#define TALLY_ORDERS_TIES_H

#include "services/orders/model/corrections.h"

#define TIED_FIELD STR(TIE_PREFIX "field")             /* The subject is the field's name. */
#define TIED_CREDIT STR(TIE_PREFIX "credit")           /* The subject is the credit's ID. */
#define TIED_CREDIT_DATE STR(TIE_PREFIX "credit_date") /* The subject is the credit's ID. */

static inline bool times_are_equal(int64_t a_ms, int64_t b_ms)
{
	return a_ms == b_ms;
}

/* Returns true if the latest correction of the field has this time, and `stated` contradicts it. */
bool field_is_tied(const struct folding *, struct str field, const struct order *stated,
                   int64_t time_ms);
void tie_add(const struct folding *, struct str kind, struct str subject, int64_t time_ms);
/* Removes the ties that later corrections have settled. Returns true if the order had any tie. */
bool ties_remove_settled(struct order *);

#endif
