/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/model/record.h"

#include "common/base/array.h"
#include "common/base/must.h"
#include "common/runtime/held.h"
#include "services/shared/area.h"
#include "services/shared/fold.h"

static const struct str types[] = {
	[STEP_SUBSCRIPTION] = STR_INIT("subscription.made"),
	[STEP_CONTRACT] = STR_INIT("contract.signed"),
	[STEP_MORTGAGE] = STR_INIT("mortgage.granted"),
	[STEP_PAYMENT] = STR_INIT("payment.collected"),
	[STEP_CREDIT] = STR_INIT("order.credited"),
	[STEP_REFUND] = STR_INIT("payment.refunded"),
	[STEP_DELIVERY] = STR_INIT("order.delivered"),
	[STEP_FOLLOW_UP] = STR_INIT("order.followed_up"),
	[STEP_CANCELLATION] = STR_INIT("order.cancelled"),
	[STEP_REOPENING] = STR_INIT("order.reopened"),
	[STEP_AMENDMENT] = STR_INIT("order.amended"),
	[STEP_REDATING] = STR_INIT("order.redated"),
	[STEP_ORDER_VOID] = STR_INIT("order.voided"),
	[STEP_VOID] = STR_INIT("payment.voided"),
};

enum step step_of(struct str type)
{
	enum step step = STEP_SUBSCRIPTION;

	while (!str_eq(types[step], type))
		must(++step <= STEP_VOID);
	return step;
}

bool type_is_milestone(struct str type)
{
	return str_eq(type, types[STEP_SUBSCRIPTION]) || str_eq(type, types[STEP_CONTRACT]) ||
	       str_eq(type, types[STEP_MORTGAGE]) || str_eq(type, types[STEP_DELIVERY]);
}

struct order_payment *record_payment(const struct order *order, struct str payment_id)
{
	return FIND_BY(order->payments, payment_id, payment_id);
}

struct order_credit *record_credit(const struct order *order, struct str credit_id)
{
	return FIND_BY(order->credits, credit_id, credit_id);
}

bool record_sale_stands(const struct order *order)
{
	return !order->has_cancelled_ms && !order->has_voided_at_ms && !order->fully_returned;
}

bool record_is_deleted(const struct order *order)
{
	return order->internal.version && order->has_voided_at_ms;
}

static bool is_deleted_by_version(const struct order *order)
{
	const struct order_version *version = order->internal.version;
	const struct order_amendment *correction =
		FIND_BY(order->internal.amendments, field, STR("voided"));

	return version && version->latest.as_of_ms == order->voided_at_ms &&
	       order->voided_at_ms != order->created_ms &&
	       !(correction && correction->time_ms == order->voided_at_ms);
}

/* An import gives its void the earliest possible time, which is not the time of the deletion. */
bool record_orphans_payment(const struct order *order, int64_t time_ms)
{
	bool is_dated = order->voided_at_ms > MAX(order->created_ms, order->reopened_ms + 1);

	return order->has_voided_at_ms &&
	       (is_deleted_by_version(order) || (is_dated && time_ms > order->voided_at_ms));
}

bool record_lacks_cash(const struct order *order)
{
	return order->payments.count == 0;
}

bool record_was_moved(const struct order *before, const struct order *after)
{
	return before->has_created_ms && (before->created_ms != after->created_ms ||
	                                  before->has_voided_at_ms != after->has_voided_at_ms);
}

bool record_money_is_last(const struct order *order, int64_t time_ms)
{
	const struct order_payment_list *payments = &order->payments;
	const struct order_refund_list *refunds = &order->refunds;

	return (payments->count == 0 || payments->items[payments->count - 1].time_ms < time_ms) &&
	       (refunds->count == 0 || refunds->items[refunds->count - 1].time_ms < time_ms);
}

/* ---- milestones -------------------------------------------------------------- */

struct milestone record_milestone(struct order *order, enum step step)
{
	must(step <= STEP_MORTGAGE);
	if (step == STEP_SUBSCRIPTION)
		return (struct milestone){ types[step], &order->has_subscribed_ms,
			                   &order->has_subscribed_amount_minor,
			                   &order->subscribed_ms, &order->subscribed_amount_minor };
	if (step == STEP_CONTRACT)
		return (struct milestone){ types[step], &order->has_signed_ms,
			                   &order->has_signed_amount_minor, &order->signed_ms,
			                   &order->signed_amount_minor };
	return (struct milestone){ types[step], &order->has_mortgaged_ms,
		                   &order->has_mortgaged_amount_minor, &order->mortgaged_ms,
		                   &order->mortgaged_amount_minor };
}

bool record_milestone_is_last(struct order *order, enum step step, int64_t time_ms)
{
	const struct milestone milestone = record_milestone(order, step);

	return !*milestone.has_at_ms || time_ms > *milestone.at_ms;
}

int64_t record_first_ms(struct order *order, enum step step)
{
	for (uint32_t i = 0; i < order->milestones.count; i++)
		if (str_eq(order->milestones.items[i].type, types[step]))
			return order->milestones.items[i].time_ms;
	return *record_milestone(order, step).at_ms;
}

bool milestones_have_versions(const struct order *order, enum step step)
{
	FOR_EACH (const struct order_milestone_version, stored, order->internal.milestone_versions)
		if (stored->step == step && stored->applied)
			return true;
	return false;
}

/* ---- splits ------------------------------------------------------------------ */

void record_keep_splits(const struct folding *f, struct order_split_list *to,
                        const struct order_split *frozen, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		struct order_split *split = VIEW_PUSH(f->view, 0, to);

		*split = frozen[i];
		view_keep_texts(f->view, 0, &order_split_type, split);
	}
}

const struct order_split *record_split(const struct order_split_list *list, struct str payee_id)
{
	return FIND_BY(*list, payee_id, payee_id);
}

bool record_same_seats(const struct order_split *a, const struct order_split *b)
{
	return str_eq(a->payee_id, b->payee_id) && str_eq(a->team_id, b->team_id) &&
	       str_eq(a->city_id, b->city_id) && str_eq(a->region_id, b->region_id);
}

void record_keep_area(const struct folding *f, bool anew)
{
	struct order *order = f->order;

	if (anew || !str_eq(order->area_id, area_own_id(order->area)))
		order->area = area_keep(f->view, order->area,
		                        area_at(f->ref, order->area_id, order->created_ms));
}

bool record_same_scopes(const struct order *a, const struct order *b)
{
	return str_eq(a->channel_id, b->channel_id) && str_eq(a->partner_id, b->partner_id) &&
	       str_eq(a->project_id, b->project_id) && str_eq(a->campaign_id, b->campaign_id) &&
	       str_eq(a->segment_id, b->segment_id) && str_eq(a->coupon_id, b->coupon_id) &&
	       area_equals(record_area(a), record_area(b));
}

/* ---- lines ------------------------------------------------------------------- */

bool record_same_lines(const struct order_line_list *a, const struct order_line_list *b)
{
	if (a->count != b->count)
		return false;
	for (uint32_t i = 0; i < a->count; i++) {
		const struct order_line *x = &a->items[i], *y = &b->items[i];

		if (!str_eq(x->product_id, y->product_id) ||
		    line_quantity_milli(x) != line_quantity_milli(y) ||
		    line_amount(x) != line_amount(y))
			return false;
	}
	return true;
}

/* ---- events ------------------------------------------------------------------ */

const void *record_event_data(const struct folding *f, const struct held *fact,
                              const struct record_type *type)
{
	return f->data ? f->data : held_event(fact, type, f->topic, f->out).data;
}

bool record_event_is_later(const struct held *fact, int64_t time_ms, struct str id)
{
	return fact->time_ms != time_ms ? fact->time_ms > time_ms : str_cmp(fact->id, id) > 0;
}

struct str record_place(const struct folding *f, const struct held *fact)
{
	char partition[20], offset[20];
	struct str parts[] = {
		f->topic,
		STR("/"),
		str_of(partition, i64_to_text(fact->partition, partition)),
		STR("/"),
		str_of(offset, i64_to_text(fact->offset, offset)),
	};

	return arena_join(effects_arena(f->out), parts, ARRAY_LENGTH(parts));
}
