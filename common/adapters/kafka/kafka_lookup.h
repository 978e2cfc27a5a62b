/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Single records of a topic by their offsets, read_committed.
 *
 * A consumer of its own, which joins no group. The first call opens it, so it costs nothing where
 * nothing is looked up, and it is kept, so that the next record costs one fetch. Calls block,
 * KAFKA_LOOKUP_TIMEOUT_MS at most. Not thread-safe.
 */
#ifndef TALLY_ADAPTERS_KAFKA_LOOKUP_H
#define TALLY_ADAPTERS_KAFKA_LOOKUP_H

#include "common/adapters/kafka/kafka_broker.h"

#define KAFKA_LOOKUP_TIMEOUT_MS 10000 /* old records may come from object storage */

struct kafka_lookup;

/* Options and the flag are borrowed; the topic has its prefix. A call ends early once the flag is
 * set; NULL: never. */
struct kafka_lookup *kafka_lookup_new(const struct kafka_options *, const char *topic,
                                      const atomic_bool *stopping);
/* NULL is allowed. */
void kafka_lookup_free(struct kafka_lookup *);

/* The record, copied into the arena. RC_NOT_FOUND: there is none at the offset; *log_start is set
 * then, and is above the offset where the record was deleted. */
struct rc kafka_lookup_at(struct kafka_lookup *, int32_t partition, int64_t offset, struct arena *,
                          struct message *out, int64_t *log_start);

#endif
