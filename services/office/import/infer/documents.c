/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/infer/documents.h"

#include "services/office/import/infer/column_picks.h"
#include "services/office/import/infer/credit_column.h"
#include "services/office/import/infer/customer.h"
#include "services/office/import/infer/fields.h"
#include "services/office/import/infer/opt_outs.h"
#include "services/office/import/infer/status.h"
#include "services/office/import/vocabulary/consent.h"
#include "services/office/import/vocabulary/words.h"

static void put_money(struct draft *d, const char *field, const char *list)
{
	draft_put(d, field, draft_use(d, draft_choose_money(d, field, list)));
}

static const char *first_list(const struct draft *d, const char *preferred, const char *other)
{
	return draft_has(d, preferred) && !profile_pick(&d->profile, other) ? preferred : other;
}

static void put_kpis(struct draft *d)
{
	draft_section(d, "kpis");
	draft_put_required(d, "kpi_id", "kpi_id", COLUMN_TEXT);
	draft_put_required(d, "period", "period", COLUMN_TEXT);
	put_money(d, "value", "value");
	draft_put_optional(d, "scope");
	/* Another column could name a dealer or region, whose values are not the company's. */
	d->needs_answers = true;
	draft_question(d, "scope", NO_COLUMN, "Which column has the scope of the values?");
	draft_choice(d, "company", "None, they belong to the company", NULL, "");
	FOR_EACH_COLUMN (i, column, &d->profile)
		if (!d->used[i] && column->heading.len)
			draft_column_choice(d, "scope", i);
	if (!draft_has(d, "scope") && d->question.choice_count > 1)
		draft_put(d, "scope", draft_use(d, draft_column_of(d, draft_ask(d))));
}

/* A list of receipts can also have the date of each invoice. */
static const char *transfer_dates(const struct draft *d, bool are_refunds)
{
	const char *list = first_list(d, are_refunds ? "refunded_at" : "paid_at", "time");

	if (are_refunds || strcmp(list, "time") != 0 || !draft_has(d, "time"))
		return list;
	return first_list(d, "likely_receipt_date", list);
}

/* A transfer that has failed since the last export is removed by importing it with no amount. */
static void put_transfers(struct draft *d)
{
	bool are_refunds = d->document == DOCUMENT_REFUNDS;
	const char *section = are_refunds ? "refunds" : "payments";
	const char *fields = are_refunds ? "payment_id" : "customer_key";
	const char *id_field = are_refunds ? "refund_id" : "payment_id";
	unsigned order = NO_COLUMN, id, time;
	struct statuses statuses;

	draft_section(d, section);
	id = draft_put_required(d, id_field, id_field, COLUMN_TEXT);
	draft_put_optional(d, fields);
	if (are_refunds || draft_has(d, "order_id") || !customer_is_known(d))
		order = draft_put_required(d, "order_id", "order_id", COLUMN_TEXT);
	time = draft_put_required(d, "time", transfer_dates(d, are_refunds), COLUMN_DATE);
	put_money(d, "amount", first_list(d, are_refunds ? "refunded" : "paid_amount", "amount"));
	draft_put_optional(d, "currency");
	statuses = statuses_find(d);
	statuses_put_filters(d, &statuses);
	statuses_put_known(d);
	for (unsigned i = 0; i < statuses.count && time != NO_COLUMN; i++) {
		const char *failed = status_condition(d, &statuses.items[i], "is",
		                                      MEANING_BIT(STATUS_CANCELLED));

		if (!failed)
			continue;
		draft_section(d, section);
		draft_put(d, "where", failed);
		DRAFT_PUT(d, "where", "%s is not empty", draft_use(d, time));
		draft_put(d, id_field, draft_use(d, id));
		draft_put_optional(d, fields);
		draft_put(d, "order_id", draft_use(d, order));
		draft_put(d, "time", draft_use(d, time));
		draft_put(d, "amount", "0");
		draft_put_optional(d, "currency");
	}
}

static void put_sales(struct draft *d)
{
	if (!deals_propose(d))
		sales_propose(d);
}

static unsigned choose_referrer(struct draft *d)
{
	unsigned likely = draft_likely(d, "payee_id");

	if (draft_has(d, "payee_id"))
		return draft_find(d, "payee_id");
	draft_question(d, "payee_id", NO_COLUMN,
	               "Which column names the person who brought the customer?");
	draft_column_choices(d, "payee_id", COLUMN_TEXT);
	draft_widen_choices(d);
	draft_choice(d, "none", "None, so nobody earns commission", NULL, "");
	return draft_review_column(d, likely, ANSWER_SUGGESTED);
}

static void put_visits(struct draft *d)
{
	unsigned lead = draft_picked(d, "lead_id");

	draft_section(d, "visits");
	draft_put_required(d, "time", "time", COLUMN_DATE);
	draft_put_optional(d, "visit_id|consultant_id|channel_id|partner_id|project_id|product_id");
	if (customer_is_known(d) || !draft_has(d, "visit_id"))
		customer_put(d, customer_choose(d));
	if (lead != NO_COLUMN) {
		draft_put(d, "lead_id", draft_use(d, lead));
	}
	draft_put(d, "payee_id", draft_use(d, choose_referrer(d)));
	statuses_review_plain(d, NO_COLUMN, STR(""));
}

/* The choices are the activities that plans pay, but an answer can name any other. */
static struct str choose_activity(struct draft *d)
{
	const char *name = draft_plain(d, draft_answer(d, "activity"));

	draft_question(d, "activity", NO_COLUMN, "Which activity does each row record?");
	d->question.topic = TOPIC_DOCUMENT;
	if (*name)
		DRAFT_CHOICE(d, name, name, d->section, "activity = %s", name);
	FOR_EACH_IN_MAP (const struct used_field, needed, d->basis.needed) {
		name = draft_plain(d, str_from(needed->field, strlen(ACTIVITY_PREFIX)));
		if (str_starts(needed->field, STR(ACTIVITY_PREFIX)) && strcmp(name, "visit") != 0)
			DRAFT_CHOICE(d, name, name, d->section, "activity = %s", name);
	}
	name = d->question.choice_count == 1 ? d->question.choices->key.ptr : NULL;
	FOR_EACH_COLUMN (i, column, &d->profile) {
		const char *cell = DRAFT_TEXT(d, "{%s}", draft_heading(d, i));

		if (column->heading.len && column->type != COLUMN_DATE)
			DRAFT_CHOICE(d, cell,
			             DRAFT_MESSAGE(d, "As in the column %s", draft_heading(d, i)),
			             d->section, "activity = %s", cell);
	}
	return draft_review(d, name, ANSWER_SUGGESTED);
}

/* A list such as a roster names the person to pay in only some of its rows. */
static void put_activities(struct draft *d)
{
	struct str activity;
	const char *payee;

	draft_section(d, "activities");
	activity = choose_activity(d);
	draft_put(d, "activity", activity.len ? activity.ptr : NULL);
	draft_put_required(d, "activity_id", "activity_id", COLUMN_TEXT);
	draft_put_required(d, "time", "time", COLUMN_DATE);
	payee = draft_use(d, draft_put_required(d, "payee_id", "payee_id", COLUMN_TEXT));
	draft_put(d, "where", payee ? DRAFT_TEXT(d, "%s is not empty", payee) : NULL);
	draft_put_optional(d, "quantity|channel_id|project_id|product_id");
	statuses_review_plain(d, NO_COLUMN, STR(""));
}

static const struct {
	const char *key, *label;
	draft_writer *put;
} documents[DOCUMENT_KINDS] = {
	[DOCUMENT_SALES] = { "sales", "Orders, invoices or deals", put_sales },
	[DOCUMENT_CREDIT_NOTES] = { "credit_notes", "Credit notes, which lower sales",
	                            sales_propose },
	[DOCUMENT_PAYMENTS] = { "payments", "Payments from customers", put_transfers },
	[DOCUMENT_REFUNDS] = { "refunds", "Refunds to customers", put_transfers },
	[DOCUMENT_VISITS] = { "visits", "Visits by customers", put_visits },
	[DOCUMENT_ACTIVITIES] = { "activities", "Other activities, such as referrals",
	                          put_activities },
	[DOCUMENT_COSTS] = { "costs", "Marketing costs", marketing_put_costs },
	[DOCUMENT_KPIS] = { "kpis", "Values of KPIs", put_kpis },
	[DOCUMENT_MARKETING] = { "marketing", "A marketing report", NULL },
	[DOCUMENT_LEADS] = { "leads", "Sales leads", marketing_put_leads },
	[DOCUMENT_OPT_OUTS] = { "opt_outs", "Customers who have opted out", opt_outs_put_list },
};

/* A list of leads gives every row an ID, whereas only some sales come from a lead. */
static bool only_refers_to_leads(const struct draft *d)
{
	const struct profile *p = &d->profile;
	unsigned lead = draft_likely(d, "lead_id"), without_lead = 0;
	bool has_numbers = false;

	if (lead == NO_COLUMN || draft_has(d, "lead_stage"))
		return false;
	FOR_EACH_COLUMN (i, column, p)
		has_numbers |= i != lead && column_is_numeric(column);
	for (unsigned row = 0; row < p->sample_count; row++)
		without_lead += !profile_text(p, row, lead).len;
	return has_numbers &&
	       (draft_likely(d, "contract") != NO_COLUMN || without_lead > p->sample_count / 2);
}

static bool mentions_leads(const struct draft *d)
{
	FOR_EACH_COLUMN (i, column, &d->profile)
		if (word_occurs("about_lead", column->heading))
			return true;
	return false;
}

static bool lists_opt_outs(const struct draft *d)
{
	return draft_likely(d, "amount") == NO_COLUMN && draft_likely(d, "visit") == NO_COLUMN &&
	       !draft_has(d, "product_id") && !mentions_leads(d) && opt_outs_are_likely(d);
}

/* Addresses without a seller or an amount are not sales. The numbers in a mailing list, which
 * mentions consent, are not amounts. */
static bool lists_addresses(const struct draft *d)
{
	bool has_numbers = false, mentions_consent = false;

	FOR_EACH_COLUMN (i, column, &d->profile) {
		has_numbers |= column_is_numeric(column);
		mentions_consent |= consent_is_mentioned(column->heading);
	}
	return draft_has(d, "customer_hash") && !draft_has(d, "payee_id") &&
	       !draft_has(d, "product_id") && draft_likely(d, "amount") == NO_COLUMN &&
	       (mentions_consent || !has_numbers);
}

/* A till's receipts are sales, but they name a seller or a product instead of an invoice. A layout
 * that has been imported as sales keeps that meaning. */
static bool lists_receipts(const struct draft *d)
{
	unsigned receipt = draft_likely(d, "payment_id"), order = draft_find(d, "order_id");

	return receipt != NO_COLUMN && order != NO_COLUMN && order != receipt &&
	       !draft_has(d, "payee_id") && draft_likely(d, "payee_id") == NO_COLUMN &&
	       !answer_find(d->answers, STR("seller")).ptr && !draft_has(d, "product_id") &&
	       !draft_mapping_has(d->basis.earlier_mapping, "[orders]");
}

static enum document_kind recognize(const struct draft *d)
{
	bool has_seller = draft_has(d, "payee_id"), has_order = draft_has(d, "order_id");
	bool has_amount = draft_has(d, "amount") || answer_find(d->answers, STR("amount")).ptr ||
	                  draft_has(d, "unit_price");

	if (marketing_recognize(d))
		return DOCUMENT_MARKETING;
	if (draft_has(d, "stage") && (draft_has(d, "opportunity_id") || draft_has(d, "closed_at")))
		return DOCUMENT_SALES;
	if (draft_has(d, "cost_id"))
		return DOCUMENT_COSTS;
	if (draft_has(d, "kpi_id") && !has_order)
		return DOCUMENT_KPIS;
	if (draft_has(d, "refund_id") && !has_seller)
		return DOCUMENT_REFUNDS;
	if ((draft_has(d, "payment_id") && !has_seller && !draft_has(d, "product_id")) ||
	    lists_receipts(d))
		return DOCUMENT_PAYMENTS;
	if (!has_order && draft_likely(d, "credit_note") != NO_COLUMN)
		return DOCUMENT_CREDIT_NOTES;
	if (!has_amount && draft_likely(d, "amount") == NO_COLUMN &&
	    draft_likely(d, "leads") != NO_COLUMN)
		return DOCUMENT_LEADS;
	if (!has_order && !has_seller &&
	    (draft_likely(d, "advertising") != NO_COLUMN ||
	     (!has_amount && draft_likely(d, "amount") == NO_COLUMN &&
	      draft_likely(d, "campaign_id") != NO_COLUMN)) &&
	    draft_has(d, "advertising_cost") &&
	    (!has_amount || draft_find(d, "amount") == draft_find(d, "advertising_cost")))
		return DOCUMENT_COSTS;
	if (!has_amount && lists_opt_outs(d))
		return DOCUMENT_OPT_OUTS;
	if (has_order || has_amount)
		return DOCUMENT_SALES;
	if (draft_likely(d, "visit") != NO_COLUMN)
		return DOCUMENT_VISITS;
	if (only_refers_to_leads(d))
		return DOCUMENT_SALES;
	if (mentions_leads(d) && draft_likely(d, "amount") == NO_COLUMN)
		return DOCUMENT_LEADS;
	if (draft_likely(d, "lead_id") != NO_COLUMN)
		return DOCUMENT_LEADS;
	return lists_addresses(d) ? DOCUMENT_OPT_OUTS : DOCUMENT_SALES;
}

/* Any file could list sales, so that kind is evident only from the heading of its numbers. */
static bool is_evident(const struct draft *d, enum document_kind kind)
{
	unsigned id = draft_find(d, "order_id");

	if (kind == DOCUMENT_COSTS)
		return draft_has(d, "cost_id");
	if (kind == DOCUMENT_OPT_OUTS)
		return lists_opt_outs(d);
	if (kind == DOCUMENT_CREDIT_NOTES)
		return draft_has(d, "credited_order_id");
	if (kind == DOCUMENT_PAYMENTS)
		return draft_has(d, "payment_id");
	if (kind != DOCUMENT_SALES)
		return kind != DOCUMENT_VISITS;
	return draft_has(d, "stage") ||
	       (id != NO_COLUMN && word_rank("order_id", d->profile.columns[id].heading) &&
	        !word_rank("any_document", d->profile.columns[id].heading));
}

void documents_propose(struct draft *d)
{
	draft_writer *put_marketing = marketing_recognize(d);
	enum document_kind recognized = recognize(d);
	unsigned notes = credit_column_find(d);
	const char *suggested = documents[recognized].key;
	bool has_two_kinds = recognized == DOCUMENT_SALES && !draft_has(d, "stage") &&
	                     credit_column_numbers_all(d, notes);
	/* Only a file of credit notes has the question about the credited sale. */
	bool is_certain = has_two_kinds ? answer_find(d->answers, STR("credited")).len > 0
	                                : is_evident(d, recognized);
	struct str answer;

	/* An order's number does not make a row a sale, because a credit note names its order too. */
	if (has_two_kinds)
		suggested = notes == draft_likely(d, "credit_note") || d->basis.has_mapping
		                    ? documents[DOCUMENT_CREDIT_NOTES].key
		                    : NULL;
	draft_question(d, "document", NO_COLUMN, "What does the file list?");
	d->question.topic = TOPIC_DOCUMENT;
	for (enum document_kind kind = 0; kind < DOCUMENT_KINDS; kind++)
		if (documents[kind].put || put_marketing)
			draft_choice(d, documents[kind].key, documents[kind].label, NULL, "");
	answer = draft_review(d, suggested, is_certain ? ANSWER_EVIDENT : ANSWER_SUGGESTED);
	for (enum document_kind kind = 0; kind < DOCUMENT_KINDS; kind++)
		if (str_eq_c(answer, documents[kind].key))
			d->document = kind;
	d->reports_costs =
		d->document == DOCUMENT_MARKETING && marketing_writes_costs(put_marketing);
	credit_column_review(d, notes);
	column_picks_offer(d);
	if (d->document != DOCUMENT_MARKETING)
		documents[d->document].put(d);
	else if (put_marketing)
		put_marketing(d);
}
