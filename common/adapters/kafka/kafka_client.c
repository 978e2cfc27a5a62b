/* SPDX-License-Identifier: Apache-2.0 */
/*
 * librdkafka's configuration, logs and errors in this product's terms.
 */
#include "common/adapters/kafka/kafka_client.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/adapters/kafka/kafka_token.h"
#include "common/adapters/system_clock.h"
#include "common/adapters/watchdog.h"
#include "common/base/array.h"
#include "common/base/hash.h"
#include "common/base/log.h"

#define ERROR_BYTES 512
/* Of syslog(3), whose header has other LOG_ names. */
#define LEVEL_ERROR 3
#define LEVEL_WARNING 4
#define LEVEL_DEBUG 7
#define AGAIN_MS 10000
#define SOCKET_TIMEOUT_MS 10000
#define MAX_SOCKET_TIMEOUT_MS 300000 /* librdkafka accepts no more. */
#define DESTROY_LIMIT_MS 120000      /* allows for a slow DNS lookup, which cannot be interrupted */

/* A new password goes to all of them (docs/operations/security.md "Secrets"). */
static pthread_mutex_t open_lock = PTHREAD_MUTEX_INITIALIZER;
static struct kafka_client *open_clients;

/* Set by the adapters: another value would break the commit protocol. */
static const struct {
	const char *name;
	const char *option; /* of ours, which sets it */
} reserved[] = {
	{ "acks", NULL },
	{ "auto.offset.reset", NULL },
	{ "bootstrap.servers", "brokers" },
	{ "enable.auto.commit", NULL },
	{ "enable.auto.offset.store", NULL },
	{ "enable.idempotence", NULL },
	{ "enable.partition.eof", NULL },
	{ "group.id", "group.prefix" },
	{ "group.instance.id", NULL },
	{ "group.protocol", NULL },
	{ "heartbeat.interval.ms", NULL },
	{ "isolation.level", NULL },
	{ "log.connection.close", NULL },
	{ "log.queue", NULL },
	{ "log_level", "log.level" },
	{ "metadata.broker.list", "brokers" },
	{ "partition.assignment.strategy", NULL },
	{ "partitioner", NULL },
	{ "request.required.acks", NULL },
	{ "session.timeout.ms", "session.timeout.ms" },
	{ "statistics.interval.ms", "statistics.interval.ms" },
	{ "test.mock.num.brokers", NULL },
	{ "transaction.timeout.ms", "transaction.timeout.ms" },
	{ "transactional.id", NULL },
};

void kafka_options_default(struct kafka_options *options)
{
	options->session_timeout_ms = 10000;
	options->transaction_timeout_ms = 10000;
	options->fetch_wait_ms = 100;
	options->fetch_least_bytes = 1;
	options->partition_queue_kbytes = 512;
	options->partition_fetch_bytes = 524288;
	options->statistics_ms = 10000;
}

/* A broker that hangs up at the first words mostly wants TLS, or speaks no Kafka at all; librdkafka
 * takes that for news only. */
static bool is_refused_greeting(const char *facility, const char *text)
{
	return strcmp(facility, "FAIL") == 0 && strstr(text, "APIVERSION_QUERY") != NULL;
}

/* Only the text distinguishes a slow broker from one that rejects the connection. */
static bool is_timeout(const char *text)
{
	return strcasestr(text, "timed out") != NULL;
}

/* While no broker is there librdkafka says so ten times a second. Before the words stands which of
 * its threads speaks, which does not matter. Neither does the duration after the words. */
static bool is_said_again(struct kafka_client *client, const char *text)
{
	const char *thread_end = strstr(text, "]: "), *words = thread_end ? thread_end : text;
	const char *duration = strstr(words, " (after ");
	size_t length = duration ? (size_t)(duration - words) : strlen(words);
	uint64_t said = hash64(str_of(words, length));
	unsigned at = said % KAFKA_WORDS_KEPT; /* others may take the place: then they come again */
	int64_t now_ms = system_now_ms();

	if (atomic_load(&client->said[at]) == said &&
	    now_ms - atomic_load(&client->said_ms[at]) < AGAIN_MS)
		return true;
	atomic_store(&client->said_ms[at], now_ms);
	atomic_store(&client->said[at], said);
	return false;
}

/* Called on a broker thread, before librdkafka retries the requests of the closed connection. */
static int on_close_socket(int fd, void *opaque)
{
	struct kafka_client *client = opaque;

	if (client)
		atomic_store(&client->shaken, true);
	return close(fd);
}

/* Called on any of librdkafka's threads. Log text is not a stable interface and repeated errors
 * are suppressed, so no result may depend on it. */
static void on_log(const rd_kafka_t *rk, int level, const char *facility, const char *text)
{
	struct kafka_client *client = rk ? rd_kafka_opaque(rk) : NULL;
	const char *name = rk ? rd_kafka_name(rk) : "";

	if (client && is_refused_greeting(facility, text) && !is_timeout(text))
		atomic_store(&client->hung_up, true);
	/* The operator's properties go to every client, and each names those it has no use for. */
	if (strcmp(facility, "CONFWARN") == 0)
		level = LEVEL_DEBUG;
	if (level <= LEVEL_ERROR && client && is_said_again(client, text))
		level = LEVEL_DEBUG;
	if (level <= LEVEL_ERROR || is_refused_greeting(facility, text))
		log_warn("kafka_client_error", LOG_TEXT("client", name),
		         LOG_TEXT("facility", facility), LOG_TEXT("text", text), LOG_END);
	else if (level <= LEVEL_WARNING)
		log_info("kafka_client_warning", LOG_TEXT("client", name),
		         LOG_TEXT("facility", facility), LOG_TEXT("text", text), LOG_END);
	else
		log_debug("kafka_client", LOG_TEXT("client", name), LOG_TEXT("facility", facility),
		          LOG_TEXT("text", text), LOG_END);
}

struct rc kafka_conf_put(rd_kafka_conf_t *conf, const char *name, const char *value)
{
	char words[ERROR_BYTES];

	if (rd_kafka_conf_set(conf, name, value, words, sizeof(words)) != RD_KAFKA_CONF_OK)
		return rc_fail(RC_CONFIG, "kafka.%s: %s", name, words);
	return OK;
}

struct rc kafka_conf_put_int(rd_kafka_conf_t *conf, const char *name, int64_t value)
{
	char text[24];

	snprintf(text, sizeof(text), "%lld", (long long)value);
	return kafka_conf_put(conf, name, text);
}

struct rc kafka_conf_put_transaction_timeout(rd_kafka_conf_t *conf, int64_t timeout_ms)
{
	TRY(kafka_conf_put_int(conf, "transaction.timeout.ms", timeout_ms));
	return kafka_conf_put_int(conf, "socket.timeout.ms",
	                          timeout_ms < MAX_SOCKET_TIMEOUT_MS ? timeout_ms - 100
	                                                             : MAX_SOCKET_TIMEOUT_MS);
}

bool kafka_cluster_id_of(rd_kafka_t *rk, int timeout_ms, char out[KAFKA_CLUSTER_ID_BYTES])
{
	char *id = rd_kafka_clusterid(rk, timeout_ms);

	if (!id)
		return false;
	snprintf(out, KAFKA_CLUSTER_ID_BYTES, "%s", id);
	rd_kafka_mem_free(rk, id);
	return true;
}

struct rc kafka_property_check(const char *name, const char *value)
{
	rd_kafka_conf_t *conf;
	struct rc rc;

	if (strcmp(name, KAFKA_TOKEN_FILE) == 0)
		return kafka_token_check(value);
	for (size_t i = 0; i < sizeof(reserved) / sizeof(reserved[0]); i++) {
		if (strcmp(name, reserved[i].name) != 0)
			continue;
		if (reserved[i].option)
			return rc_fail(RC_CONFIG, "kafka.%s cannot be set: use the option %s", name,
			               reserved[i].option);
		return rc_fail(RC_CONFIG,
		               "kafka.%s cannot be set: the commit protocol requires a fixed value",
		               name);
	}
	conf = rd_kafka_conf_new();
	rc = kafka_conf_put(conf, name, value);
	rd_kafka_conf_destroy(conf);
	return rc;
}

struct rc kafka_conf_put_properties(rd_kafka_conf_t *conf, const struct kafka_options *options)
{
	char password[PASSWORD_BYTES];
	const char *token_file = NULL;

	for (unsigned i = 0; i < options->property_count; i++) {
		const struct kafka_property *property = &options->properties[i];

		TRY(kafka_property_check(property->name, property->value));
		if (strcmp(property->name, KAFKA_TOKEN_FILE) == 0)
			token_file = property->value;
		else
			TRY(kafka_conf_put(conf, property->name, property->value));
	}
	if (token_file)
		TRY(kafka_token_configure(conf, options, token_file));
	if (password_file_read(options->client_secret_file, password))
		TRY(kafka_conf_put(conf, "sasl.oauthbearer.client.secret", password));
	if (password_file_read(options->password_file, password))
		return kafka_conf_put(conf, "sasl.password", password);
	return OK;
}

struct rc kafka_conf_new(const struct kafka_options *options, rd_kafka_conf_t **out)
{
	rd_kafka_conf_t *conf = rd_kafka_conf_new();
	struct rc rc = kafka_conf_put(conf, "bootstrap.servers", options->brokers);

	if (rc_ok(rc) && options->client_id)
		rc = kafka_conf_put(conf, "client.id", options->client_id);
	/* The newer protocol, a future default of librdkafka, rejects our session settings. */
	if (rc_ok(rc))
		rc = kafka_conf_put(conf, "group.protocol", "classic");
	/* By itself a client may wait 15 s when brokers are back after an outage. */
	if (rc_ok(rc))
		rc = kafka_conf_put(conf, "reconnect.backoff.max.ms", "1000");
	/* By default, a connection that a firewall has dropped is used for another minute. */
	if (rc_ok(rc))
		rc = kafka_conf_put_int(conf, "socket.timeout.ms", SOCKET_TIMEOUT_MS);
	if (!rc_ok(rc)) {
		rd_kafka_conf_destroy(conf);
		return rc;
	}
	rd_kafka_conf_set_log_cb(conf, on_log);
	rd_kafka_conf_set_closesocket_cb(conf, on_close_socket);
	*out = conf;
	return OK;
}

static void on_error(rd_kafka_t *rk, int error, const char *reason, void *opaque)
{
	(void)rk;
	(void)error;
	(void)reason;
	(void)opaque;
}

void kafka_conf_ignore_errors(rd_kafka_conf_t *conf)
{
	rd_kafka_conf_set_error_cb(conf, on_error);
}

static void on_trouble(rd_kafka_t *rk, int error, const char *reason, void *opaque)
{
	struct kafka_client *client = opaque;

	(void)rk;
	if (error != RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) /* it follows on each that says why */
		snprintf(client->trouble, sizeof(client->trouble), "%s", reason);
	if (error == RD_KAFKA_RESP_ERR__AUTHENTICATION || error == RD_KAFKA_RESP_ERR__SSL)
		client->refused = true;
}

void kafka_conf_keep_trouble(rd_kafka_conf_t *conf)
{
	rd_kafka_conf_set_error_cb(conf, on_trouble);
}

static int on_statistics(rd_kafka_t *rk, char *json, size_t len, void *opaque)
{
	struct kafka_client *client = opaque;

	(void)rk;
	kafka_statistics_put(client->owner, str_of(json, len));
	return 0;
}

void kafka_conf_collect_statistics(rd_kafka_conf_t *conf)
{
	rd_kafka_conf_set_stats_cb(conf, on_statistics);
}

struct rc kafka_client_open(struct kafka_client *client, rd_kafka_type_t type,
                            rd_kafka_conf_t *conf)
{
	char words[ERROR_BYTES];

	client->trouble[0] = '\0';
	client->refused = false;
	atomic_store(&client->shaken, false);
	atomic_store(&client->hung_up, false);
	for (unsigned i = 0; i < KAFKA_WORDS_KEPT; i++)
		atomic_store(&client->said[i], 0);
	rd_kafka_conf_set_opaque(conf, client);
	client->rk = rd_kafka_new(type, conf, words, sizeof(words));
	if (!client->rk) {
		rd_kafka_conf_destroy(conf);
		return rc_fail(RC_CONFIG, "Kafka client: %s", words);
	}
	kafka_token_start(client->rk);
	pthread_mutex_lock(&open_lock);
	client->next = open_clients;
	open_clients = client;
	pthread_mutex_unlock(&open_lock);
	return OK;
}

static struct rc configured_new(const struct kafka_options *options, kafka_configure_fn *configure,
                                rd_kafka_conf_t **out)
{
	struct rc rc;

	TRY(kafka_conf_new(options, out));
	rc = configure(options, *out);
	if (!rc_ok(rc))
		rd_kafka_conf_destroy(*out);
	return rc;
}

struct rc kafka_client_create(struct kafka_client *client, rd_kafka_type_t type,
                              const struct kafka_options *options, kafka_configure_fn *configure)
{
	rd_kafka_conf_t *conf;

	TRY(configured_new(options, configure, &conf));
	return kafka_client_open(client, type, conf);
}

struct rc kafka_client_open_admin(struct kafka_client *client, const struct kafka_options *options,
                                  kafka_configure_fn *configure)
{
	client->options = options;
	client->configure = configure;
	return kafka_client_create(client, RD_KAFKA_CONSUMER, options, configure);
}

/* librdkafka frees a producer's transaction state before it joins the broker threads, which write
 * to that state when a produce request fails. The purge therefore waits for those threads. */
static void destroy_handle(rd_kafka_t *rk)
{
	struct watchdog watchdog;

	watchdog_guard_close(&watchdog, "rd_kafka_destroy", DESTROY_LIMIT_MS);
	if (rd_kafka_type(rk) == RD_KAFKA_PRODUCER)
		rd_kafka_purge(rk, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
	rd_kafka_destroy_flags(rk, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
	watchdog_stop(&watchdog);
}

void kafka_client_replace(struct kafka_client *client)
{
	rd_kafka_t *old = client->rk, *fresh;
	char error[ERROR_BYTES];
	rd_kafka_conf_t *conf;

	client->is_outdated = true;
	if (!client->configure || client->pins ||
	    !rc_ok(configured_new(client->options, client->configure, &conf)))
		return;
	rd_kafka_conf_set_opaque(conf, client);
	fresh = rd_kafka_new(RD_KAFKA_CONSUMER, conf, error, sizeof(error));
	if (!fresh) {
		rd_kafka_conf_destroy(conf);
		return;
	}
	kafka_token_start(fresh);
	kafka_client_serve(client); /* Keep the connection error for kafka_client_explain(). */
	pthread_mutex_lock(&open_lock);
	client->rk = fresh;
	pthread_mutex_unlock(&open_lock);
	client->is_outdated = false;
	destroy_handle(old);
}

void kafka_client_unpin(struct kafka_client *client)
{
	client->pins--;
	if (client->is_outdated)
		kafka_client_replace(client);
}

static void forget(const struct kafka_client *client)
{
	struct kafka_client **at = &open_clients;

	pthread_mutex_lock(&open_lock);
	while (*at != client)
		at = &(*at)->next;
	*at = client->next;
	pthread_mutex_unlock(&open_lock);
}

static const char *property_of(const struct kafka_options *options, const char *name)
{
	for (unsigned i = 0; i < options->property_count; i++)
		if (strcmp(options->properties[i].name, name) == 0)
			return options->properties[i].value;
	return "";
}

void kafka_clients_renew(const struct kafka_options *options, char last[PASSWORD_BYTES])
{
	const char *user = property_of(options, "sasl.username");
	char password[PASSWORD_BYTES];

	if (!password_file_read(options->password_file, password) || strcmp(password, last) == 0)
		return;
	if (last[0])
		log_info("kafka_password_renewed", LOG_END);
	memcpy(last, password, sizeof(password));
	pthread_mutex_lock(&open_lock);
	for (struct kafka_client *client = open_clients; client; client = client->next)
		rd_kafka_error_destroy(rd_kafka_sasl_set_credentials(client->rk, user, password));
	pthread_mutex_unlock(&open_lock);
}

void kafka_client_serve(struct kafka_client *client)
{
	while (rd_kafka_poll(client->rk, 0) > 0)
		;
}

struct rc kafka_client_explain(struct kafka_client *client, struct rc rc)
{
	kafka_client_serve(client);
	if (rc_ok(rc)) {
		client->trouble[0] = '\0';
		atomic_store(&client->hung_up, false);
	}
	if (rc.code != RC_UNAVAILABLE)
		return rc;
	if ((client->trouble[0] && !is_timeout(client->trouble)) || atomic_load(&client->hung_up))
		rc = retry_classify(FAILURE_CONNECTION, rc);
	if (client->trouble[0])
		return rc_fail(rc.code, "%s; %s", rc_text(), client->trouble);
	if (atomic_load(&client->hung_up))
		return rc_fail(rc.code,
		               "%s; the broker closed the connection at once: check that it is a "
		               "Kafka broker and whether it requires TLS "
		               "(kafka.security.protocol)",
		               rc_text());
	return rc;
}

void kafka_client_close(struct kafka_client *client)
{
	if (!client->rk)
		return;
	forget(client);
	destroy_handle(client->rk);
	client->rk = NULL;
}

struct rc kafka_classify(rd_kafka_resp_err_t error, struct rc failure)
{
	static const rd_kafka_resp_err_t permanent[] = {
		RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET,
		RD_KAFKA_RESP_ERR__BAD_COMPRESSION,
		RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION,
		RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC,
		RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE,
		RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED,
		RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED,
		RD_KAFKA_RESP_ERR_INVALID_RECORD,
		RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT,
		RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE,
		RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED,
		RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION,
		RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
		RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART,
	};

	for (size_t i = 0; i < ARRAY_LENGTH(permanent); i++)
		if (error == permanent[i])
			return retry_classify(FAILURE_PERMANENT, failure);
	return failure;
}

struct rc kafka_fail(rd_kafka_resp_err_t error, const char *what)
{
	if (error == RD_KAFKA_RESP_ERR_NO_ERROR)
		return OK;
	return kafka_classify(error, rc_fail(RC_UNAVAILABLE, "%s: %s (%s)", what,
	                                     rd_kafka_err2str(error), rd_kafka_err2name(error)));
}

struct rc kafka_fail_error(rd_kafka_error_t *error, const char *what)
{
	struct rc rc;

	if (!error)
		return OK;
	rc = rc_fail(RC_UNAVAILABLE, "%s: %s (%s)", what, rd_kafka_error_string(error),
	             rd_kafka_error_name(error));
	rc = kafka_classify(rd_kafka_error_code(error), rc);
	rd_kafka_error_destroy(error);
	return rc;
}

/* librdkafka reports a zstd batch that exceeds its size limit as invalid data. */
const char *kafka_fetch_error(const rd_kafka_message_t *record)
{
	if (record->err == RD_KAFKA_RESP_ERR__BAD_COMPRESSION)
		return "a batch cannot be decompressed: it is corrupt or exceeds "
		       "kafka.receive.message.max.bytes (default 100000000); raise that setting "
		       "for workers and tallyctl";
	return rd_kafka_message_errstr(record);
}

static void list_headers(const rd_kafka_message_t *record, struct arena *arena, bool copy,
                         struct message *out)
{
	rd_kafka_headers_t *headers;
	struct header *list;
	size_t count;

	if (rd_kafka_message_headers(record, &headers) != RD_KAFKA_RESP_ERR_NO_ERROR)
		return;
	count = rd_kafka_header_cnt(headers);
	list = arena_alloc(arena, count * sizeof(*list));
	for (size_t i = 0; i < count; i++) {
		const char *name;
		const void *value;
		size_t size;

		if (rd_kafka_header_get_all(headers, i, &name, &value, &size) !=
		    RD_KAFKA_RESP_ERR_NO_ERROR)
			return;
		list[i].name = str_from_c(name);
		list[i].value = str_of(value, size);
		if (copy) {
			list[i].name = arena_str(arena, list[i].name);
			list[i].value = arena_str(arena, list[i].value);
		}
	}
	out->headers = list;
	out->header_count = (unsigned)count;
}

struct message kafka_message_borrow(const rd_kafka_message_t *record, struct arena *arena)
{
	rd_kafka_timestamp_type_t type;
	struct message message = {
		.offset = record->offset,
		.broker_ms = rd_kafka_message_timestamp(record, &type),
		.key = str_of(record->key, record->key_len),
		.value = str_of(record->payload, record->len),
	};

	list_headers(record, arena, false, &message);
	return message;
}

struct message kafka_message_copy(const rd_kafka_message_t *record, struct arena *arena)
{
	rd_kafka_timestamp_type_t type;
	struct message message = {
		.offset = record->offset,
		.broker_ms = rd_kafka_message_timestamp(record, &type),
		.key = arena_str(arena, str_of(record->key, record->key_len)),
		.value = arena_str(arena, str_of(record->payload, record->len)),
	};

	list_headers(record, arena, true, &message);
	return message;
}
