/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The report is written by the thread and read by others, under the lock. A job is a
 * redrive; there is never more than one.
 */
#include "services/dashboard/background/redriver.h"

#include <stdio.h>
#include <stdlib.h>

#include "common/adapters/system_clock.h"
#include "common/base/log.h"
#include "common/base/memory.h"
#include "services/dashboard/background/task.h"

struct redriver {
	struct refused *refused;
	struct task task;
	struct redrive_report report;
};

/* ---- the thread ---------------------------------------------------------- */

static bool told(void *self, const struct redrive_state *state)
{
	struct redriver *redriver = self;

	pthread_mutex_lock(&redriver->task.lock);
	redriver->report.state = *state;
	pthread_mutex_unlock(&redriver->task.lock);
	return !lane_stopping(&redriver->task.lane);
}

static struct rc run(struct session *session, void *self)
{
	struct redriver *redriver = self;
	const struct redrive_request *request = &redriver->report.request; /* stays meanwhile */
	struct redrive_wish wish = request->wish;
	struct redrive_state state = { .records = 0 };
	struct rc rc;

	wish.filter.worker = request->worker;
	rc = redrive_run(session, &wish, told, redriver, &state);
	told(redriver, &state);
	return rc;
}

static int64_t on_wake(void *self)
{
	struct redriver *redriver = self;
	const struct redrive_request *request = &redriver->report.request;
	const struct redrive_state *state = &redriver->report.state;
	struct rc rc = task_with_session(&redriver->task, &request->actor, run, redriver);

	if (!request->wish.dry) {
		if (rc_ok(rc))
			log_info("redrive_ended", LOG_TEXT("topic", request->worker->topic),
			         LOG_INT("records", state->sent), LOG_END);
		else
			log_warn("redrive_failed", LOG_TEXT("topic", request->worker->topic),
			         LOG_INT("records", state->sent), LOG_TEXT("error", rc_text()),
			         LOG_END);
		refused_forget(redriver->refused);
	}
	pthread_mutex_lock(&redriver->task.lock);
	redriver->report.ended_ms = system_wall_ms();
	if (!rc_ok(rc))
		snprintf(redriver->report.trouble, sizeof(redriver->report.trouble), "%s",
		         rc_text());
	pthread_mutex_unlock(&redriver->task.lock);
	return TASK_IDLE;
}

/* ---- outside ------------------------------------------------------------- */

struct rc redriver_new(const struct config *config, struct refused *refused, struct redriver **out)
{
	struct redriver *redriver = memory_new(sizeof(*redriver));

	redriver->refused = refused;
	*out = redriver;
	return task_start(&redriver->task, config, "redrive", on_wake, redriver);
}

void redriver_free(struct redriver *redriver)
{
	if (!redriver)
		return;
	task_stop(&redriver->task);
	free(redriver);
}

/* The reasons asked for, "payee_unknown,wrong_key"; "any". */
static struct str reasons_of(const struct redrive_wish *wish, struct buf *out)
{
	for (unsigned i = REASON_NONE + 1; i < REASON_COUNT && !wish->filter.any_reason; i++)
		if (wish->filter.reasons[i])
			buf_printf(out, "%s%s", out->len ? "," : "", reason_code((enum reason)i));
	return out->len ? buf_str(out) : STR("any");
}

bool redriver_start(struct redriver *redriver, const struct redrive_request *request)
{
	struct redrive_report *report = &redriver->report;
	SCOPED_BUF(reasons);
	bool free_now;

	pthread_mutex_lock(&redriver->task.lock);
	free_now = !report->number || report->ended_ms;
	if (free_now)
		*report = (struct redrive_report){ .number = report->number + 1,
			                           .request = *request,
			                           .started_ms = system_wall_ms() };
	pthread_mutex_unlock(&redriver->task.lock);
	if (!free_now)
		return false;
	log_info("redrive_started", LOG_TEXT("topic", request->worker->topic),
	         LOG_STR("reasons", reasons_of(&request->wish, &reasons)),
	         LOG_TEXT("dry_run", request->wish.dry ? "yes" : "no"), LOG_END);
	task_wake(&redriver->task);
	return true;
}

void redriver_copy(struct redriver *redriver, struct redrive_report *out)
{
	pthread_mutex_lock(&redriver->task.lock);
	*out = redriver->report;
	pthread_mutex_unlock(&redriver->task.lock);
}
