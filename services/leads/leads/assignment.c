/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/leads/assignment.h"

#include "common/base/limits.h"
#include "services/leads/core/aggregates.h"
#include "services/leads/core/customer_item.h"
#include "services/leads/core/outputs.h"
#include "services/leads/core/rules.h"
#include "services/leads/leads/deadline.h"
#include "services/leads/leads/funnel.h"
#include "services/leads/leads/lead_feed.h"
#include "services/leads/leads/open_leads.h"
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

static struct str queue_of(const struct customer_context *ctx, const struct prospect_lead *lead)
{
	struct prospect_scope scope = lead_scope(lead);

	scope.region_id = lead->region_id;
	return assignment_queue(ctx, &scope, false);
}

/* A queue sends no reply if it cannot choose a member, so this repeats the queue's own test. */
static bool has_eligible_member(const struct customer_context *ctx,
                                const struct prospect_lead *lead, struct str rota_id)
{
	const struct rota_defined *rota = reference_rota(ctx->ref, rota_id, ctx->now_ms);

	for (uint32_t i = 0; rota && i < rota->members.count; i++)
		if (!str_list_has(&lead->internal.had, rota->members.items[i]) &&
		    reference_person(ctx->ref, rota->members.items[i], ctx->now_ms))
			return true;
	return false;
}

void assignment_check_queue(const struct customer_context *ctx, struct prospect_lead *lead,
                            struct str rota_id)
{
	if (lead->internal.had.count >= LIMIT_LEAD_OWNERS ||
	    !has_eligible_member(ctx, lead, rota_id))
		deadline_raise_alert(ctx, lead_subject(lead), STEP_ASSIGN);
}

/* Asks the lead's queue for an owner, unless the lead has had LIMIT_LEAD_OWNERS owners. */
static void request_owner(const struct customer_context *ctx, struct prospect_lead *lead)
{
	struct str rota_id = queue_of(ctx, lead);

	if (!rota_id.ptr || lead->internal.has_historical_ms)
		return;
	rules_of(ctx->ref)->check_queue(ctx, lead, rota_id);
	if (lead->internal.had.count >= LIMIT_LEAD_OWNERS)
		return;
	lead->internal.rota_id = prospect_keep(ctx, rota_id);
	lead->internal.has_number = true;
	lead->internal.number++;
	assignment_request(ctx, (struct turn){ .rota_id = rota_id,
	                                       .lead_id = lead->lead_id,
	                                       .number = lead->internal.number,
	                                       .had = lead->internal.had });
}

void lead_reroute(const struct customer_context *ctx, struct prospect_lead *lead)
{
	if (customer_item_is(lead, STR("open")) &&
	    !str_eq(queue_of(ctx, lead), lead->internal.rota_id))
		request_owner(ctx, lead);
}

/* ---- owners ------------------------------------------------------------------ */

static void remember_owner(const struct customer_context *ctx, struct prospect_lead *lead,
                           struct str payee_id)
{
	struct str_list *had = &lead->internal.had;

	if (!str_list_has(had, payee_id) && had->count < LIMIT_LEAD_OWNERS)
		*VIEW_PUSH(ctx->view, 0, had) = prospect_keep(ctx, payee_id);
}

/* Most leads have one owner, whom the list need not repeat. */
void assignment_omit_only_owner(struct prospect_lead *lead)
{
	if (lead->internal.had.count == 1)
		lead->internal.had = (struct str_list){ 0 };
}

/* Call this before the owner changes. */
static void restore_only_owner(const struct customer_context *ctx, struct prospect_lead *lead)
{
	if (lead->payee_id.ptr && !lead->internal.had.count)
		remember_owner(ctx, lead, lead->payee_id);
}

void lead_unassign(const struct customer_context *ctx, struct prospect_lead *lead)
{
	restore_only_owner(ctx, lead);
	lead->state = STR("open");
	lead->payee_id = str_of(NULL, 0);
	lead->internal.has_by_rota = lead->internal.by_rota = false;
	deadline_start(ctx, lead_subject(lead), STEP_ASSIGN);
	open_leads_update(ctx, lead);
	request_owner(ctx, lead);
	rules_of(ctx->ref)->apply_known_contact(ctx, lead);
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
	restore_only_owner(ctx, lead);
	lead->payee_id = prospect_keep(ctx, payee_id);
	lead->has_assigned_ms = true;
	lead->assigned_ms = time_ms;
	lead->internal.has_by_rota = lead->internal.by_rota = by_rota;
	remember_owner(ctx, lead, payee_id);
	rules_of(ctx->ref)->omit_only_owner(lead);
	funnel_credit_owner(ctx, lead, payee_id, time_ms);
	lead_count_owner(ctx, lead);
}

void lead_resume(const struct customer_context *ctx, struct prospect_lead *lead)
{
	if (ctx->event->time_ms <= lead->internal.historical_ms)
		return;
	lead->internal.has_historical_ms = false;
	lead->internal.historical_ms = 0;
}

static void start_work(const struct customer_context *ctx, struct prospect_lead *lead)
{
	deadline_start(ctx, lead_subject(lead), STEP_ACCEPT);
	deadline_start(ctx, lead_subject(lead), STEP_TOUCH);
	open_leads_update(ctx, lead);
	rules_of(ctx->ref)->apply_known_contact(ctx, lead);
}

void lead_assign(const struct customer_context *ctx, struct prospect_lead *lead,
                 struct str payee_id, int64_t time_ms, bool by_rota)
{
	release_owner(ctx, lead);
	lead->state = STR("assigned");
	set_owner(ctx, lead, payee_id, time_ms, by_rota);
	deadline_met(ctx, lead_subject(lead), STEP_ASSIGN);
	start_work(ctx, lead);
}

static bool has_ended(const struct prospect_lead *lead)
{
	return customer_item_is(lead, STR("won")) || customer_item_is(lead, STR("closed"));
}

void lead_change_owner(const struct customer_context *ctx, struct prospect_lead *lead,
                       struct str payee_id)
{
	open_leads_remove(ctx, lead);
	lead_resume(ctx, lead);
	if (has_ended(lead))
		set_owner(ctx, lead, payee_id, ctx->event->time_ms, false);
	else
		lead_assign(ctx, lead, payee_id, ctx->event->time_ms, false);
}

void lead_activate(const struct customer_context *ctx, struct prospect_lead *lead)
{
	if (!lead->payee_id.ptr) {
		lead_unassign(ctx, lead);
		return;
	}
	release_owner(ctx, lead);
	lead->state = STR("assigned");
	start_work(ctx, lead);
}

void lead_renew_assignment(const struct customer_context *ctx, struct prospect_lead *lead)
{
	rules_of(ctx->ref)->keep_counted_time(ctx, lead);
	lead->assigned_ms = ctx->event->time_ms;
	if (customer_item_is(lead, STR("working")) &&
	    MAX(lead_contact_ms(lead), lead->accepted_ms) < lead->assigned_ms)
		lead_activate(ctx, lead);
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
	       (is_manual && happened_before(ctx, lead->assigned_ms)) ||
	       lead_feed_supersedes_owner(lead, ctx->event);
}

int64_t assignment_worked_ms(const struct prospect_lead *lead)
{
	return lead->internal.same ? lead->internal.reassigned_ms : lead->internal.worked_ms;
}

void assignment_omit_worked(struct prospect_lead *lead)
{
	struct prospect_lead_internal *internal = &lead->internal;

	if (!internal->has_reassigned_ms || internal->worked_ms != internal->reassigned_ms)
		return;
	internal->has_same = internal->same = true;
	internal->has_worked_ms = false;
	internal->worked_ms = 0;
}

/* Call this before either of the two times changes. */
static void restore_worked(struct prospect_lead_internal *internal)
{
	if (!internal->same)
		return;
	internal->has_same = internal->same = false;
	internal->has_worked_ms = true;
	internal->worked_ms = internal->reassigned_ms;
}

static void record_time(const struct customer_context *ctx, struct prospect_lead *lead)
{
	restore_worked(&lead->internal);
	rules_of(ctx->ref)->record_assignment(&lead->internal.has_reassigned_ms,
	                                      &lead->internal.reassigned_ms, ctx->event->time_ms);
}

void assignment_count_first(const struct customer_context *ctx, struct prospect_lead *lead,
                            struct str payee_id)
{
	int64_t first_ms = lead->internal.first_assigned_ms;

	funnel_credit_owner(ctx, lead, payee_id, ctx->event->time_ms);
	if (lead->internal.first_assigned_ms != first_ms)
		lead_count(ctx, lead, payee_id, ctx->event->time_ms, &one_assignment);
}

/* Returns whether the counts show no change of owner after the event's day, apart from the one
 * assignment to the current owner. */
static bool has_kept_owner(const struct customer_context *ctx, const struct prospect_lead *lead)
{
	int32_t day = business_day(ctx->ref, ctx->event->time_ms);
	int64_t assignments = 0;

	FOR_EACH (const struct prospect_lead_count, count, lead->internal.counts)
		if (count->day > day ||
		    (count->day == day && str_eq(count->payee_id, lead->payee_id)))
			assignments += count->assigned;
	return assignments == 1 && !happened_before(ctx, lead->returned_ms);
}

/* Returns the time of the counted assignment that merely repeats the event's assignment, or 0. */
static int64_t repetition_ms(const struct customer_context *ctx, const struct prospect_lead *lead,
                             struct str payee_id)
{
	int64_t first_ms = lead->internal.first_assigned_ms;

	if (happened_before(ctx, first_ms)) {
		bool is_first_owner = str_eq(lead->internal.counts.items[0].payee_id, payee_id);

		return is_first_owner && first_ms != lead->created_ms ? first_ms : 0;
	}
	if (str_eq(lead->payee_id, payee_id) && happened_before(ctx, lead->assigned_ms) &&
	    has_kept_owner(ctx, lead))
		return lead->assigned_ms;
	return 0;
}

void assignment_count_late(const struct customer_context *ctx, struct prospect_lead *lead,
                           struct str payee_id)
{
	int64_t time_ms = ctx->event->time_ms, repeated_ms = repetition_ms(ctx, lead, payee_id);

	if (!repeated_ms || !lead_uncount_assignment(ctx, lead, payee_id, repeated_ms)) {
		assignment_count_first(ctx, lead, payee_id);
		return;
	}
	funnel_credit_owner(ctx, lead, payee_id, time_ms);
	lead_count(ctx, lead, payee_id, time_ms, &one_assignment);
	if (str_eq(lead->payee_id, payee_id) && lead->assigned_ms == repeated_ms) {
		lead->assigned_ms = time_ms;
		open_leads_update(ctx, lead);
		if (lead_contact_ms(lead) < repeated_ms)
			rules_of(ctx->ref)->apply_known_contact(ctx, lead);
	}
}

/* An assignment that does not change the owner can still be the lead's first or latest one. */
static struct verdict keep_owner(const struct customer_context *ctx, struct prospect_lead *lead,
                                 struct str payee_id, const char *note)
{
	record_time(ctx, lead);
	if (!lead->has_voided_ms)
		rules_of(ctx->ref)->count_late_assignment(ctx, lead, payee_id);
	return SKIP(note);
}

static int64_t last_closed_ms(const struct prospect_lead *lead)
{
	return MAX(lead->closed_ms, lead->internal.closed_again_ms);
}

static struct verdict assign_manually(const struct customer_context *ctx,
                                      struct prospect_lead *lead, struct str payee_id)
{
	if (lead->payee_id.ptr && str_eq(lead->payee_id, payee_id))
		return keep_owner(ctx, lead, payee_id, "has it already");
	if (has_ended(lead) &&
	    !happened_before(ctx, lead->has_closed_ms ? last_closed_ms(lead) : lead->won_ms))
		return REJECT(REASON_WRONG_STATE, "/data/lead_id");
	if (!person_is_known(ctx, ctx->event, payee_id))
		return REJECT(REASON_PAYEE_UNKNOWN, "/data/payee_id");
	if (is_superseded(ctx, lead) || lead->has_voided_ms)
		return keep_owner(ctx, lead, payee_id, "a later event applies");
	record_time(ctx, lead);
	lead_change_owner(ctx, lead, payee_id);
	lead_feed_note_assignment(lead, ctx->event);
	return APPLY;
}

/* Returns whether the lead was closed, and not yet won, at the time of the event. */
static bool was_closed(const struct customer_context *ctx, const struct prospect_lead *lead)
{
	return lead->has_closed_ms && ctx->event->time_ms > last_closed_ms(lead) &&
	       !lead_feed_supersedes_status(lead, ctx->event) &&
	       (!customer_item_is(lead, STR("won")) || happened_before(ctx, lead->won_ms));
}

void lead_forget_closure(struct prospect_lead *lead)
{
	lead->has_closed_ms = lead->internal.has_closed_again_ms = false;
	lead->closed_ms = lead->internal.closed_again_ms = 0;
	lead->reason = str_of(NULL, 0);
}

static struct verdict reopen(const struct customer_context *ctx, struct prospect_lead *lead,
                             struct str payee_id)
{
	if (!person_is_known(ctx, ctx->event, payee_id))
		return REJECT(REASON_PAYEE_UNKNOWN, "/data/payee_id");
	if (!rules_of(ctx->ref)->can_reopen(ctx, lead))
		return REJECT(REASON_CUSTOMER_LIMIT, "/data/lead_id");
	lead_forget_closure(lead);
	lead_feed_note_status(lead, ctx->event, STR("open"));
	lead_resume(ctx, lead);
	if (customer_item_is(lead, STR("won")))
		return assign_manually(ctx, lead, payee_id);
	lead->state = lead->payee_id.ptr ? STR("assigned") : STR("open");
	if (assign_manually(ctx, lead, payee_id).kind == VERDICT_APPLY)
		return APPLY;
	/* The owner is unchanged, so no assignment is counted, but the work starts again. */
	if (!lead->payee_id.ptr) {
		lead_unassign(ctx, lead);
		return APPLY;
	}
	rules_of(ctx->ref)->keep_counted_time(ctx, lead);
	lead->assigned_ms = ctx->event->time_ms;
	lead->internal.has_by_rota = lead->internal.by_rota = false;
	start_work(ctx, lead);
	return APPLY;
}

struct verdict on_lead_assigned(struct customer_context *ctx, const struct event *event)
{
	const struct lead_assigned *assigned = event->data;
	struct prospect_lead *lead = customer_item_find(ctx, ITEM_LEAD, assigned->lead_id);
	struct verdict verdict;

	if (assigned->rota_id.ptr && assigned->has_number)
		return apply_queue_answer(ctx, event, lead);
	if (!lead)
		return HOLD_FOR("/data/lead_id");
	if (!rules_of(ctx->ref)->reopens_leads(event) || lead->has_voided_ms)
		return assign_manually(ctx, lead, assigned->payee_id);
	verdict = was_closed(ctx, lead) ? reopen(ctx, lead, assigned->payee_id)
	                                : assign_manually(ctx, lead, assigned->payee_id);
	if (verdict.kind == VERDICT_REJECT)
		return verdict;
	/* An earlier closure may still arrive, and must not close the lead again. */
	restore_worked(&lead->internal);
	time_latest(&lead->internal.has_worked_ms, &lead->internal.worked_ms, event->time_ms);
	rules_of(ctx->ref)->omit_worked(lead);
	return verdict;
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
	lead_resume(ctx, lead);
	return_lead(ctx, lead, event->time_ms);
	return APPLY;
}
