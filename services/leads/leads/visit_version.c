/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/leads/visit_version.h"

#include "common/base/limits.h"
#include "common/domain/payee.h"
#include "services/leads/core/aggregates.h"
#include "services/leads/core/customer_item.h"
#include "services/leads/leads/funnel.h"
#include "services/leads/leads/lead.h"
#include "services/leads/leads/visit.h"
#include "services/leads/leads/visit_count.h"
#include "services/leads/leads/visit_pay.h"
#include "services/leads/leads/visit_units.h"
#include "services/shared/fold.h"
#include "services/shared/record_version.h"
#include "services/shared/verdict.h"

#define REGISTERED STR("registered")
#define ARRIVED STR("arrived")
#define VALID STR("valid")
#define VOID STR("void")

/* ---- validation -------------------------------------------------------------- */

static bool has_come(struct str status)
{
	return str_eq(status, ARRIVED) || str_eq(status, VALID);
}

struct verdict visit_version_validate(const struct event *event)
{
	const struct visit_registered *v = event->data;
	bool needs_as_of = v->status.ptr || v->has_arrived_at_ms || v->has_validated_at_ms ||
	                   v->consultant_id.ptr || v->deleted;

	if (!v->channel_id.ptr && !v->deleted)
		return REJECT(REASON_MISSING_FIELD, "/data/channel_id");
	if (!v->has_as_of_ms)
		return needs_as_of ? REJECT(REASON_MISSING_FIELD, "/data/as_of") : APPLY;
	TRY_VERDICT(event_check_optional_time(event, true, v->as_of_ms, "/data/as_of"));
	if (v->deleted)
		return APPLY;
	if (!v->status.ptr)
		return REJECT(REASON_MISSING_FIELD, "/data/status");
	if (has_come(v->status) && !v->has_arrived_at_ms)
		return REJECT(REASON_MISSING_FIELD, "/data/arrived_at");
	TRY_VERDICT(event_check_optional_time(event, v->has_arrived_at_ms, v->arrived_at_ms,
	                                      "/data/arrived_at"));
	return event_check_optional_time(event, v->has_validated_at_ms, v->validated_at_ms,
	                                 "/data/validated_at");
}

/* A version may name somebody who has left. */
static bool was_published(const struct customer_context *ctx, struct str payee_id)
{
	return person_is_known(ctx, ctx->event, payee_id) ||
	       (!payee_partner(payee_id).ptr && reference_knows_payee(ctx->ref, payee_id));
}

static struct str state_of(const struct visit_registered *version)
{
	if (version->deleted || str_eq(version->status, VOID))
		return VOID;
	if (str_eq(version->status, VALID))
		return VALID;
	return str_eq(version->status, ARRIVED) ? ARRIVED : REGISTERED;
}

static bool is_finished(struct str state)
{
	return str_eq(state, VALID) || str_eq(state, VOID);
}

static struct verdict check_version(const struct customer_context *ctx,
                                    const struct prospect_visit *visit,
                                    const struct visit_registered *version)
{
	struct str state = state_of(version);

	if (visit && visit_is_voided_permanently(visit))
		return str_eq(state, VALID) ? REJECT(REASON_WRONG_STATE, "/data/visit_id")
		                            : SKIP("void");
	if (!version->deleted && !was_published(ctx, version->payee_id))
		return REJECT(REASON_PAYEE_UNKNOWN, "/data/payee_id");
	if (!version->deleted && !was_published(ctx, version->consultant_id))
		return REJECT(REASON_PAYEE_UNKNOWN, "/data/consultant_id");
	if (str_eq(state, VALID))
		TRY_VERDICT(visit_check_partner(ctx));
	/* An unfinished visit must stay in the customer's document. */
	if ((!visit || (is_finished(visit->state) && !is_finished(state))) &&
	    !customer_item_can_add(ctx, ITEM_VISIT))
		return REJECT(REASON_CUSTOMER_LIMIT, "/data/visit_id");
	return APPLY;
}

/* ---- the stored visit -------------------------------------------------------- */

/* A new visit starts as a deleted one, which counts nowhere. */
static struct prospect_visit *add_deleted(const struct customer_context *ctx, struct str visit_id)
{
	struct prospect_visit *visit = customer_item_add(ctx, ITEM_VISIT, visit_id, VOID);

	visit->channel_id = UNKNOWN_CHANNEL;
	visit->registered_ms = ctx->event->time_ms;
	visit->has_deleted = visit->deleted = true;
	return visit;
}

/* The visit keeps the values that it has inherited, so that its first version changes no pay. */
static void add_feed(const struct customer_context *ctx, struct prospect_visit *visit)
{
	struct prospect_visit_internal *internal = &visit->internal;

	visit_keep_scopes(ctx, visit);
	internal->feed = arena_zalloc(view_arena(ctx->view, 0), sizeof(*internal->feed));
	if (!visit->partner_id.ptr)
		internal->feed->partner_id = internal->counted.partner_id;
	if (!visit->project_id.ptr)
		internal->feed->project_id = internal->counted.project_id;
}

static void store_values(const struct customer_context *ctx, struct prospect_visit *visit)
{
	const struct visit_registered *version = ctx->event->data;
	struct str state = state_of(version);
	int64_t validated_ms =
		version->has_validated_at_ms ? version->validated_at_ms : version->arrived_at_ms;

	if (!version->deleted)
		visit_set_attributes(ctx, visit, ctx->event);
	visit->state = state;
	visit->has_deleted = visit->deleted = version->deleted;
	visit->has_arrived_ms = has_come(state);
	visit->arrived_ms = has_come(state) ? version->arrived_at_ms : 0;
	visit->has_validated_ms = str_eq(state, VALID);
	if (!visit->has_validated_ms || visit->validated_ms != validated_ms) {
		visit->internal.has_validation = false;
		visit->internal.validation = 0;
	}
	visit->validated_ms = visit->has_validated_ms ? validated_ms : 0;
	if (visit->has_voided_ms != str_eq(state, VOID))
		visit->voided_ms = str_eq(state, VOID) ? version->as_of_ms : 0;
	visit->has_voided_ms = str_eq(state, VOID);
}

/* ---- counts ------------------------------------------------------------------ */

static void update_registered(const struct customer_context *ctx, struct prospect_visit *visit)
{
	struct prospect_scope scope = visit_scope(ctx, visit, visit->registered_ms);
	const struct prospect_scope *stored = visit->internal.registered_in;

	if (stored && !visit->deleted && scope_equals(stored, &scope))
		return;
	if (stored)
		scope_count(ctx, stored, &(struct lead_figures){ .visits_registered = -1 });
	visit->internal.registered_in = NULL;
	if (visit->deleted)
		return;
	scope_count(ctx, &scope, &(struct lead_figures){ .visits_registered = 1 });
	visit_keep_registered(ctx, visit, &scope);
}

/* An assignment keeps its day, and also its units unless the visit's payee is corrected. */
static void update_assigned(const struct customer_context *ctx, const struct prospect_visit *visit,
                            const struct prospect_visit *before)
{
	static const struct lead_figures assignment = { .visits_assigned = 1 };
	struct prospect_scope *stored = visit->internal.feed->assigned_in, scope;

	if (!stored)
		return;
	scope = visit_scope(ctx, visit, visit->assigned_ms);
	scope.day = stored->day;
	if (scope.payee_id.ptr && str_eq(scope.payee_id, stored->payee_id))
		scope_set_units(&scope, UNITS_OF(stored));
	if (visit->deleted == before->deleted && scope_equals(stored, &scope))
		return;
	if (!before->deleted)
		scope_uncount(ctx, stored, &assignment);
	*stored = scope_keep(ctx, &scope);
	if (!visit->deleted)
		scope_count(ctx, stored, &assignment);
}

static void update_valid(const struct customer_context *ctx, struct prospect_visit *visit,
                         struct prospect_visit before)
{
	bool is_valid = customer_item_is(visit, VALID);
	int32_t counted_day = before.internal.counted.day;

	if (before.internal.has_counted && is_valid && visit_day(ctx, visit) == counted_day) {
		visit_recount(ctx, visit, &before, visit_scope(ctx, visit, visit_time_ms(visit)));
	} else if (before.internal.has_counted) {
		visit_uncount(ctx, &before);
		visit_clear_count(visit);
		visits_count_day(ctx, counted_day);
	}
	if (is_valid)
		visits_count_day(ctx, visit_day(ctx, visit));
	visit_reserve_day(ctx, visit);
}

/* A customer with a full list can have further visits outside the document, so the step stays. */
static void withdraw_from_lead(const struct customer_context *ctx, struct str lead_id)
{
	struct prospect_lead *lead = customer_item_locate(ctx, ITEM_LEAD, lead_id);

	if (!lead || ctx->prospect->visits.count >= LIMIT_CUSTOMER_THINGS)
		return;
	lead->has_visited_ms = false;
	lead->visited_ms = 0;
	FOR_EACH (const struct prospect_visit, other, ctx->prospect->visits)
		if (other->has_validated_ms && str_eq(other->lead_id, lead_id))
			time_first(&lead->has_visited_ms, &lead->visited_ms, visit_time_ms(other));
	funnel_update(ctx, lead);
}

static void update_lead(const struct customer_context *ctx, const struct prospect_visit *visit,
                        const struct prospect_visit *before)
{
	struct prospect_lead *lead = visit_lead(ctx, visit);
	bool is_new_lead = !str_eq(visit->lead_id, before->lead_id);

	if (!visit->deleted &&
	    (before->deleted || is_new_lead || !str_eq(visit->partner_id, before->partner_id)))
		visit_check_claims(ctx, visit);
	if (lead && has_come(visit->state) && !has_come(before->state))
		lead_restart_follow_up(ctx, lead);
	if (before->has_validated_ms && (is_new_lead || !visit->has_validated_ms))
		withdraw_from_lead(ctx, before->lead_id);
	if (visit->has_validated_ms && (is_new_lead || !before->has_validated_ms))
		visit_advance_lead(ctx, visit);
}

/* The counts change as if the visit had been validated at its own time. */
static void update_counts(const struct customer_context *now, struct prospect_visit *visit,
                          const struct prospect_visit *before)
{
	int64_t time_ms = visit->has_validated_ms ? visit->validated_ms : visit->arrived_ms;
	struct dated_context dated;
	const struct customer_context *ctx =
		customer_context_at(now, time_ms ? time_ms : visit->registered_ms, &dated);

	update_registered(ctx, visit);
	update_assigned(ctx, visit, before);
	if (has_come(visit->state))
		visit_count_hosted(ctx, visit);
	else
		visit_uncount_hosted(ctx, visit);
	update_valid(ctx, visit, *before);
	update_lead(ctx, visit, before);
}

/* A source that merely repeats its consultant does not undo a later visit.assigned. */
static void update_consultant(const struct customer_context *ctx, struct prospect_visit *visit)
{
	const struct visit_registered *version = ctx->event->data;
	struct prospect_visit_feed *feed = visit->internal.feed;
	struct dated_context dated;

	if (!version->consultant_id.ptr || customer_item_is(visit, VOID) ||
	    str_eq(version->consultant_id, feed->consultant_id))
		return;
	feed->consultant_id = prospect_keep(ctx, version->consultant_id);
	if (!str_eq(version->consultant_id, visit->consultant_id) &&
	    version->as_of_ms >= visit->internal.reassigned_ms)
		visit_assign(customer_context_at(ctx, version->as_of_ms, &dated), visit,
		             version->consultant_id, true);
}

/* ---- events ------------------------------------------------------------------ */

static struct verdict check_sequence(const struct customer_context *ctx,
                                     const struct prospect_visit *visit, struct version_stamp stamp)
{
	const struct visit_registered *version = ctx->event->data;
	struct verdict verdict = record_version_check(&visit->internal.feed->latest, stamp);
	struct sent_record older = visit_sent_copy(ctx, visit);

	older.as_of_ms = stamp.as_of_ms;
	if (verdict.kind == VERDICT_SKIP && visit->deleted && !version->deleted)
		sent_record_note_older(ctx->out, VISIT_INDEX, older);
	return verdict;
}

static struct verdict on_version(const struct customer_context *ctx, const struct event *event)
{
	const struct visit_registered *version = event->data;
	struct prospect_visit *visit = customer_item_find(ctx, ITEM_VISIT, version->visit_id),
			      before;
	struct version_stamp stamp = version_stamp_of(event, version->as_of_ms);
	struct sent_record listed;

	if (visit && visit->internal.feed)
		TRY_VERDICT(check_sequence(ctx, visit, stamp));
	TRY_VERDICT(check_version(ctx, visit, version));

	if (!visit)
		visit = add_deleted(ctx, version->visit_id);
	listed = visit_sent_copy(ctx, visit);
	if (!visit->internal.feed)
		add_feed(ctx, visit);
	record_version_keep(view_arena(ctx->view, 0), &visit->internal.feed->latest, stamp);
	before = *visit;
	store_values(ctx, visit);
	sent_record_index(ctx->out, VISIT_INDEX, listed, visit_sent_copy(ctx, visit));
	if (record_digest(&prospect_visit_type, &before, 0) !=
	    record_digest(&prospect_visit_type, visit, 0))
		update_counts(ctx, visit, &before);
	update_consultant(ctx, visit);
	if (has_come(visit->state) && !has_come(before.state))
		visit_request_consultant(ctx, visit);
	return APPLY;
}

struct verdict on_visit_registered(struct customer_context *ctx, const struct event *event)
{
	const struct visit_registered *registered = event->data;

	TRY_VERDICT(visit_version_validate(event));
	return registered->has_as_of_ms ? on_version(ctx, event) : visit_register(ctx, event);
}
