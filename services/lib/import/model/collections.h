/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and visits the lists and maps that the stages keep in their arenas. */
#ifndef TALLY_IMPORT_COLLECTIONS_H
#define TALLY_IMPORT_COLLECTIONS_H

#include "common/base/id_map.h"

/* Works like FOR_EACH for the items of a struct id_map. */
#define FOR_EACH_IN_MAP(type, item, map) FOR_EACH_N (type, item, (type *)(map).items, (map).count)
/* Returns a shallow copy of a variable or compound literal, which is evaluated once. */
#define ARENA_COPY(arena, ...) \
	memcpy(arena_alloc(arena, sizeof(__VA_ARGS__)), &(__VA_ARGS__), sizeof(__VA_ARGS__))

#endif
