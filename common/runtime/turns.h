/* SPDX-License-Identifier: Apache-2.0 */
/*
 * In which order the shards of a process take records: the one that has had the fewest bytes goes
 * first.
 *
 * In a backlog shards wait for their fetches at different times. Unless they make up for that they
 * drift weeks apart in event time, and a day's figures are written again for each of them. A shard
 * makes up for `credit` bytes at most, which bounds how long the others wait.
 */
#ifndef TALLY_RUNTIME_TURNS_H
#define TALLY_RUNTIME_TURNS_H

#include <stdbool.h>
#include <stdint.h>

struct turn {
	int32_t partition;
	int64_t had; /* bytes */
};

struct turns {
	struct turn *order; /* by `had`; of equal ones, who took last stands last */
	unsigned count, room;
	int64_t credit;
	int64_t most; /* that one has had */
};

void turns_init(struct turns *, int64_t credit);
void turns_release(struct turns *);
/* A further shard; it stands level with the one that has had most. */
void turns_add(struct turns *, int32_t partition);
/* The shard at this place took records, and its log has more. */
void turns_took(struct turns *, unsigned place, int64_t bytes);
/* It took the last ones: those that come next wait for nobody's backlog. */
void turns_took_all(struct turns *, unsigned place);
/* What another shard may have had at most to go on while the one at this place is waited for. */
int64_t turns_lead(const struct turns *, unsigned place);

#endif
