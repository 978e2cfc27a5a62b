/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the results of a close, without regard to the mistake that may have caused them. */
#include <inttypes.h>

#include "common/domain/money.h"
#include "common/reference/employment.h"
#include "services/commissions/advance.h"
#include "services/lib/admin/close/closing.h"
#include "services/lib/pay/used_fields.h"
#include "services/lib/table/currency.h"
#include "services/scoreboard/closing.h"

#define UNUSUAL_FACTOR 3
#define COMPARED_MONTHS 6
#define MIN_EARLIER_STATEMENTS 3
#define LEAVER_MONTHS 12 /* A leaver's pay is examined this far in each direction. */
#define PAYEES_PER_READ 200

/* ---- unusual pay ------------------------------------------------------------- */

/* Returns the attainment in percent if it is unusual, and otherwise 0. */
static int64_t unusual_percent(int64_t total, int64_t target)
{
	int64_t percent;

	if (target <= 0 || (total - 1) / UNUSUAL_FACTOR < target)
		return 0;
	return money_ratio(total, 100, target, &percent) ? percent : INT64_MAX;
}

/* A close pays the windows that end with its month, and the windows that are paid monthly. */
static void check_attainment(void *self, int32_t partition, const struct cell *cell)
{
	struct closing *c = self;
	const struct totals *totals = cell->record;

	(void)partition;
	for (uint32_t i = 0; cell->entity == &totals_entity && i < totals->windows.count; i++) {
		const struct totals_window *window = &totals->windows.items[i];
		int64_t percent = unusual_percent(window->total_minor, window->target_minor);
		struct str payee_id = totals_entity.owner(cell->id);

		if (percent && (str_ends(cell->id, c->month) || str_eq(window->closed, c->month)))
			ADD_ISSUE(c, CLOSE_UNUSUAL_PAY, payee_id, window->due_minor,
			          "is earned by %s at %" PRId64
			          "%% of the quota of component %.*s: "
			          "check the quota and the sales",
			          closing_label(c, STR("payee"), payee_id), percent,
			          STR_ARG(window->component_id));
	}
}

static void check_pool_attainment(struct closing *c, struct str team_id)
{
	const struct pool *pool =
		close_preview_entity(&c->preview, &pool_entity, team_id, c->month);
	int64_t percent = pool ? unusual_percent(pool->net_minor, pool->target) : 0;

	if (percent)
		ADD_ISSUE(c, CLOSE_UNUSUAL_PAY, team_id, pool->amount_minor,
		          "is the pool of team %s at %" PRId64
		          "%% of its target: check the target and the sales",
		          closing_label(c, STR("team"), team_id), percent);
}

static const void *query_month(struct query *q, bool statement, struct str payee_id, int32_t day)
{
	struct str month = period_in_arena(PERIOD_MONTH, day, q->arena);

	return statement ? query_record(q, &statement_issued_type,
	                                KEY(KEY_STATEMENT, payee_id, month))
	                 : query_record(q, &pay_type, KEY(KEY_PAY, payee_id, month));
}

/* Returns true for a contest or component that pays once per quarter or year. */
static bool is_periodic(const struct closing *c, struct str id)
{
	const struct reference_snapshot *s = c->snapshot;
	const struct contest_defined *contest =
		reference_contest(&s->reference, id, c->month_end_ms - 1);

	for (unsigned i = s->plan_count; !contest && i-- > 0;) {
		const struct plan_defined *plan =
			reference_plan(&s->reference, s->plans[i].id, s->plans[i].version);
		const struct plan_defined_component *component =
			plan ? component_find(plan, id) : NULL;

		if (component)
			return component_window(component) >= WINDOW_QUARTER &&
			       !component_is_paid_monthly(component);
	}
	return contest &&
	       (str_eq_c(contest->period, "quarter") || str_eq_c(contest->period, "year"));
}

/* A bonus is compared with its own earlier periods, if there are at least two. */
static bool is_usual_bonus(const struct statement_issued_line *bonus,
                           const struct statement_issued *const earlier[COMPARED_MONTHS])
{
	unsigned exceeded = 0;

	for (unsigned i = 0; i < COMPARED_MONTHS; i++)
		FOR_EACH (const struct statement_issued_line, line, earlier[i]->lines)
			exceeded += str_eq(line->component_id, bonus->component_id) &&
			            str_eq(line->earned_period, earlier[i]->period) &&
			            unusual_percent(bonus->amount_minor, line->amount_minor);
	return exceeded < 2;
}

static void compare_payout(struct closing *c, const struct statement_issued *statement,
                           const struct statement_issued *const earlier[COMPARED_MONTHS])
{
	int64_t highest_minor = 0, compared_minor = GROSS_MINOR(statement);
	unsigned count = 0;

	for (unsigned i = 0; i < COMPARED_MONTHS; i++) {
		count += query_found(earlier[i]);
		highest_minor = money_max(highest_minor, GROSS_MINOR(earlier[i]));
	}
	FOR_EACH (const struct statement_issued_line, line, statement->lines)
		if (line->amount_minor > 0 && unusual_percent(compared_minor, highest_minor) &&
		    is_periodic(c, line->component_id) && is_usual_bonus(line, earlier))
			compared_minor -= line->amount_minor;
	if (count >= MIN_EARLIER_STATEMENTS && unusual_percent(compared_minor, highest_minor))
		ADD_ISSUE(c, CLOSE_UNUSUAL_PAY, statement->payee_id, GROSS_MINOR(statement),
		          "is paid to %s, whose highest payout in the last six months was %.*s: "
		          "check the rates and amounts",
		          closing_label(c, STR("payee"), statement->payee_id),
		          STR_ARG(amount_text(c->session->memory, highest_minor,
		                              statement->currency)));
}

static struct rc check_payouts(struct closing *c, unsigned first, struct query *q)
{
	const struct statement_issued *earlier[PAYEES_PER_READ][COMPARED_MONTHS];
	const struct statement_issued *statements = c->preview.statements + first;
	unsigned count = 0;

	for (; count < PAYEES_PER_READ && first + count < c->preview.statement_count; count++) {
		int32_t day = c->first_day;

		for (unsigned i = 0; i < COMPARED_MONTHS; i++) {
			day = period_first_day(PERIOD_MONTH, day - 1);
			earlier[count][i] = query_month(q, true, statements[count].payee_id, day);
		}
	}
	TRY(query_run(q));
	for (unsigned i = 0; i < count; i++)
		compare_payout(c, &statements[i], earlier[i]);
	return OK;
}

/* ---- leavers ----------------------------------------------------------------- */

/* Somebody who starts or returns later can still earn enough to cover a debt. */
static bool has_left(const struct closing *c, struct str payee_id)
{
	const struct reference *ref = &c->snapshot->reference;

	return !employed_at(ref, payee_id, c->month_end_ms) &&
	       reference_person_last_ms(ref, payee_id, INT64_MAX - 1) < c->month_end_ms;
}

static struct rc check_debt(struct closing *c, struct str payee_id, struct query *q)
{
	const struct pay *pay = close_preview_entity(&c->preview, &pay_entity, payee_id, c->month);
	const struct advance_account *account =
		preview_entity(c->preview.workers, &advance_account_entity, payee_id);
	int64_t balance_minor = pay ? pay->carried_minor : 0;
	int64_t advanced_minor = account ? account->balance_minor : 0;
	const struct pay *later[LEAVER_MONTHS];
	int32_t day = c->first_day;

	for (unsigned i = 0; i < LEAVER_MONTHS; i++) {
		day = period_end(PERIOD_MONTH, day);
		later[i] = query_month(q, false, payee_id, day);
	}
	TRY(query_run(q));
	/* A positive balance is paid out, so it does not cover a later deduction. */
	for (unsigned i = 0; i < LEAVER_MONTHS; i++) {
		balance_minor += later[i]->payable_minor;
		advanced_minor = money_max(0, advanced_minor - money_max(0, balance_minor));
		balance_minor = money_min(0, balance_minor);
	}
	balance_minor -= advanced_minor;
	if (balance_minor < 0)
		ADD_ISSUE(c, CLOSE_LEAVER_DEBT, payee_id, -balance_minor,
		          "is owed by %s, who has left, including any deductions in later months: "
		          "recover or waive it, and record that with an adjustment",
		          closing_label(c, STR("payee"), payee_id));
	return OK;
}

/* Only the first close that knows the last day reports it. A recoverable draw is already a debt. */
static struct rc check_guarantees(struct closing *c, struct str payee_id, struct query *q)
{
	const struct reference *ref = &c->snapshot->reference;
	const struct reference previous = reference_at_close(ref, c->first_day - 1);
	int32_t day = c->first_day;

	for (unsigned i = 0; i < LEAVER_MONTHS; i++) {
		const struct statement_issued *statement;
		const struct draw_defined *draw;
		int64_t last_ms;

		day = period_first_day(PERIOD_MONTH, day - 1);
		last_ms = reference_month_end_ms(ref, day) - 1;
		draw = statement_draw(ref, payee_id, day);
		if (!draw || draw->recoverable || employed_at(ref, payee_id, last_ms) ||
		    !employed_at(&previous, payee_id, last_ms))
			continue;
		statement = query_month(q, true, payee_id, day);
		TRY(query_run(q));
		if (statement->draw_minor <= 0)
			continue;
		ADD_ISSUE(c, CLOSE_LEAVER_DEBT, payee_id, statement->draw_minor,
		          "was paid to %s as a guarantee for %.*s, which ended after their "
		          "last day: "
		          "recover it, or deduct it with an adjustment",
		          closing_label(c, STR("payee"), payee_id), STR_ARG(statement->period));
		closing_defer_to_items(c, &c->result->warnings.items[c->result->warnings.count - 1],
		                       day);
	}
	return OK;
}

/* ---- rules that could not apply ---------------------------------------------- */

static bool has_warning(const struct closing *c, enum close_issue_kind kind)
{
	for (unsigned i = 0; i < c->result->warnings.count; i++)
		if (c->result->warnings.items[i].kind == kind)
			return true;
	return false;
}

/* Some kinds of warning name the affected orders, and so make the general warning redundant. */
static bool is_reported(const struct closing *c, const struct used_field *used)
{
	if (str_eq_c(used->field, "signed_at"))
		return has_warning(c, CLOSE_UNSIGNED_ORDER);
	if (str_eq_c(used->field, "cost"))
		return has_warning(c, CLOSE_MISSING_COST) || has_warning(c, CLOSE_MISSING_FACT);
	return (attribute_name(used->field).ptr || str_eq_c(used->field, "list_price")) &&
	       has_warning(c, CLOSE_MISSING_FACT);
}

/* Other activities than visits are not aggregated, so their absence is unknown. */
static bool is_absent(const struct closing *c, struct str field, struct aggregates month)
{
	if (str_starts(field, STR(ACTIVITY_PREFIX)))
		return str_eq_c(field, ACTIVITY_PREFIX "visit") && aggregates_found(month) &&
		       !month.leads->visits_valid;
	/* The check of the orders skips an older order that was only signed or delivered. */
	if ((str_eq_c(field, "signed_at") && month.sales->signed_count) ||
	    (str_eq_c(field, "delivered_at") && month.sales->delivered))
		return false;
	return c->has_orders && c->checked.logic_version && absent_facts_include(&c->facts, field);
}

/* A plan whose payees sold nothing needs only the fields that could have credited them. */
static struct rc check_rules(struct closing *c, struct query *q)
{
	const struct reference *ref = &c->snapshot->reference;
	/* The sequence decides which plan a message names, and so affects the digest. */
	struct str_list credited = { .items = id_map_sort(&c->credited_payees, id_map_by_id),
		                     .count = c->credited_payees.count };
	struct id_map fields = used_fields_of_payees(ref, &c->preview.participants.payees,
	                                             c->month_start_ms, c->month_end_ms, q->arena);
	struct id_map needed =
		used_fields_of_payees(ref, &credited, c->month_start_ms, c->month_end_ms, q->arena);
	struct aggregates month = query_aggregates(q, STR("company"), STR("all"), c->month);

	TRY(query_run(q));
	FOR_EACH_IN_MAP (const struct used_field, field, fields) {
		const struct used_field *used =
			field->finds_payee ? field : id_map_find(&needed, field->field);

		if (used && is_absent(c, used->field, month) && !is_reported(c, used))
			ADD_ISSUE(c, CLOSE_INAPPLICABLE_RULE, used->field, 0,
			          "%.*s depends on %.*s, which no record of %.*s has: if the data "
			          "exists, import or send it",
			          STR_ARG(used->user), STR_ARG(used->field), STR_ARG(c->month));
	}
	return OK;
}

static void check_contests(struct closing *c)
{
	FOR_EACH_IN_MAP (const struct str, id, c->preview.approximate_contests)
		ADD_ISSUE(c, CLOSE_INAPPLICABLE_RULE, *id, 0,
		          "contest %.*s has an incomplete recount, because some records are "
		          "missing: finish any upgrade, or check the winners",
		          STR_ARG(*id));
}

struct rc closing_check_results(struct closing *c)
{
	const struct close_participants *all = &c->preview.participants;
	bool has_history = c->snapshot->closed_count >= MIN_EARLIER_STATEMENTS;
	SCOPED_ARENA(scratch, 65536);
	struct query q = query_on(c->session->reader, &scratch);

	if (c->first_day < reference_payable_day(&c->snapshot->reference))
		return OK;
	preview_each_entity(c->preview.workers, &commissions_worker, check_attainment, c);
	for (uint32_t i = 0; i < all->teams.count; i++)
		check_pool_attainment(c, all->teams.items[i]);
	for (unsigned i = 0; has_history && i < c->preview.statement_count; i += PAYEES_PER_READ) {
		arena_clear(&scratch);
		TRY(check_payouts(c, i, &q));
	}
	for (uint32_t i = 0; i < all->payees.count; i++) {
		if (!has_left(c, all->payees.items[i]))
			continue;
		arena_clear(&scratch);
		TRY(check_debt(c, all->payees.items[i], &q));
		TRY(check_guarantees(c, all->payees.items[i], &q));
	}
	check_contests(c);
	return check_rules(c, &q);
}
