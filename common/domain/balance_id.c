/* SPDX-License-Identifier: Apache-2.0 */
#include "common/domain/balance_id.h"

struct str balance_kind_name(enum balance_kind kind)
{
	return kind == BALANCE_STOCK ? STR("product") : STR("partner");
}

struct str balance_id_of(struct arena *arena, enum balance_kind kind, struct str id)
{
	return arena_join(arena, (struct str[]){ balance_kind_name(kind), STR(":"), id }, 3);
}

bool balance_id_parse(struct str balance_id, enum balance_kind *kind, struct str *id)
{
	struct str name = str_split(&balance_id, ':');

	*id = balance_id;
	*kind = str_eq(name, balance_kind_name(BALANCE_STOCK)) ? BALANCE_STOCK : BALANCE_ACCOUNT;
	return str_eq(name, balance_kind_name(*kind)) && id->len > 0 && id->ptr[0] != ' ';
}
