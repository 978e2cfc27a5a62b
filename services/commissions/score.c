/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Pay for KPIs and scorecards. Other workers own the values, so the `close` entry supplies them.
 *
 * The rules are in docs/reference/rules/target-pay.md.
 */
#include "common/domain/money.h"
#include "services/commissions/paying.h"

struct score_components scores_due(const struct reference *now, struct str payee_id,
                                   int32_t first_day)
{
	struct score_components due = { .count = 0 };
	struct reference ref;
	struct counted what;

	if (!reference_plans_use(now, USE_OWN_SCORE | USE_TEAM_SCORE, str_of(NULL, 0)))
		return due;
	ref = reference_at_close(now, first_day);
	if (first_day < reference_payable_day(&ref) ||
	    reference_terms(&ref, payee_id, statement_last_ms(&ref, first_day), &due.terms) !=
	            REASON_NONE)
		return due;
	what = (struct counted){ .on = STR("score"),
		                 .payee_id = payee_id,
		                 .level = due.terms.level,
		                 .rating = due.terms.rating };
	FOR_EACH (const struct plan_defined_component, component, due.terms.plan->components) {
		unsigned row;

		if (component_counts(component, &what, &row) &&
		    window_end_day(&ref, component_window(component), first_day) ==
		            period_end(PERIOD_MONTH, first_day))
			due.items[due.count++] = (struct score_component){ component, row };
	}
	return due;
}

static void pay_score(struct paying *p, const struct plan_defined *plan,
                      const struct score_component *score, int64_t value, int32_t first_day)
{
	const struct months *months = &p->calendar.own;
	int64_t time_ms = statement_last_ms(p->ref, first_day);
	struct part part = { .component = score->component,
		             .row = &score->component->rows.items[score->row],
		             .total = money_min(money_max(value, 0), LIMIT_AMOUNT) };
	struct due due = parts_calculate(&part, 1);
	struct commission_calculation calculation = part_calculation(&part, &due);
	struct bonus_posted bonus = {
		.kind = STR("score"),
		.component_id = score->component->component_id,
		.amount_minor = due.amount_minor,
		.currency = company_currency_at(p->ref, p->event->broker_ms),
		.plan_id = plan->plan_id,
		.has_plan_version = true,
		.plan_version = plan->version,
		.has_total = true,
		.total = part.total,
		.calculation = &calculation,
	};

	if (due.amount_minor == 0)
		return;
	if (due.amount_minor > LIMIT_AMOUNT ||
	    paying_totals(p, &months->posted)->posted.count >= LIMIT_MONTH_LINES ||
	    !pay_add(paying_pay(p, months), due.amount_minor, false)) {
		p->overflow = true;
		return;
	}
	bonus.bonus_id =
		bonus_id(p, bonus.kind, bonus.component_id, period_str(&months->earned), 0);
	bonus_pay(p, months, &bonus, &(struct bonus_cause){ .time_ms = time_ms },
	          period_end(PERIOD_MONTH, first_day) - 1);
}

bool scores_close(struct paying *p, const struct close *close, int32_t first_day)
{
	struct score_components due = scores_due(p->ref, p->payee_id, first_day);
	struct totals *totals = paying_totals(p, &p->calendar.own.earned);

	if (due.count == 0 || totals->scored)
		return false;
	totals->has_scored = totals->scored = true;
	for (unsigned i = 0; i < due.count; i++) {
		const struct close_score *score =
			FIND_BY(close->scores, component_id, due.items[i].component->component_id);

		if (score)
			pay_score(p, due.terms.plan, &due.items[i], score->value, first_day);
	}
	return true;
}
