/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds payments and refunds that were never deleted, but count nowhere: a refund that was removed
 * together with its payment or order, and a payment that its order's void does not cover.
 *
 * Such a transfer needs no decision if it counts in another order, which moved_transfers.h finds.
 * The rules are in docs/reference/rules/versions.md. Memory and errors follow session.h.
 */
#ifndef TALLY_PAYROLL_STRANDED_CASH_H
#define TALLY_PAYROLL_STRANDED_CASH_H

#include "services/office/payroll/checks/moved_transfers.h"

struct stranded_transfer;

struct stranded_cash {
	struct moved_transfers *transfers;
	struct stranded_transfer *items;
	unsigned count, capacity;
};

void stranded_cash_add_order(struct stranded_cash *, const struct order *);
/* Adds the orders that the month's lists omit, because their cash is removed or held. */
struct rc stranded_cash_add_unlisted(struct stranded_cash *);
/* Adds the open items. Call this after moved_transfers_report(). */
struct rc stranded_cash_report(const struct stranded_cash *);

#endif
