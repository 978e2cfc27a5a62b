/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What tallyctl recalculate answers, for people and as JSON. Nothing fails.
 */
#ifndef TALLY_TALLYCTL_RECALCULATE_ANSWER_H
#define TALLY_TALLYCTL_RECALCULATE_ANSWER_H

#include "services/tallyctl/command.h"
#include "services/tallyctl/recalculate/preview.h"

struct answer {
	int64_t orders, other_terms, unrated;
	int64_t uncounted;        /* purchases that tally-leads does not know */
	struct buf unrated_words; /* the caller's, as are the amounts */
	const struct amounts *amounts;
	struct str currency;
	bool sent; /* the orders are recalculated, not only looked at */
};

/* An order of somebody who cannot be rated; the first ones are named. */
void answer_add_unrated(struct answer *, const struct looked *);
void answer_put(const struct answer *, struct invocation *);
/* That of --customers. */
void answer_put_purchases(const struct answer *, struct invocation *);

#endif
