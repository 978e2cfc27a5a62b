/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/cash/cash_derivation.h"

#include <inttypes.h>

#include "common/base/limits.h"
#include "common/base/sort.h"
#include "common/domain/money.h"
#include "services/orders/cash/cash_parts.h"
#include "services/orders/events/payment.h"
#include "services/orders/model/rules.h"
#include "services/shared/fold.h"
#include "services/orders/cash/cash_conflicts.h"

/* The refunds with the fewest possible payments are assigned first. */
enum pass { PASS_NAMED, PASS_UNKNOWN_PAYMENT, PASS_IMPLIED_PAYMENT, PASS_INCREASE, PASSES };

static bool is_implied_payment(const struct cash_draft *d, struct str payment_id)
{
	const struct order_transfer *payment = cash_find(&d->cash, payment_id, str_of(NULL, 0));

	return payment ? payment->implied : transfer_id_is_level(payment_id);
}

/* Returns the pass in which the refund can use payments that it does not name, or PASSES. */
static enum pass fallback_of(const struct cash_draft *d, const struct cash_part *refund)
{
	const struct order_transfer *payment =
		cash_find(&d->cash, refund->payment_id, str_of(NULL, 0));

	if (refund->level || (refund->transfer && refund->transfer->implied))
		return PASS_INCREASE;
	if (is_implied_payment(d, refund->payment_id))
		return PASS_IMPLIED_PAYMENT;
	return payment && payment->amount_minor ? PASSES : PASS_UNKNOWN_PAYMENT;
}

/* Parts with the same two IDs are merged, because those IDs identify their commissions. A part
 * with another time needs its own ID. */
static void assign(struct cash_draft *d, struct cash_part *part, struct order_payment *payment)
{
	struct order_refund_list *refunds = &d->refunds;
	const struct order_transfer *t = part->transfer;
	int64_t amount_minor =
		money_min(part->amount_minor, payment->amount_minor - payment->refunded_minor);
	struct order_refund *refund = refund_find(refunds, payment->payment_id, part->refund_id);

	if (refund && refund->time_ms != part->time_ms) {
		part->refund_id =
			arena_printf(effects_arena(d->f->out), "refunded~%" PRId64, part->time_ms);
		refund = refund_find(refunds, payment->payment_id, part->refund_id);
	}
	if (!refund) {
		ARENA_ROOM(effects_arena(d->f->out), refunds->items, refunds->count, refunds->room);
		refund = &refunds->items[refunds->count++];
		*refund = (struct order_refund){ .payment_id = payment->payment_id,
			                         .refund_id = part->refund_id,
			                         .time_ms = part->time_ms };
		refund->has_still_owed = refund->still_owed = t && t->still_owed;
		if (t && t->amount_minor == part->amount_minor)
			refund->lines = t->lines;
	}
	refund->amount_minor += amount_minor;
	payment->refunded_minor += amount_minor;
	part->amount_minor -= amount_minor;
}

static void assign_in_pass(struct cash_draft *d, struct cash_part *refund, enum pass pass)
{
	enum pass fallback = fallback_of(d, refund);

	if (refund->removal || !refund->amount_minor ||
	    (pass == PASS_NAMED ? fallback == PASS_INCREASE : pass != fallback))
		return;
	for (uint32_t i = 0; i < d->payments.count && refund->amount_minor; i++) {
		struct order_payment *payment = &d->payments.items[i];

		if (payment->refunded_minor == payment->amount_minor ||
		    (pass == PASS_NAMED && !str_eq(payment->payment_id, refund->payment_id)) ||
		    (pass == PASS_UNKNOWN_PAYMENT && !is_implied_payment(d, payment->payment_id)))
			continue;
		assign(d, refund, payment);
	}
}

/* A capped refund still waits if there is no payment to which it could belong. */
static bool is_capped(const struct cash_draft *d, const struct cash_part *refund)
{
	if (!refund->transfer || !refund->transfer->capped)
		return false;
	if (fallback_of(d, refund) != PASS_UNKNOWN_PAYMENT)
		return true;
	FOR_EACH (const struct order_payment, payment, d->payments)
		if (is_implied_payment(d, payment->payment_id))
			return true;
	return false;
}

/* Returns the collected money that the refunds without a cap neither use nor still need. */
static int64_t spare_minor(const struct cash_draft *d, struct parts refunds)
{
	int64_t rest_minor = 0;

	FOR_EACH (const struct order_payment, payment, d->payments)
		rest_minor += payment->amount_minor - payment->refunded_minor;
	for (const struct cash_part *p = refunds.first; p < refunds.end; p++)
		if (p->amount_minor && !p->removal && !(p->transfer && p->transfer->capped) &&
		    fallback_of(d, p) != PASSES)
			rest_minor -= p->amount_minor;
	return money_max(rest_minor, 0);
}

/* Capped refunds come last in each pass, so that they never displace another refund. */
static void assign_refunds(struct cash_draft *d, struct parts refunds)
{
	for (enum pass pass = 0; pass < PASSES; pass++) {
		for (struct cash_part *p = refunds.first; p < refunds.end; p++)
			if (!is_capped(d, p))
				assign_in_pass(d, p, pass);
		for (struct cash_part *p = refunds.first; p < refunds.end; p++) {
			if (!p->amount_minor || !is_capped(d, p))
				continue;
			p->amount_minor = money_min(p->amount_minor, spare_minor(d, refunds));
			assign_in_pass(d, p, pass);
		}
	}
	for (const struct cash_part *p = refunds.first; p < refunds.end; p++)
		if (!p->removal && !is_capped(d, p))
			cash_add_doubt(d, DOUBT_EXCESS, p, p->amount_minor);
	cash_check_chargebacks(d, &refunds, spare_minor(d, refunds));
}

struct verdict cash_derive(struct cash_draft *d)
{
	struct arena *arena = effects_arena(d->f->out);
	struct parts payments, refunds;
	int64_t collected_minor = 0;
	uint32_t line_count = 0;

	d->cash.doubts = (struct order_doubt_list){ 0 };
	d->payments = (struct order_payment_list){ 0 };
	d->refunds = (struct order_refund_list){ 0 };
	payments = cash_reconcile(d, false);
	refunds = cash_reconcile(d, true);
	for (const struct cash_part *p = payments.first; p < payments.end; p++) {
		if (p->removal || !p->amount_minor)
			continue;
		LIST_APPEND(arena, d->payments,
		            (struct order_payment){ .payment_id = p->payment_id,
		                                    .amount_minor = p->amount_minor,
		                                    .time_ms = p->time_ms });
		collected_minor += p->amount_minor;
		if (p->level && !p->level->dated_ms)
			cash_add_doubt(d, DOUBT_UNDATED, p, p->amount_minor);
	}
	d->f->rules->find_cash_conflicts(d, &payments, false);
	d->f->rules->find_cash_conflicts(d, &refunds, true);
	assign_refunds(d, refunds);
	d->f->rules->settle_cash_conflicts(d, &payments);
	sort_stable(d->refunds.items, d->refunds.count, sizeof(*d->refunds.items), refund_cmp,
	            arena);

	for (uint32_t i = 0; i < d->cash.transfers.count; i++)
		line_count += d->cash.transfers.items[i].lines.count;
	if (d->payments.count > LIMIT_ORDER_EVENTS || d->refunds.count > LIMIT_ORDER_EVENTS ||
	    d->cash.paid.levels.count > LIMIT_ORDER_EVENTS ||
	    d->cash.refunded.levels.count > LIMIT_ORDER_EVENTS ||
	    d->cash.transfers.count > MAX_TRANSFERS || line_count > LIMIT_RETURNED_LINES ||
	    !order_can_convert(d->f->order, collected_minor))
		return REJECT(REASON_ORDER_LIMIT, "/data");
	return APPLY;
}
