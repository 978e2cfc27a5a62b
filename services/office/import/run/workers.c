/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/run/workers.h"

#include "services/lib/session/logic.h"
#include "services/lib/session/progress.h"
#include "services/office/import/diff/pass.h"
#include "services/office/import/diff/records/records.h"
#include "services/office/import/history/undo_log.h"
#include "services/workers.h"

#define QUIET_WAIT_MS 2000

struct rc import_workers_find(struct baseline *baseline)
{
	bool concerns_orders = baseline->input->records[RECORD_RECEIPT].first ||
	                       baseline_is_empty_period(baseline, ORDER_SECTIONS);

	for (enum record_kind kind = 0; kind <= RECORD_LAST_STORED; kind++) {
		const struct worker *worker = import_worker(kind);
		struct destination *destination = &baseline->destinations[kind];

		if (!baseline->input->records[kind].first &&
		    !(kind == RECORD_ORDER && concerns_orders))
			continue;
		destination->consumer_group.worker = worker;
		if (baseline->context->session->in_memory)
			continue;
		TRY(session_fleet(baseline->context->session, worker,
		                  &destination->consumer_group));
	}
	return OK;
}

struct rc import_workers_wait(const struct import_context *context,
                              const struct fleet *consumer_group)
{
	int64_t deadline_ms = progress_now_ms() + context->request->timeout_ms;
	struct logic_versions versions;

	/* This refuses a shard that a restore has halted, which would never catch up. */
	if (!context->session->in_memory)
		TRY(logic_versions_read(context->session, consumer_group, &versions));
	return progress_reach(context->session, consumer_group, deadline_ms);
}

/* A participant's results include exactly the orders that have already reached tally-leads. */
static struct rc prepare_experiments(struct comparison *comparison)
{
	struct fleet orders;

	if (comparison->input->records[RECORD_ORDER].first)
		return rc_fail(RC_DATA, "an experiment is measured on stored orders: import the "
		                        "orders first, with their own mapping");
	TRY(session_fleet(comparison->context->session, &orders_worker, &orders));
	TRY(import_workers_wait(comparison->context, &orders));
	return participants_load_orders(comparison, &orders);
}

struct rc import_workers_catch_up(struct comparison *comparison)
{
	if (comparison->input->records[RECORD_PARTICIPANT].first)
		TRY(prepare_experiments(comparison));
	for (enum record_kind kind = 0; kind <= RECORD_LAST_STORED; kind++)
		if (comparison->baseline->destinations[kind].consumer_group.worker)
			TRY(import_workers_wait(
				comparison->context,
				&comparison->baseline->destinations[kind].consumer_group));
	if (comparison->context->request->undo) {
		TRY(pass_load_histories(comparison));
		TRY(undo_load(comparison->baseline));
	}
	return comparison->input->records[RECORD_DEAL].first ? deals_load(comparison) : OK;
}

/* Unlike the comparison, the preview of pay does not have to be current. */
struct rc import_workers_wait_for_pay(struct import_context *context)
{
	struct fleet commissions;
	struct rc rc;

	TRY(session_fleet(context->session, &commissions_worker, &commissions));
	rc = progress_reach(context->session, &commissions, progress_now_ms() + QUIET_WAIT_MS);
	if (rc.code != RC_TRY_AGAIN)
		return rc;
	IMPORT_WARN(context, "tally-commissions is behind, so the pay shown may be out of date");
	return OK;
}
