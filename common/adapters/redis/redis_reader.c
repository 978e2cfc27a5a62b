/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A round that cannot be sent is dropped, never kept for later.
 */
#include "common/adapters/redis/redis_reader.h"

#include <stdio.h>
#include <stdlib.h>

#include "common/adapters/redis/redis_round.h"
#include "common/adapters/system_clock.h"
#include "common/base/memory.h"

#define CONNECT_MS_MOST 300
#define COMMAND_MS_MOST 1000
#define PAUSE_MS 1000 /* after a failure */

struct redis_reader {
	struct redis_options options;
	struct redis_round round;
	int64_t failed_ms; /* when a round failed last; INT64_MIN: the last one did not */
	struct rc failed;
	const atomic_bool *cancelled;
	char words[RC_TEXT_BYTES];
};

struct redis_reader *redis_reader_new_uncapped(const struct redis_options *options)
{
	struct redis_reader *reader = memory_new(sizeof(*reader));

	*reader = (struct redis_reader){ .options = *options, .failed_ms = INT64_MIN };
	reader->options.reads_only = true;
	redis_round_init(&reader->round, &reader->options);
	return reader;
}

struct redis_reader *redis_reader_new(const struct redis_options *options)
{
	struct redis_options capped = *options;

	capped.connect_timeout_ms = MIN(options->connect_timeout_ms, CONNECT_MS_MOST);
	capped.command_timeout_ms = MIN(options->command_timeout_ms, COMMAND_MS_MOST);
	return redis_reader_new_uncapped(&capped);
}

void redis_reader_cancel_on(struct redis_reader *reader, const atomic_bool *flag)
{
	reader->cancelled = flag;
}

void redis_reader_free(struct redis_reader *reader)
{
	if (!reader)
		return;
	redis_round_release(&reader->round);
	free(reader);
}

unsigned redis_reader_add(struct redis_reader *reader, const char *verb, struct str key,
                          const struct str *more, unsigned count)
{
	return redis_round_add(&reader->round, str_from_c(verb), key, more, count);
}

unsigned redis_reader_add_scan(struct redis_reader *reader, struct str cursor, struct str name,
                               int64_t count)
{
	return redis_round_add_scan(&reader->round, cursor, name, count);
}

struct str redis_reader_prefix(const struct redis_reader *reader)
{
	return reader->options.prefix;
}

static void take(const redisReply *reply, struct arena *arena, struct redis_answer *out)
{
	*out = (struct redis_answer){ .kind = REDIS_NOTHING };
	if (reply->type == REDIS_REPLY_STRING || reply->type == REDIS_REPLY_STATUS) {
		out->kind = REDIS_TEXT;
		out->text = str_of(reply->str, reply->len);
	} else if (reply->type == REDIS_REPLY_INTEGER) {
		out->kind = REDIS_NUMBER;
		out->number = reply->integer;
	} else if (reply->type == REDIS_REPLY_ARRAY) {
		out->kind = REDIS_LIST;
		out->count = (unsigned)reply->elements;
		out->items = arena_alloc(arena, (reply->elements + 1) * sizeof(*out->items));
		/* Answers of reading commands nest three deep at most. */
		for (size_t i = 0; i < reply->elements; i++)
			take(reply->element[i], arena, &out->items[i]);
	}
}

static struct rc ask_now(struct redis_reader *reader, struct arena *arena,
                         struct redis_answer *answers)
{
	unsigned count = reader->round.count;
	redisReply **replies = NULL;
	struct rc rc = OK;

	if (reader->cancelled && *reader->cancelled)
		return rc_fail(RC_UNAVAILABLE, "the read was cancelled");
	TRY(redis_round_send(&reader->round, false));
	TRY(redis_round_receive(&reader->round, arena, &replies));
	for (unsigned i = 0; i < count; i++) {
		const redisReply *reply = replies[i];

		if (reply->type == REDIS_REPLY_ERROR)
			rc = rc_fail(RC_PROTOCOL, "Redis: %s", reply->str);
		else
			take(reply, arena, &answers[i]);
	}
	return rc;
}

struct rc redis_reader_ask(struct redis_reader *reader, struct arena *arena,
                           const struct redis_answer **out)
{
	struct redis_answer *answers =
		arena_zalloc(arena, (reader->round.count + 1) * sizeof(*answers));
	bool paused =
		reader->failed_ms != INT64_MIN && system_now_ms() - reader->failed_ms < PAUSE_MS;
	struct rc rc;

	*out = answers;
	rc = paused ? rc_fail(reader->failed.code, "%s", reader->words)
	            : ask_now(reader, arena, answers);
	redis_round_forget(&reader->round);
	if (!paused) {
		/* A command that was refused says nothing about the next one. */
		bool away = !rc_ok(rc) && rc.code != RC_PROTOCOL;

		reader->failed_ms = away ? system_now_ms() : INT64_MIN;
		reader->failed = rc;
		if (away)
			snprintf(reader->words, sizeof(reader->words), "%s", rc_text());
	}
	return rc;
}
