/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lookups that span the history of contests, plans and teams. Records belong to the store, lists
 * live in the given arena, and nothing here can fail.
 */
#ifndef TALLY_REFERENCE_PAY_RULES_H
#define TALLY_REFERENCE_PAY_RULES_H

#include "common/codec/record.h"
#include "common/reference/reference.h"

/* Returns true if a contest or pool was ever published. Only tools may use it: it has no pin. */
bool reference_store_has_awards(const struct reference_store *);
/* Does the same for one contest. */
bool reference_store_has_contest(const struct reference_store *, struct str contest_id);
/* Does the same for draws. */
bool reference_store_has_draws(const struct reference_store *);
/* Returns the broker's time since which aggregates have been kept for this kind of period. It is 0
 * if they always were, and INT64_MAX if they are not kept now. Only tools may use it. */
int64_t reference_store_period_since_ms(const struct reference_store *, enum period_kind);
/* Returns true if any plan has ever had a component with `on: formula` or a sales formula. */
bool reference_has_window_formulas(const struct reference *);
bool reference_has_sales_formulas(const struct reference *);
/* Returns true if a pay run precedes the pin. A close's pin follows every run that it deducts. */
bool reference_has_pay_runs(const struct reference *);
/* Returns true if payouts need the approval of a second person. */
bool reference_requires_approval(const struct reference *);
/* Returns true if a contest on the measure is effective at this time or later. An absent measure
 * matches every contest. */
bool reference_has_contest_on(const struct reference *, struct str measure, int64_t from_ms);

/* All units to which a person has ever been assigned, including by replaced records. */
struct unit_history {
	struct str_list ids;
	bool moved; /* If this is false, the person has always been in all of these units. */
};
struct unit_history reference_unit_history(const struct reference *, struct str payee_id,
                                           struct arena *);
/* Returns the sorted IDs of the people in a team. An empty list of levels accepts every level. */
struct str_list reference_team_members(const struct reference *, struct str team_id,
                                       const struct int_list *levels, int64_t at_ms,
                                       struct arena *);

/* Each function is optional. */
struct pay_rule_visitor {
	void *self;
	void (*plan)(void *self, const struct plan_defined *);
	void (*contest)(void *self, const struct contest_defined *);
	void (*pool)(void *self, const struct pool_defined *);
};
/* Visits the records that are effective in [from_ms, end_ms), possibly more than once. */
void reference_each_pay_rule(const struct reference *, int64_t from_ms, int64_t end_ms,
                             const struct pay_rule_visitor *);
/* Visits the scorecards of all times. */
void reference_each_scorecard(const struct reference *,
                              void (*each)(void *self, const struct scorecard_defined *),
                              void *self);

#endif
