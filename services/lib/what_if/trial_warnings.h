/* SPDX-License-Identifier: Apache-2.0 */
/* Warns about pay that a plan trial omits because an input is missing. Nothing can fail. */
#ifndef TALLY_WHAT_IF_TRIAL_WARNINGS_H
#define TALLY_WHAT_IF_TRIAL_WARNINGS_H

#include "services/lib/pay/close_preview.h"
#include "services/lib/pay/incomplete_orders.h"
#include "services/lib/table/findings.h"

struct trial_warnings {
	const struct reference *reference;
	struct findings *findings;
	/* These orders have lacked a cost or another fact. */
	struct id_map orders; /* The items are of type struct incomplete_order. */
};

/* Reports the scores that the latest close lacked. */
void trial_warnings_add_scores(const struct trial_warnings *, const struct close_preview *);
/* Reports missing targets and facts after the last close. */
void trial_warnings_finish(struct trial_warnings *, struct close_preview *);

#endif
