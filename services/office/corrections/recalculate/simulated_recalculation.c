/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/recalculate/simulated_recalculation.h"

#include "common/reference/closing.h"
#include "common/reference/pay_rules.h"
#include "services/commissions/paying.h"
#include "services/lib/replay/id_set.h"
#include "services/lib/replay/stored_state.h"
#include "services/lib/session/progress.h"
#include "services/office/contests/awards.h"
#include "services/office/corrections/recalculate/formula_differences.h"
#include "services/office/corrections/recalculate/misplaced.h"
#include "services/orders/model/crediting.h"
#include "services/shared/features.h"

#define VISITS_PER_BATCH 500

/* ---- the result -------------------------------------------------------------- */

struct recalculate_result recalculate_result_of(struct arena *arena)
{
	return (struct recalculate_result){ .activities = ID_MAP(struct changed_activity, arena),
		                            .carryovers = ID_MAP(struct carryover, arena),
		                            .moves = ID_MAP(struct team_move, arena),
		                            .differences = ID_MAP(struct earned_difference, arena),
		                            .outdated = ID_MAP(struct outdated_payee, arena) };
}

/* Finds or adds the row that the names identify, and replaces the names with lasting copies. */
static void *row_of(struct simulated_recalculation *r, struct id_map *rows, struct str *names,
                    unsigned count)
{
	struct str *row, rest;
	struct buf key = { .arena = &r->scratch };

	arena_clear(&r->scratch);
	for (unsigned i = 0; i < count; i++) {
		buf_put(&key, names[i]);
		buf_put_char(&key, '\0');
	}
	row = id_map_intern(rows, buf_str(&key));
	rest = *row;
	for (unsigned i = 0; i < count; i++)
		names[i] = str_split(&rest, '\0');
	return row;
}

static void add_difference(void *self, struct str payee_id, struct str month, int64_t amount_minor)
{
	struct simulated_recalculation *r = self;
	struct str names[] = { payee_id, month };
	struct earned_difference *row = row_of(r, &r->result->differences, names, 2);

	*row = (struct earned_difference){ row->key, names[0], names[1],
		                           row->amount_minor + amount_minor };
}

static void on_posted(void *self, const struct preview_posting *posting)
{
	struct simulated_recalculation *r = self;
	struct str names[] = { posting->payee_id, posting->earned_period, posting->posted_period };
	struct carryover *row;

	add_difference(r, posting->payee_id, posting->earned_period, posting->amount_minor);
	if (str_eq(posting->earned_period, posting->posted_period))
		return;
	row = row_of(r, &r->result->carryovers, names, 3);
	*row = (struct carryover){ row->key, names[0], names[1], names[2],
		                   row->amount_minor + posting->amount_minor };
}

static void on_rejected(void *self, const struct preview_rejection *rejection)
{
	((struct simulated_recalculation *)self)->rejection = rejection->reason;
}

/* The aggregates of commission would take most of the memory, and few plans depend on them. */
static bool on_entry(void *self, int64_t tag, const struct output *output, const void *entry)
{
	const struct simulated_recalculation *r = self;

	(void)tag, (void)entry;
	return output != &commissions_measures || r->counts_commission;
}

static void add_outdated(void *self, struct str payee_id)
{
	struct simulated_recalculation *r = self;
	struct outdated_payee *payee = id_map_intern(&r->result->outdated, payee_id);

	if (!payee->first_ms || r->order_ms < payee->first_ms)
		payee->first_ms = r->order_ms;
}

/* ---- retried events and visits ----------------------------------------------- */

static bool forward_entry(void *self, int64_t tag, const struct output *output, const void *entry)
{
	struct simulated_recalculation *r = self;

	(void)tag;
	if (output->form == OUTPUT_SUMMED) {
		r->result->moves_sales = true;
		preview_add_sum(r->workers, output, entry);
	} else if (strcmp(output->topic, commissions_worker.topic) == 0) {
		preview_add_entry(r->workers, &commissions_worker, output->data, entry);
	}
	return false;
}

static struct rc start_sources(struct simulated_recalculation *r)
{
	struct preview_options settings = {
		.store = r->request.store,
		.pin = r->request.pin,
		.workers = { { .worker = &orders_worker }, { .worker = &leads_worker } },
		.observer = { .self = r, .entry = forward_entry },
	};
	bool has_costs;

	if (r->sources)
		return OK;
	TRY(worker_has_topic(r->session, &campaigns_worker, &has_costs));
	if (has_costs)
		settings.workers[2].worker = &campaigns_worker;
	TRY(stored_state_use(r->session, &settings));
	r->sources = preview_new(&settings);
	return OK;
}

static struct rc flush_sources(struct simulated_recalculation *r, const struct worker *worker)
{
	if (!r->sources)
		return OK;
	TRY(preview_run(r->sources));
	preview_keep_changes(r->workers, r->sources, worker);
	return OK;
}

struct rc simulated_recalculation_retry(struct simulated_recalculation *r,
                                        const struct worker *worker, struct message message)
{
	message.broker_ms = preview_options_of(r->workers)->now_ms;
	if (worker == &commissions_worker) {
		preview_add_message(r->workers, worker, &message, PREVIEW_NO_TAG);
	} else if (worker == &orders_worker || worker == &leads_worker) {
		TRY(start_sources(r));
		preview_add_message(r->sources, worker, &message, PREVIEW_NO_TAG);
	}
	return OK;
}

/* ---- orders ------------------------------------------------------------------ */

static void add_moves(struct simulated_recalculation *r, const struct order *stored,
                      const struct order *now)
{
	int64_t shares_minor[LIMIT_SPLITS];

	crediting_shares(stored->splits.items, stored->splits.count,
	                 order_convert(stored, stored->collected_minor - stored->refunded_minor),
	                 shares_minor);
	for (uint32_t i = 0; i < stored->splits.count; i++) {
		struct str teams[] = { stored->splits.items[i].team_id,
			               now->splits.items[i].team_id };
		struct team_move *row;

		if (str_eq(teams[0], teams[1]))
			continue;
		row = row_of(r, &r->result->moves, teams, 2);
		*row = (struct team_move){ row->key, teams[0], teams[1], row->splits + 1,
			                   row->net_minor + shares_minor[i] };
	}
}

static void keep_order(struct simulated_recalculation *r, const struct recalculated_order *order)
{
	struct recalculate_result *result = r->result;
	struct arena *memory = r->session->memory;
	struct kept_pay kept = {
		.subject = arena_str(memory, order->stored.order_id),
		.payee_id = arena_str(memory, order->payee_id),
		.at_ms = order->stored.created_ms,
		.reason = order->lacks_fact
		                  ? STR("its new plan needs a cost or another fact that is missing")
		                  : str_from_c(reason_description(order->reason)),
	};

	ARENA_APPEND(memory, result->kept, kept);
	result->unrated++;
}

static void count_order(void *self, const struct recalculated_order *order)
{
	struct simulated_recalculation *r = self;
	struct recalculate_result *result = r->result;
	struct arena *memory = r->session->memory;

	result->orders += order->terms != TERMS_FILTERED_OUT;
	if (order->terms == TERMS_UNRATED && !order->stored.has_voided_at_ms)
		keep_order(r, order);
	if (order->terms != TERMS_CHANGED)
		return;
	LIST_APPEND(memory, result->order_ids, arena_str(memory, order->stored.order_id));
	if (order->stored.has_voided_at_ms)
		return;
	add_moves(r, &order->stored, order->recalculated);
	result->moves_sales |= terms_move_sales(&order->stored, order->recalculated);
	r->order_ms = order->stored.created_ms;
	terms_each_outdated(&order->stored, order->recalculated, add_outdated, r);
}

struct rc recalculate_in_memory(struct session *session, struct recalculation_options settings,
                                struct order_range range)
{
	struct preview_options active = { .workers = { { .worker = &orders_worker } } };
	struct recalculation *recalculation;
	struct fleet consumer_group;
	struct rc rc;

	TRY(session_fleet(session, &orders_worker, &consumer_group));
	TRY(progress_check_whole(session, &consumer_group));
	TRY(stored_state_use(session, &active));
	settings.logic_version = active.workers[0].logic_version;
	settings.now_ms = active.now_ms;
	recalculation = recalculation_new(&settings);
	rc = orders_each_between(session, &consumer_group, range, recalculation_add, recalculation);
	if (rc_ok(rc))
		rc = recalculation_flush(recalculation);
	recalculation_free(recalculation);
	return rc;
}

/* An order that was archived before the time range was also placed before it. */
struct order_range order_range_of(const struct order_filter *filter)
{
	return (struct order_range){ filter->since_ms, filter->until_ms,
		                     .archived_since_ms = filter->since_ms };
}

static struct rc simulate_orders(struct simulated_recalculation *r)
{
	const struct simulation_request *request = &r->request;
	struct recalculation_options settings = { .store = request->store,
		                                  .pin = request->pin,
		                                  .filter = request->filter,
		                                  .scope = request->scope,
		                                  .retried = r->sources,
		                                  .commissions = r->workers,
		                                  .examined = count_order,
		                                  .self = r };
	struct order_range range = request->scope ? change_scope_orders(request->scope)
	                                          : order_range_of(&request->filter);

	if (range.from_ms == INT64_MAX)
		return OK;
	if (request->filter.payee_id.ptr) {
		range.by_payee = true;
		range.payees = sellers_crediting(&r->reference, request->filter.payee_id,
		                                 r->session->memory);
	}
	return recalculate_in_memory(r->session, settings, range);
}

/* ---- activities -------------------------------------------------------------- */

static void select_activity(void *self, const struct stored_activity *stored)
{
	struct simulated_recalculation *r = self;
	const struct simulation_request *request = &r->request;
	const struct activity_name *name = &stored->name;
	struct str names[] = { name->payee_id, name->activity, name->activity_id,
		               name->customer_key };
	struct changed_activity *changed;

	if (!activity_passes(stored, &request->filter) ||
	    !activity_is_outdated(stored, &r->reference, request->filter.units) ||
	    (request->scope && !change_scope_has_activity(request->scope, name->payee_id,
	                                                  name->activity, stored->time_ms)))
		return;
	changed = row_of(r, &r->result->activities, names, 4);
	changed->name = (struct activity_name){ names[0], names[1], names[2],
		                                names[3].len ? names[3] : str_of(NULL, 0) };
	r->order_ms = stored->time_ms;
	if (activity_terms_affect_pay(stored, &r->reference))
		add_outdated(r, name->payee_id);
}

static struct rc simulate_activities(struct simulated_recalculation *r)
{
	unsigned visits = 0;

	if (r->request.scope && r->request.scope->terms_since_ms == INT64_MAX)
		return OK;
	TRY(activities_each(r->session, &r->reference, select_activity, r));
	id_map_sort(&r->result->activities, id_map_by_id);
	FOR_EACH_IN_MAP (const struct changed_activity, changed, r->result->activities) {
		struct activity_control control = activity_control_of(
			&changed->name, r->request.pin, r->request.filter.units);
		bool is_visit = control.worker == &leads_worker;

		if (is_visit)
			TRY(start_sources(r));
		preview_add_control(is_visit ? r->sources : r->workers, control.worker, control.key,
		                    control.type, &control.data, PREVIEW_NO_TAG);
		if (is_visit && ++visits % VISITS_PER_BATCH == 0) {
			TRY(flush_sources(r, &leads_worker));
			preview_discard(r->sources, &leads_worker);
		}
	}
	return OK;
}

/* ---- misplaced records ------------------------------------------------------- */

static struct rc simulate_move(void *self, const struct activity_control *control)
{
	struct simulated_recalculation *r = self;

	r->result->misplaced++;
	if (!misplaced_can_affect_pay(&r->reference))
		return OK;
	TRY(start_sources(r));
	preview_add_control(r->sources, control->worker, control->key, control->type,
	                    &control->data, PREVIEW_NO_TAG);
	if (r->result->misplaced % VISITS_PER_BATCH)
		return OK;
	TRY(flush_sources(r, &leads_worker));
	preview_discard(r->sources, &leads_worker);
	if (control->worker == &campaigns_worker)
		preview_discard(r->sources, &campaigns_worker);
	return OK;
}

static struct rc simulate_misplaced(struct simulated_recalculation *r)
{
	struct misplaced_search search = { &r->reference, r->request.filter, r->request.scope,
		                           simulate_move, r };

	if (!r->request.counts_misplaced && !misplaced_can_affect_pay(&r->reference))
		return OK;
	return misplaced_each(r->session, &search);
}

/* ---- closed windows ---------------------------------------------------------- */

static void keep_window(struct simulated_recalculation *r, struct str payee_id, int32_t day,
                        struct str reason)
{
	struct arena *memory = r->session->memory;

	ARENA_APPEND(memory, r->result->kept,
	             (struct kept_pay){ true, period_in_arena(PERIOD_MONTH, day, memory), payee_id,
	                                reference_month_end_ms(&r->reference, day) - 1, reason });
}

/* A rejection does not name its entry, so the entries are processed one at a time. */
static struct rc reprice_windows(struct simulated_recalculation *r, struct repricings *list)
{
	unsigned accepted = 0;

	FOR_EACH (const struct failed_repricing, failed, list->failed)
		keep_window(r, failed->payee_id, failed->day, failed->reason);
	FOR_EACH (const struct reprice, entry, *list) {
		int32_t day;

		r->rejection = REASON_NONE;
		preview_add_entry(r->workers, &commissions_worker, &reprice_type, entry);
		TRY(preview_run(r->workers));
		if (r->rejection == REASON_NONE)
			list->items[accepted++] = *entry;
		else if (month_parse(entry->period, &day))
			keep_window(r, entry->payee_id, day,
			            str_from_c(reason_description(r->rejection)));
	}
	list->count = accepted;
	return OK;
}

static struct rc simulate_windows(struct simulated_recalculation *r)
{
	struct order_filter *filter = &r->request.filter;
	const struct change_scope *scope = r->request.scope;
	struct window_search search = { &r->reference, filter->since_ms, filter->until_ms,
		                        .workers = r->workers };

	if (scope) {
		search.since_ms = scope->windows_since_ms;
		search.payees = id_set_list(&scope->payees);
	} else if (filter->payee_id.ptr) {
		search.payees = (struct str_list){ .items = &filter->payee_id, .count = 1 };
	} else {
		search.payees = reference_participants(&r->reference, r->session->memory).payees;
	}
	TRY(closed_windows_find(r->session, &search, &r->result->closed_windows));
	return r->request.closed_windows ? reprice_windows(r, &r->result->closed_windows) : OK;
}

/* ---- formulas ---------------------------------------------------------------- */

struct rc simulated_recalculation_add_formulas(struct simulated_recalculation *r)
{
	TRY(formula_differences_each(r->session, &r->reference, r->workers, r->result->moves_sales,
	                             add_difference, r));
	id_map_sort(&r->result->differences, id_map_by_id);
	return OK;
}

/* ---- life cycle -------------------------------------------------------------- */

struct rc simulated_recalculation_start(struct session *session,
                                        const struct simulation_request *request,
                                        struct recalculate_result *result,
                                        struct simulated_recalculation *r)
{
	struct preview_options settings = {
		.store = request->store,
		.pin = request->pin,
		.workers = { { .worker = &commissions_worker } },
		.observer = { .self = r,
		              .posted = on_posted,
		              .rejected = on_rejected,
		              .entry = on_entry },
	};
	struct fleet commissions;

	*r = (struct simulated_recalculation){
		.session = session,
		.request = *request,
		.result = result,
		.reference = { request->store, request->pin, commissions_worker.logic_version },
	};
	arena_init(&r->scratch, 4096);
	r->counts_commission =
		reference_has_contest_on(&r->reference, STR("commission"), 0) ||
		reference_plans_use(&r->reference, USE_OWN_SCORE | USE_TEAM_SCORE, str_of(NULL, 0));
	if (request->with_awards || reference_has_window_formulas(&r->reference))
		preview_include_awards(&settings);
	TRY(session_fleet(session, &commissions_worker, &commissions));
	TRY(progress_check_whole(session, &commissions));
	TRY(stored_state_use(session, &settings));
	settings.workers[0].logic_version =
		MAX(settings.workers[0].logic_version, COMMISSIONS_COMPONENTS);
	settings.records.withholds = request->with_awards;
	r->workers = preview_new(&settings);
	return OK;
}

struct rc simulated_recalculation_run(struct simulated_recalculation *r)
{
	struct recalculate_result *result = r->result;

	TRY(flush_sources(r, &orders_worker));
	TRY(simulate_orders(r));
	TRY(simulate_misplaced(r));
	TRY(simulate_activities(r));
	TRY(flush_sources(r, &leads_worker));
	TRY(preview_run(r->workers));
	TRY(simulate_windows(r));
	result->changed = result->order_ids.count;
	id_map_sort(&result->carryovers, id_map_by_id);
	id_map_sort(&result->moves, id_map_by_id);
	id_map_sort(&result->outdated, id_map_by_id);
	return OK;
}

void simulated_recalculation_release(struct simulated_recalculation *r)
{
	preview_free(r->sources);
	preview_free(r->workers);
	arena_release(&r->scratch);
}
