/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The entities and event handlers of tally-campaigns.
 *
 * A handler validates its event first, and changes state only afterwards. No event is held: one
 * that does not fit the campaign's status is rejected. The check_* functions apply the rules that
 * need no state. Strings are borrowed, and must be copied with view_keep() to be stored.
 *
 * Source of the rules: docs/reference/rules/campaigns.md.
 */
#ifndef TALLY_CAMPAIGNS_CAMPAIGNS_H
#define TALLY_CAMPAIGNS_CAMPAIGNS_H

#include "common/reference/placement.h"
#include "common/runtime/worker.h"
#include "events.h"
#include "services/shared/answers.h"
#include "services/shared/dedup.h"

#define END_DAY 47482 /* 2100-01-01 */

extern const struct entity campaign_entity, requests_entity, capacity_entity, cost_entity,
	campaigns_seen_entity;
extern const struct output campaigns_requests, campaigns_budgets;

/* Status changes (lifecycle.c). View 0 is the campaign. */
reads_fn reads_campaign;
fold_fn on_lifecycle;
/* The policy at the event's arrival applies, so that backdating cannot avoid it. */
struct verdict check_approver(const struct event *, const struct reference *);
/* Returns whether a campaign with this status accepts the type of event. */
bool lifecycle_allows(struct str type, struct str status);
/* Returns the event data that drafts the campaign as it is. The result borrows from it. */
struct campaign_drafted campaign_draft_of(const struct campaign *);
struct verdict check_lifecycle(const struct event *, int64_t earliest_ms);

/* Contact requests (request.c). View 0 has the request IDs, view 1 is the campaign, and view 2 is
 * the capacity used on the day. */
reads_fn reads_request;
fold_fn on_requested;
struct verdict check_request(const struct event *, int64_t earliest_ms);

/* Costs (cost.c). View 0 is the cost. */
reads_fn reads_cost, reads_recalculated_cost;
fold_fn on_booked, on_cost_recalculated;
struct placement cost_placement(const struct cost *, const struct reference *);
/* Returns true if the cost counts in other units than the reference data gives it. */
bool cost_is_misplaced(const struct cost *, const struct reference *);
/* Returns the amount that the published exchange rates give the cost. */
int64_t cost_converted_minor(const struct cost *, const struct reference *);
/* The result borrows its strings from the event. */
struct cost cost_of_event(const struct event *, const struct reference *);
/* Rejects an event that lacks a field which the schema cannot always require. */
struct verdict check_cost_fields(const struct cost_booked *);
struct verdict check_cost(const struct event *, int64_t earliest_ms);

/* Reports of external KPIs (kpi_report.c). View 0 is the KPI's series for the scope. */
extern const struct entity kpi_entity;
extern const struct output kpi_updates;
reads_fn reads_kpi_report;
fold_fn on_kpi_reported;
struct verdict check_kpi_report(const struct event *);

#endif
