/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/leads/funnel.h"

#include "services/leads/core/aggregates.h"
#include "services/leads/core/rules.h"
#include "services/leads/leads/lead_feed.h"
#include "services/shared/fold.h"

#define MAX_COUNTS 128 /* This is the limit in prospect.schema.json. */

/* ---- assignments, returns and deadlines ---- */

static struct prospect_scope scope_of(const struct prospect_lead *lead,
                                      const struct prospect_lead_count *count)
{
	struct prospect_scope scope = lead_scope(lead);

	scope.day = count->day;
	scope.payee_id = count->payee_id;
	scope.team_id = count->team_id;
	scope.city_id = count->city_id;
	scope.region_id = count->region_id;
	scope_set_area(&scope, lead->area);
	return scope;
}

static bool counts_owner(const struct prospect_lead *lead)
{
	return lead->internal.counts_owner || lead->internal.reversible;
}

/* Finds or adds the scope's entry. Returns NULL if the lead keeps no further entries. */
static struct prospect_lead_count *count_of(const struct customer_context *ctx,
                                            struct prospect_lead *lead,
                                            const struct prospect_scope *scope)
{
	struct prospect_lead_count_list *counts = &lead->internal.counts;
	struct prospect_lead_count *count;

	for (uint32_t i = 0; i < counts->count; i++) {
		count = &counts->items[i];
		if (count->day == scope->day && str_eq(count->payee_id, scope->payee_id) &&
		    str_eq(count->team_id, scope->team_id) &&
		    str_eq(count->city_id, scope->city_id) &&
		    str_eq(count->region_id, scope->region_id))
			return count;
	}
	if (!counts_owner(lead) || counts->count == MAX_COUNTS)
		return NULL;
	count = VIEW_PUSH(ctx->view, 0, counts);
	*count = (struct prospect_lead_count){ .day = scope->day,
		                               .payee_id = scope->payee_id,
		                               .team_id = scope->team_id,
		                               .city_id = scope->city_id,
		                               .region_id = scope->region_id };
	view_keep_texts(ctx->view, 0, &prospect_lead_count_type, count);
	return count;
}

void lead_count(const struct customer_context *ctx, struct prospect_lead *lead, struct str payee_id,
                int64_t time_ms, const struct lead_figures *change)
{
	struct prospect_scope named = lead_scope(lead);
	struct prospect_scope scope = scope_at(ctx, &named, payee_id, time_ms);
	struct prospect_lead_count *count = count_of(ctx, lead, &scope);

	scope_set_area(&scope, lead->area); /* The entry omits the area, which can be corrected. */
	if (!lead->has_voided_ms)
		scope_count(ctx, &scope, change);
	if (!count)
		return;
	count->has_assigned = (count->assigned += change->leads_assigned) > 0;
	count->has_returned = (count->returned += change->leads_returned) > 0;
	count->has_met = (count->met += change->sla_met) > 0;
	count->has_missed = (count->missed += change->sla_missed) > 0;
}

struct pinned_count lead_assignment(struct prospect_lead *lead)
{
	struct prospect_lead_internal *internal = &lead->internal;
	int64_t time_ms = internal->has_counted_ms ? internal->counted_ms : lead->assigned_ms;

	return (struct pinned_count){ { lead->payee_id, .at_ms = time_ms },
		                      &internal->has_pin,
		                      &internal->pin,
		                      .lead_id = lead->lead_id };
}

void lead_count_owner(const struct customer_context *ctx, struct prospect_lead *lead)
{
	struct pinned_count count;

	lead_count(ctx, lead, lead->payee_id, lead->assigned_ms,
	           &(struct lead_figures){ .leads_assigned = 1 });
	if (counts_owner(lead))
		return;
	lead->internal.has_counted_ms = false;
	lead->internal.counted_ms = 0;
	count = lead_assignment(lead);
	rules_of(ctx->ref)->keep_pin(ctx, &count);
}

void lead_keep_counted_time(const struct customer_context *ctx, struct prospect_lead *lead)
{
	(void)ctx;
	if (!counts_owner(lead))
		time_first(&lead->internal.has_counted_ms, &lead->internal.counted_ms,
		           lead->assigned_ms);
}

bool lead_uncount_assignment(const struct customer_context *ctx, struct prospect_lead *lead,
                             struct str payee_id, int64_t time_ms)
{
	int32_t day = business_day(ctx->ref, time_ms);

	FOR_EACH (struct prospect_lead_count, count, lead->internal.counts) {
		struct prospect_scope scope = scope_of(lead, count);

		if (!count->assigned || count->day != day || !str_eq(count->payee_id, payee_id))
			continue;
		count->has_assigned = --count->assigned > 0;
		if (!lead->has_voided_ms)
			scope_count(ctx, &scope, &(struct lead_figures){ .leads_assigned = -1 });
		return true;
	}
	return false;
}

/* ---- steps ---- */

void funnel_select(const struct customer_context *ctx, struct prospect_lead *lead)
{
	const struct company_defined *company = reference_company(ctx->ref, lead->created_ms);
	struct funnel funnel;

	if (!company || !company->funnel.count)
		return;
	funnel = funnel_of_company(company);
	lead->internal.has_steps = true;
	lead->internal.steps = funnel_encode(&funnel);
}

struct funnel lead_funnel(const struct prospect_lead *lead)
{
	return funnel_decode(lead->internal.steps);
}

/* Leads and orders from earlier logic versions may have only lead.progressed, which is never
 * reversed. */
static struct prospect_order_counts orders_of(const struct prospect_lead *lead)
{
	if (lead_wins_are_reversible(lead) && lead->internal.orders)
		return *lead->internal.orders;
	return (struct prospect_order_counts){
		.placed = lead->has_subscribed_ms || lead->has_signed_ms || lead->has_paid_ms,
		.reserved = lead->has_subscribed_ms,
		.contracted = lead->has_signed_ms,
		.paid = lead->has_paid_ms,
	};
}

bool lead_has_reached(const struct prospect_lead *lead, enum funnel_step step)
{
	switch (step) {
	case FUNNEL_NONE: break;
	case FUNNEL_CREATED: return true;
	case FUNNEL_QUALIFIED: return lead->has_qualified_ms;
	case FUNNEL_CONTACTED: return lead->has_contacted_ms;
	case FUNNEL_VISITED: return lead->has_visited_ms;
	case FUNNEL_SUBSCRIBED: return orders_of(lead).reserved > 0;
	case FUNNEL_SIGNED: return orders_of(lead).contracted > 0;
	case FUNNEL_PAID: return orders_of(lead).paid > 0;
	case FUNNEL_WON: return lead->internal.won_deals > 0 || orders_of(lead).placed > 0;
	}
	return false;
}

bool lead_step_implies_contact(const struct prospect_lead *lead, enum funnel_step step)
{
	struct funnel funnel = lead_funnel(lead);

	return step == FUNNEL_CONTACTED ||
	       (lead->internal.has_steps && funnel_implies(&funnel, step, FUNNEL_CONTACTED));
}

int64_t lead_contact_ms(const struct prospect_lead *lead)
{
	int64_t contact_ms = lead->contacted_ms;

	if (lead->internal.feed)
		contact_ms = MAX(contact_ms, lead->internal.feed->qualified_ms);
	if (!lead->internal.has_steps)
		return contact_ms;
	if (lead_step_implies_contact(lead, FUNNEL_QUALIFIED))
		contact_ms = MAX(contact_ms, lead->qualified_ms);
	if (lead_step_implies_contact(lead, FUNNEL_VISITED))
		contact_ms = MAX(contact_ms, lead->visited_ms);
	return contact_ms;
}

static bool counts_as_qualified(const struct funnel *funnel, struct funnel_progress progress)
{
	unsigned position = funnel_position(funnel, FUNNEL_QUALIFIED);

	return !progress.unqualified && position && position <= progress.position;
}

/* Changes the steps in which the lead counts, in either direction. */
static void move_progress(const struct customer_context *ctx, const struct prospect_lead *lead,
                          struct funnel_progress from, struct funnel_progress to)
{
	struct prospect_scope scope = lead->internal.has_first_assigned_ms
	                                      ? scope_of(lead, lead->internal.counts.items)
	                                      : lead_scope(lead);
	struct funnel funnel = lead_funnel(lead);
	struct lead_figures change;

	if ((from.position == to.position && from.unqualified == to.unqualified) ||
	    lead->has_voided_ms)
		return;
	change = funnel_move(&funnel, from.position, to.position);
	if (from.unqualified || to.unqualified)
		change.leads_qualified =
			counts_as_qualified(&funnel, to) - counts_as_qualified(&funnel, from);
	scope.day = business_day(ctx->ref, lead->created_ms);
	scope_set_area(&scope, lead->area);
	scope_count(ctx, &scope, &change);
}

static void count_steps(const struct customer_context *ctx, const struct prospect_lead *lead,
                        int64_t from, int64_t to)
{
	bool unqualified = lead->internal.unqualified;

	move_progress(ctx, lead, (struct funnel_progress){ (unsigned)from, unqualified },
	              (struct funnel_progress){ (unsigned)to, unqualified });
}

unsigned lead_furthest_position(const struct prospect_lead *lead, enum funnel_step except)
{
	struct funnel funnel = lead_funnel(lead);
	unsigned position = funnel.count;

	while (position > 1 && (funnel.steps[position - 1] == except ||
	                        !lead_has_reached(lead, funnel.steps[position - 1])))
		position--;
	return position;
}

/* The payment of a reservation is a deposit, which must not imply a contract. */
struct funnel_progress lead_funnel_progress(const struct prospect_lead *lead)
{
	struct funnel funnel = lead_funnel(lead);
	bool is_deposit = lead_has_reached(lead, FUNNEL_SUBSCRIBED) &&
	                  !lead_has_reached(lead, FUNNEL_SIGNED) &&
	                  funnel_implies(&funnel, FUNNEL_PAID, FUNNEL_SIGNED);
	unsigned position = lead_furthest_position(lead, is_deposit ? FUNNEL_PAID : FUNNEL_NONE);

	return (struct funnel_progress){ position,
		                         !lead->internal.has_steps && !lead->has_qualified_ms &&
		                                 funnel.steps[position - 1] == FUNNEL_CONTACTED };
}

void funnel_update(const struct customer_context *ctx, struct prospect_lead *lead)
{
	struct funnel_progress progress = rules_of(ctx->ref)->funnel_progress(lead);
	struct prospect_lead_internal *internal = &lead->internal;

	move_progress(ctx, lead,
	              (struct funnel_progress){ (unsigned)internal->funnel, internal->unqualified },
	              progress);
	internal->has_unqualified = internal->unqualified = progress.unqualified;
	internal->funnel = progress.position;
}

void funnel_move_to_owner(const struct customer_context *ctx, struct prospect_lead *lead,
                          struct str payee_id, int64_t time_ms)
{
	struct prospect_lead_internal *internal = &lead->internal;
	struct prospect_scope scope = lead_scope(lead);
	struct prospect_lead_count *count, first;

	scope = scope_at(ctx, &scope, payee_id, time_ms);
	count = count_of(ctx, lead, &scope);
	if (!count)
		return;
	count_steps(ctx, lead, lead->internal.funnel, 0);
	first = *count;
	*count = internal->counts.items[0];
	internal->counts.items[0] = first;
	time_first(&internal->has_first_assigned_ms, &internal->first_assigned_ms, time_ms);
	count_steps(ctx, lead, 0, lead->internal.funnel);
}

void funnel_credit_owner(const struct customer_context *ctx, struct prospect_lead *lead,
                         struct str payee_id, int64_t time_ms)
{
	const struct prospect_lead_internal *internal = &lead->internal;

	if (!internal->has_first_assigned_ms || (internal->first_assigned_ms > time_ms &&
	                                         internal->first_assigned_ms != lead->created_ms))
		funnel_move_to_owner(ctx, lead, payee_id, time_ms);
}

static void count_assignment(const struct customer_context *ctx, struct prospect_lead *lead,
                             int64_t sign)
{
	struct pinned_count count = lead_assignment(lead);
	struct prospect_scope named = lead_scope(lead);
	struct prospect_scope scope = scope_at(ctx, &named, lead->payee_id, count.placement.at_ms);

	scope_set_units(&scope, pinned_count_units(ctx->ref, &count));
	scope_count(ctx, &scope, &(struct lead_figures){ .leads_assigned = sign });
}

static void count_all(const struct customer_context *ctx, struct prospect_lead *lead, int64_t sign)
{
	int64_t steps = lead->internal.funnel;

	if (lead->has_voided_ms)
		return;
	count_steps(ctx, lead, sign < 0 ? steps : 0, sign < 0 ? 0 : steps);
	FOR_EACH (const struct prospect_lead_count, count, lead->internal.counts) {
		struct prospect_scope scope = scope_of(lead, count);

		scope_count(ctx, &scope,
		            &(struct lead_figures){ .leads_assigned = sign * count->assigned,
		                                    .leads_returned = sign * count->returned,
		                                    .sla_met = sign * count->met,
		                                    .sla_missed = sign * count->missed });
	}
	/* A lead from an earlier logic version shows only its current assignment. */
	if (!counts_owner(lead) && lead->payee_id.ptr)
		count_assignment(ctx, lead, sign);
}

void funnel_remove(const struct customer_context *ctx, struct prospect_lead *lead)
{
	count_all(ctx, lead, -1);
}

void funnel_restore(const struct customer_context *ctx, struct prospect_lead *lead)
{
	count_all(ctx, lead, 1);
}

void funnel_void(const struct customer_context *ctx, struct prospect_lead *lead, int64_t time_ms)
{
	funnel_remove(ctx, lead);
	time_first(&lead->has_voided_ms, &lead->voided_ms, time_ms);
	lead_feed_update_index(ctx, lead);
}

void funnel_unvoid(const struct customer_context *ctx, struct prospect_lead *lead)
{
	lead->has_voided_ms = false;
	lead->voided_ms = 0;
	funnel_restore(ctx, lead);
	lead_feed_update_index(ctx, lead);
}
