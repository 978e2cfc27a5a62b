/* SPDX-License-Identifier: Apache-2.0 */
#include "services/lib/import/report/review_report.h"

#define WRAP_BYTES 80 /* An item's number and sum can extend a line beyond this. */

static void put_question(const struct import_proposal *proposal, const struct import_question *q,
                         struct json *j)
{
	static const char *const topics[] = { "other", "document", "column", "number", "value" };

	json_open(j, '{');
	json_put_str(j, "id", q->id);
	json_put_str(j, "text", q->text);
	json_put_str(j, "samples", q->samples);
	json_put_open(j, "choices", '[');
	for (unsigned k = 0; k < q->choice_count; k++) {
		json_open(j, '{');
		json_put_str(j, "key", q->choices[k].key);
		json_put_str(j, "label", q->choices[k].label);
		json_close(j, '}');
	}
	json_close(j, ']');
	json_put_text(j, "topic", topics[q->topic]);
	if (q->selected.len)
		json_put_str(j, "selected", q->selected);
	if (q->column != IMPORT_NO_COLUMN)
		json_put_text(j, "column", proposal->columns[q->column].key);
	if (q->value.len)
		json_put_str(j, "value", q->value);
	if (q->rows)
		json_put_i64(j, "rows", q->rows);
	if (q->amount.len)
		json_put_str(j, "amount", q->amount);
	json_close(j, '}');
}

void review_put_json(const struct import_proposal *proposal, struct json *j)
{
	json_put_open(j, "questions", '[');
	for (unsigned i = 0; i < proposal->review_count; i++)
		if (proposal->review[i].origin == ANSWER_NONE)
			put_question(proposal, &proposal->review[i], j);
	json_close(j, ']');
	if (!proposal->column_count)
		return;
	json_put_open(j, "review", '[');
	for (unsigned i = 0; i < proposal->review_count; i++)
		put_question(proposal, &proposal->review[i], j);
	json_close(j, ']');
	json_put_open(j, "relations", '[');
	for (struct str rest = proposal->relations; rest.len;)
		json_str(j, str_split(&rest, '\n'));
	json_close(j, ']');
	json_put_open(j, "fields", '[');
	for (unsigned i = 0; i < proposal->field_count; i++) {
		const struct offered_field *field = &proposal->fields[i];

		json_open(j, '{');
		json_put_text(j, "field", field->name);
		if (field->column != IMPORT_NO_COLUMN)
			json_put_text(j, "column", proposal->columns[field->column].key);
		if (field->needed_by.len)
			json_put_str(j, "needed_by", field->needed_by);
		json_close(j, '}');
	}
	json_close(j, ']');
	json_put_bool(j, "remembered", proposal->is_remembered);
}

void review_put_columns_json(const struct import_proposal *proposal, struct json *j)
{
	if (!proposal->column_count)
		return;
	json_put_open(j, "columns", '[');
	for (unsigned i = 0; i < proposal->column_count; i++) {
		const struct import_column *column = &proposal->columns[i];

		if (!column->heading[0])
			continue;
		json_open(j, '{');
		json_put_text(j, "key", column->key);
		json_put_text(j, "heading", column->heading);
		json_put_text(j, "samples", column->samples);
		json_put_open(j, "cells", '[');
		for (unsigned row = 0; row < REVIEW_ROWS && column->cells[row]; row++)
			json_str(j, str_from_c(column->cells[row]));
		json_close(j, ']');
		json_put_open(j, "fields", '[');
		for (unsigned k = 0; k < proposal->field_count; k++)
			if (proposal->fields[k].column == i)
				json_str(j, str_from_c(proposal->fields[k].name));
		if (column->fixed_field)
			json_str(j, str_from_c(column->fixed_field));
		json_close(j, ']');
		json_close(j, '}');
	}
	json_close(j, ']');
}

/* Most answers leave the amounts as they are, so they are listed briefly after the decisions. */
enum review_part { PART_DECISIONS, PART_IGNORED, PART_COUNTED };

static enum review_part part_of(const struct import_question *q)
{
	if (q->column == IMPORT_NO_COLUMN || !str_eq_c(q->selected, "yes"))
		return PART_DECISIONS;
	if (str_starts(q->id, STR("unused.")))
		return PART_IGNORED;
	return q->topic == TOPIC_VALUE ? PART_COUNTED : PART_DECISIONS;
}

static void put_sum(const struct import_question *q, struct buf *out)
{
	if (q->rows)
		buf_printf(out, " (%u row%s%s%.*s)", q->rows, q->rows == 1 ? "" : "s",
		           q->amount.len ? ", " : "", STR_ARG(q->amount));
}

static void put_answer(const struct import_question *q, unsigned number, struct buf *out)
{
	buf_printf(out, "%4u  %s", number, q->text.ptr);
	put_sum(q, out);
	for (unsigned i = 0; i < q->choice_count; i++)
		if (str_eq(q->choices[i].key, q->selected))
			buf_printf(out, "  %s", q->choices[i].label.ptr);
	buf_put_char(out, '\n');
}

/* Fills lines with a part's items. The values of each column start on a new line. */
static void put_briefly(const struct import_proposal *proposal, enum review_part part,
                        const char *title, struct buf *out)
{
	const struct import_question *previous = NULL;
	size_t line_start = 0;

	for (unsigned i = 0; i < proposal->review_count; i++) {
		const struct import_question *q = &proposal->review[i];
		struct str heading, name;

		if (part_of(q) != part)
			continue;
		heading = str_from_c(proposal->columns[q->column].heading);
		name = part == PART_COUNTED ? q->value : heading;
		if (!previous)
			buf_printf(out, "\n%s", title);
		if (part == PART_COUNTED && (!previous || previous->column != q->column)) {
			line_start = buf_str(out).len;
			buf_printf(out, "\n  %s:", heading.ptr);
		} else if (!previous || buf_str(out).len - line_start + name.len > WRAP_BYTES) {
			line_start = buf_str(out).len;
			buf_put_lit(out, "\n  ");
		}
		buf_printf(out, "  [%u] %.*s", i + 1, STR_ARG(name));
		put_sum(q, out);
		previous = q;
	}
	if (previous)
		buf_put_char(out, '\n');
}

void review_put_text(const struct import_proposal *proposal, struct buf *out)
{
	buf_put_lit(out, "\nFields:\n");
	for (unsigned i = 0; i < proposal->field_count; i++) {
		const struct offered_field *field = &proposal->fields[i];
		bool has_column = field->column != IMPORT_NO_COLUMN;

		if (has_column || field->needed_by.len)
			buf_printf(out, "  %-18s %s%s%.*s\n", field->name,
			           has_column ? proposal->columns[field->column].heading
			                      : "NO COLUMN",
			           field->needed_by.len ? ", used by " : "",
			           STR_ARG(field->needed_by));
	}
	if (proposal->relations.len)
		buf_printf(out, "\nThe rows satisfy these equations:\n%.*s",
		           STR_ARG(proposal->relations));
	buf_put_char(out, '\n');
	for (unsigned i = 0; i < proposal->review_count; i++)
		if (part_of(&proposal->review[i]) == PART_DECISIONS)
			put_answer(&proposal->review[i], i + 1, out);
	put_briefly(proposal, PART_IGNORED, "These columns are ignored:", out);
	put_briefly(proposal, PART_COUNTED, "Rows with these values count:", out);
}
