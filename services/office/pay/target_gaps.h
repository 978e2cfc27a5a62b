/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the months that a sum of targets counts as 0 although they should have a target.
 *
 * An explicit 0 is a target. A month needs no target if it precedes the company's starting month,
 * or if the payee was not employed or the organizational unit did not exist in it. Texts live in
 * the given arena, and nothing can fail.
 */
#ifndef TALLY_PAY_TARGET_GAPS_H
#define TALLY_PAY_TARGET_GAPS_H

#include "services/commissions/formula_row.h"
#include "services/commissions/quota.h"

struct target_gap {
	struct str scope, measure; /* The measure is absent if no month lacks its target. */
	struct str months;         /* An example is "2026-12, 2027-01". */
	bool is_partial;           /* Another month of the window has a target. */
};

/* Searches the measures that the component's tiers, `target_pay` and `factor` need. `current` is
 * the latest reference data, in which the month of the payout is closed. */
struct target_gap quota_gap(const struct quota *, const struct reference *current,
                            const struct plan_defined *, const struct plan_defined_component *,
                            struct arena *);
/* Returns a gap in a partial sum that a row's formula reads, if filling it could change the pay. */
struct target_gap formula_gap(struct formula_payee *, const struct formula_window *row);
/* Returns a sentence that names the months and the fix. */
struct str target_gap_message(const struct target_gap *, const struct reference *,
                              struct str component_id, struct str period, struct arena *);

#endif
