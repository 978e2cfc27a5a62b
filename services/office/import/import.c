/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/import.h"

#include <inttypes.h>
#include <unistd.h>

#include "common/base/hash.h"
#include "services/lib/session/audit_changes.h"
#include "services/lib/session/digest.h"
#include "services/lib/session/letter.h"
#include "services/lib/session/logic.h"
#include "services/lib/session/outputs.h"
#include "services/lib/session/progress.h"
#include "services/lib/sheets/table_file.h"
#include "services/office/import/check/check.h"
#include "services/office/import/check/renewal_effects.h"
#include "services/office/import/check/superseded.h"
#include "services/office/import/diff/allocation.h"
#include "services/office/import/diff/pass.h"
#include "services/office/import/history/duplicates.h"
#include "services/office/import/history/history.h"
#include "services/office/import/history/identity.h"
#include "services/office/import/history/labels.h"
#include "services/office/import/history/missing.h"
#include "services/office/import/history/refund_rows.h"
#include "services/office/import/history/stored_orders.h"
#include "services/office/import/infer/proposal.h"
#include "services/office/import/mapping_choice.h"
#include "services/office/import/model/late_questions.h"
#include "services/office/import/read/binding.h"
#include "services/office/import/read/index.h"
#include "services/office/import/read/sellers.h"
#include "services/office/import/run/reference_rows.h"
#include "services/office/import/run/send.h"
#include "services/office/import/run/trial.h"
#include "services/office/import/run/undo_reference.h"
#include "services/office/import/run/workers.h"
#include "services/workers.h"

#define BATCH_ARENA_BYTES ((size_t)16 << 20)
#define ROW_MEMORY_BYTES ((size_t)8 << 20)
#define MIN_PAUSE_MS 2000
#define MIN_ATTEMPTS 4 /* Further attempts are made only within the timeout. */

/* One attempt at an import, with the state of each stage. */
struct job {
	struct import_context context;
	struct mapping_choice choice;
	struct mapping mapping;
	struct str memory_header;
	struct assumption_set assumptions;
	struct import_input input;
	struct baseline baseline;
	struct comparison comparison;
	struct reference_rows reference_rows;
	struct renewal_effects renewal;
	struct arena batch;
	struct import_result *result;
	int64_t started_ms; /* This identifies the import, across all its attempts. */
	int64_t undone_ms;  /* This identifies the import that the first attempt chose to undo. */
	bool interrupted;   /* Another import started while this one was sending. */
};

/* ---- reading the files ---- */

struct rc import_check_size(const char *name, size_t bytes, size_t rows)
{
	if (bytes <= IMPORT_MAX_BYTES && rows <= IMPORT_MAX_ROWS)
		return OK;
	return rc_fail(RC_DATA, "%s: an import can have at most %zu bytes and %d lines: split it",
	               name, IMPORT_MAX_BYTES, IMPORT_MAX_ROWS);
}

static struct rc check_limits(const struct import_request *request)
{
	size_t bytes = 0, lines = 0;

	if (!request->file_count)
		return rc_fail(RC_USAGE, "an import needs at least one file");
	if (request->mapping.content.len > IMPORT_MAX_MAPPING_BYTES)
		return rc_fail(RC_DATA, "a mapping can have at most %d bytes",
		               IMPORT_MAX_MAPPING_BYTES);
	for (unsigned i = 0; i < request->file_count; i++) {
		struct str rest = request->files[i].content;

		bytes += rest.len;
		if (!table_file_is_workbook(rest))
			for (str_split(&rest, '\n'); rest.len && lines <= IMPORT_MAX_ROWS; lines++)
				str_split(&rest, '\n');
		TRY(import_check_size(request->files[i].name, bytes, lines));
	}
	return OK;
}

static struct rc read_files(struct import_input *input, struct mapping_choice *choice)
{
	struct source *skipped = NULL;

	TRY(input_load_settings(input));
	TRY(bind_files(input, &skipped));
	mapping_report_skipped(choice, input->context, skipped);
	TRY(index_rows(input));
	TRY(new_columns_check(input, skipped));
	for (enum record_kind kind = RECORD_ORDER + 1;
	     input->context->request->void_orders && kind < RECORD_KINDS; kind++) {
		if (input->records[kind].first && kind != RECORD_CREDIT)
			IMPORT_WARN(
				input->context,
				"only orders are voided, and the files' other records are ignored");
		input->records[kind].first = NULL;
	}
	return OK;
}

/* The log cannot be erased, so a user who asked for hashing must not send plain customer keys. */
static struct rc check_hash_key(struct job *job, bool sends_events)
{
	if (job->context.request->is_comparison || !input_ignores_hash_key(&job->input))
		return OK;
	if (sends_events && job->input.has_plain_customers)
		return rc_fail(
			RC_DATA,
			"the hash key is not used, so customer_key would be stored unhashed: "
			"remove --hash-key-file, or map the column to customer_hash, as with "
			"--answer column.customer_hash=HEADING. Hashing makes existing "
			"customers count as new");
	IMPORT_WARN(&job->context,
	            "--hash-key-file has no effect, because the mapping has no customer_hash");
	return OK;
}

/* ---- the stored state ---- */

static void use_latest_reference(struct import_context *context)
{
	context->reference = newest_reference(context->store, 1);
	context->zone = reference_zone(&context->reference, context->now_ms);
}

static struct rc prepare_reference(struct job *job)
{
	struct reference_rows *rows = &job->reference_rows;
	struct import_context *context = &job->context;
	const struct company_defined *company;
	struct fleet consumer_group;

	/* This call explains what to do if the topics do not exist. */
	if (!context->session->in_memory)
		TRY(session_fleet(context->session, &orders_worker, &consumer_group));
	TRY(logic_require_current(context->session));
	TRY(reference_read(context->session, context->store));
	use_latest_reference(context);
	company = reference_company(&context->reference, context->now_ms);
	if (context->request->trial.enabled)
		TRY(trial_define(&job->input, job->result, &rows->document));
	else if (company)
		job->result->currency = arena_str(context->memory, company->currency);
	else
		return rc_fail(RC_REFUSED, "no company is published: run tallyctl publish, or pass "
		                           "--trial to create one from the files");
	context->currency = job->result->currency;
	if (job->baseline.undone)
		TRY(undo_reference_prepare(context, job->baseline.undone, &rows->document));
	sellers_load(&job->input);
	reference_rows_read(&job->input, rows);
	TRY(reference_rows_publish(context, rows, context->store, job->result));
	use_latest_reference(context);
	context->used_fields =
		used_fields_of(&context->reference, INT64_MIN, INT64_MAX, context->memory);
	return OK;
}

static struct rc compare(struct job *job)
{
	struct allocation *allocation;

	TRY(import_workers_catch_up(&job->comparison));
	if (!job->baseline.undone) {
		TRY(ad_overlap_check(&job->input));
		TRY(experiment_overlap_check(&job->input));
		TRY(replace_stored_sales(&job->baseline));
		TRY(refund_rows_find(&job->baseline));
		TRY(allocation_prepare(&job->comparison, &allocation));
		TRY(history_load(&job->baseline));
		TRY(mapping_remember(&job->choice, &job->input, &job->memory_header));
		TRY(pass_load_histories(&job->comparison));
		TRY(missing_confirm(&job->baseline));
		TRY(allocation_run(allocation));
	}
	if (job->input.records[RECORD_ORDER].first)
		TRY(import_workers_wait_for_pay(&job->context));
	return check_diffs(&job->comparison, job->result);
}

/* Without a record of the source's columns, a difference can be a misreading of unchanged rows. */
static struct rc check_unreviewed_source(const struct job *job)
{
	const struct import_counts *counts = job->result->counts;
	unsigned changed = counts[IMPORT_ORDERS].changed + counts[IMPORT_CREDIT_NOTES].changed;

	if (!changed || !job->choice.must_keep_orders)
		return OK;
	return rc_fail(RC_DATA,
	               "nothing was imported: the file would change %u of the stored orders, which "
	               "may have been read from other columns; check the changes, and then correct "
	               "the mapping or confirm it with --answer review=yes",
	               changed);
}

/* ---- a reused mapping ---- */

static uint64_t sales_and_pay_digest(const struct import_result *result)
{
	uint64_t digest = result->sellers_digest + result->counts[IMPORT_ORDERS].added;

	digest_add_pay(&digest, &result->pay);
	for (unsigned i = 0; i < result->month_count; i++) {
		digest_add(&digest, result->months[i].id);
		for (enum import_total total = 0; total < IMPORT_TOTALS; total++)
			digest_add_number(&digest, result->months[i].file_minor[total]);
	}
	return digest;
}

/* NOLINTBEGIN(misc-no-recursion): the preview is given a mapping, so it reuses none. */
static struct rc preview_with(const struct job *job, struct str mapping, bool *differs)
{
	struct import_request request = *job->context.request;
	struct import_result other;
	struct rc rc;

	request.mapping.content = mapping;
	request.preview = request.is_comparison = true;
	request.renewal = job->context.renewal;
	rc = import_files(job->context.session, &request, &other);
	findings_release(&other.findings);
	*differs = sales_and_pay_digest(&other) != sales_and_pay_digest(job->result);
	return rc;
}

static struct rc compare_with_proposal(struct job *job)
{
	bool differs;
	struct rc rc = preview_with(job, job->choice.alternative, &differs);

	if (rc.code != RC_DATA)
		TRY(rc);
	if (!differs)
		return OK;
	import_assume(&job->context, (struct assumption){ .kind = ASSUMED_MAPPING });
	IMPORT_WARN(&job->context,
	            "the mapping or answers of an earlier import are reused, but a new proposal "
	            "gives different sales or pay: pass --mapping, or choose with --answer "
	            "mapping=remembered or --answer mapping=new");
	return OK;
}

/* A mapping with which the files are invalid does not fit them after all. */
static struct rc compare_with_last_mapping(struct job *job)
{
	bool differs;
	struct rc rc = preview_with(job, job->choice.last_fitting, &differs);

	if (rc.code == RC_DATA || rc.code == RC_USAGE)
		return OK;
	TRY(rc);
	if (!differs)
		return OK;
	import_assume(&job->context, (struct assumption){ .kind = ASSUMED_FORGOTTEN });
	IMPORT_WARN(&job->context,
	            "an earlier import of this source used another mapping, which fits the file "
	            "and gives different sales or pay: pass it as --mapping, or confirm this one "
	            "with --answer mapping=remembered");
	return OK;
}

/* Files that are invalid under a mapping show no unchanged rows. */
static struct rc check_renewal(struct job *job)
{
	struct str mapping;
	bool differs;

	while ((mapping = renewal_effects_next(&job->renewal)).len) {
		struct rc rc = preview_with(job, mapping, &differs);

		if (rc.code != RC_DATA && rc.code != RC_USAGE)
			TRY(rc);
	}
	job->context.renewal = NULL;
	return renewal_effects_check(&job->renewal, &job->result->proposal);
}

/* ---- the operation ---- */

/* Returns the value of IMPORT_HEADER. */
static struct str run_header_of(const struct job *job)
{
	const struct import_run *undone = job->baseline.undone;
	struct arena *arena = job->context.memory;
	const char *kind = RUN_EVENTS;

	if (undone)
		return arena_printf(arena, "%" PRId64 " " RUN_UNDO, undone->started_ms);
	if (job->reference_rows.pin)
		kind = arena_printf(arena, "%" PRId64, job->reference_rows.pin).ptr;
	return arena_printf(arena, "%" PRId64 " %s %.255s", job->started_ms, kind,
	                    import_file_name(job->context.request->files));
}

/* The later of two imports stops the earlier one, whose Kafka calls then fail with RC_TRY_AGAIN. */
static struct rc note_interruption(struct job *job, struct rc rc)
{
	job->interrupted = rc.code == RC_TRY_AGAIN && !job->context.request->confirmed_digest.ptr;
	return rc;
}

static bool confirms_review(const struct job *job)
{
	const struct import_request *request = job->context.request;

	return job->choice.memory.is_confirmed && job->memory_header.len &&
	       (request->answers.len || request->mapping.content.ptr ||
	        (request->shows_review && !job->result->proposal.is_remembered));
}

static struct rc apply(struct job *job)
{
	struct comparison *comparison = &job->comparison;
	struct import_context *context = &job->context;
	struct import_result *result = job->result;
	struct fleet commissions;

	if (result->reference_changed)
		TRY(reference_rows_publish(context, &job->reference_rows, NULL, result));
	/* A retry can overlap the first attempt. The diffs are calculated again for sending, so the
 * events that the first attempt has sent by now are not repeated. */
	if (result->events && context->request->confirmed_digest.ptr) {
		TRY(import_fence(context));
		TRY(import_workers_catch_up(comparison));
	}
	TRY(note_interruption(job, import_store_assumptions(&job->input)));
	if (result->events) {
		TRY(note_interruption(job, import_send(comparison, run_header_of(job),
		                                       job->memory_header, &result->sent)));
		TRY(import_workers_catch_up(comparison));
		TRY(import_reconcile(comparison, result));
	} else if (confirms_review(job)) {
		TRY(note_interruption(job, import_store_review(&job->input, job->memory_header)));
	}
	TRY(note_interruption(job, import_withdraw_assumptions(&job->baseline)));
	if (result->findings.error_count)
		return rc_fail(RC_DATA,
		               "%u stored records differ from the files; see tallyctl dlq list",
		               result->findings.error_count);
	result->reconciled = result->bridges.is_read_back = true;
	if (!job->input.records[RECORD_ORDER].first && !job->input.records[RECORD_VISIT].first)
		return OK;
	TRY(session_fleet(context->session, &commissions_worker, &commissions));
	TRY(import_workers_wait(context, &commissions));
	return context->request->trial.enabled ? trial_read_commissions(&job->input, result) : OK;
}

/* Nothing is stored, so the files need no comparison with earlier imports. */
static struct rc run_in_memory(struct job *job)
{
	struct allocation *allocation;

	TRY(refund_rows_find(&job->baseline));
	TRY(allocation_prepare(&job->comparison, &allocation));
	TRY(allocation_run(allocation));
	TRY(check_diffs(&job->comparison, job->result));
	if (job->result->findings.error_count)
		return rc_fail(RC_DATA, "the sales cannot be used: correct the errors above");
	TRY(check_hash_key(job, false));
	TRY(reference_rows_publish(&job->context, &job->reference_rows, NULL, job->result));
	return import_deliver(&job->comparison);
}

static void audit_import(const struct job *job)
{
	const struct import_request *request = job->context.request;
	const struct session *session = job->context.session;
	struct operation_recorded_change change = {
		.kind = request->void_orders ? STR("import_voided") : STR("import"),
		.subject = str_from_c(request->file_count ? request->files[0].name : NULL),
		.count = job->result->events,
		.payees = audit_payees_of(&job->result->pay, session->memory),
	};

	if (job->baseline.undone) {
		change.kind = STR("import_undone");
		change.subject = job->baseline.undone->file;
	}
	audit_add_change(session->audit, change);
}

static void describe_for_audit(const struct job *job)
{
	const struct import_request *request = job->context.request;
	const struct import_run *undone = job->baseline.undone;
	const struct session *session = job->context.session;

	FOR_EACH_N (const struct import_file, file, request->files, request->file_count)
		audit_describe(session->audit, "import", str_from_c(file->name),
		               "File %s (%zu bytes)", file->name, file->content.len);
	if (undone)
		audit_describe(session->audit, "import", undone->file, "Undo of import %.*s",
		               STR_ARG(undone->id));
	audit_describe(session->audit, "import", STR(""),
	               "Rows: %u, events: %u, invalid records: %u", job->input.rows,
	               job->result->events, job->context.invalid);
}

static struct rc prepare_undo(struct job *job)
{
	TRY(pass_prepare_undo(&job->baseline));
	if (job->undone_ms && job->undone_ms != job->baseline.undone->started_ms)
		return rc_fail(RC_REFUSED, "a newer import of this source interrupted the undo, "
		                           "which may be incomplete: check the list of imports");
	job->undone_ms = job->baseline.undone->started_ms;
	return OK;
}

/* A failed total suggests an incomplete export, whose missing records were not deleted. A file of
 * sales without rows can be an export of credit notes that has the same layout. */
static void protect_missing_records(struct job *job)
{
	if (!missing_voids(&job->mapping))
		return;
	if (job->input.has_failed_total)
		IMPORT_WARN(
			&job->context,
			"missing records are not voided, because the rows differ from their total");
	else if (baseline_is_empty_period(&job->baseline, 1U << SECTION_ORDERS))
		IMPORT_WARN(&job->context,
		            "a file without rows voids no sales: to remove an order, "
		            "import its row with --void");
	else
		return;
	job->mapping.policies[POLICY_MISSING] = MISSING_WARN;
}

static struct rc run(struct job *job)
{
	struct import_context *context = &job->context;
	const struct import_request *request = context->request;
	struct import_result *result = job->result;
	struct rc rc;

	if (context->session->snapshot && !request->undo && !request->void_orders) {
		job->assumptions = assumption_set_of(
			context->session->snapshot,
			import_source(job->mapping.source, context->memory), context->memory);
		job->assumptions.tracks_all_orders =
			job->choice.alternative.len || job->choice.last_fitting.len;
		context->assumptions = &job->assumptions;
	}
	TRY(request->undo ? prepare_undo(job) : read_files(&job->input, &job->choice));
	protect_missing_records(job);
	TRY(prepare_reference(job));
	TRY(labels_resolve(&job->input));
	TRY(import_workers_find(&job->baseline));
	if (context->session->in_memory)
		return run_in_memory(job);
	if (!request->preview && !request->confirmed_digest.ptr)
		TRY(note_interruption(job, import_fence(context)));
	TRY(compare(job));
	if (result->findings.error_count)
		return rc_fail(RC_DATA,
		               "nothing was imported: correct the %u invalid record%s, or pass "
		               "--skip-invalid",
		               context->invalid, context->invalid == 1 ? "" : "s");
	TRY(identity_check(&job->baseline, result));
	TRY(duplicates_check(job->baseline.duplicates));
	TRY(check_unreviewed_source(job));
	TRY(check_renewal(job));
	TRY(result->events ? superseded_check(&job->comparison) : OK);
	TRY(check_hash_key(job, result->events && !request->void_orders));
	if (job->choice.alternative.len && result->events)
		TRY(compare_with_proposal(job));
	if (job->choice.last_fitting.len && result->events && !request->void_orders)
		TRY(compare_with_last_mapping(job));
	for (unsigned i = 0; i < request->file_count; i++)
		digest_add(&result->digest, request->files[i].content);
	if (request->preview)
		return OK;
	if (result->events || result->reference_changed)
		TRY(digest_check(request->confirmed_digest, result->digest));
	describe_for_audit(job);
	audit_import(job);
	rc = apply(job);
	return rc_within(rc, "Kafka confirmed %u of %u events, and it is safe to import again",
	                 result->sent, result->events);
}

/* The early stages do not know the result, so their counts are copied into it. */
static void complete_result(const struct job *job, struct import_result *result)
{
	result->invalid = job->context.invalid;
	result->rows = job->input.rows;
	result->filtered_rows = job->input.filtered_rows;
	result->undone = job->baseline.undone;
	result->missing = job->baseline.missing;
	result->missing_count = job->baseline.missing_count;
}

/* The digest depends on neither the names nor the order of the files. */
static struct str files_digest(const struct import_context *context)
{
	const struct import_request *request = context->request;
	uint64_t digest = 0;

	if (request->undo || request->void_orders)
		return str_of(NULL, 0);
	FOR_EACH_N (const struct import_file, file, request->files, request->file_count)
		digest += hash64(file->content);
	return arena_printf(context->memory, "%s", digest_text(digest).text);
}

static struct rc attempt(struct job *job)
{
	struct rc rc;

	*job->result = (struct import_result){ .rows = 0 };
	findings_init(&job->result->findings);
	if (!job->context.request->undo)
		TRY(check_limits(job->context.request));
	TRY(mapping_choose(&job->context, &job->choice, &job->result->proposal, &job->mapping));
	arena_init(&job->batch, BATCH_ARENA_BYTES);
	job->context.rows = spill_arena_new(ROW_MEMORY_BYTES);
	job->context.store = reference_store_new();
	input_init(&job->input, &job->context, &job->mapping);
	job->baseline = baseline_of(&job->input);
	job->baseline.duplicates = duplicates_new(&job->baseline);
	job->baseline.files_digest = files_digest(&job->context);
	job->baseline.trusts_unrecorded_ids = job->choice.was_reviewed;
	job->baseline.has_new_layout = job->choice.has_new_layout;
	job->baseline.confirms_replacements =
		str_eq_c(job->result->proposal.stored_orders, ORDERS_REPLACED);
	job->comparison = comparison_of(&job->baseline);
	job->context.renewal = job->context.request->renewal;
	if (job->choice.guards_unchanged_rows) {
		job->renewal = renewal_effects_new(job->result->proposal.mapping,
		                                   job->choice.replaced, job->choice.unanswered,
		                                   proposal_is_unedited, job->context.memory);
		job->context.renewal = &job->renewal;
	}
	rc = run(job);
	if (rc.code == RC_DATA && job->context.has_campaign_conflict)
		rc = rc_fail(RC_REFUSED, "the campaign has been changed or created in the "
		                         "meantime: review it again");
	if (rc.code == RC_DATA && job->context.has_doubt)
		rc = rc_fail(RC_DATA,
		             "%s; \"doubts = warn\" in the mapping turns doubts into warnings",
		             arena_printf(job->context.memory, "%s", rc_text()).ptr);
	complete_result(job, job->result);
	input_release(&job->input);
	reference_rows_release(&job->reference_rows);
	reference_store_free(job->context.store);
	spill_arena_free(job->context.rows);
	arena_release(&job->batch);
	return rc;
}

/* Imports that were scheduled together must resume at different times, or they collide again. */
static int64_t jitter_ms(int64_t range_ms)
{
	int64_t seed[] = { getpid(), progress_now_ms() };

	return (int64_t)(hash64(str_of((const char *)seed, sizeof(seed))) % (uint64_t)range_ms);
}

/* An interrupted import gives the other one time to finish, and then compares the files again. */
struct rc import_files(struct session *session, const struct import_request *request,
                       struct import_result *out)
{
	struct job *job = arena_zalloc(session->memory, sizeof(*job));
	int64_t started_ms = letter_now_ms(), deadline_ms = progress_now_ms() + request->timeout_ms;
	struct restart restart = { 0 };

	for (unsigned attempts = 1;; attempts++) {
		int64_t reference_pin = job->reference_rows.pin, start_ms = progress_now_ms();
		int64_t pause_ms, resume_ms;
		struct rc rc;

		*job = (struct job){
			.context = { .session = session,
			             .request = request,
			             .memory = session->memory,
			             .batch = &job->batch,
			             .now_ms = letter_now_ms(),
			             .findings = &out->findings },
			.reference_rows.pin = reference_pin,
			.result = out,
			.started_ms = started_ms,
			.undone_ms = job->undone_ms,
		};
		rc = attempt(job);
		out->has_published = job->reference_rows.pin > 0;
		if (!request->preview && session_must_restart(session, &restart, &rc)) {
			findings_release(&out->findings);
			session_give_up(session);
			continue;
		}
		pause_ms = 2 * (progress_now_ms() - start_ms) + MIN_PAUSE_MS;
		resume_ms = progress_now_ms() + pause_ms + jitter_ms(pause_ms * attempts);
		if (!job->interrupted || pause_ms > request->timeout_ms ||
		    (attempts >= MIN_ATTEMPTS && resume_ms > deadline_ms))
			return rc;
		findings_release(&out->findings);
		session_give_up(session);
		session_notify(session, "import: waiting for another import");
		while (progress_wait(resume_ms))
			continue;
	}
}
/* NOLINTEND(misc-no-recursion) */
