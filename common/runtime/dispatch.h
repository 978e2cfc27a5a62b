/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sealed batches as they go out with one transaction: their sums added up, their outputs numbered.
 *
 * The more partitions, the fewer rows of a figure meet in one shard. What several shards tell with
 * a transaction is committed together, so it is added up once more, and each partition gets one
 * block of it, an output of the first shard that has a row for it. Every shard that tells sends a
 * block, though: how far its sums are out can then be read from the log where K is lost.
 *
 * The batches keep their rows as they are. After an abort they are dispatched anew, in whatever
 * company. What is made here lives in the batches until then.
 */
#ifndef TALLY_RUNTIME_DISPATCH_H
#define TALLY_RUNTIME_DISPATCH_H

#include "common/runtime/batch.h"

/* On sums of several shards: "<partition>/<offset>" of the last record of each, between spaces. */
#define SUMMED_HEADER "tw-summed"

/* At most one batch of each shard, as shard_next_batch() gave them. */
void dispatch(struct batch *const *, unsigned count);

#endif
