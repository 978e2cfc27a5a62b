/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/explain/cancelling.h"

#include "common/base/hash.h"

struct unmatched {
	int64_t amount_minor;
	bool *mark;
};

static bool is_opposite(const void *item, const void *amount_minor)
{
	return ((const struct unmatched *)item)->amount_minor == -*(const int64_t *)amount_minor;
}

void cancelling_note(struct cancelling *c, const struct str *keys, unsigned count,
                     int64_t amount_minor, bool *mark)
{
	struct unmatched *unmatched;
	uint64_t hash = 0;

	if (amount_minor == INT64_MIN)
		return;
	for (unsigned i = 0; i < count; i++)
		hash = hash64_with(hash, keys[i]);
	unmatched = table_remove(&c->open, hash, is_opposite, &amount_minor);
	if (unmatched) {
		*unmatched->mark = *mark = true;
		c->marked += 2;
		return;
	}
	unmatched = arena_alloc(c->arena, sizeof(*unmatched));
	*unmatched = (struct unmatched){ amount_minor, mark };
	table_add(&c->open, hash, unmatched);
}
