/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules of earlier logic versions of tally-leads. Old logs are replayed with them,
 * so their results must never change. A function is named after the last version that uses it.
 */
#include "common/base/limits.h"
#include "common/base/timestamp.h"
#include "common/codec/event_format.h"
#include "common/domain/contact_channel.h"
#include "common/runtime/held.h"
#include "services/leads/contacts/attribution.h"
#include "services/leads/contacts/history.h"
#include "services/leads/contacts/listing.h"
#include "services/leads/contacts/recent_orders.h"
#include "services/leads/core/aggregates.h"
#include "services/leads/core/rules.h"
#include "services/leads/core/signal.h"
#include "services/leads/customers/prospect.h"
#include "services/leads/deals/opportunity.h"
#include "services/leads/leads/assignment.h"
#include "services/leads/leads/deadline.h"
#include "services/leads/leads/funnel.h"
#include "services/leads/leads/lead.h"
#include "services/leads/leads/registration.h"
#include "services/leads/leads/visit.h"
#include "services/leads/leads/visit_lead.h"
#include "services/leads/leads/visit_pay.h"
#include "services/leads/leads/visit_units.h"
#include "services/shared/attribution_window.h"
#include "services/shared/superseded.h"

/* ---- version 8: rules depend on the event's format -------------------------- */

static void v8_keep_lead(struct prospect_lead *lead)
{
}

static struct tallyworks_item_recalculated describe_count(const struct customer_context *ctx,
                                                          const struct pinned_count *count)
{
	return (struct tallyworks_item_recalculated){
		.customer_key = ctx->customer_key,
		.lead_id = count->lead_id,
		.visit_id = count->visit_id,
		.complaint_id = count->complaint_id,
		.has_counted_at_ms = true,
		.counted_at_ms = count->placement.at_ms,
		.has_is_resolution = count->is_resolution,
		.is_resolution = count->is_resolution,
		.pin = *count->pin,
	};
}

/* These counts do not remember their units, so the upgrade recovers them. */
static void v8_keep_pin(const struct customer_context *ctx, const struct pinned_count *count)
{
	struct tallyworks_item_recalculated control;

	*count->has_pin = false;
	*count->pin = 0;
	if (!effects_are_recovered(ctx->out))
		return;
	unit_check_keep_pin(ctx, count);
	control = describe_count(ctx, count);
	if (placement_differs_at_upgrade(ctx->ref, count->placement))
		effects_recover(ctx->out, &tallyworks_item_recalculated_type, ctx->customer_key,
		                &control);
}

/* A renewal replaces the time of the counted assignment, so the upgrade recovers it. */
static void v8_keep_counted_time(const struct customer_context *ctx, struct prospect_lead *lead)
{
	struct tallyworks_item_recalculated control;
	struct pinned_count count;

	if (!effects_are_recovered(ctx->out) || !lead->internal.has_pin)
		return;
	lead_keep_counted_time(ctx, lead);
	count = lead_assignment(lead);
	control = describe_count(ctx, &count);
	control.has_renewed_at_ms = true;
	control.renewed_at_ms = ctx->event->time_ms;
	control.payee_id = lead->payee_id;
	effects_recover(ctx->out, &tallyworks_item_recalculated_type, ctx->customer_key, &control);
}

static void v8_keep_visit_scopes(const struct customer_context *ctx, struct str lead_id)
{
}

/* Only a published `assign` deadline reveals a lead that its queue cannot assign. */
static void v8_check_queue(const struct customer_context *ctx, struct prospect_lead *lead,
                           struct str rota_id)
{
}

/* A version's new owner is always a reassignment. */
static bool v8_retract_assignment(const struct customer_context *ctx, struct prospect_lead *lead,
                                  struct str payee_id, int64_t time_ms)
{
	return false;
}

/* Under the default funnel, a win is permanent. */
static struct prospect_lead *v8_add_lead(const struct customer_context *ctx, struct str lead_id)
{
	struct prospect_lead *lead =
		rules_of(ctx->ref)->add_item(ctx, ITEM_LEAD, lead_id, STR("open"));

	lead->internal.has_counts_owner = lead->internal.counts_owner = true;
	return lead;
}

/* Every step implies all earlier steps. */
static struct funnel_progress v8_funnel_progress(const struct prospect_lead *lead)
{
	return (struct funnel_progress){ .position = lead_furthest_position(lead, FUNNEL_NONE) };
}

static struct verdict v8_await_assignment(const struct prospect_lead *lead, int64_t accepted_ms)
{
	return REJECT(REASON_WRONG_STATE, "/data/payee_id");
}

static void v8_remember_acceptance(struct prospect_lead *lead, int64_t accepted_ms)
{
}

/* Only lead.accepted and lead.contacted count when a win is reversed. */
static bool v8_is_worked(const struct prospect_lead *lead)
{
	return MAX(lead->accepted_ms, lead->contacted_ms) >= lead->assigned_ms;
}

static struct verdict v8_admit_without_lead(void)
{
	return HOLD_FOR("/data/lead_id");
}

/* Among visits with the same validation time, the first to arrive counts. */
static void v8_number_validation(const struct customer_context *ctx, struct prospect_visit *visit)
{
	int64_t latest = 0;

	FOR_EACH (const struct prospect_visit, other, ctx->prospect->visits)
		latest = MAX(latest, other->internal.validation);
	visit->internal.has_validation = true;
	visit->internal.validation = latest + 1;
}

/* A partner earns nothing for a visit. */
static struct verdict v8_check_partner(const struct customer_context *ctx)
{
	return APPLY;
}

static void v8_snapshot_partner(const struct customer_context *ctx, struct prospect_visit *visit)
{
}

/* No campaign or segment bears the pay for a visit. */
static void v8_send_activity(const struct customer_context *ctx, struct activity activity)
{
	activity.campaign_id = activity.segment_id = str_of(NULL, 0);
	visit_send_activity(ctx, activity);
}

static void move_counts(const struct customer_context *ctx, struct prospect_scope *stored,
                        struct prospect_scope named, const struct lead_figures *counts)
{
	if (!stored)
		return;
	named.channel_id = stored->channel_id;
	named.partner_id = stored->partner_id;
	named.project_id = stored->project_id;
	scope_move(ctx, stored, &named, counts);
}

/* Only the counts of visits follow their lead, and only a version of the lead moves them. */
static void v8_move_visits(const struct customer_context *ctx, struct str lead_id,
                           const struct prospect_scope *new_scope)
{
	FOR_EACH (struct prospect_visit, visit, ctx->prospect->visits) {
		struct prospect_visit_internal *internal = &visit->internal;

		if (!str_eq(visit->lead_id, lead_id))
			continue;
		move_counts(ctx, internal->registered_in, *new_scope,
		            &(struct lead_figures){ .visits_registered = 1 });
		move_counts(ctx, internal->hosted, *new_scope,
		            &(struct lead_figures){ .visits_hosted = 1 });
		if (internal->has_counted)
			move_counts(ctx, &internal->counted, *new_scope,
			            &(struct lead_figures){ .visits_valid = 1 });
	}
}

static void v8_follow_lead(const struct customer_context *ctx, struct str lead_id, bool is_new)
{
}

bool event_reopens_leads(const struct event *event)
{
	return event->format >= EVENT_FORMAT_REOPENED_LEADS;
}

bool event_has_contact_rules(const struct event *event)
{
	return event->format >= EVENT_FORMAT_CONTACTS;
}

static bool no_event(const struct event *event)
{
	return false;
}

/* ---- version 7 -------------------------------------------------------------- */

/* A reopening is not checked against the limit on leads with deadlines. */
static bool v7_can_reopen(const struct customer_context *ctx, const struct prospect_lead *lead)
{
	return true;
}

/* An assignment disregards every contact that arrived before it. */
static void v7_apply_known_contact(const struct customer_context *ctx, struct prospect_lead *lead)
{
}

/* ---- version 6 -------------------------------------------------------------- */

/* Every lead has the default funnel. */
static void v6_select_funnel(const struct customer_context *ctx, struct prospect_lead *lead)
{
}

/* No lead can be reopened, so only the first closure is stored. */
static void v6_remember_closure(struct prospect_lead *lead, int64_t time_ms)
{
}

/* An arrival that is processed first dates the visit, even if the validation is earlier. */
static void v6_drop_late_arrival(struct prospect_visit *visit)
{
}

/* ---- version 5 -------------------------------------------------------------- */

/* The lead's funnel never counts for an owner, even under later versions. */
static struct prospect_lead *v5_add_lead(const struct customer_context *ctx, struct str lead_id)
{
	return rules_of(ctx->ref)->add_item(ctx, ITEM_LEAD, lead_id, STR("open"));
}

static void v5_send_signal(const struct customer_context *ctx, struct signal signal)
{
	signal.region_id = str_of(NULL, 0);
	signal_send(ctx, signal);
}

/* Events apply in the order of their arrival. */
static bool v5_precedes(int64_t time_ms, int64_t other_ms)
{
	return false;
}

/* NOLINTNEXTLINE(readability-non-const-parameter): the rules table sets the signature. */
static void v5_record_assignment(bool *has, int64_t *at_ms, int64_t time_ms)
{
}

/* Only an open deal can be won, and an amendment is rejected if a later one has arrived. */
static struct verdict v5_resolve_deal_change(const struct customer_context *ctx,
                                             struct deal_change *change)
{
	const struct prospect_opportunity *before = &change->before, *after = &change->after;
	bool was_won = customer_item_is(before, STR("won"));
	bool was_lost = customer_item_is(before, STR("lost"));
	struct verdict verdict = opportunity_convert(ctx, change);

	if (change->kind == DEAL_DECISION && was_lost && customer_item_is(after, STR("won")))
		return REJECT(REASON_WRONG_STATE, "/data/opportunity_id");
	if (verdict.kind != VERDICT_APPLY || !str_eq(before->state, after->state))
		return verdict;
	if (change->kind == DEAL_AMENDMENT && change->fields & 1U << DEAL_WON_AMOUNT && !was_won)
		return REJECT(REASON_WRONG_STATE, "/data/won_amount");
	if (change->kind == DEAL_AMENDMENT)
		return change->at_ms < before->internal.amended_ms
		               ? REJECT(REASON_WRONG_STATE, "/time")
		               : APPLY;
	if (!was_won)
		return was_lost ? SKIP("lost before")
		                : REJECT(REASON_WRONG_STATE, "/data/opportunity_id");
	if (!stated_amount_eq(before->won_original, after->won_original))
		return REJECT(REASON_ALREADY_EXISTS, "/data/amount");
	return opportunity_is_repeated(ctx, change) ? SKIP("won before")
	                                            : REJECT(REASON_ALREADY_EXISTS, "/time");
}

static void v5_record_deal_change(const struct deal_change *change,
                                  struct prospect_opportunity *deal, struct arena *arena)
{
	if (change->kind == DEAL_AMENDMENT)
		time_latest(&deal->internal.has_amended_ms, &deal->internal.amended_ms,
		            change->at_ms);
}

/* ---- version 3 -------------------------------------------------------------- */

/* A foreign currency is rejected even if the amendment has no amount. */
static struct verdict v3_resolve_deal_change(const struct customer_context *ctx,
                                             struct deal_change *change)
{
	const struct opportunity_amended *amended = change->event->data;

	if (change->kind == DEAL_AMENDMENT && amended->currency.ptr &&
	    !str_eq(amended->currency, change->before.currency))
		return REJECT(REASON_CURRENCY_UNSUPPORTED, "/data/currency");
	return v5_resolve_deal_change(ctx, change);
}

/* An attribution window starts with its request, and includes no earlier order of that day. */
static void v3_include_day(struct attribution_window *window, const struct zone *zone)
{
}

static unsigned v3_count_spans(const struct revenue_change *change)
{
	return 2;
}

static int32_t v3_first_order_day(const struct event *request, const struct reference *ref)
{
	return (int32_t)(request->time_ms / MS_PER_DAY);
}

/* ---- version 2 -------------------------------------------------------------- */

static bool v2_can_add_item(const struct customer_context *ctx, enum customer_item_kind kind)
{
	return !customer_items_are_full(ctx->view, kind) ||
	       customer_item_oldest_finished(ctx->view, kind);
}

/* A full list drops its oldest finished item. The days of dropped visits are limited as well. */
static void *v2_add_item(const struct customer_context *ctx, enum customer_item_kind kind,
                         struct str id, struct str state)
{
	struct int_list *days = &ctx->prospect->internal.visit_days;

	if (customer_items_are_full(ctx->view, kind))
		customer_item_evict(ctx, kind, customer_item_oldest_finished(ctx->view, kind));
	if (days->count > LIMIT_CUSTOMER_THINGS)
		LIST_REMOVE(days, 0);
	return customer_item_add(ctx, kind, id, state);
}

static struct str v2_describe_conflict(const struct customer_context *ctx, struct str partner_id)
{
	return str_of(NULL, 0);
}

static struct verdict v2_resolve_deal_change(const struct customer_context *ctx,
                                             struct deal_change *change)
{
	if (customer_item_is(&change->before, STR("won")) &&
	    customer_item_is(&change->after, STR("won")))
		return SKIP("won before");
	return v5_resolve_deal_change(ctx, change);
}

/* The ID is not stored, but the upgrade recovers it. */
static void v2_remember_contact(const struct customer_context *ctx, struct dedup_id id)
{
	dedup_discard(id, ctx->out);
}

/* ---- version 1 -------------------------------------------------------------- */

/* The outcome counts in the units that the payee has now, instead of those at the due time. */
static void v1_count_outcome(const struct customer_context *ctx, struct subject subject,
                             int64_t due_ms, const struct lead_figures *outcome)
{
	struct prospect_scope scope = subject_scope(ctx, subject, ctx->now_ms);

	scope.day = business_day(ctx->ref, due_ms);
	scope_count(ctx, &scope, outcome);
}

/* An alert outlasts a reassignment, until the new owner completes the step. */
static void v1_end_deadline(const struct customer_context *ctx, struct subject subject,
                            struct prospect_deadline *deadline)
{
	if (!deadline->level.ptr)
		deadline_end(ctx, subject, deadline);
}

/* A partner whose record has ended can register deals in every region. */
static bool v1_partner_has_ended(const struct customer_context *ctx, struct str partner_id)
{
	return false;
}

/* An opt-out applies until it is removed. */
static bool v1_is_overruled(const struct customer_context *ctx,
                            const struct customer_listing *opt_out, struct str channel_id,
                            int64_t at_ms)
{
	return false;
}

/* ---- tables ----------------------------------------------------------------- */

/* clang-format off */
#define VERSION_8 CURRENT_RULES, \
	.add_lead = v8_add_lead, \
	.funnel_progress = v8_funnel_progress, \
	.await_assignment = v8_await_assignment, \
	.remember_acceptance = v8_remember_acceptance, \
	.is_worked = v8_is_worked, \
	.channels_match = str_eq, \
	.admit_without_lead = v8_admit_without_lead, \
	.check_partner = v8_check_partner, \
	.number_validation = v8_number_validation, \
	.snapshot_partner = v8_snapshot_partner, \
	.send_activity = v8_send_activity, \
	.move_visits = v8_move_visits, \
	.follow_lead = v8_follow_lead, \
	.retract_assignment = v8_retract_assignment, \
	.check_queue = v8_check_queue, \
	.keep_pin = v8_keep_pin, \
	.keep_visit_scopes = v8_keep_visit_scopes, \
	.keep_counted_time = v8_keep_counted_time, \
	.omit_worked = v8_keep_lead, \
	.omit_only_owner = v8_keep_lead

#define VERSION_7 VERSION_8, \
	.has_contact_rules = no_event, \
	.can_reopen = v7_can_reopen, \
	.apply_known_contact = v7_apply_known_contact

#define VERSION_6 VERSION_7, \
	.locate_item = customer_item_find, \
	.held_of = held_of, \
	.select_funnel = v6_select_funnel, \
	.reopens_leads = no_event, \
	.remember_closure = v6_remember_closure, \
	.count_late_assignment = assignment_count_first, \
	.drop_late_arrival = v6_drop_late_arrival, \
	.stamp_version = version_stamp_coarse

#define VERSION_5 VERSION_6, \
	.add_lead = v5_add_lead, \
	.send_signal = v5_send_signal, \
	.precedes = v5_precedes, \
	.record_assignment = v5_record_assignment, \
	.resolve_deal_change = v5_resolve_deal_change, \
	.record_deal_change = v5_record_deal_change

#define VERSION_4 VERSION_5

#define VERSION_3 VERSION_4, \
	.resolve_deal_change = v3_resolve_deal_change, \
	.include_day = v3_include_day, \
	.count_spans = v3_count_spans, \
	.first_order_day = v3_first_order_day, \
	.convert = reject_foreign_currency

#define VERSION_2 VERSION_3, \
	.can_add_item = v2_can_add_item, \
	.add_item = v2_add_item, \
	.describe_conflict = v2_describe_conflict, \
	.resolve_deal_change = v2_resolve_deal_change, \
	.remember_contact = v2_remember_contact, \
	.earliest_ms = YEAR_2000_MS, \
	.opening_seed = 0

#define VERSION_1 VERSION_2, \
	.count_outcome = v1_count_outcome, \
	.end_deadline = v1_end_deadline, \
	.partner_has_ended = v1_partner_has_ended, \
	.is_overruled = v1_is_overruled

const struct rules leads_rules[] = {
	{ VERSION_1 },
	{ VERSION_2 },
	{ VERSION_3 },
	{ VERSION_4 },
	{ VERSION_5 },
	{ VERSION_6 },
	{ VERSION_7 },
	{ VERSION_8 },
	{ CURRENT_RULES },
};
/* clang-format on */
ASSERT_ALL_VERSIONS(leads_rules, LEADS_LATEST);

static struct verdict admit_recovered_pin(const struct event *event, struct arena *arena)
{
	const struct tallyworks_item_recalculated *request = event->data;

	return request->has_counted_at_ms ? APPLY : skip_unknown_control(event, arena);
}

const struct input_gate leads_input_gates[] = {
	{ "survey.answered", LEADS_SURVEYS, reject_unknown_event },
	{ "purchase", LEADS_PURCHASES, reject_unknown_entry },
	{ "sale", LEADS_PURCHASES, reject_unknown_entry },
	{ "opportunity.amended", LEADS_AMENDMENTS, reject_unknown_event },
	{ "opportunity.reopened", LEADS_AMENDMENTS, reject_unknown_event },
	{ "revenue_change", LEADS_LIFT, reject_unknown_entry },
	{ "lead_order", LEADS_COMPANY_FUNNEL, reject_unknown_entry },
	{ "tallyworks.visit.recalculated", LEADS_ONE_FORMAT, skip_unknown_control },
	{ "tallyworks.item.recalculated", LEADS_ONE_FORMAT, admit_recovered_pin },
	{ 0 },
};

const struct set_gate leads_set_gates[] = {
	{ "suppressed:", LEADS_SUPPRESSED_SET },
	{ "pending:opportunities", LEADS_PIPELINE },
	{ "opportunity.customers:", LEADS_INDEX },
	{ "visits.payee:", LEADS_VISIT_INDEX },
	{ "sent:opportunities", LEADS_DEAL_CUSTOMERS },
	{ "waiting:leads", LEADS_ONE_FORMAT },
	{ "waiting:visits", LEADS_ONE_FORMAT },
	{ "inactive:leads", LEADS_ONE_FORMAT },
	{ 0 },
};
