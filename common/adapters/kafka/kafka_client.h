/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What all librdkafka clients of the process share: configuration, logging, the
 * words of its errors.
 *
 * kafka_options are borrowed and must live as long as the clients. Properties
 * given by the operator go to every client; those that the commit protocol stands
 * on cannot be set (kafka_property_check() says so). Every client logs through
 * common/base/log.h and never prints.
 */
#ifndef TALLY_ADAPTERS_KAFKA_CLIENT_H
#define TALLY_ADAPTERS_KAFKA_CLIENT_H

#include <librdkafka/rdkafka.h>
#include <stdatomic.h>

#include "common/adapters/kafka/kafka_broker.h"
#include "common/adapters/password_file.h"

#define KAFKA_WORDS_KEPT 16
#define KAFKA_TROUBLE_BYTES 256
#define TOPIC_NAME_BYTES 256 /* Kafka's limit is 249 characters */

typedef struct rc kafka_configure_fn(const struct kafka_options *, rd_kafka_conf_t *);

/* A client's opaque: what the callbacks of librdkafka's threads leave behind. */
struct kafka_client {
	rd_kafka_t *rk;
	/* A connection was closed since this flag was last cleared. */
	atomic_bool shaken;
	/* A broker hung up at the first words since a call went well. */
	atomic_bool hung_up;
	/* The hashes of some errors' words, and when they were said. */
	_Atomic uint64_t said[KAFKA_WORDS_KEPT];
	_Atomic int64_t said_ms[KAFKA_WORDS_KEPT];
	/* Why the latest connection failed, for the thread that serves the client. */
	char trouble[KAFKA_TROUBLE_BYTES];
	bool refused; /* that was a login or a certificate: it does not pass by itself */
	/* Set for a client whose handle kafka_client_replace() may replace. */
	const struct kafka_options *options;
	kafka_configure_fn *configure;
	unsigned pins; /* reads in progress, which need the current handle */
	bool is_outdated; /* The handle is to be replaced when the last read ends. */
	void *owner;
	struct kafka_client *next; /* of those that are open */
};

/* A configuration with what all clients have in common. */
struct rc kafka_conf_new(const struct kafka_options *, rd_kafka_conf_t **out);
/* Sets one property; the last step may pass on the rc of the ones before. */
struct rc kafka_conf_put(rd_kafka_conf_t *, const char *name, const char *value);
struct rc kafka_conf_put_int(rd_kafka_conf_t *, const char *name, int64_t value);
/* Also limits each request to the transaction's time, as librdkafka requires. */
struct rc kafka_conf_put_transaction_timeout(rd_kafka_conf_t *, int64_t timeout_ms);
/* The operator's properties, put last. */
struct rc kafka_conf_put_properties(rd_kafka_conf_t *, const struct kafka_options *);
/* Every error is in the log already, and comes again as what a call returns. */
void kafka_conf_ignore_errors(rd_kafka_conf_t *);
/* For a client whose failures people read, who may see no log: see kafka_client_explain(). */
void kafka_conf_keep_trouble(rd_kafka_conf_t *);
/* Stores the client's statistics in its `owner`, which must be a kafka_statistics_box. */
void kafka_conf_collect_statistics(rd_kafka_conf_t *);
/* Makes the client; the configuration is used up in any case. */
struct rc kafka_client_open(struct kafka_client *, rd_kafka_type_t, rd_kafka_conf_t *);
/* Makes a client with the common configuration and the settings of `configure`. */
struct rc kafka_client_create(struct kafka_client *, rd_kafka_type_t, const struct kafka_options *,
                              kafka_configure_fn *configure);
/* Opens a client for admin requests. Only one thread may use it, and must not keep `rk` across
 * requests: a request that times out replaces the handle (kafka_question.h). */
struct rc kafka_client_open_admin(struct kafka_client *, const struct kafka_options *,
                                  kafka_configure_fn *);
/* Gives an admin client a new handle. The old one stays if it is pinned or creation fails. */
void kafka_client_replace(struct kafka_client *);
/* Ends a read, and carries out a replacement that the read has delayed. */
void kafka_client_unpin(struct kafka_client *);
/* For a client whose events nobody wants: lets go of those that came. */
void kafka_client_serve(struct kafka_client *);
/* Serves it after a call. librdkafka says of a call only that its time is over: here comes what was
 * wrong with a connection since the last call that went well. */
struct rc kafka_client_explain(struct kafka_client *, struct rc);
/* Where the file of sasl.password has another one than `last`, all open clients of the process log
 * in with it from now on, and it becomes `last`. */
void kafka_clients_renew(const struct kafka_options *, char last[PASSWORD_BYTES]);
/* Destroys the client without delivering its pending records or leaving its group. */
void kafka_client_close(struct kafka_client *);

/* False: no broker has told it within the time; 0: none so far. */
bool kafka_cluster_id_of(rd_kafka_t *, int timeout_ms, char out[KAFKA_CLUSTER_ID_BYTES]);

/* Records whether this error is worth retrying (retry.h), and returns `failure`. */
struct rc kafka_classify(rd_kafka_resp_err_t, struct rc failure);
/* A failure in librdkafka's words. */
struct rc kafka_fail(rd_kafka_resp_err_t, const char *what);
/* The same for an error object, which is destroyed; NULL is success. */
struct rc kafka_fail_error(rd_kafka_error_t *, const char *what);
/* Describes the error of a fetched record. The text is valid as long as the record. */
const char *kafka_fetch_error(const rd_kafka_message_t *);

/* Copies a record into memory; headers and all. */
struct message kafka_message_copy(const rd_kafka_message_t *, struct arena *);
/* Borrows a record; headers, where there are some, are listed in the arena. */
struct message kafka_message_borrow(const rd_kafka_message_t *, struct arena *);

#endif
