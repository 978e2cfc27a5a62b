/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Limits a recalculation or a preview to the orders, payees and months that newer reference data
 * can affect. Only the reference data is read, and fields that cannot affect pay are ignored.
 *
 * A scope borrows the store and lives in the arena. Nothing here can fail.
 */
#ifndef TALLY_CORRECTIONS_CHANGE_SCOPE_H
#define TALLY_CORRECTIONS_CHANGE_SCOPE_H

#include "common/base/id_map.h"
#include "common/reference/placement.h"
#include "common/reference/reference.h"
#include "events.h"
#include "services/lib/stored_orders/order_reader.h"

struct change_scope {
	/* The data at every pin from `previous_pin` on is compared with this data, because stored
	 * terms can come from any of those pins. */
	struct reference reference;
	int64_t previous_pin;
	/* These are the earliest affected times, or INT64_MAX if nothing is affected. */
	int64_t terms_since_ms;   /* Levels, ratings, plans, units and managers. */
	int64_t prices_since_ms;  /* Categories, costs and exchange rates. */
	int64_t windows_since_ms; /* Terms and targets. */
	struct id_map sellers;    /* The payees whose orders can have other terms. */
	struct id_map payees;     /* The payees whose windows can have other terms or targets. */
	bool changes_areas;       /* Orders without sellers can count in other units. */
	int64_t units_since_ms;   /* From then on, leads can count in other units. */
	int64_t rates_since_ms;   /* From then on, a published exchange rate has been replaced. */
	bool moves_units;         /* An existing unit has moved, at any time. */
	struct id_map new_units;  /* A cost can name a unit that is not published yet. */
};

struct change_scope change_scope_of(const struct reference *, int64_t previous_pin, int64_t now_ms,
                                    struct arena *);
/* Returns the range that contains all affected orders. Its start is INT64_MAX if there are none. */
struct order_range change_scope_orders(const struct change_scope *);
bool change_scope_has_order(const struct change_scope *, const struct order *);
bool change_scope_has_activity(const struct change_scope *, struct str payee_id,
                               struct str activity, int64_t at_ms);
/* Returns true if the change gives the placement other units, or its currency another rate. */
bool change_scope_moves(const struct change_scope *, struct placement);
/* Returns the payees whose own orders include all that credit this payee, even as a manager. */
struct str_list sellers_crediting(const struct reference *, struct str payee_id, struct arena *);

#endif
