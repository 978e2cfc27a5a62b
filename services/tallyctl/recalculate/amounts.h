/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a recalculation moves: pay by person and month, and sales between teams.
 *
 * Owns its memory until amounts_release(). Nothing fails.
 */
#ifndef TALLY_TALLYCTL_AMOUNTS_H
#define TALLY_TALLYCTL_AMOUNTS_H

#include "common/base/table.h"
#include "events.h"

/* Each row begins with its key: the texts that name it, each with a zero byte behind it. */

/* What somebody is paid in a month. */
struct amount {
	struct str key;
	struct str payee_id, month;    /* "2026-03" */
	int64_t now_minor, then_minor; /* as it stands; as it will be */
};

/* Of a difference, what belongs to another month than the one that pays it. */
struct late {
	struct str key;
	struct str payee_id, earned, paid; /* months */
	int64_t amount_minor;
};

struct move {
	struct str key;
	struct str from, to; /* teams */
	int64_t shares;      /* of orders */
	int64_t net_minor;   /* collected and kept */
};

/* Of one of these types; sorted by amounts_sort(). */
struct rows {
	struct table by_key;
	void **items;
	unsigned count, room;
};

struct amounts {
	struct arena memory;
	struct buf key; /* the one that is looked for */
	struct rows months, lates, moves;
};

void amounts_init(struct amounts *);
void amounts_release(struct amounts *);
/* Each makes the row where there is none. */
struct amount *amounts_month(struct amounts *, struct str payee_id, struct str month);
void amounts_late(struct amounts *, struct str payee_id, struct str earned, struct str paid,
                  int64_t amount_minor);
/* What moves with an order whose people are in other teams now. */
void amounts_move(struct amounts *, const struct order *then, const struct order *now);
/* Months that stay as they are go. */
void amounts_sort(struct amounts *);

#endif
