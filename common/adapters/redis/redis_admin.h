/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What tools ask Redis: how the shards stand, and what keys hold.
 *
 * Keys are named as a single Redis has them, also in a cluster (redis_spread.h). There "of one
 * instant" holds shard by shard: what a shard wrote is read together with its meta.
 *
 * Blocking connections, opened by the first question and again after trouble.
 * Failures are RC_UNAVAILABLE or RC_REFUSED with words for a person. Nothing here
 * writes but what is named so, and the function library where it is
 * missing. Not thread-safe.
 */
#ifndef TALLY_ADAPTERS_REDIS_ADMIN_H
#define TALLY_ADAPTERS_REDIS_ADMIN_H

#include "common/adapters/redis/redis_store.h"

struct redis_admin;

/* Options are borrowed; of them topic is not used. */
struct redis_admin *redis_admin_new(const struct redis_options *);
/* NULL is allowed. */
void redis_admin_free(struct redis_admin *);

/* How a shard stands in Redis. */
struct meta_row {
	bool exists;                 /* it was written at some time */
	bool torn;                   /* a flush broke off: the shard will be rebuilt */
	int64_t cursor;              /* R; -1 where it does not exist or is torn */
	int64_t pin;                 /* reference pin; -1: none */
	int64_t partitions;          /* of the topic when it was written; 0: none */
	int64_t logic;               /* version it was written under; 0: none */
	char owner[META_TEXT_BYTES]; /* transactional.id of who claimed it last; empty: nobody */
	bool released;               /* and let go in order */
	bool rebuilding;             /* This is also set while the shard is unconverted. */
	bool unconverted;            /* Its keys still have the layout of an earlier release. */
	struct offsets trying;    /* being tried one by one, after deaths */
	int64_t broker_ms;        /* broker timestamp of the record before R; 0: none */
	char log[LOG_NAME_BYTES]; /* whose shard it is; "": not known */
	struct fingerprint last_record;
	int64_t output_number;
	/* See struct shard_meta for these members. */
	struct replay_evidence evidence;
	struct evictions evictions;
	char topic_id[META_TEXT_BYTES];
	int64_t damage, key_expiry;
};
/* One row a partition of the topic. */
struct rc redis_admin_metas(struct redis_admin *, struct str topic, int32_t partitions,
                            struct meta_row *out);
/* A key's value: one text, or names and values in turn (a sorted set's highest first). */
struct redis_value {
	const char *type; /* as Redis says it; "none" */
	struct str *items;
	unsigned count;
	struct str cursor; /* of a page: where the next begins; "0": there is none */
	int64_t length;    /* Of a list, only this is read. */
};
/* The name is without the prefix; all of it lives in the arena. RC_REFUSED: a type without us. A
 * large hash or sorted set comes in pages, so that Redis serves others in between: what changes
 * meanwhile is there as it was before or afterwards. */
struct rc redis_admin_value(struct redis_admin *, struct str name, struct arena *,
                            struct redis_value *out);
/* A key that a worker writes; the name is without the prefix. */
struct redis_ask {
	struct str name;
	enum redis_form {
		REDIS_STRING,
		REDIS_HASH,
		REDIS_SCORES,
		REDIS_LIST_LENGTH,
		REDIS_TYPE
	} form;
};
/* Of a hash or sorted set: a page from a cursor on ("0": the first; a name can come again in
 * another page), or the values of some names (absent: not there). */
struct redis_part {
	struct str cursor;
	const struct str *names;
	unsigned name_count;
};
/* The values of keys and how the shards of the topic stand, all of one instant. A key that is not
 * there has no items; one of another type has the type "another". */
struct rc redis_admin_read(struct redis_admin *, struct str topic, int32_t partitions,
                           struct meta_row *metas_out, const struct redis_ask *, unsigned count,
                           struct arena *, struct redis_value *values_out);
/* The same of a part of one key. */
struct rc redis_admin_read_part(struct redis_admin *, struct str topic, int32_t partitions,
                                struct meta_row *metas_out, const struct redis_ask *,
                                const struct redis_part *, struct arena *,
                                struct redis_value *value_out);
/* The two halves of reading: the question, and its answer. In between nothing else may be asked. */
struct rc redis_admin_ask(struct redis_admin *, struct str topic, int32_t partitions,
                          const struct redis_ask *, unsigned count);
struct rc redis_admin_take(struct redis_admin *, int32_t partitions, struct meta_row *metas_out,
                           unsigned count, struct arena *, struct redis_value *values_out);
/* Returns a number that changes if Redis restarts, or its keys move to another server. */
struct rc redis_admin_identify(struct redis_admin *, uint64_t *out);
/* The single Redis, or a master of the cluster. */
struct redis_server {
	struct str address; /* of a master; else empty */
	struct str info;    /* what INFO says */
};
/* There is at least one. */
struct rc redis_admin_servers(struct redis_admin *, struct arena *, struct redis_server **out,
                              unsigned *count);
/* Tests whether any of those servers has a volatile-* policy. */
struct rc redis_admin_evicts_expiring(struct redis_admin *, bool *out);
/* Calls a read-only function of the library. RC_REFUSED: workers could not call theirs. */
struct rc redis_admin_check_functions(struct redis_admin *);
/* RC_TRY_AGAIN: the slot of a shard is moving. */
struct rc redis_admin_check_slots(struct redis_admin *);
/* A key's whole name. In a cluster Redis is asked, and "*" stands for any partition. */
struct rc redis_admin_name(struct redis_admin *, struct str name, struct arena *, struct str *out);
/* The name of the store (redis_contact.h); empty: it has none. */
struct rc redis_admin_store(struct redis_admin *, struct arena *, struct str *out);
/* Calls `each` at least once for every key whose name, without the prefix, has this beginning. The
 * callback may query Redis, and its failure ends the scan. RC_TRY_AGAIN means that Redis failed
 * over or was being resharded, so that keys may have been missed. */
struct rc redis_admin_scan_names(struct redis_admin *, struct str beginning,
                                 struct rc (*each)(void *self, struct str name), void *self);
/* Writes values one after the other, in no transaction: for keys that no worker owns. A retry would
 * repeat an append, so appends need options without a retry policy. */
struct rc redis_admin_write(struct redis_admin *, const struct write *, unsigned count);
/* Before that, under a prefix where no worker ever wrote: in a cluster keys are found by it. */
struct rc redis_admin_write_partitions(struct redis_admin *, struct str topic, int32_t partitions);

#endif
