/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tallyctl lag: log end, K, R and what is missing, partition by partition.
 *
 * With --wait it returns when all is settled, twice in a row with the same ends:
 * a worker that just settled may have fed one that was looked at before it. Where new
 * records keep coming that never happens. What was there at the call is done when the
 * ends of that time are reached, then those that its outputs have made of them, and so
 * on through as many workers as there are.
 */
#include <inttypes.h>

#include "common/host/json.h"
#include "services/lib/session/progress.h"
#include "services/office/integrity/halt_reason.h"
#include "services/tallyctl/command.h"

#define TIMEOUT_S 60
#define OWNER_CHECK_MS 10000

static void row_text(const struct progress_row *row, struct arena *arena, struct buf *out)
{
	struct str owner = progress_owner_text(row, arena);

	buf_printf(out, "%-14s %-14s %9" PRId32 " %12" PRId64 " ", row->fleet->worker->name,
	           row->fleet->topic, row->partition, row->log_end);
	if (row->output_cursor >= 0)
		buf_printf(out, "%12" PRId64 " ", row->output_cursor);
	else
		buf_printf(out, "%12s ", "none");
	if (row->meta.cursor >= 0)
		buf_printf(out, "%12" PRId64 " ", row->meta.cursor);
	else
		buf_printf(out, "%12s ", row->meta.torn ? "torn" : "none");
	buf_printf(out, "%12" PRId64 "  %.*s\n", progress_row_lag(row), STR_ARG(owner));
}

static void text(const struct progress *progress, struct arena *arena, struct buf *out)
{
	int64_t lag = 0;

	buf_printf(out, "%-14s %-14s %9s %12s %12s %12s %12s  %s\n", "WORKER", "TOPIC", "PARTITION",
	           "LOG END", "K", "R", "LAG", "OWNER");
	for (unsigned i = 0; i < progress->count; i++) {
		row_text(&progress->rows[i], arena, out);
		lag += progress_row_lag(&progress->rows[i]);
	}
	buf_printf(out, "lag %" PRId64 ", %u of %u partitions settled\n", lag, progress->settled,
	           progress->count);
}

static void json(const struct progress *progress, struct buf *out)
{
	struct json j = json_begin(out);
	int64_t lag = 0;

	json_put_open(&j, "partitions", '[');
	for (unsigned i = 0; i < progress->count; i++) {
		const struct progress_row *row = &progress->rows[i];

		lag += progress_row_lag(row);
		json_open(&j, '{');
		json_put_text(&j, "worker", row->fleet->worker->name);
		json_put_text(&j, "topic", row->fleet->topic);
		json_put_i64(&j, "partition", row->partition);
		json_put_i64(&j, "log_end", row->log_end);
		json_put_i64(&j, "output_cursor", row->output_cursor);
		json_put_i64(&j, "input_cursor", row->meta.cursor);
		json_put_bool(&j, "torn", row->meta.torn);
		json_put_i64(&j, "reference_pin", row->meta.pin);
		json_put_i64(&j, "lag", progress_row_lag(row));
		json_put_bool(&j, "settled", progress_row_is_settled(row));
		json_put_str(&j, "host", row->owner ? row->owner->host : str_of(NULL, 0));
		json_put_str(&j, "version", row->owner ? row->owner->version : str_of(NULL, 0));
		json_close(&j, '}');
	}
	json_close(&j, ']');
	json_put_i64(&j, "lag", lag);
	json_put_bool(&j, "settled", progress->settled == progress->count);
	json_end(&j);
}

static int64_t sum_of_ends(const struct progress *progress)
{
	int64_t sum = 0;

	for (unsigned i = 0; i < progress->count; i++)
		sum += progress->rows[i].log_end;
	return sum;
}

/* How far what was there at the call has come. */
struct wave {
	int64_t *ends; /* by row; NULL before the first look */
	unsigned passed;
};

/* True: it is through. */
static bool advance(struct wave *wave, const struct progress *progress, unsigned passes,
                    struct arena *arena)
{
	bool reached = wave->ends != NULL;

	for (unsigned i = 0; reached && i < progress->count; i++)
		reached = progress_row_has_reached(&progress->rows[i], wave->ends[i]);
	if (wave->ends && !reached)
		return false;
	wave->passed += reached;
	if (!wave->ends)
		wave->ends = arena_alloc(arena, (progress->count + 1) * sizeof(*wave->ends));
	for (unsigned i = 0; i < progress->count; i++)
		wave->ends[i] = progress->rows[i].log_end;
	return wave->passed >= passes;
}

struct awaited_row {
	struct progress_row row;
	int64_t next_check_ms; /* The owners are checked only if the wait is long. */
};

static struct rc has_reached(struct session *session, const struct fleet *fleet, void *self,
                             struct arena *arena, bool *done)
{
	struct awaited_row *wanted = self;
	struct progress now;

	TRY(progress_look(session, fleet, 1, arena, &now));
	*done = progress_row_has_reached(&now.rows[wanted->row.partition], wanted->row.log_end);
	if (*done || progress_now_ms() < wanted->next_check_ms)
		return OK;
	wanted->next_check_ms = progress_now_ms() + OWNER_CHECK_MS;
	progress_owners(session, fleet, 1, arena, &now, NULL);
	return halt_refuse_outdated(&now);
}

/* While one partition has not reached its end nothing is decided, and a look at all workers costs
 * the brokers three requests for each: so only the first such partition's worker is watched. */
static struct rc wait_for_first(struct session *session, const struct wave *wave,
                                const struct progress *progress, int64_t until_ms)
{
	for (unsigned i = 0; i < progress->count; i++) {
		struct awaited_row wanted = { progress->rows[i],
			                      progress_now_ms() + OWNER_CHECK_MS };

		wanted.row.log_end = wave->ends[i];
		if (!progress_row_has_reached(&progress->rows[i], wave->ends[i]))
			return progress_await(session, wanted.row.fleet, until_ms, has_reached,
			                      &wanted);
	}
	return OK;
}

/* Ends never go down, so equal sums are equal ends. */
static struct rc wait_settled(struct session *session, const struct fleet *fleets, unsigned count,
                              int64_t until_ms, struct arena *arena, struct progress *progress)
{
	struct wave wave = { .ends = NULL };
	int64_t settled_ends = -1;
	bool late = false;

	for (;;) {
		arena_clear(arena);
		TRY(progress_look(session, fleets, count, arena, progress));
		if (count > 1)
			TRY(progress_pass_unused(session, fleets, count, progress));
		/* Each worker needs one pass, and forwarding an event needs one more. */
		if (advance(&wave, progress, count + 1, session->memory))
			return OK;
		if (progress->settled < progress->count)
			settled_ends = -1;
		else if (settled_ends == sum_of_ends(progress))
			return OK;
		else
			settled_ends = sum_of_ends(progress);
		TRY(wait_for_first(session, &wave, progress, until_ms));
		if (progress_wait(until_ms))
			continue;
		if (late)
			return rc_fail(RC_TRY_AGAIN, "timeout: new records keep arriving");
		late = true; /* settled at the last moment: the second look is still due */
	}
}

/* A shard that is ahead of Kafka has no lag, but its results do not come from this log. */
static struct rc check_not_ahead(const struct progress *progress, struct arena *arena)
{
	for (unsigned i = 0; i < progress->count; i++) {
		const struct progress_row *row = &progress->rows[i];

		if (row->meta.cursor > row->log_end ||
		    (row->output_cursor >= 0 && row->meta.cursor > row->output_cursor))
			return rc_fail(RC_REFUSED, "%s/%" PRId32 ": %s", row->fleet->topic,
			               row->partition, halt_reason(row, arena).ptr);
	}
	return OK;
}

const struct flag lag_flags[] = {
	{ "--wait", NULL,
	  "wait until all existing records are processed and their results are in Redis" },
	{ "--timeout", "SECONDS",
	  "exit with status 75 if --wait takes longer than this (default: 60)" },
	{ "--worker", "NAME", "only this worker" },
	NO_FLAGS,
};

struct rc command_lag(struct invocation *invocation)
{
	struct session *session = invocation->session;
	SCOPED_ARENA(arena, 65536);
	struct fleet fleets[FLEETS_MOST];
	struct progress progress = { .count = 0 };
	const struct worker *only;
	int64_t timeout_ms;
	unsigned count;
	struct rc rc;

	TRY(invocation_no_words(invocation));
	TRY(invocation_timeout(invocation, 0, TIMEOUT_S, &timeout_ms));
	if (!invocation_has(invocation, "--wait"))
		session_retry_for(session, 0); /* Monitoring must report an outage at once. */
	TRY(invocation_worker(invocation, &only));
	TRY(session_fleets(session, only, fleets, &count));
	if (invocation_has(invocation, "--wait"))
		rc = wait_settled(session, fleets, count, progress_now_ms() + timeout_ms, &arena,
		                  &progress);
	else
		rc = progress_look(session, fleets, count, &arena, &progress);
	if (!rc_ok(rc) && rc.code != RC_TRY_AGAIN)
		return rc;
	/* After a timeout, the table shows the state at the end of the wait. */
	if (!rc_ok(rc) && progress.count) {
		TRY(progress_look(session, fleets, count, &arena, &progress));
		TRY(count > 1 ? progress_pass_unused(session, fleets, count, &progress) : OK);
	}
	progress_owners(session, fleets, count, &arena, &progress, NULL);
	if (invocation->json)
		json(&progress, invocation->out);
	else
		text(&progress, &arena, invocation->out);
	if (rc_ok(rc) && invocation_has(invocation, "--wait"))
		return check_not_ahead(&progress, &arena);
	if (!rc_ok(rc))
		TRY(halt_explain_timeout(&progress, &arena));
	return rc;
}
