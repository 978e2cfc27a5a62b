/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/assignment.h"

#include "common/base/limits.h"
#include "services/leads/aggregates.h"
#include "services/leads/customer_item.h"
#include "services/leads/deadline.h"
#include "services/leads/funnel.h"
#include "services/leads/open_leads.h"
#include "services/leads/outputs.h"
#include "services/leads/rules.h"
#include "services/shared/features.h"
#include "services/shared/fold.h"

static const struct lead_figures one_assignment = { .leads_assigned = 1 };
static const struct lead_figures one_return = { .leads_returned = 1 };

/* ---- round-robin requests --------------------------------------------------- */

/* A field that the routing row omits matches every lead. */
static bool matches(struct str wanted, struct str own)
{
	return !wanted.ptr || (own.ptr && str_eq(wanted, own));
}

struct str assignment_queue(const struct customer_context *ctx, const struct prospect_scope *scope,
                            bool for_visit)
{
	const struct routing_defined *routing = reference_routing(ctx->ref, ctx->now_ms);

	for (uint32_t i = 0; routing && i < routing->rows.count; i++) {
		const struct routing_defined_row *row = &routing->rows.items[i];
		bool assigns_visits = logic_has(ctx->ref, LEADS_CONSULTANTS) &&
		                      str_eq(row->assigns, STR("visits"));

		if (assigns_visits == for_visit && matches(row->channel_id, scope->channel_id) &&
		    matches(row->campaign_id, scope->campaign_id) &&
		    matches(row->project_id, scope->project_id) &&
		    matches(row->partner_id, scope->partner_id) &&
		    matches(row->region_id, scope->region_id))
			return row->rota_id;
	}
	return str_of(NULL, 0);
}

void assignment_request(const struct customer_context *ctx, struct turn turn)
{
	struct str key[] = { STR("rota:"), turn.rota_id }, placeholder;

	if (turn.had.count == 0)
		turn.had.items = &placeholder; /* The list must be encoded as empty, not omitted. */
	turn.customer_key = ctx->customer_key;
	turn.time_ms = ctx->now_ms;
	turn.cause = event_place(ctx->event, ctx->out);
	effects_entry(ctx->out, &leads_turns, arena_join(effects_arena(ctx->out), key, 2), &turn);
}

/* Asks the lead's queue for an owner, unless the lead has had LIMIT_LEAD_OWNERS owners. */
static void request_owner(const struct customer_context *ctx, struct prospect_lead *lead)
{
	struct prospect_scope scope = lead_scope(lead);
	struct str rota_id;

	scope.region_id = lead->region_id;
	rota_id = assignment_queue(ctx, &scope, false);
	if (!rota_id.ptr || lead->internal.had.count >= LIMIT_LEAD_OWNERS)
		return;
	lead->internal.rota_id = prospect_keep(ctx, rota_id);
	lead->internal.has_number = true;
	lead->internal.number++;
	assignment_request(ctx, (struct turn){ .rota_id = rota_id,
	                                       .lead_id = lead->lead_id,
	                                       .number = lead->internal.number,
	                                       .had = lead->internal.had });
}

/* ---- owners ------------------------------------------------------------------ */

static void remember_owner(const struct customer_context *ctx, struct prospect_lead *lead,
                           struct str payee_id)
{
	struct str_list *had = &lead->internal.had;

	if (!str_list_has(had, payee_id) && had->count < LIMIT_LEAD_OWNERS)
		*VIEW_PUSH(ctx->view, 0, had) = prospect_keep(ctx, payee_id);
}

void lead_unassign(const struct customer_context *ctx, struct prospect_lead *lead)
{
	lead->state = STR("open");
	lead->payee_id = str_of(NULL, 0);
	lead->internal.has_by_rota = lead->internal.by_rota = false;
	deadline_start(ctx, lead_subject(lead), STEP_ASSIGN);
	open_leads_update(ctx, lead);
	request_owner(ctx, lead);
}

/* Stops the deadlines of the current owner. */
static void release_owner(const struct customer_context *ctx, struct prospect_lead *lead)
{
	deadline_stop(ctx, lead_subject(lead), STEP_ACCEPT);
	deadline_stop(ctx, lead_subject(lead), STEP_TOUCH);
	deadline_stop(ctx, lead_subject(lead), STEP_FOLLOW);
}

static void set_owner(const struct customer_context *ctx, struct prospect_lead *lead,
                      struct str payee_id, int64_t time_ms, bool by_rota)
{
	lead->payee_id = prospect_keep(ctx, payee_id);
	lead->has_assigned_ms = true;
	lead->assigned_ms = time_ms;
	lead->internal.has_by_rota = lead->internal.by_rota = by_rota;
	remember_owner(ctx, lead, payee_id);
	funnel_credit_owner(ctx, lead, payee_id, time_ms);
	lead_count(ctx, lead, payee_id, time_ms, &one_assignment);
}

void lead_assign(const struct customer_context *ctx, struct prospect_lead *lead,
                 struct str payee_id, int64_t time_ms, bool by_rota)
{
	release_owner(ctx, lead);
	lead->state = STR("assigned");
	set_owner(ctx, lead, payee_id, time_ms, by_rota);
	deadline_met(ctx, lead_subject(lead), STEP_ASSIGN);
	deadline_start(ctx, lead_subject(lead), STEP_ACCEPT);
	deadline_start(ctx, lead_subject(lead), STEP_TOUCH);
	open_leads_update(ctx, lead);
}

static void return_lead(const struct customer_context *ctx, struct prospect_lead *lead,
                        int64_t time_ms)
{
	lead_count(ctx, lead, lead->payee_id, time_ms, &one_return);
	lead->has_returned_ms = true;
	lead->returned_ms = time_ms;
	release_owner(ctx, lead);
	open_leads_remove(ctx, lead);
	lead_unassign(ctx, lead);
}

/* A manually assigned lead stays with its owner. */
void lead_reclaim(const struct customer_context *ctx, struct prospect_lead *lead)
{
	if (lead->internal.by_rota)
		return_lead(ctx, lead, ctx->now_ms);
}

/* ---- events ------------------------------------------------------------------ */

/* Only the answer to the latest request applies, and only while the lead has no owner. */
static struct verdict apply_queue_answer(const struct customer_context *ctx,
                                         const struct event *event, struct prospect_lead *lead)
{
	const struct lead_assigned *answer = event->data;

	if (!lead || !customer_item_is(lead, STR("open")) ||
	    answer->number != lead->internal.number ||
	    !str_eq(answer->rota_id, lead->internal.rota_id))
		return SKIP("not the answer to an open request");
	if (reference_person(ctx->ref, answer->payee_id, ctx->now_ms)) {
		open_leads_remove(ctx, lead);
		lead_assign(ctx, lead, answer->payee_id, event->time_ms, true);
		return APPLY;
	}
	/* The chosen person has left since the request, which counts as returning the lead. */
	remember_owner(ctx, lead, answer->payee_id);
	lead_count(ctx, lead, answer->payee_id, event->time_ms, &one_return);
	request_owner(ctx, lead);
	return APPLY;
}

/* A lead from an earlier logic version has only the time at which it got its owner. */
static bool is_superseded(const struct customer_context *ctx, const struct prospect_lead *lead)
{
	bool is_manual = lead->payee_id.ptr && !lead->internal.by_rota &&
	                 lead->assigned_ms != lead->created_ms;

	return happened_before(ctx, lead->internal.reassigned_ms) ||
	       (is_manual && happened_before(ctx, lead->assigned_ms));
}

static void record_time(const struct customer_context *ctx, struct prospect_lead *lead)
{
	rules_of(ctx->ref)->record_assignment(&lead->internal.has_reassigned_ms,
	                                      &lead->internal.reassigned_ms, ctx->event->time_ms);
}

/* An assignment that does not change the owner can still be the lead's first or latest one. */
static struct verdict keep_owner(const struct customer_context *ctx, struct prospect_lead *lead,
                                 struct str payee_id, const char *note)
{
	int64_t first_ms = lead->internal.first_assigned_ms;

	record_time(ctx, lead);
	if (!lead->has_voided_ms)
		funnel_credit_owner(ctx, lead, payee_id, ctx->event->time_ms);
	if (lead->internal.first_assigned_ms != first_ms)
		lead_count(ctx, lead, payee_id, ctx->event->time_ms, &one_assignment);
	return SKIP(note);
}

struct verdict on_lead_assigned(struct customer_context *ctx, const struct event *event)
{
	const struct lead_assigned *assigned = event->data;
	struct prospect_lead *lead = customer_item_find(ctx, ITEM_LEAD, assigned->lead_id);
	bool has_ended;

	if (assigned->rota_id.ptr && assigned->has_number)
		return apply_queue_answer(ctx, event, lead);
	if (!lead)
		return HOLD_FOR("/data/lead_id");
	if (lead->payee_id.ptr && str_eq(lead->payee_id, assigned->payee_id))
		return keep_owner(ctx, lead, assigned->payee_id, "has it already");
	has_ended = customer_item_is(lead, STR("won")) || customer_item_is(lead, STR("closed"));
	if (has_ended &&
	    !happened_before(ctx, lead->has_closed_ms ? lead->closed_ms : lead->won_ms))
		return REJECT(REASON_WRONG_STATE, "/data/lead_id");
	if (!person_is_known(ctx, event, assigned->payee_id))
		return REJECT(REASON_PAYEE_UNKNOWN, "/data/payee_id");
	if (is_superseded(ctx, lead) || lead->has_voided_ms)
		return keep_owner(ctx, lead, assigned->payee_id, "a later event applies");
	record_time(ctx, lead);
	open_leads_remove(ctx, lead);
	if (has_ended)
		set_owner(ctx, lead, assigned->payee_id, event->time_ms, false);
	else
		lead_assign(ctx, lead, assigned->payee_id, event->time_ms, false);
	return APPLY;
}

struct verdict on_lead_returned(struct customer_context *ctx, const struct event *event)
{
	const struct lead_returned *returned = event->data;
	struct prospect_lead *lead = customer_item_find(ctx, ITEM_LEAD, returned->lead_id);

	if (!lead)
		return HOLD_FOR("/data/lead_id");
	if (is_superseded(ctx, lead))
		return SKIP("the lead has a later assignment");
	if (customer_item_is(lead, STR("open"))) {
		record_time(ctx, lead);
		return SKIP("open already");
	}
	if (!customer_item_is(lead, STR("assigned")) && !customer_item_is(lead, STR("working")))
		return REJECT(REASON_WRONG_STATE, "/data/lead_id");
	record_time(ctx, lead);
	lead->reason = prospect_keep(ctx, returned->reason);
	return_lead(ctx, lead, event->time_ms);
	return APPLY;
}
