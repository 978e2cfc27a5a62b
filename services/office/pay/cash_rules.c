/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/pay/cash_rules.h"

#include "common/base/array.h"
#include "common/reference/pay_rules.h"
#include "events.h"
#include "services/office/formulas/formula_rules.h"

static void add_measure(struct cash_rules *rules, struct str measure)
{
	static const char *const cash[] = { "collected", "refunded", "net" };
	static const char *const credited[] = {
		"revenue",  "margin",     "goods_cost",        "discount",
		"credited", "signed_net", "returned_quantity", "returned_quantity_milli",
	};

	for (size_t i = 0; i < ARRAY_LENGTH(cash); i++)
		rules->counts_cash |= str_eq_c(measure, cash[i]);
	for (size_t i = 0; i < ARRAY_LENGTH(credited); i++)
		rules->counts_credits |= str_eq_c(measure, credited[i]);
}

static void add_component(struct cash_rules *rules, const struct plan_defined_component *component)
{
	SCOPED_ARENA(scratch, 4096);
	struct formula_inputs inputs = formula_inputs_of_component(component, &scratch);

	FOR_EACH (const struct formula_input, input, inputs)
		if (input->kind == FORMULA_ACTUAL)
			add_measure(rules, input->name);
	rules->counts_cash |= str_eq_c(component->on, "collected");
	rules->counts_credits |= str_eq_c(component->on, "booked") ||
	                         str_eq_c(component->on, "signed") ||
	                         str_eq_c(component->on, "units");
}

static void add_plan(void *self, const struct plan_defined *plan)
{
	struct cash_rules *rules = self;

	for (uint32_t i = 0; i < plan->rows.count; i++)
		rules->counts_cash |= plan->rows.items[i].rate_ppm != 0;
	for (uint32_t i = 0; i < plan->components.count; i++)
		add_component(rules, &plan->components.items[i]);
}

static void add_contest(void *self, const struct contest_defined *contest)
{
	add_measure(self, contest->measure);
}

static void add_pool(void *self, const struct pool_defined *pool)
{
	(void)pool;
	add_measure(self, STR("net"));
}

static void add_scorecard(void *self, const struct scorecard_defined *scorecard)
{
	FOR_EACH (const struct scorecard_defined_row, row, scorecard->rows) {
		add_measure(self, row->measure);
		FOR_EACH (const struct str, measure, row->of)
			add_measure(self, *measure);
	}
}

struct cash_rules cash_rules_of(const struct reference *ref)
{
	struct cash_rules rules = { 0 };

	reference_each_pay_rule(
		ref, 0, INT64_MAX,
		&(struct pay_rule_visitor){ &rules, add_plan, add_contest, add_pool });
	if (reference_plans_use(ref, USE_OWN_SCORE | USE_TEAM_SCORE, str_of(NULL, 0)))
		reference_each_scorecard(ref, add_scorecard, &rules);
	return rules;
}
