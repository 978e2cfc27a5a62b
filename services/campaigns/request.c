/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first check of a contact request, which concerns the campaign.
 *
 * A request that passes is forwarded to tally-leads with the campaign's terms. Any other request is
 * suppressed here.
 *
 * Source of the rules: docs/reference/rules/campaigns.md, "The first check: the campaign".
 */
#include "common/base/hash.h"
#include "common/base/limits.h"
#include "common/base/timestamp.h"
#include "services/campaigns/campaigns.h"
#include "services/campaigns/rules.h"
#include "services/shared/verdict.h"

#define EXPIRES_MS MS_PER_DAY /* the default lifetime of a request */
#define EXPIRES_MAX_MS (7 * MS_PER_DAY)

struct request_context {
	const struct event *event;
	const struct contact_requested *requested;
	const struct campaign *campaign;
	struct capacity *capacity; /* of the day */
	struct view *view;
	const struct reference *ref;
	struct effects *out;
};

/* ---- the event --------------------------------------------------------------- */

/* A request uses the capacity of its own day or of its arrival day, whichever is later. */
static int32_t day_of(const struct event *event, const struct reference *ref)
{
	int32_t own = business_day(ref, event->time_ms),
		arrival = business_day(ref, event->broker_ms);

	return MAX(own, arrival);
}

struct verdict check_request(const struct event *event, int64_t earliest_ms)
{
	const struct contact_requested *requested = event->data;

	TRY_VERDICT(
		event_check_dated(event, requested->campaign_id, "/data/campaign_id", earliest_ms));
	if (requested->has_expires_ms && requested->expires_ms > event->time_ms + EXPIRES_MAX_MS)
		return REJECT(REASON_BAD_FIELD, "/data/expires");
	return APPLY;
}

static struct dedup_id id_of(const struct event *event)
{
	return dedup_id_of(&campaigns_seen_entity, event, STR("request"));
}

static struct dedup_id id_of_contact(const struct event *event)
{
	const struct contact_requested *requested = event->data;

	return (struct dedup_id){ &campaigns_seen_entity, event->key, STR("suppressed"),
		                  hash64(requested->contact_id), 0 };
}

void reads_request(const struct event *event, struct reads *reads)
{
	const struct reference *ref = reads_reference(reads);
	struct period_name day;

	if (check_request(event, rules_of(ref)->earliest_ms).kind != VERDICT_APPLY)
		return;
	day = period_of(PERIOD_DAY, day_of(event, ref));
	reads_add(reads, &requests_entity, event->key);
	reads_add(reads, &campaign_entity, event->key);
	reads_add(reads, &capacity_entity,
	          reads_join(reads, (struct str[]){ event->key, STR(":"), period_str(&day) }, 3));
	dedup_read(id_of(event), reads);
	dedup_read(id_of_contact(event), reads);
}

/* ---- the check --------------------------------------------------------------- */

/* Returns the first reason to suppress the request. The reason is absent if the request passes. */
static struct contact_suppressed evaluate(const struct request_context *ctx)
{
	const struct campaign *campaign = ctx->campaign;
	int64_t time_ms = ctx->event->time_ms;
	bool is_ahead = campaign->status.ptr && time_ms < campaign->starts_ms;
	int32_t day;

	if (!campaign->status.ptr || !str_eq(campaign->status, STR("running")) || is_ahead ||
	    time_ms >= campaign->ends_ms)
		return (struct contact_suppressed){ .reason = STR("campaign_closed"),
			                            .has_next_eligible_at_ms = is_ahead,
			                            .next_eligible_at_ms =
			                                    is_ahead ? campaign->starts_ms : 0 };
	if (!str_list_has(&campaign->channels, ctx->requested->channel_id) ||
	    (ctx->requested->offer_id.ptr &&
	     !str_list_has(&campaign->offers, ctx->requested->offer_id)))
		return (struct contact_suppressed){ .reason = STR("not_in_campaign") };
	if (!campaign->has_capacity || ctx->capacity->taken < campaign->capacity)
		return (struct contact_suppressed){ 0 };
	day = day_of(ctx->event, ctx->ref) + 1;
	return (struct contact_suppressed){
		.reason = STR("capacity"),
		.has_count = true,
		.count = ctx->capacity->taken,
		.has_limit = true,
		.limit = campaign->capacity,
		.has_next_eligible_at_ms = true,
		.next_eligible_at_ms =
			zone_day_start(reference_zone(ctx->ref, ctx->event->broker_ms), day),
	};
}

/* ---- outputs ---------------------------------------------------------------- */

/* A new request for the same contact is answered again, but its suppression counts only once. */
static bool is_first_suppression(const struct request_context *ctx)
{
	struct campaign_requests *known = view_at(ctx->view, 0);
	struct dedup_id contact = id_of_contact(ctx->event);

	if (dedup_check(contact, &known->suppressed, ctx->view, ctx->out).kind != VERDICT_APPLY)
		return false;
	dedup_add(contact, &known->suppressed, LIMIT_CAMPAIGN_REQUESTS, ctx->view, ctx->out);
	return true;
}

static void suppress(const struct request_context *ctx, struct contact_suppressed why)
{
	struct measure_sink sink = figures_sink(ctx->out);

	why.customer_key = ctx->requested->customer_key;
	why.contact_id = ctx->requested->contact_id;
	why.campaign_id = ctx->requested->campaign_id;
	why.channel_id = ctx->requested->channel_id;
	why.offer_id = ctx->requested->offer_id;
	contact_emit(ctx->out, &suppressed_output, ctx->event, why.customer_key, why.contact_id,
	             &why);
	if (!is_first_suppression(ctx))
		return;
	measure_contacts(business_day(ctx->ref, ctx->event->time_ms),
	                 &(struct contact_figures){ .suppressed = 1 }, why.campaign_id,
	                 why.channel_id, &sink);
}

/* The campaign's terms replace any terms in the request. */
static void forward(const struct request_context *ctx)
{
	const struct campaign *campaign = ctx->campaign;
	struct contact_requested request = *ctx->requested;

	if (!request.has_expires_ms)
		request.expires_ms = ctx->event->time_ms + EXPIRES_MS;
	request.has_expires_ms = true;
	request.category = campaign->category;
	request.has_grey = request.has_repeat = request.has_control_ppm = request.has_ends_ms =
		true;
	request.grey = campaign->grey;
	request.repeat = campaign->repeat;
	request.control_ppm = campaign->control_ppm;
	request.has_attribution_days = campaign->measured;
	request.attribution_days = campaign->measured ? campaign->attribution_days : 0;
	request.ends_ms = campaign->ends_ms;
	ctx->capacity->taken++;
	contact_emit(ctx->out, &campaigns_requests, ctx->event, request.customer_key,
	             request.contact_id, &request);
}

/* Each request is answered once, even if the campaign does not exist yet. */
struct verdict on_requested(const struct event *event, struct view *view,
                            const struct reference *ref, struct effects *out)
{
	struct request_context ctx = {
		.event = event, .requested = event->data, .view = view, .ref = ref, .out = out
	};
	struct contact_suppressed why;
	struct campaign_requests *known;

	TRY_VERDICT(check_request(event, rules_of(ref)->earliest_ms));
	known = view_at(view, 0);
	ctx.campaign = view_at(view, 1);
	ctx.capacity = view_at(view, 2);
	TRY_VERDICT(dedup_check(id_of(event), &known->ids, view, out));
	dedup_add(id_of(event), &known->ids, LIMIT_CAMPAIGN_REQUESTS, view, out);
	why = evaluate(&ctx);
	if (why.reason.ptr)
		suppress(&ctx, why);
	else
		forward(&ctx);
	return APPLY;
}
