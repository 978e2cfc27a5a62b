/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Where a client would wait though it has work, or wake though it has none (lagging.patch,
 * rejoin.patch and wakeups.patch of deploy/setup/librdkafka): librdkafka's mock cluster.
 */
#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#include "common/adapters/kafka/kafka_client.h"
#include "common/adapters/kafka/kafka_input.h"
#include "common/adapters/kafka/kafka_transactional.h"
#include "common/adapters/system_clock.h"
#include "tests/support/nobody.h"
#include "tests/unit/testing.h"

#define LAGGING 0 /* partitions */
#define QUIET 1
#define BACKLOG 20 /* fetches */
#define RECORD_BYTES 2000
#define FETCH_WAIT_MS 1000
#define FOLD_MS 20
#define SERVE_MS 5
#define SESSION_MS 1200  /* a round of the mock takes a second less */
#define BACKOFF_MS 1000  /* between two joins, by librdkafka alone */
#define QUICK_IN_A_ROW 3 /* by chance it skips that wait, too */
#define WAIT_MS 30000
#define STILL_MS 2000      /* in which nothing can be done */
#define STILL_WAKEUPS 150  /* of all threads; 400 where one looks every 5 ms */
#define RECHECK_MS 500     /* of a full queue, if nothing wakes the fetcher */
#define PRODUCE 0          /* the request's number in Kafka's protocol */
#define REQUEST_RECORDS 10 /* more than librdkafka has in flight for a partition */

static struct kafka_client producer, consumer, second;
static rd_kafka_queue_t *queues[2];
static rd_kafka_mock_cluster_t *mock;
static struct kafka_options options;

/* Its queue is full with one record. */
static void open_consumer(struct kafka_client *opened)
{
	rd_kafka_conf_t *conf;

	options.fetch_wait_ms = FETCH_WAIT_MS;
	options.partition_queue_kbytes = 1;
	options.partition_fetch_bytes = 1;
	assert_true(rc_ok(kafka_conf_new(&options, &conf)));
	assert_true(rc_ok(kafka_input_configure(&options, conf)));
	assert_true(rc_ok(kafka_client_open(opened, RD_KAFKA_CONSUMER, conf)));
}

static int begin(void **state)
{
	rd_kafka_conf_t *conf;

	(void)state;
	options = (struct kafka_options){ .brokers = nobody(), .group = "g" };
	kafka_options_default(&options);
	assert_true(rc_ok(kafka_conf_new(&options, &conf)));
	assert_true(rc_ok(kafka_client_open(&producer, RD_KAFKA_PRODUCER, conf)));
	mock = rd_kafka_mock_cluster_new(producer.rk, 1);
	options.brokers = rd_kafka_mock_cluster_bootstraps(mock);
	rd_kafka_brokers_add(producer.rk, options.brokers);
	assert_int_equal(rd_kafka_mock_topic_create(mock, "in", 2, 1), 0);
	rd_kafka_mock_group_initial_rebalance_delay_ms(mock, 0);
	return 0;
}

static int end(void **state)
{
	(void)state;
	for (int p = 0; p < 2; p++) {
		if (queues[p])
			rd_kafka_queue_destroy(queues[p]);
		queues[p] = NULL;
	}
	kafka_client_close(&second);
	kafka_client_close(&consumer);
	rd_kafka_mock_cluster_destroy(mock);
	kafka_client_close(&producer);
	return 0;
}

/* In a batch of its own. */
static void append(int32_t partition)
{
	static char value[RECORD_BYTES];

	assert_int_equal(rd_kafka_producev(producer.rk, RD_KAFKA_V_TOPIC("in"),
	                                   RD_KAFKA_V_PARTITION(partition),
	                                   RD_KAFKA_V_VALUE(value, sizeof(value)), RD_KAFKA_V_END),
	                 0);
	assert_int_equal(rd_kafka_flush(producer.rk, WAIT_MS), 0);
}

/* Each partition into a queue of its own, as workers do. */
static void read_a_backlog(int32_t partitions)
{
	rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(2);

	for (int n = 0; n < BACKLOG; n++)
		append(LAGGING);
	open_consumer(&consumer);
	for (int32_t p = 0; p < partitions; p++) {
		queues[p] = rd_kafka_queue_get_partition(consumer.rk, "in", p);
		rd_kafka_queue_forward(queues[p], NULL);
		rd_kafka_topic_partition_list_add(list, "in", p)->offset = 0;
	}
	assert_int_equal(rd_kafka_assign(consumer.rk, list), 0);
	rd_kafka_topic_partition_list_destroy(list);
}

static void take(int32_t partition, int64_t offset)
{
	rd_kafka_message_t *record = NULL;

	do {
		if (record) /* the end of the partition */
			rd_kafka_message_destroy(record);
		assert_int_equal(
			rd_kafka_consume_batch_queue(queues[partition], WAIT_MS, &record, 1), 1);
	} while (record->err);
	assert_int_equal(record->offset, offset);
	rd_kafka_message_destroy(record);
}

static int64_t backlog_ms(int32_t partitions)
{
	int64_t from_ms;

	read_a_backlog(partitions);
	take(LAGGING, 0);
	from_ms = system_now_ms();
	for (int n = 1; n < BACKLOG; n++) {
		usleep(FOLD_MS * 1000);
		take(LAGGING, n);
	}
	return system_now_ms() - from_ms;
}

static void a_backlog_does_not_wait_behind_a_quiet_partition(void **state)
{
	(void)state;
	assert_in_range(backlog_ms(2), 0, BACKLOG * FETCH_WAIT_MS / 4);
}

static void a_queue_with_room_is_filled_at_once(void **state)
{
	(void)state;
	assert_in_range(backlog_ms(1), 0, BACKLOG * RECHECK_MS / 3);
}

static struct rusage used(void)
{
	struct rusage usage;

	assert_int_equal(getrusage(RUSAGE_SELF, &usage), 0);
	return usage;
}

static void a_full_queue_lets_the_fetcher_sleep(void **state)
{
	long before;

	(void)state;
	read_a_backlog(1);
	take(LAGGING, 0);
	usleep(RECHECK_MS * 1000);
	before = used().ru_nvcsw;
	usleep(STILL_MS * 1000);
	assert_in_range(used().ru_nvcsw - before, 0, STILL_WAKEUPS);
}

static int64_t cpu_ms(void)
{
	struct rusage usage = used();

	return (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000 +
	       (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1000;
}

/* Further requests follow the response to the first. */
static void a_producer_sleeps_until_the_response(void **state)
{
	rd_kafka_conf_t *conf;
	int64_t before_ms;

	(void)state;
	assert_true(rc_ok(kafka_conf_new(&options, &conf)));
	assert_true(rc_ok(kafka_transactional_configure(&options, "test", conf)));
	assert_true(rc_ok(kafka_conf_put_int(conf, "batch.num.messages", REQUEST_RECORDS)));
	assert_true(rc_ok(kafka_client_open(&second, RD_KAFKA_PRODUCER, conf)));
	assert_null(rd_kafka_init_transactions(second.rk, WAIT_MS));
	assert_int_equal(rd_kafka_mock_broker_push_request_error_rtts(
				 mock, 1, PRODUCE, 1, RD_KAFKA_RESP_ERR_NO_ERROR, STILL_MS),
	                 0);
	assert_null(rd_kafka_begin_transaction(second.rk));
	before_ms = cpu_ms();
	for (int n = 0; n < 10 * REQUEST_RECORDS; n++)
		assert_int_equal(rd_kafka_producev(second.rk, RD_KAFKA_V_TOPIC("in"),
		                                   RD_KAFKA_V_PARTITION(QUIET), RD_KAFKA_V_END),
		                 0);
	assert_null(rd_kafka_commit_transaction(second.rk, WAIT_MS));
	assert_in_range(cpu_ms() - before_ms, 0, STILL_MS / 10);
}

static void a_quiet_partition_is_read_beside_one_that_stands_still(void **state)
{
	(void)state;
	read_a_backlog(2);
	take(LAGGING, 0);
	for (int n = 0; n < 2; n++) {
		usleep(FOLD_MS * 1000);
		append(QUIET);
		take(QUIET, n);
	}
}

/* Returns how many partitions it has. */
static int serve(const struct kafka_client *member)
{
	rd_kafka_message_t *end = rd_kafka_consumer_poll(member->rk, SERVE_MS);
	rd_kafka_topic_partition_list_t *list;
	int count;

	if (end)
		rd_kafka_message_destroy(end);
	assert_int_equal(rd_kafka_assignment(member->rk, &list), 0);
	count = list->cnt;
	rd_kafka_topic_partition_list_destroy(list);
	return count;
}

static void join(struct kafka_client *member)
{
	rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);

	open_consumer(member);
	rd_kafka_topic_partition_list_add(list, "in", RD_KAFKA_PARTITION_UA);
	assert_int_equal(rd_kafka_subscribe(member->rk, list), 0);
	rd_kafka_topic_partition_list_destroy(list);
}

/* Until the second member of a new group has a partition. */
static int64_t hand_over_ms(int64_t until_ms)
{
	static char group[32];
	int64_t took_ms;

	snprintf(group, sizeof(group), "g%lld", (long long)system_now_ms());
	options.group = group;
	options.session_timeout_ms = SESSION_MS;
	join(&consumer);
	while (serve(&consumer) < 2)
		assert_true(system_now_ms() < until_ms);
	took_ms = -system_now_ms();
	join(&second);
	while (serve(&second) == 0) {
		assert_true(system_now_ms() < until_ms);
		serve(&consumer);
	}
	took_ms += system_now_ms();
	kafka_client_close(&second);
	kafka_client_close(&consumer);
	return took_ms;
}

static void the_second_round_of_a_rebalance_follows_at_once(void **state)
{
	int64_t until_ms = system_now_ms() + WAIT_MS;

	(void)state;
	for (unsigned quick = 0; quick < QUICK_IN_A_ROW;) /* a busy machine gets further tries */
		quick = hand_over_ms(until_ms) < BACKOFF_MS ? quick + 1 : 0;
}

#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)
static const struct CMUnitTest tests[] = {
	T(a_backlog_does_not_wait_behind_a_quiet_partition),
	T(a_queue_with_room_is_filled_at_once),
	T(a_full_queue_lets_the_fetcher_sleep),
	T(a_producer_sleeps_until_the_response),
	T(a_quiet_partition_is_read_beside_one_that_stands_still),
	T(the_second_round_of_a_rebalance_follows_at_once),
};
TESTING_MAIN(tests)
