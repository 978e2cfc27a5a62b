/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads stored visits, and the latest versions of the records outside orders, from Redis. Results
 * live in the query's arena, and errors are those of query_run().
 */
#ifndef TALLY_CORRECTIONS_STORED_VERSIONS_H
#define TALLY_CORRECTIONS_STORED_VERSIONS_H

#include "events.h"
#include "services/lib/query/query.h"

/* A visit is stored either in its customer's document or under a key of its own. */
struct visit_lookup {
	struct str visit_id;
	const struct prospect *customer;
	const struct stored_item *evicted;
};

struct visit_lookup visit_lookup_start(struct query *, struct str customer_key,
                                       struct str visit_id);
/* Call this after the query has run. Returns NULL if the visit is not stored. */
const struct prospect_visit *visit_lookup_result(const struct visit_lookup *);

struct version_lookup {
	const struct record_type *type; /* The type of the record's events. */
	struct str key, id;
	struct str name; /* Only an activity has a name. */
	const struct prospect *customer;
	const struct stored_item *evicted;
	const struct paid_activity *activity;
	const struct cost *cost;
};

/* Names the record of an event. Returns false if the event does not identify such a record. */
bool version_lookup_init(struct version_lookup *, const struct envelope *, struct str key,
                         struct arena *);
void version_lookup_start(struct query *, struct version_lookup *);
/* Call this after the query has run. Returns NULL if the record has no version. */
const struct record_version *version_lookup_result(const struct version_lookup *);

#endif
