/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Books the costs of a campaign, channel, partner, project or organizational unit.
 *
 * Source of the rules: docs/reference/rules/campaigns.md, "Costs".
 */
#include "common/base/timestamp.h"
#include "services/campaigns/campaign_index.h"
#include "services/campaigns/campaigns.h"
#include "services/campaigns/rules.h"
#include "services/shared/conversion.h"
#include "services/shared/fold.h"
#include "services/shared/features.h"
#include "services/shared/record_version.h"
#include "services/shared/verdict.h"

struct verdict check_cost_fields(const struct cost_booked *booked)
{
	if (booked->deleted)
		return booked->has_as_of_ms ? APPLY : REJECT(REASON_MISSING_FIELD, "/data/as_of");
	if (!booked->has_amount_minor)
		return REJECT(REASON_MISSING_FIELD, "/data/amount");
	return booked->currency.ptr ? APPLY : REJECT(REASON_MISSING_FIELD, "/data/currency");
}

struct verdict check_cost(const struct event *event, int64_t earliest_ms)
{
	const struct cost_booked *booked = event->data;

	TRY_VERDICT(check_cost_fields(booked));
	TRY_VERDICT(event_check_dated(event, booked->cost_id, "/data/cost_id", earliest_ms));
	if (booked->has_as_of_ms)
		TRY_VERDICT(event_check_stated_time(event, booked->as_of_ms, "/data/as_of",
		                                    earliest_ms));
	if (!booked->has_as_of_ms && booked->amount_minor == 0 && booked->impressions == 0 &&
	    booked->clicks == 0 && booked->signups == 0 && booked->coupons_issued == 0)
		return REJECT(REASON_BAD_MONEY, "/data/amount");
	if (booked->has_day && (booked->day < earliest_ms / MS_PER_DAY || booked->day >= END_DAY))
		return REJECT(REASON_BAD_FIELD, "/data/day");
	return APPLY;
}

void reads_cost(const struct event *event, struct reads *reads)
{
	const struct cost_booked *booked = event->data;

	if (str_eq(event->key, booked->cost_id))
		reads_add(reads, &cost_entity, event->key);
}

struct cost cost_of_event(const struct event *event, const struct reference *ref)
{
	const struct cost_booked *booked = event->data;

	/* A deleted cost is stored with an amount of 0, so that older versions cannot restore it. */
	if (booked->deleted)
		return (struct cost){ .cost_id = booked->cost_id,
			              .currency = company_currency_at(ref, event->time_ms),
			              .day = business_day(ref, event->time_ms) };
	return (struct cost){
		.cost_id = booked->cost_id,
		.amount_minor = booked->amount_minor,
		.currency = booked->currency,
		.day = booked->has_day ? booked->day : business_day(ref, event->time_ms),
		.kind = booked->kind,
		.campaign_id = booked->campaign_id,
		.channel_id = booked->channel_id,
		.partner_id = booked->partner_id,
		.project_id = booked->project_id,
		.unit_id = booked->unit_id,
		.has_impressions = booked->has_impressions,
		.impressions = booked->impressions,
		.has_clicks = booked->has_clicks,
		.clicks = booked->clicks,
		.has_signups = booked->has_signups,
		.signups = booked->signups,
		.has_coupons_issued = booked->has_coupons_issued,
		.coupons_issued = booked->coupons_issued,
		.coupon_id = booked->coupon_id,
	};
}

/* The cost counts for the unit and for its parents on the day of the cost. */
struct placement cost_placement(const struct cost *cost, const struct reference *ref)
{
	return (struct placement){ .unit_id = cost->unit_id,
		                   .at_ms = zone_day_start(reference_zone(ref, INT64_MAX),
		                                           cost->day) };
}

static struct units units_of(const struct cost *cost, const struct reference *ref)
{
	if (!cost->unit_id.ptr)
		return (struct units){ 0 };
	return placement_units(ref, cost_placement(cost, ref));
}

/* A version stores its units, and another cost only the reference data that supplied them. */
static bool cost_needs_pin(const struct cost *cost)
{
	return cost->unit_id.ptr && !cost->internal;
}

static struct units counted_units(const struct cost *cost, const struct reference *ref)
{
	const struct cost_internal *kept = cost->internal;
	struct reference then;

	if (kept)
		return (struct units){ kept->team_id, kept->city_id, kept->region_id };
	then = counting_reference(ref, cost->has_pin, cost->pin);
	return units_of(cost, &then);
}

bool cost_is_misplaced(const struct cost *cost, const struct reference *ref)
{
	return !units_equal(counted_units(cost, ref), units_of(cost, ref));
}

/* A cost stores its day but not its time. If the rate changed during that day, an amount at the
 * later rate is therefore kept. */
int64_t cost_converted_minor(const struct cost *cost, const struct reference *ref)
{
	const struct zone *zone = reference_zone(ref, INT64_MAX);
	struct conversion start = { cost->currency, zone_day_start(zone, cost->day) };
	struct conversion end = { cost->currency, zone_day_start(zone, cost->day + 1) - 1 };

	if (!cost->has_original ||
	    conversion_repeat(ref, end, cost->original, cost->amount_minor) == cost->amount_minor)
		return cost->amount_minor;
	return conversion_repeat(ref, start, cost->original, cost->amount_minor);
}

/* A cost can be booked ahead, before a pair is added or removed. It is therefore reversed in the
 * pairs that counted it. The past days of a removed pair are left unchanged, because that pair
 * will never include them again. */
static struct kind_pairs pairs_to_reverse(const struct cost *cost, int32_t today,
                                          const struct reference *ref)
{
	struct reference then = { .store = ref->store, .pin = cost->pin };
	const struct kind_pairs *counted = cost->has_pin ? reference_breakdowns(&then) : NULL;
	struct kind_pairs pairs = { .count = 0 };

	for (unsigned i = 0; counted && i < counted->count; i++) {
		const struct kind_pair *pair = &counted->items[i];
		const struct kind_pair *listed =
			kind_pair_find(reference_breakdowns(ref), dimension_name(pair->first),
		                       dimension_name(pair->second));

		if (cost->day > today || (listed && listed->from_day <= cost->day))
			pairs.items[pairs.count++] = *pair;
	}
	return pairs;
}

/* A sign of -1 reverses the cost. `pairs` can be NULL. */
static void add_to_aggregates(const struct cost *cost, int64_t sign, const struct kind_pairs *pairs,
                              const struct reference *ref, struct effects *out)
{
	const struct measure_sink sink = figures_sink(out);
	const struct change change = { .day = cost->day, .money = MONEY_SPEND };
	const struct units counted = counted_units(cost, ref);
	const struct payee_scopes units = { .team_id = counted.team_id,
		                            .city_id = counted.city_id,
		                            .region_id = counted.region_id };
	const int64_t amount_minor = sign * cost->amount_minor;
	const struct whole_scopes scopes = { .channel_id = cost->channel_id,
		                             .partner_id = cost->partner_id,
		                             .project_id = cost->project_id,
		                             .campaign_id = cost->campaign_id,
		                             .coupon_id = cost->coupon_id };
	bool is_advertising = cost->has_impressions || cost->has_clicks;
	bool is_funded = logic_has(ref, CAMPAIGNS_PROMOTIONS) && cost->partner_id.ptr &&
	                 str_eq(cost->kind, STR("support_fund"));
	const struct lead_figures counts = {
		.impressions = sign * cost->impressions,
		.clicks = sign * cost->clicks,
		.ad_spend_minor = is_advertising ? amount_minor : 0,
		.signups = sign * cost->signups,
		.coupons_issued = sign * cost->coupons_issued,
		.fund_spent_minor = is_funded ? amount_minor : 0,
	};

	measure_whole(&change, &scopes, amount_minor, &sink);
	measure_shares(&change, &units, &amount_minor, 1, &sink);
	if (is_advertising || is_funded || cost->signups || cost->coupons_issued)
		measure_leads(cost->day, &counts, &scopes, &units, &sink);
	if (pairs && pairs->count) {
		const struct pair_scopes all = { &scopes, &units, &amount_minor, 1 };

		measure_pairs(pairs, &change, &all, amount_minor, &sink);
		measure_lead_pairs(pairs, cost->day, &counts, &all, &sink);
	}
}

static bool is_unchanged(const struct cost *known, const struct cost *cost)
{
	const struct cost stated = cost_as_stated(*known);

	return record_digest(&cost_type, &stated, 0) == record_digest(&cost_type, cost, 0);
}

/* Earlier logic versions ignored some fields, so a stored cost without them may have had them
 * in its event. */
static struct verdict check_repeated(const struct cost *known, struct cost cost)
{
	/* The version of an import has the earliest time, and supersedes no other booking. */
	if (known->internal && known->internal->version.as_of_ms > EARLIEST_EVENT_MS)
		return SKIP("the cost has a version");
	if (is_unchanged(known, &cost))
		return SKIP("booked before");
	cost.has_signups = cost.has_coupons_issued = false;
	cost.coupon_id = str_of(NULL, 0);
	if (is_unchanged(known, &cost))
		return SKIP("booked before without sign-ups or coupons");
	cost.has_impressions = cost.has_clicks = false;
	if (is_unchanged(known, &cost))
		return SKIP("booked before without impressions or clicks");
	return REJECT(REASON_ALREADY_EXISTS, "/data/cost_id");
}

/* A cost that is booked for another day uses the rate at the start of that day. */
static struct verdict convert(struct cost *cost, const struct event *event,
                              const struct reference *ref)
{
	struct conversion conversion = { company_currency_at(ref, event->time_ms), event->time_ms };
	struct stated_amount stated = { cost->amount_minor, cost->currency };
	struct converted_amount converted;
	struct verdict verdict;

	if (cost->day != business_day(ref, event->time_ms))
		conversion.rate_at_ms = zone_day_start(reference_zone(ref, INT64_MAX), cost->day);
	verdict = rules_of(ref)->convert(ref, conversion, stated, &converted);
	cost->amount_minor = converted.amount_minor;
	cost->currency = conversion.currency;
	cost->has_original = converted.is_foreign;
	cost->original = converted.original;
	return verdict;
}

/* Counts the cost in place of the stored one. It remembers its units, so that it can be reversed
 * exactly even if the units have been reorganized. */
static void recount(struct cost cost, const struct event *event, struct view *view,
                    const struct reference *ref, struct effects *out)
{
	struct cost *known = view_at(view, 0);
	const struct kind_pairs *pairs = reference_breakdowns(ref);
	struct cost_internal internal;

	if (known->cost_id.ptr) {
		struct kind_pairs counted =
			pairs_to_reverse(known, business_day(ref, event->broker_ms), ref);

		add_to_aggregates(known, -1, &counted, ref, out);
	}
	cost.has_pin =
		pairs || (cost_needs_pin(&cost) && rules_of(ref)->keeps_pin(&cost, ref, out));
	cost.pin = cost.has_pin ? ref->pin : 0;
	if (cost.internal) {
		struct units units = units_of(&cost, ref);

		internal = (struct cost_internal){ cost.internal->version, units.team_id,
			                           units.city_id, units.region_id };
		cost.internal = &internal;
	}
	record_copy(&cost_type, &cost, known, view_arena(view, 0));
	add_to_aggregates(known, 1, pairs, ref, out);
	campaign_index_update_cost(known, out);
}

static struct verdict replace(struct cost cost, const struct event *event, struct view *view,
                              const struct reference *ref, struct effects *out)
{
	const struct cost_booked *booked = event->data;
	const struct cost *known = view_at(view, 0);
	struct cost_internal first = { 0 };

	TRY_VERDICT(convert(&cost, event, ref));
	if (booked->has_as_of_ms) {
		cost.internal = known->internal ? known->internal : &first;
		if (!known->internal && known->cost_id.ptr && booked->as_of_ms > EARLIEST_EVENT_MS)
			effects_set_score(out, STR("restated:costs"), cost.cost_id, 1);
	}
	recount(cost, event, view, ref, out);
	return APPLY;
}

/* A score of 0 removes the cost from the set. */
static void index_conflict(const struct cost *cost, struct effects *out)
{
	effects_set_score(out, STR("conflicting:costs"), cost->cost_id,
	                  cost->internal->version.conflict);
}

static struct verdict book_version(struct cost cost, const struct event *event, struct view *view,
                                   const struct reference *ref, struct effects *out)
{
	const struct cost_booked *booked = event->data;
	struct version_stamp stamp = rules_of(ref)->stamp_version(event, booked->as_of_ms);
	struct cost *known = view_at(view, 0);
	struct record_version *latest = known->internal ? &known->internal->version : NULL;
	bool had_conflict = latest && latest->has_conflict;

	if (latest && record_version_note_conflict(latest, stamp)) {
		index_conflict(known, out);
		effects_keep_changes(out);
	}
	TRY_VERDICT(record_version_check(latest, stamp));
	if (!known->internal || !is_unchanged(known, &cost))
		TRY_VERDICT(replace(cost, event, view, ref, out));
	record_version_keep(view_arena(view, 0), &known->internal->version, stamp);
	if (had_conflict)
		index_conflict(known, out);
	return APPLY;
}

struct verdict on_booked(const struct event *event, struct view *view, const struct reference *ref,
                         struct effects *out)
{
	const struct cost_booked *booked = event->data;
	struct cost cost = rules_of(ref)->cost_of(event, ref), *known;

	TRY_VERDICT(check_cost(event, rules_of(ref)->earliest_ms));
	if (!cost.currency.ptr) /* A deletion has no currency until the company is published. */
		return REJECT(REASON_CURRENCY_UNSUPPORTED, "/data/currency");
	known = view_at(view, 0);
	if (booked->has_as_of_ms)
		return book_version(cost, event, view, ref, out);
	return known->cost_id.ptr ? check_repeated(known, cost)
	                          : replace(cost, event, view, ref, out);
}

void reads_recalculated_cost(const struct event *event, struct reads *reads)
{
	const struct tallyworks_cost_recalculated *request = event->data;

	reads_add(reads, &cost_entity, request->cost_id);
}

static struct verdict restore_pin(struct cost *cost, int64_t pin)
{
	if (!cost_needs_pin(cost) || cost->has_pin)
		return SKIP("the units are known");
	cost->has_pin = true;
	cost->pin = pin;
	return APPLY;
}

struct verdict on_cost_recalculated(const struct event *event, struct view *view,
                                    const struct reference *ref, struct effects *out)
{
	const struct tallyworks_cost_recalculated *request = event->data;
	struct cost *cost = view_at(view, 0), wanted = *cost;

	if (request->restores_pin)
		return restore_pin(cost, request->pin);
	if (request->pin != ref->pin)
		return SKIP("other reference data applies");
	wanted.amount_minor = cost_converted_minor(cost, ref);
	if (!cost_is_misplaced(cost, ref) && wanted.amount_minor == cost->amount_minor)
		return SKIP("the units and the amount are unchanged");
	recount(wanted, event, view, ref, out);
	return APPLY;
}
