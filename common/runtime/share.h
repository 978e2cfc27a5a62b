/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One shard's part of a limit that all shards of a process share (common/base/limits.h).
 *
 * Changes of one figure fall together the more, the more events a batch has, and each transaction
 * and flush has its price. So a process with few shards gives each of them more, and an event costs
 * the same on any number of processes. From SHARES_MOST on a part would get too small to be worth
 * its price: it stays as it is, and what all batches hold together is the limit.
 *
 * Limits of memory are those of a process that has all partitions. One with fewer takes its part,
 * so that further processes need little more memory for the same partitions.
 */
#ifndef TALLY_RUNTIME_SHARE_H
#define TALLY_RUNTIME_SHARE_H

#include <stddef.h>

#define SHARES_MOST 8
#define PARTS_MOST 4 /* with less, transactions would be too small */

static inline size_t share_of(size_t limit, unsigned shards)
{
	if (shards > SHARES_MOST)
		shards = SHARES_MOST;
	return shards ? limit / shards : limit;
}

/* A process's part of a limit of memory; partitions 0: not known yet. */
static inline size_t part_of(size_t limit, unsigned shards, unsigned partitions)
{
	size_t part = share_of(limit, partitions) * shards, least = limit / PARTS_MOST;

	if (part < least)
		return least;
	return part < limit ? part : limit;
}

/* The same for what waits for a transaction, as if it had one shard more: each process has
 * transactions of its own, and their price is the same however little they carry. */
static inline size_t transaction_part_of(size_t limit, unsigned shards, unsigned partitions)
{
	return part_of(limit, shards + 1, partitions);
}

#endif
