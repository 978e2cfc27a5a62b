/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/history/coverage.h"

#include "common/base/timestamp.h"
#include "services/lib/sheets/written_time.h"

void coverage_add_row(struct coverage *coverage, const struct row *row, int64_t at_ms)
{
	struct coverage_end end = { .at_ms = at_ms };
	struct str text = row->values[FLD_TIME]->cell.text;

	end.has_offset = written_time_take_offset(&text, &end.offset_ms);
	if (!end.has_offset && row->input->file_zone && str_find(text, ':') < text.len)
		end = (struct coverage_end){ at_ms, zone_offset_ms(row->input->file_zone, at_ms),
			                     true };
	if (!coverage->first.at_ms || at_ms < coverage->first.at_ms)
		coverage->first = end;
	if (at_ms > coverage->last.at_ms)
		coverage->last = end;
	if (!row_is_header(row))
		return;
	/* An export of credit notes lists them whether or not they name their sale. */
	if (row->link->is_credit || row->record->credit_note)
		coverage->has_credit_notes = true;
	else
		coverage->has_sales = true;
}

static int64_t day_start_ms(struct coverage_end end, const struct zone *zone, int32_t day)
{
	return end.has_offset ? day * MS_PER_DAY - end.offset_ms : zone_day_start(zone, day);
}

static int32_t day_of(struct coverage_end end, const struct zone *zone)
{
	return end.has_offset ? (int32_t)((end.at_ms + end.offset_ms) / MS_PER_DAY)
	                      : zone_day(zone, end.at_ms);
}

bool coverage_contains(const struct coverage *coverage, const struct import_input *input,
                       int64_t at_ms)
{
	struct day_range days = input->covered_days;

	if (!days.exists) {
		days.first = day_of(coverage->first, input->context->zone);
		days.last = day_of(coverage->last, input->context->zone);
	}
	return at_ms >= day_start_ms(coverage->first, input->context->zone, days.first) &&
	       at_ms < day_start_ms(coverage->last, input->context->zone, days.last + 1);
}
