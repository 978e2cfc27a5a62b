/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/reference_data/export/record_table.h"

#include "common/base/compare.h"
#include "common/base/must.h"
#include "common/base/timestamp.h"
#include "common/domain/kpi.h"
#include "common/domain/target.h"
#include "services/lib/sheets/csv_sheet.h"
#include "services/lib/text/currency.h"
#include "services/lib/text/decimal.h"
#include "services/office/record_tables/declaration.h"
#include "services/office/record_tables/score_unit.h"
#include "services/office/record_tables/table.h"
#include "services/office/record_tables/table_value.h"
#include "services/office/reference_data/export/pay_table.h"
#include "services/shared/aggregate_table.h"

#define MONTHS 12

/* ---- columns -------------------------------------------------------------------------- */

void record_table_column(struct record_table *t, struct str name)
{
	must(t->column_count < RECORD_MAX_COLUMNS);
	t->columns[t->column_count++] = name;
}

static bool is_rate(const struct field *field)
{
	return str_eq(field->name, STR("rate_ppm"));
}

static bool is_months(const struct field *field)
{
	return field->kind == FIELD_INTS && str_eq(field->name, STR("months"));
}

static bool is_weeks(const struct field *field)
{
	return field->kind == FIELD_INTS && str_eq(field->name, STR("weeks"));
}

/* These months are written as empty cells. */
static bool is_unset_months(const struct field *field)
{
	return field->kind == FIELD_INTS && str_eq(field->name, STR("unset_months"));
}

/* A displayed plan lists its base rates in the same column as its tiers. */
static bool shows_tiers(const struct record_table *t)
{
	return t->for_people && strcmp(t->kind->word, "plan") == 0;
}

static const char *const months[MONTHS] = { "jan", "feb", "mar", "apr", "may", "jun",
	                                    "jul", "aug", "sep", "oct", "nov", "dec" };

static void add_item_columns(struct record_table *t, const struct record_type *type)
{
	FOR_EACH_N (const struct field, field, type->fields, type->field_count) {
		if (is_months(field))
			for (unsigned m = 0; m < MONTHS; m++)
				record_table_column(t, str_from_c(months[m]));
		else if (is_weeks(field))
			for (unsigned week = 1; week <= TARGET_WEEKS; week++)
				record_table_column(t, arena_printf(t->memory, "w%u", week));
		else if (table_value_fits(field) && !(shows_tiers(t) && is_rate(field)))
			record_table_column(t, is_rate(field) ? TABLE_RATE : field->name);
	}
}

/* Scripts rely on the positions of the released columns, so newer columns follow them. */
static bool is_appended(const struct record_table *t, struct str column)
{
	return strcmp(t->kind->word, "rule") == 0 &&
	       str_word_index(STR("unit_id|level|wait_ppm"), '|', column) >= 0;
}

/* The validity columns come last among the released columns. */
static bool is_validity(const struct field *field)
{
	return str_starts(field->name, STR("valid_"));
}

void record_table_init(struct record_table *t)
{
	const struct record_type *type = t->kind->defined_type;
	const struct field *rows = kind_rows(t->kind);

	t->column_count = t->count = t->capacity = t->without = 0;
	t->lines = NULL;
	for (unsigned i = 0; i < type->field_count; i++)
		if (table_value_fits(&type->fields[i]) && !is_validity(&type->fields[i]) &&
		    !is_appended(t, type->fields[i].name) &&
		    !str_eq(type->fields[i].name, STR("first_offset_s"))) /* It is derived. */
			record_table_column(t, type->fields[i].name);
	if (rows)
		add_item_columns(t, rows->type);
	if (t->for_people)
		pay_table_columns(t);
	for (unsigned i = 0; i < type->field_count; i++)
		if (is_validity(&type->fields[i]) || is_appended(t, type->fields[i].name))
			record_table_column(t, type->fields[i].name);
}

struct record_table record_table_for_people(const struct kind *kind,
                                            const struct document *document, struct arena *memory)
{
	struct record_table table = { .kind = kind,
		                      .zones = &document->zones,
		                      .currency = document->tables.currency,
		                      .memory = memory,
		                      .for_people = true };

	record_table_init(&table);
	return table;
}

/* ---- values --------------------------------------------------------------------------- */

void record_table_put(const struct record_table *t, struct str *line, struct str column,
                      struct str text)
{
	for (unsigned i = 0; i < t->column_count; i++)
		if (str_eq(t->columns[i], column))
			line[i] = text;
}

static struct str number_text(const struct record_table *t, int64_t value, int places,
                              const char *suffix)
{
	struct buf out = { .arena = t->memory };

	decimal_put((struct decimal){ .digits = value, .exponent = -places }, &out);
	buf_put(&out, str_from_c(suffix));
	return buf_str(&out);
}

struct str record_table_rate(const struct record_table *t, int64_t ppm)
{
	int places = 4;

	for (; places && ppm % 10 == 0; ppm /= 10)
		places--;
	return number_text(t, ppm, places, "%");
}

/* "east, south" */
static struct str list_text(const struct record_table *t, const struct str_list *list)
{
	struct buf out = { .arena = t->memory };

	if (!list->items)
		return str_of(NULL, 0);
	for (uint32_t i = 0; i < list->count; i++)
		buf_printf(&out, "%s%.*s", i ? ", " : "", STR_ARG(list->items[i]));
	return buf_str(&out);
}

static bool reads_back(const struct field *field, const struct str_list *list)
{
	for (uint32_t i = 0; field->kind == FIELD_STRINGS && i < list->count; i++)
		if (!table_value_can_list(list->items[i]))
			return false;
	return true;
}

static struct str score_text(const struct record_table *t, const struct scorecard_defined_row *row,
                             int64_t value)
{
	struct str of = row->of.count ? row->of.items[0] : str_of(NULL, 0);

	return score_unit_text(score_unit_of(row->measure, of, t->currency), value, t->memory);
}

static struct str string_text(const struct record_table *t, const struct field *field,
                              struct str text)
{
	struct decimal number;

	/* Publishing restores this default. */
	if (str_eq(field->name, STR("lines")) && str_eq(text, STR("each")))
		return str_of(NULL, 0);
	/* A fourth decimal keeps 1.085 from looking like a thousand. */
	if (field->form == FORM_RATE && decimal_parse_by(text, 0, &number) == DECIMAL_AMBIGUOUS)
		return arena_printf(t->memory, "%.*s0", STR_ARG(text));
	return text;
}

struct str record_table_value(const struct record_table *t, const struct record_type *type,
                              const void *record, const struct field *field)
{
	const char *name = field->name.ptr;
	const void *place = (const char *)record + field->offset;
	int64_t value;

	if (field->kind == FIELD_STRING)
		return string_text(t, field, record_str(type, record, name));
	if (field->kind == FIELD_STRINGS)
		return list_text(t, place);
	if (field->has >= 0 && !*(const bool *)((const char *)record + field->has))
		return str_of(NULL, 0);
	if (field->kind == FIELD_BOOL)
		return *(const bool *)place ? STR("true") : STR("false");
	if (field->kind == FIELD_DATE)
		return arena_str(t->memory, str_from_c(DATE_TEXT(*(const int32_t *)place)));
	value = record_int(type, record, name, 0);
	if (field->kind == FIELD_TIME)
		return arena_str(t->memory, str_from_c(WHEN_TEXT(t->zones, value)));
	if (is_rate(field) || str_eq(field->name, STR("wait_ppm")))
		return record_table_rate(t, value);
	if (threshold_is_measured(type, field)) {
		struct score_unit unit =
			threshold_unit(field, threshold_measure(type, record), t->currency);

		return unit.form == SCORE_AMOUNT && t->for_people
		               ? amount_text(t->memory, value, t->currency)
		               : score_unit_text(unit, value, t->memory);
	}
	if (table_is_score(t->kind, field))
		return score_text(t, record, value);
	return number_text(t, value, field->money ? (int)currency_decimals(t->currency) : 0, "");
}

bool record_table_fields(const struct record_table *t, const struct record_type *type,
                         const void *record, struct str *line)
{
	bool whole = true;

	FOR_EACH_N (const struct field, field, type->fields, type->field_count) {
		const struct list *list = (const void *)((const char *)record + field->offset);

		if (table_value_fits(field)) {
			record_table_put(t, line, is_rate(field) ? TABLE_RATE : field->name,
			                 record_table_value(t, type, record, field));
			whole &= reads_back(field, (const void *)list);
		} else if (!is_months(field) && !is_weeks(field) && !is_unset_months(field) &&
		           field != kind_rows(t->kind)) {
			whole &= field->kind != FIELD_LIST && field->kind != FIELD_STRINGS &&
			                         field->kind != FIELD_INTS
			                 ? field->has < 0
			                 : list->items == NULL;
		}
	}
	return whole;
}

static void put_targets(const struct record_table *t, struct str measure,
                        const struct int_list *values, struct str first_column, struct str *line)
{
	int places = aggregate_is_money(measure) ? (int)currency_decimals(t->currency) : 0;

	for (unsigned i = 0, n = 0; i < t->column_count && n < values->count; i++) {
		if (n == 0 && !str_eq(t->columns[i], first_column))
			continue;
		line[i] = kpi_of_measure(measure).ptr
		                  ? score_unit_text(score_unit_of_kpi(NULL), values->items[n],
		                                    t->memory)
		                  : number_text(t, values->items[n], places, "");
		n++;
	}
}

static void put_target_row(const struct record_table *t, const struct target_defined_row *row,
                           struct str *line)
{
	put_targets(t, row->measure, &row->months, STR("jan"), line);
	put_targets(t, row->measure, &row->weeks, STR("w1"), line);
	for (int month = 1; month <= MONTHS; month++)
		if (!target_states_month(row, month))
			record_table_put(t, line, str_from_c(months[month - 1]), STR(""));
}

/* ---- lines ---------------------------------------------------------------------------- */

struct str *record_table_line(struct record_table *t)
{
	ARENA_ROOM(t->memory, t->lines, t->count, t->capacity);
	memset(t->lines[t->count], 0, sizeof(t->lines[0]));
	return t->lines[t->count++];
}

/* Appends the tiers. They replace the base rates if those are all 0. */
static void add_tiers(struct record_table *t, const struct definition *d, unsigned first)
{
	struct str head[RECORD_MAX_COLUMNS];

	memcpy(head, t->lines[first], sizeof(head));
	record_table_put(t, head, TABLE_RATE, str_of(NULL, 0));
	if (plan_has_only_components(d))
		t->count = first;
	pay_table_add(t, d, head);
}

void record_table_add(struct record_table *t, const struct definition *d)
{
	const struct record_type *type = d->kind->defined_type;
	const struct field *rows = kind_rows(t->kind);
	const struct list *list =
		rows ? (const void *)((const char *)d->record + rows->offset) : NULL;
	unsigned before = t->count;
	bool whole = true;

	if (shows_tiers(t) && plan_has_only_components(d))
		list = NULL;
	for (uint32_t i = 0; i == 0 || (list && i < list->count); i++) {
		struct str *line = record_table_line(t);

		whole &= record_table_fields(t, type, d->record, line);
		if (!list || i == list->count)
			continue;
		const char *item = (const char *)list->items + i * rows->type->size;

		whole &= record_table_fields(t, rows->type, item, line);
		if (type == &target_defined_type)
			put_target_row(t, (const void *)item, line);
	}
	if (t->for_people)
		pay_table_put(t, d, t->lines[before]);
	if (shows_tiers(t))
		add_tiers(t, d, before);
	t->without += !whole;
	if (!whole && t->whole)
		t->count = before;
}

/* ---- writing -------------------------------------------------------------------------- */

bool record_table_uses(const struct record_table *t, unsigned column)
{
	for (unsigned i = 0; i < t->count; i++)
		if (t->lines[i][column].ptr)
			return true;
	return false;
}

void record_table_declare(struct record_table *t)
{
	struct str number = number_text(t, DECLARATION_CURRENT, 0, "");

	record_table_column(t, STR(DECLARATION));
	for (unsigned i = 0; i < t->count; i++)
		record_table_put(t, t->lines[i], STR(DECLARATION), number);
}

static void put_csv_line(const struct record_table *t, const struct str *cells, const bool *used,
                         struct buf *out)
{
	const char *before = "";

	for (unsigned i = 0; i < t->column_count; i++) {
		if (!used[i])
			continue;
		buf_put(out, str_from_c(before));
		csv_cell_put(out, cells[i]);
		before = ",";
	}
	buf_put_char(out, '\n');
}

void record_table_csv(const struct record_table *t, struct buf *out)
{
	bool used[RECORD_MAX_COLUMNS];

	for (unsigned i = 0; i < t->column_count; i++)
		used[i] = record_table_uses(t, i);
	put_csv_line(t, t->columns, used, out);
	for (unsigned i = 0; i < t->count; i++)
		put_csv_line(t, t->lines[i], used, out);
}

/* Chinese, Japanese and Korean characters occupy two terminal columns. */
static unsigned width_of(struct str text)
{
	unsigned width = 0;
	size_t len;

	for (; text.ptr && (len = str_utf8_front(text)) != 0; text = str_from(text, len))
		width += len >= 3 && (unsigned char)text.ptr[0] >= 0xe3 ? 2 : 1;
	return width;
}

static void put_text_line(const struct record_table *t, const struct str *cells,
                          const unsigned *widths, struct buf *out)
{
	unsigned padding = 0;

	for (unsigned i = 0; i < t->column_count; i++) {
		if (!widths[i])
			continue;
		buf_printf(out, "%*s", (int)padding, "");
		buf_put(out, cells[i]);
		padding = widths[i] - width_of(cells[i]) + 2;
	}
	buf_put_char(out, '\n');
}

void record_table_text(const struct record_table *t, struct buf *out)
{
	unsigned widths[RECORD_MAX_COLUMNS] = { 0 };

	for (unsigned i = 0; i < t->column_count; i++) {
		if (!record_table_uses(t, i))
			continue;
		widths[i] = width_of(t->columns[i]);
		for (unsigned n = 0; n < t->count; n++)
			widths[i] = MAX(widths[i], width_of(t->lines[n][i]));
	}
	put_text_line(t, t->columns, widths, out);
	for (unsigned i = 0; i < t->count; i++)
		put_text_line(t, t->lines[i], widths, out);
}
