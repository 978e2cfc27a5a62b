/* SPDX-License-Identifier: Apache-2.0 */
#include "common/reference/pay_rules.h"

#include "common/base/array.h"
#include "common/base/id_map.h"
#include "common/reference/store.h"

bool reference_store_has_awards(const struct reference_store *store)
{
	return store->of_kind[KIND_CONTEST].count || store->of_kind[KIND_POOL].count;
}

bool reference_store_has_contest(const struct reference_store *store, struct str contest_id)
{
	return store_find(store, KIND_CONTEST, contest_id) != NULL;
}

bool reference_store_has_draws(const struct reference_store *store)
{
	return store->of_kind[KIND_DRAW].count > 0;
}

int64_t reference_store_period_since_ms(const struct reference_store *store, enum period_kind kind)
{
	return store->periods_since_ms[kind];
}

bool reference_has_window_formulas(const struct reference *ref)
{
	return reference_plans_use(ref, USE_WINDOW_FORMULA, str_of(NULL, 0));
}

bool reference_has_sales_formulas(const struct reference *ref)
{
	return reference_plans_use(ref, USE_SALES_FORMULA, str_of(NULL, 0));
}

bool reference_has_pay_runs(const struct reference *ref)
{
	return ref->store->pay_runs_offset >= 0 && ref->store->pay_runs_offset <= ref->pin;
}

bool reference_requires_approval(const struct reference *ref)
{
	const struct reference_store *store = ref->store;
	unsigned switches = PARTITION_POINT(i, store->approval_switch_count,
	                                    store->approval_switches[i] <= ref->pin);

	return switches % 2 == 1;
}

/* Returns the record that is effective when a span begins, or at from_ms if that is later. */
static const void *span_record(const struct reference *ref, const struct timeline *timeline,
                               unsigned span, int64_t from_ms)
{
	int64_t start_ms = timeline->spans[span].from_ms;

	return timeline_at(timeline, ref->pin, MAX(start_ms, from_ms));
}

bool reference_has_contest_on(const struct reference *ref, struct str measure, int64_t from_ms)
{
	const struct timelines *contests = &ref->store->of_kind[KIND_CONTEST];

	for (unsigned n = 0; n < contests->count; n++)
		for (unsigned i = 0; i < contests->items[n]->span_count; i++) {
			const struct contest_defined *contest =
				span_record(ref, contests->items[n], i, from_ms);

			if (contest && (!measure.ptr || str_eq(contest->measure, measure)))
				return true;
		}
	return false;
}

/* Adds the parents that the records of a person or unit name. Returns true if the records agree. */
static bool add_parents(const struct reference *ref, enum kind kind, struct str id,
                        struct str_list *ids, struct arena *arena)
{
	const struct timeline *timeline = store_find(ref->store, kind, id);
	const struct str *previous = NULL;
	bool agree = true;

	for (unsigned i = 0; timeline && i < timeline->span_count; i++) {
		const struct span *span = &timeline->spans[i];

		for (unsigned v = 0; v < span->count && span->versions[v].offset <= ref->pin; v++) {
			const struct person_defined *person = span->versions[v].record;
			const struct unit_defined *unit = span->versions[v].record;
			const struct str *parent =
				kind == KIND_PERSON ? &person->team_id : &unit->parent_id;

			agree &= !previous || str_eq(*previous, *parent);
			previous = parent;
			if (!parent->len || str_list_has(ids, *parent))
				continue;
			LIST_APPEND(arena, *ids, *parent);
		}
	}
	return agree;
}

struct unit_history reference_unit_history(const struct reference *ref, struct str payee_id,
                                           struct arena *arena)
{
	struct unit_history history = { 0 };

	history.moved = !add_parents(ref, KIND_PERSON, payee_id, &history.ids, arena);
	for (uint32_t i = 0; i < history.ids.count; i++)
		if (!add_parents(ref, KIND_UNIT, history.ids.items[i], &history.ids, arena))
			history.moved = true;
	return history;
}

static bool accepts_level(const struct int_list *levels, int64_t level)
{
	for (uint32_t i = 0; i < levels->count; i++)
		if (levels->items[i] == level)
			return true;
	return levels->count == 0;
}

/* A team's fund is published as a person, but it is only an account. */
struct str_list reference_team_members(const struct reference *ref, struct str team_id,
                                       const struct int_list *levels, int64_t at_ms,
                                       struct arena *arena)
{
	const struct timelines *people = &ref->store->of_kind[KIND_PERSON];
	const struct unit_defined *team = store_record(ref, KIND_UNIT, team_id, at_ms);
	struct str_list ids = { 0 };

	for (unsigned i = 0; i < people->count; i++) {
		const struct person_defined *person =
			timeline_at(people->items[i], ref->pin, at_ms);

		if (!person || !str_eq(person->team_id, team_id) ||
		    !accepts_level(levels, person->level) ||
		    (team && str_eq(team->fund_id, person->payee_id)))
			continue;
		LIST_APPEND(arena, ids, person->payee_id);
	}
	SORT(ids, id_map_by_id);
	return ids;
}

static void visit_timeline(const struct reference *ref, const struct timeline *timeline,
                           int64_t from_ms, int64_t end_ms, const struct pay_rule_visitor *visitor)
{
	for (unsigned i = 0; i < timeline->span_count && timeline->spans[i].from_ms < end_ms; i++) {
		const void *record = span_record(ref, timeline, i, from_ms);

		if (!record || (timeline->kind == KIND_PLAN && !visitor->plan))
			continue;
		if (timeline->kind == KIND_PLAN)
			visitor->plan(visitor->self, record);
		else if (timeline->kind == KIND_CONTEST && visitor->contest)
			visitor->contest(visitor->self, record);
		else if (timeline->kind == KIND_POOL && visitor->pool)
			visitor->pool(visitor->self, record);
	}
}

void reference_each_pay_rule(const struct reference *ref, int64_t from_ms, int64_t end_ms,
                             const struct pay_rule_visitor *visitor)
{
	static const enum kind kinds[] = { KIND_PLAN, KIND_CONTEST, KIND_POOL };

	for (size_t k = 0; k < ARRAY_LENGTH(kinds); k++) {
		const struct timelines *all = &ref->store->of_kind[kinds[k]];

		for (unsigned i = 0; i < all->count; i++)
			visit_timeline(ref, all->items[i], from_ms, end_ms, visitor);
	}
}

void reference_each_scorecard(const struct reference *ref,
                              void (*each)(void *self, const struct scorecard_defined *),
                              void *self)
{
	const struct timelines *scorecards = &ref->store->of_kind[KIND_SCORECARD];

	for (unsigned n = 0; n < scorecards->count; n++)
		for (unsigned i = 0; i < scorecards->items[n]->span_count; i++) {
			const struct scorecard_defined *scorecard =
				span_record(ref, scorecards->items[n], i, 0);

			if (scorecard)
				each(self, scorecard);
		}
}
