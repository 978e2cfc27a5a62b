/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The store's conformance suite over a real Redis (TALLY_TEST_REDIS). Each test has
 * a key prefix of its own, so that nothing needs to be emptied. With the argument
 * `cluster` it is a node of a Redis Cluster (test_cluster_store.py).
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

#include "common/adapters/redis/redis_command.h"
#include "common/adapters/redis/redis_nodes.h"
#include "common/adapters/redis/redis_place.h"
#include "tests/conformance/suite_store.h"

#define SKIPPED 77

struct rig_redis {
	struct redis_options options;
	struct redis_store *stores[2];
	struct redis_nodes outside;
	char prefix[64];
	unsigned tests;
};

static void open_port(struct store_rig *rig, unsigned i)
{
	struct rig_redis *r = rig->self;

	assert_true(rc_ok(redis_store_new(&r->options, &conformance_worker, rig->inbox[i],
	                                  &rig->port[i], &r->stores[i])));
}

static void restart(struct store_rig *rig, unsigned i)
{
	struct rig_redis *r = rig->self;

	redis_store_free(r->stores[i]);
	open_port(rig, i);
}

static void begin(struct store_rig *rig)
{
	struct rig_redis *r = rig->self;

	/* The pattern's own characters, so that the wipe has to escape them. */
	snprintf(r->prefix, sizeof(r->prefix), "conf[%d]*%u:", (int)getpid(), ++r->tests);
	r->options.prefix = str_from_c(r->prefix);
	for (unsigned i = 0; i < 2; i++) {
		rig->inbox[i] = inbox_new();
		open_port(rig, i);
	}
}

static void end(struct store_rig *rig)
{
	struct rig_redis *r = rig->self;

	for (unsigned i = 0; i < 2; i++) {
		redis_store_free(r->stores[i]);
		inbox_free(rig->inbox[i]);
	}
}

static void pass(struct store_rig *rig)
{
	const struct timespec moment = { .tv_nsec = 1000000 };

	(void)rig;
	nanosleep(&moment, NULL);
}

/* The text of one command's answer; absent: nil, or an error (a key of another type). */
static struct str ask(struct rig_redis *r, const char *command, struct str key, struct str name,
                      struct arena *memory)
{
	struct str found = str_of(NULL, 0);
	struct redis_connection *server = NULL;
	struct command c;
	struct buf buf;
	redisReply *reply = NULL;
	struct rc rc;

	buf_init(&buf, NULL);
	command_begin(&c, &buf);
	command_add(&c, str_from_c(command));
	command_add(&c, key);
	if (name.ptr)
		command_add(&c, name);
	command_end(&c);
	rc = redis_nodes_open(&r->outside, redis_slot(key), &server);
	assert_true(rc_ok(rc));
	rc = redis_connection_ask(server, command_text(&c), NULL, &reply);
	buf_release(&buf);
	if (!rc_ok(rc))
		return found;
	if (reply->type == REDIS_REPLY_STRING)
		found = arena_str(memory, str_of(reply->str, reply->len));
	freeReplyObject(reply);
	return found;
}

static struct str look_at(struct rig_redis *r, struct str key, struct str name,
                          struct arena *memory)
{
	struct str found;

	if (!name.ptr)
		return ask(r, "GET", key, name, memory);
	found = ask(r, "HGET", key, name, memory);
	if (!found.ptr)
		found = ask(r, "ZSCORE", key, name, memory);
	return found.ptr ? found : ask(r, "LINDEX", key, name, memory);
}

/* In a cluster: under the tag of any shard. */
static struct str look(struct store_rig *rig, struct str key, struct str name, struct arena *memory)
{
	struct rig_redis *r = rig->self;
	struct str found = str_of(NULL, 0);

	if (!r->options.cluster)
		return look_at(r, arena_printf(memory, "%s%.*s", r->prefix, STR_ARG(key)), name,
		               memory);
	for (int p = 0; p < CONFORMANCE_PARTITIONS && !found.ptr; p++)
		found = look_at(
			r,
			arena_printf(memory, "%s{conformance:%d}%.*s", r->prefix, p, STR_ARG(key)),
			name, memory);
	return found;
}

int main(int argc, char **argv)
{
	struct rig_redis r = { .tests = 0 };
	struct store_rig rig = { .self = &r,
		                 .begin = begin,
		                 .end = end,
		                 .restart = restart,
		                 .pass = pass,
		                 .passes = 20000,
		                 .look = look };
	int failed;

	redis_options_default(&r.options);
	r.options.url = getenv("TALLY_TEST_REDIS");
	r.options.topic = str_from_c(conformance_worker.topic);
	r.options.cluster = argc > 1 && strcmp(argv[1], "cluster") == 0;
	if (!r.options.url) {
		puts("TALLY_TEST_REDIS is not set");
		return SKIPPED;
	}
	redis_nodes_init(&r.outside, &r.options, false);
	failed = suite_store(&rig);
	redis_nodes_release(&r.outside);
	return failed ? 1 : 0;
}
