/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/alerts/{kind}/{id}/leads: earlier contacts and purchases of the customers whose leads
 * have alerts. The customer's other leads can belong to anybody, so only times are revealed.
 */
#include "services/dashboard/views/view.h"

#define MAX_LEADS 1000

struct lead_history {
	struct str lead_id;
	const struct prospect *customer;
	const struct buyer *buyer; /* This is empty unless the company counts its customers. */
};

static void put_history(struct view *v, const struct lead_history *history)
{
	int64_t contacted_ms = 0, purchased_ms = 0;

	FOR_EACH (const struct prospect_lead, lead, history->customer->leads) {
		contacted_ms = MAX(contacted_ms, lead->contacted_ms);
		purchased_ms = MAX(purchased_ms, MAX(lead->signed_ms, lead->paid_ms));
	}
	for (uint32_t i = 0; i < history->buyer->purchases.count; i++)
		purchased_ms = MAX(purchased_ms, history->buyer->purchases.items[i].time_ms);
	json_open(&v->json, '{');
	json_put_str(&v->json, "lead_id", history->lead_id);
	view_instant(v, "contacted", contacted_ms);
	view_instant(v, "purchased", purchased_ms);
	json_close(&v->json, '}');
}

struct rc view_lead_history(struct view *v)
{
	struct id_map leads = ID_MAP(struct lead_history, v->arena);
	struct lead_history *history;

	TRY(cache_refresh(v->caches, CACHE_ALERTS));
	TRY(cache_refresh(v->caches, CACHE_OPEN_LEADS));
	for (unsigned i = 0; i < v->caches->alerts.count && leads.count < MAX_LEADS; i++) {
		const struct firing_alert *alert = &v->caches->alerts.items[i];

		if (str_eq_c(alert->record.name, "lead_sla") &&
		    firing_alert_in_scope(alert, v->route->kind, v->route->id))
			id_map_get(&leads, alert->subject_id);
	}
	FOR_EACH (const struct open_lead, lead, v->caches->open_leads) {
		history = id_map_find(&leads, lead->lead_id);
		if (!history)
			continue;
		history->customer =
			QUERY_RECORD(v->query, prospect, KEY(KEY_PROSPECT, lead->customer_key));
		history->buyer = QUERY_RECORD(v->query, buyer, KEY(KEY_BUYER, lead->customer_key));
	}
	TRY(query_run(v->query));
	json_put_open(&v->json, "rows", '[');
	FOR_EACH_IN_MAP (const struct lead_history, listed, leads)
		if (listed->customer)
			put_history(v, listed);
	json_close(&v->json, ']');
	return OK;
}
