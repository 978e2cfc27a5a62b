/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/accounts/payroll.h"

#include <inttypes.h>

#include "common/domain/payee.h"
#include "services/lib/query/shards.h"

struct rc month_argument(const char *text, int32_t *first_day)
{
	if (!text || !month_parse(str_from_c(text), first_day))
		return rc_fail(RC_USAGE, "%s: not a month such as 2026-03",
		               text ? text : "missing argument");
	return OK;
}

void payout_balances_add(struct payout_balances *sums, const struct statement_issued *s)
{
	sums->deferred_minor += s->deferred_minor;
	if (s->deferred_minor < 0)
		sums->included_minor -= s->deferred_minor;
	sums->balance_minor += s->balance_minor;
	sums->owed_minor += s->owed_minor;
	sums->any |= s->has_deferred_minor || s->has_balance_minor || s->has_owed_minor;
}

void payout_balances_put_json(const struct payout_balances *sums, struct json *j)
{
	if (sums->deferred_minor)
		json_put_i64(j, "deferred", sums->deferred_minor);
	if (sums->balance_minor)
		json_put_i64(j, "balance", sums->balance_minor);
	if (sums->owed_minor)
		json_put_i64(j, "owed", sums->owed_minor);
}

void payroll_append(struct payroll *payroll, const struct statement_issued *statement)
{
	payroll->statements[payroll->count++] = statement;
	payroll->settled_minor += statement->settled_minor;
	payroll->has_draws |= statement->has_draw_minor || statement->has_advanced_minor;
	payroll->has_advances |= statement->has_advanced_minor;
	payout_balances_add(&payroll->balances, statement);
}

struct rc payroll_read_issued(struct query *q, const struct reference_snapshot *snapshot,
                              int32_t first_day, struct payroll *out)
{
	const struct str_list *payees = &snapshot->participants.payees;
	const struct statement_issued **all = arena_alloc(q->arena, payees->count * sizeof(void *));
	struct period_name month = period_of(PERIOD_MONTH, first_day);

	*out = (struct payroll){ .statements = all };
	for (uint32_t i = 0; i < payees->count; i++)
		all[i] = QUERY_RECORD(q, statement_issued,
		                      KEY(KEY_STATEMENT, payees->items[i], period_str(&month)));
	TRY(query_run_complete(q, &commissions_worker, ALL_SHARDS));
	for (uint32_t i = 0; i < payees->count; i++)
		if (query_found(all[i]))
			payroll_append(out, all[i]);
	return OK;
}

struct rc payroll_check_closed(const struct reference_snapshot *snapshot, int32_t first_day)
{
	const struct month_closure *closed = snapshot_closed_month(snapshot, first_day);
	struct period_name name = period_of(PERIOD_MONTH, first_day);
	struct str month = period_str(&name);

	if (!closed && first_day < reference_open_day(&snapshot->reference))
		return rc_fail(RC_REFUSED,
		               "%.*s has no statements: it was closed together with a later month",
		               STR_ARG(month));
	if (!closed)
		return rc_fail(RC_REFUSED, "%.*s is not closed: run tallyctl period close %.*s",
		               STR_ARG(month), STR_ARG(month));
	if (closed->statements < 0)
		return rc_fail(RC_TRY_AGAIN,
		               "statements of %.*s are missing: run tallyctl period close %.*s",
		               STR_ARG(month), STR_ARG(month));
	return OK;
}

struct rc payroll_check_no_close(const struct reference_snapshot *snapshot)
{
	const struct month_closure *latest =
		snapshot->closed_count ? &snapshot->closed[snapshot->closed_count - 1] : NULL;

	if (latest && latest->statements < 0)
		return rc_fail(RC_REFUSED,
		               "the previous close did not finish: run tallyctl period close %s",
		               period_of(PERIOD_MONTH, latest->first_day).text);
	return OK;
}

bool payroll_is_closing(const struct query *parent, const struct reference_snapshot *snapshot,
                        int32_t first_day)
{
	const struct month_closure *closed = snapshot_closed_month(snapshot, first_day);
	struct query q = query_on(parent->reader, parent->arena);
	struct payroll issued;

	if (first_day < reference_open_day(&snapshot->reference))
		return closed && closed->statements < 0;
	return rc_ok(payroll_read_issued(&q, snapshot, first_day, &issued)) && issued.count > 0;
}

struct rc payroll_read_all(struct query *q, const struct reference_snapshot *snapshot,
                           int32_t first_day, struct payroll *out)
{
	const struct month_closure *closed = snapshot_closed_month(snapshot, first_day);

	TRY(payroll_check_closed(snapshot, first_day));
	TRY(payroll_read_issued(q, snapshot, first_day, out));
	if (out->count < closed->statements)
		return rc_fail(RC_TRY_AGAIN,
		               "Redis has %u of %" PRId64 " statements of this month: wait for "
		               "tally-commissions to catch up, or run tallyctl verify",
		               out->count, closed->statements);
	return OK;
}

struct rc payroll_check_complete(struct query *q, const struct reference_snapshot *snapshot,
                                 int32_t first_day)
{
	const struct month_closure *closed = snapshot_closed_month(snapshot, first_day);
	struct payroll all;

	if (!closed || closed->statements <= 0)
		return OK;
	return payroll_read_all(q, snapshot, first_day, &all);
}

void payroll_select(struct payroll *payroll, bool partners)
{
	struct payroll all = *payroll;

	*payroll = (struct payroll){ .statements = all.statements };
	for (unsigned i = 0; i < all.count; i++)
		if ((payee_partner(all.statements[i]->payee_id).ptr != NULL) == partners)
			payroll_append(payroll, all.statements[i]);
}

struct str payroll_team(const struct reference *ref, struct str payee_id, int64_t at_ms)
{
	const struct person_defined *person =
		reference_person(ref, payee_id, reference_person_last_ms(ref, payee_id, at_ms));

	return person ? person->team_id : str_of(NULL, 0);
}
