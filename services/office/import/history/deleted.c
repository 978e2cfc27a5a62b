/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/history/deleted.h"

#include "common/base/message_text.h"
#include "common/base/timestamp.h"
#include "services/office/import/history/identity.h"
#include "services/office/import/history/missing.h"
#include "services/office/import/history/moves.h"
#include "services/office/import/history/reexport.h"
#include "services/office/import/history/update_files.h"
#include "services/office/import/read/index.h"
#include "services/office/import/read/sellers.h"
#include "services/office/import/read/value.h"

/* An import whose omitted records outnumber the rows by this much is not being exported again, so
 * its further records need no memory. The margin allows for records that were voided later. */
#define OMITTED_MARGIN 10000

/* How the files list one kind of transfer. */
struct listing {
	bool is_mapped, has_orders;
	bool is_by_own_date; /* Otherwise, the export may be filtered by order date. */
	struct day_range days, file_days;
};

/* A record that was imported from this source earlier, but is missing from the current files. */
struct absence {
	struct past_export *origin;
	int64_t at_ms;
	int32_t day;
	bool is_counted; /* The record is among the origin's `omitted`. */
};

struct absent_transfer {
	struct absent_transfer *next;
	struct logged_transfer logged;
	struct absence absence;
	enum transfer_kind listed_as; /* A negative row of payments is stored as a refund. */
	bool is_removed;
	bool is_live; /* Such a refund is tracked only to recognize the copies that an import sends. */
};

struct tracked_order {
	struct str id;
	struct absent_transfer *transfers;
	struct absence absence; /* This has no origin unless the order itself is absent. */
	bool is_credit_note, is_voided, is_cancelled;
};

struct deletions {
	struct baseline *baseline;
	struct listing listings[TRANSFER_KINDS];
	struct day_range order_file_days;
	struct id_map in_files, orders, sellers;
	struct reexports reexports;
	struct transfer_update update;
	bool repeats_transfers, has_negative_payments;
};

/* ---- the files ---- */

static bool maps_in_header(const struct source *source, enum import_field field)
{
	return ((source->mapped[SECTION_ORDERS] | source->mapped[SECTION_CREDIT_NOTES]) &
	        FIELD_BIT(field)) != 0;
}

/* The bindings omit the reading of negative payments as refunds, which lists no other refunds. */
static bool lists(const struct source *source, enum transfer_kind kind)
{
	for (unsigned i = 0; i < source->binding_count; i++)
		if (source->bindings[i]->section->kind == transfer_sections[kind])
			return true;
	return kind == TRANSFER_CREDIT && maps_in_header(source, FLD_CREDITED_ORDER_ID);
}

void deletions_forget_events(struct deletions *d)
{
	d->orders = ID_MAP(struct tracked_order, d->baseline->context->memory);
	d->baseline->repetition.repeated = 0;
	d->reexports = (struct reexports){ .baseline = d->baseline };
	d->reexports.exports = ID_MAP(struct export_entry, d->orders.arena);
}

struct deletions *deletions_new(struct baseline *baseline)
{
	struct deletions *d = arena_zalloc(baseline->context->memory, sizeof(*d));

	d->baseline = baseline;
	d->in_files = ID_MAP(struct str, baseline->context->memory);
	d->sellers = ID_MAP(struct str, baseline->context->memory);
	deletions_forget_events(d);
	for (const struct source *source = baseline->input->sources; source; source = source->next)
		for (enum transfer_kind kind = 0; kind < TRANSFER_KINDS; kind++) {
			d->listings[kind].is_mapped |= lists(source, kind);
			d->listings[kind].has_orders |=
				lists(source, kind) && source->mapped[SECTION_ORDERS];
			d->listings[kind].is_by_own_date |= lists(source, kind) &&
			                                    !source->mapped[SECTION_ORDERS] &&
			                                    baseline->input->covered_days.exists;
		}
	return d;
}

static struct str transfer_key(enum transfer_kind kind, struct str order_id, struct str name,
                               struct arena *arena)
{
	return arena_printf(arena, "%d %zu %.*s%.*s", (int)kind, order_id.len, STR_ARG(order_id),
	                    STR_ARG(name));
}

static void add_transfer_row(struct deletions *d, const struct row *row, enum transfer_kind kind,
                             int32_t day)
{
	const struct row_value *id =
		row->values[kind == TRANSFER_REFUND ? FLD_REFUND_ID : FLD_PAYMENT_ID];
	bool is_negative_payment = kind == TRANSFER_REFUND && !lists(row_file(row), kind);
	struct listing *listing = &d->listings[is_negative_payment ? TRANSFER_PAYMENT : kind];

	d->has_negative_payments |= is_negative_payment;
	day_range_add(&listing->days, day);
	listing->is_by_own_date |=
		!row_file(row)->mapped[SECTION_ORDERS] || !row->record->has_header;
	if (id)
		id_map_get(&d->in_files,
		           transfer_key(kind, row->record->id, value_text(id), d->in_files.arena));
}

void deletions_add_row(struct deletions *d, const struct row *row, int64_t at_ms)
{
	const struct source *source = row_file(row);
	int32_t day = zone_day(d->baseline->context->zone, at_ms);

	for (struct str rest = value_text(row->values[FLD_PAYEE_ID]); rest.len;)
		id_map_intern(&d->sellers, sellers_find(row->input, seller_next(&rest).name));
	update_files_add_row(d->baseline, row, at_ms);
	transfer_update_add_row(&d->update, row, at_ms);
	if (!at_ms)
		return;
	coverage_add_row(&d->baseline->coverage, row, at_ms);
	day_range_add(&d->baseline->row_days, day);
	if (maps_in_header(source, FLD_TIME))
		day_range_add(&d->order_file_days, day);
	if (row_is_header(row) && maps_in_header(source, FLD_CREDITED_ORDER_ID)) {
		day_range_add(&d->listings[TRANSFER_CREDIT].days, day);
		d->listings[TRANSFER_CREDIT].is_by_own_date = true;
	}
	for (enum transfer_kind kind = 0; kind < TRANSFER_KINDS; kind++) {
		if (lists(source, kind))
			day_range_add(&d->listings[kind].file_days, day);
		if (row_section(row) == transfer_sections[kind])
			add_transfer_row(d, row, kind, day);
	}
}

static bool is_in_files(const struct deletions *d, struct str order_id,
                        const struct logged_transfer *logged)
{
	struct import_input *input = d->baseline->input;
	struct str name = transfer_name(logged);

	if (logged->kind == TRANSFER_CREDIT) {
		const struct import_record *note = index_find(input, RECORD_ORDER, name);

		return index_find(input, RECORD_CREDIT, name) ||
		       (note && (note->is_credit || note->invalid));
	}
	return (logged->kind == TRANSFER_PAYMENT && index_find(input, RECORD_RECEIPT, name)) ||
	       id_map_find(&d->in_files,
	                   transfer_key(logged->kind, order_id, name, input->context->batch));
}

static bool is_excluded(const struct import_record *record)
{
	return record && record->filtered && !record->has_header;
}

static bool is_excluded_credit(const struct deletions *d, const struct logged_transfer *logged)
{
	return logged->kind == TRANSFER_CREDIT &&
	       is_excluded(index_find(d->baseline->input, RECORD_ORDER, logged->id));
}

static bool covers(const struct deletions *d, enum transfer_kind kind,
                   const struct import_record *order, const struct absence *absence)
{
	const struct listing *listing = &d->listings[kind];

	return missing_is_in_period(d->baseline, listing->days, absence->at_ms) &&
	       (listing->is_by_own_date || (order && order->has_header));
}

/* ---- the log ---- */

bool deletions_track(const struct deletions *d, struct str order_id)
{
	return id_map_find(&d->orders, order_id) != NULL;
}

static void set_omitted(struct absence *absence, bool is_omitted)
{
	if (!absence->origin || absence->is_counted == is_omitted)
		return;
	absence->is_counted = is_omitted;
	if (is_omitted)
		absence->origin->omitted++;
	else
		absence->origin->omitted--;
}

static bool is_much_larger(const struct deletions *d, const struct past_export *past)
{
	return past->omitted > 2 * d->baseline->input->rows + OMITTED_MARGIN;
}

/* Removes the transfers that an event supersedes. Returns the first version of the event's
 * transfer, or NULL. */
static const struct absent_transfer *supersede(struct tracked_order *order,
                                               const struct logged_transfer *logged)
{
	const struct absent_transfer *first = NULL;

	for (struct absent_transfer *t = order ? order->transfers : NULL; t; t = t->next) {
		if (t->logged.kind == logged->kind &&
		    str_eq(transfer_name(&t->logged), transfer_name(logged)))
			first = t;
		if (transfer_supersedes(logged, &t->logged)) {
			t->is_removed = true;
			set_omitted(&t->absence, false);
		}
	}
	return first;
}

/* Returns the kind of rows from which the transfer was imported. If its import did not record its
 * sections, the current files are the only evidence. */
static enum transfer_kind listed_kind(const struct deletions *d, const struct message *message,
                                      const struct logged_transfer *logged)
{
	unsigned sections;

	if (logged->kind != TRANSFER_REFUND)
		return logged->kind;
	sections = order_log_sections(message);
	if (!sections && d->has_negative_payments && !d->listings[TRANSFER_REFUND].is_mapped)
		return TRANSFER_PAYMENT;
	return (sections & 1U << SECTION_PAYMENTS) && !(sections & 1U << SECTION_REFUNDS)
	               ? TRANSFER_PAYMENT
	               : TRANSFER_REFUND;
}

static void track_transfer(struct deletions *d, struct str order_id,
                           struct absent_transfer transfer)
{
	struct tracked_order *order = id_map_intern(&d->orders, order_id);

	transfer.next = order->transfers;
	transfer.logged.id = arena_str(d->orders.arena, transfer.logged.id);
	transfer.logged.payment_id = arena_str(d->orders.arena, transfer.logged.payment_id);
	transfer.logged.currency = arena_str(d->orders.arena, transfer.logged.currency);
	order->transfers = ARENA_COPY(d->orders.arena, transfer);
}

static void add_transfer(struct deletions *d, const struct message *message,
                         const struct event *event, const struct logged_transfer *logged)
{
	struct str order_id = *(const struct str *)event->data;
	const struct absent_transfer *first = supersede(id_map_find(&d->orders, order_id), logged);
	enum transfer_kind listed_as = first ? first->listed_as : listed_kind(d, message, logged);
	struct import_input *input = d->baseline->input;
	struct absence absence = { .origin = first ? first->absence.origin : NULL,
		                   .at_ms = logged->at_ms,
		                   .day = zone_day(input->context->zone, logged->at_ms) };
	const struct import_record *record = index_find(input, RECORD_ORDER, order_id);
	struct absent_transfer transfer = { .logged = *logged, .listed_as = listed_as };

	if (!logged->amount_minor || transfer_is_inferred(logged) || (first && first->is_live))
		return;
	if (!first && logged->kind == TRANSFER_REFUND && !is_import_source(event->source)) {
		transfer.is_removed = transfer.is_live = true;
		track_transfer(d, order_id, transfer);
	}
	if (!str_eq(event->source, input->event_source))
		return;
	if (!d->listings[listed_as].is_mapped && !is_excluded_credit(d, logged)) {
		/* Correcting a payment sends its refunds again, which must not make them its rows. */
		transfer.is_removed = true;
		if (logged->kind == TRANSFER_REFUND && (d->listings[TRANSFER_PAYMENT].is_mapped ||
		                                        d->listings[TRANSFER_REFUND].is_mapped))
			track_transfer(d, order_id, transfer);
		return;
	}
	if (!absence.origin)
		absence.origin = reexports_add(&d->reexports, message, absence.day);
	if (is_in_files(d, order_id, logged)) {
		absence.origin->repeated++;
		d->repeats_transfers = true;
		transfer_update_add_event(&d->update, d->baseline, message);
		return;
	}
	/* The transfers of an order in the files do not show that the files are only an extract. */
	set_omitted(&absence, !covers(d, listed_as, record, &absence) &&
	                              !(record && (record->has_header || record->filtered)) &&
	                              !is_excluded_credit(d, logged));
	if (absence.is_counted && !record && is_much_larger(d, absence.origin))
		return;
	transfer.absence = absence;
	track_transfer(d, order_id, transfer);
}

static bool may_share_seller(const struct deletions *d, struct order_created_split_list splits)
{
	for (unsigned i = 0; i < splits.count; i++)
		if (id_map_find(&d->sellers, splits.items[i].payee_id))
			return true;
	return !splits.count || !d->sellers.count;
}

static void add_order(struct deletions *d, const struct message *message, const struct event *event,
                      const struct order_facts *facts)
{
	struct str order_id = *(const struct str *)event->data;
	const struct import_record *record = index_find(d->baseline->input, RECORD_ORDER, order_id);
	int32_t day = zone_day(d->baseline->context->zone, event->time_ms);
	struct past_export *origin = reexports_add(&d->reexports, message, day);

	origin->orders++;
	origin->may_share_seller |= may_share_seller(d, facts->order.splits);
	if (record && (record->has_header || record->filtered || record->invalid)) {
		origin->repeated++;
		d->baseline->repetition.repeated++;
		baseline_order(d->baseline, record)->origin = origin;
	} else if (is_much_larger(d, origin)) {
		origin->omitted++;
	} else {
		struct tracked_order *order = id_map_intern(&d->orders, order_id);

		order->absence =
			(struct absence){ .origin = origin, .at_ms = event->time_ms, .day = day };
		order->is_credit_note = str_eq_c(event->type, credit_note_issued_type.name);
	}
}

void deletions_add_event(struct deletions *d, const struct message *message,
                         const struct event *event)
{
	struct order_facts facts = { .voided = false };
	const struct baseline *baseline = d->baseline;
	struct logged_transfer logged;
	struct tracked_order *order;
	uint32_t named;

	update_files_add_event(d->baseline, message, event);
	if (order_log_transfer(event, &logged)) {
		if (!missing_is_ignored(baseline))
			add_transfer(d, message, event, &logged);
		return;
	}
	named = facts_apply_event(&facts, event);
	if (named == ALL_FACTS && d->order_file_days.exists &&
	    str_eq(event->source, baseline->input->event_source))
		add_order(d, message, event, &facts);
	order = id_map_find(&d->orders, *(const struct str *)event->data);
	if (!order)
		return;
	if (named & FACT_BIT(FACT_DATE)) {
		order->absence.at_ms = facts.ordered_ms;
		order->absence.day = zone_day(baseline->context->zone, facts.ordered_ms);
	}
	if (named & FACT_BIT(FACT_VOIDED))
		order->is_voided = facts.voided;
	if (named & FACT_BIT(FACT_CANCELLED))
		order->is_cancelled = facts.cancelled_ms != 0;
	set_omitted(&order->absence, !order->is_voided && !order->is_cancelled &&
	                                     !missing_is_in_period(baseline, baseline->order_days,
	                                                           order->absence.at_ms));
}

int32_t deletions_evaluate(struct deletions *d)
{
	reexports_evaluate(&d->reexports);
	return d->reexports.first_day;
}

/* ---- the outcome ---- */

static bool has_moved(const struct order_baseline *order, const struct logged_transfer *logged)
{
	for (const struct moved_transfer *moved = order->moved_away; moved; moved = moved->next)
		if (moved->kind == logged->kind && str_eq(moved->name, transfer_name(logged)))
			return true;
	return false;
}

/* An export that is filtered by payment date repeats an order with each new instalment. */
static bool is_earlier_instalment(const struct deletions *d, const struct import_record *order,
                                  const struct absent_transfer *transfer)
{
	enum transfer_kind kind = transfer->listed_as;

	if (d->repeats_transfers || transfer->absence.day >= d->listings[kind].days.first)
		return false;
	for (const struct row_link *link = order->first; link; link = link->next)
		if (link->binding->section->kind == transfer_sections[kind])
			return true;
	return false;
}

/* A date filter can explain the absence of a record outside the dates of the files. */
static bool looks_beyond_dates(const struct import_input *input)
{
	return !input->covered_days.exists &&
	       input->mapping->policies[POLICY_MISSING] != MISSING_VOID;
}

/* An import that shares no record and no seller with the files exported another branch. A single
 * order does not show this, because it could be a seller's only sale, which was then deleted. */
static bool is_of_other_branch(const struct deletions *d, const struct past_export *past)
{
	return past && !past->repeated && !past->may_share_seller && past->orders > 1 &&
	       !missing_is_requested(d->baseline->input);
}

static bool is_expected(const struct deletions *d, const struct import_record *order,
                        const struct absent_transfer *transfer)
{
	struct import_input *input = d->baseline->input;
	const struct listing *listing = &d->listings[transfer->listed_as];
	const struct absence *absence = &transfer->absence;
	bool has_order = order && order->has_header;

	if (is_excluded_credit(d, &transfer->logged))
		return true;
	if (covers(d, transfer->listed_as, order, absence))
		return missing_is_requested(input) ||
		       coverage_contains(&d->baseline->coverage, input, absence->at_ms);
	if (!looks_beyond_dates(input) || (has_order && is_earlier_instalment(d, order, transfer)))
		return false;
	if (has_order && listing->has_orders &&
	    day_range_contains(listing->file_days, absence->day))
		return true;
	/* A rolling window of orders drops an order together with its later payments. */
	return reexports_expect(&d->reexports, absence->origin, absence->day,
	                        listing->has_orders && !listing->is_by_own_date && !has_order
	                                ? (struct day_range){ .exists = false }
	                                : listing->file_days);
}

/* Returns true if the policy removes the record, and otherwise warns about it. */
static bool apply_policy(struct import_input *input, struct str description, int32_t day,
                         bool is_covered)
{
	if (is_covered ? missing_voids(input->mapping)
	               : input->mapping->policies[POLICY_MISSING] == MISSING_VOID_ALL)
		return true;
	IMPORT_WARN(input->context, "the files lack or exclude %.*s (%s), which still counts; %s",
	            STR_ARG(description), period_of(PERIOD_DAY, day).text, missing_advice(input));
	return false;
}

static void resolve_transfers(const struct deletions *d, const struct tracked_order *order,
                              bool is_update)
{
	struct baseline *baseline = d->baseline;

	for (const struct absent_transfer *t = order->transfers; t; t = t->next) {
		const struct import_record *record =
			index_find(baseline->input, RECORD_ORDER, order->id);
		enum transfer_kind kind = t->logged.kind;
		bool is_covered = covers(d, t->listed_as, record, &t->absence);
		struct str name = transfer_name(&t->logged), description;

		if (t->is_removed ||
		    (record && has_moved(baseline_order(baseline, record), &t->logged)))
			continue;
		description = message_printf(baseline->context->batch, "%s %.*s of order %.*s",
		                             transfer_kind_names[kind], STR_ARG(name),
		                             STR_ARG(order->id));
		if (!is_expected(d, record, t))
			continue;
		if (is_covered && record && record->first && !is_excluded_credit(d, &t->logged))
			identity_add_missing(baseline, transfer_sections[t->listed_as], description,
			                     t->absence.day);
		if (is_update && !transfer_update_equals(&d->update, baseline, &t->logged))
			continue;
		if (apply_policy(baseline->input, description, t->absence.day, is_covered))
			moves_remove(baseline, index_get(baseline->input, RECORD_ORDER, order->id),
			             kind, name);
		else
			moves_doubt(baseline, order->id);
	}
}

/* One import can read invoices and credit notes from two files, of which only one returns. */
static bool lacks_file_of(const struct baseline *baseline, const struct past_export *past)
{
	return (past->sections & SALE_SECTIONS & ~baseline_sections(baseline)) != 0;
}

/* The decision about a missing order includes its transfers. Files without sales cannot lack an
 * order, and a stated period lists each record, because the user may keep the order. */
static bool is_decided_with_order(const struct baseline *baseline,
                                  const struct tracked_order *order,
                                  const struct order_baseline *past)
{
	return past->missing && !order->is_cancelled && baseline->coverage.has_sales &&
	       (!baseline->input->covered_days.exists || missing_voids(baseline->input->mapping));
}

static void resolve_order(const struct deletions *d, const struct tracked_order *order,
                          bool updates_transfers)
{
	struct baseline *baseline = d->baseline;
	const struct import_record *record = index_find(baseline->input, RECORD_ORDER, order->id);
	struct order_baseline *past = record ? baseline_order(baseline, record) : NULL;
	const struct absence *absence = &order->absence;
	const struct past_export *origin = absence->origin;
	struct str description;

	if (record) {
		past->is_reexported = origin && origin->repeated > origin->lacking &&
		                      !lacks_file_of(baseline, origin);
		past->is_of_other_branch = is_of_other_branch(d, origin);
	}
	if ((is_of_other_branch(d, origin) || (origin && baseline->is_update)) &&
	    (!record || !record->first))
		return;
	if (order->is_voided || is_excluded(record) ||
	    (record && (record->invalid || is_decided_with_order(baseline, order, past))))
		return;
	description =
		message_printf(baseline->context->batch, "%s %.*s",
	                       order->is_credit_note ? "credit note" : "order", STR_ARG(order->id));
	if (!updates_transfers && absence->is_counted && looks_beyond_dates(baseline->input) &&
	    reexports_expect(&d->reexports, absence->origin, absence->day, d->order_file_days)) {
		if (apply_policy(baseline->input, description, absence->day, false)) {
			record = index_get(baseline->input, RECORD_ORDER, order->id);
			baseline_order(baseline, record)->missing = true;
			return;
		}
		import_assume_for(baseline->context, ASSUMED_MISSING, order->id);
	}
	resolve_transfers(d, order, updates_transfers);
}

void deletions_resolve(const struct deletions *d)
{
	unsigned absent_orders = 0, absent_transfers = 0;
	bool updates_transfers;

	FOR_EACH_IN_MAP (const struct tracked_order, order, d->orders) {
		struct past_export *origin = order->absence.origin;

		for (const struct absent_transfer *t = order->transfers; t; t = t->next)
			absent_transfers += !t->is_removed && !order->is_voided;
		if (!origin || order->is_voided || order->is_cancelled)
			continue;
		absent_orders++;
		origin->lacking += !order->absence.is_counted;
		if (order->is_credit_note)
			continue;
		origin->skipped += order->absence.day >= d->baseline->order_days.first;
		d->baseline->repetition.lacking +=
			!order->absence.is_counted && !is_of_other_branch(d, origin);
	}
	if (missing_is_ignored(d->baseline))
		return;
	d->baseline->is_update = update_files_recognize(d->baseline, absent_orders);
	updates_transfers = transfer_update_recognize(&d->update, d->baseline, absent_transfers);
	FOR_EACH_IN_MAP (const struct tracked_order, order, d->orders) {
		arena_clear(d->baseline->context->batch);
		resolve_order(d, order, updates_transfers);
	}
}
