/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/events/change.h"

#include "services/orders/events/credit_note.h"
#include "services/orders/events/milestone_version.h"
#include "services/orders/events/payment.h"
#include "services/orders/model/corrections.h"
#include "services/orders/model/rules.h"
#include "services/orders/model/ties.h"
#include "services/orders/outputs/customers.h"
#include "services/orders/outputs/debt.h"
#include "services/shared/fold.h"
#include "services/shared/verdict.h"

void order_open(const struct folding *f, const struct event *event)
{
	char partition[20];

	if (f->order->order_id.ptr)
		return;
	struct str parts[] = { event->at.topic, STR("/"),
		               str_of(partition, i64_to_text(event->at.partition, partition)) };
	f->order->order_id = view_keep(f->view, 0, event->key);
	f->order->status = STR("held");
	f->order->shard = view_keep(f->view, 0, arena_join(effects_arena(f->out), parts, 3));
}

bool when_created(const struct folding *f, const struct held *fact)
{
	(void)fact;
	return f->order->has_created_ms;
}

void order_settle(const struct folding *f)
{
	if ((f->order->internal.amendments.count && ties_remove_settled(f->order)) ||
	    f->order->internal.version || f->order->internal.cash)
		disputes_index(f);
	if (f->order->credit_note)
		return;
	credits_settle(f);
	f->rules->settle_signed_limit(f);
	if (f->order->internal.milestone_versions.count)
		contracts_index(f);
	f->rules->settle_lead_counts(f);
	debt_settle(f);
	customers_settle(f);
}

void order_send_change(const struct folding *f, const struct ledger *before,
                       const struct held *fact)
{
	if (!f->order->has_created_ms)
		return; /* A deletion has arrived before its order. */
	f->rules->settle(f);
	ledger_send_change(f, before, fact);
	settle_overpaid(f, fact);
	f->rules->update_deadlines(f, fact);
}

/* A correction that changes nothing gives up its slot in the list of IDs. Its field's time still
 * prevents a repetition. */
void step_perform(const struct folding *f, const struct step_rules *rules, enum step step,
                  const struct held *fact)
{
	enum reach reach = rules->reach ? rules->reach(f, fact) : REACH_NOTHING;
	const struct ledger *before = ledger_open(
		f, f->rules->may_limit_signed(f->order, step, fact) ? REACH_ALL : reach);
	bool can_forget =
		(step == STEP_AMENDMENT || step == STEP_REDATING || step == STEP_REOPENING) &&
		f->order->internal.ids.count / 2 > f->rules->max_idle_events;
	uint64_t digest = can_forget ? fields_digest(f->order) : 0;

	rules->apply(f, fact);
	order_send_change(f, before, fact);
	if (can_forget && digest == fields_digest(f->order))
		ids_remove(&f->order->internal.ids, fact->identity);
}

bool step_is_ready(const struct folding *f, const struct step_rules *rules, const struct held *fact)
{
	return f->order->credit_note ||
	       (!f->rules->awaits_currency(f->order, fact) && rules->ready(f, fact));
}

static bool is_ready(const struct folding *f, const struct held *fact)
{
	return step_is_ready(f, f->rules->select_step(f, step_of(fact->type), fact), fact);
}

struct verdict step_check_ready(const struct folding *f, const struct step_rules *rules,
                                enum step step, const struct held *fact)
{
	if (correction_is_outdated(f->order, step, fact))
		return SKIP("a newer version applies");
	if (f->order->credit_note && step != STEP_AMENDMENT && step != STEP_CANCELLATION &&
	    step != STEP_REOPENING && step != STEP_REDATING && step != STEP_ORDER_VOID)
		return REJECT(REASON_NOT_AN_ORDER, "/data/order_id");
	return rules->check(f, fact);
}

void order_apply_waiting(const struct folding *now)
{
	struct folding waited = *now, *f = &waited;

	f->data = NULL;
	for (;;) {
		uint32_t next = waiting_first_ready(f, is_ready);
		const struct step_rules *rules;
		struct held fact;
		struct verdict verdict;
		enum step step;

		if (next == f->order->internal.held.count)
			return;
		fact = waiting_take(f, next);
		step = step_of(fact.type);
		rules = f->rules->select_step(f, step, &fact);
		verdict = step_check_ready(f, rules, step, &fact);
		if (verdict.kind == VERDICT_SKIP)
			effects_report_ignored(f->out, fact.offset, verdict.note);
		if (verdict.kind == VERDICT_APPLY)
			step_perform(f, rules, step, &fact);
		else if (verdict.kind == VERDICT_SKIP)
			ids_remove(&f->order->internal.ids, fact.identity);
		else
			waiting_refuse(f, &fact, verdict.reason, verdict.note);
	}
}
