/* SPDX-License-Identifier: Apache-2.0 */
#include "common/adapters/kafka/kafka_recall.h"

#include <stdlib.h>

#include "common/adapters/kafka/kafka_lookup.h"
#include "common/adapters/lane.h"

struct read_job {
	struct job job;
	int32_t partition;
	uint64_t ticket;
	unsigned count;
	int64_t offsets[];
};

struct kafka_recall {
	struct inbox *inbox;
	struct kafka_lookup *lookup;
	struct lane lane;
};

static void answer(struct kafka_recall *r, struct happening *h, struct rc rc)
{
	h->rc = rc;
	if (!rc_ok(rc))
		h->words = arena_printf(&h->memory, "%s", rc_text()).ptr;
	inbox_put(r->inbox, h);
}

static struct rc read_all(struct kafka_recall *r, const struct read_job *job, struct happening *h)
{
	struct message *messages = arena_alloc(&h->memory, job->count * sizeof(*messages));
	struct found_records *found = &h->records;

	found->messages = messages;
	for (unsigned i = 0; i < job->count; i++) {
		struct rc rc =
			kafka_lookup_at(r->lookup, job->partition, job->offsets[i], &h->memory,
		                        &messages[found->count], &found->log_start);

		if (rc.code != RC_NOT_FOUND)
			TRY(rc);
		found->count += rc_ok(rc);
	}
	return OK;
}

static void serve(void *self, struct job *list)
{
	struct kafka_recall *r = self;

	while (list) {
		struct read_job *job = (struct read_job *)(void *)list;

		list = list->next;
		if (!lane_stopping(&r->lane)) {
			struct happening *h =
				happening_new(HAPPENED_RECORDS, job->partition, job->ticket);

			answer(r, h, read_all(r, job, h));
		}
		free(job);
	}
}

void kafka_recall_read(struct kafka_recall *r, int32_t partition, uint64_t ticket,
                       const int64_t *offsets, unsigned count)
{
	struct rc rc = r->lane.started ? OK : lane_start(&r->lane, "kafka-recall", serve, r);
	struct read_job *job;

	if (!rc_ok(rc)) {
		answer(r, happening_new(HAPPENED_RECORDS, partition, ticket), rc);
		return;
	}
	job = job_new(sizeof(*job) + count * sizeof(*offsets));
	job->partition = partition;
	job->ticket = ticket;
	job->count = count;
	memcpy(job->offsets, offsets, count * sizeof(*offsets));
	lane_put(&r->lane, &job->job, 0);
}

struct kafka_recall *kafka_recall_new(const struct kafka_options *options, struct inbox *inbox)
{
	struct kafka_recall *r = job_new(sizeof(*r));

	r->inbox = inbox;
	r->lookup = kafka_lookup_new(options, options->topic, &r->lane.stopping);
	return r;
}

void kafka_recall_free(struct kafka_recall *r)
{
	if (!r)
		return;
	lane_stop(&r->lane);
	kafka_lookup_free(r->lookup);
	free(r);
}
