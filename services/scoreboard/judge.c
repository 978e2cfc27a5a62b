/* SPDX-License-Identifier: Apache-2.0 */
#include "services/scoreboard/judge.h"

#include "common/base/limits.h"
#include "services/fold.h"
#include "services/scoreboard/judgement.h"

#define QUARTER_MS INT64_C(900000)
/* Costs may be dated ahead. What lies further ahead is known from the next row of its period on, so
 * that the record never has more periods than it can hold. */
#define AHEAD_DAYS 366

static int64_t due_ms(const void *record)
{
	const struct targets *state = record;

	return state->internal.has_due_ms ? state->internal.due_ms : 0;
}

const struct entity judge_entity = {
	.name = "target",
	.type = &targets_type,
	.form = ENTITY_DOCUMENT,
	.prefix = STR_INIT("target:"),
	.pattern = "target:<kind>:<id>",
	.owner = owner_is_id,
	.due_ms = due_ms,
};

const struct output judge_signals = { SIGNALS_OUTPUT, .since = 2 };

unsigned judge_periods(const struct reference *ref, struct str kind, struct str id, int64_t at_ms)
{
	if (!reference_has_targets(ref))
		return 0;
	return (target_periods(ref, kind, id, at_ms) | rule_periods(ref, kind, at_ms) |
	        score_periods(ref, kind, at_ms)) &
	       reference_periods(ref);
}

struct targets *judge_state(const struct judge *judge)
{
	return view_at(judge->view, judge->place);
}

/* ---- when ---------------------------------------------------------------------- */

static void judge_at(const struct judge *judge, int64_t at_ms)
{
	const struct zone *zone = reference_zone(judge->ref, at_ms);
	struct targets *state = judge_state(judge);
	struct judgement j = {
		.judge = judge,
		.state = state,
		.at_ms = at_ms,
		.day = zone_day(zone, at_ms - 1),
		.today = zone_day(zone, at_ms),
		.count = state->internal.raised.count,
	};
	int64_t next_ms = zone_day_start(zone, j.today + 1);

	j.seen = arena_zalloc(effects_arena(judge->out), j.count);
	target_judge(&j);
	rule_judge(&j);
	finding_drop_unseen(&j);
	score_judge(&j);
	standing_forget(state, j.today);
	target_show(judge, at_ms, j.today);
	state->internal.has_judged_ms = true;
	state->internal.judged_ms = at_ms;
	/* Where clocks are set back at midnight, a day's start is not later than its end. */
	state->internal.due_ms = next_ms > at_ms ? next_ms : at_ms + QUARTER_MS;
	if (judge_periods(judge->ref, judge->kind, judge->id, at_ms) == 0) {
		state->internal.has_due_ms = state->internal.has_since_day = false;
		state->internal.standings.count = 0;
	}
}

void judge_until(const struct judge *judge, int64_t until_ms)
{
	const struct targets *state = judge_state(judge);

	while (state->internal.has_due_ms && state->internal.due_ms <= until_ms)
		judge_at(judge, state->internal.due_ms);
}

/* ---- rows ---------------------------------------------------------------------- */

/* Never before what was judged last: a broker's clock may go back. */
static int64_t arrival(const struct judge *judge, int64_t arrived_ms)
{
	const struct targets *state = judge_state(judge);

	return state->internal.has_judged_ms && state->internal.judged_ms > arrived_ms
	               ? state->internal.judged_ms
	               : arrived_ms;
}

void judge_take(const struct judge *judge, int64_t arrived_ms, enum period_kind kind, int32_t day,
                const struct figures *sales, const struct lead_figures *leads)
{
	int64_t at_ms = arrival(judge, arrived_ms);
	int32_t today = business_day(judge->ref, at_ms);

	if (period_end(kind, day) + MISSED_DAYS > today && day <= today + AHEAD_DAYS)
		standing_put(judge, kind, day, sales, leads);
}

void judge_arrange(const struct judge *judge, int64_t arrived_ms)
{
	struct targets_internal *state = &judge_state(judge)->internal;
	int64_t at_ms = arrival(judge, arrived_ms);
	int64_t quarter_ms = (at_ms / QUARTER_MS + 1) * QUARTER_MS;
	const struct zone *zone = reference_zone(judge->ref, at_ms);
	int32_t today = zone_day(zone, at_ms);

	if (!state->has_since_day) {
		state->has_since_day = state->has_due_ms = true;
		state->since_day = today;
		state->due_ms = zone_day_start(zone, today + 1);
	}
	if (quarter_ms < state->due_ms)
		state->due_ms = quarter_ms;
	target_show(judge, at_ms, today);
}

/* What was judged at this very instant was so by the rules before. */
void judge_now(const struct judge *judge, int64_t arrived_ms)
{
	const struct targets_internal *state = &judge_state(judge)->internal;
	int64_t at_ms;

	if (!view_exists(judge->view, judge->place) && !state->has_since_day) {
		view_leave(judge->view, judge->place);
		return;
	}
	judge_until(judge, arrived_ms);
	at_ms = arrival(judge, arrived_ms);
	judge_at(judge, state->has_judged_ms && state->judged_ms == at_ms ? at_ms + 1 : at_ms);
}

struct verdict judge_on_timer(const struct event *event, struct view *view,
                              const struct reference *ref, struct effects *out)
{
	const struct tallyworks_timer_due *due = event->data;
	struct str id = due->id;
	struct judge judge = { .view = view, .place = 0, .ref = ref, .out = out };

	judge.kind = str_split(&id, ':');
	judge.id = id;
	judge_until(&judge, due->due_ms);
	return APPLY;
}
