/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the name that a source sent instead of a field.
 *
 * Workers store only the intended field and the arrival time of the latest such event, so this
 * reads the records of that millisecond from the input topics. Results live in the session's arena.
 */
#ifndef TALLY_CORRECTIONS_MISSPELLING_H
#define TALLY_CORRECTIONS_MISSPELLING_H

#include "events.h"
#include "services/lib/session/session.h"

struct misspelling {
	struct str name;
	struct str subject; /* The event's key field, such as its order_id. */
};

/* The name only improves a message, so it is absent if the record is gone or cannot be read. */
struct misspelling misspelling_find(struct session *, const struct ignored_fields_entry *);

#endif
