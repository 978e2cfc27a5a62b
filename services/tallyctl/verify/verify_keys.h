/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The expected Redis values and the keys to compare, shared by the comparison of whole keys and the
 * paged comparison of large keys. All memory belongs to the audit.
 */
#ifndef TALLY_TALLYCTL_VERIFY_KEYS_H
#define TALLY_TALLYCTL_VERIFY_KEYS_H

#include "services/tallyctl/verify/verify.h"

/* The expected content of a key that is not an entity. A string has a single entry. */
struct derived {
	struct str name; /* It comes first for table_same_text(). */
	struct derived *next;
	enum redis_form form;
	struct entry *entries;
	unsigned count; /* Excludes removed entries. */
	bool expires;   /* The key expires within a day and is not compared. */
	int32_t partition;
};

/* A string, hash field or score. The value is absent if it was removed. */
struct entry {
	struct entry *next; /* of the key */
	const struct derived *key;
	struct str name;
	struct str value;
	size_t room;
	int32_t partition;
	uint64_t met; /* The number of the comparison that last found it in Redis. */
};

/* A key to be compared. */
struct subject {
	struct redis_ask ask;
	const struct entity *entity; /* NULL for a derived key. */
	struct str id;
	int32_t partition;         /* The shard that writes it, or -1 if several may. */
	const struct cell *cell;   /* The expected entity, or NULL if there was none yet. */
	const struct derived *key; /* The expected derived key, or NULL. */
};

/* Both return NULL if the replay has not produced the key or entry so far. */
struct derived *derived_find(const struct audit *, struct str name);
struct entry *entry_find(const struct audit *, const struct derived *, struct str name);

/* Records a difference unless the values are equal. An absent string means no value. */
void subject_compare(struct audit *, const struct subject *, int32_t partition, struct str field,
                     struct str found, struct str expected);
void subject_is_another(struct audit *, const struct subject *);
/* Continues the replay up to the checkpoints in Redis. */
struct rc audit_follow(struct audit *, const struct meta_row *);

/* Returns true if reading the whole key could block other Redis clients. */
bool subject_is_large(const struct subject *);
/* Compares the key page by page. The arena is cleared for each page. */
struct rc audit_compare_large(struct audit *, const struct subject *, struct arena *);

#endif
