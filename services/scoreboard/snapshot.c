/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Snapshots of a scope's aggregates by period, as of its latest row. Evaluations read only these,
 * except for the pipeline measures (pipeline.c).
 */
#include "common/domain/measure.h"
#include "services/scoreboard/evaluation.h"
#include "services/shared/aggregate_table.h"
#include "services/shared/features.h"

struct targets_standing *snapshot_of(const struct monitor *monitor, enum period_kind kind,
                                     int32_t day)
{
	const struct targets *state = monitor_state(monitor);
	struct period_name period = fiscal_period_of(monitor->fiscal, kind, day);

	return FIND_BY(state->internal.standings, period, period_str(&period));
}

void snapshot_store(const struct monitor *monitor, enum period_kind kind, int32_t day,
                    const struct figures *sales, const struct lead_figures *leads)
{
	struct targets *state = monitor_state(monitor);
	struct period_name period = fiscal_period_of(monitor->fiscal, kind, day);
	struct targets_standing *snapshot = snapshot_of(monitor, kind, day);

	if (!snapshot) {
		snapshot = VIEW_PUSH(monitor->view, monitor->place, &state->internal.standings);
		snapshot->period = view_keep(monitor->view, monitor->place, period_str(&period));
	}
	snapshot->end_day = fiscal_period_end(monitor->fiscal, kind, day);
	snapshot->has_spend_only = snapshot->spend_only = false;
	snapshot->sales = *sales;
	snapshot->leads = *leads;
}

bool snapshot_find(const struct monitor *monitor, enum period_kind kind, int32_t day,
                   const struct figures **sales, const struct lead_figures **leads)
{
	static const struct figures no_sales;
	static const struct lead_figures no_leads;
	const struct targets_standing *snapshot = snapshot_of(monitor, kind, day);

	*sales = snapshot ? &snapshot->sales : &no_sales;
	*leads = snapshot ? &snapshot->leads : &no_leads;
	return snapshot ? !snapshot->spend_only
	                : fiscal_period_first_day(monitor->fiscal, kind, day) >
	                          monitor_state(monitor)->internal.since_day;
}

bool snapshot_measure(const struct monitor *monitor, struct str measure, enum period_kind kind,
                      int32_t day, int64_t *value)
{
	const struct figures *sales;
	const struct lead_figures *leads;
	bool known = snapshot_find(monitor, kind, day, &sales, &leads) ||
	             (str_eq(measure, STR("spend")) && snapshot_of(monitor, kind, day));

	if (is_pipeline_measure(measure)) {
		const struct lead_figures *loaded = pipeline_aggregates(monitor, kind, day);

		known = loaded || (known && snapshot_of(monitor, kind, day));
		if (loaded)
			leads = loaded;
	}
	return known && logic_has(monitor->ref, aggregate_find(measure)->feature) &&
	       figure_named(measure, sales, leads, value);
}

bool snapshot_period_read(const void *period, struct str measure, int64_t *value)
{
	const struct snapshot_period *p = period;

	return snapshot_measure(p->monitor, measure, p->kind, p->day, value);
}

void snapshot_prune(struct targets *state, int32_t today)
{
	struct targets_standing_list *list = &state->internal.standings;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < list->count; i++)
		if (list->items[i].end_day + MISSED_DAYS > today ||
		    list->items[i].late_until_day > today)
			list->items[kept++] = list->items[i];
	list->count = kept;
}
