/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sales pipeline: the aggregates, index and close deadlines of open opportunities.
 *
 * A handler calls pipeline_remove() before it changes an opportunity, and pipeline_add()
 * afterwards. Both accept an opportunity in any state. Nothing here fails.
 *
 * Source of the rules: docs/reference/rules/leads.md, "Pipeline".
 */
#ifndef TALLY_LEADS_PIPELINE_H
#define TALLY_LEADS_PIPELINE_H

#include "services/leads/core/unit_check.h"

void pipeline_remove(const struct customer_context *, struct prospect_opportunity *);
void pipeline_add(const struct customer_context *, struct prospect_opportunity *);
/* Returns whether a version with the same state would count exactly as the stored deal does. */
bool pipeline_is_current(const struct customer_context *, const struct prospect_opportunity *stored,
                         const struct prospect_opportunity *version, int64_t as_of_ms);

/* Returns the time at which the next listed opportunity becomes overdue, or 0 if none does. */
int64_t pipeline_due_ms(const struct prospect *);
/* Raises the alert of an opportunity that has just become overdue. Returns false otherwise. */
bool pipeline_escalate(const struct customer_context *, struct prospect_opportunity *);
/* Does the same for the first such opportunity in the prospect document. */
bool pipeline_escalate_due(const struct customer_context *);

/* Lists the opportunity in a sorted set. A score of 0 removes it. */
void opportunity_set_score(const struct customer_context *, struct str key,
                           const struct prospect_opportunity *, int64_t score);
/* Moves the opportunity's forecast, as scope_move() does. */
void pipeline_move(const struct customer_context *, struct prospect_opportunity *,
                   const struct prospect_scope *named);
void pipeline_check_units(struct unit_check *, struct prospect_opportunity *);
/* Checks the `amount` of an opportunity in a foreign currency. */
void pipeline_check_rate(struct unit_check *, struct prospect_opportunity *);

#endif
