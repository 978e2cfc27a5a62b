/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/cash/cash.h"

#include "common/base/compare.h"
#include "common/domain/money.h"
#include "services/orders/outputs/balances.h"
#include "services/orders/outputs/progress.h"
#include "services/shared/fold.h"

struct order_transfer *cash_find(const struct order_cash *cash, struct str payment_id,
                                 struct str refund_id)
{
	FOR_EACH (struct order_transfer, t, cash->transfers)
		if (str_eq(t->payment_id, payment_id) && str_eq(t->refund_id, refund_id))
			return t;
	return NULL;
}

struct order_transfer *cash_find_revision(const struct order_cash *cash, struct str payment_id,
                                          struct str refund_id)
{
	for (uint32_t i = cash->transfers.count; i-- > 0;) {
		struct order_transfer *t = &cash->transfers.items[i];

		if (!t->removal && !t->implied &&
		    str_eq(revision_base(t->payment_id), payment_id) &&
		    str_eq(revision_base(t->refund_id), refund_id))
			return t;
	}
	return NULL;
}

static const struct order_transfer *payment_of(const struct order_cash *cash,
                                               const struct order_transfer *t)
{
	return t->refund_id.ptr ? cash_find(cash, t->payment_id, str_of(NULL, 0)) : NULL;
}

const struct order_removal *transfer_removal(const struct order_cash *cash,
                                             const struct order_transfer *t)
{
	const struct order_transfer *payment = payment_of(cash, t);

	return payment && !t->removal ? payment->removal : t->removal;
}

/* An imported total belongs to the order, whichever payment it names. */
int64_t transfer_amount_minor(const struct order_cash *cash, const struct order_transfer *t)
{
	const struct order_transfer *payment = payment_of(cash, t);

	return payment && payment->deleted && !t->implied ? 0 : t->amount_minor;
}

const struct order_transfer *transfer_lost_payment(const struct order_cash *cash,
                                                   const struct order_transfer *refund)
{
	const struct order_transfer *payment = payment_of(cash, refund);

	if (!payment || !refund->amount_minor || refund->removal || refund->implied ||
	    payment->implied)
		return NULL;
	if (payment->removal)
		return payment->removal->source != SOURCE_IMPORT || transfer_is_live(refund)
		               ? payment
		               : NULL;
	return payment->deleted ? payment : NULL;
}

bool cash_has_orphaned_refund(const struct order_cash *cash)
{
	FOR_EACH (const struct order_transfer, t, cash->transfers)
		if (t->refund_id.ptr && transfer_lost_payment(cash, t))
			return true;
	return false;
}

/* ---- drafts ------------------------------------------------------------------ */

static void *copy_items(const void *items, size_t count, size_t spare, size_t size,
                        struct arena *arena)
{
	void *copy = arena_alloc(arena, (count + spare) * size);

	return count ? memcpy(copy, items, count * size) : copy;
}

#define COPY_LIST(list, spare, arena) \
	((list).items =               \
	         copy_items((list).items, (list).count, (spare), sizeof(*(list).items), (arena)))

/* A void from before logic version 8 has no source, so an import is recognized by its IDs. */
static bool was_voided_by_import(const struct order *order, const struct order_voided_payment *v)
{
	struct str name = revision_base(transfer_own_id(v->payment_id, v->refund_id));
	bool found = transfer_id_is_inferred(v->payment_id, v->refund_id);

	for (uint32_t i = 0; !v->refund_id.ptr && i < order->payments.count; i++)
		found |= str_eq(revision_base(order->payments.items[i].payment_id), name);
	for (uint32_t i = 0; v->refund_id.ptr && i < order->refunds.count; i++)
		found |= str_eq(revision_base(order->refunds.items[i].refund_id), name);
	return found;
}

static void adopt_voided(struct order_transfer_list *to, const struct order *order,
                         struct arena *arena)
{
	uint32_t old_count = order->voided.count - order->internal.removals.count;

	for (uint32_t i = 0; i < order->voided.count; i++) {
		const struct order_voided_payment *voided = &order->voided.items[i];
		struct order_removal *removal = arena_zalloc(arena, sizeof(*removal));

		if (i >= old_count)
			*removal = order->internal.removals.items[i - old_count];
		else if (was_voided_by_import(order, voided))
			removal->source = SOURCE_IMPORT;
		to->items[to->count++] =
			(struct order_transfer){ .payment_id = voided->payment_id,
			                         .refund_id = voided->refund_id,
			                         .amount_minor = voided->amount_minor,
			                         .time_ms = order->created_ms,
			                         .deducted = true,
			                         .removal = removal };
	}
}

static void adopt(struct order_transfer_list *to, struct order_transfer t)
{
	t.implied = transfer_id_is_inferred(t.payment_id, t.refund_id);
	t.deducted = true;
	to->items[to->count++] = t;
}

/* The sources of existing transfers are unknown, so none of them replaces another. */
static void adopt_transfers(struct order_transfer_list *to, const struct order *order,
                            struct arena *arena)
{
	COPY_LIST(*to, order->voided.count + order->payments.count + order->refunds.count + 1,
	          arena);
	adopt_voided(to, order, arena);
	FOR_EACH (const struct order_payment, p, order->payments)
		adopt(to, (struct order_transfer){ .payment_id = p->payment_id,
		                                   .amount_minor = p->amount_minor,
		                                   .time_ms = p->time_ms });
	FOR_EACH (const struct order_refund, r, order->refunds)
		adopt(to, (struct order_transfer){ .payment_id = r->payment_id,
		                                   .refund_id = r->refund_id,
		                                   .amount_minor = r->amount_minor,
		                                   .time_ms = r->time_ms,
		                                   .lines = r->lines,
		                                   .still_owed = r->still_owed });
}

struct cash_draft cash_open(const struct folding *f)
{
	struct arena *arena = effects_arena(f->out);
	struct cash_draft d = { .f = f,
		                .payments = f->order->payments,
		                .refunds = f->order->refunds };

	if (f->order->internal.cash) {
		d.cash = *f->order->internal.cash;
		COPY_LIST(d.cash.transfers, 1, arena);
	} else {
		adopt_transfers(&d.cash.transfers, f->order, arena);
	}
	COPY_LIST(d.cash.paid.levels, 1, arena);
	COPY_LIST(d.cash.refunded.levels, 1, arena);
	return d;
}

/* ---- running totals ---------------------------------------------------------- */

/* Returns false if the level was already known by that time, with a date that takes precedence. */
static bool merge_level(struct order_level *known, struct order_level level)
{
	bool is_earlier = level.as_of_ms < known->as_of_ms;
	bool sets_date = level.dated_ms ? level.dated_ms >= known->dated_ms
	                                : !known->dated_ms && level.time_ms < known->time_ms;
	bool changes = is_earlier || (sets_date && level.dated_ms != known->dated_ms);

	if (is_earlier)
		known->as_of_ms = level.as_of_ms;
	if (sets_date) {
		known->time_ms = level.time_ms;
		known->dated_ms = level.dated_ms;
	}
	return changes;
}

/* Returns the index of the first level that reaches the amount, or the number of levels. */
static uint32_t find_level(const struct order_level_list *levels, int64_t total_minor)
{
	uint32_t at = 0;

	while (at < levels->count && levels->items[at].total_minor < total_minor)
		at++;
	return at;
}

static void report_latest(struct order_running_total *total, struct order_level level)
{
	struct order_level_list *levels = &total->levels;
	uint32_t at = find_level(levels, level.total_minor);

	total->as_of_ms = level.as_of_ms;
	if (at == levels->count)
		levels->items[at] = level;
	else if (levels->items[levels->count - 1].total_minor > level.total_minor)
		total->fell_ms = level.as_of_ms;
	levels->items[at].total_minor = level.total_minor;
	merge_level(&levels->items[at], level);
	levels->count = level.total_minor ? at + 1 : 0;
}

/* An older version can only date the money that it reports. */
static bool report_older(struct order_running_total *total, struct order_level level)
{
	struct order_level_list *levels = &total->levels;
	uint32_t at = find_level(levels, level.total_minor);
	struct order_level *known = &levels->items[at];

	if (!level.total_minor || at == levels->count || level.as_of_ms <= total->fell_ms ||
	    level.as_of_ms == total->as_of_ms || level.as_of_ms == known->dated_ms)
		return false;
	if (known->total_minor == level.total_minor)
		return merge_level(known, level);
	if (known->as_of_ms <= level.as_of_ms)
		return false;
	memmove(known + 1, known, (levels->count++ - at) * sizeof(*known));
	*known = level;
	return true;
}

/* Voided money stays out of the total until the source has removed it too. */
static void settle_removals(struct cash_draft *d, bool refunds, int64_t total_minor,
                            const struct held *version)
{
	const struct order *order = d->f->order;
	bool agrees = total_minor <= (refunds ? order->refunded_minor : order->collected_minor);

	for (uint32_t i = d->cash.transfers.count; i-- > 0;) {
		struct order_transfer *t = &d->cash.transfers.items[i];
		const struct order_removal *removal = t->removal;

		if (!removal || (t->refund_id.ptr != NULL) != refunds ||
		    version->as_of_ms <= removal->time_ms ||
		    (!agrees && correction_wins(removal->source, removal->time_ms, version)))
			continue;
		t->removal = copy_items(removal, 1, 0, sizeof(*removal), effects_arena(d->f->out));
		t->removal->settled = true;
		if (transfer_id_is_level(transfer_own_id(t->payment_id, t->refund_id)))
			LIST_REMOVE(&d->cash.transfers, i);
	}
}

/* Imported money that a later total lacks does not return, so an increase gets its own date. */
static bool limit_imported(struct cash_draft *d, bool refunds, struct order_level level)
{
	bool changed = false;

	FOR_EACH (struct order_transfer, t, d->cash.transfers) {
		if (!t->implied || (t->refund_id.ptr != NULL) != refunds ||
		    (t->has_ceiling_minor && t->ceiling_minor <= level.total_minor) ||
		    business_day(d->f->ref, t->time_ms) >= business_day(d->f->ref, level.as_of_ms))
			continue;
		t->has_ceiling_minor = changed = true;
		t->ceiling_minor = level.total_minor;
	}
	return changed;
}

/* Returns a positive number if the version is newer than the one that last stated the total. */
static int compare_with_total(const struct held *version, const struct order_running_total *total)
{
	ORDER_ASCENDING(version->as_of_ms, total->as_of_ms);
	return version->has_as_of_us && total->has_as_of_us
	               ? COMPARE_NUMBERS(version->as_of_us, total->as_of_us)
	               : 0;
}

/* The later arrival wins among versions with equal as_of, but a total that falls has probably
 * arrived out of order. Call this before the total changes. */
static void note_tie(struct order_running_total *total, int64_t total_minor,
                     const struct held *version)
{
	bool is_tie = compare_with_total(version, total) == 0;
	int64_t highest_minor = money_max(total->tied_minor, running_total_minor(total));

	total->has_tied_minor = is_tie && version->has_as_of_us && highest_minor > total_minor;
	total->tied_minor = total->has_tied_minor ? highest_minor : 0;
	if (is_tie)
		return;
	total->has_as_of_us = version->has_as_of_us;
	total->as_of_us = version->as_of_us;
}

static bool report_total(struct cash_draft *d, struct order_running_total *total,
                         int64_t total_minor, int64_t at_ms, const struct held *version,
                         bool is_latest)
{
	struct order_level level = { .total_minor = total_minor,
		                     .time_ms = at_ms ? at_ms : version->as_of_ms,
		                     .as_of_ms = version->as_of_ms,
		                     .dated_ms = at_ms ? version->as_of_ms : 0 };
	bool limits = limit_imported(d, total == &d->cash.refunded, level);

	if (!is_latest && compare_with_total(version, total) <= 0)
		return report_older(total, level) || limits;
	note_tie(total, total_minor, version);
	report_latest(total, level);
	total->source = source_digest(version->source);
	settle_removals(d, total == &d->cash.refunded, total_minor, version);
	return true;
}

bool cash_report_totals(struct cash_draft *d, const struct order_created *sent,
                        const struct held *version, bool is_latest)
{
	bool changed = false;

	if (sent->has_paid_minor)
		changed |= report_total(d, &d->cash.paid, sent->paid_minor, sent->paid_at_ms,
		                        version, is_latest);
	if (sent->has_refunded_minor)
		changed |= report_total(d, &d->cash.refunded, sent->refunded_minor,
		                        sent->refunded_at_ms, version, is_latest);
	return changed;
}

/* ---- storage ----------------------------------------------------------------- */

/* An entity's memory is freed only as a whole, so unchanged items are not copied again. */
static void store_list(const struct folding *f, const struct record_type *type, struct list *to,
                       const void *items, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		const void *item = (const char *)items + i * type->size;
		bool is_new = i == to->count;
		void *stored = is_new ? view_push(f->view, 0, to, type->size)
		                      : (char *)to->items + i * type->size;

		if (is_new || record_digest(type, item, 0) != record_digest(type, stored, 0))
			record_copy(type, item, stored, view_arena(f->view, 0));
	}
	to->count = count;
	if (count == 0)
		*to = (struct list){ 0 };
}

#define STORE_LIST(f, type, to, from) \
	store_list((f), &(type), (struct list *)(void *)&(to), (from).items, (from).count)

static void store_total(const struct folding *f, struct order_running_total *to,
                        struct order_running_total total)
{
	STORE_LIST(f, order_level_type, to->levels, total.levels);
	total.levels = to->levels;
	*to = total;
}

static void store_reports(const struct folding *f, const struct order_cash *cash)
{
	struct order *order = f->order;
	struct order_cash *stored = order->internal.cash;

	if (!stored)
		stored = order->internal.cash =
			arena_zalloc(view_arena(f->view, 0), sizeof(*stored));
	STORE_LIST(f, order_transfer_type, stored->transfers, cash->transfers);
	STORE_LIST(f, order_doubt_type, stored->doubts, cash->doubts);
	store_total(f, &stored->paid, cash->paid);
	store_total(f, &stored->refunded, cash->refunded);
	order->internal.removals = (struct order_removal_list){ 0 };
	order->voided.count = 0;
	FOR_EACH (const struct order_transfer, t, stored->transfers)
		if (t->removal && t->amount_minor)
			*VIEW_PUSH(f->view, 0, &order->voided) =
				(struct order_voided_payment){ t->payment_id, t->refund_id,
				                               t->amount_minor };
	if (order->voided.count == 0)
		order->voided = (struct order_voided_payment_list){ 0 };
}

void cash_store(const struct cash_draft *d, const struct held *cause)
{
	struct order *order = d->f->order;

	if (cause->has_as_of_ms)
		balances_date_payments(d->f, &d->payments, cause);
	if (d->payments.count)
		progress_report_payment(d->f, cause, d->payments.items[0].time_ms);
	store_reports(d->f, &d->cash);
	STORE_LIST(d->f, order_payment_type, order->payments, d->payments);
	STORE_LIST(d->f, order_refund_type, order->refunds, d->refunds);
	order->collected_minor = order->refunded_minor = order->still_owed_minor = 0;
	for (uint32_t i = 0; i < order->payments.count; i++) {
		order->collected_minor += order->payments.items[i].amount_minor;
		order->refunded_minor += order->payments.items[i].refunded_minor;
	}
	for (uint32_t i = 0; i < order->refunds.count; i++)
		if (order->refunds.items[i].still_owed)
			order->still_owed_minor += order->refunds.items[i].amount_minor;
	order->has_still_owed_minor = order->still_owed_minor != 0;
}
