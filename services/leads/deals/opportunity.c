/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/deals/opportunity.h"

#include "common/base/array.h"
#include "services/leads/core/aggregates.h"
#include "services/leads/core/customer_item.h"
#include "services/leads/core/rules.h"
#include "services/leads/deals/pipeline.h"
#include "services/leads/leads/lead_win.h"
#include "services/leads/leads/open_leads.h"
#include "services/shared/conversion.h"
#include "services/shared/countdown.h"
#include "services/shared/features.h"
#include "services/shared/fold.h"
#include "services/shared/verdict.h"

/* ---- aggregates -------------------------------------------------------------- */

/* An opening, win or loss: what it adds to the aggregates, and where that was counted. */
struct milestone {
	struct lead_figures counts;
	int64_t time_ms;
	bool *has_scope;
	struct prospect_scope *scope;
};

static struct milestone opening(struct prospect_opportunity *o)
{
	return (struct milestone){ { .opportunities = 1 },
		                   o->opened_ms,
		                   &o->internal.has_opened_in,
		                   &o->internal.opened_in };
}

/* The opportunity must be won or lost. */
static struct milestone outcome(struct prospect_opportunity *o)
{
	if (customer_item_is(o, STR("won")))
		return (struct milestone){ { .won = 1, .won_amount_minor = o->won_amount_minor },
			                   o->won_ms,
			                   &o->internal.has_counted,
			                   &o->internal.counted };
	return (struct milestone){
		{ .lost = 1 }, o->lost_ms, &o->internal.has_lost_in, &o->internal.lost_in
	};
}

static void count(const struct customer_context *ctx,
                  const struct prospect_opportunity *opportunity, struct milestone m)
{
	struct prospect_scope scope = opportunity_scope(ctx, opportunity, m.time_ms);

	scope_count(ctx, &scope, &m.counts);
	*m.has_scope = m.counts.won || logic_has(ctx->ref, LEADS_AMENDMENTS);
	if (*m.has_scope)
		*m.scope = scope_keep(ctx, &scope);
}

/* Old logic versions saved only the scope of a win, so other scopes are derived again. */
static void reverse(const struct customer_context *ctx,
                    const struct prospect_opportunity *opportunity, struct milestone m)
{
	struct prospect_scope scope =
		*m.has_scope ? *m.scope : opportunity_scope(ctx, opportunity, m.time_ms);

	scope_count(ctx, &scope,
	            &(struct lead_figures){ .opportunities = -m.counts.opportunities,
	                                    .won = -m.counts.won,
	                                    .won_amount_minor = -m.counts.won_amount_minor,
	                                    .lost = -m.counts.lost });
	*m.has_scope = false;
	*m.scope = (struct prospect_scope){ 0 };
}

/* ---- validation without state ------------------------------------------------ */

static struct verdict validate_close_date(bool given, int32_t day)
{
	return given && !countdown_accepts_day(day)
	               ? REJECT(REASON_BAD_FIELD, "/data/expected_close")
	               : APPLY;
}

static struct verdict validate_required(const struct opportunity_opened *opened)
{
	if (str_eq(opened->outcome, STR("deleted")))
		return APPLY;
	if (!opened->payee_id.ptr)
		return REJECT(REASON_MISSING_FIELD, "/data/payee_id");
	if (!opened->has_amount_minor)
		return REJECT(REASON_MISSING_FIELD, "/data/amount");
	return opened->currency.ptr ? APPLY : REJECT(REASON_MISSING_FIELD, "/data/currency");
}

static struct verdict validate_opening(const struct event *event)
{
	const struct opportunity_opened *opened = event->data;

	TRY_VERDICT(validate_required(opened));
	if (!opened->has_as_of_ms && opened->outcome.ptr)
		return REJECT(REASON_MISSING_FIELD, "/data/as_of");
	TRY_VERDICT(
		validate_close_date(opened->has_expected_close_day, opened->expected_close_day));
	if (!opened->has_as_of_ms)
		return APPLY;
	TRY_VERDICT(
		event_check_stated_time(event, opened->as_of_ms, "/data/as_of", EARLIEST_EVENT_MS));
	if (!str_eq(opened->outcome, STR("won")) && !str_eq(opened->outcome, STR("lost")))
		return APPLY;
	if (!opened->has_closed_at_ms)
		return REJECT(REASON_MISSING_FIELD, "/data/closed_at");
	return event_check_stated_time(event, opened->closed_at_ms, "/data/closed_at",
	                               EARLIEST_EVENT_MS);
}

static struct verdict validate_amendment(const struct opportunity_amended *amended)
{
	const struct {
		const char *name;
		bool given;
	} removable[] = { { "segment_id", amended->segment_id.ptr != NULL },
		          { "lead_id", amended->lead_id.ptr != NULL },
		          { "campaign_id", amended->campaign_id.ptr != NULL },
		          { "stage", amended->stage.ptr != NULL },
		          { "probability_ppm", amended->has_probability_ppm },
		          { "expected_close", amended->has_expected_close_day } };
	bool has_money = amended->has_amount_minor || amended->has_won_amount_minor;
	bool any = has_money || amended->payee_id.ptr || amended->removed.count;

	for (size_t i = 0; i < ARRAY_LENGTH(removable); i++) {
		if (removable[i].given &&
		    str_list_has(&amended->removed, str_from_c(removable[i].name)))
			return REJECT(REASON_BAD_FIELD, "/data/removed");
		any |= removable[i].given;
	}
	if (has_money && !amended->currency.ptr)
		return REJECT(REASON_MISSING_FIELD, "/data/currency");
	if (!any)
		return REJECT(REASON_MISSING_FIELD, "/data/amount");
	return validate_close_date(amended->has_expected_close_day, amended->expected_close_day);
}

struct verdict opportunity_validate(const struct event *event)
{
	if (str_eq(event->type, STR("opportunity.amended")))
		return validate_amendment(event->data);
	return str_eq(event->type, STR("opportunity.opened")) ? validate_opening(event) : APPLY;
}

/* ---- amounts ----------------------------------------------------------------- */

static struct verdict convert(const struct customer_context *ctx, struct conversion conversion,
                              struct stated_amount stated, int64_t *amount_minor, bool *is_foreign)
{
	struct converted_amount converted = { 0 };
	struct verdict verdict =
		rules_of(ctx->ref)->convert(ctx->ref, conversion, stated, &converted);

	*amount_minor = converted.amount_minor;
	*is_foreign = converted.is_foreign;
	return verdict;
}

/* An amount uses the rate at the time of the opening or win. A version keeps the converted value
 * of an unchanged amount, whereas an amendment converts it again. */
struct verdict opportunity_convert(const struct customer_context *ctx, struct deal_change *change)
{
	const struct prospect_opportunity *before = &change->before;
	struct prospect_opportunity *deal = &change->after;
	uint32_t restated = change->kind == DEAL_VERSION ? 0 : change->fields;
	struct conversion conversion = { deal->currency, deal->opened_ms };
	struct verdict verdict = APPLY;

	if (restated & 1U << DEAL_AMOUNT || deal->opened_ms != before->opened_ms ||
	    !stated_amount_eq(deal->original, before->original))
		verdict = convert(ctx, conversion, deal->original, &deal->amount_minor,
		                  &deal->has_original);
	if (verdict.kind != VERDICT_APPLY || !customer_item_is(deal, STR("won")))
		return verdict;
	conversion.rate_at_ms = deal->won_ms;
	if (change->kind != DEAL_AMENDMENT)
		conversion.currency = company_currency_at(ctx->ref, deal->won_ms);
	if (restated & 1U << DEAL_WON_AMOUNT || deal->won_ms != before->won_ms ||
	    !stated_amount_eq(deal->won_original, before->won_original))
		verdict = convert(ctx, conversion, deal->won_original, &deal->won_amount_minor,
		                  &deal->has_won_original);
	return verdict;
}

/* ---- storing a change -------------------------------------------------------- */

/* Replaces the public fields. This reverses deal_as_stated(). */
static void store(const struct customer_context *ctx, struct prospect_opportunity *deal,
                  struct prospect_opportunity after)
{
	after.internal = deal->internal;
	after.has_won_ms = after.won_ms != 0;
	after.has_lost_ms = after.lost_ms != 0;
	after.has_deleted = after.deleted;
	after.has_disputed = after.disputed;
	after.has_won_original &= after.has_won_amount_minor;
	if (after.has_original)
		after.original.currency = prospect_keep(ctx, after.original.currency);
	else
		after.original = (struct stated_amount){ 0 };
	if (after.has_won_original)
		after.won_original.currency = prospect_keep(ctx, after.won_original.currency);
	else
		after.won_original = (struct stated_amount){ 0 };
	view_keep_texts(ctx->view, 0, &prospect_opportunity_type, &after);
	*deal = after;
}

static bool is_decided(const struct prospect_opportunity *deal)
{
	return !deal->deleted && !customer_item_is(deal, STR("open"));
}

/* Only the milestones that the change affects are counted again, so that the others stay in the
 * units in which they were counted. */
static void apply_change(const struct customer_context *ctx, struct prospect_opportunity *deal,
                         const struct deal_change *change)
{
	const struct prospect_opportunity *after = &change->after;
	bool moves = deal->deleted != after->deleted || !str_eq(deal->payee_id, after->payee_id) ||
	             !str_eq(deal->segment_id, after->segment_id) ||
	             !str_eq(deal->lead_id, after->lead_id) ||
	             !str_eq(deal->campaign_id, after->campaign_id);
	bool new_opening = moves || deal->opened_ms != after->opened_ms;
	bool new_outcome = moves || !str_eq(deal->state, after->state) ||
	                   deal_closed_ms(deal) != deal_closed_ms(after);
	bool new_forecast = change->kind != DEAL_VERSION || new_opening || new_outcome ||
	                    !pipeline_is_current(ctx, deal, after, change->at_ms);
	int64_t difference = after->won_amount_minor - deal->won_amount_minor;

	if (deal->disputed != after->disputed)
		opportunity_set_score(ctx, STR("disputed:opportunities"), deal,
		                      after->disputed ? change->at_ms : 0);
	/* An import compares the customers of its deals itself. */
	if (deal->deleted != after->deleted && (change->source || after->deleted))
		opportunity_set_score(ctx, STR("sent:opportunities"), deal, !after->deleted);
	if (new_forecast)
		pipeline_remove(ctx, deal);
	if (new_opening && !deal->deleted)
		reverse(ctx, deal, opening(deal));
	if (new_outcome && is_decided(deal))
		reverse(ctx, deal, outcome(deal));
	store(ctx, deal, *after);
	rules_of(ctx->ref)->record_deal_change(change, deal, view_arena(ctx->view, 0));
	if (new_forecast)
		pipeline_add(ctx, deal);
	if (new_opening && !deal->deleted)
		count(ctx, deal, opening(deal));
	if (new_outcome && is_decided(deal))
		count(ctx, deal, outcome(deal));
	else if (difference && deal->internal.has_counted)
		scope_count(ctx, &deal->internal.counted,
		            &(struct lead_figures){ .won_amount_minor = difference });
}

static void move(const struct customer_context *ctx, const struct prospect_opportunity *deal,
                 struct milestone m, const struct prospect_scope *named)
{
	if (!*m.has_scope)
		*m.scope = opportunity_scope(ctx, deal, m.time_ms);
	*m.has_scope = true;
	scope_move(ctx, m.scope, named, &m.counts);
}

void opportunities_follow_lead(const struct customer_context *ctx, struct str lead_id,
                               const struct prospect_scope *new_scope)
{
	FOR_EACH (struct prospect_opportunity, deal, ctx->prospect->opportunities) {
		struct prospect_scope named = *new_scope;

		if (deal->deleted || !str_eq(deal->lead_id, lead_id))
			continue;
		if (deal->segment_id.ptr)
			named.segment_id = deal->segment_id;
		if (deal->campaign_id.ptr)
			named.campaign_id = deal->campaign_id;
		move(ctx, deal, opening(deal), &named);
		if (is_decided(deal))
			move(ctx, deal, outcome(deal), &named);
		pipeline_move(ctx, deal, &named);
	}
}

static void check_milestone(struct unit_check *check, struct milestone m)
{
	if (*m.has_scope)
		unit_check_scope(check, m.scope, m.time_ms, &m.counts);
}

static void check_won_rate(struct unit_check *check, struct prospect_opportunity *deal)
{
	struct conversion conversion = { company_currency_at(check->ref, deal->won_ms),
		                         deal->won_ms };
	int64_t change_minor = unit_check_conversion(check, conversion, deal->won_original,
	                                             deal->won_amount_minor);

	if (!change_minor)
		return;
	deal->won_amount_minor += change_minor;
	if (deal->internal.has_counted)
		scope_count(check->ctx, &deal->internal.counted,
		            &(struct lead_figures){ .won_amount_minor = change_minor });
}

void opportunity_check_units(struct unit_check *check, struct prospect_opportunity *deal)
{
	if (deal->has_original)
		pipeline_check_rate(check, deal);
	if (deal->has_won_original)
		check_won_rate(check, deal);
	check_milestone(check, opening(deal));
	if (is_decided(deal))
		check_milestone(check, outcome(deal));
	pipeline_check_units(check, deal);
}

/* ---- events ------------------------------------------------------------------ */

bool opportunity_is_repeated(const struct customer_context *ctx, const struct deal_change *change)
{
	const struct prospect_opportunity *before = &change->before, *after = &change->after;

	return change->kind == DEAL_DECISION && !before->deleted &&
	       str_eq(before->state, after->state) &&
	       stated_amount_eq(before->won_original, after->won_original) &&
	       business_day(ctx->ref, change->at_ms) == (customer_item_is(before, STR("won"))
	                                                         ? before->internal.counted.day
	                                                         : before->internal.lost_in.day);
}

struct verdict opportunity_resolve(const struct customer_context *ctx, struct deal_change *change)
{
	struct prospect_lead *lead = customer_item_find(ctx, ITEM_LEAD, change->after.lead_id);
	struct verdict verdict = deal_change_resolve(change);

	/* Under the default funnel, a lead stays won after its deal is lost. A superseded win
	 * therefore still wins the lead. */
	if (verdict.kind == VERDICT_SKIP && lead && customer_item_is(&change->after, STR("won"))) {
		lead_win(ctx, lead, change->after.won_ms);
		effects_keep_changes(ctx->out);
	}
	return verdict.kind == VERDICT_APPLY ? opportunity_convert(ctx, change) : verdict;
}

/* A version does not say when its owner took over, so the owner may have left since. */
static bool is_owner_known(const struct customer_context *ctx, const struct deal_change *change)
{
	struct str payee_id = change->after.payee_id;

	if (str_eq(payee_id, change->before.payee_id) ||
	    (change->after.deleted && str_eq(payee_id, DEAL_NO_OWNER)))
		return true;
	return change->kind == DEAL_VERSION ? reference_knows_payee(ctx->ref, payee_id)
	                                    : person_is_known(ctx, change->event, payee_id);
}

static struct verdict check_items(const struct customer_context *ctx,
                                  const struct deal_change *change)
{
	bool exists = change->before.state.ptr != NULL;
	struct str lead_id = change->after.lead_id;

	if (!exists && change->kind != DEAL_OPENING && change->kind != DEAL_VERSION)
		return HOLD_FOR("/data/opportunity_id");
	if (exists && change->kind == DEAL_OPENING)
		return change->before.internal.version
		               ? SKIP("the deal has a version")
		               : check_versioned_opening(
					 ctx->ref, change->event, &opportunity_opened_type,
					 change->before.internal.opened, "/data/opportunity_id");
	if (change->fields & 1U << DEAL_LEAD && lead_id.ptr &&
	    !customer_item_find(ctx, ITEM_LEAD, lead_id))
		return HOLD_FOR("/data/lead_id");
	/* A held event cannot reverse the win of an evicted lead until that lead is read. */
	if (change->before.internal.wins_lead &&
	    !customer_item_locate(ctx, ITEM_LEAD, change->before.lead_id))
		return HOLD_FOR("/data/lead_id");
	/* A held event has no key. Its deal may have left a full list without being loaded. */
	if (!exists && change->kind == DEAL_VERSION && !change->event->key.ptr &&
	    customer_items_are_full(ctx->view, ITEM_OPPORTUNITY))
		return HOLD_FOR("/data/opportunity_id");
	return APPLY;
}

/* A new deal starts as a deleted one, which counts nowhere. */
static struct prospect_opportunity *add_deal(const struct customer_context *ctx, struct str id)
{
	struct prospect_opportunity *deal =
		rules_of(ctx->ref)->add_item(ctx, ITEM_OPPORTUNITY, id, STR("lost"));

	deal->deleted = true;
	deal->internal.opened =
		versioned_opening_digest(ctx->ref, ctx->event, &opportunity_opened_type);
	opportunity_index_add(id, ctx->customer_key, ctx->out);
	return deal;
}

/* Winning an opportunity also wins its lead, even a closed one. */
static void update_lead(const struct customer_context *ctx, const struct deal_change *change)
{
	const struct prospect_opportunity *deal = &change->after;
	struct prospect_lead *lead = customer_item_find(ctx, ITEM_LEAD, deal->lead_id);

	if (!lead || (change->kind == DEAL_AMENDMENT && !(change->fields & 1U << DEAL_LEAD)))
		return;
	if (customer_item_is(deal, STR("won")))
		lead_win(ctx, lead, deal->won_ms);
	else if (change->kind != DEAL_DECISION || is_decided(deal))
		open_leads_update(ctx, lead);
}

static void index_conflict(const struct customer_context *ctx,
                           const struct prospect_opportunity *deal)
{
	opportunity_set_score(ctx, STR("conflicting:opportunities"), deal,
	                      deal->internal.version->conflict);
}

static void stamp_version(const struct customer_context *ctx, struct prospect_opportunity *deal,
                          struct deal_change *change)
{
	change->stamp = rules_of(ctx->ref)->stamp_version(change->event, change->at_ms);
	if (deal && record_version_note_conflict(deal->internal.version, change->stamp)) {
		index_conflict(ctx, deal);
		effects_keep_changes(ctx->out);
	}
}

struct verdict on_opportunity(struct customer_context *ctx, const struct event *event)
{
	/* The data of every opportunity event starts with the customer and the opportunity. */
	struct str id = ((const struct str *)event->data)[1];
	struct prospect_opportunity *deal = customer_item_find(ctx, ITEM_OPPORTUNITY, id);
	const struct prospect_opportunity blank = {
		.opportunity_id = id, .currency = company_currency_at(ctx->ref, event->time_ms)
	};
	struct deal_change change = deal_change_of(event, deal ? deal_as_stated(*deal) : blank,
	                                           reference_zone(ctx->ref, INT64_MAX));
	bool had_conflict = deal && deal->internal.version && deal->internal.version->has_conflict;

	TRY_VERDICT(opportunity_validate(event));
	TRY_VERDICT(check_items(ctx, &change));
	if (!is_owner_known(ctx, &change))
		return REJECT(REASON_PAYEE_UNKNOWN, "/data/payee_id");
	if (change.kind == DEAL_VERSION)
		stamp_version(ctx, deal, &change);
	TRY_VERDICT(rules_of(ctx->ref)->resolve_deal_change(ctx, &change));
	if (!deal && !rules_of(ctx->ref)->can_add_item(ctx, ITEM_OPPORTUNITY))
		return REJECT(REASON_CUSTOMER_LIMIT, "/data/opportunity_id");

	if (!deal)
		deal = add_deal(ctx, id);
	apply_change(ctx, deal, &change);
	if (had_conflict)
		index_conflict(ctx, deal);
	lead_count_deal(ctx, deal, change.before.lead_id);
	update_lead(ctx, &change);
	/* A repeated outcome has advanced the outcome's time, but has changed no total. */
	return opportunity_is_repeated(ctx, &change) ? SKIP("closed before") : APPLY;
}

void opportunity_index_add(struct str opportunity_id, struct str customer_key, struct effects *out)
{
	struct str parts[] = { STR("opportunity.customers:"), opportunity_id };

	effects_set_score(out, arena_join(effects_arena(out), parts, 2), customer_key, 1);
}
