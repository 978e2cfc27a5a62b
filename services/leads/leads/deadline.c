/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/leads/deadline.h"

#include "services/leads/core/aggregates.h"
#include "services/leads/core/rules.h"
#include "services/leads/leads/funnel.h"
#include "services/shared/countdown.h"
#include "services/shared/fold.h"

static const struct str steps[] = {
	[STEP_ASSIGN] = STR_INIT("assign"), [STEP_ACCEPT] = STR_INIT("accept"),
	[STEP_TOUCH] = STR_INIT("touch"),   [STEP_FOLLOW] = STR_INIT("follow"),
	[STEP_REPLY] = STR_INIT("reply"),   [STEP_RESOLVE] = STR_INIT("resolve"),
};

/* ---- subjects --------------------------------------------------------------- */

struct subject lead_subject(struct prospect_lead *lead)
{
	return (struct subject){ .lead = lead };
}

struct subject complaint_subject(struct prospect_complaint *complaint)
{
	return (struct subject){ .complaint = complaint };
}

static struct prospect_deadline_list *deadlines_of(struct subject subject)
{
	return subject.lead ? &subject.lead->deadlines : &subject.complaint->deadlines;
}

struct prospect_scope subject_scope(const struct customer_context *ctx, struct subject subject,
                                    int64_t at_ms)
{
	const struct prospect_lead *lead = subject.lead;
	struct prospect_scope named =
		lead ? lead_scope(lead)
		     : (struct prospect_scope){ .channel_id = subject.complaint->channel_id };

	return scope_at(ctx, &named, lead ? lead->payee_id : subject.complaint->payee_id, at_ms);
}

static struct prospect_deadline *find(struct subject subject, enum step step)
{
	return FIND_BY(*deadlines_of(subject), step, steps[step]);
}

/* ---- signals and aggregates ------------------------------------------------- */

static void signal_level(const struct customer_context *ctx, struct subject subject,
                         struct str step, struct str level)
{
	const struct prospect_lead *lead = subject.lead;
	struct signal_label labels[] = { { lead ? STR("lead_id") : STR("complaint_id"),
		                           lead ? lead->lead_id : subject.complaint->complaint_id },
		                         { STR("step"), step } };
	struct signal signal = { .name = lead ? STR("lead_sla") : STR("complaint_sla"),
		                 .labels = { labels, 2, 2 },
		                 .level = level,
		                 .payee_id = lead ? lead->payee_id : subject.complaint->payee_id };

	if (lead && !lead->payee_id.ptr)
		signal.region_id = lead->region_id;
	rules_of(ctx->ref)->send_signal(ctx, signal);
}

void deadline_count_outcome(const struct customer_context *ctx, struct subject subject,
                            int64_t due_ms, const struct lead_figures *outcome)
{
	struct prospect_scope scope;

	if (subject.lead) {
		lead_count(ctx, subject.lead, subject.lead->payee_id, due_ms, outcome);
		return;
	}
	scope = subject_scope(ctx, subject, due_ms);
	scope_count(ctx, &scope, outcome);
}

/* ---- clocks ------------------------------------------------------------------ */

void deadline_start(const struct customer_context *ctx, struct subject subject, enum step step)
{
	struct countdown countdown = countdown_for_step(ctx->ref, steps[step], ctx->now_ms);
	struct prospect_deadline *deadline;

	deadline_stop(ctx, subject, step);
	if (!countdown.due_ms || (subject.lead && subject.lead->internal.has_historical_ms))
		return;
	deadline = find(subject, step);
	if (!deadline)
		deadline = VIEW_PUSH(ctx->view, 0, deadlines_of(subject));
	deadline->step = steps[step];
	deadline->has_warning_ms = deadline->has_due_ms = true;
	deadline->warning_ms = countdown.warning_ms;
	deadline->due_ms = countdown.due_ms;
}

void deadline_raise_alert(const struct customer_context *ctx, struct subject subject,
                          enum step step)
{
	struct prospect_deadline *deadline = find(subject, step);

	if (!deadline)
		deadline = VIEW_PUSH(ctx->view, 0, deadlines_of(subject));
	if (str_eq(deadline->level, STR("critical")))
		return;
	deadline->step = steps[step];
	deadline->level = STR("critical");
	deadline->has_warning_ms = false;
	deadline->warning_ms = 0;
	signal_level(ctx, subject, deadline->step, deadline->level);
}

void deadline_end(const struct customer_context *ctx, struct subject subject,
                  struct prospect_deadline *deadline)
{
	if (deadline->level.ptr)
		signal_level(ctx, subject, deadline->step, STR("none"));
	LIST_REMOVE(deadlines_of(subject), (uint32_t)(deadline - deadlines_of(subject)->items));
}

void deadline_stop(const struct customer_context *ctx, struct subject subject, enum step step)
{
	struct prospect_deadline *deadline = find(subject, step);

	if (!deadline)
		return;
	deadline->has_warning_ms = deadline->has_due_ms = false;
	deadline->warning_ms = deadline->due_ms = 0;
	rules_of(ctx->ref)->end_deadline(ctx, subject, deadline);
}

void deadline_met(const struct customer_context *ctx, struct subject subject, enum step step)
{
	struct prospect_deadline *deadline = find(subject, step);

	if (!deadline)
		return;
	if (deadline->has_due_ms && step != STEP_FOLLOW)
		rules_of(ctx->ref)->count_outcome(ctx, subject, deadline->due_ms,
		                                  &(struct lead_figures){ .sla_met = 1 });
	deadline_end(ctx, subject, deadline);
}

void deadline_end_all(const struct customer_context *ctx, struct subject subject)
{
	FOR_EACH (const struct prospect_deadline, deadline, *deadlines_of(subject))
		if (deadline->level.ptr)
			signal_level(ctx, subject, deadline->step, STR("none"));
	*deadlines_of(subject) = (struct prospect_deadline_list){ 0 };
}

/* ---- expiry ----------------------------------------------------------------- */

/* Returns the time of the next warning or expiry, or 0 if the clock is stopped. */
static int64_t next_of(const struct prospect_deadline *deadline)
{
	if (deadline->has_warning_ms && deadline->warning_ms <= deadline->due_ms)
		return deadline->warning_ms;
	return deadline->has_due_ms ? deadline->due_ms : 0;
}

int64_t deadlines_due_ms(const struct prospect *prospect)
{
	int64_t due_ms = 0;

	FOR_EACH (const struct prospect_lead, lead, prospect->leads)
		FOR_EACH (const struct prospect_deadline, deadline, lead->deadlines)
			due_ms = earlier_timer(due_ms, next_of(deadline));
	FOR_EACH (const struct prospect_complaint, complaint, prospect->complaints)
		FOR_EACH (const struct prospect_deadline, deadline, complaint->deadlines)
			due_ms = earlier_timer(due_ms, next_of(deadline));
	return due_ms;
}

/* Signals the warning or, after it, the expiry. Returns true if the deadline is missed. */
static bool escalate(const struct customer_context *ctx, struct subject subject,
                     struct prospect_deadline *deadline)
{
	bool missed = !deadline->has_warning_ms;
	int64_t due_ms = deadline->due_ms;

	deadline->level = missed ? STR("critical") : STR("warning");
	signal_level(ctx, subject, deadline->step, deadline->level);
	deadline->has_warning_ms = false;
	deadline->warning_ms = 0;
	if (!missed)
		return false;
	deadline->has_due_ms = false;
	deadline->due_ms = 0;
	if (!str_eq(deadline->step, steps[STEP_FOLLOW]))
		rules_of(ctx->ref)->count_outcome(ctx, subject, due_ms,
		                                  &(struct lead_figures){ .sla_missed = 1 });
	return true;
}

/* Escalates the subject's first deadline that is due now. Returns false if there is none. */
static bool escalate_first(const struct customer_context *ctx, struct subject subject,
                           struct prospect_lead **neglected)
{
	FOR_EACH (struct prospect_deadline, deadline, *deadlines_of(subject)) {
		if (next_of(deadline) != ctx->now_ms)
			continue;
		if (escalate(ctx, subject, deadline) &&
		    (str_eq(deadline->step, steps[STEP_ACCEPT]) ||
		     str_eq(deadline->step, steps[STEP_FOLLOW])))
			*neglected = subject.lead;
		return true;
	}
	return false;
}

bool deadline_escalate_due(const struct customer_context *ctx, struct prospect_lead **neglected)
{
	FOR_EACH (struct prospect_lead, lead, ctx->prospect->leads)
		if (escalate_first(ctx, lead_subject(lead), neglected))
			return true;
	FOR_EACH (struct prospect_complaint, complaint, ctx->prospect->complaints)
		if (escalate_first(ctx, complaint_subject(complaint), neglected))
			return true;
	return false;
}
