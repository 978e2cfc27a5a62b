/* SPDX-License-Identifier: Apache-2.0 */
#include "common/adapters/redis/redis_keys.h"

#include "common/runtime/ports.h"

#define NUMBER(name, member, unit, words)                                                   \
	{                                                                                   \
		STR_INIT(name), offsetof(struct shard_meta, member), "integer", unit, words \
	}
#define OTHER(name, type, words)                                   \
	{                                                          \
		STR_INIT(name), REDIS_FIELD_OTHER, type, "", words \
	}

const struct redis_field redis_meta_fields[] = {
	NUMBER("cursor", input_cursor, "offset",
	       "The checkpoint offset, up to which results are in Redis. It is `torn` during a "
	       "rebuild or after an incomplete write, `empty` if the shard has no keys, and "
	       "`converting:<pass>:<offset>` during a conversion."),
	OTHER("logic", "integer",
	      "The logic version that the shard uses, plus 1000 if `layout` is present."),
	NUMBER("layout", layout, "",
	       "2 if a shard of `orders` or `credits` has the current keys. Without this field, "
	       "the worker must first convert them."),
	NUMBER("pin", reference_pin, "offset",
	       "The offset of the reference data that the shard uses, or -1 if there is none."),
	NUMBER("watermark", watermark_ms, "ms since 1970", "Latest event time processed."),
	NUMBER("broker_time", broker_ms, "ms since 1970",
	       "The broker timestamp of the last processed record."),
	NUMBER("last_offset", last_record.offset, "offset", "The last record that was processed."),
	NUMBER("last_digest", last_record.digest, "",
	       "A digest of the last processed record, used to detect a replaced log. It is 0 if "
	       "unknown."),
	NUMBER("output_number", output_number, "",
	       "The last `tw-seq` that was committed when `cursor` was written."),
	NUMBER("partitions", partitions, "partitions",
	       "Number of partitions of the input topic, which must not change."),
	OTHER("topic_id", "text", "The ID of the input topic."),
	OTHER("evidence", "text",
	      "Digests of the input records and the reference data that were processed."),
	NUMBER("server", evictions.server, "",
	       "A hash of the `run_id` of the server to which `evicted_keys` refers."),
	NUMBER("evicted_keys", evictions.keys, "keys",
	       "The number of keys that this server had evicted before the shard was built."),
	OTHER("harmless", "0 or 1",
	      "1 if `evicted_keys` was read under a `volatile-*` policy that cannot affect the "
	      "shard."),
	NUMBER("key_expiry", key_expiry, "",
	       "Before a conversion, 1 if none of the shard's keys has an expiry time."),
	NUMBER("damage", damage, "",
	       "The sum of the worker's findings: 1 for evicted keys, 2 for a changed input topic, "
	       "and 4 for a changed `reference` topic."),
	OTHER("rebuilding", "0 or 1",
	      "1 while the shard is being rebuilt or catching up, or has halted with incomplete "
	      "state."),
	OTHER("claimer", "text", "The `transactional.id` of the shard's owner."),
	OTHER("released", "1", "Present when the owner released the shard."),
	NUMBER("claim", claim, "",
	       "A number that increases with each new owner, so that late writes from earlier "
	       "owners are ignored."),
	OTHER("log", "text",
	      "The installation that owns the shard, as `<Kafka cluster id>/<consumer "
	      "group>/<input topic>`."),
	OTHER("fell", "offset", "Value of `cursor` when an owner last crashed."),
	OTHER("trying", "offsets",
	      "The offsets being retried after a crash, as `from-until`, excluding `until`."),
	OTHER("tried", "offsets", "Offsets that were being tried at the latest crash."),
	NUMBER("tries", tries, "crashes",
	       "The number of consecutive crashes at these offsets. A single record is skipped "
	       "after three."),
	OTHER("crashed", "text",
	      "The owners that `tries` counts, one per line. An owner that proves to be alive is "
	      "removed."),
	OTHER("strays", "integer",
	      "In a cluster, the number of the slot's keys that were on other masters at the last "
	      "rebuild."),
	{ .name = { NULL, 0 } },
};

static const struct redis_field asof_fields[] = {
	OTHER("<partition>", "JSON",
	      "`watermark` is the latest event time processed, or null. `time` is the broker "
	      "timestamp of the last processed record. Both are in milliseconds since 1970. "
	      "`rebuilding` is true while the shard's results are incomplete because of a "
	      "rebuild. In `asof:measures`, the shard's totals include every event that Kafka "
	      "received before `complete_through`, which is absent while that time is unknown."),
	{ .name = { NULL, 0 } },
};

const struct redis_own_key redis_own_keys[] = {
	{ "asof:<topic>", "hash", "The progress of each partition of the input topic.",
	  asof_fields },
	{ "meta:<topic>:<partition>", "hash",
	  "The state of a shard. Your programs can read `partitions`; the other fields are for "
	  "internal use.",
	  redis_meta_fields },
	{ "due:<topic>:<partition>", "sorted set",
	  "The pending timers of a shard as `<entity>/<id>`, scored by due time in ms since 1970. "
	  "This key is for internal use.",
	  NULL },
	{ "store", "string",
	  "An ID for this Redis and prefix, which lets workers detect that they are not all using "
	  "the same store.",
	  NULL },
	{ .pattern = NULL },
};
