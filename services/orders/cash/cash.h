/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives an order's payments and refunds from reports that can overlap or be replaced: versions of
 * transfers, running totals, and the transfers that an import implied. A transfer is a payment or a
 * refund. An order that has only ordinary events does not use this code (payment.c).
 *
 * A change starts on a draft in the event's arena, which borrows its strings. Only cash_store()
 * changes the order. The rules are in docs/reference/rules/versions.md.
 */
#ifndef TALLY_ORDERS_CASH_H
#define TALLY_ORDERS_CASH_H

#include "services/orders/model/corrections.h"
#include "services/shared/transfer_id.h"

#define MAX_TRANSFERS 2048 /* [logic] */

struct cash_draft {
	const struct folding *f;
	struct order_cash cash; /* Its transfers and levels have capacity for one more item. */
	/* cash_derive() sets the doubts and the remaining members. */
	struct order_payment_list payments;
	struct order_refund_list refunds;
};

struct cash_draft cash_open(const struct folding *);
/* Applies the running totals of an order's version, which need not be the latest. Returns false if
 * nothing changes. */
bool cash_report_totals(struct cash_draft *, const struct order_created *, const struct held *,
                        bool is_latest);
void cash_store(const struct cash_draft *, const struct held *cause);
/* `refund_id` is absent for a payment. */
struct order_transfer *cash_find(const struct order_cash *, struct str payment_id,
                                 struct str refund_id);
/* Finds the transfer under the ID that an import gave to its correction, such as "p-1~2". */
struct order_transfer *cash_find_revision(const struct order_cash *, struct str payment_id,
                                          struct str refund_id);
/* A refund is voided or deleted with its payment. A deleted transfer has an amount of 0. */
const struct order_removal *transfer_removal(const struct order_cash *,
                                             const struct order_transfer *);
int64_t transfer_amount_minor(const struct order_cash *, const struct order_transfer *);
/* Returns the payment with which a refund was removed, unless the refund itself was deleted too. An
 * import moves the refunds of a payment that it corrects, so its voids do not count. */
const struct order_transfer *transfer_lost_payment(const struct order_cash *,
                                                   const struct order_transfer *refund);
bool cash_has_orphaned_refund(const struct order_cash *);

static inline bool transfer_is_live(const struct order_transfer *transfer)
{
	return transfer->source != SOURCE_UNKNOWN && transfer->source != SOURCE_IMPORT;
}

static inline int64_t running_total_minor(const struct order_running_total *total)
{
	return total->levels.count ? total->levels.items[total->levels.count - 1].total_minor : 0;
}

static inline struct str transfer_own_id(struct str payment_id, struct str refund_id)
{
	return refund_id.ptr ? refund_id : payment_id;
}

#endif
