/* SPDX-License-Identifier: Apache-2.0 */
/* /api/v1/plans: every published version of every commission plan, the latest first. */
#include "services/dashboard/views/view.h"

static bool applies_at(const struct view *v, const struct plan_defined *plan, int64_t at_ms)
{
	FOR_EACH (const struct plan_defined_row, row, plan->rows) {
		const struct plan_defined *effective =
			reference_plan_for(v->reference, str_eq_c(plan->whom, "partners"),
		                           row->level, row->rating, at_ms);

		if (effective && str_eq(effective->plan_id, plan->plan_id) &&
		    effective->version == plan->version)
			return true;
	}
	return false;
}

static const char *state_of(const struct view *v, const struct plan_defined *plan)
{
	if (applies_at(v, plan, v->now_ms))
		return "current";
	return plan->valid_from_ms > v->now_ms && applies_at(v, plan, plan->valid_from_ms)
	               ? "scheduled"
	               : "inactive";
}

struct rc view_plans(struct view *v)
{
	json_put_open(&v->json, "rows", '[');
	for (unsigned i = v->snapshot->plan_count; i-- > 0;) {
		const struct snapshot_plan *listed = &v->snapshot->plans[i];
		const struct plan_defined *plan =
			reference_plan(v->reference, listed->id, listed->version);

		if (!plan)
			continue;
		json_open(&v->json, '{');
		json_put_text(&v->json, "state", state_of(v, plan));
		if (plan->has_valid_from_ms)
			view_put_business_day(v, "first_day", plan->valid_from_ms);
		if (plan->has_valid_to_ms)
			view_put_business_day(v, "last_day", plan->valid_to_ms - 1);
		json_name(&v->json, "plan");
		view_record(v, &plan_defined_type, plan);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
	return OK;
}
