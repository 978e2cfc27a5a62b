/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order of questions matters: K and R are asked before the ends, so that a
 * look never shows a shard further than it is.
 */
#include "services/lib/session/progress.h"

#include <string.h>
#include <unistd.h>

#include "common/adapters/redis/redis_info.h"
#include "common/adapters/system_clock.h"
#include "common/base/compare.h"
#include "common/host/connection.h"
#include "common/runtime/cursor.h"

#define FULL_PERCENT 90 /* Memory use falls again after Redis has refused a flush. */
#define PAUSE_US 100000
#define QUIET_WAIT_MS 2000
#define REPORT_BACKLOG_AFTER_MS 10000

int64_t progress_row_lag(const struct progress_row *row)
{
	int64_t reached = row->meta.cursor >= 0 ? row->meta.cursor : row->log_start;

	return row->log_end > reached ? row->log_end - reached : 0;
}

bool progress_row_is_settled(const struct progress_row *row)
{
	bool empty = row->log_start == row->log_end && row->meta.cursor < 0 && !row->meta.torn;

	return row->unused || (!row->meta.unconverted && row->output_cursor == row->log_end &&
	                       (empty || row->meta.cursor == row->log_end));
}

/* An added partition has no checkpoint of its own, so its row gets the count from the others. */
static void set_written_partitions(const struct fleet *fleet, struct progress_row *rows)
{
	int32_t written = 0;

	FOR_EACH_N (const struct progress_row, row, rows, fleet->partitions) {
		struct cursor_metadata k;

		if (row->output_cursor >= 0 && cursor_metadata_parse(row->metadata, &k) &&
		    k.partitions)
			written = k.partitions;
		else if (row->meta.partitions > 0)
			written = (int32_t)row->meta.partitions;
		if (written)
			break;
	}
	FOR_EACH_N (struct progress_row, row, rows, fleet->partitions)
		row->written_partitions =
			row->meta.partitions > 0 ? (int32_t)row->meta.partitions : written;
}

struct rc progress_look_at_offsets(struct session *session, const struct fleet *fleet,
                                   struct arena *arena, struct progress *out)
{
	unsigned count = (unsigned)fleet->partitions;
	struct committed *committed = arena_alloc(arena, count * sizeof(*committed));

	*out = (struct progress){ .rows = arena_alloc(arena, count * sizeof(*out->rows)),
		                  .count = count };
	TRY(kafka_cluster_committed_so_far(session->cluster, fleet->group, fleet->topic,
	                                   fleet->partitions, arena, committed));
	for (int32_t p = 0; p < fleet->partitions; p++)
		out->rows[p] = (struct progress_row){
			.fleet = fleet,
			.partition = p,
			.output_cursor = committed[p].exists ? committed[p].offset : -1,
			.metadata = committed[p].metadata,
			.meta.cursor = -1,
		};
	set_written_partitions(fleet, out->rows);
	return OK;
}

static struct rc look_at(struct session *session, const struct fleet *fleet, struct arena *arena,
                         struct progress_row *rows)
{
	size_t count = (size_t)fleet->partitions;
	struct committed *committed = arena_alloc(arena, count * sizeof(*committed));
	struct log_span *spans = arena_alloc(arena, count * sizeof(*spans));
	struct meta_row *metas = arena_alloc(arena, count * sizeof(*metas));

	TRY(redis_admin_metas(session->redis, str_from_c(fleet->worker->topic), fleet->partitions,
	                      metas));
	TRY(kafka_cluster_committed(session->cluster, fleet->group, fleet->topic, fleet->partitions,
	                            arena, committed));
	TRY(kafka_cluster_spans(session->cluster, fleet->topic, fleet->partitions, spans));
	for (int32_t p = 0; p < fleet->partitions; p++)
		rows[p] = (struct progress_row){
			.fleet = fleet,
			.partition = p,
			.log_start = spans[p].start,
			.log_end = spans[p].end,
			.output_cursor = committed[p].exists ? committed[p].offset : -1,
			.metadata = committed[p].metadata,
			.meta = metas[p],
		};
	set_written_partitions(fleet, rows);
	return OK;
}

struct rc progress_look(struct session *session, const struct fleet *fleets, unsigned count,
                        struct arena *arena, struct progress *out)
{
	size_t rows = 0;

	*out = (struct progress){ .count = 0 };
	for (unsigned i = 0; i < count; i++)
		rows += (size_t)fleets[i].partitions;
	out->rows = arena_alloc(arena, rows * sizeof(*out->rows));
	for (unsigned i = 0; i < count; i++) {
		TRY(look_at(session, &fleets[i], arena, &out->rows[out->count]));
		out->count += (unsigned)fleets[i].partitions;
	}
	for (unsigned i = 0; i < out->count; i++)
		out->settled += progress_row_is_settled(&out->rows[i]);
	return OK;
}

struct rc progress_check_whole(struct session *session, const struct fleet *fleet)
{
	struct progress progress;

	TRY(progress_look(session, fleet, 1, session->memory, &progress));
	for (unsigned i = 0; i < progress.count; i++) {
		const struct progress_row *row = &progress.rows[i];
		bool lost = !row->meta.exists && row->output_cursor > row->log_start;

		if (row->meta.torn || row->meta.rebuilding || lost)
			return rc_fail(RC_TRY_AGAIN,
			               "%s/%d is not complete in Redis: wait until its worker has "
			               "rebuilt it (tallyctl lag --wait)",
			               fleet->topic, (int)row->partition);
	}
	return OK;
}

/* ---- owners ----------------------------------------------------------------------- */

#define HOST_MOST 20 /* characters of its name that are shown */
#define ID_SHOWN 4

static bool has_namesake(const struct group_state *state, const struct group_member *owner)
{
	for (unsigned i = 0; owner && i < state->count; i++)
		if (&state->members[i] != owner && str_eq(state->members[i].host, owner->host))
			return true;
	return false;
}

void progress_owners(struct session *session, const struct fleet *fleets, unsigned count,
                     struct arena *arena, struct progress *progress, int *members_out)
{
	struct progress_row *row = progress->rows;

	for (unsigned i = 0; i < count; i++) {
		struct group_state state;
		struct rc rc =
			kafka_cluster_group(session->cluster, fleets[i].group, fleets[i].topic,
		                            fleets[i].partitions, arena, &state);

		if (members_out)
			members_out[i] = rc_ok(rc) ? (int)state.count : -1;
		for (int32_t p = 0; p < fleets[i].partitions; p++, row++) {
			row->owner = state.owners[p];
			row->owner_has_namesake = has_namesake(&state, row->owner);
		}
	}
}

/* Without its domain. Names that Kubernetes makes differ at their end only. */
static struct str short_name(struct str host)
{
	struct str name = str_split(&host, '.');

	return name.len > HOST_MOST ? str_from(name, name.len - HOST_MOST) : name;
}

struct str progress_owner_text(const struct progress_row *row, struct arena *arena)
{
	const struct group_member *owner = row->owner;
	struct str host, id = { 0 };

	if (!owner)
		return STR("-");
	if (row->owner_has_namesake && owner->id.len > ID_SHOWN)
		id = str_from(owner->id, owner->id.len - ID_SHOWN);
	host = owner->version.len ? short_name(owner->host) : owner->host;
	return arena_printf(arena, "%.*s%s%.*s%s%.*s", STR_ARG(host), id.len ? "/" : "",
	                    STR_ARG(id), owner->version.len ? " " : "", STR_ARG(owner->version));
}

/* ---- workers that do not run ------------------------------------------------------ */

static bool is_of_first_release(const struct fleet *fleet)
{
	return str_word_index(STR("orders|commissions|scoreboard"), '|',
	                      str_from_c(fleet->worker->name)) >= 0;
}

/* tally-orders reports the sales of partners even if the company does not run tally-leads. A sale
 * has no effect without a deal registration, which would count as input itself. */
static void note_event(void *found, const struct message *message)
{
	const struct header *entry = message_header(message, STR("tw-entry"));

	if (!message_header(message, STR("tw-control")) &&
	    !(entry && str_eq(entry->value, STR("sale"))))
		*(bool *)found = true;
}

/* Published alerts show that the worker has run, even if Redis has lost its state. */
static bool has_alerts(struct session *session, struct arena *arena)
{
	const char *topic = connection_topic(session->config, "alerts", arena);
	struct topic_state state;
	struct log_span *spans;
	bool found;

	if (!rc_ok(kafka_cluster_topic(session->cluster, topic, &state)) || !state.exists)
		return false;
	spans = arena_alloc(arena, (size_t)state.partitions * sizeof(*spans));
	found = !rc_ok(kafka_cluster_spans(session->cluster, topic, state.partitions, spans));
	for (int32_t p = 0; p < state.partitions && !found; p++)
		found = spans[p].end > 0;
	return found;
}

static struct rc look_for_use(struct session *session, const struct fleet *fleet, bool counts_input,
                              struct arena *arena, bool *found)
{
	size_t count = (size_t)fleet->partitions;
	struct log_span *spans = arena_alloc(arena, count * sizeof(*spans));
	struct meta_row *metas = arena_alloc(arena, count * sizeof(*metas));
	int64_t next;

	TRY(redis_admin_metas(session->redis, str_from_c(fleet->worker->topic), fleet->partitions,
	                      metas));
	for (size_t p = 0; p < count; p++)
		*found |= metas[p].exists;
	if (!*found && !counts_input)
		*found = has_alerts(session, arena);
	if (*found || !counts_input)
		return OK;
	TRY(kafka_cluster_spans(session->cluster, fleet->topic, fleet->partitions, spans));
	for (int32_t p = 0; p < fleet->partitions && !*found; p++)
		if (spans[p].end > spans[p].start)
			TRY(kafka_cluster_read_span(session->cluster, fleet->topic, p, spans[p],
			                            note_event, found, &next));
	return OK;
}

static struct rc is_unused(struct session *session, const struct fleet *fleet, bool counts_input,
                           bool *out)
{
	bool found = is_of_first_release(fleet);
	SCOPED_ARENA(arena, 4096);
	struct rc rc = OK;

	if (!found)
		rc = look_for_use(session, fleet, counts_input, &arena, &found);
	*out = !found;
	return rc;
}

struct rc progress_is_unused(struct session *session, const struct fleet *fleet, bool *out)
{
	return is_unused(session, fleet, true, out);
}

struct rc progress_is_dispensable(struct session *session, const struct fleet *fleet, bool *out)
{
	return is_unused(session, fleet, strcmp(fleet->worker->name, "alerts") != 0, out);
}

struct rc progress_pass_unused(struct session *session, const struct fleet *fleets, unsigned count,
                               struct progress *progress)
{
	struct progress_row *row = progress->rows;

	for (unsigned i = 0; i < count; i++) {
		bool settled = true, unused = false;

		for (int32_t p = 0; p < fleets[i].partitions; p++)
			settled &= progress_row_is_settled(&row[p]);
		if (!settled)
			TRY(progress_is_unused(session, &fleets[i], &unused));
		for (int32_t p = 0; p < fleets[i].partitions; p++, row++) {
			progress->settled += unused && !progress_row_is_settled(row);
			row->unused = unused;
		}
	}
	return OK;
}

struct rc progress_offsets(struct session *session, const struct fleet *fleet, bool stable,
                           struct arena *arena, struct committed *out)
{
	struct cursor_metadata initial = { .first_pin = -1,
		                           .first_logic = fleet->worker->logic_version,
		                           .logic = fleet->worker->logic_version };
	char text[LIMIT_METADATA_BYTES];
	bool unused = false;

	TRY((stable ? kafka_cluster_committed : kafka_cluster_committed_so_far)(
		session->cluster, fleet->group, fleet->topic, fleet->partitions, arena, out));
	memcpy(initial.topic_id, fleet->topic_id, sizeof(initial.topic_id));
	for (int32_t p = 0; p < fleet->partitions; p++) {
		if (out[p].exists)
			continue;
		if (!unused &&
		    (!rc_ok(progress_is_dispensable(session, fleet, &unused)) || !unused))
			break;
		out[p] = (struct committed){ .exists = true };
		out[p].metadata =
			arena_str(arena, str_of(text, cursor_metadata_format(&initial, text)));
	}
	return OK;
}

/* ---- waiting ---------------------------------------------------------------------- */

int64_t progress_now_ms(void)
{
	return system_now_ms();
}

static bool pause_before(int64_t until_ms, useconds_t pause_us)
{
	if (system_now_ms() >= until_ms)
		return false;
	usleep(pause_us);
	return true;
}

bool progress_wait(int64_t until_ms)
{
	return pause_before(until_ms, PAUSE_US);
}

/* Returns the time at which to call this again. A short backlog is not worth a message. */
static int64_t report_wait(struct session *session, const struct fleet *fleet, int64_t started_ms)
{
	unsigned members;
	bool stopped =
		rc_ok(kafka_cluster_members(session->cluster, fleet->group, &members)) && !members;

	if (!stopped && progress_now_ms() < started_ms + REPORT_BACKLOG_AFTER_MS)
		return started_ms + REPORT_BACKLOG_AFTER_MS;
	session_notify(session, "waiting for tally-%s, which %s", fleet->worker->name,
	               stopped ? "is not running: start it"
	                       : "has unprocessed input: see tallyctl lag");
	return INT64_MAX;
}

/* A worker that cannot write to Redis keeps running, so restarting it would not help. */
static struct rc check_redis_accepts_writes(struct session *session, const struct fleet *fleet)
{
	SCOPED_ARENA(arena, 65536);
	struct redis_server *servers;
	unsigned count;

	if (!rc_ok(redis_admin_servers(session->redis, &arena, &servers, &count)))
		return OK;
	FOR_EACH_N (const struct redis_server, server, servers, count) {
		struct redis_memory memory = redis_info_memory(server->info);

		if (redis_info_line(server->info, STR("aof_last_write_status:err")).ptr)
			return rc_fail(RC_TRY_AGAIN,
			               "timeout: tally-%s has not caught up, because Redis cannot "
			               "write to its disk; free some space, then try again",
			               fleet->worker->name);
		if (memory.limit_bytes &&
		    memory.used_bytes >= memory.limit_bytes / 100 * FULL_PERCENT)
			return rc_fail(RC_TRY_AGAIN,
			               "timeout: tally-%s has not caught up, and Redis is full; "
			               "give it more space as tallyctl doctor advises, then try "
			               "again",
			               fleet->worker->name);
	}
	return OK;
}

struct rc progress_await(struct session *session, const struct fleet *fleet, int64_t until_ms,
                         progress_test_fn *test, void *self)
{
	int64_t started_ms = progress_now_ms(), report_ms = started_ms + QUIET_WAIT_MS;
	SCOPED_ARENA(arena, 65536);
	bool done = false;
	struct rc rc;

	/* An idle worker answers within milliseconds, so the first pauses are short. */
	for (useconds_t pause_us = PAUSE_US / 8;; pause_us = MIN(2 * pause_us, PAUSE_US)) {
		rc = test(session, fleet, self, &arena, &done);
		if ((rc_ok(rc) ? done : rc.code != RC_TRY_AGAIN) || !pause_before(until_ms, pause_us))
			break;
		arena_clear(&arena);
		if (report_ms < until_ms && progress_now_ms() >= report_ms)
			report_ms = report_wait(session, fleet, started_ms);
	}
	if (!rc_ok(rc) || done)
		return rc;
	if (until_ms)
		TRY(check_redis_accepts_writes(session, fleet));
	if (until_ms && report_ms != INT64_MAX) /* A deadline of 0 asks for one silent test. */
		report_wait(session, fleet, started_ms);
	return rc_fail(RC_TRY_AGAIN,
	               "timeout: tally-%s has not caught up; find the cause with "
	               "tallyctl doctor, then try again",
	               fleet->worker->name);
}

/* ---- reaching what is there now --------------------------------------------------- */

bool progress_row_has_reached(const struct progress_row *row, int64_t end)
{
	return progress_row_is_settled(row) || (!row->meta.unconverted && row->meta.cursor >= end);
}

struct target {
	int64_t *ends;    /* These are the log ends at the start of the current pass. */
	unsigned passes;  /* This counts the passes that have started. */
	bool needs_state; /* If this is set, every shard must also have complete state in Redis. */
};

/* A shard that has never had input has no state to wait for, even if its worker is not running. */
static bool lacks_state(const struct progress_row *row)
{
	return row->log_end > 0 && (row->meta.cursor < 0 || row->meta.rebuilding);
}

/* The second pass covers the events that were forwarded during the first. */
static struct rc has_caught_up(struct session *session, const struct fleet *fleet, void *self,
                               struct arena *arena, bool *done)
{
	struct target *target = self;
	struct progress now;

	TRY(progress_look(session, fleet, 1, arena, &now));
	for (unsigned i = 0; target->needs_state && i < now.count; i++)
		if (lacks_state(&now.rows[i]))
			return OK;
	for (unsigned i = 0; target->passes && i < now.count; i++)
		if (!progress_row_has_reached(&now.rows[i], target->ends[i]))
			return OK;
	for (unsigned i = 0; i < now.count; i++)
		target->ends[i] = now.rows[i].log_end;
	*done = now.settled == now.count || target->passes++ == 2;
	return OK;
}

static struct rc reach(struct session *session, const struct fleet *fleet, int64_t until_ms,
                       bool needs_state)
{
	int64_t *ends = arena_alloc(session->memory, (size_t)fleet->partitions * sizeof(*ends));
	struct target target = { .ends = ends, .needs_state = needs_state };

	return progress_await(session, fleet, until_ms, has_caught_up, &target);
}

struct rc progress_reach(struct session *session, const struct fleet *fleet, int64_t until_ms)
{
	return reach(session, fleet, until_ms, false);
}

struct rc progress_reach_state(struct session *session, const struct fleet *fleet, int64_t until_ms)
{
	return reach(session, fleet, until_ms, true);
}

/* Other failures are ignored, because a report needs fewer permissions than this check. */
void progress_warn_if_behind(struct session *session, const char *worker_names)
{
	for (struct str names = str_from_c(worker_names); session->notify && names.len;) {
		struct fleet fleet;
		unsigned members;
		bool unused;

		if (!rc_ok(session_fleet(session, worker_find(str_split(&names, ' ')), &fleet)) ||
		    !rc_ok(kafka_cluster_members(session->cluster, fleet.group, &members)) ||
		    !rc_ok(progress_is_unused(session, &fleet, &unused)))
			return;
		if (unused ||
		    progress_reach(session, &fleet, members ? progress_now_ms() + QUIET_WAIT_MS : 0)
		                    .code != RC_TRY_AGAIN)
			continue;
		session_notify(session,
		               "warning: tally-%s is behind, so this report may be incomplete: see "
		               "tallyctl lag",
		               fleet.worker->name);
		return;
	}
}
