/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The way of a worker's calls to the Redis that has their shard.
 *
 * With a single Redis that is the one connection. In a cluster a shard is bound to the master of
 * its slot, and only after a look: the slot must stand still, and must not have lost keys in a move
 * (redis_guard.h); if it may have, R is set to `torn` first. The look is repeated on each new
 * connection and after each failure, a short form of it twice in idle.check.ms. While a slot moves
 * its shard waits: ASKING is never sent. A router belongs to one thread; the routers of a process
 * share their guards. Options are borrowed.
 */
#ifndef TALLY_ADAPTERS_REDIS_ROUTER_H
#define TALLY_ADAPTERS_REDIS_ROUTER_H

#include "common/adapters/redis/redis_connection.h"

struct redis_route {
	struct redis_connection *connection; /* open */
	const struct redis_options *options; /* their prefix ends with the shard's tag, if any */
	uint32_t look;                       /* while it stays the same, so does the server */
};

struct redis_router;
/* sibling: the router whose guards it shares, and which outlives it; or NULL. */
struct redis_router *redis_router_new(const struct redis_options *, struct redis_router *sibling);
/* NULL is allowed. */
void redis_router_free(struct redis_router *);

/* Fails with words where the shard has to wait. No answers may be unread. */
struct rc redis_router_open(struct redis_router *, int32_t partition, struct redis_route *out);
/* Is the shard's route known without asking anybody? Its options are set in any case. */
bool redis_router_knows(struct redis_router *, int32_t partition, struct redis_route *out);
/* The shard's next call waits for a look. */
void redis_router_unbind(struct redis_router *, int32_t partition);

#endif
