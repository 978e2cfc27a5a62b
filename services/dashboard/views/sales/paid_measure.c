/* SPDX-License-Identifier: Apache-2.0 */
#include "services/dashboard/views/sales/paid_measure.h"

#include "common/domain/plan_row.h"

#define MAX_MEMBERS 64 /* This many members represent a larger team. */

static bool pays_own_results(const struct plan_defined_component *component,
                             const struct counted *payee)
{
	for (uint32_t i = 0; i < component->rows.count; i++)
		if (row_covers_payee(&component->rows.items[i], payee))
			return component_credits(component, false);
	return false;
}

static struct str sales_measure(const struct plan_defined_component *component)
{
	if (str_eq_c(component->on, "collected"))
		return STR("collected");
	if (str_eq_c(component->on, "booked"))
		return component_counts_margin(component) && !component->role.ptr
		               ? STR("margin")
		               : STR("order_amount");
	return str_eq_c(component->on, "units") ? STR("signed_amount") : str_of(NULL, 0);
}

/* The base rate takes precedence, then the first component that pays on sales, and then visits. */
static struct paid_measure measure_of_payee(const struct view *v, struct str id)
{
	struct paid_measure found = { 0 };
	struct pay_terms terms;
	struct counted payee;
	int64_t rate_ppm;

	if (reference_terms(v->reference, id, v->at_ms, &terms) != REASON_NONE)
		return found;
	if (reference_plan_rate(terms.plan, terms.level, terms.rating, &rate_ppm) && rate_ppm > 0)
		return (struct paid_measure){ .measure = STR("collected") };
	payee = (struct counted){ .payee_id = id, .level = terms.level, .rating = terms.rating };
	FOR_EACH (const struct plan_defined_component, component, terms.plan->components) {
		if (!pays_own_results(component, &payee))
			continue;
		if (sales_measure(component).ptr)
			return (struct paid_measure){ sales_measure(component), component->role };
		if (str_eq_c(component->activity, "visit"))
			found.measure = STR("visits_valid");
	}
	return found;
}

/* Returns the most common measure among the members. */
static struct paid_measure measure_of_team(const struct view *v)
{
	struct str_list ids = snapshot_ids(v->snapshot, STR("payee"), v->arena);
	struct paid_measure members[MAX_MEMBERS], best = { 0 };
	unsigned count = 0, best_votes = 0;

	for (uint32_t i = 0; i < ids.count && count < MAX_MEMBERS; i++) {
		struct paid_measure own;
		unsigned votes = 0;

		if (!view_lies_in(v, STR("payee"), ids.items[i]))
			continue;
		members[count++] = own = measure_of_payee(v, ids.items[i]);
		for (unsigned k = 0; own.measure.ptr && k < count; k++)
			votes += str_eq(members[k].measure, own.measure) &&
			         str_eq(members[k].role, own.role);
		if (votes > best_votes) {
			best_votes = votes;
			best = own;
		}
	}
	return best;
}

struct paid_measure paid_measure_put(struct view *v)
{
	struct paid_measure paid = { 0 };

	if (str_eq_c(v->route->kind, "payee"))
		paid = measure_of_payee(v, v->route->id);
	else if (str_eq_c(v->route->kind, "team"))
		paid = measure_of_team(v);
	if (paid.measure.ptr) {
		json_put_open(&v->json, "paid_on", '{');
		json_put_str(&v->json, "measure", paid.measure);
		json_put_optional(&v->json, "role", paid.role);
		json_close(&v->json, '}');
	}
	return paid;
}
