/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Deadlines of leads and complaints, measured in working time or in days.
 *
 * A deadline stays in its list while its clock runs or its alert is active.
 *
 * Source of the rules: docs/reference/rules/leads.md, "Deadlines"; docs/reference/rules/alerts.md,
 * "Alerts".
 */
#ifndef TALLY_LEADS_DEADLINE_H
#define TALLY_LEADS_DEADLINE_H

#include "services/leads/core/context.h"

enum step { STEP_ASSIGN, STEP_ACCEPT, STEP_TOUCH, STEP_FOLLOW, STEP_REPLY, STEP_RESOLVE };

/* The lead or complaint that has the deadlines. The other pointer is NULL. */
struct subject {
	struct prospect_lead *lead;
	struct prospect_complaint *complaint;
};
struct subject lead_subject(struct prospect_lead *);
struct subject complaint_subject(struct prospect_complaint *);
/* Returns the subject's scopes, including its owner's organizational units at this time. */
struct prospect_scope subject_scope(const struct customer_context *, struct subject, int64_t at_ms);

void deadline_start(const struct customer_context *, struct subject, enum step);
/* Makes the step's alert critical now, even if the step has no deadline. A running clock continues,
 * and still decides whether the step counts as met or missed. */
void deadline_raise_alert(const struct customer_context *, struct subject, enum step);
/* Completes the step. It counts as met if its clock was still running. */
void deadline_met(const struct customer_context *, struct subject, enum step);
/* Cancels the deadline and its alert, without counting it as met or missed. */
void deadline_stop(const struct customer_context *, struct subject, enum step);
void deadline_end_all(const struct customer_context *, struct subject);
/* Removes a stopped or met deadline and resolves its alert. */
void deadline_end(const struct customer_context *, struct subject, struct prospect_deadline *);
/* The outcome counts on the due date, in the organizational units of that time. */
void deadline_count_outcome(const struct customer_context *, struct subject, int64_t due_ms,
                            const struct lead_figures *outcome);

/* Returns the time of the next warning or expiry, or 0 if no clock is running. */
int64_t deadlines_due_ms(const struct prospect *);
/* Processes one warning or expiry that is due now, and returns false if there is none. Sets
 * *neglected to the lead if its owner missed the `accept` or `follow` deadline. */
bool deadline_escalate_due(const struct customer_context *, struct prospect_lead **neglected);

#endif
