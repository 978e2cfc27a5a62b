/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Commands that name keys as a single Redis has them, answered by a cluster: each goes to the shard
 * that has its key, or to all that have a part of it (redis_place.h, redis_parts.h).
 *
 * How many partitions a topic has is read from the metas of its first shards; where none of them
 * says it, nothing was written yet, and shard 0 answers for all. Answers live in the arena.
 * Failures are those of redis_calls.h. Not thread-safe.
 */
#ifndef TALLY_ADAPTERS_REDIS_SPREAD_H
#define TALLY_ADAPTERS_REDIS_SPREAD_H

#include "common/adapters/redis/redis_nodes.h"
#include "common/adapters/redis/redis_parts.h"

struct redis_errand {
	struct str name;                /* without prefix and tag; of SCAN: how the names begin */
	struct redis_question question; /* of SCAN: cursor and count */
};

struct redis_spread;
/* The nodes are borrowed. */
struct redis_spread *redis_spread_new(struct redis_nodes *);
/* NULL is allowed. */
void redis_spread_free(struct redis_spread *);

/* One answer an errand. together: what goes to one shard is one transaction. */
struct rc redis_spread_run(struct redis_spread *, const struct redis_errand *, unsigned count,
                           bool together, struct arena *, redisReply **answers_out);
/* The whole name; "*" stands for the partition of a key that comes in parts, or is not known. */
struct rc redis_spread_name(struct redis_spread *, struct str name, struct arena *,
                            struct str *out);
/* A number that changes when a shard gets another master, or the masters another order.
 * RC_TRY_AGAIN: a shard's slot is moving. */
struct rc redis_spread_layout(struct redis_spread *, struct arena *, uint64_t *out);

#endif
