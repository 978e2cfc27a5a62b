/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/open_items/rejected_items.h"

#include "common/base/message_text.h"
#include "common/domain/money.h"
#include "services/lib/stored_orders/order_reader.h"
#include "services/lib/text/currency.h"
#include "services/lib/text/json_text.h"
#include "services/lib/text/visible.h"
#include "services/office/corrections/dlq/corrected.h"
#include "services/office/corrections/open_items/unmatched_transfers.h"
#include "services/office/pay/used_fields.h"
#include "services/shared/fold.h"
#include "services/workers.h"

#define REJECTED_ITEM "refused"
#define MAX_KEY_BYTES 128
#define MAX_LISTED_EVENTS 20

/* ---- one dead letter ---- */

struct rejection {
	struct str type, subject, month, item_key;
	bool is_readable;
	bool is_dated;    /* Otherwise, `month` is the month of arrival. */
	bool is_counted;  /* The order already has this payment or refund. */
	yyjson_val *data; /* This is NULL unless the record is an event. */
	int64_t time_ms;
};

static bool has_same_transfer(const struct order *order, struct str type, yyjson_val *data)
{
	struct str payment_id = json_text_at(data, "payment_id");
	int64_t amount_minor = yyjson_get_sint(yyjson_obj_get(data, "amount"));

	if (!str_eq(order->currency, json_text_at(data, "currency")))
		return false;
	FOR_EACH (const struct order_payment, payment, order->payments)
		if (str_eq_c(type, "payment.collected") &&
		    str_eq(payment->payment_id, payment_id) &&
		    payment->amount_minor == amount_minor)
			return true;
	FOR_EACH (const struct order_refund, refund, order->refunds)
		if (str_eq_c(type, "payment.refunded") && str_eq(refund->payment_id, payment_id) &&
		    refund->amount_minor == amount_minor &&
		    str_eq(refund->refund_id, json_text_at(data, "refund_id")) &&
		    refund->still_owed == yyjson_is_true(yyjson_obj_get(data, "still_owed")))
			return true;
	return false;
}

/* A correction changes the pay of its order's month, and a payment that reused an event ID may have
 * been sent again under a new ID. */
static struct rc compare_with_order(struct session *session, const struct dlq_record *record,
                                    struct rejection *r)
{
	struct str order_id = json_text_at(r->data, "order_id"), document;
	bool is_correction =
		str_ends(r->type, STR(".amended")) || str_ends(r->type, STR(".voided"));
	bool has_reused_id = record->letter->reason == REASON_ID_CONFLICT;
	struct fleet orders;
	struct order order;

	if (!order_id.len || order_id.len > LIMIT_ID_BYTES || (!is_correction && !has_reused_id))
		return OK;
	TRY(session_fleet(session, &orders_worker, &orders));
	TRY(orders_read(session, &orders, &order_id, 1, NULL, record->scratch, &document));
	if (!document.ptr || !data_decode(&order_type, document, &order, record->scratch))
		return OK;
	if (is_correction && order.has_created_ms)
		r->time_ms = MIN(r->time_ms, order.created_ms);
	r->is_counted |= has_reused_id && has_same_transfer(&order, r->type, r->data);
	return OK;
}

static bool decode_account_entry(const struct dlq_record *record, struct account_entry *out)
{
	struct message original = dead_letter_original(record->letter);
	const struct header *kind = message_header(&original, STR("tw-entry"));

	return kind && str_eq_c(kind->value, account_entry_type.name) &&
	       data_decode(&account_entry_type, original.value, out, record->scratch);
}

/* The result lives in the record's scratch arena. */
static struct rc read_rejection(struct session *session, const struct reference *ref,
                                const struct dlq_record *record, struct rejection *r)
{
	const struct dead_letter *letter = record->letter;
	struct account_entry entry;
	struct envelope envelope;

	*r = (struct rejection){ .type = STR("event"),
		                 .subject = letter->key,
		                 .is_counted = letter->reason == REASON_PAYMENT_CONFLICT &&
		                               str_eq_c(letter->path, "/time"),
		                 .time_ms = letter->time_ms };
	if (decode_account_entry(record, &entry)) {
		r->type = entry.kind;
		r->subject = entry.payee_id;
		r->month = entry.period;
		r->is_dated = true;
	} else if (dead_letter_decode(letter, record->scratch, &envelope)) {
		r->is_readable = true;
		r->type = envelope.event.type;
		r->data = envelope.data;
		r->is_dated = letter->reason != REASON_TIME_OUT_OF_RANGE;
		if (r->is_dated)
			r->time_ms = envelope.event.time_ms;
		TRY(compare_with_order(session, record, r));
	}
	if (!r->month.ptr)
		r->month = period_in_arena(PERIOD_MONTH, business_day(ref, r->time_ms),
		                           record->scratch);
	r->item_key = arena_printf(record->scratch, "%s\n%.*s\n%.*s", letter->worker->topic,
	                           STR_ARG(letter->code), STR_ARG(r->month));
	return OK;
}

static bool is_accepted(const struct reference_snapshot *snapshot, const struct dlq_record *record,
                        const struct rejection *r)
{
	const struct item_settlement *settled =
		open_item_settlement(snapshot, REJECTED_ITEM, r->item_key, record->scratch);

	for (unsigned i = 0; settled && i < settled->count; i++) {
		const struct int_list *offsets = &settled->items[i].offsets;

		if ((uint32_t)record->partition < offsets->count &&
		    record->entry->offset < offsets->items[record->partition])
			return true;
	}
	return false;
}

struct rc rejection_is_accepted(struct session *session, const struct reference_snapshot *snapshot,
                                const struct dlq_record *record, bool *out)
{
	struct rejection r;

	TRY(read_rejection(session, &snapshot->reference, record, &r));
	*out = is_accepted(snapshot, record, &r);
	return OK;
}

/* ---- the scan of one topic ---- */

struct rejection_group {
	struct str key;
	struct open_item item;
	unsigned count;
	bool has_undated; /* Such an event can belong to any month. */
};

struct topic_scan {
	struct item_search *search;
	const struct fleet *consumer_group;
	const char *type_prefix; /* Only the events whose type begins with this can affect pay. */
	struct id_map groups;
	struct id_map expired; /* The items are struct expired_cash. */
	struct unmatched_transfers unmatched;
};

/* ---- transfers whose order never arrived ---- */

struct expired_cash {
	struct str order_id;
	struct held_list events; /* The order's expired payments, refunds and voids. */
};

static bool has_expired(const struct dlq_entry *entry)
{
	return entry->ours && !entry->redriven && entry->reason == REASON_ORDER_MISSING;
}

/* Returns false unless the record is a payment, refund or void that expired without its order. */
static bool read_expired(const struct dlq_record *record, struct arena *arena, struct str *order_id,
                         struct held *out)
{
	struct envelope envelope;

	if (!has_expired(record->entry) || !str_eq_c(record->letter->path, "/data/order_id") ||
	    !dead_letter_decode(record->letter, record->scratch, &envelope) ||
	    !str_starts(envelope.event.type, STR("payment.")))
		return false;
	*order_id = json_text_at(envelope.data, "order_id");
	*out = (struct held){
		.type = arena_str(arena, envelope.event.type),
		.time_ms = envelope.event.time_ms,
		.payment_id = arena_str(arena, json_text_at(envelope.data, "payment_id")),
		.refund_id = arena_str(arena, json_text_at(envelope.data, "refund_id")),
		.currency = arena_str(arena, json_text_at(envelope.data, "currency")),
		.amount_minor = yyjson_get_sint(yyjson_obj_get(envelope.data, "amount")),
	};
	return order_id->len > 0;
}

static struct rc note_expired(void *self, const struct dlq_record *record)
{
	struct topic_scan *scan = self;
	struct expired_cash *cash;
	struct str order_id;
	struct held event;

	if (read_expired(record, scan->expired.arena, &order_id, &event)) {
		cash = id_map_intern(&scan->expired, order_id);
		LIST_APPEND(scan->expired.arena, cash->events, event);
	}
	return OK;
}

/* Returns true if the event is a transfer with an expired void, or the void of such a transfer. */
static bool cancels_out(const struct topic_scan *scan, struct str order_id,
                        const struct held *event)
{
	const struct expired_cash *cash = id_map_find(&scan->expired, order_id);

	for (uint32_t i = 0; cash && i < cash->events.count; i++) {
		const struct held *other = &cash->events.items[i];

		if (event_is_transfer(event)
		            ? event_voids_transfer(other, event)
		            : event_is_transfer(other) && event_voids_transfer(event, other))
			return true;
	}
	return false;
}

/* Sets `is_handled` unless the record must be listed as a rejection. Once its order has arrived, an
 * expired transfer is such a rejection, because a redrive would count it. */
static struct rc add_expired(struct topic_scan *scan, const struct dlq_record *record,
                             bool *is_handled)
{
	struct session *session = scan->search->session;
	struct order order = { 0 };
	struct str order_id, document;
	struct held event;

	*is_handled = false;
	if (!read_expired(record, record->scratch, &order_id, &event))
		return OK;
	*is_handled = cancels_out(scan, order_id, &event);
	if (*is_handled || !event_is_transfer(&event))
		return OK;
	TRY(orders_read(session, scan->consumer_group, &order_id, 1, NULL, record->scratch,
	                &document));
	if (document.ptr && !data_decode(&order_type, document, &order, record->scratch))
		return OK;
	*is_handled = !order.has_created_ms;
	if (*is_handled && !order_voids_transfer(&order, &event))
		unmatched_transfer_add(&scan->unmatched, order_id, &event,
		                       message_printf(session->memory,
		                                      "%.*s of %.*s was refused: %.*s, %s",
		                                      STR_ARG(event.type), STR_ARG(order_id),
		                                      STR_ARG(record->letter->code),
		                                      dead_letter_meaning(REASON_ORDER_MISSING)));
	return OK;
}

/* ---- the items ---- */

static void start_item(struct open_item *item, const struct dead_letter *letter,
                       const struct rejection *r, struct arena *arena)
{
	*item = (struct open_item){
		.kind = REJECTED_ITEM,
		.subject = arena_str(arena, r->subject),
		.month = arena_str(arena, r->month),
		.cause = arena_printf(arena, REJECTED_ITEM ":%.*s", STR_ARG(letter->code)),
		.message =
			message_printf(arena, "%.*s of %.*s was refused: %.*s, %s",
		                       STR_ARG(r->type), STR_ARG(r->subject), STR_ARG(letter->code),
		                       dead_letter_meaning(letter->reason)),
	};
}

static struct rc add_rejection(void *self, const struct dlq_record *record)
{
	struct topic_scan *scan = self;
	struct item_search *search = scan->search;
	struct arena *arena = search->session->memory;
	struct rejection_group *group;
	struct str currency, amount = STR("");
	struct rejection r;
	int64_t amount_minor;
	bool is_handled;

	if (record->entry->corrected)
		return OK;
	TRY(read_rejection(search->session, &search->snapshot->reference, record, &r));
	if (r.is_counted || is_accepted(search->snapshot, record, &r) ||
	    (r.is_readable && !str_starts(r.type, str_from_c(scan->type_prefix))))
		return OK;
	TRY(add_expired(scan, record, &is_handled));
	if (is_handled)
		return OK;
	/* A message key can contain any bytes. */
	r.subject = visible_text(str_of(r.subject.ptr, MIN(r.subject.len, MAX_KEY_BYTES)),
	                         VISIBLE_LINE, record->scratch);
	group = id_map_intern(&scan->groups, r.item_key);
	if (group->count++ == 0)
		start_item(&group->item, record->letter, &r, arena);
	group->has_undated |= !r.is_dated;
	currency = json_text_at(r.data, "currency");
	amount_minor = yyjson_get_sint(yyjson_obj_get(r.data, "amount"));
	if (amount_minor > LIMIT_AMOUNT || amount_minor < -LIMIT_AMOUNT || currency.len != 3)
		amount_minor = 0;
	if (str_eq(currency, search->found->currency))
		group->item.amount_minor =
			money_min(group->item.amount_minor + amount_minor, LIMIT_AMOUNT);
	if (amount_minor)
		amount =
			arena_printf(record->scratch, " %.*s %.*s", STR_ARG(currency),
		                     STR_ARG(amount_text(record->scratch, amount_minor, currency)));
	if (group->count <= MAX_LISTED_EVENTS)
		LIST_APPEND(arena, group->item.details,
		            arena_printf(arena, "%.*s %.*s%.*s", STR_ARG(r.type),
		                         STR_ARG(r.subject), STR_ARG(amount)));
	return OK;
}

static void add_items(const struct topic_scan *scan, const struct dlq *dlq)
{
	const struct reference_snapshot *snapshot = scan->search->snapshot;
	struct arena *arena = scan->search->session->memory;
	struct int_list offsets = { 0 };
	int32_t first_day;

	for (int32_t p = 0; p < dlq->fleet->partitions; p++)
		LIST_APPEND(arena, offsets, dlq->partitions[p].end);
	FOR_EACH_IN_MAP (const struct rejection_group, group, scan->groups) {
		struct open_item item = group->item;

		item.key = group->key;
		item.offsets = offsets;
		if (group->count > 1)
			item.message = message_printf(
				arena, "%.*s (events with this reason in %.*s: %u)",
				STR_ARG(item.message), STR_ARG(item.month), group->count);
		if (group->has_undated)
			item.month = STR("");
		if (!month_parse(item.month, &first_day) ||
		    snapshot_day_start_ms(snapshot, first_day) < scan->search->until_ms)
			open_item_add(scan->search, item);
	}
}

static bool is_open(const struct dlq_entry *entry)
{
	return entry->ours && !entry->redriven;
}

static struct rc scan_topic(struct item_search *search, const struct fleet *consumer_group,
                            const char *type_prefix)
{
	struct topic_scan scan = {
		.search = search,
		.unmatched.search = search,
		.consumer_group = consumer_group,
		.type_prefix = type_prefix,
		.groups = ID_MAP(struct rejection_group, search->session->memory),
		.expired = ID_MAP(struct expired_cash, search->session->memory),
	};
	struct dlq_filter all = dlq_filter_all();
	SCOPED_DLQ(dlq, search->session, consumer_group);

	TRY(dlq_read(&dlq, &all, true));
	if (dlq_choose(&dlq, has_expired)) {
		scan.unmatched.rules = cash_rules_of(&search->snapshot->reference);
		TRY(dlq_visit_all(&dlq, note_expired, &scan));
	}
	dlq_choose(&dlq, is_open);
	TRY(dlq_mark_chosen(&dlq, true));
	TRY(dlq_visit_all(&dlq, add_rejection, &scan));
	add_items(&scan, &dlq);
	return unmatched_transfers_report(&scan.unmatched);
}

static struct rc find(struct item_search *search)
{
	struct fleet consumer_groups[FLEETS_MOST];
	unsigned count;

	TRY(session_fleets(search->session, NULL, consumer_groups, &count));
	FOR_EACH_N (const struct fleet, consumer_group, consumer_groups, count) {
		const char *type_prefix =
			paid_event_prefix(&search->snapshot->reference, consumer_group->worker,
		                          search->session->memory);

		if (type_prefix)
			TRY(scan_topic(search, consumer_group, type_prefix));
	}
	return OK;
}

const struct item_provider rejected_items = { .find = find };
