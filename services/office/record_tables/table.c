/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/record_tables/table.h"

#include <stdlib.h>

#include "common/base/array.h"
#include "common/domain/kpi.h"
#include "common/domain/target.h"
#include "services/lib/sheets/office_words.h"
#include "services/office/record_tables/company_words.h"
#include "services/office/record_tables/plan_columns.h"
#include "services/office/record_tables/declaration.h"
#include "services/office/record_tables/plan_labels.h"
#include "services/office/record_tables/score_unit.h"
#include "services/office/record_tables/side_row.h"
#include "services/office/record_tables/table_header.h"
#include "services/office/record_tables/table_value.h"
#include "services/office/record_tables/target_years.h"
#include "services/shared/aggregate_table.h"

#define MONTHS 12

struct table_state {
	const struct table_reading *how;
	const struct sheet *sheet;
	struct table_header header;
	struct str header_place;
	json_t *records;  /* Multi-row records, keyed by the JSON of their shared fields. */
	json_t *above;    /* The record-level fields of the previous row. */
	bool had_time;    /* A date under the current header had a time of day. */
	bool spans_years; /* See target_years.h. */
};

/* The values read from one row. */
struct row_reading {
	const struct sheet_row *row;
	json_t *head, *item; /* The record-level fields and the list item's fields. */
	unsigned own;        /* The number of record-level fields that are not merged from above. */
};

unsigned table_columns(const struct sheet *sheet)
{
	unsigned known = 0;

	for (unsigned i = 0; i < sheet->count && !known; i++)
		(void)table_header_kind(&sheet->rows[i], &known);
	return known;
}

/* ---- months and weeks ----------------------------------------------------------------- */

/* Returns the item's months or weeks. If the table is to be merged, an empty month is false and a
 * period without a column is null. All other periods start as 0. */
static json_t *periods_of(const struct table_state *t, json_t *item, enum column_role role)
{
	const char *name = role == COLUMN_WEEK ? "weeks" : "months";
	bool marks_empty = role == COLUMN_MONTH && t->how->empty_is_null;
	json_t *periods = json_object_get(item, name);

	if (periods)
		return periods;
	periods = json_array();
	for (int i = 0; i < (role == COLUMN_WEEK ? TARGET_WEEKS : MONTHS); i++)
		json_array_append_new(periods,
		                      t->how->empty_is_null ? json_null() : json_integer(0));
	FOR_EACH_N (const struct table_column, column, t->header.columns, t->header.count)
		if (column->role == role)
			json_array_set_new(periods, column->period - 1,
			                   marks_empty ? json_false() : json_integer(0));
	json_object_set_new(item, name, periods);
	return periods;
}

static struct str measure_of(const struct table_state *t, const struct row_reading *r)
{
	unsigned i = table_header_column(&t->header, "measure");

	return i < t->header.count ? sheet_cell_at(r->row, i)->text : STR("");
}

static void read_target(const struct table_state *t, const struct row_reading *r,
                        const struct value_reading *value, const struct table_column *column,
                        const struct sheet_cell *cell)
{
	struct str measure = measure_of(t, r);

	json_array_set_new(periods_of(t, r->item, column->role), column->period - 1,
	                   kpi_of_measure(measure).ptr ? table_value_kpi(value, cell)
	                   : aggregate_is_money(measure)
	                           ? table_value_amount(value, cell, t->how->currency)
	                           : table_value_count(value, cell));
}

/* A heading such as "Jan 2027" also supplies the year. */
static void check_year(const struct table_state *t, const struct row_reading *r)
{
	FOR_EACH_N (const struct table_column, column, t->header.columns, t->header.count) {
		const json_t *year = json_object_get(r->item, "year");

		if ((column->role != COLUMN_MONTH && column->role != COLUMN_WEEK) || !column->year)
			continue;
		if (!year)
			json_object_set_new(r->item, "year",
			                    json_integer(column->year - column->next_year));
		else if (json_integer_value(year) != column->year - column->next_year)
			findings_error(t->how->findings,
			               sheet_row_place(t->sheet, t->how->file, r->row),
			               "column %s: not in the year %d", column->heading,
			               (int)json_integer_value(year) + column->next_year);
	}
}

/* ---- cells ---------------------------------------------------------------------------- */

/* Unit kinds can be written in Chinese. For a rule, the kind column gives its scope. */
static void take_kind(const struct table_state *t, json_t *head, const struct sheet_cell *cell)
{
	static const struct str names[] = { STR_INIT("region"), STR_INIT("city"),
		                            STR_INIT("team") };
	struct str word = PLAIN_NAME(cell->text);
	struct str level = company_level_named(t->how->company, cell->text);
	bool is_keyword =
		str_eq_c(word, t->header.kind->word) ||
		(table_header_has_scope(t->header.kind, word) &&
	         field_takes_text(record_field(t->header.kind->defined_type, STR("kind")), word));

	for (size_t i = 0; i < ARRAY_LENGTH(names); i++)
		if (str_eq(names[i], word) || office_word(names[i], word))
			level = names[i];
	if (level.ptr && !is_keyword)
		word = level;
	json_object_set_new(head, table_header_has_scope(t->header.kind, word) ? "scope" : "kind",
	                    json_stringn(word.ptr, word.len));
}

/* Amounts are written in major units. */
static json_t *read_field(const struct table_state *t, const struct row_reading *r,
                          const struct value_reading *value, const struct field *field,
                          const struct sheet_cell *cell)
{
	if (str_eq(field->name, STR("measure")) && !aggregate_is_measure(cell->text)) {
		enum funnel_step step = company_step_named(t->how->company, cell->text);

		if (step)
			return table_value(
				value, field,
				&(struct sheet_cell){ .text = funnel_step_measure(step) });
	}
	if (threshold_is_measured(t->header.kind->defined_type, field) &&
	    kpi_of_measure(measure_of(t, r)).ptr)
		return table_value_kpi(value, cell);
	return field->money ? table_value_amount(value, cell, t->how->currency)
	                    : table_value(value, field, cell);
}

/* A rule or contest keeps its published measures if the table has no columns for them. */
static struct measured measures_of(const struct table_state *t, const json_t *fields, bool inherits)
{
	const struct kind *kind = t->header.kind;
	struct str id = str_from_c(json_string_value(json_object_get(fields, kind->id_field)));
	struct measured m = { 0 };

	if (inherits && id.ptr && t->how->published)
		m = threshold_measure(kind->defined_type,
		                      t->how->published(t->how->self, kind, id));
	if (table_header_column(&t->header, "measure") < t->header.count)
		m.measure = str_from_c(json_string_value(json_object_get(fields, "measure")));
	if (table_header_column(&t->header, "of") < t->header.count)
		m.of = str_from_c(
			json_string_value(json_array_get(json_object_get(fields, "of"), 0)));
	return m;
}

/* Returns true if a sheet without a format gave this threshold another unit. */
static bool changes_unit(const struct table_state *t, struct measured m, struct score_unit unit,
                         const struct sheet_cell *cell)
{
	bool names_kpi = kpi_of_measure(m.measure).ptr &&
	                 table_header_column(&t->header, "measure") < t->header.count;

	return unit.places && !names_kpi && !plan_cell_is_percentage(cell) &&
	       !str_eq(cell->text, STR("0"));
}

/* Reads a scorecard value or a threshold in the unit that follows from `measure` and `of`. */
static void take_score(const struct table_state *t, const struct row_reading *r,
                       const struct value_reading *value, const struct table_column *column,
                       const struct sheet_cell *cell)
{
	bool is_threshold = column->role == COLUMN_FIELD;
	json_t *fields = is_threshold ? r->head : r->item;
	struct measured m = measures_of(t, fields, is_threshold);
	struct score_unit unit = threshold_unit(column->field, m, t->how->currency);

	if (is_threshold && !m.measure.ptr)
		findings_error(value->findings, value->where,
		               "%s: the unit is unknown: name the measure in this row",
		               value->column);
	if (is_threshold && t->how->has_ambiguous_units && !t->header.declares_format &&
	    changes_unit(t, m, unit, cell))
		findings_error(
			value->findings, value->where,
			"%s: %.*s meant minor units or parts per million in earlier releases: "
			"write an ordinary amount or percentage, and add a format column with the "
			"value %d",
			value->column, STR_ARG(cell->text), DECLARATION_CURRENT);
	if (!is_threshold && !m.of.ptr)
		json_object_set_new(fields, "of", json_null());
	json_object_set_new(fields, column->field->name.ptr,
	                    unit.form == SCORE_PERCENT      ? table_value_rate(value, cell)
	                    : kpi_of_measure(m.measure).ptr ? table_value_kpi(value, cell)
	                    : unit.form == SCORE_AMOUNT
	                            ? table_value_amount(value, cell, t->how->currency)
	                            : table_value_scaled(value, cell, unit.places));
}

static bool is_score(const struct table_state *t, unsigned index)
{
	const struct table_column *column = &t->header.columns[index];

	if (column->role == COLUMN_FIELD)
		return threshold_is_measured(t->header.kind->defined_type, column->field);
	return column->role == COLUMN_ITEM && table_is_score(t->header.kind, column->field);
}

/* A bonus can be a percentage of the target pay. The unit of `from` depends on the component. */
static bool read_plan_cell(json_t *item, const struct value_reading *value,
                           const struct field *field, const struct sheet_cell *cell)
{
	if (field->form == FORM_CODE)
		json_object_set_new(item, field->name.ptr, plan_keyword_new(value, cell));
	else if (str_eq(field->name, STR("from")))
		json_object_set_new(item, "from", plan_cell_new(value, cell));
	else if (str_eq(field->name, STR("bonus")) && plan_cell_is_percentage(cell))
		json_object_set_new(item, "bonus_ppm", table_value_rate(value, cell));
	else
		return false;
	return true;
}

static void add_plan_option(json_t *item, struct str name, json_t *cell)
{
	if (!json_object_get(item, PLAN_SHEET_OPTIONS))
		json_object_set_new(item, PLAN_SHEET_OPTIONS, json_object());
	json_object_set_new(json_object_get(item, PLAN_SHEET_OPTIONS), name.ptr, cell);
}

static void take_cell(struct table_state *t, const struct row_reading *r, unsigned i)
{
	static const struct field last_day = { .name = STR_INIT(TABLE_LAST_DAY),
		                               .kind = FIELD_DATE };
	const struct table_column *column = &t->header.columns[i];
	struct sheet_cell copy = r->row->cells[i], *cell = &copy;
	struct value_reading value = {
		.column = column->heading,
		.where = sheet_cell_place(t->sheet, t->how->file, r->row, i),
		.dates = t->header.dates,
		.sign = t->header.sign,
		.had_time = &t->had_time,
		.findings = t->how->findings,
		.knows = t->how->knows,
		.self = t->how->self,
	};

	if (str_eq(column->option, STR("formula")) && !plan_formula_cell_is_text(&value, cell))
		return;
	if (column->role == COLUMN_NONE || !table_value_is_readable(&value, cell))
		return;
	if (table_header_is_plan(&t->header)) {
		bool has_field = column->role == COLUMN_FIELD || column->role == COLUMN_ITEM;

		cell->text = plan_label_value(has_field ? column->field->name : column->option,
		                              cell->text);
		if (!cell->text.len)
			return;
	}
	if (is_score(t, i)) {
		take_score(t, r, &value, column, cell);
		return;
	}
	if (t->header.items == &plan_sheet_rows && column->role == COLUMN_ITEM &&
	    read_plan_cell(r->item, &value, column->field, cell))
		return;
	switch (column->role) {
	case COLUMN_NONE: return;
	case COLUMN_KIND: take_kind(t, r->head, cell); return;
	case COLUMN_WITHDRAWN:
		json_object_set_new(r->head, "withdrawn", table_value_bool(&value, cell));
		return;
	case COLUMN_LAST_DAY:
		json_object_set_new(r->head, TABLE_LAST_DAY,
		                    str_eq(cell->text, STR(TABLE_NO_LAST_DAY))
		                            ? json_string(TABLE_NO_LAST_DAY)
		                            : table_value(&value, &last_day, cell));
		return;
	case COLUMN_FIELD:
	case COLUMN_ITEM:
		json_object_set_new(column->role == COLUMN_FIELD ? r->head : r->item,
		                    column->field->name.ptr,
		                    read_field(t, r, &value, column->field, cell));
		return;
	case COLUMN_RATE:
		json_object_set_new(r->item, "rate_ppm", table_value_rate(&value, cell));
		return;
	case COLUMN_PLAN_OPTION:
		add_plan_option(r->item, column->option, plan_cell_new(&value, cell));
		return;
	case COLUMN_MONTH:
	case COLUMN_WEEK: read_target(t, r, &value, column, cell); return;
	}
}

static bool is_filled(const struct sheet_cell *cell)
{
	return cell->text.len || cell->state == CELL_ACROSS;
}

static void take_cells(struct table_state *t, struct row_reading *r)
{
	for (unsigned i = 0; i < t->header.count && i < r->row->count; i++) {
		const struct sheet_cell *cell = &r->row->cells[i];
		size_t before = json_object_size(r->head);

		if (is_filled(cell) && !is_score(t, i))
			take_cell(t, r, i);
		r->own += json_object_size(r->head) > before && cell->state == CELL_OWN;
	}
	for (unsigned i = 0; i < t->header.count && i < r->row->count; i++)
		if (is_filled(&r->row->cells[i]) && is_score(t, i))
			take_cell(t, r, i);
}

/* ---- rows ----------------------------------------------------------------------------- */

/* CSV stores a merged cell only in its first row. A row therefore inherits a missing ID from the
 * row above, and inherits all record-level fields if it has none. */
static void inherit_from_above(struct table_state *t, const struct row_reading *r)
{
	const char *id = t->header.kind->id_field;

	if (r->own == 0)
		json_object_update_missing(r->head, t->above);
	else if (!json_object_get(r->head, id) && json_object_get(t->above, id))
		json_object_set(r->head, id, json_object_get(t->above, id));
	json_object_clear(t->above);
	json_object_update(t->above, r->head);
}

/* Sets the item's empty cells to null. An empty channel means all channels and stays absent. */
static void null_empty_item_fields(const struct table_state *t, const struct row_reading *r)
{
	if (!json_object_size(r->item) && !table_header_has_floors(&t->header))
		return;
	FOR_EACH_N (const struct table_column, column, t->header.columns, t->header.count) {
		const struct field *field = column->field;

		if (column->role == COLUMN_ITEM && !str_eq(field->name, STR("channel_id")) &&
		    !json_object_get(r->item, field->name.ptr))
			json_object_set_new(r->item, field->name.ptr, json_null());
	}
}

static void null_empty_fields(const struct table_state *t, const struct row_reading *r)
{
	if (kind_row_value(t->header.kind))
		null_empty_item_fields(t, r);
	FOR_EACH_N (const struct table_column, column, t->header.columns, t->header.count) {
		if (column->role == COLUMN_FIELD &&
		    !json_object_get(r->head, column->field->name.ptr))
			json_object_set_new(r->head, column->field->name.ptr, json_null());
		if (column->role == COLUMN_LAST_DAY && !json_object_get(r->head, TABLE_LAST_DAY))
			json_object_set_new(r->head, TABLE_LAST_DAY, json_null());
		if ((column->role == COLUMN_MONTH || column->role == COLUMN_WEEK) &&
		    json_object_size(r->item))
			(void)periods_of(t, r->item, column->role);
	}
}

static void append_both_years(const struct table_state *t, const struct row_reading *r,
                              json_t *items, struct str where)
{
	json_t *next = target_years_split_new(&t->header, r->item);

	if (json_is_true(json_object_get(r->head, "withdrawn")))
		findings_error(t->how->findings, where,
		               "only a whole calendar year can be withdrawn: set this row's "
		               "targets to 0 instead");
	target_years_append(items, r->item);
	target_years_append(items, next);
	json_decref(next);
}

/* Appends the item to the record that has the same record-level fields, or to a new record. */
static void take_item(struct table_state *t, const struct row_reading *r, struct str where)
{
	char *text = json_dumps(r->head, JSON_COMPACT | JSON_SORT_KEYS);
	json_t *record = json_object_get(t->records, text ? text : ""), *items;

	if (!json_object_get(record, t->header.items->name.ptr)) {
		record = json_copy(r->head);
		json_object_set_new(record, t->header.items->name.ptr, json_array());
		json_object_set_new(t->records, text ? text : "", record);
		t->how->record(t->how->self, json_incref(record), where);
	}
	free(text);
	if (t->header.items == &plan_sheet_rows)
		json_object_set_new(r->item, "where", json_stringn_nocheck(where.ptr, where.len));
	items = json_object_get(record, t->header.items->name.ptr);
	if (t->spans_years)
		append_both_years(t, r, items, where);
	else
		json_array_append(items, r->item);
}

/* Lists of bonuses or salaries also have the columns payee_id and amount. */
static bool is_unconfirmed_draw(const struct table_state *t, const struct row_reading *r)
{
	return t->header.kind->defined_type == &draw_defined_type &&
	       !json_object_get(r->head, "kind") &&
	       table_header_column(&t->header, "recoverable") == t->header.count;
}

static void finish_row(struct table_state *t, const struct row_reading *r)
{
	struct str where = sheet_row_place(t->sheet, t->how->file, r->row);

	if (is_unconfirmed_draw(t, r)) {
		findings_error(
			t->how->findings, where,
			"the purpose of this amount is unclear: for a guaranteed monthly minimum, "
			"add a kind column with the value draw; pay a bonus as an adjustment");
		return;
	}
	if (t->header.items)
		inherit_from_above(t, r);
	if (t->how->empty_is_null)
		null_empty_fields(t, r);
	if (!json_object_get(r->head, "kind"))
		json_object_set_new(r->head, "kind", json_string(t->header.kind->word));
	if (t->how->resolve)
		t->how->resolve(t->how->self, r->head, where, t->how->findings);
	if (t->header.items && json_object_size(r->item)) {
		check_year(t, r);
		take_item(t, r, where);
	} else {
		t->how->record(t->how->self, json_incref(r->head), where);
	}
}

/* A value without a heading could be meant as a condition. */
static void check_without_heading(const struct table_state *t, const struct sheet_row *row)
{
	for (unsigned i = 0; i < row->count; i++)
		if (row->cells[i].text.len &&
		    (i >= t->header.count || !*t->header.columns[i].heading))
			findings_error(
				t->how->findings, t->header_place,
				"column %u has values but no heading: add a heading, such as notes",
				i + 1);
}

static void take_row(struct table_state *t, const struct sheet_row *row)
{
	struct row_reading r = { .row = row };
	const char *side = side_row_name(&t->header, row);

	if (side) {
		findings_warning(t->how->findings, sheet_row_place(t->sheet, t->how->file, row),
		                 "%s; left out", side);
		return;
	}
	if (!table_header_fits_row(&t->header, t->sheet, row, t->how))
		return;
	if (table_header_is_plan(&t->header))
		check_without_heading(t, row);
	r.head = json_object();
	r.item = json_object();
	take_cells(t, &r);
	if (json_object_size(r.head) + json_object_size(r.item))
		finish_row(t, &r);
	json_decref(r.head);
	json_decref(r.item);
}

/* ---- tables --------------------------------------------------------------------------- */

static void end_table(struct table_state *t)
{
	if (t->had_time)
		findings_warning(t->how->findings, t->header_place,
		                 "the times in these dates are ignored");
	t->had_time = false;
}

/* Returns the index of the next header row, or the number of rows. */
static unsigned next_header(const struct table_state *t, unsigned from)
{
	unsigned known;

	for (; from < t->sheet->count; from++)
		if ((!t->header.kind ||
		     table_header_can_follow(&t->header, &t->sheet->rows[from])) &&
		    table_header_kind(&t->sheet->rows[from], &known))
			break;
	return from;
}

void table_read(const struct sheet *sheet, const struct table_reading *how)
{
	struct table_state state = { how, sheet, .records = json_object(), .above = json_object() };
	struct table_state *t = &state;
	unsigned title = 0;

	for (unsigned header = next_header(t, 0), end; header < sheet->count; header = end) {
		table_header_read(&t->header, sheet, header);
		end = next_header(t, header + 1);
		if (end == header + 1 && end < sheet->count)
			continue; /* The first of two adjacent headers only groups columns. */
		t->header_place = sheet_row_place(sheet, how->file, &sheet->rows[header]);
		table_header_check(&t->header, sheet, header, end, how);
		table_header_check_titles(&t->header, sheet, title, header, how);
		t->spans_years = target_years_mark(&t->header, t->header_place, how->findings);
		json_object_clear(t->above);
		for (unsigned i = header + 1; i < end; i++)
			take_row(t, &sheet->rows[i]);
		end_table(t);
		title = end;
	}
	json_decref(t->records);
	json_decref(t->above);
}
