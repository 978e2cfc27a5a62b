/* SPDX-License-Identifier: Apache-2.0 */
/* Finds amounts that a close would pay, or omit, to the surprise of whoever runs it. */
#include "common/domain/money.h"
#include "services/commissions/paying.h"
#include "services/commissions/window_parts.h"
#include "services/lib/query/query.h"
#include "services/lib/replay/id_set.h"
#include "services/lib/text/currency.h"
#include "services/office/audit/trail.h"
#include "services/office/corrections/actions/adjust.h"
#include "services/office/corrections/open_items/leaver_items.h"
#include "services/office/corrections/open_items/listed_orders.h"
#include "services/office/pay/incomplete_orders.h"
#include "services/office/pay/statement.h"
#include "services/office/payroll/close/close_state.h"
#include "services/scoreboard/closing.h"
#include "services/scoreboard/entrant.h"
#include "services/orders/model/record.h"

/* ---- teams ------------------------------------------------------------------- */

static void check_pool(struct closing *c, const struct reference *ref, struct str team_id)
{
	const struct pool *pool =
		close_preview_entity(&c->preview, &pool_entity, team_id, c->month);
	const struct pool_defined *defined = reference_pool(ref, c->month_end_ms - 1);
	struct period_iterator month = period_iterator_of(ref, PERIOD_MONTH, c->first_day);
	struct open_item item = { .subject = team_id, .left_to_close = true };
	struct arena *arena = c->session->memory;

	if (!pool)
		return;
	item.amount_minor = pool->amount_minor;
	if (pool->amount_minor > 0 && !pool->shared_by &&
	    !team_recipient(ref, team_id, &month).ptr) {
		item.message = message_printf(
			arena,
			"pool of team %s, which has neither a fund nor a manager in that period",
			closing_label(c, STR("team"), team_id));
		closing_add_item(c, CLOSE_NO_RECIPIENT, item);
	}
	if (pool->net_minor <= 0 || pool->target != 0 || !defined || defined->bands.count <= 1)
		return;
	item.amount_minor = pool->net_minor;
	item.key = arena_printf(arena, "pool\n%.*s\n%.*s", STR_ARG(team_id), STR_ARG(c->month));
	item.message = message_printf(
		arena,
		"sold by team %s, which has no net target: the pool pays only its first tier",
		closing_label(c, STR("team"), team_id));
	closing_add_item(c, CLOSE_MISSING_TARGET, item);
}

struct rc closing_check_awards(struct closing *c, struct reference ref)
{
	const struct close_participants *all = &c->preview.participants;
	struct period_iterator ending = { 0 };

	ref.logic_version = c->preview.scoreboard_logic;
	for (uint32_t i = 0; i < all->teams.count; i++)
		check_pool(c, &ref, all->teams.items[i]);
	while (period_iterator_next(&ref, c->first_day, &ending))
		for (uint32_t i = 0; i < all->contests.count; i++)
			TRY(closing_check_prizes(c, &ref, all->contests.items[i], &ending));
	return OK;
}

/* ---- other months ------------------------------------------------------------ */

static void check_unreached(struct closing *c, const struct statement_issued *statement)
{
	struct unreached_pay pay = statement_unreached_pay(c->snapshot, &c->preview, statement);

	if (pay.month.ptr)
		closing_add_item(
			c, CLOSE_GUARANTEE_NOT_RECALCULATED,
			(struct open_item){
				.subject = statement->payee_id,
				.payee_id = statement->payee_id,
				.amount_minor = pay.amount_minor,
				.message = message_printf(
					c->session->memory,
					"on the statement of %s was due in %.*s or later months "
					"whose guarantees "
					"can no longer be recalculated: if it changes a top-up, "
					"add an adjustment "
					"outside the draw",
					closing_label(c, STR("payee"), statement->payee_id),
					STR_ARG(pay.month)),
			});
}

/* Returns what the sales before the go-live month earn in a window that is paid at its end. */
static int64_t withheld_in(const struct closing *c, const struct totals_window *window)
{
	const struct reference *ref = &c->snapshot->reference;
	const struct plan_defined *plan;
	const struct plan_defined_component *component = window_component(ref, window, &plan);
	struct window_parts parts;

	if (!component || component_is_paid_monthly(component))
		return 0;
	parts = component_is_dated(component)
	                ? window_days(ref, window, ALL_SLICES, c->session->memory)
	                : window_rows(ref, window, 0, c->session->memory);
	return parts.has_history ? parts_due(parts.all, parts.count) - window->due_minor -
	                                   window->forfeited_minor
	                         : 0;
}

/* A previous system is unlikely to have paid a quarter or year that had not ended. */
static void check_withheld(struct closing *c, struct str payee_id)
{
	const struct totals *totals =
		close_preview_entity(&c->preview, &totals_entity, payee_id, c->month);

	for (uint32_t i = 0; totals && i < totals->windows.count; i++) {
		const struct totals_window *window = &totals->windows.items[i];
		int64_t withheld_minor = window->period.ptr ? withheld_in(c, window) : 0;

		if (withheld_minor)
			closing_add_item(
				c, CLOSE_BEFORE_GO_LIVE,
				(struct open_item){
					.key = closing_window_key(c, payee_id, window->component_id,
			                                          window->period),
					.subject = payee_id,
					.payee_id = payee_id,
					.amount_minor = withheld_minor,
					.left_to_close = true,
					.message = message_printf(
						c->session->memory,
						"of component %.*s for %.*s is not paid to %s, "
						"because the sales "
						"precede payable_from: add an adjustment unless it "
						"was already "
						"paid",
						STR_ARG(window->component_id),
						STR_ARG(window->period),
						closing_label(c, STR("payee"), payee_id)),
				});
	}
}

static struct rc check_go_live(struct closing *c, const struct reference *ref)
{
	const struct str_list *payees = &c->preview.participants.payees;
	struct query q = session_query(c->session);
	struct record_reader records = closing_records(c);
	const struct figures *sales;

	if (c->first_day >= reference_payable_day(ref)) {
		for (uint32_t i = 0; i < payees->count; i++)
			check_withheld(c, payees->items[i]);
		return OK;
	}
	sales = records_query(&records, &q, &sales_entity,
	                      KEY(KEY_SALES, STR("company"), STR("all"), c->month));
	TRY(query_run(&q));
	if (sales->commission_minor)
		ADD_ISSUE(c, CLOSE_BEFORE_GO_LIVE, c->month, sales->commission_minor,
		          "of commission is not paid, because %.*s precedes payable_from",
		          STR_ARG(c->month));
	return OK;
}

/* ---- leavers ----------------------------------------------------------------- */

/* A draw is meant to be paid despite a debt, and a late draw has had its own decision. */
static int64_t paid_beyond_draw(const struct closing *c, const struct statement_issued *s)
{
	struct month_draw draw = statement_draw(&c->snapshot->reference, s->payee_id, c->first_day);

	return money_max(-s->deferred_minor,
	                 s->settled_minor - draw.amount_minor - s->missed_minor);
}

/* A leaver has no future pay from which a debt could be recovered. */
static struct rc check_leaver(struct closing *c, const struct statement_issued *statement)
{
	struct query q = session_query(c->session);
	struct open_item item = { .subject = statement->payee_id, .payee_id = statement->payee_id };
	int64_t debt_minor;

	if (!leaver_has_left(&c->snapshot->reference, item.payee_id, c->first_day))
		return OK;
	item.amount_minor = money_min(statement->settled_minor, paid_beyond_draw(c, statement));
	if (item.amount_minor <= 0)
		return OK;
	TRY(leaver_debt(&q, &c->preview, item.payee_id, c->first_day, &debt_minor));
	if (debt_minor <= 0)
		return OK;
	item.message = message_printf(
		q.arena,
		"would be paid to %s, who has left and owes %.*s: offset owed pay against the debt "
		"with tallyctl account offset, hold the payee, or accept the payment",
		closing_label(c, STR("payee"), item.payee_id),
		STR_ARG(amount_text(q.arena, debt_minor, statement->currency)));
	closing_add_item(c, CLOSE_LEAVER_PAYMENT, item);
	return OK;
}

/* ---- orders ------------------------------------------------------------------ */

/* An installation lists these orders through a provider, which reads them from Redis. */
static void check_offline_orders(struct closing *c)
{
	struct arena *arena = c->session->memory;

	FOR_EACH_IN_MAP (const struct incomplete_order, order, c->offline->incomplete_orders) {
		if (order->lacks_cost)
			closing_add_issue(c, CLOSE_MISSING_COST, order->order_id, 0)->message =
				incomplete_order_message(order->order_id, true, arena);
		if (order->lacks_fact)
			closing_add_issue(c, CLOSE_MISSING_FACT, order->order_id, 0)->message =
				incomplete_order_message(order->order_id, false, arena);
	}
}

struct waiting_check {
	struct closing *closing;
	struct cash_rules rules;
};

/* Warns of the waiting events that are not open items. */
static void check_unknown_order(void *self, const struct order *order)
{
	const struct waiting_check *check = self;
	struct closing *c = check->closing;

	FOR_EACH (const struct held, held, order->internal.held) {
		struct close_issue *issue;

		if (held->time_ms >= c->month_end_ms || record_is_deleted(order) ||
		    waiting_event_is_item(&c->snapshot->reference, check->rules, order, held))
			continue;
		issue = closing_add_issue(c, CLOSE_WAITING_EVENT, order->order_id,
		                          held->amount_minor);
		issue->has_amount = held->has_amount_minor;
		issue->currency = arena_str(c->session->memory, held->currency);
		issue->message = waiting_event_message(order, held, c->session->memory);
	}
}

/* ---- adjustments ------------------------------------------------------------- */

static bool has_adjustments(const struct close_preview *preview)
{
	for (unsigned s = 0; s < preview->statement_count; s++)
		if (FIND_BY(preview->statements[s].lines, component_id, STR("adjustment")))
			return true;
	return false;
}

/* A retried adjustment has several audit entries, so `seen` holds the keys already checked. */
static struct rc check_author(struct closing *c, const struct operation_recorded *operation,
                              struct id_map *seen)
{
	struct str id = adjustment_of_author(operation);
	struct key_spec key = KEY(KEY_ADJUSTMENT, operation->subject, id);
	struct query q = session_query(c->session);
	const struct paid_adjustment *paid;

	if (!id.ptr || !id_set_add(seen, key_name(key, q.arena)))
		return OK;
	paid = QUERY_RECORD(&q, paid_adjustment, key);
	TRY(query_run(&q));
	if (str_eq(paid->posted_period, c->month))
		ADD_ISSUE(c, CLOSE_OWN_ADJUSTMENT, operation->subject, paid->amount_minor,
		          "was posted by %s to their own pay: %.*s",
		          closing_label(c, STR("payee"), operation->subject),
		          STR_ARG(paid->reason));
	return OK;
}

/* An adjustment that is made before the go-live month is posted in that month. */
static struct rc check_adjustments(struct closing *c, const struct reference *ref)
{
	struct audit_filter filter = { .until_ms = INT64_MAX, .action = STR("adjust") };
	struct id_map seen = ID_MAP(struct str, c->session->memory);
	struct audit_trail trail;
	struct rc rc;

	if (!has_adjustments(&c->preview))
		return OK;
	filter.since_ms = c->first_day == reference_payable_day(ref) ? 0 : c->month_start_ms;
	audit_trail_init(&trail, &filter);
	rc = audit_trail_read(&trail, c->session);
	for (unsigned i = 0; i < trail.count && rc_ok(rc); i++)
		rc = check_author(c, &trail.entries[i].operation, &seen);
	audit_trail_release(&trail);
	return rc_within(rc, "the authors of adjustments were not checked");
}

struct rc closing_find_warnings(struct closing *c)
{
	const struct reference ref = reference_at_close(&c->snapshot->reference, c->first_day);

	TRY(closing_check_awards(c, ref));
	TRY(closing_check_overrides(c));
	for (unsigned i = 0; i < c->preview.statement_count; i++)
		check_unreached(c, &c->preview.statements[i]);
	for (unsigned i = 0; i < c->preview.statement_count && !c->offline && !c->result->closed;
	     i++)
		TRY(check_leaver(c, &c->preview.statements[i]));
	TRY(check_go_live(c, &ref));
	if (c->offline)
		check_offline_orders(c);
	if (c->offline || c->only_items)
		return OK;
	TRY(waiting_orders_each(
		c->session, check_unknown_order,
		&(struct waiting_check){ c, cash_rules_of(&c->snapshot->reference) }));
	return check_adjustments(c, &ref);
}
