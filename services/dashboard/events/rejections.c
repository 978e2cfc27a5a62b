/* SPDX-License-Identifier: Apache-2.0 */
#include "services/dashboard/events/rejections.h"

#include <pthread.h>
#include <stdlib.h>

#include "common/adapters/system_clock.h"
#include "common/base/id_map.h"
#include "common/base/log.h"
#include "common/base/memory.h"
#include "services/dashboard/base/document.h"

#define LOG_INTERVAL_MS 60000

struct counter {
	struct str key; /* The token's name and the reason. */
	struct web_rejections value;
	int64_t next_log_ms;
};

struct rejections {
	pthread_mutex_t lock;
	struct arena memory;
	struct id_map counters;
};

struct rejections *rejections_new(void)
{
	struct rejections *all = memory_new(sizeof(*all));

	pthread_mutex_init(&all->lock, NULL);
	arena_init(&all->memory, 4096);
	all->counters = ID_MAP(struct counter, &all->memory);
	return all;
}

void rejections_free(struct rejections *all)
{
	arena_release(&all->memory);
	pthread_mutex_destroy(&all->lock);
	free(all);
}

static struct counter *counter_for(struct id_map *counters, struct str name, struct str reason,
                                   struct arena *scratch)
{
	struct str key = arena_printf(scratch, "%.*s %.*s", STR_ARG(name), STR_ARG(reason));
	struct counter *counter;

	if (counters->count >= MAX_REJECTION_COUNTERS && !id_map_find(counters, key))
		key = arena_printf(scratch, "(other) %.*s", STR_ARG(reason));
	counter = id_map_intern(counters, key);
	counter->value.reason = counter->key; /* A token's name contains no spaces. */
	counter->value.token_name = str_split(&counter->value.reason, ' ');
	return counter;
}

void rejections_record(struct rejections *all, struct str token_name, struct str problem_json,
                       struct arena *scratch)
{
	yyjson_val *problem = document_parse(problem_json, scratch);
	struct str name = token_name.ptr ? token_name : STR("(unknown)");
	struct str reason = json_text_at(problem, "code");
	int64_t now_ms = system_now_ms();
	struct counter *counter;

	pthread_mutex_lock(&all->lock);
	counter = counter_for(&all->counters, name, reason, scratch);
	counter->value.count++;
	if (now_ms >= counter->next_log_ms) {
		counter->next_log_ms = now_ms + LOG_INTERVAL_MS;
		log_warn("intake_rejected", LOG_STR("token_name", name), LOG_STR("reason", reason),
		         LOG_INT("total", counter->value.count),
		         LOG_STR("error", json_text_at(problem, "detail")), LOG_END);
	}
	pthread_mutex_unlock(&all->lock);
}

unsigned rejections_list(struct rejections *all, struct arena *arena,
                         const struct web_rejections **out)
{
	struct web_rejections *values;
	unsigned count = 0;

	pthread_mutex_lock(&all->lock);
	*out = values = arena_alloc(arena, all->counters.count * sizeof(*values));
	for (unsigned i = all->counters.count; i-- > 0;)
		values[count++] = ((const struct counter *)all->counters.items)[i].value;
	pthread_mutex_unlock(&all->lock);
	return count;
}
