/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/history/history.h"

#include "common/base/timestamp.h"
#include "services/lib/session/outputs.h"
#include "services/lib/text/kind.h"
#include "services/office/import/history/deleted.h"
#include "services/office/import/history/document_numbers.h"
#include "services/office/import/history/duplicates.h"
#include "services/office/import/history/identity.h"
#include "services/office/import/history/misread.h"
#include "services/office/import/history/missing.h"
#include "services/office/import/history/moves.h"
#include "services/office/import/history/stored_orders.h"
#include "services/office/import/read/index.h"
#include "services/office/import/read/value.h"
#include "services/workers.h"

/* An event can be dated up to a day after it was appended, and time zones add another day. */
#define MARGIN_MS (2 * MS_PER_DAY)

struct history_scan {
	struct baseline *baseline;
	int64_t earliest_ms;
	struct id_map texts;
	struct moves moves;
	struct deletions *deletions;
};

/* ---- the files ---- */

static void include_time(struct history_scan *scan, int64_t at_ms)
{
	if (at_ms && at_ms < scan->earliest_ms)
		scan->earliest_ms = at_ms;
}

/* Versions can share an event ID, so their `as_of` distinguishes them. It is 0 for other events. */
static int64_t event_key(int64_t identity, int64_t as_of_ms)
{
	return (int64_t)((uint64_t)identity + (uint64_t)as_of_ms);
}

static void expect_version(struct order_baseline *order, const struct record_version *latest)
{
	if (latest && latest->ids.count)
		order->unseen_events[order->unseen_count++] =
			event_key(latest->ids.items[latest->ids.count - 1], latest->as_of_ms);
}

/* The document lists each event as a pair of its identity and its content. That list omits
 * versions, of which the order and each transfer keep only the latest. */
static void expect_events(struct order_baseline *order, const struct order *stored,
                          struct spill_arena *arena)
{
	const struct order_cash *cash = stored->internal.cash;
	size_t max_versions = 1 + (cash ? cash->transfers.count : 0);

	order->unseen_count = stored->internal.ids.count / 2;
	order->unseen_events =
		spill_arena_alloc(arena, (order->unseen_count + max_versions) * sizeof(int64_t));
	for (size_t i = 0; i < order->unseen_count; i++)
		order->unseen_events[i] = stored->internal.ids.items[2 * i];
	if (stored->internal.version)
		expect_version(order, &stored->internal.version->latest);
	if (cash)
		FOR_EACH (const struct order_transfer, transfer, cash->transfers)
			expect_version(order, transfer->version);
}

static void survey_order(void *self, struct import_record *record, const struct row *rows,
                         const struct order *stored)
{
	struct history_scan *scan = self;
	struct baseline *baseline = scan->baseline;

	baseline->has_new_orders |= !stored && record->has_header;
	if (stored) {
		struct order_history *history =
			spill_arena_alloc(baseline->context->rows, sizeof(*history));

		history->created_id = stored->internal.created_id;
		baseline_order(baseline, record)->history = history;
		baseline_order(baseline, record)->is_created = stored->has_created_ms;
		expect_events(baseline_order(baseline, record), stored, baseline->context->rows);
		include_time(scan, stored->created_ms);
	}
	for (const struct row *row = rows; row; row = row->next) {
		int64_t at_ms = row_time_ms(row, FLD_TIME);

		deletions_add_row(scan->deletions, row, at_ms);
		misread_add_order_row(baseline, row);
		if (!at_ms)
			continue;
		include_time(scan, at_ms);
		if (row_is_header(row) && !row->link->is_credit)
			day_range_add(&baseline->order_days,
			              zone_day(baseline->context->zone, at_ms));
		else
			moves_add_row(&scan->moves, row, at_ms);
	}
	for (const struct row *row = rows; row; row = row->next)
		if (row->link->is_credit &&
		    (row_section(row) == SECTION_LINES || row_section(row) == SECTION_CREDIT_LINES))
			moves_add_credit_line(&scan->moves, row);
}

static void survey_receipts(struct history_scan *scan)
{
	struct import_input *input = scan->baseline->input;

	FOR_EACH_RECORD (r, input, RECORD_RECEIPT) {
		arena_clear(input->context->batch);
		for (const struct row *row = rows_read(input, r); row; row = row->next) {
			int64_t at_ms = row_time_ms(row, FLD_TIME);

			include_time(scan, at_ms);
			deletions_add_row(scan->deletions, row, at_ms);
			misread_add_order_row(scan->baseline, row);
		}
	}
}

/* ---- the log ---- */

static struct str intern(struct history_scan *scan, struct str text)
{
	const struct str *known = id_map_find(&scan->texts, text);

	if (!known)
		known = id_map_get(&scan->texts,
		                   arena_printf(scan->texts.arena, "%.*s", STR_ARG(text)));
	return *known;
}

static void add_transfer(struct history_scan *scan, struct order_history *history,
                         struct logged_transfer logged, const char *source, struct run_header run)
{
	struct past_transfer *past, **link = &history->transfers;

	/* An undone transfer is forgotten, so that it does not hide an earlier correction. */
	while (*link && logged.is_void && str_eq_c(run.kind, RUN_UNDO))
		if (!(*link)->remover && transfer_supersedes(&logged, &(*link)->logged))
			*link = (*link)->earlier;
		else
			link = &(*link)->earlier;
	for (past = history->transfers; past; past = past->earlier)
		if (!past->remover && transfer_supersedes(&logged, &past->logged)) {
			past->remover = source;
			past->logged.is_deletion = logged.is_deletion;
		}
	if (logged.is_void)
		return;
	logged.id = intern(scan, logged.id);
	logged.payment_id = intern(scan, logged.payment_id);
	logged.currency = intern(scan, logged.currency);
	past = spill_arena_alloc(scan->baseline->context->rows, sizeof(*past));
	*past = (struct past_transfer){ history->transfers, logged, source, NULL, run.started_ms };
	history->transfers = past;
}

/* An undo also returns each fact to its earlier source, so a restored correction is protected.
 * Returns true if the event belongs to such an undo. */
static bool track_undo(struct order_history *history, uint32_t named, struct run_header run,
                       struct arena *arena)
{
	const struct order_history *before = history->before_import;

	if (!run.started_ms || !named || named == ALL_FACTS)
		return false;
	if (!str_eq_c(run.kind, RUN_UNDO) && history->import_ms != run.started_ms) {
		if (!before)
			history->before_import = arena_alloc(arena, sizeof(*history));
		*history->before_import = *history;
		history->import_ms = run.started_ms;
	}
	if (!before || !str_eq_c(run.kind, RUN_UNDO) || history->import_ms != run.started_ms)
		return false;
	history->sent = (history->sent & ~named) | (before->sent & named);
	history->corrected = (history->corrected & ~named) | (before->corrected & named);
	if (before->corrected & named)
		history->corrector = before->corrector;
	for (enum order_fact fact = 0; fact < ORDER_FACTS; fact++)
		if (named & FACT_BIT(fact))
			history->sent_digests[fact] = before->sent_digests[fact];
	return true;
}

static void add_facts(const struct import_input *input, struct order_history *history,
                      const struct event *event, const char *source, struct run_header run)
{
	struct order_facts facts = { .voided = false };
	uint32_t named = facts_apply_event(&facts, event);

	if (facts.order.has_as_of_ms) {
		/* A version corrects the facts that this source has sent, and can cancel the order. */
		history->corrected |= history->sent | FACT_BIT(FACT_CANCELLED);
		if (!history->corrector)
			history->corrector = source;
	}
	if (named == ALL_FACTS) {
		if (history->creator ||
		    (history->created_id && history->created_id != (int64_t)event->identity))
			return;
		history->creator = source;
	} else if (named & FACT_BIT(FACT_VOIDED)) {
		/* An import that restores a voided order takes the order over. */
		if (history->voider && !facts.voided && is_import_source(event->source))
			history->creator = source;
		history->voider = facts.voided ? source : NULL;
	}
	if (track_undo(history, named, run, input->context->memory))
		return;
	if (is_own_source(input, source)) {
		history->sent |= named;
		if (named != ALL_FACTS) /* A correction can arrive before its order. */
			history->corrected &= ~named;
		for (enum order_fact fact = 0; fact < ORDER_FACTS; fact++)
			if (named & FACT_BIT(fact))
				history->sent_digests[fact] =
					(uint32_t)fact_digest(fact, &facts, input->context->zone);
	} else if (named && named != ALL_FACTS) {
		history->corrected |= named;
		history->corrector = source;
	}
}

static void add_numbers(struct history_scan *scan, struct order_history *history,
                        const struct message *message)
{
	struct run_header run = order_log_run(message);
	struct recorded_numbers numbers = { history->numbers, run.started_ms,
		                            header_text(message, STR(IMPORT_NUMBERS_HEADER)) };

	if (numbers.digests.len) {
		numbers.digests = arena_str(scan->texts.arena, numbers.digests);
		history->numbers = ARENA_COPY(scan->texts.arena, numbers);
	} else if (numbers.earlier && numbers.earlier->import_ms == run.started_ms &&
	           str_eq_c(run.kind, RUN_UNDO)) {
		history->numbers = numbers.earlier->earlier;
	}
}

/* An older logic version ignores `as_of`, and lists a version as an ordinary event. */
static void mark_seen(struct order_baseline *order, const struct event *event)
{
	const struct record_type *type = input_find(orders_worker.inputs, event->type)->data;
	int64_t identity = (int64_t)event->identity;
	int64_t key = record_field(type, STR("as_of"))
	                      ? event_key(identity, record_int(type, event->data, "as_of", 0))
	                      : identity;

	for (uint32_t i = order->unseen_count; i-- > 0;)
		if (order->unseen_events[i] == key || order->unseen_events[i] == identity)
			order->unseen_events[i] = order->unseen_events[--order->unseen_count];
}

/* Decoding takes most of the time, so other producers' orders are skipped by their keys. */
static bool is_relevant(const struct history_scan *scan, const struct message *message)
{
	return !message->key.len || strchr("\"{", message->key.ptr[0]) ||
	       index_find(scan->baseline->input, RECORD_ORDER, message->key) ||
	       deletions_track(scan->deletions, message->key) ||
	       duplicates_track(scan->baseline->duplicates, message->key) ||
	       message_mentions(message, "/import");
}

static void on_record(void *self, const struct message *message)
{
	struct history_scan *scan = self;
	struct baseline *baseline = scan->baseline;
	struct import_record *record;
	struct order_history *history;
	struct logged_transfer transfer;
	struct event event;
	struct str order_id;

	arena_clear(baseline->context->batch);
	if (!is_relevant(scan, message) || !order_log_decode(baseline->context, message, &event))
		return;
	order_id = *(const struct str *)event.data;
	record = index_find(baseline->input, RECORD_ORDER, order_id);
	history = record ? baseline_order(baseline, record)->history : NULL;
	if (history) {
		mark_seen(baseline_order(baseline, record), &event);
		add_numbers(scan, history, message);
		if (str_eq(event.source, baseline->input->event_source))
			history->last_import_ms = str_eq_c(order_log_run(message).kind, RUN_UNDO)
			                                  ? 0
			                                  : order_log_run(message).started_ms;
	}
	baseline_note_files(baseline, message, &event);
	misread_add_order_event(baseline, message, &event);
	deletions_add_event(scan->deletions, message, &event);
	if (str_eq(event.source, baseline->input->event_source))
		identity_add_event(baseline, message);
	if (order_log_transfer(&event, &transfer)) {
		if (history)
			add_transfer(scan, history, transfer, intern(scan, event.source).ptr,
			             order_log_run(message));
		if (str_eq(event.source, baseline->input->event_source))
			moves_add_event(&scan->moves, order_id, &transfer,
			                order_log_run(message).started_ms);
		return;
	}
	if (history) {
		add_facts(baseline->input, history, &event, intern(scan, event.source).ptr,
		          order_log_run(message));
		history->predates_numbers |= str_eq_c(event.type, order_created_type.name) &&
		                             misread_is_possible(message);
	}
	if (!record || !(record->has_header || record->invalid)) {
		missing_add_event(baseline, &event);
		duplicates_add_event(baseline->duplicates, &event);
	}
}

static bool has_all_creators(struct baseline *baseline)
{
	FOR_EACH_RECORD (r, baseline->input, RECORD_ORDER) {
		const struct order_history *history = baseline_order(baseline, r)->history;

		if (history && !history->creator)
			return false;
	}
	return true;
}

static struct rc read_again(struct history_scan *scan, int64_t since_ms)
{
	struct baseline *baseline = scan->baseline;
	const struct destination *orders = &baseline->destinations[RECORD_ORDER];

	FOR_EACH_RECORD (r, baseline->input, RECORD_ORDER) {
		struct order_history *history = baseline_order(baseline, r)->history;

		if (history)
			*history = (struct order_history){ .created_id = history->created_id };
	}
	scan->moves = moves_new(scan->baseline);
	deletions_forget_events(scan->deletions);
	TRY(input_read_since(scan->baseline->context->session, &orders->consumer_group, since_ms,
	                     on_record, scan));
	deletions_evaluate(scan->deletions);
	return OK;
}

static struct rc check_for_lost_events(struct baseline *baseline)
{
	FOR_EACH_RECORD (r, baseline->input, RECORD_ORDER) {
		const struct order_baseline *order = baseline_order(baseline, r);

		if (order->is_created && (!order->history->creator || order->unseen_count))
			baseline->destinations[RECORD_ORDER].needs_history_check = true;
	}
	return baseline_check_history(baseline, RECORD_ORDER);
}

struct rc history_load(struct baseline *baseline)
{
	struct history_scan scan = { .baseline = baseline,
		                     .earliest_ms = INT64_MAX,
		                     .texts = ID_MAP(struct str, baseline->context->memory),
		                     .moves = moves_new(baseline),
		                     .deletions = deletions_new(baseline) };
	const struct destination *orders = &baseline->destinations[RECORD_ORDER];
	int32_t first_day;

	TRY(stored_orders_visit(baseline, "finding stored orders", NULL, survey_order, &scan));
	survey_receipts(&scan);
	if (scan.earliest_ms == INT64_MAX && !baseline_is_empty_period(baseline, ORDER_SECTIONS))
		return OK;
	baseline->coverage.has_sales |= baseline_is_empty_period(baseline, 1U << SECTION_ORDERS);
	baseline->coverage.has_credit_notes |=
		baseline_is_empty_period(baseline, 1U << SECTION_CREDIT_NOTES);
	if (baseline->input->covered_days.exists)
		include_time(&scan, baseline->input->covered_days.first * MS_PER_DAY);
	TRY(input_read_since(baseline->context->session, &orders->consumer_group,
	                     scan.earliest_ms - MARGIN_MS, on_record, &scan));
	if (missing_is_ignored(baseline) && !identity_is_decided(baseline->input) &&
	    identity_has_changed(baseline)) {
		baseline->overrides_keep = true;
		TRY(read_again(&scan, scan.earliest_ms - MARGIN_MS));
	}
	moves_resolve(&scan.moves);
	first_day = deletions_evaluate(scan.deletions);
	/* An order that was moved to a later date can be older than its date suggests. */
	if (!has_all_creators(baseline))
		TRY(read_again(&scan, 0));
	else if (!missing_is_ignored(baseline) && first_day < baseline->row_days.first &&
	         first_day * MS_PER_DAY < scan.earliest_ms)
		TRY(read_again(&scan, first_day * MS_PER_DAY - MARGIN_MS));
	for (enum section_kind section = SECTION_ORDERS; section <= SECTION_CREDITS; section++)
		misread_evaluate(baseline, section);
	baseline->repetition.was_confirmed = identity_confirms_repetitions(baseline);
	deletions_resolve(scan.deletions);
	return check_for_lost_events(baseline);
}
