/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/reference_data/records/merge.h"

#include "common/base/memory.h"
#include "common/base/timestamp.h"
#include "events.h"
#include "services/office/record_tables/table.h"
#include "services/office/reference_data/records/target_merge.h"

#define MONTHS 12

/* ---- rows ---------------------------------------------------------------------------- */

struct str member_text(const json_t *object, const char *name)
{
	return str_from_c(json_string_value(json_object_get(object, name)));
}

bool same_member(const json_t *a, const json_t *b, const char *name)
{
	const json_t *x = json_object_get(a, name), *y = json_object_get(b, name);

	return x == y || json_equal(x, y);
}

/* An empty `of` is null in a sheet but absent in a published record. */
static bool has_same_of(const json_t *a, const json_t *b)
{
	return same_member(a, b, "of") || (!json_is_array(json_object_get(a, "of")) &&
	                                   !json_is_array(json_object_get(b, "of")));
}

bool is_same_row(const struct kind *kind, const json_t *a, const json_t *b)
{
	if (kind->defined_type == &product_defined_type)
		return same_member(a, b, "channel_id");
	if (kind->defined_type == &scorecard_defined_type)
		return same_member(a, b, "measure") && has_same_of(a, b);
	return same_member(a, b, "level") && same_member(a, b, "rating") &&
	       same_member(a, b, "measure") && same_member(a, b, "year");
}

static json_t *find_row(const struct kind *kind, const json_t *rows, const json_t *like)
{
	json_t *row;
	size_t i;

	json_array_foreach(rows, i, row) if (is_same_row(kind, row, like)) return row;
	return NULL;
}

/* A month or week without a column keeps its published value or has no target. */
static void fill_months(json_t *row, const json_t *before)
{
	for (size_t i = 0; i < json_array_size(json_object_get(row, "months")); i++) {
		const json_t *value = target_json_month(row, i);

		target_json_set_month(row, i,
		                      json_is_null(value) ? target_json_month(before, i) : value);
	}
}

static void fill_weeks(json_t *row, const json_t *before)
{
	json_t *periods = json_object_get(row, "weeks");

	for (size_t i = 0; i < json_array_size(periods); i++) {
		const json_t *was = json_array_get(json_object_get(before, "weeks"), i);

		if (!json_is_integer(json_array_get(periods, i)))
			json_array_set_new(periods, i, json_integer(json_integer_value(was)));
	}
}

/* A sheet that has only weeks leaves the months unchanged. */
static void fill_target(json_t *row, const json_t *before)
{
	if (json_object_get(row, "weeks") && !json_object_get(row, "months")) {
		json_object_set_new(row, "months", json_array());
		for (size_t i = 0; i < MONTHS; i++)
			json_array_append_new(json_object_get(row, "months"), json_null());
	}
	fill_months(row, before);
	fill_weeks(row, before);
}

/* Without an `of` column, a row refers to the only published row for its measure. */
static void fill_of(json_t *row, const json_t *before, struct str where, struct findings *f)
{
	unsigned count = 0;
	json_t *was;
	size_t i;

	if (json_object_get(row, "of"))
		return;
	json_array_foreach(before, i, was)
	{
		if (!same_member(row, was, "measure"))
			continue;
		count++;
		if (json_object_get(was, "of"))
			json_object_set(row, "of", json_object_get(was, "of"));
	}
	if (count > 1)
		findings_error(f, where,
		               "the scorecard has %u rows of %s: add a column named \"of\" to "
		               "distinguish them",
		               count, json_string_value(json_object_get(row, "measure")));
}

static void fill_row(const struct kind *kind, json_t *row, const json_t *before, struct str where,
                     struct findings *f)
{
	json_t *was;

	if (kind->defined_type == &scorecard_defined_type)
		fill_of(row, before, where, f);
	was = find_row(kind, before, row);
	fill_target(row, was);
	if (was && kind_row_value(kind))
		json_object_update_missing(row, was);
}

/* Replaces published rows in place and appends new rows. Duplicates are kept, so that validation
 * reports them. */
static void fill_rows(const struct kind *kind, json_t *rows, const json_t *before, struct str where,
                      struct findings *f)
{
	json_t *whole = json_array(), *row;
	size_t i;

	json_array_foreach(rows, i, row) fill_row(kind, row, before, where, f);
	json_array_foreach(before, i, row)
	{
		json_t *named = find_row(kind, rows, row);

		json_array_append(whole, named ? named : row);
	}
	json_array_foreach(rows, i, row) if (!find_row(kind, before, row) ||
	                                     find_row(kind, rows, row) != row)
		json_array_append(whole, row);
	/* If a target overflows, target_merge() decides which of the earlier rows to keep. */
	if (kind->defined_type != &target_defined_type ||
	    (int64_t)json_array_size(whole) <= kind_rows(kind)->max) {
		json_array_clear(rows);
		json_array_extend(rows, whole);
	}
	json_decref(whole);
}

/* ---- records -------------------------------------------------------------------------- */

json_t *definition_json_new(const struct definition *d)
{
	SCOPED_BUF(text);
	json_t *json;

	record_encode(definition_type(d), d->record, &text);
	json = json_loadb(text.ptr, text.len, 0, NULL);
	if (!json)
		memory_out(0);
	return json;
}

/* Removes fields that must not be inherited: derived values, and values of another version or
 * time. */
static void drop_dependent(const struct kind *kind, const json_t *data,
                           const struct definition *base, json_t *before)
{
	bool is_other =
		kind->defined_type == &plan_defined_type && !same_member(data, before, "version");
	const char *from = json_string_value(json_object_get(data, "valid_from"));
	int64_t from_ms = SINCE_EVER;

	if (from && !timestamp_parse(str_from_c(from), &from_ms))
		return; /* The decoder reports the invalid timestamp. */
	if (json_object_get(data, "valid_from") ? from_ms < base->from_ms || from_ms >= base->to_ms
	                                        : is_other)
		json_object_del(before, "valid_to");
	if (is_other) {
		json_object_del(before, "valid_from");
		json_object_del(before, "examples");
	}
	if (kind->defined_type == &company_defined_type && json_object_get(data, "timezone")) {
		json_object_del(before, "transitions");
		json_object_del(before, "first_offset_s");
	}
}

static void drop_empty(json_t *data)
{
	const char *key;
	json_t *value;
	void *next;

	json_object_foreach_safe(data, next, key, value) if (json_is_null(value))
		json_object_del(data, key);
}

/* Removes the rows whose value was cleared. The floor for all channels moves to the end, where it
 * cannot hide other floors. */
static void normalize_rows(const struct kind *kind, json_t *data, const char *list)
{
	bool of_floors = kind->defined_type == &product_defined_type;
	json_t *rows = json_array(), *last = json_array(), *row;
	size_t i;

	json_array_foreach(json_object_get(data, list), i, row)
	{
		if (json_is_null(json_object_get(row, kind_row_value(kind))))
			continue;
		drop_empty(row);
		json_array_append(of_floors && !json_object_get(row, "channel_id") ? last : rows,
		                  row);
	}
	json_array_extend(rows, last);
	json_object_set(data, list, json_array_size(rows) ? rows : json_null());
	json_decref(last);
	json_decref(rows);
}

void merge_record_fields(const struct kind *kind, json_t *data, const struct definition *base,
                         struct str where, struct findings *f)
{
	json_t *before = base ? definition_json_new(base) : json_object();
	const char *list = kind_rows(kind) ? kind_rows(kind)->name.ptr : NULL;
	json_t *rows = list ? json_object_get(data, list) : NULL;

	if (base)
		drop_dependent(kind, data, base, before);
	/* Routing rows are ordered, so a sheet replaces all of them. */
	if (rows && kind->defined_type != &routing_defined_type)
		fill_rows(kind, rows, json_object_get(before, list), where, f);
	if (rows && kind_row_value(kind))
		normalize_rows(kind, data, list);
	json_object_update_missing(data, before);
	drop_empty(data);
	json_decref(before);
}

/* An empty last_day conflicts with nothing. */
static bool is_no_end(const char *key, const json_t *value)
{
	return strcmp(key, TABLE_LAST_DAY) == 0 && json_is_null(value);
}

/* The kind "unit" comes from a sheet without a kind column, and conflicts with nothing. */
static bool is_any_unit(const char *key, const json_t *value)
{
	return strcmp(key, "kind") == 0 && str_eq_c(str_from_c(json_string_value(value)), "unit");
}

bool merge_is_compatible(const struct kind *kind, const json_t *a, const json_t *b)
{
	const char *key;
	json_t *value, *other, *row;
	size_t i;

	json_object_foreach((json_t *)(uintptr_t)a, key, value)
	{
		other = json_object_get(b, key);
		if (!other || json_equal(value, other) || is_any_unit(key, value) ||
		    is_any_unit(key, other) || is_no_end(key, value) || is_no_end(key, other))
			continue;
		if (!kind_rows(kind) || !str_eq_c(kind_rows(kind)->name, key))
			return false;
		json_array_foreach(value, i, row) if (find_row(kind, other, row)) return false;
	}
	return true;
}
