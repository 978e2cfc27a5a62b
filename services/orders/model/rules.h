/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules of tally-orders that differ between logic versions.
 *
 * Handlers call these rules through the shard's table. CURRENT_RULES names today's implementations,
 * and superseded.c has the earlier ones. See docs/internals/changing-state.md.
 */
#ifndef TALLY_ORDERS_RULES_H
#define TALLY_ORDERS_RULES_H

#include "common/domain/line_tax.h"
#include "services/orders/model/entries.h"
#include "services/orders/model/lines.h"
#include "services/orders/model/waiting.h"
#include "services/shared/features.h"

struct cash_draft;
struct cash_part;
struct parts;

typedef void order_update(const struct folding *);
/* Returns the earlier ledger entries that the event can change. */
typedef enum reach step_reach(const struct folding *, const struct held *fact);

struct step_rules {
	waiting_ready *ready;
	step_check *check; /* runs once the event is ready */
	step_apply *apply;
	step_reach *reach;   /* NULL means REACH_NOTHING. */
	unsigned max_events; /* An order with this many events rejects the step. */
	/* Forgets a held version that was rejected. NULL if the rules never apply to versions. */
	step_apply *forget_version;
};

#define STEP(name, ready, check, apply, reach, limit) \
	.steps[STEP_##name] = { ready, check, apply, reach, limit##_EVENTS, NULL }
#define FEW_EVENTS LIMIT_ORDER_EVENTS
/* An order at its event limit still accepts the same number of refunds and corrections. */
#define MORE_EVENTS (2 * LIMIT_ORDER_EVENTS)

struct difference;
struct shifts;

struct rules {
	/* Events */
	struct step_rules steps[STEP_VOID + 1];
	const struct step_rules *(*select_step)(const struct folding *, enum step,
	                                        const struct held *);
	/* An order with this many events does not store the ID of a correction that changes nothing. */
	unsigned max_idle_events;
	void (*sign_correction)(const struct folding *, struct order_amendment *,
	                        const struct held *);
	/* If true, corrections with these times and different values are an open item (ties.h). */
	bool (*times_tie)(int64_t a_ms, int64_t b_ms);
	bool (*repeats_creation)(const struct order *, uint64_t content);
	bool (*record_status)(const struct folding *, struct str field, const struct held *);
	int64_t earliest_ms;
	struct verdict (*admit_step)(const struct event *, int64_t earliest_ms);
	struct verdict (*check_duplicate)(const struct order *, const struct event *);
	bool (*was_applied_unversioned)(const struct folding *, const struct event *,
	                                int64_t as_of_ms);
	void (*stamp)(struct held *, const struct event *);
	step_apply *remember_creation;
	bool (*can_hold)(const struct folding *, const struct held *, const struct event *);
	void (*hold)(const struct folding *, const struct held *, const struct event *);
	struct verdict (*expire)(const struct order *, const struct held *);
	bool (*awaits_currency)(const struct order *, const struct held *);
	bool (*can_change_currency)(const struct order *);
	/* If true, the order's held events do not expire, and normally do not count as waiting. */
	bool (*holds_indefinitely)(const struct order *);
	/* If true, an order remembers the cash that a void from this source removes. */
	bool (*tracks_removal)(int64_t source);
	bool (*has_orphaned_refund)(const struct order_cash *);
	/* Returns true if different IDs prove that two transfers of one source are distinct. */
	bool (*trusts_ids)(const struct order_transfer *, const struct order_transfer *);
	order_update *settle;
	order_update *settle_signed_limit;
	bool (*may_limit_signed)(const struct order *, enum step, const struct held *);
	order_update *settle_recalculated;
	step_apply *update_deadlines;
	bool (*is_first_progress)(int64_t at_ms, int64_t known_ms);
	struct value_map (*select_attributes)(struct value_map sent, const struct reference *,
	                                      struct arena *);

	/* Cash */
	void (*find_cash_conflicts)(struct cash_draft *, const struct parts *, bool refunds);
	void (*settle_cash_conflicts)(struct cash_draft *, const struct parts *payments);
	bool (*repeats_transfer)(const struct folding *, const struct held *);
	step_apply *store_source;
	bool (*sources_differ)(const struct order *, const struct cash_part *,
	                       const struct cash_part *);
	bool (*compares_sources)(const struct reference *);
	bool (*checks_retry_time)(const struct reference *, struct str source);

	/* Prices */
	struct verdict (*check_price)(struct price);
	void (*set_price)(const struct folding *, struct order *draft, struct price);
	struct verdict (*set_rate)(const struct folding *, struct order *draft, struct str rate);
	void (*refresh)(const struct folding *, struct order *draft);

	/* Crediting */
	bool (*knows_overlay)(const struct reference *, struct str payee_id);
	struct verdict (*check_amended_overlays)(const struct folding *,
	                                         const struct order_created_overlay_list *);
	order_update *adopt_credit_rules;
	void (*itemize)(struct entries *, const struct order *, enum reach,
	                const struct reference *, struct arena *);
	void (*send_credit)(struct shifts *, struct credit *);
	void (*order_changes)(struct difference *);
	bool (*facts_come_first)(const struct plan_defined *);
	struct fact_history *(*fact_history)(const struct order *, const struct reference *,
	                                     struct arena *);

	/* Customers, debts and balances */
	void (*change_watched)(const struct folding *, const struct order *before,
	                       const struct held *cause);
	bool (*counts_customers)(const struct reference *);
	bool (*checks_registrations)(const struct folding *);
	order_update *settle_lead_counts;
	bool (*may_change_lead_counts)(const struct folding *);
	bool (*measures_lift)(const struct reference *);
	order_update *follow_partner;
	void (*amend_due_date)(const struct folding *, const struct order_amended *,
	                       const struct held *, bool names_partner);
	bool (*is_tolerated)(const struct folding *);
	void (*change_stock)(const struct folding *, const struct order *before, int64_t at_ms);
	void (*change_account)(const struct folding *, const struct order *before, int64_t at_ms);
	bool (*overpayment_was_posted)(const struct order *);
	order_update *mark_posted;

	/* Price floors and contracts */
	bool (*is_exempt)(const struct order *);
	void (*check_prices)(const struct folding *, const struct held *cause);
	void (*raise_breach)(const struct folding *, const struct held *cause, struct order_breach,
	                     struct signal);
};

static inline bool compares_all_sources(const struct reference *ref)
{
	(void)ref;
	return true;
}

static inline bool checks_every_retry_time(const struct reference *ref, struct str source)
{
	(void)ref;
	(void)source;
	return true;
}

/* clang-format off */
#define CURRENT_RULES \
	STEP(SUBSCRIPTION, when_created, check_milestone, apply_milestone, reach_milestone, FEW), \
	STEP(CONTRACT, when_created, check_milestone, apply_milestone, reach_milestone, FEW), \
	STEP(MORTGAGE, when_created, check_milestone, apply_milestone, reach_milestone, FEW), \
	STEP(PAYMENT, when_created, check_payment, apply_payment, reach_money, FEW), \
	STEP(REFUND, when_payment_known, check_refund, apply_refund, reach_money, MORE), \
	STEP(DELIVERY, when_created, check_unversioned_delivery, apply_delivered, \
	     reach_delivery, FEW), \
	STEP(FOLLOW_UP, when_created, check_followed_up, apply_followed_up, NULL, MORE), \
	STEP(CANCELLATION, when_created, check_cancelled, apply_cancelled, reach_all, FEW), \
	STEP(REOPENING, when_created, check_reopened, apply_reopened, reach_all, MORE), \
	STEP(AMENDMENT, when_created, check_amended, apply_amended, reach_all, MORE), \
	STEP(CREDIT, when_created, check_credited, apply_credited, reach_all, MORE), \
	STEP(REDATING, when_created, check_redated, apply_redated, reach_all, MORE), \
	STEP(ORDER_VOID, when_created, check_order_voided, apply_order_voided, reach_all, MORE), \
	STEP(VOID, when_void_known, check_void, apply_void, reach_all, MORE), \
	.select_step = step_rules_select, \
	.max_idle_events = 32, \
	.sign_correction = correction_sign, \
	.times_tie = times_are_equal, \
	.repeats_creation = creation_was_applied, \
	.record_status = amendment_record, \
	.earliest_ms = EARLIEST_EVENT_MS, \
	.admit_step = order_check_envelope, \
	.check_duplicate = order_check_duplicate, \
	.was_applied_unversioned = order_has_unversioned, \
	.stamp = fact_stamp, \
	.remember_creation = order_remember, \
	.can_hold = waiting_has_capacity, \
	.hold = waiting_add, \
	.expire = waiting_cause, \
	.awaits_currency = waiting_needs_currency, \
	.can_change_currency = record_lacks_cash, \
	.holds_indefinitely = record_is_deleted, \
	.tracks_removal = is_live_source, \
	.has_orphaned_refund = cash_has_orphaned_refund, \
	.trusts_ids = cash_trusts_ids, \
	.settle = order_settle, \
	.settle_signed_limit = signed_limit_settle, \
	.may_limit_signed = signed_limit_may_apply, \
	.settle_recalculated = order_settle, \
	.update_deadlines = order_deadlines_update, \
	.is_first_progress = progress_is_first, \
	.select_attributes = attributes_limit, \
	.find_cash_conflicts = cash_find_conflicts, \
	.settle_cash_conflicts = cash_settle_conflicts, \
	.repeats_transfer = transfer_repeats_another, \
	.store_source = transfer_source_store, \
	.sources_differ = transfer_sources_differ, \
	.compares_sources = compares_all_sources, \
	.checks_retry_time = checks_every_retry_time, \
	.check_price = price_check, \
	.set_price = draft_set_price, \
	.set_rate = draft_set_rate, \
	.refresh = draft_refresh, \
	.knows_overlay = overlay_was_published, \
	.check_amended_overlays = overlays_check, \
	.adopt_credit_rules = credit_rules_adopt, \
	.itemize = entries_itemize, \
	.send_credit = shifts_add, \
	.order_changes = ledger_move_removals_first, \
	.facts_come_first = facts_feed_factor, \
	.fact_history = fact_history_of, \
	.change_watched = ledger_change_watched, \
	.counts_customers = reference_counts_customers, \
	.checks_registrations = customers_check_registrations, \
	.settle_lead_counts = lead_counts_settle, \
	.may_change_lead_counts = lead_counts_may_change, \
	.measures_lift = reference_measures_lift, \
	.follow_partner = debt_follow_partner, \
	.amend_due_date = amend_due_date, \
	.is_tolerated = debt_is_tolerated, \
	.change_stock = balances_change_stock, \
	.change_account = balances_change_account, \
	.overpayment_was_posted = overpayment_was_posted, \
	.mark_posted = balances_mark_posted, \
	.is_exempt = breach_is_exempt, \
	.check_prices = breach_check_prices, \
	.raise_breach = breach_raise
/* clang-format on */

extern const struct rules orders_rules[];
extern const struct input_gate orders_input_gates[];
extern const struct set_gate orders_set_gates[];

static inline const struct rules *rules_of(const struct reference *ref)
{
	return &orders_rules[logic_index(ref, ORDERS_LATEST)];
}

/* Selects the rules of the shard's logic version. The caller sets the order and the data. */
static inline struct folding folding_of(const struct event *event, struct view *view,
                                        const struct reference *ref, struct effects *out)
{
	return (struct folding){ .rules = rules_of(ref),
		                 .topic = event->at.topic,
		                 .view = view,
		                 .ref = ref,
		                 .out = out,
		                 .now_ms = event->broker_ms };
}

/* These rules belong to the order instead of the shard. An order from logic version 5 or earlier
 * keeps the superseded rules until it adopts the credit rules, which can happen within an event. */
struct refund_rules {
	bool (*needs_timeline)(const struct order *);
	struct entries (*apply_deductions)(struct entries *, const struct order *,
	                                   const struct reference *, struct arena *);
	void (*share_payments)(struct side *);
	int64_t (*settled_minor)(const struct order *);
	enum line_tax_mode (*line_tax_mode)(const struct order *);
};

extern const struct refund_rules current_refund_rules, superseded_refund_rules;

static inline const struct refund_rules *refund_rules_of(const struct order *order)
{
	return order->internal.credit_rules ? &current_refund_rules : &superseded_refund_rules;
}

#endif
