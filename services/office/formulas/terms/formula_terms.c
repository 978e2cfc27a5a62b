/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/formulas/terms/formula_terms.h"

#include <inttypes.h>

#include "common/base/array.h"
#include "common/base/message_text.h"
#include "common/base/timestamp.h"
#include "common/domain/formula_node.h"
#include "common/reference/employment.h"
#include "common/reference/pay_rules.h"
#include "services/commissions/window_parts.h"
#include "services/lib/query/snapshot.h"
#include "services/lib/replay/id_set.h"
#include "services/lib/session/open_item.h"
#include "services/lib/text/currency.h"
#include "services/office/formulas/formula_report.h"
#include "services/office/formulas/formula_rules.h"
#include "services/office/formulas/formula_shape.h"
#include "services/office/formulas/terms/comparison.h"
#include "services/office/formulas/target_gaps.h"
#include "services/shared/conversion.h"

struct terms_check {
	const struct formula_terms_request *request;
	struct id_map compared_ids; /* These payees have recently had `on: formula`. */
	struct id_map own_sales;
	struct arena *arena;
	struct formula_issues *issues;
	int32_t first_target_day;
	/* The remaining members describe the statement that is being checked. */
	struct formula_payee *payee;
	const char *label;
	int32_t first_day;
	const struct formula_window *window; /* This is NULL outside check_window(). */
	struct id_map differing;             /* These components have a listed difference. */
};

struct str formula_difference_key(struct str payee_id, int32_t first_day, struct arena *arena)
{
	return arena_printf(arena, "%s\n%.*s", period_of(PERIOD_MONTH, first_day).text,
	                    STR_ARG(payee_id));
}

/* `check` and `name` distinguish the payee's issues of one kind and month. */
static void add_issue(struct terms_check *k, enum close_issue_kind kind, const char *check,
                      struct str name, int64_t amount_minor, struct str message)
{
	struct str payee_id = arena_str(k->arena, k->payee->payee_id);
	struct str period = k->window ? k->window->calculation.period : STR("");
	struct str key = formula_difference_key(payee_id, k->first_day, k->arena);

	key = arena_printf(k->arena, "%.*s\n%s\n%.*s\n%.*s", STR_ARG(key), check, STR_ARG(name),
	                   STR_ARG(period));
	ARENA_APPEND(
		k->arena, *k->issues,
		(struct formula_issue){ kind, key, payee_id, k->first_day, amount_minor, message,
	                                .is_weekly = k->window && k->window->kind == PERIOD_WEEK });
}
#define REPORT(k, kind, check, name, amount_minor, ...) \
	add_issue(k, kind, check, name, amount_minor, message_printf((k)->arena, __VA_ARGS__))

static const char *pay_text(const struct reference *ref, int32_t first_day, int64_t amount_minor,
                            struct arena *arena)
{
	struct str currency = company_currency_at(ref, reference_month_end_ms(ref, first_day) - 1);
	struct str text = amount_text(arena, amount_minor, currency);

	return arena_printf(arena, "%.*s", STR_ARG(text)).ptr;
}

static const char *money(const struct terms_check *k, int64_t amount_minor)
{
	return pay_text(k->payee->ref, k->first_day, amount_minor, k->payee->arena);
}

/* ---- the comparison with tables ---------------------------------------------- */

static void report_missing_history(struct terms_check *k, const struct compared_pay *pay)
{
	struct str cause;

	if (pay->error)
		cause = formula_error_text(pay->error, k->arena);
	else if (pay->incomplete_period.ptr)
		cause = message_printf(k->arena,
		                       "the indexed orders of the last two years do not explain "
		                       "the sales of %.*s",
		                       STR_ARG(pay->incomplete_period));
	else
		return;
	REPORT(k, CLOSE_FORMULA_TERMS, "incomplete", pay->component_id, 0,
	       "Component %.*s may pay %s for too many or too few sales, but the comparison is "
	       "incomplete, because %.*s. Check the orders from before any change of plan.",
	       STR_ARG(pay->component_id), k->label, STR_ARG(cause));
}

static struct id_map compare_month(const struct terms_check *k, int32_t last_day)
{
	return formula_compare_month(k->payee, id_map_find(&k->own_sales, k->payee->payee_id),
	                             k->first_day, last_day);
}

static void describe_difference(struct terms_check *k, const struct id_map *components,
                                struct formula_issue *issue)
{
	FOR_EACH_IN_MAP (const struct compared_pay, pay, *components) {
		if (pay->compared_minor == pay->paid_minor)
			continue;
		id_map_get(&k->differing, pay->component_id);
		issue->outside_draw &=
			reference_plans_use(k->payee->ref, USE_OUTSIDE_DRAW, pay->component_id);
		issue->is_weekly |= pay->is_weekly;
		LIST_APPEND(k->arena, issue->details,
		            message_printf(k->arena, "Component %.*s pays %s, but would pay %s.",
		                           STR_ARG(pay->component_id), money(k, pay->paid_minor),
		                           money(k, pay->compared_minor)));
	}
}

/* Differences that cancel out between components need no action. */
static void add_difference(struct terms_check *k, const struct id_map *components)
{
	const struct id_map *decided = k->request->decided;
	struct str key = formula_difference_key(k->payee->payee_id, k->first_day, k->payee->arena);
	struct formula_issue issue = { CLOSE_FORMULA_TERMS, .first_day = k->first_day,
		                       .is_difference = true, .outside_draw = true };

	FOR_EACH_IN_MAP (const struct compared_pay, pay, *components)
		issue.amount_minor += pay->compared_minor - pay->paid_minor;
	if (imaxabs(issue.amount_minor) <= FORMULA_ROUNDING_MINOR &&
	    !(decided && id_map_find(decided, key)))
		return;
	issue.key = arena_str(k->arena, key);
	issue.payee_id = arena_str(k->arena, k->payee->payee_id);
	issue.message = message_printf(k->arena,
	                               "The pay of %s in %s would differ if formulas counted only "
	                               "the orders and days under "
	                               "their plans, with their later payments and refunds.",
	                               k->label, period_of(PERIOD_MONTH, k->first_day).text);
	describe_difference(k, components, &issue);
	issue.outside_draw &= issue.details.count > 0;
	ARENA_APPEND(k->arena, *k->issues, issue);
}

static void check_differences(struct terms_check *k)
{
	struct id_map components = compare_month(k, k->request->last_day);

	FOR_EACH_IN_MAP (const struct compared_pay, pay, components)
		report_missing_history(k, pay);
	add_difference(k, &components);
}

/* An incomplete comparison can change merely because its orders have grown too old to be read. */
static void check_late_difference(struct terms_check *k)
{
	struct id_map components = compare_month(k, 0);

	FOR_EACH_IN_MAP (const struct compared_pay, pay, components)
		if (pay->error || pay->incomplete_period.ptr)
			return;
	add_difference(k, &components);
}

static void select_payee(struct terms_check *k, struct formula_payee *payee)
{
	k->payee = payee;
	k->label = scope_label(payee->ref, STR("payee"), payee->payee_id, payee->arena);
	k->differing = ID_MAP(struct str, payee->arena);
}

static struct rc check_late_differences(void *self, unsigned index, struct formula_payee *payee)
{
	struct terms_check *k = self;

	(void)index;
	select_payee(k, payee);
	FOR_EACH (const int64_t, first_day, k->request->closed_days) {
		k->first_day = (int32_t)*first_day;
		check_late_difference(k);
	}
	return OK;
}

static struct rc check_closed_months(struct terms_check *k, struct formula_request inputs)
{
	const struct int_list *days = &k->request->closed_days;

	if (!days->count)
		return OK;
	inputs.payees = id_set_list(&k->compared_ids);
	inputs.months.end_day = inputs.dated_end_day = inputs.months.first_day;
	inputs.months.first_day = months_after((int32_t)days->items[0], -FORMULA_CLOSE_MONTHS);
	return formula_inputs_each(&inputs, check_late_differences, k);
}

/* ---- missing targets --------------------------------------------------------- */

static const struct bonus_posted_formula_input *find_unreachable(
	const struct bonus_posted_formula_input_list *inputs)
{
	FOR_EACH (const struct bonus_posted_formula_input, input, *inputs)
		if (input->unreachable)
			return input;
	return NULL;
}

static void check_unreachable(struct terms_check *k, const struct bonus_posted_formula *c)
{
	const struct bonus_posted_formula_input *target = find_unreachable(&c->inputs);

	for (uint32_t i = 0; !target && i < c->rows.count; i++)
		target = find_unreachable(&c->rows.items[i].inputs);
	if (target)
		REPORT(k, CLOSE_MISSING_TARGET, "unreachable", c->component_id, 0,
		       "%s has no target in %.*s for %.*s, so component %.*s treats it as "
		       "unreachable. Publish the target, or 0.01 if every sale should reach it.",
		       k->label, STR_ARG(target->key), STR_ARG(target->period),
		       STR_ARG(c->component_id));
}

/* A share of an unreachable target has no result, so the whole pay depends on it. */
static void check_zero_target(struct terms_check *k, struct formula_window *w, int64_t paid_minor)
{
	struct formula_options settings = { .dated_end_day = k->payee->dated_end_day,
		                            .zero_target_unreachable = true };
	const struct bonus_posted_formula_input *target;
	struct formula_row_pay pay;
	int64_t excess_minor;

	if (!formula_reads(w->formula, FORMULA_TARGET))
		return;
	pay = formula_evaluate_row(k->payee, w, &settings);
	target = find_unreachable(&pay.record.inputs);
	excess_minor = paid_minor - formula_capped(w->component, pay.record.amount_minor);
	if (target && excess_minor)
		REPORT(k, CLOSE_MISSING_TARGET, "zero", w->calculation.component_id, excess_minor,
		       "%s is paid only because component %.*s reads %.*s as 0 for %.*s. Publish "
		       "the "
		       "target, unless 0 is intended.",
		       k->label, STR_ARG(w->calculation.component_id), STR_ARG(target->key),
		       STR_ARG(target->period));
}

static void check_target_gaps(struct terms_check *k, struct formula_window *w,
                              const struct bonus_posted_formula *c)
{
	FOR_EACH_FORMULA_ROW (row, w) {
		struct target_gap gap = { 0 };

		if (formula_reads(row->formula, FORMULA_TARGET))
			gap = formula_gap(k->payee, row, k->first_target_day);
		if (!gap.measure.ptr)
			continue;
		add_issue(k, CLOSE_MISSING_TARGET, "partial", c->component_id, 0,
		          target_gap_message(&gap, k->payee->ref, c->component_id, c->period,
		                             k->arena));
		return;
	}
}

/* ---- partial windows --------------------------------------------------------- */

static bool same_scopes(const struct formula_payee *payee, const struct formula_window *a,
                        const struct formula_window *b)
{
	FOR_EACH (const struct formula_input, input, a->formula->inputs) {
		struct str_list first = formula_scopes(payee, a, input);
		struct str_list second = formula_scopes(payee, b, input);

		if (first.count != second.count)
			return false;
		FOR_EACH (const struct str, scope, first)
			if (!str_list_has(&second, *scope))
				return false;
	}
	return true;
}

static bool is_multiple_of_total(const struct formula *formula, const struct formula_node *node)
{
	bool has_total = false;

	if (node->kind == NODE_INPUT)
		return formula->inputs.items[node->input].kind == FORMULA_TOTAL;
	if (node->kind != NODE_ARITHMETIC)
		return false;
	for (const struct formula_node *operand = node->first; operand; operand = operand->next) {
		if (str_eq_c(operand->symbol, "+") || str_eq_c(operand->symbol, "-"))
			return false;
		if (!str_eq_c(operand->symbol, "/"))
			has_total |= is_multiple_of_total(formula, operand);
	}
	return has_total;
}

/* A rate on sales has no fixed amount to prorate, and the comparison lists other plans' sales. */
static bool pays_rate_on_sales(const struct formula_window *w)
{
	FOR_EACH (const struct formula_input, input, w->formula->inputs) {
		const struct plan_defined_component *source =
			input->kind == FORMULA_TOTAL ? formula_source(w, input) : NULL;

		if (source && component_counts_score(source))
			return false;
	}
	return is_multiple_of_total(w->formula, w->formula->root);
}

/* Joining or leaving needs no adjustment if the formula prorates it or pays nothing. Other changes
 * always count, because the earlier terms might have paid something. A sales formula follows its
 * orders, so only its units matter. */
static bool is_partial(const struct formula_payee *payee, const struct formula_window *w, bool pays)
{
	const struct zone *zone = reference_zone(w->ref, INT64_MAX);
	bool is_sales = !component_is_formula(w->component);
	bool follows_plan =
		is_sales || formula_reads(w->formula, FORMULA_ON_PLAN) || pays_rate_on_sales(w);
	bool follows_employment = !pays || formula_reads(w->formula, FORMULA_EMPLOYED);

	for (struct day_span rest = w->days; rest.first_day < rest.end_day;) {
		const struct plan_defined_component *component = NULL;
		struct str text = str_of(NULL, 0);
		struct formula_window then = *w;

		then.terms_ms = zone_day_start(zone, rest.first_day + 1) - 1;
		formula_next_terms(w->ref, payee->payee_id, &rest, &then.terms);
		if (follows_employment && !employed_at(w->ref, payee->payee_id, then.terms_ms))
			continue;
		if (then.terms.plan)
			component = component_find(then.terms.plan, w->component->component_id);
		if (component)
			text = is_sales ? w->formula->text
			                : formula_row_text(component, payee->payee_id, &then.terms);
		if (text.ptr ? !str_eq(text, w->formula->text) || !same_scopes(payee, w, &then)
		             : !follows_plan)
			return true;
	}
	return false;
}

static void check_partial(struct terms_check *k, struct formula_window *w,
                          const struct bonus_posted_formula *c)
{
	if (id_map_find(&k->differing, c->component_id))
		return;
	FOR_EACH_FORMULA_ROW (row, w) {
		if (!row->formula || !is_partial(k->payee, row, c->error || formula_pay(c)))
			continue;
		REPORT(k, CLOSE_PARTIAL_WINDOW, "", c->component_id, 0,
		       "The formula, units or employment of %s changed during %.*s, but component "
		       "%.*s "
		       "applies the terms of %.10s to the whole window, and pays %s. Add an "
		       "adjustment "
		       "if only a part is due.",
		       k->label, STR_ARG(c->period), STR_ARG(c->component_id),
		       DATE_TEXT(zone_day(reference_zone(row->ref, INT64_MAX), row->terms_ms)),
		       money(k, formula_pay(c)));
		return;
	}
}

/* A sales formula withholds the pay for sales before the go-live month, as a table does. */
static void check_payroll_start(struct terms_check *k, const struct formula_window *w,
                                const struct bonus_posted_formula *c)
{
	int32_t start_day = reference_payable_day(k->payee->ref);

	if (c->history_minor && w->kind > PERIOD_MONTH)
		REPORT(k, CLOSE_BEFORE_GO_LIVE, "withheld", c->component_id, c->history_minor,
		       "A part of component %.*s for %.*s is not paid to %s, because the sales "
		       "precede "
		       "payable_from. Add an adjustment unless it was already paid.",
		       STR_ARG(c->component_id), STR_ARG(c->period), k->label);
	if (!w->is_sales && formula_pay(c) && w->days.first_day < start_day)
		REPORT(k, CLOSE_BEFORE_GO_LIVE, "whole", c->component_id, 0,
		       "Component %.*s pays %s to %s for all of %.*s, although payroll starts on "
		       "%.10s. Deduct any part that was already paid with an adjustment.",
		       STR_ARG(c->component_id), money(k, formula_pay(c)), k->label,
		       STR_ARG(c->period), DATE_TEXT(start_day));
}

/* A component counts nothing before the payee's plan has it, so it is no baseline for growth. */
static void check_baseline(struct terms_check *k, struct formula_window *w,
                           const struct bonus_posted_formula *c)
{
	FOR_EACH_FORMULA_ROW (row, w)
		for (uint32_t i = 0; row->formula && i < row->formula->inputs.count; i++) {
			const struct formula_input *input = &row->formula->inputs.items[i];
			struct str source_id = input->name.len ? input->name : c->component_id;
			struct day_span days;
			struct pay_terms terms;

			if (input->shift != FORMULA_PREVIOUS ||
			    (input->kind != FORMULA_OWN_TOTAL &&
			     !formula_input_reads(input, source_id)))
				continue;
			days = formula_earlier_days(row, input->previous_windows);
			formula_next_terms(row->ref, k->payee->payee_id,
			                   &(struct day_span){ days.first_day, days.end_day },
			                   &terms);
			if (!terms.plan || component_find(terms.plan, source_id))
				continue;
			REPORT(k, CLOSE_FORMULA_TERMS, "baseline", c->component_id, 0,
			       "Component %.*s pays %s to %s for %.*s, but its earlier %.*s omits "
			       "the "
			       "sales under another plan. Add an adjustment if they should count.",
			       STR_ARG(c->component_id), money(k, formula_pay(c)), k->label,
			       STR_ARG(c->period), STR_ARG(input->key));
			return;
		}
}

/* A part that exceeds a positive total multiplies any fixed amount in its formula. */
static void check_opposite_parts(struct terms_check *k, const struct formula_window *w,
                                 const struct bonus_posted_formula *c)
{
	struct totals_window sales =
		formula_parts(k->payee, c->component_id, w->kind, w->days, k->payee->dated_end_day);
	bool has_negative = false, is_proportional = true;

	FOR_EACH (const struct totals_part, part, sales.parts)
		has_negative |= part->total_minor < 0;
	if (!has_negative || sales.total_minor <= 0)
		return;
	FOR_EACH (const struct bonus_posted_formula_row, row, c->rows)
		is_proportional &= formula_is_proportional(row->text);
	if (!is_proportional)
		REPORT(k, CLOSE_FORMULA_TERMS, "returns", c->component_id, 0,
		       "Component %.*s pays %s to %s for %.*s, in which one row's returns offset "
		       "another row's sales. Check the amount, because this magnifies minimums and "
		       "bonuses.",
		       STR_ARG(c->component_id), money(k, formula_pay(c)), k->label,
		       STR_ARG(c->period));
}

static void check_window(struct terms_check *k, struct formula_window *w)
{
	const struct bonus_posted_formula *c = formula_result(k->payee, w);

	check_partial(k, w, c);
	check_unreachable(k, c);
	if (c->error)
		return;
	check_target_gaps(k, w, c);
	check_payroll_start(k, w, c);
	check_baseline(k, w, c);
	if (w->is_sales)
		check_opposite_parts(k, w, c);
	else if (w->formula && !component_has_unreachable_targets(w->component))
		check_zero_target(k, w, formula_pay(c));
}

/* ---- totals that no formula pays --------------------------------------------- */

/* Returns an `on: formula` component that reads the source's total, or NULL. */
static const struct plan_defined_component *find_reader(const struct plan_defined *plan,
                                                        struct str source_id, struct arena *arena)
{
	FOR_EACH (const struct plan_defined_component, component, plan->components) {
		struct formula_inputs inputs = formula_inputs_of_component(component, arena);

		FOR_EACH (const struct formula_input, input, inputs)
			if (component_is_formula(component) && input->kind == FORMULA_TOTAL &&
			    str_eq(input->name, source_id))
				return component;
	}
	return NULL;
}

/* The text is parsed again, because a forfeited window has no formula. */
static bool is_read(const struct terms_check *k, struct str source_id)
{
	int32_t next_day = months_after(k->first_day, 1);
	int32_t end_day =
		fiscal_period_end(reference_fiscal_year(k->payee->ref), PERIOD_YEAR, k->first_day);
	struct formula_error error;

	for (int32_t day = k->first_day; day < end_day; day = months_after(day, 1))
		FOR_EACH_FORMULA (w, k->payee, day)
			if (w->days.first_day < next_day && w->calculation.text.ptr &&
			    formula_has_input(
				    formula_parse(w->calculation.text, k->payee->arena, &error),
				    FORMULA_TOTAL, source_id))
				return true;
	return false;
}

static void check_source(struct terms_check *k, const struct totals_window *window)
{
	const struct plan_defined *plan;
	const struct plan_defined_component *source =
		window_component(k->payee->ref, window, &plan);
	const struct plan_defined_component *reader;

	if (!source || !window->total_minor || window->due_minor ||
	    component_has_sales_formula(source))
		return;
	reader = find_reader(plan, source->component_id, k->payee->arena);
	if (!reader || is_read(k, source->component_id) ||
	    id_map_find(&k->differing, reader->component_id))
		return;
	REPORT(k, CLOSE_UNPAID_TOTAL, "", source->component_id,
	       component_counts_money(source) ? window->total_minor : 0,
	       "Component %.*s has counted sales of %s, but no formula that reads them applies to "
	       "this payee in %s. Add an adjustment if pay is owed.",
	       STR_ARG(source->component_id), k->label, period_of(PERIOD_MONTH, k->first_day).text);
}

/* ---- the check --------------------------------------------------------------- */

static struct rc check_payee(void *self, unsigned index, struct formula_payee *payee)
{
	struct terms_check *k = self;
	const struct totals *totals = formula_totals(payee, k->first_day);

	(void)index;
	select_payee(k, payee);
	check_differences(k);
	FOR_EACH_FORMULA (w, payee, k->first_day) {
		k->window = w;
		if (!k->request->last_day || w->days.first_day <= k->request->last_day)
			check_window(k, w);
	}
	k->window = NULL;
	for (uint32_t i = 0; totals && i < totals->windows.count; i++)
		check_source(k, &totals->windows.items[i]);
	return OK;
}

/* Orders are read only for the payees whose formulas have read a personal ACTUAL. */
static void note_plan(struct terms_check *k, struct str payee_id, const struct plan_defined *plan)
{
	SCOPED_ARENA(scratch, 4096);

	FOR_EACH (const struct plan_defined_component, component, plan->components) {
		struct formula_inputs inputs = { 0 };

		if (component_is_formula(component)) {
			id_map_get(&k->compared_ids, payee_id);
			inputs = formula_inputs_of_component(component, &scratch);
		}
		FOR_EACH (const struct formula_input, input, inputs)
			if (own_sales_cover(input))
				id_map_get(&k->own_sales, payee_id);
	}
}

static struct rc find_payees(struct terms_check *k)
{
	const struct formula_request *r = &k->request->inputs;
	struct record_reader reader = { { r->reader, .orders = k->request->orders }, r->workers };
	int32_t since_day = months_after(r->months.first_day, -COMPARED_HISTORY_MONTHS);
	struct query q = query_on(r->reader, k->arena);

	TRY(first_target_day(&reader, &q, r->reference, &k->first_target_day));
	FOR_EACH (const struct str, payee_id, r->payees)
		for (struct day_span rest = { since_day, r->months.end_day };
		     rest.first_day < rest.end_day;) {
			struct pay_terms terms;

			formula_next_terms(r->reference, *payee_id, &rest, &terms);
			if (terms.plan)
				note_plan(k, *payee_id, terms.plan);
		}
	return own_sales_read(&reader, r->reference, since_day, &k->own_sales);
}

/* After the last day, only its week, quarter and year can still end. */
static bool ends_checked_window(const struct formula_terms_request *request, int32_t first_day)
{
	static const enum period_kind kinds[] = { PERIOD_WEEK, PERIOD_QUARTER, PERIOD_YEAR };
	struct fiscal_year fiscal = reference_fiscal_year(request->inputs.reference);

	if (!request->last_day || first_day <= request->last_day)
		return true;
	FOR_EACH_N (const enum period_kind, kind, kinds, ARRAY_LENGTH(kinds))
		if (months_after(fiscal_period_end(fiscal, *kind, request->last_day) - 1, 0) ==
		    first_day)
			return true;
	return false;
}

struct rc formula_terms_check(const struct formula_terms_request *request, struct arena *arena,
                              struct formula_issues *out)
{
	SCOPED_ARENA(scratch, 65536);
	struct terms_check k = { request, ID_MAP(struct str, &scratch),
		                 ID_MAP(struct own_sales, &scratch), arena, .issues = out };
	struct formula_request inputs = request->inputs;

	*out = (struct formula_issues){ 0 };
	if (!reference_has_window_formulas(inputs.reference))
		return OK;
	TRY(find_payees(&k));
	inputs.all_totals = inputs.trailing_windows = true;
	TRY(check_closed_months(&k, inputs));
	for (k.first_day = MAX(inputs.months.first_day, reference_payable_day(inputs.reference));
	     k.first_day < request->inputs.months.end_day; k.first_day = inputs.months.end_day) {
		inputs.months.first_day = months_after(k.first_day, -FORMULA_CLOSE_MONTHS);
		inputs.months.end_day = inputs.dated_end_day = months_after(k.first_day, 1);
		if (ends_checked_window(request, k.first_day))
			TRY(formula_inputs_each(&inputs, check_payee, &k));
	}
	return OK;
}

void formula_issue_warn(const struct formula_issue *issue, const struct reference *ref,
                        struct findings *findings)
{
	SCOPED_ARENA(scratch, 256);
	struct str text = message_with_details(issue->message, &issue->details, &scratch);

	if (issue->amount_minor)
		findings_warning(findings, STR(""), "%s %.*s",
		                 pay_text(ref, issue->first_day, issue->amount_minor, &scratch),
		                 STR_ARG(text));
	else
		findings_warning(findings, STR(""), "%.*s", STR_ARG(text));
}
