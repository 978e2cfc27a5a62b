/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/history/update_files.h"

#include "common/domain/exchange.h"
#include "common/domain/money.h"
#include "services/office/import/history/missing.h"
#include "services/office/import/history/moves.h"
#include "services/office/import/read/index.h"
#include "services/office/import/read/value.h"
#include "services/office/import/vocabulary/cell.h"

/* A cell's date can be this far ahead of the same time in the company's zone. */
#define ZONE_MARGIN_DAYS 1

/* Reading `paid_at` as a time would report errors, even in rows whose payment is never used. */
void update_files_add_row(struct baseline *baseline, const struct row *row, int64_t at_ms)
{
	const struct row_value *paid_at = row->values[FLD_PAID_AT];
	struct order_baseline *order;
	int32_t day;

	if (index_find(baseline->input, RECORD_ORDER, row->record->id) != row->record)
		return; /* The row is a receipt, which names no order. */
	if (row_section(row) == SECTION_PAYMENTS)
		day = zone_day(baseline->context->zone, at_ms);
	else if (!paid_at || cell_day(paid_at->cell.text, row_file(row)->dates, &day) != DATE_FINE)
		return;
	order = baseline_order(baseline, row->record);
	order->paid_day = MAX(order->paid_day, day);
}

/* Files that are imported again are compared with the orders as they were before the first time. */
static bool predates_files(const struct baseline *baseline, const struct message *message)
{
	return !baseline->repeated_ms || order_log_run(message).started_ms < baseline->repeated_ms;
}

void update_files_add_event(struct baseline *baseline, const struct message *message,
                            const struct event *event)
{
	const struct import_record *record =
		index_find(baseline->input, RECORD_ORDER, *(const struct str *)event->data);
	struct order_history *history = record ? baseline_order(baseline, record)->history : NULL;
	struct logged_transfer logged;

	if (!history || !predates_files(baseline, message))
		return;
	history->predates_files = true;
	if (order_log_transfer(event, &logged) && logged.kind == TRANSFER_PAYMENT)
		history->paid_day =
			MAX(history->paid_day, zone_day(baseline->context->zone, logged.at_ms));
}

bool update_files_recognize(struct baseline *baseline, unsigned absent_orders)
{
	unsigned orders = 0, newly_paid = 0, repeated = 0;

	if (missing_is_requested(baseline->input))
		return false;
	FOR_EACH_RECORD (record, baseline->input, RECORD_ORDER) {
		const struct order_baseline *order = baseline_order(baseline, record);

		orders += record->has_header || record->filtered;
		if (!record->has_header || !order->history || !order->history->predates_files)
			continue;
		if (order->paid_day > order->history->paid_day + ZONE_MARGIN_DAYS)
			newly_paid++;
		else
			repeated++;
	}
	/* One repeated order is either a correction, or the rest of an export of two orders. */
	if (orders == 1)
		return !repeated || absent_orders > 1;
	return newly_paid && !repeated;
}

/* ---- files without orders ---- */

static enum import_field id_field_of(const struct row *row)
{
	if (row->link->is_credit)
		return row_is_header(row) ? FLD_ORDER_ID : FLD_CREDIT_ID;
	return row_section(row) == SECTION_PAYMENTS ? FLD_PAYMENT_ID : FLD_REFUND_ID;
}

void transfer_update_add_row(struct transfer_update *update, const struct row *row, int64_t at_ms)
{
	const struct import_context *context = row->context;
	const struct row_value *id = row->values[id_field_of(row)],
			       *amount = row->values[FLD_AMOUNT];
	bool names_order = !row->link->is_allocated &&
	                   index_find(row->input, RECORD_ORDER, row->record->id) == row->record;
	struct str order_id = names_order ? row->record->id : STR(""), key;
	int32_t day = zone_day(context->zone, at_ms);
	int64_t micros = 0;
	bool is_shared;

	update->has_orders |= !row->link->is_credit && row_section(row) != SECTION_PAYMENTS &&
	                      row_section(row) != SECTION_REFUNDS;
	if (update->has_orders || !at_ms)
		return;
	if (amount)
		cell_micros(&amount->cell, row_file(row)->decimal_separator, &micros);
	update->has_amounts |= !amount || micros;
	/* One receipt can pay several orders, but each order numbers its own instalments. */
	is_shared = id && id->heading.ptr && !moves_is_instalment_number(value_text(id));
	key = arena_printf(context->batch, "%d %d %.*s\n%.*s", (int)id_field_of(row), day,
	                   STR_ARG(value_text(id)), STR_ARG(is_shared ? STR("") : order_id));
	if (!update->first_key.ptr)
		update->first_key = arena_str(context->memory, key);
	update->has_several |= !str_eq(key, update->first_key);
	if (!names_order) {
		update->receipt_micros = micros;
		update->receipt_day = day;
	}
}

void transfer_update_add_event(struct transfer_update *update, const struct baseline *baseline,
                               const struct message *message)
{
	update->is_repeated |= predates_files(baseline, message);
}

bool transfer_update_recognize(const struct transfer_update *update,
                               const struct baseline *baseline, unsigned absent_transfers)
{
	const struct import_input *input = baseline->input;

	if (update->has_orders || !update->first_key.ptr || input->filtered_rows ||
	    input->covered_days.exists)
		return false;
	/* Rows that only remove transfers are no export, whichever policy applies to exports. */
	if (!update->has_amounts)
		return true;
	/* One repeated transfer is either a correction, or the rest of an export of two. */
	return !update->has_several && !missing_is_requested(input) &&
	       (!update->is_repeated || absent_transfers > 1);
}

bool transfer_update_equals(const struct transfer_update *update, const struct baseline *baseline,
                            const struct logged_transfer *logged)
{
	int32_t day = zone_day(baseline->context->zone, logged->at_ms);
	money_wide micros = (money_wide)logged->amount_minor * MICROS;

	for (unsigned i = currency_decimals(logged->currency); i > 0; i--)
		micros /= 10;
	return !update->is_repeated && logged->kind == TRANSFER_PAYMENT &&
	       micros == update->receipt_micros && day == update->receipt_day;
}
