/* SPDX-License-Identifier: Apache-2.0 */
/* tallyctl period close: closes a month and issues its statements. */
#include "services/tallyctl/period/period_close.h"

#include <stdio.h>

#include "common/host/json.h"
#include "services/lib/text/currency.h"
#include "services/lib/text/visible.h"
#include "services/office/accounts/payroll.h"
#include "services/tallyctl/period/items.h"

#define TIMEOUT_S 300
#define MESSAGE_COLUMN 19
#define MAX_SHOWN_PER_KIND 20

struct item_acceptance acceptance_of(const struct invocation *invocation)
{
	return (struct item_acceptance){ invocation_list(invocation, "--accept"),
		                         invocation_str(invocation, "--reason") };
}

static bool stops_payout(const struct close_issue *issue)
{
	return issue->item && issue->item->effect == ITEM_STOPS;
}

static void print_issue(const struct invocation *invocation, const struct close_issue *issue,
                        struct buf *out)
{
	static const char *const notes[] = {
		[ITEM_INFORMS] = "",
		[ITEM_STOPS] = "",
		[ITEM_STOPS_LATER] = ", which stops a later payout",
		[ITEM_HELD] = ", whose payees are on hold",
		[ITEM_ACCEPTED] = ", accepted",
	};
	struct str amount = amount_text(invocation->memory, issue->amount_minor, issue->currency);

	buf_printf(out, "  %15.*s  ", STR_ARG(issue->has_amount ? amount : STR("")));
	visible_put(out, issue->message, VISIBLE_LINE);
	if (issue->item)
		buf_printf(out, " (open item %.*s%s)", STR_ARG(issue->item->id),
		           notes[issue->item->effect]);
	buf_put_char(out, '\n');
	if (stops_payout(issue))
		print_item_choices(issue->item, true, MESSAGE_COLUMN, out);
}

/* Prints either the issues that stop the payout, or the others. Returns false if there are none. */
static bool print_issues(const struct invocation *invocation, const char *heading,
                         const struct close_issues *issues, bool stopping, struct buf *out)
{
	unsigned shown[CLOSE_ISSUE_KINDS] = { 0 }, listed = 0, omitted = 0;

	FOR_EACH (const struct close_issue, issue, *issues) {
		if (stops_payout(issue) != stopping)
			continue;
		if (listed++ == 0 && heading)
			buf_printf(out, "%s %s:\n", heading, invocation->words[0]);
		if (shown[issue->kind]++ < MAX_SHOWN_PER_KIND)
			print_issue(invocation, issue, out);
		else
			omitted++;
	}
	if (omitted)
		buf_printf(out, "%*sand %u more: --json lists all\n", MESSAGE_COLUMN, "", omitted);
	return listed > 0;
}

/* Prints only the choices that at least one of the stopping items offers. */
static void print_choices(const struct close_issues *unpaid, const struct close_issues *warnings,
                          struct buf *out)
{
	const struct close_issues *lists[] = { unpaid, warnings };
	bool can_accept = false, can_hold = false;

	for (size_t i = 0; i < ARRAY_LENGTH(lists); i++)
		FOR_EACH (const struct close_issue, issue, *lists[i]) {
			if (!stops_payout(issue))
				continue;
			can_accept |= (issue->item->decisions & 1U << ITEM_ACCEPT) != 0;
			can_hold |= issue->item->payees.count > 0;
		}
	buf_put_lit(out, "correct each cause, or choose one of:\n"
	                 "  tallyctl items DECISION ID... --reason TEXT      "
	                 "decide single items\n");
	if (can_accept)
		buf_put_lit(out, "  --accept CAUSE --reason TEXT                     "
		                 "pay as shown\n");
	if (can_hold)
		buf_put_lit(out, "  tallyctl account hold PAYEE --reason TEXT        "
		                 "pay everybody else\n");
}

void print_payout_issues(const struct invocation *invocation, const char *unpaid_heading,
                         const struct close_issues *unpaid, const struct close_issues *warnings,
                         struct buf *out)
{
	const char *heading = "open items that stop";
	bool is_stopped;

	print_issues(invocation, unpaid_heading, unpaid, false, out);
	print_issues(invocation, "warnings for", warnings, false, out);
	is_stopped = print_issues(invocation, heading, unpaid, true, out);
	is_stopped |= print_issues(invocation, is_stopped ? NULL : heading, warnings, true, out);
	if (is_stopped)
		print_choices(unpaid, warnings, out);
}

static void print_ledger_row(const struct invocation *invocation, const struct close_result *r,
                             const char *prefix, struct ledger_row row)
{
	buf_printf(invocation->out, "  %15.*s  %15.*s  %s",
	           STR_ARG(amount_text(invocation->memory, row.revenue_minor, r->currency)),
	           STR_ARG(amount_text(invocation->memory, row.collected_minor, r->currency)),
	           prefix);
	visible_put(invocation->out, row.name.len ? row.name : STR("an unknown source"),
	            VISIBLE_LINE);
	buf_put_char(invocation->out, '\n');
}

static struct str amount_if(bool given, int64_t amount_minor, struct str currency,
                            struct arena *arena)
{
	return given ? amount_text(arena, amount_minor, currency) : STR("not compared");
}

static void print_ledger(const struct invocation *invocation, const struct close_result *r)
{
	static const char *const statuses[] = {
		[LEDGER_NOT_RECONCILED] = "not reconciled with the ledger",
		[LEDGER_RECONCILED] = "reconciled with the ledger",
		[LEDGER_DIFFERENT] = "which differ from the ledger",
		[LEDGER_ACCEPTED] = "with an accepted difference from the ledger",
	};
	const struct period_closed_ledger *totals = &r->ledger.totals;
	struct ledger_row difference = ledger_difference(totals);
	enum ledger_status status = ledger_status_of(totals);
	struct arena *arena = invocation->memory;

	buf_printf(invocation->out, "totals of %s, %s:\n  %15s  %15s\n", invocation->words[0],
	           statuses[status], "net sales", "collections");
	for (unsigned i = 0; i < r->ledger.sources.count; i++)
		print_ledger_row(invocation, r, "from ", r->ledger.sources.items[i]);
	print_ledger_row(invocation, r, "",
	                 (struct ledger_row){ STR("total"), totals->revenue_minor,
	                                      totals->collected_minor });
	if (status != LEDGER_NOT_RECONCILED)
		buf_printf(invocation->out, "  %15.*s  %15.*s  total minus ledger\n",
		           STR_ARG(amount_if(totals->has_expected_revenue_minor,
		                             difference.revenue_minor, r->currency, arena)),
		           STR_ARG(amount_if(totals->has_expected_collected_minor,
		                             difference.collected_minor, r->currency, arena)));
	if (totals->written_off_minor)
		buf_printf(invocation->out, "  %15.*s  %15s  written off, and not deducted above\n",
		           STR_ARG(amount_text(arena, totals->written_off_minor, r->currency)), "");
	for (unsigned i = 0; i < r->ledger.earlier.count; i++)
		print_ledger_row(invocation, r, "change to the closed month ",
		                 r->ledger.earlier.items[i]);
	for (unsigned i = 0; i < r->ledger.latest_count; i++) {
		struct period_name day = period_of(PERIOD_DAY, r->ledger.latest[i].day);

		buf_put_lit(invocation->out, "the latest record from ");
		visible_put(invocation->out, r->ledger.latest[i].source, VISIBLE_LINE);
		buf_printf(invocation->out, " is dated %.*s\n", STR_ARG(period_str(&day)));
	}
}

static bool is_blocked(const struct close_result *r)
{
	return r->blocked_by.ptr || ledger_status_of(&r->ledger.totals) == LEDGER_DIFFERENT;
}

static void print_balances(const struct invocation *invocation, const struct close_result *r)
{
	struct arena *arena = invocation->memory;
	int64_t included_minor = r->balances.included_minor;
	int64_t deferred_minor = r->balances.deferred_minor + included_minor;

	buf_put_lit(invocation->out, "accounts: ");
	if (deferred_minor || !included_minor)
		buf_printf(invocation->out, "%.*s deferred, ",
		           STR_ARG(amount_text(arena, deferred_minor, r->currency)));
	if (included_minor)
		buf_printf(invocation->out, "%.*s of earlier pay included, ",
		           STR_ARG(amount_text(arena, included_minor, r->currency)));
	buf_printf(invocation->out, "%.*s of advances outstanding, %.*s owed to payees\n",
	           STR_ARG(amount_text(arena, r->balances.balance_minor, r->currency)),
	           STR_ARG(amount_text(arena, r->balances.owed_minor, r->currency)));
}

static void print_text(const struct invocation *invocation, const struct close_result *r)
{
	const char *state = r->closed       ? "is closed"
	                    : is_blocked(r) ? "cannot be closed yet"
	                                    : "can be closed";

	if (r->ledger.known && !r->closed_before)
		print_ledger(invocation, r);
	print_payout_issues(invocation, "not in the statements of", &r->unpaid, &r->warnings,
	                    invocation->out);
	if (r->balances.any)
		print_balances(invocation, r);
	buf_printf(invocation->out,
	           "%s %s: %u statement%s, %.*s %.*s to pay out, %.*s carried forward\n",
	           invocation->words[0], r->closed_before ? "was closed before" : state,
	           r->statement_count, r->statement_count == 1 ? "" : "s", STR_ARG(r->currency),
	           STR_ARG(amount_plain(invocation->memory, r->settled_minor, r->currency)),
	           STR_ARG(amount_plain(invocation->memory, r->carried_minor, r->currency)));
}

static void print_json(const struct invocation *invocation, const struct close_result *r)
{
	struct json j = json_begin(invocation->out);

	json_put_text(&j, "period", invocation->words[0]);
	json_put_bool(&j, "closed", r->closed);
	json_put_bool(&j, "closed_before", r->closed_before);
	json_put_i64(&j, "statements", r->statement_count);
	json_put_str(&j, "currency", r->currency);
	json_put_i64(&j, "settled", r->settled_minor);
	json_put_i64(&j, "carried", r->carried_minor);
	payout_balances_put_json(&r->balances, &j);
	json_put_text(&j, "digest", digest_text(r->digest).text);
	close_issues_put_json_as(
		&j, "lacking", &r->unpaid,
		(struct close_issue_members){ .kind = "state", .message = "words" });
	close_issues_put_json(&j, "warnings", &r->warnings);
	ledger_put_json(&r->ledger, &j);
	json_put_optional(&j, "blocked_by", r->blocked_by);
	json_put_optional(&j, "check_error", r->check_error);
	json_end(&j);
}

const struct flag period_close_flags[] = {
	{ "--dry-run", NULL,
	  "show what the close would pay, and exit as it would, without closing" },
	{ "--confirm", "DIGEST",
	  "close only if the statements and warnings still match the dry run that printed DIGEST" },
	{ "--expect-revenue", "AMOUNT",
	  "the month's net sales in the general ledger; a difference stops the close with status "
	  "65" },
	{ "--expect-collected", "AMOUNT",
	  "the month's payments less refunds in the general ledger, checked in the same way" },
	{ "--accept-difference", "REASON",
	  "close despite a difference from the ledger, and record the reason" },
	ACCEPT_FLAGS,
	{ "--defer-formulas", NULL, "accept the cause formula_error, which needs no --reason" },
	{ "--force", NULL,
	  "close even if Kafka or Redis has lost or repeated data, or a check fails" },
	{ "--timeout", "SECONDS",
	  "exit with status 75 if the workers take longer than this; you can then repeat the "
	  "command (default: 300)" },
	NO_FLAGS,
};

static void print_hints(const struct invocation *invocation, const struct close_request *request,
                        const struct close_result *r)
{
	bool has_options = request->expected_revenue.ptr || request->expected_collected.ptr ||
	                   request->accept.causes.count || request->force;

	if (r->check_error.ptr)
		fprintf(stderr, "warning: a check is incomplete: %.*s\n", STR_ARG(r->check_error));
	if (request->confirmed_digest.ptr && r->closed && !r->closed_before &&
	    !str_eq_c(request->confirmed_digest, digest_text(r->digest).text))
		fprintf(stderr, "warning: events arrived during the close, so its result differs "
		                "from the dry run\n");
	if (request->preview && !invocation->json && !is_blocked(r))
		fprintf(stderr,
		        "to close as previewed%s: tallyctl period close %s%s --confirm %s\n",
		        has_options ? ", add the same options to" : "", invocation->words[0],
		        request->defer_formulas ? " --defer-formulas" : "",
		        digest_text(r->digest).text);
}

static struct rc preview_status(const char *month, const struct close_result *r)
{
	if (r->blocked_by.ptr)
		return rc_fail(RC_REFUSED, "%s cannot be closed yet: %.*s", month,
		               STR_ARG(r->blocked_by));
	if (is_blocked(r))
		return rc_fail(
			RC_DATA,
			"%s cannot be closed yet, because its totals differ from the ledger: "
			"correct the data, or give a reason with --accept-difference",
			month);
	return OK;
}

struct rc command_period_close(struct invocation *invocation)
{
	struct close_request request = {
		.preview = invocation_has(invocation, "--dry-run"),
		.force = invocation_has(invocation, "--force"),
		.accept = acceptance_of(invocation),
		.defer_formulas = invocation_has(invocation, "--defer-formulas"),
		.confirmed_digest = invocation_str(invocation, "--confirm"),
		.expected_revenue = invocation_str(invocation, "--expect-revenue"),
		.expected_collected = invocation_str(invocation, "--expect-collected"),
		.difference_reason = invocation_str(invocation, "--accept-difference"),
	};
	struct close_result result = { 0 };
	struct rc rc;

	if (invocation->word_count != 1)
		return rc_fail(RC_USAGE, "missing argument: tallyctl period close MONTH");
	if (request.preview && request.confirmed_digest.ptr)
		return rc_fail(RC_USAGE, "--confirm cannot be combined with --dry-run");
	TRY(month_argument(invocation->words[0], &request.first_day));
	TRY(invocation_timeout(invocation, 0, TIMEOUT_S, &request.timeout_ms));
	rc = close_period(invocation->session, &request, &result);
	if (!rc_ok(rc) && (rc.code != RC_REFUSED || !result.blocked_by.ptr || result.failure.ptr))
		return rc;
	print_hints(invocation, &request, &result);
	(invocation->json ? print_json : print_text)(invocation, &result);
	return request.preview && rc_ok(rc) ? preview_status(invocation->words[0], &result) : rc;
}
