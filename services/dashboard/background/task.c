/* SPDX-License-Identifier: Apache-2.0 */
#include "services/dashboard/background/task.h"

#include <stdlib.h>

static void on_wake(void *self, struct job *jobs)
{
	struct task *task = self;
	int64_t delay_ms = task->run(task->owner);

	for (struct job *next; jobs; jobs = next) {
		next = jobs->next;
		free(jobs);
	}
	if (delay_ms != TASK_IDLE)
		lane_put(&task->lane, job_new(sizeof(struct job)), delay_ms);
}

struct rc task_start(struct task *task, const struct config *config, const char *name, task_fn *run,
                     void *owner)
{
	*task = (struct task){ .config = config, .run = run, .owner = owner };
	pthread_mutex_init(&task->lock, NULL);
	return lane_start(&task->lane, name, on_wake, task);
}

void task_wake(struct task *task)
{
	lane_put(&task->lane, job_new(sizeof(struct job)), 0);
}

void task_stop(struct task *task)
{
	lane_stop(&task->lane);
	pthread_mutex_destroy(&task->lock);
}

struct rc task_with_session(const struct task *task, const struct audit_actor *actor,
                            struct rc (*use)(struct session *, void *), void *argument)
{
	struct audit_recorder audit;
	struct session session;
	SCOPED_ARENA(arena, 65536);
	struct rc rc;

	if (actor)
		audit_recorder_init(&audit, task->config, actor);
	rc = session_open(&session, task->config, &arena);
	session.redis_options.reads_only = true; /* The dashboard's Redis user may only read. */
	session.audit = actor ? &audit : NULL;
	if (rc_ok(rc))
		rc = use(&session, argument);
	session_close(&session);
	return actor ? audit_finish(&audit, rc) : rc;
}
