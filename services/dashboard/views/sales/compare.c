/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/compare: a scope's aggregates in two periods. If either period is unfinished, both are
 * cut to the same number of complete days. /api/v1/range: its aggregates between two dates.
 *
 * Redis stores aggregates by day, week, month, quarter and year. A range of days is added up from
 * the longest stored periods that fit into it.
 */
#include "common/domain/measure.h"
#include "services/dashboard/views/access.h"

#define MAX_PERIODS 366

struct day_range {
	struct str period;
	int32_t from, end;
	bool unfinished;
	struct aggregates *periods;
	unsigned period_count;
};

static struct day_range complete_days(const struct view *v, struct str period,
                                      enum period_kind kind, int32_t from, int32_t today)
{
	struct day_range range = { .period = period,
		                   .from = from,
		                   .end = fiscal_period_end(v->fiscal, kind, from) };

	range.unfinished = range.end > today;
	if (range.unfinished)
		range.end = MAX(today, from);
	return range;
}

/* Finds the longest stored period that starts on the day and is over by `end`. */
static bool longest_period(const struct view *v, int32_t day, int32_t end, enum period_kind *out)
{
	unsigned stored_kinds = reference_periods(v->reference);

	for (*out = PERIOD_KINDS; (*out)-- > PERIOD_DAY;)
		if (stored_kinds >> *out & 1 &&
		    fiscal_period_first_day(v->fiscal, *out, day) == day &&
		    fiscal_period_end(v->fiscal, *out, day) <= end)
			return true;
	return false;
}

/* Returns false if the range cannot be composed of the periods that the company stores. */
static bool query_days(struct view *v, struct day_range *range)
{
	enum period_kind kind;

	range->periods = arena_alloc(v->arena, MAX_PERIODS * sizeof(*range->periods));
	for (int32_t day = range->from; day < range->end;
	     day = fiscal_period_end(v->fiscal, kind, day)) {
		if (!longest_period(v, day, range->end, &kind))
			return false;
		range->periods[range->period_count++] = query_aggregates(
			v->query, v->route->kind, v->route->id, view_period(v, kind, day));
	}
	return true;
}

static void put_range(struct view *v, const char *name, const struct day_range *range)
{
	struct figures sales = { 0 };
	struct lead_figures leads = { 0 };

	for (unsigned i = 0; i < range->period_count; i++) {
		if (figures_fit(&sales, range->periods[i].sales))
			figures_add(&sales, range->periods[i].sales);
		if (lead_figures_fit(&leads, range->periods[i].leads))
			lead_figures_add(&leads, range->periods[i].leads);
	}
	json_put_open(&v->json, name, '{');
	json_put_optional(&v->json, "period", range->period);
	json_put_i64(&v->json, "days", range->end - range->from);
	if (range->end > range->from) {
		view_put_day(v, "from", range->from);
		view_put_day(v, "through", range->end - 1);
	}
	access_select_days(v, range->from, range->end);
	view_put_figures(v, "figures", &figures_type, &sales);
	view_put_figures(v, "leads", &lead_figures_type, &leads);
	json_close(&v->json, '}');
}

struct rc view_compare(struct view *v)
{
	const struct route *r = v->route;
	int32_t today = snapshot_first_unfinished_day(v->snapshot);
	struct day_range a = complete_days(v, r->period, r->period_kind, r->first_day, today);
	struct day_range b = complete_days(v, r->with, r->with_kind, r->with_first_day, today);
	int32_t days = MIN(a.end - a.from, b.end - b.from);

	if (a.unfinished || b.unfinished) {
		a.end = a.from + days;
		b.end = b.from + days;
	}
	if (!query_days(v, &a) || !query_days(v, &b))
		return view_problem(v, 404, "No figures by day",
		                    "whole days cannot be compared: the company does not keep "
		                    "figures for days (`periods` of its record)");
	TRY(query_run(v->query));
	view_put_scope(v);
	put_range(v, "period", &a);
	put_range(v, "with", &b);
	return OK;
}

struct rc view_range(struct view *v)
{
	const struct route *r = v->route;
	struct day_range range = { .from = r->first_day,
		                   .end = fiscal_period_end(v->fiscal, r->with_kind,
		                                            r->with_first_day) };

	if (range.end <= range.from || range.end - range.from > MAX_PERIODS)
		return view_problem(
			v, 400, "Not a valid request",
			"a date range must have 1 to %d days, with the earlier date first",
			MAX_PERIODS);
	if (!query_days(v, &range))
		return view_problem(
			v, 404, "No figures by day",
			"this range needs daily totals: add day to the company's `periods`");
	TRY(query_run(v->query));
	view_put_scope(v);
	put_range(v, "range", &range);
	return OK;
}
