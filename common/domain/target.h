/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses scopes, and looks up single values in a scope's published targets.
 *
 * All functions are pure. A target of 0 means that there is no target.
 */
#ifndef TALLY_DOMAIN_TARGET_H
#define TALLY_DOMAIN_TARGET_H

#include "events.h"

#define TARGET_WEEKS 53
/* Costs and close dates may lie in the future. Rows further ahead than this get no snapshot, which
 * bounds the size of `target:` keys. The next row of their period includes them. */
#define TARGET_AHEAD_DAYS 366

/* Splits a scope such as "team:team-1". Returns false if it is not a valid scope. */
bool scope_parse(struct str scope, struct str *kind, struct str *id);

/* Returns NULL if the target is NULL or has no such row. */
const struct target_defined_row *target_find_row(const struct target_defined *, struct str measure,
                                                 int64_t year);
/* Returns true if the row, which may be NULL, has a target or an explicit 0 for the month, which is
 * counted from 1. */
bool target_states_month(const struct target_defined_row *, int month);
/* These return the target of the month or ISO week containing the day. The record may be NULL. */
int64_t target_of_month(const struct target_defined *, struct str measure, int32_t day);
int64_t target_of_week(const struct target_defined *, struct str measure, int32_t day);
/* Returns the year to which the ISO week containing the day belongs. */
int32_t target_week_year(int32_t day);
/* Returns the targets with the campaign's budget in the months that have no `spend` target. The
 * budget is divided by days, and is filled in for the year of `day` and the two adjacent years.
 * Either record may be NULL. */
const struct target_defined *target_with_budget(const struct target_defined *,
                                                const struct campaign_budget *, int32_t day,
                                                struct arena *);
/* Returns the sum of those budgets over the campaign's months. The target may be NULL. */
int64_t target_whole_budget(const struct target_defined *, const struct campaign_budget *);

#endif
