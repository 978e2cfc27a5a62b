/* SPDX-License-Identifier: Apache-2.0 */
/*
 * hiredis 1.2, blocking. Opening: connect, TLS, AUTH, SELECT, then what must hold.
 */
#include "common/adapters/redis/redis_connection.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "common/adapters/host_addresses.h"
#include "common/adapters/password_file.h"
#include "common/adapters/redis/kvrocks.h"
#include "common/adapters/redis/redis_command.h"
#include "common/adapters/redis/redis_info.h"
#include "common/adapters/redis/redis_library.h"
#include "common/adapters/redis/redis_reply.h"
#include "common/adapters/redis/redis_role.h"
#include "common/adapters/redis/redis_sentinel.h"
#include "common/adapters/redis/redis_tls.h"
#include "common/adapters/system_clock.h"
#include "common/base/hash.h"
#include "common/base/log.h"
#include "common/base/memory.h"

#define REFUSED_PAUSE_MS 100 /* after a failed opening */
#define SAY_AGAIN_MS 10000   /* that opening fails as before */
#define SAY_OTHER_MS 1000    /* that it fails in another way */
#define REDIS_VERSION_LEAST 7
#define WHAT_BYTES (URL_PART_BYTES + 32) /* "connecting to ADDRESS port N" */

void redis_options_default(struct redis_options *options)
{
	options->connect_timeout_ms = 1000;
	options->command_timeout_ms = 5000;
	options->look_ms = 1000;
	options->role_check_ms = 1000;
}

struct rc redis_options_check_cluster(const struct redis_options *options)
{
	struct redis_url url;

	TRY(redis_url_parse(options->url, &url));
	if (!options->cluster && !options->sentinel.master && url.seed_count > 1)
		return rc_fail(RC_CONFIG,
		               "redis.url lists %u addresses: set redis.mode = cluster or "
		               "sentinel, or give only the primary",
		               url.seed_count);
	if (options->sentinel.master && url.is_unix)
		return rc_fail(RC_CONFIG, "with redis.mode = sentinel, redis.url must list the "
		                          "hosts and ports of the Sentinels");
	if (!options->cluster)
		return OK;
	if (url.is_unix || url.db)
		return rc_fail(RC_CONFIG, "with redis.mode = cluster, redis.url must name the host "
		                          "and port of a node, and only database 0 is allowed");
	if (str_find(options->prefix, '{') < options->prefix.len)
		return rc_fail(RC_CONFIG, "with redis.mode = cluster, the prefix of keys must not "
		                          "contain {, which would decide their slot");
	return OK;
}

struct rc redis_options_check(const struct redis_options *options)
{
	struct redis_url url;

	TRY(redis_url_parse(options->url, &url));
	if (!options->tls_cert != !options->tls_key)
		return rc_fail(RC_CONFIG, "TLS certificate and private key must be set together");
	if (!url.tls && (options->tls_ca || options->tls_cert || options->tls_server_name))
		return rc_fail(RC_CONFIG,
		               "TLS settings are given, but the Redis URL is not rediss://");
	return redis_options_check_cluster(options);
}

void redis_connection_init(struct redis_connection *c, const struct redis_options *options)
{
	*c = (struct redis_connection){ .options = options, .refused_ms = -REFUSED_PAUSE_MS };
	c->timeout_setting = "redis.timeout.ms";
}

void redis_connection_release(struct redis_connection *c)
{
	redis_connection_close(c);
	host_lookup_leave(c->lookup);
	c->lookup = NULL;
	redis_sentinel_free(c->sentinel);
	c->sentinel = NULL;
}

void redis_connection_forget_checks(struct redis_connection *c)
{
	free(c->checked_keys);
	c->checked_keys = NULL;
}

void redis_connection_close(struct redis_connection *c)
{
	redis_connection_forget_checks(c);
	if (c->context)
		redisFree(c->context);
	c->context = NULL;
	c->outdated = false;
}

/* ---- sending and receiving ---- */

/* Of a time that is over hiredis says "Resource temporarily unavailable", which is errno's. */
static struct rc fail_and_close(struct redis_connection *c, const char *what)
{
	bool late = errno == EAGAIN && c->context && c->context->err == REDIS_ERR_IO;
	struct rc rc;

	if (late)
		rc = rc_fail(RC_UNAVAILABLE, "Redis: %s: timeout after %" PRId64 " ms (%s)", what,
		             c->options->command_timeout_ms, c->timeout_setting);
	else
		rc = rc_fail(RC_UNAVAILABLE, "Redis: %s: %s", what,
		             c->context ? c->context->errstr : "not connected");
	redis_connection_close(c);
	return late ? retry_classify(FAILURE_TEMPORARY, rc) : rc;
}

void redis_connection_append(struct redis_connection *c, struct str commands)
{
	/* hiredis fails here only for want of memory. */
	if (redisAppendFormattedCommand(c->context, commands.ptr, commands.len) != REDIS_OK)
		memory_out(commands.len);
}

struct rc redis_connection_send(struct redis_connection *c)
{
	int done = 0;

	while (!done)
		if (redisBufferWrite(c->context, &done) != REDIS_OK)
			return fail_and_close(c, "sending");
	return OK;
}

bool redis_is_error(const redisReply *reply, struct str beginning)
{
	return reply->type == REDIS_REPLY_ERROR &&
	       str_starts(str_of(reply->str, reply->len), beginning);
}

bool redis_is_temporary_error(const redisReply *reply)
{
	return redis_is_error(reply, STR("LOADING")) || redis_is_error(reply, STR("BUSY ")) ||
	       redis_is_error(reply, STR("MASTERDOWN "));
}

struct rc redis_fail_reply(const redisReply *reply)
{
	return retry_classify(redis_is_temporary_error(reply) ? FAILURE_TEMPORARY
	                                                      : FAILURE_PERMANENT,
	                      rc_fail(RC_UNAVAILABLE, "Redis: %s", reply->str));
}

/* Is the server a replica? MASTERDOWN: one that lost its primary. */
static bool is_of_replica(const redisReply *reply)
{
	return redis_is_error(reply, STR("READONLY ")) || redis_is_error(reply, STR("MASTERDOWN "));
}

static void unwrap_error(redisReply *reply)
{
	if (reply->type == REDIS_REPLY_ERROR)
		reply->len = kvrocks_unwrap_error(reply->str, reply->len);
}

struct rc redis_connection_receive(struct redis_connection *c, struct arena *arena,
                                   redisReply **out)
{
	redisReader *reader = c->context->reader;
	redisReplyObjectFunctions *usual = reader->fn;
	void *reply = NULL;

	if (arena) {
		reader->fn = &redis_replies_in_arena;
		reader->privdata = arena;
	}
	if (redisGetReply(c->context, &reply) != REDIS_OK)
		return fail_and_close(c, "no reply"); /* with what there is of it */
	reader->fn = usual;
	c->outdated = c->outdated || is_of_replica(reply);
	*out = reply;
	unwrap_error(*out);
	for (size_t i = 0; i < (*out)->elements; i++) /* EXEC returns its errors in an array. */
		unwrap_error((*out)->element[i]);
	return OK;
}

/* At `maxclients` any first command gets this answer, AUTH too. */
static bool is_full(const char *words)
{
	return str_starts(str_from_c(words), STR("ERR max number of clients"));
}

struct rc redis_connection_ask(struct redis_connection *c, struct str command, struct arena *arena,
                               redisReply **out)
{
	redisReply *reply = NULL;

	redis_connection_append(c, command);
	TRY(redis_connection_send(c));
	TRY(redis_connection_receive(c, arena, &reply));
	if (reply->type == REDIS_REPLY_ERROR) {
		struct rc rc = rc_fail(is_full(reply->str) ? RC_UNAVAILABLE : RC_PROTOCOL,
		                       "Redis: %s", reply->str);

		if (c->options->retry && redis_is_temporary_error(reply))
			rc = redis_fail_reply(reply);
		if (redis_is_error(reply, STR("NOAUTH ")))
			rc = rc_fail(rc.code,
			             "Redis: %s Set redis.password.file, or the environment variable "
			             "TALLY_REDIS_PASSWORD_FILE",
			             reply->str);
		if (!arena)
			freeReplyObject(reply);
		return rc;
	}
	*out = reply;
	return OK;
}

struct rc redis_connection_ask_all(struct redis_connection *c, struct str commands, unsigned count,
                                   struct arena *arena, redisReply **answers_out)
{
	redis_connection_append(c, commands);
	TRY(redis_connection_send(c));
	for (unsigned i = 0; i < count; i++)
		TRY(redis_connection_receive(c, arena, &answers_out[i]));
	return OK;
}

/* One command of some words. */
static struct rc ask_words(struct redis_connection *c, const struct str *words, unsigned count,
                           redisReply **out)
{
	SCOPED_BUF(buf);

	command_put(&buf, words, count);
	return redis_connection_ask(c, buf_str(&buf), NULL, out);
}

static struct rc order_words(struct redis_connection *c, const struct str *words, unsigned count)
{
	redisReply *reply = NULL;

	TRY(ask_words(c, words, count, &reply));
	freeReplyObject(reply);
	return OK;
}

/* ---- opening ---- */

static struct timeval timeval_of(int64_t ms)
{
	return (struct timeval){ .tv_sec = ms / 1000, .tv_usec = ms % 1000 * 1000 };
}

static struct rc fail_to_connect(struct redis_connection *c, const struct redis_url *url,
                                 const char *address)
{
	char what[WHAT_BYTES];

	if (url->is_unix)
		snprintf(what, sizeof(what), "connecting to %s", address);
	else
		snprintf(what, sizeof(what), "connecting to %s port %d", address, url->port);
	return fail_and_close(c, what);
}

/* One address, or a socket's path. */
static struct rc connect_once(struct redis_connection *c, const struct redis_url *url,
                              const char *address, int64_t timeout_ms)
{
	struct timeval connect_timeout = timeval_of(timeout_ms);
	struct timeval command_timeout = timeval_of(c->options->command_timeout_ms);
	redisOptions how = { .connect_timeout = &connect_timeout,
		             .command_timeout = &command_timeout };

	if (url->is_unix)
		REDIS_OPTIONS_SET_UNIX(&how, address);
	else
		REDIS_OPTIONS_SET_TCP(&how, address, url->port);
	c->context = redisConnectWithOptions(&how);
	if (!c->context)
		memory_out(sizeof(*c->context));
	if (c->context->err)
		return fail_to_connect(c, url, address);
	if (!url->is_unix && redisEnableKeepAlive(c->context) != REDIS_OK)
		return fail_to_connect(c, url, address);
	return OK;
}

/* The name's addresses share the time: one that is silent leaves some to the others. */
static struct rc connect_to(struct redis_connection *c, const struct redis_url *url)
{
	int64_t until_ms = system_now_ms() + c->options->connect_timeout_ms;
	struct host_addresses found;
	struct rc rc = OK;

	if (url->is_unix)
		return connect_once(c, url, url->host, c->options->connect_timeout_ms);
	rc = host_addresses_find(&c->lookup, url->host, c->options->connect_timeout_ms, &found);
	if (!rc_ok(rc))
		return rc_within(rc, "Redis");
	for (unsigned i = 0; i < found.count; i++) {
		int64_t share_ms = (until_ms - system_now_ms()) / (found.count - i);

		rc = connect_once(c, url, found.text[i], share_ms > 1 ? share_ms : 1);
		if (rc_ok(rc))
			break;
	}
	return rc;
}

/* A wrong password stays wrong until somebody mends it. A server that knows no AUTH (it can be
 * renamed) repeats what it was given, password and all. */
static struct rc authenticate(struct redis_connection *c, const char *user, const char *password)
{
	struct str words[3] = { STR("AUTH"), str_from_c(user), str_from_c(password) };
	struct rc rc;

	if (!user[0])
		words[1] = words[2];
	rc = order_words(c, words, user[0] ? 3 : 2);
	if (rc.code != RC_PROTOCOL || !c->context)
		return rc;
	if (str_starts(str_from_c(rc_text()), STR("Redis: ERR unknown command")))
		return rc_fail(RC_REFUSED, "Redis: AUTH is not supported, but a user name or "
		                           "password is configured");
	return rc_fail(RC_REFUSED, "%s", rc_text());
}

static struct rc log_in(struct redis_connection *c, const struct redis_url *url)
{
	char renewed[PASSWORD_BYTES];
	const char *user = c->options->user ? c->options->user : url->user;
	const char *password = password_file_read(c->options->password_file, renewed) ? renewed
	                       : c->options->password ? c->options->password
	                                              : url->password;
	struct str select[2] = { STR("SELECT") };
	char db[24];

	/* A user may have no password (nopass), and is not the default one for that. */
	if (password[0] || user[0])
		TRY(authenticate(c, user, password));
	if (url->db) {
		snprintf(db, sizeof(db), "%d", url->db);
		select[1] = str_from_c(db);
		TRY(order_words(c, select, 2));
	}
	return OK;
}

struct rc redis_fail_mode(const struct redis_options *options)
{
	if (options->cluster)
		return rc_fail(RC_REFUSED, "Redis does not run in cluster mode: set redis.mode = "
		                           "single, or point redis.url to a node of the cluster");
	return rc_fail(RC_REFUSED, "Redis runs in cluster mode: set redis.mode = cluster");
}

/* Each shard decides whether a volatile-* policy can affect it. A worker also connects once keys
 * were evicted, so that its shards store the finding before a restart of Redis resets the count. */
static bool accepts_policy(const struct redis_connection *c, struct evictions evictions)
{
	bool is_worker = c->options->log_name != NULL;

	return !evictions.possible || evictions.only_expiring || (is_worker && evictions.keys);
}

static struct rc check_info(struct redis_connection *c, struct str info, int database)
{
	struct str version = redis_info_line(info, STR("redis_version:"));
	struct str policy = redis_info_line(info, STR("maxmemory_policy:"));
	struct str rest = version;
	int64_t major;

	c->is_kvrocks = kvrocks_version(info).ptr != NULL;
	if (c->is_kvrocks)
		TRY(kvrocks_check(info, database));
	else if (!str_to_i64(str_split(&rest, '.'), &major) || major < REDIS_VERSION_LEAST)
		return rc_fail(RC_REFUSED,
		               "Redis has version %.*s; %d.0 or later is required (functions)",
		               STR_ARG(version), REDIS_VERSION_LEAST);
	if (!accepts_policy(c, redis_info_evictions(info)))
		return rc_fail(RC_REFUSED,
		               "Redis has maxmemory-policy %.*s and would evict state: set it to "
		               "noeviction with CONFIG SET, without restarting Redis",
		               STR_ARG(policy));
	if (str_eq_c(redis_info_line(info, STR("cluster_enabled:")), "1") != c->options->cluster)
		return redis_fail_mode(c->options);
	c->server = hash64(redis_info_line(info, STR("run_id:")));
	c->evictions = redis_info_evictions(info);
	c->evictions_ms = system_now_ms();
	return OK;
}

/* All sections: to ask for several by name is an error before 7.0, which is to be told. */
static struct rc check_server(struct redis_connection *c, int database)
{
	static const struct str words[] = { STR_INIT("INFO") };
	redisReply *reply = NULL;
	struct rc rc;

	TRY(ask_words(c, words, 1, &reply));
	rc = check_info(c, str_of(reply->str ? reply->str : "", reply->len), database);
	freeReplyObject(reply);
	return rc;
}

/* ---- our library ---- */

struct rc redis_connection_load_library(struct redis_connection *c)
{
	struct str words[4] = { STR("FUNCTION"), STR("LOAD"), STR("REPLACE"),
		                str_of(redis_library, redis_library_len) };

	TRY(order_words(c, words, 4));
	log_info("redis_functions_loaded", LOG_TEXT("library", REDIS_LIBRARY_NAME), LOG_END);
	return OK;
}

static bool holds_code(const redisReply *reply)
{
	if (reply->type == REDIS_REPLY_STRING)
		return str_eq(str_of(reply->str, reply->len),
		              str_of(redis_library, redis_library_len));
	if (reply->type != REDIS_REPLY_ARRAY)
		return false;
	for (size_t i = 0; i < reply->elements; i++)
		if (holds_code(reply->element[i]))
			return true;
	return false;
}

/* Another build may have left other text under the same name; a login may not see or load it. */
static struct rc check_library(struct redis_connection *c)
{
	static const struct str words[] = { STR_INIT("FUNCTION"), STR_INIT("LIST"),
		                            STR_INIT("LIBRARYNAME"), STR_INIT(REDIS_LIBRARY_NAME),
		                            STR_INIT("WITHCODE") };
	redisReply *reply = NULL;
	struct rc rc = ask_words(c, words, 5, &reply);
	bool ours;

	if (!rc_ok(rc))
		return rc.code == RC_PROTOCOL && c->context ? OK : rc;
	ours = holds_code(reply);
	freeReplyObject(reply);
	if (ours)
		return OK;
	rc = redis_connection_load_library(c);
	/* A replica or a full Redis refuses; the first call will say so. */
	return rc.code == RC_PROTOCOL && c->context ? OK : rc;
}

/* ---- finding the right server ---- */

struct rc redis_connection_dial(struct redis_connection *c, const struct redis_url *url)
{
	memcpy(c->host, url->host, sizeof(c->host));
	c->port = url->port;
	TRY(connect_to(c, url));
	if (url->tls)
		TRY(redis_tls_start(c->options, c->context, url->host, url->port));
	return log_in(c, url);
}

static struct rc check_role(struct redis_connection *c)
{
	enum redis_role role = REDIS_ROLE_PRIMARY;

	TRY(redis_role_read(c, &role));
	c->role_checked_ms = system_now_ms();
	if (role == REDIS_ROLE_PRIMARY) {
		c->saw_primary = true;
		return OK;
	}
	if (role == REDIS_ROLE_SENTINEL)
		return rc_fail(RC_REFUSED, "redis.url points to a Sentinel: set redis.mode = "
		                           "sentinel and redis.sentinel.master");
	if (c->sentinel)
		return rc_fail(
			RC_UNAVAILABLE,
			"Redis %s:%d is a replica: waiting for the Sentinels to name the new "
			"primary",
			c->host, c->port);
	if (c->writes)
		return rc_fail(RC_UNAVAILABLE,
		               "this Redis is a replica and accepts no writes: redis.url must "
		               "point to the primary");
	if (role == REDIS_ROLE_DETACHED)
		return rc_fail(RC_UNAVAILABLE,
		               "this Redis is a replica that has lost its primary, so its data may "
		               "be out of date: point redis.url to the primary");
	return OK;
}

static struct rc open_address(struct redis_connection *c, const struct redis_url *url)
{
	TRY(redis_connection_dial(c, url));
	if (!c->options->cluster) /* A replica in a cluster replies MOVED instead. */
		TRY(check_role(c));
	/* What is checked here matters to those who write, and a reader may not be let ask. */
	if (c->options->reads_only)
		return OK;
	TRY(check_server(c, url->db));
	return check_library(c);
}

/* A Sentinel that has missed a failover names a dead server or a replica, so all are tried. */
static struct rc open_through_sentinel(struct redis_connection *c, struct redis_url *url)
{
	struct rc rc = { RC_UNAVAILABLE };

	if (!c->sentinel)
		c->sentinel = redis_sentinel_new(c->options, url->seed_count);
	for (unsigned i = 0; i < url->seed_count && rc.code == RC_UNAVAILABLE; i++) {
		redis_connection_close(c);
		TRY(redis_sentinel_find_primary(c->sentinel, url));
		rc = open_address(c, url);
		if (!rc_ok(rc))
			redis_sentinel_rotate(c->sentinel);
	}
	return retry_classify(FAILURE_TEMPORARY, rc); /* A failover may be in progress. */
}

/* Each opening starts with the next seed, so that one stale node is not asked forever. */
static struct rc open_now(struct redis_connection *c)
{
	struct redis_url url;

	TRY(redis_url_parse(c->options->url, &url));
	TRY(redis_options_check_cluster(c->options));
	if (c->options->sentinel.master)
		return open_through_sentinel(c, &url);
	if (c->is_node) {
		memcpy(url.host, c->host, sizeof(url.host));
		url.port = c->port;
	}
	if (c->is_node || url.seed_count == 1)
		return open_address(c, &url);
	for (unsigned i = 0; i < url.seed_count; i++) {
		struct rc rc;

		TRY(redis_url_parse_seed(c->options->url, c->next_seed++ % url.seed_count, &url));
		rc = open_address(c, &url);
		if (rc.code != RC_UNAVAILABLE)
			return rc;
		redis_connection_close(c);
	}
	return rc_fail(RC_UNAVAILABLE, "%s (all %u addresses in redis.url failed)", rc_text(),
	               url.seed_count);
}

/* Has the other side closed it, or sent what nobody asked for? */
static bool is_stale(const redisContext *context)
{
	struct pollfd fd = { .fd = context->fd, .events = POLLIN };

	return poll(&fd, 1, 0) != 0;
}

/* Attempts follow each other as long as it takes: not each is worth a line. */
static void say_refusal(struct redis_connection *c)
{
	bool known = strcmp(c->words, rc_text()) == 0;

	snprintf(c->words, sizeof(c->words), "%s", rc_text());
	if (c->said_ms && c->refused_ms - c->said_ms < (known ? SAY_AGAIN_MS : SAY_OTHER_MS))
		return;
	c->said_ms = c->refused_ms;
	log_warn("redis_not_connected", LOG_TEXT("text", c->words), LOG_END);
}

void redis_connection_close_if_stale(struct redis_connection *c)
{
	if (c->context && (c->outdated || is_stale(c->context)))
		redis_connection_close(c);
}

/* A demoted server keeps its connections and answers reads. After a Sentinel failover, it even
 * accepts writes until a Sentinel reconfigures it. */
static struct rc close_after_failover(struct redis_connection *c)
{
	enum redis_role role = REDIS_ROLE_PRIMARY;

	if (!c->context || c->options->cluster ||
	    system_now_ms() - c->role_checked_ms < c->options->role_check_ms)
		return OK;
	if (c->sentinel && redis_sentinel_primary_moved(c->sentinel, c->host, c->port)) {
		redis_connection_close(c);
		return OK;
	}
	TRY(redis_role_read(c, &role));
	c->role_checked_ms = system_now_ms();
	if (role == REDIS_ROLE_DETACHED || (role == REDIS_ROLE_REPLICA && c->saw_primary))
		redis_connection_close(c);
	return OK;
}

struct rc redis_connection_open(struct redis_connection *c)
{
	redis_connection_close_if_stale(c);
	TRY(close_after_failover(c));
	if (c->context)
		return OK;
	if (system_now_ms() - c->refused_ms < REFUSED_PAUSE_MS)
		return retry_classify(FAILURE_CONNECTION, rc_fail(c->refused.code, "%s", c->words));
	/* A failure counts as one of the connection, unless a later step classifies it. */
	c->refused = retry_classify(FAILURE_CONNECTION, (struct rc){ RC_UNAVAILABLE });
	c->refused = open_now(c);
	if (rc_ok(c->refused)) {
		c->said_ms = 0;
		c->openings++;
		log_info("redis_connected", LOG_TEXT("host", c->host), LOG_INT("port", c->port),
		         LOG_END);
		return OK;
	}
	redis_connection_close(c);
	c->refused_ms = system_now_ms();
	say_refusal(c);
	return c->refused;
}

/* ---- error answers ---- */

enum redis_error redis_error_kind(struct str words)
{
	static const struct str kept[] = {
		STR_INIT("OOM "),        STR_INIT("READONLY "),    STR_INIT("LOADING "),
		STR_INIT("NOREPLICAS "), STR_INIT("BUSY "),        STR_INIT("MISCONF "),
		STR_INIT("MASTERDOWN "), STR_INIT("CLUSTERDOWN "), STR_INIT("TRYAGAIN "),
		STR_INIT("NOAUTH "),     STR_INIT("NOPERM "),      STR_INIT("MOVED "),
		STR_INIT("ASK "),
	};

	/* Redis adds " script: <function>, on <place>" to what happened within one. */
	for (size_t i = 0; i + 9 <= words.len; i++)
		if (memcmp(words.ptr + i, " script: ", 9) == 0)
			return REDIS_ERROR_HALF;
	if (str_starts(words, STR("ERR Function not found")) ||
	    str_starts(words, STR("ERR No such function name"))) /* Kvrocks */
		return REDIS_ERROR_FUNCTION_MISSING;
	for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++)
		if (str_starts(words, kept[i]))
			return REDIS_ERROR_KEPT;
	return REDIS_ERROR_HALF;
}
