/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/backup/catalog_output.h"

#include <inttypes.h>

#include "common/base/timestamp.h"
#include "common/host/json.h"

static struct manifest_file sum_files(const struct catalog_entry *entry)
{
	struct manifest_file sum = { 0 };

	for (size_t i = 0; i < entry->file_count; i++) {
		sum.bytes += entry->files[i].bytes;
		sum.records += entry->files[i].records;
	}
	return sum;
}

static const char *problem_of(const struct catalog_entry *entry)
{
	if (entry->damage)
		return entry->damage;
	if (entry->incomplete)
		return "incomplete";
	if (entry->history_damaged)
		return "Redis cannot be rebuilt from this log";
	return entry->log_damaged ? "the log had lost or repeated outputs" : "";
}

void catalog_put_text(const struct repository *r, struct buf *out)
{
	buf_printf(out, "%8s  %-24s %8s %14s %14s  PROBLEM\n", "NUMBER", "TIME", "SERIES",
	           "RECORDS ADDED", "BYTES ADDED");
	FOR_EACH_N (const struct catalog_entry, entry, r->catalog, r->catalog_count) {
		struct manifest_file sum = sum_files(entry);
		const char *time = entry->readable ? TIMESTAMP_TEXT(entry->time_ms) : "unknown";

		buf_printf(out,
		           "%8" PRId64 "  %-24.24s %8" PRId64 " %14" PRId64 " %14" PRId64 "  %s\n",
		           entry->number, time, entry->series, sum.records, sum.bytes,
		           problem_of(entry));
	}
}

void catalog_put_json(const struct repository *r, struct buf *out)
{
	struct json j = json_begin(out);

	json_put_open(&j, "backups", '[');
	FOR_EACH_N (const struct catalog_entry, entry, r->catalog, r->catalog_count) {
		struct manifest_file sum = sum_files(entry);

		json_open(&j, '{');
		json_put_i64(&j, "number", entry->number);
		if (entry->readable)
			json_put_time(&j, "time", entry->time_ms);
		json_put_i64(&j, "series", entry->series);
		json_put_i64(&j, "records_added", sum.records);
		json_put_i64(&j, "bytes_added", sum.bytes);
		json_put_text(&j, "problem", problem_of(entry));
		json_close(&j, '}');
	}
	json_close(&j, ']');
	json_end(&j);
}
