/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Moves a shard's batches through their stages: open, ready, in a transaction, settled, flushed.
 *
 * A settled batch is committed. Its changes join the next flush once all its sums are published.
 */
#include "common/base/limits.h"
#include "common/runtime/budget.h"
#include "common/runtime/key_layout.h"
#include "common/runtime/mutant.h"
#include "common/runtime/shard.h"

#define BARE_BATCH_MS 200 /* how long a batch that only moves the position may wait */
#define MAX_QUEUED_FLUSHES 4

struct batch *shard_open_batch(struct shard *s, int64_t now_ms)
{
	if (!s->open) {
		s->open = batch_new(
			s->setting->batches, s->partition, atomic_load(&s->epoch), &s->standing,
			s->standing.position < s->output_cursor && !MUTANT(no_suppression), now_ms);
		s->open->sums = &s->sums;
	}
	return s->open;
}

bool shard_flush_queue_is_full(const struct shard *s)
{
	return s->settled_pairs >= MAX_QUEUED_FLUSHES * FLUSH_MAX_VALUES;
}

/* Deadlines are aligned to the interval, so that all shards publish their sums in the same
 * transaction. Reaching a limit makes the sums due immediately. */
int64_t shard_tell_ms(const struct shard *s)
{
	int64_t every = s->setting->tell_interval_ms;
	if (s->sums.count == 0)
		return INT64_MAX;
	if (s->setting->draining || s->setting->telling || s->setting->trying ||
	    s->trial.danger.until || shard_flush_queue_is_full(s))
		return 0;
	if (s->setting->backlog_sums_ms)
		return s->setting->backlog_sums_ms;
	return every == 0 ? s->sums.told_ms : (s->sums.told_ms / every + 1) * every;
}

/* Seals the batch and prepares the metadata to commit with its offset. */
static void seal(struct shard *s, struct batch *b, int64_t now_ms)
{
	if (now_ms >= shard_tell_ms(s)) {
		batch_tell(b);
		s->sums.told_ms = now_ms;
	}
	if (s->sums.count == 0)
		s->sums.told = b->after.position;
	b->told = s->sums.told;
	batch_seal(b);
	s->untold_bytes = s->sums.count ? s->untold_bytes + batch_flush_bytes(b) : 0;
	b->k = s->metadata;
	b->k.untold = b->after.position - b->told;
	b->k.logic = b->after.logic;
	b->k.partitions = s->partitions;
	b->k.evidence = shard_evidence_at(s, &b->after);
	if (MUTANT(skipped_forgotten))
		b->k.skipped_count = 0;
}

bool shard_seal_open(struct shard *s, int64_t now_ms)
{
	struct batch *b = s->open;
	if (!b || b->after.position == b->from)
		return true;
	if (s->ready)
		return false;
	seal(s, b, now_ms);
	s->open = NULL;
	s->ready = b;
	return true;
}

int64_t shard_commit_needed_ms(const struct shard *s)
{
	if (s->state != SHARD_RUNNING || s->standing.position < s->output_cursor)
		return INT64_MAX;
	return s->ready ? 0 : shard_tell_ms(s);
}

/* All earlier batches are committed, so output numbers continue from K's metadata. */
static struct batch *make_current(struct shard *s, struct batch *b)
{
	b->number_before = s->metadata.output_number;
	s->carried = b;
	return b;
}

struct batch *shard_next_batch(struct shard *s, bool eager, int64_t now_ms)
{
	if (s->state != SHARD_RUNNING && s->state != SHARD_PAUSED)
		return NULL;
	if (s->carried)
		return s->carried->carried ? NULL : s->carried;
	if (s->ready) {
		make_current(s, s->ready);
		s->ready = NULL;
		return s->carried;
	}
	/* Sums normally join a batch of records. If they are due, open an empty batch for them. */
	bool sums_due = s->state == SHARD_RUNNING && s->standing.position >= s->output_cursor &&
	                now_ms >= shard_tell_ms(s);
	struct batch *b = sums_due ? shard_open_batch(s, now_ms) : s->open;
	if (!b || b->suppressed || (b->after.position == b->from && !sums_due))
		return NULL;
	if (batch_is_bare(b) && !sums_due && !eager && now_ms - b->opened_ms < BARE_BATCH_MS)
		return NULL;
	seal(s, b, now_ms);
	s->open = NULL;
	return make_current(s, b);
}

static bool has_flushable_batch(const struct shard *s)
{
	return s->settled && s->settled->after.position <= s->covered;
}

/* Limits the size of one Redis transaction. */
static bool flush_is_full(const struct shard *s)
{
	const struct gathering *g = &s->gathering;
	unsigned next_pairs = has_flushable_batch(s) ? s->settled->pairs : 0;
	size_t max_bytes = share_of(budget_stage_bytes(s->setting->options), s->setting->owned);

	return g->batches && (g->pairs + next_pairs >= FLUSH_MAX_VALUES || g->bytes >= max_bytes);
}

static void gather_settled(struct shard *s)
{
	while (has_flushable_batch(s) && !flush_is_full(s)) {
		struct batch *b = s->settled;
		s->settled = b->next;
		if (!s->settled)
			s->settled_last = &s->settled;
		s->settled_pairs -= b->pairs;
		gathering_add(&s->gathering, b);
	}
}

void shard_settle(struct shard *s, struct batch *b)
{
	batch_drop_outputs(b);
	b->next = NULL;
	*s->settled_last = b;
	s->settled_last = &b->next;
	s->settled_pairs += b->pairs;
	if (b->told >= b->after.position || MUTANT(flush_untold))
		s->covered = b->after.position;
	gather_settled(s);
}

void shard_forget_batch(struct shard *s, struct batch *b)
{
	if (!b)
		return;
	s->setting->queued_records -= b->records;
	if (!b->carried) /* The publisher frees a batch that is in a transaction. */
		batch_free(b);
}

void shard_forget_queue(struct shard *s)
{
	if (MUTANT(keep_queue))
		return;
	shard_forget_batch(s, s->open);
	shard_forget_batch(s, s->ready);
	s->open = s->ready = NULL;
	if (s->carried && !s->carried->carried) {
		shard_forget_batch(s, s->carried);
		s->carried = NULL;
	}
}

/* ---- flushes ----------------------------------------------------------------- */

void shard_note_completeness(struct shard *s, struct completeness result)
{
	if (!s->owned || s->state != SHARD_RUNNING || result.through_ms <= s->complete_ms ||
	    s->input_cursor < result.offset || s->input_cursor < s->claimed_cursor)
		return;
	s->complete_ms = result.through_ms;
	s->flush_due = true;
}

static void fill_meta(const struct shard *s, struct flush_call *call)
{
	call->flush.partition = s->partition;
	call->flush.expect = s->input_cursor;
	call->flush.complete_ms = s->complete_ms;
	call->flush.meta = (struct shard_meta){
		.state = META_WHOLE,
		.input_cursor = MUTANT(flush_beyond) ? s->standing.position : call->after.position,
		.logic_version = call->after.logic,
		.reference_pin = call->after.pin,
		.watermark_ms = call->after.watermark_ms,
		.broker_ms = call->after.broker_ms,
		.last_record = call->after.last_record,
		.output_number = (int64_t)s->metadata.output_number,
		.partitions = s->partitions,
		.rebuilding = call->after.position < s->claimed_cursor,
		.evidence = shard_evidence_at(s, &call->after),
		.evictions = s->evictions,
		.layout = s->setting->worker->conversion ? LAYOUT_LISTS : 0,
	};
	memcpy(call->flush.meta.topic_id, s->topic_id, sizeof(s->topic_id));
}

static struct flush_call *build_flush(struct shard *s)
{
	struct flush_call *call = gathering_take(&s->gathering, &s->flushed);
	fill_meta(s, call);
	gather_settled(s);
	return call;
}

/* The time that a batch waited for its commit counts towards the long interval. */
int64_t shard_flush_ms(const struct shard *s)
{
	const struct process_options *o = s->setting->options;
	int64_t opened_ms = s->gathering.batches->opened_ms;

	if (flush_is_small(s->gathering.pairs, s->partitions))
		return s->flushed_ms + o->flush_interval_ms;
	return (opened_ms < s->flushed_ms ? opened_ms : s->flushed_ms) + o->flush_interval_max_ms;
}

static bool flush_is_due(const struct shard *s, int64_t now_ms)
{
	if (s->state == SHARD_STOPPING)
		return !s->carried && !s->release_sent;
	if (!s->gathering.batches)
		return s->flush_due;
	return s->setting->draining || flush_is_full(s) || s->setting->memory_short ||
	       now_ms >= shard_flush_ms(s);
}

struct flush_call *shard_next_flush(struct shard *s, int64_t now_ms)
{
	if (s->state != SHARD_RUNNING && s->state != SHARD_PAUSED && s->state != SHARD_STOPPING)
		return NULL;
	if (s->flushing) {
		if (s->flush_sent || now_ms < s->retry_ms)
			return NULL;
	} else {
		if (!flush_is_due(s, now_ms))
			return NULL;
		s->flushing = build_flush(s);
		s->flush_due = false;
	}
	if (s->state == SHARD_STOPPING && !s->gathering.batches && !s->carried)
		s->flushing->flush.release = s->release_sent = true;
	s->flushing->flush.ticket = ++s->setting->last_ticket;
	s->flushing->sent_ms = now_ms;
	s->flush_sent = true;
	return s->flushing;
}
