/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/dlq/corrected.h"

#include "common/base/timestamp.h"
#include "common/codec/event_format.h"
#include "common/runtime/event_reading.h"
#include "services/lib/text/kind.h"
#include "events.h"
#include "services/lib/stored_orders/order_reader.h"
#include "services/lib/text/json_text.h"
#include "services/office/corrections/dlq/stored_versions.h"
#include "services/office/corrections/dlq/tied_versions.h"
#include "services/orders/cash/transfer.h"
#include "services/orders/events/creation.h"
#include "services/orders/events/milestone_version.h"
#include "services/orders/events/payment.h"
#include "services/orders/model/corrections.h"
#include "services/shared/record_version.h"

#define BLOCK_DEAD_LETTERS 500

/* ---- does the order have it? ----------------------------------------------------------- */

static bool has_identity(const struct order *order, uint64_t identity)
{
	const struct int_list *ids = &order->internal.ids;

	/* The list alternates identity and content digests. */
	for (uint32_t i = 0; i < ids->count; i += 2)
		if ((uint64_t)ids->items[i] == identity)
			return true;
	return false;
}

static bool has_refund(const struct order *order, struct str payment_id, struct str refund_id)
{
	for (uint32_t i = 0; i < order->refunds.count && refund_id.ptr; i++)
		if (str_eq(order->refunds.items[i].refund_id, refund_id) &&
		    str_eq(order->refunds.items[i].payment_id, payment_id))
			return true;
	return false;
}

static bool is_superseded(const struct record_version *latest, const struct order_fact *fact)
{
	struct version_stamp stamp = { .as_of_ms = fact->as_of_ms,
		                       .identity = fact->identity,
		                       .is_exact = true,
		                       .as_of_us = fact->as_of_us,
		                       .content = fact->content };

	/* An invalid version is corrected by different content under its own ID. */
	stamp.format = fact->content ? EVENT_FORMAT_CONFLICTS : EVENT_FORMAT_VERSIONS;
	return record_version_check(latest, stamp).kind == VERDICT_SKIP;
}

/* Returns the latest version of the event's record, or NULL if it has none or is not named. */
static const struct record_version *latest_in_order(const struct order *order,
                                                    const struct order_fact *fact)
{
	if (type_is_milestone(fact->type))
		return milestone_latest_version(order, fact->type, fact->milestone_id);
	if ((str_starts(fact->type, STR("payment.")) && !fact->payment_id.len) ||
	    (str_eq_c(fact->type, payment_refunded_type.name) && !fact->refund_id.len))
		return NULL;
	return order_latest_version(order, fact->payment_id, fact->refund_id);
}

/* Returns true if later amendments have set all the fields of a rejected one. If only amendments
 * with its own time are in the way, and they are one event, `tied_id` receives that event's ID. */
static bool has_later_values(const struct order *order, const struct order_fact *fact,
                             struct str *tied_id)
{
	struct str id = { 0 };

	FOR_EACH (const struct str, field, fact->fields) {
		const struct order_amendment *last = amendment_last(order, *field);

		if (!last || last->time_ms < fact->time_ms)
			return false;
		if (last->time_ms > fact->time_ms)
			continue;
		if (id.ptr && !str_eq(id, last->id))
			return false;
		id = last->id;
	}
	*tied_id = id;
	return fact->fields.count && !id.ptr;
}

/* Returns the ID of the accepted amendment or credit that has the rejected one's time, if any. */
static struct str tied_event_id(const struct order *order, const struct order_fact *fact)
{
	const struct order_credit *credit = record_credit(order, fact->credit_id);
	struct str id = { 0 };

	if (has_identity(order, fact->identity))
		return id;
	if (str_eq_c(fact->type, order_credited_type.name))
		return credit && credit->time_ms == fact->time_ms ? credit->event_id : id;
	has_later_values(order, fact, &id);
	return id;
}

/* Returns true if the order has exactly the values of a creation, payment or refund. */
static bool has_values(const struct order *order, const struct event *event, struct arena *arena)
{
	if (str_eq_c(event->type, payment_collected_type.name)) {
		const struct payment_collected *sent = event->data;
		const struct order_payment *known = record_payment(order, sent->payment_id);

		return known && known->amount_minor == sent->amount_minor &&
		       known->time_ms == event->time_ms && str_eq(order->currency, sent->currency);
	}
	if (str_eq_c(event->type, payment_refunded_type.name)) {
		const struct payment_refunded *sent = event->data;
		const struct order_refund *known =
			refund_find(&order->refunds, sent->payment_id, sent->refund_id);

		return known && known->amount_minor == sent->amount_minor &&
		       known->time_ms == event->time_ms &&
		       str_eq(order->currency, sent->currency) &&
		       refund_has_details(known, sent, arena);
	}
	return creation_was_applied(order, event->content);
}

bool order_has(const struct order *order, const struct order_fact *fact)
{
	if (fact->as_of_ms)
		return is_superseded(latest_in_order(order, fact), fact);
	if (has_identity(order, fact->identity))
		return true;
	if (str_eq(fact->type, STR("order.created")))
		return order->has_created_ms && !order->credit_note;
	if (str_eq(fact->type, STR("credit_note.issued")))
		return order->credit_note;
	if (str_eq_c(fact->type, order_amended_type.name))
		return has_later_values(order, fact, &(struct str){ 0 });
	if (str_eq(fact->type, STR("order.credited"))) {
		const struct order_credit *credit =
			FIND_BY(order->credits, credit_id, fact->credit_id);

		return credit && credit->time_ms >= fact->time_ms;
	}
	if (str_eq(fact->type, STR("payment.collected")))
		return fact->payment_id.ptr &&
		       FIND_BY(order->payments, payment_id, fact->payment_id);
	return str_eq(fact->type, STR("payment.refunded")) &&
	       has_refund(order, fact->payment_id, fact->refund_id);
}

/* ---- letters -------------------------------------------------------------------------------- */

struct marking {
	struct dlq *dlq;
	struct arena block; /* This is cleared after each batch. */
	struct order_fact facts[BLOCK_DEAD_LETTERS];
	const struct event *conflicts[BLOCK_DEAD_LETTERS]; /* NULL unless is_conflict() is true. */
	struct tied_version rejections[BLOCK_DEAD_LETTERS];
	struct str order_ids[BLOCK_DEAD_LETTERS], orders[BLOCK_DEAD_LETTERS];
	struct version_lookup versions[BLOCK_DEAD_LETTERS]; /* These serve the other topics. */
	unsigned count;
	struct tied_versions ties;
	struct arena *tie_memory;
	bool has_orders;
	bool lookup_failed; /* Redis, the archive or the input topic could not be read. */
};

static bool can_be_corrected(const struct dlq_entry *entry)
{
	return entry->ours && entry->matches && !entry->redriven;
}

static bool is_conflict(const struct dlq_entry *entry)
{
	return entry->reason == REASON_ORDER_EXISTS || entry->reason == REASON_PAYMENT_CONFLICT;
}

/* Returns false if `as_of` differs, or if the stored version's content is not known. */
static bool is_tied(const struct record_version *latest, const struct order_fact *fact)
{
	return latest && latest->contents.count && latest->as_of_ms == fact->as_of_ms &&
	       latest->as_of_us == fact->as_of_us;
}

/* Leaves the decision to the input topic if only the order of arrival can show a correction. */
static void note_tie(struct marking *m, unsigned index, const struct record_version *latest)
{
	const struct order_fact *fact = &m->facts[index];
	struct tied_version tie = m->rejections[index];
	const struct input *input = input_find(m->dlq->fleet->worker->inputs, fact->type);

	if (!is_tied(latest, fact) || !input || !record_field(input->data, STR("as_of")))
		return;
	tie.accepted_digest = latest->contents.items[latest->contents.count - 1];
	if (fact->content && (tie.entry->corrected ||
	                      version_content_digest(fact->content) == tie.accepted_digest)) {
		tie.entry->corrected = true;
		return;
	}
	tie.entity_id = arena_str(m->tie_memory, m->order_ids[index]);
	tie.as_of_ms = fact->as_of_ms;
	tie.as_of_us = fact->as_of_us;
	ARENA_APPEND(m->tie_memory, m->ties, tie);
}

static void note_tied_correction(struct marking *m, unsigned index, const struct order *order)
{
	struct str id = tied_event_id(order, &m->facts[index]);
	struct tied_version tie = m->rejections[index];

	if (!id.ptr)
		return;
	tie.accepted_id = arena_str(m->tie_memory, id);
	tie.entity_id = arena_str(m->tie_memory, m->order_ids[index]);
	tie.as_of_ms = m->facts[index].time_ms;
	ARENA_APPEND(m->tie_memory, m->ties, tie);
}

static struct rc look_up_orders(struct marking *m)
{
	struct order order;

	TRY(orders_read(m->dlq->session, m->dlq->fleet, m->order_ids, m->count, NULL, &m->block,
	                m->orders));
	for (unsigned i = 0; i < m->count; i++) {
		if (!m->orders[i].ptr || !data_decode(&order_type, m->orders[i], &order, &m->block))
			continue;
		if (m->conflicts[i]) {
			m->rejections[i].entry->corrected =
				has_values(&order, m->conflicts[i], &m->block);
			continue;
		}
		m->rejections[i].entry->corrected = order_has(&order, &m->facts[i]);
		if (m->facts[i].as_of_ms)
			note_tie(m, i, latest_in_order(&order, &m->facts[i]));
		else
			note_tied_correction(m, i, &order);
	}
	return OK;
}

static struct rc look_up_versions(struct marking *m)
{
	struct query q = query_on(m->dlq->session->reader, &m->block);

	for (unsigned i = 0; i < m->count; i++)
		version_lookup_start(&q, &m->versions[i]);
	TRY(query_run(&q));
	for (unsigned i = 0; i < m->count; i++) {
		const struct record_version *latest = version_lookup_result(&m->versions[i]);
		const struct order_fact *fact = &m->facts[i];

		/* An older version still adds to a lead's history, so a redrive must send it. */
		if (m->versions[i].type == &lead_created_type && fact->content &&
		    !is_tied(latest, fact))
			continue;
		m->rejections[i].entry->corrected = is_superseded(latest, fact);
		note_tie(m, i, latest);
	}
	return OK;
}

/* Reads the records of the current batch in one request. */
static struct rc look_up(struct marking *m)
{
	struct rc rc;

	if (m->count == 0)
		return OK;
	rc = m->has_orders ? look_up_orders(m) : look_up_versions(m);
	m->lookup_failed = !rc_ok(rc);
	m->count = 0;
	arena_clear(&m->block);
	return rc;
}

/* A version whose as_of is unusable counts as a version of the time at which it was sent. */
static int64_t as_of_ms(const struct envelope *envelope, int64_t sent_ms)
{
	yyjson_val *value = yyjson_obj_get(envelope->data, "as_of");
	int64_t at_ms;

	if (!value || yyjson_is_null(value) || !envelope_reads_versions(envelope))
		return 0;
	return timestamp_parse(json_text_at(envelope->data, "as_of"), &at_ms) &&
	                       at_ms <= sent_ms + LIMIT_TIME_AHEAD_MS
	               ? at_ms
	               : sent_ms;
}

/* Sets the event's content digest. Returns false unless the event is a valid version. */
static bool decode_version(const struct marking *m, const struct dlq_record *r,
                           struct envelope *envelope)
{
	const struct input *input = input_find(m->dlq->fleet->worker->inputs, envelope->event.type);
	struct fault fault;

	return input && record_field(input->data, STR("as_of")) &&
	       as_of_ms(envelope, r->letter->time_ms) &&
	       envelope_data(envelope, input->data, r->scratch, &fault);
}

/* Returns a copy of the event's type, time, data and digest, or NULL if the event is invalid. */
static const struct event *decode_conflict(struct marking *m, const struct dlq_record *r,
                                           struct envelope *envelope)
{
	const struct worker *worker = m->dlq->fleet->worker;
	const struct input *input = input_find(worker->inputs, envelope->event.type);
	const struct record_type *type =
		input ? event_reading_select(worker, NULL, input->data, envelope) : NULL;
	struct event *event;
	struct fault fault;
	void *data;

	if (!type || !envelope_data(envelope, type, r->scratch, &fault))
		return NULL;
	data = arena_zalloc(&m->block, input->data->size);
	record_copy(input->data, envelope->event.data, data, &m->block);
	event = arena_alloc(&m->block, sizeof(*event));
	*event = (struct event){ .type = arena_str(&m->block, envelope->event.type),
		                 .time_ms = envelope->event.time_ms,
		                 .content = envelope->event.content,
		                 .data = data };
	return event;
}

/* Adds a field under the name that the order records. The parts of the price are one field. */
static void add_amended_field(struct str_list *fields, struct str name, struct arena *arena)
{
	if (!record_field(&order_amended_type, name) || str_eq_c(name, "order_id") ||
	    str_eq_c(name, "currency") || str_eq_c(name, "removed"))
		return;
	if (str_eq_c(name, "lines") || str_eq_c(name, "tax_amount") ||
	    str_eq_c(name, "shipping_amount"))
		name = STR("amount");
	LIST_APPEND(arena, *fields, arena_str(arena, name));
}

/* This reads the JSON, because the data may be invalid. An amendment whose time is wrong cannot be
 * compared with others, and so has no fields. */
static struct str_list amended_fields(const struct dlq_entry *entry,
                                      const struct envelope *envelope, struct arena *arena)
{
	struct str_list fields = { 0 };
	yyjson_val *key, *value, *removed = yyjson_obj_get(envelope->data, "removed");
	size_t i, count;

	if (!str_eq_c(envelope->event.type, order_amended_type.name) ||
	    entry->reason == REASON_TIME_OUT_OF_RANGE ||
	    (removed && !yyjson_is_null(removed) && !yyjson_is_arr(removed)))
		return fields;
	yyjson_obj_foreach(envelope->data, i, count, key, value) if (!yyjson_is_null(value))
		add_amended_field(&fields, str_of(yyjson_get_str(key), yyjson_get_len(key)), arena);
	yyjson_arr_foreach(removed, i, count, value) if (yyjson_is_str(value)) add_amended_field(
		&fields, str_of(yyjson_get_str(value), yyjson_get_len(value)), arena);
	return fields;
}

static struct rc mark(void *self, const struct dlq_record *r)
{
	struct marking *m = self;
	struct envelope envelope;
	struct str key;

	if (!can_be_corrected(r->entry))
		return OK;
	key = dead_letter_own_key(r->letter, m->dlq->fleet->worker, r->scratch);
	if (!key.len || !dead_letter_decode(r->letter, r->scratch, &envelope))
		return OK;
	envelope_read_format(&envelope);
	if (!decode_version(m, r, &envelope) && r->entry->reason == REASON_ID_CONFLICT)
		return OK;
	if (!m->has_orders &&
	    (!as_of_ms(&envelope, r->letter->time_ms) ||
	     !version_lookup_init(&m->versions[m->count], &envelope, key, &m->block)))
		return OK;
	m->conflicts[m->count] = is_conflict(r->entry) ? decode_conflict(m, r, &envelope) : NULL;
	if (is_conflict(r->entry) && !m->conflicts[m->count])
		return OK;
	m->rejections[m->count] = (struct tied_version){ .entry = r->entry,
		                                         .partition = r->letter->partition,
		                                         .offset = r->letter->source_offset };
	m->order_ids[m->count] = arena_str(&m->block, key);
	m->facts[m->count++] = (struct order_fact){
		.type = arena_str(&m->block, envelope.event.type),
		.identity = envelope.event.identity,
		.payment_id = arena_str(&m->block, json_text_at(envelope.data, "payment_id")),
		.refund_id = arena_str(&m->block, json_text_at(envelope.data, "refund_id")),
		.credit_id = arena_str(&m->block, json_text_at(envelope.data, "credit_id")),
		.milestone_id = arena_str(&m->block, json_text_at(envelope.data, "milestone_id")),
		.time_ms = envelope.event.time_ms,
		.as_of_ms = as_of_ms(&envelope, r->letter->time_ms),
		.as_of_us = envelope.event.as_of_us,
		.content = envelope.event.content,
		.fields = amended_fields(r->entry, &envelope, &m->block),
	};
	return m->count == BLOCK_DEAD_LETTERS ? look_up(m) : OK;
}

struct rc dlq_mark_chosen(struct dlq *dlq, bool must_be_known)
{
	const struct worker *worker = dlq->fleet->worker;
	bool has_orders = strcmp(worker->name, "orders") == 0;
	SCOPED_ARENA(tie_memory, 65536);
	struct marking *m;
	struct rc rc;

	if (!has_orders && strcmp(worker->name, "leads") != 0 &&
	    strcmp(worker->name, "commissions") != 0 && strcmp(worker->name, "campaigns") != 0)
		return OK;
	m = arena_zalloc(dlq->session->memory, sizeof(*m));
	m->dlq = dlq;
	m->has_orders = has_orders;
	m->tie_memory = &tie_memory;
	arena_init(&m->block, 65536);
	rc = dlq_visit_all(dlq, mark, m);
	if (rc_ok(rc))
		rc = look_up(m);
	if (rc_ok(rc)) {
		rc = tied_versions_mark(dlq, &m->ties);
		m->lookup_failed = !rc_ok(rc);
	}
	arena_release(&m->block);
	if (!m->lookup_failed || must_be_known)
		return rc;
	session_notify(dlq->session, "warning: cannot check which dead letters were corrected: %s",
	               rc_text());
	return OK;
}

struct rc dlq_mark_corrected(struct dlq *dlq, bool must_be_known)
{
	dlq_choose(dlq, can_be_corrected);
	return dlq_mark_chosen(dlq, must_be_known);
}
