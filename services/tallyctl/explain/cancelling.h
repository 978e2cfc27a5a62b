/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds pairs of correction lines that cancel out, because the same amount was reversed and earned
 * again. Text output hides these pairs; JSON output includes them.
 *
 * The marks passed to cancelling_note() must live as long as the set.
 */
#ifndef TALLY_TALLYCTL_CANCELLING_H
#define TALLY_TALLYCTL_CANCELLING_H

#include "common/base/arena.h"
#include "common/base/table.h"

struct cancelling {
	struct table open;
	struct arena *arena;
	unsigned marked; /* The number of marks that were set. */
};

/* Adds a line. If an earlier line has the same keys and the opposite amount, both marks are set.
 * Keys may be absent strings. */
void cancelling_note(struct cancelling *, const struct str *keys, unsigned count,
                     int64_t amount_minor, bool *mark);

#endif
