/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares the organizational units and exchange rates of stored counts with the reference data.
 *
 * Each kind of item has one function that passes all its counts through a check. tally-leads uses
 * it to move the counts. A recalculation uses it to find the items, which are then not modified.
 * Nothing here fails. The rules are in docs/reference/rules/breakdowns.md.
 */
#ifndef TALLY_LEADS_UNIT_CHECK_H
#define TALLY_LEADS_UNIT_CHECK_H

#include "services/leads/core/aggregates.h"
#include "services/shared/conversion.h"

struct unit_check {
	const struct reference *ref;
	const struct customer_context
		*ctx; /* If this is NULL, outdated counts are only reported. */
	struct placement_visitor outdated;
	bool has_moved;
};

#define UNITS_OF(counted) \
	((struct units){ (counted)->team_id, (counted)->city_id, (counted)->region_id })

/* An old lead's assignment, a visit's registration, or a complaint's opening or resolution, which
 * stores a pin instead of its payee's units. */
struct pinned_count {
	struct placement placement;
	bool *has_pin;
	int64_t *pin;
	struct str lead_id, visit_id, complaint_id;
	bool is_resolution;
};

/* Stores the pin under which the count has just been added, if it has a payee. */
void unit_check_keep_pin(const struct customer_context *, const struct pinned_count *);
/* Returns the units in which it was counted. */
struct units pinned_count_units(const struct reference *, const struct pinned_count *);
/* Returns true if the caller must move its count from `stored` to `wanted`. */
bool unit_check_must_move(struct unit_check *, struct placement, struct units stored,
                          struct units wanted);
/* Does the same for a count that stores a pin. */
bool unit_check_must_repin(struct unit_check *, const struct pinned_count *);
/* Does the same for the stored units of an `area_id`. */
bool unit_check_must_move_area(struct unit_check *, struct str area_id, int64_t at_ms,
                               const struct area *stored);
/* Returns the difference that the caller must add to a converted amount. */
int64_t unit_check_conversion(struct unit_check *, struct conversion, struct stated_amount,
                              int64_t stored_minor);
/* Moves the counts, and updates the stored scope. */
void scope_move_units(const struct customer_context *, struct prospect_scope *stored, struct units,
                      const struct lead_figures *);
/* Checks counts that belong in the units of the scope's payee at this time. */
void unit_check_scope(struct unit_check *, struct prospect_scope *stored, int64_t at_ms,
                      const struct lead_figures *);

#endif
