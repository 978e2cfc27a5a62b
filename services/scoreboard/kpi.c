/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the latest values of a scope's external KPIs, and compares them with their targets.
 *
 * The values are kept even if the scope is not monitored, so that a target or rule applies to
 * reports that arrived before it was published.
 *
 * Source of the rules: docs/reference/rules/kpis.md, "Evaluation".
 */
#include "common/domain/kpi.h"

#include "common/domain/target.h"
#include "services/shared/fold.h"
#include "services/scoreboard/evaluation.h"

/* ---- updates ---- */

void kpi_update_reads(const struct event *event, struct reads *reads)
{
	const struct kpi_update *update = event->data;
	struct str kind, id;

	reads_add(reads, &monitor_entity, update->scope);
	if (scope_parse(update->scope, &kind, &id))
		monitor_pipeline_reads(reads, kind, id, event->broker_ms);
}

static void store_update(const struct monitor *monitor, const struct kpi_update *update)
{
	struct kpi_update_list *kpis = &monitor_state(monitor)->internal.kpis;
	const struct kpi_update *stored = FIND_BY(*kpis, kpi_id, update->kpi_id);

	if (stored)
		LIST_REMOVE(kpis, (uint32_t)(stored - kpis->items));
	if (update->reports.count)
		record_copy(&kpi_update_type, update,
		            VIEW_PUSH(monitor->view, monitor->place, kpis),
		            view_arena(monitor->view, monitor->place));
}

struct verdict on_kpi_update(const struct event *event, struct view *view,
                             const struct reference *ref, struct effects *out)
{
	const struct kpi_update *update = event->data;
	struct monitor monitor = {
		.view = view, .ref = ref, .out = out, .fiscal = reference_fiscal_year(ref)
	};
	const struct kpi_update_list *kpis = &monitor_state(&monitor)->internal.kpis;

	if (!scope_parse(update->scope, &monitor.kind, &monitor.id))
		return REJECT(REASON_BAD_FIELD, "/scope");
	if (kpis->count == KPI_MAX_COUNT && !FIND_BY(*kpis, kpi_id, update->kpi_id))
		return REJECT(REASON_TOO_LARGE, "/kpi_id");
	monitor_catch_up(&monitor, event->broker_ms);
	store_update(&monitor, update);
	if (monitor_periods(ref, monitor.kind, monitor.id, event->broker_ms))
		monitor_schedule(&monitor, event->broker_ms);
	return APPLY;
}

/* ---- evaluation ---- */

const struct kpi_series_report *kpi_report_of(const struct evaluation *e, struct str measure,
                                              enum period_kind kind, int32_t day)
{
	struct str kpi_id = kpi_of_measure(measure);
	const struct kpi_update *stored = FIND_BY(e->state->internal.kpis, kpi_id, kpi_id);

	if (!stored || !reference_kpi(e->monitor->ref, kpi_id, e->at_ms))
		return NULL;
	return kpi_latest(&stored->reports, fiscal_period_end(e->monitor->fiscal, kind, day));
}

static void evaluate_target(const struct evaluation *e, const struct target_defined *target,
                            struct str kpi_id)
{
	struct str measure = arena_join(effects_arena(e->monitor->out),
	                                (struct str[]){ STR(KPI_PREFIX), kpi_id }, 2);
	const struct kpi_series_report *report = kpi_report_of(e, measure, PERIOD_DAY, e->today);
	int64_t limit = report ? kpi_target(target, measure, report) : 0;

	if (!limit)
		return;
	threshold_update(e,
	                 &(struct subject){ .name = STR("kpi_off_target"),
	                                    .measure = measure,
	                                    .reported = report->period },
	                 &(struct threshold_check){
				 .above = kpi_lower_is_better(
					 reference_kpi(e->monitor->ref, kpi_id, e->at_ms)),
				 .value = report->value_micros,
				 .clear = limit,
				 .limits = { [LEVEL_WARNING] = limit },
				 .has = { [LEVEL_WARNING] = true },
			 });
}

void kpi_evaluate(const struct evaluation *e)
{
	FOR_EACH (const struct kpi_update, kpi, e->state->internal.kpis)
		evaluate_target(e, monitor_target(e->monitor, e->at_ms), kpi->kpi_id);
}
