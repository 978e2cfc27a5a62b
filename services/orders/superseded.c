/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules of earlier logic versions of tally-orders. Old logs are replayed with them,
 * so their results must never change. A function is named after the last version that uses it.
 */
#include "common/domain/apportion.h"
#include "common/domain/exchange.h"
#include "common/domain/money.h"
#include "common/reference/schema.h"
#include "common/runtime/held.h"
#include "common/runtime/ids.h"
#include "services/orders/cash/cash.h"
#include "services/orders/cash/cash_conflicts.h"
#include "services/orders/cash/transfer.h"
#include "services/orders/cash/transfer_source.h"
#include "services/orders/credits/fact_history.h"
#include "services/orders/credits/ledger.h"
#include "services/orders/credits/shifts.h"
#include "services/orders/events/admission.h"
#include "services/orders/events/amendment.h"
#include "services/orders/events/cancellation.h"
#include "services/orders/events/change.h"
#include "services/orders/events/creation.h"
#include "services/orders/events/credit_note.h"
#include "services/orders/events/delivery.h"
#include "services/orders/events/milestone.h"
#include "services/orders/events/payment.h"
#include "services/orders/events/reach.h"
#include "services/orders/events/recalculation.h"
#include "services/orders/model/attributes.h"
#include "services/orders/model/corrections.h"
#include "services/orders/model/crediting.h"
#include "services/orders/model/rules.h"
#include "services/orders/model/ties.h"
#include "services/orders/outputs/balances.h"
#include "services/orders/outputs/breach.h"
#include "services/orders/outputs/customers.h"
#include "services/orders/outputs/deadlines.h"
#include "services/orders/outputs/debt.h"
#include "services/orders/outputs/figures.h"
#include "services/orders/outputs/lead_counts.h"
#include "services/orders/outputs/progress.h"
#include "services/shared/fold.h"
#include "services/shared/superseded.h"

static void do_nothing(const struct folding *f)
{
}

/* ---- version 10 ------------------------------------------------------------- */

/* Changes stay in the order of their entries, so an addition can precede a removal. */
static void v10_order_changes(struct difference *d)
{
}

/* Every shifted entry is corrected separately, even if its pay stays the same. */
static void v10_send_credit(struct shifts *shifts, struct credit *credit)
{
	crediting_send(shifts->f, credit);
}

/* A repeated reservation, contract or mortgage counts again. */
static struct verdict v10_check_milestone(const struct folding *f, const struct held *fact)
{
	return milestone_check_amount(f->order, fact,
	                              *record_milestone(f->order, step_of(fact->type)).total_minor);
}

/* Contracts count in signed_net whatever the order's amount. */
static bool v10_may_limit_signed(const struct order *order, enum step step, const struct held *fact)
{
	return false;
}

/* The event IDs silently decide between corrections with one time. */
static bool v10_times_tie(int64_t a_ms, int64_t b_ms)
{
	return false;
}

/* A creation under a new event ID is always rejected. */
static bool v10_repeats_creation(const struct order *order, uint64_t content)
{
	return false;
}

/* An order forgets the cash that a void removes. */
static bool v10_tracks_removal(int64_t source)
{
	return false;
}

static bool v10_has_orphaned_refund(const struct order_cash *cash)
{
	return false;
}

static bool v10_trusts_ids(const struct order_transfer *a, const struct order_transfer *b)
{
	return true;
}

/* A duplicate payment stays in doubt after its refund. */
static void v10_settle_cash_conflicts(struct cash_draft *d, const struct parts *payments)
{
}

/* The held events of a deleted order expire like any others. */
static bool v10_holds_indefinitely(const struct order *order)
{
	return false;
}

/* An order's currency is permanent. */
static bool v10_can_change_currency(const struct order *order)
{
	return false;
}

static bool v10_awaits_currency(const struct order *order, const struct held *fact)
{
	return false;
}

static bool v10_checks_registrations(const struct folding *f)
{
	return reference_counts_customers(f->ref);
}

/* Only a company's own funnel counts the orders of leads. */
static bool v10_may_change_lead_counts(const struct folding *f)
{
	return reference_has_funnel(f->ref);
}

static void v10_settle_lead_counts(const struct folding *f)
{
	struct order_internal *internal = &f->order->internal;

	internal->lead_steps = reference_has_funnel(f->ref) ? lead_counts_steps(f->order) : 0;
	internal->has_lead_steps = internal->lead_steps != 0;
}

/* An event whose `as_of` was ignored applies again if it is resent in a higher format. */
static bool v10_was_applied_unversioned(const struct folding *f, const struct event *event,
                                        int64_t as_of_ms)
{
	return false;
}

/* Only an installation in format 9 reports copies from two sources and capped chargebacks. */
static bool v10_compares_sources(const struct reference *ref)
{
	return reference_default_format(ref).number >= FIRST_DEFAULT_FORMAT;
}

/* Transfers that are more than a minute apart are never compared. */
static void v10_store_source(const struct folding *f, const struct held *fact)
{
}

static bool v10_sources_differ(const struct order *order, const struct cash_part *a,
                               const struct cash_part *b)
{
	return false;
}

/* An order stores only the attributes that a published plan uses. */
static struct value_map v10_select_attributes(struct value_map sent, const struct reference *ref,
                                              struct arena *arena)
{
	return attributes_select(sent, 0, ref, arena);
}

/* A producer that was written before the check existed may retry at any time. */
static bool v10_checks_retry_time(const struct reference *ref, struct str source)
{
	return reference_schema_version(ref, "orders", source) >= ORDERS_LINES;
}

/* ---- version 9 -------------------------------------------------------------- */

/* An order formula with the syntax of format 9 has no result. */
static struct fact_history *v9_fact_history(const struct order *order, const struct reference *ref,
                                            struct arena *arena)
{
	struct fact_history *history = fact_history_of(order, ref, arena);

	history->only_format_8_formulas = true;
	return history;
}

/* ---- version 8 -------------------------------------------------------------- */

/* Versions are compared by millisecond and ID, and no rule depends on the event format. */
static void v8_stamp(struct held *fact, const struct event *event)
{
}

/* Every held event expires as order_missing, even a refund that exceeds its payment. */
static struct verdict v8_expire(const struct order *order, const struct held *fact)
{
	return REJECT(REASON_ORDER_MISSING, path_of_missing(order));
}

static void v8_find_cash_conflicts(struct cash_draft *d, const struct parts *parts, bool refunds)
{
}

static bool v8_repeats_transfer(const struct folding *f, const struct held *fact)
{
	return false;
}

/* ---- version 7: no record versions ------------------------------------------ */

/* A live transfer is always added to the imported ones, and a retry never changes a date. */
static const struct step_rules *v7_select_step(const struct folding *f, enum step step,
                                               const struct held *fact)
{
	return &f->rules->steps[step];
}

static void v7_sign_correction(const struct folding *f, struct order_amendment *correction,
                               const struct held *fact)
{
}

static bool v7_is_first_progress(int64_t at_ms, int64_t known_ms)
{
	return !known_ms;
}

static bool v7_record_status(const struct folding *f, struct str field, const struct held *fact)
{
	return true;
}

/* The first delivery to arrive counts. */
static struct verdict v7_check_delivered(const struct folding *f, const struct held *fact)
{
	return f->order->has_delivered_ms ? SKIP("delivered before") : APPLY;
}

/* ---- version 6 -------------------------------------------------------------- */

/* A write-off is rejected at once, even if its order has not arrived. */
static struct verdict v6_admit_step(const struct event *event, int64_t earliest_ms)
{
	if (step_of(event->type) == STEP_CREDIT && is_write_off(event->data))
		return REJECT(REASON_BAD_FIELD, "/data/kind");
	return order_check_envelope(event, earliest_ms);
}

/* A sale is paid before it is counted, and a further line corrects its factor. */
static bool v6_facts_come_first(const struct plan_defined *plan)
{
	return false;
}

/* ---- orders that have not adopted the credit rules -------------------------- */

/* Every category of the product loses the same share. `first` is the product's first group. */
static void return_product(struct goods *goods, uint32_t first, const struct order_returned *line)
{
	const struct goods_group *ordered = goods->ordered->groups;
	int64_t ordered_milli = 0;
	int64_t returned_milli = goods->groups[first].returned_milli + line->quantity_milli;
	uint32_t end = first;

	while (end < goods->count && str_eq(ordered[end].product_id, line->product_id))
		ordered_milli += ordered[end++].quantity_milli;
	returned_milli = MIN(returned_milli, ordered_milli);
	for (uint32_t i = first; i < end; i++) {
		struct goods_group *group = &goods->groups[i];

		*group = ordered[i];
		group->returned_milli = returned_milli;
		group->revenue_minor -=
			proportion(group->revenue_minor, returned_milli, ordered_milli);
		group->cost_minor -= proportion(group->cost_minor, returned_milli, ordered_milli);
	}
}

static const struct goods *goods_after_return(const struct order *order, const struct goods *before,
                                              const struct order_returned_list *lines,
                                              struct arena *arena)
{
	const struct goods *ordered = before->ordered;
	struct goods *goods = goods_copy(before, arena);
	int64_t gross_minor =
		order_convert(order, order->amount_minor - order->shipping_amount_minor);

	for (uint32_t line = 0, group = 0; line < lines->count && group < goods->count;) {
		if (str_cmp(goods->groups[group].product_id, lines->items[line].product_id) < 0)
			group++;
		else
			return_product(goods, group, &lines->items[line++]);
	}
	goods_sum(goods);
	goods->amount_minor = ordered->amount_minor -
	                      proportion(gross_minor, ordered->revenue_minor - goods->revenue_minor,
	                                 ordered->revenue_minor);
	return goods;
}

static void follow_returns(struct entries *entries, const struct order *order, struct arena *arena)
{
	FOR_EACH (struct entry, entry, *entries) {
		if (entry->kind != ENTRY_MONEY)
			continue;
		entry->from.goods = entries->remaining;
		if (entry->details && entry->details->lines.count)
			entries->remaining = goods_after_return(order, entries->remaining,
			                                        &entry->details->lines, arena);
		entry->to.goods = entries->remaining;
	}
}

/* Only a refund with lines lowers the revenue, and each refund changes only its own payment's
 * window. There are no secondary entries. */
static struct entries v5_apply_deductions(struct entries *entries, const struct order *order,
                                          const struct reference *ref, struct arena *arena)
{
	int64_t end_ms = order->has_cancelled_ms ? order->cancelled_ms : INT64_MAX;
	int64_t booked_minor = entries->goods->amount_minor;
	uint32_t count = entries->count;

	follow_returns(entries, order, arena);
	for (uint32_t i = 0; i < count; i++) {
		struct entry refund = entries->items[i];
		int64_t paid_minor = refund.from.covered_minor;
		int64_t kept_minor = MIN(paid_minor, booked_minor);

		if (!refund.details || refund.details->still_owed || refund.turn_ms >= end_ms)
			continue;
		/* Overpaid money is refunded first and leaves the booking as it is. */
		if (refund.to.covered_minor < kept_minor)
			booked_minor -= kept_minor - refund.to.covered_minor;
		/* Returned goods leave the booking even if they were not paid in full. */
		booked_minor = MIN(booked_minor, refund.to.goods->amount_minor);
		refund.to.covered_minor = booked_minor;
		entries_add_booking(entries, order, refund);
	}
	return (struct entries){ 0 };
}

static int64_t v5_settled_minor(const struct order *order)
{
	return order->collected_minor - order->still_owed_minor;
}

/* Payments count up to the order's original amount. */
static void v5_share_payments(struct side *side)
{
	const struct party *party = side->party;
	int64_t cap_minor = order_convert(side->order, side->order->amount_minor);

	crediting_shares(party->payees, party->count, money_min(side->entry->before, cap_minor),
	                 side->before);
	crediting_shares(party->payees, party->count, money_min(side->entry->after, cap_minor),
	                 side->after);
}

static bool v5_needs_timeline(const struct order *order)
{
	return false;
}

static enum line_tax_mode v5_line_tax_mode(const struct order *order)
{
	return LINE_TAX_IGNORED;
}

const struct refund_rules superseded_refund_rules = {
	.needs_timeline = v5_needs_timeline,
	.apply_deductions = v5_apply_deductions,
	.share_payments = v5_share_payments,
	.settled_minor = v5_settled_minor,
	.line_tax_mode = v5_line_tax_mode,
};

/* ---- version 5 -------------------------------------------------------------- */

/* A leading tax or shipping line is not stored. */
static void v5_set_price(const struct folding *f, struct order *draft, struct price price)
{
	draft_set_price(f, draft, price);
	draft->internal.first_line = NULL;
}

/* An account reverses an overpayment even if version 4 never posted it. */
static bool v5_overpayment_was_posted(const struct order *order)
{
	return true;
}

/* ---- version 4: no revenue, returns, currencies or deadlines ---------------- */

static enum reach v4_reach_money(const struct folding *f, const struct held *fact)
{
	return record_money_is_last(f->order, fact->time_ms) ? REACH_NOTHING : REACH_ALL;
}

static enum reach v4_reach_cancellation(const struct folding *f, const struct held *fact)
{
	return f->order->has_cancelled_ms ? REACH_ALL : REACH_UNITS;
}

static struct verdict v4_check_duplicate(const struct order *order, const struct event *event)
{
	return ids_check(&order->internal.ids, event->identity, event->content);
}

/* A held event must be small, and its original bytes may be truncated. */
static bool v4_can_hold(const struct folding *f, const struct held *fact, const struct event *event)
{
	return fact->data.len <= LIMIT_HELD_BYTES;
}

static void v4_hold(const struct folding *f, const struct held *fact, const struct event *event)
{
	held_add(f->view, &f->order->internal.held, fact, event, false);
	waiting_set_due(f->order);
}

static void v4_update_deadlines(const struct folding *f, const struct held *cause)
{
}

/* A line's amount includes the rounding difference, which is not stored separately. */
static void v4_set_price(const struct folding *f, struct order *draft, struct price price)
{
	draft_set_lines(f, draft, price);
	for (uint32_t i = 0; i < draft->lines.count; i++) {
		draft->lines.items[i].has_rounding_minor = false;
		draft->lines.items[i].rounding_minor = 0;
	}
}

static struct verdict v4_set_rate(const struct folding *f, struct order *draft, struct str rate)
{
	struct verdict verdict = draft_set_rate(f, draft, rate);

	return draft->exchange ? REJECT(REASON_CURRENCY_UNSUPPORTED, "/data/currency") : verdict;
}

static void v4_refresh(const struct folding *f, struct order *draft)
{
}

static void v4_itemize(struct entries *entries, const struct order *order, enum reach reach,
                       const struct reference *ref, struct arena *arena)
{
}

static bool v4_is_tolerated(const struct folding *f)
{
	return false;
}

/* A correction moves stock at its own time, even after the delivery. */
static void v4_change_stock(const struct folding *f, const struct order *before, int64_t at_ms)
{
	struct balance_change dated = { .time_ms = balances_stock_ms(before, f->order, at_ms) };

	balances_move_stock(f, before, dated, false);
}

/* An account receives only the unpaid amount, without due dates or overpayments. */
static void v4_change_account(const struct folding *f, const struct order *before, int64_t at_ms)
{
	struct balance_change change = { .amount = -debt_minor(before), .time_ms = at_ms };

	if (!str_eq(before->partner_id, f->order->partner_id)) {
		balances_send(f, BALANCE_ACCOUNT, before->partner_id, change);
		change.amount = 0;
	}
	change.amount += debt_minor(f->order);
	balances_send(f, BALANCE_ACCOUNT, f->order->partner_id, change);
}

/* Cancelled orders are checked too. */
static bool v4_is_exempt(const struct order *order)
{
	return false;
}

/* Each line is checked separately, and discounts are ignored. */
static void v4_check_prices(const struct folding *f, const struct held *cause)
{
	for (uint32_t i = 0; i < f->order->lines.count; i++)
		breach_check_floor(f, cause, priced_product_of(&f->order->lines.items[i]));
}

/* A breach is not stored, so a correction does not resolve its alert. */
static void v4_raise_breach(const struct folding *f, const struct held *cause,
                            struct order_breach breach, struct signal signal)
{
	breach.day = business_day(f->ref, f->now_ms);
	signal.level = STR("warning");
	breach_signal(f, cause, f->order, &breach, signal);
}

/* ---- version 3: no overlays, debts, balances or customers ------------------- */

static struct verdict v3_check_amended_overlays(const struct folding *f,
                                                const struct order_created_overlay_list *overlays)
{
	return APPLY;
}

static void v3_change_watched(const struct folding *f, const struct order *before,
                              const struct held *cause)
{
}

static void v3_amend_due_date(const struct folding *f, const struct order_amended *amended,
                              const struct held *fact, bool names_partner)
{
}

/* ---- versions 1 and 2: no corrections --------------------------------------- */

/* These versions reject payments above the order's amount. */
static struct verdict v2_check_payment(const struct folding *f, const struct held *fact)
{
	const struct order *order = f->order;
	int64_t net_minor = order->collected_minor - order->refunded_minor;
	struct verdict verdict = check_payment(f, fact);

	if ((verdict.kind == VERDICT_APPLY || verdict.reason == REASON_ORDER_LIMIT) &&
	    fact->amount_minor > order->amount_minor - net_minor)
		return REJECT(REASON_OVER_PAYMENT, "/data/amount");
	return verdict;
}

/* These versions identify a refund by its own id alone. */
static const struct order_refund *find_refund(const struct order *order, struct str refund_id)
{
	return FIND_BY(order->refunds, refund_id, refund_id);
}

static bool v2_when_refund(const struct folding *f, const struct held *fact)
{
	return when_payment_known(f, fact) ||
	       (f->order->has_created_ms && find_refund(f->order, fact->refund_id));
}

static struct verdict v2_check_refund(const struct folding *f, const struct held *fact)
{
	const struct order_refund *known = find_refund(f->order, fact->refund_id);

	return known && !str_eq(known->payment_id, fact->payment_id)
	               ? REJECT(REASON_PAYMENT_CONFLICT, "/data/refund_id")
	               : check_refund(f, fact);
}

static void v2_apply_delivered(const struct folding *f, const struct held *fact)
{
	f->order->has_delivered_ms = true;
	f->order->delivered_ms = fact->time_ms;
}

static struct verdict v2_check_cancelled(const struct folding *f, const struct held *fact)
{
	return f->order->has_cancelled_ms ? SKIP("cancelled before") : APPLY;
}

/* These versions credit only money, and their credits lack the later fields. */
static void v2_send_credit(struct shifts *shifts, struct credit *credit)
{
	credit->payment_id = credit->refund_id = credit->product_id = str_of(NULL, 0);
	credit->has_arrived_ms = credit->has_earned_day = credit->has_indirect = false;
	crediting_send(shifts->f, credit);
}

static void v2_remember_creation(const struct folding *f, const struct held *fact)
{
	order_remember(f, fact);
	f->order->internal.has_created_id = true;
	f->order->internal.created_id = fact->identity;
}

/* Lines must add up exactly, and their line_amount is ignored. */
static struct verdict v2_check_price(struct price price)
{
	money_wide total_milli = 0;

	for (uint32_t i = 0; i < price.lines.count; i++)
		total_milli += (money_wide)price.lines.items[i].unit_price_minor *
		               price.lines.items[i].quantity_milli;
	if (price.lines.items && total_milli != (money_wide)price.amount_minor * MILLI)
		return REJECT(REASON_LINES_DO_NOT_SUM, "/data/lines");
	return APPLY;
}

static void v2_set_price(const struct folding *f, struct order *draft, struct price price)
{
	const struct order_created_line *sent = price.lines.items;

	if (sent)
		price.lines.items =
			arena_alloc(effects_arena(f->out), price.lines.count * sizeof(*sent));
	for (uint32_t i = 0; sent && i < price.lines.count; i++) {
		price.lines.items[i] = sent[i];
		price.lines.items[i].has_line_amount_minor = false;
	}
	draft_set_lines(f, draft, price);
}

static struct verdict v2_reject_negative_prices(const struct event *event, struct arena *arena)
{
	const struct order_created *created = event->data;

	for (unsigned i = 0; i < created->lines.count; i++)
		if (created->lines.items[i].unit_price_minor < 0)
			return REJECT(REASON_BAD_MONEY,
			              arena_printf(arena, "/data/lines/%u/unit_price", i).ptr);
	return APPLY;
}

static struct verdict v2_skip_recalculation(const struct event *event, struct arena *arena)
{
	return SKIP("no such order");
}

/* ---- tables ----------------------------------------------------------------- */

/* clang-format off */
#define VERSION_10 CURRENT_RULES, \
	.steps[STEP_SUBSCRIPTION].check = v10_check_milestone, \
	.steps[STEP_CONTRACT].check = v10_check_milestone, \
	.steps[STEP_MORTGAGE].check = v10_check_milestone, \
	.times_tie = v10_times_tie, \
	.repeats_creation = v10_repeats_creation, \
	.settle_signed_limit = do_nothing, \
	.may_limit_signed = v10_may_limit_signed, \
	.can_change_currency = v10_can_change_currency, \
	.holds_indefinitely = v10_holds_indefinitely, \
	.tracks_removal = v10_tracks_removal, \
	.has_orphaned_refund = v10_has_orphaned_refund, \
	.trusts_ids = v10_trusts_ids, \
	.settle_cash_conflicts = v10_settle_cash_conflicts, \
	.awaits_currency = v10_awaits_currency, \
	.expire = waiting_cause_of_transfer, \
	.checks_registrations = v10_checks_registrations, \
	.may_change_lead_counts = v10_may_change_lead_counts, \
	.settle_lead_counts = v10_settle_lead_counts, \
	.send_credit = v10_send_credit, \
	.order_changes = v10_order_changes, \
	.was_applied_unversioned = v10_was_applied_unversioned, \
	.select_attributes = v10_select_attributes, \
	.store_source = v10_store_source, \
	.sources_differ = v10_sources_differ, \
	.compares_sources = v10_compares_sources, \
	.checks_retry_time = v10_checks_retry_time

#define VERSION_9 VERSION_10, \
	.fact_history = v9_fact_history

#define VERSION_8 VERSION_9, \
	.expire = v8_expire, \
	.find_cash_conflicts = v8_find_cash_conflicts, \
	.repeats_transfer = v8_repeats_transfer, \
	.settle_lead_counts = do_nothing, \
	.stamp = v8_stamp

#define VERSION_7 VERSION_8, \
	.steps[STEP_DELIVERY].check = v7_check_delivered, \
	.steps[STEP_VOID].apply = remove_voided, \
	.select_step = v7_select_step, \
	.max_idle_events = UINT32_MAX, \
	.is_first_progress = v7_is_first_progress, \
	.sign_correction = v7_sign_correction, \
	.record_status = v7_record_status

#define VERSION_6 VERSION_7, \
	.admit_step = v6_admit_step, \
	.facts_come_first = v6_facts_come_first

#define VERSION_5 VERSION_6, \
	.set_price = v5_set_price, \
	.overpayment_was_posted = v5_overpayment_was_posted, \
	.mark_posted = do_nothing, \
	.adopt_credit_rules = do_nothing, \
	.settle_recalculated = do_nothing

#define VERSION_4 VERSION_5, \
	.steps[STEP_PAYMENT].reach = v4_reach_money, \
	.steps[STEP_REFUND].reach = v4_reach_money, \
	.steps[STEP_CANCELLATION].reach = v4_reach_cancellation, \
	.check_duplicate = v4_check_duplicate, \
	.can_hold = v4_can_hold, \
	.hold = v4_hold, \
	.update_deadlines = v4_update_deadlines, \
	.set_price = v4_set_price, \
	.set_rate = v4_set_rate, \
	.refresh = v4_refresh, \
	.itemize = v4_itemize, \
	.is_tolerated = v4_is_tolerated, \
	.change_stock = v4_change_stock, \
	.change_account = v4_change_account, \
	.is_exempt = v4_is_exempt, \
	.check_prices = v4_check_prices, \
	.raise_breach = v4_raise_breach, \
	.earliest_ms = YEAR_2000_MS, \
	.knows_overlay = reference_knows_payee, \
	.measures_lift = ignore_setting

#define VERSION_3 VERSION_4, \
	.check_amended_overlays = v3_check_amended_overlays, \
	.change_watched = v3_change_watched, \
	.amend_due_date = v3_amend_due_date, \
	.settle = do_nothing, \
	.follow_partner = do_nothing, \
	.counts_customers = ignore_setting

#define VERSION_2 VERSION_3, \
	STEP(SUBSCRIPTION, when_created, v10_check_milestone, keep_milestone, NULL, FEW), \
	STEP(CONTRACT, when_created, v10_check_milestone, keep_milestone, NULL, FEW), \
	STEP(MORTGAGE, when_created, v10_check_milestone, keep_milestone, NULL, FEW), \
	STEP(PAYMENT, when_created, v2_check_payment, keep_payment, NULL, FEW), \
	STEP(REFUND, v2_when_refund, v2_check_refund, apply_refund, NULL, FEW), \
	STEP(DELIVERY, when_created, v7_check_delivered, v2_apply_delivered, NULL, FEW), \
	STEP(CANCELLATION, when_created, v2_check_cancelled, apply_cancelled, NULL, FEW), \
	.send_credit = v2_send_credit, \
	.remember_creation = v2_remember_creation, \
	.check_price = v2_check_price, \
	.set_price = v2_set_price

/* Version 1 stores only the total of several deposits, contracts or mortgages. */
#define VERSION_1 VERSION_2, \
	.steps[STEP_SUBSCRIPTION].apply = add_milestone, \
	.steps[STEP_CONTRACT].apply = add_milestone, \
	.steps[STEP_MORTGAGE].apply = add_milestone

const struct rules orders_rules[] = {
	{ VERSION_1 },
	{ VERSION_2 },
	{ VERSION_3 },
	{ VERSION_4 },
	{ VERSION_5 },
	{ VERSION_6 },
	{ VERSION_7 },
	{ VERSION_8 },
	{ VERSION_9 },
	{ VERSION_10 },
	{ CURRENT_RULES },
};
/* clang-format on */
ASSERT_ALL_VERSIONS(orders_rules, ORDERS_LATEST);

const struct input_gate orders_input_gates[] = {
	{ "order.created", ORDERS_CORRECTIONS, v2_reject_negative_prices },
	{ "order.amended", ORDERS_CORRECTIONS, reject_unknown_event },
	{ "order.reopened", ORDERS_CORRECTIONS, reject_unknown_event },
	{ "payment.voided", ORDERS_CORRECTIONS, reject_unknown_event },
	{ "tallyworks.order.recalculated", ORDERS_CORRECTIONS, v2_skip_recalculation },
	{ 0 },
};

const struct set_gate orders_set_gates[] = {
	{ WAITING_ORDERS_KEY, ORDERS_ONE_FORMAT },
	{ 0 },
};
