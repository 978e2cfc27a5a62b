/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/events/creation.h"

#include "services/orders/events/cancellation.h"
#include "services/orders/model/attributes.h"
#include "services/orders/model/rules.h"
#include "services/orders/outputs/debt.h"
#include "services/shared/verdict.h"

struct verdict check_payees(const struct order_created_split_list *splits)
{
	for (uint32_t i = 1; i < splits->count; i++)
		for (uint32_t j = 0; j < i; j++)
			if (str_eq(splits->items[i].payee_id, splits->items[j].payee_id))
				return REJECT(REASON_BAD_SPLITS, crediting_payee_path(i));
	return APPLY;
}

bool event_is_credit_note(const struct event *event)
{
	return str_eq(event->type, STR("credit_note.issued"));
}

/* The list of IDs alternates identities and digests of the type, time and data. */
bool creation_was_applied(const struct order *order, uint64_t content)
{
	const struct int_list *ids = &order->internal.ids;

	for (uint32_t i = 1; i < ids->count; i += 2)
		if ((uint64_t)ids->items[i] == content)
			return true;
	return false;
}

static void keep_created(const struct folding *f, const struct order_created *created,
                         int64_t at_ms)
{
	struct order *order = f->order;

	order->currency = view_keep(f->view, 0, created->currency);
	order->has_amount_minor = true;
	order->customer_key = view_keep(f->view, 0, created->customer_key);
	order->channel_id = view_keep(f->view, 0, created->channel_id);
	order->partner_id = view_keep(f->view, 0, created->partner_id);
	order->campaign_id = view_keep(f->view, 0, created->campaign_id);
	order->segment_id = view_keep(f->view, 0, created->segment_id);
	order->coupon_id = view_keep(f->view, 0, created->coupon_id);
	order->lead_id = view_keep(f->view, 0, created->lead_id);
	order->project_id = view_keep(f->view, 0, created->project_id);
	order->buyer_region_id = view_keep(f->view, 0, created->buyer_region_id);
	order->stock_location_id = view_keep(f->view, 0, created->stock_location_id);
	attributes_store(f, created->attributes);
	order->has_deliver_by_day = created->has_deliver_by_day;
	order->deliver_by_day = created->deliver_by_day;
	order->has_created_ms = true;
	order->created_ms = at_ms;
	if (created->area_id.ptr) {
		order->area_id = view_keep(f->view, 0, created->area_id);
		record_keep_area(f, true);
	}
	order_set_status(order);
	order->internal.has_lift = order->internal.lift = f->rules->measures_lift(f->ref);
	if (created->has_pay_by_day)
		debt_set_pay_by(order, created->pay_by_day);
	else
		f->rules->follow_partner(f);
}

struct verdict creation_check(const struct folding *f, const struct event *event,
                              struct order *draft, struct order_split *frozen)
{
	const struct order_created *created = event->data;

	*draft = (struct order){ .currency = created->currency, .created_ms = event->time_ms };
	if (f->order->has_created_ms)
		return f->rules->repeats_creation(f->order, event->content)
		               ? SKIP("the order already has this creation")
		               : REJECT(REASON_ORDER_EXISTS, "/data/order_id");
	TRY_VERDICT(f->rules->set_rate(f, draft, created->exchange_rate));
	TRY_VERDICT(check_payees(&created->splits));
	TRY_VERDICT(f->rules->check_price(PRICE_OF(created)));
	if (!ids_have_room(f, STEP_SUBSCRIPTION))
		return REJECT(REASON_ORDER_LIMIT, "");
	f->rules->set_price(f, draft, PRICE_OF(created));
	draft->discount_amount_minor = created->discount_amount_minor;
	TRY_VERDICT(draft_check(draft));
	TRY_VERDICT(crediting_freeze(f->order, &created->splits, event->time_ms, f->ref, frozen));
	return overlays_check(f, &created->overlays);
}

void creation_store(const struct folding *f, const struct event *event, const struct order *draft,
                    const struct order_split *frozen)
{
	const struct order_created *created = event->data;

	keep_created(f, created, event->time_ms);
	f->order->has_credit_note = f->order->credit_note = event_is_credit_note(event);
	draft_store(f, draft);
	record_keep_splits(f, &f->order->splits, frozen, created->splits.count);
	overlays_keep(f, &created->overlays);
	partner_keep(f, str_of(NULL, 0));
	crediting_freeze_managers(f, false);
	f->rules->adopt_credit_rules(f);
}
