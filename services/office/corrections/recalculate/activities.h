/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the recorded activities and the visits that count for a payee, with their stored terms.
 *
 * They have no index, so Redis is scanned, but only if some pay can depend on them. Errors are
 * those of query.h.
 */
#ifndef TALLY_CORRECTIONS_ACTIVITIES_H
#define TALLY_CORRECTIONS_ACTIVITIES_H

#include "services/lib/replay/record_reader.h"
#include "services/lib/session/session.h"
#include "services/office/corrections/recalculate/terms.h"

struct activity_name {
	struct str payee_id, activity, activity_id;
	struct str customer_key; /* This is present only for a visit. */
};

struct stored_activity {
	struct activity_name name;
	int64_t time_ms, level, plan_version;
	struct str rating, plan_id; /* The plan is absent if the activity earned nothing. */
	struct units units;
};

/* The control record that recalculates an activity, a customer's item or a cost. It borrows
 * its IDs. */
struct activity_control {
	const struct worker *worker;
	struct str key;
	const struct record_type *type;
	union {
		struct tallyworks_activity_recalculated activity;
		struct tallyworks_visit_recalculated visit;
		struct tallyworks_item_recalculated item;
		struct tallyworks_cost_recalculated cost;
	} data;
};

/* Scans Redis for one kind of document, but fails if its worker is still rebuilding them. */
struct rc documents_scan(struct session *, const struct document_visitor *);
/* An activity is valid only during the call, and can be visited more than once. */
struct rc activities_each(struct session *, const struct reference *,
                          void (*visit)(void *self, const struct stored_activity *), void *self);
/* Visits the activities that a preview has in memory, instead of those in Redis. */
struct rc activities_each_changed(struct preview *, const struct reference *,
                                  void (*visit)(void *self, const struct stored_activity *),
                                  void *self);
bool activity_passes(const struct stored_activity *, const struct order_filter *);
bool activity_is_outdated(const struct stored_activity *, const struct reference *, bool units);
/* An activity for which no plan pays can affect only the contests of its units. */
bool activity_terms_affect_pay(const struct stored_activity *, const struct reference *);
struct activity_control activity_control_of(const struct activity_name *, int64_t pin, bool units);

#endif
