/* SPDX-License-Identifier: Apache-2.0 */
#include "services/lib/import/read/titles.h"

#include "services/lib/import/read/layout.h"

#define MAX_FOOTER_CELLS 3 /* A row with more filled cells belongs to the table. */

/* Sets *found if the row contains a text that the mapping rules out. */
static void search_row(const struct source *source, const struct sheet_row *row, struct str *found)
{
	for (struct str rest = source->mapping->unexpected_titles; rest.len;) {
		struct str text = list_next(&rest, '|');

		for (unsigned i = 0; i < row->count; i++)
			if (list_occurs_in(text, row->cells[i].text))
				*found = text;
	}
}

static struct rc search_source(struct import_input *input, struct source *source, struct str *found)
{
	struct layout_reader reader = layout_open(input, source);

	while (layout_has_more(&reader)) {
		TRY(layout_read(&reader));
		if (reader.role == ROW_TOTAL || reader.filled > MAX_FOOTER_CELLS)
			*found = STR("");
		else
			search_row(source, &reader.cells, found);
	}
	for (struct row_position at = { 0 }; at.offset < source->rows.first.offset;) {
		struct sheet_row row;

		TRY(row_source_read(&source->rows, &at, input->context->batch, &row));
		search_row(source, &row, found);
	}
	return OK;
}

struct rc titles_check(struct import_input *input, struct source *source)
{
	const struct mapping *mapping = source->mapping;
	struct str found = STR(""), advice = mapping->title_advice;

	if (mapping->unexpected_titles.len)
		TRY(search_source(input, source, &found));
	if (found.len)
		findings_warning(input->context->findings, source->name,
		                 "the mapping does not expect \"%.*s\" in a title or footer%s%s",
		                 STR_ARG(found), advice.len ? ": " : "",
		                 advice.len ? advice.ptr : "");
	return OK;
}
