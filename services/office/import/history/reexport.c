/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/history/reexport.h"

#include <inttypes.h>

#include "common/base/timestamp.h"
#include "services/lib/session/outputs.h"

/* Days without sales make the length of a rolling window appear to vary by this much. */
#define WINDOW_VARIATION_DAYS 7
/* A deleted first row removes up to an order, its payment and a refund or credit. */
#define MAX_DELETED_LEADING_RECORDS 3

struct past_export *reexports_add(struct reexports *all, const struct message *message, int32_t day)
{
	int64_t started_ms = order_log_run(message).started_ms;
	/* Events without a header count as one import for each day on which they were sent. */
	struct str id = arena_printf(all->baseline->context->batch, "%" PRId64,
	                             started_ms ? started_ms : message->broker_ms / MS_PER_DAY);
	struct export_entry *entry = id_map_intern(&all->exports, id);

	if (!entry->past) {
		entry->past = arena_zalloc(all->exports.arena, sizeof(*entry->past));
		entry->past->days = order_log_days(message);
		entry->past->has_days_header = entry->past->days.exists;
		entry->past->sections = order_log_sections(message);
	}
	day_range_add(&entry->past->days, day);
	return entry->past;
}

/* Importing a cumulative export sends events only for its new rows. If the files start on the same
 * day as that export, the repeated records of all earlier imports are therefore counted. */
static bool is_repeated(const struct reexports *all, const struct past_export *past)
{
	unsigned repeated =
		past->days.first == all->baseline->row_days.first ? all->repeated : past->repeated;

	return repeated && repeated >= past->omitted;
}

/* Files that both start and end later are usually a rolling window, such as the last 30 days. */
static bool has_same_period(const struct reexports *all, const struct past_export *past)
{
	return is_repeated(all, past) && all->baseline->row_days.last <= past->days.last;
}

static bool extends(struct day_range later, struct day_range earlier)
{
	return later.first == earlier.first && later.last > earlier.last;
}

/* Windows of irregular length can start on the same day, or grow, by chance. They reveal
 * themselves by dropping whole days of records, now or in the exports that overlap `previous`. */
static bool has_moved_start(const struct reexports *all, const struct past_export *previous)
{
	unsigned omitted = 0;

	FOR_EACH_IN_MAP (const struct export_entry, entry, all->exports)
		if (entry->past->days.last >= previous->days.first)
			omitted += entry->past->omitted;
	return omitted > MAX_DELETED_LEADING_RECORDS;
}

/* A rolling window keeps its length, whereas a cumulative export grows. `previous` is the last
 * export that started before the files, and the growth can precede or follow it. */
static bool is_cumulative(const struct reexports *all, const struct past_export *previous)
{
	struct day_range files = all->baseline->row_days, days = previous->days;

	FOR_EACH_IN_MAP (const struct export_entry, entry, all->exports)
		if (extends(days, entry->past->days) ||
		    (entry->past->has_days_header && extends(files, entry->past->days)))
			return true;
	return previous->has_days_header &&
	       files.last - files.first > days.last - days.first + WINDOW_VARIATION_DAYS;
}

void reexports_evaluate(struct reexports *all)
{
	const struct past_export *previous = NULL;

	all->first_day = all->baseline->row_days.first;
	FOR_EACH_IN_MAP (const struct export_entry, entry, all->exports)
		all->repeated += entry->past->repeated;
	FOR_EACH_IN_MAP (const struct export_entry, entry, all->exports) {
		const struct past_export *past = entry->past;

		if (has_same_period(all, past)) {
			all->first_day = MIN(all->first_day, past->days.first);
		} else if (is_repeated(all, past) &&
		           past->days.first < all->baseline->row_days.first &&
		           (!previous || past->days.last > previous->days.last)) {
			previous = past;
		}
	}
	if (previous && previous->days.first < all->first_day && is_cumulative(all, previous) &&
	    !has_moved_start(all, previous))
		all->first_day = previous->days.first;
}

bool reexports_expect(const struct reexports *all, const struct past_export *past, int32_t day,
                      struct day_range file_days)
{
	if (day < all->baseline->row_days.first && past->omitted <= all->repeated &&
	    (day == all->first_day || past->days.first == all->first_day))
		return true;
	return has_same_period(all, past) ||
	       (is_repeated(all, past) && file_days.exists && day >= file_days.first);
}
