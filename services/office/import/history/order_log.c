/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/history/order_log.h"

#include "common/runtime/event_reading.h"
#include "events.h"
#include "services/lib/session/outputs.h"
#include "services/office/import/model/revision.h"
#include "services/workers.h"

const char *const transfer_kind_names[TRANSFER_KINDS] = { "payment", "refund", "credit" };
const enum section_kind transfer_sections[TRANSFER_KINDS] = { SECTION_PAYMENTS, SECTION_REFUNDS,
	                                                      SECTION_CREDITS };

struct rc import_log_read(struct session *session, const struct worker *worker, int64_t since_ms,
                          record_fn *each, void *self)
{
	struct fleet consumer_group;
	struct rc rc = session_fleet(session, worker, &consumer_group);

	if (rc.code == RC_NOT_FOUND && worker != &orders_worker)
		return OK;
	TRY(rc);
	return input_read_since(session, &consumer_group, since_ms, each, self);
}

bool message_mentions(const struct message *message, const char *text)
{
	return message->value.len &&
	       memmem(message->value.ptr, message->value.len, text, strlen(text));
}

struct event import_log_copy(const struct worker *worker, const struct event *event,
                             struct arena *arena)
{
	const struct record_type *type = input_find(worker->inputs, event->type)->data;
	void *data = arena_alloc(arena, type->size);

	record_copy(type, event->data, data, arena);
	return (struct event){ .type = str_from_c(type->name),
		               .source = arena_printf(arena, "%.*s", STR_ARG(event->source)),
		               .time_ms = event->time_ms,
		               .has_time = event->has_time,
		               .as_of_us = event->as_of_us,
		               .broker_ms = event->broker_ms,
		               .data = data,
		               .identity = event->identity,
		               .content = event->content };
}

static bool decode_envelope(const struct worker *worker, const struct message *message,
                            struct arena *arena, struct envelope *out)
{
	struct fault fault;

	return envelope_decode_lenient(message, str_from_c(worker->topic), 0, arena, out, &fault);
}

bool import_log_decode(const struct import_context *context, const struct worker *worker,
                       const struct message *message, struct event *out)
{
	struct envelope envelope;

	if (!decode_envelope(worker, message, context->batch, &envelope) ||
	    !event_reading_decode_stored(worker, context->store, &envelope, context->batch))
		return false;
	*out = envelope.event;
	return true;
}

bool order_log_decode(const struct import_context *context, const struct message *message,
                      struct event *out)
{
	return import_log_decode(context, &orders_worker, message, out);
}

bool import_log_decode_own(const struct worker *worker, const struct message *message,
                           struct arena *arena, struct event *out)
{
	const struct input *input;
	struct envelope envelope;
	struct fault fault;

	if (!decode_envelope(worker, message, arena, &envelope))
		return false;
	input = input_find(worker->inputs, envelope.event.type);
	if (!input ||
	    !envelope_data(&envelope, event_reading_select(worker, NULL, input->data, &envelope),
	                   arena, &fault))
		return false;
	*out = envelope.event;
	return true;
}

const char *import_file_name(const struct import_file *file)
{
	const char *slash = strrchr(file->name, '/');

	return slash ? slash + 1 : file->name;
}

struct run_header order_log_run(const struct message *message)
{
	struct run_header run = { .file = header_text(message, STR(IMPORT_HEADER)) };

	if (!run.file.len || !str_to_i64(str_split(&run.file, ' '), &run.started_ms) ||
	    !run.file.len)
		return (struct run_header){ .started_ms = 0 };
	run.kind = str_split(&run.file, ' ');
	return run;
}

struct day_range order_log_days(const struct message *message)
{
	struct str rest = header_text(message, STR(IMPORT_DAYS_HEADER));
	struct day_range days = { .exists = false };
	int64_t day;

	while (rest.len && str_to_i64(str_split(&rest, ' '), &day))
		day_range_add(&days, (int32_t)day);
	return days;
}

unsigned order_log_sections(const struct message *message)
{
	struct str rest = header_text(message, STR(IMPORT_FILES_HEADER));
	int64_t sections;

	if (!rest.len)
		return 0;
	str_split(&rest, ' ');
	return str_to_i64(rest, &sections) ? (unsigned)sections : 0;
}

bool order_log_transfer(const struct event *event, struct logged_transfer *out)
{
	const struct payment_collected *payment = event->data;
	const struct payment_refunded *refund = event->data;
	const struct payment_voided *voided = event->data;
	const struct order_credited *credit = event->data;

	if (str_eq_c(event->type, payment_collected_type.name))
		*out = (struct logged_transfer){ .kind = TRANSFER_PAYMENT,
			                         .id = payment->payment_id,
			                         .payment_id = payment->payment_id,
			                         .currency = payment->currency,
			                         .amount_minor = payment->amount_minor,
			                         .at_ms = event->time_ms };
	else if (str_eq_c(event->type, payment_refunded_type.name))
		*out = (struct logged_transfer){ .kind = TRANSFER_REFUND,
			                         .id = refund->refund_id,
			                         .payment_id = refund->payment_id,
			                         .currency = refund->currency,
			                         .amount_minor = refund->amount_minor,
			                         .at_ms = event->time_ms };
	else if (str_eq_c(event->type, order_credited_type.name))
		*out = (struct logged_transfer){ .kind = TRANSFER_CREDIT,
			                         .id = credit->credit_id,
			                         .currency = credit->currency,
			                         .amount_minor = credit->amount_minor,
			                         .at_ms = credit->has_issued_at_ms
			                                          ? credit->issued_at_ms
			                                          : event->time_ms };
	else if (str_eq_c(event->type, payment_voided_type.name))
		*out = (struct logged_transfer){
			.kind = voided->refund_id.ptr ? TRANSFER_REFUND : TRANSFER_PAYMENT,
			.is_void = true,
			.is_deletion = voided->has_as_of_ms,
			.covers_revisions = !is_import_source(event->source),
			.id = voided->refund_id.ptr ? voided->refund_id : voided->payment_id,
			.payment_id = voided->payment_id
		};
	else
		return false;
	return true;
}

struct str transfer_name(const struct logged_transfer *logged)
{
	return logged->kind == TRANSFER_CREDIT ? logged->id : revision_base(logged->id);
}

bool transfer_is_inferred(const struct logged_transfer *logged)
{
	return logged->kind != TRANSFER_CREDIT &&
	       str_eq(transfer_name(logged),
	              logged->kind == TRANSFER_PAYMENT ? INFERRED_PAYMENT : INFERRED_REFUND);
}

static bool names_id(const struct logged_transfer *later, struct str id, struct str earlier_id)
{
	return str_eq(id, earlier_id) ||
	       (later->covers_revisions && str_eq(id, revision_base(earlier_id)));
}

bool transfer_supersedes(const struct logged_transfer *later, const struct logged_transfer *earlier)
{
	if (!(later->is_void || later->kind == TRANSFER_CREDIT) ||
	    !names_id(later, later->payment_id, earlier->payment_id))
		return false;
	return later->kind == TRANSFER_PAYMENT ||
	       (later->kind == earlier->kind && names_id(later, later->id, earlier->id));
}
