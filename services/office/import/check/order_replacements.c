/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/check/order_replacements.h"

#include "common/base/message_text.h"
#include "services/office/import/history/document_numbers.h"
#include "services/office/import/model/late_questions.h"
#include "services/office/import/vocabulary/cell.h"
#include "services/office/import/vocabulary/words.h"

static const struct import_change *find_change(const struct diff *diff, const char *field)
{
	FOR_EACH_N (const struct import_change, change, diff->changes, diff->change_count)
		if (change->outcome == CHANGE_APPLIED && str_eq_c(change->field, field))
			return change;
	return NULL;
}

static void add_change(struct replacement_evidence *evidence, const struct diff *diff,
                       const struct import_change *change, struct str heading)
{
	struct arena *arena = diff->context->memory;

	if (evidence->changed++)
		return;
	evidence->heading = arena_str(arena, heading);
	evidence->example = arena_printf(arena, "%.*s", STR_ARG(diff->record->id));
	if (change)
		evidence->example = arena_printf(arena, "%s: %.*s -> %.*s", evidence->example.ptr,
		                                 STR_ARG(change->before), STR_ARG(change->after));
}

static void add_stored(struct order_replacements *orders, const struct diff *diff,
                       bool has_order_totals)
{
	const struct order_history *history = diff->past->history;
	const struct import_change *amount = find_change(diff, "amount"),
				   *time = find_change(diff, "time"),
				   *change = amount ? amount : time;
	struct number_comparison numbers = { 0 };
	struct number_comparison document = document_numbers_compare(diff->rows, history, true);

	if (change || history->numbers)
		numbers = document_numbers_compare(diff->rows, history, false);
	if (document.different.ptr && (change || !has_order_totals)) {
		add_change(&orders->documents, diff, change, document.different);
	} else if (!change && !has_order_totals &&
	           document_numbers_may_be_second(diff->baseline, diff->past, document)) {
		add_change(&orders->unrecorded, diff, change, document.unrecorded);
		diff->baseline->repetition.is_confirmed |=
			baseline_confirms_repetition(diff->baseline);
	} else if (!change) {
		/* A column that changes in unchanged orders, such as a row number, is no ID. */
		orders->renumbered.unchanged += numbers.different.ptr != NULL;
		orders->uncertain.unchanged++;
	} else if (document.unrecorded.ptr) {
		add_change(time ? &orders->documents : &orders->uncertain, diff, change,
		           document.unrecorded);
	} else if (numbers.different.ptr) {
		add_change(&orders->renumbered, diff, change, numbers.different);
	} else if (diff->baseline->has_new_layout && diff->input->mapping->is_proposed &&
	           !row_mapping(diff->header)->source.len &&
	           (numbers.unrecorded.ptr || (amount && time && !numbers.same.ptr))) {
		add_change(&orders->uncertain, diff, change, numbers.unrecorded);
	}
}

/* A refund without a number of its own has the ID ORDER-DATE, which a second refund shares. */
static bool replaces_refund(const struct diff *diff, const struct import_change *change)
{
	struct str id = change->item_id;
	int32_t day;

	return change->outcome == CHANGE_APPLIED && str_eq_c(change->field, "credit") &&
	       change->before.len && change->after.len && str_starts(id, diff->record->id) &&
	       cell_day(str_from(id, diff->record->id.len + 1), DATES_UNKNOWN, &day) != DATE_NONE;
}

/* Files that repeat the sale or another record would also list the first refund. */
static void add_refunds(struct order_replacements *orders, const struct diff *diff)
{
	orders->refunds.unchanged += diff->kind == RECORD_ORDER && diff->exists && !diff->events;
	FOR_EACH_N (const struct import_change, change, diff->changes, diff->change_count)
		if (!diff->header && replaces_refund(diff, change))
			add_change(&orders->refunds, diff, change, STR(""));
}

static bool repeats_totals(const struct import_proposal *proposal)
{
	FOR_EACH_N (const struct import_question, question, proposal->review,
	            proposal->review_count)
		if (str_eq_c(question->id, "repeated") && question->origin == ANSWER_GIVEN)
			return true;
	return false;
}

void order_replacements_add(struct order_replacements *orders, const struct diff *diff,
                            const struct import_proposal *proposal)
{
	const struct order_history *history;
	struct str merged;

	add_refunds(orders, diff);
	if (!document_numbers_apply(diff->header) || diff->record->credit_note)
		return;
	history = diff->past->history;
	merged = document_numbers_merged(diff->rows);
	if (merged.ptr && !diff->cancelled && !repeats_totals(proposal))
		add_change(&orders->documents, diff, NULL, merged);
	else if (diff->exists && !diff->restoring && history &&
	         is_own_source(diff->input, history->creator))
		add_stored(orders, diff, repeats_totals(proposal));
}

static void ask(struct import_proposal *proposal, struct str heading, struct arena *arena)
{
	struct str answer = proposal->stored_orders, key = answer;
	struct import_choice choices[] = {
		{ .key = STR(ORDERS_REPLACED),
		  .label = STR("The rows correct or repeat the orders") },
		{ .key = STR(ORDERS_CREDITED), .label = STR("The rows are credit notes for them") },
		{ .key = STR(ORDERS_ADDED), .label = STR("The rows are further sales") },
	};
	char buffer[SHEET_NAME_BYTES];

	/* An answer names the column, because a proposal cannot see the stored orders. */
	str_split(&key, '.');
	if (heading.len)
		key = word_key(heading, buffer);
	for (size_t i = 1; key.len && i < ARRAY_LENGTH(choices); i++)
		choices[i].key = arena_printf(arena, "%s.%.*s", choices[i].key.ptr, STR_ARG(key));
	late_question_add(
		proposal,
		(struct import_question){
			.id = STR(STORED_ORDERS),
			.text = STR("These orders already have other rows. What are the new rows?"),
			.choices = ARENA_COPY(arena, choices),
			.choice_count = (unsigned)ARRAY_LENGTH(choices) - !key.len,
			.selected = answer,
			.origin = answer.len ? ANSWER_GIVEN : ANSWER_NONE },
		arena);
}

static struct rc check_refunds(const struct replacement_evidence *refunds,
                               const struct import_input *input)
{
	if (refunds->changed <= refunds->unchanged || input->context->request->is_comparison ||
	    input->mapping->policies[POLICY_CONFLICTS] == CONFLICTS_OVERWRITE)
		return OK;
	return rc_fail(
		RC_DATA,
		"nothing was imported: the files would replace %u of the stored refunds (%s); "
		"list all refunds of a sale's day in one file, or pass --conflicts overwrite "
		"for corrections",
		refunds->changed, refunds->example.ptr);
}

struct rc order_replacements_check(const struct order_replacements *orders,
                                   const struct import_input *input,
                                   struct import_proposal *proposal)
{
	const struct replacement_evidence *evidence =
		orders->documents.changed                                   ? &orders->documents
		: orders->unrecorded.changed                                ? &orders->unrecorded
		: orders->renumbered.changed > orders->renumbered.unchanged ? &orders->renumbered
									    : &orders->uncertain;
	bool is_settled = evidence->changed <= evidence->unchanged ||
	                  str_eq_c(proposal->stored_orders, ORDERS_REPLACED) ||
	                  input->mapping->policies[POLICY_CONFLICTS] == CONFLICTS_OVERWRITE;
	const struct import_question *question;
	struct str problem;

	if (input->mapping->is_proposed && (proposal->stored_orders.len || !is_settled))
		ask(proposal, evidence->heading, input->context->memory);
	if (is_settled)
		return check_refunds(&orders->refunds, input);
	if (!evidence->heading.len)
		return rc_fail(RC_DATA,
		               "nothing was imported: the files would replace %u of the stored "
		               "orders (%s), but have a new layout; pass --answer "
		               "stored_orders=replace for corrections, stored_orders=credit for "
		               "credit notes, or document=payments for payments",
		               evidence->changed, evidence->example.ptr);
	if (evidence == &orders->unrecorded)
		problem = message_printf(
			input->context->memory,
			"\"%.*s\" was not recorded for %u of the stored orders (%s), "
			"so each row can repeat its order or be a second document",
			STR_ARG(evidence->heading), evidence->changed, evidence->example.ptr);
	else
		problem = message_printf(
			input->context->memory,
			"\"%.*s\" suggests that %u of the orders (%s) have a second document",
			STR_ARG(evidence->heading), evidence->changed, evidence->example.ptr);
	if (!input->mapping->is_proposed)
		return rc_fail(
			RC_DATA,
			"nothing was imported: %s; pass --conflicts overwrite if the rows correct "
			"or repeat the orders, or map that column as order_id",
			problem.ptr);
	question = &proposal->review[proposal->review_count - 1];
	return rc_fail(RC_DATA,
	               "nothing was imported: %s; pass --answer stored_orders=replace "
	               "for corrections or repetitions, stored_orders=%s for credit notes, "
	               "stored_orders=%s for further sales, or document=payments for payments",
	               problem.ptr, question->choices[1].key.ptr, question->choices[2].key.ptr);
}
