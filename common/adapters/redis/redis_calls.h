/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Many calls to a Redis Cluster at once, each to the master of its slot: for those who own no
 * shard.
 *
 * All masters get their calls before the first answer is read. MOVED is followed. While a slot
 * moves, a single command follows its key (ASKING); a transaction waits for the end of the move,
 * for redis.timeout.ms at most. Answers live in the arena. An error is an answer, too, unless it
 * says that the cluster cannot serve the slot: that fails with RC_UNAVAILABLE.
 */
#ifndef TALLY_ADAPTERS_REDIS_CALLS_H
#define TALLY_ADAPTERS_REDIS_CALLS_H

#include "common/adapters/redis/redis_nodes.h"

struct redis_call {
	unsigned slot;
	struct str commands; /* in Redis' format */
	unsigned count;      /* of them; several run as one transaction */
	redisReply *answer;  /* of several: a list, or the error for which none was executed */
	struct redis_connection *node; /* the run's own from here on */
	bool asking;
};

struct rc redis_calls_run(struct redis_nodes *, struct redis_call *, size_t count, struct arena *);

/* The same for one call on a connection of the caller's choice: appends it, reads its answer. */
void redis_call_append(const struct redis_call *, struct redis_connection *);
struct rc redis_call_receive(struct redis_call *, struct redis_connection *, struct arena *);

#endif
