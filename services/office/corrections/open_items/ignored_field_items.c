/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/open_items/ignored_field_items.h"

#include "common/base/message_text.h"
#include "common/runtime/ignored_fields.h"
#include "services/lib/query/shards.h"
#include "services/office/corrections/open_items/misspelling.h"
#include "services/office/pay/used_fields.h"
#include "services/shared/area.h"
#include "services/shared/fold.h"

/* Finding a misspelling reads Kafka, so only this many items name theirs. */
#define MAX_NAMED_MISSPELLINGS 8

static void add_document(const struct ignored_fields *document, struct id_map *totals)
{
	FOR_EACH (const struct ignored_fields_entry, entry, document->fields) {
		struct ignored_total *total = id_map_get(
			totals, ignored_field_key(entry->source, entry->field, totals->arena));

		total->sum.source = entry->source;
		total->sum.field = entry->field;
		if (entry->last_received_ms >= total->sum.last_received_ms) {
			total->sum.misspelled = entry->misspelled;
			total->sum.needs = entry->needs;
		}
		FOR_EACH (const struct ignored_fields_example, example, entry->examples)
			LIST_APPEND(totals->arena, total->sum.examples, *example);
		total->sum.events += entry->events;
		total->sum.last_received_ms =
			MAX(total->sum.last_received_ms, entry->last_received_ms);
	}
}

static void add_unknown(const struct ignored_fields *document, struct id_map *totals)
{
	FOR_EACH (const struct ignored_fields_unknown, entry, document->unknown) {
		struct ignored_fields_unknown *total = id_map_get(totals, entry->source);

		total->events += entry->events;
	}
}

typedef void add_document_fn(const struct ignored_fields *, struct id_map *totals);

/* A worker that has never run has no checkpoint, and therefore no partitions to read. */
static struct rc add_worker(struct query *q, const struct worker *worker, add_document_fn *add,
                            struct id_map *totals)
{
	const struct redis_answer *meta = query_shard_meta(q, worker, 0);
	const struct ignored_fields **documents;
	int64_t partitions;

	TRY(query_run(q));
	partitions = integer_or(reply_field(meta, "partitions"), 0);
	if (partitions <= 0 || partitions > MAX_SHARDS)
		return OK;
	documents = arena_alloc(q->arena, (size_t)partitions * sizeof(void *));
	for (int p = 0; p < partitions; p++)
		documents[p] = QUERY_RECORD(q, ignored_fields,
		                            ROLE_KEY(KEY_IGNORED, str_from_c(worker->topic),
		                                     arena_printf(q->arena, "%d", p)));
	TRY(query_run(q));
	for (int p = 0; p < partitions; p++)
		add(documents[p], totals);
	return OK;
}

static struct rc add_workers(struct session *session, add_document_fn *add, struct id_map *totals)
{
	struct query q = session_query(session);

	for (unsigned i = 0; workers[i]; i++)
		if (workers[i]->ignored_fields)
			TRY(add_worker(&q, workers[i], add, totals));
	return OK;
}

struct rc ignored_fields_of_worker(struct session *session, const struct worker *worker,
                                   struct id_map *out)
{
	struct query q = session_query(session);

	*out = ID_MAP(struct ignored_total, session->memory);
	return worker->ignored_fields ? add_worker(&q, worker, add_document, out) : OK;
}

struct rc unknown_fields_by_source(struct session *session, struct id_map *out)
{
	*out = ID_MAP(struct ignored_fields_unknown, session->memory);
	return add_workers(session, add_unknown, out);
}

/* Publishing a unit moves its records, so their events no longer count. */
static struct ignored_fields_entry without_published(struct ignored_fields_entry sum,
                                                     const struct reference *ref,
                                                     struct arena *arena)
{
	const struct ignored_fields_example_list all = sum.examples;

	sum.examples = (struct ignored_fields_example_list){ 0 };
	FOR_EACH (const struct ignored_fields_example, example, all) {
		if (area_is_known(ref, example->value, example->time_ms))
			sum.events -= example->events;
		else if (sum.examples.count < IGNORED_MAX_EXAMPLES &&
		         !FIND_BY(sum.examples, value, example->value))
			LIST_APPEND(arena, sum.examples, *example);
	}
	return sum;
}

static struct str examples_text(const struct ignored_fields_example_list *examples,
                                struct arena *arena)
{
	struct buf text = { .arena = arena };

	FOR_EACH (const struct ignored_fields_example, one, *examples) {
		const char *field = one->lead_id.ptr ? "lead_id" : "visit_id";
		struct str id = one->lead_id.ptr ? one->lead_id : one->visit_id;

		if (one->order_id.ptr) {
			field = "order_id";
			id = one->order_id;
		}
		buf_printf(&text, "%s\"%.*s\" (%s %.*s)", text.len ? ", " : "", STR_ARG(one->value),
		           field, STR_ARG(id));
	}
	return buf_str(&text);
}

/* The examples are limited, so all that remain may have been published. */
static struct str area_message(const struct ignored_fields_entry *sum, struct str latest,
                               struct arena *arena)
{
	struct str examples = examples_text(&sum->examples, arena);

	if (!examples.len)
		return message_printf(
			arena,
			"The field %.*s from source %.*s had more unknown values than can be "
			"listed (events: %lld). Check that all of that source's cities and regions "
			"are published. Then accept this item.",
			STR_ARG(sum->field), STR_ARG(sum->source), (long long)sum->events);
	return message_printf(
		arena,
		"The field %.*s from source %.*s names no published city or region (events: %lld, "
		"latest: %.*s). Examples: %.*s. Publish each missing unit, and its records will "
		"count in it. If an ID is wrong, have the sender correct the records, and then "
		"accept this item.",
		STR_ARG(sum->field), STR_ARG(sum->source), (long long)sum->events, STR_ARG(latest),
		STR_ARG(examples));
}

static struct str misspelled_message(struct session *session,
                                     const struct ignored_fields_entry *sum, struct str latest,
                                     unsigned *lookups)
{
	struct misspelling found = { 0 };

	if ((*lookups)++ < MAX_NAMED_MISSPELLINGS)
		found = misspelling_find(session, sum);
	if (found.name.ptr)
		return message_printf(
			session->memory,
			"Events from source %.*s lack the field %.*s, but have the similar name "
			"%.*s, which was ignored (events: %lld, latest: %.*s, for %.*s). If the "
			"field should apply, have the sender correct the name and amend the "
			"affected records. Then accept this item.",
			STR_ARG(sum->source), STR_ARG(sum->field), STR_ARG(found.name),
			(long long)sum->events, STR_ARG(latest), STR_ARG(found.subject));
	return message_printf(
		session->memory,
		"Events from source %.*s lack the field %.*s, but have a similar name that "
		"was ignored (events: %lld, latest: %.*s). If the field should apply, have "
		"the sender correct the name and amend the affected records. Then accept "
		"this item.",
		STR_ARG(sum->source), STR_ARG(sum->field), (long long)sum->events, STR_ARG(latest));
}

static void add_item(struct item_search *search, const struct ignored_total *total,
                     bool affects_pay, unsigned *lookups)
{
	struct arena *arena = search->session->memory;
	const struct ignored_fields_entry open =
		without_published(total->sum, &search->snapshot->reference, arena);
	const struct ignored_fields_entry *sum = &open;
	int32_t day = business_day(&search->snapshot->reference, sum->last_received_ms);
	struct str latest = period_in_arena(PERIOD_DAY, day, arena);
	struct open_item item = { .kind = IGNORED_FIELD_ITEM,
		                  .key = total->key,
		                  .subject = sum->source,
		                  .only_informs = !affects_pay };

	if (!sum->events ||
	    open_item_settlement(search->snapshot, IGNORED_FIELD_ITEM, total->key, arena))
		return;
	if (str_eq_c(sum->needs, AREA_NEEDS))
		item.message = area_message(sum, latest, arena);
	else if (sum->needs.ptr)
		item.message = message_printf(
			arena,
			"The field %.*s from source %.*s has no effect without %.*s (events: %lld, "
			"latest: %.*s). If the field should apply, have the sender add the missing "
			"field and correct the affected records. Then accept this item.",
			STR_ARG(sum->field), STR_ARG(sum->source), STR_ARG(sum->needs),
			(long long)sum->events, STR_ARG(latest));
	else if (sum->misspelled)
		item.message = misspelled_message(search->session, sum, latest, lookups);
	else
		item.message = message_printf(
			arena,
			"The field %.*s from source %.*s was ignored before the upgrade (events: "
			"%lld, latest: %.*s). If the field should apply, have the sender send the "
			"data again with new event IDs. Then accept this item.",
			STR_ARG(sum->field), STR_ARG(sum->source), (long long)sum->events,
			STR_ARG(latest));
	open_item_add(search, item);
}

static struct rc find(struct item_search *search)
{
	const struct reference *ref = &search->snapshot->reference;
	struct query q = session_query(search->session);
	struct id_map totals = ID_MAP(struct ignored_total, q.arena), of_paid_events = totals;
	unsigned lookups = 0;

	TRY(add_workers(search->session, add_document, &totals));
	for (unsigned i = 0; totals.count && workers[i]; i++)
		if (workers[i]->ignored_fields && paid_event_prefix(ref, workers[i], q.arena))
			TRY(add_worker(&q, workers[i], add_document, &of_paid_events));
	FOR_EACH_IN_MAP (const struct ignored_total, total, totals)
		add_item(search, total,
		         id_map_find(&of_paid_events, total->key) &&
		                 field_can_affect_pay(ref, total->sum.field, q.arena),
		         &lookups);
	return OK;
}

const struct item_provider ignored_field_items = { .find = find };
