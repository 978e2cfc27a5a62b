/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Can this process use Redis, and which one is it? Looked at every second, on a thread
 * and a connection of its own.
 *
 * A store is a Redis, or a cluster, with a prefix. Its name is a random text under the key `store`
 * there, which the first worker writes; a worker that finds it gone writes the name it
 * knows again, so an emptied or restored Redis keeps its name. Names sort by age. A cluster
 * answers if the master of that key does. Options are borrowed.
 */
#ifndef TALLY_ADAPTERS_REDIS_CONTACT_H
#define TALLY_ADAPTERS_REDIS_CONTACT_H

#include "common/adapters/redis/redis_info.h"
#include "common/adapters/redis/redis_store.h"

#define STORE_NAME_BYTES 24
#define CONTACT_WORDS_BYTES 256

struct redis_standing {
	bool answers;                    /* it can be written to, as far as one can see */
	char words[CONTACT_WORDS_BYTES]; /* why not; "" */
	int64_t answered_ms;             /* when it answered last, monotonic; 0: never */
	char store[STORE_NAME_BYTES];    /* ""; not known, as where our login may not read it */
	struct redis_memory memory;      /* of the last ten seconds; of the fullest master */
};

struct redis_contact;
struct rc redis_contact_new(const struct redis_options *, struct redis_contact **out);
/* NULL is allowed. */
void redis_contact_free(struct redis_contact *);
/* The latest look, on any thread. */
void redis_contact_read(struct redis_contact *, struct redis_standing *out);

#endif
