/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What was made and what was found become lines of text, which are compared. Blocks are read as
 * their reader's fold takes them, and belong to the worker that tw-src names.
 */
#include "tests/sim/refold.h"

#include <stdlib.h>

#include "common/base/memory.h"
#include "common/base/must.h"
#include "common/base/table.h"
#include "common/host/replay.h"
#include "common/reference/reference.h"
#include "common/runtime/archive.h"

#define AT_ONCE 64

struct lines {
	struct str *items;
	unsigned count, room;
};

/* A row of sums. */
struct row {
	const struct output *output;
	void *record;
};

/* All that workers sent. */
struct sent {
	struct lines lines;
	struct table rows;
};

struct refold {
	struct sim_world *w;
	const struct worker *const *all;
	const struct worker *worker; /* being folded */
	bool unarchived;
	struct sent made, found;
	struct memory_keys redis;
	struct arena memory;
};

/* ---- lines ---- */

static void add_line(struct lines *lines, struct str line)
{
	if (lines->count == lines->room) {
		lines->room = lines->room ? lines->room * 2 : 256;
		lines->items = memory_resize(lines->items, lines->room, sizeof(*lines->items));
	}
	lines->items[lines->count++] = line;
}

static void add_record(struct refold *f, struct lines *lines, const struct output *output,
                       const void *record)
{
	struct buf line;

	buf_init(&line, &f->memory);
	buf_printf(&line, "%s %s ", output->topic, output->type);
	record_encode(output->data, record, &line);
	add_line(lines, buf_str(&line));
}

/* `number`: of the events and letters that its shard sends. */
static void add_event(struct refold *f, struct lines *lines, const struct worker *worker,
                      int32_t shard, unsigned number, struct str topic, const struct message *m)
{
	add_line(lines,
	         arena_printf(&f->memory, "%s/%d sends %05u: %.*s %.*s %.*s%.*s", worker->topic,
	                      (int)shard, number, STR_ARG(topic), STR_ARG(m->key),
	                      STR_ARG(sim_header(m, "tw-reason")), STR_ARG(m->value)));
}

static bool row_same(const void *item, const void *key)
{
	const struct row *a = item, *b = key;

	return a->output == b->output && a->output->row_same(a->record, b->record);
}

/* An entry of a block: a line of its own, or added up. */
static void add_entry(struct refold *f, struct sent *sent, const struct output *output,
                      const void *record)
{
	struct row key = { output, (void *)(uintptr_t)record };
	uint64_t hash;
	struct row *row;

	if (output->form != OUTPUT_SUMMED) {
		add_record(f, &sent->lines, output, record);
		return;
	}
	hash = output->row_hash(record);
	row = table_find(&sent->rows, hash, row_same, &key);
	if (row) {
		must(output->row_add(row->record, record, &f->memory));
		return;
	}
	row = arena_alloc(&f->memory, sizeof(*row));
	*row = (struct row){ output, arena_alloc(&f->memory, output->data->size) };
	record_copy(output->data, record, row->record, &f->memory);
	table_add(&sent->rows, hash, row);
}

/* ---- what the fold hands out ---- */

struct shard_events {
	struct refold *f;
	unsigned sent;
};

static void made_event(void *to, int32_t partition, const struct output *output,
                       const struct outgoing *out)
{
	struct shard_events *events = to;
	struct message m = { .key = out->key,
		             .value = out->value,
		             .headers = out->headers,
		             .header_count = out->header_count };

	(void)output;
	add_event(events->f, &events->f->made.lines, events->f->worker, partition, ++events->sent,
	          out->topic, &m);
}

static void made_entry(void *to, int32_t partition, const struct output *output, const void *record,
                       int64_t offset)
{
	struct refold *f = ((struct shard_events *)to)->f;

	(void)partition;
	(void)offset;
	if (worker_of_topic(f->all, output->topic))
		add_entry(f, &f->made, output, record);
}

static void made_write(void *to, int32_t partition, const struct write *write)
{
	(void)partition;
	memory_keys_write(&((struct shard_events *)to)->f->redis, write);
}

/* Whose entry it is: that of the worker whose input tw-src names. */
static const struct output *maker_of(const struct refold *f, const struct message *m)
{
	struct str source = sim_header(m, "tw-src"), kind = sim_header(m, "tw-entry");
	struct str topic = str_split(&source, '/');

	for (const struct worker *const *w = f->all; *w; w++)
		for (const struct output *const *o = (*w)->outputs; *o; o++)
			if (str_eq_c(topic, (*w)->topic) && str_eq_c(kind, (*o)->type) &&
			    strcmp((*o)->topic, f->worker->topic) == 0)
				return *o;
	return NULL;
}

static void found_entry(void *to, const struct message *m, const void *record)
{
	struct refold *f = ((struct shard_events *)to)->f;
	const struct output *output;

	if (!sim_header(m, "tw-entry").ptr)
		return;
	output = maker_of(f, m);
	if (output)
		add_entry(f, &f->found, output, record);
	else
		sim_fail(f->w, "%s has a block of nobody: %.*s", f->worker->topic,
		         STR_ARG(m->value));
}

static struct rc read_reference(void *to, struct reference_store *store)
{
	struct refold *f = ((struct shard_events *)to)->f;
	int64_t next = reference_store_next(store);
	const struct message *m;

	while ((m = memory_broker_read(sim_broker(f->w), STR("reference"), 0, &next)))
		reference_store_add(store, m);
	reference_store_set_next(store, next);
	return OK;
}

static struct rc recall(void *to, int32_t partition, int64_t offset, struct arena *arena,
                        struct message *out)
{
	struct refold *f = ((struct shard_events *)to)->f;

	(void)arena;
	*out = *memory_broker_read(sim_broker(f->w), str_from_c(f->worker->topic), partition,
	                           &offset);
	return OK;
}

/* ---- one worker ---- */

static void take_entity(void *self, int32_t partition, const struct cell *cell)
{
	struct refold *f = self;
	const struct entity *entity = cell->entity;
	const struct record_type *type = entity->type;
	struct str key = arena_join(&f->memory, (struct str[]){ entity->prefix, cell->id }, 2);
	struct buf value;

	(void)partition;
	if (entity->form == ENTITY_DOCUMENT) {
		buf_init(&value, &f->memory);
		record_encode(type, cell->record, &value);
		memory_keys_set(&f->redis, key, buf_str(&value));
		return;
	}
	for (unsigned i = 0; i < type->field_count; i++) {
		int64_t figure = *(const int64_t *)(const void *)((const char *)cell->record +
		                                                  type->fields[i].offset);

		if (figure)
			memory_keys_set_field(&f->redis, STORED_HASH, key, type->fields[i].name,
			                      arena_printf(&f->memory, "%lld", (long long)figure));
	}
}

static void fold_log(struct refold *f, struct replay *replay, int32_t partition)
{
	struct message messages[AT_ONCE];
	const struct message *m;
	unsigned count = 0;
	int64_t next = 0;
	struct str topic = str_from_c(f->worker->topic);

	while ((m = memory_broker_read(sim_broker(f->w), topic, partition, &next))) {
		if (f->unarchived && sim_between(m->value, "\"tallyworks.entities.", "\"").ptr)
			continue;
		messages[count++] = *m;
		if (count < AT_ONCE)
			continue;
		must(rc_ok(replay_fold(replay, partition, messages, count)));
		replay_settle(replay, partition, false);
		count = 0;
	}
	must(rc_ok(replay_fold(replay, partition, messages, count)));
	replay_settle(replay, partition, true);
}

static void found_events(struct refold *f, int32_t partition)
{
	unsigned count, sent = 0;
	const struct sim_output *all = sim_outputs(f->w, f->worker, partition, &count);

	for (unsigned i = 0; i < count; i++)
		if (!sim_header(all[i].message, "tw-entry").ptr)
			add_event(f, &f->found.lines, f->worker, partition, ++sent, all[i].topic,
			          all[i].message);
}

static void fold_worker(struct refold *f)
{
	struct shard_events events = { .f = f };
	const struct replay_sink sink = { .to = &events,
		                          .input = found_entry,
		                          .output = made_event,
		                          .entry = made_entry,
		                          .write = made_write,
		                          .reference = read_reference,
		                          .recall = recall };
	struct str topic = str_from_c(f->worker->topic), metadata;
	int32_t partitions = memory_broker_partitions(sim_broker(f->w), topic);
	const struct replay_options options = { .topic_prefix = STR(""),
		                                .group_prefix = STR(""),
		                                .partitions = partitions,
		                                .batch_records = AT_ONCE };
	struct reference_store *reference = reference_store_new();
	struct replay *replay = replay_new(f->worker, &options, reference, &sink);

	for (int32_t p = 0; p < partitions; p++) {
		struct cursor_metadata k;

		memory_broker_cursor(sim_broker(f->w),
		                     arena_printf(&f->memory, "tallyworks-%s", f->worker->name), p,
		                     &metadata);
		must(cursor_metadata_parse(metadata, &k));
		events.sent = 0;
		replay_begin(replay, p, &k);
		fold_log(f, replay, p);
		replay_entities(replay, p, take_entity, f);
		found_events(f, p);
	}
	replay_free(replay);
	reference_store_free(reference);
}

/* ---- comparing ---- */

static int by_text(const void *a, const void *b)
{
	return str_cmp(*(const struct str *)a, *(const struct str *)b);
}

/* Sums of rows that cancel out may have gone out or not. */
static void finish(struct refold *f, struct sent *sent)
{
	const struct row *row;
	size_t cursor = 0;

	while ((row = table_next(&sent->rows, &cursor)) != NULL)
		add_record(f, &sent->lines, row->output, row->record);
	if (sent->lines.count)
		qsort(sent->lines.items, sent->lines.count, sizeof(*sent->lines.items), by_text);
}

static void compare_sent(struct refold *f)
{
	const struct lines *made = &f->made.lines, *found = &f->found.lines;

	finish(f, &f->made);
	finish(f, &f->found);
	for (unsigned i = 0; i < made->count || i < found->count; i++) {
		struct str want = i < made->count ? made->items[i] : STR("(nothing)");
		struct str have = i < found->count ? found->items[i] : STR("(nothing)");

		if (str_eq(want, have))
			continue;
		sim_fail(f->w, "sent was %.*s\nnot %.*s", STR_ARG(have), STR_ARG(want));
		return;
	}
}

/* Where the entity is archived, and Redis says where, it becomes that offset. */
static void archive_as_found(struct refold *f, const struct worker *worker,
                             const struct entity *entity, struct str key)
{
	struct str id = str_from(key, entity->prefix.len), topic = str_from_c(worker->topic);
	struct str name = arena_join(&f->memory, (struct str[]){ entity->archive_prefix, id }, 2);
	const struct stored *found = memory_keys_find(&sim_store(f->w)->keys, name);
	int32_t partitions = memory_broker_partitions(sim_broker(f->w), topic);
	struct tallyworks_entities_archived record;
	struct str text, made;
	int64_t offset;

	if (!found)
		return;
	must(archive_offset(found->value, &offset));
	must(archive_decode(memory_broker_read(sim_broker(f->w), topic,
	                                       entity_partition(entity, id, partitions), &offset),
	                    entity, &f->memory, &record));
	text = archive_document(&record, id);
	made = memory_keys_find(&f->redis, key)->value;
	if (str_starts(text, STR(" "))) /* the simulation's way to write it otherwise */
		text = str_from(text, 1);
	if (!text.ptr || !str_eq(text, made))
		sim_fail(f->w, "archived is %.*s\nnot %.*s", STR_ARG(text), STR_ARG(made));
	memory_keys_set(&f->redis, name, found->value);
	memory_keys_remove(&f->redis, key);
}

static void archive_all_as_found(struct refold *f)
{
	size_t count;
	const struct stored **all = memory_keys_sorted(&f->redis, &count);

	for (size_t i = 0; i < count; i++) {
		struct str key = arena_str(&f->memory, all[i]->key);

		for (const struct worker *const *w = f->all; *w; w++)
			for (const struct entity *const *e = (*w)->entities; *e; e++)
				if ((*e)->archive_since && str_starts(key, (*e)->prefix))
					archive_as_found(f, *w, *e, key);
	}
	free(all);
}

static void compare_redis(struct refold *f)
{
	struct buf made, found;
	struct str want, have;

	buf_init(&made, &f->memory);
	buf_init(&found, &f->memory);
	memory_keys_dump(&f->redis, false, &made);
	memory_keys_dump(&sim_store(f->w)->keys, false, &found);
	want = buf_str(&made);
	have = buf_str(&found);
	while (want.len || have.len) {
		struct str a = str_split(&have, '\n'), b = str_split(&want, '\n');

		if (str_eq(a, b))
			continue;
		sim_fail(f->w, "Redis has %.*s\nnot %.*s", STR_ARG(a), STR_ARG(b));
		return;
	}
}

static void refold(struct sim_world *w, const struct worker *const *all, bool unarchived)
{
	struct refold f = { .w = w, .all = all, .unarchived = unarchived };

	arena_init(&f.memory, 65536);
	table_init(&f.made.rows);
	table_init(&f.found.rows);
	memory_keys_init(&f.redis);
	memory_keys_begin(&f.redis);
	for (const struct worker *const *worker = all; *worker; worker++) {
		f.worker = *worker;
		fold_worker(&f);
	}
	if (!sim_failed(w))
		compare_sent(&f);
	if (unarchived)
		archive_all_as_found(&f);
	if (!sim_failed(w))
		compare_redis(&f);
	memory_keys_release(&f.redis);
	table_release(&f.made.rows);
	table_release(&f.found.rows);
	free(f.made.lines.items);
	free(f.found.lines.items);
	arena_release(&f.memory);
}

void refold_compare(struct sim_world *w, const struct worker *const *all)
{
	refold(w, all, false);
}

void refold_compare_unarchived(struct sim_world *w, const struct worker *const *all)
{
	refold(w, all, true);
}
