/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Stores the reports of external KPIs, and passes the latest values on to tally-scoreboard.
 *
 * Source of the rules: docs/reference/rules/kpis.md, "Reports".
 */
#include "common/base/limits.h"
#include "common/base/must.h"
#include "common/base/timestamp.h"
#include "common/domain/kpi.h"
#include "common/domain/target.h"
#include "services/campaigns/campaigns.h"
#include "services/shared/features.h"
#include "services/shared/late_index.h"
#include "services/shared/verdict.h"

#define LISTED_EVENTS 64
/* A period is scored a few days after its end, when later periods may already have values. */
#define FORWARDED_REPORTS 4

static struct str owner_of_series(struct str id)
{
	struct str series = str_split(&id, ':');

	return str_split(&series, '/');
}

/* The list of reports has space for every week, month, quarter and year from 1990 to 2099. */
const struct entity kpi_entity = {
	.name = "kpi",
	.type = &kpi_series_type,
	.form = ENTITY_DOCUMENT,
	.prefix = STR_INIT("kpi:"),
	.pattern = "kpi:<kpi_id>:<kind>:<id>",
	.owner = owner_of_series,
};

const struct output kpi_updates = {
	.topic = "measures",
	.key = "<kind>:<id>",
	.type = "kpi_update",
	.form = OUTPUT_BLOCK,
	.data = &kpi_update_type,
	.since = CAMPAIGNS_KPIS,
	.understood_since = SCOREBOARD_KPIS,
};

static struct str scope_of(const struct kpi_reported *reported)
{
	return reported->scope.ptr ? reported->scope : STR("company:all");
}

static struct dedup_id id_of(const struct event *event)
{
	return dedup_id_of(&campaigns_seen_entity, event, scope_of(event->data));
}

struct verdict check_kpi_report(const struct event *event)
{
	const struct kpi_reported *reported = event->data;
	struct str kind, id;
	int32_t end;

	TRY_VERDICT(event_check_dated(event, reported->kpi_id, "/data/kpi_id", EARLIEST_EVENT_MS));
	if (!scope_parse(scope_of(reported), &kind, &id))
		return REJECT(REASON_BAD_FIELD, "/data/scope");
	if (!period_next_day(reported->period, &end) || end <= EARLIEST_EVENT_MS / MS_PER_DAY)
		return REJECT(REASON_BAD_FIELD, "/data/period");
	if (!reported->withdrawn && !reported->has_value_micros)
		return REJECT(REASON_MISSING_FIELD, "/data/value_micros");
	if (reported->withdrawn && reported->has_value_micros)
		return REJECT(REASON_BAD_FIELD, "/data/withdrawn");
	return APPLY;
}

void reads_kpi_report(const struct event *event, struct reads *reads)
{
	char text[6 * LIMIT_ID_BYTES];
	struct buf id = { .ptr = text, .room = sizeof(text) };

	if (check_kpi_report(event).kind != VERDICT_APPLY)
		return;
	kpi_series_id_put(&id, event->data);
	reads_add(reads, &kpi_entity, reads_join(reads, (struct str[]){ buf_str(&id) }, 1));
	dedup_read(id_of(event), reads);
}

/* Two periods begin on the same day only after the KPI's kind of period was changed. */
static int compare_periods(const void *left, const void *right)
{
	const struct kpi_series_report *a = left, *b = right;

	return a->first_day != b->first_day ? a->first_day - b->first_day
	                                    : a->last_day - b->last_day;
}

static struct verdict add_period(const struct event *event, const struct kpi_defined *kpi,
                                 struct view *view, const struct reference *ref)
{
	const struct kpi_reported *reported = event->data;
	struct fiscal_year fiscal = reference_fiscal_year(ref);
	struct kpi_series *series = view_at(view, 0);
	struct kpi_series_report report = { .time_ms = event->time_ms };

	if (!kpi_period_parse(kpi, fiscal, reported->period, &report.first_day))
		return REJECT(REASON_BAD_FIELD, "/data/period");
	report.last_day = fiscal_period_end(fiscal, kpi_period_kind(kpi), report.first_day) - 1;
	if (report.first_day > business_day(ref, event->time_ms))
		return REJECT(REASON_BAD_FIELD, "/data/period");
	report.period = view_keep(view, 0, reported->period);
	*VIEW_PUSH(view, 0, &series->reports) = report;
	LIST_SETTLE_LAST(&series->reports, compare_periods);
	return APPLY;
}

static void publish_latest(const struct kpi_reported *reported, const struct kpi_series *series,
                           struct effects *out)
{
	struct kpi_update update = { .scope = scope_of(reported), .kpi_id = reported->kpi_id };
	struct kpi_series_report latest[FORWARDED_REPORTS];
	uint32_t count = 0;

	for (uint32_t i = series->reports.count; i-- > 0 && count < FORWARDED_REPORTS;)
		if (series->reports.items[i].has_value_micros)
			latest[FORWARDED_REPORTS - ++count] = series->reports.items[i];
	if (count)
		update.reports =
			(struct kpi_series_report_list){ &latest[FORWARDED_REPORTS - count], count,
			                                 count };
	effects_entry(out, &kpi_updates, update.scope, &update);
	effects_set_score(
		out,
		arena_join(effects_arena(out), (struct str[]){ STR("kpis:"), update.kpi_id }, 2),
		update.scope, count ? latest[FORWARDED_REPORTS - 1].last_day : 0);
}

/* A product's values are only listed. Targets and rules apply to whole scopes. */
static void list_product(const struct kpi_reported *reported, const struct kpi_series *series,
                         struct effects *out)
{
	struct str key[] = { STR("kpi.products:"), reported->kpi_id, STR(":"), scope_of(reported) };
	const struct kpi_series_report *latest = kpi_latest(&series->reports, INT32_MAX);

	effects_set_score(out, arena_join(effects_arena(out), key, 4), reported->product_id,
	                  latest ? latest->last_day : 0);
}

struct verdict on_kpi_reported(const struct event *event, struct view *view,
                               const struct reference *ref, struct effects *out)
{
	const struct kpi_reported *reported = event->data;
	const struct kpi_defined *kpi = reference_kpi(ref, reported->kpi_id, event->time_ms);
	struct kpi_series_report *report;
	struct kpi_series *series;

	TRY_VERDICT(check_kpi_report(event));
	series = view_at(view, 0);
	TRY_VERDICT(dedup_check(id_of(event), &series->internal.ids, view, out));
	if (!kpi)
		return REJECT(REASON_KPI_UNKNOWN, "/data/kpi_id");
	if (!FIND_BY(series->reports, period, reported->period))
		TRY_VERDICT(add_period(event, kpi, view, ref));
	dedup_add(id_of(event), &series->internal.ids, LISTED_EVENTS, view, out);
	report = FIND_BY(series->reports, period, reported->period);
	must(report);
	if (event->time_ms < report->time_ms) {
		effects_report_ignored(out, event->at.offset, "the period has a later report");
		return APPLY;
	}
	report->time_ms = event->time_ms;
	report->has_value_micros = reported->has_value_micros;
	report->value_micros = reported->value_micros;
	if (reported->product_id.ptr)
		list_product(reported, series, out);
	else
		publish_latest(reported, series, out);
	if (report->last_day < reference_open_day(ref) &&
	    reference_plans_use(ref, USE_OWN_SCORE | USE_TEAM_SCORE, str_of(NULL, 0)))
		late_index_add(STR(LATE_KPIS), report->last_day, scope_of(reported), event, out);
	return APPLY;
}
