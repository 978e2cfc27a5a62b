/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/reference_data/records/record_parts.h"

#include "events.h"
#include "services/office/reference_data/records/merge.h"
#include "services/office/reference_data/records/target_merge.h"

#define MONTHS 12

/* These identify a record, or are derived from its other fields. */
#define NEVER_INHERITED STR("valid_from|version|examples|transitions|first_offset_s")

static void add_part(struct id_map *parts, struct record_part part)
{
	*(struct record_part *)id_map_get(parts, part.name) = part;
}

static void put_key(struct buf *name, const json_t *value)
{
	if (json_is_string(value))
		buf_printf(name, "/%s", json_string_value(value));
	else if (json_is_integer(value))
		buf_printf(name, "/%lld", json_integer_value(value));
	for (size_t i = 0; i < json_array_size(value); i++)
		if (json_is_string(json_array_get(value, i)))
			buf_printf(name, "/%s", json_string_value(json_array_get(value, i)));
}

static struct str row_name(const struct kind *kind, const json_t *row, struct arena *arena)
{
	struct buf name = { .arena = arena };

	buf_put(&name, kind_rows(kind)->name);
	for (struct str keys = STR("channel_id|level|rating|measure|of|year"); keys.len;) {
		struct str key = str_split(&keys, '|');

		put_key(&name, json_object_getn(row, key.ptr, key.len));
	}
	return buf_str(&name);
}

static bool is_months(const char *periods)
{
	return strcmp(periods, "months") == 0;
}

/* A period without a column is null, and a month without a target is false. */
static void add_periods(struct id_map *parts, struct str prefix, json_t *row, const char *periods)
{
	for (size_t i = 0; i < json_array_size(json_object_get(row, periods)); i++) {
		json_t *value = is_months(periods)
		                        ? target_json_month(row, i)
		                        : json_array_get(json_object_get(row, periods), i);

		if (json_is_integer(value) || json_is_false(value))
			add_part(parts, (struct record_part){
						arena_printf(parts->arena, "%.*s/%s/%zu",
			                                     STR_ARG(prefix), periods, i + 1),
						value, row, periods, i });
	}
}

static void add_rows(struct id_map *parts, const struct kind *kind, const json_t *rows)
{
	for (size_t i = 0; i < json_array_size(rows); i++) {
		json_t *row = json_array_get(rows, i);
		struct str name = row_name(kind, row, parts->arena);

		if (kind->defined_type == &target_defined_type) {
			add_periods(parts, name, row, "months");
			add_periods(parts, name, row, "weeks");
		} else {
			add_part(parts, (struct record_part){ name, row, .row = row });
		}
	}
}

struct id_map record_parts_of(const struct kind *kind, json_t *record, struct arena *arena)
{
	const struct record_type *type = kind->defined_type;
	struct id_map parts = ID_MAP(struct record_part, arena);

	FOR_EACH_N (const struct field, field, type->fields, type->field_count) {
		json_t *value = json_object_getn(record, field->name.ptr, field->name.len);

		if (!value || str_eq_c(field->name, kind->id_field) ||
		    str_word_index(NEVER_INHERITED, '|', field->name) >= 0)
			continue;
		/* Routing rows are ordered, so they change together. */
		if (field == kind_rows(kind) && type != &routing_defined_type)
			add_rows(&parts, kind, value);
		else
			add_part(&parts, (struct record_part){ field->name, .value = value });
	}
	return parts;
}

/* A missing target equals 0 only for a week. */
static bool has_value(const struct record_part *part, const json_t *value)
{
	if (part->periods && is_months(part->periods) &&
	    json_is_integer(part->value) != json_is_integer(value))
		return false;
	return part->periods ? json_integer_value(part->value) == json_integer_value(value)
	                     : json_equal(part->value, value);
}

struct id_map record_parts_changed(const struct kind *kind, json_t *before, json_t *after,
                                   struct arena *arena)
{
	struct id_map old_parts = record_parts_of(kind, before, arena);
	struct id_map new_parts = record_parts_of(kind, after, arena);
	struct id_map changed = ID_MAP(struct record_part, arena);

	FOR_EACH_IN_MAP (const struct record_part, part, new_parts) {
		const struct record_part *old = id_map_find(&old_parts, part->name);

		if (!has_value(part, old ? old->value : NULL))
			add_part(&changed, *part);
	}
	FOR_EACH_IN_MAP (struct record_part, old, old_parts)
		if (!id_map_find(&new_parts, old->name) && !has_value(old, NULL)) {
			old->value = NULL;
			add_part(&changed, *old);
		}
	return changed;
}

/* ---- changing a part --------------------------------------------------------- */

static json_t *get_list(json_t *object, const char *name)
{
	if (!json_object_get(object, name))
		json_object_set_new(object, name, json_array());
	return json_object_get(object, name);
}

static void set_period(json_t *row, const struct record_part *part)
{
	json_t *periods = get_list(row, part->periods);

	if (is_months(part->periods)) {
		for (size_t i = json_array_size(periods); i < MONTHS; i++) {
			json_array_append_new(periods, json_false());
			target_json_set_month(row, i, json_false());
		}
		target_json_set_month(row, part->index, part->value);
		return;
	}
	while (json_array_size(periods) <
	       json_array_size(json_object_get(part->row, part->periods)))
		json_array_append_new(periods, json_integer(0));
	json_array_set_new(periods, part->index, json_integer(json_integer_value(part->value)));
}

static void set_row(const struct kind *kind, json_t *rows, const struct record_part *part)
{
	size_t i = 0;

	while (i < json_array_size(rows) && !is_same_row(kind, json_array_get(rows, i), part->row))
		i++;
	if (i == json_array_size(rows))
		json_array_append_new(rows, json_pack("{s:O*, s:O*}", "measure",
		                                      json_object_get(part->row, "measure"), "year",
		                                      json_object_get(part->row, "year")));
	if (part->periods)
		set_period(json_array_get(rows, i), part);
	else if (part->value)
		json_array_set_new(rows, i, json_deep_copy(part->value));
	else
		json_array_remove(rows, i);
}

void record_part_set(const struct kind *kind, json_t *record, const struct record_part *part)
{
	if (part->row)
		set_row(kind, get_list(record, kind_rows(kind)->name.ptr), part);
	else
		json_object_set(record, part->name.ptr, part->value ? part->value : json_null());
}

/* ---- sets of names ----------------------------------------------------------- */

void part_names_add(struct id_map *names, const struct id_map *parts)
{
	FOR_EACH_IN_MAP (const struct record_part, part, *parts)
		id_map_get(names, part->name);
}

void part_names_parse(struct id_map *names, struct str header)
{
	while (header.len) {
		struct str name = str_split(&header, ',');

		if (!str_eq(name, STR("valid_from")) && !str_eq(name, STR(CARRIED_MARK)))
			id_map_get(names, name);
	}
}

/* The text always contains valid_from, so that it is never empty. */
struct str part_names_text(const struct id_map *names, bool is_carried, struct arena *arena)
{
	struct buf text = { .arena = arena };

	if (id_map_find(names, ALL_PARTS))
		return ALL_PARTS;
	buf_put(&text, is_carried ? STR(CARRIED_MARK ",valid_from") : STR("valid_from"));
	FOR_EACH_IN_MAP (const struct str, name, *names)
		buf_printf(&text, ",%.*s", STR_ARG(*name));
	return buf_str(&text);
}
