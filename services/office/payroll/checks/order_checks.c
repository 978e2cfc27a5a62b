/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks the stored orders before a close, in a single pass.
 *
 * The pass covers the orders with activity in the month, and then those of changed_orders.h. A
 * preview signs the unsigned orders to put an amount on their missing pay. Messages are part of the
 * close's digest, so they must not depend on the sequence in which Redis returns the orders.
 */
#include <inttypes.h>

#include "common/base/timestamp.h"
#include "common/domain/money.h"
#include "services/commissions/component.h"
#include "services/lib/replay/id_set.h"
#include "services/lib/replay/stored_state.h"
#include "services/lib/session/progress.h"
#include "services/lib/stored_orders/order_reader.h"
#include "services/office/contests/recount.h"
#include "services/office/corrections/open_items/listed_orders.h"
#include "services/office/pay/overpayment_notes.h"
#include "services/office/payroll/checks/category_checks.h"
#include "services/office/payroll/checks/changed_orders.h"
#include "services/office/payroll/checks/formula_checks.h"
#include "services/office/payroll/checks/moved_transfers.h"
#include "services/office/payroll/checks/stranded_cash.h"
#include "services/office/payroll/checks/unmatched_orders.h"
#include "services/office/payroll/close/close_state.h"
#include "services/orders/model/crediting.h"
#include "services/orders/model/party.h"
#include "services/orders/outputs/order_index.h"
#include "services/orders/totals.h"
#include "services/shared/fold.h"

#define LISTED_ORDERS_MAX 20
#define SIGNED_ORDERS_PER_BATCH 500
#define RATE_AGE_MAX_MS (366 * MS_PER_DAY)
#define UNUSUAL_ORDER_FACTOR 30
#define RECIPROCAL_CLOSER_FACTOR 10
#define EARLIER_RATE_MS (45 * MS_PER_DAY)
#define INVERTED_CHANGE_DIVISOR 10 /* An inversion is suspected if it changes a value by a tenth. */

/* An amount, and the lowest IDs of the orders that make it up. */
struct order_group {
	struct str id;
	int64_t amount_minor;
	struct str order_ids[LISTED_ORDERS_MAX + 1];
	unsigned count; /* A count above LISTED_ORDERS_MAX means that there are more orders. */
	struct open_item item; /* If the group is an open item, this has all orders and payees. */
};

/* The month's orders in one currency, valued in the company's currency. */
struct currency_sales {
	struct str currency;
	int64_t orders, amount_minor;
	struct str rate; /* The greatest of the rates, as text, identifies the open item. */
	int64_t at_reciprocal_minor; /* This estimates their value if the rate were inverted. */
};

struct order_checks {
	struct closing *closing;
	struct preview *signing;
	unsigned signed_count;
	struct id_map unsigned_by_payee, old_rates, unknown_partners, foreign_sales;
	struct id_map overpayment_notes, examined, uncategorized, inverted_rates, partner_sellers;
	struct id_map unmatched;
	struct moved_transfers transfers;
	struct stranded_cash stranded;
	struct currency_sales domestic_sales;
	struct order_group without_seller;
	bool pays_partners, pays_per_item, pays_margin, has_contracts;
	struct arena scratch, order_memory;
};

/* ---- groups of orders -------------------------------------------------------- */

static void group_add(const struct order_checks *k, struct order_group *group, struct str order_id,
                      int64_t amount_minor)
{
	struct str *ids = group->order_ids;
	unsigned at = 0;

	group->amount_minor += amount_minor;
	while (at < group->count && str_cmp(ids[at], order_id) < 0)
		at++;
	if (at > LISTED_ORDERS_MAX || (at < group->count && str_eq(ids[at], order_id)))
		return;
	group->count += group->count <= LISTED_ORDERS_MAX;
	memmove(&ids[at + 1], &ids[at], (group->count - 1 - at) * sizeof(*ids));
	ids[at] = arena_str(k->closing->session->memory, order_id);
}

static struct str month_of_order(const struct closing *c, const struct order *order)
{
	int32_t day = business_day(&c->snapshot->reference, order->created_ms);

	return period_in_arena(PERIOD_MONTH, day, c->session->memory);
}

/* The item belongs to the month of its earliest order. */
static void group_add_to_item(const struct order_checks *k, struct order_group *group,
                              const struct order *order, int64_t amount_minor)
{
	struct str month = month_of_order(k->closing, order);

	group_add(k, group, order->order_id, amount_minor);
	open_item_add_order(&group->item, order, k->closing->session->memory);
	group->item.amount_minor = group->amount_minor;
	if (!group->item.month.ptr || str_cmp(month, group->item.month) < 0)
		group->item.month = month;
}

static const char *group_text(struct order_checks *k, const struct order_group *group)
{
	struct buf text = { .arena = &k->scratch };

	for (unsigned i = 0; i < group->count; i++) {
		buf_put(&text, i ? STR(", ") : STR(""));
		buf_put(&text, i < LISTED_ORDERS_MAX ? group->order_ids[i] : STR("and others"));
	}
	buf_put_char(&text, '\0');
	return text.ptr;
}

/* ---- the preview ------------------------------------------------------------- */

static bool on_signed_entry(void *self, int64_t tag, const struct output *output, const void *entry)
{
	struct order_checks *k = self;
	const struct credit *credit = entry;

	(void)tag;
	if (output == &orders_credits)
		group_add(k, id_map_intern(&k->unsigned_by_payee, credit->payee_id),
		          credit->order_id, 0);
	return true;
}

static void on_signed_pay(void *self, const struct preview_posting *posting)
{
	struct order_checks *k = self;
	struct order_group *group = id_map_intern(&k->unsigned_by_payee, posting->payee_id);

	group->amount_minor += posting->amount_minor;
}

static void sign(struct order_checks *k, const struct order *order)
{
	int64_t start_ms = k->closing->month_start_ms;
	struct contract_signed contract = { .order_id = order->order_id,
		                            .has_amount_minor = true,
		                            .amount_minor = order->amount_minor,
		                            .currency = order->currency };
	struct cloudevent event = { .id = STR("preview"),
		                    .source = STR("/tallyworks/tallyctl"),
		                    .type = STR("contract.signed"),
		                    .time_ms = MAX(order->created_ms, start_ms),
		                    .data_type = &contract_signed_type,
		                    .data = &contract };
	struct buf value = { .arena = &k->scratch };

	cloudevent_encode(&event, &value);
	preview_add_event(k->signing, &orders_worker, order->order_id, buf_str(&value),
	                  PREVIEW_NO_TAG);
	if (++k->signed_count % SIGNED_ORDERS_PER_BATCH == 0 && rc_ok(preview_run(k->signing)))
		preview_forget(k->signing, &orders_worker);
}

static struct rc finish_signing(struct order_checks *k)
{
	struct id_map formula_pay = ID_MAP(struct id_sum, k->closing->session->memory);

	TRY(preview_run(k->signing));
	if (k->signed_count)
		TRY(formula_checks_add_changes(k->closing, k->signing, &formula_pay));
	FOR_EACH_IN_MAP (const struct id_sum, payee, formula_pay) {
		struct order_group *group = id_map_intern(&k->unsigned_by_payee, payee->id);

		group->amount_minor += payee->amount_minor;
	}
	return OK;
}

/* ---- inverted exchange rates ------------------------------------------------- */

/* At a rate of 1, the value is the geometric mean of the values at a rate and its reciprocal. */
static int64_t value_at_reciprocal(const struct order *order, int64_t amount_minor)
{
	struct order_exchange parity = *order->exchange;
	struct order at_parity = *order;
	int64_t value_minor;

	parity.rate = STR("1");
	at_parity.exchange = &parity;
	if (!order_can_convert(&at_parity, order->amount_minor))
		return LIMIT_AMOUNT;
	value_minor = order_convert(&at_parity, order->amount_minor);
	if (!money_ratio(value_minor, value_minor, amount_minor, &value_minor))
		return LIMIT_AMOUNT;
	return money_min(value_minor, LIMIT_AMOUNT);
}

static void add_currency_sale(struct order_checks *k, const struct order *order,
                              int64_t amount_minor)
{
	struct currency_sales *sales = &k->domestic_sales;

	if (order->exchange && !order->exchange->published)
		return;
	if (order->exchange) {
		sales = id_map_intern(&k->foreign_sales, order->currency);
		if (str_cmp(order->exchange->rate, sales->rate) > 0)
			sales->rate = arena_str(k->closing->session->memory, order->exchange->rate);
		sales->at_reciprocal_minor = money_min(
			sales->at_reciprocal_minor + value_at_reciprocal(order, amount_minor),
			INT64_MAX - LIMIT_AMOUNT);
	}
	sales->orders++;
	sales->amount_minor += amount_minor;
}

/* Returns how many times larger or smaller an amount is than the average domestic order. */
static int64_t factor_from_domestic(const struct order_checks *k, int64_t amount_minor)
{
	int64_t usual_minor = k->domestic_sales.amount_minor / k->domestic_sales.orders;

	return amount_minor > usual_minor ? amount_minor / (usual_minor + 1)
	                                  : usual_minor / (amount_minor + 1);
}

/* No other rate exists to compare a published rate with, so the order sizes are compared. */
static void report_inverted_rates(const struct order_checks *k)
{
	struct arena *arena = k->closing->session->memory;

	if (!k->domestic_sales.orders)
		return;
	FOR_EACH_IN_MAP (const struct currency_sales, sales, k->foreign_sales) {
		int64_t factor = factor_from_domestic(k, sales->amount_minor / sales->orders);
		int64_t inverted =
			factor_from_domestic(k, sales->at_reciprocal_minor / sales->orders);

		if (factor >= UNUSUAL_ORDER_FACTOR && factor / RECIPROCAL_CLOSER_FACTOR > inverted)
			closing_add_item(
				k->closing, CLOSE_EXCHANGE_RATE,
				(struct open_item){
					.key = arena_printf(arena, "inverted\n%.*s\n%.*s",
			                                    STR_ARG(sales->currency),
			                                    STR_ARG(sales->rate)),
					.subject = sales->currency,
					.amount_minor = sales->amount_minor,
					.message = message_printf(
						arena,
						"was converted from %.*s in orders of unusual "
						"size: "
						"check that the published rate is not inverted",
						STR_ARG(sales->currency)),
				});
	}
}

/* A rate near 1 changes no order's size noticeably, but its reciprocal matches a known rate. */
static bool inverts_rate(const struct order *order, int64_t amount_minor, struct str known_rate)
{
	struct order_exchange exchange = { order->exchange->currency, known_rate, true };
	struct order known = { .currency = order->currency, .exchange = &exchange };
	int64_t known_minor, change_minor;

	if (!known_rate.ptr || amount_minor <= 0 || !order_can_convert(&known, order->amount_minor))
		return false;
	known_minor = order_convert(&known, order->amount_minor);
	change_minor = imaxabs(amount_minor - known_minor);
	return change_minor > known_minor / INVERTED_CHANGE_DIVISOR + 1 &&
	       imaxabs(value_at_reciprocal(order, amount_minor) - known_minor) <
	               money_min(change_minor, known_minor) / RECIPROCAL_CLOSER_FACTOR;
}

/* An order's own rate is compared with the published one, and that with its predecessor. */
static void check_inversion(struct order_checks *k, const struct order *order, int64_t amount_minor)
{
	int64_t at_ms = order->created_ms - (order->exchange->published ? EARLIER_RATE_MS : 0);
	struct str known_rate =
		reference_exchange_rate(&k->closing->snapshot->reference, order->currency, at_ms);
	struct order_group *group;

	if (!inverts_rate(order, amount_minor, known_rate))
		return;
	group = id_map_intern(&k->inverted_rates, arena_printf(&k->scratch, "inverted\n%.*s\n%.*s",
	                                                       STR_ARG(order->currency),
	                                                       STR_ARG(order->exchange->rate)));
	group->item.subject = arena_str(k->closing->session->memory, order->currency);
	group_add_to_item(k, group, order, amount_minor);
}

/* ---- one order --------------------------------------------------------------- */

static bool in_month(const struct closing *c, int64_t at_ms)
{
	return at_ms >= c->month_start_ms && at_ms < c->month_end_ms;
}

static bool is_placed_or_paid(const struct closing *c, const struct order *order)
{
	for (uint32_t i = 0; i < order->payments.count; i++)
		if (in_month(c, order->payments.items[i].time_ms))
			return true;
	return in_month(c, order->created_ms);
}

static bool is_refunded_or_credited(const struct closing *c, const struct order *order)
{
	for (uint32_t i = 0; i < order->refunds.count; i++)
		if (in_month(c, order->refunds.items[i].time_ms))
			return true;
	for (uint32_t i = 0; i < order->credits.count; i++)
		if (in_month(c, order->credits.items[i].issued_at_ms))
			return true;
	return false;
}

/* A key includes the values in question, so that an accepted item reopens if they change. */
static void add_order_items(struct order_checks *k, const struct order *order)
{
	struct closing *c = k->closing;
	struct arena *arena = c->session->memory;
	struct str rate = reference_exchange_rate(&c->snapshot->reference, order->currency,
	                                          order->created_ms);
	struct order_warnings found = order_warnings_of(order, rate, &k->scratch);
	bool reports_rate = false;

	FOR_EACH (const struct order_warning, w, found) {
		bool is_rate = w->kind == ORDER_WARNING_IMPLAUSIBLE_RATE;
		struct open_item item = {
			.key = arena_printf(arena, "%.*s\n%s\n%.*s\n%lld", STR_ARG(order->order_id),
			                    w->code, STR_ARG(w->subject),
			                    is_rate ? 0 : (long long)order->credited_minor),
			.subject = order->order_id,
			.month = month_of_order(c, order),
			.message = message_printf(arena,
			                          "is the value of order %.*s, in which %s%s%.*s",
			                          STR_ARG(order->order_id), w->message,
			                          w->subject.ptr ? ": " : "", STR_ARG(w->subject)),
			.amount_minor = order_convert(order, order->amount_minor),
			.only_informs = w->kind == ORDER_WARNING_NEGATIVE_MARGIN && !k->pays_margin,
			.order = order,
		};

		closing_add_item(c, is_rate ? CLOSE_EXCHANGE_RATE : CLOSE_DOUBTFUL_CREDIT, item);
		reports_rate |= is_rate;
	}
	if (order->exchange && !reports_rate)
		check_inversion(k, order, order_convert(order, order->amount_minor));
}

static void note_plans(struct order_checks *k, const struct reference_snapshot *snapshot)
{
	FOR_EACH_N (const struct snapshot_plan, version, snapshot->plans, snapshot->plan_count) {
		const struct plan_defined *plan =
			reference_plan(&snapshot->reference, version->id, version->version);

		k->pays_per_item |= plan && (FIND_BY(plan->components, on, STR("units")) ||
		                             FIND_BY(plan->components, on, STR("signed")));
		k->pays_partners |= plan && str_eq(plan->whom, STR("partners"));
		for (uint32_t i = 0; plan && i < plan->components.count; i++)
			k->pays_margin |= component_reads_margin(plan, &plan->components.items[i]);
	}
}

/* Workers accept any partner ID, so a misspelled ID earns nothing and causes no rejection. */
static void check_partner(struct order_checks *k, const struct order *order)
{
	int64_t amount_minor;

	if (!k->pays_partners || !order->partner_id.ptr ||
	    reference_knows_partner(&k->closing->snapshot->reference, order->partner_id))
		return;
	amount_minor = order_convert(order, order->amount_minor);
	group_add_to_item(k, id_map_intern(&k->unknown_partners, order->partner_id), order,
	                  order->credit_note ? -amount_minor : amount_minor);
}

/* Two systems can number people and partners alike, so an equal number means nothing. */
static bool is_partner_itself(const struct reference *ref, struct str partner_id,
                              struct str payee_id)
{
	struct str name = reference_name(ref, STR("partner"), partner_id);

	return (str_eq(partner_id, payee_id) && !str_to_i64(payee_id, &(int64_t){ 0 })) ||
	       (name.len &&
	        str_eq_ignoring_case(name, reference_name(ref, STR("payee"), payee_id)));
}

/* A partner that was once published as a person can still be among the sellers. */
static void check_partner_sellers(struct order_checks *k, const struct order *order)
{
	if (!order->partner || !order->partner->plan_id.ptr || order->credit_note)
		return;
	FOR_EACH (const struct order_split, seller, order->splits)
		if (is_partner_itself(&k->closing->snapshot->reference, order->partner_id,
		                      seller->payee_id))
			group_add_to_item(k, id_map_intern(&k->partner_sellers, order->partner_id),
			                  order, order_convert(order, order->amount_minor));
}

/* The pointers identify the published records. A rate without a date is fixed on purpose. */
static bool has_old_rate(const struct reference *ref, const struct order *order)
{
	const char *rate;

	if (!order->exchange || !order->exchange->published)
		return false;
	rate = reference_exchange_rate(ref, order->currency, order->created_ms).ptr;
	return rate == reference_exchange_rate(ref, order->currency,
	                                       order->created_ms - RATE_AGE_MAX_MS)
	                       .ptr &&
	       rate != reference_exchange_rate(ref, order->currency, INT64_MIN).ptr;
}

/* An accepted rate stays accepted for the orders of one year. */
static void check_rate_age(struct order_checks *k, const struct order *order, int64_t amount_minor)
{
	const struct reference *ref = &k->closing->snapshot->reference;
	struct order_group *group;

	if (!has_old_rate(ref, order))
		return;
	group = id_map_intern(&k->old_rates,
	                      arena_printf(&k->scratch, "old\n%.*s\n%.*s\n%.4s",
	                                   STR_ARG(order->currency), STR_ARG(order->exchange->rate),
	                                   month_of_order(k->closing, order).ptr));
	group->item.subject = arena_str(k->closing->session->memory, order->currency);
	group_add_to_item(k, group, order, amount_minor);
}

static struct str_list payees_of(const struct order *order, struct arena *arena)
{
	struct party parties[MAX_PARTIES];
	struct str_list payees = { 0 };

	for (unsigned i = 0, count = parties_of(order, arena, parties); i < count; i++)
		for (uint32_t n = 0; n < parties[i].count; n++)
			LIST_APPEND(arena, payees, parties[i].payees[n].payee_id);
	for (uint32_t i = 0; i < order->managers.count; i++)
		LIST_APPEND(arena, payees, order->managers.items[i].payee_id);
	return payees;
}

/* A reservation is expected to lack a contract, but a paid or delivered order is not. */
static bool lacks_contract(const struct order *order)
{
	return !order->has_signed_ms &&
	       (order->has_delivered_ms || order->collected_minor >= order->amount_minor);
}

/* These checks apply to an order of any date. */
static void check_values(struct order_checks *k, const struct order *order)
{
	bool is_open = str_eq_c(order->status, "open");
	int64_t amount_minor = order_convert(order, order->amount_minor);

	if (is_open || (!order->has_voided_at_ms && order->collected_minor > order->refunded_minor))
		add_order_items(k, order);
	if (!k->closing->offline)
		moved_transfers_add_order(&k->transfers, order);
	if (!is_open)
		return;
	check_partner(k, order);
	check_partner_sellers(k, order);
	closing_check_formula_return(k->closing, order, &k->scratch);
	category_checks_add_order(k->closing, &k->uncategorized, order, &k->scratch);
	if (order->credit_note)
		return;
	unmatched_orders_add(k->closing, &k->unmatched, order);
	check_rate_age(k, order, amount_minor);
	if (amount_minor > 0)
		add_currency_sale(k, order, amount_minor);
}

static void check_order(struct order_checks *k, const struct order *order)
{
	struct closing *c = k->closing;
	struct str_list payees;

	arena_clear(&k->scratch);
	k->has_contracts |= order->has_signed_ms;
	c->written_off_minor +=
		order_written_off_between(order, c->month_start_ms, c->month_end_ms, &k->scratch);
	if (order_may_be_lost(order))
		c->lost_sales_minor += order_convert(
			order, money_max(order->amount_minor, order->collected_minor));
	if (!order->credit_note || in_month(c, order->created_ms))
		overpayment_notes_add(&k->overpayment_notes, order);
	if (!is_placed_or_paid(c, order) && !is_refunded_or_credited(c, order))
		return;
	id_set_add(&k->examined, order->order_id);
	if (!c->offline)
		stranded_cash_add_order(&k->stranded, order);
	check_values(k, order);
	if (!str_eq_c(order->status, "open") || !is_placed_or_paid(c, order))
		return;
	absent_facts_add_order(&c->facts, order);
	c->has_orders |= !order->credit_note;
	if (in_month(c, order->created_ms))
		formula_checks_add_order(c, order, &k->scratch);
	if (order->credit_note)
		return;
	payees = payees_of(order, &k->scratch);
	FOR_EACH (const struct str, payee_id, payees)
		id_set_add(&c->credited_payees, *payee_id);
	if (!order->splits.count && !order->partner && !order->area_id.ptr)
		group_add(k, &k->without_seller, order->order_id,
		          order_convert(order, order->amount_minor));
	/* Under pay per item, the preview shows whether a contract matters. */
	c->lacks_contracts |= !k->signing && lacks_contract(order);
	/* The files of a trial may lack all contracts. */
	if (k->signing && (c->offline ? !order->has_signed_ms : lacks_contract(order)) &&
	    order->created_ms < c->month_end_ms)
		sign(k, order);
}

static void note_late_window(struct order_checks *k, const struct str_list *payees, int64_t at_ms)
{
	struct closing *c = k->closing;
	int32_t day = business_day(&c->snapshot->reference, at_ms);

	if (at_ms < closing_start_ms(c) || at_ms >= c->month_start_ms)
		return;
	FOR_EACH (const struct str, payee_id, *payees)
		id_set_add(&c->late_windows,
		           arena_printf(&k->scratch, "%s:%.*s", period_of(PERIOD_MONTH, day).text,
		                        STR_ARG(*payee_id)));
}

static void check_changed_order(void *self, const struct order *order)
{
	struct order_checks *k = self;
	struct str_list payees;

	stranded_cash_add_order(&k->stranded, order);
	if (!order->has_created_ms || order->created_ms >= k->closing->month_end_ms ||
	    order_last_activity_ms(order) < closing_start_ms(k->closing))
		return;
	arena_clear(&k->scratch);
	k->has_contracts |= order->has_signed_ms;
	check_values(k, order);
	if (str_eq_c(order->status, "open") && order->created_ms >= closing_start_ms(k->closing))
		formula_checks_add_order(k->closing, order, &k->scratch);
	payees = payees_of(order, &k->scratch);
	note_late_window(k, &payees, order->created_ms);
	FOR_EACH (const struct order_payment, payment, order->payments)
		note_late_window(k, &payees, payment->time_ms);
}

/* ---- the issues -------------------------------------------------------------- */

static void report_overpayment_notes(const struct order_checks *k)
{
	struct arena *arena = k->closing->session->memory;

	FOR_EACH_IN_MAP (const struct overpayment_note, note, k->overpayment_notes)
		if (note->note_id.ptr && note->order_id.ptr)
			closing_add_item(
				k->closing, CLOSE_DOUBTFUL_CREDIT,
				(struct open_item){
					.key = arena_printf(arena, "%.*s\noverpayment\n%lld",
			                                    STR_ARG(note->note_id),
			                                    (long long)note->amount_minor),
					.subject = note->note_id,
					.amount_minor = note->amount_minor,
					.message = message_printf(
						arena,
						"is deducted by credit note %.*s, which equals the "
						"overpayment "
						"of order %.*s: void the note if it records that "
						"overpayment",
						STR_ARG(note->note_id), STR_ARG(note->order_id)),
				});
}

static void report_groups(struct order_checks *k)
{
	struct arena *arena = k->closing->session->memory;

	FOR_EACH_IN_MAP (struct order_group, rate, k->old_rates) {
		rate->item.key = rate->id;
		rate->item.message = message_printf(
			arena,
			"was converted from %.*s at a rate that was over a year old, in these "
			"orders: %s",
			STR_ARG(rate->item.subject), group_text(k, rate));
		closing_add_item(k->closing, CLOSE_EXCHANGE_RATE, rate->item);
	}
	FOR_EACH_IN_MAP (struct order_group, rate, k->inverted_rates) {
		rate->item.key = rate->id;
		rate->item.message =
			message_printf(arena,
		                       "was converted from %.*s at about the reciprocal of a "
		                       "published rate, in these "
		                       "orders: %s",
		                       STR_ARG(rate->item.subject), group_text(k, rate));
		closing_add_item(k->closing, CLOSE_EXCHANGE_RATE, rate->item);
	}
	FOR_EACH_IN_MAP (struct order_group, partner, k->partner_sellers) {
		partner->item.key = partner->item.subject = partner->id;
		partner->item.message = message_printf(
			arena,
			"of sales pays both partner %.*s and a seller with the same ID or name: if "
			"they are the same, remove the seller from these orders: %s",
			STR_ARG(partner->id), group_text(k, partner));
		closing_add_item(k->closing, CLOSE_PARTNER_AS_SELLER, partner->item);
	}
	FOR_EACH_IN_MAP (struct order_group, partner, k->unknown_partners) {
		partner->item.key = partner->item.subject = partner->id;
		partner->item.payees.count = 0; /* The partner cannot be held. */
		partner->item.message = message_printf(
			arena,
			"of sales earns no partner commission, because partner %.*s is not "
			"published: publish the partner, or amend these orders: %s",
			STR_ARG(partner->id), group_text(k, partner));
		closing_add_item(k->closing, CLOSE_UNKNOWN_PARTNER, partner->item);
	}
}

/* This pay is not due before the contract. However, if no order has one, contracts are probably
 * not sent at all, and the pay would never be posted. */
static void report_unsigned(struct order_checks *k, const struct order_group *payee)
{
	struct closing *c = k->closing;
	struct open_item item = { .subject = payee->id,
		                  .payee_id = payee->id,
		                  .amount_minor = payee->amount_minor };

	item.message =
		message_printf(c->session->memory,
	                       "of pay is not posted for %s, because these orders "
	                       "have no signed contract: %s",
	                       closing_label(c, STR("payee"), payee->id), group_text(k, payee));
	if (k->has_contracts || c->offline)
		closing_add_issue(c, CLOSE_UNSIGNED_ORDER, payee->id, payee->amount_minor)
			->message = item.message;
	else
		closing_add_item(c, CLOSE_UNSIGNED_ORDER, item);
}

static void report(struct order_checks *k)
{
	struct closing *c = k->closing;

	report_overpayment_notes(k);
	category_checks_report(c, &k->uncategorized);
	unmatched_orders_report(c, &k->unmatched);
	report_groups(k);
	report_inverted_rates(k); /* An item with the same key and a list of orders comes first. */
	FOR_EACH_IN_MAP (const struct order_group, payee, k->unsigned_by_payee)
		if (payee->amount_minor)
			report_unsigned(k, payee);
	if (k->without_seller.amount_minor)
		ADD_ISSUE(c, CLOSE_NO_SELLER, c->month, k->without_seller.amount_minor,
		          "was sold without a seller, in these orders: %s",
		          group_text(k, &k->without_seller));
}

static void check_offline_order(void *self, int32_t partition, const struct cell *cell)
{
	const struct closing *c = ((struct order_checks *)self)->closing;
	const struct order *order = cell->record;

	(void)partition;
	if (cell->entity == &order_entity && order->has_created_ms &&
	    (is_placed_or_paid(c, order) || is_refunded_or_credited(c, order)))
		check_order(self, order);
}

static struct rc check_document(void *self, int32_t partition, struct str id, struct str document)
{
	struct order_checks *k = self;
	struct order order;

	(void)partition;
	arena_clear(&k->order_memory);
	if (data_decode(&order_type, document, &order, &k->order_memory) &&
	    str_eq(order.order_id, id) && order.has_created_ms)
		check_order(k, &order);
	return OK;
}

static struct rc check_stored_orders(struct order_checks *k)
{
	struct closing *c = k->closing;
	struct order_range range = { .from_ms = c->month_start_ms,
		                     .end_ms = c->month_end_ms,
		                     .archived_since_ms = c->month_start_ms };
	struct str_list changed;
	struct fleet orders;

	TRY(session_fleet(c->session, &orders_worker, &orders));
	TRY(progress_check_whole(c->session, &orders));
	TRY(orders_each_between(c->session, &orders, range, check_document, k));
	TRY(changed_orders_find(c, &k->examined, &k->transfers, &changed));
	TRY(listed_orders_each(c->session, changed, check_changed_order, k));
	TRY(stranded_cash_add_unlisted(&k->stranded));
	TRY(moved_transfers_report(&k->transfers, &orders));
	return stranded_cash_report(&k->stranded);
}

struct rc closing_check_orders(struct closing *c)
{
	struct arena *memory = c->session->memory;
	const struct id_map no_groups = ID_MAP(struct order_group, memory);
	struct order_checks k = { .closing = c,
		                  .unsigned_by_payee = no_groups,
		                  .old_rates = no_groups,
		                  .unknown_partners = no_groups,
		                  .inverted_rates = no_groups,
		                  .partner_sellers = no_groups,
		                  .transfers = moved_transfers_start(c),
		                  .stranded = { .transfers = &k.transfers },
		                  .uncategorized = category_checks_start(c),
		                  .unmatched = unmatched_orders_start(c),
		                  .foreign_sales = ID_MAP(struct currency_sales, memory),
		                  .overpayment_notes = ID_MAP(struct overpayment_note, memory),
		                  .examined = ID_MAP(struct str, memory) };
	struct preview_options settings = {
		.store = c->snapshot->store,
		.workers = { { .worker = &orders_worker }, { .worker = &commissions_worker } },
		.observer = { .self = &k, .entry = on_signed_entry, .posted = on_signed_pay },
	};
	struct rc rc = OK;

	c->credited_payees = c->late_windows = ID_MAP(struct str, memory);
	/* A trial's files may lack the partners' plan as well as the partners. */
	k.pays_partners = c->offline != NULL;
	note_plans(&k, c->snapshot);
	formula_checks_start(c);
	c->facts = absent_facts_of(&c->snapshot->reference, memory);
	TRY(closing_use_state(c, &settings));
	arena_init(&k.scratch, 65536);
	arena_init(&k.order_memory, 65536);
	if (k.pays_per_item)
		k.signing = preview_new(&settings);
	if (c->offline)
		preview_each_entity(c->preview.workers, &orders_worker, check_offline_order, &k);
	else
		rc = check_stored_orders(&k);
	if (rc_ok(rc) && k.signing)
		rc = finish_signing(&k);
	if (rc_ok(rc))
		report(&k);
	preview_free(k.signing);
	arena_release(&k.order_memory);
	arena_release(&k.scratch);
	return rc;
}
