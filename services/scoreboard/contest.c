/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Contests: the best scores of a period, and what they win.
 */
#include <limits.h>

#include "services/fold.h"
#include "services/scoreboard/closing.h"
#include "services/scoreboard/versions.h"

#define BEST 64 /* scores that a contest keeps */

const struct entity contest_entity = {
	.name = "contest",
	.type = &contest_type,
	.form = ENTITY_DOCUMENT,
	.prefix = STR_INIT("contest:"),
	.pattern = "contest:<contest_id>:<period>",
	.owner = owner_before_colon,
	.owner_kind = STR_INIT("contest:"),
};

void contest_read(struct str contest_id, struct str period, struct reads *reads)
{
	reads_add(reads, &contest_entity,
	          reads_join(reads, (struct str[]){ contest_id, STR(":"), period }, 3));
}

/* ---- scores -------------------------------------------------------------------- */

/* The higher score, of equal ones the earlier, then the lower id; what has no instant comes last.
 */
static bool is_better(const struct contest_entry *a, const struct contest_entry *b)
{
	int64_t a_ms = a->has_reached_ms ? a->reached_ms : INT64_MAX;
	int64_t b_ms = b->has_reached_ms ? b->reached_ms : INT64_MAX;

	if (a->score != b->score)
		return a->score > b->score;
	return a_ms != b_ms ? a_ms < b_ms : str_cmp(a->id, b->id) < 0;
}

struct verdict contest_take(const struct call *call, struct view *view)
{
	struct contest *contest = view_at(view, 0);
	struct contest_entry_list *entries = &contest->internal.entries;
	struct contest_entry entry = { .id = call->id,
		                       .score = call->score,
		                       .has_reached_ms = call->has_reached_ms,
		                       .reached_ms = call->reached_ms };
	uint32_t at;

	if (contest->internal.decided)
		return SKIP("decided already");
	if (contest->internal.has_run && call->run < contest->internal.run)
		return SKIP("an earlier run of closing");
	if (!contest->internal.has_run || call->run > contest->internal.run)
		entries->count = 0;
	contest->internal.has_run = true;
	contest->internal.run = call->run;
	if (entries->count == BEST && !is_better(&entry, &entries->items[BEST - 1]))
		return APPLY;
	if (entries->count < BEST)
		VIEW_PUSH(view, 0, entries);
	entry.id = view_keep(view, 0, entry.id);
	for (at = entries->count - 1; at > 0 && is_better(&entry, &entries->items[at - 1]); at--)
		entries->items[at] = entries->items[at - 1];
	entries->items[at] = entry;
	return APPLY;
}

/* ---- ranks --------------------------------------------------------------------- */

static bool is_pooled(const struct contest_defined *defined)
{
	return defined->ties.ptr && str_eq(defined->ties, STR("pooled"));
}

/* The money of the places from `at` on that `count` entrants fill. */
static int64_t prizes_of(const struct contest_defined *defined, uint32_t at, uint32_t count)
{
	int64_t sum = 0;

	for (uint32_t i = at; i < at + count && i < defined->prizes.count; i++)
		sum += defined->prizes.items[i];
	return sum;
}

/* How many of the list have no higher id than this one, itself left out: odd fen go to the lower
 * ids. */
static uint32_t count_lower(const struct contest_entry *equals, uint32_t count, struct str id)
{
	uint32_t lower = 0;

	for (uint32_t i = 0; i < count; i++)
		lower += str_cmp(equals[i].id, id) < 0;
	return lower;
}

/* Periods in a row until the one before. */
static int64_t streak_before(const struct contest *before, struct str id)
{
	for (uint32_t i = 0; i < before->ranks.count; i++)
		if (str_eq(before->ranks.items[i].id, id))
			return before->ranks.items[i].streak;
	return 0;
}

/* Entrants `at` to `at + count` share a rank. */
static void rank_equals(const struct contest_defined *defined, const struct contest *before,
                        struct view *view, unsigned place, uint32_t at, uint32_t count)
{
	struct contest *contest = view_at(view, place);
	const struct contest_entry *equals = &contest->internal.entries.items[at];
	int64_t sum_minor = prizes_of(defined, at, count);
	bool wins = at < defined->prizes.count;

	for (uint32_t i = 0; i < count; i++) {
		int64_t odd = count_lower(equals, count, equals[i].id) < sum_minor % count;
		struct contest_rank *rank = VIEW_PUSH(view, place, &contest->ranks);

		*rank = (struct contest_rank){
			.rank = at + 1,
			.id = equals[i].id,
			.score = equals[i].score,
			.prize_minor = sum_minor / count + odd,
			.streak = wins ? streak_before(before, equals[i].id) + 1 : 0,
		};
	}
}

static void rank_all(const struct contest_defined *defined, const struct contest *before,
                     struct view *view, unsigned place)
{
	const struct contest_entry_list *entries =
		&((const struct contest *)view_at(view, place))->internal.entries;
	uint32_t count;

	for (uint32_t at = 0; at < entries->count; at += count) {
		count = 1;
		while (is_pooled(defined) && at + count < entries->count &&
		       entries->items[at + count].score == entries->items[at].score)
			count++;
		rank_equals(defined, before, view, place, at, count);
	}
}

/* ---- decisions ------------------------------------------------------------------- */

const struct contest_defined *contest_of(const struct reference *ref, struct str contest_id,
                                         const struct ending *ending)
{
	const struct contest_defined *defined = reference_contest(ref, contest_id, ending->last_ms);
	enum period_kind kind;

	return defined && period_kind_parse(defined->period, &kind) && kind == ending->kind
	               ? defined
	               : NULL;
}

static struct period_name period_before(const struct ending *ending)
{
	return period_of(ending->kind, period_first_day(ending->kind, ending->last_day) - 1);
}

static unsigned find_contest(const struct view *view, struct period_name period)
{
	return view_find(view, &contest_entity, (struct str[]){ period_str(&period) }, 1);
}

/* Each period that is decided, and the one before it. */
void decide_reads(const struct event *event, struct reads *reads)
{
	const struct reference *ref = reads_reference(reads);
	const struct decide *decide = event->data;
	struct ending ending = { 0 };
	int32_t month;

	if (!month_of_name(decide->period, &month))
		return;
	while (ending_next(ref, month, &ending)) {
		struct period_name before = period_before(&ending);

		if (!contest_of(ref, decide->contest_id, &ending))
			continue;
		contest_read(decide->contest_id, period_str(&before), reads);
		contest_read(decide->contest_id, period_str(&ending.period), reads);
	}
}

static void pay_winners(const struct contest_defined *defined, const struct contest *contest,
                        const struct ending *ending, const struct reference *ref,
                        struct effects *out)
{
	bool teams = str_eq(defined->entrants, STR("teams"));

	for (uint32_t i = 0; i < contest->ranks.count; i++) {
		const struct contest_rank *rank = &contest->ranks.items[i];

		bonus_send(ref, STR("prize"), ending->last_ms,
		           (struct bonus){ .payee_id = teams ? str_of(NULL, 0) : rank->id,
		                           .team_id = teams ? rank->id : str_of(NULL, 0),
		                           .id = defined->contest_id,
		                           .period = period_str(&ending->period),
		                           .amount_minor = rank->prize_minor,
		                           .has_rank = true,
		                           .rank = rank->rank,
		                           .has_score = true,
		                           .score = rank->score },
		           out);
	}
}

struct verdict on_decide(const struct event *event, struct view *view, const struct reference *ref,
                         struct effects *out)
{
	const struct decide *decide = event->data;
	struct ending ending = { 0 };
	unsigned latest = UINT_MAX;
	int32_t month;

	if (!closes_months(ref))
		return SKIP("months are closed from logic version 2 on");
	if (!month_of_name(decide->period, &month))
		return REJECT(REASON_BAD_FIELD, "/period");
	while (ending_next(ref, month, &ending)) {
		const struct contest_defined *defined =
			contest_of(ref, decide->contest_id, &ending);
		struct contest *contest;
		unsigned place, before;

		if (!defined)
			continue;
		place = find_contest(view, ending.period);
		before = find_contest(view, period_before(&ending));
		contest = view_at(view, place);
		if (before != latest) /* else it is the week that was decided just now */
			view_leave(view, before);
		latest = place;
		if (!contest->internal.decided) {
			if (contest->internal.run != decide->run) /* nobody called in this one */
				contest->internal.entries.count = 0;
			rank_all(defined, view_at(view, before), view, place);
			contest->internal.entries = (struct contest_entry_list){ 0 };
			contest->internal.has_decided = contest->internal.decided = true;
			pay_winners(defined, contest, &ending, ref, out);
		}
	}
	return APPLY;
}
