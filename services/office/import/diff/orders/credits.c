/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares the credits of an order, from [credits] and from rows that have a credited_order_id.
 */
#include <stdlib.h>

#include "common/base/limits.h"
#include "common/domain/goods.h"
#include "common/domain/money.h"
#include "services/office/import/diff/orders/merge.h"
#include "services/office/import/diff/orders/steps.h"
#include "services/office/import/history/duplicates.h"
#include "services/office/import/read/value.h"
#include "services/office/import/vocabulary/number_series.h"

struct credit_rows {
	struct str id;
	struct row *first, *last;
};

static struct str stored_kind(const struct order_credit *credit)
{
	return credit->write_off ? STR("write_off") : credit->kind;
}

/* The digests are added, so the order of the lines does not matter. */
static bool is_stored(const struct diff *diff, const struct order_credited *credit,
                      const struct order_credit *stored)
{
	uint64_t difference = 0;

	if (!credit->amount_minor && !credit->lines.count)
		return !stored || (!stored->amount_minor && !stored->lines.count);
	if (!stored)
		return false;
	for (unsigned i = 0; i < stored->lines.count; i++)
		difference += record_digest(&order_credit_line_type, &stored->lines.items[i], 0);
	FOR_EACH (const struct order_credited_line, line, credit->lines) {
		struct order_credit_line as_stored = {
			.product_id = line->product_id,
			.amount_minor = line->line_amount_minor,
			.has_tax_amount_minor = line->has_line_tax_amount_minor,
			.tax_amount_minor = line->line_tax_amount_minor,
			.returned_milli = line->returned_quantity_milli,
		};

		difference -= record_digest(&order_credit_line_type, &as_stored, 0);
	}
	return !difference && credit->amount_minor == stored->amount_minor &&
	       str_eq(credit->kind, stored_kind(stored)) &&
	       credit->tax_amount_minor == stored->tax_amount_minor &&
	       credit->has_tax_amount_minor == stored->has_tax_amount_minor &&
	       credit->shipping_amount_minor == stored->shipping_amount_minor &&
	       diff_same_day(diff, credit->issued_at_ms, stored->issued_at_ms);
}

static struct str with_kind(const struct diff *diff, struct str text, struct str kind)
{
	if (!text.len || !kind.len)
		return text;
	return arena_printf(diff->context->batch, "%.*s, %.*s", STR_ARG(text), STR_ARG(kind));
}

bool diff_credit(struct diff *diff, const struct row *row, const struct order *order,
                 struct order_credited credit)
{
	const struct order_credit *stored = FIND_BY(order->credits, credit_id, credit.credit_id);
	struct dated_amount before = { 0, 0 }, after = { credit.amount_minor, credit.issued_at_ms };
	int64_t at_ms = credit.issued_at_ms, now_ms = diff->context->now_ms;
	struct import_change change;

	if (stored) {
		before = (struct dated_amount){ stored->amount_minor, stored->issued_at_ms };
		at_ms = stored->time_ms < now_ms ? now_ms : stored->time_ms + 1;
	}
	if (row && after.amount_minor)
		diff_add_file_amount(diff, TOTAL_CREDITED, after.at_ms, after.amount_minor);
	if (before.amount_minor && (row || diff->past->moved_away))
		diff_add_stored_amount(diff, TOTAL_CREDITED, before.at_ms, before.amount_minor);
	if (is_stored(diff, &credit, stored) ||
	    !merge_transfer(diff, row, order, TRANSFER_CREDIT, credit.credit_id, before, after))
		return false;
	credit.order_id = diff->record->id;
	credit.currency = diff->currency;
	credit.has_issued_at_ms = credit.issued_at_ms != 0;
	change = transfer_change(diff, TRANSFER_CREDIT, credit.credit_id, before, after);
	change.before = with_kind(diff, change.before, stored ? stored_kind(stored) : STR(""));
	change.after = with_kind(diff, change.after, credit.kind);
	diff_add_change(diff, change);
	diff_affects(diff, stored ? before.at_ms : after.at_ms);
	diff_add_event(diff, row, FLD_TIME, at_ms, &order_credited_type, &credit);
	return true;
}

/* Sets the credit's lines and their tax, and returns their total with the sign of the file. */
static int64_t read_lines(const struct diff *diff, struct file_lines lines,
                          struct order_credited *credit)
{
	int64_t total_minor = 0, sign;

	if (lines.unpriced)
		row_require(lines.unpriced, FLD_AMOUNT);
	for (unsigned i = 0; i < lines.count; i++)
		total_minor += lines.items[i].line.line_amount_minor;
	sign = total_minor < 0 ? -1 : 1;
	FOR_EACH (const struct file_line, item, lines) {
		const struct order_created_line *line = &item->line;
		int64_t returned_milli =
			llabs(row_quantity_milli(item->row, FLD_RETURNED_QUANTITY));

		if (sign * line->line_amount_minor < 0 && returned_milli)
			row_error(
				item->row, FLD_RETURNED_QUANTITY,
				"a line that lowers the credit cannot return goods: clear the "
				"quantity of a voucher or fee, or import an exchange as an order");
		credit->has_tax_amount_minor |= item->row->values[FLD_TAX_AMOUNT] != NULL;
		credit->tax_amount_minor += sign * line->line_tax_amount_minor;
		LIST_APPEND(diff->context->batch, credit->lines,
		            (struct order_credited_line){
				    .product_id = line->product_id,
				    .line_amount_minor = sign * line->line_amount_minor,
				    .has_line_tax_amount_minor = line->has_line_tax_amount_minor,
				    .line_tax_amount_minor = sign * line->line_tax_amount_minor,
				    .has_returned_quantity_milli = true,
				    .returned_quantity_milli = returned_milli,
			    });
	}
	return total_minor;
}

struct str row_credit_kind(const struct row *row)
{
	static const struct str kinds[] = { STR_INIT("overpayment"), STR_INIT("reduction") };
	struct str text = row_text(row, FLD_CREDIT_KIND);

	for (size_t i = 0; i < ARRAY_LENGTH(kinds); i++)
		if (list_matches(kinds[i], text, false))
			return kinds[i];
	if (list_matches(STR("write_off|write-off|write off"), text, false))
		return STR("write_off");
	if (text.len)
		row_error(row, FLD_CREDIT_KIND,
		          "the kind must be overpayment, write_off or reduction");
	return str_of(NULL, 0);
}

/* A debit note or a replacement invoice also names its original invoice. */
static void check_sign(const struct diff *diff, const struct row *header, int64_t lines_minor)
{
	int64_t amount_minor = header->values[FLD_AMOUNT] && lines_minor >= 0
	                               ? row_amount_minor(header, FLD_AMOUNT, diff->currency)
	                               : lines_minor;

	if (row_section(header) != SECTION_ORDERS ||
	    (row_number_is_listed(header, NUMBERS_CREDIT) &&
	     !row_number_is_listed(header, NUMBERS_SALE)))
		return;
	if (amount_minor > 0 && !header->values[FLD_CREDIT_KIND])
		row_error(header, FLD_CREDITED_ORDER_ID,
		          "a positive invoice that names another can be a credit or a further "
		          "sale: map credited_order_id in [credit_notes], with a where line that "
		          "selects the credits");
}

/* The filters exclude a reversal by its order_id, which is not the ID of every credit. */
static bool is_withdrawn(const struct row *header, struct str id)
{
	return header->values[FLD_CANCELLED_AT] ||
	       list_matches(row_mapping(header)->numbers[NUMBERS_REVERSAL], id, false);
}

static struct order_credited read_credit(const struct diff *diff, const struct credit_rows *rows,
                                         const struct row *header, struct file_lines lines)
{
	struct order_credited credit = { .credit_id = rows->id,
		                         .kind = row_credit_kind(header),
		                         .issued_at_ms = row_time_ms(header, FLD_TIME) };
	int64_t lines_minor = read_lines(diff, lines, &credit);

	row_require(header, FLD_TIME);
	if (!str_eq(row_currency(header, diff->currency), diff->currency))
		row_error(header, FLD_CURRENCY, "the order's currency is %.*s",
		          STR_ARG(diff->currency));
	if (is_withdrawn(header, rows->id))
		return (struct order_credited){ .credit_id = rows->id };
	check_sign(diff, header, lines_minor);
	if (header->values[FLD_TAX_AMOUNT]) {
		credit.has_tax_amount_minor = true;
		credit.tax_amount_minor =
			llabs(row_amount_minor(header, FLD_TAX_AMOUNT, diff->currency));
	}
	credit.shipping_amount_minor =
		llabs(header->values[FLD_SHIPPING_AMOUNT]
	                      ? row_amount_minor(header, FLD_SHIPPING_AMOUNT, diff->currency)
	                      : lines.shipping_minor);
	credit.has_shipping_amount_minor = credit.shipping_amount_minor != 0;
	if (credit.lines.count && !header->values[FLD_AMOUNT]) {
		credit.has_tax_amount_minor = true; /* The lines are net, as on an order. */
		credit.amount_minor =
			llabs(lines_minor) + credit.tax_amount_minor + credit.shipping_amount_minor;
	} else if (row_require(header, FLD_AMOUNT)) {
		credit.amount_minor = llabs(row_amount_minor(header, FLD_AMOUNT, diff->currency));
	}
	return credit;
}

static struct id_map group_rows(struct diff *diff)
{
	struct id_map groups = ID_MAP(struct credit_rows, diff->context->batch);

	for (struct row *row = diff->credit_rows, *next; row; row = next) {
		enum import_field id = row_maps(row, FLD_CREDIT_ID) ? FLD_CREDIT_ID : FLD_ORDER_ID;
		struct credit_rows *group = id_map_get(&groups, row_text(row, id));

		row_require(row, id);
		if (row_section(row) == SECTION_PAYMENTS || row_section(row) == SECTION_REFUNDS)
			row_error(row, FLD_ORDER_ID,
			          "this ID belongs to a credit: name the credited order instead");
		if (groups.count > LIMIT_ORDER_EVENTS)
			row_error(row, id, "an order can have at most %d events",
			          LIMIT_ORDER_EVENTS);
		next = row->next;
		row->next = NULL;
		*(group->last ? &group->last->next : &group->first) = row;
		group->last = row;
	}
	return groups;
}

static bool apply(struct diff *diff, const struct row *row, const struct order *stored,
                  struct order_credited credit, struct order_credit_list *credits)
{
	struct order_credit *item = FIND_BY(*credits, credit_id, credit.credit_id);

	if (diff->record->invalid || !diff_credit(diff, row, stored, credit))
		return false;
	*(item ? item : &credits->items[credits->count++]) =
		(struct order_credit){ .credit_id = credit.credit_id,
		                       .kind = credit.kind,
		                       .amount_minor = credit.amount_minor,
		                       .issued_at_ms = credit.issued_at_ms };
	return true;
}

/* A credit that states only its amount includes its order's proportion of tax and shipping. */
#define NET_OF(diff, credit)                                                               \
	((credit)->has_tax_amount_minor || (credit)->has_shipping_amount_minor ||          \
	                 (credit)->lines.count || !(diff)->amount_minor                    \
	         ? REVENUE_OF(credit)                                                      \
	         : money_round((money_wide)(credit)->amount_minor * (diff)->revenue_minor, \
	                       (diff)->amount_minor))

/* Only the amount and date of a write-off count. */
static struct order_credited as_write_off(struct order_credited credit)
{
	return (struct order_credited){ .credit_id = credit.credit_id,
		                        .kind = credit.kind,
		                        .amount_minor = credit.amount_minor,
		                        .issued_at_ms = credit.issued_at_ms };
}

/* A credit's ID is often built from other cells, so it can change while the credit does not. */
static void check_new_credit(const struct diff *diff, const struct order_credited *credit,
                             const struct id_map *in_files, struct order_credit_list credits)
{
	FOR_EACH (const struct order_credit, stored, credits)
		if (credit->amount_minor && stored->amount_minor == credit->amount_minor &&
		    diff_same_day(diff, stored->issued_at_ms, credit->issued_at_ms) &&
		    !id_map_find(in_files, stored->credit_id))
			duplicates_add_transfer(diff->baseline->duplicates, diff->record,
			                        TRANSFER_CREDIT, credit->credit_id,
			                        stored->credit_id);
}

bool credit_is_from_column(const struct order *order, struct str order_id,
                           const struct order_credit *credit)
{
	struct str suffix = str_from(credit->credit_id, order_id.len + 1);

	if (!str_starts(credit->credit_id, order_id))
		return str_eq_c(credit->credit_id, "refund");
	return str_eq_c(suffix, "refund") || FIND_BY(order->lines, product_id, suffix);
}

/* Whatever its ID, a credit comes from a refund column if it shares its row with the sale. */
static bool is_from_column(const struct diff *diff, const struct id_map *groups,
                           const struct order *order, const struct order_credit *credit)
{
	const struct credit_rows *rows = id_map_find(groups, credit->credit_id);

	for (const struct row *sale = diff->rows; sale && rows; sale = sale->next)
		if (sale->link->number == rows->first->link->number && row_is_header(sale))
			return true;
	return credit_is_from_column(order, diff->record->id, credit);
}

static int64_t stored_credit_minor(const struct order *order, struct str id)
{
	const struct order_credit *stored = FIND_BY(order->credits, credit_id, id);

	return stored ? stored->amount_minor : 0;
}

/* A refund column and a credit note often report the same refund, and either can arrive first. */
static void check_refund_column(struct diff *diff, const struct id_map *groups,
                                const struct order *order, struct order_credit_list credits)
{
	const struct row *row = ((const struct credit_rows *)groups->items)->first;

	FOR_EACH (const struct order_credit, credit, credits)
		if (is_from_column(diff, groups, order, credit)) {
			diff->refunded_minor += credit->amount_minor;
			diff->new_refund_minor += credit->amount_minor -
			                          stored_credit_minor(order, credit->credit_id);
		}
	FOR_EACH (const struct order_credit, note, credits) {
		bool is_stored = stored_credit_minor(order, note->credit_id) != 0;
		bool is_equal = note->amount_minor == diff->refunded_minor ||
		                note->amount_minor == diff->new_refund_minor;

		if (!diff->refunded_minor || !note->amount_minor ||
		    (is_stored && diff->new_refund_minor <= 0) ||
		    is_from_column(diff, groups, order, note) ||
		    number_is_listed(row_mapping(row), NUMBERS_UNRELATED,
		                     row->link->binding->section, note->credit_id))
			continue;
		FOR_EACH (const struct order_credit, credit, credits)
			is_equal |= credit->amount_minor == note->amount_minor &&
			            is_from_column(diff, groups, order, credit);
		if (is_equal) {
			diff->repeated_refund_id = note->credit_id;
			diff->repeats_stored_note = is_stored;
		}
	}
}

static void apply_rows(struct diff *diff, const struct id_map *groups,
                       const struct credit_rows *rows, const struct row *header,
                       const struct order *order, struct order_credit_list *credits)
{
	const struct order_credit *stored = FIND_BY(order->credits, credit_id, rows->id);
	struct stated_document stated = { .header = header,
		                          .lines = lines_read(diff, rows->first),
		                          .sign = -1 };
	struct order_credited credit = read_credit(diff, rows, header, stated.lines);
	int64_t stored_minor = stored ? NET_OF(diff, stored) : 0, net_minor = NET_OF(diff, &credit);

	if (!stored || !stored->amount_minor)
		check_new_credit(diff, &credit, groups, *credits);
	if (stored && !row_maps(header, FLD_CREDIT_KIND))
		credit.kind = stored_kind(stored);
	if (str_eq_c(credit.kind, "write_off"))
		credit = as_write_off(credit);
	stated.amount_minor = credit.amount_minor;
	stated.shipping_minor = credit.shipping_amount_minor;
	stated.tax_minor = credit.amount_minor - stated.shipping_minor - net_minor;
	if (!apply(diff, header, order, credit, credits))
		net_minor = stored_minor;
	if (diff->cancelled || is_withdrawn(header, rows->id))
		steps_exclude_sales(rows->first, STEP_CANCELLED);
	else if (str_eq_c(credit.kind, "overpayment"))
		steps_exclude_sales(rows->first, STEP_OVERPAYMENTS);
	else if (str_eq_c(credit.kind, "write_off"))
		steps_exclude_sales(rows->first, STEP_WRITE_OFFS);
	else
		steps_add_document(diff, &stated, net_minor, stored_minor);
}

struct order_credit_list diff_credits(struct diff *diff, const struct order *stored)
{
	static const enum section_kind headers[] = { SECTION_CREDITS, SECTION_CREDIT_NOTES,
		                                     SECTION_ORDERS };
	struct id_map groups = group_rows(diff);
	const struct credit_rows *rows = groups.items;
	struct order_credit_list credits = stored->credits;

	if (!groups.count && !diff->past->moved_away)
		return credits;
	credits.items = arena_alloc(diff->context->batch,
	                            (credits.count + groups.count + 1) * sizeof(*credits.items));
	for (unsigned i = 0; i < credits.count; i++)
		credits.items[i] = stored->credits.items[i];
	for (const struct moved_transfer *moved = diff->past->moved_away; moved;
	     moved = moved->next)
		if (moved->kind == TRANSFER_CREDIT)
			apply(diff, NULL, stored,
			      (struct order_credited){ .credit_id = moved->name }, &credits);
	for (unsigned i = 0; i < groups.count && !diff->record->invalid; i++) {
		const struct row *header = NULL;

		for (size_t k = 0; !header && k < ARRAY_LENGTH(headers); k++)
			header = rows_merge(rows[i].first, headers[k]);
		if (header)
			apply_rows(diff, &groups, &rows[i], header, stored, &credits);
	}
	/* If IDs have changed, a stored credit can be the column itself; see identity.h. */
	if (groups.count && !diff->baseline->renamed_others.count)
		check_refund_column(diff, &groups, stored, credits);
	return credits;
}
