/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/diff/orders/account.h"

#include "services/office/import/diff/orders/merge.h"
#include "services/office/import/model/revision.h"
#include "services/orders/cash/cash.h"

struct transfer *account_append(const struct account *a, struct transfer **list,
                                struct transfer item)
{
	while (*list)
		list = &(*list)->next;
	*list = ARENA_COPY(a->diff->context->batch, item);
	return *list;
}

/* Reported transfers are stored in arrival order, so they are sorted by time here. */
static struct transfer *add_stored(const struct account *a, struct transfer **list, struct str id,
                                   int64_t amount_minor, int64_t at_ms)
{
	struct transfer item = { .name = revision_base(id),
		                 .id = id,
		                 .stored_id = id,
		                 .amount_minor = amount_minor,
		                 .stored_minor = amount_minor,
		                 .at_ms = at_ms,
		                 .stored_ms = at_ms,
		                 .time_field = FLD_TIME,
		                 .is_merged = transfer_id_is_level(id) };

	while (*list && (!a->stored->internal.cash || (*list)->at_ms <= at_ms))
		list = &(*list)->next;
	item.next = *list;
	*list = ARENA_COPY(a->diff->context->batch, item);
	return *list;
}

/* A refund can name a payment that has not arrived, which is then listed with an amount of 0. */
static struct transfer *add_refund(struct account *a, const struct order_refund *r)
{
	struct transfer *refund =
		add_stored(a, &a->refunds, r->refund_id, r->amount_minor, r->time_ms);

	refund->stored_refund = r;
	refund->payment = a->payments;
	while (refund->payment && !str_eq(refund->payment->id, r->payment_id))
		refund->payment = refund->payment->next;
	if (!refund->payment)
		refund->payment = add_stored(a, &a->payments, r->payment_id, 0, r->time_ms);
	return refund;
}

static void copy_reported(struct account *a, const struct order_cash *cash, bool refunds)
{
	for (uint32_t i = 0; cash && i < cash->transfers.count; i++) {
		const struct order_transfer *t = &cash->transfers.items[i];
		struct order_refund r = { .payment_id = t->payment_id,
			                  .refund_id = t->refund_id,
			                  .amount_minor = t->amount_minor,
			                  .time_ms = t->time_ms,
			                  .lines = t->lines,
			                  .still_owed = t->still_owed };
		struct transfer *copy;

		if ((t->refund_id.ptr != NULL) != refunds || transfer_removal(cash, t) ||
		    !transfer_amount_minor(cash, t))
			continue;
		copy = refunds ? add_refund(a, ARENA_COPY(a->diff->context->batch, r))
		               : add_stored(a, &a->payments, t->payment_id, t->amount_minor,
		                            t->time_ms);
		copy->is_merged = !t->deducted;
	}
}

struct account account_open(struct diff *diff, const struct order *stored)
{
	const struct order_cash *cash = stored->internal.cash;
	struct account a = { .diff = diff, .stored = stored };

	copy_reported(&a, cash, false);
	FOR_EACH (const struct order_payment, p, stored->payments) {
		if (!cash || transfer_id_is_level(p->payment_id))
			add_stored(&a, &a.payments, p->payment_id, p->amount_minor, p->time_ms);
		for (unsigned k = 0; !cash && k < stored->refunds.count; k++)
			if (str_eq(stored->refunds.items[k].payment_id, p->payment_id))
				add_refund(&a, &stored->refunds.items[k]);
	}
	copy_reported(&a, cash, true);
	a.overlap_minor = transfers_sum(a.payments, NULL) - stored->collected_minor;
	return a;
}

int64_t transfers_sum(const struct transfer *list, const struct transfer *payment)
{
	int64_t total_minor = 0;

	for (; list; list = list->next)
		if (!payment || list->payment == payment)
			total_minor += list->amount_minor;
	return total_minor;
}

void account_add_held(struct account *a, bool refunds)
{
	const struct held_list *held = &a->stored->internal.held;

	for (unsigned i = 0; i < held->count; i++) {
		const struct held *h = &held->items[i], *first = held->items;
		bool is_known = transfers_sum_named(a->payments, h->payment_id) != 0;

		while (!str_eq(first->type, h->type) || !str_eq(first->payment_id, h->payment_id) ||
		       !str_eq(first->refund_id, h->refund_id))
			first++;
		if (first != h || !h->payment_id.ptr || !str_eq(h->currency, a->diff->currency))
			continue;
		if (refunds && h->refund_id.ptr &&
		    !transfers_sum_named(a->refund_rows, h->refund_id))
			add_stored(a, &a->held_refunds, h->refund_id, h->amount_minor, h->time_ms)
				->is_merged = a->stored->internal.cash || !is_known;
		else if (!h->refund_id.ptr && !is_known)
			add_stored(a, &a->payments, h->payment_id, h->amount_minor, h->time_ms)
				->is_merged = a->stored->internal.cash != NULL;
	}
}

int64_t account_paid_minor(const struct account *a)
{
	return transfers_sum(a->payments, NULL) - a->overlap_minor;
}

int64_t transfers_sum_named(const struct transfer *list, struct str name)
{
	int64_t total_minor = 0;

	for (; list; list = list->next)
		if (str_eq(list->name, name))
			total_minor += list->amount_minor;
	return total_minor;
}

void transfers_limit(struct transfer *list, struct str name, int64_t limit_minor)
{
	for (; list; list = list->next) {
		if (!str_eq(list->name, name))
			continue;
		if (list->amount_minor > limit_minor)
			list->amount_minor = MAX(limit_minor, 0);
		limit_minor -= list->amount_minor;
	}
}

/* An inferred refund includes the merged ones, so they take none of its room. */
static int64_t unrefunded_minor(const struct account *a, const struct transfer *payment,
                                struct str refund_name)
{
	int64_t left_minor = payment->amount_minor;

	for (const struct transfer *t = a->refunds; t; t = t->next)
		if (t->payment == payment &&
		    !(transfer_is_merged(a, t) && str_eq(refund_name, INFERRED_REFUND)))
			left_minor -= t->amount_minor;
	return left_minor;
}

int64_t account_spread_refund(struct account *a, struct transfer refund, struct str payment_name)
{
	for (struct transfer *payment = a->payments; payment; payment = payment->next) {
		int64_t left_minor = unrefunded_minor(a, payment, refund.name);
		struct transfer part = refund;

		if (left_minor <= 0 || !refund.amount_minor ||
		    (payment_name.ptr && !str_eq(payment_name, payment->name)))
			continue;
		part.next = NULL;
		part.payment = payment;
		part.amount_minor = MIN(left_minor, refund.amount_minor);
		part.at_ms = refund.at_ms ? refund.at_ms : payment->at_ms;
		refund.amount_minor -= part.amount_minor;
		account_append(a, &a->refunds, part);
	}
	return refund.amount_minor;
}

void account_rebalance(struct account *a)
{
	for (struct transfer *refund = a->refunds; refund; refund = refund->next) {
		struct transfer moved = { .name = refund->name,
			                  .amount_minor = refund->amount_minor,
			                  .at_ms = refund->at_ms,
			                  .stored_refund = refund->stored_refund,
			                  .row = refund->row,
			                  .time_field = refund->time_field };

		if (!refund->amount_minor || !transfer_is_changed(a, refund->payment) ||
		    transfers_sum(a->refunds, refund->payment) <= refund->payment->amount_minor)
			continue;
		refund->amount_minor = 0;
		if (account_spread_refund(a, moved, str_of(NULL, 0)))
			diff_error(a->diff, refund->payment->row, FLD_AMOUNT,
			           "the payment would be smaller than its refunds");
	}
}

/* ---- events ---- */

bool transfer_is_changed(const struct account *a, const struct transfer *t)
{
	return t->amount_minor != t->stored_minor ||
	       (t->amount_minor && !diff_same_day(a->diff, t->at_ms, t->stored_ms));
}

/* Voiding a payment also removes its refunds. */
static bool is_sent(const struct account *a, const struct transfer *t)
{
	return transfer_is_changed(a, t) ||
	       (t->payment && t->payment->stored_minor && transfer_is_changed(a, t->payment));
}

bool transfer_is_merged(const struct account *a, const struct transfer *t)
{
	return t->is_merged && !is_sent(a, t);
}

static bool is_id_taken(const struct account *a, const struct transfer *t, struct str id)
{
	const struct order_cash *cash = a->stored->internal.cash;
	const struct order_transfer *reported =
		cash ? cash_find(cash, t->payment ? t->payment->id : id,
	                         t->payment ? id : str_of(NULL, 0))
		     : NULL;

	if (reported && (reported->amount_minor || reported->deleted || reported->implied))
		return true;
	FOR_EACH (const struct order_voided_payment, voided, a->stored->voided)
		if (str_eq(t->payment ? voided->refund_id : voided->payment_id, id))
			return true;
	for (const struct transfer *other = t->payment ? a->refunds : a->payments; other;
	     other = other->next)
		if (other->payment == t->payment && (other != t || t->stored_minor) &&
		    (str_eq(other->id, id) || str_eq(other->stored_id, id)))
			return true;
	return false;
}

static void diff_removal(const struct account *a, const struct transfer *t)
{
	struct payment_voided voided = { .order_id = a->diff->record->id,
		                         .payment_id = (t->payment ? t->payment : t)->stored_id,
		                         .refund_id = t->payment ? t->stored_id : str_of(NULL, 0),
		                         .reason = STR("import") };

	if (!t->stored_minor || !transfer_is_changed(a, t) ||
	    (t->payment && t->payment->stored_minor && transfer_is_changed(a, t->payment)))
		return;
	diff_affects(a->diff, t->stored_ms);
	diff_add_event(a->diff, t->row, t->time_field, a->diff->context->now_ms,
	               &payment_voided_type, &voided);
}

static void diff_refund(const struct account *a, const struct transfer *t)
{
	struct payment_refunded refund = { .order_id = a->diff->record->id,
		                           .payment_id = t->payment->id,
		                           .refund_id = t->id,
		                           .amount_minor = t->amount_minor,
		                           .currency = a->diff->currency };
	const struct order_refund *stored = t->stored_refund;

	refund.has_still_owed = refund.still_owed = stored && stored->still_owed;
	if (stored)
		FOR_EACH (const struct order_returned, line, stored->lines)
			LIST_APPEND(a->diff->context->batch, refund.lines,
			            (struct payment_refunded_line){ line->product_id,
			                                            line->quantity_milli });
	diff_add_event(a->diff, t->row ? t->row : t->payment->row, t->time_field, t->at_ms,
	               &payment_refunded_type, &refund);
}

static void diff_transfer(const struct account *a, struct transfer *t)
{
	enum import_total total = t->payment ? TOTAL_REFUNDED : TOTAL_COLLECTED;
	struct diff *diff = a->diff;
	struct str id = t->name;

	if (t->row && t->amount_minor)
		diff_add_file_amount(diff, total, t->at_ms, t->amount_minor);
	if (t->stored_minor && (t->row || (diff->past->moved_away && !t->amount_minor)))
		diff_add_stored_amount(diff, total, t->stored_ms, t->stored_minor);
	if (diff->exists && transfer_is_changed(a, t))
		diff_add_change(
			diff,
			transfer_change(diff, t->payment ? TRANSFER_REFUND : TRANSFER_PAYMENT,
		                        t->name,
		                        (struct dated_amount){ t->stored_minor, t->stored_ms },
		                        (struct dated_amount){ t->amount_minor, t->at_ms }));
	if (!t->amount_minor || !is_sent(a, t))
		return;
	for (unsigned revision = 2; is_id_taken(a, t, id); revision++)
		id = revision_id(t->name, revision, diff->context->batch);
	t->id = id;
	if (t->payment)
		diff_refund(a, t);
	else
		diff_add_event(diff, t->row, t->time_field, t->at_ms, &payment_collected_type,
		               &(struct payment_collected){ .order_id = diff->record->id,
		                                            .payment_id = id,
		                                            .amount_minor = t->amount_minor,
		                                            .currency = diff->currency });
}

void account_diff(struct account *a)
{
	for (struct transfer *payment = a->payments; payment; payment = payment->next) {
		diff_removal(a, payment);
		diff_transfer(a, payment);
	}
	for (const struct transfer *refund = a->refunds; refund; refund = refund->next)
		diff_removal(a, refund);
	for (struct transfer *refund = a->refunds; refund; refund = refund->next)
		diff_transfer(a, refund);
}
