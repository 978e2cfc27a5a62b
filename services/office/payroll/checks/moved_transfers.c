/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/payroll/checks/moved_transfers.h"

#include "common/base/hash.h"
#include "common/base/timestamp.h"
#include "services/lib/stored_orders/order_reader.h"
#include "services/office/corrections/open_items/copied_orders.h"
#include "services/office/corrections/open_items/listed_orders.h"
#include "services/office/payroll/close/gate.h"
#include "services/orders/cash/transfer_source.h"
#include "services/orders/model/record.h"
#include "services/shared/fold.h"

/* A shorter ID, such as "1" or "p-2", numbers the transfers within an order. */
#define MIN_ID_BYTES 4
#define MAX_MOVES 3 /* An ID that more orders share is reused. */
/* A source's IDs are unique if at most one of this many orders has a copy. */
#define ORDERS_PER_COPY 5
#define SOURCE_KEY_BYTES (sizeof(int64_t) + 1)

/* A payment or refund that counts in an order. */
struct transfer {
	struct str id;
	int64_t amount_minor, time_ms;
	struct order_transfer_state stated; /* This is zeroed unless the transfer has versions. */
	bool is_refund;
};

struct transfer_source {
	struct str key;
	unsigned orders;
	unsigned copies;     /* The transfers that share an ID, except for split payments. */
	unsigned last_order; /* This is the number of the latest order that `orders` counts. */
	bool reuses_ids;
	bool numbers_transfers; /* An ID is reused for something other than a split payment. */
};

/* The transfers with one source and ID. */
struct transfer_copies {
	struct str key;
	struct transfer first;
	struct str first_order_id;
	struct str_list other_order_ids;
	unsigned other_count; /* Unlike the list, this keeps growing for a reused ID. */
	bool is_reused, is_repeated;
	bool has_equal_amounts, has_equal_values, has_other_time;
};

/* The payments that have the amount and time of a watched payment. */
struct equal_payments {
	struct str key;
	struct str order_id;
	unsigned count;
};

#define VALUE_KEY(transfer)                                                                \
	str_of((const char *)(int64_t[]){ (transfer)->amount_minor, (transfer)->time_ms }, \
	       2 * sizeof(int64_t))

struct other_day {
	struct str name;
	int64_t start_ms;
};

struct moved_transfers moved_transfers_start(struct closing *c)
{
	struct arena *arena = c->session->memory;

	return (struct moved_transfers){ c, ID_MAP(struct transfer_copies, arena),
		                         ID_MAP(struct transfer_source, arena),
		                         .other_days = ID_MAP(struct other_day, arena),
		                         .by_value = ID_MAP(struct equal_payments, arena) };
}

/* ---- collecting ---- */

/* Returns the version since which the transfer has belonged to its order without a deletion. */
static struct order_transfer_state first_stated(const struct order_transfer *transfer)
{
	uint32_t first;

	if (!transfer || !transfer->states.count)
		return (struct order_transfer_state){ 0 };
	first = transfer->states.count - 1;
	while (first > 0 && transfer->states.items[first - 1].amount_minor)
		first--;
	return transfer->states.items[first];
}

/* The former order keeps the values that the transfer had when it moved. */
static bool repeats(const struct transfer *later, const struct transfer *former)
{
	if (!former->stated.as_of_ms || later->stated.as_of_ms <= former->stated.as_of_ms)
		return false;
	return (later->amount_minor == former->amount_minor && later->time_ms == former->time_ms) ||
	       (later->stated.amount_minor == former->amount_minor &&
	        later->stated.time_ms == former->time_ms);
}

/* The parts of a payment for several orders are stated together, or differ in amount. */
static bool may_have_moved(const struct transfer *a, const struct transfer *b)
{
	if (a->stated.as_of_ms != b->stated.as_of_ms)
		return a->amount_minor == b->amount_minor || a->time_ms == b->time_ms;
	return a->amount_minor == b->amount_minor &&
	       (!a->stated.as_of_ms || a->time_ms != b->time_ms);
}

static void add_copy(struct transfer_copies *copies, struct str order_id,
                     const struct transfer *transfer, struct arena *arena)
{
	const struct transfer *first = &copies->first;
	bool is_repeated = repeats(first, transfer) || repeats(transfer, first);

	if (str_eq(order_id, copies->first_order_id) ||
	    str_list_has(&copies->other_order_ids, order_id))
		return;
	copies->other_count++;
	copies->has_other_time |= first->time_ms != transfer->time_ms;
	if (copies->is_reused)
		return;
	copies->is_reused = !(is_repeated || may_have_moved(first, transfer)) ||
	                    copies->other_order_ids.count == MAX_MOVES;
	copies->is_repeated =
		is_repeated && (copies->is_repeated || !copies->other_order_ids.count);
	copies->has_equal_amounts |= first->amount_minor == transfer->amount_minor;
	copies->has_equal_values |= first->amount_minor == transfer->amount_minor &&
	                            first->time_ms == transfer->time_ms;
	LIST_APPEND(arena, copies->other_order_ids, arena_str(arena, order_id));
}

static void add_day(struct moved_transfers *m, int64_t time_ms)
{
	int32_t day = (int32_t)(time_ms / MS_PER_DAY);
	struct other_day *other;
	char date[10];

	date_format(day, date);
	other = id_map_intern(&m->other_days, str_of(date, sizeof(date)));
	other->start_ms = day * MS_PER_DAY;
}

void moved_transfers_add_arrival(struct moved_transfers *m, int64_t time_ms)
{
	if (time_ms < m->closing->month_start_ms && time_ms >= closing_start_ms(m->closing))
		add_day(m, time_ms);
}

/* The key consists of the source's digest, the kind of transfer and the ID. */
static struct str key_of(int64_t source, const struct transfer *transfer, char *buffer)
{
	memcpy(buffer, &source, sizeof(source));
	buffer[sizeof(source)] = transfer->is_refund ? 'r' : 'p';
	memcpy(buffer + SOURCE_KEY_BYTES, transfer->id.ptr, transfer->id.len);
	return str_of(buffer, SOURCE_KEY_BYTES + transfer->id.len);
}

static bool is_comparable_id(struct str id)
{
	return id.len >= MIN_ID_BYTES && id.len <= LIMIT_ID_BYTES;
}

void moved_transfers_watch(struct moved_transfers *m, const struct sent_transfer *sent)
{
	const struct transfer transfer = { .id = sent->id, .is_refund = sent->is_refund };
	char buffer[SOURCE_KEY_BYTES + LIMIT_ID_BYTES];
	struct str key;

	if (!sent->source || !is_comparable_id(sent->id))
		return;
	key = key_of(sent->source, &transfer, buffer);
	id_map_intern(&m->by_id, key);
	id_map_intern(&m->sources, str_of(key.ptr, SOURCE_KEY_BYTES));
	if (sent->time_ms < m->closing->month_start_ms || sent->time_ms >= m->closing->month_end_ms)
		add_day(m, sent->time_ms);
}

void moved_transfers_watch_value(struct moved_transfers *m, const struct sent_transfer *sent)
{
	id_map_intern(&m->by_value, VALUE_KEY(sent));
}

static struct equal_payments *watched_value(const struct moved_transfers *m,
                                            const struct transfer *transfer)
{
	return transfer->is_refund ? NULL : id_map_find(&m->by_value, VALUE_KEY(transfer));
}

/* Such an order can be a copy, of which only the contract was deleted. */
static bool has_deleted_contract(const struct order *order)
{
	FOR_EACH (const struct order_milestone_version, stored, order->internal.milestone_versions)
		if (stored->step == STEP_CONTRACT && !stored->has_time_ms)
			return true;
	return false;
}

static void count_order(struct moved_transfers *m, struct str source_key)
{
	struct transfer_source *source = id_map_intern(&m->sources, source_key);

	source->orders += source->last_order != m->order_count;
	source->last_order = m->order_count;
}

/* A payment that was refunded in full has been moved correctly. */
static void add_part(struct moved_transfers *m, const struct order *order, struct cash_part part,
                     bool only_known)
{
	const struct order_payment *payment = record_payment(order, part.payment_id);
	struct transfer transfer = { part.refund_id.ptr ? part.refund_id : part.payment_id,
		                     part.amount_minor, part.time_ms, first_stated(part.transfer),
		                     part.refund_id.ptr != NULL };
	int64_t source = transfer_source_sender(order, &part);
	int64_t month_start_ms = m->closing->month_start_ms;
	char buffer[SOURCE_KEY_BYTES + LIMIT_ID_BYTES];
	struct transfer_copies *copies;
	struct str key;

	if (!source || !payment || !part.amount_minor || !is_comparable_id(transfer.id) ||
	    (!transfer.is_refund && payment->refunded_minor >= payment->amount_minor))
		return;
	key = key_of(source, &transfer, buffer);
	if (only_known && watched_value(m, &transfer)) {
		id_map_intern(&m->by_id, key);
		id_map_intern(&m->sources, str_of(key.ptr, SOURCE_KEY_BYTES));
	}
	copies = only_known ? id_map_find(&m->by_id, key) : id_map_intern(&m->by_id, key);
	if (copies && copies->first_order_id.ptr) {
		add_copy(copies, order->order_id, &transfer, m->by_id.arena);
	} else if (copies) {
		copies->first = transfer;
		copies->first.id = str_from(copies->key, SOURCE_KEY_BYTES);
		copies->first_order_id = arena_str(m->by_id.arena, order->order_id);
	}
	if (only_known)
		return;
	count_order(m, str_of(key.ptr, SOURCE_KEY_BYTES));
	if (transfer.stated.as_of_ms >= month_start_ms - MS_PER_DAY ||
	    order->created_ms >= month_start_ms || has_deleted_contract(order))
		moved_transfers_add_arrival(m, transfer.time_ms);
}

static void add_transfers(struct moved_transfers *m, const struct order *order, bool only_known)
{
	if (order->has_voided_at_ms)
		return;
	m->order_count++;
	if (order->internal.cash) {
		FOR_EACH (const struct order_transfer, t, order->internal.cash->transfers)
			if (!t->implied && !t->removal)
				add_part(m, order,
				         (struct cash_part){ t, TRANSFER_PART_OF(t),
				                             .refund_id = t->refund_id },
				         only_known);
		return;
	}
	FOR_EACH (const struct order_payment, p, order->payments)
		add_part(m, order, (struct cash_part){ TRANSFER_PART_OF(p) }, only_known);
	FOR_EACH (const struct order_refund, r, order->refunds)
		add_part(m, order,
		         (struct cash_part){ TRANSFER_PART_OF(r), .refund_id = r->refund_id },
		         only_known);
}

void moved_transfers_add_order(struct moved_transfers *m, const struct order *order)
{
	add_transfers(m, order, false);
}

static struct rc add_other_order(void *self, int32_t partition, struct str id, struct str document)
{
	SCOPED_ARENA(scratch, 8192);
	struct order order;

	(void)partition;
	if (data_decode(&order_type, document, &order, &scratch) && str_eq(order.order_id, id))
		add_transfers(self, &order, true);
	return OK;
}

/* ---- reporting ---- */

struct moved_item {
	struct open_item item;
	const struct transfer_copies *copies;
	struct arena *arena;
};

static void add_order_to_item(void *self, const struct order *order)
{
	struct moved_item *moved = self;

	if (!moved->item.order_ids.count)
		moved->item.amount_minor = order_convert(order, moved->copies->first.amount_minor);
	open_item_add_order(&moved->item, order, moved->arena);
}

/* The key includes the orders, so that a further move reopens an accepted item. Equal payments
 * that have not evidently moved are listed only if their orders are copies. */
static struct rc add_item(struct closing *c, const struct transfer_copies *copies, bool is_moved)
{
	struct arena *arena = c->session->memory;
	struct moved_item moved = { .copies = copies, .arena = arena };
	struct str_list ids = copies->other_order_ids;
	struct buf names = { .arena = arena };
	struct copied_orders copied = { 0 };
	int32_t day = business_day(&c->snapshot->reference, copies->first.time_ms);

	LIST_APPEND(arena, ids, copies->first_order_id);
	SORT(ids, id_map_by_id);
	if (!copies->first.is_refund)
		TRY(copied_orders_find(c->session, ids, &copied));
	/* A contract that counts twice has its own item, with the same advice. */
	if (copied.message.ptr ? copied.contract_counts_twice : !is_moved)
		return OK;
	FOR_EACH (const struct str, id, ids)
		buf_printf(&names, "%s%.*s", names.len ? ", " : "", STR_ARG(*id));
	TRY(listed_orders_each(c->session, ids, add_order_to_item, &moved));
	moved.item.key = arena_printf(arena, "moved\n%.*s\n%016llx", STR_ARG(copies->first.id),
	                              (unsigned long long)hash64(buf_str(&names)));
	moved.item.subject = ids.items[0];
	moved.item.month = period_in_arena(PERIOD_MONTH, day, arena);
	moved.item.message = message_printf(
		arena,
		"The payment or refund %.*s counts in each of these orders: %.*s. If it has moved, "
		"delete it from the former order. If each order has a part, accept this item.",
		STR_ARG(copies->first.id), STR_ARG(buf_str(&names)));
	if (copied.message.ptr) {
		moved.item.message = copied.message;
		moved.item.details = copied.deletions;
	}
	closing_add_item(c,
	                 copies->first.is_refund ? CLOSE_REFUND_REPEATED : CLOSE_PAYMENT_DUPLICATED,
	                 moved.item);
	return OK;
}

static struct transfer_source *source_of(const struct moved_transfers *m,
                                         const struct transfer_copies *copies)
{
	return id_map_find(&m->sources, str_of(copies->key.ptr, SOURCE_KEY_BYTES));
}

static void count_copies(const struct moved_transfers *m)
{
	FOR_EACH_IN_MAP (const struct transfer_copies, copies, m->by_id) {
		struct transfer_source *source;

		if (!copies->other_order_ids.count)
			continue;
		source = source_of(m, copies);
		source->reuses_ids |= copies->is_reused;
		if (!copies->has_other_time && !copies->has_equal_amounts)
			continue;
		source->copies += 1 + copies->other_count;
		source->numbers_transfers |= copies->is_reused;
	}
}

static void count_equal_payments(const struct moved_transfers *m)
{
	FOR_EACH_IN_MAP (const struct transfer_copies, copies, m->by_id) {
		struct equal_payments *equal = watched_value(m, &copies->first);

		if (!equal || !copies->first_order_id.ptr || copies->other_order_ids.count)
			continue;
		equal->order_id = copies->first_order_id;
		equal->count++;
	}
}

struct str moved_transfers_find_equal(const struct moved_transfers *m,
                                      const struct sent_transfer *sent)
{
	const struct equal_payments *equal = id_map_find(&m->by_value, VALUE_KEY(sent));

	return equal && equal->count == 1 ? equal->order_id : str_of(NULL, 0);
}

/* An undecided item must not depend on the payments of the following months. */
static bool was_left_open(const struct closing *c, const struct transfer_copies *copies)
{
	const struct period_closed *previous = closing_previous_record(c);

	return previous && str_list_has(&previous->open_orders, copies->first_order_id) &&
	       str_list_has(&previous->open_orders, copies->other_order_ids.items[0]);
}

/* Equal versions are enough evidence. Other copies need a source whose IDs are mostly unique. An
 * exact copy needs only the absence of contrary evidence, because a source may have few orders. */
static bool has_moved(const struct moved_transfers *m, const struct transfer_copies *copies)
{
	const struct transfer_source *source;

	if (!copies->other_order_ids.count || copies->is_reused)
		return false;
	if (copies->is_repeated || was_left_open(m->closing, copies))
		return true;
	source = source_of(m, copies);
	return source->copies * ORDERS_PER_COPY <= source->orders ||
	       (copies->has_equal_values && !source->numbers_transfers);
}

struct rc moved_transfers_report(struct moved_transfers *m, const struct fleet *orders)
{
	const struct other_day *days = id_map_sort(&m->other_days, id_map_by_id);

	/* Consecutive days are read together. */
	for (unsigned i = 0; i < m->other_days.count;) {
		struct order_range range = { .from_ms = days[i].start_ms,
			                     .end_ms = days[i].start_ms,
			                     .archived_since_ms = days[i].start_ms };

		for (; i < m->other_days.count && days[i].start_ms == range.end_ms; i++)
			range.end_ms += MS_PER_DAY;
		TRY(orders_each_between(m->closing->session, orders, range, add_other_order, m));
	}
	count_copies(m);
	if (m->by_value.count)
		count_equal_payments(m);
	FOR_EACH_IN_MAP (const struct transfer_copies, copies, m->by_id) {
		bool is_moved = has_moved(m, copies);

		if (is_moved || (copies->has_equal_amounts && !copies->first.is_refund))
			TRY(add_item(m->closing, copies, is_moved));
	}
	return OK;
}

static void add_holder(struct transfer_holders *holders, struct str order_id, bool is_unique,
                       struct arena *arena)
{
	if (!str_list_has(&holders->order_ids, order_id))
		LIST_APPEND(arena, holders->order_ids, order_id);
	if (is_unique)
		LIST_APPEND(arena, holders->with_unique_id, order_id);
}

/* Finance can move a transfer under its own source, so every source is searched. */
void moved_transfers_add_holders(const struct moved_transfers *m, const struct sent_transfer *sent,
                                 struct transfer_holders *holders)
{
	const struct transfer transfer = { .id = sent->id, .is_refund = sent->is_refund };
	char buffer[SOURCE_KEY_BYTES + LIMIT_ID_BYTES];

	if (!is_comparable_id(sent->id))
		return;
	FOR_EACH_IN_MAP (const struct transfer_source, source, m->sources) {
		const struct transfer_copies *copies;
		int64_t digest;
		bool is_unique;

		memcpy(&digest, source->key.ptr, sizeof(digest));
		copies = id_map_find(&m->by_id, key_of(digest, &transfer, buffer));
		if (!copies || !copies->first_order_id.ptr || copies->is_reused)
			continue;
		is_unique = digest == sent->source && !source->reuses_ids;
		add_holder(holders, copies->first_order_id, is_unique, m->by_id.arena);
		FOR_EACH (const struct str, order_id, copies->other_order_ids)
			add_holder(holders, *order_id, is_unique, m->by_id.arena);
	}
}
