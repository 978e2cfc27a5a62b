/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the open items that tally-orders has recorded: disputed corrections, conflicting versions,
 * and assumptions about cash. It reads only the orders in the worker's two sorted sets.
 */
#include <inttypes.h>

#include "common/base/limits.h"
#include "common/base/message_text.h"
#include "common/base/timestamp.h"
#include "services/office/corrections/open_items/listed_orders.h"
#include "services/office/corrections/open_items/open_items.h"
#include "services/orders/cash/cash.h"
#include "services/orders/model/ties.h"
#include "services/shared/fold.h"

static const char *total_name(const struct order_doubt *doubt)
{
	return doubt->refund_id.ptr ? "refunded" : "paid";
}

/* Voiding a transfer would also deduct it from a sender's later totals, so a sender of totals must
 * restate the total instead. So must a sender of versions, whose next version would undo a void. */
static struct str correction_of_overlap(const struct order *order, const struct order_doubt *doubt,
                                        struct arena *arena)
{
	const struct order_cash *cash = order->internal.cash;
	const struct order_running_total *total =
		doubt->refund_id.ptr ? &cash->refunded : &cash->paid;
	const struct order_version *version = order->internal.version;
	const struct order_transfer *transfer =
		cash_find(cash, doubt->payment_id, doubt->refund_id);

	if ((total->as_of_ms && version) || (transfer && transfer->version)) {
		int64_t after_ms = MAX(doubt->time_ms, version ? version->latest.as_of_ms : 0);

		return message_printf(
			arena,
			"Send a version of the order with its true %s total and an as_of after %s.",
			total_name(doubt), TIMESTAMP_TEXT(after_ms));
	}
	if (doubt->refund_id.ptr)
		return message_printf(
			arena,
			"If so, send payment.voided with payment_id %.*s and refund_id "
			"%.*s from the source that reported the refund.",
			STR_ARG(doubt->payment_id), STR_ARG(doubt->refund_id));
	return message_printf(
		arena,
		"If so, send payment.voided with payment_id %.*s from the source that "
		"reported the payment.",
		STR_ARG(doubt->payment_id));
}

static struct str describe_overlap(const struct order *order, const struct order_doubt *doubt,
                                   struct arena *arena)
{
	struct str id = transfer_own_id(doubt->payment_id, doubt->refund_id);
	struct str correction = correction_of_overlap(order, doubt, arena);

	return message_printf(arena,
	                      "Payment or refund %.*s of order %.*s was added to a total that may "
	                      "already include it. %.*s",
	                      STR_ARG(id), STR_ARG(order->order_id), STR_ARG(correction));
}

/* Returns an absent string unless the doubt is about contradictory reports. */
static struct str describe_conflict(const struct order *order, const struct order_doubt *doubt,
                                    struct str id, struct arena *arena)
{
	if (str_eq(doubt->kind, DOUBT_REPEATED))
		return message_printf(
			arena,
			"Refund %.*s of order %.*s counts beside a refund of the same amount "
			"within seven days. If one is a copy, send payment.voided with its "
			"refund_id and payment_id.",
			STR_ARG(id), STR_ARG(order->order_id));
	if (str_eq(doubt->kind, DOUBT_DUPLICATED))
		return message_printf(
			arena,
			"Payment %.*s of order %.*s counts beside a payment of the same amount "
			"within seven days. If one is a copy, send payment.voided with its "
			"payment_id.",
			STR_ARG(id), STR_ARG(order->order_id));
	if (str_eq(doubt->kind, DOUBT_CHARGEBACK))
		return message_printf(
			arena,
			"Refund %.*s of order %.*s only reduces an earlier chargeback. If the "
			"money was paid again, void the refund and send it for the new payment.",
			STR_ARG(id), STR_ARG(order->order_id));
	if (str_eq(doubt->kind, DOUBT_TIED))
		return message_printf(
			arena,
			"The %s total of order %.*s fell between two versions with the "
			"same as_of. Send the true total with a later as_of.",
			total_name(doubt), STR_ARG(order->order_id));
	if (str_eq(doubt->kind, DOUBT_OVERRIDDEN))
		return message_printf(arena,
		                      "The imported %s total of order %.*s counts, although the "
		                      "latest version of the same day states less. Send the true "
		                      "total with an as_of on a later day.",
		                      total_name(doubt), STR_ARG(order->order_id));
	return str_of(NULL, 0);
}

static struct str describe(const struct order *order, const struct order_doubt *doubt,
                           struct arena *arena)
{
	struct str id = transfer_own_id(doubt->payment_id, doubt->refund_id);
	struct str conflict = describe_conflict(order, doubt, id, arena);

	if (conflict.ptr)
		return conflict;
	if (str_eq(doubt->kind, DOUBT_REPLACED))
		return message_printf(arena,
		                      "Payment or refund %.*s of order %.*s replaced imported "
		                      "money that may be another transfer.",
		                      STR_ARG(id), STR_ARG(order->order_id));
	if (str_eq(doubt->kind, DOUBT_CHANGED))
		return message_printf(arena,
		                      "Payment or refund %.*s of order %.*s has changed, and an "
		                      "imported total may still include its former amount.",
		                      STR_ARG(id), STR_ARG(order->order_id));
	if (str_eq(doubt->kind, DOUBT_ADDED) || str_eq(doubt->kind, DOUBT_OVERPAID))
		return describe_overlap(order, doubt, arena);
	if (str_eq(doubt->kind, DOUBT_VOIDED))
		return message_printf(arena,
		                      "Payment or refund %.*s of order %.*s was voided, but its "
		                      "source still reports it.",
		                      STR_ARG(id), STR_ARG(order->order_id));
	if (str_eq(doubt->kind, DOUBT_LOWERED))
		return message_printf(arena,
		                      "An import lowered the paid or refunded total of order %.*s "
		                      "below that of its latest version.",
		                      STR_ARG(order->order_id));
	if (str_eq(doubt->kind, DOUBT_EXCESS))
		return message_printf(arena,
		                      "Refund %.*s of order %.*s exceeds the payments, and the "
		                      "excess does not count.",
		                      STR_ARG(id), STR_ARG(order->order_id));
	return message_printf(arena,
	                      "Payment %.*s of order %.*s earns commission, but has no paid_at and "
	                      "may precede payable_from.",
	                      STR_ARG(id), STR_ARG(order->order_id));
}

static void add_item(struct item_search *s, const struct order *order, int64_t at_ms,
                     struct open_item item)
{
	struct period_name month =
		period_of(PERIOD_MONTH, business_day(&s->snapshot->reference, at_ms));

	item.key = arena_printf(s->session->memory, "%.*s/%.*s", STR_ARG(order->order_id),
	                        STR_ARG(item.key));
	item.subject = order->order_id;
	item.order = order;
	item.month = period_str(&month);
	item.amount_minor = order_can_convert(order, item.amount_minor)
	                            ? order_convert(order, item.amount_minor)
	                            : LIMIT_AMOUNT;
	if (at_ms < s->until_ms)
		open_item_add(s, item);
}

static void add_conflict(struct item_search *s, const struct order *order,
                         const struct record_version *version, struct str record,
                         int64_t amount_minor)
{
	struct arena *arena = s->session->memory;

	add_item(s, order, order->created_ms,
	         (struct open_item){ .kind = "version_conflict",
	                             .key = arena_printf(arena, "%" PRId64, version->conflict),
	                             .message = version_conflict_message(record, arena),
	                             .amount_minor = amount_minor });
}

static void add_conflicts(struct item_search *s, const struct order *order)
{
	const struct order_version *version = order->internal.version;
	struct arena *arena = s->session->memory;

	if (version && version->latest.has_conflict)
		add_conflict(s, order, &version->latest,
		             message_printf(arena, "order %.*s", STR_ARG(order->order_id)),
		             order->amount_minor);
	if (order->has_voided_at_ms || !order->internal.cash)
		return;
	FOR_EACH (const struct order_transfer, t, order->internal.cash->transfers) {
		struct str id = transfer_own_id(t->payment_id, t->refund_id);

		if (t->version && t->version->has_conflict)
			add_conflict(s, order, t->version,
			             message_printf(arena, "payment or refund %.*s of order %.*s",
			                            STR_ARG(id), STR_ARG(order->order_id)),
			             t->amount_minor);
	}
}

static struct str describe_tie(const struct order *order, const struct order_amendment *tie,
                               struct arena *arena)
{
	if (str_eq(tie->field, TIED_FIELD))
		return message_printf(
			arena,
			"Two corrections of order %.*s have the time %s, but different values for "
			"%.*s. Send the right value with a later time, or accept this item if the "
			"order already has it.",
			STR_ARG(order->order_id), TIMESTAMP_TEXT(tie->time_ms), STR_ARG(tie->id));
	if (str_eq(tie->field, TIED_CREDIT))
		return message_printf(
			arena,
			"Two versions of credit %.*s of order %.*s have the time %s, but different "
			"values. Send the right version with a later time, or accept this item if "
			"the order already has it.",
			STR_ARG(tie->id), STR_ARG(order->order_id), TIMESTAMP_TEXT(tie->time_ms));
	return message_printf(
		arena,
		"Two versions of credit %.*s of order %.*s have the time %s, but different dates. "
		"Send the credit with the right issued_at and a later time, or accept this item if "
		"the order already has that date.",
		STR_ARG(tie->id), STR_ARG(order->order_id), TIMESTAMP_TEXT(tie->time_ms));
}

/* The key includes the value that applies, so that an accepted item reopens if a further event
 * with the same time changes that value. */
static void add_tie(struct item_search *s, const struct order *order,
                    const struct order_amendment *tie)
{
	struct arena *arena = s->session->memory;
	struct open_item item = { .kind = "version_conflict",
		                  .message = describe_tie(order, tie, arena),
		                  .amount_minor = order->amount_minor };
	int64_t at_ms = order->created_ms;
	uint64_t value;

	if (str_eq(tie->field, TIED_FIELD)) {
		value = (uint64_t)field_digest(order, tie->id);
	} else {
		struct order_credit credit = *record_credit(order, tie->id);

		item.amount_minor = credit.amount_minor;
		if (str_eq(tie->field, TIED_CREDIT))
			at_ms = credit.issued_at_ms;
		credit.event_id = credit.dated_event_id = credit.credit_id;
		value = record_digest(&order_credit_type, &credit, 0);
	}
	item.key =
		arena_printf(arena, "%" PRIx64, record_digest(&order_amendment_type, tie, value));
	add_item(s, order, at_ms, item);
}

/* A key includes the disputed value, so that an accepted item reopens if that value changes. */
static void add_order(struct item_search *s, const struct order *order, bool undated)
{
	const struct reference *ref = &s->snapshot->reference;
	const struct order_cash *cash = order->has_voided_at_ms ? NULL : order->internal.cash;
	struct arena *arena = s->session->memory;

	if (!undated)
		add_conflicts(s, order);
	for (uint32_t i = 0; !undated && i < order->internal.amendments.count; i++) {
		const struct order_amendment *c = &order->internal.amendments.items[i];

		if (tie_is_open(order, c))
			add_tie(s, order, c);
		if (correction_is_disputed(order, c))
			add_item(s, order, order->created_ms,
			         (struct open_item){
					 .kind = "correction_disputed",
					 .key = arena_printf(arena, "%.*s/%" PRId64,
			                                     STR_ARG(c->field), c->stated),
					 .message = message_printf(
						 arena,
						 "Order %.*s keeps its corrected %.*s, although "
						 "its latest version disagrees.",
						 STR_ARG(order->order_id), STR_ARG(c->field)),
					 .amount_minor = order->amount_minor });
	}
	for (uint32_t i = 0; cash && i < cash->doubts.count; i++) {
		const struct order_doubt *d = &cash->doubts.items[i];

		if (str_eq(d->kind, DOUBT_UNDATED) != undated ||
		    (undated && business_day(ref, d->time_ms) < reference_payable_day(ref)))
			continue;
		/* A refund or a higher order amount shows that both payments were real. */
		if (str_eq(d->kind, DOUBT_OVERPAID) && !order->has_overpaid_minor)
			continue;
		add_item(s, order, d->time_ms,
		         (struct open_item){
				 .kind = arena_printf(arena, "%.*s", STR_ARG(d->kind)).ptr,
				 .key = arena_printf(arena, "%" PRIx64,
		                                     record_digest(&order_doubt_type, d, 0)),
				 .message = describe(order, d, arena),
				 .amount_minor = d->amount_minor });
	}
}

static void add_disputed(void *search, const struct order *order)
{
	add_order(search, order, false);
}

static void add_undated(void *search, const struct order *order)
{
	add_order(search, order, true);
}

static struct rc find_items(struct item_search *s)
{
	int64_t payable_day = reference_payable_day(&s->snapshot->reference);

	TRY(indexed_orders_each(s->session, STR("disputed:orders"), INT32_MAX, add_disputed, s));
	return indexed_orders_each(s->session, STR("undated:orders"), payable_day - 1, add_undated,
	                           s);
}

const struct item_provider order_items = { .find = find_items };
