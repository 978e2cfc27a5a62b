/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A round of commands of somebody who owns no shard, the same for a single Redis and a cluster:
 * add them, send them, receive the answers.
 *
 * Keys are named without prefix and tag, and what is added is copied. Errors are answers like any
 * other; what fails is the way to Redis, with RC_UNAVAILABLE or RC_REFUSED, and the round is empty
 * then. Options are borrowed. Not thread-safe.
 */
#ifndef TALLY_ADAPTERS_REDIS_ROUND_H
#define TALLY_ADAPTERS_REDIS_ROUND_H

#include "common/adapters/redis/redis_spread.h"

struct redis_round {
	const struct redis_options *options;
	struct redis_nodes nodes;
	unsigned count;
	bool together;
	bool unread;         /* it was sent */
	struct buf commands; /* for a single Redis */
	/* For a cluster; else NULL. */
	struct redis_spread *spread;
	struct redis_errand *errands;
	size_t room;
	struct arena memory;
};

/* It stays where it is from here on. */
void redis_round_init(struct redis_round *, const struct redis_options *);
void redis_round_release(struct redis_round *);

/* Returns the command's number, from 0. */
unsigned redis_round_add(struct redis_round *, struct str verb, struct str name,
                         const struct str *more, unsigned count);
/* A step of SCAN over the names that begin so; they come with the prefix, without a tag. */
unsigned redis_round_add_scan(struct redis_round *, struct str cursor, struct str beginning,
                              int64_t count);
/* together: as one transaction; in a cluster as one of each shard. */
struct rc redis_round_send(struct redis_round *, bool together);
/* One answer a command, in the arena. The next round is empty. */
struct rc redis_round_receive(struct redis_round *, struct arena *, redisReply ***out);
/* Empties a round whose answers are not wanted. */
void redis_round_forget(struct redis_round *);

#endif
