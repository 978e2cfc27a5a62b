/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/cash/cash_conflicts.h"

#include "common/base/timestamp.h"
#include "services/orders/cash/transfer_source.h"
#include "services/orders/events/payment.h"
#include "services/orders/model/rules.h"
#include "services/shared/fold.h"

/* A sender may retry under a new ID. */
#define RETRY_WINDOW_MS MS_PER_MINUTE /* [logic] */
/* Two systems that report the same payment or refund use their own IDs and dates. */
#define COPY_WINDOW_MS (7 * MS_PER_DAY) /* [logic] */

/* ---- copies ---- */

static int64_t distance_ms(const struct cash_part *a, const struct cash_part *b)
{
	return MAX(a->time_ms, b->time_ms) - MIN(a->time_ms, b->time_ms);
}

static bool may_be_copy(const struct folding *f, const struct cash_part *a,
                        const struct cash_part *b)
{
	return a->amount_minor == b->amount_minor && distance_ms(a, b) <= COPY_WINDOW_MS &&
	       !str_eq(transfer_own_id(a->payment_id, a->refund_id),
	               transfer_own_id(b->payment_id, b->refund_id)) &&
	       f->rules->sources_differ(f->order, a, b);
}

/* A version describes a row of its source, whereas an ordinary event can be a retry. */
bool cash_trusts_ids(const struct order_transfer *a, const struct order_transfer *b)
{
	return a->version && b->version;
}

static bool has_trusted_ids(const struct folding *f, const struct order_transfer *a,
                            const struct order_transfer *b)
{
	return a && a->source == b->source && f->rules->trusts_ids(a, b);
}

/* The first part has no transfer unless the cash is derived. */
static bool may_be_retry(const struct folding *f, const struct cash_part *a,
                         const struct cash_part *b)
{
	int64_t apart_ms = distance_ms(a, b);
	bool is_refund = a->refund_id.ptr != NULL, same_payment;

	if (a->amount_minor != b->amount_minor || apart_ms > RETRY_WINDOW_MS)
		return false;
	same_payment = str_eq(a->payment_id, b->payment_id);
	if (is_refund && str_eq(a->refund_id, b->refund_id))
		return !same_payment && apart_ms == 0;
	if (has_trusted_ids(f, a->transfer, b->transfer))
		return false;
	return (is_refund ? same_payment : !same_payment) && f->rules->compares_sources(f->ref);
}

static struct cash_part part_of(struct str payment_id, struct str refund_id, int64_t amount_minor,
                                int64_t time_ms)
{
	return (struct cash_part){ .payment_id = payment_id,
		                   .refund_id = refund_id,
		                   .amount_minor = amount_minor,
		                   .time_ms = time_ms };
}

/* An import compares its own rows, and the transfers that it implies are not explicit. */
static bool repeats_known(const struct folding *f, struct cash_part known, const struct held *fact)
{
	struct order_transfer reported;
	struct cash_part added;

	if (known.amount_minor != fact->amount_minor)
		return false;
	reported = (struct order_transfer){ .source = source_digest(fact->source) };
	added = part_of(fact->payment_id, fact->refund_id, fact->amount_minor, fact->time_ms);
	added.transfer = &reported;
	if (transfer_is_live(&reported) && may_be_retry(f, &known, &added))
		return true;
	return !transfer_id_is_inferred(fact->payment_id, fact->refund_id) &&
	       may_be_copy(f, &known, &added);
}

bool transfer_repeats_another(const struct folding *f, const struct held *fact)
{
	for (uint32_t i = 0; fact->refund_id.ptr && i < f->order->refunds.count; i++) {
		const struct order_refund *r = &f->order->refunds.items[i];

		if (repeats_known(f,
		                  part_of(r->payment_id, r->refund_id, r->amount_minor, r->time_ms),
		                  fact))
			return true;
	}
	for (uint32_t i = 0; !fact->refund_id.ptr && i < f->order->payments.count; i++) {
		const struct order_payment *p = &f->order->payments.items[i];

		if (repeats_known(
			    f, part_of(p->payment_id, str_of(NULL, 0), p->amount_minor, p->time_ms),
			    fact))
			return true;
	}
	return false;
}

static bool is_refunded_in_full(const struct cash_draft *d, const struct cash_part *part)
{
	const struct order_payment *payment = FIND_BY(d->payments, payment_id, part->payment_id);

	return payment && payment->refunded_minor == payment->amount_minor;
}

/* One system's refund does not show whether the record of another system is a copy. */
static bool is_settled_pair(const struct cash_draft *d, const struct cash_part *a,
                            const struct cash_part *b)
{
	int refunded = is_refunded_in_full(d, a) + is_refunded_in_full(d, b);

	return refunded == 2 || (refunded == 1 && !d->f->rules->sources_differ(d->f->order, a, b));
}

/* An import spreads one refund over several payments on purpose, so at least one of the two parts
 * must come from a live source. */
static bool repeats_earlier_part(const struct cash_draft *d, const struct parts *parts,
                                 const struct cash_part *part)
{
	const struct folding *f = d->f;

	for (const struct cash_part *other = part; other > parts->first;) {
		other--;
		if (part->time_ms - other->time_ms > COPY_WINDOW_MS)
			return false;
		if (!cash_part_is_explicit(other))
			continue;
		if (((transfer_is_live(other->transfer) || transfer_is_live(part->transfer)) &&
		     may_be_retry(f, other, part)) ||
		    may_be_copy(f, other, part)) {
			if (!is_settled_pair(d, other, part))
				return true;
		}
	}
	return false;
}

void cash_settle_conflicts(struct cash_draft *d, const struct parts *payments)
{
	for (uint32_t i = d->cash.doubts.count; i-- > 0;) {
		const struct order_doubt *doubt = &d->cash.doubts.items[i];
		const struct cash_part *part = payments->first;

		if (!str_eq(doubt->kind, DOUBT_DUPLICATED))
			continue;
		while (!str_eq(part->payment_id, doubt->payment_id))
			part++;
		if (!repeats_earlier_part(d, payments, part))
			LIST_REMOVE(&d->cash.doubts, i);
	}
}

/* ---- refunds after a chargeback ---- */

static void check_later_refunds(struct cash_draft *d, const struct cash_part *chargeback,
                                int64_t spare_minor)
{
	const struct order_refund *counted =
		refund_find(&d->refunds, chargeback->payment_id, chargeback->refund_id);
	int64_t lost_minor = MIN(spare_minor, chargeback->transfer->amount_minor -
	                                              (counted ? counted->amount_minor : 0));
	struct cash_part later = { 0 };

	FOR_EACH (const struct order_refund, r, d->refunds)
		if (r->time_ms > chargeback->time_ms &&
		    str_eq(r->payment_id, chargeback->payment_id))
			later = part_of(r->payment_id, r->refund_id,
			                later.amount_minor + r->amount_minor, r->time_ms);
	cash_add_doubt(d, DOUBT_CHARGEBACK, &later, MIN(lost_minor, later.amount_minor));
}

void cash_check_chargebacks(struct cash_draft *d, const struct parts *refunds, int64_t spare_minor)
{
	for (const struct cash_part *p = refunds->first; p < refunds->end; p++)
		if (cash_part_is_explicit(p) && p->transfer->capped &&
		    d->f->rules->compares_sources(d->f->ref))
			check_later_refunds(d, p, spare_minor);
}

/* ---- totals ---- */

static void check_tied_total(struct cash_draft *d, bool refunds)
{
	const struct order_running_total *total = refunds ? &d->cash.refunded : &d->cash.paid;
	struct cash_part lost = { .time_ms = total->as_of_ms };

	if (!total->has_tied_minor)
		return;
	lost.payment_id =
		transfer_id_of_level(refunds, total->tied_minor, effects_arena(d->f->out));
	if (refunds)
		lost.refund_id = lost.payment_id;
	cash_add_doubt(d, DOUBT_TIED, &lost, total->tied_minor - running_total_minor(total));
}

void cash_find_conflicts(struct cash_draft *d, const struct parts *parts, bool refunds)
{
	check_tied_total(d, refunds);
	for (const struct cash_part *p = parts->first; p < parts->end; p++) {
		cash_add_doubt(d, DOUBT_OVERRIDDEN, p, p->overriding_minor);
		if (cash_part_is_explicit(p) && repeats_earlier_part(d, parts, p))
			cash_add_doubt(d, refunds ? DOUBT_REPEATED : DOUBT_DUPLICATED, p,
			               p->amount_minor);
	}
}
