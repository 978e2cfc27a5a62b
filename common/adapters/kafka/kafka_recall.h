/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The port's read_at(): records of the input that lie far behind the fold. A lane with a
 * kafka_lookup of its own, so that the shards' fetching goes on undisturbed.
 */
#ifndef TALLY_ADAPTERS_KAFKA_RECALL_H
#define TALLY_ADAPTERS_KAFKA_RECALL_H

#include "common/adapters/kafka/kafka_broker.h"

struct kafka_recall;

/* Takes no thread before the first reading. */
struct kafka_recall *kafka_recall_new(const struct kafka_options *, struct inbox *);
/* NULL is allowed. */
void kafka_recall_free(struct kafka_recall *);
/* The offsets are copied. -> HAPPENED_RECORDS */
void kafka_recall_read(struct kafka_recall *, int32_t partition, uint64_t ticket,
                       const int64_t *offsets, unsigned count);

#endif
