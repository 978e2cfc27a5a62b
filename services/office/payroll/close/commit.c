/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The steps of a close that write to Kafka.
 *
 * The period.closed record and its markers are sent in one transaction, so a month is closed for
 * all payees or for none. An event that arrives meanwhile is either before or after its shard's
 * marker, so it appears on exactly one statement. When all statements are issued, the record is
 * sent again with their number, which lets a payroll verify that it is complete. The same
 * transaction requests the payroll.completed event.
 */
#include "common/base/failpoint.h"
#include "common/reference/pay_rules.h"
#include "services/lib/query/shards.h"
#include "services/lib/replay/stored_state.h"
#include "services/lib/session/letter.h"
#include "services/lib/session/progress.h"
#include "services/lib/session/write_sequence.h"
#include "services/office/accounts/payroll.h"
#include "services/office/contests/ranking.h"
#include "services/office/formulas/formula_inputs.h"
#include "services/office/payroll/approved_limits.h"
#include "services/office/payroll/close/gate.h"
#include "services/office/reference_data/publication/reference_set.h"
#include "services/shared/features.h"

/* Statements are requested in batches, so that payments are processed in between. */
#define PAYEES_PER_BATCH 20000

/* All closes share one transactional ID, so a later close fences an earlier one. */
static struct rc begin(struct closing *c)
{
	return session_begin(c->session, LOCK_PAYROLL, false, WRITE_TRANSACTION_MS);
}

static struct rc commit_and_wait(struct closing *c, struct letter_blocks *blocks)
{
	TRY(letter_blocks_flush(blocks));
	TRY(kafka_broadcast_commit(c->session->broadcast));
	return closing_wait(c, blocks->fleet->worker->name);
}

struct redis_read {
	struct closing *closing;
	struct rc (*read)(struct closing *, void *out);
	void *out;
};

static struct rc try_read(struct session *session, const struct fleet *consumer_group, void *self,
                          struct arena *scratch, bool *done)
{
	const struct redis_read *r = self;
	uint64_t before, after;

	(void)scratch;
	TRY(closing_identify_servers(r->closing, &before));
	TRY(progress_reach(session, consumer_group, r->closing->deadline_ms));
	TRY(r->read(r->closing, r->out));
	TRY(closing_identify_servers(r->closing, &after));
	*done = before == after;
	return OK;
}

/* Reads a worker's results when it has caught up, and also waits for a rebuild of Redis. */
static struct rc read_complete(const char *worker, struct redis_read r)
{
	struct closing *c = r.closing;

	return progress_await(c->session, closing_consumer_group(c, worker), c->deadline_ms,
	                      try_read, &r);
}

/* ---- prizes and pools -------------------------------------------------------- */

static struct rc read_rankings(struct closing *c, void *out)
{
	struct query q = session_query(c->session);
	struct ranker ranker = { .reader.stored = { q.reader, .orders = stored_state_of(c->session),
		                                    .withholds = true },
		                 .reference = &c->snapshot->reference,
		                 .participants = &c->snapshot->participants,
		                 .arena = c->session->memory };
	int64_t started_ms = progress_now_ms();

	TRY(shards_check(&q, &scoreboard_worker, ALL_SHARDS));
	TRY(rank_month(&ranker, c->first_day, out));
	c->deadline_ms += progress_now_ms() - started_ms;
	return shards_check(&q, &scoreboard_worker, ALL_SHARDS);
}

/* Ranks again if a contest has changed meanwhile. */
static struct rc rank_contests(struct closing *c, struct contest_calls *out)
{
	int64_t ranked_offset;

	do {
		ranked_offset = c->snapshot->participants.awards_offset;
		TRY(read_complete("scoreboard", (struct redis_read){ c, read_rankings, out }));
		TRY(closing_read_reference(c));
	} while (c->snapshot->participants.awards_offset != ranked_offset);
	return OK;
}

static struct rc add_entry(struct letter_blocks *blocks, const char *kind, struct str id,
                           const void *entry)
{
	return letter_blocks_add(
		blocks, arena_printf(blocks->session->memory, "%s:%.*s", kind, STR_ARG(id)), entry);
}

/* A team that decides its pool also submits its aggregates to contests. The rankings supersede
 * those scores, because they have a higher run. */
static struct rc send_awards(struct closing *c, const struct contest_calls *calls)
{
	const struct close_participants *all = &c->snapshot->participants;
	const struct fleet *scoreboard = closing_consumer_group(c, "scoreboard");
	struct letter_blocks blocks = letter_blocks_to(c->session, scoreboard, &call_type);
	struct call pool = { .kind = STR("team"), .period = c->month, .run = 1 };
	struct log_span *spans;
	struct decide decide = { .period = c->month };

	TRY(begin(c));
	TRY(session_spans(c->session, scoreboard, &spans));
	/* The sum of the end offsets rises with every attempt to close, regardless of clocks. */
	for (int32_t p = 0; p < scoreboard->partitions; p++)
		pool.run += spans[p].end;
	decide.run = pool.run + 1;
	for (uint32_t i = 0; all->has_pool && i < all->teams.count; i++) {
		pool.id = all->teams.items[i];
		TRY(add_entry(&blocks, "team", pool.id, &pool));
	}
	for (unsigned i = 0; i < calls->count; i++) {
		calls->items[i].run = decide.run;
		TRY(add_entry(&blocks, "contest", calls->items[i].contest_id, &calls->items[i]));
	}
	TRY(letter_blocks_flush(&blocks));
	blocks = letter_blocks_to(c->session, scoreboard, &decide_type);
	for (uint32_t i = 0; i < all->contests.count; i++) {
		decide.contest_id = all->contests.items[i];
		TRY(add_entry(&blocks, "contest", decide.contest_id, &decide));
	}
	return commit_and_wait(c, &blocks);
}

static struct rc decide_awards(struct closing *c)
{
	struct contest_calls calls = { 0 };

	if (c->snapshot->participants.contests.count)
		TRY(rank_contests(c, &calls));
	else if (!c->snapshot->participants.has_pool)
		return OK;
	return c->result->closed ? OK : send_awards(c, &calls);
}

/* ---- the period.closed record ------------------------------------------------ */

static struct rc send_closed(struct closing *c, const struct period_closed *closed)
{
	struct arena *arena = c->session->memory;
	struct str key = arena_printf(arena, "period:%.*s", STR_ARG(c->month));
	struct letter outgoing_event = {
		.topic = str_from_c(c->session->reference_topic),
		.key = key,
		.subject = key,
		.time_ms = letter_now_ms(),
		.type = &period_closed_type,
		.data = closed,
		.said = arena_printf(arena, "%.*s%s", STR_ARG(c->month),
		                     closed->has_statements ? " with statements" : ""),
	};

	return letter_send(c->session->broadcast, &outgoing_event);
}

struct closure_write {
	struct closing *closing;
	struct reference_set *set;
	int64_t decided_offset; /* The awards_offset under which the awards were decided. */
};

static struct rc reread_closure(void *self)
{
	struct closure_write *w = self;

	TRY(reference_set_open_locked(w->set, w->closing->session));
	return closing_read_reference(w->closing);
}

static bool depends_on_decisions(const struct closing *c)
{
	FOR_EACH (const struct open_item, item, c->items)
		if (item->effect == ITEM_HELD || item->effect == ITEM_ACCEPTED)
			return true;
	return false;
}

/* If a contest or pool has changed since the awards were decided, the month stays open. */
static struct rc prepare_closure(void *self, bool *needed)
{
	const struct closure_write *w = self;
	const struct closing *c = w->closing;

	*needed =
		!c->result->closed && c->snapshot->participants.awards_offset == w->decided_offset;
	if (!*needed)
		return OK;
	TRY(publication_work_require_finished(&c->snapshot->work));
	TRY(payout_check_approval(c->snapshot, c->limits));
	if (c->snapshot->payout_change_count != c->change_count && depends_on_decisions(c))
		return rc_fail(RC_TRY_AGAIN,
		               "%.*s was not closed, because a hold or decision changed during its "
		               "checks; try again",
		               STR_ARG(c->month));
	return OK;
}

/* If a forced close could not check the orders, the next payout checks their events too. */
static struct period_closed closing_record(const struct closing *c)
{
	const struct period_closed *previous = closing_previous_record(c);
	struct period_closed record = c->record;

	record.period = c->month;
	record.has_comparable = record.comparable = true;
	record.compared = c->items.compared;
	record.ledger = c->result->ledger.known ? &c->result->ledger.totals : NULL;
	record.checked_offsets = c->order_offsets;
	if (!c->order_offsets.count && previous) {
		record.checked_offsets = previous->checked_offsets;
		record.open_orders = previous->open_orders;
	}
	return record;
}

static struct rc send_closure(void *self)
{
	struct closure_write *w = self;
	struct closing *c = w->closing;
	struct period_closed record = closing_record(c);

	if (c->limits)
		record.proposal_id = c->limits->proposal_id;
	TRY(payout_send_approval(c->session, c->limits));
	TRY(item_decisions_send(c->session, &c->result->accepted));
	TRY(send_closed(c, &record));
	TRY(reference_set_write(w->set));
	for (unsigned i = 0; i < c->consumer_group_count; i++)
		TRY(reference_set_mark(w->set, &c->consumer_groups[i]));
	FAIL_POINT("close-commit");
	return OK;
}

static const struct write_steps closure_steps = {
	.lock = LOCK_REFERENCE,
	.reread = reread_closure,
	.prepare = prepare_closure,
	.send = send_closure,
};

static struct rc mark_closed(struct closing *c)
{
	SCOPED_REFERENCE_SET(set);
	struct closure_write w = { c, &set, c->snapshot->participants.awards_offset };
	enum write_outcome outcome;

	TRY(write_sequence_run(c->session, &closure_steps, &w, &outcome));
	if (outcome != WRITE_COMMITTED)
		return OK;
	reference_set_audit_offset(&set);
	FAIL_POINT("close-committed");
	c->result->closed = true;
	return OK;
}

/* ---- statements -------------------------------------------------------------- */

static struct rc read_payroll(struct closing *c, void *out)
{
	struct query query = session_query(c->session);

	return payroll_read_issued(&query, c->snapshot, c->first_day, out);
}

/* Waits for a rebuild of Redis, because an issued statement must not be requested again. */
static struct rc read_issued(struct closing *c)
{
	struct payroll payroll = { 0 };

	TRY(read_complete("commissions", (struct redis_read){ c, read_payroll, &payroll }));
	c->result->statements = payroll.statements;
	c->result->statement_count = payroll.count;
	return OK;
}

static struct rc read_entries(struct closing *c, void *out)
{
	struct pay_scores_request request = { &c->snapshot->reference,
		                              c->snapshot->participants.payees, c->first_day,
		                              letter_now_ms(), NULL };
	struct query query = session_query(c->session);
	struct pay_scores *scores = out;

	TRY(pay_scores_read(&query, &request, scores));
	return formula_inputs_add(&query, &request, 0, scores->entries);
}

/* Formulas and scores read aggregates, so they wait for tally-scoreboard and its keys. */
static struct rc prepare_entries(struct closing *c, struct pay_scores *out)
{
	const struct reference *ref = &c->snapshot->reference;

	if (!reference_has_window_formulas(ref) &&
	    !reference_plans_use(ref, USE_OWN_SCORE | USE_TEAM_SCORE, str_of(NULL, 0)))
		return read_entries(c, out);
	return read_complete("scoreboard", (struct redis_read){ c, read_entries, out });
}

/* The payees and the issued statements are both sorted by ID. */
static struct rc request_missing(struct closing *c, struct close *entries)
{
	const struct str_list *payees = &c->snapshot->participants.payees;
	struct letter_blocks blocks =
		letter_blocks_to(c->session, closing_consumer_group(c, "commissions"), &close_type);
	unsigned issued = 0, pending = 0;

	for (uint32_t i = 0; i < payees->count; i++) {
		struct str id = payees->items[i];

		if (issued < c->result->statement_count &&
		    str_eq(c->result->statements[issued]->payee_id, id)) {
			issued++;
		} else {
			entries[i].has_limit_minor = c->limits != NULL;
			entries[i].limit_minor = payout_limit(c->limits, id);
			TRY(letter_blocks_add(&blocks, id, &entries[i]));
			pending++;
		}
		if (pending == PAYEES_PER_BATCH || (pending && i + 1 == payees->count)) {
			TRY(commit_and_wait(c, &blocks));
			TRY(begin(c));
			pending = 0;
		}
	}
	return OK;
}

/* Whoever finishes a close applies the limits with which it began. */
static struct rc restore_limits(struct closing *c, const struct month_closure *closed)
{
	struct payout_limits *limits = NULL;

	if (closed->proposal_id.ptr)
		TRY(proposal_read_limits(c->session, c->snapshot, closed->proposal_id, &limits));
	c->limits = limits;
	return OK;
}

static struct rc complete_payroll(struct closing *c)
{
	const struct close_result *result = c->result;
	struct letter_blocks blocks = letter_blocks_to(
		c->session, closing_consumer_group(c, "commissions"), &payroll_end_type);
	struct payroll_completed payroll = { .period = c->month,
		                             .currency = result->currency,
		                             .statements = result->statement_count };

	for (unsigned i = 0; i < result->statement_count; i++) {
		payroll.total_payable_minor += result->statements[i]->payable_minor;
		payroll.total_settled_minor += result->statements[i]->settled_minor;
	}
	TRY(send_closed(c, &(struct period_closed){ .period = c->month,
	                                            .has_statements = true,
	                                            .statements = payroll.statements }));
	TRY(add_entry(&blocks, "period", c->month, &payroll));
	TRY(letter_blocks_flush(&blocks));
	FAIL_POINT("close-complete");
	TRY(kafka_broadcast_commit(c->session->broadcast));
	FAIL_POINT("close-completed");
	return closing_wait(c, "commissions");
}

static struct rc issue_statements(struct closing *c)
{
	const struct month_closure *closed = snapshot_closed_month(c->snapshot, c->first_day);
	struct pay_scores scores = { 0 };

	if (closed && closed->statements >= 0)
		return read_issued(c);
	if (closed)
		TRY(restore_limits(c, closed));
	TRY(prepare_entries(c, &scores));
	TRY(begin(c));
	/* An earlier close is fenced now, but its requests may still be in progress. */
	TRY(read_issued(c));
	TRY(request_missing(c, scores.entries));
	TRY(read_issued(c));
	return complete_payroll(c);
}

struct rc closing_commit(struct closing *c)
{
	while (!c->result->closed) {
		TRY(decide_awards(c));
		TRY(mark_closed(c));
	}
	return rc_within(issue_statements(c),
	                 "%.*s is closed, but not all statements are issued: run it again",
	                 STR_ARG(c->month));
}
