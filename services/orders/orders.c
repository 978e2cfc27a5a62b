/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Orders: the life of an order from its first event to its last refund.
 *
 * One entity an order, kept as the document `order:<id>`. Each applied event
 * sends what it changes in the figures; each payment and refund also sends one
 * credit for each payee of the split (ledger.c). Events may come in any order:
 * what comes too early waits in the order's record (waiting.c). All checks are
 * made before anything changes, so a refused event leaves no trace.
 *
 * Source of the rules: docs/reference/rules/orders.md "Orders in", "DLQ reasons" and "Crediting".
 */
#include "common/base/limits.h"
#include "common/runtime/ids.h"
#include "events.h"
#include "services/orders/field_dependencies.h"
#include "services/orders/old_layout.h"
#include "services/orders/outputs/order_index.h"
#include "services/orders/outputs/order_lists.h"
#include "services/shared/campaign_sums.h"
#include "services/shared/fold.h"
#include "services/orders/events/admission.h"
#include "services/orders/outputs/balances.h"
#include "services/orders/cash/transfer.h"
#include "services/orders/events/change.h"
#include "services/orders/events/creation.h"
#include "services/orders/events/credit_note.h"
#include "services/orders/events/milestone.h"
#include "services/orders/events/milestone_version.h"
#include "services/orders/model/crediting.h"
#include "services/orders/outputs/customers.h"
#include "services/orders/outputs/debt.h"
#include "services/orders/outputs/lead_counts.h"
#include "services/orders/outputs/figures.h"
#include "services/orders/credits/ledger.h"
#include "services/orders/outputs/lift.h"
#include "services/orders/model/lines.h"
#include "services/orders/outputs/progress.h"
#include "services/orders/model/rules.h"
#include "services/orders/outputs/signal.h"
#include "services/orders/events/amendment.h"
#include "services/orders/events/payment.h"
#include "services/orders/events/recalculation.h"
#include "services/orders/cash/version.h"
#include "services/workers.h"
#include "services/orders/outputs/deadlines.h"
#include "services/shared/countdown.h"
#include "services/shared/verdict.h"

/* ---- what the worker is ---------------------------------------------------- */

static reads_fn reads_order;
static fold_fn on_created, on_step, on_timer;
static reads_fn reads_recalculated;
static int64_t due_ms(const void *order);
static struct verdict check_alone(const struct event *);

static const struct input inputs[] = {
	{ "order.created", &order_created_type, reads_order, on_created },
	{ "subscription.made", &subscription_made_type, reads_order, on_step },
	{ "contract.signed", &contract_signed_type, reads_order, on_step },
	{ "mortgage.granted", &mortgage_granted_type, reads_order, on_step },
	{ "payment.collected", &payment_collected_type, reads_order, on_step },
	{ "payment.refunded", &payment_refunded_type, reads_order, on_step },
	{ "order.delivered", &order_delivered_type, reads_order, on_step },
	{ "order.cancelled", &order_cancelled_type, reads_order, on_step },
	{ "order.amended", &order_amended_type, reads_order, on_step },
	{ "order.reopened", &order_reopened_type, reads_order, on_step },
	{ "payment.voided", &payment_voided_type, reads_order, on_step },
	{ "credit_note.issued", &credit_note_issued_type, reads_order, on_created },
	{ "order.followed_up", &order_followed_up_type, reads_order, on_step },
	{ "order.credited", &order_credited_type, reads_order, on_step },
	{ "order.redated", &order_redated_type, reads_order, on_step },
	{ "order.voided", &order_voided_type, reads_order, on_step },
	{ 0 },
};

static void reads_nothing(const struct event *event, struct reads *reads)
{
	(void)event, (void)reads;
}

/* Earlier upgrades sent this record. Orders are now listed at every logic version, so a replay
 * must not list them again. */
static struct verdict on_indexed(const struct event *event, struct view *view,
                                 const struct reference *ref, struct effects *out)
{
	(void)event, (void)view, (void)ref, (void)out;
	return APPLY;
}

static const struct input controls[] = {
	{ "tallyworks.order.recalculated", &tallyworks_order_recalculated_type, reads_recalculated,
	  on_recalculated },
	{ "tallyworks.entities.indexed", &tallyworks_entities_indexed_type, reads_nothing,
	  on_indexed },
	{ 0 },
};

const struct entity order_entity = {
	.name = "order",
	.type = &order_type,
	.form = ENTITY_DOCUMENT,
	.prefix = STR_INIT("order:"),
	.pattern = "order:<order_id>",
	.owner = owner_is_id,
	.due_ms = due_ms,
	.archive_since = ORDERS_ARCHIVE,
	.archive_prefix = STR_INIT("archived:"),
};

static const struct output *const outputs[] = {
	&orders_credits,         &orders_measures,
	&orders_progress,        &orders_signals,
	&orders_balances,        &orders_purchases,
	&orders_sales,           &orders_revenue_changes,
	&campaign_change_output, &orders_lead_counts,
	NULL,
};

static const struct redis_key keys[] = {
	{ "archived:<order_id>", "string",
	  "the offset of an archived order in its partition of the `orders` topic. `tallyctl "
	  "archive` replaces `order:<order_id>` with this key",
	  STR_INIT("archived:"), owner_is_id },
	{ DAY_ORDERS_PREFIX "<date>:<partition>", "list",
	  "the orders that were placed, paid, refunded or credited on a day in UTC, for internal "
	  "use",
	  STR_INIT(DAY_ORDERS_PREFIX), owner_is_partition },
	{ DAY_REMOVALS_PREFIX "<date>:<partition>", "list",
	  "the orders that were removed from the day's `orders.by_day:` list",
	  STR_INIT(DAY_REMOVALS_PREFIX), owner_is_partition },
	{ PAYEE_ORDERS_PREFIX "<payee>:<month>:<partition>", "list",
	  "the orders of a seller, a payee in a role or a partner in a month in UTC, for internal "
	  "use",
	  STR_INIT(PAYEE_ORDERS_PREFIX), owner_is_partition },
	{ PAYEE_REMOVALS_PREFIX "<payee>:<month>:<partition>", "list",
	  "the orders that were removed from the month's `orders.by_payee:` list",
	  STR_INIT(PAYEE_REMOVALS_PREFIX), owner_is_partition },
	{ ORDER_MONTHS_PREFIX "<partition>", "sorted set",
	  "the months that have such lists, for internal use", STR_INIT(ORDER_MONTHS_PREFIX),
	  owner_is_partition },
	{ "owed:orders", "sorted set",
	  "unpaid orders that have a due date, scored by that date in days since 1970",
	  STR_INIT("owed:"), NULL },
	{ "uncosted:orders", "sorted set",
	  "orders in which a margin component matches a product without a known cost, scored by "
	  "the order's day in days since 1970",
	  STR_INIT("uncosted:"), NULL },
	{ "unrated:orders", "sorted set",
	  "orders that lack an attribute, list price or cost that their plan needs, scored by the "
	  "order's day in days since 1970",
	  STR_INIT("unrated:"), NULL },
	{ "disputed:orders", "sorted set",
	  "orders with a correction that their latest version contradicts, with conflicting "
	  "versions, with cash that may be reported twice, or with a refund of a removed payment, "
	  "scored by the order's day in days since 1970",
	  STR_INIT("disputed:orders"), NULL },
	{ "sent:contracts", "sorted set",
	  "the contracts that have a version, which reveal a contract that has moved. The members "
	  "are internal, and every score is 1",
	  STR_INIT("sent:contracts"), NULL },
	{ "undated:orders", "sorted set",
	  "orders with a payment that is dated by a version's `as_of`, scored by the order's day "
	  "in days since 1970",
	  STR_INIT("undated:"), NULL },
	{ WAITING_ORDERS_KEY, "sorted set",
	  "orders with held events, scored by the oldest event's arrival in ms since 1970",
	  STR_INIT(WAITING_ORDERS_KEY), NULL },
	{ "pending:deliveries", "sorted set",
	  "orders whose promised delivery is outstanding, scored by due time in ms since 1970",
	  STR_INIT("pending:deliveries"), NULL },
	{ "pending:follow_ups", "sorted set",
	  "orders whose follow-up is outstanding, scored by due time in ms since 1970",
	  STR_INIT("pending:follow_ups"), NULL },
	{ 0 },
};

static const struct entity ignored_entity = IGNORED_FIELDS_ENTITY("orders");

const struct worker orders_worker = {
	.name = "orders",
	.words = "order life cycle and crediting",
	.topic = "orders",
	.key = "order_id",
	.logic_version = ORDERS_LATEST,
	.one_format_since = ORDERS_ONE_FORMAT,
	.input_gates = orders_input_gates,
	.set_gates = orders_set_gates,
	.lenient_since = ORDERS_LENIENT,
	.binary_keys_since = ORDERS_BINARY_KEYS,
	.any_keys_since = ORDERS_ANY_KEYS,
	.ignored_fields_since = ORDERS_IGNORED_FIELDS,
	.ignored_fields = &ignored_entity,
	.field_dependencies = orders_field_dependencies,
	.inputs = inputs,
	.controls = controls,
	.entities = (const struct entity *const[]){ &order_entity, &ignored_entity, NULL },
	.outputs = outputs,
	.keys = keys,
	.conversion = &orders_conversion,
	.on_timer = on_timer,
	.check = check_alone,
};

/* ---- every event ------------------------------------------------------------ */

/* An event under another key may belong to another shard: it names nothing and is refused. */
static void reads_order(const struct event *event, struct reads *reads)
{
	if (str_eq(event->key, order_id_of(event)))
		reads_add(reads, &order_entity, event->key);
}

static void reads_recalculated(const struct event *event, struct reads *reads)
{
	reads_add(reads, &order_entity, order_id_of(event));
}

static void take_amount(struct held *fact, int64_t amount_minor, struct str currency)
{
	fact->has_amount_minor = true;
	fact->amount_minor = amount_minor;
	fact->currency = currency;
}

#define TAKE_AS_OF(fact, data) \
	((fact).has_as_of_ms = (data)->has_as_of_ms, (fact).as_of_ms = (data)->as_of_ms)

#define ALIKE(a, b, field) (offsetof(struct a, field) == offsetof(struct b, field))
#define MILESTONES_ALIKE(field)                              \
	(ALIKE(subscription_made, contract_signed, field) && \
	 ALIKE(subscription_made, mortgage_granted, field))
_Static_assert(MILESTONES_ALIKE(amount_minor) && MILESTONES_ALIKE(currency) &&
                       MILESTONES_ALIKE(milestone_id) && MILESTONES_ALIKE(as_of_ms) &&
                       MILESTONES_ALIKE(deleted) && ALIKE(order_cancelled, order_reopened, reason),
               "the same places");

#define TAKE_VERSION(fact, data)                                            \
	(TAKE_AS_OF(*(fact), data), (fact)->milestone_id = (data)->milestone_id, \
	 (fact)->has_deleted = (fact)->deleted = (data)->deleted)

static void take_milestone(struct held *fact, const struct subscription_made *milestone)
{
	TAKE_VERSION(fact, milestone);
	if (milestone->deleted)
		return;
	take_amount(fact, milestone->amount_minor, milestone->currency);
	fact->has_amount_minor = milestone->has_amount_minor;
}

static void take_delivery(struct held *fact, const struct order_delivered *delivery)
{
	TAKE_VERSION(fact, delivery);
	fact->has_on_time = delivery->has_on_time;
	fact->on_time = delivery->on_time;
	fact->has_correct = delivery->has_correct;
	fact->correct = delivery->correct;
}

/* The event in the form in which it can be stored. */
static struct held fact_of(const struct event *event, enum step step)
{
	const union {
		const void *any;
		const struct subscription_made *milestone;
		const struct payment_collected *payment;
		const struct payment_refunded *refund;
		const struct order_credited *credit;
		const struct payment_voided *voided;
		const struct order_delivered *delivery;
		const struct order_cancelled *cancellation;
		const struct order_voided *deletion;
	} data = { event->data };
	struct held fact = held_of(event);

	switch (step) {
	case STEP_SUBSCRIPTION:
	case STEP_CONTRACT:
	case STEP_MORTGAGE: take_milestone(&fact, data.milestone); break;
	case STEP_PAYMENT:
		take_amount(&fact, data.payment->amount_minor, data.payment->currency);
		TAKE_AS_OF(fact, data.payment);
		fact.payment_id = data.payment->payment_id;
		break;
	case STEP_CREDIT:
		take_amount(&fact, data.credit->amount_minor, data.credit->currency);
		fact.credit_id = data.credit->credit_id;
		break;
	case STEP_REFUND:
		take_amount(&fact, data.refund->amount_minor, data.refund->currency);
		TAKE_AS_OF(fact, data.refund);
		fact.payment_id = data.refund->payment_id;
		fact.refund_id = data.refund->refund_id;
		break;
	case STEP_DELIVERY: take_delivery(&fact, data.delivery); break;
	case STEP_ORDER_VOID:
		TAKE_AS_OF(fact, data.deletion);
		fact.reason = data.deletion->reason;
		break;
	case STEP_CANCELLATION:
	case STEP_REOPENING: fact.reason = data.cancellation->reason; break;
	case STEP_VOID:
		TAKE_AS_OF(fact, data.voided);
		fact.payment_id = data.voided->payment_id;
		fact.refund_id = data.voided->refund_id;
		fact.reason = data.voided->reason;
		break;
	case STEP_FOLLOW_UP: /* has no data */
	case STEP_REDATING:
	case STEP_AMENDMENT: break; /* stored whole */
	}
	return fact;
}

/* Returns the event's data if the fields of struct held cannot represent it. */
static struct str data_to_hold(const struct folding *f, enum step step)
{
	const struct payment_refunded *refund = f->data;

	if (step == STEP_AMENDMENT) {
		struct order_amended amended = *(const struct order_amended *)f->data;

		amended.attributes =
			f->rules->select_attributes(amended.attributes, f->ref, effects_arena(f->out));
		return held_data(&order_amended_type, &amended, f->out);
	}
	if (step == STEP_CREDIT)
		return held_data(&order_credited_type, f->data, f->out);
	if (step == STEP_REDATING)
		return held_data(&order_redated_type, f->data, f->out);
	if (step == STEP_REFUND && (refund->lines.items || refund->still_owed))
		return held_data(&payment_refunded_type, refund, f->out);
	return str_of(NULL, 0);
}

/* May it be applied, or stored until what it needs is there? */
static struct verdict check_step(const struct folding *f, const struct step_rules *rules,
                                 enum step step, const struct held *fact, bool ready)
{
	if (ready)
		TRY_VERDICT(step_check_ready(f, rules, step, fact));
	if (!fact->has_as_of_ms && !ids_have_room(f, step))
		return REJECT(REASON_ORDER_LIMIT, "");
	if (!ready && f->order->internal.held.count == LIMIT_ORDER_HELD)
		return REJECT(REASON_ORDER_LIMIT, path_of_missing(f->order));
	return APPLY;
}

/* A void without `as_of` is a correction, which needs a reason for the audit trail. */
static struct verdict check_as_of(const struct event *event, enum step step,
                                  const struct held *fact)
{
	if (step <= STEP_MORTGAGE || step == STEP_DELIVERY)
		TRY_VERDICT(milestone_check_alone(step, fact));
	if (fact->has_as_of_ms)
		return event_check_stated_time(event, fact->as_of_ms, "/data/as_of",
		                               EARLIEST_EVENT_MS);
	if ((step == STEP_VOID || step == STEP_ORDER_VOID) && !fact->reason.ptr)
		return REJECT(REASON_MISSING_FIELD, "/data/reason");
	return APPLY;
}

static struct verdict check_sequence(const struct folding *f, const struct event *event,
                                     const struct held *fact)
{
	if (fact->milestone_id.ptr)
		return milestone_version_check_sequence(f, fact);
	return fact->has_as_of_ms ? version_check_sequence(f, fact)
	                          : f->rules->check_duplicate(f->order, event);
}

static void remember(const struct folding *f, const struct held *fact)
{
	if (fact->milestone_id.ptr)
		milestone_version_keep(f, fact);
	else if (fact->has_as_of_ms)
		transfer_version_keep(f, fact);
	else
		order_remember(f, fact);
}

/* All events but order.created. */
static struct verdict on_step(const struct event *event, struct view *view,
                              const struct reference *ref, struct effects *out)
{
	enum step step = step_of(event->type);
	struct held fact = fact_of(event, step);
	struct folding f = folding_of(event, view, ref, out);
	const struct step_rules *rules;
	struct verdict verdict;
	bool ready;

	TRY_VERDICT(f.rules->admit_step(event, f.rules->earliest_ms));
	TRY_VERDICT(check_as_of(event, step, &fact));
	f.order = view_at(view, 0);
	f.data = event->data;
	f.rules->stamp(&fact, event);
	if (fact.has_as_of_ms && !fact.milestone_id.ptr &&
	    f.rules->was_applied_unversioned(&f, event, fact.as_of_ms))
		return SKIP("duplicate");
	if (step == STEP_ORDER_VOID && fact.has_as_of_ms)
		return on_order_deleted(&f, event, &fact);
	rules = f.rules->select_step(&f, step, &fact);
	ready = step_is_ready(&f, rules, &fact);
	if (!ready)
		fact.data = data_to_hold(&f, step);
	if (!f.rules->can_hold(&f, &fact, event))
		return REJECT(REASON_ORDER_MISSING, path_of_missing(f.order));
	verdict = check_sequence(&f, event, &fact);
	if (verdict.kind == VERDICT_SKIP && fact.has_as_of_ms && fact.payment_id.ptr)
		return transfer_version_note_older(&f, &fact) ? APPLY : verdict;
	TRY_VERDICT(verdict);
	TRY_VERDICT(check_step(&f, rules, step, &fact, ready));

	order_open(&f, event);
	remember(&f, &fact);
	if (ready) {
		bool held_indefinitely = f.rules->holds_indefinitely(f.order);

		step_perform(&f, rules, step, &fact);
		waiting_follow_deletion(&f, held_indefinitely);
		order_apply_waiting(&f);
	} else {
		f.rules->hold(&f, &fact, event);
	}
	return APPLY;
}

/* ---- order.created ----------------------------------------------------------- */

static bool has_version_fields(const struct order_created *created)
{
	return created->has_as_of_ms || created->has_cancelled_at_ms || created->has_paid_minor ||
	       created->has_paid_at_ms || created->has_refunded_minor ||
	       created->has_refunded_at_ms;
}

static struct verdict check_alone(const struct event *event)
{
	TRY_VERDICT(order_check_envelope(event, EARLIEST_EVENT_MS));
	if (str_eq(event->type, STR("order.created")) || event_is_credit_note(event)) {
		const struct order_created *created = event->data;

		TRY_VERDICT(check_payees(&created->splits));
		TRY_VERDICT(price_check(PRICE_OF(created)));
		TRY_VERDICT(overlays_check_alone(&created->overlays));
		return has_version_fields(created) ? version_check_alone(event) : APPLY;
	}
	if (input_find(inputs, event->type)) {
		enum step step = step_of(event->type);
		struct held fact = fact_of(event, step);

		TRY_VERDICT(check_as_of(event, step, &fact));
	}
	if (str_eq(event->type, STR("order.amended")))
		return check_amended_alone(event->data);
	if (str_eq(event->type, STR("payment.refunded")))
		return check_refund_alone(event->data);
	if (str_eq(event->type, STR("order.credited")))
		return check_credited_alone(event->data);
	return APPLY;
}

static struct verdict on_created(const struct event *event, struct view *view,
                                 const struct reference *ref, struct effects *out)
{
	struct folding f = folding_of(event, view, ref, out);
	const struct order_created *created = event->data;
	bool is_version = has_version_fields(created);
	struct held fact = held_of(event);
	struct order draft;
	struct order_split frozen[LIMIT_SPLITS];
	const struct ledger *before;

	TRY_VERDICT(is_version ? check_alone(event)
	                       : order_check_envelope(event, f.rules->earliest_ms));
	f.order = view_at(view, 0);
	if (is_version && f.rules->was_applied_unversioned(&f, event, created->as_of_ms))
		return SKIP("duplicate");
	if (is_version)
		return on_order_version(&f, event);
	TRY_VERDICT(f.rules->check_duplicate(f.order, event));
	TRY_VERDICT(creation_check(&f, event, &draft, frozen));

	order_open(&f, event);
	f.rules->remember_creation(&f, &fact);
	before = ledger_open(&f, REACH_ALL);
	creation_store(&f, event, &draft, frozen);
	order_send_change(&f, before, &fact);
	order_apply_waiting(&f);
	return APPLY;
}

/* ---- timer ---------------------------------------------------------------------------- */

static int64_t due_ms(const void *record)
{
	const struct order_internal *internal = &((const struct order *)record)->internal;
	int64_t held_ms = internal->has_due_ms ? internal->due_ms : 0;

	return earlier_timer(earlier_timer(held_ms, internal->overdue_from_ms),
	                     order_deadlines_next_ms(record));
}

/* Rejects the events that have been held for 30 days. Returns false if there are none. */
static bool give_up_waiting(const struct folding *f)
{
	struct held_list *held = &f->order->internal.held;
	uint32_t index = held_first_given_up(held, f->now_ms);
	bool any = index < held->count;

	if (any && f->rules->holds_indefinitely(f->order)) {
		waiting_update(f); /* This clears a timer that an earlier logic version set. */
		return true;
	}
	for (; index < held->count; index = held_first_given_up(held, f->now_ms)) {
		struct held fact = waiting_take(f, index);
		struct verdict cause = f->rules->expire(f->order, &fact);

		waiting_refuse(f, &fact, cause.reason, cause.note);
	}
	return any;
}

/* False: its last day to pay has not ended just now. */
static bool become_overdue(const struct folding *f, const struct held *timer)
{
	const struct order_internal *internal = &f->order->internal;
	const struct ledger *before;

	if (!internal->has_overdue_from_ms || internal->overdue_from_ms > f->now_ms)
		return false;
	before = ledger_open(f, REACH_ALL);
	debt_settle(f);
	ledger_send_change(f, before, timer);
	return true;
}

static struct verdict on_timer(const struct event *event, struct view *view,
                               const struct reference *ref, struct effects *out)
{
	const struct tallyworks_timer_due *due = event->data;
	struct folding f = folding_of(event, view, ref, out);
	struct held timer = held_of(event);
	bool changed;

	f.order = view_at(view, 0);
	f.now_ms = due->due_ms;
	changed = give_up_waiting(&f);
	changed |= become_overdue(&f, &timer);
	changed |= order_deadlines_escalate(&f, &timer);
	return changed ? APPLY : SKIP("nothing is due");
}
