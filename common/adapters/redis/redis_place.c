/* SPDX-License-Identifier: Apache-2.0 */
#include "common/adapters/redis/redis_place.h"

#define CRC_POLYNOMIAL 0x1021U /* CRC-16/XMODEM */

unsigned redis_slot(struct str key)
{
	struct str tag = str_from(key, str_find(key, '{') + 1);
	size_t end = str_find(tag, '}');
	unsigned crc = 0;

	if (end > 0 && end < tag.len)
		key = str_of(tag.ptr, end);
	for (size_t i = 0; i < key.len; i++) {
		crc ^= (unsigned)(unsigned char)key.ptr[i] << 8;
		for (unsigned bit = 0; bit < 8; bit++)
			crc = crc & 0x8000U ? (crc << 1) ^ CRC_POLYNOMIAL : crc << 1;
	}
	return crc % REDIS_SLOTS;
}

void redis_put_tag(struct buf *out, struct str topic, int32_t partition)
{
	buf_put_char(out, '{');
	buf_put(out, topic);
	buf_put_char(out, ':');
	if (partition < 0)
		buf_put_char(out, '*');
	else
		buf_put_i64(out, partition);
	buf_put_char(out, '}');
}

struct str redis_without_tag(struct str name)
{
	size_t end = str_find(name, '}');

	return str_starts(name, STR("{")) && end < name.len ? str_from(name, end + 1) : name;
}

static bool writes(const struct worker *worker, struct str name)
{
	for (const struct redis_key *key = worker->keys; key && key->pattern; key++)
		if (str_starts(name, key->prefix))
			return true;
	return worker_partition(worker, name, 1) == 0;
}

/* asof:<topic>, meta:<topic>:<partition>, due:<topic>:<partition> */
static struct redis_place place_of_runtime(struct str kind, struct str rest)
{
	struct redis_place place = { .partition = -1 };
	struct str topic = str_split(&rest, ':');
	int64_t partition = -1;

	if (!str_eq_c(kind, "asof") &&
	    (!str_to_i64(rest, &partition) || partition < 0 || partition > INT32_MAX))
		return place;
	for (const struct worker *const *worker = workers; *worker; worker++)
		if (str_eq_c(topic, (*worker)->topic))
			place = (struct redis_place){ *worker, (int32_t)partition };
	return place;
}

struct redis_place redis_place(struct str name)
{
	struct str rest = name;
	struct str kind = str_split(&rest, ':');

	if (rest.ptr && (str_eq_c(kind, "asof") || str_eq_c(kind, "meta") || str_eq_c(kind, "due")))
		return place_of_runtime(kind, rest);
	for (const struct worker *const *worker = workers; *worker; worker++)
		if (writes(*worker, name))
			return (struct redis_place){ *worker, -1 };
	return (struct redis_place){ NULL, -1 };
}
