/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/pay/close_preview.h"

#include "common/base/array.h"
#include "common/reference/pay_rules.h"
#include "services/commissions/advance.h"
#include "services/lib/query/shards.h"
#include "services/lib/replay/id_set.h"
#include "services/office/contests/awards.h"
#include "services/office/formulas/formula_inputs.h"
#include "services/office/pay/incomplete_orders.h"
#include "services/scoreboard/closing.h"
#include "services/shared/features.h"
#include "services/shared/fold.h"

#define HISTORY_MONTHS 360

/* ---- state from Redis -------------------------------------------------------- */

/* The shards are checked on both sides of the read, so that a loss during it is detected too. */
static struct rc load(void *self, const struct worker *worker, struct cell *const *cells,
                      unsigned count, struct arena *arena, struct loaded *out)
{
	const struct close_preview *p = self;
	struct str owner = worker == &commissions_worker ? p->request.payee_id : ALL_SHARDS;
	struct query q = query_on(p->request.reader, arena);

	TRY(shards_check(&q, worker, owner));
	TRY(preview_load_redis(&q, cells, count, out));
	return shards_check(&q, worker, owner);
}

/* ---- outputs of the workers -------------------------------------------------- */

static bool is_requested(const struct close_preview *p, struct str month)
{
	struct period_name requested = period_of(PERIOD_MONTH, p->request.first_day);

	return str_eq(month, period_str(&requested));
}

static void on_statement(void *self, const struct statement_issued *statement)
{
	struct close_preview *p = self;
	struct statement_issued copy;

	if (!is_requested(p, statement->period) && !p->request.is_run)
		return;
	record_copy(&statement_issued_type, statement, &copy, &p->memory);
	if (is_requested(p, statement->period))
		ARENA_APPEND_N(&p->memory, p->statements, p->statement_count, p->statement_capacity,
		               copy);
	else
		ARENA_APPEND(&p->memory, p->earlier_statements, copy);
}

static void on_posted(void *self, const struct preview_posting *posting)
{
	struct close_preview *p = self;

	if (!posting->bonus || !is_requested(p, posting->posted_period))
		return;
	ARENA_ROOM(&p->memory, p->bonuses, p->bonus_count, p->bonus_capacity);
	record_copy(&bonus_posted_type, posting->bonus, &p->bonuses[p->bonus_count++], &p->memory);
}

static void on_write(void *self, const struct write *write)
{
	const struct close_preview *p = self;

	incomplete_orders_observe(p->request.incomplete_orders, write);
}

static void on_rejected(void *self, const struct preview_rejection *rejection)
{
	struct close_preview *p = self;

	p->rejection = rejection->reason;
}

/* A preview for one payee withholds the prizes of the others. */
static bool on_entry(void *self, int64_t tag, const struct output *output, const void *entry)
{
	const struct close_preview *p = self;

	(void)tag;
	if (output == &closing_bonuses && p->recording)
		awards_add(p->recording, entry);
	if (output == &closing_bonuses && p->deciding) {
		struct arena *arena = p->request.decided_awards->arena;
		struct bonus copy;

		record_copy(&bonus_type, entry, &copy, arena);
		ARENA_APPEND(arena, *p->deciding, copy);
	}
	return output != &closing_bonuses || !p->request.payee_id.ptr ||
	       str_eq(p->request.payee_id, ((const struct bonus *)entry)->payee_id);
}

/* ---- the steps of a close ---------------------------------------------------- */

static struct rc post_group_awards(struct close_preview *p, struct str month)
{
	const struct month_awards *awards = id_map_find(p->request.decided_awards, month);
	struct rc rc;

	if (!awards) {
		p->deciding = id_map_intern(p->request.decided_awards, month);
		rc = preview_decide_awards(p->workers, &p->participants, month, NULL);
		p->deciding = NULL;
		return rc;
	}
	FOR_EACH (const struct bonus, award, *awards)
		if (id_map_find(p->request.group, award->payee_id))
			preview_add_entry(p->workers, &commissions_worker, &bonus_type, award);
	return preview_run(p->workers);
}

static struct rc post_awards(struct close_preview *p, int32_t first_day, struct str month)
{
	const struct close_participants *all = &p->participants;
	struct query q = query_on(p->request.reader, &p->memory);
	struct awards *awards;

	p->approximate_contests = ID_MAP(struct str, &p->memory);
	if (all->contests.count && q.reader)
		TRY(shards_check(&q, &scoreboard_worker, ALL_SHARDS));
	if (p->request.group)
		return post_group_awards(p, month);
	if (!p->request.award_cache || (!all->contests.count && !all->has_pool))
		return preview_decide_awards(p->workers, all, month, &p->approximate_contests);
	TRY(award_cache_get(p->request.award_cache, &q, first_day, all->payees.count, &awards));
	if (!awards->complete) {
		struct rc rc;

		p->recording = awards;
		rc = preview_decide_awards(p->workers, all, month, &p->approximate_contests);
		p->recording = NULL;
		awards->complete = rc_ok(rc) && p->rejection == REASON_NONE;
		return rc;
	}
	FOR_EACH (const struct bonus, award, *awards)
		if (str_eq(award->payee_id, p->request.payee_id))
			preview_add_entry(p->workers, &commissions_worker, &bonus_type, award);
	return preview_run(p->workers);
}

/* Sends the marker after which tally-commissions treats the month as closed. */
static void mark_closed(struct close_preview *p, int32_t first_day)
{
	struct tallyworks_reference_advanced marker = { .pin = reference_branch_close(
								p->branch, first_day, &p->memory) };

	p->closed_pin = marker.pin;
	preview_add_control(p->workers, &commissions_worker, str_of(NULL, 0),
	                    &tallyworks_reference_advanced_type, &marker, PREVIEW_NO_TAG);
}

static struct rc add_formulas(struct close_preview *p, struct pay_scores_request request,
                              struct close *entries)
{
	struct reference closed = { p->branch, p->closed_pin, request.reference->logic_version };
	struct query q = query_on(p->request.reader, &p->memory);
	/* A run has removed the held pay of its first month, which formulas must not notice. */
	bool follows_held_pay =
		p->request.is_run && request.first_day > reference_open_day(&p->latest);

	if (p->request.state.load || !reference_has_window_formulas(&closed))
		return OK;
	request.reference = &closed;
	TRY(preview_run(p->workers));
	TRY(formula_inputs_add(&q, &request, p->first_paid_day, entries));
	FOR_EACH_N (struct close, entry, entries, request.payees.count) {
		if (!entry->formulas)
			continue;
		entry->formulas->has_held_day = follows_held_pay;
		entry->formulas->held_day = months_after(request.first_day, -1);
		entry->formulas->has_today_day = true;
		entry->formulas->today_day = p->request.last_formula_day
		                                     ? p->request.last_formula_day
		                                     : business_day(&closed, request.now_ms);
	}
	return OK;
}

static struct rc request_statements(struct close_preview *p, struct str_list payees,
                                    int32_t first_day)
{
	struct pay_scores_request request = { &p->request.reference, payees, first_day,
		                              p->request.now_ms, p->workers };
	struct query q = query_on(p->request.reader, &p->memory);
	bool ended = reference_month_end_ms(request.reference, first_day) <= request.now_ms;
	struct pay_scores scores;

	TRY(pay_scores_read(&q, &request, &scores));
	TRY(add_formulas(p, request, scores.entries));
	for (uint32_t i = 0; i < payees.count; i++) {
		scores.entries[i].has_run_draw_ppm = p->request.is_run;
		scores.entries[i].run_draw_ppm = ended ? WHOLE_DRAW_PPM : p->request.draw_share_ppm;
		scores.entries[i].has_limit_minor = true;
		scores.entries[i].limit_minor = payout_limit(p->request.limits, payees.items[i]);
		preview_add_entry(p->workers, &commissions_worker, &close_type, &scores.entries[i]);
	}
	if (first_day == p->request.first_day)
		p->scores = scores;
	return OK;
}

struct rc close_preview_month(struct close_preview *p, int32_t first_day, struct str_list payees)
{
	const struct reference *ref = &p->request.reference;
	struct period_name month = period_of(PERIOD_MONTH, first_day);

	if (first_day <= p->request.first_day &&
	    reference_month_end_ms(ref, first_day) <= p->request.now_ms)
		TRY(post_awards(p, first_day, period_str(&month)));
	/* A caller that supplies the state can close any past month again. */
	if (first_day >= reference_open_day(ref) || p->request.state.load)
		mark_closed(p, first_day);
	TRY(request_statements(p, payees, first_day));
	TRY(preview_run(p->workers));
	if (p->rejection != REASON_NONE)
		return rc_fail(RC_DATA, "the workers would reject the close of %.*s: %s",
		               STR_ARG(period_str(&month)), reason_code(p->rejection));
	return OK;
}

static struct rc close_month(struct close_preview *p, int32_t first_day)
{
	struct str_list one = { .items = &p->request.payee_id, .count = 1 };

	if (p->request.group)
		return close_preview_month(p, first_day, id_set_list(p->request.group));
	return close_preview_month(p, first_day,
	                           p->request.payee_id.ptr ? one : p->participants.payees);
}

/* A quarter or year adopts a changed target when its last month closes. */
static struct rc close_running_windows(struct close_preview *p)
{
	int32_t day = p->request.first_day;

	for (unsigned ahead = 1; ahead < 12; ahead++) {
		const struct totals *totals;
		struct period_name month;

		day = period_end(PERIOD_MONTH, day);
		month = period_of(PERIOD_MONTH, day);
		totals = close_preview_entity(p, &totals_entity, p->request.payee_id,
		                              period_str(&month));
		if (totals && totals->windows.count)
			TRY(close_month(p, day));
	}
	return OK;
}

static struct rc close_quarter_and_year(struct close_preview *p)
{
	static const enum period_kind kinds[] = { PERIOD_QUARTER, PERIOD_YEAR };
	struct fiscal_year fiscal = reference_fiscal_year(&p->request.reference);
	int32_t closed_day = p->request.first_day;

	for (size_t i = 0; i < ARRAY_LENGTH(kinds); i++) {
		int32_t day = period_first_day(PERIOD_MONTH,
		                               fiscal_period_end(fiscal, kinds[i], closed_day) - 1);

		if (day > closed_day)
			TRY(close_month(p, day));
		closed_day = day;
	}
	return OK;
}

/* Nothing records the first month with sales, so the company's aggregates are searched. A sale can
 * affect the next 12 closes, because the longest window is a year. */
static struct rc close_history(struct close_preview *p, int32_t end_day)
{
	struct query q = query_on(p->request.reader, &p->memory);
	struct aggregates company[HISTORY_MONTHS];
	int32_t day = end_day, payable_day = reference_payable_day(&p->request.reference);
	unsigned count = 0, closes_left = 0;

	for (; count < HISTORY_MONTHS && day > payable_day; count++) {
		day = period_first_day(PERIOD_MONTH, day - 1);
		company[count] = query_aggregates(&q, STR("company"), STR("all"),
		                                  period_in_arena(PERIOD_MONTH, day, &p->memory));
	}
	TRY(query_run(&q));
	for (; count > 0; day = period_end(PERIOD_MONTH, day)) {
		if (aggregates_found(company[--count]))
			closes_left = 12;
		if (closes_left) {
			closes_left--;
			TRY(close_month(p, day));
		}
	}
	return OK;
}

/* ---- the preview ------------------------------------------------------------- */

/* The preview runs under the same logic version as the real worker. */
static struct rc choose_version(struct close_preview *p, const struct worker *worker,
                                uint32_t closing_feature, struct preview_worker *out)
{
	struct query q = query_on(p->request.reader, &p->memory);
	uint32_t logic = 0;

	TRY(shards_logic_version(&q, worker, &logic));
	*out = (struct preview_worker){ worker, logic < closing_feature ? 0 : logic };
	return OK;
}

struct id_map close_preview_group(const struct id_map *payees, unsigned first, struct arena *arena)
{
	const struct str *ids = payees->items;
	struct id_map group = ID_MAP(struct str, arena);

	for (unsigned i = first; i < payees->count && group.count < CLOSE_GROUP_PAYEES; i++)
		id_map_get(&group, ids[i]);
	return group;
}

struct manager_search {
	const struct reference *ref;
	bool has_left;
};

static void note_manager(void *self, const void *record)
{
	struct manager_search *search = self;
	const struct unit_defined *unit = record;

	search->has_left |= unit->manager_id.ptr &&
	                    !reference_person(search->ref, unit->manager_id, INT64_MAX - 1);
}

/* The check of overrides reads the aggregates of the units whose manager has left. */
static bool has_departed_manager(const struct reference *ref)
{
	struct manager_search search = { .ref = ref };

	if (reference_has_components(ref))
		reference_each_from(ref, &unit_defined_type, 0, note_manager, &search);
	return search.has_left;
}

struct rc close_preview_start(const struct close_preview_request *request, struct close_preview *p)
{
	const struct reference *ref = &p->request.reference;
	struct preview_options options = { .now_ms = request->now_ms,
		                           .state = { p, load },
		                           .base = request->base,
		                           .observer = { .self = p,
		                                         .rejected = on_rejected,
		                                         .entry = on_entry,
		                                         .posted = on_posted,
		                                         .statement = on_statement } };

	*p = (struct close_preview){ .request = *request, .latest = request->reference };
	arena_init(&p->memory, 65536);
	arena_init(&p->scratch, 65536);
	p->request.reference = reference_at_close(ref, request->first_day);
	p->participants = request->participants ? *request->participants
	                                        : reference_participants(ref, &p->memory);
	options.store = p->branch = reference_store_branch(ref->store, &p->memory);
	options.pin = p->closed_pin = ref->pin;
	options.records = (struct stored_records){ request->reader, request->orders,
		                                   .interactive = request->award_cache != NULL };
	TRY(choose_version(p, &commissions_worker, COMMISSIONS_STATEMENTS, &options.workers[0]));
	TRY(choose_version(p, &scoreboard_worker, SCOREBOARD_CLOSE, &options.workers[1]));
	p->scoreboard_logic = options.workers[1].logic_version ? options.workers[1].logic_version
	                                                       : SCOREBOARD_LATEST;
	options.records.withholds = request->orders.load && !request->state.load &&
	                            !request->base.preview &&
	                            options.workers[0].logic_version >= COMMISSIONS_ARREARS &&
	                            options.workers[1].logic_version >= SCOREBOARD_LATE_AWARDS;
	options.observer.write = request->incomplete_orders ? on_write : NULL;
	options.aggregates = (!request->reader || request->all_open_windows) &&
	                     (p->participants.contests.count || p->participants.has_pool ||
	                      reference_has_window_formulas(ref));
	if (request->state.load)
		options.state = request->state;
	else /* The pay that one close posts counts in the contests of the next. */
		options.aggregates |= reference_has_contest_on(ref, STR("commission"), 0);
	if (!request->reader) {
		/* The check of targets reads the sales before `payable_from`. */
		options.aggregates |=
			has_departed_manager(ref) || reference_payable_day(ref) != INT32_MIN;
		options.state.load = NULL;
		options.workers[2].worker = &orders_worker;
		options.workers[3].worker = &leads_worker;
		options.workers[4].worker = &campaigns_worker;
	}
	p->workers = preview_new(&options);
	return OK;
}

struct rc close_preview_finish(struct close_preview *p)
{
	const struct close_preview_request *request = &p->request;
	int32_t open_day = reference_open_day(&request->reference);
	int32_t day = open_day == INT32_MIN ? request->first_day : open_day;

	if (open_day == INT32_MIN && request->all_open_windows) {
		/* Undated plans must not start in the empty months that only this preview closes. */
		if (reference_payable_day(&request->reference) == INT32_MIN)
			p->first_paid_day = day;
		day = MAX(period_first_day(PERIOD_MONTH, day - 365),
		          MIN(day, reference_payable_day(&request->reference)));
		if (request->reader)
			TRY(close_history(p, day));
	}
	for (; day < request->first_day &&
	       reference_month_end_ms(&request->reference, day) <= request->now_ms;
	     day = period_end(PERIOD_MONTH, day))
		TRY(close_month(p, day));
	TRY(close_month(p, request->first_day));
	if (request->all_open_windows)
		return close_quarter_and_year(p);
	return request->payee_id.ptr && request->first_day >= open_day ? close_running_windows(p)
	                                                               : OK;
}

struct rc close_preview_next(struct close_preview *p, int32_t first_day)
{
	TRY(preview_run(p->workers));
	p->request.first_day = first_day;
	p->request.reference = reference_at_close(&p->latest, first_day);
	p->request.now_ms = reference_month_end_ms(&p->request.reference, first_day);
	p->statement_count = p->bonus_count = 0;
	return close_month(p, first_day);
}

struct rc close_preview_run(const struct close_preview_request *request, struct close_preview *p)
{
	TRY(close_preview_start(request, p));
	return close_preview_finish(p);
}

struct reference close_preview_reference(const struct close_preview *p)
{
	return (struct reference){ p->branch, p->closed_pin, p->latest.logic_version };
}

void close_preview_release(struct close_preview *p)
{
	preview_free(p->workers);
	arena_release(&p->scratch);
	arena_release(&p->memory);
}

const void *close_preview_entity(struct close_preview *p, const struct entity *entity,
                                 struct str id, struct str period)
{
	arena_clear(&p->scratch);
	return preview_entity(p->workers, entity, month_id(&p->scratch, id, period));
}
