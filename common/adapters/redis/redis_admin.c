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
#include "common/adapters/redis/redis_connection.h"
#include "common/adapters/redis/redis_meta.h"
#include "common/base/memory.h"
#include "common/base/timestamp.h"

#define SCAN_COUNT 1000
#define SCAN_BYTES (256 * 1024) /* about what an answer takes */

struct redis_admin {
	struct redis_connection connection;
	struct buf commands;
};

struct redis_admin *redis_admin_new(const struct redis_options *options)
{
	struct redis_admin *admin = memory_new(sizeof(*admin));

	redis_connection_init(&admin->connection, options);
	buf_init(&admin->commands, NULL);
	return admin;
}

void redis_admin_free(struct redis_admin *admin)
{
	if (!admin)
		return;
	redis_connection_release(&admin->connection);
	buf_release(&admin->commands);
	free(admin);
}

static struct str element(const redisReply *reply, size_t i)
{
	if (reply->type != REDIS_REPLY_ARRAY || i >= reply->elements ||
	    reply->element[i]->type != REDIS_REPLY_STRING)
		return str_of(NULL, 0);
	return str_of(reply->element[i]->str, reply->element[i]->len);
}

static struct meta_row row_from(const redisReply *reply)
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
	row.rebuilding = meta.rebuilding;
	row.trying = meta.trying;
	row.broker_ms = meta.broker_ms;
	memcpy(row.log, meta.log, sizeof(row.log));
	return row;
}

static void ask_meta(struct redis_admin *admin, struct str topic, int32_t partition)
{
	struct command command;
	struct str name;
	struct arena memory;

	arena_init(&memory, 256);
	name = arena_printf(&memory, "%.*smeta:%.*s:%" PRId32,
	                    STR_ARG(admin->connection.options->prefix), STR_ARG(topic), partition);
	buf_clear(&admin->commands);
	command_begin(&command, &admin->commands);
	command_add_lit(&command, "HGETALL");
	command_add(&command, name);
	command_end(&command);
	redis_connection_append(&admin->connection, command_text(&command));
	arena_release(&memory);
}

struct rc redis_admin_metas(struct redis_admin *admin, struct str topic, int32_t partitions,
                            struct meta_row *out)
{
	struct rc rc = OK;

	TRY(redis_connection_open(&admin->connection));
	for (int32_t p = 0; p < partitions; p++)
		ask_meta(admin, topic, p);
	TRY(redis_connection_send(&admin->connection));
	for (int32_t p = 0; p < partitions; p++) {
		redisReply *reply = NULL;

		TRY(redis_connection_receive(&admin->connection, NULL, &reply));
		if (reply->type == REDIS_REPLY_ERROR)
			rc = rc_fail(RC_UNAVAILABLE, "Redis: %s", reply->str);
		else
			out[p] = row_from(reply);
		freeReplyObject(reply);
	}
	return rc;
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

	out->items = arena_alloc(arena, (count + 1) * sizeof(*out->items));
	for (size_t i = 0; i < count; i++)
		out->items[out->count++] = one ? str_of(reply->str, reply->len) : element(reply, i);
}

/* ---- many keys at one instant -------------------------------------------- */

static void append_lit(struct redis_admin *admin, struct str word)
{
	struct command command;

	buf_clear(&admin->commands);
	command_begin(&command, &admin->commands);
	command_add(&command, word);
	command_end(&command);
	redis_connection_append(&admin->connection, command_text(&command));
}

/* By form: all of it, a page of it, some of it. */
static const struct {
	struct str all, page, some;
} reads[] = {
	[REDIS_STRING] = { STR_INIT("GET"), STR_INIT("GET"), STR_INIT("GET") },
	[REDIS_HASH] = { STR_INIT("HGETALL"), STR_INIT("HSCAN"), STR_INIT("HMGET") },
	[REDIS_SCORES] = { STR_INIT("ZRANGE"), STR_INIT("ZSCAN"), STR_INIT("ZMSCORE") },
	[REDIS_TYPE] = { STR_INIT("TYPE"), STR_INIT("TYPE"), STR_INIT("TYPE") },
};

/* part NULL: all of it. */
static void append_ask(struct redis_admin *admin, const struct redis_ask *ask,
                       const struct redis_part *part)
{
	struct command command;

	buf_clear(&admin->commands);
	command_begin(&command, &admin->commands);
	command_add(&command, !part              ? reads[ask->form].all
	                      : part->cursor.ptr ? reads[ask->form].page
	                                         : reads[ask->form].some);
	command_add_joined(&command, admin->connection.options->prefix, ask->name, STR(""));
	if (part && part->cursor.ptr) {
		command_add(&command, part->cursor);
		command_add_lit(&command, "COUNT");
		command_add_i64(&command, SCAN_COUNT);
	} else if (part) {
		for (unsigned i = 0; i < part->name_count; i++)
			command_add(&command, part->names[i]);
	} else if (ask->form == REDIS_SCORES) {
		command_add_lit(&command, "0");
		command_add_lit(&command, "-1");
		command_add_lit(&command, "WITHSCORES");
	}
	command_end(&command);
	redis_connection_append(&admin->connection, command_text(&command));
}

/* Of a command that was not queued, because memory is full for instance, EXEC says only that there
 * was one. */
static struct rc receive_exec(struct redis_admin *admin, unsigned commands, struct arena *arena,
                              redisReply **out)
{
	struct rc refused = OK;

	for (unsigned i = 0; i < commands + 1; i++) {
		redisReply *reply = NULL;

		TRY(redis_connection_receive(&admin->connection, arena, &reply));
		if (rc_ok(refused) && reply->type == REDIS_REPLY_ERROR)
			refused = rc_fail(RC_UNAVAILABLE, "Redis: %s", reply->str);
	}
	TRY(redis_connection_receive(&admin->connection, arena, out));
	TRY(refused);
	if ((*out)->type == REDIS_REPLY_ARRAY && (*out)->elements == commands)
		return OK;
	if ((*out)->type == REDIS_REPLY_ERROR)
		return rc_fail(RC_UNAVAILABLE, "Redis: %s", (*out)->str);
	return rc_fail(RC_PROTOCOL, "Redis: unexpected reply to EXEC");
}

static struct rc ask_all(struct redis_admin *admin, struct str topic, int32_t partitions,
                         const struct redis_ask *asks, unsigned count,
                         const struct redis_part *part)
{
	TRY(redis_connection_open(&admin->connection));
	append_lit(admin, STR("MULTI"));
	for (int32_t p = 0; p < partitions; p++)
		ask_meta(admin, topic, p);
	for (unsigned i = 0; i < count; i++)
		append_ask(admin, &asks[i], part);
	append_lit(admin, STR("EXEC"));
	return redis_connection_send(&admin->connection);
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
	redisReply *reply = NULL;

	TRY(receive_exec(admin, (unsigned)partitions + count, arena, &reply));
	for (int32_t p = 0; p < partitions; p++)
		metas_out[p] = row_from(reply->element[p]);
	for (unsigned i = 0; i < count; i++) {
		const redisReply *value = reply->element[(unsigned)partitions + i];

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

static struct rc scan(struct redis_admin *admin, struct str cursor, struct str beginning,
                      struct arena *arena, redisReply **out)
{
	buf_clear(&admin->commands);
	command_scan(&admin->commands, cursor, admin->connection.options->prefix, beginning,
	             SCAN_COUNT);
	TRY(redis_connection_ask(&admin->connection, buf_str(&admin->commands), arena, out));
	if ((*out)->type == REDIS_REPLY_ARRAY && (*out)->elements == 2 &&
	    (*out)->element[0]->type == REDIS_REPLY_STRING)
		return OK;
	return rc_fail(RC_PROTOCOL, "Redis: unexpected reply to SCAN");
}

struct rc redis_admin_scan_names(struct redis_admin *admin, struct str beginning,
                                 struct rc (*each)(void *self, struct str name), void *self)
{
	size_t prefix = admin->connection.options->prefix.len;
	char cursor[32] = "0";
	struct arena arena;
	struct rc rc;

	TRY(redis_connection_open(&admin->connection));
	arena_init(&arena, SCAN_BYTES);
	do {
		redisReply *reply = NULL;

		arena_clear(&arena);
		rc = scan(admin, str_from_c(cursor), beginning, &arena, &reply);
		for (size_t i = 0; rc_ok(rc) && i < reply->element[1]->elements; i++)
			rc = each(self, str_from(element(reply->element[1], i), prefix));
		if (rc_ok(rc))
			snprintf(cursor, sizeof(cursor), "%s", reply->element[0]->str);
	} while (rc_ok(rc) && strcmp(cursor, "0") != 0);
	arena_release(&arena);
	return rc;
}

struct every {
	void (*each)(void *self, struct str name);
	void *self;
};

static struct rc take_any(void *self, struct str name)
{
	const struct every *every = self;

	every->each(every->self, name);
	return OK;
}

struct rc redis_admin_scan(struct redis_admin *admin, void (*each)(void *self, struct str name),
                           void *self)
{
	struct every every = { each, self };

	return redis_admin_scan_names(admin, STR(""), take_any, &every);
}

/* ---- writing -------------------------------------------------------------- */

static void append_pair(struct redis_admin *admin, const struct write *w, const struct pair *pair)
{
	static const struct str verbs[][2] = {
		[WRITE_VALUE] = { STR_INIT("SET"), STR_INIT("UNLINK") },
		[WRITE_FIELDS] = { STR_INIT("HSET"), STR_INIT("HDEL") },
		[WRITE_SCORES] = { STR_INIT("ZADD"), STR_INIT("ZREM") },
	};
	bool removed = !pair->value.ptr;
	struct command command;

	buf_clear(&admin->commands);
	command_begin(&command, &admin->commands);
	command_add(&command, verbs[w->kind][removed]);
	command_add_joined(&command, admin->connection.options->prefix, w->key, STR(""));
	if (w->kind == WRITE_VALUE) {
		if (!removed)
			command_add(&command, pair->value);
	} else if (removed) {
		command_add(&command, pair->name);
	} else {
		command_add(&command, w->kind == WRITE_FIELDS ? pair->name : pair->value);
		command_add(&command, w->kind == WRITE_FIELDS ? pair->value : pair->name);
	}
	command_end(&command);
	redis_connection_append(&admin->connection, command_text(&command));
}

/* Sends what was appended; the last refusal counts, the others are done. */
static struct rc send_all(struct redis_admin *admin, unsigned count)
{
	struct rc rc = OK;

	TRY(redis_connection_send(&admin->connection));
	for (unsigned i = 0; i < count; i++) {
		redisReply *reply = NULL;

		TRY(redis_connection_receive(&admin->connection, NULL, &reply));
		if (reply->type == REDIS_REPLY_ERROR)
			rc = rc_fail(RC_UNAVAILABLE, "Redis: %s", reply->str);
		freeReplyObject(reply);
	}
	return rc;
}

struct rc redis_admin_write(struct redis_admin *admin, const struct write *writes, unsigned count)
{
	unsigned sent = 0;

	TRY(redis_connection_open(&admin->connection));
	for (unsigned i = 0; i < count; i++)
		for (unsigned n = 0; n < writes[i].pair_count; n++, sent++)
			append_pair(admin, &writes[i], &writes[i].pairs[n]);
	return send_all(admin, sent);
}

static void append_expiry(struct redis_admin *admin, struct str name, int64_t at_ms)
{
	struct command command;

	buf_clear(&admin->commands);
	command_begin(&command, &admin->commands);
	command_add(&command, at_ms ? STR("EXPIREAT") : STR("PERSIST"));
	command_add_joined(&command, admin->connection.options->prefix, name, STR(""));
	if (at_ms)
		command_add_i64(&command, at_ms / MS_PER_SECOND);
	command_end(&command);
	redis_connection_append(&admin->connection, command_text(&command));
}

struct rc redis_admin_expire(struct redis_admin *admin, const struct str *names, unsigned count,
                             int64_t at_ms)
{
	TRY(redis_connection_open(&admin->connection));
	for (unsigned i = 0; i < count; i++)
		append_expiry(admin, names[i], at_ms);
	return send_all(admin, count);
}

/* ---- the server itself ------------------------------------------------------ */

/* One word and perhaps a key; a reply that is no text is empty. */
static struct rc ask_text(struct redis_admin *admin, struct str word, struct str key,
                          struct arena *arena, struct str *out)
{
	struct command command;
	redisReply *reply = NULL;

	*out = STR("");
	TRY(redis_connection_open(&admin->connection));
	buf_clear(&admin->commands);
	command_begin(&command, &admin->commands);
	command_add(&command, word);
	if (key.ptr)
		command_add_joined(&command, admin->connection.options->prefix, key, STR(""));
	command_end(&command);
	TRY(redis_connection_ask(&admin->connection, command_text(&command), arena, &reply));
	if (reply->type == REDIS_REPLY_STRING || reply->type == REDIS_REPLY_VERB)
		*out = str_of(reply->str, reply->len);
	return OK;
}

struct rc redis_admin_info(struct redis_admin *admin, struct arena *arena, struct str *out)
{
	return ask_text(admin, STR("INFO"), str_of(NULL, 0), arena, out);
}

struct rc redis_admin_store(struct redis_admin *admin, struct arena *arena, struct str *out)
{
	return ask_text(admin, STR("GET"), STR("store"), arena, out);
}
