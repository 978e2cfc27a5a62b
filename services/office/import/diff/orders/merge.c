/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/diff/orders/merge.h"

#include <stdlib.h>

#include "common/base/timestamp.h"
#include "services/lib/text/currency.h"
#include "services/office/import/diff/core/conflicts.h"
#include "services/office/import/diff/orders/lost_events.h"
#include "services/office/import/history/misread.h"
#include "services/office/import/model/revision.h"

#define MAX_CORRECTION_MS (180 * MS_PER_DAY)
/* An order whose date moves by more than this may be a monthly renewal with the same ID. */
#define MIN_RENEWAL_MS (27 * MS_PER_DAY)
#define MIN_INSTALMENT_MS (7 * MS_PER_DAY)

/* ---- orders ---- */

static bool replaces_fact(const struct diff *diff, enum order_fact fact,
                          const struct order_facts *stored, const struct order_facts *wanted)
{
	uint64_t digest = fact_digest(fact, stored, diff->context->zone);

	return digest && digest != fact_digest(fact, wanted, diff->context->zone);
}

static bool corrects_misread_date(const struct diff *diff, const struct order_facts *stored,
                                  const struct order_facts *wanted)
{
	return misread_dates(diff->input) &&
	       diff_same_day(diff, misread_corrected_ms(diff->baseline, stored->ordered_ms),
	                     wanted->ordered_ms);
}

/* Returns the fact that suggests that the files describe another sale, or else ORDER_FACTS. A file
 * without dates cannot create orders, so it always refers to the stored ones. */
static enum order_fact find_clash(const struct diff *diff, const struct row *header,
                                  const struct order_facts *stored,
                                  const struct order_facts *wanted)
{
	static const enum order_fact identifying[] = { FACT_PRICE, FACT_DATE, FACT_SELLERS,
		                                       FACT_CUSTOMER };
	const struct order_history *history = diff->past->history;

	/* Some systems start their numbers again each year. */
	if (history->creator &&
	    llabs(stored->ordered_ms - wanted->ordered_ms) > MAX_CORRECTION_MS &&
	    stored->order.amount_minor != wanted->order.amount_minor &&
	    !corrects_misread_date(diff, stored, wanted))
		return FACT_DATE;
	if (!history->creator || is_own_source(diff->input, history->creator) || !header ||
	    !row_maps(header, FLD_TIME))
		return ORDER_FACTS;
	for (size_t i = 0; i < ARRAY_LENGTH(identifying); i++) {
		enum order_fact fact = identifying[i];

		if (!(history->sent & FACT_BIT(fact)) &&
		    (fact == FACT_PRICE ? stored->order.amount_minor != wanted->order.amount_minor
		                        : replaces_fact(diff, fact, stored, wanted)))
			return fact;
	}
	return ORDER_FACTS;
}

/* Returns true if the files' order replaces the stored one. */
static bool merge_clash(struct diff *diff, const struct row *header, enum order_fact fact,
                        const struct order_facts *stored, const struct order_facts *wanted)
{
	struct import_change change = fact_change(fact, stored, wanted, diff->context);

	change.source = diff->past->history->creator;
	if (diff_same_day(diff, stored->ordered_ms, wanted->ordered_ms) &&
	    conflict_choose_policy(diff, change, true) == CONFLICTS_OVERWRITE)
		return true;
	if (conflict_policy(diff) == CONFLICTS_STOP)
		row_error(header, FLD_ORDER_ID,
		          "%s created an order with this ID, whose %.*s is %.*s: if it is "
		          "another sale, add a prefix to order_id in the mapping, or else "
		          "pass --conflicts keep or --conflicts overwrite",
		          change.source, STR_ARG(change.field), STR_ARG(change.before));
	return merge_conflict(diff, header, change);
}

/* Files that covered the stored day would show that it no longer has this sale. */
static bool may_be_later_invoice(const struct diff *diff, const struct order_facts *stored,
                                 const struct order_facts *wanted)
{
	return wanted->ordered_ms - stored->ordered_ms > MIN_INSTALMENT_MS &&
	       zone_day(diff->context->zone, stored->ordered_ms) <
	               diff->baseline->order_days.first &&
	       diff->baseline->has_new_orders;
}

static bool resembles_another_sale(const struct diff *diff, const struct order_facts *stored,
                                   const struct order_facts *wanted)
{
	return !diff_same_day(diff, stored->ordered_ms, wanted->ordered_ms) &&
	       !corrects_misread_date(diff, stored, wanted) &&
	       (llabs(stored->ordered_ms - wanted->ordered_ms) > MIN_RENEWAL_MS ||
	        may_be_later_invoice(diff, stored, wanted) ||
	        stored->order.amount_minor != wanted->order.amount_minor ||
	        replaces_fact(diff, FACT_CUSTOMER, stored, wanted));
}

/* A reused name or a reassigned deal looks like a correction, but removes earned commission. */
static void warn_if_replaced(const struct diff *diff, const struct row *header,
                             const struct order_facts *stored, const struct order_facts *wanted)
{
	struct import_context *context = diff->context;
	struct import_change change;

	if (context->checked || !diff->exists || stored->voided || diff->record->invalid)
		return;
	if (!diff->baseline->confirms_replacements &&
	    resembles_another_sale(diff, stored, wanted)) {
		change = fact_change(FACT_DATE, stored, wanted, context);
		import_assume_for(context, ASSUMED_REPLACEMENT, diff->record->id);
		IMPORT_WARN(context,
		            "order %.*s of %.*s replaces the stored order of %.*s; if they are "
		            "different sales, map a unique ID as order_id",
		            STR_ARG(diff->record->id), STR_ARG(change.after),
		            STR_ARG(change.before));
	}
	if (replaces_fact(diff, FACT_SELLERS, stored, wanted)) {
		change = fact_change(FACT_SELLERS, stored, wanted, context);
		/* A CRM also changes the owner of a won deal when it hands the account over. */
		if (header && row_file(header)->mapped[SECTION_DEALS])
			conflict_assume(diff, change, true);
		IMPORT_WARN(context,
		            "the commission on order %.*s moves from \"%.*s\" to \"%.*s\"; if only "
		            "its owner changed, map the original seller as payee_id",
		            STR_ARG(diff->record->id), STR_ARG(change.before),
		            STR_ARG(change.after));
	}
	/* The list of changes cannot show whether two hashes belong to the same customer. */
	if (header && header->values[FLD_CUSTOMER_HASH] && !header->values[FLD_CUSTOMER_KEY] &&
	    replaces_fact(diff, FACT_CUSTOMER, stored, wanted))
		IMPORT_WARN(
			context,
			"the hash of the customer of order %.*s differs from the stored key; if "
			"the customer is the same, use the hash key and column of the earlier "
			"import",
			STR_ARG(diff->record->id));
}

/* A fact is safe to change only if a remaining event shows that this source set its value. */
static void merge_facts_without_history(struct diff *diff, const struct row *header,
                                        const struct order_facts *stored,
                                        struct order_facts *wanted)
{
	const struct order_history *history = diff->past->history;

	for (enum order_fact fact = 0; fact < ORDER_FACTS; fact++) {
		uint64_t digest = fact_digest(fact, stored, diff->context->zone);

		if (digest == fact_digest(fact, wanted, diff->context->zone) ||
		    ((history->sent & FACT_BIT(fact)) &&
		     history->sent_digests[fact] == (uint32_t)digest))
			continue;
		if (!merge_without_history(diff, header,
		                           fact_change(fact, stored, wanted, diff->context)))
			fact_copy(fact, stored, wanted);
	}
}

static void merge_removed_payee(struct diff *diff, const struct row *header, enum order_fact fact,
                                struct str payee_id, const struct order_facts *stored,
                                struct order_facts *wanted)
{
	if (payee_is_erased(diff->context, payee_id) &&
	    !merge_erased_payee(diff, header, fact_change(fact, stored, wanted, diff->context),
	                        payee_id))
		fact_copy(fact, stored, wanted);
}

static void merge_removed_payees(struct diff *diff, const struct row *header,
                                 const struct order_facts *stored, struct order_facts *wanted)
{
	FOR_EACH (const struct order_created_split, split, stored->order.splits)
		if (!FIND_BY(wanted->order.splits, payee_id, split->payee_id))
			merge_removed_payee(diff, header, FACT_SELLERS, split->payee_id, stored,
			                    wanted);
	FOR_EACH (const struct order_created_overlay, overlay, stored->order.overlays)
		if (!FIND_BY(wanted->order.overlays, payee_id, overlay->payee_id))
			merge_removed_payee(diff, header, FACT_OVERLAYS, overlay->payee_id, stored,
			                    wanted);
}

bool merge_facts(struct diff *diff, const struct row *header, const struct order_facts *stored,
                 struct order_facts *wanted)
{
	const struct order_history *history = diff->past->history;
	struct import_context *context = diff->context;
	struct import_change change;
	enum order_fact fact;

	if (!history)
		return true;
	if (order_lacks_events(diff))
		merge_facts_without_history(diff, header, stored, wanted);
	fact = diff->restoring ? ORDER_FACTS : find_clash(diff, header, stored, wanted);
	if (fact < ORDER_FACTS && !merge_clash(diff, header, fact, stored, wanted))
		return false;
	for (fact = 0; fact < ORDER_FACTS; fact++) {
		bool sent = (history->sent & FACT_BIT(fact)) != 0;
		uint64_t stored_digest, wanted_digest;

		if (!(history->corrected & FACT_BIT(fact)) ||
		    (fact == FACT_VOIDED && (diff->restoring || wanted->voided)))
			continue;
		stored_digest = fact_digest(fact, stored, context->zone);
		wanted_digest = fact_digest(fact, wanted, context->zone);
		if (stored_digest == wanted_digest ||
		    (sent && history->sent_digests[fact] == (uint32_t)stored_digest))
			continue;
		change = fact_change(fact, stored, wanted, context);
		change.source = history->corrector;
		if (!merge_correction(diff, header, change,
		                      !sent || history->sent_digests[fact] !=
		                                       (uint32_t)wanted_digest))
			fact_copy(fact, stored, wanted);
	}
	merge_removed_payees(diff, header, stored, wanted);
	warn_if_replaced(diff, header, stored, wanted);
	return !(stored->voided && wanted->voided);
}

/* ---- payments, refunds and credits ---- */

static struct str dated_text(const struct diff *diff, struct dated_amount value)
{
	struct import_context *context = diff->context;
	struct str amount = amount_text(context->batch, value.amount_minor, diff->currency);
	struct period_name day = period_of(PERIOD_DAY, zone_day(context->zone, value.at_ms));

	return value.amount_minor
	               ? arena_printf(context->batch, "%.*s (%s)", STR_ARG(amount), day.text)
	               : STR("");
}

struct import_change transfer_change(const struct diff *diff, enum transfer_kind kind,
                                     struct str name, struct dated_amount before,
                                     struct dated_amount after)
{
	return (struct import_change){ .field = str_from_c(transfer_kind_names[kind]),
		                       .item_id = name,
		                       .before = dated_text(diff, before),
		                       .after = dated_text(diff, after) };
}

static const struct past_transfer *transfers_of(const struct diff *diff)
{
	return diff->past->history ? diff->past->history->transfers : NULL;
}

static bool is_named(const struct past_transfer *past, enum transfer_kind kind, struct str name)
{
	return past->logged.kind == kind &&
	       str_eq(revision_base(past->logged.id), revision_base(name));
}

static bool was_voided_by_hand(const struct past_transfer *past)
{
	return past->remover && !past->logged.is_deletion &&
	       !is_import_source(str_from_c(past->remover));
}

/* Another source has reported the same amount for a transfer that only imports have removed. */
static bool is_confirmed_restoration(const struct diff *diff, enum transfer_kind kind,
                                     struct str name, int64_t amount_minor)
{
	bool is_reported = false, is_removed = false;

	for (const struct past_transfer *past = transfers_of(diff); past; past = past->earlier) {
		if (!is_named(past, kind, name))
			continue;
		if (past->remover && !is_own_source(diff->input, past->remover))
			return false;
		is_removed |= past->remover != NULL;
		is_reported |= !past->remover && past->logged.amount_minor == amount_minor;
	}
	return is_removed && is_reported;
}

bool merge_transfer(struct diff *diff, const struct row *row, const struct order *order,
                    enum transfer_kind kind, struct str name, struct dated_amount stored,
                    struct dated_amount wanted)
{
	struct dated_amount sent = { 0, 0 };
	struct import_change change;
	const char *writer = NULL;

	if (transfer_lacks_events(diff, order, kind, name, stored.amount_minor))
		return merge_without_history(diff, row,
		                             transfer_change(diff, kind, name, stored, wanted));

	for (const struct past_transfer *past = transfers_of(diff); past; past = past->earlier) {
		if (!is_named(past, kind, name))
			continue;
		if (!writer)
			writer = past->remover ? past->remover : past->sender;
		/* A refund has one part for each of its payments. */
		if (is_own_source(diff->input, past->sender) &&
		    !is_own_source(diff->input, past->remover) &&
		    (!sent.at_ms || kind == TRANSFER_REFUND))
			sent = (struct dated_amount){ sent.amount_minor + past->logged.amount_minor,
				                      past->logged.at_ms };
	}
	if (!writer || is_own_source(diff->input, writer) ||
	    (!stored.amount_minor && !sent.at_ms && is_import_source(str_from_c(writer))))
		return true;
	if (!stored.amount_minor && is_confirmed_restoration(diff, kind, name, wanted.amount_minor))
		return true;
	change = transfer_change(diff, kind, name, stored, wanted);
	change.source = writer;
	if (sent.amount_minor == wanted.amount_minor &&
	    diff_same_day(diff, sent.at_ms, wanted.at_ms))
		return merge_correction(diff, row, change, false);
	return (sent.amount_minor && sent.amount_minor == stored.amount_minor &&
	        diff_same_day(diff, sent.at_ms, stored.at_ms)) ||
	       merge_conflict(diff, row, change);
}

bool merge_inferred_payment(struct diff *diff, const struct row *row, struct dated_amount stored,
                            struct dated_amount wanted)
{
	bool is_known_day = false;
	struct import_change change;
	const char *remover = NULL;

	for (const struct past_transfer *past = transfers_of(diff); past; past = past->earlier) {
		if (past->logged.kind != TRANSFER_PAYMENT)
			continue;

		if (was_voided_by_hand(past))
			remover = past->remover;
		is_known_day |= diff_same_day(diff, past->logged.at_ms, wanted.at_ms);
	}
	if (!remover)
		return true;
	change = transfer_change(diff, TRANSFER_PAYMENT, INFERRED_PAYMENT, stored, wanted);
	change.source = remover;
	return merge_correction(diff, row, change, !is_known_day);
}

bool merge_is_imported(const struct diff *diff, struct str id)
{
	for (const struct past_transfer *past = transfers_of(diff); past; past = past->earlier)
		if (str_eq(past->logged.id, id) && is_import_source(str_from_c(past->sender)))
			return true;
	return false;
}

int64_t merge_refund_imported_ms(const struct diff *diff, struct str name)
{
	for (const struct past_transfer *past = transfers_of(diff); past; past = past->earlier)
		if (is_named(past, TRANSFER_REFUND, name))
			return past->imported_ms;
	return 0;
}

int64_t merge_voided_refunds(const struct diff *diff, struct str name)
{
	int64_t total_minor = 0;

	for (const struct past_transfer *past = transfers_of(diff); past; past = past->earlier)
		if (is_named(past, TRANSFER_REFUND, name) && was_voided_by_hand(past))
			total_minor += past->logged.amount_minor;
	return total_minor;
}
