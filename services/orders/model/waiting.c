/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/model/waiting.h"

#include "services/orders/model/rules.h"

bool ids_have_room(const struct folding *f, enum step step)
{
	return f->order->internal.ids.count / 2 < f->rules->steps[step].max_events;
}

static void set_due(struct order *order, const struct held_list *expiring)
{
	int64_t due_ms = held_due_ms(expiring);

	order->internal.has_due_ms = due_ms != 0;
	order->internal.due_ms = due_ms;
}

void waiting_set_due(struct order *order)
{
	set_due(order, &order->internal.held);
}

bool waiting_has_capacity(const struct folding *f, const struct held *fact,
                          const struct event *event)
{
	const struct held_list *held = &f->order->internal.held;
	size_t bytes = event->raw.len;

	if (!fact->data.ptr)
		return true;
	for (uint32_t i = 0; i < held->count; i++)
		if (held->items[i].identity != fact->identity)
			bytes += held->items[i].raw.len;
	return bytes <= LIMIT_MESSAGE_BYTES && fact->data.len <= LIMIT_MESSAGE_BYTES;
}

bool waiting_payment_is_orphaned(const struct order *order, const struct held *fact)
{
	return step_of(fact->type) == STEP_PAYMENT && record_orphans_payment(order, fact->time_ms);
}

/* A deleted order stays in the index while it holds a payment that needs a decision. */
void waiting_update(const struct folding *f)
{
	static const struct held_list none;
	struct order *order = f->order;
	const struct held_list *expiring =
		f->rules->holds_indefinitely(order) ? &none : &order->internal.held;
	const struct held_list *indexed = expiring;

	for (uint32_t i = 0; indexed == &none && i < order->internal.held.count; i++)
		if (waiting_payment_is_orphaned(order, &order->internal.held.items[i]))
			indexed = &order->internal.held;
	set_due(order, expiring);
	held_index(f->out, STR(WAITING_ORDERS_KEY), order->order_id, indexed);
}

void waiting_follow_deletion(const struct folding *f, bool held_indefinitely)
{
	if (f->order->internal.held.count &&
	    (held_indefinitely || f->rules->holds_indefinitely(f->order)))
		waiting_update(f);
}

void waiting_add(const struct folding *f, const struct held *fact, const struct event *event)
{
	held_add(f->view, &f->order->internal.held, fact, event, fact->data.ptr != NULL);
	waiting_update(f);
}

/* CONTRACT "Orders in": by event time, then payment before refund, then id. */
static bool comes_before(const struct held *a, const struct held *b)
{
	enum step step_a = step_of(a->type), step_b = step_of(b->type);

	if (a->time_ms != b->time_ms)
		return a->time_ms < b->time_ms;
	if (step_a != step_b)
		return step_a < step_b;
	return str_cmp(a->id, b->id) < 0;
}

uint32_t waiting_first_ready(const struct folding *f, waiting_ready *ready)
{
	const struct held_list *held = &f->order->internal.held;
	uint32_t first = held->count;

	for (uint32_t i = 0; i < held->count; i++) {
		if (!ready(f, &held->items[i]))
			continue;
		if (first == held->count || comes_before(&held->items[i], &held->items[first]))
			first = i;
	}
	return first;
}

struct held waiting_take(const struct folding *f, uint32_t index)
{
	struct held taken = held_take(&f->order->internal.held, index);

	waiting_update(f);
	return taken;
}

struct version_stamp stamp_of_fact(const struct held *fact)
{
	return (struct version_stamp){ .as_of_ms = fact->as_of_ms,
		                       .identity = (uint64_t)fact->identity,
		                       .is_exact = fact->has_as_of_us,
		                       .as_of_us = fact->as_of_us,
		                       .content = (uint64_t)fact->content,
		                       .format = (uint32_t)fact->format };
}

void waiting_drop_versions(const struct folding *f, const struct held *version)
{
	const struct held_list *list = &f->order->internal.held;

	for (uint32_t i = list->count; i-- > 0;) {
		const struct held *held = &list->items[i];

		if (held->has_as_of_ms && str_eq(held->payment_id, version->payment_id) &&
		    str_eq(held->refund_id, version->refund_id) &&
		    str_eq(held->milestone_id, version->milestone_id) &&
		    (!held->milestone_id.ptr || str_eq(held->type, version->type)))
			effects_report_ignored(f->out, waiting_take(f, i).offset,
			                       "a newer version applies");
	}
}

bool waiting_needs_currency(const struct order *order, const struct held *fact)
{
	return order->internal.version && order->has_created_ms && record_lacks_cash(order) &&
	       fact->currency.ptr && !str_eq(fact->currency, order->currency);
}

const char *path_of_missing(const struct order *order)
{
	return order->has_created_ms ? "/data/payment_id" : "/data/order_id";
}

struct verdict waiting_cause(const struct order *order, const struct held *fact)
{
	if (waiting_needs_currency(order, fact))
		return REJECT(REASON_CURRENCY_MISMATCH, "/data/currency");
	return waiting_cause_of_transfer(order, fact);
}

struct verdict waiting_cause_of_transfer(const struct order *order, const struct held *fact)
{
	if (step_of(fact->type) == STEP_REFUND && record_payment(order, fact->payment_id))
		return REJECT(REASON_OVER_REFUND, "/data/amount");
	return REJECT(REASON_ORDER_MISSING, path_of_missing(order));
}

void waiting_refuse(const struct folding *f, const struct held *fact, enum reason reason,
                    const char *path)
{
	if (fact->has_as_of_ms)
		f->rules->select_step(f, step_of(fact->type), fact)->forget_version(f, fact);
	else
		ids_remove(&f->order->internal.ids, fact->identity);
	held_refuse(f->out, f->order->order_id, fact, reason, path);
}
