/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds what closed months still owe: their prizes, pools, scores and draws are calculated again,
 * with today's events and the corrected reference data. Each difference is an open item.
 *
 * Memory and errors follow the conventions in session.h. The rules are in
 * docs/reference/rules/pay.md.
 */
#ifndef TALLY_ADMIN_CLOSED_MONTHS_H
#define TALLY_ADMIN_CLOSED_MONTHS_H

#include "common/base/message_text.h"
#include "services/lib/admin/open_item.h"
#include "services/lib/pay/preview/record_reader.h"

#define LATE_AWARD "late_award"
#define LATE_DRAW "late_draw"

extern const struct item_provider closed_month_items;

/* Returns true if finance has settled an item of this award and month, and no other is open. The
 * award is identified by its team, or by its payee if it has no team. */
bool award_is_settled(const struct reference_snapshot *, const struct open_items *,
                      struct str month, struct bonus award, struct arena *);

/* ---- shared by the comparisons ----------------------------------------------- */

struct month_comparison {
	struct item_search *search;
	struct record_reader reader;
	struct payee_draws *draws; /* They are read once, for all payees and months. */

	/* The remaining members belong to the month that is being compared. */
	int32_t first_day;
	struct str month;
	struct reference_store *store;
	struct reference corrected;
	struct arena *scratch;
};

struct rc compare_awards(struct month_comparison *);
struct rc compare_draws(struct month_comparison *);
/* Returns the amount that was dismissed for the same payee and month as a draw item, since the
 * month's draw was last corrected. */
int64_t draw_dismissed(const struct reference_snapshot *, const struct open_item *);
/* Lists an item that the entry would post. The item's key must begin with the month. */
struct rc comparison_add(struct month_comparison *, struct open_item, const struct arrears *);
const char *comparison_amount(const struct month_comparison *, int64_t amount_minor);

#endif
