/* SPDX-License-Identifier: Apache-2.0 */
#include "common/runtime/turns.h"

#include <stdlib.h>

#include "common/base/memory.h"

#define LEAD_PARTS 8 /* of the credit */

void turns_init(struct turns *t, int64_t credit)
{
	*t = (struct turns){ .credit = credit };
}

void turns_release(struct turns *t)
{
	free(t->order);
	turns_init(t, t->credit);
}

void turns_add(struct turns *t, int32_t partition)
{
	t->order = memory_room(t->order, t->count, &t->room, sizeof(*t->order));
	t->order[t->count++] = (struct turn){ .partition = partition, .had = t->most };
}

static void give_way(struct turns *t, unsigned place, int64_t had)
{
	struct turn moved = { .partition = t->order[place].partition, .had = had };

	if (had > t->most)
		t->most = had;
	for (; place > 0 && t->order[place - 1].had > had; place--)
		t->order[place] = t->order[place - 1];
	for (; place + 1 < t->count && t->order[place + 1].had <= had; place++)
		t->order[place] = t->order[place + 1];
	t->order[place] = moved;
}

void turns_took(struct turns *t, unsigned place, int64_t bytes)
{
	int64_t had = t->order[place].had, least = t->most - t->credit;

	give_way(t, place, (had > least ? had : least) + bytes);
}

void turns_took_all(struct turns *t, unsigned place)
{
	give_way(t, place, t->most - t->credit);
}

int64_t turns_lead(const struct turns *t, unsigned place)
{
	return t->credit ? t->order[place].had + t->credit / LEAD_PARTS : INT64_MAX;
}
