/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A shard's life: what happened and the time come in here and go to the part that they concern.
 * The parts never call back: what ends a claim epoch they return.
 */
#include "common/runtime/shard.h"

#include <stdio.h>
#include <stdlib.h>

#include "common/base/limits.h"
#include "common/base/log.h"
#include "common/base/must.h"
#include "common/runtime/mutant.h"

#define KEPT_RETRY_MS 100
#define BLAMED_MOST 2    /* aborted transactions for one shard's sake, then it is left out ... */
#define LEFT_OUT_MS 5000 /* ... so long */
#define NOT_OURS "the state in Redis was changed by another process"

void shard_init(struct shard *s, struct shard_setting *setting, int32_t partition)
{
	*s = (struct shard){ .setting = setting,
		             .partition = partition,
		             .input_cursor = R_EMPTY,
		             .awaited_pin = -1,
		             .log_end = -1 };
	cache_init(&s->cache, setting->options->cache_bytes);
	sums_init(&s->sums, setting->batches->target_count);
	timers_init(&s->timers, setting->options->timers);
	chunk_init(&s->chunk);
	s->settled_last = &s->settled;
	gathering_init(&s->gathering);
}

void shard_release(struct shard *s)
{
	cache_release(&s->cache);
	sums_release(&s->sums);
	timers_release(&s->timers);
	chunk_release(&s->chunk);
	batch_free_list(s->settled);
	gathering_release(&s->gathering);
	batch_free(s->ready);
	batch_free(s->open);
	if (s->carried && !s->carried->carried)
		batch_free(s->carried);
}

/* Everything of the claim epoch goes; calls under way are left to their callers. */
static void drop(struct shard *s, struct shard_update *u)
{
	if (!MUTANT(keep_epoch))
		atomic_fetch_add(&s->epoch, 1);
	if (s->chunk.busy)
		u->asks |= ASK_GIVE_BACK;
	chunk_clear(&s->chunk);
	s->ticket = s->load_ticket = s->check_ticket = s->due_ticket = s->append_ticket = 0;
	s->awaited_pin = -1;
	s->unknown_logic = s->untaken = s->complete_ms = 0;
	s->caught_up = s->flush_due = s->replay_differs = false;
	shard_forget_queue(s);
	s->blamed = 0;
	s->left_out_ms = 0;
	shard_stop_trial(s);
	sums_clear(&s->sums);
	s->untold_bytes = 0;
	gathering_clear(&s->gathering);
	batch_free_list(s->settled);
	s->settled = NULL;
	s->settled_last = &s->settled;
	s->settled_pairs = 0;
	if (s->flushing)
		s->flushing->orphan = true;
	if (s->flushing && !s->flush_sent)
		flush_call_free(s->flushing);
	s->flushing = NULL;
	cache_clear(&s->cache);
	timers_clear(&s->timers);
}

static void let_go(struct shard *s, struct shard_update *u)
{
	bool claiming = s->unfenced[0] || s->state == SHARD_CURSOR || s->state == SHARD_WIPE ||
	                s->state == SHARD_REFERENCE || s->state == SHARD_SCAN ||
	                s->state == SHARD_CONVERT || s->state == SHARD_REFUSED;
	if (claiming && !s->lost)
		u->asks |= ASK_UNCLAIM;
	if (s->trial.written) /* alive, so it was no death */
		u->asks |= ASK_UNTRY;
	s->trial.written = false;
	drop(s, u);
	s->owned = s->lost = s->revoking = false;
	u->asks |= ASK_UNASSIGN;
}

void shard_restart(struct shard *s, const char *why, int64_t delay_ms, int64_t now_ms,
                   struct shard_update *u)
{
	log_info("shard_claiming", LOG_STR("topic", s->setting->batches->topic),
	         LOG_INT("partition", s->partition), LOG_TEXT("reason", why), LOG_END);
	if (s->revoking) { /* it is wanted back: not to be claimed again */
		let_go(s, u);
		return;
	}
	drop(s, u);
	s->retry_ms = now_ms + delay_ms;
	shard_set_state(s, SHARD_WAITING, now_ms);
}

/* ---- publishing ------------------------------------------------------------ */

/* Unless something else holds it still. */
static void go_on(struct shard *s, int64_t now_ms)
{
	if (s->state != SHARD_PAUSED || s->left_out_ms || (s->flushing && !s->flush_sent))
		return;
	shard_set_state(s, SHARD_RUNNING, now_ms);
	s->words[0] = '\0';
}

void shard_blamed(struct shard *s, const char *words, int64_t now_ms)
{
	if (!s->carried || ++s->blamed < BLAMED_MOST ||
	    (s->state != SHARD_RUNNING && s->state != SHARD_PAUSED))
		return;
	s->left_out_ms = now_ms + LEFT_OUT_MS;
	snprintf(s->words, sizeof(s->words), "its outputs cannot be produced: %s",
	         words ? words : "");
	log_error("shard_left_out", LOG_STR("topic", s->setting->batches->topic),
	          LOG_INT("partition", s->partition), LOG_TEXT("reason", s->words), LOG_END);
	shard_set_state(s, SHARD_PAUSED, now_ms);
}

void shard_published(struct shard *s, struct batch *b, enum publish_result result, int64_t now_ms,
                     struct shard_update *u)
{
	b->carried = false;
	bool current = b->epoch == atomic_load(&s->epoch) || MUTANT(resend_lost);
	if (s->carried == b && (!current || result == PUBLISH_COMMITTED))
		s->carried = NULL;
	if (!current) {
		s->setting->queued_records -= b->records;
		batch_free(b);
		return;
	}
	if (result == PUBLISH_ABORTED && s->state == SHARD_STOPPING) { /* the next owner folds it */
		shard_forget_batch(s, b);
		s->carried = NULL;
	}
	if (result == PUBLISH_ABORTED)
		return;
	if (result == PUBLISH_UNKNOWN) {
		shard_restart(s, "the outcome of a transaction is unknown", 0, now_ms, u);
		return;
	}
	s->blamed = 0;
	s->left_out_ms = 0;
	go_on(s, now_ms);
	s->setting->queued_records -= b->records;
	s->setting->stats->outputs += b->outgoing_count;
	s->output_cursor = b->after.position;
	s->metadata.output_number = b->k.output_number;
	s->metadata.logic = b->after.logic;
	s->metadata.untold = b->after.position - b->told;
	shard_settle(s, b);
}

/* ---- flushing --------------------------------------------------------------- */

static void flushed(struct shard *s, const struct happening *h, int64_t now_ms,
                    struct shard_update *u)
{
	struct flush_call *call = s->flushing;
	if (!call || call->flush.ticket != h->ticket)
		return;
	if (h->store == STORE_KEPT) {
		s->flush_sent = false;
		s->retry_ms = now_ms + KEPT_RETRY_MS;
		if (s->state == SHARD_RUNNING) {
			shard_set_state(s, SHARD_PAUSED, now_ms);
			snprintf(s->words, sizeof(s->words), "Redis rejects the flush: %s",
			         h->words ? h->words : "");
		}
		return;
	}
	if (MUTANT(append_repeated) && h->store == STORE_UNKNOWN) {
		call->flush.expect = call->flush.meta.input_cursor;
		s->flush_sent = false;
		return;
	}
	bool released = call->flush.release;
	s->flushing = NULL;
	s->flush_sent = false;
	s->flushed_ms = now_ms;
	go_on(s, now_ms);
	if (h->store == STORE_OK || MUTANT(keep_after_refusal)) {
		s->input_cursor = call->after.position;
		if (MUTANT(clear_all))
			gathering_clear(&s->gathering);
		s->flushed = call->after;
		if (released)
			let_go(s, u);
		else /* in a backlog of many shards its next chunk is a whole round away */
			shard_evict_flushed(s);
	} else if (s->state == SHARD_STOPPING) {
		let_go(s, u);
	} else {
		s->setting->stats->flush_refusals++;
		shard_restart(s, h->store == STORE_REFUSED ? NOT_OURS : "no reply to a flush", 0,
		              now_ms, u);
	}
	flush_call_free(call);
}

/* ---- what happens ------------------------------------------------------------ */

static void stop(struct shard *s, int64_t now_ms, struct shard_update *u)
{
	if (s->revoking)
		return;
	s->revoking = true;
	s->left = s->state == SHARD_CLAIM ? s->ticket : 0;
	s->ticket = s->load_ticket = s->check_ticket = s->trial.ticket = 0;
	if (s->state != SHARD_RUNNING && s->state != SHARD_PAUSED) {
		if (s->carried && s->carried->carried)
			shard_set_state(s, SHARD_STOPPING, now_ms);
		else
			let_go(s, u);
		s->release_sent = true; /* nothing of ours to release */
		s->stopping_ms = now_ms;
		return;
	}
	if (s->chunk.busy)
		u->asks |= ASK_GIVE_BACK;
	chunk_clear(&s->chunk);
	shard_forget_queue(s);
	s->left_out_ms = 0;
	s->release_sent = false;
	s->stopping_ms = now_ms;
	shard_set_state(s, SHARD_STOPPING, now_ms);
}

/* An evicted key would look like a new entity. Returns false if the shard was restarted, in which
 * case its next claim waits for a safe policy and decides whether to rebuild. */
static bool check_evictions(struct shard *s, struct evictions now, int64_t now_ms,
                            struct shard_update *u)
{
	now = evictions_for_shard(now, s->evictions.harmless);
	if (now.possible || evictions_since(s->evictions, now)) {
		shard_restart(s, now.possible ? "Redis can evict keys" : "Redis has evicted keys",
		              0, now_ms, u);
		return false;
	}
	/* A stale baseline in Redis would turn harmless evictions into damage later. */
	s->flush_due |= s->evictions.harmless && !evictions_equal(s->evictions, now);
	s->evictions = evictions_baseline(s->evictions, now);
	s->checked_ms = now_ms;
	return true;
}

static void loaded(struct shard *s, const struct happening *h, int64_t now_ms,
                   struct shard_update *u)
{
	if (h->ticket != s->load_ticket || !s->load_ticket)
		return;
	s->load_ticket = 0;
	struct chunk *c = &s->chunk;
	if (h->load.result == STORE_REFUSED &&
	    ((s->flushing && s->flush_sent) || s->input_cursor != s->load_cursor)) {
		shard_ask_load(s, now_ms, u); /* our own flush overtook it */
		return;
	}
	if (h->load.result == STORE_REFUSED) {
		shard_restart(s, NOT_OURS, 0, now_ms, u);
		return;
	}
	if (h->load.result != STORE_OK) {
		shard_restart(s, "no reply to a read", KEPT_RETRY_MS, now_ms, u);
		return;
	}
	if (!MUTANT(load_after_eviction) && !check_evictions(s, h->evictions, now_ms, u))
		return;
	for (unsigned i = 0, behind = c->missing_count; i < c->missing_count; i++) {
		struct cell *cell = c->missing[i];
		if (cell_load(cell, &h->load.values[i], &c->memory) &&
		    (!shard_asks_archive(s, cell) ||
		     cell_load_archived(cell, &h->load.values[behind++]))) {
			s->has_archived |= cell->away;
			cache_count(&s->cache, cell);
			continue;
		}
		log_error("entity_unreadable", LOG_STR("topic", s->setting->batches->topic),
		          LOG_INT("partition", s->partition),
		          LOG_TEXT("entity", cell->entity->name), LOG_END);
		snprintf(s->words, sizeof(s->words),
		         "an entity in Redis is not readable by this build: delete the shard's "
		         "meta key to have it rebuilt");
		drop(s, u);
		shard_refuse(s, now_ms);
		return;
	}
	c->missing_count = 0;
	shard_fold(s, now_ms, u);
}

static void recalled(struct shard *s, const struct happening *h, int64_t now_ms,
                     struct shard_update *u)
{
	if (h->ticket != s->load_ticket || !s->load_ticket)
		return;
	s->load_ticket = 0;
	if (rc_ok(h->rc) && shard_recalled(s, &h->records)) {
		shard_fold(s, now_ms, u);
		return;
	}
	if (!rc_ok(h->rc))
		snprintf(s->words, sizeof(s->words), "an archive record cannot be read: %s",
		         h->words ? h->words : "");
	drop(s, u);
	shard_refuse(s, now_ms);
}

/* A former owner's late flush, or an older copy of Redis, can restore an earlier count of evicted
 * keys without moving R. The state may then lack keys, and the tools report it as damaged. */
static bool predates_evictions(const struct shard *s, const struct shard_meta *meta)
{
	return !s->flush_due && evidence_is_current(&meta->evidence, 0, meta->input_cursor) &&
	       evictions_since(meta->evictions, s->evictions);
}

static void checked(struct shard *s, const struct happening *h, int64_t now_ms,
                    struct shard_update *u)
{
	if (h->ticket != s->check_ticket || !s->check_ticket)
		return;
	s->check_ticket = 0;
	s->checked_ms = now_ms;
	if (!rc_ok(h->rc) || !check_evictions(s, h->evictions, now_ms, u))
		return;
	if (s->flushing || s->input_cursor != s->check_cursor)
		return;
	if (MUTANT(keep_after_refusal))
		s->input_cursor = h->meta.input_cursor;
	if (h->meta.state != META_WHOLE || h->meta.input_cursor != s->input_cursor ||
	    (h->meta.damage & DAMAGE_EVICTED) || predates_evictions(s, &h->meta))
		shard_restart(s, NOT_OURS, 0, now_ms, u);
}

static void trouble(struct shard *s, const struct happening *h, int64_t now_ms,
                    struct shard_update *u)
{
	if (s->state != SHARD_RUNNING && s->state != SHARD_PAUSED && s->state != SHARD_SCAN)
		return;
	drop(s, u);
	snprintf(s->words, sizeof(s->words), "the log cannot be read: %s",
	         h->words ? h->words : "");
	shard_refuse(s, now_ms);
}

static void assigned(struct shard *s, int64_t now_ms, struct shard_update *u)
{
	s->owned = true;
	s->lost = s->revoking = s->halted = false;
	s->failures = 0;
	s->meta.died = false;
	s->trial.danger = (struct offsets){ 0 };
	shard_restart(s, "assigned", 0, now_ms, u);
}

/* A claim under way when the shard was let go: the one before is to be found there again. Where
 * it was given again meanwhile, the next claim finds our own name and has to know of that one. */
static void left_claim(struct shard *s, const struct happening *h, struct shard_update *u)
{
	if (h->kind != HAPPENED_CLAIMED || !s->left || h->ticket != s->left)
		return;
	s->left = 0;
	if (!rc_ok(h->rc) || strcmp(h->meta.claimer, s->setting->transactional_id) == 0)
		return;
	if (s->owned && s->state != SHARD_WAITING && s->state != SHARD_CLAIM)
		return;
	snprintf(s->unfenced, sizeof(s->unfenced), "%s", h->meta.released ? "" : h->meta.claimer);
	if (s->owned)
		s->meta.died = h->meta.died;
	else
		u->asks |= ASK_UNCLAIM;
}

void shard_happened(struct shard *s, const struct happening *h, int64_t now_ms,
                    struct shard_update *u)
{
	if (h->kind == HAPPENED_ASSIGNED) {
		assigned(s, now_ms, u);
		return;
	}
	left_claim(s, h, u);
	if (!s->owned)
		return;
	switch (h->kind) {
	case HAPPENED_REVOKED: stop(s, now_ms, u); break;
	case HAPPENED_LOST:
		s->lost = true;
		let_go(s, u);
		break;
	case HAPPENED_CLAIMED:
	case HAPPENED_FENCED:
	case HAPPENED_CURSOR:
	case HAPPENED_CONVERTED:
	case HAPPENED_WIPED: shard_claim_step(s, h, now_ms, u); break;
	case HAPPENED_LOADED: loaded(s, h, now_ms, u); break;
	case HAPPENED_RECORDS:
		if (s->state == SHARD_CURSOR)
			shard_claim_step(s, h, now_ms, u);
		else
			recalled(s, h, now_ms, u);
		break;
	case HAPPENED_FLUSHED: flushed(s, h, now_ms, u); break;
	case HAPPENED_CHECKED: checked(s, h, now_ms, u); break;
	case HAPPENED_TRIED:
		if (!shard_tried(s, h, now_ms))
			shard_restart(s, "the claim in Redis was replaced by another process", 0,
			              now_ms, u);
		break;
	case HAPPENED_DUE:
		if (!shard_due_read(s, h, now_ms, u))
			shard_restart(s, NOT_OURS, 0, now_ms, u);
		break;
	case HAPPENED_APPENDED: shard_appended(s, h, now_ms); break;
	case HAPPENED_TROUBLE: trouble(s, h, now_ms, u); break;
	case HAPPENED_ASSIGNED:
	case HAPPENED_PUBLISHED:
	case HAPPENED_REOPENED:
	case HAPPENED_REFERENCE: break;
	}
}

/* ---- time ---------------------------------------------------------------------- */

static void refuse_logic(struct shard *s, int64_t now_ms, struct shard_update *u)
{
	if (s->unknown_logic > s->setting->worker->logic_version)
		snprintf(s->words, sizeof(s->words),
		         "logic version %lld starts at offset %lld and this build supports %u: "
		         "start a newer build",
		         (long long)s->unknown_logic, (long long)s->standing.position,
		         s->setting->worker->logic_version);
	else
		snprintf(s->words, sizeof(s->words), "logic version %lld: %s",
		         (long long)s->unknown_logic, s->setting->logic_words);
	drop(s, u);
	shard_refuse(s, now_ms);
}

static void tick_running(struct shard *s, int64_t now_ms, int64_t wall_ms, struct shard_update *u)
{
	/* What it waited for may have come: then the fold goes on below. */
	if (s->unknown_logic > s->setting->logic && s->standing.position == s->input_cursor) {
		refuse_logic(s, now_ms, u);
		return;
	}
	if (s->awaited_pin >= 0 || (s->chunk.busy && !s->load_ticket))
		shard_fold(s, now_ms, u);
	if (s->replay_differs) {
		drop(s, u);
		shard_mark(s, DAMAGE_INPUT, u);
		shard_refuse(s, now_ms);
		return;
	}
	shard_tick_timers(s, now_ms, wall_ms, u);
	if (s->state == SHARD_RUNNING)
		shard_tick_trial(s, now_ms, u);
	bool idle =
		!s->flushing && !s->check_ticket && s->input_cursor >= 0 && !MUTANT(no_idle_check);
	if (idle && now_ms - s->checked_ms >= s->setting->options->idle_check_ms) {
		s->check_ticket = ++s->setting->last_ticket;
		s->check_cursor = s->input_cursor;
		u->asks |= ASK_CHECK;
	}
}

static void tick_stopping(struct shard *s, int64_t now_ms, struct shard_update *u)
{
	bool waits = s->carried || s->flushing || !s->release_sent;
	if (!waits || now_ms - s->stopping_ms > s->setting->options->revoke_flush_ms)
		let_go(s, u);
}

void shard_tick(struct shard *s, int64_t now_ms, int64_t wall_ms, struct shard_update *u)
{
	if (!s->owned)
		return;
	if (s->state == SHARD_RUNNING || s->state == SHARD_PAUSED)
		tick_running(s, now_ms, wall_ms, u);
	else if (s->state == SHARD_STOPPING)
		tick_stopping(s, now_ms, u);
	else
		shard_claim_tick(s, now_ms, u);
}

bool shard_is_quiet(const struct shard *s)
{
	if (!s->owned)
		return true;
	/* The next owner continues a chunk that waits for a marker or for another shard's trial. */
	bool folds = s->chunk.busy && s->awaited_pin < 0 && !shard_waits_for_other_trial(s);
	if (folds || s->carried || s->ready || s->open || s->gathering.batches || s->flushing ||
	    s->flush_due)
		return false;
	/* Below K nothing can be told: the next owner folds it again. */
	return s->standing.position < s->output_cursor || (!s->settled && s->sums.count == 0);
}

void shard_status_of(const struct shard *s, struct shard_status *out)
{
	*out = (struct shard_status){
		.partition = s->partition,
		.state = s->halted && !s->revoking ? SHARD_REFUSED : s->state,
		.words = s->words,
		.position = s->standing.position,
		.input_cursor = s->input_cursor,
		.output_cursor = s->output_cursor,
		.log_end = s->log_end,
		.watermark_ms = s->standing.watermark_ms,
		.broker_ms = s->standing.broker_ms,
		.reference_pin = s->standing.pin,
		.since_ms = s->since_ms,
		.logic_version = s->standing.logic,
		.output_number = s->metadata.output_number,
		.dirty = s->settled_pairs + s->gathering.pairs,
		.rebuilding = s->standing.position < s->output_cursor,
		.left_out = s->left_out_ms != 0,
		.failures = s->failures,
	};
}
