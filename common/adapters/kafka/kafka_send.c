/* SPDX-License-Identifier: Apache-2.0 */
#include "common/adapters/kafka/kafka_send.h"

#include <stdio.h>
#include <stdlib.h>

#include "common/adapters/kafka/kafka_producer.h"
#include "common/adapters/kafka/kafka_query.h"
#include "common/base/memory.h"

struct kafka_sender {
	struct kafka_producer producer;
	unsigned unreported;
	rd_kafka_resp_err_t error; /* The first error, which concerned failed_topic. */
	char failed_topic[TOPIC_NAME_BYTES];
};

static void keep_first_error(struct kafka_sender *sender, rd_kafka_resp_err_t error,
                             struct str topic)
{
	if (sender->error || !error)
		return;
	sender->error = error;
	snprintf(sender->failed_topic, sizeof(sender->failed_topic), "%.*s", STR_ARG(topic));
}

static void on_delivery(rd_kafka_t *rk, const rd_kafka_message_t *record, void *opaque)
{
	struct kafka_sender *sender = record->_private;

	(void)rk;
	(void)opaque;
	sender->unreported--;
	keep_first_error(sender, record->err, str_from_c(rd_kafka_topic_name(record->rkt)));
}

static struct rc configure(const struct kafka_options *options, rd_kafka_conf_t *conf)
{
	rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
	kafka_conf_keep_trouble(conf);
	TRY(kafka_conf_put(conf, "compression.codec", "lz4"));
	TRY(kafka_conf_put(conf, "message.max.bytes", "4194304"));
	TRY(kafka_conf_put_properties(conf, options));
	TRY(kafka_conf_put(conf, "partitioner", "murmur2_random"));
	TRY(kafka_conf_put(conf, "allow.auto.create.topics", "false"));
	/* By default, librdkafka waits 30 seconds for a missing topic to appear. */
	return kafka_conf_put(conf, "topic.metadata.propagation.max.ms", "0");
}

static struct rc configure_idempotent(const struct kafka_options *options, rd_kafka_conf_t *conf)
{
	TRY(configure(options, conf));
	return kafka_conf_put(conf, "enable.idempotence", "true");
}

struct rc kafka_sender_new(const struct kafka_options *options, struct kafka_sender **out)
{
	struct kafka_sender *sender = memory_new(sizeof(*sender));
	struct rc rc = kafka_client_create(&sender->producer.client, RD_KAFKA_PRODUCER, options,
	                                   configure_idempotent);

	if (rc_ok(rc))
		*out = sender;
	else
		free(sender);
	return rc;
}

void kafka_sender_free(struct kafka_sender *sender)
{
	if (sender)
		kafka_producer_close(&sender->producer);
	free(sender);
}

struct rc kafka_sender_check(struct kafka_sender *sender, const char *topic)
{
	struct kafka_client *client = &sender->producer.client;
	struct kafka_topic found;
	struct rc rc = kafka_query_topic(client->rk, topic, &found);

	return kafka_client_explain(client, rc.code == RC_REFUSED ? OK : rc);
}

static struct rc describe_error(struct kafka_sender *sender)
{
	rd_kafka_resp_err_t error = sender->error;
	const char *topic = sender->failed_topic;

	if (error == RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC ||
	    error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
		return rc_fail(RC_NOT_FOUND, "topic %s does not exist: run tallyctl topics create",
		               topic);
	if (error == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
		return rc_fail(RC_REFUSED, "the Kafka user lacks the Write permission on topic %s",
		               topic);
	if (error == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE)
		return rc_fail(RC_DATA, "a record exceeds max.message.bytes of topic %s", topic);
	return kafka_client_explain(
		&sender->producer.client,
		rc_fail(RC_UNAVAILABLE, "writing to topic %s: %s", topic, rd_kafka_err2str(error)));
}

struct rc kafka_sender_write(struct kafka_sender *sender, const struct outgoing *records,
                             unsigned count, int timeout_ms)
{
	FOR_EACH_N (const struct outgoing, record, records, count) {
		struct rc rc = kafka_producer_send(&sender->producer, record, sender, timeout_ms);

		/* A topic error appears here if the metadata arrived before the record was queued. */
		if (!rc_ok(rc)) {
			keep_first_error(sender, sender->producer.error, record->topic);
			return sender->error ? describe_error(sender) : rc;
		}
		sender->unreported++;
	}
	(void)rd_kafka_flush(sender->producer.client.rk, timeout_ms);
	if (sender->unreported)
		keep_first_error(sender, RD_KAFKA_RESP_ERR__TIMED_OUT, records[0].topic);
	return sender->error ? describe_error(sender) : OK;
}

struct rc kafka_send(const struct kafka_options *options, const struct outgoing *record,
                     int timeout_ms)
{
	struct kafka_sender sender = { .unreported = 0 };
	struct rc rc;

	/* An idempotent producer can wait half a second for its ID. */
	TRY(kafka_client_create(&sender.producer.client, RD_KAFKA_PRODUCER, options, configure));
	rc = kafka_sender_write(&sender, record, 1, timeout_ms);
	kafka_producer_close(&sender.producer);
	return rc;
}
