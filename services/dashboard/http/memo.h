/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Answers that were made a moment ago, by path and query, so that many who look at
 * the same view cost Redis no more than one of them.
 *
 * An answer is told for half a second, and as long as making it keeps this thread busy
 * for a twentieth of its time at most, but never longer than MEMO_MS_MOST. A fixed number
 * of slots, each with an answer up to a size; the newest takes the place of the one that
 * had it. Good answers only.
 */
#ifndef TALLY_DASHBOARD_MEMO_H
#define TALLY_DASHBOARD_MEMO_H

#include "common/base/buf.h"

#define MEMO_SLOTS 64
#define MEMO_MS 500
#define MEMO_TIMES 20
#define MEMO_MS_MOST 10000
#define MEMO_BYTES_MOST 2097152 /* of one answer; larger ones are made anew */

/* What was asked for; a compressed answer is another one. */
struct memo_key {
	struct str path, query;
	bool compressed;
};

struct memo_slot {
	struct buf key, body;
	int64_t until_ms;
};

/* It starts zeroed. */
struct memo {
	struct memo_slot slots[MEMO_SLOTS];
};

void memo_release(struct memo *);
/* False: none, or an old one. Appends the answer to out. */
bool memo_find(const struct memo *, struct memo_key, int64_t now_ms, struct buf *out);
/* from_ms: when its making began. */
void memo_keep(struct memo *, struct memo_key, int64_t from_ms, int64_t now_ms, struct str body);

#endif
