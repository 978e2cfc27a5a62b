/* SPDX-License-Identifier: Apache-2.0 */
/* tallyctl recalculate: applies corrected reference data to existing orders. */
#include "common/base/array.h"
#include "services/lib/session/progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/resource.h>

#include "services/lib/text/currency.h"
#include "services/tallyctl/applied_text.h"
#include "services/tallyctl/command.h"

#define TIMEOUT_MS 60000
#define RATE_MAX 1000000
#define NICE 10

static void put_carryovers(const struct recalculate_result *result, struct invocation *to)
{
	unsigned shown = 0;

	FOR_EACH_IN_MAP (const struct carryover, row, result->carryovers) {
		if (!row->amount_minor)
			continue;
		if (!shown++)
			buf_printf(to->out,
			           "\ndifferences earned in another month, without the formula "
			           "pay that a close posts\n"
			           "%-24s %-8s %-8s %16s\n",
			           "person", "earned", "paid in", "difference");
		buf_printf(
			to->out, "%-24.*s %-8.*s %-8.*s %16.*s\n", STR_ARG(row->payee_id),
			STR_ARG(row->earned_month), STR_ARG(row->paid_month),
			STR_ARG(amount_text(to->memory, row->amount_minor, result->pay.currency)));
	}
}

static void put_moves(const struct recalculate_result *result, struct invocation *to)
{
	struct buf *out = to->out;

	if (result->moves.count)
		buf_printf(out, "\n%-24s %-24s %8s %16s\n", "from team", "to team", "orders",
		           "collected");
	for (unsigned i = 0; i < result->moves.count; i++) {
		const struct team_move *m = (const struct team_move *)result->moves.items + i;

		buf_printf(out, "%-24.*s %-24.*s %8" PRId64 " %16.*s\n", STR_ARG(m->from),
		           STR_ARG(m->to), m->splits,
		           STR_ARG(amount_text(to->memory, m->net_minor, result->pay.currency)));
	}
}

static void put_closed_windows(const struct repricings *list, struct buf *out)
{
	if (list->count)
		buf_printf(out,
		           "\nclosed windows with corrected targets, employment or formulas\n"
		           "%-24s ended in\n",
		           "person");
	for (unsigned i = 0; i < list->count; i++)
		buf_printf(out, "%-24.*s %.*s\n", STR_ARG(list->items[i].payee_id),
		           STR_ARG(list->items[i].period));
}

static void put_kept(const struct recalculate_result *result, struct buf *out)
{
	if (result->kept.count)
		buf_printf(out, "\n%u cannot be recalculated and keep their pay\n",
		           result->kept.count);
	FOR_EACH_N (const struct kept_pay, kept, result->kept.items,
	            MIN(result->kept.count, UNRATED_LISTED_MAX))
		buf_printf(out, "  %.*s: %.*s (%.*s)\n", STR_ARG(kept->subject),
		           STR_ARG(kept->reason), STR_ARG(kept->payee_id));
}

static void put_text(const struct recalculate_result *result, struct invocation *to)
{
	bool reprices = !invocation_has(to, "--plan");
	struct buf *out = to->out;

	buf_printf(out,
	           "%" PRId64 " orders looked at, %" PRId64
	           " differ from the published reference data\n",
	           result->orders, result->changed);
	if (result->activities.count)
		buf_printf(out, "%u activities and visits differ\n", result->activities.count);
	if (result->misplaced)
		buf_printf(out,
		           "%" PRId64
		           " leads, costs and other records have outdated units or rates\n",
		           result->misplaced);
	if (result->pay.count)
		buf_put_char(out, '\n');
	pay_changes_put_text(&result->pay, pay_changes_rows(&result->pay), out);
	put_carryovers(result, to);
	put_moves(result, to);
	put_kept(result, out);
	if (reprices)
		put_closed_windows(&result->closed_windows, out);
	if (result->changed || result->activities.count || result->misplaced ||
	    (reprices && result->closed_windows.count))
		buf_put(out, result->sent
		                     ? STR("\nthey are recalculated: the differences are posted\n")
		                     : STR("\nnothing was changed; --yes recalculates them\n"));
}

/* ---- JSON ------------------------------------------------------------------------------- */

static void put_month_list(const struct recalculate_result *result, struct json *j)
{
	json_put_open(j, "months", '[');
	FOR_EACH (const struct pay_change, m, result->pay) {
		json_open(j, '{');
		json_put_str(j, "payee_id", m->payee_id);
		json_put_str(j, "month", m->month);
		json_put_i64(j, "now", m->before_minor);
		json_put_i64(j, "then", m->after_minor);
		json_close(j, '}');
	}
	json_close(j, ']');
	json_put_open(j, "earned", '[');
	for (unsigned i = 0; i < result->carryovers.count; i++) {
		const struct carryover *l = (const struct carryover *)result->carryovers.items + i;

		if (!l->amount_minor)
			continue;
		json_open(j, '{');
		json_put_str(j, "payee_id", l->payee_id);
		json_put_str(j, "earned", l->earned_month);
		json_put_str(j, "month", l->paid_month);
		json_put_i64(j, "difference", l->amount_minor);
		json_close(j, '}');
	}
	json_close(j, ']');
}

static void put_team_list(const struct recalculate_result *result, struct json *j)
{
	json_put_open(j, "teams", '[');
	for (unsigned i = 0; i < result->moves.count; i++) {
		const struct team_move *m = (const struct team_move *)result->moves.items + i;

		json_open(j, '{');
		json_put_str(j, "from", m->from);
		json_put_str(j, "to", m->to);
		json_put_i64(j, "orders", m->splits);
		json_put_i64(j, "collected", m->net_minor);
		json_close(j, '}');
	}
	json_close(j, ']');
}

static void put_window_list(const struct repricings *list, struct json *j)
{
	json_put_open(j, "closed_windows", '[');
	for (unsigned i = 0; i < list->count; i++) {
		json_open(j, '{');
		json_put_str(j, "payee_id", list->items[i].payee_id);
		json_put_str(j, "month", list->items[i].period);
		json_close(j, '}');
	}
	json_close(j, ']');
}

static void put_json(const struct recalculate_result *result, struct buf *out)
{
	struct json j = json_begin(out);

	json_put_i64(&j, "orders", result->orders);
	json_put_i64(&j, "other_terms", result->changed);
	json_put_i64(&j, "unrated", result->unrated);
	json_put_bool(&j, "recalculated", result->sent);
	if (result->activities.count)
		json_put_i64(&j, "activities", result->activities.count);
	if (result->misplaced)
		json_put_i64(&j, "moved", result->misplaced);
	put_month_list(result, &j);
	put_team_list(result, &j);
	pay_changes_put_json(&result->pay, &j);
	if (result->closed_windows.count)
		put_window_list(&result->closed_windows, &j);
	json_end(&j);
}

/* ---- --customers ------------------------------------------------------------------------ */

static void put_purchases(const struct recalculate_result *result, struct invocation *to)
{
	struct json j = json_to(to->out);

	if (to->json) {
		json_open(&j, '{');
		json_put_i64(&j, "orders", result->orders);
		json_put_i64(&j, "uncounted", result->changed);
		json_put_bool(&j, "recalculated", result->sent);
		json_end(&j);
		return;
	}
	buf_printf(to->out,
	           "%" PRId64 " orders looked at, %" PRId64 " are purchases that are not counted\n",
	           result->orders, result->changed);
	if (result->changed)
		buf_put(to->out, result->sent ? STR("\nthey are counted now; no pay changes\n")
		                              : STR("\nnothing was changed; --yes counts them\n"));
}

/* ---- the command ------------------------------------------------------------------------ */

static bool only_resumes(const struct invocation *invocation)
{
	static const char *const selecting[] = { "--since",         "--until", "--payee",
		                                 "--plan",          "--units", "--customers",
		                                 "--closed-windows" };

	for (size_t i = 0; i < ARRAY_LENGTH(selecting); i++)
		if (invocation_has(invocation, selecting[i]))
			return false;
	return invocation_has(invocation, "--yes");
}

static struct rc resume(struct invocation *invocation, const struct apply_request *request)
{
	struct json j = json_to(invocation->out);
	struct apply_result result;
	struct str counts;

	TRY(apply_publications(invocation->session, request, &result));
	counts = apply_result_text(&result, invocation->memory);
	if (invocation->json) {
		json_open(&j, '{');
		json_put_bool(&j, "resumed", result.had_work);
		apply_result_put_json(&result, &j);
		json_end(&j);
	} else if (result.had_work) {
		buf_printf(invocation->out, "the published data is applied%s%.*s\n",
		           counts.len ? "; " : "", STR_ARG(counts));
	} else {
		buf_put_lit(invocation->out,
		            "no work is unfinished; to recalculate orders, pass --since\n");
	}
	return OK;
}

static struct rc read_request(struct invocation *invocation, struct recalculate_request *r)
{
	TRY(invocation_no_words(invocation));
	*r = (struct recalculate_request){
		.since = invocation_str(invocation, "--since"),
		.until = invocation_str(invocation, "--until"),
		.payee_id = invocation_str(invocation, "--payee"),
		.plan_id = invocation_str(invocation, "--plan"),
		.units = invocation_has(invocation, "--units"),
		.customers = invocation_has(invocation, "--customers"),
		.preview = !invocation_has(invocation, "--yes"),
	};
	if (invocation_has(invocation, "--closed-windows") && r->plan_id.ptr)
		return rc_fail(RC_USAGE,
		               "--plan cannot be combined with --closed-windows, because a "
		               "window can span plans: use --payee");
	if (!r->customers && !r->since.ptr && !only_resumes(invocation))
		return rc_fail(RC_USAGE, "missing option: --since TIME, the date of the earliest "
		                         "order to recalculate");
	return invocation_int(invocation, "--rate", 1, RATE_MAX, 0, &r->orders_per_second);
}

const struct flag recalculate_flags[] = {
	{ "--since", "TIME", "only orders placed at or after this date or time" },
	{ "--until", "TIME", "only orders placed before this date or time" },
	{ "--payee", "ID", "only orders that this person or their team sold" },
	{ "--plan", "ID", "only orders paid by this plan" },
	{ "--units", NULL, "also apply backdated transfers, and new rates to deals and costs" },
	{ "--closed-windows", NULL, "has no effect, because closed windows are always included" },
	{ "--customers", NULL,
	  "include existing orders in the counts of new and repeat customers, without changing "
	  "pay" },
	{ "--rate", "N", "maximum orders per second (default: as fast as the workers)" },
	{ "--yes", NULL,
	  "apply the changes instead of previewing them; without a selection, only finish an "
	  "interrupted publication" },
	NO_FLAGS,
};

struct rc command_recalculate(struct invocation *invocation)
{
	const struct apply_request application = { .timeout_ms = TIMEOUT_MS };
	struct recalculate_request request;
	struct recalculate_result result = { 0 };
	struct rc rc;

	TRY(read_request(invocation, &request));
	setpriority(PRIO_PROCESS, 0, NICE); /* Workers on this machine have priority. */
	TRY(invocation_open_session(invocation));
	if (only_resumes(invocation))
		return resume(invocation, &application);
	if (request.preview || request.customers)
		progress_warn_if_behind(invocation->session, "orders commissions");
	rc = apply_recalculation(invocation->session, &application, &request, &result);
	if (!rc_ok(rc) && !result.sent)
		return rc;
	if (request.plan_id.ptr && result.orders == 0)
		fprintf(stderr, "warning: no order in this period has the plan %.*s\n",
		        STR_ARG(request.plan_id));
	if (request.customers)
		put_purchases(&result, invocation);
	else if (invocation->json)
		put_json(&result, invocation->out);
	else
		put_text(&result, invocation);
	return rc;
}
