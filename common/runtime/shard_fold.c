/* SPDX-License-Identifier: Apache-2.0 */
/*
 * B1 to B3 of a shard: from taken records to a batch.
 *
 * A chunk is decoded, its cold entities are loaded, its items are folded one by
 * one into the open batch. The fold stops only between records: for a load, for
 * archive records, or before a marker whose reference data is not read yet, and goes
 * on from there.
 */
#include "common/base/failpoint.h"
#include "common/base/limits.h"
#include "common/base/log.h"
#include "common/base/must.h"
#include "common/runtime/budget.h"
#include "common/runtime/entity_view.h"
#include "common/runtime/mutant.h"
#include "common/runtime/shard.h"
#include "events.h"

#define FORGED_PIN_MS 30000 /* a marker of a pin that nobody wrote is passed over after this */

/* ---- what a fold is given ----------------------------------------------------- */

void *view_at(struct view *v, unsigned n)
{
	must(n < v->count);
	return v->cells[n]->record;
}

static bool ends_with_parts(struct str id, const struct str *parts, size_t count)
{
	while (count > 0 && str_ends(id, parts[count - 1]))
		id.len -= parts[--count].len;
	return count == 0;
}

unsigned view_find(const struct view *v, const struct entity *entity, const struct str *parts,
                   size_t count)
{
	for (unsigned n = 0;; n++) {
		must(n < v->count);
		if (v->cells[n]->entity == entity && ends_with_parts(v->cells[n]->id, parts, count))
			return n;
	}
}

bool view_lookup(const struct view *v, const struct entity *entity, struct str id, unsigned *n)
{
	for (*n = 0; *n < v->count; ++*n)
		if (v->cells[*n]->entity == entity && str_eq(v->cells[*n]->id, id))
			return true;
	return false;
}

struct arena *view_arena(struct view *v, unsigned n)
{
	must(n < v->count);
	return &v->cells[n]->memory;
}

bool view_exists(const struct view *v, unsigned n)
{
	must(n < v->count);
	return v->cells[n]->archived_at || cell_is_held(v->cells[n]);
}

void view_leave(struct view *v, unsigned n)
{
	must(n < v->count && n < 64);
	for (unsigned i = 0; i < v->count && i < 64; i++)
		v->left |= (uint64_t)(v->cells[i] == v->cells[n]) << i;
}

void view_mark(struct view *v, unsigned n)
{
	must(n < v->count);
	v->cells[n]->marked = true;
}

struct str view_keep(struct view *v, unsigned n, struct str text)
{
	must(n < v->count);
	return arena_str(&v->cells[n]->memory, text);
}

void *view_push(struct view *v, unsigned n, struct list *list, size_t item_size)
{
	must(n < v->count);
	if (list->count == list->room) {
		uint32_t room = list->room ? list->room * 2 : 2;
		void *items = arena_alloc(&v->cells[n]->memory, room * item_size);
		if (list->count)
			memcpy(items, list->items, list->count * item_size);
		list->items = items;
		list->room = room;
	}
	void *item = (char *)list->items + list->count++ * item_size;
	memset(item, 0, item_size);
	return item;
}

/* ---- the open batch ------------------------------------------------------------- */

static bool batch_is_full(const struct shard *s, const struct batch *b)
{
	const struct process_options *o = s->setting->options;
	unsigned shards = s->setting->owned;

	return b->records >= o->batch_records ||
	       batch_bytes(b) + b->document_bytes >= o->batch_bytes ||
	       b->records >= share_of(LIMIT_BATCH_RECORDS, shards) ||
	       b->pairs + b->weight >= FLUSH_MAX_VALUES;
}

/* Brings the batch up to where the fold stands; below K it is settled at once. */
static void close_step(struct shard *s, int64_t now_ms)
{
	struct batch *b = s->open;
	if (!b)
		return;
	if (s->chunk.folded)
		s->standing.last_record =
			fingerprint_of(s->chunk.items[s->chunk.folded - 1].message);
	shard_digest_folded(s);
	if (b->suppressed && s->standing.position == s->output_cursor && !shard_replay_matches(s)) {
		s->replay_differs = true; /* The batch stays open, so R never reaches K. */
		return;
	}
	b->after = s->standing;
	if (b->suppressed) {
		s->open = NULL;
		batch_seal(b);
		if (s->sums.count == 0 && s->sums.told < b->after.position)
			s->sums.told = b->after.position;
		b->told = s->sums.told;
		shard_settle(s, b);
	} else if (batch_is_full(s, b)) {
		shard_seal_open(s, now_ms);
	}
}

/* ---- items ------------------------------------------------------------------------ */

static void count_item(struct shard *s, struct batch *b, const struct message *m)
{
	b->records++;
	if (!b->suppressed)
		s->setting->queued_records++;
	if (s->standing.position > m->offset) /* a further entry of a block */
		return;
	s->standing.position = m->offset + 1;
	s->standing.broker_ms = m->broker_ms;
	s->setting->stats->records++;
}

/* Never what a record says, but for the trace that it belongs to. */
static void log_refusal(const struct shard *s, const struct item *item, enum reason reason)
{
	struct str trace = item->event.traceparent;

	if (!trace_is_valid(trace))
		trace = message_trace(item->message);
	log_info("record_refused", LOG_STR("topic", s->setting->batches->topic),
	         LOG_INT("partition", s->partition), LOG_INT("offset", item->message->offset),
	         LOG_TEXT("reason", reason_code(reason)),
	         trace.ptr ? LOG_STR("traceparent", trace) : LOG_END, LOG_END);
}

static void refuse_item(struct shard *s, struct batch *b, const struct item *item,
                        enum reason reason, const char *path)
{
	s->setting->stats->rejected[reason]++;
	if (!b->suppressed)
		log_refusal(s, item, reason);
	batch_refuse(b, &(struct refused){ .message = item->message,
	                                   .value = chunk_item_value(&s->chunk, item),
	                                   .offset = item->message->offset,
	                                   .reason = reason,
	                                   .path = path });
}

/* Where the entity expects another instant than before. */
static void tell_timers(struct shard *s, struct cell *cell)
{
	int64_t due_ms = cell->entity->due_ms(cell->record);
	if (due_ms == cell->timer_ms)
		return;
	cell->timer_ms = due_ms;
	timers_set(&s->timers, cell_member(cell, &s->chunk.memory), due_ms);
}

/* An entity that is new and was only looked at leaves nothing behind. */
static bool is_untouched(const struct cell *cell)
{
	const char *record = cell->record;
	size_t size = cell->entity->type->size;

	return cell->entity->form == ENTITY_DOCUMENT && !cell->exists && record[0] == 0 &&
	       memcmp(record, record + 1, size - 1) == 0;
}

static void mark_changed(struct shard *s, struct batch *b, const struct item *item,
                         const struct view *view)
{
	for (unsigned i = 0; i < view->count; i++) {
		struct cell *cell = view->cells[i];
		if ((view->left && i < 64 && view->left >> i & 1) ||
		    (cell->entity->is_marked && !cell->marked) || is_untouched(cell))
			continue;
		cell->marked = false;
		cell->changed_at = item->message->offset + 1;
		if (!MUTANT(archive_kept))
			cell->archived_at = 0;
		cache_count(&s->cache, cell);
		batch_changed(b, cell);
		if (cell->entity->due_ms)
			tell_timers(s, cell);
	}
}

static void finish_verdict(struct shard *s, struct batch *b, struct item *item,
                           const struct view *view, struct verdict verdict)
{
	struct process_stats *stats = s->setting->stats;
	switch (verdict.kind) {
	case VERDICT_APPLY:
		stats->applied++;
		mark_changed(s, b, item, view);
		if (item->event.has_time && item->event.time_ms > s->standing.watermark_ms)
			s->standing.watermark_ms = item->event.time_ms;
		break;
	case VERDICT_SKIP: stats->skipped++; break;
	case VERDICT_REJECT: refuse_item(s, b, item, verdict.reason, verdict.note); break;
	}
}

/* The verdict does not matter, because an event that lost its fields may look like a duplicate. */
static void count_ignored_fields(struct shard *s, struct batch *b, const struct item *item,
                                 struct view *entities)
{
	struct view view = { s->chunk.cells + item->ignored_cell, 1, 0 };
	struct event_reading reading = { .logic_version = s->standing.logic,
		                         .undeclared = item->ignored,
		                         .unknown = item->unknown };
	struct ignored_metrics *metrics = b->suppressed ? NULL : s->setting->ignored_metrics;
	const struct field_dependency *row = s->setting->worker->field_dependencies;
	struct reference ref = { s->setting->reference, s->standing.pin, s->standing.logic };

	ignored_fields_count(&item->event, &reading, &view, metrics, &b->fold_memory);
	for (; (row = unmet_dependency(row, item->input, &item->event, ref.logic_version, &ref));
	     row++)
		if (!row->is_unmet_in_state || row->is_unmet_in_state(entities))
			ignored_fields_count_unmet(&item->event, row, entities, &view, metrics,
			                           &b->fold_memory);
	mark_changed(s, b, item, &view);
}

void effects_report_ignored(struct effects *out, int64_t offset, const char *reason)
{
	const struct batch_setting *setting = out->batch->setting;

	if (setting->on_ignored)
		setting->on_ignored(setting->on_ignored_to, offset, reason);
}

static void fold_event(struct shard *s, struct batch *b, struct item *item, fold_fn *fold)
{
	struct view view = { item->cell_count ? s->chunk.cells + item->first_cell : NULL,
		             item->cell_count, 0 };
	struct effects effects = { b, &item->event, false };
	struct reference reference = { s->setting->reference, s->standing.pin, s->standing.logic };
	b->source_place = str_of(NULL, 0);
	b->after.logic = s->standing.logic; /* The gates of sorted sets depend on it. */
	s->setting->stats->events++;
	FAIL_POINT_AT("fold", s->partition, item->message->offset);
	struct verdict verdict =
		worker_admit(s->setting->worker, s->standing.logic, &item->event, &b->fold_memory);
	if (verdict.kind == VERDICT_APPLY)
		verdict = fold(&item->event, &view, &reference, &effects);
	finish_verdict(s, b, item, &view, verdict);
	if (verdict.kind == VERDICT_SKIP)
		effects_report_ignored(&effects, item->message->offset, verdict.note);
	if (effects.keeps_changes && verdict.kind != VERDICT_APPLY)
		mark_changed(s, b, item, &view);
	if (item->ignored || item->unknown || item->has_unmet_dependency)
		count_ignored_fields(s, b, item, &view);
	arena_clear(&b->fold_memory);
}

/* An instant later than the record's broker timestamp, or one the entity does not expect, is not
 * ours (a repeated, stale or forged one). */
static void fold_timer(struct shard *s, struct batch *b, struct item *item, int64_t now_ms)
{
	const struct tallyworks_timer_due *due = item->event.data;
	struct cell *cell = s->chunk.cells[item->first_cell];
	s->setting->stats->timers++;
	if (due->due_ms == 0 || !s->setting->worker->on_timer)
		return;
	if (cell->entity->due_ms(cell->record) != due->due_ms && !MUTANT(timer_unchecked))
		return;
	struct due_entry entry = { cell_member(cell, &s->chunk.memory), due->due_ms };
	if (due->due_ms <= item->event.broker_ms) {
		cell->timer_ms = 0; /* it rang: the same instant again is a new one */
		timers_set(&s->timers, entry.member, 0);
		fold_event(s, b, item, s->setting->worker->on_timer);
	} else if (!b->suppressed) { /* the broker's clock is behind ours: again, later */
		timers_return(&s->timers, &entry);
		s->append_ms = now_ms + TIMER_RETRY_MS;
	}
}

/* Returns for how long after its arrival a marker makes the shard read the reference topic, or -1
 * if the shard need not read it. */
static int64_t marker_wait_ms(const struct shard *s, int64_t pin)
{
	const struct reference_store *store = s->setting->reference;
	bool advances = pin > s->standing.pin;

	/* The end record was committed with the marker: a read begun now finds it. */
	if (advances && pin >= reference_store_next(store))
		return FORGED_PIN_MS;
	if (s->standing.position < s->output_cursor ||
	    (advances && reference_store_is_end(store, pin)))
		return -1;
	return 0; /* The marker would have no effect. One read shows whether the topic was replaced. */
}

/* False: the reference data up to the pin is not read yet. */
static bool fold_reference(struct shard *s, const struct item *item, int64_t now_ms)
{
	const struct tallyworks_reference_advanced *marker = item->event.data;
	int64_t wait_ms = marker_wait_ms(s, marker->pin);
	if (wait_ms >= 0) {
		if (s->awaited_pin != marker->pin)
			s->awaited_since_ms = now_ms;
		s->awaited_pin = marker->pin;
		if (s->setting->reference_end_ms - s->awaited_since_ms < wait_ms)
			return false;
	}
	s->awaited_pin = -1;
	if (marker->pin <= s->standing.pin)
		return true;
	if (reference_store_is_end(s->setting->reference, marker->pin))
		s->standing.pin = marker->pin;
	else
		log_warn("marker_ignored", LOG_STR("topic", s->setting->batches->topic),
		         LOG_INT("partition", s->partition),
		         LOG_INT("offset", item->message->offset), LOG_INT("pin", marker->pin),
		         LOG_TEXT("reason", "a reference data update was not applied, because no "
		                            "update ends at this offset of the reference topic"),
		         LOG_END);
	return true;
}

/* False: the version cannot be folded, by this build or not yet. The shard stands before the order
 * until all that lies before it is flushed, and is refused then (shard.c). */
static bool fold_logic(struct shard *s, const struct item *item)
{
	const struct tallyworks_logic_advanced *order = item->event.data;
	if (!str_eq_c(order->worker, s->setting->worker->name) ||
	    order->version <= s->standing.logic)
		return true;
	s->unknown_logic = order->version > s->setting->logic ? order->version : 0;
	if (!s->unknown_logic)
		s->standing.logic = (uint32_t)order->version;
	return !s->unknown_logic;
}

#define FETCH_AHEAD 2 /* items */

/* Asks for what is folded a little later, each thing once what points to it has come: an item, its
 * cells, then their records and the event's data. */
static void fetch_ahead(const struct chunk *c, unsigned next)
{
	unsigned near = next + FETCH_AHEAD, far = near + FETCH_AHEAD, farthest = far + FETCH_AHEAD;
	const struct item *item;

	if (farthest < c->item_count)
		memory_fetch(&c->items[farthest], sizeof(struct item));
	for (unsigned i = 0; far < c->item_count && i < c->items[far].cell_count; i++)
		memory_fetch(c->cells[c->items[far].first_cell + i], sizeof(struct cell));
	if (near >= c->item_count)
		return;
	item = &c->items[near];
	for (unsigned i = 0; i < item->cell_count; i++)
		cell_fetch(c->cells[item->first_cell + i]);
	if (item->kind != ITEM_EVENT)
		return;
	memory_fetch(item->event.data, item->input->data->size);
	memory_fetch(item->event.key.ptr, item->event.key.len);
}

static bool fold_item(struct shard *s, struct item *item, int64_t now_ms)
{
	if (item->kind == ITEM_REFERENCE && !fold_reference(s, item, now_ms))
		return false;
	if (item->kind == ITEM_LOGIC && !fold_logic(s, item))
		return false;
	struct batch *b = shard_open_batch(s, now_ms);
	must_set_position(s->setting->batches->topic.ptr, s->partition, item->message->offset);
	count_item(s, b, item->message);
	switch (item->kind) {
	case ITEM_EVENT:
		if (s->setting->on_event)
			s->setting->on_event(s->setting->on_event_to, item->message,
			                     item->event.data);
		if (item->event.source.ptr && !b->suppressed && s->setting->source_times)
			source_times_record(s->setting->source_times, item->event.source,
			                    item->event.broker_ms);
		if (s->has_archived && shard_item_is_lost(s, item))
			refuse_item(s, b, item, REASON_ORDER_ARCHIVED, "");
		else
			fold_event(s, b, item, item->input->fold);
		break;
	case ITEM_BAD: refuse_item(s, b, item, item->fault->reason, item->fault->path); break;
	case ITEM_FORWARD:
		s->setting->stats->forwarded += !b->suppressed;
		batch_forward(b, item->message, item->event.key, s->partitions);
		break;
	case ITEM_TIMER:
		if (!s->has_archived || !shard_item_is_lost(s, item))
			fold_timer(s, b, item, now_ms);
		break;
	case ITEM_ARCHIVED: shard_fold_archived(s, b, item); break;
	case ITEM_RESTORED: shard_fold_restored(s, b, item); break;
	case ITEM_LOGIC:
	case ITEM_REFERENCE:
	case ITEM_IGNORED: break;
	}
	return true;
}

/* ---- chunks -------------------------------------------------------------------------- */

void shard_ask_load(struct shard *s, int64_t now_ms, struct shard_update *u)
{
	s->load_ticket = ++s->setting->last_ticket;
	s->load_sent_ms = now_ms;
	s->load_cursor = s->input_cursor;
	u->asks |= ASK_LOAD;
}

bool shard_asks_archive(const struct shard *s, const struct cell *cell)
{
	return entity_can_be_archived(cell->entity, s->standing.logic) && !MUTANT(archive_unasked);
}

static void evict(struct shard *s, int64_t up_to)
{
	s->cache.limit = budget_cache_bytes(s->setting);
	cache_evict(&s->cache, MUTANT(evict_unflushed) ? INT64_MAX : up_to);
}

/* The next records are likely to need the entities that the latest records changed, so these stay
 * unless they exceed the shard's share of one stage of the budget. */
void shard_evict_flushed(struct shard *s)
{
	size_t allowance = share_of(budget_stage_bytes(s->setting->options), s->setting->owned);

	if (s->chunk.busy)
		return;
	evict(s, s->latest_from < s->input_cursor ? s->latest_from : s->input_cursor);
	if (s->cache.bytes > s->cache.limit + allowance)
		evict(s, s->input_cursor);
}

/* A block has one offset for all its entries. The unread blocks are assumed to be like these. */
static int64_t untaken_events(const struct chunk *c)
{
	if (!c->taken.count || c->item_count <= c->taken.count)
		return c->taken.untaken;
	return c->taken.untaken * c->item_count / c->taken.count;
}

static void finish_chunk(struct shard *s, int64_t now_ms, struct shard_update *u)
{
	struct chunk *c = &s->chunk;
	int64_t next = c->taken.next_offset;
	bool replaying = s->open ? s->open->suppressed : s->standing.position < s->output_cursor;
	if (replaying && next > s->output_cursor && !MUTANT(gap_across_cursor))
		next = s->output_cursor; /* what lies behind a gap at K belongs to the next batch */
	if (next > s->standing.position) {
		shard_open_batch(s, now_ms);
		s->standing.position = next;
	}
	if (next > s->log_end)
		s->log_end = next;
	if (c->taken.count || c->taken.at_end) { /* an empty take says nothing */
		s->caught_up = c->taken.at_end;
		s->untaken = untaken_events(c);
	}
	close_step(s, now_ms);
	chunk_clear(c);
	u->asks |= ASK_GIVE_BACK;
	evict(s, s->input_cursor);
}

/* The entities that the item's own ones name: are some of them still in Redis? */
static bool wants_load(struct shard *s, struct item *item)
{
	struct reference reference = { s->setting->reference, s->standing.pin, s->standing.logic };
	chunk_read_more(&s->chunk, item, s->setting->worker, &s->cache, &reference);
	return s->chunk.missing_count > 0;
}

/* Goes on with the chunk as far as it can. */
void shard_fold(struct shard *s, int64_t now_ms, struct shard_update *u)
{
	struct chunk *c = &s->chunk;
	if (!c->busy || s->load_ticket || shard_waits_for_other_trial(s))
		return;
	struct intake_setting intake = { s->setting->worker,  s->setting->batches->topic,
		                         s->partition,        s->partitions,
		                         s->metadata.skipped, s->metadata.skipped_count };
	for (;;) {
		for (; c->folded < c->item_count; c->folded++) {
			fetch_ahead(c, c->folded);
			if (c->items[c->folded].more && wants_load(s, &c->items[c->folded])) {
				close_step(s, now_ms);
				shard_ask_load(s, now_ms, u);
				return;
			}
			if (s->has_archived && shard_wants_recall(s)) {
				close_step(s, now_ms);
				s->load_ticket = ++s->setting->last_ticket;
				u->asks |= ASK_RECALL;
				return;
			}
			if (fold_item(s, &c->items[c->folded], now_ms))
				continue;
			close_step(s, now_ms);
			if (!s->unknown_logic)
				u->asks |= ASK_REFERENCE;
			return;
		}
		if (c->decoded == c->taken.count)
			break;
		struct reference reference = { s->setting->reference, s->standing.pin,
			                       s->standing.logic };
		chunk_decode(c, &intake, &s->cache, &reference);
		if (c->missing_count) {
			close_step(s, now_ms);
			shard_ask_load(s, now_ms, u);
			return;
		}
	}
	FAIL_POINT("B3");
	finish_chunk(s, now_ms, u);
}

/* What a replay has not told is told, and then flushed, behind K only: it must get there. */
bool shard_is_untold(const struct shard *s)
{
	return s->standing.position < s->output_cursor && s->settled &&
	       s->settled->after.position > s->covered;
}

bool shard_wants_records(const struct shard *s, int64_t *until)
{
	if (s->state == SHARD_SCAN) {
		*until = s->scan.until;
		return s->owned && s->scan_position < s->scan.until;
	}
	*until = s->standing.position < s->output_cursor && !MUTANT(no_cut) ? s->output_cursor
	                                                                    : INT64_MAX;
	if (s->standing.position >= s->output_cursor && !shard_trial_allows(s, until))
		return false;
	bool full = shard_flush_queue_is_full(s) && !shard_is_untold(s);
	/* In a rebuild R is written first: a load that is compared with no R proves nothing. */
	return s->owned && s->state == SHARD_RUNNING && s->input_cursor >= 0 && !s->chunk.busy &&
	       !s->ready && !full && !s->replay_differs && !shard_waits_for_other_trial(s);
}

void shard_taken(struct shard *s, int64_t now_ms, struct shard_update *u)
{
	const struct taken *taken = &s->chunk.taken;

	if (s->state == SHARD_SCAN) {
		shard_scan_taken(s, u);
		return;
	}
	s->chunk.busy = true;
	if (taken->count)
		s->latest_from = s->standing.position;
	shard_fold(s, now_ms, u);
}
