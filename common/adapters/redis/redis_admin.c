/* SPDX-License-Identifier: Apache-2.0 */
/*
 * All partitions' questions are sent before the first answer is read.
 */
#include "common/adapters/redis/redis_admin.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/adapters/redis/redis_command.h"
#include "common/adapters/redis/redis_info.h"
#include "common/adapters/redis/redis_meta.h"
#include "common/adapters/redis/redis_round.h"
#include "common/base/memory.h"
#include "common/adapters/redis/redis_place.h"
#include "common/runtime/key_layout.h"

#define SCAN_COUNT 1000
#define SCAN_BYTES (256 * 1024) /* about what an answer takes */
#define SCRATCH_BYTES 16384

struct redis_admin {
	struct redis_round round;
	struct arena scratch; /* of one question whose answers nobody keeps */
	const struct worker *worker; /* The worker whose metas were requested last, or NULL. */
};

struct redis_admin *redis_admin_new(const struct redis_options *options)
{
	struct redis_admin *admin = memory_new(sizeof(*admin));

	redis_round_init(&admin->round, options);
	arena_init(&admin->scratch, SCRATCH_BYTES);
	return admin;
}

void redis_admin_free(struct redis_admin *admin)
{
	if (!admin)
		return;
	redis_round_release(&admin->round);
	arena_release(&admin->scratch);
	free(admin);
}

static struct str element(const redisReply *reply, size_t i)
{
	if (reply->type != REDIS_REPLY_ARRAY || i >= reply->elements ||
	    reply->element[i]->type != REDIS_REPLY_STRING)
		return str_of(NULL, 0);
	return str_of(reply->element[i]->str, reply->element[i]->len);
}

static struct meta_row row_from(const struct redis_admin *admin, const redisReply *reply)
{
	struct meta_row row = { .cursor = -1, .pin = -1 };
	struct shard_meta meta;

	if (!redis_meta_read(reply, &meta)) {
		row.exists = row.torn = true;
		return row;
	}
	row.exists = meta.state == META_WHOLE || meta.state == META_TORN;
	row.torn = meta.state == META_TORN;
	if (meta.state == META_WHOLE)
		row.cursor = meta.input_cursor;
	row.pin = meta.reference_pin;
	row.partitions = meta.partitions;
	row.logic = meta.logic_version;
	memcpy(row.owner, meta.claimer, sizeof(row.owner));
	row.released = meta.released;
	row.unconverted = shard_has_old_layout(admin->worker, &meta);
	row.rebuilding = meta.rebuilding || row.unconverted;
	row.trying = meta.trying;
	row.broker_ms = meta.broker_ms;
	row.last_record = meta.last_record;
	row.output_number = meta.output_number;
	memcpy(row.log, meta.log, sizeof(row.log));
	row.evidence = meta.evidence;
	row.evictions = meta.evictions;
	memcpy(row.topic_id, meta.topic_id, sizeof(row.topic_id));
	row.damage = meta.damage;
	row.key_expiry = meta.key_expiry;
	return row;
}

static void add_metas(struct redis_admin *admin, struct str topic, int32_t partitions)
{
	arena_clear(&admin->scratch);
	admin->worker = worker_of_topic(workers, arena_str(&admin->scratch, topic).ptr);
	for (int32_t p = 0; p < partitions; p++)
		redis_round_add(
			&admin->round, STR("HGETALL"),
			arena_printf(&admin->scratch, "meta:%.*s:%" PRId32, STR_ARG(topic), p),
			NULL, 0);
}

/* Runs what was added, in no transaction; the last refusal counts, the others are done. */
static struct rc run_all(struct redis_admin *admin, struct arena *arena, redisReply ***out)
{
	unsigned count = admin->round.count;
	struct rc rc = OK;

	TRY(redis_round_send(&admin->round, false));
	TRY(redis_round_receive(&admin->round, arena, out));
	for (unsigned i = 0; i < count; i++)
		if ((*out)[i]->type == REDIS_REPLY_ERROR)
			rc = rc_fail(RC_UNAVAILABLE, "Redis: %s", (*out)[i]->str);
	return rc;
}

struct rc redis_admin_metas(struct redis_admin *admin, struct str topic, int32_t partitions,
                            struct meta_row *out)
{
	redisReply **replies = NULL;

	add_metas(admin, topic, partitions);
	TRY(run_all(admin, &admin->scratch, &replies));
	for (int32_t p = 0; p < partitions; p++)
		out[p] = row_from(admin, replies[p]);
	return OK;
}

static void take_items(const redisReply *reply, struct arena *arena, struct redis_value *out)
{
	bool one = reply->type == REDIS_REPLY_STRING || reply->type == REDIS_REPLY_STATUS;

	if (reply->type == REDIS_REPLY_ARRAY && reply->elements == 2 &&
	    reply->element[1]->type == REDIS_REPLY_ARRAY) { /* a page */
		out->cursor = element(reply, 0);
		reply = reply->element[1];
	}
	size_t count = one ? 1 : reply->type == REDIS_REPLY_ARRAY ? reply->elements : 0;

	out->length = reply->integer;
	out->items = arena_alloc(arena, (count + 1) * sizeof(*out->items));
	for (size_t i = 0; i < count; i++)
		out->items[out->count++] = one ? str_of(reply->str, reply->len) : element(reply, i);
}

/* ---- many keys at one instant -------------------------------------------- */

/* By form: all of it, a page of it, some of it. */
static const struct {
	struct str all, page, some;
} reads[] = {
	[REDIS_STRING] = { STR_INIT("GET"), STR_INIT("GET"), STR_INIT("GET") },
	[REDIS_HASH] = { STR_INIT("HGETALL"), STR_INIT("HSCAN"), STR_INIT("HMGET") },
	[REDIS_SCORES] = { STR_INIT("ZRANGE"), STR_INIT("ZSCAN"), STR_INIT("ZMSCORE") },
	[REDIS_LIST_LENGTH] = { STR_INIT("LLEN"), STR_INIT("LLEN"), STR_INIT("LLEN") },
	[REDIS_TYPE] = { STR_INIT("TYPE"), STR_INIT("TYPE"), STR_INIT("TYPE") },
};

/* part NULL: all of it. */
static void add_ask(struct redis_admin *admin, const struct redis_ask *ask,
                    const struct redis_part *part)
{
	static const struct str ranks[] = { STR_INIT("0"), STR_INIT("-1"), STR_INIT("WITHSCORES") };
	struct redis_round *round = &admin->round;
	char count[20];

	if (!part)
		redis_round_add(round, reads[ask->form].all, ask->name, ranks,
		                ask->form == REDIS_SCORES ? 3 : 0);
	else if (part->cursor.ptr)
		redis_round_add(round, reads[ask->form].page, ask->name,
		                (struct str[]){ part->cursor, STR("COUNT"),
		                                str_of(count, i64_to_text(SCAN_COUNT, count)) },
		                3);
	else
		redis_round_add(round, reads[ask->form].some, ask->name, part->names,
		                part->name_count);
}

static struct rc ask_all(struct redis_admin *admin, struct str topic, int32_t partitions,
                         const struct redis_ask *asks, unsigned count,
                         const struct redis_part *part)
{
	add_metas(admin, topic, partitions);
	for (unsigned i = 0; i < count; i++)
		add_ask(admin, &asks[i], part);
	return redis_round_send(&admin->round, true);
}

struct rc redis_admin_ask(struct redis_admin *admin, struct str topic, int32_t partitions,
                          const struct redis_ask *asks, unsigned count)
{
	return ask_all(admin, topic, partitions, asks, count, NULL);
}

struct rc redis_admin_take(struct redis_admin *admin, int32_t partitions,
                           struct meta_row *metas_out, unsigned count, struct arena *arena,
                           struct redis_value *values_out)
{
	redisReply **replies = NULL;

	TRY(redis_round_receive(&admin->round, arena, &replies));
	for (unsigned i = 0; i < (unsigned)partitions + count; i++)
		if (replies[i]->type == REDIS_REPLY_ERROR &&
		    !redis_is_error(replies[i], STR("WRONGTYPE ")))
			return rc_fail(RC_UNAVAILABLE, "Redis: %s", replies[i]->str);
	for (int32_t p = 0; p < partitions; p++)
		metas_out[p] = row_from(admin, replies[p]);
	for (unsigned i = 0; i < count; i++) {
		const redisReply *value = replies[(unsigned)partitions + i];

		values_out[i] = (struct redis_value){ .type = "" };
		if (value->type == REDIS_REPLY_ERROR)
			values_out[i].type = "another";
		else
			take_items(value, arena, &values_out[i]);
	}
	return OK;
}

struct rc redis_admin_read(struct redis_admin *admin, struct str topic, int32_t partitions,
                           struct meta_row *metas_out, const struct redis_ask *asks, unsigned count,
                           struct arena *arena, struct redis_value *values_out)
{
	TRY(redis_admin_ask(admin, topic, partitions, asks, count));
	return redis_admin_take(admin, partitions, metas_out, count, arena, values_out);
}

struct rc redis_admin_read_part(struct redis_admin *admin, struct str topic, int32_t partitions,
                                struct meta_row *metas_out, const struct redis_ask *ask,
                                const struct redis_part *part, struct arena *arena,
                                struct redis_value *value_out)
{
	TRY(ask_all(admin, topic, partitions, ask, 1, part));
	return redis_admin_take(admin, partitions, metas_out, 1, arena, value_out);
}

static struct rc scan_all(struct redis_admin *admin, struct str beginning,
                          struct rc (*each)(void *self, struct str name), void *self)
{
	size_t prefix = admin->round.options->prefix.len;
	char cursor[32] = "0";
	SCOPED_ARENA(arena, SCAN_BYTES);

	do {
		redisReply **replies = NULL, *page;

		arena_clear(&arena);
		redis_round_add_scan(&admin->round, str_from_c(cursor), beginning, SCAN_COUNT);
		TRY(run_all(admin, &arena, &replies));
		page = replies[0];
		if (page->type != REDIS_REPLY_ARRAY || page->elements != 2 ||
		    page->element[0]->type != REDIS_REPLY_STRING)
			return rc_fail(RC_PROTOCOL, "Redis: unexpected reply to SCAN");
		for (size_t i = 0; i < page->element[1]->elements; i++)
			TRY(each(self, str_from(element(page->element[1], i), prefix)));
		snprintf(cursor, sizeof(cursor), "%s", page->element[0]->str);
	} while (strcmp(cursor, "0") != 0);
	return OK;
}

/* The result changes whenever the keys may have moved to another server. */
static struct rc read_layout(struct redis_admin *admin, uint64_t *out)
{
	struct redis_connection *single = &admin->round.nodes.first;

	*out = 0;
	arena_clear(&admin->scratch);
	if (admin->round.spread)
		return redis_spread_layout(admin->round.spread, &admin->scratch, out);
	redis_round_forget(&admin->round);
	TRY(redis_connection_open(single));
	*out = single->server ? single->server : single->openings;
	return OK;
}

struct rc redis_admin_identify(struct redis_admin *admin, uint64_t *out)
{
	TRY_RETRYING(admin->round.options->retry, read_layout(admin, out));
	return OK;
}

struct rc redis_admin_check_slots(struct redis_admin *admin)
{
	uint64_t layout;

	return redis_admin_identify(admin, &layout);
}

/* A key that moves to a master which was scanned before is missed, and a cursor is valid only on
 * the server that returned it. */
struct rc redis_admin_scan_names(struct redis_admin *admin, struct str beginning,
                                 struct rc (*each)(void *self, struct str name), void *self)
{
	struct retry_policy *policy = admin->round.options->retry;
	uint64_t before = 0, after = 0;

	TRY_RETRYING(policy, read_layout(admin, &before));
	TRY(scan_all(admin, beginning, each, self));
	TRY_RETRYING(policy, read_layout(admin, &after));
	if (before == after)
		return OK;
	return retry_interrupt(policy,
	                       rc_fail(RC_TRY_AGAIN, "Redis restarted, failed over or moved "
	                                             "slots while keys were being listed"));
}

/* ---- writing -------------------------------------------------------------- */

static void add_pair(struct redis_admin *admin, const struct write *w, const struct pair *pair)
{
	struct redis_round *round = &admin->round;
	bool fields = w->kind == WRITE_FIELDS;

	if (w->kind == WRITE_VALUE && !pair->value.ptr)
		redis_round_add(round, STR("UNLINK"), w->key, NULL, 0);
	else if (w->kind == WRITE_VALUE)
		redis_round_add(round, STR("SET"), w->key, &pair->value, 1);
	else if (w->kind == WRITE_APPEND)
		redis_round_add(round, STR("RPUSH"), w->key, &pair->value, 1);
	else if (!pair->value.ptr)
		redis_round_add(round, fields ? STR("HDEL") : STR("ZREM"), w->key, &pair->name, 1);
	else if (fields)
		redis_round_add(round, STR("HSET"), w->key,
		                (struct str[]){ pair->name, pair->value }, 2);
	else
		redis_round_add(round, STR("ZADD"), w->key,
		                (struct str[]){ pair->value, pair->name }, 2);
}

static struct rc write_all(struct redis_admin *admin)
{
	redisReply **replies = NULL;

	arena_clear(&admin->scratch);
	return run_all(admin, &admin->scratch, &replies);
}

struct rc redis_admin_write(struct redis_admin *admin, const struct write *writes, unsigned count)
{
	for (unsigned i = 0; i < count; i++)
		for (unsigned n = 0; n < writes[i].pair_count; n++)
			add_pair(admin, &writes[i], &writes[i].pairs[n]);
	return write_all(admin);
}

struct rc redis_admin_write_partitions(struct redis_admin *admin, struct str topic,
                                       int32_t partitions)
{
	struct arena *scratch = &admin->scratch;

	if (!admin->round.spread)
		return OK;
	redis_round_add(
		&admin->round, STR("HSET"), arena_printf(scratch, "meta:%.*s:0", STR_ARG(topic)),
		(struct str[]){ STR("partitions"), arena_printf(scratch, "%" PRId32, partitions) },
		2);
	return write_all(admin);
}

/* ---- the servers themselves ------------------------------------------------- */

/* A reply that is no text is empty. */
static struct str text_of(const redisReply *reply)
{
	return reply->type == REDIS_REPLY_STRING || reply->type == REDIS_REPLY_VERB
	               ? str_of(reply->str, reply->len)
	               : STR("");
}

static struct rc ask_info(struct redis_connection *server, struct arena *arena,
                          struct redis_server *out)
{
	redisReply *reply = NULL;
	struct buf buf;

	buf_init(&buf, arena);
	command_put(&buf, &STR("INFO"), 1);
	TRY(redis_connection_open(server));
	TRY(redis_connection_ask(server, buf_str(&buf), arena, &reply));
	out->address = server->is_node ? arena_printf(arena, "%s:%d", server->host, server->port)
	                               : STR("");
	out->info = text_of(reply);
	return OK;
}

struct rc redis_admin_servers(struct redis_admin *admin, struct arena *arena,
                              struct redis_server **out, unsigned *count)
{
	struct redis_nodes *nodes = &admin->round.nodes;
	bool cluster = admin->round.options->cluster;

	redis_round_forget(&admin->round);
	if (cluster)
		TRY(redis_nodes_map(nodes));
	*count = cluster ? nodes->owning : 1;
	if (*count == 0)
		return rc_fail(RC_UNAVAILABLE, "Redis: the cluster has no master with slots");
	*out = arena_alloc(arena, *count * sizeof(**out));
	for (unsigned i = 0; i < *count; i++)
		TRY(ask_info(cluster ? nodes->all[i] : &nodes->first, arena, &(*out)[i]));
	return OK;
}

struct rc redis_admin_evicts_expiring(struct redis_admin *admin, bool *out)
{
	SCOPED_ARENA(scratch, 16384);
	struct redis_server *servers = NULL;
	unsigned count = 0;

	*out = false;
	TRY(redis_admin_servers(admin, &scratch, &servers, &count));
	for (unsigned i = 0; i < count; i++)
		*out |= redis_info_evictions(servers[i].info).only_expiring;
	return OK;
}

struct rc redis_admin_check_functions(struct redis_admin *admin)
{
	struct redis_connection *connection = NULL;
	redisReply *reply = NULL;
	struct buf buf;
	struct str key;

	redis_round_forget(&admin->round);
	arena_clear(&admin->scratch);
	key = arena_printf(&admin->scratch, "%.*sprobe", STR_ARG(admin->round.options->prefix));
	buf_init(&buf, &admin->scratch);
	command_put(&buf, (struct str[]){ STR("FCALL"), STR("tallyworks_load"), STR("1"), key }, 4);
	TRY(redis_nodes_open(&admin->round.nodes, redis_slot(key), &connection));
	TRY(redis_connection_ask_all(connection, buf_str(&buf), 1, &admin->scratch, &reply));
	if (reply->type != REDIS_REPLY_ERROR || redis_is_error(reply, STR("ASK ")) ||
	    redis_is_error(reply, STR("MOVED ")))
		return OK;
	return rc_fail(RC_REFUSED, "%.80s", reply->str);
}

struct rc redis_admin_store(struct redis_admin *admin, struct arena *arena, struct str *out)
{
	redisReply **replies = NULL;

	*out = STR("");
	redis_round_add(&admin->round, STR("GET"), STR("store"), NULL, 0);
	TRY(run_all(admin, arena, &replies));
	*out = text_of(replies[0]);
	return OK;
}

struct rc redis_admin_name(struct redis_admin *admin, struct str name, struct arena *arena,
                           struct str *out)
{
	if (admin->round.spread)
		return redis_spread_name(admin->round.spread, name, arena, out);
	*out = arena_join(arena, (struct str[]){ admin->round.options->prefix, name }, 2);
	return OK;
}
