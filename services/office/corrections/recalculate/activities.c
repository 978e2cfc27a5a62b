/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/recalculate/activities.h"

#include "common/reference/pay_rules.h"
#include "common/reference/placement.h"
#include "services/commissions/paying.h"
#include "services/leads/core/customer_item.h"
#include "services/leads/customers/prospect.h"
#include "services/leads/leads/visit_pay.h"
#include "services/lib/session/progress.h"
#include "services/shared/fold.h"

struct activity_scan {
	void (*visit)(void *self, const struct stored_activity *);
	void *self;
	const struct reference *ref;
};

/* The ID is "<payee>:<activity>:<activity_id>". A visit is found through its customer instead. */
static void visit_recorded(void *self, struct str id, const void *record, struct arena *scratch)
{
	const struct activity_scan *scan = self;
	const struct paid_activity *paid = record;
	struct str kind = owner_before_colon(id), payee_id = owner_before_colon(kind);

	if (!paid->quantity || !paid->has_content)
		return;
	scan->visit(scan->self,
	            &(struct stored_activity){
			    .name = { payee_id, str_from(kind, payee_id.len + 1),
	                              .activity_id = key_part_decode(str_from(id, kind.len + 1),
	                                                             scratch) },
			    .time_ms = paid->time_ms,
			    .level = paid->level,
			    .plan_version = paid->plan_version,
			    .rating = paid->rating,
			    .plan_id = paid->plan_id,
			    .units = { paid->team_id, paid->city_id, paid->region_id } });
}

static void add_partner(const struct activity_scan *scan, struct str customer_key,
                        const struct prospect_visit *visit, struct arena *scratch)
{
	static const struct prospect_partner_terms unpaid;
	const struct prospect_partner_terms *terms =
		visit->internal.partner ? visit->internal.partner : &unpaid;
	struct str payee_id = arena_printf(scratch, "partner:%.*s", STR_ARG(visit->partner_id));

	scan->visit(scan->self,
	            &(struct stored_activity){
			    .name = { payee_id, STR("visit"), visit->visit_id, customer_key },
			    .time_ms = visit_time_ms(visit),
			    .level = terms->level,
			    .plan_version = terms->plan_version,
			    .plan_id = terms->plan_id });
}

static void add_visit(const struct activity_scan *scan, struct str customer_key,
                      const struct prospect_visit *visit, struct arena *scratch)
{
	const struct prospect_visit_internal *terms = &visit->internal;
	const struct prospect_scope *counted = &terms->counted;

	if (terms->has_counted && visit_can_pay_partner(scan->ref, visit))
		add_partner(scan, customer_key, visit, scratch);
	if (!terms->has_counted || !visit->payee_id.ptr)
		return;
	scan->visit(
		scan->self,
		&(struct stored_activity){
			.name = { visit->payee_id, STR("visit"), visit->visit_id, customer_key },
			.time_ms = visit_time_ms(visit),
			.level = terms->level,
			.plan_version = terms->plan_version,
			.rating = terms->rating,
			.plan_id = terms->plan_id,
			.units = { counted->team_id, counted->city_id, counted->region_id } });
}

static void visit_customer(void *self, struct str id, const void *record, struct arena *scratch)
{
	const struct prospect *customer = record;

	FOR_EACH (const struct prospect_visit, visit, customer->visits)
		add_visit(self, id, visit, scratch);
}

static void visit_item(void *self, struct str id, const void *record, struct arena *scratch)
{
	const struct stored_item *item = record;

	if (item->visit)
		add_visit(self, owner_before_colon(id), item->visit, scratch);
}

struct rc documents_scan(struct session *session, const struct document_visitor *visitor)
{
	struct record_reader reader = { .stored.reader = session->reader };
	struct fleet fleet;

	TRY(session_fleet(session, visitor->worker, &fleet));
	TRY(progress_check_whole(session, &fleet));
	return records_scan(&reader, visitor);
}

/* Customers are scanned first, so that a visit is found even if it is evicted meanwhile. */
struct rc activities_each(struct session *session, const struct reference *ref,
                          void (*visit)(void *self, const struct stored_activity *), void *self)
{
	struct activity_scan scan = { visit, self, ref };
	struct document_visitor recorded = { &commissions_worker, &activity_entity, visit_recorded,
		                             &scan };
	struct document_visitor customers = { &leads_worker, &prospect_entity, visit_customer,
		                              &scan };
	struct document_visitor items = { &leads_worker, &stored_item_entity, visit_item, &scan };

	if (reference_plans_use(ref, USE_ACTIVITY, str_of(NULL, 0)))
		TRY(documents_scan(session, &recorded));
	if (!visits_affect_pay(ref))
		return OK;
	TRY(documents_scan(session, &customers));
	return documents_scan(session, &items);
}

struct rc activities_each_changed(struct preview *preview, const struct reference *ref,
                                  void (*visit)(void *self, const struct stored_activity *),
                                  void *self)
{
	struct activity_scan scan = { visit, self, ref };
	const struct document_visitor visitors[] = {
		{ &commissions_worker, &activity_entity, visit_recorded, &scan },
		{ &leads_worker, &prospect_entity, visit_customer, &scan },
		{ &leads_worker, &stored_item_entity, visit_item, &scan },
	};

	FOR_EACH_N (const struct document_visitor, visitor, visitors, ARRAY_LENGTH(visitors))
		TRY(records_each_changed(&(struct record_reader){ .changes = preview }, visitor));
	return OK;
}

bool activity_passes(const struct stored_activity *stored, const struct order_filter *filter)
{
	return stored->time_ms >= filter->since_ms && stored->time_ms < filter->until_ms &&
	       (!filter->payee_id.ptr || str_eq(filter->payee_id, stored->name.payee_id)) &&
	       (!filter->plan_id.ptr || str_eq(filter->plan_id, stored->plan_id));
}

static bool has_moved(const struct stored_activity *stored, const struct reference *ref)
{
	struct pay_terms now;
	enum reason reason = reference_terms(ref, stored->name.payee_id, stored->time_ms, &now);

	return reason != REASON_PAYEE_UNKNOWN && !units_equal(now.units, stored->units);
}

bool activity_terms_affect_pay(const struct stored_activity *stored, const struct reference *ref)
{
	return stored->name.customer_key.ptr ||
	       reference_plans_use(ref, USE_ACTIVITY, stored->name.activity) ||
	       has_moved(stored, ref);
}

bool activity_is_outdated(const struct stored_activity *stored, const struct reference *ref,
                          bool units)
{
	struct pay_terms now;

	if (units && has_moved(stored, ref))
		return true;
	(void)reference_terms(ref, stored->name.payee_id, stored->time_ms, &now);
	if (!now.plan)
		return stored->plan_id.ptr != NULL;
	return !str_eq(now.plan->plan_id, stored->plan_id) ||
	       now.plan->version != stored->plan_version || now.level != stored->level ||
	       !str_eq(now.rating, stored->rating);
}

struct activity_control activity_control_of(const struct activity_name *name, int64_t pin,
                                            bool units)
{
	if (name->customer_key.ptr)
		return (struct activity_control){
			&leads_worker, name->customer_key, &tallyworks_visit_recalculated_type,
			.data.visit = { name->customer_key, name->activity_id, pin, .units = units,
			                .has_units = units }
		};
	return (struct activity_control){ &commissions_worker, name->payee_id,
		                          &tallyworks_activity_recalculated_type,
		                          .data.activity = { name->payee_id, name->activity,
		                                             name->activity_id, pin, .units = units,
		                                             .has_units = units } };
}
