/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One blocking connection to Redis: opened when it is needed, checked once, closed
 * at the first sign of trouble.
 *
 * A connection that hurt a timeout is closed, since its late answer would be taken
 * for the next one. Certificates and a password's file are read
 * anew for each connection. Opening checks what the protocol stands on (version,
 * eviction policy, our function library) and refuses with words. Not thread-safe.
 *
 * Outside a cluster, a connection follows a failover. While it is in use, it checks once per second
 * whether its server was demoted or a Sentinel names another primary. If so, it resolves the
 * address again. A client that owns no shard also accepts a replica in redis.url, but only while
 * that replica is connected to its primary.
 */
#ifndef TALLY_ADAPTERS_REDIS_CONNECTION_H
#define TALLY_ADAPTERS_REDIS_CONNECTION_H

#include <hiredis/hiredis.h>

#include "common/adapters/redis/redis_store.h"
#include "common/adapters/redis/redis_url.h"
#include "common/base/limits.h"

struct host_lookup;
struct redis_sentinel;

struct redis_connection {
	const struct redis_options *options;
	bool writes;               /* a replica is refused; set it after init */
	bool is_node;              /* of a cluster: host and port count, not the URL's */
	char host[URL_PART_BYTES]; /* of any other: the URL's, once it was opened */
	int port;
	unsigned next_seed;         /* index of the URL's address to try next */
	uint32_t openings;          /* so far */
	uint64_t server;            /* stands for its process; not known where it only reads */
	redisContext *context;      /* NULL: not open */
	bool outdated;              /* it answered as a replica does */
	struct host_lookup *lookup; /* of a name that is not answered yet */
	int64_t refused_ms;         /* when opening failed last; it is not tried again at once */
	struct rc refused;
	char words[RC_TEXT_BYTES]; /* of that failure */
	int64_t said_ms;           /* when one was logged last; 0: not since it was open */
	uint64_t *checked_keys;    /* hashes of shared keys that have the right type, or NULL */

	struct evictions evictions; /* The server's latest report; zero where it only reads. */
	int64_t evictions_ms;       /* The time of that report. */

	struct redis_sentinel *sentinel; /* NULL until the first opening in Sentinel mode */
	int64_t role_checked_ms;
	bool is_kvrocks;             /* Only connections that write set this flag. */
	bool saw_primary;            /* The address has led to a primary at some time. */
	const char *timeout_setting; /* The setting that a timeout error names. */
};

void redis_connection_init(struct redis_connection *, const struct redis_options *);
void redis_connection_release(struct redis_connection *);

/* Makes sure that it is open, noticing a failover and one that the other side has closed. No
 * replies may be pending. */
struct rc redis_connection_open(struct redis_connection *);
void redis_connection_close(struct redis_connection *);
/* Frees checked_keys. Closing does this too, because the next server may be another one. */
void redis_connection_forget_checks(struct redis_connection *);
/* Connects a closed connection to this address and logs in, without checking the server. The caller
 * must close the connection after a failure. */
struct rc redis_connection_dial(struct redis_connection *, const struct redis_url *);
/* The first half of opening. */
void redis_connection_close_if_stale(struct redis_connection *);

/* Appends to what is to be sent; sends all; reads the next answer, which lives in the arena or,
 * without one, is the caller's to free. A failure closes the connection. */
void redis_connection_append(struct redis_connection *, struct str commands);
struct rc redis_connection_send(struct redis_connection *);
struct rc redis_connection_receive(struct redis_connection *, struct arena *or_null,
                                   redisReply **out);
/* The three together, for one command. An error answer is a failure (RC_PROTOCOL). */
struct rc redis_connection_ask(struct redis_connection *, struct str command, struct arena *or_null,
                               redisReply **out);
/* The same for so many commands. Errors are answers like any other. */
struct rc redis_connection_ask_all(struct redis_connection *, struct str commands, unsigned count,
                                   struct arena *, redisReply **answers_out);

/* Puts our library in place of whatever has its name. */
struct rc redis_connection_load_library(struct redis_connection *);

/* Is it an error answer that begins so? */
bool redis_is_error(const redisReply *, struct str beginning);
/* Tests for an error reply that ends without an operator's help. */
bool redis_is_temporary_error(const redisReply *);
/* Fails with RC_UNAVAILABLE, and classifies the error reply for the retry policy. */
struct rc redis_fail_reply(const redisReply *);
/* Fails with words for a server that is not what redis.mode says. */
struct rc redis_fail_mode(const struct redis_options *);

/* What an error answer means for a command. */
enum redis_error {
	REDIS_ERROR_KEPT,             /* surely not executed: try later */
	REDIS_ERROR_FUNCTION_MISSING, /* not executed: load the library and try again */
	REDIS_ERROR_HALF,             /* perhaps half executed */
};
enum redis_error redis_error_kind(struct str words);

#endif
