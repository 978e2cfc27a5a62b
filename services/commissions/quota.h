/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A payee's targets for a window: its quota, its target pay and the quotas that its factor reads.
 *
 * The functions are pure, and borrow the reference data. A missing target counts as 0.
 */
#ifndef TALLY_COMMISSIONS_QUOTA_H
#define TALLY_COMMISSIONS_QUOTA_H

#include "common/runtime/worker.h"
#include "services/commissions/component.h"

/* [logic] The highest monthly target for items. A year of them fits LIMIT_AMOUNT in millionths. */
#define QUOTA_MAX_ITEMS 80000000

/* A payee's window, and the reference data whose targets apply to it. */
struct quota {
	struct reference ref;
	struct str payee_id;
	int32_t first_day, end_day;
};

/* Selects the window that contains the day. A closed window has the targets as of its close. */
struct quota quota_for(const struct reference *, struct str payee_id,
                       const struct plan_defined_component *, int32_t day);
/* Switches to the corrected targets if the window was repriced. The totals are those of the
 * window's last month. */
void quota_follow_repricing(struct quota *, const struct totals *);
/* Selects the window of a component that a factor reads, up to the end of the paying window. */
struct quota quota_for_source(const struct quota *paying,
                              const struct plan_defined_component *source);

/* Returns the quota in the unit of the component's total. */
int64_t quota_target(const struct quota *, const struct plan_defined_component *);
int64_t quota_target_pay(const struct quota *, const struct plan_defined_component *);
/* Returns the number of months that count in the component's targets. */
unsigned quota_months(const struct quota *, const struct plan_defined_component *);
/* Returns the share of the window that counts, in the unit of the component's `prorate`. */
struct proration quota_proration(const struct quota *, const struct plan_defined_component *);
/* Returns true if `other` has different targets or employment for the component's window. */
bool quota_differs(const struct quota *, const struct reference *other, const struct plan_defined *,
                   const struct plan_defined_component *);
/* Returns true if `other` has any different target or employed day in the window, all of which a
 * formula can read. */
bool quota_inputs_differ(const struct quota *, const struct reference *other);

#endif
