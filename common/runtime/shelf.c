/* SPDX-License-Identifier: Apache-2.0 */
#include "common/runtime/shelf.h"

#define SHELF_ARENA 256

struct pack {
	const struct entity *entity;
	uint64_t fields; /* bits 1 << f: those that are not 0 */
	size_t id_len;
	int64_t values[]; /* of those; the id stands behind them */
};

static void half_init(struct shelf_half *half)
{
	table_init(&half->packs);
	arena_init(&half->memory, SHELF_ARENA);
}

static void half_release(struct shelf_half *half)
{
	table_release(&half->packs);
	arena_release(&half->memory);
}

static size_t half_bytes(const struct shelf_half *half)
{
	return half->memory.total + half->packs.mask * sizeof(struct table_slot);
}

void shelf_init(struct shelf *shelf)
{
	half_init(&shelf->newer);
	half_init(&shelf->older);
}

void shelf_release(struct shelf *shelf)
{
	half_release(&shelf->newer);
	half_release(&shelf->older);
}

size_t shelf_bytes(const struct shelf *shelf)
{
	return half_bytes(&shelf->newer) + half_bytes(&shelf->older);
}

static bool pack_same(const void *item, const void *key)
{
	const struct pack *pack = item;
	const struct cell_name *name = key;
	const char *id = (const char *)(pack->values + __builtin_popcountll(pack->fields));

	return pack->entity == name->entity && str_eq(str_of(id, pack->id_len), name->id);
}

static struct pack *pack_new(const struct cell_name *name, const char *record, struct arena *arena)
{
	const struct record_type *type = name->entity->type;
	int64_t values[64];
	uint64_t fields = 0;
	size_t count = 0;
	struct pack *pack;

	for (unsigned f = 0; f < type->field_count; f++) {
		memcpy(&values[count], record + type->fields[f].offset, sizeof(*values));
		fields |= (uint64_t)(values[count] != 0) << f;
		count += values[count] != 0;
	}
	pack = arena_alloc(arena, sizeof(*pack) + count * sizeof(*values) + name->id.len);
	*pack = (struct pack){ name->entity, fields, name->id.len };
	memcpy(pack->values, values, count * sizeof(*values));
	memcpy(pack->values + count, name->id.ptr, name->id.len);
	return pack;
}

/* What the older half has under the name is hidden by the newer one, and goes before that. */
void shelf_put(struct shelf *shelf, const struct cell_name *name, const void *record, size_t limit)
{
	struct shelf_half *newer = &shelf->newer;

	table_remove(&newer->packs, name->hash, pack_same, name);
	table_add(&newer->packs, name->hash, pack_new(name, record, &newer->memory));
	if (half_bytes(newer) > limit / 2) {
		half_release(&shelf->older);
		shelf->older = *newer;
		half_init(newer);
	}
	if (shelf_bytes(shelf) > limit)
		half_release(&shelf->older);
}

bool shelf_get(const struct shelf *shelf, const struct cell_name *name, void *record)
{
	const struct pack *pack = table_find(&shelf->newer.packs, name->hash, pack_same, name);
	const struct record_type *type = name->entity->type;
	const int64_t *value;

	if (!pack)
		pack = table_find(&shelf->older.packs, name->hash, pack_same, name);
	if (!pack)
		return false;
	value = pack->values;
	for (unsigned f = 0; f < type->field_count; f++)
		if (pack->fields >> f & 1)
			memcpy((char *)record + type->fields[f].offset, value++, sizeof(*value));
	return true;
}
