/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/open_items/copied_orders.h"

#include "common/base/message_text.h"
#include "services/lib/replay/id_set.h"
#include "services/lib/text/json_text.h"
#include "services/office/corrections/open_items/listed_orders.h"
#include "services/orders/model/record.h"
#include "services/shared/transfer_id.h"

/* The two orders, and their versions of the contract that they share. */
struct order_pair {
	const struct order *orders[2];
	const struct order_milestone_version *contracts[2];
};

struct kept_order {
	struct str order_id;
	struct order order;
};

static void keep_order(void *self, const struct order *order)
{
	struct id_map *orders = self;
	struct kept_order *kept;

	if (order->has_voided_at_ms || !order->internal.milestone_versions.count)
		return;
	kept = id_map_intern(orders, order->order_id);
	record_copy(&order_type, order, &kept->order, orders->arena);
}

static bool find_shared_contract(struct order_pair *pair)
{
	FOR_EACH (const struct order_milestone_version, a,
	          pair->orders[0]->internal.milestone_versions)
		FOR_EACH (const struct order_milestone_version, b,
		          pair->orders[1]->internal.milestone_versions)
			if (a->step == STEP_CONTRACT && b->step == STEP_CONTRACT &&
			    str_eq(a->milestone_id, b->milestone_id)) {
				pair->contracts[0] = a;
				pair->contracts[1] = b;
				return true;
			}
	return false;
}

/* An ID alone can be a number within its order. */
static const struct order_payment *shared_payment(const struct order_pair *pair)
{
	FOR_EACH (const struct order_payment, a, pair->orders[0]->payments) {
		const struct order_payment *b = record_payment(pair->orders[1], a->payment_id);

		if (b && a->amount_minor == b->amount_minor &&
		    (a->time_ms == b->time_ms || !transfer_id_is_level(a->payment_id)))
			return a;
	}
	return NULL;
}

static int64_t order_as_of_ms(const struct order *order)
{
	return order->internal.version ? order->internal.version->latest.as_of_ms : 0;
}

/* Returns a negative number if the first order is the former copy, and 0 if that is unknown. */
static int compare_ages(const struct order_pair *pair)
{
	const struct order_milestone_version *a = pair->contracts[0], *b = pair->contracts[1];

	ORDER_ASCENDING(a->has_time_ms, b->has_time_ms);
	if (a->has_time_ms)
		ORDER_ASCENDING(a->latest.as_of_ms, b->latest.as_of_ms);
	return COMPARE_NUMBERS(order_as_of_ms(pair->orders[0]), order_as_of_ms(pair->orders[1]));
}

static struct str deletion_of(const struct order *order, struct arena *arena)
{
	struct buf text = { .arena = arena };
	struct json j = { .out = &text };

	json_open(&j, '{');
	json_put_str(&j, "order_id", order->order_id);
	json_close(&j, '}');
	return buf_str(&text);
}

static struct copied_orders describe(const struct order_pair *pair, struct str payment_id,
                                     struct arena *arena)
{
	struct copied_orders copies = { .contract_counts_twice = pair->contracts[0]->listed &&
		                                                 pair->contracts[1]->listed };
	int age_order = compare_ages(pair);

	if (age_order)
		LIST_APPEND(arena, copies.deletions,
		            deletion_of(pair->orders[age_order > 0], arena));
	copies.message = message_printf(
		arena,
		"Orders %.*s and %.*s share contract %.*s and payment %.*s, so one order seems to "
		"count twice. Delete the former order by sending order.voided with the current "
		"time as as_of. The details identify that order if it is older. If both orders "
		"are real, delete the contract and the payment from the wrong order instead.",
		STR_ARG(pair->orders[0]->order_id), STR_ARG(pair->orders[1]->order_id),
		STR_ARG(pair->contracts[0]->milestone_id), STR_ARG(payment_id));
	return copies;
}

struct rc copied_orders_find(struct session *session, struct str_list order_ids,
                             struct copied_orders *out)
{
	SCOPED_ARENA(scratch, 8192);
	struct id_map found = ID_MAP(struct kept_order, &scratch);
	const struct kept_order *kept;

	*out = (struct copied_orders){ 0 };
	TRY(listed_orders_each(session, order_ids, keep_order, &found));
	kept = id_map_sort(&found, id_map_by_id);
	for (unsigned i = 0; i < found.count; i++)
		for (unsigned n = i + 1; n < found.count; n++) {
			struct order_pair pair = { .orders = { &kept[i].order, &kept[n].order } };
			const struct order_payment *payment = shared_payment(&pair);

			if (payment && find_shared_contract(&pair)) {
				*out = describe(&pair, payment->payment_id, session->memory);
				return OK;
			}
		}
	return OK;
}
