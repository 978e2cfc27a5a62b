/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Groups results by ID. The items form an array in insertion order, which the caller may sort once
 * it has finished adding and finding items.
 *
 * An item is any struct whose first member is its `struct str` ID. IDs are borrowed, and an absent
 * ID is a valid key. The map lives in its arena and needs no cleanup.
 */
#ifndef TALLY_BASE_ID_MAP_H
#define TALLY_BASE_ID_MAP_H

#include "common/base/arena.h"

struct id_map {
	struct arena *arena;
	size_t item_size;
	void *items; /* Adding an item may move the array. */
	unsigned count, capacity;
	unsigned *slots; /* There are 2 * capacity slots, each holding an index + 1 or 0. */
};

#define ID_MAP(type, in_arena) ((struct id_map){ .arena = (in_arena), .item_size = sizeof(type) })

/* Works like FOR_EACH for the items of a map. */
#define FOR_EACH_IN_MAP(type, item, map) FOR_EACH_N (type, item, (type *)(map).items, (map).count)

/* Returns the item with this ID, adding a zeroed item if there is none. */
void *id_map_get(struct id_map *, struct str id);
/* Does the same, but copies the ID of a new item into the map's arena. */
void *id_map_intern(struct id_map *, struct str id);
/* Sorts the items and returns them. id_map_get() must not be called afterwards. */
void *id_map_sort(struct id_map *, int (*compare)(const void *, const void *));
/* Returns NULL if no item has this ID. */
void *id_map_find(const struct id_map *, struct str id);
/* A comparison function that sorts items by ID. */
int id_map_by_id(const void *, const void *);

#endif
