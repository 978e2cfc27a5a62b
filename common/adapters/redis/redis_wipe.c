/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A SCAN over all keys with our prefix, some calls a step, so that the lane serves
 * the other shards in between. What is added to the keyspace meanwhile is of other
 * shards; what stays from begin to end is returned at least once.
 */
#include "common/adapters/redis/redis_wipe.h"

#include "common/adapters/redis/redis_calls.h"
#include "common/adapters/redis/redis_flush.h"

#define SCAN_COUNT 1000
#define SCANS_A_STEP 4
#define REPLY_BYTES 65536

struct wiping {
	struct redis_connection *connection;
	const struct redis_options *options;
	const struct worker *worker;
	struct request *request;
	struct arena *replies;
	struct buf buf;
};

static bool is_ours(const struct wiping *w, struct str key)
{
	const struct str prefix = w->options->prefix;

	if (!str_starts(key, prefix))
		return false;
	if (w->options->cluster)
		return !str_starts(str_from(key, prefix.len), STR("meta:"));
	return worker_partition(w->worker, str_from(key, prefix.len), w->request->partitions) ==
	       w->request->partition;
}

/* Kvrocks resumes a scan after the last key of the previous page, and skips the next key if that
 * one has been deleted. This function sends the SCAN in w->buf, and checks in the same transaction
 * that the previous page's last key still exists. */
static struct rc read_page_checked(struct wiping *w, redisReply **out)
{
	struct redis_call call = { .count = 2 };
	struct command c;

	command_begin_counted(&c, &w->buf, 2);
	command_add_lit(&c, "EXISTS");
	command_add(&c, str_of(w->request->cursor_key, w->request->cursor_key_len));
	call.commands = buf_str(&w->buf);
	redis_call_append(&call, w->connection);
	TRY(redis_connection_send(w->connection));
	TRY(redis_call_receive(&call, w->connection, w->replies));
	if (call.answer->type == REDIS_REPLY_ERROR)
		return redis_fail_reply(call.answer);
	w->request->has_gap |= call.answer->element[1]->integer == 0;
	*out = call.answer->element[0];
	return OK;
}

static void remember_cursor_key(struct request *r, const redisReply *keys)
{
	struct str last = str_of(keys->element[keys->elements - 1]->str,
	                         keys->element[keys->elements - 1]->len);

	r->cursor_key_len = last.len <= CURSOR_KEY_BYTES ? last.len : 0;
	memcpy(r->cursor_key, last.ptr, r->cursor_key_len);
}

static struct rc scan(struct wiping *w, const redisReply **keys_out)
{
	redisReply *page = NULL;

	arena_clear(w->replies);
	buf_clear(&w->buf);
	command_scan(&w->buf, str_from_c(w->request->scan), w->options->prefix, false, STR(""),
	             SCAN_COUNT);
	if (w->request->cursor_key_len)
		TRY(read_page_checked(w, &page));
	else
		TRY(redis_connection_ask(w->connection, buf_str(&w->buf), w->replies, &page));
	if (page->type != REDIS_REPLY_ARRAY || page->elements != 2 ||
	    page->element[0]->len >= sizeof(w->request->scan))
		return rc_fail(RC_PROTOCOL, "Redis: unexpected reply to SCAN");
	memcpy(w->request->scan, page->element[0]->str, page->element[0]->len + 1);
	*keys_out = page->element[1];
	if (w->connection->is_kvrocks && (*keys_out)->elements)
		remember_cursor_key(w->request, *keys_out);
	return OK;
}

/* The scan misses keys that have moved on. A call that names a key which is not there, such as the
 * probe, is refused while its slot moves. */
static void begin_wipe(struct wiping *w, struct command *c, struct str what)
{
	buf_clear(&w->buf);
	command_begin(c, &w->buf);
	command_add_lit(c, "FCALL");
	command_add_lit(c, "tallyworks_wipe");
	command_add(c, w->options->cluster ? STR("2") : STR("1"));
	redis_add_meta_key(c, w->options, w->request->partition);
	if (w->options->cluster)
		command_add_joined(c, w->options->prefix, STR("probe"), STR(""));
	request_add_claim(c, w->request);
	command_add(c, what);
}

static struct rc end_wipe(struct wiping *w, struct command *c)
{
	redisReply *reply = NULL;
	bool ours;

	command_end(c);
	TRY(redis_connection_ask(w->connection, command_text(c), NULL, &reply));
	ours = str_eq_c(str_of(reply->str, reply->len), "OK"); /* A status, or a string in Kvrocks. */
	freeReplyObject(reply);
	return ours ? OK
	            : rc_fail(RC_TRY_AGAIN, "another process took over the shard while its keys "
	                                    "were deleted");
}

static struct rc remove_ours(struct wiping *w, const redisReply *keys)
{
	struct command c;
	unsigned count = 0;

	begin_wipe(w, &c, STR(""));
	for (size_t i = 0; i < keys->elements; i++) {
		struct str key = str_of(keys->element[i]->str, keys->element[i]->len);

		if (!is_ours(w, key))
			continue;
		command_add(&c, key);
		count++;
	}
	return count ? end_wipe(w, &c) : OK;
}

static void begin_scan(struct request *r)
{
	memcpy(r->scan, "0", 2);
	r->cursor_key_len = 0;
	r->has_gap = false;
}

/* Returns true if the scan is complete. A scan that may have skipped a key is started again. */
static bool ends_wipe(struct request *r)
{
	if (strcmp(r->scan, "0") != 0)
		return false;
	if (!r->has_gap)
		return true;
	begin_scan(r);
	return false;
}

/* The shard's due-time index, known by its name. Also the first look at the claim. */
static struct rc remove_index(struct wiping *w)
{
	struct command c;

	begin_wipe(w, &c, STR(""));
	redis_add_due_key(&c, w->options, w->request->partition);
	return end_wipe(w, &c);
}

static struct rc wipe_some(struct wiping *w, bool *done)
{
	struct command c;

	if (!w->request->scan[0]) {
		TRY(remove_index(w));
		if (w->request->partitions)
			TRY(redis_announce_rebuild(w->connection, w->options,
			                           w->request->partition));
		begin_scan(w->request);
	}
	*done = w->request->partitions == 0;
	for (unsigned i = 0; i < SCANS_A_STEP && !*done; i++) {
		const redisReply *keys = NULL;

		TRY(scan(w, &keys));
		TRY(remove_ours(w, keys));
		*done = ends_wipe(w->request);
	}
	if (!*done)
		return OK;
	begin_wipe(w, &c, STR("last"));
	return end_wipe(w, &c);
}

struct rc redis_wipe_step(const struct redis_route *route, const struct worker *worker,
                          struct request *request, bool *done)
{
	SCOPED_ARENA(replies, REPLY_BYTES);
	struct wiping w = { .connection = route->connection,
		            .options = route->options,
		            .worker = worker,
		            .request = request,
		            .replies = &replies };
	struct rc rc;

	*done = false;
	if (request->look != route->generation) /* a cursor is one server's */
		request->scan[0] = '\0';
	request->look = route->generation;
	buf_init(&w.buf, NULL);
	rc = wipe_some(&w, done);
	buf_release(&w.buf);
	return rc;
}
