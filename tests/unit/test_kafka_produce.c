/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The partitions of a transaction share produce requests (deploy/setup/librdkafka/produce.patch),
 * and each still has its own records, offsets and errors: librdkafka's mock cluster.
 */
#include <unistd.h>

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#include "common/adapters/kafka/kafka_query.h"
#include "common/adapters/kafka/kafka_transactional.h"
#include "common/base/splitmix.h"
#include "tests/support/nobody.h"
#include "tests/unit/testing.h"

#define PRODUCE 0 /* the request's number in Kafka's protocol */
#define TOPICS 2
#define PARTITIONS 6
#define LOGS (TOPICS * PARTITIONS)
#define WAIT_MS 60000
#define ADDED_MS 300 /* until all partitions are in the transaction */
#define SMALL_WORDS 2
#define LARGE_WORDS 5000 /* 40,000 bytes */
#define REQUEST_BYTES 1000000

static const char *const topics[TOPICS] = { "out", "out.more" };
static struct kafka_client carrier, producer;
static rd_kafka_mock_cluster_t *mock;
static struct kafka_options options;

/* A partition of a topic. */
static struct log {
	int64_t sent, delivered;
	bool misplaced; /* a delivery report had an error, or another offset */
} logs[LOGS];

static void on_delivery(rd_kafka_t *rk, const rd_kafka_message_t *message, void *opaque)
{
	struct log *log = message->_private;

	(void)rk;
	(void)opaque;
	log->misplaced |= message->err || message->offset != log->delivered;
	log->delivered++;
}

static rd_kafka_conf_t *new_conf(void)
{
	rd_kafka_conf_t *conf;

	assert_true(rc_ok(kafka_conf_new(&options, &conf)));
	return conf;
}

static void open_reader(struct kafka_client *client)
{
	rd_kafka_conf_t *conf = new_conf();

	assert_true(rc_ok(kafka_query_configure(&options, conf)));
	assert_true(rc_ok(kafka_conf_put(conf, "check.crcs", "true")));
	assert_true(rc_ok(kafka_client_open(client, RD_KAFKA_CONSUMER, conf)));
}

static void open_producer(void)
{
	rd_kafka_conf_t *conf = new_conf();

	assert_true(rc_ok(kafka_transactional_configure(&options, "test", conf)));
	assert_true(rc_ok(kafka_conf_put(conf, "linger.ms", "30000"))); /* until the commit */
	rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
	kafka_conf_ignore_errors(conf);
	assert_true(rc_ok(kafka_client_open(&producer, RD_KAFKA_PRODUCER, conf)));
	assert_null(rd_kafka_init_transactions(producer.rk, WAIT_MS));
}

static int begin(void **state)
{
	(void)state;
	memset(logs, 0, sizeof(logs));
	options = (struct kafka_options){ .brokers = nobody(), .group = "g" };
	kafka_options_default(&options);
	options.transaction_timeout_ms = WAIT_MS;
	open_reader(&carrier);
	mock = rd_kafka_mock_cluster_new(carrier.rk, 2);
	options.brokers = rd_kafka_mock_cluster_bootstraps(mock);
	for (int t = 0; t < TOPICS; t++) {
		assert_int_equal(rd_kafka_mock_topic_create(mock, topics[t], PARTITIONS, 2), 0);
		for (int32_t p = 0; p < PARTITIONS; p++)
			assert_int_equal(rd_kafka_mock_partition_set_leader(mock, topics[t], p, 1),
			                 0);
	}
	rd_kafka_mock_start_request_tracking(mock);
	return 0;
}

static int end(void **state)
{
	(void)state;
	kafka_client_close(&producer);
	rd_kafka_mock_cluster_destroy(mock);
	kafka_client_close(&carrier);
	return 0;
}

/* Of this record alone, and not to be compressed. */
static void make_value(int log, int64_t offset, uint64_t *words, size_t count)
{
	uint64_t seed = (uint64_t)log << 32 | (uint64_t)offset;

	for (size_t i = 0; i < count; i++)
		words[i] = splitmix_next(&seed);
}

/* Each log gets another number of records. Returns their bytes. */
static size_t send_all(size_t words)
{
	static uint64_t value[LARGE_WORDS];
	size_t bytes = 0;

	assert_null(rd_kafka_begin_transaction(producer.rk));
	for (int at = 0; at < LOGS; at++) {
		for (int n = 0; n <= at; n++) {
			make_value(at, logs[at].sent++, value, words);
			assert_int_equal(rd_kafka_producev(
						 producer.rk, RD_KAFKA_V_TOPIC(topics[at % TOPICS]),
						 RD_KAFKA_V_PARTITION(at / TOPICS),
						 RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
						 RD_KAFKA_V_VALUE(value, words * sizeof(*value)),
						 RD_KAFKA_V_OPAQUE(&logs[at]), RD_KAFKA_V_END),
			                 0);
			bytes += words * sizeof(*value);
		}
	}
	usleep(ADDED_MS * 1000);
	return bytes;
}

/* Returns the number of its produce requests. */
static unsigned commit(void)
{
	rd_kafka_mock_request_t **all;
	unsigned found = 0;
	size_t count;

	rd_kafka_mock_clear_requests(mock);
	assert_null(rd_kafka_commit_transaction(producer.rk, WAIT_MS));
	all = rd_kafka_mock_get_requests(mock, &count);
	for (size_t i = 0; i < count; i++)
		found += rd_kafka_mock_request_api_key(all[i]) == PRODUCE;
	rd_kafka_mock_request_destroy_array(all, count);
	return found;
}

static void assert_is_next(const rd_kafka_message_t *record, int64_t next[LOGS], size_t words)
{
	static uint64_t value[LARGE_WORDS];
	int at;

	assert_non_null(record);
	assert_int_equal(record->err, 0);
	at = record->partition * TOPICS +
	     (strcmp(rd_kafka_topic_name(record->rkt), topics[0]) != 0);
	assert_int_equal(record->offset, next[at]);
	make_value(at, next[at]++, value, words);
	assert_int_equal(record->len, words * sizeof(*value));
	assert_memory_equal(record->payload, value, record->len);
}

static void assert_logs_are_as_sent(size_t words)
{
	rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(LOGS);
	struct kafka_client reader = { .rk = NULL };
	int64_t next[LOGS] = { 0 }, left = 0;

	for (int at = 0; at < LOGS; at++) {
		assert_false(logs[at].misplaced);
		assert_int_equal(logs[at].delivered, logs[at].sent);
		left += logs[at].sent;
		rd_kafka_topic_partition_list_add(list, topics[at % TOPICS], at / TOPICS)->offset =
			0;
	}
	open_reader(&reader);
	assert_int_equal(rd_kafka_assign(reader.rk, list), 0);
	rd_kafka_topic_partition_list_destroy(list);
	for (; left > 0; left--) {
		rd_kafka_message_t *record = rd_kafka_consumer_poll(reader.rk, WAIT_MS);

		assert_is_next(record, next, words);
		rd_kafka_message_destroy(record);
	}
	kafka_client_close(&reader);
}

/* The layout changes with these versions. */
static void partitions_share_a_request_in_each_version(void **state)
{
	static const int16_t versions[] = { 3, 7, 8, 9, 10 };

	(void)state;
	for (size_t i = 0; i < sizeof(versions) / sizeof(versions[0]); i++) {
		assert_int_equal(rd_kafka_mock_set_apiversion(mock, PRODUCE, 0, versions[i]), 0);
		open_producer();
		send_all(SMALL_WORDS);
		assert_in_range(commit(), 1, LOGS / 2);
		kafka_client_close(&producer);
	}
	assert_logs_are_as_sent(SMALL_WORDS);
}

static void a_request_has_a_megabyte_at_most(void **state)
{
	size_t bytes;

	(void)state;
	open_producer();
	bytes = send_all(LARGE_WORDS);
	assert_in_range(commit(), bytes / REQUEST_BYTES + 1, LOGS - 1);
	assert_logs_are_as_sent(LARGE_WORDS);
}

static void a_partition_that_has_moved_is_sent_again_alone(void **state)
{
	(void)state;
	open_producer();
	send_all(SMALL_WORDS);
	assert_int_equal(rd_kafka_mock_partition_set_leader(mock, topics[1], 2, 2), 0);
	assert_in_range(commit(), 2, LOGS / 2);
	assert_logs_are_as_sent(SMALL_WORDS);
}

static void all_of_a_request_that_failed_is_sent_again(void **state)
{
	(void)state;
	open_producer();
	send_all(SMALL_WORDS);
	rd_kafka_mock_push_request_errors(mock, PRODUCE, 2, RD_KAFKA_RESP_ERR__TRANSPORT,
	                                  RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS);
	assert_true(commit() >= 3);
	assert_logs_are_as_sent(SMALL_WORDS);
}

static void a_refused_request_fails_the_commit(void **state)
{
	rd_kafka_error_t *error;

	(void)state;
	open_producer();
	send_all(SMALL_WORDS);
	rd_kafka_mock_push_request_errors(mock, PRODUCE, 1, RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE);
	error = rd_kafka_commit_transaction(producer.rk, WAIT_MS);
	assert_non_null(error);
	assert_true(rd_kafka_error_txn_requires_abort(error));
	rd_kafka_error_destroy(error);
}

#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)
static const struct CMUnitTest tests[] = {
	T(partitions_share_a_request_in_each_version),
	T(a_request_has_a_megabyte_at_most),
	T(a_partition_that_has_moved_is_sent_again_alone),
	T(all_of_a_request_that_failed_is_sent_again),
	T(a_refused_request_fails_the_commit),
};
TESTING_MAIN(tests)
