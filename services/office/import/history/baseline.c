/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/history/baseline.h"

#include "services/lib/session/outputs.h"

#define BLOCK_ORDERS 256 /* Each item of `orders` points to this many baselines. */

struct baseline baseline_of(struct import_input *input)
{
	return (struct baseline){
		.context = input->context,
		.input = input,
		.orders = SIDE_TABLE(struct order_baseline *, input->context->memory),
	};
}

struct order_baseline *baseline_order(struct baseline *baseline, const struct import_record *record)
{
	struct spill_arena *rows = baseline->context->rows;
	struct order_baseline **block =
		side_table_get(&baseline->orders, record->number / BLOCK_ORDERS);

	if (!*block)
		*block = spill_arena_alloc(rows, BLOCK_ORDERS * sizeof(**block));
	spill_arena_count_uses(rows, 1);
	return &(*block)[record->number % BLOCK_ORDERS];
}

bool baseline_confirms_repetition(const struct baseline *baseline)
{
	return baseline->confirms_replacements ||
	       str_eq_c(baseline->context->request->conflicts, "overwrite");
}

bool is_own_source(const struct import_input *input, const char *source)
{
	return source && str_eq_c(input->event_source, source);
}

struct rc baseline_check_history(struct baseline *baseline, enum record_kind kind)
{
	struct destination *destination = &baseline->destinations[kind];

	if (!destination->needs_history_check)
		return OK;
	return input_history_check(baseline->context->session, &destination->consumer_group,
	                           HISTORY_ALL_PARTITIONS, INT64_MAX, &destination->history);
}

unsigned baseline_sections(const struct baseline *baseline)
{
	unsigned kinds = 0;

	for (const struct source *file = baseline->input->sources; file; file = file->next)
		for (unsigned i = 0; i < file->binding_count; i++)
			kinds |= 1U << file->bindings[i]->section->kind;
	return kinds;
}

bool baseline_is_older(const struct baseline *baseline, const struct message *message)
{
	struct day_range own = baseline->row_days, other = order_log_days(message);

	return own.exists && other.exists && own.first <= other.first && own.last < other.last &&
	       2 * (own.last - other.first) >= other.last - other.first;
}

void baseline_note_files(struct baseline *baseline, const struct message *message,
                         const struct event *event)
{
	struct str header = header_text(message, STR(IMPORT_FILES_HEADER));
	int64_t started_ms;

	if (!header.len || !baseline->files_digest.len ||
	    !str_eq(event->source, baseline->input->event_source))
		return;
	started_ms = order_log_run(message).started_ms;
	if (str_eq(str_split(&header, ' '), baseline->files_digest))
		baseline->repeated_ms = MAX(baseline->repeated_ms, started_ms);
	else if (baseline_is_older(baseline, message) &&
	         (!baseline->newer_ms || started_ms < baseline->newer_ms))
		baseline->newer_ms = started_ms;
}

bool baseline_is_empty_period(const struct baseline *baseline, unsigned sections)
{
	return !baseline->input->rows && baseline->input->covered_days.exists &&
	       (baseline_sections(baseline) & sections);
}
