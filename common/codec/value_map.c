/* SPDX-License-Identifier: Apache-2.0 */
#include "common/codec/value_map.h"

#include <inttypes.h>
#include <yyjson.h>

#include "common/base/array.h"
#include "common/base/sort.h"

static bool decode_integer(yyjson_val *value, int64_t *out)
{
	*out = yyjson_get_sint(value);
	return yyjson_is_sint(value) || (yyjson_is_uint(value) && *out >= 0);
}

static bool decode_range(yyjson_val *object, struct map_entry *entry)
{
	yyjson_val *min = yyjson_obj_get(object, "min"), *max = yyjson_obj_get(object, "max");

	*entry = (struct map_entry){ .kind = MAP_RANGE, .min = INT64_MIN, .max = INT64_MAX };
	if ((min && !decode_integer(min, &entry->min)) ||
	    (max && !decode_integer(max, &entry->max)))
		return false;
	return (entry->min != INT64_MIN || entry->max != INT64_MAX) &&
	       yyjson_obj_size(object) == (min && max ? 2U : 1U);
}

struct map_entry map_entry_integer(struct str name, int64_t value, struct arena *arena)
{
	return (struct map_entry){ name, MAP_INTEGER, arena_printf(arena, "%" PRId64, value), value,
		                   value };
}

bool map_entry_decode(yyjson_val *value, struct map_entry *entry, struct arena *arena)
{
	int64_t number;

	*entry = (struct map_entry){ .kind = MAP_NULL };
	if (yyjson_is_str(value)) {
		entry->kind = MAP_TEXT;
		entry->text = str_of(yyjson_get_str(value), yyjson_get_len(value));
	} else if (yyjson_is_bool(value)) {
		entry->kind = MAP_BOOLEAN;
		entry->text = yyjson_is_true(value) ? STR("true") : STR("false");
	} else if (decode_integer(value, &number)) {
		*entry = map_entry_integer(entry->name, number, arena);
	} else if (!yyjson_is_null(value)) {
		return decode_range(value, entry);
	}
	return true;
}

bool map_entry_equal(const struct map_entry *a, const struct map_entry *b)
{
	return str_eq(a->name, b->name) && a->kind == b->kind && str_eq(a->text, b->text) &&
	       a->min == b->min && a->max == b->max;
}

static int compare_names(const void *left, const void *right)
{
	const struct map_entry *a = left, *b = right;

	return str_cmp(a->name, b->name);
}

void value_map_sort(struct value_map *map, struct arena *arena)
{
	sort_stable(map->items, map->count, sizeof(*map->items), compare_names, arena);
}

const struct map_entry *value_map_find(const struct value_map *map, struct str name)
{
	return FIND_BY(*map, name, name);
}

static void encode_range(const struct map_entry *entry, struct buf *out)
{
	buf_put_char(out, '{');
	if (entry->min != INT64_MIN)
		buf_printf(out, "\"min\":%" PRId64 "%s", entry->min,
		           entry->max != INT64_MAX ? "," : "");
	if (entry->max != INT64_MAX)
		buf_printf(out, "\"max\":%" PRId64, entry->max);
	buf_put_char(out, '}');
}

void value_map_encode(const struct value_map *map, struct buf *out)
{
	buf_put_char(out, '{');
	for (uint32_t i = 0; i < map->count; i++) {
		const struct map_entry *entry = &map->items[i];

		if (i > 0)
			buf_put_char(out, ',');
		buf_put_json(out, entry->name);
		buf_put_char(out, ':');
		if (entry->kind == MAP_RANGE)
			encode_range(entry, out);
		else if (entry->kind == MAP_TEXT)
			buf_put_json(out, entry->text);
		else
			buf_put(out, entry->kind == MAP_NULL ? STR("null") : entry->text);
	}
	buf_put_char(out, '}');
}

struct value_map value_map_copy(struct value_map map, struct arena *arena)
{
	struct value_map copy = { .count = map.count, .room = map.count };

	if (!map.items)
		return map;
	copy.items = arena_alloc(arena, map.count * sizeof(*copy.items));
	for (uint32_t i = 0; i < map.count; i++) {
		copy.items[i] = map.items[i];
		copy.items[i].name = arena_str(arena, map.items[i].name);
		if (map.items[i].text.ptr)
			copy.items[i].text = arena_str(arena, map.items[i].text);
	}
	return copy;
}
