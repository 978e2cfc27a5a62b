/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules of tally-leads that differ between logic versions.
 *
 * Handlers call these rules through the shard's table. CURRENT_RULES names today's implementations,
 * and superseded.c has the earlier ones. See docs/internals/changing-state.md.
 */
#ifndef TALLY_LEADS_RULES_H
#define TALLY_LEADS_RULES_H

#include "services/leads/core/context.h"
#include "services/leads/core/customer_item.h"
#include "services/shared/conversion.h"
#include "services/shared/dedup.h"
#include "services/shared/features.h"
#include "services/shared/record_version.h"

struct deal_change;
struct funnel_progress;
struct pinned_count;
struct subject;

struct rules {
	/* Events and items. `opening_seed` is the seed of versioned_opening_digest(). */
	int64_t earliest_ms;
	uint64_t opening_seed;
	bool (*can_add_item)(const struct customer_context *, enum customer_item_kind);
	void *(*add_item)(const struct customer_context *, enum customer_item_kind, struct str id,
	                  struct str state);
	struct prospect_lead *(*add_lead)(const struct customer_context *, struct str lead_id);
	bool (*precedes)(int64_t time_ms, int64_t other_ms);
	void (*record_assignment)(bool *has, int64_t *at_ms, int64_t time_ms);
	void *(*locate_item)(const struct customer_context *, enum customer_item_kind,
	                     struct str id);
	struct held (*held_of)(const struct event *);

	/* Leads and visits. */
	void (*select_funnel)(const struct customer_context *, struct prospect_lead *);
	bool (*reopens_leads)(const struct event *);
	void (*omit_worked)(struct prospect_lead *);
	void (*omit_only_owner)(struct prospect_lead *);
	void (*check_queue)(const struct customer_context *, struct prospect_lead *,
	                    struct str rota_id);
	bool (*can_reopen)(const struct customer_context *, const struct prospect_lead *);
	void (*remember_closure)(struct prospect_lead *, int64_t time_ms);
	void (*count_late_assignment)(const struct customer_context *, struct prospect_lead *,
	                              struct str payee_id);
	bool (*retract_assignment)(const struct customer_context *, struct prospect_lead *,
	                           struct str payee_id, int64_t time_ms);
	void (*drop_late_arrival)(struct prospect_visit *);
	void (*apply_known_contact)(const struct customer_context *, struct prospect_lead *);
	struct funnel_progress (*funnel_progress)(const struct prospect_lead *);
	struct verdict (*await_assignment)(const struct prospect_lead *, int64_t accepted_ms);
	void (*remember_acceptance)(struct prospect_lead *, int64_t accepted_ms);
	bool (*is_worked)(const struct prospect_lead *);
	struct verdict (*admit_without_lead)(void);
	struct verdict (*check_partner)(const struct customer_context *);
	void (*number_validation)(const struct customer_context *, struct prospect_visit *);
	void (*snapshot_partner)(const struct customer_context *, struct prospect_visit *);
	void (*send_activity)(const struct customer_context *, struct activity);
	/* The first runs before a version changes a lead, and the second after any change. */
	void (*move_visits)(const struct customer_context *, struct str lead_id,
	                    const struct prospect_scope *new_scope);
	void (*follow_lead)(const struct customer_context *, struct str lead_id, bool is_new);

	/* Organizational units */
	void (*keep_pin)(const struct customer_context *, const struct pinned_count *);
	void (*keep_counted_time)(const struct customer_context *, struct prospect_lead *);
	void (*keep_visit_scopes)(const struct customer_context *, struct str lead_id);

	/* Deadlines */
	void (*send_signal)(const struct customer_context *, struct signal);
	void (*count_outcome)(const struct customer_context *, struct subject, int64_t due_ms,
	                      const struct lead_figures *);
	void (*end_deadline)(const struct customer_context *, struct subject,
	                     struct prospect_deadline *);

	/* Deal registrations */
	bool (*partner_has_ended)(const struct customer_context *, struct str partner_id);
	struct str (*describe_conflict)(const struct customer_context *, struct str partner_id);

	/* Opportunities */
	conversion_fn *convert;
	version_stamp_fn *stamp_version;
	struct verdict (*resolve_deal_change)(const struct customer_context *,
	                                      struct deal_change *);
	void (*record_deal_change)(const struct deal_change *, struct prospect_opportunity *,
	                           struct arena *);

	/* Contacts. Under these rules, a click counts as an opening, a failure counts after a
	 * delivery, a removal for all channels ends every listing, and a contact meets no later
	 * owner's deadline. */
	bool (*has_contact_rules)(const struct event *);
	void (*remember_contact)(const struct customer_context *, struct dedup_id);
	bool (*channels_match)(struct str id, struct str other_id);
	bool (*is_overruled)(const struct customer_context *,
	                     const struct customer_listing *opt_out, struct str channel_id,
	                     int64_t at_ms);

	/* Attribution windows */
	void (*include_day)(struct attribution_window *, const struct zone *);
	unsigned (*count_spans)(const struct revenue_change *);
	int32_t (*first_order_day)(const struct event *request, const struct reference *);
};

/* These are true for every new event. A held event keeps the format with which it arrived, so they
 * are defined in superseded.c. */
bool event_reopens_leads(const struct event *);
bool event_has_contact_rules(const struct event *);

static inline struct verdict visit_needs_no_lead(void)
{
	return APPLY;
}

static inline void visit_needs_no_number(const struct customer_context *ctx,
                                         struct prospect_visit *visit)
{
	(void)ctx, (void)visit;
}

static inline void visits_move_later(const struct customer_context *ctx, struct str lead_id,
                                     const struct prospect_scope *new_scope)
{
	(void)ctx, (void)lead_id, (void)new_scope;
}

/* clang-format off */
#define CURRENT_RULES \
	.earliest_ms = EARLIEST_EVENT_MS, \
	.opening_seed = 1, \
	.can_add_item = customer_item_can_add, \
	.add_item = customer_item_add, \
	.add_lead = lead_add, \
	.send_signal = signal_send, \
	.precedes = time_precedes, \
	.record_assignment = time_latest, \
	.locate_item = customer_item_locate, \
	.held_of = prospect_held_of, \
	.select_funnel = funnel_select, \
	.reopens_leads = event_reopens_leads, \
	.omit_worked = assignment_omit_worked, \
	.omit_only_owner = assignment_omit_only_owner, \
	.check_queue = assignment_check_queue, \
	.can_reopen = lead_can_reopen, \
	.remember_closure = lead_remember_closure, \
	.count_late_assignment = assignment_count_late, \
	.retract_assignment = lead_uncount_assignment, \
	.drop_late_arrival = visit_drop_late_arrival, \
	.apply_known_contact = lead_apply_known_contact, \
	.funnel_progress = lead_funnel_progress, \
	.await_assignment = lead_await_assignment, \
	.remember_acceptance = lead_remember_acceptance, \
	.is_worked = lead_is_worked, \
	.admit_without_lead = visit_needs_no_lead, \
	.check_partner = visit_check_partner, \
	.number_validation = visit_needs_no_number, \
	.snapshot_partner = visit_snapshot_partner, \
	.send_activity = visit_send_activity, \
	.move_visits = visits_move_later, \
	.follow_lead = visits_follow_lead, \
	.keep_pin = unit_check_keep_pin, \
	.keep_counted_time = lead_keep_counted_time, \
	.keep_visit_scopes = visits_keep_scopes, \
	.count_outcome = deadline_count_outcome, \
	.end_deadline = deadline_end, \
	.partner_has_ended = partner_has_ended, \
	.describe_conflict = registrations_describe_conflict, \
	.convert = conversion_apply, \
	.stamp_version = version_stamp_of, \
	.resolve_deal_change = opportunity_resolve, \
	.record_deal_change = deal_change_record, \
	.has_contact_rules = event_has_contact_rules, \
	.remember_contact = history_remember, \
	.channels_match = contact_channels_match, \
	.is_overruled = listing_is_overruled, \
	.include_day = window_include_day, \
	.count_spans = attribution_count_spans, \
	.first_order_day = recent_orders_first_day
/* clang-format on */

extern const struct rules leads_rules[];
extern const struct input_gate leads_input_gates[];
extern const struct set_gate leads_set_gates[];

static inline const struct rules *rules_of(const struct reference *ref)
{
	return &leads_rules[logic_index(ref, LEADS_LATEST)];
}

/* Returns whether the event being applied happened before a stored time, which is 0 if absent. */
static inline bool happened_before(const struct customer_context *ctx, int64_t stored_ms)
{
	return rules_of(ctx->ref)->precedes(ctx->event->time_ms, stored_ms);
}

#endif
