/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A SCAN over all keys with our prefix, some calls a step, so that the lane serves
 * the other shards in between. What is added to the keyspace meanwhile is of other
 * shards; what stays from begin to end is returned at least once.
 */
#include "common/adapters/redis/redis_wipe.h"

#include "common/adapters/redis/redis_flush.h"

#define SCAN_COUNT 1000
#define SCANS_A_STEP 4

struct wiping {
	struct redis_connection *connection;
	const struct redis_options *options;
	const struct worker *worker;
	struct request *request;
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

static struct rc scan(struct wiping *w, redisReply **out)
{
	redisReply *reply = NULL;

	buf_clear(&w->buf);
	command_scan(&w->buf, str_from_c(w->request->scan), w->options->prefix, false, STR(""),
	             SCAN_COUNT);
	TRY(redis_connection_ask(w->connection, buf_str(&w->buf), NULL, &reply));
	if (reply->type != REDIS_REPLY_ARRAY || reply->elements != 2 ||
	    reply->element[0]->len >= sizeof(w->request->scan)) {
		freeReplyObject(reply);
		return rc_fail(RC_PROTOCOL, "Redis: unexpected reply to SCAN");
	}
	*out = reply;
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
	w->request->has_removed |= count > 0;
	return count ? end_wipe(w, &c) : OK;
}

/* Kvrocks skips the next key if the key at the cursor has been deleted, so its scan is repeated
 * until it finds nothing to remove. */
static bool ends_wipe(struct wiping *w)
{
	bool repeats = w->connection->is_kvrocks && w->request->has_removed;

	if (strcmp(w->request->scan, "0") != 0)
		return false;
	w->request->has_removed = false;
	return !repeats;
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
		memcpy(w->request->scan, "0", 2);
	}
	*done = w->request->partitions == 0;
	for (unsigned i = 0; i < SCANS_A_STEP && !*done; i++) {
		redisReply *reply = NULL;
		struct rc rc;

		TRY(scan(w, &reply));
		memcpy(w->request->scan, reply->element[0]->str, reply->element[0]->len + 1);
		rc = remove_ours(w, reply->element[1]);
		freeReplyObject(reply);
		TRY(rc);
		*done = ends_wipe(w);
	}
	if (!*done)
		return OK;
	begin_wipe(w, &c, STR("last"));
	return end_wipe(w, &c);
}

struct rc redis_wipe_step(const struct redis_route *route, const struct worker *worker,
                          struct request *request, bool *done)
{
	struct wiping w = { .connection = route->connection,
		            .options = route->options,
		            .worker = worker,
		            .request = request };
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
