/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/outputs/customers.h"

#include "common/reference/published_ids.h"
#include "services/orders/model/rules.h"
#include "services/shared/fold.h"

/* Neither waits for a logic version of tally-leads: an installation may do without that worker. */
const struct output orders_purchases = {
	.topic = "leads",
	.key = "customer_key",
	.type = "purchase",
	.form = OUTPUT_BLOCK,
	.data = &purchase_type,
	.since = ORDERS_WATCHED,
};

const struct output orders_sales = {
	.topic = "leads",
	.key = "customer_key",
	.type = "sale",
	.form = OUTPUT_BLOCK,
	.data = &sale_type,
	.since = ORDERS_WATCHED,
};

/* ---- purchases --------------------------------------------------------------- */

/* An order is a purchase if it still stands and some of its money was kept. */
static bool is_purchase(const struct order *order)
{
	return order->customer_key.ptr && record_sale_stands(order) &&
	       order->collected_minor > order->refunded_minor;
}

bool customers_miss(const struct order *order)
{
	return is_purchase(order) && !order->internal.purchase;
}

void customers_settle(const struct folding *f)
{
	struct order_internal *internal = &f->order->internal;

	internal->has_purchase = internal->purchase =
		is_purchase(f->order) && (internal->purchase || reference_counts_customers(f->ref));
}

static struct buyer_purchase purchase_of(const struct folding *f, const struct order *order)
{
	const struct order_split_list *splits = &order->splits;
	struct buyer_purchase purchase = {
		.order_id = order->order_id,
		.time_ms = order->created_ms,
		.day = business_day(f->ref, order->created_ms),
		.channel_id = order->channel_id,
		.partner_id = order->partner_id,
		.project_id = order->project_id,
		.campaign_id = order->campaign_id,
		.segment_id = order->segment_id,
		.coupon_id = order->coupon_id,
		.area = record_area(order),
		.payees.count = splits->count,
	};

	if (splits->count)
		purchase.payees.items = arena_alloc(effects_arena(f->out),
		                                    splits->count * sizeof(struct buyer_payee));
	for (uint32_t i = 0; i < splits->count; i++) {
		const struct order_split *split = &splits->items[i];

		purchase.payees.items[i] = (struct buyer_payee){ split->payee_id, split->team_id,
			                                         split->city_id, split->region_id };
	}
	return purchase;
}

static bool count_alike(const struct order *a, const struct order *b)
{
	if (a->created_ms != b->created_ms || !record_same_scopes(a, b) ||
	    a->splits.count != b->splits.count)
		return false;
	for (uint32_t i = 0; i < a->splits.count; i++)
		if (!record_same_seats(&a->splits.items[i], &b->splits.items[i]))
			return false;
	return true;
}

/* Either order can be NULL. Both belong to the same customer. */
static void send_purchase(const struct folding *f, const struct order *was, const struct order *now,
                          const struct held *cause)
{
	struct purchase change = { .has_was = was != NULL, .has_now = now != NULL };

	if (!was && !now)
		return;
	change.customer_key = (now ? now : was)->customer_key;
	change.cause = record_place(f, cause);
	if (was)
		change.was = purchase_of(f, was);
	if (now)
		change.now = purchase_of(f, now);
	effects_entry(f->out, &orders_purchases, change.customer_key, &change);
}

static void change_purchase(const struct folding *f, const struct order *before,
                            const struct held *cause)
{
	const struct order *was = before->internal.purchase ? before : NULL;
	const struct order *now = f->order->internal.purchase ? f->order : NULL;

	if (!was || !now || !str_eq(was->customer_key, now->customer_key)) {
		send_purchase(f, was, NULL, cause);
		send_purchase(f, NULL, now, cause);
	} else if (!count_alike(was, now)) {
		send_purchase(f, was, now, cause);
	}
}

/* ---- claims ------------------------------------------------------------------ */

static bool has_protection_record(const struct folding *f)
{
	struct str category;

	for (unsigned i = 0; reference_id_at(f->ref, &protection_defined_type, i, &category); i++)
		if (reference_protection(f->ref, category, f->now_ms))
			return true;
	return false;
}

/* This worker cannot see registrations. Most companies have none, so a direct order is reported
 * only if the reference data shows a use for the check. */
bool customers_check_registrations(const struct folding *f)
{
	return f->order->partner_id.len || reference_counts_customers(f->ref) ||
	       has_protection_record(f);
}

static bool same_sale(const struct order *a, const struct order *b)
{
	return str_eq(a->customer_key, b->customer_key) && str_eq(a->partner_id, b->partner_id) &&
	       str_eq(a->lead_id, b->lead_id);
}

static void send_sale(const struct folding *f, const struct held *cause)
{
	const struct order *order = f->order;
	struct sale sale = { .customer_key = order->customer_key,
		             .order_id = order->order_id,
		             .partner_id = order->partner_id,
		             .lead_id = order->lead_id,
		             .cause = record_place(f, cause) };

	effects_entry(f->out, &orders_sales, sale.customer_key, &sale);
}

void customers_send_change(const struct folding *f, const struct order *before,
                           const struct held *cause)
{
	change_purchase(f, before, cause);
	if (f->order->customer_key.ptr && !same_sale(before, f->order) &&
	    f->rules->checks_registrations(f))
		send_sale(f, cause);
}
