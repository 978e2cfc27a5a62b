/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How a document came about that a worker keeps of a thing: a customer, an alert, a rota. Its own
 * events are folded again one at a time; each is told with what it changed and what it sent.
 *
 * A history lives in the session's memory. Changes are those of the document's public fields, found
 * by comparing it before and after, so that a new field needs no code.
 */
#ifndef TALLY_TALLYCTL_EXPLAIN_HISTORY_H
#define TALLY_TALLYCTL_EXPLAIN_HISTORY_H

#include "services/tallyctl/explain/explain.h"

/* A public field that has another value now. */
struct told_change {
	struct told_change *next;
	struct str thing; /* "l-1", or "l-1 accept" of its parts; empty: the whole document */
	struct str field;
	struct str before, after; /* absent: not there */
};

/* What the worker sent because of it. */
struct told_effect {
	struct told_effect *next;
	struct str type; /* of the event or entry */
	struct str data; /* JSON */
};

struct told_record {
	struct told_record *next;
	int64_t offset;
	int64_t time_ms; /* 0: none */
	int64_t broker_ms;
	struct str type, id, source; /* source: who sent it, or the place that it came of */
	struct str data;             /* of entries that came in one block: a list */
	const struct told_record
		*cause; /* of a signal: what a customer did; without id a deadline */
	enum told told;
	struct str reason, path; /* TOLD_REFUSED */
	struct told_change *changes, **last_change;
	struct told_effect *effects, **last_effect;
};

struct history {
	struct str key, id;
	struct locality here;
	struct str thing; /* one of the document's; absent: all */
	const struct entity *entity;
	struct fleet fleet;
	int32_t partition;
	struct told_record *records, **last;
	struct str document; /* as the log makes it; absent: none */
	bool agrees;         /* Redis holds the same */
};

/* Folds the log of the key's document. */
struct rc history_read(struct explain *, struct str key, struct history *out);
/* Finds the events behind the signals of an alert, as far as they are shown. */
struct rc history_find_causes(struct explain *, struct history *alert);

/* Is it the key of such a document? */
bool has_history(struct str key);
/* thing: what in it is asked for, such as a lead's id; or absent. */
struct rc explain_history(struct explain *, struct str key, struct str thing);

/* Documents that are told in words of their own. */
struct rc explain_balance(struct explain *, struct str key);
struct rc explain_buyer(struct explain *, struct str key);

/* The same of a contact that only its campaign knows. */
struct rc explain_unasked(struct explain *, struct str customer_key, struct str contact_id);

/* Is the record about the thing, by its data, a change or an effect? */
bool history_concerns(const struct history *, const struct told_record *, struct arena *);
void history_text(const struct history *, int64_t most, struct arena *, struct buf *out);
void history_json(const struct history *, int64_t most, struct arena *, struct buf *out);
/* Parts of these: a line where Redis differs; the member `value`, the document's public part. */
void history_agreement_text(const struct history *, struct buf *out);
void history_value_json(const struct history *, struct arena *, struct json *);
/* What became of a request to contact a customer, in words. */
void contact_text(struct str type, struct yyjson_val *data, struct buf *out);
/* Notes what differs between two versions of the document; either may be absent. */
void history_compare(struct told_record *, struct str before, struct str after, struct arena *);

#endif
