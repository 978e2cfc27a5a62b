/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/events/recalculation.h"

#include "services/orders/credits/ledger.h"
#include "services/orders/events/amendment.h"
#include "services/orders/events/payment.h"
#include "services/orders/model/lines.h"
#include "services/orders/model/rules.h"
#include "services/orders/model/ties.h"
#include "services/orders/outputs/customers.h"
#include "services/orders/outputs/debt.h"

/* Reads the sellers' terms at the given time, including their units if requested. */
static enum reason refreeze(const struct folding *f, int64_t at_ms, bool units,
                            struct order_split frozen[LIMIT_SPLITS])
{
	for (uint32_t i = 0; i < f->order->splits.count; i++) {
		const struct order_split *old = &f->order->splits.items[i];
		enum reason reason =
			crediting_person_terms(old->payee_id, at_ms, f->ref, &frozen[i]);

		if (reason != REASON_NONE)
			return reason;
		frozen[i].weight = old->weight;
		if (!units)
			crediting_keep_units(&frozen[i], old);
	}
	return REASON_NONE;
}

static void refreeze_managers(const struct folding *f, bool units)
{
	struct order_split_list before = f->order->managers;

	crediting_freeze_managers(f, true);
	for (uint32_t i = 0; !units && i < f->order->managers.count; i++) {
		struct order_split *manager = &f->order->managers.items[i];
		const struct order_split *then = record_split(&before, manager->payee_id);

		if (then)
			crediting_keep_units(manager, then);
	}
}

static void keep_past_payee(const struct folding *f, struct str payee_id)
{
	struct str_list *past = &f->order->internal.past_payees;

	if (past->count < MAX_ORDER_PAYEES && !str_list_has(past, payee_id) &&
	    !record_split(&f->order->splits, payee_id) &&
	    !record_split(&f->order->managers, payee_id))
		*VIEW_PUSH(f->view, 0, past) = payee_id;
}

/* An order's commission lines are stored by payee, so readers need everybody who was paid. */
static void keep_past_payees(const struct folding *f, const struct order *before)
{
	for (uint32_t i = 0; i < before->internal.former.count; i++)
		keep_past_payee(f, before->internal.former.items[i].payee_id);
	for (uint32_t i = 0; i < before->internal.former_parts.count; i++)
		keep_past_payee(f, before->internal.former_parts.items[i].payee_id);
	for (uint32_t i = 0; i < before->managers.count; i++)
		keep_past_payee(f, before->managers.items[i].payee_id);
	if (before->partner && !f->order->partner)
		keep_past_payee(f, before->partner->payee_id);
}

void terms_store(const struct folding *f, const struct order *draft,
                 const struct order_split *frozen, bool units)
{
	f->order->internal.former = f->order->splits = (struct order_split_list){ 0 };
	record_keep_splits(f, &f->order->splits, frozen, draft->splits.count);
	draft_store(f, draft);
	parties_refreeze(f, units);
	refreeze_managers(f, units);
	record_keep_area(f, units);
	if (logic_has(f->ref, ORDERS_PAST_PAYEES))
		keep_past_payees(f, draft);
	f->rules->adopt_credit_rules(f);
}

/* ---- tallyworks.order.recalculated ------------------------------------------- */

/* Counts an order from before the company enabled customer counts. */
static struct verdict report_purchase(const struct folding *f, const struct held *fact)
{
	const struct ledger *before;

	if (!f->rules->counts_customers(f->ref))
		return SKIP("customers are not counted");
	if (!customers_miss(f->order))
		return SKIP("no purchase, or told before");
	before = ledger_open(f, REACH_ALL);
	customers_settle(f);
	ledger_send_change(f, before, fact);
	return APPLY;
}

struct verdict on_recalculated(const struct event *event, struct view *view,
                               const struct reference *ref, struct effects *out)
{
	const struct tallyworks_order_recalculated *request = event->data;
	struct folding f = folding_of(event, view, ref, out);
	struct held fact = held_of(event);
	struct order_split frozen[LIMIT_SPLITS];
	const struct ledger *before;
	struct order draft;

	f.order = view_at(view, 0);
	if (!f.order->has_created_ms)
		return SKIP("no such order");
	if (request->customers)
		return report_purchase(&f, &fact);
	if (request->pin != ref->pin)
		return SKIP("other reference data in force");
	draft = *f.order;
	f.rules->refresh(&f, &draft);
	if (refreeze(&f, draft.created_ms, request->units, frozen) != REASON_NONE ||
	    draft_check(&draft).kind != VERDICT_APPLY)
		return SKIP("cannot be rated");
	before = ledger_open(&f, REACH_ALL);
	terms_store(&f, &draft, frozen, request->units);
	f.rules->settle_recalculated(&f);
	ledger_send_change(&f, before, &fact);
	settle_overpaid(&f, &fact);
	f.rules->update_deadlines(&f, &fact);
	return APPLY;
}

/* ---- order.redated ----------------------------------------------------------- */

/* Rejects the date if an order could not have been created with it. */
static struct verdict draft_redated(const struct folding *f, const struct held *fact,
                                    struct order *draft, struct order_split frozen[LIMIT_SPLITS])
{
	const struct order_redated *redated = record_event_data(f, fact, &order_redated_type);
	enum reason reason = refreeze(f, redated->ordered_at_ms, true, frozen);

	*draft = *f->order;
	draft->created_ms = redated->ordered_at_ms;
	if (reason == REASON_NONE && draft->exchange && draft->exchange->published &&
	    !reference_exchange_rate(f->ref, draft->currency, draft->created_ms).ptr)
		reason = REASON_CURRENCY_UNSUPPORTED;
	if (reason != REASON_NONE)
		return REJECT(reason, "/data/ordered_at");
	f->rules->refresh(f, draft);
	return draft_check(draft);
}

static bool date_is_tied(const struct folding *f, const struct held *fact)
{
	const struct order_redated *redated = record_event_data(f, fact, &order_redated_type);

	return field_is_tied(f, STR("ordered_at"),
	                     &(struct order){ .created_ms = redated->ordered_at_ms },
	                     fact->time_ms);
}

struct verdict check_redated(const struct folding *f, const struct held *fact)
{
	struct order_split frozen[LIMIT_SPLITS];
	struct order draft;

	if (amendment_is_superseded(f->order, STR("ordered_at"), fact))
		return date_is_tied(f, fact) ? APPLY : SKIP("redated since");
	return draft_redated(f, fact, &draft, frozen);
}

void apply_redated(const struct folding *f, const struct held *fact)
{
	struct order *order = f->order;
	struct order_split frozen[LIMIT_SPLITS];
	struct order draft;

	if (date_is_tied(f, fact))
		tie_add(f, TIED_FIELD, STR("ordered_at"), fact->time_ms);
	if (amendment_is_superseded(order, STR("ordered_at"), fact))
		return;
	draft_redated(f, fact, &draft, frozen); /* check_redated() has accepted this draft. */
	amendment_record(f, STR("ordered_at"), fact);
	order->created_ms = draft.created_ms;
	terms_store(f, &draft, frozen, true);
	if (!order->has_pay_by_day || order->internal.on_credit)
		debt_follow_partner(f);
}
