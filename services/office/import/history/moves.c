/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/history/moves.h"

#include <stdlib.h>

#include "common/domain/exchange.h"
#include "common/domain/money.h"
#include "services/office/import/model/revision.h"
#include "services/office/import/read/index.h"
#include "services/office/import/read/value.h"
#include "services/office/import/vocabulary/cell.h"

#define MAX_PARTS 256 /* An ID that occurs more often does not identify one transfer. */
#define MAX_INSTALMENT_NUMBER 99

/* The part of a transfer that belongs to one order. */
struct moved_part {
	struct moved_part *next;
	struct str order_id;
	struct logged_transfer logged;
	int64_t import_ms;
	money_wide micros, lines_micros;
	bool lacks_amount;
};

struct transfer_parts {
	struct str name;
	struct moved_part *in_files, *stored;
	unsigned count;
	int32_t day;
};

struct moves moves_new(struct baseline *baseline)
{
	struct moves moves = { .baseline = baseline };

	for (enum transfer_kind kind = 0; kind < TRANSFER_KINDS; kind++)
		moves.transfers[kind] = ID_MAP(struct transfer_parts, baseline->context->memory);
	return moves;
}

static const struct moved_part *find_part(const struct moved_part *list, struct str order_id)
{
	while (list && !str_eq(list->order_id, order_id))
		list = list->next;
	return list;
}

static void add_part(struct moved_part **list, struct moved_part part, struct arena *arena)
{
	part.next = *list;
	*list = ARENA_COPY(arena, part);
}

static int64_t micros_of(const struct row *row, enum import_field field)
{
	int64_t micros = 0;

	if (row->values[field])
		cell_micros(&row->values[field]->cell, row_file(row)->decimal_separator, &micros);
	return micros;
}

void moves_add_row(struct moves *moves, const struct row *row, int64_t at_ms)
{
	static const enum import_field id_fields[] = { FLD_PAYMENT_ID, FLD_REFUND_ID,
		                                       FLD_CREDIT_ID };
	enum transfer_kind kind =
		row_section(row) == SECTION_PAYMENTS ? TRANSFER_PAYMENT : TRANSFER_REFUND;
	struct arena *arena = moves->baseline->context->memory;
	const struct row_value *id, *amount = row->values[FLD_AMOUNT];
	struct transfer_parts *transfer;
	int64_t micros = micros_of(row, FLD_AMOUNT);

	if (row->link->is_credit)
		kind = TRANSFER_CREDIT;
	id = row->values[row_is_header(row) ? FLD_ORDER_ID : id_fields[kind]];
	if (!id || !id->heading.ptr || row->link->is_allocated)
		return;
	transfer = id_map_get(&moves->transfers[kind], arena_str(arena, value_text(id)));
	transfer->day = zone_day(moves->baseline->context->zone, at_ms);
	if (++transfer->count <= MAX_PARTS && !find_part(transfer->in_files, row->record->id))
		add_part(&transfer->in_files,
		         (struct moved_part){ .order_id = row->record->id,
		                              .micros = llabs(micros),
		                              .lacks_amount = !amount },
		         arena);
}

void moves_add_credit_line(struct moves *moves, const struct row *row)
{
	enum import_field id = row_section(row) == SECTION_LINES ? FLD_ORDER_ID : FLD_CREDIT_ID;
	struct transfer_parts *transfer =
		id_map_find(&moves->transfers[TRANSFER_CREDIT], row_text(row, id));
	struct moved_part *part = transfer ? transfer->in_files : NULL;

	if (!part || !part->lacks_amount || !str_eq(part->order_id, row->record->id))
		return;
	if (row->values[FLD_GROSS_AMOUNT])
		part->lines_micros += micros_of(row, FLD_GROSS_AMOUNT);
	else
		part->lines_micros +=
			(money_wide)micros_of(row, FLD_AMOUNT) + micros_of(row, FLD_TAX_AMOUNT);
	part->micros = part->lines_micros < 0 ? -part->lines_micros : part->lines_micros;
}

void moves_add_event(struct moves *moves, struct str order_id, const struct logged_transfer *logged,
                     int64_t import_ms)
{
	struct transfer_parts *transfer =
		id_map_find(&moves->transfers[logged->kind], revision_base(logged->id));
	struct moved_part part = { .logged = *logged,
		                   .import_ms = import_ms,
		                   .micros = (money_wide)logged->amount_minor * MICROS };
	struct arena *arena = moves->baseline->context->memory;

	if (!transfer || ++transfer->count > MAX_PARTS)
		return;
	for (struct moved_part **at = &transfer->stored; *at;)
		if (str_eq((*at)->order_id, order_id) &&
		    transfer_supersedes(logged, &(*at)->logged))
			*at = (*at)->next;
		else
			at = &(*at)->next;
	if (!logged->amount_minor)
		return;
	for (unsigned i = currency_decimals(logged->currency); i > 0; i--)
		part.micros /= 10;
	part.order_id = arena_str(arena, order_id);
	part.logged.id = arena_str(arena, logged->id);
	part.logged.payment_id = arena_str(arena, logged->payment_id);
	add_part(&transfer->stored, part, arena);
}

bool moves_is_instalment_number(struct str name)
{
	int64_t number;

	return str_to_i64(name, &number) && number <= MAX_INSTALMENT_NUMBER;
}

enum movement { NOT_MOVED, POSSIBLY_MOVED, MOVED };

static enum movement compare(const struct import_input *input, enum transfer_kind kind,
                             const struct transfer_parts *transfer)
{
	money_wide in_files = 0, stored = 0, elsewhere = 0;
	bool same_day = true, has_new_order = false;
	int64_t elsewhere_ms = 0;

	for (const struct moved_part *part = transfer->stored; part; part = part->next) {
		stored += part->micros;
		if (find_part(transfer->in_files, part->order_id))
			continue;
		elsewhere += part->micros;
		elsewhere_ms = MAX(part->import_ms, elsewhere_ms);
		same_day &= zone_day(input->context->zone, part->logged.at_ms) == transfer->day;
	}
	for (const struct moved_part *part = transfer->in_files; part; part = part->next) {
		const struct moved_part *known = find_part(transfer->stored, part->order_id);

		in_files += part->micros;
		/* An interrupted import may have added the transfer without removing it. */
		has_new_order |= !known || known->import_ms > elsewhere_ms;
	}
	if (!elsewhere || transfer->count > MAX_PARTS || (!has_new_order && stored != in_files))
		return NOT_MOVED;
	if (stored != in_files && elsewhere != in_files)
		return same_day ? POSSIBLY_MOVED : NOT_MOVED;
	/* A transfer without an import header was stored when IDs belonged to a single order. */
	if (!elsewhere_ms && kind != TRANSFER_CREDIT &&
	    mapping_tolerates(input->mapping, POLICY_EXPORTS))
		return POSSIBLY_MOVED;
	return same_day && !moves_is_instalment_number(transfer->name) ? MOVED : POSSIBLY_MOVED;
}

void moves_remove(struct baseline *baseline, struct import_record *order, enum transfer_kind kind,
                  struct str name)
{
	struct order_baseline *past = baseline_order(baseline, order);
	struct moved_transfer moved = { past->moved_away, kind, name };

	past->moved_away = ARENA_COPY(baseline->context->memory, moved);
}

/* The record makes the import read the order, so that the item ends when its cash is corrected. */
void moves_doubt(struct baseline *baseline, struct str order_id)
{
	index_get(baseline->input, RECORD_ORDER, order_id);
	import_assume_for(baseline->context, ASSUMED_PAYMENT, order_id);
}

static void resolve(struct baseline *baseline, enum transfer_kind kind,
                    const struct transfer_parts *transfer)
{
	enum movement movement = compare(baseline->input, kind, transfer);

	for (const struct moved_part *part = transfer->stored; part && movement != NOT_MOVED;
	     part = part->next) {
		if (find_part(transfer->in_files, part->order_id))
			continue;
		if (movement == POSSIBLY_MOVED) {
			moves_doubt(baseline, part->order_id);
			IMPORT_WARN(baseline->context,
			            "%s %.*s also counts for order %.*s; if it has moved, import "
			            "it for that order with an amount of 0",
			            transfer_kind_names[kind], STR_ARG(transfer->name),
			            STR_ARG(part->order_id));
			return;
		}
		moves_remove(baseline, index_get(baseline->input, RECORD_ORDER, part->order_id),
		             kind, transfer->name);
	}
}

void moves_resolve(struct moves *moves)
{
	for (enum transfer_kind kind = 0; kind < TRANSFER_KINDS; kind++)
		FOR_EACH_IN_MAP (const struct transfer_parts, transfer, moves->transfers[kind])
			resolve(moves->baseline, kind, transfer);
}
