/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/payroll/close/close.h"

#include "common/base/failpoint.h"
#include "services/lib/replay/stored_state.h"
#include "services/lib/session/audit_changes.h"
#include "services/lib/session/letter.h"
#include "services/lib/session/logic.h"
#include "services/lib/session/progress.h"
#include "services/office/integrity/damage.h"
#include "services/office/integrity/halt_reason.h"
#include "services/office/integrity/integrity.h"
#include "services/office/integrity/reconciliation/reconciliation.h"
#include "services/office/payroll/approved_limits.h"
#include "services/office/payroll/close/close_state.h"
#include "services/office/payroll/close/gate.h"
#include "services/shared/features.h"

const struct close_issue_definition close_issue_definitions[CLOSE_ISSUE_KINDS] = {
	CLOSE_ISSUE_ROWS
};

closing_check_fn *const closing_preview_checks[] = {
	closing_check_plan_inputs,
	closing_check_formulas,
	closing_find_warnings,
	closing_check_results,
	NULL,
};

const char *close_issue_name(const struct close_issue *issue)
{
	return issue->item ? issue->item->kind : close_issue_definitions[issue->kind].name;
}

/* The kind of a later release counts as one that stops payouts. */
enum close_issue_kind close_issue_kind_of(const struct open_item *item)
{
	for (enum close_issue_kind kind = 0; kind < CLOSE_ISSUE_KINDS; kind++)
		if (strcmp(close_issue_definitions[kind].name, item->kind) == 0)
			return kind;
	return CLOSE_IMPORT_ASSUMPTION;
}

void close_issues_put_json_as(struct json *j, const char *name, const struct close_issues *issues,
                              struct close_issue_members members)
{
	json_put_open(j, name, '[');
	FOR_EACH (const struct close_issue, issue, *issues) {
		json_open(j, '{');
		json_put_text(j, members.kind, close_issue_name(issue));
		if (members.subject)
			json_put_str(j, members.subject, issue->subject);
		json_put_str(j, members.message, issue->message);
		if (issue->item)
			open_item_put_json(issue->item, j);
		if (issue->has_amount) {
			json_put_i64(j, "amount", issue->amount_minor);
			json_put_str(j, "currency", issue->currency);
		}
		json_close(j, '}');
	}
	json_close(j, ']');
}

void close_issues_put_json(struct json *j, const char *name, const struct close_issues *issues)
{
	close_issues_put_json_as(j, name, issues,
	                         (struct close_issue_members){ "kind", "subject", "message" });
}

static void copy_previewed_statements(struct closing *c)
{
	struct arena *arena = c->session->memory;
	unsigned count = c->preview.statement_count;
	struct statement_issued *copies = arena_alloc(arena, count * sizeof(*copies));

	c->result->statement_count = count;
	c->result->statements = arena_alloc(arena, count * sizeof(struct statement_issued *));
	for (unsigned i = 0; i < count; i++) {
		record_copy(&statement_issued_type, &c->preview.statements[i], &copies[i], arena);
		c->result->statements[i] = &copies[i];
	}
}

/* An item that can stop payouts is omitted, because a new one is either accepted or stops the
 * payout anyway. The digests are added up, because issues are found in no particular order. */
static uint64_t issues_digest(const struct close_issues *issues)
{
	uint64_t sum = 0;

	for (unsigned i = 0; i < issues->count; i++) {
		uint64_t digest = issues->items[i].kind;

		if (issues->items[i].item && issues->items[i].item->effect != ITEM_INFORMS)
			continue;
		digest_add(&digest, issues->items[i].message);
		digest_add_number(&digest, issues->items[i].amount_minor);
		sum += digest;
	}
	return sum;
}

static uint64_t result_digest(const struct closing *c)
{
	uint64_t digest = issues_digest(&c->result->unpaid) + issues_digest(&c->result->warnings);

	digest_add_number(&digest, c->check_failed);
	digest_add(&digest, c->month);
	for (unsigned i = 0; i < c->result->statement_count; i++) {
		struct statement_issued statement = *c->result->statements[i];

		statement.statement_id = STR(""); /* A previewed statement need not have an ID. */
		digest_add_record(&digest, &statement_issued_type, &statement);
	}
	return digest;
}

static void add_check_error(struct closing *c, struct str message)
{
	struct str *errors = &c->result->check_error;

	if (!message.len || str_ends(*errors, message))
		return;
	*errors = errors->ptr ? arena_join(c->session->memory,
	                                   (struct str[]){ *errors, STR("; "), message }, 3)
	                      : arena_str(c->session->memory, message);
}

static void record_check(struct closing *c, struct rc rc)
{
	if (rc_ok(rc))
		return;
	if (!c->check_failed) {
		c->items.failure = rc;
		c->items.error = arena_str(c->session->memory, str_from_c(rc_text()));
	}
	c->check_failed = true;
	c->check_interrupted |= rc.code == RC_TRY_AGAIN;
	add_check_error(c, str_from_c(rc_text()));
}

/* The latest issue must describe the damage. */
static void record_damage(struct closing *c, struct str damage)
{
	const struct close_issue *issue = &c->result->warnings.items[c->result->warnings.count - 1];

	c->damage = damage;
	if (!c->force && !c->result->closed)
		c->result->failure = message_printf(c->session->memory, "%s: %.*s",
		                                    close_issue_name(issue), STR_ARG(damage));
}

/* Deleted outputs are no failure, because check_state() then replays the pay. */
static struct rc check_log(struct closing *c)
{
	struct integrity_request request = { .since_ms = c->is_first ? 0 : c->month_start_ms,
		                             .max_bytes = INT64_MAX };
	struct integrity_result found;

	TRY(integrity_check(c->session, &request, &found));
	if (found.problem.len)
		closing_add_issue(c, CLOSE_DAMAGED_LOG, c->month, 0)->message = found.problem;
	if (found.damaged)
		record_damage(c, found.problem);
	if (found.is_too_large)
		add_check_error(c, found.limitation);
	return found.is_denied ? rc_fail(RC_REFUSED, "%.*s", STR_ARG(found.limitation)) : OK;
}

/* A month whose statements are all issued has nothing left to pay. */
static struct rc reconcile_unpaid_month(struct closing *c, struct reconciliation_result *out)
{
	const struct month_closure *closed = snapshot_closed_month(c->snapshot, c->first_day);
	struct reconciliation_request request = { c->snapshot,
		                                  closing_consumer_group(c, "commissions"),
		                                  c->first_day };

	*out = (struct reconciliation_result){ 0 };
	return closed && closed->statements >= 0 ? OK : reconcile_pay(c->session, &request, out);
}

static struct rc check_state(struct closing *c)
{
	struct reconciliation_result found;

	TRY(reconcile_unpaid_month(c, &found));
	if (found.damage.ptr) {
		closing_add_issue(c, CLOSE_DAMAGED_STATE, c->month, 0)->message = found.damage;
		record_damage(c, found.damage);
	}
	FOR_EACH (const struct published_difference, difference, found.differences)
		ADD_ISSUE(c, CLOSE_PUBLISHED_DIFFERENCE, difference->payee_id,
		          difference->amount_minor,
		          "%s has pay that a replay confirms, but that differs from the published "
		          "events: list them with tallyctl verify",
		          closing_label(c, STR("payee"), difference->payee_id));
	if (found.limitation.ptr)
		return rc_fail(RC_REFUSED, "%.*s", STR_ARG(found.limitation));
	return OK;
}

static struct rc refuse_damage(const struct closing *c, struct str damage)
{
	if (c->run || c->result->closed)
		return rc_fail(RC_REFUSED, "the payout was stopped (--force overrides this): %.*s",
		               STR_ARG(damage));
	return rc_fail(RC_REFUSED,
	               "%.*s was not closed (tallyctl period close --force overrides this): %.*s",
	               STR_ARG(c->month), STR_ARG(damage));
}

/* The checks follow the statements of a resumed close, and they report a failure of this one. */
static struct rc check_resumption(struct closing *c)
{
	int64_t started_ms = progress_now_ms();
	struct reconciliation_result found;
	struct rc rc = reconcile_unpaid_month(c, &found);

	c->deadline_ms += progress_now_ms() - started_ms;
	return rc_ok(rc) && found.damage.ptr ? refuse_damage(c, found.damage) : OK;
}

static void check_orders(struct closing *c)
{
	struct rc rc = closing_check_orders(c);

	record_check(c, rc);
	if (!rc_ok(rc))
		c->order_offsets.count = 0;
}

/* The preview of the first open month checks everything that does not depend on the month. */
static void check_stored_data(struct closing *c)
{
	bool checks_damage = !c->follows_open_month && !c->only_items;

	if (checks_damage)
		record_check(c, check_log(c));
	if (checks_damage && !c->damage.ptr)
		record_check(c, check_state(c));
	check_orders(c);
	record_check(c, closing_check_first(c));
	if (!c->follows_open_month || !c->only_items)
		record_check(c, closing_add_open_items(c));
}

static void apply_gate(struct closing *c)
{
	struct close_result *result = c->result;
	struct arena *arena = c->session->memory;

	if (!c->follows_open_month)
		record_check(c, carried_items_add(c));
	record_check(c, gate_classify(c));
	closing_finish_issues(c);
	if (c->check_failed && !c->force && !result->failure.ptr && !result->closed)
		result->failure =
			message_printf(arena, "a check failed (--force overrides this): %.*s",
		                       STR_ARG(c->items.error));
	result->blocked_by = result->failure.ptr ? result->failure
	                                         : gate_obstacle(&result->unpaid, &result->warnings,
	                                                         &c->accept, arena);
	result->accepted = gate_decisions(&result->unpaid, &result->warnings, result->currency,
	                                  c->accept.reason, arena);
}

/* Finds all issues, and fails only if the statements cannot be calculated. They are calculated
 * after the slow checks, so that they are as recent as possible. */
static struct rc inspect(struct closing *c)
{
	struct close_preview_request request = { .reference = c->snapshot->reference,
		                                 .first_day = c->first_day,
		                                 .now_ms = letter_now_ms(),
		                                 .reader = c->session->reader,
		                                 .is_run = c->run != NULL,
		                                 .draw_share_ppm =
		                                         c->run ? c->run->draw_share_ppm : 0,
		                                 .limits = c->run ? NULL : c->limits,
		                                 .orders = stored_state_of(c->session) };
	int64_t started_ms = progress_now_ms();
	struct rc rc;

	c->change_count = c->snapshot->payout_change_count;
	check_stored_data(c);
	rc = close_preview_run(&request, &c->preview);
	record_check(c, rc);
	if (!c->follows_open_month || !c->only_items)
		record_check(c, closing_add_closed_month_items(c, rc_ok(rc) ? c->preview.workers
		                                                            : NULL));
	for (closing_check_fn *const *check = closing_preview_checks; rc_ok(rc) && *check; check++)
		record_check(c, (*check)(c));
	apply_gate(c);
	if (rc_ok(rc) && c->run && !c->only_items)
		c->result->payees = run_preview_of(&c->preview, c->limits, c->session->memory);
	if (rc_ok(rc) && !c->result->closed && !c->run)
		copy_previewed_statements(c);
	/* The preview borrows the snapshot, which the close replaces. */
	close_preview_release(&c->preview);
	/* The timeout limits only the time spent waiting for the workers. */
	c->deadline_ms += progress_now_ms() - started_ms;
	return rc;
}

/* Fails if the results in Redis may be older than those for which the close has waited. */
static struct rc refuse_interruption(struct closing *c)
{
	uint64_t servers;

	c->check_interrupted |=
		!rc_ok(closing_identify_servers(c, &servers)) || servers != c->servers;
	if (!c->check_interrupted)
		return OK;
	return rc_within((struct rc){ RC_TRY_AGAIN },
	                 "%.*s was not closed, because its checks were interrupted; try again",
	                 STR_ARG(c->month));
}

static struct rc commit(struct closing *c)
{
	audit_describe(c->session->audit, "period close", c->month, "Close of %.*s",
	               STR_ARG(c->month));
	audit_add_change(c->session->audit, (struct operation_recorded_change){
						    .kind = STR("close"),
						    .subject = c->month,
					    });
	closing_audit_ledger(c);
	item_decisions_audit(c->session, &c->result->accepted, c->month);
	TRY(closing_commit(c));
	audit_describe(c->session->audit, "period close", c->month, "Statements issued: %u",
	               c->result->statement_count);
	return OK;
}

static bool plans_use(const struct closing *c, unsigned uses)
{
	return reference_plans_use(&c->snapshot->reference, uses, str_of(NULL, 0));
}

/* Runs all checks of an open month, and fails with RC_TRY_AGAIN if one of them was interrupted. */
static struct rc check_month(struct closing *c, const struct close_request *request)
{
	struct rc rc = inspect(c);

	/* Damage can make other checks fail, and can change the digest, so it is reported first. */
	if (c->damage.ptr && !request->force &&
	    (!request->preview || !rc_ok(rc) || c->check_interrupted)) {
		c->check_interrupted = false;
		return refuse_damage(c, c->damage);
	}
	/* A forced close needs no preview, unless it must match one. */
	if (request->force && !request->preview && !request->confirmed_digest.ptr)
		rc = OK;
	TRY(refuse_interruption(c));
	if (!rc_ok(rc) || request->preview)
		return rc;
	if (c->result->blocked_by.ptr)
		return rc_fail(RC_REFUSED, "%.*s was not closed: %.*s", STR_ARG(c->month),
		               STR_ARG(c->result->blocked_by));
	return digest_check(request->confirmed_digest, result_digest(c));
}

/* The worker catches up afterwards, so the checks see every event before these offsets. */
static struct rc read_order_offsets(struct closing *c)
{
	const struct fleet *orders = closing_consumer_group(c, "orders");
	struct log_span *spans;

	if (!orders)
		return OK;
	TRY(session_spans(c->session, orders, &spans));
	for (int32_t p = 0; p < orders->partitions; p++)
		LIST_APPEND(c->session->memory, c->order_offsets, spans[p].end);
	return OK;
}

static struct rc wait_for_input(struct closing *c)
{
	/* A worker's outputs are in the next worker's input before its own input is processed. The
	 * last step covers the prizes of an interrupted close. */
	static const char *const pipeline[] = { "orders",     "leads",       "commissions",
		                                "scoreboard", "commissions", NULL };
	uint64_t servers;

	TRY(read_order_offsets(c));
	TRY(closing_identify_servers(c, &servers));
	do {
		c->servers = servers;
		if (plans_use(c, USE_OWN_SCORE | USE_TEAM_SCORE | USE_WINDOW_FORMULA))
			TRY(closing_wait(c, "campaigns"));
		for (unsigned i = 0; pipeline[i]; i++)
			TRY(closing_wait(c, pipeline[i]));
		TRY(closing_identify_servers(c, &servers));
	} while (servers != c->servers);
	return OK;
}

static struct rc close_open_month(struct closing *c, const struct close_request *request)
{
	struct rc rc;

	if (!request->preview)
		TRY(payout_check_approval(c->snapshot, c->limits));
	TRY(wait_for_input(c));
	TRY(check_month(c, request));
	if (request->preview && c->run)
		return OK;
	FAIL_POINT("close-checked");
	rc = closing_reconcile(c, request->preview);
	if (rc_ok(rc) && !request->preview)
		rc = carried_items_store(c, &c->record);
	TRY(refuse_interruption(c));
	return rc_ok(rc) && !request->preview ? commit(c) : rc;
}

/* Even a forced close needs these workers to process their input. */
static struct rc refuse_halted_shards(struct closing *c)
{
	static const char *const needed[] = { "orders", "leads", "commissions", "scoreboard" };

	for (size_t i = 0; i < ARRAY_LENGTH(needed); i++) {
		const struct fleet *consumer_group = closing_consumer_group(c, needed[i]);
		struct progress progress;
		bool unused = true;

		if (consumer_group)
			TRY(progress_is_unused(c->session, consumer_group, &unused));
		if (unused)
			continue;
		TRY(progress_look(c->session, consumer_group, 1, c->session->memory, &progress));
		TRY(halt_refuse(&progress, c->session->memory));
	}
	return OK;
}

static struct rc run(struct closing *c, const struct close_request *request)
{
	TRY(session_fleets(c->session, NULL, c->consumer_groups, &c->consumer_group_count));
	if (!request->force)
		TRY(damage_refuse(c->session, c->consumer_groups, c->consumer_group_count,
		                  DAMAGE_IN_REFERENCE | DAMAGE_IN_REDIS));
	else if (!request->preview)
		TRY(refuse_halted_shards(c));
	TRY(logic_require_current(c->session));
	TRY(closing_read_reference(c));
	if (c->result->closed && request->preview)
		return rc_fail(RC_REFUSED, "%.*s is closed", STR_ARG(c->month));
	if (!c->result->closed)
		TRY(publication_work_require_finished(&c->snapshot->work));
	TRY(closing_parse_ledger(c, request));
	if (c->result->closed) {
		if (!request->force)
			TRY(check_resumption(c));
		TRY(commit(c));
		(void)inspect(c); /* The result records a failure. */
	} else {
		TRY(close_open_month(c, request));
	}
	if (c->result->ledger.known && !c->result->closed_before)
		closing_find_sources(c);
	return OK;
}

/* An interruption leaves partial results, so each attempt starts from the beginning. */
static struct rc run_attempts(struct closing *c, const struct close_request *request)
{
	const struct closing initial = *c;
	struct restart restart = { .until_ms = c->deadline_ms };

	for (bool closed_here = false;;) {
		struct rc rc = run(c, request);

		closed_here |= c->result->closed && !c->result->closed_before;
		c->result->closed_before &= !closed_here;
		if (c->check_interrupted)
			rc = retry_interrupt(&c->session->redis_retry, rc);
		if (!session_must_restart(c->session, &restart, &rc))
			return rc;
		if (!request->preview) /* A pay run keeps its lock during its previews. */
			session_give_up(c->session);
		snapshot_free(c->own_snapshot);
		*c = initial;
		*c->result = (struct close_result){ 0 };
	}
}

static struct closing closing_of(struct session *session, const struct close_request *request,
                                 struct close_result *out)
{
	struct closing c = { .session = session,
		             .first_day = request->first_day,
		             .run = request->run,
		             .limits = request->limits,
		             .accept = request->accept,
		             .force = request->force,
		             .started_at_ms = letter_now_ms(),
		             .item_ids = ID_MAP(struct str, session->memory),
		             .deadline_ms = progress_now_ms() + request->timeout_ms,
		             .result = out };

	*out = (struct close_result){ 0 };
	if (c.first_day != INT32_MIN)
		c.month = period_in_arena(PERIOD_MONTH, c.first_day, session->memory);
	return c;
}

static void accept_formula_errors(struct item_acceptance *accept, struct arena *arena)
{
	struct str_list causes = { 0 };

	FOR_EACH (const struct str, cause, accept->causes)
		LIST_APPEND(arena, causes, *cause);
	LIST_APPEND(arena, causes, STR("formula_error"));
	if (!accept->causes.count && !accept->reason.ptr)
		accept->reason = STR("The window is deferred.");
	accept->causes = causes;
}

struct rc close_find_items(struct session *session, const struct close_request *request,
                           struct open_items *out)
{
	struct close_result result;
	struct closing c = closing_of(session, request, &result);

	c.only_items = true;
	c.snapshot = session->snapshot;
	if (c.first_day == INT32_MIN) {
		record_check(&c, closing_add_open_items(&c));
		record_check(&c, closing_add_closed_month_items(&c, NULL));
		apply_gate(&c);
	} else {
		TRY(session_fleets(session, NULL, c.consumer_groups, &c.consumer_group_count));
		TRY(closing_read_reference(&c));
		TRY(wait_for_input(&c));
		(void)inspect(&c); /* The list records a failure. */
	}
	*out = c.items;
	out->currency = arena_str(session->memory,
	                          snapshot_currency(c.snapshot, snapshot_today(c.snapshot)));
	return OK;
}

struct rc close_period(struct session *session, const struct close_request *request,
                       struct close_result *out)
{
	struct closing c = closing_of(session, request, out);
	struct rc rc;

	if (request->defer_formulas)
		accept_formula_errors(&c.accept, session->memory);
	TRY(acceptance_check(&c.accept));
	session_retry_for(session, request->timeout_ms);
	rc = run_attempts(&c, request);
	out->digest = result_digest(&c);
	for (unsigned i = 0; i < out->statement_count; i++) {
		out->settled_minor += out->statements[i]->settled_minor;
		out->carried_minor += out->statements[i]->carried_minor;
		payout_balances_add(&out->balances, out->statements[i]);
	}
	snapshot_free(c.own_snapshot);
	return rc;
}
