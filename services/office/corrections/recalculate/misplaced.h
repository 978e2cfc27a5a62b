/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the leads, visits, opportunities, complaints, enquiries, survey answers and costs that
 * have other organizational units or exchange rates than the reference data gives them.
 *
 * They have no index, so a backdated change scans Redis for the kinds of record that it can move.
 * There can be millions, so they are never listed in memory. Errors are those of session.h.
 */
#ifndef TALLY_CORRECTIONS_MISPLACED_H
#define TALLY_CORRECTIONS_MISPLACED_H

#include "services/office/corrections/recalculate/activities.h"
#include "services/office/corrections/recalculate/change_scope.h"

struct misplaced_search {
	const struct reference *ref;
	struct order_filter filter;
	const struct change_scope *scope; /* If set, only the moves that it covers are found. */
	/* This receives the control record that moves each record, which is valid only during the
	 * call. A record can be repeated. After a failure, the callback is not called again. */
	struct rc (*visit)(void *self, const struct activity_control *);
	void *self;
};

struct rc misplaced_each(struct session *, const struct misplaced_search *);
/* Searches the records that a preview has in memory, instead of those in Redis. */
struct rc misplaced_each_changed(struct preview *, const struct misplaced_search *);
/* An installation need not have the topic of a worker that it does not run. */
struct rc worker_has_topic(struct session *, const struct worker *, bool *out);
/* Returns true if any pay can depend on the totals that such records add to a unit. */
bool misplaced_can_affect_pay(const struct reference *);

#endif
