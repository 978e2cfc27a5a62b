/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/earnings/{id}/{month}/plan: the part of a plan that applies to one payee, with their
 * quotas. Examples and the rows of other levels, ratings and payees are left out.
 */
#include "services/commissions/quota.h"
#include "services/dashboard/views/access.h"
#include "services/dashboard/views/pay/calculations.h"

/* Removes the conditions on the payee from the row. Returns false if the payee fails one. */
static bool personalize_row(struct view *v, const struct pay_terms *terms,
                            struct plan_defined_component_row *row)
{
	struct counted payee = { .level = terms->level,
		                 .rating = terms->rating,
		                 .payee_id = v->route->id };
	struct value_map when = row->when;
	struct map_entry *kept = arena_alloc(v->arena, when.count * sizeof(*kept));

	if (!row_covers_payee(row, &payee))
		return false;
	row->has_level = false;
	row->rating = str_of(NULL, 0);
	row->when = (struct value_map){ 0 };
	for (uint32_t i = 0; i < when.count; i++) {
		if (!str_eq(when.items[i].name, plan_facts[FACT_PAYEE].name)) {
			kept[row->when.count++] = when.items[i];
			row->when.items = kept;
		}
	}
	return true;
}

static struct plan_defined_component personalize(struct view *v, const struct pay_terms *terms,
                                                 const struct plan_defined_component *component)
{
	struct plan_defined_component own = *component;

	own.rows = (struct plan_defined_component_row_list){ 0 };
	for (uint32_t i = 0; i < component->rows.count; i++) {
		struct plan_defined_component_row row = component->rows.items[i];
		bool applies = personalize_row(v, terms, &row);

		for (uint32_t earlier = 0; applies && earlier < own.rows.count; earlier++)
			applies = !row_hides(&own.rows.items[earlier], &row);
		if (!applies)
			continue;
		LIST_APPEND(v->arena, own.rows, row);
	}
	return own;
}

/* The row with the payee's rating takes precedence over the row for the whole level. */
static struct plan_defined_row_list base_row(const struct pay_terms *terms)
{
	struct plan_defined_row_list own = { 0 };

	FOR_EACH (struct plan_defined_row, row, terms->plan->rows)
		if (row->level == terms->level &&
		    (row->rating.ptr ? str_eq(row->rating, terms->rating) : !own.count))
			own = (struct plan_defined_row_list){ .items = row, .count = 1 };
	return own;
}

static struct rc follow_repricing(struct view *v, struct quota *quota)
{
	struct str month = view_period(v, PERIOD_MONTH, quota->end_day - 1);
	const struct totals *totals;

	if (reference_open_day(v->reference) < quota->end_day)
		return OK;
	totals = QUERY_RECORD(v->query, totals, KEY(KEY_TOTALS, quota->payee_id, month));
	TRY(query_run(v->query));
	quota_follow_repricing(quota, totals);
	return OK;
}

static struct rc put_quota(struct view *v, const struct plan_defined *plan,
                           const struct plan_defined_component *component)
{
	const struct route *r = v->route;
	struct quota quota;

	if (!component_has_quota(component) ||
	    calculation_is_withheld(v, r->id, r->period, plan, component))
		return OK;
	quota = quota_for(v->reference, r->id, component, r->first_day);
	TRY(follow_repricing(v, &quota));
	json_open(&v->json, '{');
	json_put_str(&v->json, "component_id", component->component_id);
	json_put_str(&v->json, "period",
	             view_period(v, window_period_kind(component_window(component)), r->first_day));
	json_put_i64(&v->json, "target", quota_target(&quota, component));
	view_optional_i64(v, "target_pay", component->target_pay.ptr != NULL,
	                  quota_target_pay(&quota, component));
	json_close(&v->json, '}');
	return OK;
}

static struct rc put_plan(struct view *v, const struct pay_terms *terms)
{
	struct plan_defined own = *terms->plan;
	struct plan_defined_component_list *shown = &own.components;

	own.rows = base_row(terms);
	own.examples = (struct plan_defined_example_list){ 0 };
	*shown = (struct plan_defined_component_list){ 0 };
	json_put_open(&v->json, "confidential", '[');
	for (uint32_t i = 0; i < terms->plan->components.count; i++) {
		struct plan_defined_component component =
			personalize(v, terms, &terms->plan->components.items[i]);

		if (component.rows.count == 0)
			continue;
		if (access_hides_basis(v, own.plan_id, own.version, component.component_id) ||
		    access_hides_conditions(v, &component)) {
			json_str(&v->json, component.component_id);
			continue;
		}
		LIST_APPEND(v->arena, *shown, component);
	}
	json_close(&v->json, ']');
	json_put_open(&v->json, "quotas", '[');
	for (uint32_t i = 0; i < shown->count; i++)
		TRY(put_quota(v, terms->plan, &shown->items[i]));
	json_close(&v->json, ']');
	json_name(&v->json, "plan");
	view_record(v, &plan_defined_type, &own);
	return OK;
}

struct rc view_payee_plan(struct view *v)
{
	const struct route *r = v->route;
	int64_t at_ms = reference_person_last_ms(v->reference, r->id, v->at_ms);
	struct pay_terms terms;

	if (!reference_knows_payee(v->reference, r->id))
		return view_unknown_payee(v);
	/* Only a person who left during the month gets the plan of their last day. */
	if (at_ms < snapshot_day_start_ms(v->snapshot, r->first_day))
		at_ms = v->at_ms;
	view_put_related(v, "payee_id", "payee_name", "payee", r->id);
	json_put_str(&v->json, "month", r->period);
	view_put_business_day(v, "date", at_ms);
	if (reference_terms(v->reference, r->id, at_ms, &terms) == REASON_NONE)
		return put_plan(v, &terms);
	return OK;
}
