/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/open_items/listed_orders.h"

#include "common/base/message_text.h"
#include "services/lib/query/query.h"
#include "services/lib/stored_orders/held_dependency.h"
#include "services/lib/stored_orders/order_reader.h"
#include "services/office/corrections/open_items/unmatched_transfers.h"
#include "services/office/pay/used_fields.h"
#include "services/workers.h"
#include "services/orders/model/record.h"

#define ORDERS_PER_READ 200

static struct rc visit(struct session *session, struct str_list ids, bool must_exist,
                       listed_order_fn *each, void *self)
{
	SCOPED_ARENA(scratch, 65536);
	struct fleet consumer_group;

	if (ids.count)
		TRY(session_fleet(session, &orders_worker, &consumer_group));
	for (uint32_t first = 0; first < ids.count; first += ORDERS_PER_READ) {
		unsigned count = MIN(ids.count - first, ORDERS_PER_READ);
		struct str documents[ORDERS_PER_READ];
		struct order order;

		arena_clear(&scratch);
		TRY(orders_read(session, &consumer_group, ids.items + first, count, NULL, &scratch,
		                documents));
		for (unsigned i = 0; i < count; i++) {
			if (!documents[i].ptr && !must_exist)
				continue;
			if (!documents[i].ptr ||
			    !data_decode(&order_type, documents[i], &order, &scratch))
				return rc_fail(RC_DATA,
				               "order %.*s is unreadable: run tallyctl verify",
				               STR_ARG(ids.items[first + i]));
			each(self, &order);
		}
	}
	return OK;
}

struct rc listed_orders_each(struct session *session, struct str_list ids, listed_order_fn *each,
                             void *self)
{
	return visit(session, ids, false, each, self);
}

struct rc indexed_orders_each(struct session *session, struct str set, int64_t last_day,
                              listed_order_fn *each, void *self)
{
	struct query q = session_query(session);
	/* A cluster keeps one set for each shard, and those can be merged only by rank. */
	const struct str range[] = { STR("0"), STR("-1"), STR("WITHSCORES") };
	const struct redis_answer *members = query_command(&q, "ZRANGE", set, range, 3);
	struct str_list ids = { 0 };

	TRY(query_run(&q));
	for (unsigned i = 0; i + 1 < members->count; i += 2) {
		int64_t day = integer_or(members->items[i + 1].text, 0);

		if (day >= 0 && day <= last_day)
			LIST_APPEND(q.arena, ids, members->items[i].text);
	}
	return visit(session, ids, true, each, self);
}

struct rc timers_list(struct session *session, const struct worker *worker, struct str prefix,
                      struct str_list *ids)
{
	struct fleet consumer_group;

	TRY(session_fleet(session, worker, &consumer_group));
	for (int32_t p = 0; p < consumer_group.partitions; p++) {
		struct key_spec key = KEY(KEY_DUE, str_from_c(worker->topic),
		                          arena_printf(session->memory, "%d", p));
		struct redis_value timers;

		TRY(redis_admin_value(session->redis, key_name(key, session->memory),
		                      session->memory, &timers));
		for (unsigned i = 0; i < timers.count; i += 2)
			if (str_starts(timers.items[i], prefix))
				LIST_APPEND(session->memory, *ids,
				            str_from(timers.items[i], prefix.len));
	}
	return OK;
}

/* An order has a timer for as long as it has waiting events. */
struct rc waiting_orders_each(struct session *session, listed_order_fn *each, void *self)
{
	struct str_list ids = { 0 };

	TRY(timers_list(session, &orders_worker, STR("order/"), &ids));
	return visit(session, ids, false, each, self);
}

/* A contract or transfer with a mistyped order ID leaves the intended order wrongly paid. */
bool waiting_event_is_item(const struct reference *ref, struct cash_rules rules,
                           const struct order *order, const struct held *held)
{
	SCOPED_ARENA(scratch, 4096);

	if (record_is_deleted(order))
		return false;
	if (order->has_created_ms)
		return true;
	if (event_is_transfer(held))
		return transfer_can_affect_pay(rules, held) && !order_voids_transfer(order, held);
	return str_eq_c(held->type, contract_signed_type.name) && !held->deleted &&
	       contracts_can_affect_pay(ref, &scratch);
}

struct str waiting_event_message(const struct order *order, const struct held *held,
                                 struct arena *arena)
{
	struct str dependency =
		order->has_created_ms ? held_dependency(order, held, arena) : STR("order.created");

	return message_printf(arena, "%.*s of %.*s waits for %.*s", STR_ARG(held->type),
	                      STR_ARG(order->order_id), STR_ARG(dependency));
}
