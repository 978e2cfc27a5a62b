/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Handles order.created, credit_note.issued and order.voided with `as_of`.
 *
 * A version replaces the fields of the document, and the ledger sends the difference. Unchanged
 * fields are not stored again. The rules are in docs/reference/rules/versions.md.
 */
#include "services/orders/cash/version.h"

#include "common/base/array.h"
#include "services/orders/cash/cash_derivation.h"
#include "services/orders/cash/transfer.h"
#include "services/orders/credits/ledger.h"
#include "services/orders/events/amendment.h"
#include "services/orders/events/cancellation.h"
#include "services/orders/events/change.h"
#include "services/orders/events/creation.h"
#include "services/orders/events/recalculation.h"
#include "services/orders/model/attributes.h"
#include "services/orders/model/rules.h"
#include "services/orders/model/waiting.h"
#include "services/orders/outputs/debt.h"
#include "services/orders/outputs/progress.h"
#include "services/shared/fold.h"
#include "services/shared/record_version.h"
#include "services/shared/verdict.h"

struct version {
	const struct folding *f;
	const struct order_created *sent;
	struct held fact;
	struct order stated; /* The order with the version's values, but without payees' terms. */
	struct order draft;  /* The date, price and rate that the order will have. */
	struct order_split frozen[LIMIT_SPLITS];
	uint32_t seller_count;
	struct cash_draft cash;
	bool is_latest, changes_cash, changes_currency;
};

static bool is_protected(const struct version *v, struct str field)
{
	return field_is_protected(v->f->order, field, &v->stated, &v->fact);
}

static bool changes(const struct version *v, struct str field)
{
	return field_digest(v->f->order, field) != field_digest(&v->stated, field) &&
	       !is_protected(v, field);
}

/* ---- validation -------------------------------------------------------------- */

struct verdict version_check_alone(const struct event *event)
{
	const struct order_created *sent = event->data;
	const struct {
		bool is_stated;
		int64_t time_ms;
		const char *path;
	} times[] = {
		{ sent->has_as_of_ms, sent->as_of_ms, "/data/as_of" },
		{ sent->has_cancelled_at_ms, sent->cancelled_at_ms, "/data/cancelled_at" },
		{ sent->has_paid_at_ms, sent->paid_at_ms, "/data/paid_at" },
		{ sent->has_refunded_at_ms, sent->refunded_at_ms, "/data/refunded_at" },
	};

	if (!sent->has_as_of_ms)
		return REJECT(REASON_MISSING_FIELD, "/data/as_of");
	if (sent->has_paid_at_ms && !sent->has_paid_minor)
		return REJECT(REASON_MISSING_FIELD, "/data/paid");
	if (sent->has_refunded_at_ms && !sent->has_refunded_minor)
		return REJECT(REASON_MISSING_FIELD, "/data/refunded");
	if (sent->has_paid_minor && sent->refunded_minor > sent->paid_minor)
		return REJECT(REASON_OVER_REFUND, "/data/refunded");
	if (event_is_credit_note(event) && (sent->paid_minor || sent->refunded_minor))
		return REJECT(REASON_NOT_AN_ORDER,
		              sent->paid_minor ? "/data/paid" : "/data/refunded");
	for (size_t i = 0; i < ARRAY_LENGTH(times); i++)
		if (times[i].is_stated)
			TRY_VERDICT(event_check_stated_time(event, times[i].time_ms, times[i].path,
			                                    EARLIEST_EVENT_MS));
	return APPLY;
}

/* Keeps the company's currency, which only the exchange records. */
static struct verdict set_currency(const struct version *v, struct order *draft)
{
	struct order_exchange company = { .currency = order_company_currency(v->f->order) };

	draft->currency = v->sent->currency;
	draft->exchange = &company;
	struct verdict verdict = v->f->rules->set_rate(v->f, draft, v->sent->exchange_rate);

	if (draft->exchange == &company)
		draft->exchange = NULL;
	return verdict;
}

static struct verdict state_values(struct version *v)
{
	const struct order_created *sent = v->sent;
	const struct folding *f = v->f;
	struct order *stated = &v->stated;

	*stated = *f->order;
	f->rules->set_price(f, stated, PRICE_OF(sent));
	state_splits(stated, &sent->splits, effects_arena(f->out));
	state_overlays(stated, &sent->overlays, effects_arena(f->out));
	FOR_EACH_N (const struct text_field, t, order_text_fields, TEXT_FIELDS)
		record_set_text(stated, t->order, record_text_at(sent, t->created));
	debt_set_pay_by(stated, sent->pay_by_day);
	stated->has_pay_by_day = sent->has_pay_by_day;
	stated->has_deliver_by_day = sent->has_deliver_by_day;
	stated->deliver_by_day = sent->deliver_by_day;
	stated->discount_amount_minor = sent->discount_amount_minor;
	stated->internal.attributes =
		f->rules->select_attributes(sent->attributes, f->ref, effects_arena(f->out));
	stated->created_ms = v->fact.time_ms;
	stated->cancelled_ms = sent->cancelled_at_ms;
	stated->has_voided_at_ms = false;
	if (sent->exchange_rate.ptr)
		return v->changes_currency ? set_currency(v, stated)
		                           : f->rules->set_rate(f, stated, sent->exchange_rate);
	stated->exchange = NULL;
	return APPLY;
}

/* On a new date, nobody keeps the terms that were frozen for the old date. */
static struct verdict draft_sellers(struct version *v, bool is_redated)
{
	static const struct order no_terms;
	const struct order *order = v->f->order;
	const struct order_split_list *sellers =
		is_protected(v, STR("splits")) ? &order->splits : &v->stated.splits;
	struct order_created_split items[LIMIT_SPLITS];

	v->seller_count = sellers->count;
	for (uint32_t i = 0; i < sellers->count; i++)
		items[i] = (struct order_created_split){ sellers->items[i].payee_id,
			                                 sellers->items[i].weight };
	return crediting_freeze(is_redated ? &no_terms : order,
	                        &(struct order_created_split_list){ items, sellers->count, 0 },
	                        v->draft.created_ms, v->f->ref, v->frozen);
}

static struct verdict draft_replacement(struct version *v)
{
	static const struct order_created_overlay_list no_overlays;
	const struct folding *f = v->f;
	struct order *draft = &v->draft;
	bool is_redated;

	TRY_VERDICT(state_values(v));
	is_redated = changes(v, STR("ordered_at"));
	if (is_redated)
		draft->created_ms = v->stated.created_ms;
	if (changes(v, STR("amount")))
		f->rules->set_price(f, draft, PRICE_OF(v->sent));
	if (changes(v, STR("discount_amount")))
		draft->discount_amount_minor = v->sent->discount_amount_minor;
	/* A correction from another source states its amount or rate for the stored currency. */
	if (v->changes_currency &&
	    (is_protected(v, STR("amount")) || is_protected(v, STR("exchange_rate"))))
		return REJECT(REASON_CURRENCY_MISMATCH, "/data/currency");
	if (v->changes_currency)
		TRY_VERDICT(set_currency(v, draft));
	else if (changes(v, STR("exchange_rate")) ||
	         (is_redated && !is_protected(v, STR("exchange_rate"))))
		TRY_VERDICT(f->rules->set_rate(f, draft, v->sent->exchange_rate));
	if (is_redated)
		f->rules->refresh(f, draft);
	TRY_VERDICT(draft_sellers(v, is_redated));
	return overlays_check(f, changes(v, STR("overlays")) ? &v->sent->overlays : &no_overlays);
}

static struct verdict draft_cash(struct version *v)
{
	if (!v->sent->has_paid_minor && !v->sent->has_refunded_minor)
		return APPLY;
	v->cash = cash_open(v->f);
	v->changes_cash = cash_report_totals(&v->cash, v->sent, &v->fact, v->is_latest);
	if (v->changes_cash && cash_derive(&v->cash).kind != VERDICT_APPLY)
		return REJECT(REASON_ORDER_LIMIT, "/data");
	v->draft.collected_minor = 0;
	for (uint32_t i = 0; i < v->cash.payments.count; i++)
		v->draft.collected_minor += v->cash.payments.items[i].amount_minor;
	return APPLY;
}

/* If only a deletion has arrived, an older version still creates the order, which stays voided.
 * The order's other events would otherwise be held. */
static struct verdict draft_version(struct version *v, const struct event *event)
{
	const struct order *order = v->f->order;
	struct verdict sequence = version_check_sequence(v->f, &v->fact);

	if (sequence.kind == VERDICT_REJECT)
		return sequence;
	v->is_latest = sequence.kind == VERDICT_APPLY;
	v->draft = *order;
	v->changes_currency = order->has_created_ms && !str_eq(order->currency, v->sent->currency);
	if (!order->has_created_ms)
		TRY_VERDICT(creation_check(v->f, event, &v->draft, v->frozen));
	else if (order->credit_note != event_is_credit_note(event))
		return REJECT(REASON_ORDER_EXISTS, "/data/order_id");
	else if (v->changes_currency && !v->is_latest)
		return sequence;
	else if (v->changes_currency && !v->f->rules->can_change_currency(order))
		return REJECT(REASON_CURRENCY_MISMATCH, "/data/currency");
	else if (v->is_latest)
		TRY_VERDICT(draft_replacement(v));
	TRY_VERDICT(draft_cash(v));
	TRY_VERDICT(draft_check(&v->draft));
	return v->changes_cash || !order->has_created_ms ? APPLY : sequence;
}

/* ---- storage ----------------------------------------------------------------- */

static void replace_payees(const struct version *v, struct str partner_id, bool is_redated)
{
	const struct folding *f = v->f;
	bool sellers = is_redated || changes(v, STR("splits")),
	     overlays = changes(v, STR("overlays"));

	if (sellers)
		splits_replace(f, v->frozen, v->seller_count);
	if (overlays)
		overlays_keep(f, &v->sent->overlays);
	partner_keep(f, partner_id);
	if (is_redated) {
		const struct order current = *f->order;

		terms_store(f, &current, v->frozen, true);
	} else if (sellers || overlays) {
		crediting_freeze_managers(f, false);
	}
}

static void replace_fields(const struct version *v)
{
	const struct folding *f = v->f;
	struct order *order = f->order;
	struct str partner_id = order->partner_id;
	bool is_redated = order->created_ms != v->draft.created_ms;
	bool changes_due_date = changes(v, STR("pay_by"));
	bool had_sellers = order->splits.count > 0;

	FOR_EACH_N (const struct text_field, t, order_text_fields, TEXT_FIELDS) {
		struct str text = record_text_at(v->sent, t->created);

		if (!str_eq(text, record_text_at(order, t->order)) && !is_protected(v, t->name))
			record_set_text(order, t->order, view_keep(f->view, 0, text));
	}
	if (changes(v, STR("deliver_by"))) {
		order->has_deliver_by_day = v->sent->has_deliver_by_day;
		order->deliver_by_day = v->sent->deliver_by_day;
	}
	if (changes(v, STR("attributes")))
		attributes_store(f, v->sent->attributes);
	order->created_ms = v->draft.created_ms;
	if (v->changes_currency) {
		order->currency = view_keep(f->view, 0, v->draft.currency);
		order->exchange = NULL;
	}
	draft_store(f, &v->draft);
	replace_payees(v, partner_id, is_redated);
	record_keep_area(f, is_redated || (had_sellers && !order->splits.count));
	if (changes_due_date && v->sent->has_pay_by_day)
		debt_set_pay_by(order, v->sent->pay_by_day);
	else if (changes_due_date || ((is_redated || !str_eq(partner_id, order->partner_id)) &&
	                              (!order->has_pay_by_day || order->internal.on_credit)))
		debt_follow_partner(f);
	price_adopt_rules(f);
}

/* A cancellation or void from before logic version 8 counts as a correction. */
static void protect_old_status(const struct folding *f, struct str field, int64_t time_ms)
{
	if (time_ms && !amendment_last(f->order, field))
		*VIEW_PUSH(f->view, 0, &f->order->internal.amendments) =
			(struct order_amendment){ .field = field, .time_ms = time_ms, .id = field };
}

static void keep_version(const struct folding *f, const struct held *fact)
{
	struct order *order = f->order;
	struct order_version **version = &order->internal.version;

	if (!*version) {
		*version = arena_zalloc(view_arena(f->view, 0), sizeof(**version));
		protect_old_status(f, STR("cancelled_at"), order->cancelled_ms);
		protect_old_status(f, STR("voided"), order->voided_at_ms);
	}
	(*version)->source = source_digest(fact->source);
	record_version_keep(view_arena(f->view, 0), &(*version)->latest, stamp_of_fact(fact));
}

static void store_latest(const struct version *v)
{
	keep_version(v->f, &v->fact);
	FOR_EACH (const struct order_amendment, correction, v->f->order->internal.amendments)
		field_note_version(v->f->order, correction->field, &v->stated, &v->fact);
	cancellation_restate(v->f, v->sent->cancelled_at_ms, is_protected(v, STR("cancelled_at")));
	void_restate(v->f->order, 0, is_protected(v, STR("voided")));
}

/* Returns the time at which the version changes stock and accounts. */
static int64_t change_time_ms(const struct order *before, const struct order *order,
                              int64_t as_of_ms)
{
	if (!before->has_created_ms || record_was_moved(before, order))
		return order->created_ms;
	return order->has_cancelled_ms && !before->has_cancelled_ms ? order->cancelled_ms
	                                                            : as_of_ms;
}

struct verdict on_order_version(const struct folding *f, const struct event *event)
{
	struct version v = { .f = f, .sent = event->data, .fact = held_of(event) };
	const struct order before = *f->order;
	const struct ledger *ledger;

	v.fact.has_as_of_ms = true;
	v.fact.as_of_ms = v.sent->as_of_ms;
	f->rules->stamp(&v.fact, event);
	TRY_VERDICT(draft_version(&v, event));

	order_open(f, event);
	ledger = ledger_open(f, REACH_ALL);
	if (!before.has_created_ms)
		creation_store(f, event, &v.draft, v.frozen);
	else if (v.is_latest)
		replace_fields(&v);
	if (v.is_latest)
		store_latest(&v);
	v.fact.time_ms = change_time_ms(&before, f->order, v.fact.as_of_ms);
	if (!str_eq(before.customer_key, f->order->customer_key) ||
	    !str_eq(before.lead_id, f->order->lead_id))
		progress_report_all(f, &v.fact);
	if (v.changes_cash)
		cash_store(&v.cash, &v.fact);
	order_send_change(f, ledger, &v.fact);
	waiting_follow_deletion(f, f->rules->holds_indefinitely(&before));
	order_apply_waiting(f);
	return APPLY;
}

struct verdict on_order_deleted(const struct folding *f, const struct event *event,
                                const struct held *fact)
{
	static const struct order deleted = { .has_voided_at_ms = true };
	bool held_indefinitely = f->rules->holds_indefinitely(f->order);
	const struct ledger *ledger;

	TRY_VERDICT(version_check_sequence(f, fact));
	order_open(f, event);
	ledger = ledger_open(f, REACH_ALL);
	keep_version(f, fact);
	field_note_version(f->order, STR("voided"), &deleted, fact);
	void_restate(f->order, fact->as_of_ms,
	             field_is_protected(f->order, STR("voided"), &deleted, fact));
	if (f->order->has_created_ms && f->order->has_voided_at_ms)
		f->rules->adopt_credit_rules(f);
	waiting_follow_deletion(f, held_indefinitely);
	order_send_change(f, ledger, fact);
	return APPLY;
}
