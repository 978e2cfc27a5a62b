/* SPDX-License-Identifier: Apache-2.0 */
#include "services/commissions/quota.h"

#include "common/base/buf.h"
#include "common/base/limits.h"
#include "common/base/timestamp.h"
#include "common/domain/money.h"
#include "common/domain/payee.h"
#include "common/reference/employment.h"

struct quota quota_for(const struct reference *ref, struct str payee_id,
                       const struct plan_defined_component *component, int32_t day)
{
	enum period_kind kind = window_period_kind(component_window(component));
	struct fiscal_year fiscal = reference_fiscal_year(ref);
	struct quota q = { *ref, payee_id, fiscal_period_first_day(fiscal, kind, day),
		           fiscal_period_end(fiscal, kind, day) };

	if (reference_open_day(ref) >= q.end_day)
		q.ref = reference_at_close(ref, q.end_day - 1);
	return q;
}

void quota_follow_repricing(struct quota *q, const struct totals *totals)
{
	if (totals->has_repriced_pin)
		q->ref.pin = totals->repriced_pin;
}

struct quota quota_for_source(const struct quota *paying,
                              const struct plan_defined_component *source)
{
	struct quota q = *paying;

	q.first_day =
		fiscal_period_first_day(reference_fiscal_year(&q.ref),
	                                window_period_kind(component_window(source)), q.first_day);
	return q;
}

/* Returns the number of days that count in the month that starts on `day`. */
static int32_t counted_days(const struct quota *q, const struct plan_defined_component *component,
                            int32_t day, int32_t month_days)
{
	int32_t days =
		component->prorate.ptr ? employed_days(&q->ref, q->payee_id, day) : month_days;

	return days == month_days || str_eq(component->prorate, STR("days")) ? days : 0;
}

unsigned quota_months(const struct quota *q, const struct plan_defined_component *component)
{
	unsigned count = 0;

	for (int32_t day = q->first_day; day < q->end_day; day = period_end(PERIOD_MONTH, day))
		count += counted_days(q, component, day, period_end(PERIOD_MONTH, day) - day) > 0;
	return count;
}

struct proration quota_proration(const struct quota *q,
                                 const struct plan_defined_component *component)
{
	bool by_day = str_eq(component->prorate, STR("days"));
	int32_t counted = 0, length = 0;

	for (int32_t day = q->first_day; day < q->end_day; day = period_end(PERIOD_MONTH, day)) {
		int32_t month_days = period_end(PERIOD_MONTH, day) - day;
		int32_t days = counted_days(q, component, day, month_days);

		counted += by_day ? days : days > 0;
		length += by_day ? month_days : 1;
	}
	return (struct proration){ (int16_t)counted, (int16_t)length };
}

static struct str target_scope(struct str payee_id, struct buf *scope)
{
	if (!payee_partner(payee_id).ptr)
		buf_put_lit(scope, "payee:");
	buf_put(scope, payee_id);
	return buf_str(scope);
}

static int64_t window_last_ms(const struct quota *q)
{
	return zone_day_start(reference_zone(&q->ref, INT64_MAX), q->end_day) - 1;
}

struct target_sum {
	int64_t total, millionths; /* Proration by day leaves a fraction, which counts for items. */
};

static struct target_sum sum_months(const struct quota *q,
                                    const struct plan_defined_component *component,
                                    struct str measure)
{
	char text[sizeof("payee:") + LIMIT_ID_BYTES];
	struct str scope =
		target_scope(q->payee_id, &(struct buf){ .ptr = text, .room = sizeof(text) });
	int64_t last_ms = window_last_ms(q);
	const struct target_defined_row *row = NULL;
	struct target_sum sum = { 0 };

	for (int32_t day = q->first_day, month_days; day < q->end_day; day += month_days) {
		struct civil_date date = civil_from_days(day);
		int64_t target, days;

		/* Each row is a calendar year, and a fiscal window can span two. */
		if (day == q->first_day || date.month == 1)
			row = reference_target_row(&q->ref, scope, measure, date.year, last_ms);
		month_days = period_end(PERIOD_MONTH, day) - day;
		days = counted_days(q, component, day, month_days);
		target = row ? row->months.items[date.month - 1] : 0;
		sum.total += days == month_days ? target : target * days / month_days;
		if (days < month_days)
			sum.millionths += target * days % month_days * PIECE / month_days;
	}
	return sum;
}

int64_t quota_target(const struct quota *q, const struct plan_defined_component *component)
{
	struct target_sum sum = sum_months(q, component, component_target_measure(component));

	if (!component->quota.ptr || component_counts_money(component))
		return sum.total;
	return money_min(sum.total, LIMIT_AMOUNT / PIECE) * PIECE + sum.millionths;
}

int64_t quota_target_pay(const struct quota *q, const struct plan_defined_component *component)
{
	return component->target_pay.ptr ? sum_months(q, component, component->target_pay).total
	                                 : 0;
}

static bool sources_differ(const struct quota *a, const struct quota *b,
                           const struct plan_defined *plan,
                           const struct plan_defined_factor *factor)
{
	for (uint32_t i = 0; factor->bands.items->has_from_ppm && i < factor->by.count; i++) {
		const struct plan_defined_component *source =
			component_find(plan, factor->by.items[i]);
		struct quota span_a, span_b;

		if (!source)
			continue;
		span_a = quota_for_source(a, source);
		span_b = quota_for_source(b, source);
		if (quota_target(&span_a, source) != quota_target(&span_b, source))
			return true;
	}
	return false;
}

static bool employment_differs(const struct quota *q, const struct reference *other, bool monthly)
{
	for (int32_t day = monthly ? q->first_day : q->end_day - 1; day < q->end_day;
	     day = period_end(PERIOD_MONTH, day))
		if (employed_at_month_end(&q->ref, q->payee_id, day) !=
		    employed_at_month_end(other, q->payee_id, day))
			return true;
	return false;
}

bool quota_differs(const struct quota *q, const struct reference *other,
                   const struct plan_defined *plan, const struct plan_defined_component *component)
{
	struct quota changed = { *other, q->payee_id, q->first_day, q->end_day };

	if (component->factor && sources_differ(q, &changed, plan, component->factor))
		return true;
	if (component->requirement.ptr &&
	    employment_differs(q, other, component_is_paid_monthly(component)))
		return true;
	if (component->prorate_bonus &&
	    quota_proration(q, component).counted != quota_proration(&changed, component).counted)
		return true;
	return component_has_quota(component) &&
	       (quota_target(q, component) != quota_target(&changed, component) ||
	        quota_target_pay(q, component) != quota_target_pay(&changed, component) ||
	        quota_months(q, component) != quota_months(&changed, component));
}

/* Returns true if `other` lacks or changes one of the payee's targets for the month. */
static bool lacks_target(const struct quota *q, const struct reference *other, int32_t day)
{
	char text[sizeof("payee:") + LIMIT_ID_BYTES];
	struct str scope =
		target_scope(q->payee_id, &(struct buf){ .ptr = text, .room = sizeof(text) });
	const struct target_defined *target = reference_target(&q->ref, scope, window_last_ms(q));
	struct civil_date date = civil_from_days(day);

	for (uint32_t i = 0; target && i < target->rows.count; i++) {
		const struct target_defined_row *row = &target->rows.items[i], *same;

		if (row->year != date.year)
			continue;
		same = reference_target_row(other, scope, row->measure, date.year,
		                            window_last_ms(q));
		if (!same ||
		    same->months.items[date.month - 1] != row->months.items[date.month - 1])
			return true;
	}
	return false;
}

bool quota_inputs_differ(const struct quota *q, const struct reference *other)
{
	struct quota changed = { *other, q->payee_id, q->first_day, q->end_day };

	for (int32_t day = q->first_day; day < q->end_day; day = period_end(PERIOD_MONTH, day))
		if (lacks_target(q, other, day) || lacks_target(&changed, &q->ref, day) ||
		    employed_days(&q->ref, q->payee_id, day) !=
		            employed_days(other, q->payee_id, day))
			return true;
	return false;
}
