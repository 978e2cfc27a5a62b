/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The manifest of one backup: the extent of every partition, the workers' committed offsets, and
 * the data files that this backup added to the previous one.
 *
 * Everything that a manifest points to belongs to the arena that it was built or decoded with.
 */
#ifndef TALLY_TALLYCTL_MANIFEST_H
#define TALLY_TALLYCTL_MANIFEST_H

#include "common/runtime/cursor.h"
#include "common/runtime/fingerprint.h"
#include "services/lib/session/topology.h"

#define BACKUP_FORMAT 1
#define BACKUP_FORMAT_INCOMPLETE 2 /* Older programs must not restore such a backup. */

struct manifest_partition {
	int64_t end;    /* The backup has all committed records below this offset. */
	int64_t recent; /* Only records from this offset on can be late outputs. */
	struct fingerprint last_record;
	int64_t committed; /* K, for the input of a worker. */
	struct cursor_metadata metadata;
	bool offset_lost; /* The group had no valid offset, so K and its metadata are zero. */
	bool has_gap;     /* A rebuild would need records that an incomplete backup lacks. */
};

struct manifest_topic {
	const char *name, *id;
	bool is_input;
	int64_t max_message_bytes;
	int32_t partition_count;
	struct manifest_partition *partitions;
	const char *retention_ms, *retention_bytes; /* NULL selects the standard setting. */
	int64_t deleted; /* Offsets that Kafka deleted before they were backed up. */
};

struct manifest_file {
	const char *name;
	int64_t bytes, records;
};

struct manifest {
	int64_t number;       /* Backups in a directory count from 1. */
	const char *previous; /* The file name of the previous manifest, or "" in a full backup. */
	int64_t time_ms;      /* The backup has everything that was committed before this time. */
	const char *topic_prefix;
	bool log_damaged;     /* The log had lost or repeated outputs. */
	bool history_damaged; /* The workers cannot rebuild Redis from this log (damage.h). */
	bool incomplete;      /* It was taken with --incomplete. */
	struct manifest_topic topics[TOPOLOGY_TOPICS_MOST];
	unsigned topic_count;
	struct manifest_file *files;
	size_t file_count, file_capacity;
};

void manifest_encode(const struct manifest *, struct buf *);
/* RC_DATA: the text is malformed or has a newer format. */
struct rc manifest_decode(struct str text, struct arena *, struct manifest *out);

/* Returns the index of the topic, or -1. */
int manifest_find_topic(const struct manifest *, struct str name);
/* Returns true if any partition of the topic has no committed offset. */
bool manifest_has_lost_offsets(const struct manifest_topic *);
/* Returns true for an output that a worker committed after the offsets in the manifest were read.
 * A restore omits such a record, because the worker will publish it again. */
bool manifest_is_late_output(const struct manifest *, const struct manifest_partition *,
                             const struct message *);

#endif
