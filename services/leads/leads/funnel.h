/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Counts the steps that a lead has reached, on the day of its creation. A step counts for the
 * lead's scopes, for its first owner, and for that owner's organizational units. The lead also
 * records its other counts, so that voiding it can subtract them.
 *
 * Source of the rules: docs/reference/rules/leads.md, "The funnel".
 */
#ifndef TALLY_LEADS_FUNNEL_H
#define TALLY_LEADS_FUNNEL_H

#include "common/domain/funnel_steps.h"
#include "services/leads/core/unit_check.h"

struct funnel_progress {
	unsigned position;
	bool unqualified; /* In the default funnel, a contact does not imply qualification. */
};

static inline bool lead_wins_are_reversible(const struct prospect_lead *lead)
{
	return lead->internal.has_steps || lead->internal.reversible;
}

/* Stores the company's own funnel at the lead's time, if the company had one. */
void funnel_select(const struct customer_context *, struct prospect_lead *);
struct funnel lead_funnel(const struct prospect_lead *);
/* Returns whether the step itself has happened, whether or not the lead's funnel has that step. */
bool lead_has_reached(const struct prospect_lead *, enum funnel_step);
bool lead_step_implies_contact(const struct prospect_lead *, enum funnel_step);
/* Returns the time of the latest contact or step that implies a contact, or 0. */
int64_t lead_contact_ms(const struct prospect_lead *);
/* Returns the position of the furthest step that the lead has reached, apart from one step. */
unsigned lead_furthest_position(const struct prospect_lead *, enum funnel_step except);
/* Returns the steps in which the lead should count. */
struct funnel_progress lead_funnel_progress(const struct prospect_lead *);
/* Counts the lead in the furthest step that it has reached and in all earlier steps, and subtracts
 * it from the later steps. Call this after every change that lead_has_reached() depends on. */
void funnel_update(const struct customer_context *, struct prospect_lead *);
/* Moves the funnel to this owner, and to the units that the owner had at the time. */
void funnel_move_to_owner(const struct customer_context *, struct prospect_lead *,
                          struct str payee_id, int64_t time_ms);
/* Moves the funnel to this owner if the assignment is the earliest so far. An owner from the
 * time of creation always remains the first. */
void funnel_credit_owner(const struct customer_context *, struct prospect_lead *,
                         struct str payee_id, int64_t time_ms);
/* Counts an assignment, a return or a deadline's outcome for the payee and their units. */
void lead_count(const struct customer_context *, struct prospect_lead *, struct str payee_id,
                int64_t time_ms, const struct lead_figures *change);
/* Counts the assignment to the lead's new owner. */
void lead_count_owner(const struct customer_context *, struct prospect_lead *);
/* Returns the count of the current assignment, for a lead from before logic version 6. Such a lead
 * records no other counts. */
struct pinned_count lead_assignment(struct prospect_lead *);
/* Call this before `assigned_ms` changes without a new count. */
void lead_keep_counted_time(const struct customer_context *, struct prospect_lead *);
/* Subtracts an assignment that lead_count() has added. Returns false if there is none. */
bool lead_uncount_assignment(const struct customer_context *, struct prospect_lead *,
                             struct str payee_id, int64_t time_ms);
/* Subtracts the lead's steps and everything that lead_count() has added. */
void funnel_remove(const struct customer_context *, struct prospect_lead *);
/* Reverses funnel_remove(), in the lead's current scopes. Both functions ignore a voided lead. */
void funnel_restore(const struct customer_context *, struct prospect_lead *);
/* Marks the lead as voided, and subtracts its counts. */
void funnel_void(const struct customer_context *, struct prospect_lead *, int64_t time_ms);
/* Reverses funnel_void(). The lead must be voided. */
void funnel_unvoid(const struct customer_context *, struct prospect_lead *);

#endif
