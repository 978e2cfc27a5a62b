/* SPDX-License-Identifier: Apache-2.0 */
#include "services/lib/pay/advances.h"

#include <inttypes.h>

#include "common/base/array.h"
#include "common/domain/money.h"
#include "common/domain/payee.h"
#include "services/commissions/advance.h"
#include "services/lib/pay/close_preview.h"
#include "services/lib/pay/journal.h"
#include "services/lib/pay/payroll_file.h"
#include "services/lib/query/shards.h"
#include "services/lib/table/currency.h"
#include "services/shared/fold.h"

/* ---- the amounts ---- */

static void append(struct advances *list, struct advance_paid advance, struct arena *arena)
{
	advance.payee_id = arena_str(arena, advance.payee_id);
	ARENA_APPEND(arena, *list, advance);
	list->total_minor += advance.amount_minor;
	list->partners_minor += payee_partner(advance.payee_id).ptr ? advance.amount_minor : 0;
}

/* The previewed closes have deducted the outstanding advances, so their payouts are still owed. */
struct advances advances_of_preview(struct close_preview *p, struct arena *arena)
{
	struct advances list = { 0 };

	for (uint32_t i = 0; i < p->participants.payees.count; i++) {
		struct advance_paid advance = { .payee_id = p->participants.payees.items[i] };

		for (int32_t day = reference_open_day(&p->latest); day <= p->request.first_day;
		     day = period_end(PERIOD_MONTH, day)) {
			struct period_name month = period_of(PERIOD_MONTH, day);
			const struct pay *pay = close_preview_entity(
				p, &pay_entity, advance.payee_id, period_str(&month));

			advance.entitled_minor += pay ? GROSS_MINOR(pay) : 0;
			advance.amount_minor += pay ? pay->settled_minor : 0;
		}
		if (advance.amount_minor > 0)
			append(&list, advance, arena);
	}
	return list;
}

struct rc advances_read(struct query *q, const struct reference_snapshot *snapshot,
                        const struct payroll_advanced *run, struct advances *out)
{
	const struct str_list *payees = &snapshot->participants.payees;
	const struct advance_paid **all = arena_alloc(q->arena, payees->count * sizeof(void *));

	*out = (struct advances){ 0 };
	for (uint32_t i = 0; i < payees->count; i++)
		all[i] = QUERY_RECORD(q, advance_paid,
		                      KEY(KEY_ADVANCE, payees->items[i], run->run_id));
	TRY(query_run_complete(q, &commissions_worker, ALL_SHARDS));
	for (uint32_t i = 0; i < payees->count; i++)
		if (query_found(all[i]))
			append(out, *all[i], q->arena);
	if (out->count < run->advances)
		return rc_fail(RC_TRY_AGAIN,
		               "Redis has %u of %" PRId64 " advances of this run: wait for "
		               "tally-commissions to catch up, or run tallyctl verify",
		               out->count, run->advances);
	return OK;
}

/* ---- files ---- */

/* The last `amounts` columns are money, and the others are text. */
static void begin_table(const struct advances_export *e, const char *const *titles, unsigned count,
                        unsigned amounts, struct table_writer *w)
{
	struct workbook_column *columns = arena_alloc(w->arena, count * sizeof(*columns));
	unsigned decimals = currency_decimals(company_currency_at(e->reference, e->run->time_ms));

	for (unsigned i = 0; i < count; i++)
		columns[i] = (struct workbook_column){ str_from_c(titles[i]),
			                               i + amounts < count ? WORKBOOK_TEXT
			                                                   : WORKBOOK_AMOUNT,
			                               decimals };
	for (unsigned i = 0; e->xlsx && e->translator && i < count; i++)
		columns[i].title = e->translator->translate(e->translator->self, columns[i].title);
	w->columns = columns;
	w->column_count = count;
	table_writer_begin(w, e->xlsx);
}

static void put_run(const struct advances_export *e, struct table_writer *w)
{
	struct period_name date =
		period_of(PERIOD_DAY, business_day(e->reference, e->run->time_ms));

	table_writer_text(w, e->run->run_id);
	table_writer_text(w, period_str(&date));
	table_writer_text(w, company_currency_at(e->reference, e->run->time_ms));
}

static void write_payments(const struct advances_export *e, struct table_writer *w)
{
	static const char *const titles[] = { "payee_id", "name",     "run_id",
		                              "date",     "currency", "amount" };

	begin_table(e, titles, ARRAY_LENGTH(titles), 1, w);
	FOR_EACH (const struct advance_paid, advance, *e->advances) {
		if (e->file != (payee_partner(advance->payee_id).ptr ? ADVANCES_OF_PARTNERS
		                                                     : ADVANCES_OF_PEOPLE))
			continue;
		table_writer_text(w, advance->payee_id);
		table_writer_text(w, reference_name(e->reference, STR("payee"), advance->payee_id));
		put_run(e, w);
		table_writer_number(w, WORKBOOK_AMOUNT, advance->amount_minor);
	}
}

static void write_journal(const struct advances_export *e, struct table_writer *w)
{
	static const char *const titles[] = { "team_id",  "account", "run_id", "date",
		                              "currency", "debit",   "credit" };
	struct journal journal = journal_of_run(e->reference, e->run->time_ms, e->advances->items,
	                                        e->advances->count, w->arena);

	begin_table(e, titles, ARRAY_LENGTH(titles), 2, w);
	FOR_EACH_N (const struct journal_entry, entry, journal.entries, journal.count) {
		table_writer_text(w, entry->team_id);
		table_writer_text(w, str_from_c(entry->account));
		put_run(e, w);
		table_writer_number(w, WORKBOOK_AMOUNT, money_max(0, entry->debit_minor));
		table_writer_number(w, WORKBOOK_AMOUNT, money_max(0, -entry->debit_minor));
	}
}

void advances_write(const struct advances_export *e, struct table_writer *w)
{
	(e->file == ADVANCES_JOURNAL ? write_journal : write_payments)(e, w);
}
