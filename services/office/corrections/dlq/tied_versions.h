/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether a rejected version is corrected by an accepted one with the same `as_of`.
 *
 * The accepted version corrects it unless the same content had been sent before the rejected one.
 * The state does not record when a version arrived, so this reads the input topic, from the
 * earliest time at which that `as_of` was valid up to the rejected record. Errors are Kafka's.
 *
 * Amendments and credits have no `as_of`, so their `time` takes its place.
 */
#ifndef TALLY_CORRECTIONS_TIED_VERSIONS_H
#define TALLY_CORRECTIONS_TIED_VERSIONS_H

#include "services/office/corrections/dlq/dlq.h"

struct tied_version {
	struct dlq_entry *entry;
	struct str entity_id;
	int32_t partition; /* The partition and offset are those of the rejected record. */
	int64_t offset;
	int64_t as_of_ms;
	int64_t as_of_us;        /* A content digest omits these microseconds. */
	int64_t accepted_digest; /* The content digest of the version that applies. */
	struct str accepted_id;  /* An amendment or credit is identified by its event ID instead. */
};

struct tied_versions {
	struct tied_version *items;
	unsigned count, capacity;
};

/* Sets `corrected` on the entries. An entry is left unchanged if the records that preceded its
 * rejection may have been deleted. */
struct rc tied_versions_mark(const struct dlq *, const struct tied_versions *);

#endif
