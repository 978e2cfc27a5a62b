/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the indexes of orders, and checks whether a worker's indexes can be trusted.
 *
 * The indexes include archived, cancelled and voided orders. These functions do not touch the
 * query's queue. Results live in the query's arena, and errors are those of query.h.
 */
#ifndef TALLY_QUERY_INDEXES_H
#define TALLY_QUERY_INDEXES_H

#include "services/lib/query/shards.h"
#include "services/shared/indexing.h"

enum index_state {
	INDEX_READY,
	INDEX_NOT_BUILT,  /* tallyctl upgrade has not indexed the existing data yet. */
	INDEX_REBUILDING, /* Redis lacks some of the worker's state. */
	INDEX_NO_STATE,   /* Redis has no state of the worker, which may never have run. */
};

/* Returns NULL if the worker has no indexes. */
const struct worker_index *index_of_worker(const struct worker *);
/* The worker must have indexes. */
struct rc index_state_read(const struct query *, const struct worker *, enum index_state *out);

struct payee_orders_request {
	struct str payee_id;     /* A seller, a payee in a role, or "partner:<partner_id>". */
	int64_t from_ms, end_ms; /* The range of order dates. An end of 0 means no limit. */
	int64_t offset, count;
};

struct order_page {
	struct str_list ids;
	int64_t total; /* The number of orders on all pages. */
	bool complete; /* If this is false, the index is not ready and orders may be missing. */
};

/* Reads one page of a payee's orders, paid or not, newest first, for each request. */
struct rc payee_orders_read(const struct query *, const struct payee_orders_request *,
                            unsigned count, struct order_page *out);

/* Returns the key that lists the orders placed, paid, refunded or credited on a UTC day. */
struct key_spec day_orders_key(int32_t utc_day, struct arena *);

#endif
