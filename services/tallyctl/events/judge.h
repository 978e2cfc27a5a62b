/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Would the workers take an event?
 *
 * Judged by the workers' own decoder and by those of their rules that need neither state nor
 * reference data: envelope, fields, money, splits, lines, key, time. So what is bad here is refused
 * there, with the same reason and path; what is good here can still be refused for what else there
 * is (an unknown payee, a refund above its payment).
 */
#ifndef TALLY_TALLYCTL_JUDGE_H
#define TALLY_TALLYCTL_JUDGE_H

#include "common/host/json.h"
#include "common/runtime/worker.h"
#include "services/tallyctl/events/event_file.h"

struct judgement {
	const struct worker *worker; /* who reads it; NULL: nobody */
	struct str type;             /* absent: it has none */
	struct str key;              /* what it was written under, else the id that it names */
	int64_t identity;            /* digest of (source, id) */
	struct event event;          /* of one that is fine */
	struct fault fault;          /* REASON_NONE: it is fine */
	const char *words;           /* what is wrong, with the value if it is known */
	/* Where a text stops being JSON: */
	unsigned line, column; /* column 0: it is JSON */
};

/* sent_ms: no event is more than a day later; JUDGE_ANY_TIME: nobody knows when it is sent. Texts
 * live in the arena or are borrowed from the event. */
#define JUDGE_ANY_TIME (INT64_MAX / 2)
void judge_event(const struct event_text *, int64_t sent_ms, struct arena *, struct judgement *out);
/* One line, or one object of a list. */
void judgement_text(const struct judgement *, const char *file, struct buf *out);
void judgement_json(const struct judgement *, const char *file, struct json *);

#endif
