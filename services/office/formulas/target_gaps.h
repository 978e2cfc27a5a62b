/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the months that a sum of targets counts as 0 although they should have a target.
 *
 * An explicit 0 is a target. A month needs no target if the payee was not employed or the
 * organizational unit did not exist in it. Texts live in the given arena.
 */
#ifndef TALLY_FORMULAS_TARGET_GAPS_H
#define TALLY_FORMULAS_TARGET_GAPS_H

#include "services/commissions/formula_row.h"
#include "services/commissions/quota.h"
#include "services/lib/replay/record_reader.h"

struct target_gap {
	struct str scope, measure; /* The measure is absent if no month lacks its target. */
	struct str months;         /* An example is "2026-12, 2027-01". */
	bool is_partial;           /* Another month of the window has a target. */
};

struct needed_targets {
	const struct reference
		*current;  /* The latest data, in which the payout's month is closed. */
	int32_t first_day; /* Earlier months need no target. */
};

/* Finds the starting month, or else the first of the eleven months before it that has sales,
 * because those sales can count towards a later quota. Errors are those of query_run(). */
struct rc first_target_day(const struct record_reader *, struct query *, const struct reference *,
                           int32_t *out);
/* Searches the measures that the component's tiers, `target_pay` and `factor` need. */
struct target_gap quota_gap(const struct quota *, struct needed_targets,
                            const struct plan_defined *, const struct plan_defined_component *,
                            struct arena *);
/* Returns a gap in a partial sum that a row's formula reads, if filling it could change the pay. */
struct target_gap formula_gap(struct formula_payee *, const struct formula_window *row,
                              int32_t first_day);
/* Returns a sentence that names the months and the fix. */
struct str target_gap_message(const struct target_gap *, const struct reference *,
                              struct str component_id, struct str period, struct arena *);

#endif
