/* SPDX-License-Identifier: Apache-2.0 */
#include "services/dashboard/http/memo.h"

#include "common/base/hash.h"

void memo_release(struct memo *memo)
{
	for (unsigned i = 0; i < MEMO_SLOTS; i++) {
		buf_release(&memo->slots[i].key);
		buf_release(&memo->slots[i].body);
	}
}

static unsigned slot_of(struct memo_key key)
{
	return (unsigned)((hash64_with(hash64(key.path), key.query) + key.compressed) % MEMO_SLOTS);
}

/* Neither character can be in a path. */
static char mark_of(struct memo_key key)
{
	return key.compressed ? ' ' : '?';
}

static bool is_key(struct str text, struct memo_key key)
{
	return text.len == key.path.len + 1 + key.query.len && str_starts(text, key.path) &&
	       text.ptr[key.path.len] == mark_of(key) &&
	       str_eq(str_from(text, key.path.len + 1), key.query);
}

bool memo_find(const struct memo *memo, struct memo_key key, int64_t now_ms, struct buf *out)
{
	const struct memo_slot *slot = &memo->slots[slot_of(key)];

	if (now_ms >= slot->until_ms || !is_key(buf_str(&slot->key), key))
		return false;
	buf_put(out, buf_str(&slot->body));
	return true;
}

void memo_keep(struct memo *memo, struct memo_key key, int64_t from_ms, int64_t now_ms,
               struct str body)
{
	struct memo_slot *slot = &memo->slots[slot_of(key)];
	int64_t rest_ms = MEMO_TIMES * (now_ms - from_ms);

	if (body.len > MEMO_BYTES_MOST)
		return;
	buf_clear(&slot->key);
	buf_put(&slot->key, key.path);
	buf_put_char(&slot->key, mark_of(key));
	buf_put(&slot->key, key.query);
	buf_clear(&slot->body);
	buf_put(&slot->body, body);
	if (rest_ms < MEMO_MS)
		rest_ms = MEMO_MS;
	slot->until_ms = now_ms + (rest_ms < MEMO_MS_MOST ? rest_ms : MEMO_MS_MOST);
}
