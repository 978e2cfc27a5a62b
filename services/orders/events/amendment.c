/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/events/amendment.h"

#include "common/base/limits.h"
#include "services/orders/events/creation.h"
#include "services/orders/model/attributes.h"
#include "services/orders/model/corrections.h"
#include "services/orders/model/crediting.h"
#include "services/orders/model/lines.h"
#include "services/orders/model/rules.h"
#include "services/orders/model/ties.h"
#include "services/orders/outputs/debt.h"
#include "services/orders/outputs/progress.h"
#include "services/shared/verdict.h"

static bool is_removed(const struct order_amended *amended, struct str field)
{
	return str_list_has(&amended->removed, field);
}

bool amendment_is_superseded(const struct order *order, struct str field, const struct held *fact)
{
	const struct order_amendment *last = amendment_last(order, field);

	return last && !record_event_is_later(fact, last->time_ms, last->id);
}

/* Builds and checks the price and exchange rate that the order would have after the amendment. */
static struct verdict draft_amended(const struct folding *f, const struct order_amended *amended,
                                    const struct held *fact, struct order *draft)
{
	*draft = *f->order;
	if (amended->has_amount_minor && !amendment_is_superseded(f->order, STR("amount"), fact))
		f->rules->set_price(f, draft, PRICE_OF(amended));
	if (amended->has_discount_amount_minor &&
	    !amendment_is_superseded(f->order, STR("discount_amount"), fact))
		draft->discount_amount_minor = amended->discount_amount_minor;
	if (amended->exchange_rate.ptr &&
	    !amendment_is_superseded(f->order, STR("exchange_rate"), fact))
		TRY_VERDICT(f->rules->set_rate(f, draft, amended->exchange_rate));
	return draft_check(draft);
}

/* ---- order.amended: may it be applied? ------------------------------------------------ */

static struct verdict check_named(const struct order_amended *amended)
{
	bool any = amended->splits.items || amended->overlays.items || amended->has_amount_minor ||
	           amended->has_pay_by_day || amended->has_deliver_by_day ||
	           amended->removed.count || amended->has_discount_amount_minor ||
	           amended->exchange_rate.ptr || amended->attributes.items;

	for (size_t i = 0; i < TEXT_FIELDS; i++) {
		bool given = record_text_at(amended, order_text_fields[i].amended).ptr != NULL;

		if (given && is_removed(amended, order_text_fields[i].name))
			return REJECT(REASON_BAD_FIELD, "/data/removed");
		any = any || given;
	}
	if ((amended->splits.items && is_removed(amended, STR("splits"))) ||
	    (amended->overlays.items && is_removed(amended, STR("overlays"))) ||
	    (amended->has_pay_by_day && is_removed(amended, STR("pay_by"))) ||
	    (amended->has_deliver_by_day && is_removed(amended, STR("deliver_by"))) ||
	    (amended->lines.items && is_removed(amended, STR("lines"))))
		return REJECT(REASON_BAD_FIELD, "/data/removed");
	if ((amended->lines.items || is_removed(amended, STR("lines")) ||
	     amended->has_tax_amount_minor || amended->has_shipping_amount_minor) &&
	    !amended->has_amount_minor)
		return REJECT(REASON_MISSING_FIELD, "/data/amount");
	if (amended->has_amount_minor && !amended->currency.ptr)
		return REJECT(REASON_MISSING_FIELD, "/data/currency");
	return any ? APPLY : REJECT(REASON_MISSING_FIELD, "/data");
}

static struct verdict check_amount(const struct folding *f, const struct order_amended *amended)
{
	if (amended->currency.ptr && !str_eq(amended->currency, f->order->currency))
		return REJECT(REASON_CURRENCY_MISMATCH, "/data/currency");
	if (!amended->has_amount_minor)
		return APPLY;
	if (f->order->lines.count && !amended->lines.items && !is_removed(amended, STR("lines")))
		return REJECT(REASON_LINES_DO_NOT_SUM, "/data/lines");
	return price_check_restated(PRICE_OF(amended), f->order);
}

static struct verdict check_splits(const struct folding *f, const struct order_amended *amended)
{
	struct order_split frozen[LIMIT_SPLITS];

	TRY_VERDICT(check_payees(&amended->splits));
	if (f->order->internal.former.count + 2 * LIMIT_SPLITS > MAX_ORDER_PAYEES)
		return REJECT(REASON_ORDER_LIMIT, "/data/splits");
	return crediting_freeze(f->order, &amended->splits, f->order->created_ms, f->ref, frozen);
}

struct verdict check_amended_alone(const struct order_amended *amended)
{
	TRY_VERDICT(check_named(amended));
	TRY_VERDICT(check_payees(&amended->splits));
	TRY_VERDICT(overlays_check_alone(&amended->overlays));
	return amended->has_amount_minor ? price_check(PRICE_OF(amended)) : APPLY;
}

struct verdict check_amended(const struct folding *f, const struct held *fact)
{
	const struct order_amended *amended = record_event_data(f, fact, &order_amended_type);
	struct order draft;

	TRY_VERDICT(check_named(amended));
	TRY_VERDICT(check_amount(f, amended));
	TRY_VERDICT(draft_amended(f, amended, fact, &draft));
	TRY_VERDICT(check_splits(f, amended));
	return f->rules->check_amended_overlays(f, &amended->overlays);
}

/* ---- order.amended: the new values ------------------------------------------------------ */

bool amendment_record(const struct folding *f, struct str field, const struct held *fact)
{
	struct order_amendment_list *list = &f->order->internal.amendments;
	struct order_amendment *last = amendment_last(f->order, field);

	if (amendment_is_superseded(f->order, field, fact))
		return false;
	if (!last)
		last = VIEW_PUSH(f->view, 0, list);
	last->field = field;
	last->time_ms = fact->time_ms;
	last->id = view_keep(f->view, 0, fact->id);
	f->rules->sign_correction(f, last, fact);
	return true;
}

void splits_replace(const struct folding *f, const struct order_split *frozen, uint32_t count)
{
	struct order_split_list *splits = &f->order->splits, *former = &f->order->internal.former;

	for (uint32_t i = 0; i < splits->count; i++)
		if (!record_split(former, splits->items[i].payee_id))
			*VIEW_PUSH(f->view, 0, former) = splits->items[i];
	*splits = (struct order_split_list){ 0 };
	record_keep_splits(f, splits, frozen, count);
}

static void amend_splits(const struct folding *f, const struct order_amended *amended)
{
	struct order_split frozen[LIMIT_SPLITS];

	/* check_amended() has ensured that this succeeds. */
	crediting_freeze(f->order, &amended->splits, f->order->created_ms, f->ref, frozen);
	splits_replace(f, frozen, amended->splits.count);
}

/* Returns true if this is the latest amendment that names the partner. */
static bool amend_texts(const struct folding *f, const struct order_amended *amended,
                        const struct held *fact)
{
	bool partner = false;

	FOR_EACH_N (const struct text_field, field, order_text_fields, TEXT_FIELDS) {
		struct str value = record_text_at(amended, field->amended);

		if (!(value.ptr || is_removed(amended, field->name)) ||
		    !amendment_record(f, field->name, fact))
			continue;
		record_set_text(f->order, field->order, view_keep(f->view, 0, value));
		partner = partner || field->order == offsetof(struct order, partner_id);
	}
	return partner;
}

void amend_due_date(const struct folding *f, const struct order_amended *amended,
                    const struct held *fact, bool names_partner)
{
	bool names_day = (amended->has_pay_by_day || is_removed(amended, STR("pay_by"))) &&
	                 amendment_record(f, STR("pay_by"), fact);
	bool has_own = f->order->has_pay_by_day && !f->order->internal.on_credit;

	if (names_day && amended->has_pay_by_day)
		debt_set_pay_by(f->order, amended->pay_by_day);
	else if (names_day || (names_partner && !has_own))
		debt_follow_partner(f);
}

static void amend_price(const struct folding *f, const struct order_amended *amended,
                        const struct held *fact)
{
	struct order draft;
	bool amount, rate, discount;

	draft_amended(f, amended, fact, &draft); /* check_amended() has accepted this draft. */
	amount = amended->has_amount_minor && amendment_record(f, STR("amount"), fact);
	rate = amended->exchange_rate.ptr && amendment_record(f, STR("exchange_rate"), fact);
	discount = amended->has_discount_amount_minor &&
	           amendment_record(f, STR("discount_amount"), fact);
	if (amount || rate || discount)
		draft_store(f, &draft);
	price_adopt_rules(f);
}

void price_adopt_rules(const struct folding *f)
{
	if (order_is_exchange(f->order) || order_line_tax_mode(f->order) >= LINE_TAX_ADDED)
		f->rules->adopt_credit_rules(f);
}

void state_splits(struct order *stated, const struct order_created_split_list *sent,
                  struct arena *arena)
{
	stated->splits.count = sent->count;
	stated->splits.items = arena_alloc(arena, sent->count * sizeof(struct order_split));
	for (uint32_t i = 0; i < sent->count; i++) {
		stated->splits.items[i].payee_id = sent->items[i].payee_id;
		stated->splits.items[i].weight = sent->items[i].weight;
	}
}

void state_overlays(struct order *stated, const struct order_created_overlay_list *sent,
                    struct arena *arena)
{
	stated->overlays.count = sent->count;
	stated->overlays.items = arena_alloc(arena, sent->count * sizeof(struct order_overlay));
	for (uint32_t i = 0; i < sent->count; i++) {
		const struct order_created_overlay *o = &sent->items[i];

		stated->overlays.items[i] =
			(struct order_overlay){ .payee_id = o->payee_id,
			                        .role = o->role,
			                        .weight = o->has_weight ? o->weight : 1 };
	}
}

/* Returns the order with the amendment's values, even those that a later amendment supersedes. */
static struct order stated_by(const struct folding *f, const struct order_amended *amended)
{
	struct arena *arena = effects_arena(f->out);
	struct order stated = *f->order;

	FOR_EACH_N (const struct text_field, field, order_text_fields, TEXT_FIELDS)
		if (record_text_at(amended, field->amended).ptr || is_removed(amended, field->name))
			record_set_text(&stated, field->order,
			                record_text_at(amended, field->amended));
	if (amended->splits.items || is_removed(amended, STR("splits")))
		state_splits(&stated, &amended->splits, arena);
	if (amended->overlays.items || is_removed(amended, STR("overlays")))
		state_overlays(&stated, &amended->overlays, arena);
	if (amended->has_pay_by_day || is_removed(amended, STR("pay_by"))) {
		debt_set_pay_by(&stated, amended->pay_by_day);
		stated.has_pay_by_day = amended->has_pay_by_day;
	}
	if (amended->has_deliver_by_day || is_removed(amended, STR("deliver_by"))) {
		stated.has_deliver_by_day = amended->has_deliver_by_day;
		stated.deliver_by_day = amended->deliver_by_day;
	}
	if (amended->attributes.items)
		stated.internal.attributes =
			f->rules->select_attributes(amended->attributes, f->ref, arena);
	if (amended->has_amount_minor)
		f->rules->set_price(f, &stated, PRICE_OF(amended));
	if (amended->has_discount_amount_minor)
		stated.discount_amount_minor = amended->discount_amount_minor;
	if (amended->exchange_rate.ptr) /* An invalid rate leaves the order's rate. */
		f->rules->set_rate(f, &stated, amended->exchange_rate);
	return stated;
}

/* Call this before the fields change. */
static void note_ties(const struct folding *f, const struct order_amended *amended,
                      const struct held *fact)
{
	const struct order_amendment_list *entries = &f->order->internal.amendments;
	struct order stated;
	bool is_stated = false;

	for (uint32_t i = 0; i < entries->count; i++) {
		struct str field = entries->items[i].field;

		if (entries->items[i].time_ms != fact->time_ms)
			continue;
		if (!is_stated)
			stated = stated_by(f, amended);
		is_stated = true;
		if (field_is_tied(f, field, &stated, fact->time_ms))
			tie_add(f, TIED_FIELD, field, fact->time_ms);
	}
}

void apply_amended(const struct folding *f, const struct held *fact)
{
	const struct order_amended *amended = record_event_data(f, fact, &order_amended_type);
	struct order *order = f->order;
	struct str partner_id = order->partner_id;
	bool had_sellers = order->splits.count > 0, names_partner;

	note_ties(f, amended, fact);
	names_partner = amend_texts(f, amended, fact);
	f->rules->amend_due_date(f, amended, fact, names_partner);
	if ((amended->splits.items || is_removed(amended, STR("splits"))) &&
	    amendment_record(f, STR("splits"), fact))
		amend_splits(f, amended);
	if ((amended->overlays.items || is_removed(amended, STR("overlays"))) &&
	    amendment_record(f, STR("overlays"), fact))
		overlays_keep(f, &amended->overlays);
	if ((amended->has_deliver_by_day || is_removed(amended, STR("deliver_by"))) &&
	    amendment_record(f, STR("deliver_by"), fact)) {
		order->has_deliver_by_day = amended->has_deliver_by_day;
		order->deliver_by_day = amended->deliver_by_day;
	}
	if (amended->attributes.items && amendment_record(f, STR("attributes"), fact))
		attributes_store(f, amended->attributes);
	partner_keep(f, partner_id);
	record_keep_area(f, had_sellers && !order->splits.count);
	amend_price(f, amended, fact);
	if (!order->has_amended_ms || order->amended_ms < fact->time_ms)
		order->amended_ms = fact->time_ms;
	order->has_amended_ms = true;
	crediting_freeze_managers(f, false);
	if (amended->customer_key.ptr || amended->lead_id.ptr)
		progress_report_all(f, fact);
}
