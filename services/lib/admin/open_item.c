/* SPDX-License-Identifier: Apache-2.0 */
#include "services/lib/admin/open_item.h"

#include "common/base/uuid.h"

const char *const item_decision_names[ITEM_DECISIONS] = { "accept", "ignore", "post", "dismiss" };

static struct str open_item_id(const char *kind, struct str key, struct arena *arena)
{
	struct uuid_text id =
		uuid_v5(tally_uuid_namespace, arena_printf(arena, "%s\n%.*s", kind, STR_ARG(key)));

	return arena_printf(arena, "%.8s%.4s", id.text, id.text + 9);
}

const struct item_settlement *open_item_settlement(const struct reference_snapshot *snapshot,
                                                   const char *kind, struct str key,
                                                   struct arena *arena)
{
	return id_map_find(&snapshot->settlements, open_item_id(kind, key, arena));
}

void open_item_add(struct item_search *search, struct open_item item)
{
	struct arena *arena = search->session->memory;
	struct open_items *list = search->found;
	const struct item_settlement *settled;

	item.id = open_item_id(item.kind, item.key, arena);
	settled = id_map_find(&search->snapshot->settlements, item.id);
	if (settled) {
		item.amount_minor -= settled->posted_minor + settled->dismissed_minor;
		item.earlier_decisions = settled->count;
	}
	if (item.is_difference ? !item.amount_minor : settled != NULL)
		return;
	item.key = arena_str(arena, item.key);
	item.subject = arena_str(arena, item.subject);
	item.month = arena_str(arena, item.month);
	item.cause = item.cause.len ? arena_str(arena, item.cause) : str_from_c(item.kind);
	item.decisions = item.decisions ? item.decisions : 1U << ITEM_ACCEPT;
	item.provider = search->provider;
	ARENA_APPEND(arena, *list, item);
}
