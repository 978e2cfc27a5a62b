/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Assignment of leads to owners, manually or through a round-robin queue (a rota).
 *
 * Source of the rules: docs/reference/rules/leads.md, "Assignment".
 */
#ifndef TALLY_LEADS_ASSIGNMENT_H
#define TALLY_LEADS_ASSIGNMENT_H

#include "services/leads/core/context.h"

apply_fn on_lead_assigned, on_lead_returned;

/* Returns the queue of the first matching routing row, or an absent string if there is none. */
struct str assignment_queue(const struct customer_context *, const struct prospect_scope *,
                            bool for_visit);
/* Adds the customer, time and cause to the request, and sends it to its queue. */
void assignment_request(const struct customer_context *, struct turn);
/* Raises the alert of the `assign` step if the queue cannot give the lead an owner. */
void assignment_check_queue(const struct customer_context *, struct prospect_lead *,
                            struct str rota_id);

/* Makes a historical lead an ordinary one, if the event happened after the lead was loaded. */
void lead_resume(const struct customer_context *, struct prospect_lead *);
/* Leaves the lead without an owner, and asks its queue for one. */
void lead_unassign(const struct customer_context *, struct prospect_lead *);
void lead_assign(const struct customer_context *, struct prospect_lead *, struct str payee_id,
                 int64_t time_ms, bool by_rota);
/* Assigns the lead manually, at the event's time. A won or closed lead keeps its state. */
void lead_change_owner(const struct customer_context *, struct prospect_lead *,
                       struct str payee_id);
/* Dates the current assignment at the event's time, without counting it again. The work restarts
 * if all of it was done before that time. */
void lead_renew_assignment(const struct customer_context *, struct prospect_lead *);
/* Clears the closure's times and reason. The caller sets the state. */
void lead_forget_closure(struct prospect_lead *);
/* Sets the state and starts the deadlines that follow from the stored owner and contacts. */
void lead_activate(const struct customer_context *, struct prospect_lead *);
/* Requests an owner for an open lead that now matches another queue. */
void lead_reroute(const struct customer_context *, struct prospect_lead *);
/* Returns the lead to its queue after a missed deadline. */
void lead_reclaim(const struct customer_context *, struct prospect_lead *);
/* Counts the event's assignment, which does not change the owner, if it is the lead's earliest. */
void assignment_count_first(const struct customer_context *, struct prospect_lead *,
                            struct str payee_id);
/* Does the same, but counts only the earlier of two consecutive assignments to one person. */
void assignment_count_late(const struct customer_context *, struct prospect_lead *,
                           struct str payee_id);

/* Returns the time of the latest assignment that can reopen the lead, or 0. */
int64_t assignment_worked_ms(const struct prospect_lead *);
/* Stores that time as a flag if it equals the time of the latest manual change, as is usual. */
void assignment_omit_worked(struct prospect_lead *);
void assignment_omit_only_owner(struct prospect_lead *);

#endif
