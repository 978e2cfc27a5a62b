/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/balances.h"

#include "common/domain/balance_id.h"
#include "services/orders/debt.h"

const struct output orders_balances = {
	.topic = "balances",
	.key = "balance_id",
	.type = "balance_change",
	.form = OUTPUT_BLOCK,
	.data = &balance_change_type,
	.since = ORDERS_WATCHED,
};

static bool is_watched(const struct folding *f, enum balance_kind kind, struct str id)
{
	return id.ptr && reference_bound(f->ref, kind, id, f->now_ms) != NO_BOUND;
}

static void send(const struct folding *f, enum balance_kind kind, struct str id,
                 struct balance_change change)
{
	if (change.amount == 0 || !is_watched(f, kind, id))
		return;
	change.balance_id = balance_id_of(effects_arena(f->out), kind, id);
	change.order_id = f->order->order_id;
	effects_entry(f->out, &orders_balances, change.balance_id, &change);
}

static int64_t later(int64_t a_ms, int64_t b_ms)
{
	return a_ms > b_ms ? a_ms : b_ms;
}

/* ---- the partner's account --------------------------------------------------- */

static void change_account(const struct folding *f, const struct order *before, int64_t at_ms)
{
	const struct order *order = f->order;
	struct balance_change change = { .amount = debt_minor(order), .time_ms = at_ms };

	if (str_eq(before->partner_id, order->partner_id))
		change.amount -= debt_minor(before);
	else
		send(f, BALANCE_ACCOUNT, before->partner_id,
		     (struct balance_change){ .amount = -debt_minor(before), .time_ms = at_ms });
	send(f, BALANCE_ACCOUNT, order->partner_id, change);
}

/* ---- stock ------------------------------------------------------------------- */

static const struct order_line_list no_lines;

/* A cancellation gives them back, unless they were delivered. */
static const struct order_line_list *goods_of(const struct order *order)
{
	return order->has_cancelled_ms && !order->has_delivered_ms ? &no_lines : &order->lines;
}

static struct str location_of(const struct order *order)
{
	return order->stock_location_id.ptr ? order->stock_location_id : MAIN_LOCATION;
}

/* Among the first `count` lines. One that costs less than 0 is a discount. */
static int64_t pieces_of(const struct order_line_list *lines, uint32_t count, struct str product_id)
{
	int64_t pieces = 0;

	for (uint32_t i = 0; i < count; i++)
		if (str_eq(lines->items[i].product_id, product_id) &&
		    record_line_cost(&lines->items[i]) >= 0)
			pieces += lines->items[i].quantity;
	return pieces;
}

/* Does the line take goods, and no line before it the same ones? */
static bool is_first_of_product(const struct order_line_list *lines, uint32_t i)
{
	return record_line_cost(&lines->items[i]) >= 0 &&
	       pieces_of(lines, i, lines->items[i].product_id) == 0;
}

/* One change for each product: an amendment shall not seem to give back what it takes again. */
static void exchange(const struct folding *f, const struct order_line_list *given,
                     const struct order_line_list *taken, struct balance_change change)
{
	for (uint32_t i = 0; i < given->count; i++) {
		struct str id = given->items[i].product_id;

		if (!is_first_of_product(given, i))
			continue;
		change.amount =
			pieces_of(given, given->count, id) - pieces_of(taken, taken->count, id);
		send(f, BALANCE_STOCK, id, change);
	}
	for (uint32_t i = 0; i < taken->count; i++) {
		struct str id = taken->items[i].product_id;

		if (!is_first_of_product(taken, i) || pieces_of(given, given->count, id) > 0)
			continue;
		change.amount = -pieces_of(taken, taken->count, id);
		send(f, BALANCE_STOCK, id, change);
	}
}

static void change_stock(const struct folding *f, const struct order *before, int64_t at_ms)
{
	const struct order *order = f->order;
	const struct order_line_list *given = goods_of(before), *taken = goods_of(order);
	struct balance_change there = { .location_id = before->stock_location_id };
	struct balance_change here = { .location_id = order->stock_location_id };

	/* A delivery that arrives behind the cancellation undoes it, for every count between. */
	if (before->has_cancelled_ms && before->has_delivered_ms != order->has_delivered_ms)
		at_ms = later(at_ms, before->cancelled_ms);
	there.time_ms = here.time_ms = at_ms;
	if (!str_eq(location_of(before), location_of(order))) {
		exchange(f, given, &no_lines, there);
		exchange(f, &no_lines, taken, here);
	} else if (!record_same_lines(given, taken)) {
		exchange(f, given, taken, here);
	}
}

void balances_send_change(const struct folding *f, const struct order *before,
                          const struct held *cause)
{
	int64_t at_ms = later(cause->time_ms, f->order->created_ms);

	if (!reference_has_bounds(f->ref))
		return;
	change_stock(f, before, at_ms);
	change_account(f, before, at_ms);
}
