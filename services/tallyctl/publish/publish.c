/* SPDX-License-Identifier: Apache-2.0 */
/* tallyctl publish: publishes reference data, and applies it to earlier events. */
#include <inttypes.h>
#include <stdio.h>

#include "common/host/json.h"
#include "services/lib/session/progress.h"
#include "services/lib/text/currency.h"
#include "services/lib/text/visible.h"
#include "services/office/reference_data/publish.h"
#include "services/office/reference_data/refresh/board_refresh.h"
#include "services/tallyctl/applied_text.h"
#include "services/tallyctl/command.h"

#define TIMEOUT_S 60
#define PAY_ROWS_MAX 50

/* The changes go to stderr, because programs read the summary line on stdout. */
static void print_changes(struct str changes, struct arena *arena)
{
	struct buf line = { .arena = arena };

	while (changes.len) {
		buf_clear(&line);
		visible_put(&line, str_split(&changes, '\n'), VISIBLE_LINE);
		fprintf(stderr, "%.*s\n", STR_ARG(buf_str(&line)));
	}
}

static void put_formulas(const struct formula_preview *preview, struct buf *out)
{
	SCOPED_ARENA(scratch, 1024);

	if (preview->count)
		buf_printf(out,
		           "formula pay on the latest stored sales, as if the plan had always "
		           "applied\n"
		           "%-24s %-16s %-8s %16s\n",
		           "person", "component", "window", "pay");
	FOR_EACH_N (const struct formula_preview_row, row, preview->items,
	            MIN(preview->count, PAY_ROWS_MAX)) {
		struct str result =
			row->error.ptr
				? visible_text(row->error, VISIBLE_LINE, &scratch)
				: amount_text(&scratch, row->amount_minor, preview->currency);

		buf_printf(out, "%-24.*s %-16.*s %-8.*s %16.*s\n", STR_ARG(row->payee_id),
		           STR_ARG(row->component_id), STR_ARG(row->period), STR_ARG(result));
	}
	if (preview->count > PAY_ROWS_MAX)
		buf_printf(out, "and %u more: --json lists all\n", preview->count - PAY_ROWS_MAX);
}

static void print_pay(const struct pay_preview *pay, struct arena *arena)
{
	struct buf text = { .arena = arena };

	pay_changes_put_text(&pay->changes, PAY_ROWS_MAX, &text);
	put_formulas(&pay->formulas, &text);
	if (pay->error.ptr)
		buf_printf(&text, "pay was not previewed: %.*s\n", STR_ARG(pay->error));
	print_changes(buf_str(&text), arena);
}

static void print_result(const struct invocation *invocation, const struct publication *result,
                         const struct apply_result *applied, bool dry, bool waited)
{
	struct buf *out = invocation->out;
	struct json j = json_to(out);

	if (!invocation->json && dry) {
		buf_printf(out, "%u records are valid", result->records);
		if (result->changed < result->records)
			buf_printf(out, ", %u of them published already",
			           result->records - result->changed);
		buf_put_lit(out, "; nothing was published (--dry-run)\n");
	} else if (!invocation->json && !result->changed) {
		buf_printf(out, "nothing to publish: all %u records are published already%s\n",
		           result->records, waited ? ", and all shards use them" : "");
	} else if (!invocation->json) {
		buf_printf(out,
		           "published %u records, offset %" PRId64 ", marker sent to %u shards%s\n",
		           result->changed, result->pin, result->shards,
		           waited ? ", all use it" : "");
	} else {
		json_open(&j, '{');
		json_put_i64(&j, "records", result->records);
		json_put_i64(&j, "changed", result->changed);
		json_put_i64(&j, "warnings", result->findings.warning_count);
		json_put_bool(&j, "published", !dry && result->changed);
		if (!dry)
			json_put_i64(&j, "pin", result->pin);
		json_put_i64(&j, "shards", result->shards);
		json_put_bool(&j, "waited", waited);
		if (dry)
			pay_preview_put_json(&result->pay, &j);
		if (applied->had_work) {
			json_put_open(&j, "work", '{');
			apply_result_put_json(applied, &j);
			json_close(&j, '}');
		}
		json_end(&j);
	}
}

static struct rc publish(struct invocation *invocation, struct session *session,
                         struct publication *result)
{
	struct publish_request request = { .files = invocation->words,
		                           .file_count = invocation->word_count,
		                           .encoding = invocation_text(invocation, "--encoding"),
		                           .force = invocation_has(invocation, "--force"),
		                           .with_pay = true,
		                           .preview = invocation_has(invocation, "--dry-run") };
	bool wait = !request.preview && invocation_has(invocation, "--wait");
	struct apply_result applied = { 0 };
	int64_t timeout_ms;
	struct rc rc;

	if (invocation->word_count == 0)
		return rc_fail(RC_USAGE, "missing argument: tallyctl publish FILE...");
	TRY(invocation_timeout(invocation, 0, TIMEOUT_S, &timeout_ms));
	TRY(date_order_read(invocation_text(invocation, "--dates"), &request.dates));
	request.valid_from = invocation_str(invocation, "--valid-from");
	request.earlier_start = invocation_str(invocation, "--earlier-start");
	rc = publish_reference(session, &request, result);
	findings_print(&result->findings);
	TRY(rc);
	if (request.preview && result->pay.changes.count)
		progress_warn_if_behind(session, PAY_WORKERS);
	if (!request.preview)
		rc = apply_publications(
			session, &(struct apply_request){ .timeout_ms = timeout_ms }, &applied);
	if (wait && rc_ok(rc))
		rc = publish_wait(session, result->pin, timeout_ms);
	if (wait && rc_ok(rc))
		rc = board_refresh_wait(session, result->fills_boards, timeout_ms);
	if (!invocation->json) {
		print_changes(result->changes, invocation->memory);
		print_pay(&result->pay, invocation->memory);
		print_changes(apply_result_text(&applied, invocation->memory), invocation->memory);
	}
	TRY(rc);
	print_result(invocation, result, &applied, request.preview, wait);
	return OK;
}

const struct flag publish_flags[] = {
	TABLE_FLAGS,
	{ "--dry-run", NULL, "show the changes and their effect on pay, without publishing" },
	{ "--valid-from", "DATE|now", "start of changes that have no valid_from" },
	{ "--earlier-start", "move|keep",
	  "correct or keep the start of terms that are published again with another date" },
	{ "--force", NULL,
	  "publish even if IDs look altered by a spreadsheet, or payable_from is postponed" },
	{ "--wait", NULL, "wait until every shard uses the new data" },
	{ "--timeout", "SECONDS",
	  "exit with status 75 after waiting this long for a worker (default: 60)" },
	NO_FLAGS,
};

struct rc command_publish(struct invocation *invocation)
{
	struct publication result = { 0 };
	struct rc rc = publish(invocation, invocation->session, &result);

	findings_release(&result.findings);
	return rc;
}
