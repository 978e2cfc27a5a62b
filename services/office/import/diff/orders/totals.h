/* SPDX-License-Identifier: Apache-2.0 */
/* Decides how much of a file's paid or refunded total the inferred transfers must make up. A guess
 * becomes an open item. See docs/reference/rules/reconciliation.md. */
#ifndef TALLY_IMPORT_TOTALS_H
#define TALLY_IMPORT_TOTALS_H

#include "services/office/import/diff/orders/account.h"
#include "services/office/import/diff/orders/merge.h"

/* Both results are negative if the explicit transfers exceed the total. */
int64_t total_infer_payments(struct account *, struct dated_amount total, int64_t due_minor);
int64_t total_infer_refunds(const struct account *, struct dated_amount total);

#endif
