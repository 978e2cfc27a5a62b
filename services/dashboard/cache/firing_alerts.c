/* SPDX-License-Identifier: Apache-2.0 */
#include "services/dashboard/cache/firing_alerts.h"

#include "common/adapters/system_clock.h"
#include "common/base/array.h"
#include "common/host/web_metrics.h"
#include "services/dashboard/base/request.h"
#include "services/dashboard/cache/cache.h"

#define MAX_METRIC_SERIES 200

const char *const severity_names[SEVERITIES] = { "critical", "warning", "info" };

struct str firing_alert_label(const struct firing_alert *alert, const char *name)
{
	return alert_label(&alert->record.labels, name);
}

bool firing_alert_in_scope(const struct firing_alert *alert, struct str kind, struct str id)
{
	return ownership_includes(&alert->owner, kind, id) ||
	       (str_eq(alert->scope_kind, kind) && str_eq(alert->scope_id, id));
}

static void find_subject(struct firing_alert *alert)
{
	static const char *const labels[] = { "order_id",      "lead_id",     "visit_id",
		                              "complaint_id",  "campaign_id", "customer_id",
		                              "product_id",    "partner_id",  "payee_id",
		                              "opportunity_id" };

	for (size_t i = 0; i < ARRAY_LENGTH(labels) && !alert->subject_id.ptr; i++) {
		alert->subject_kind = str_of(labels[i], strlen(labels[i]) - strlen("_id"));
		alert->subject_id = firing_alert_label(alert, labels[i]);
	}
}

static void add_alert(struct caches *caches, const struct alert *record, struct arena *memory)
{
	struct firing_alert a = { .acknowledged = str_eq_c(record->status, "acknowledged") };
	int64_t now_ms = system_wall_ms();

	while (a.severity < SEVERITIES && !str_eq_c(record->severity, severity_names[a.severity]))
		a.severity++;
	/* The alert may have been resolved since the index was read. */
	if (a.severity == SEVERITIES || (!a.acknowledged && !str_eq_c(record->status, "firing")))
		return;
	record_copy(&alert_type, record, &a.record, memory);
	if (!record->level.ptr) /* The latest signal predates ALERTS_LEVELS. */
		a.record.level = record->internal.has_none_ms ? STR("none") : a.record.severity;
	while (a.level < SEVERITIES && !str_eq_c(a.record.level, severity_names[a.level]))
		a.level++;
	a.scope_kind = firing_alert_label(&a, "kind");
	a.scope_id = firing_alert_label(&a, "id");
	a.owner.payee_id = a.record.payee_id;
	a.owner.units = units_of_alert(caches->snapshot, a.record.payee_id, a.record.region_id,
	                               &a.record.labels, now_ms);
	find_subject(&a);
	a.measure = alert_measure_of(a.record.name, &a.record.labels, &caches->snapshot->reference,
	                             now_ms);
	caches->alerts.items[caches->alerts.count++] = a;
}

static int compare_urgency(const void *left, const void *right)
{
	const struct firing_alert *a = left, *b = right;

	if (a->acknowledged != b->acknowledged)
		return a->acknowledged ? 1 : -1;
	ORDER_ASCENDING(a->severity, b->severity);
	ORDER_ASCENDING(a->record.starts_ms, b->record.starts_ms);
	return str_cmp(a->record.alert_key, b->record.alert_key);
}

struct rc firing_alerts_load(struct caches *caches, struct query *q, struct arena *memory)
{
	unsigned limit = cache_limit(caches, MAX_FIRING_ALERTS);
	const int64_t *total = query_integer(q, "ZCARD", FIXED_KEY(KEY_FIRING_ALERTS));
	const struct redis_answer *keys =
		query_range(q, FIXED_KEY(KEY_FIRING_ALERTS), 0, limit, RANGE_DESCENDING);
	struct firing_alerts *alerts = &caches->alerts;
	const struct alert **records;

	TRY(query_run(q));
	records = arena_alloc(q->arena, keys->count * sizeof(void *));
	for (unsigned i = 0; i < keys->count; i++)
		records[i] = QUERY_RECORD(q, alert, KEY(KEY_ALERT, keys->items[i].text));
	TRY(query_run(q));
	*alerts = (struct firing_alerts){ .complete = *total <= limit };
	alerts->items = arena_alloc(memory, keys->count * sizeof(*alerts->items));
	for (unsigned i = 0; i < keys->count; i++)
		add_alert(caches, records[i], memory);
	SORT(*alerts, compare_urgency);
	return OK;
}

unsigned firing_alerts_count(const struct firing_alerts *alerts, struct arena *arena,
                             struct web_alerts **out)
{
	struct web_alerts *series = arena_alloc(arena, MAX_METRIC_SERIES * sizeof(*series));
	unsigned count = 0;

	for (unsigned i = 0; i < alerts->count; i++) {
		const char *severity = severity_names[alerts->items[i].severity];
		struct str name = alerts->items[i].record.name;
		unsigned at = 0;

		while (at < count &&
		       (series[at].severity != severity || !str_eq(series[at].name, name)))
			at++;
		/* Other systems can name alerts too, so only valid codes become label values. */
		if (at == MAX_METRIC_SERIES || !route_is_code(name))
			continue;
		if (at == count)
			series[count++] = (struct web_alerts){ name, severity, 0 };
		series[at].count++;
	}
	*out = series;
	return count;
}
