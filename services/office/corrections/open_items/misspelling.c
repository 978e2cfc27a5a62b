/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/open_items/misspelling.h"

#include "common/codec/unknown_fields.h"
#include "common/runtime/event_reading.h"
#include "common/runtime/ignored_fields.h"
#include "services/lib/text/json_text.h"
#include "services/lib/text/visible.h"

struct search {
	struct session *session;
	const struct ignored_fields_entry *entry;
	const struct fleet *input;
	int32_t partition;
	struct arena *scratch;
	struct misspelling *found;
};

static struct str keep_visible(const struct search *s, struct str text)
{
	return arena_str(s->session->memory, visible_text(text, VISIBLE_LINE, s->scratch));
}

static void inspect_record(void *self, const struct message *message)
{
	struct search *s = self;
	const struct worker *worker = s->input->worker;
	const struct record_type *type;
	const struct input *input;
	struct envelope envelope;
	struct fault fault;

	arena_clear(s->scratch);
	if (s->found->name.ptr ||
	    !envelope_decode_lenient(message, str_from_c(s->input->topic), s->partition, s->scratch,
	                             &envelope, &fault) ||
	    !str_eq(source_short_name(envelope.event.source), s->entry->source))
		return;
	input = input_find(worker->inputs, envelope.event.type);
	type = input ? event_reading_select(worker, NULL, input->data, &envelope) : NULL;
	if (!type || !envelope_data(&envelope, type, s->scratch, &fault))
		return;
	FOR_EACH_REPORTED (unknown, envelope.reading.unknown) {
		const struct field *meant = unknown_field_resembles(unknown, worker->logic_version);

		if (meant && str_eq(meant->name, s->entry->field))
			*s->found = (struct misspelling){
				keep_visible(s, unknown->name),
				keep_visible(s,
				             json_text_at(envelope.data, type->fields[0].name.ptr))
			};
	}
}

static struct rc search_topic(struct search *s)
{
	struct kafka_cluster *cluster = s->session->cluster;
	const char *topic = s->input->topic;
	int64_t at_ms = s->entry->last_received_ms, next;
	struct log_span *kept, span;

	TRY(session_spans(s->session, s->input, &kept));
	for (int32_t p = 0; p < s->input->partitions && !s->found->name.ptr; p++) {
		s->partition = p;
		TRY(kafka_cluster_offset_at(cluster, topic, p, at_ms, &span.start));
		TRY(kafka_cluster_offset_at(cluster, topic, p, at_ms + 1, &span.end));
		span.end = MIN(span.end, kept[p].end);
		if (span.start < span.end)
			TRY(kafka_cluster_read_span(cluster, topic, p, span, inspect_record, s,
			                            &next));
	}
	return OK;
}

struct misspelling misspelling_find(struct session *session,
                                    const struct ignored_fields_entry *entry)
{
	SCOPED_ARENA(scratch, 65536);
	struct misspelling found = { 0 };
	struct search s = { session, entry, .scratch = &scratch, .found = &found };
	struct fleet inputs[FLEETS_MOST];
	unsigned count;

	if (!rc_ok(session_fleets(session, NULL, inputs, &count)))
		return found;
	for (s.input = inputs; s.input < inputs + count && !found.name.ptr; s.input++)
		if (s.input->worker->ignored_fields && !rc_ok(search_topic(&s)))
			break;
	return found;
}
