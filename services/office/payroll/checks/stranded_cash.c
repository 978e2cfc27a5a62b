/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/payroll/checks/stranded_cash.h"

#include <inttypes.h>

#include "common/base/message_text.h"
#include "services/office/corrections/open_items/listed_orders.h"
#include "services/office/corrections/open_items/unmatched_transfers.h"
#include "services/office/payroll/close/gate.h"
#include "services/orders/cash/transfer_source.h"
#include "services/orders/model/waiting.h"
#include "services/shared/fold.h"

struct stranded_transfer {
	struct str order_id;
	struct sent_transfer payment;
	struct sent_transfer refund; /* The ID is absent if the payment itself is stranded. */
	int64_t company_minor;       /* The stranded amount in the company's currency. */
	bool outlives_payment;       /* The removal of the payment does not cover the refund. */
	bool is_removed_with_order;  /* The refund matters only if its payment counts elsewhere. */
};

static const struct sent_transfer *own_transfer(const struct stranded_transfer *stranded)
{
	return stranded->refund.id.ptr ? &stranded->refund : &stranded->payment;
}

/* ---- collecting ---- */

struct order_scan {
	struct stranded_cash *cash;
	const struct order *order;
	int64_t since_ms; /* Earlier transfers are ignored. */
};

static struct sent_transfer sent_transfer_of(const struct order *order, struct cash_part part)
{
	if (order->internal.cash)
		part.transfer = cash_find(order->internal.cash, part.payment_id, part.refund_id);
	return (struct sent_transfer){ .id = transfer_own_id(part.payment_id, part.refund_id),
		                       .is_refund = part.refund_id.ptr != NULL,
		                       .source = transfer_source_sender(order, &part),
		                       .amount_minor = part.amount_minor,
		                       .time_ms = part.time_ms };
}

static void add_stranded(const struct order_scan *scan, struct stranded_transfer stranded)
{
	const struct order *order = scan->order;
	struct moved_transfers *transfers = scan->cash->transfers;
	struct arena *arena = transfers->closing->session->memory;
	const struct sent_transfer *own = own_transfer(&stranded);

	if (own->time_ms < scan->since_ms)
		return;
	stranded.order_id = arena_str(arena, order->order_id);
	stranded.payment.id = arena_str(arena, stranded.payment.id);
	moved_transfers_watch(transfers, &stranded.payment);
	if (stranded.refund.id.ptr) {
		stranded.refund.id = arena_str(arena, stranded.refund.id);
		moved_transfers_watch(transfers, &stranded.refund);
		if (!stranded.is_removed_with_order)
			moved_transfers_watch_value(transfers, &stranded.payment);
	}
	if (order->has_created_ms && order_can_convert(order, own->amount_minor))
		stranded.company_minor = order_convert(order, own->amount_minor);
	ARENA_APPEND(arena, *scan->cash, stranded);
}

/* A deleted payment has no amount, but it remembers its earlier versions. */
static struct sent_transfer removed_payment(const struct order *order,
                                            const struct order_transfer *payment)
{
	struct cash_part part = { TRANSFER_PART_OF(payment) };

	FOR_EACH (const struct order_transfer_state, state, payment->states)
		if (payment->deleted && state->amount_minor) {
			part.amount_minor = state->amount_minor;
			part.time_ms = state->time_ms;
		}
	return sent_transfer_of(order, part);
}

/* A void without as_of is a correction, which also covers the refunds' earlier versions. */
static bool outlives_payment(const struct order *order, const struct order_transfer *refund,
                             const struct order_transfer *payment)
{
	/* A void from before logic version 8 has no time. */
	int64_t removed_ms =
		payment->removal ? payment->removal->time_ms : payment->version->as_of_ms;

	if (removed_ms && refund->time_ms > removed_ms)
		return true;
	return !order->has_voided_at_ms && refund->version &&
	       (!payment->removal || refund->version->as_of_ms > payment->removal->time_ms);
}

static void add_orphaned_refunds(const struct order_scan *scan)
{
	const struct order *order = scan->order;

	FOR_EACH (const struct order_transfer, t, order->internal.cash->transfers) {
		const struct order_transfer *payment =
			transfer_lost_payment(order->internal.cash, t);
		struct cash_part refund = { TRANSFER_PART_OF(t), .refund_id = t->refund_id };

		if (payment)
			add_stranded(scan, (struct stranded_transfer){
						   .payment = removed_payment(order, payment),
						   .refund = sent_transfer_of(order, refund),
						   .outlives_payment =
							   outlives_payment(order, t, payment) });
	}
}

/* The cash that an order's own row has stated as a total is deleted with that row. An import's void
 * has the order's time, and covers only imported payments. */
static bool is_orphaned(const struct order *order, const struct order_payment *payment,
                        const struct sent_transfer *sent)
{
	bool is_total = transfer_id_is_level(payment->payment_id) ||
	                transfer_id_is_inferred(payment->payment_id, str_of(NULL, 0));
	bool is_later = payment->time_ms > order->voided_at_ms;

	if (payment->refunded_minor >= payment->amount_minor)
		return false;
	if (record_orphans_payment(order, payment->time_ms))
		return !is_total || is_later;
	return !is_total && is_later && sent->source != SOURCE_UNKNOWN;
}

/* The voids and refunds of a held payment are held too. */
static bool held_payment_stands(const struct order *order, const struct held *payment)
{
	int64_t rest_minor = payment->amount_minor;

	FOR_EACH (const struct held, held, order->internal.held)
		if (step_of(held->type) == STEP_REFUND &&
		    str_eq(held->payment_id, payment->payment_id) &&
		    !order_voids_transfer(order, held))
			rest_minor -= held->amount_minor;
	return rest_minor > 0 && !order_voids_transfer(order, payment);
}

static void add_cash_of_deleted_order(const struct order_scan *scan)
{
	const struct order *order = scan->order;
	struct str currency = snapshot_currency(scan->cash->transfers->closing->snapshot,
	                                        scan->cash->transfers->closing->first_day);

	FOR_EACH (const struct order_payment, p, order->payments) {
		struct stranded_transfer stranded = {
			.payment =
				sent_transfer_of(order, (struct cash_part){ TRANSFER_PART_OF(p) })
		};

		if (is_orphaned(order, p, &stranded.payment))
			add_stranded(scan, stranded);
		FOR_EACH (const struct order_refund, r, order->refunds) {
			if (!str_eq(r->payment_id, p->payment_id))
				continue;
			stranded.is_removed_with_order = true;
			stranded.refund = sent_transfer_of(
				order, (struct cash_part){ TRANSFER_PART_OF(r),
			                                   .refund_id = r->refund_id });
			add_stranded(scan, stranded);
		}
	}
	FOR_EACH (const struct held, held, order->internal.held) {
		struct stranded_transfer stranded = { 0 };

		if (!waiting_payment_is_orphaned(order, held) || !held_payment_stands(order, held))
			continue;
		stranded.payment =
			sent_transfer_of(order, (struct cash_part){ TRANSFER_PART_OF(held) });
		if (str_eq(held->currency, currency))
			stranded.company_minor = held->amount_minor;
		add_stranded(scan, stranded);
	}
}

static void scan_order(struct stranded_cash *cash, const struct order *order, int64_t since_ms)
{
	const struct order_scan scan = { cash, order, since_ms };

	if (order->internal.cash)
		add_orphaned_refunds(&scan);
	if (order->has_voided_at_ms)
		add_cash_of_deleted_order(&scan);
}

void stranded_cash_add_order(struct stranded_cash *cash, const struct order *order)
{
	if (order->internal.cash || order->has_voided_at_ms)
		scan_order(cash, order, closing_start_ms(cash->transfers->closing));
}

/* An earlier close has checked the earlier transfers of an order that has not changed since. */
static void add_unlisted_order(void *self, const struct order *order)
{
	struct stranded_cash *cash = self;
	const struct closing *c = cash->transfers->closing;

	scan_order(cash, order, MAX(c->month_start_ms, closing_start_ms(c)));
}

struct rc stranded_cash_add_unlisted(struct stranded_cash *cash)
{
	struct session *session = cash->transfers->closing->session;

	TRY(indexed_orders_each(session, STR("disputed:orders"), INT64_MAX, add_unlisted_order,
	                        cash));
	return indexed_orders_each(session, STR(WAITING_ORDERS_KEY), INT64_MAX, add_unlisted_order,
	                           cash);
}

/* ---- searching the orders that can have the transfer ---- */

struct successor_search {
	const struct stranded_transfer *stranded;
	struct arena *arena;
	struct str_list unique_holders; /* In these orders, an equal ID is good evidence. */
	struct open_item item;
	struct str payment_order_id; /* If present, this order counts the payment. */
	bool refund_counts;
	bool ignores_id; /* The search compares only the payment's amount and time. */
};

static bool is_same_transfer(const struct successor_search *search, const struct order *order,
                             const struct sent_transfer *sent, int64_t amount_minor,
                             int64_t time_ms)
{
	bool same_amount = sent->amount_minor == amount_minor, same_time = sent->time_ms == time_ms;

	if (str_list_has(&search->unique_holders, order->order_id))
		return same_amount || same_time;
	return same_amount && same_time;
}

/* Within its own order, a payment that is sent again needs another ID. */
static const struct order_payment *find_payment(const struct successor_search *search,
                                                const struct order *order, bool is_own_order)
{
	const struct sent_transfer *sent = &search->stranded->payment;

	FOR_EACH (const struct order_payment, p, order->payments)
		if ((is_own_order || search->ignores_id || str_eq(p->payment_id, sent->id)) &&
		    is_same_transfer(search, order, sent, p->amount_minor, p->time_ms))
			return p;
	return NULL;
}

/* `payment` is the refund's payment in this order, or NULL. */
static bool counts_refund(const struct successor_search *search, const struct order *order,
                          const struct order_payment *payment, bool is_own_order)
{
	const struct sent_transfer *sent = &search->stranded->refund;
	const struct order_cash *cash = order->internal.cash;

	/* A later running total accounts for all earlier refunds. */
	if ((payment || is_own_order) && cash && cash->refunded.as_of_ms >= sent->time_ms)
		return true;
	FOR_EACH (const struct order_refund, r, order->refunds) {
		bool same_id = str_eq(r->refund_id, sent->id);

		if (payment && str_eq(r->payment_id, payment->payment_id)
		            ? same_id || r->amount_minor == sent->amount_minor
		            : same_id && is_same_transfer(search, order, sent, r->amount_minor,
		                                          r->time_ms))
			return true;
	}
	return false;
}

static void search_order(void *self, const struct order *order)
{
	struct successor_search *search = self;
	const struct stranded_transfer *stranded = search->stranded;
	bool is_own_order = str_eq(order->order_id, stranded->order_id);
	const struct order_payment *payment =
		order->has_voided_at_ms ? NULL : find_payment(search, order, is_own_order);

	if (payment)
		search->payment_order_id = arena_str(search->arena, order->order_id);
	if (!stranded->refund.id.ptr)
		return;
	if (payment || is_own_order)
		open_item_add_order(&search->item, order, search->arena);
	if (!order->has_voided_at_ms)
		search->refund_counts |= counts_refund(search, order, payment, is_own_order);
}

/* ---- reporting ---- */

static struct str describe_refund(const struct successor_search *search)
{
	const struct stranded_transfer *s = search->stranded;

	if (search->ignores_id && search->payment_order_id.ptr)
		return message_printf(
			search->arena,
			"Refund %.*s of order %.*s no longer counts, because its payment %.*s was "
			"voided. Order %.*s has a payment with the same amount and time. If that "
			"is the same payment, send the refund again for it. Otherwise, accept "
			"this item.",
			STR_ARG(s->refund.id), STR_ARG(s->order_id), STR_ARG(s->payment.id),
			STR_ARG(search->payment_order_id));
	if (search->payment_order_id.ptr)
		return message_printf(
			search->arena,
			"Refund %.*s of order %.*s no longer counts, although its payment %.*s "
			"now counts in order %.*s. Send the refund again for the payment in that "
			"order. If the refund was a mistake, accept this item.",
			STR_ARG(s->refund.id), STR_ARG(s->order_id), STR_ARG(s->payment.id),
			STR_ARG(search->payment_order_id));
	return message_printf(
		search->arena,
		"Refund %.*s of order %.*s no longer counts, because its payment %.*s was "
		"deleted. Delete the refund by sending payment.voided with its payment_id, its "
		"refund_id and the current time as as_of. If the refund is real, also send it for "
		"the right payment.",
		STR_ARG(s->refund.id), STR_ARG(s->order_id), STR_ARG(s->payment.id));
}

static void add_item(struct closing *c, const struct successor_search *search)
{
	const struct stranded_transfer *s = search->stranded;
	const struct sent_transfer *own = own_transfer(s);
	struct arena *arena = search->arena;
	struct open_item item = search->item;
	int32_t day = business_day(&c->snapshot->reference, own->time_ms);

	/* An accepted item reopens if the amount changes, or if the payment starts to count. */
	item.key = arena_printf(arena, "%.*s\n%.*s\n%.*s\n%" PRId64 "\n%.*s", STR_ARG(s->order_id),
	                        STR_ARG(s->payment.id), STR_ARG(own->id), own->amount_minor,
	                        STR_ARG(search->payment_order_id));
	item.subject = s->order_id;
	item.month = period_in_arena(PERIOD_MONTH, day, arena);
	item.amount_minor = s->company_minor;
	item.last_activity_ms = MAX(item.last_activity_ms, own->time_ms);
	if (own->is_refund) {
		item.message = describe_refund(search);
		closing_add_item(c, CLOSE_REFUND_ORPHANED, item);
		return;
	}
	/* The money can belong to any order, so the item has no payees whom a hold could cover. */
	LIST_APPEND(arena, item.order_ids, s->order_id);
	item.only_informs = !cash_rules_of(&c->snapshot->reference).counts_cash;
	item.message = message_printf(
		arena,
		"Payment %.*s counts nowhere, because its order %.*s was deleted. If the payment "
		"belongs to another order, send it for that order, and send payment.voided for the "
		"old copy. If it was a mistake, only void it. Otherwise, restore the order.",
		STR_ARG(s->payment.id), STR_ARG(s->order_id));
	closing_add_item(c, CLOSE_PAYMENT_ORPHANED, item);
}

static bool needs_decision(const struct successor_search *search)
{
	if (!search->stranded->refund.id.ptr)
		return !search->payment_order_id.ptr;
	return !search->refund_counts &&
	       (search->payment_order_id.ptr || search->stranded->outlives_payment);
}

/* A voided payment can have moved to another order under a new ID. */
static struct rc search_equal_payment(const struct stranded_cash *cash,
                                      struct successor_search *search)
{
	const struct stranded_transfer *s = search->stranded;
	struct str order_id = moved_transfers_find_equal(cash->transfers, &s->payment);

	if (!order_id.ptr || !s->refund.id.ptr || s->is_removed_with_order ||
	    search->payment_order_id.ptr)
		return OK;
	search->ignores_id = true;
	return listed_orders_each(cash->transfers->closing->session,
	                          (struct str_list){ .items = &order_id, .count = 1 }, search_order,
	                          search);
}

struct rc stranded_cash_report(const struct stranded_cash *cash)
{
	struct closing *c = cash->transfers->closing;
	struct arena *arena = c->session->memory;

	FOR_EACH (const struct stranded_transfer, stranded, *cash) {
		struct successor_search search = { .stranded = stranded, .arena = arena };
		struct transfer_holders holders = { 0 };

		LIST_APPEND(arena, holders.order_ids, stranded->order_id);
		moved_transfers_add_holders(cash->transfers, &stranded->payment, &holders);
		if (stranded->refund.id.ptr)
			moved_transfers_add_holders(cash->transfers, &stranded->refund, &holders);
		if (holders.order_ids.count == 1 && stranded->is_removed_with_order)
			continue;
		search.unique_holders = holders.with_unique_id;
		SORT(holders.order_ids, id_map_by_id);
		TRY(listed_orders_each(c->session, holders.order_ids, search_order, &search));
		TRY(search_equal_payment(cash, &search));
		if (needs_decision(&search))
			add_item(c, &search);
	}
	return OK;
}
