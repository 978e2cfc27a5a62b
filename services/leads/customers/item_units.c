/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/customers/item_units.h"

#include "services/leads/core/customer_item.h"
#include "services/leads/customers/complaint.h"
#include "services/leads/customers/prospect.h"
#include "services/leads/customers/survey.h"
#include "services/leads/deals/opportunity.h"
#include "services/leads/leads/enquiry.h"
#include "services/leads/leads/funnel.h"
#include "services/leads/leads/lead_units.h"
#include "services/leads/leads/visit_units.h"

void item_check_units(struct unit_check *check, const struct stored_item *item)
{
	if (item->lead)
		lead_check_units(check, item->lead);
	if (item->visit)
		visit_check_units(check, item->visit);
	if (item->opportunity)
		opportunity_check_units(check, item->opportunity);
	if (item->complaint)
		complaint_check_units(check, item->complaint);
}

static struct item_ids ids_of(const struct tallyworks_item_recalculated *request)
{
	return customer_item_ids(&tallyworks_item_recalculated_type, request);
}

void item_reads_recalculated(const struct event *event, struct reads *reads)
{
	const struct tallyworks_item_recalculated *request = event->data;

	if (request->enquiry_id.ptr) {
		customer_read_part(&enquiry_entity, request->customer_key, request->enquiry_id,
		                   reads);
		return;
	}
	if (request->survey_digest.ptr) {
		customer_read_part(&survey_entity, request->customer_key, request->survey_digest,
		                   reads);
		return;
	}
	reads_add(reads, &prospect_entity, request->customer_key);
	customer_items_read(request->customer_key, ids_of(request), reads);
	reads_later(reads);
}

static void move_items(struct unit_check *check, struct item_ids ids)
{
	const struct customer_context *ctx = check->ctx;
	struct stored_item item;
	struct item_ids loaded;

	if (!customer_items_load(ctx, ids, &loaded))
		return;
	item = (struct stored_item){
		.lead = customer_item_find(ctx, ITEM_LEAD, ids.of[ITEM_LEAD]),
		.visit = customer_item_find(ctx, ITEM_VISIT, ids.of[ITEM_VISIT]),
		.opportunity = customer_item_find(ctx, ITEM_OPPORTUNITY, ids.of[ITEM_OPPORTUNITY]),
		.complaint = customer_item_find(ctx, ITEM_COMPLAINT, ids.of[ITEM_COMPLAINT]),
	};
	item_check_units(check, &item);
	customer_items_store(ctx, loaded);
}

/* A voided lead is skipped, because its assignment was subtracted on the day of the renewal. */
static struct verdict restore_renewed(struct prospect_lead *lead,
                                      const struct tallyworks_item_recalculated *request)
{
	struct prospect_lead_internal *internal = &lead->internal;

	if (lead->has_voided_ms || !str_eq(lead->payee_id, request->payee_id) ||
	    lead_assignment(lead).placement.at_ms != request->renewed_at_ms)
		return SKIP("the assignment has changed");
	internal->has_counted_ms = internal->has_pin = true;
	internal->counted_ms = request->counted_at_ms;
	internal->pin = request->pin;
	return APPLY;
}

/* The count's time differs if it has been replaced since. */
static struct verdict restore_pin(const struct customer_context *ctx,
                                  const struct tallyworks_item_recalculated *request)
{
	struct prospect_lead *lead = customer_item_locate(ctx, ITEM_LEAD, request->lead_id);
	struct prospect_visit *visit = customer_item_locate(ctx, ITEM_VISIT, request->visit_id);
	struct prospect_complaint *complaint =
		customer_item_locate(ctx, ITEM_COMPLAINT, request->complaint_id);
	struct pinned_count count;

	if (lead && request->has_renewed_at_ms)
		return restore_renewed(lead, request);
	if (lead)
		count = lead_assignment(lead);
	else if (visit)
		count = visit_registration(visit);
	else if (complaint)
		count = complaint_count(complaint, request->is_resolution);
	else
		return SKIP("no such item");
	if (*count.has_pin || count.placement.at_ms != request->counted_at_ms)
		return SKIP("the units are known");
	*count.has_pin = true;
	*count.pin = request->pin;
	return APPLY;
}

struct verdict item_on_recalculated(const struct event *event, struct view *view,
                                    const struct reference *ref, struct effects *out)
{
	const struct tallyworks_item_recalculated *request = event->data;
	struct customer_context ctx = { .customer_key = request->customer_key,
		                        .view = view,
		                        .ref = ref,
		                        .out = out,
		                        .event = event };
	struct unit_check check = { .ref = ref, .ctx = &ctx };

	if (request->has_counted_at_ms)
		return restore_pin(&ctx, request);
	if (request->pin != ref->pin)
		return SKIP("other reference data applies");
	if (request->enquiry_id.ptr) {
		enquiry_check_units(&check, view_at(view, 0));
	} else if (request->survey_digest.ptr) {
		survey_check_units(&check, view_at(view, 0));
	} else {
		ctx.prospect = view_at(view, 0);
		move_items(&check, ids_of(request));
	}
	return check.has_moved ? APPLY : SKIP("the units are unchanged");
}
