/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How tools and the dashboard follow the offset of an archived entity to its document.
 *
 * The broker is asked by the first call only, and the record that was read last is kept: offsets
 * in their order cost one fetch a record. Calls block; failures are the broker's, and RC_NOT_FOUND
 * where the document is not at the offset. Not thread-safe.
 */
#ifndef TALLY_HOST_ARCHIVE_READER_H
#define TALLY_HOST_ARCHIVE_READER_H

#include "common/adapters/kafka/kafka_broker.h"
#include "common/runtime/worker.h"

/* Where an archived entity is. */
struct archived {
	struct str id;
	int32_t partition;
	int64_t offset;
};

struct archive_reader;

/* Options and entity are borrowed; the topic, its worker's input, has its prefix. */
struct archive_reader *archive_reader_new(const struct kafka_options *, const char *topic,
                                          const struct entity *);
/* NULL is allowed. */
void archive_reader_free(struct archive_reader *);

/* The document as Redis had it, in the arena. */
struct rc archive_reader_document(struct archive_reader *, const struct archived *, struct arena *,
                                  struct str *out);
/* The whole record, in the arena: for a replay's sink. */
struct rc archive_reader_record(struct archive_reader *, int32_t partition, int64_t offset,
                                struct arena *, struct message *out);

#endif
