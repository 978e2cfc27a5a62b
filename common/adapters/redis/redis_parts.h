/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A command on a key that comes in parts, one of each shard (redis_place.h): what each part is
 * asked, and the answer that one whole key would have given. A field or member is in one part only.
 * Pure functions; what they return lives in the arena.
 */
#ifndef TALLY_ADAPTERS_REDIS_PARTS_H
#define TALLY_ADAPTERS_REDIS_PARTS_H

#include <hiredis/hiredis.h>

#include "common/base/arena.h"
#include "common/base/rc.h"

/* A command without its key. */
struct redis_question {
	struct str verb;
	const struct str *more;
	unsigned count;
};

/* The parts from `first` on are asked the same. */
struct redis_parts {
	struct redis_question question;
	int32_t first, count;
};

/* RC_PROTOCOL: parts cannot answer such a command. */
struct rc redis_parts_ask(const struct redis_question *, int32_t partitions, struct arena *,
                          struct redis_parts *out);
/* One answer of each part that was asked; of errors the first counts. */
redisReply *redis_parts_merge(const struct redis_question *, int32_t partitions,
                              redisReply *const *answers, struct arena *);

/* A scan goes through parts, or masters, one after the other; its cursor is "<number>:<their own>",
 * and "0" at both ends. Returns the number, and leaves their own. */
int32_t redis_cursor_split(struct str *cursor);
/* Turns the cursor of a page, which came from the given one of so many, into such a one. */
void redis_cursor_join(redisReply *page, int32_t number, int32_t count, struct arena *);

#endif
