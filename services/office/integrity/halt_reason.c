/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/integrity/halt_reason.h"

#include <inttypes.h>

#include "common/base/message_text.h"
#include "common/runtime/cursor.h"
#include "services/office/integrity/damage.h"

struct str halt_reason(const struct progress_row *r, struct arena *arena)
{
	const struct meta_row *m = &r->meta;
	int64_t cursor = m->cursor, k = r->output_cursor;
	struct damage_report damage = damage_of_shard(r, arena);
	struct cursor_metadata metadata;

	if (damage.kind > DAMAGED_STATE)
		return damage.message;
	if (k < 0 && m->exists)
		return message_printf(arena,
		                      "state in Redis but no committed offset: tallyctl repair");
	if (k < 0)
		return message_printf(arena,
		                      "no committed offset: tallyctl topics create, or repair");
	if (str_starts(r->metadata, STR(CURSOR_RESTORING)))
		return message_printf(arena, "a restore is incomplete: run tallyctl restore again");
	if (str_starts(r->metadata, STR(CURSOR_RENAMED)))
		return message_printf(arena, CURSOR_RENAMED_PROBLEM);
	if (str_starts(r->metadata, STR(CURSOR_INCOMPLETE)))
		return message_printf(arena, CURSOR_INCOMPLETE_PROBLEM WITHOUT_BACKUP);
	if (!cursor_metadata_parse(r->metadata, &metadata))
		return message_printf(
			arena, "the committed offset was set by another tool: tallyctl repair");
	if (cursor > r->log_end && k <= r->log_end)
		return message_printf(arena, "Kafka is older than Redis: " LOG_DIVERGED_REMEDY);
	if (cursor > k)
		return message_printf(arena, "committed offset below the Redis checkpoint (group "
		                             "reset?): tallyctl repair");
	if ((cursor >= 0 ? cursor : metadata.origin) < r->log_start)
		return message_printf(arena,
		                      "the log starts at %" PRId64
		                      ", but earlier records are needed: restore a backup or a "
		                      "newer copy of Redis" WITHOUT_BACKUP,
		                      r->log_start);
	if (k > r->log_end)
		return message_printf(arena,
		                      "the log ends below the committed offset: records were "
		                      "lost, so restore a backup" WITHOUT_BACKUP);
	return STR("");
}

struct rc halt_refuse(const struct progress *progress, struct arena *arena)
{
	FOR_EACH_N (const struct progress_row, row, progress->rows, progress->count) {
		struct str reason = row->unused ? STR("") : halt_reason(row, arena);

		if (reason.len)
			return rc_fail(RC_REFUSED, "tally-%s cannot process partition %d: %.*s",
			               row->fleet->worker->name, (int)row->partition,
			               STR_ARG(reason));
	}
	return OK;
}

static bool has_outdated_owner(const struct progress_row *row)
{
	const struct worker *worker = row->fleet->worker;
	bool is_converted = worker->conversion && row->meta.exists && !row->meta.unconverted;
	int64_t needed = is_converted ? worker->one_format_since : 0;

	return row->owner && row->owner->logic && row->owner->logic < MAX(needed, row->meta.logic);
}

struct rc halt_refuse_outdated(const struct progress *progress)
{
	FOR_EACH_N (const struct progress_row, row, progress->rows, progress->count)
		if (has_outdated_owner(row))
			return rc_fail(
				RC_REFUSED,
				"tally-%s %.*s on %.*s is too old for partition %d, which has "
				"halted: stop that process, or restart it with the current "
				"release",
				row->fleet->worker->name, STR_ARG(row->owner->version),
				STR_ARG(row->owner->host), (int)row->partition);
	return OK;
}

struct rc halt_explain_timeout(const struct progress *progress, struct arena *arena)
{
	if (rc_ok(halt_refuse(progress, arena)))
		return OK;
	return rc_within((struct rc){ RC_TRY_AGAIN }, "timeout");
}
