/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/events/credit_note.h"

#include <inttypes.h>

#include "common/base/sort.h"
#include "common/domain/line_tax.h"
#include "common/domain/money.h"
#include "services/orders/model/lines.h"
#include "services/orders/model/rules.h"
#include "services/orders/model/ties.h"
#include "services/orders/model/timeline.h"
#include "services/orders/outputs/debt.h"
#include "services/shared/fold.h"
#include "services/shared/verdict.h"

const struct refund_rules current_refund_rules = {
	.needs_timeline = order_has_deductions,
	.apply_deductions = timeline_apply,
	.share_payments = side_share_payments,
	.settled_minor = debt_settled_minor,
	.line_tax_mode = order_line_tax_mode,
};

/* ---- validation -------------------------------------------------------------- */

bool is_write_off(const struct order_credited *credited)
{
	return str_eq(credited->kind, STR("write_off"));
}

struct verdict check_credited_alone(const struct order_credited *credited)
{
	struct line_taxes sums = { 0 };
	int64_t items = 0;

	if (REVENUE_OF(credited) < 0)
		return REJECT(REASON_BAD_MONEY, credited->tax_amount_minor
		                                        ? "/data/tax_amount"
		                                        : "/data/shipping_amount");
	FOR_EACH (const struct order_credited_line, line, credited->lines) {
		if (line->line_amount_minor < 0 && line->returned_quantity_milli)
			return REJECT(REASON_BAD_MONEY, "/data/lines");
		if (line->returned_quantity_milli && is_write_off(credited))
			return REJECT(REASON_BAD_FIELD, "/data/lines");
		line_taxes_add(&sums, line->line_amount_minor, line->has_line_tax_amount_minor,
		               line->line_tax_amount_minor);
		items += money_max(1, (line->returned_quantity_milli + MILLI - 1) / MILLI);
	}
	if (items && imaxabs(lines_shortfall(&sums, REVENUE_OF(credited),
	                                     credited->tax_amount_minor)) >= items)
		return REJECT(REASON_LINES_DO_NOT_SUM, "/data/lines");
	return APPLY;
}

/* The date is the last one that was stated, or else the time of the earliest version. */
static bool sets_date(const struct order_credit *known, const struct order_credited *credited,
                      const struct held *fact)
{
	if (credited->has_issued_at_ms)
		return !known->has_dated_ms ||
		       record_event_is_later(fact, known->dated_ms, known->dated_event_id);
	return !known->has_dated_ms && fact->time_ms < known->issued_at_ms;
}

static struct order_credit_line stored_line(const struct order_credited_line *line)
{
	return (struct order_credit_line){ .product_id = line->product_id,
		                           .amount_minor = line->line_amount_minor,
		                           .has_tax_amount_minor = line->has_line_tax_amount_minor,
		                           .tax_amount_minor = line->line_tax_amount_minor,
		                           .returned_milli = line->returned_quantity_milli };
}

/* Existing readers of the order know only two kinds. */
static struct str stored_kind(const struct order_credited *credited)
{
	return is_write_off(credited) ? STR("reduction") : credited->kind;
}

static bool has_amounts(const struct order_credit *known, const struct order_credited *credited)
{
	uint64_t difference = 0; /* The sequence of the lines does not matter. */

	FOR_EACH (const struct order_credit_line, line, known->lines)
		difference += record_digest(&order_credit_line_type, line, 0);
	FOR_EACH (const struct order_credited_line, sent, credited->lines) {
		struct order_credit_line line = stored_line(sent);

		difference -= record_digest(&order_credit_line_type, &line, 0);
	}
	return !difference && known->amount_minor == credited->amount_minor &&
	       known->write_off == is_write_off(credited) &&
	       str_eq(known->kind, stored_kind(credited)) &&
	       known->has_tax_amount_minor == credited->has_tax_amount_minor &&
	       known->tax_amount_minor == credited->tax_amount_minor &&
	       known->has_shipping_amount_minor == credited->has_shipping_amount_minor &&
	       known->shipping_amount_minor == credited->shipping_amount_minor;
}

static bool amounts_are_tied(const struct folding *f, const struct order_credit *known,
                             const struct order_credited *credited, const struct held *fact)
{
	return f->rules->times_tie(known->time_ms, fact->time_ms) && !has_amounts(known, credited);
}

static bool dates_are_tied(const struct folding *f, const struct order_credit *known,
                           const struct order_credited *credited, const struct held *fact)
{
	return credited->has_issued_at_ms && known->has_dated_ms &&
	       f->rules->times_tie(known->dated_ms, fact->time_ms) &&
	       known->issued_at_ms != credited->issued_at_ms;
}

/* A version that does not supply the amounts can still set the date or cause a tie. */
static struct verdict check_superseded(const struct folding *f, const struct order_credit *known,
                                       const struct order_credited *credited,
                                       const struct held *fact)
{
	if (sets_date(known, credited, fact) || amounts_are_tied(f, known, credited, fact) ||
	    dates_are_tied(f, known, credited, fact))
		return APPLY;
	return SKIP(known->time_ms == fact->time_ms
	                    ? "a version of this credit with the same time applies"
	                    : "a later version of this credit applies");
}

struct verdict check_credited(const struct folding *f, const struct held *fact)
{
	const struct order_credited *credited = record_event_data(f, fact, &order_credited_type);
	const struct order_credit_list *credits = &f->order->credits;
	const struct order_credit *known = record_credit(f->order, fact->credit_id);
	uint32_t line_count = credited->lines.count;

	if (!str_eq(f->order->currency, credited->currency))
		return REJECT(REASON_CURRENCY_MISMATCH, "/data/currency");
	TRY_VERDICT(check_credited_alone(credited));
	if (known && !record_event_is_later(fact, known->time_ms, known->event_id))
		return check_superseded(f, known, credited, fact);
	if (!known && credits->count == LIMIT_ORDER_CREDITS)
		return REJECT(REASON_ORDER_LIMIT, "/data/credit_id");
	for (uint32_t i = 0; i < credits->count; i++)
		if (&credits->items[i] != known)
			line_count += credits->items[i].lines.count;
	return line_count > LIMIT_RETURNED_LINES ? REJECT(REASON_ORDER_LIMIT, "/data/lines")
	                                         : APPLY;
}

/* ---- storage ----------------------------------------------------------------- */

/* Lines are sorted, so that rounding does not depend on their sequence. */
static int compare_lines(const void *left, const void *right)
{
	const struct order_credit_line *a = left, *b = right;

	return str_cmp(a->product_id, b->product_id);
}

static void store_amounts(const struct folding *f, struct order_credit *credit,
                          const struct order_credited *credited)
{
	struct order_credit_line_list *lines = &credit->lines;

	credit->has_write_off = credit->write_off = is_write_off(credited);
	credit->kind = view_keep(f->view, 0, stored_kind(credited));
	credit->amount_minor = credited->amount_minor;
	credit->has_tax_amount_minor = credited->has_tax_amount_minor;
	credit->tax_amount_minor = credited->tax_amount_minor;
	credit->has_shipping_amount_minor = credited->has_shipping_amount_minor;
	credit->shipping_amount_minor = credited->shipping_amount_minor;
	*lines = (struct order_credit_line_list){ 0 };
	FOR_EACH (const struct order_credited_line, sent, credited->lines) {
		struct order_credit_line line = stored_line(sent);

		line.product_id = view_keep(f->view, 0, line.product_id);
		*VIEW_PUSH(f->view, 0, lines) = line;
	}
	sort_stable(lines->items, lines->count, sizeof(*lines->items), compare_lines,
	            effects_arena(f->out));
}

static int compare_credits(const void *left, const void *right)
{
	const struct order_credit *a = left, *b = right;

	ORDER_ASCENDING(a->issued_at_ms, b->issued_at_ms);
	return str_cmp(a->credit_id, b->credit_id);
}

void apply_credited(const struct folding *f, const struct held *fact)
{
	const struct order_credited *credited = record_event_data(f, fact, &order_credited_type);
	struct order_credit_list *credits = &f->order->credits;
	struct order_credit *credit = record_credit(f->order, fact->credit_id);
	struct str id = view_keep(f->view, 0, fact->id);

	f->rules->adopt_credit_rules(f);
	if (credit && amounts_are_tied(f, credit, credited, fact))
		tie_add(f, TIED_CREDIT, fact->credit_id, fact->time_ms);
	if (credit && dates_are_tied(f, credit, credited, fact))
		tie_add(f, TIED_CREDIT_DATE, fact->credit_id, fact->time_ms);
	if (!credit) {
		credit = VIEW_PUSH(f->view, 0, credits);
		*credit =
			(struct order_credit){ .credit_id = view_keep(f->view, 0, fact->credit_id),
			                       .issued_at_ms = fact->time_ms };
	}
	if (record_event_is_later(fact, credit->time_ms, credit->event_id)) {
		store_amounts(f, credit, credited);
		credit->time_ms = fact->time_ms;
		credit->event_id = id;
	}
	if (sets_date(credit, credited, fact)) {
		credit->issued_at_ms = fact->time_ms;
		if (credited->has_issued_at_ms) {
			credit->issued_at_ms = credited->issued_at_ms;
			credit->has_dated_ms = true;
			credit->dated_ms = fact->time_ms;
			credit->dated_event_id = id;
		}
	}
	sort_stable(credits->items, credits->count, sizeof(*credits->items), compare_credits,
	            effects_arena(f->out));
}

/* ---- the order's totals ------------------------------------------------------ */

/* An order from before logic version 5 also gets its revenue, categories and costs. */
void credit_rules_adopt(const struct folding *f)
{
	struct order draft;

	if (f->order->credit_note)
		return;
	f->order->internal.has_credit_rules = f->order->internal.credit_rules = true;
	if (f->order->has_revenue_minor)
		return;
	draft = *f->order;
	f->rules->refresh(f, &draft);
	if (draft_check(&draft).kind == VERDICT_APPLY)
		draft_store(f, &draft);
}

void credits_settle(const struct folding *f)
{
	struct order *order = f->order;
	struct entries entries = { 0 };

	if (refund_rules_of(order)->needs_timeline(order))
		entries = order_entries(order, effects_arena(f->out));
	order->credited_minor = entries.credited_minor;
	order->has_credited_minor = entries.credited_minor != 0;
	order->has_fully_returned = order->fully_returned =
		entries.remaining && entries.remaining->fully_returned;
}
