/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recognizes the earlier imports that the files export again.
 *
 * Deleting the first or last row of an export narrows its dates, so the dates cannot reveal that
 * deletion. The evidence is instead that the files repeat most of an earlier import. Everything is
 * allocated in the session's arena.
 */
#ifndef TALLY_IMPORT_REEXPORT_H
#define TALLY_IMPORT_REEXPORT_H

#include "services/office/import/history/baseline.h"

struct past_export {
	struct day_range days;
	bool has_days_header; /* Otherwise, `days` covers only the records that were new. */
	/* Of the records that the import sent, these are in the files, or else outside their dates. */
	unsigned repeated, omitted;
	unsigned lacking; /* These orders are within the files' dates, but absent. */
	unsigned skipped; /* These absent orders are not older than the files' first order. */
	unsigned orders;
	unsigned sections;     /* See order_log_sections(). */
	bool may_share_seller; /* One of its orders has a seller of the files, or none. */
};

struct export_entry {
	struct str id;
	struct past_export *past;
};

struct reexports {
	struct baseline *baseline;
	struct id_map exports;
	unsigned repeated;
	int32_t first_day; /* The day on which the files were expected to start. */
};

/* Returns the import that sent a record with this date. */
struct past_export *reexports_add(struct reexports *, const struct message *, int32_t day);
/* Sets `repeated` and `first_day`. The caller must have counted each import's records. */
void reexports_evaluate(struct reexports *);
/* Returns true if the files should contain an import's record of this day. `file_days` are the
 * dates of those files that list such records. */
bool reexports_expect(const struct reexports *, const struct past_export *, int32_t day,
                      struct day_range file_days);

#endif
