/* SPDX-License-Identifier: Apache-2.0 */
#include "services/scoreboard/share.h"

#include "common/domain/target.h"
#include "services/scoreboard/rules.h"
#include "services/shared/features.h"
#include "services/shared/fold.h"

#define MAX_TOTALS 256 /* This is the limit in targets.schema.json. */

const struct output share_totals = {
	.topic = "measures",
	.key = "<kind>:<id>",
	.type = "company_total",
	.form = OUTPUT_BLOCK,
	.data = &company_total_type,
	.since = SCOREBOARD_SHARES,
};

bool rule_is_share(const struct rule_defined *rule)
{
	return rule->scope_id.ptr && rule->of.count == 1 &&
	       str_eq(rule->of.items[0], STR("company"));
}

/* ---- the company's shard ---- */

static const struct rule_defined *next_rule(const struct reference *ref, int64_t at_ms,
                                            unsigned *cursor, enum period_kind *period)
{
	const struct rule_defined *rule;

	while ((rule = reference_next_rule(ref, at_ms, cursor)) != NULL)
		if (rules_of(ref)->is_share(rule) && !rule->off && rule->kind.ptr &&
		    rule->measure.ptr && rule->period.ptr &&
		    period_kind_parse(rule->period, period))
			return rule;
	return NULL;
}

unsigned share_periods(const struct reference *ref, int64_t at_ms)
{
	unsigned periods = 0, cursor = 0;
	enum period_kind period;

	while (next_rule(ref, at_ms, &cursor, &period))
		periods |= 1U << period;
	return periods;
}

void share_send_totals(const struct monitor *company, int64_t at_ms, int32_t day, bool refresh)
{
	const struct rule_defined *rule;
	enum period_kind kind;
	unsigned cursor = 0;

	while ((rule = next_rule(company->ref, at_ms, &cursor, &kind)) != NULL) {
		struct period_name period = fiscal_period_of(company->fiscal, kind, day);
		struct str scope[] = { rule->kind, STR(":"), rule->scope_id };
		struct company_total total = {
			.scope = arena_join(effects_arena(company->out), scope, 3),
			.measure = rule->measure,
			.period = period_str(&period),
			.end_day = fiscal_period_end(company->fiscal, kind, day),
			.has_refresh = refresh,
			.refresh = refresh,
		};

		if (snapshot_of(company, kind, day) &&
		    snapshot_measure(company, rule->measure, kind, day, &total.value))
			effects_entry(company->out, &share_totals, total.scope, &total);
	}
}

/* ---- the scope's shard ---- */

static struct company_total *find_total(const struct monitor *monitor, struct str measure,
                                        struct str period)
{
	const struct company_total_list *totals = &monitor_state(monitor)->internal.company_totals;

	FOR_EACH (struct company_total, total, *totals)
		if (str_eq(total->measure, measure) && str_eq(total->period, period))
			return total;
	return NULL;
}

static void store_total(const struct monitor *monitor, const struct company_total *total,
                        int32_t today)
{
	struct company_total_list *totals = &monitor_state(monitor)->internal.company_totals;
	struct company_total *stored = find_total(monitor, total->measure, total->period);

	if (stored) {
		stored->value = total->value;
		return;
	}
	for (uint32_t i = totals->count; i-- > 0;)
		if (totals->items[i].end_day < today)
			LIST_REMOVE(totals, i);
	if (totals->count == MAX_TOTALS)
		LIST_REMOVE(totals, 0);
	stored = VIEW_PUSH(monitor->view, monitor->place, totals);
	*stored = *total;
	view_keep_texts(monitor->view, monitor->place, &company_total_type, stored);
}

void company_total_reads(const struct event *event, struct reads *reads)
{
	const struct company_total *total = event->data;
	struct str kind, id;

	reads_add(reads, &monitor_entity, total->scope);
	if (scope_parse(total->scope, &kind, &id))
		monitor_pipeline_reads(reads, kind, id, event->broker_ms);
}

struct verdict on_company_total(const struct event *event, struct view *view,
                                const struct reference *ref, struct effects *out)
{
	const struct company_total *total = event->data;
	struct monitor monitor = {
		.view = view, .ref = ref, .out = out, .fiscal = reference_fiscal_year(ref)
	};

	if (!scope_parse(total->scope, &monitor.kind, &monitor.id))
		return REJECT(REASON_BAD_FIELD, "/scope");
	monitor_catch_up(&monitor, event->broker_ms);
	store_total(&monitor, total, business_day(ref, event->broker_ms));
	monitor_schedule(&monitor, event->broker_ms);
	if (total->refresh)
		monitor_evaluate_now(&monitor, event->broker_ms);
	return APPLY;
}

const int64_t *share_total(const struct evaluation *e, struct str measure, enum period_kind kind)
{
	struct period_name period = fiscal_period_of(e->monitor->fiscal, kind, e->day);
	const struct company_total *total = find_total(e->monitor, measure, period_str(&period));

	return total ? &total->value : NULL;
}
