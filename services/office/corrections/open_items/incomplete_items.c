/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the orders that lack a fact for their plan, and the events that wait for another. */
#include "common/domain/exchange.h"
#include "services/lib/query/query.h"
#include "services/office/corrections/open_items/listed_orders.h"
#include "services/office/corrections/open_items/open_items.h"
#include "services/office/corrections/open_items/unmatched_transfers.h"
#include "services/office/pay/incomplete_orders.h"
#include "services/shared/fold.h"

static void add_incomplete(struct item_search *search, const struct order *order, bool lacks_cost)
{
	struct arena *arena = search->session->memory;
	int32_t day = business_day(&search->snapshot->reference, order->created_ms);

	if (order->created_ms < search->until_ms)
		open_item_add(search, (struct open_item){
					      .kind = lacks_cost ? "missing_cost" : "missing_fact",
					      .key = order->order_id,
					      .subject = order->order_id,
					      .month = period_in_arena(PERIOD_MONTH, day, arena),
					      .message = incomplete_order_message(
						      order->order_id, lacks_cost, arena),
					      .order = order,
				      });
}

static void add_uncosted(void *search, const struct order *order)
{
	add_incomplete(search, order, true);
}

static void add_unrated(void *search, const struct order *order)
{
	add_incomplete(search, order, false);
}

/* Returns the amount in the company's currency, or 0 if no exchange rate applies to it. */
static int64_t waiting_amount(const struct item_search *search, const struct order *order,
                              const struct held *held)
{
	if (!order->has_created_ms)
		return str_eq(held->currency, search->found->currency) ? held->amount_minor : 0;
	if (!str_eq(held->currency, order->currency) ||
	    !order_can_convert(order, held->amount_minor))
		return 0;
	return order_convert(order, held->amount_minor);
}

static void add_held(struct item_search *search, const struct order *order, const struct held *held)
{
	struct arena *arena = search->session->memory;
	int32_t day = business_day(&search->snapshot->reference, held->time_ms);
	struct open_item item = {
		.kind = "waiting",
		.key = arena_printf(arena, "%.*s\n%.*s\n%lld\n%lld", STR_ARG(order->order_id),
		                    STR_ARG(held->type), (long long)held->time_ms,
		                    (long long)held->amount_minor),
		.subject = order->order_id,
		.month = period_in_arena(PERIOD_MONTH, day, arena),
		.message = waiting_event_message(order, held, arena),
		.amount_minor = waiting_amount(search, order, held),
		.order = order,
	};

	if (held->time_ms < search->until_ms)
		open_item_add(search, item);
}

static void add_waiting(void *self, const struct order *order)
{
	struct unmatched_transfers *waiting = self;
	struct item_search *search = waiting->search;

	FOR_EACH (const struct held, held, order->internal.held) {
		if (!waiting_event_is_item(&search->snapshot->reference, waiting->rules, order,
		                           held))
			continue;
		if (!order->has_created_ms && event_is_transfer(held))
			unmatched_transfer_add(
				waiting, order->order_id, held,
				waiting_event_message(order, held, search->session->memory));
		else
			add_held(search, order, held);
	}
}

static struct rc find(struct item_search *search)
{
	struct session *session = search->session;
	struct unmatched_transfers waiting = { search, .rules = cash_rules_of(
							       &search->snapshot->reference) };

	TRY(indexed_orders_each(session, STR("uncosted:orders"), INT32_MAX, add_uncosted, search));
	TRY(indexed_orders_each(session, STR("unrated:orders"), INT32_MAX, add_unrated, search));
	TRY(waiting_orders_each(session, add_waiting, &waiting));
	return unmatched_transfers_report(&waiting);
}

const struct item_provider incomplete_items = { .find = find };
