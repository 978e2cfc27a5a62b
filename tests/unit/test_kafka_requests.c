/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What more processes, partitions and topics ask of the brokers: librdkafka's mock cluster.
 */
#include <stdio.h>
#include <unistd.h>

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>

#include "common/adapters/kafka/kafka_client.h"
#include "common/adapters/kafka/kafka_cluster.h"
#include "common/adapters/kafka/kafka_input.h"
#include "common/adapters/kafka/kafka_query.h"
#include "common/adapters/system_clock.h"
#include "tests/support/nobody.h"
#include "tests/unit/testing.h"

#define FETCH 1 /* the request's number in Kafka's protocol */
#define OFFSET_FETCH 9
#define HEARTBEAT 12
#define PARTITIONS 4
#define WAIT_MS 60000
#define QUIET_MS 2000
#define QUIET_FETCHES_MOST 8 /* of the 20 that fetch.wait.max.ms makes */
#define BUSY_FETCHES 12
#define SETTLED_HEARTBEATS 8 /* of a member, in the first QUIET_MS after a rebalance */
#define STEADY_HEARTBEATS 4  /* in QUIET_MS later on */

static struct kafka_client carrier, client;
static rd_kafka_mock_cluster_t *mock;
static struct kafka_options options;

static void open_client(struct kafka_client *opened,
                        struct rc configure(const struct kafka_options *, rd_kafka_conf_t *))
{
	rd_kafka_conf_t *conf;

	assert_true(rc_ok(kafka_conf_new(&options, &conf)));
	assert_true(rc_ok(configure(&options, conf)));
	assert_true(rc_ok(kafka_client_open(opened, RD_KAFKA_CONSUMER, conf)));
}

static int begin(void **state)
{
	(void)state;
	options = (struct kafka_options){ .brokers = nobody(), .group = "g" };
	kafka_options_default(&options);
	open_client(&carrier, kafka_query_configure);
	mock = rd_kafka_mock_cluster_new(carrier.rk, 1);
	options.brokers = rd_kafka_mock_cluster_bootstraps(mock);
	assert_int_equal(rd_kafka_mock_topic_create(mock, "in", PARTITIONS, 1), 0);
	rd_kafka_mock_start_request_tracking(mock);
	return 0;
}

static int end(void **state)
{
	(void)state;
	kafka_client_close(&client);
	rd_kafka_mock_cluster_destroy(mock);
	kafka_client_close(&carrier);
	return 0;
}

static unsigned requests(int16_t kind)
{
	size_t count;
	rd_kafka_mock_request_t **all = rd_kafka_mock_get_requests(mock, &count);
	unsigned found = 0;

	for (size_t i = 0; i < count; i++)
		found += rd_kafka_mock_request_api_key(all[i]) == kind;
	rd_kafka_mock_request_destroy_array(all, count);
	return found;
}

/* The call is that of kafka_query_answers(). */
static void a_look_at_the_brokers_brings_no_topics(void **state)
{
	const struct rd_kafka_metadata *found;

	(void)state;
	open_client(&client, kafka_query_configure);
	assert_int_equal(rd_kafka_metadata(client.rk, 0, NULL, &found, WAIT_MS), 0);
	assert_int_equal(found->broker_cnt, 1);
	assert_int_equal(found->topic_cnt, 0);
	rd_kafka_metadata_destroy(found);
}

static void offsets_of_all_partitions_are_one_request(void **state)
{
	const struct committed put[PARTITIONS] = {
		[1] = { true, 10, STR("one") }, [3] = { true, 30, STR("three") }
	};
	struct committed got[PARTITIONS];
	struct kafka_cluster *cluster;
	struct arena arena;

	(void)state;
	arena_init(&arena, 4096);
	assert_true(rc_ok(kafka_cluster_new(&options, &cluster)));
	assert_true(rc_ok(kafka_cluster_commit(cluster, "g", "in", PARTITIONS, put)));
	rd_kafka_mock_clear_requests(mock);
	assert_true(rc_ok(kafka_cluster_committed(cluster, "g", "in", PARTITIONS, &arena, got)));
	assert_int_equal(requests(OFFSET_FETCH), 1);
	for (int p = 0; p < PARTITIONS; p++) {
		assert_int_equal(got[p].exists, put[p].exists);
		if (!put[p].exists)
			continue;
		assert_int_equal(got[p].offset, put[p].offset);
		assert_true(str_eq(got[p].metadata, put[p].metadata));
	}
	kafka_cluster_free(cluster);
	arena_release(&arena);
}

/* The caller frees the list of what is read. */
static rd_kafka_topic_partition_list_t *read_two_partitions(void)
{
	rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(2);
	int64_t until_ms = system_now_ms() + WAIT_MS;

	open_client(&client, kafka_input_configure);
	for (int32_t p = 0; p < 2; p++)
		rd_kafka_topic_partition_list_add(list, "in", p)->offset = 0;
	assert_int_equal(rd_kafka_assign(client.rk, list), 0);
	while (requests(FETCH) < 3) {
		assert_true(system_now_ms() < until_ms);
		usleep(10000);
	}
	return list;
}

static void a_consumer_without_records_fetches_rarely(void **state)
{
	int64_t from_ms;

	(void)state;
	rd_kafka_topic_partition_list_destroy(read_two_partitions());
	from_ms = system_now_ms();
	rd_kafka_mock_clear_requests(mock);
	usleep(QUIET_MS * 1000);
	assert_true((int64_t)requests(FETCH) * QUIET_MS <=
	            QUIET_FETCHES_MOST * (system_now_ms() - from_ms));
}

/* A paused partition stands for one whose queue is full. */
static void no_partition_waits_behind_a_long_fetch(void **state)
{
	rd_kafka_topic_partition_list_t *list = read_two_partitions();
	int64_t until_ms = system_now_ms() + WAIT_MS;

	(void)state;
	rd_kafka_topic_partition_list_del(list, "in", 0);
	assert_int_equal(rd_kafka_pause_partitions(client.rk, list), 0);
	rd_kafka_topic_partition_list_destroy(list);
	do { /* a busy machine gets further tries */
		assert_true(system_now_ms() < until_ms);
		rd_kafka_mock_clear_requests(mock);
		usleep(QUIET_MS * 1000);
	} while (requests(FETCH) < BUSY_FETCHES);
}

static unsigned heartbeats_in_quiet_ms(void)
{
	int64_t from_ms = system_now_ms();
	int64_t count;

	rd_kafka_mock_clear_requests(mock);
	usleep(QUIET_MS * 1000);
	count = requests(HEARTBEAT);
	from_ms = system_now_ms() - from_ms;
	return (unsigned)((count * QUIET_MS + from_ms / 2) / from_ms);
}

/* It leaves the assignment unanswered, so that no fetch wakes the thread of the heartbeats. */
static void join_anew(void)
{
	static char group[32];
	rd_kafka_topic_partition_list_t *list = rd_kafka_topic_partition_list_new(1);
	rd_kafka_queue_t *queue;
	rd_kafka_event_t *event;
	rd_kafka_conf_t *conf;

	kafka_client_close(&client);
	snprintf(group, sizeof(group), "g%lld", (long long)system_now_ms());
	options.group = group;
	assert_true(rc_ok(kafka_conf_new(&options, &conf)));
	assert_true(rc_ok(kafka_input_configure(&options, conf)));
	rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_REBALANCE);
	assert_true(rc_ok(kafka_client_open(&client, RD_KAFKA_CONSUMER, conf)));
	rd_kafka_topic_partition_list_add(list, "in", RD_KAFKA_PARTITION_UA);
	assert_int_equal(rd_kafka_subscribe(client.rk, list), 0);
	rd_kafka_topic_partition_list_destroy(list);
	queue = rd_kafka_queue_get_consumer(client.rk);
	event = rd_kafka_queue_poll(queue, WAIT_MS);
	assert_int_equal(rd_kafka_event_type(event), RD_KAFKA_EVENT_REBALANCE);
	rd_kafka_event_destroy(event);
	rd_kafka_queue_destroy(queue);
}

static void heartbeats_are_frequent_after_a_rebalance_only(void **state)
{
	int64_t until_ms = system_now_ms() + WAIT_MS;
	unsigned steady;

	(void)state;
	rd_kafka_mock_group_initial_rebalance_delay_ms(mock, 0);
	do { /* a busy machine gets further tries */
		assert_true(system_now_ms() < until_ms);
		join_anew();
	} while (heartbeats_in_quiet_ms() < SETTLED_HEARTBEATS);
	do {
		assert_true(system_now_ms() < until_ms);
		steady = heartbeats_in_quiet_ms();
	} while (steady < STEADY_HEARTBEATS);
	assert_in_range(steady, STEADY_HEARTBEATS, STEADY_HEARTBEATS + 1);
}

#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)
static const struct CMUnitTest tests[] = {
	T(a_look_at_the_brokers_brings_no_topics),
	T(offsets_of_all_partitions_are_one_request),
	T(a_consumer_without_records_fetches_rarely),
	T(no_partition_waits_behind_a_long_fetch),
	T(heartbeats_are_frequent_after_a_rebalance_only),
};
TESTING_MAIN(tests)
