/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/deals/pipeline.h"

#include "common/domain/alert_key.h"
#include "common/domain/money.h"
#include "services/leads/core/aggregates.h"
#include "services/leads/core/customer_item.h"
#include "services/leads/core/outputs.h"
#include "services/leads/deals/deal_change.h"
#include "services/shared/countdown.h"
#include "services/shared/fold.h"

#define PENDING STR("pending:opportunities")
#define UNDATED_SCORE (-1)

void opportunity_set_score(const struct customer_context *ctx, struct str key,
                           const struct prospect_opportunity *opportunity, int64_t score)
{
	struct buf member = { .arena = effects_arena(ctx->out) };

	alert_key_add(&member, ctx->customer_key);
	alert_key_add(&member, opportunity->opportunity_id);
	effects_set_score(ctx->out, key, buf_str(&member), score);
}

static struct lead_figures forecast_of(const struct prospect_opportunity *opportunity, int64_t sign)
{
	int64_t amount_minor = sign * opportunity->amount_minor;

	return (struct lead_figures){
		.pipeline = sign,
		.pipeline_amount_minor = amount_minor,
		.pipeline_weighted_minor =
			money_at_rate(amount_minor, opportunity->probability_ppm),
	};
}

static void count(const struct customer_context *ctx,
                  const struct prospect_opportunity *opportunity, int64_t sign)
{
	struct lead_figures change = forecast_of(opportunity, sign);

	scope_count(ctx, &opportunity->internal.expected_in, &change);
}

void pipeline_move(const struct customer_context *ctx, struct prospect_opportunity *opportunity,
                   const struct prospect_scope *named)
{
	struct lead_figures forecast = forecast_of(opportunity, 1);

	if (opportunity->internal.has_expected_in)
		scope_move(ctx, &opportunity->internal.expected_in, named, &forecast);
}

void pipeline_check_units(struct unit_check *check, struct prospect_opportunity *opportunity)
{
	struct lead_figures forecast = forecast_of(opportunity, 1);

	if (opportunity->internal.has_expected_in)
		unit_check_scope(check, &opportunity->internal.expected_in,
		                 deal_changed_ms(opportunity), &forecast);
}

void pipeline_check_rate(struct unit_check *check, struct prospect_opportunity *opportunity)
{
	struct conversion conversion = { opportunity->currency, opportunity->opened_ms };
	int64_t change_minor = unit_check_conversion(check, conversion, opportunity->original,
	                                             opportunity->amount_minor);

	if (!change_minor)
		return;
	if (opportunity->internal.has_expected_in)
		count(check->ctx, opportunity, -1);
	opportunity->amount_minor += change_minor;
	if (opportunity->internal.has_expected_in)
		count(check->ctx, opportunity, 1);
}

static void set_deadline(const struct customer_context *ctx,
                         struct prospect_opportunity *opportunity, struct countdown wanted)
{
	struct countdown_context countdown = {
		.alert = STR("opportunity_overdue"),
		.label = { STR("opportunity_id"), opportunity->opportunity_id },
		.payee_id = opportunity->payee_id,
		.cause = event_place(ctx->event, ctx->out),
		.now_ms = ctx->now_ms,
		.view = ctx->view,
		.out = ctx->out,
		.signals = &leads_signals,
	};

	countdown_set(&countdown, &opportunity->close_deadline, wanted);
}

void pipeline_remove(const struct customer_context *ctx, struct prospect_opportunity *opportunity)
{
	if (!customer_item_is(opportunity, STR("open")))
		return;
	opportunity_set_score(ctx, PENDING, opportunity, 0);
	if (opportunity->internal.has_expected_in)
		count(ctx, opportunity, -1);
	opportunity->internal.has_expected_in = false;
	opportunity->internal.expected_in = (struct prospect_scope){ 0 };
}

/* The opportunity counts in the units that its owner had when it was opened or last amended. */
static void add_dated(const struct customer_context *ctx, struct prospect_opportunity *opportunity)
{
	struct prospect_opportunity_internal *internal = &opportunity->internal;
	struct prospect_scope scope =
		opportunity_scope(ctx, opportunity, deal_changed_ms(opportunity));
	struct countdown deadline =
		countdown_until_day(ctx->ref, opportunity->expected_close_day, ctx->now_ms);

	scope.day = opportunity->expected_close_day;
	internal->has_expected_in = true;
	internal->expected_in = scope_keep(ctx, &scope);
	count(ctx, opportunity, 1);
	opportunity_set_score(ctx, PENDING, opportunity, deadline.due_ms);
	set_deadline(ctx, opportunity, deadline);
}

void pipeline_add(const struct customer_context *ctx, struct prospect_opportunity *opportunity)
{
	bool open = customer_item_is(opportunity, STR("open"));

	if (open && opportunity->has_expected_close_day) {
		add_dated(ctx, opportunity);
		return;
	}
	if (open)
		opportunity_set_score(ctx, PENDING, opportunity, UNDATED_SCORE);
	if (opportunity->close_deadline)
		set_deadline(ctx, opportunity, NO_COUNTDOWN);
}

bool pipeline_is_current(const struct customer_context *ctx,
                         const struct prospect_opportunity *stored,
                         const struct prospect_opportunity *version, int64_t as_of_ms)
{
	struct prospect_scope scope = opportunity_scope(ctx, version, as_of_ms);

	if (!stored->internal.has_expected_in)
		return !version->has_expected_close_day;
	scope.day = version->expected_close_day;
	return stored->amount_minor == version->amount_minor &&
	       stored->probability_ppm == version->probability_ppm &&
	       record_digest(&prospect_scope_type, &scope, 0) ==
	               record_digest(&prospect_scope_type, &stored->internal.expected_in, 0);
}

/* ---- time -------------------------------------------------------------------- */

int64_t pipeline_due_ms(const struct prospect *prospect)
{
	int64_t due_ms = 0;

	FOR_EACH (const struct prospect_opportunity, opportunity, prospect->opportunities)
		due_ms = earlier_timer(due_ms, countdown_next_ms(opportunity->close_deadline));
	return due_ms;
}

bool pipeline_escalate(const struct customer_context *ctx, struct prospect_opportunity *opportunity)
{
	if (!countdown_is_due(opportunity->close_deadline, ctx->now_ms))
		return false;
	set_deadline(ctx, opportunity, *opportunity->close_deadline);
	return true;
}

bool pipeline_escalate_due(const struct customer_context *ctx)
{
	FOR_EACH (struct prospect_opportunity, opportunity, ctx->prospect->opportunities)
		if (pipeline_escalate(ctx, opportunity))
			return true;
	return false;
}
