/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/lift compares the treatment and control groups of one campaign, or of every campaign.
 */
#include "services/dashboard/views/scope_ids.h"
#include "services/lib/query/lift.h"

#include <math.h>

#include "common/base/id_map.h"
#include "services/dashboard/views/view.h"

#define PPM 1e6
#define MAX_VARIANTS 100

struct lift_row {
	struct str id;
	const struct campaign *campaign;
	const struct lift_group *treatment, *control;
};

static void query_groups(struct view *v, struct lift_row *row)
{
	row->treatment =
		QUERY_RECORD(v->query, lift_group, KEY(KEY_LIFT, row->id, STR("treatment")));
	row->control = QUERY_RECORD(v->query, lift_group, KEY(KEY_LIFT, row->id, STR("control")));
}

/* A value that does not fit into 64 bits is omitted. */
static void put_rounded(struct view *v, const char *name, double value)
{
	if (fabs(value) < (double)INT64_MAX)
		json_put_i64(&v->json, name, llrint(value));
}

static void put_group(struct view *v, const char *name, const struct lift_group *group)
{
	double customers = (double)group->customers;

	json_put_open(&v->json, name, '{');
	json_put_i64(&v->json, "customers", group->customers);
	json_put_i64(&v->json, "buyers", group->buyers);
	json_put_i64(&v->json, "orders", group->orders);
	json_put_i64(&v->json, "revenue", group->revenue_minor);
	if (group->customers > 0) {
		put_rounded(v, "conversion_ppm", PPM * (double)group->buyers / customers);
		put_rounded(v, "revenue_per_customer", (double)group->revenue_minor / customers);
	}
	json_close(&v->json, '}');
}

/* The members of an estimate, and the factor that converts the estimate into their unit. */
struct estimate_names {
	const char *object, *lift, *low, *high, *total;
	double scale;
};

static const struct estimate_names conversion_names = { "conversion",         "lift_ppm",
	                                                "lift_low_ppm",       "lift_high_ppm",
	                                                "incremental_buyers", PPM };
static const struct estimate_names revenue_names = {
	"revenue_per_customer", "lift", "lift_low", "lift_high", "incremental_revenue", 1
};

static void put_estimate(struct view *v, const struct estimate_names *names,
                         struct lift_estimate estimate, int64_t treated)
{
	double lift = estimate.treatment - estimate.control;

	json_put_open(&v->json, names->object, '{');
	json_put_text(&v->json, "verdict", lift_verdict(&estimate));
	put_rounded(v, names->lift, names->scale * lift);
	if (estimate.has_interval) {
		put_rounded(v, names->low, names->scale * estimate.low);
		put_rounded(v, names->high, names->scale * estimate.high);
	}
	if (estimate.control > 0)
		put_rounded(v, "relative_ppm", PPM * lift / estimate.control);
	put_rounded(v, names->total, lift * (double)treated);
	json_close(&v->json, '}');
}

static void put_estimates(struct view *v, const struct lift_group *treatment,
                          const struct lift_group *control)
{
	if (treatment->customers <= 0 || control->customers <= 0)
		return;
	put_estimate(v, &conversion_names, lift_of_conversion(treatment, control),
	             treatment->customers);
	put_estimate(v, &revenue_names, lift_of_revenue(treatment, control), treatment->customers);
}

/* An imported experiment has groups even if its campaign was never drafted. */
static bool has_groups(const struct lift_row *row)
{
	return row->campaign->measured || row->treatment->customers || row->control->customers;
}

static void put_comparison(struct view *v, const struct lift_row *row)
{
	const struct lift_group *t = row->treatment, *c = row->control;
	int64_t end_ms = MAX(t->final_at_ms, c->final_at_ms);
	bool ended =
		str_eq_c(row->campaign->status, "ended") || v->now_ms >= row->campaign->ends_ms;

	json_put_text(&v->json, "state", ended && v->now_ms >= end_ms ? "final" : "provisional");
	view_optional_i64(v, "attribution_days", row->campaign->measured,
	                  row->campaign->attribution_days);
	view_instant(v, "windows_end", end_ms);
	put_group(v, "treatment", t);
	put_group(v, "control", c);
	put_estimates(v, t, c);
}

static void put_row(struct view *v, const struct lift_row *row)
{
	const struct campaign *campaign = row->campaign;

	json_put_str(&v->json, "id", row->id);
	json_put_optional(&v->json, "name", campaign->name);
	if (has_groups(row))
		put_comparison(v, row);
	else if (campaign->control_ppm == 0)
		json_put_text(&v->json, "state", "no_control_group");
	else if (word_list_has("running paused ended", campaign->status))
		json_put_text(&v->json, "state", "not_enabled");
	else
		json_put_text(&v->json, "state", "not_started");
}

static struct rc put_variants(struct view *v, const struct lift_row *row,
                              const struct redis_answer *ids)
{
	unsigned count = MIN(ids->count, MAX_VARIANTS);
	const struct lift_group *groups[MAX_VARIANTS];

	for (unsigned i = 0; i < count; i++) {
		struct str name =
			arena_printf(v->arena, "variant.%.*s", STR_ARG(ids->items[i].text));

		groups[i] = QUERY_RECORD(v->query, lift_group, KEY(KEY_LIFT, row->id, name));
	}
	TRY(query_run(v->query));
	json_put_bool(&v->json, "complete", count == ids->count);
	json_put_open(&v->json, "variants", '[');
	for (unsigned i = 0; i < count; i++) {
		json_open(&v->json, '{');
		json_put_str(&v->json, "id", ids->items[i].text);
		put_group(v, "treatment", groups[i]);
		put_estimates(v, groups[i], row->control);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
	return OK;
}

struct rc view_lift(struct view *v)
{
	struct lift_row row = {
		.id = v->route->id,
		.campaign = QUERY_RECORD(v->query, campaign, KEY(KEY_CAMPAIGN, v->route->id)),
	};
	const struct redis_answer *variants = query_range(v->query, KEY(KEY_VARIANTS, row.id), 0,
	                                                  MAX_VARIANTS + 1, RANGE_ASCENDING);

	query_groups(v, &row);
	TRY(query_run(v->query));
	if (!query_found(row.campaign) && !has_groups(&row))
		return view_problem(v, 404, "Not found", "campaign %.*s has not been drafted",
		                    STR_ARG(row.id));
	put_row(v, &row);
	return variants->count ? put_variants(v, &row, variants) : OK;
}

static int newest_first(const void *left, const void *right)
{
	const struct lift_row *a = left, *b = right;

	ORDER_DESCENDING(a->campaign->starts_ms, b->campaign->starts_ms);
	return str_cmp(a->id, b->id);
}

struct rc view_lifts(struct view *v)
{
	const struct redis_answer *imported =
		query_range(v->query, FIXED_KEY(KEY_EXPERIMENTS), 0,
	                    view_limit(v, MAX_SCOPE_IDS) + 1, RANGE_ASCENDING);
	struct id_map all = ID_MAP(struct lift_row, v->arena);
	struct scope_ids ids;
	struct lift_row *rows;

	TRY(query_run(v->query));
	TRY(scope_ids_read(v, STR("campaign"), SCOPES_EVER_SOLD | SCOPES_DRAFTED, &ids));
	for (unsigned i = 0; i < ids.count; i++)
		id_map_get(&all, ids.items[i]);
	for (unsigned i = 0; i < imported->count; i++)
		id_map_get(&all, imported->items[i].text);
	FOR_EACH_IN_MAP (struct lift_row, row, all)
		row->campaign = QUERY_RECORD(v->query, campaign, KEY(KEY_CAMPAIGN, row->id));
	TRY(query_run(v->query));
	rows = id_map_sort(&all, newest_first);
	for (unsigned i = 0; i < all.count; i++)
		if (view_on_page(v, i))
			query_groups(v, &rows[i]);
	TRY(query_run(v->query));
	json_put_i64(&v->json, "total", all.count);
	json_put_bool(&v->json, "complete",
	              ids.complete && imported->count <= view_limit(v, MAX_SCOPE_IDS));
	for (int64_t i = view_open_rows(v); i < view_page_end(v, all.count); i++) {
		json_open(&v->json, '{');
		put_row(v, &rows[i]);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
	return OK;
}
