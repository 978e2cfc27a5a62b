/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Broker outages on librdkafka's mock cluster. These tests also pass with the unmodified library.
 */
#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafka_mock.h>
#include <stdatomic.h>

#include "common/adapters/kafka/kafka_query.h"
#include "tests/unit/with_publisher.h"

enum { PRODUCE = 0, INIT_PRODUCER_ID = 22, END_TXN = 26 }; /* API keys in Kafka's protocol */

static rd_kafka_t *host;
static rd_kafka_mock_cluster_t *mock;
static struct kafka_options options;

static int begin(void **state)
{
	char error[256];

	(void)state;
	host = rd_kafka_new(RD_KAFKA_PRODUCER, NULL, error, sizeof(error));
	mock = rd_kafka_mock_cluster_new(host, 1);
	rd_kafka_mock_group_initial_rebalance_delay_ms(mock, 0);
	options = (struct kafka_options){ .brokers = rd_kafka_mock_cluster_bootstraps(mock),
		                          .group = "g",
		                          .worker = "test",
		                          .topic = "in" };
	kafka_options_default(&options);
	assert_int_equal(rd_kafka_mock_topic_create(mock, "in", 1, 1), 0);
	assert_int_equal(rd_kafka_mock_topic_create(mock, "out", 1, 1), 0);
	return 0;
}

static int end(void **state)
{
	(void)state;
	rd_kafka_mock_cluster_destroy(mock);
	rd_kafka_destroy(host);
	return 0;
}

static void disconnect_at(int16_t api_key)
{
	rd_kafka_mock_push_request_errors(mock, api_key, 1, RD_KAFKA_RESP_ERR__TRANSPORT);
}

/* After two identical disconnects, librdkafka no longer logs the next one. */
static void a_commit_over_a_broken_connection_is_in_doubt(void **state)
{
	struct kafka_broker *broker;

	(void)state;
	inbox = inbox_new();
	assert_true(rc_ok(kafka_broker_new(&options, inbox, &port, &broker)));
	happening_release(await(HAPPENED_ASSIGNED));
	for (int disconnects = 0; disconnects <= 2; disconnects += 2) {
		for (int i = 0; i < disconnects; i++)
			disconnect_at(INIT_PRODUCER_ID);
		port.reopen(port.self, ++ticket);
		happening_release(await(HAPPENED_REOPENED));
		begin_publishing();
		assert_int_equal(published(), PUBLISH_COMMITTED);
		disconnect_at(END_TXN);
		begin_publishing();
		assert_int_equal(published(), PUBLISH_UNKNOWN);
	}
	kafka_broker_free(broker);
	inbox_free(inbox);
}

static bool query_offset(struct kafka_client *client)
{
	struct kafka_committed committed;
	struct arena arena;
	struct rc rc;

	arena_init(&arena, 4096);
	rc = kafka_query_committed(client->rk, "g", "in", 0, 1, &arena, &committed);
	arena_release(&arena);
	return rc_ok(rc);
}

/* The old handle would resume the abandoned request and fail an assertion in librdkafka. */
static void a_query_timeout_replaces_the_handle(void **state)
{
	struct kafka_client client = { .rk = NULL };
	char name[64];

	(void)state;
	assert_true(rc_ok(kafka_query_open(&client, &options)));
	snprintf(name, sizeof(name), "%s", rd_kafka_name(client.rk));
	assert_true(query_offset(&client));
	assert_string_equal(rd_kafka_name(client.rk), name);
	rd_kafka_mock_broker_set_down(mock, 1);
	while (kafka_query_answers(client.rk, 200))
		nap(5);
	nap(200);
	assert_false(query_offset(&client));
	assert_string_not_equal(rd_kafka_name(client.rk), name);
	rd_kafka_mock_broker_set_up(mock, 1);
	assert_true(kafka_query_answers(client.rk, WAIT_MS));
	assert_true(query_offset(&client));
	kafka_client_close(&client);
}

static atomic_bool is_responding, is_destroyed, was_destroyed_during_response;

static rd_kafka_resp_err_t delay_response(rd_kafka_t *, int, const char *, int32_t, int16_t api_key,
                                          int16_t, int32_t, size_t, int64_t, rd_kafka_resp_err_t,
                                          void *)
{
	if (api_key == PRODUCE) {
		is_responding = true;
		nap(300);
		was_destroyed_during_response = is_destroyed;
	}
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t note_destruction(rd_kafka_t *, void *)
{
	is_destroyed = true;
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t add_interceptors(rd_kafka_t *rk, const rd_kafka_conf_t *, void *, char *,
                                            size_t)
{
	rd_kafka_interceptor_add_on_response_received(rk, "test", delay_response, NULL);
	return rd_kafka_interceptor_add_on_destroy(rk, "test", note_destruction, NULL);
}

/* If the producer were destroyed during a failed response, librdkafka would free the transaction's
 * error message twice. */
static void closing_a_producer_waits_for_a_response_in_progress(void **state)
{
	struct kafka_client client = { .rk = NULL };
	rd_kafka_conf_t *conf;

	(void)state;
	assert_true(rc_ok(kafka_conf_new(&options, &conf)));
	rd_kafka_conf_interceptor_add_on_new(conf, "test", add_interceptors, NULL);
	assert_true(rc_ok(kafka_client_open(&client, RD_KAFKA_PRODUCER, conf)));
	assert_int_equal(rd_kafka_producev(client.rk, RD_KAFKA_V_TOPIC("out"), RD_KAFKA_V_END), 0);
	for (int waited_ms = 0; !is_responding && waited_ms < WAIT_MS; waited_ms += 5)
		nap(5);
	kafka_client_close(&client);
	assert_true(is_responding && is_destroyed);
	assert_false(was_destroyed_during_response);
}

static const struct CMUnitTest tests[] = {
	cmocka_unit_test_setup_teardown(closing_a_producer_waits_for_a_response_in_progress, begin,
	                                end),
	cmocka_unit_test_setup_teardown(a_query_timeout_replaces_the_handle, begin, end),
	cmocka_unit_test_setup_teardown(a_commit_over_a_broken_connection_is_in_doubt, begin, end),
};
TESTING_MAIN(tests)
