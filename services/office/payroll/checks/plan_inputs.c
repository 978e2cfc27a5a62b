/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the targets, totals and scores from which a close calculates the pay of plans. */
#include "common/domain/money.h"
#include "services/commissions/factor.h"
#include "services/lib/replay/id_set.h"
#include "services/office/formulas/target_gaps.h"
#include "services/office/pay/window_changes.h"
#include "services/office/payroll/close/gate.h"

static struct str describe_zero_target(const struct closing *c, const struct open_item *item,
                                       const struct plan_defined_component *component,
                                       struct str period)
{
	return message_printf(
		c->session->memory, "%s by %s, who has no target for %.*s: component %.*s %s",
		item->amount_minor ? "sold" : "items were sold",
		closing_label(c, STR("payee"), item->payee_id), STR_ARG(period),
		STR_ARG(component->component_id),
		component->target_pay.ptr ? "pays no target pay" : "pays only its first tier");
}

static struct open_item window_item(const struct closing *c, struct str payee_id,
                                    struct str component_id, struct str period)
{
	return (struct open_item){
		.key = closing_window_key(c, payee_id, component_id, period),
		.subject = payee_id,
		.payee_id = payee_id,
		.left_to_close =
			reference_plans_use(&c->snapshot->reference, USE_AT_CLOSE, component_id),
	};
}

static int64_t window_earned(const struct reference *ref, const struct totals_window *window,
                             struct arena *arena)
{
	struct window_parts parts = window_rows(ref, window, 0, arena);

	if (parts.count && component_is_dated(parts.all->component))
		parts = window_days(ref, window, ALL_SLICES, arena);
	return window_parts_accumulate(&parts) ? parts_due(parts.all, parts.count) : 0;
}

/* A missing month can only raise the quota, so it does not matter while the first tier applies. A
 * quota of 0 selects that tier. */
static bool depends_on_target(const struct closing *c, const struct totals_window *window,
                              const struct plan_defined_component *component)
{
	const struct reference *ref = &c->snapshot->reference;
	struct totals_window unreached = *window;

	if (component->target_pay.ptr)
		return true;
	if (component->factor || window->target_minor == 0)
		return window->total_minor > 0 || window->due_minor != 0;
	unreached.target_minor = 0;
	return window_earned(ref, window, c->session->memory) !=
	       window_earned(ref, &unreached, c->session->memory);
}

/* Checks a window that the close of the month starting on `first_day` pays, or has paid. */
static void check_window(struct closing *c, struct str payee_id, const struct totals *totals,
                         const struct totals_window *window, int32_t first_day)
{
	const struct reference *ref = &c->snapshot->reference;
	struct arena *arena = c->session->memory;
	const struct plan_defined *plan;
	const struct plan_defined_component *component = window_component(ref, window, &plan);
	struct period_name month = period_of(PERIOD_MONTH, first_day);
	struct str period = window->period.ptr ? window->period : period_str(&month);
	struct reference current = close_preview_reference(&c->preview);
	struct slice_key end = { period_end(PERIOD_MONTH, first_day), NO_SLICE };
	bool has_no_month = window->has_full_months && window->full_months == 0;
	struct open_item item;
	struct target_gap gap = { 0 };
	struct quota quota;

	if (!component || first_day < reference_payable_day(ref))
		return;
	quota = quota_for(ref, payee_id, component, first_day);
	quota_follow_repricing(&quota, totals);
	if (depends_on_target(c, window, component))
		gap = quota_gap(&quota, (struct needed_targets){ &current, c->first_target_day },
		                plan, component, arena);
	if (!gap.measure.ptr && has_no_month) {
		if (first_day == c->first_day && window_before(window, end, arena).total_minor > 0)
			ADD_ISSUE(
				c, CLOSE_NO_FULL_MONTH, payee_id, 0,
				"%s is not employed for any full month of %.*s, so component %.*s "
				"pays no target pay or bonus: add an adjustment if pay is owed",
				closing_label(c, STR("payee"), payee_id), STR_ARG(period),
				STR_ARG(window->component_id));
		return;
	}
	if (!gap.measure.ptr &&
	    (!window->has_target_minor || window->target_minor != 0 || window->total_minor <= 0))
		return;
	item = window_item(c, payee_id, window->component_id, period);
	item.month = period_str(&month);
	item.left_to_close &= first_day == c->first_day;
	item.amount_minor = component_counts_money(component) ? window->total_minor : 0;
	if (gap.is_partial)
		item.message = target_gap_message(&gap, ref, window->component_id, period, arena);
	else if (gap.measure.ptr &&
	         (component->quota.ptr || component->target_pay.ptr || component->factor))
		item.message = message_printf(
			arena,
			"%s has no %.*s target for %.*s, which component %.*s needs: publish the "
			"target, even if it is 0",
			closing_label(c, STR("payee"), payee_id), STR_ARG(gap.measure),
			STR_ARG(period), STR_ARG(window->component_id));
	else
		item.message = describe_zero_target(c, &item, component, period);
	closing_add_item(c, CLOSE_MISSING_TARGET, item);
}

/* A split is reported when the window ends, and in each month in which the old component pays. */
static bool is_due_now(struct closing *c, struct str payee_id, const struct totals *totals,
                       const struct totals_window *old)
{
	const struct totals *own =
		close_preview_entity(&c->preview, &totals_entity, payee_id, c->month);

	return own == totals || (own && FIND_BY(own->posted, component_id, old->component_id));
}

/* A total that is split between the windows of an old and a current component. */
struct split {
	const struct plan_defined_component *component;
	struct quota span;
	const struct totals_window *windows[2];
};

/* Returns a window that ends with the month, with the factor that the whole total would select. */
static struct totals_window with_whole_factor(const struct reference *ref,
                                              const struct split *split,
                                              struct totals_window window, int32_t first_day)
{
	const struct plan_defined *plan;
	const struct plan_defined_component *paying = window_component(ref, &window, &plan);
	const struct plan_defined_factor *factor = paying ? paying->factor : NULL;

	if (factor && (str_list_has(&factor->by, split->windows[0]->component_id) ||
	               str_list_has(&factor->by, split->windows[1]->component_id))) {
		struct quota quota = quota_for(ref, split->span.payee_id, paying, first_day);

		window.factor_ppm =
			money_max(factor->by.count > 1 ? window.factor_ppm : 0,
		                  factor_of_sum(factor, &quota, split->component, split->windows));
	}
	return window;
}

/* Adds the pay that the windows within the split one lose through their factors. */
static struct rc add_factor_loss(struct closing *c, const struct split *split, int64_t *loss_minor)
{
	const struct reference *ref = &c->snapshot->reference;
	struct query q = session_query(c->session);

	for (int32_t day = split->span.first_day; day < split->span.end_day;
	     day = period_end(PERIOD_MONTH, day)) {
		struct period_name month = period_of(PERIOD_MONTH, day);
		const struct totals *totals = records_query(
			&(struct record_reader){ .changes = c->preview.workers }, &q,
			&totals_entity, KEY(KEY_TOTALS, split->span.payee_id, period_str(&month)));

		TRY(query_run(&q));
		for (uint32_t i = 0; day >= reference_payable_day(ref) && i < totals->windows.count;
		     i++) {
			const struct totals_window *window = &totals->windows.items[i];
			struct totals_window whole = with_whole_factor(ref, split, *window, day);

			*loss_minor += window_earned(ref, &whole, q.arena) -
			               window_earned(ref, window, q.arena);
		}
	}
	return OK;
}

/* A change inside the window is left to check_restarts(). */
static struct rc check_split(struct closing *c, struct str payee_id, const struct totals *totals,
                             const struct totals_window *current)
{
	const struct reference *ref = &c->snapshot->reference;
	const struct plan_defined *plan;
	struct split split = { window_component(ref, current, &plan), .windows[1] = current };
	struct pay_terms terms;

	if (!split.component)
		return OK;
	split.span = quota_for(ref, payee_id, split.component, c->first_day);
	if (reference_terms(ref, payee_id,
	                    snapshot_day_start_ms(c->snapshot, split.span.first_day + 1) - 1,
	                    &terms) != REASON_NONE)
		return OK;
	for (uint32_t i = 0; i < totals->windows.count; i++) {
		const struct totals_window *old = split.windows[0] = &totals->windows.items[i];
		struct totals_window whole = with_whole_factor(ref, &split, *current, c->first_day);
		struct str period = old->period.ptr ? old->period : c->month;
		struct split_loss loss;
		struct open_item item;

		if (!window_is_split(ref, &split.span, &terms, old, &whole, &loss) ||
		    !is_due_now(c, payee_id, totals, old))
			continue;
		if (reference_plans_use(ref, USE_FACTOR, current->component_id))
			TRY(add_factor_loss(c, &split, &loss.amount_minor));
		item = window_item(c, payee_id, old->component_id, period);
		item.amount_minor = loss.is_unknown ? 0 : loss.amount_minor;
		if (loss.is_unknown)
			item.message = message_printf(
				c->session->memory,
				"the formula of component %.*s omits the sales of %s in %.*s that "
				"older orders count under component %.*s: keep the old component "
				"ID, or add an adjustment if they should count",
				STR_ARG(current->component_id),
				closing_label(c, STR("payee"), payee_id), STR_ARG(period),
				STR_ARG(old->component_id));
		else if (loss.amount_minor)
			item.message = message_printf(
				c->session->memory,
				"is not paid to %s so far, because the total of %.*s is split "
				"between component %.*s of older orders and component %.*s: keep "
				"the old component ID, or add an adjustment",
				closing_label(c, STR("payee"), payee_id), STR_ARG(period),
				STR_ARG(old->component_id), STR_ARG(current->component_id));
		if (item.message.ptr)
			closing_add_item(c, CLOSE_RESTARTED_WINDOW, item);
	}
	return OK;
}

struct totals_check {
	struct closing *closing;
	struct rc rc;
};

/* A close pays the windows that end with its month, and the windows that are paid monthly. */
static void check_totals(void *self, int32_t partition, const struct cell *cell)
{
	struct totals_check *k = self;
	struct closing *c = k->closing;
	const struct totals *totals = cell->record;

	(void)partition;
	for (uint32_t i = 0; cell->entity == &totals_entity && i < totals->windows.count; i++) {
		if (totals->windows.count > 1 && rc_ok(k->rc))
			k->rc = check_split(c, totals_entity.owner(cell->id), totals,
			                    &totals->windows.items[i]);
		if (str_ends(cell->id, c->month) ||
		    str_eq(totals->windows.items[i].closed, c->month))
			check_window(c, totals_entity.owner(cell->id), totals,
			             &totals->windows.items[i], c->first_day);
	}
}

/* ---- closed months ---- */

struct closed_window {
	struct str id; /* This is the month and the payee, as in the closing's late_windows. */
	int32_t first_day;
	const struct totals *totals;
};

/* The totals of a quarter or year are stored under its last month. */
static void add_closed_windows(struct closing *c, struct str late, struct query *q,
                               struct id_map *windows)
{
	const struct reference *ref = &c->snapshot->reference;
	const enum period_kind kinds[] = { PERIOD_MONTH, PERIOD_QUARTER, PERIOD_YEAR };
	struct str payee_id = late, month = str_split(&payee_id, ':');
	int32_t day;

	for (size_t i = 0; i < ARRAY_LENGTH(kinds) && month_parse(month, &day); i++) {
		int32_t end_day = fiscal_period_end(reference_fiscal_year(ref), kinds[i], day);
		struct str last = period_in_arena(PERIOD_MONTH, end_day - 1, q->arena);
		struct closed_window *window;

		if (end_day > reference_open_day(ref))
			return;
		window = id_map_get(windows, arena_printf(q->arena, "%.*s:%.*s", STR_ARG(last),
		                                          STR_ARG(payee_id)));
		window->first_day = period_first_day(PERIOD_MONTH, end_day - 1);
		if (!window->totals)
			window->totals = QUERY_RECORD(q, totals, KEY(KEY_TOTALS, payee_id, last));
	}
}

/* Checks the closed windows that late orders pay, and those that the latest close left open. */
static struct rc check_closed_windows(struct closing *c)
{
	const struct period_closed *previous = closing_previous_record(c);
	struct query q = session_query(c->session);
	struct id_map windows = ID_MAP(struct closed_window, q.arena);

	if (!previous || c->follows_open_month)
		return OK;
	FOR_EACH (const struct period_closed_item, item, previous->open_items)
		if (str_eq_c(item->kind, "missing_target") && item->payees.count)
			id_set_add(&c->late_windows,
			           arena_printf(q.arena, "%.*s:%.*s", STR_ARG(item->month),
			                        STR_ARG(item->subject)));
	FOR_EACH_IN_MAP (const struct str, late, c->late_windows)
		add_closed_windows(c, *late, &q, &windows);
	TRY(query_run(&q));
	FOR_EACH_IN_MAP (const struct closed_window, closed, windows) {
		struct str payee_id = closed->id;

		str_split(&payee_id, ':');
		FOR_EACH (const struct totals_window, window, closed->totals->windows)
			check_window(c, payee_id, closed->totals, window, closed->first_day);
	}
	return OK;
}

/* ---- scores and restarts ---- */

static void check_score(struct closing *c, const struct missing_score *score)
{
	struct open_item item =
		window_item(c, score->payee_id, score->component->component_id, score->period);

	if (c->offline && scorecard_of_measure(score->component->measure).ptr) {
		ADD_ISSUE(c, CLOSE_MISSING_SCORE, score->payee_id, 0,
		          "component %.*s is left out, because only an installation calculates "
		          "scorecards",
		          STR_ARG(score->component->component_id));
		return;
	}
	item.left_to_close = true;
	item.message = message_printf(
		c->session->memory,
		"%s%s has no %.*s value for %.*s, which component %.*s needs: %s",
		str_eq(score->component->scope, STR("team")) ? "the team of " : "",
		closing_label(c, STR("payee"), score->payee_id), STR_ARG(score->component->measure),
		STR_ARG(score->period), STR_ARG(score->component->component_id),
		score->pending ? "wait until it is scored, on the third day after the period"
			       : "the component pays nothing");
	closing_add_item(c, CLOSE_MISSING_SCORE, item);
}

void closing_check_scores(struct closing *c)
{
	for (unsigned i = 0; i < c->preview.scores.missing_count; i++)
		check_score(c, &c->preview.scores.missing[i]);
}

/* A restart is reported by the first close that it affects, and by the last close of its window. */
static struct rc check_restarts(struct closing *c)
{
	const struct reference *ref = &c->snapshot->reference;
	struct reference previous = reference_at_close(ref, c->first_day - 1);
	struct query q = session_query(c->session);
	struct changed_windows list = changed_windows_find(ref, &c->preview.participants.payees,
	                                                   c->first_day, c->month_end_ms, q.arena);

	TRY(changed_windows_read(&q, c->preview.workers, &list));
	FOR_EACH (const struct changed_window, w, list) {
		bool reported = !c->is_first && w->at_ms < c->month_start_ms &&
		                changed_window_is_known(w, &previous);
		struct open_item item;

		if (!w->restarts || w->total == 0 ||
		    (reported && w->end_day != period_end(PERIOD_MONTH, c->first_day)))
			continue;
		item = window_item(c, w->payee_id, w->component->component_id,
		                   arena_printf(q.arena, "%lld", (long long)w->at_ms));
		item.message = changed_window_message(w, ref, q.arena);
		closing_add_item(c, CLOSE_RESTARTED_WINDOW, item);
	}
	return OK;
}

struct rc closing_check_plan_inputs(struct closing *c)
{
	struct totals_check k = { c, OK };
	struct record_reader records = closing_records(c);
	struct reference current = close_preview_reference(&c->preview);
	struct query q = query_on(c->session->reader, c->session->memory);

	TRY(first_target_day(&records, &q, &current, &c->first_target_day));
	preview_each_entity(c->preview.workers, &commissions_worker, check_totals, &k);
	closing_check_scores(c);
	TRY(k.rc);
	TRY(check_restarts(c));
	return check_closed_windows(c);
}
