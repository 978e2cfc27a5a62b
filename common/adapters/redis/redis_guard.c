/* SPDX-License-Identifier: Apache-2.0 */
#include "common/adapters/redis/redis_guard.h"

#include <stddef.h>

static bool remembers(const struct guard *guard, struct sighting seen)
{
	return guard->moving || seen.now_ms < guard->until_ms;
}

static void forget_in_time(struct guard *guard, struct sighting seen)
{
	if (remembers(guard, seen))
		return;
	guard->kept_keys = 0;
	guard->doubt = false;
}

static bool is_watched(const struct guard *guard, struct sighting seen)
{
	return guard->seen_ms && seen.now_ms - guard->seen_ms <= seen.gap_most_ms;
}

static void keep(struct guard *guard, int64_t keys)
{
	if (keys > guard->kept_keys)
		guard->kept_keys = keys;
}

void guard_saw_moving(struct guard *guard, struct sighting seen)
{
	forget_in_time(guard, seen);
	if (is_watched(guard, seen))
		keep(guard, guard->last_keys);
	else
		guard->doubt = true;
	keep(guard, seen.keys);
	guard->moving = true;
	guard->seen_ms = seen.now_ms;
}

void guard_saw_gone(struct guard *guard, struct sighting seen)
{
	if (seen.server == guard->server && is_watched(guard, seen))
		guard_saw_moving(guard, seen);
}

bool guard_saw_still(struct guard *guard, struct sighting seen)
{
	if (guard->moving || seen.server != guard->server)
		return false;
	guard->last_keys = seen.keys;
	guard->seen_ms = seen.now_ms;
	return true;
}

/* On the server that was judged, fewer keys are the shard's own doing. */
const char *guard_judge(const struct guard *guard, struct sighting seen)
{
	if (!remembers(guard, seen) || (!guard->moving && seen.server == guard->server))
		return NULL;
	if (guard->doubt)
		return "the slot moved, and it is not known whether it kept all its keys";
	return seen.keys < guard->kept_keys ? "the slot has fewer keys than before it moved" : NULL;
}

/* The mark `torn` is a write like any other: a replica that takes over may not have it. */
void guard_settle(struct guard *guard, struct sighting seen, bool torn)
{
	forget_in_time(guard, seen);
	if (guard->moving || torn)
		guard->until_ms = seen.now_ms + GUARD_GRACE_MS;
	if (guard->moving)
		keep(guard, seen.keys);
	guard->doubt = guard->doubt || torn;
	guard->moving = false;
	guard->server = seen.server;
	guard->last_keys = seen.keys;
	guard->seen_ms = seen.now_ms;
}
