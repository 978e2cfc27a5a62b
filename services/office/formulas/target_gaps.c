/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/formulas/target_gaps.h"

#include "common/base/array.h"
#include "common/base/message_text.h"
#include "common/base/timestamp.h"
#include "common/domain/kpi.h"
#include "common/domain/money.h"
#include "common/domain/payee.h"
#include "common/domain/target.h"
#include "common/reference/closing.h"
#include "common/reference/employment.h"
#include "services/lib/query/snapshot.h"
#include "services/scoreboard/row.h"
#include "services/shared/aggregate_table.h"

struct gap_search {
	const struct reference *ref; /* The window's pay is calculated from this data. */
	struct needed_targets needed;
	struct day_span days;
	int32_t end_day;        /* The paying window ends before this day. */
	bool only_whole_months; /* The component has `prorate: months`. */
	struct arena *arena;
	int64_t total; /* Each search adds the targets that it finds. */
};

struct rc first_target_day(const struct record_reader *records, struct query *q,
                           const struct reference *ref, int32_t *out)
{
	int32_t start_day = *out = reference_start_day(ref);
	const struct figures *sales[11];

	if (start_day == INT32_MIN)
		return OK;
	for (int i = 0; i < (int)ARRAY_LENGTH(sales); i++)
		sales[i] = records_query(
			records, q, &sales_entity,
			KEY(KEY_SALES, STR("company"), STR("all"),
		            period_in_arena(PERIOD_MONTH, months_after(start_day, -i - 1),
		                            q->arena)));
	TRY(query_run(q));
	for (int i = 0; i < (int)ARRAY_LENGTH(sales); i++)
		if (sales[i]->orders || sales[i]->collected_minor)
			*out = months_after(start_day, -i - 1);
	return OK;
}

static bool unit_exists(const struct reference *ref, struct str unit_id, int64_t at_ms)
{
	const struct unit_defined *unit;

	for (unsigned place = 0; (unit = reference_next_unit(ref, at_ms, &place));)
		if (str_eq(unit->unit_id, unit_id))
			return true;
	return false;
}

static bool needs_target(const struct gap_search *s, struct str scope, int32_t day)
{
	struct str id = scope, kind = str_split(&id, ':');
	int32_t days;

	if (day < s->needed.first_day)
		return false;
	if (scope_is_unit(kind))
		return unit_exists(s->ref, id, reference_month_end_ms(s->ref, day - 1)) ||
		       unit_exists(s->ref, id, reference_month_end_ms(s->ref, day) - 1);
	if (!str_eq(kind, STR("payee")) && !str_eq(kind, STR("partner")))
		return true;
	days = employed_days(s->ref, str_eq(kind, STR("payee")) ? id : scope, day);
	return s->only_whole_months ? days == period_end(PERIOD_MONTH, day) - day : days > 0;
}

/* As for the workers, a record that ended before the paying window applies to its own windows. */
static const struct target_defined_row *find_row(const struct gap_search *s,
                                                 const struct reference *ref,
                                                 const struct target_gap *gap, int32_t year)
{
	const struct target_defined_row *row =
		reference_target_row(ref, gap->scope, gap->measure, year,
	                             reference_month_end_ms(ref, s->end_day - 1) - 1);

	return row ? row
	           : reference_target_row(ref, gap->scope, gap->measure, year,
	                                  reference_month_end_ms(ref, s->days.end_day - 1) - 1);
}

/* Publishing a 0 changes no pay, so it does not reprice a closed window. */
static bool is_confirmed_zero(const struct gap_search *s, const struct target_gap *gap,
                              struct civil_date date)
{
	const struct target_defined_row *row = find_row(s, s->needed.current, gap, date.year);

	return target_states_month(row, date.month) && row->months.items[date.month - 1] == 0;
}

static struct target_gap find_gap(struct gap_search *s, struct str scope, struct str measure)
{
	struct target_gap gap = { scope, .measure = measure };
	struct buf months = { .arena = s->arena };

	for (int32_t day = s->days.first_day; day < s->days.end_day; day = months_after(day, 1)) {
		struct civil_date date = civil_from_days(day);
		const struct target_defined_row *row = find_row(s, s->ref, &gap, date.year);

		if (target_states_month(row, date.month)) {
			s->total += row->months.items[date.month - 1];
			gap.is_partial = true;
		} else if (needs_target(s, scope, day) && !is_confirmed_zero(s, &gap, date)) {
			buf_printf(&months, "%s%s", months.len ? ", " : "",
			           period_of(PERIOD_MONTH, day).text);
		}
	}
	gap.months = buf_str(&months);
	return months.len ? gap : (struct target_gap){ 0 };
}

/* ---- tables ------------------------------------------------------------------ */

static struct target_gap find_quota_gap(const struct quota *q, struct needed_targets needed,
                                        const struct plan_defined_component *component,
                                        struct str measure, struct arena *arena)
{
	struct gap_search s = { &q->ref,
		                needed,
		                { q->first_day, q->end_day },
		                q->end_day,
		                str_eq(component->prorate, STR("months")),
		                .arena = arena };
	const char *prefix = payee_partner(q->payee_id).ptr ? "" : "payee:";

	return find_gap(&s, arena_printf(arena, "%s%.*s", prefix, STR_ARG(q->payee_id)), measure);
}

struct target_gap quota_gap(const struct quota *q, struct needed_targets needed,
                            const struct plan_defined *plan,
                            const struct plan_defined_component *component, struct arena *arena)
{
	const struct plan_defined_factor *factor = component->factor;
	struct target_gap gap = { 0 };

	if (component_has_quota(component))
		gap = find_quota_gap(q, needed, component, component_target_measure(component),
		                     arena);
	if (!gap.measure.ptr && component->target_pay.ptr)
		gap = find_quota_gap(q, needed, component, component->target_pay, arena);
	if (!factor || !factor->bands.items->has_from_ppm)
		return gap;
	for (uint32_t i = 0; !gap.measure.ptr && i < factor->by.count; i++) {
		const struct plan_defined_component *source =
			component_find(plan, factor->by.items[i]);
		struct quota span;

		if (!source)
			continue;
		span = quota_for_source(q, source);
		gap = find_quota_gap(&span, needed, source, component_target_measure(source),
		                     arena);
	}
	return gap;
}

/* ---- formulas ---------------------------------------------------------------- */

struct formula_probe {
	struct formula_payee *payee;
	const struct formula_window *row;
	int32_t first_day;
	int64_t multiple; /* A partial sum is read as this multiple of its value. */
	struct target_gap gap;
};

/* The check of targets of zero covers a sum of 0, and a KPI's target is never a sum. */
static bool read_target(void *self, const struct formula_input *input, struct day_span days,
                        struct formula_value *out)
{
	struct formula_probe *p = self;
	struct gap_search s = { p->row->ref,
		                { p->payee->ref, p->first_day },
		                days,
		                p->row->days.end_day,
		                .arena = p->payee->arena };
	struct target_gap gap = { 0 };
	struct str_list scopes;

	if (input->kind != FORMULA_TARGET || kpi_of_measure(input->name).ptr)
		return false;
	scopes = formula_scopes(p->payee, p->row, input);
	FOR_EACH (const struct str, scope, scopes) {
		struct target_gap own = find_gap(&s, *scope, input->name);

		gap = gap.measure.ptr ? gap : own;
	}
	if (!gap.measure.ptr || s.total == 0)
		return false;
	p->gap = p->gap.measure.ptr ? p->gap : gap;
	*out = formula_money(money_min(s.total, INT64_MAX / p->multiple) * p->multiple,
	                     aggregate_is_money(input->name)
	                             ? formula_context_of(p->payee, p->row).decimals
	                             : 0);
	return true;
}

/* A missing target can only raise the sum. Pay is taken not to depend on the sum only if the
 * formula pays nothing for the sum and for several larger ones, as a missed bonus does. */
struct target_gap formula_gap(struct formula_payee *payee, const struct formula_window *row,
                              int32_t first_day)
{
	static const int64_t multiples[] = { 1, 2, 4, 12, 1000 };
	struct formula_probe probe = { payee, row, .first_day = first_day };
	struct formula_options options = {
		.dated_end_day = payee->dated_end_day,
		.zero_target_unreachable = component_has_unreachable_targets(row->component),
		.read = read_target,
		.self = &probe,
	};

	for (size_t i = 0; i < ARRAY_LENGTH(multiples); i++) {
		struct formula_row_pay pay;

		probe.multiple = multiples[i];
		pay = formula_evaluate_row(payee, row, &options);
		if (!probe.gap.measure.ptr || pay.error || pay.record.amount_minor)
			return probe.gap;
	}
	return (struct target_gap){ 0 };
}

struct str target_gap_message(const struct target_gap *gap, const struct reference *ref,
                              struct str component_id, struct str period, struct arena *arena)
{
	struct str id = gap->scope, kind = str_split(&id, ':');

	return message_printf(
		arena,
		"The %.*s target of %s is missing for %.*s, so component %.*s uses too "
		"low a target for %.*s. Publish each missing target, even if it is 0.",
		STR_ARG(gap->measure), scope_label(ref, kind, id, arena), STR_ARG(gap->months),
		STR_ARG(component_id), STR_ARG(period));
}
