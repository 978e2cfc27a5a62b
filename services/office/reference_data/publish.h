/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Publishes reference data. The records and a marker for every shard are written in one
 * transaction. The caller must then call apply_publications(), which applies the data to earlier
 * events. Memory and errors follow the conventions in session.h.
 */
#ifndef TALLY_REFERENCE_DATA_PUBLISH_H
#define TALLY_REFERENCE_DATA_PUBLISH_H

#include "services/lib/session/digest.h"
#include "services/office/reference_data/preview/duplicate_names.h"
#include "services/office/reference_data/preview/edit_conflicts.h"
#include "services/office/reference_data/preview/pay_preview.h"

struct publish_request {
	const char *const *files;
	/* The contents of uploaded files, which `files` then only names. NULL reads from disk. */
	const struct str *contents;
	unsigned file_count;
	const char *encoding; /* NULL means UTF-8. */
	enum date_order dates;
	bool force; /* Accept IDs that look altered by a spreadsheet, and a later payable_from. */
	struct str valid_from, earlier_start; /* See struct reference_set. */
	bool restores_history; /* Undated records replace the past, as an undo requires. */
	/* If set, the author read the records at this pin, and conflicts stop the publication. */
	const int64_t *read_pin;
	bool needs_unique_names; /* A name that is already in use stops the publication. */
	bool preview;
	bool with_pay;         /* A preview also calculates each payee's pay before and after. */
	bool detailed_changes; /* See changes.h. */
	struct str confirmed_digest;        /* This is optional. See digest.h. */
	const struct table_record *records; /* These are published together with the files. */
	unsigned record_count;
	/* If set, the changed records are added to this store, so that a preview can use them. */
	struct reference_store *preview_store;
};

struct publication {
	unsigned records, changed;
	unsigned shards;    /* The number of shards that received a marker. */
	int64_t pin;        /* The offset of the latest end record. */
	struct str changes; /* A description of the changes, as lines of text. */
	const struct change_group *change_list; /* See change_list.h. */
	uint64_t digest;
	bool needs_valid_from;    /* The publication was refused because of an undated change. */
	bool needs_earlier_start; /* It was refused because a record repeats published terms. */
	bool fills_boards;        /* See board_refresh.h. */
	struct edit_conflicts conflicts;
	struct duplicate_names duplicate_names;
	struct pay_preview pay;
	/* The caller releases the findings, even after a failure. */
	struct findings findings;
};

struct rc publish_reference(struct session *, const struct publish_request *,
                            struct publication *out);
/* Waits until every shard uses the reference data at the pin. */
struct rc publish_wait(struct session *, int64_t pin, int64_t timeout_ms);

#endif
