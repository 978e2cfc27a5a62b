/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds whether payments and refunds can change anybody's pay. Nothing here fails.
 *
 * The result covers the plans, contests and pools of all times, because an order that has not
 * arrived can have any date.
 */
#ifndef TALLY_PAY_CASH_RULES_H
#define TALLY_PAY_CASH_RULES_H

#include "common/reference/reference.h"

struct cash_rules {
	bool counts_cash;    /* A rule counts payments or refunds. */
	bool counts_credits; /* A rule counts sales after credits, which a refund implies. */
};

struct cash_rules cash_rules_of(const struct reference *);

#endif
