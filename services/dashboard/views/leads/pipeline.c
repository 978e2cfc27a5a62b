/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/pipeline compares the open and weighted pipeline with the remaining target, by expected
 * month or by unit and person. The terms are defined in docs/guides/pipeline.md.
 */
#include <stdlib.h>

#include "common/base/array.h"
#include "common/domain/measure.h"
#include "common/domain/money.h"
#include "services/dashboard/views/access.h"
#include "services/lib/query/targets.h"

#define MIN_MONTHS 6
#define MAX_MONTHS 12

/* The measures whose targets a pipeline can cover, with the closest match first. */
static const char *const target_measures[] = { "won_amount",    "order_amount", "revenue",
	                                       "signed_amount", "net",          "collected" };

struct outlook {
	struct str id, period;
	struct aggregates actuals;
	struct targets_row_list published;
	const struct targets *stored; /* This is read only if the reference data is unavailable. */
};

static struct outlook query_outlook(struct view *v, struct str kind, struct str id,
                                    enum period_kind period_kind, int32_t first_day)
{
	struct outlook o = { .id = id, .period = view_period(v, period_kind, first_day) };

	o.actuals = query_aggregates(v->query, kind, id, o.period);
	o.published = targets_published(v->snapshot, kind, id, period_kind, first_day, v->arena);
	if (!v->snapshot->loaded)
		o.stored = QUERY_RECORD(v->query, targets, KEY(KEY_TARGET, kind, id));
	return o;
}

static const struct targets_row *find_target(const struct outlook *o)
{
	const struct targets_row_list *rows = o->stored ? &o->stored->rows : &o->published;

	for (size_t i = 0; i < ARRAY_LENGTH(target_measures); i++) {
		const struct targets_row *row =
			targets_find(rows, str_from_c(target_measures[i]), o->period);

		if (row && row->target > 0)
			return row;
	}
	return NULL;
}

static void put_outlook(struct view *v, const struct outlook *o)
{
	const struct lead_figures *leads = o->actuals.leads;
	const struct targets_row *target = find_target(o);
	int64_t actual_minor, remaining_minor;

	json_put_str(&v->json, "period", o->period);
	json_put_i64(&v->json, "pipeline", leads->pipeline);
	json_put_i64(&v->json, "pipeline_amount", leads->pipeline_amount_minor);
	json_put_i64(&v->json, "pipeline_weighted", leads->pipeline_weighted_minor);
	if (!target || !figure_named(target->measure, o->actuals.sales, leads, &actual_minor) ||
	    !money_sub(target->target, actual_minor, &remaining_minor))
		return;
	json_put_str(&v->json, "measure", target->measure);
	json_put_i64(&v->json, "target", target->target);
	json_put_i64(&v->json, "actual", actual_minor);
	json_put_i64(&v->json, "remaining_target", MAX(remaining_minor, 0));
	if (remaining_minor <= 0)
		return;
	json_put_i64(&v->json, "coverage_ppm",
	             ratio_ppm(leads->pipeline_amount_minor, remaining_minor));
	json_put_i64(&v->json, "weighted_coverage_ppm",
	             ratio_ppm(leads->pipeline_weighted_minor, remaining_minor));
}

/* The months continue after a short period, to show the deals that could be brought forward. */
struct rc view_pipeline(struct view *v)
{
	const struct route *r = v->route;
	struct outlook whole = query_outlook(v, r->kind, r->id, r->period_kind, r->first_day);
	unsigned span = r->period_kind == PERIOD_YEAR ? MAX_MONTHS : MIN_MONTHS, count = 0;
	int32_t day = period_first_day(PERIOD_MONTH, r->first_day);
	struct outlook months[MAX_MONTHS];

	for (unsigned i = 0; i < span; i++) {
		/* A person may be in a unit that the viewer cannot see in some of these months. */
		if (access_sees_at(v, r->kind, r->id,
		                   snapshot_period_ms(v->snapshot, PERIOD_MONTH, day)))
			months[count++] = query_outlook(v, r->kind, r->id, PERIOD_MONTH, day);
		day = fiscal_period_end(v->fiscal, PERIOD_MONTH, day);
	}
	TRY(query_run(v->query));
	view_put_scope(v);
	put_outlook(v, &whole);
	json_put_open(&v->json, "rows", '[');
	for (unsigned i = 0; i < count; i++) {
		json_open(&v->json, '{');
		put_outlook(v, &months[i]);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
	return OK;
}

static int largest_first(const void *left, const void *right)
{
	const struct outlook *a = left, *b = right;
	int64_t a_minor = a->actuals.leads->pipeline_amount_minor;
	int64_t b_minor = b->actuals.leads->pipeline_amount_minor;

	ORDER_DESCENDING(a_minor, b_minor);
	return str_cmp(a->id, b->id);
}

/* A member with a target is listed even without a pipeline, because that gap matters most. */
struct rc view_pipeline_members(struct view *v)
{
	const struct route *r = v->route;
	struct str_list ids = snapshot_ids(v->snapshot, r->by, v->arena);
	struct outlook *rows = arena_alloc(v->arena, ids.count * sizeof(*rows));
	unsigned candidates = 0, count = 0;

	for (unsigned i = 0; i < ids.count; i++)
		if (view_lies_in(v, r->by, ids.items[i]))
			rows[candidates++] =
				query_outlook(v, r->by, ids.items[i], r->period_kind, r->first_day);
	TRY(query_run(v->query));
	for (unsigned i = 0; i < candidates; i++)
		if (rows[i].actuals.leads->pipeline || find_target(&rows[i]))
			rows[count++] = rows[i];
	SORT_N(rows, count, largest_first);
	view_put_scope_period(v);
	json_put_i64(&v->json, "total", count);
	for (int64_t i = view_open_rows(v); i < view_page_end(v, count); i++) {
		json_open(&v->json, '{');
		view_put_id(v, r->by, rows[i].id);
		put_outlook(v, &rows[i]);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
	return OK;
}
