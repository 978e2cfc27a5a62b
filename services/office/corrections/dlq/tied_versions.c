/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/dlq/tied_versions.h"

#include "common/base/hash.h"
#include "common/base/id_map.h"
#include "common/base/limits.h"
#include "common/runtime/event_reading.h"
#include "services/lib/text/json_text.h"
#include "services/shared/record_version.h"

struct tie {
	const struct tied_version *version;
	struct tie *next;   /* The next tie of the same entity. */
	int64_t arrival_ms; /* This is 0 until the rejected record has been read. */
	bool is_repeated, lacks_history;
};

struct entity_ties {
	struct str entity_id;
	struct tie *first;
};

struct search {
	const struct dlq *dlq;
	struct tie *ties;
	unsigned count;
	struct id_map entities;
	struct log_span *spans;
	struct arena *scratch;
	int32_t partition;
	bool reads_other_partitions;
	int64_t first_ms; /* The time of the first record that was read from the partition. */
};

/* An invalid event is not forwarded, so the earlier versions of a misplaced one can be anywhere. */
static bool concerns_partition(const struct search *s, const struct tie *tie)
{
	const struct tied_version *version = tie->version;

	if (!s->reads_other_partitions)
		return version->partition == s->partition;
	return tie->arrival_ms && version->partition != s->partition &&
	       version->partition != hash_partition(version->entity_id, s->dlq->fleet->partitions);
}

static bool precedes_rejection(const struct search *s, const struct tie *tie,
                               const struct message *message)
{
	return s->reads_other_partitions ? message->broker_ms <= tie->arrival_ms
	                                 : message->offset < tie->version->offset;
}

static struct tie *ties_of_event(const struct search *s, const struct envelope *envelope)
{
	const struct input *input = input_find(s->dlq->fleet->worker->inputs, envelope->event.type);
	const struct entity_ties *entity =
		input ? id_map_find(&s->entities,
	                            json_text_at(envelope->data, input->data->fields[0].name.ptr))
		      : NULL;

	return entity ? entity->first : NULL;
}

static bool is_accepted(const struct tied_version *version, const struct event *event,
                        int64_t digest)
{
	if (version->accepted_id.ptr)
		return str_eq(event->id, version->accepted_id) &&
		       event->time_ms == version->as_of_ms;
	return digest == version->accepted_digest && event->as_of_us == version->as_of_us;
}

static void compare_record(void *self, const struct message *message)
{
	struct search *s = self;
	const struct fleet *input = s->dlq->fleet;
	struct envelope envelope;
	struct tie *tie;
	int64_t digest = 0;
	struct fault fault;

	if (!s->first_ms)
		s->first_ms = message->broker_ms;
	arena_clear(s->scratch);
	if (!envelope_decode_lenient(message, str_from_c(input->topic), s->partition, s->scratch,
	                             &envelope, &fault))
		return;
	tie = ties_of_event(s, &envelope);
	if (tie && event_reading_decode_stored(input->worker, s->dlq->store, &envelope, s->scratch))
		digest = version_content_digest(envelope.event.content);
	for (; tie; tie = tie->next) {
		if (!concerns_partition(s, tie))
			continue;
		if (!s->reads_other_partitions && message->offset == tie->version->offset)
			tie->arrival_ms = message->broker_ms;
		tie->is_repeated |= is_accepted(tie->version, &envelope.event, digest) &&
		                    precedes_rejection(s, tie, message);
	}
}

static int64_t earliest_arrival_ms(const struct tie *tie)
{
	return MAX(tie->version->as_of_ms - LIMIT_TIME_AHEAD_MS, 0);
}

static struct rc search_partition(struct search *s)
{
	struct kafka_cluster *cluster = s->dlq->session->cluster;
	const char *topic = s->dlq->fleet->topic;
	int64_t from_ms = INT64_MAX, last_ms = 0, next;
	struct log_span span = { 0, 0 }, kept = s->spans[s->partition];

	FOR_EACH_N (const struct tie, tie, s->ties, s->count)
		if (concerns_partition(s, tie)) {
			from_ms = MIN(from_ms, earliest_arrival_ms(tie));
			last_ms = MAX(last_ms, tie->arrival_ms);
			span.end = MAX(span.end, tie->version->offset + 1);
		}
	if (from_ms == INT64_MAX)
		return OK;
	TRY(kafka_cluster_offset_at(cluster, topic, s->partition, from_ms, &span.start));
	if (s->reads_other_partitions)
		TRY(kafka_cluster_offset_at(cluster, topic, s->partition, last_ms + 1, &span.end));
	span.end = MIN(span.end, kept.end);
	s->first_ms = 0;
	if (span.start < span.end)
		TRY(kafka_cluster_read_span(cluster, topic, s->partition, span, compare_record, s,
		                            &next));
	FOR_EACH_N (struct tie, tie, s->ties, s->count)
		if (concerns_partition(s, tie) && kept.start > 0 && span.start <= kept.start)
			tie->lacks_history |=
				!s->first_ms || s->first_ms >= earliest_arrival_ms(tie);
	return OK;
}

static struct rc search_partitions(struct search *s)
{
	for (s->partition = 0; s->partition < s->dlq->fleet->partitions; s->partition++)
		TRY(search_partition(s));
	return OK;
}

struct rc tied_versions_mark(const struct dlq *dlq, const struct tied_versions *versions)
{
	SCOPED_ARENA(memory, 65536);
	SCOPED_ARENA(scratch, 65536);
	struct search s = { .dlq = dlq,
		            .count = versions->count,
		            .entities = ID_MAP(struct entity_ties, &memory),
		            .scratch = &scratch };

	if (!s.count)
		return OK;
	s.ties = arena_alloc(&memory, s.count * sizeof(*s.ties));
	for (unsigned i = 0; i < s.count; i++) {
		struct entity_ties *entity = id_map_get(&s.entities, versions->items[i].entity_id);

		s.ties[i] = (struct tie){ .version = &versions->items[i], .next = entity->first };
		entity->first = &s.ties[i];
	}
	s.spans = arena_alloc(&memory, (size_t)dlq->fleet->partitions * sizeof(*s.spans));
	TRY(kafka_cluster_spans(dlq->session->cluster, dlq->fleet->topic, dlq->fleet->partitions,
	                        s.spans));
	TRY(search_partitions(&s));
	s.reads_other_partitions = true;
	TRY(search_partitions(&s));
	FOR_EACH_N (const struct tie, tie, s.ties, s.count)
		if (tie->is_repeated || (tie->arrival_ms && !tie->lacks_history))
			tie->version->entry->corrected = !tie->is_repeated;
	return OK;
}
