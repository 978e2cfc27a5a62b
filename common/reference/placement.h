/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the organizational units in which a count belongs, and those in which it was counted.
 *
 * A count stores either its units or the pin of the reference data that supplied them. Earlier
 * releases stored neither for some counts. The upgrade recovers the pin of such a count, unless the
 * data at the upgrade gives the same units. Units are borrowed from the reference data, and nothing
 * here fails. The rules are in docs/reference/rules/breakdowns.md.
 */
#ifndef TALLY_REFERENCE_PLACEMENT_H
#define TALLY_REFERENCE_PLACEMENT_H

#include "common/reference/reference.h"

/* The person, or else the unit, whose units at this time receive a count. */
struct placement {
	struct str payee_id, unit_id;
	int64_t at_ms;
	/* If this is present, the placement identifies this currency's exchange rate at that time. */
	struct str currency;
};

/* A callback that receives the counts that are in outdated units. */
struct placement_visitor {
	void (*visit)(void *self, struct placement);
	void *self;
};

/* A person who has left is in their last units. Returns false, and leaves `out` unchanged, if the
 * person had not started by then, or if the placement has no ID. */
bool placement_find(const struct reference *, struct placement, struct units *out);
/* All units are absent if placement_find() fails. */
struct units placement_units(const struct reference *, struct placement);
bool units_equal(struct units, struct units);

/* Returns the reference data that gives the units of a count. Without a pin, this is the data at
 * the upgrade. */
struct reference counting_reference(const struct reference *, bool has_pin, int64_t pin);
/* Returns true if the upgrade must recover the pin of a count that is made now. This reads records
 * above the pin, so no result of a worker may depend on it. */
bool placement_differs_at_upgrade(const struct reference *, struct placement);

#endif
