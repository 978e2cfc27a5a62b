/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Figures that have left a shard's cache, packed: only the fields that are not 0.
 *
 * They take a fifth of the memory of their cells, and a look here spares a read from Redis. That
 * counts in a backlog, where the shards that send the figures are days apart. What is found is
 * what Redis holds, as long as every cell of figures that leaves the cache is put here. The older
 * half is forgotten when the newer one is full. Owner: the cache; nothing can fail.
 */
#ifndef TALLY_RUNTIME_SHELF_H
#define TALLY_RUNTIME_SHELF_H

#include "common/base/table.h"
#include "common/runtime/worker.h"

/* The name of an entity, to be found. */
struct cell_name {
	const struct entity *entity;
	struct str id;
	uint64_t hash;
};

struct shelf_half {
	struct table packs;
	struct arena memory;
};

struct shelf {
	struct shelf_half newer, older;
};

void shelf_init(struct shelf *);
/* Forgets all; it can be used again. */
void shelf_release(struct shelf *);
size_t shelf_bytes(const struct shelf *);
/* In place of what it had under the name; afterwards it takes no more than `limit` bytes. */
void shelf_put(struct shelf *, const struct cell_name *, const void *record, size_t limit);
/* Fills a record that is all 0. False: it is not here. */
bool shelf_get(const struct shelf *, const struct cell_name *, void *record);

#endif
