/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/recalculate/misplaced.h"

#include "common/base/timestamp.h"
#include "common/reference/pay_rules.h"
#include "services/campaigns/campaigns.h"
#include "services/leads/core/customer_item.h"
#include "services/leads/customers/item_units.h"
#include "services/leads/customers/prospect.h"
#include "services/leads/customers/survey.h"
#include "services/leads/leads/enquiry.h"
#include "services/leads/leads/visit_pay.h"
#include "services/lib/query/indexes.h"
#include "services/lib/session/outputs.h"
#include "services/lib/session/progress.h"
#include "services/lib/text/json_text.h"
#include "services/office/corrections/recalculate/recent_leads.h"
#include "services/shared/fold.h"
#include "services/workers.h"

struct misplaced_scan {
	const struct misplaced_search *search;
	struct unit_check check;
	bool is_selected; /* The current record has an outdated count that the search covers. */
	struct rc rc;
};

static void select_placement(void *self, struct placement placement)
{
	struct misplaced_scan *scan = self;
	const struct order_filter *filter = &scan->search->filter;
	const struct change_scope *scope = scan->search->scope;

	scan->is_selected |=
		placement.at_ms >= filter->since_ms && placement.at_ms < filter->until_ms &&
		(!filter->payee_id.ptr || str_eq(filter->payee_id, placement.payee_id)) &&
		(!scope || change_scope_moves(scope, placement));
}

static void report_selected(struct misplaced_scan *scan, const struct activity_control *control)
{
	if (scan->is_selected && rc_ok(scan->rc))
		scan->rc = scan->search->visit(scan->search->self, control);
	scan->is_selected = false;
}

static void report_item(struct misplaced_scan *scan, struct tallyworks_item_recalculated request)
{
	request.pin = scan->search->ref->pin;
	report_selected(scan, &(struct activity_control){ &leads_worker, request.customer_key,
	                                                  &tallyworks_item_recalculated_type,
	                                                  .data.item = request });
}

static void check_item(struct misplaced_scan *scan, struct str customer_key,
                       struct stored_item item)
{
	struct tallyworks_item_recalculated request = { .customer_key = customer_key };

	item_check_units(&scan->check, &item);
	if (item.lead)
		request.lead_id = item.lead->lead_id;
	if (item.visit)
		request.visit_id = item.visit->visit_id;
	if (item.opportunity)
		request.opportunity_id = item.opportunity->opportunity_id;
	if (item.complaint)
		request.complaint_id = item.complaint->complaint_id;
	report_item(scan, request);
}

static void visit_customer(void *self, struct str id, const void *record, struct arena *scratch)
{
	const struct prospect *customer = record;

	(void)scratch;
	FOR_EACH (struct prospect_lead, lead, customer->leads)
		check_item(self, id, (struct stored_item){ .lead = lead });
	FOR_EACH (struct prospect_visit, visit, customer->visits)
		check_item(self, id, (struct stored_item){ .visit = visit });
	FOR_EACH (struct prospect_opportunity, deal, customer->opportunities)
		check_item(self, id, (struct stored_item){ .opportunity = deal });
	FOR_EACH (struct prospect_complaint, complaint, customer->complaints)
		check_item(self, id, (struct stored_item){ .complaint = complaint });
}

static void visit_item(void *self, struct str id, const void *record, struct arena *scratch)
{
	(void)scratch;
	check_item(self, owner_before_colon(id), *(const struct stored_item *)record);
}

static void visit_enquiry(void *self, struct str id, const void *record, struct arena *scratch)
{
	struct misplaced_scan *scan = self;
	struct enquiry enquiry = *(const struct enquiry *)record;

	(void)scratch;
	enquiry_check_units(&scan->check, &enquiry);
	report_item(scan, (struct tallyworks_item_recalculated){
				  owner_before_colon(id), .enquiry_id = enquiry.enquiry_id });
}

static void visit_survey(void *self, struct str id, const void *record, struct arena *scratch)
{
	struct misplaced_scan *scan = self;
	struct survey_answer survey = *(const struct survey_answer *)record;
	struct str customer_key = owner_before_colon(id);

	(void)scratch;
	survey_check_units(&scan->check, &survey);
	report_item(scan,
	            (struct tallyworks_item_recalculated){
			    customer_key, .survey_digest = str_from(id, customer_key.len + 1) });
}

static void report_cost(struct misplaced_scan *scan, struct str id)
{
	struct tallyworks_cost_recalculated request = { id, .pin = scan->search->ref->pin };

	report_selected(scan, &(struct activity_control){ &campaigns_worker, id,
	                                                  &tallyworks_cost_recalculated_type,
	                                                  .data.cost = request });
}

static void select_cost_rate(struct misplaced_scan *scan, const struct cost *cost,
                             struct str currency)
{
	select_placement(scan,
	                 (struct placement){ .at_ms = cost_placement(cost, scan->search->ref).at_ms,
	                                     .currency = currency });
}

static void visit_cost(void *self, struct str id, const void *record, struct arena *scratch)
{
	struct misplaced_scan *scan = self;
	const struct reference *ref = scan->search->ref;
	const struct cost *cost = record;

	(void)scratch;
	if (cost_is_misplaced(cost, ref))
		select_placement(scan, cost_placement(cost, ref));
	if (cost_converted_minor(cost, ref) != cost->amount_minor)
		select_cost_rate(scan, cost, cost->original.currency);
	report_cost(scan, id);
}

/* Customers are scanned before their items, so that an item is found even if it is evicted. */
static const struct document_visitor visitors[] = {
	{ &leads_worker, &prospect_entity, visit_customer, NULL },
	{ &leads_worker, &stored_item_entity, visit_item, NULL },
	{ &leads_worker, &enquiry_entity, visit_enquiry, NULL },
	{ &leads_worker, &survey_entity, visit_survey, NULL },
	{ &campaigns_worker, &cost_entity, visit_cost, NULL },
};

static bool can_move(const struct misplaced_search *search, const struct worker *worker)
{
	const struct change_scope *scope = search->scope;

	if (!search->filter.units || search->filter.plan_id.ptr)
		return false;
	if (scope && scope->rates_since_ms != INT64_MAX)
		return true;
	if (worker == &campaigns_worker)
		return scope ? scope->moves_units || scope->new_units.count
		             : !search->filter.payee_id.ptr;
	return !scope || scope->units_since_ms != INT64_MAX;
}

struct rc worker_has_topic(struct session *session, const struct worker *worker, bool *out)
{
	struct fleet fleets[FLEETS_MOST];
	unsigned count;

	*out = false;
	TRY(session_fleets(session, NULL, fleets, &count));
	FOR_EACH_N (const struct fleet, fleet, fleets, count)
		*out |= fleet->worker == worker;
	return OK;
}

/* Scans Redis if there is no preview. */
static struct rc search_documents(struct session *session, struct preview *preview,
                                  const struct misplaced_search *search,
                                  const struct worker *worker)
{
	struct misplaced_scan scan = { search,
		                       { search->ref, .outdated = { select_placement, &scan } },
		                       .rc = OK };

	FOR_EACH_N (const struct document_visitor, row, visitors, ARRAY_LENGTH(visitors)) {
		struct document_visitor visitor = { row->worker, row->entity, row->visit, &scan };

		if (row->worker != worker || !can_move(search, worker))
			continue;
		TRY(preview ? records_each_changed(&(struct record_reader){ .changes = preview },
		                                   &visitor)
		            : documents_scan(session, &visitor));
		TRY(scan.rc);
	}
	return OK;
}

static struct rc search_leads(struct session *session, const struct misplaced_search *search)
{
	SCOPED_STORE(store);
	const struct change_scope *scope = search->scope;
	struct recent_leads recent = { .needs_scan = true };
	struct rc rc = OK;

	if (scope)
		rc = recent_leads_load(session, MIN(scope->units_since_ms, scope->rates_since_ms),
		                       store, &recent);
	if (rc_ok(rc) && (recent.needs_scan || recent.preview))
		rc = search_documents(session, recent.preview, search, &leads_worker);
	preview_free(recent.preview);
	return rc;
}

/* A new unit has no past, unless a cost has named it in advance. */
static struct rc can_move_costs(struct session *session, const struct change_scope *scope,
                                bool *out)
{
	struct query q = query_on(session->reader, session->memory);
	const struct redis_answer *units;
	enum index_state state;

	TRY(index_state_read(&q, &campaigns_worker, &state));
	units = query_command(&q, "ZRANGE", STR("units:costs"),
	                      (struct str[]){ STR("0"), STR("-1") }, 2);
	TRY(query_run(&q));
	*out = state == INDEX_NOT_BUILT || state == INDEX_REBUILDING ||
	       scope->rates_since_ms != INT64_MAX;
	for (unsigned i = 0; i < units->count; i++)
		*out |= scope->moves_units ||
		        id_map_find(&scope->new_units, owner_before_colon(units->items[i].text));
	return OK;
}

static void visit_unprocessed(void *self, const struct message *message)
{
	struct misplaced_scan *scan = self;
	const struct reference *ref = scan->search->ref;
	SCOPED_ARENA(scratch, 4096);
	struct envelope envelope;
	struct fault fault;
	struct cost cost;

	if (!envelope_decode_lenient(message, STR(""), 0, &scratch, &envelope, &fault) ||
	    !str_eq_c(envelope.event.type, cost_booked_type.name))
		return;
	cost = (struct cost){ .cost_id = json_text_at(envelope.data, "cost_id"),
		              .unit_id = json_text_at(envelope.data, "unit_id") };
	if (!date_parse(json_text_at(envelope.data, "day"), &cost.day))
		cost.day = business_day(ref, envelope.event.time_ms);
	if (!str_eq(cost.cost_id, message->key))
		return;
	if (cost.unit_id.len)
		select_placement(scan, cost_placement(&cost, ref));
	select_cost_rate(scan, &cost, json_text_at(envelope.data, "currency"));
	report_cost(scan, cost.cost_id);
}

/* A publication does not wait for a stopped tally-campaigns, which will count its backlog under the
 * earlier reference data. The worker ignores a request for a cost that is already right. */
static struct rc search_unprocessed_costs(struct session *session,
                                          const struct misplaced_search *search)
{
	struct misplaced_scan scan = { search, .rc = OK };
	struct progress progress;
	struct fleet campaigns;
	int64_t next;

	TRY(session_fleet(session, &campaigns_worker, &campaigns));
	TRY(progress_look(session, &campaigns, 1, session->memory, &progress));
	FOR_EACH_N (const struct progress_row, row, progress.rows, progress.count)
		if (!progress_row_is_settled(row))
			TRY(kafka_cluster_read(session->cluster, campaigns.topic, row->partition,
			                       MAX(row->meta.cursor, row->log_start),
			                       visit_unprocessed, &scan, &next));
	return scan.rc;
}

static struct rc search_costs(struct session *session, const struct misplaced_search *search)
{
	bool needs_scan = true;

	if (search->scope) {
		TRY(search_unprocessed_costs(session, search));
		TRY(can_move_costs(session, search->scope, &needs_scan));
	}
	return needs_scan ? search_documents(session, NULL, search, &campaigns_worker) : OK;
}

struct rc misplaced_each(struct session *session, const struct misplaced_search *search)
{
	bool has_leads = false, has_costs = false;

	if (can_move(search, &leads_worker))
		TRY(worker_has_topic(session, &leads_worker, &has_leads));
	if (can_move(search, &campaigns_worker))
		TRY(worker_has_topic(session, &campaigns_worker, &has_costs));
	if (has_leads)
		TRY(search_leads(session, search));
	return has_costs ? search_costs(session, search) : OK;
}

struct rc misplaced_each_changed(struct preview *preview, const struct misplaced_search *search)
{
	TRY(search_documents(NULL, preview, search, &leads_worker));
	return search_documents(NULL, preview, search, &campaigns_worker);
}

bool misplaced_can_affect_pay(const struct reference *ref)
{
	return visits_affect_pay(ref) || reference_has_window_formulas(ref) ||
	       reference_plans_use(ref, USE_OWN_SCORE, str_of(NULL, 0));
}
