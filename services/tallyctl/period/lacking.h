/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Money that a month's statements lack: events that were refused or still wait for others, and
 * what a team won that has nobody to take it.
 *
 * The list lives in the session's arena. Failures are those of the cluster and of Redis.
 */
#ifndef TALLY_TALLYCTL_LACKING_H
#define TALLY_TALLYCTL_LACKING_H

#include "common/host/json.h"
#include "services/tallyctl/period/closing.h"

struct lacking_item {
	enum lacking_why { LACKING_REFUSED, LACKING_WAITS, LACKING_TAKER } why;
	struct str words;
	bool has_amount;
	int64_t amount_minor;
	struct str currency;
};

struct lacking {
	struct lacking_item *items;
	unsigned count, room;
};

/* Events of before the end of the month. */
struct rc lacking_events(struct closing *, struct lacking *);
/* Prizes and pools as they were decided; before that, teams that could not get any. */
struct rc lacking_takers(struct closing *, bool decided, struct lacking *);

/* The largest first. */
void lacking_text(struct lacking *, struct str month, struct arena *, struct buf *out);
/* Member `lacking`. */
void lacking_json(struct lacking *, struct json *);

#endif
