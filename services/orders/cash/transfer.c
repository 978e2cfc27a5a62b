/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/cash/transfer.h"

#include "common/base/must.h"
#include "common/base/timestamp.h"
#include "common/codec/event_format.h"
#include "services/orders/cash/cash_derivation.h"
#include "services/orders/cash/transfer_source.h"
#include "services/orders/credits/ledger.h"
#include "services/orders/events/change.h"
#include "services/orders/events/milestone_version.h"
#include "services/orders/events/payment.h"
#include "services/orders/events/reach.h"
#include "services/orders/model/rules.h"
#include "services/shared/fold.h"
#include "services/shared/verdict.h"

#define MAX_STATES 8 /* [logic] */

/* This verdict makes the event wait. */
#define NOT_READY REJECT(REASON_ORDER_MISSING, "/data/payment_id")

static bool is_void(const struct held *fact)
{
	return str_eq(fact->type, STR("payment.voided"));
}

/* ---- finding the transfer ---------------------------------------------------- */

/* An import corrects a transfer by voiding it and sending a revision. Only a later version replaces
 * that revision. */
static bool precedes_revision(const struct order_cash *cash, const struct order_transfer *t,
                              const struct held *version)
{
	return t && t->removal && version->as_of_ms <= t->removal->time_ms &&
	       cash_find_revision(cash, t->payment_id, t->refund_id);
}

/* An import and a live source can name different payments for one refund. A void names the payment
 * to which the refund is currently assigned. */
static bool is_same_refund(const struct order *order, const struct order_transfer *t,
                           const struct held *fact)
{
	if (!fact->refund_id.ptr || !str_eq(t->refund_id, fact->refund_id))
		return false;
	if (is_void(fact) && !fact->has_as_of_ms &&
	    refund_find(&order->refunds, fact->payment_id, fact->refund_id))
		return true;
	if (!fact->has_as_of_ms && source_digest(fact->source) == SOURCE_IMPORT)
		return transfer_is_live(t) && !t->removal &&
		       !cash_find(order->internal.cash, t->payment_id, str_of(NULL, 0));
	return !t->implied && !transfer_is_live(t) &&
	       transfer_id_is_inferred(t->payment_id, str_of(NULL, 0));
}

static struct order_transfer *find(const struct order *order, const struct order_cash *cash,
                                   const struct held *fact)
{
	struct order_transfer *named = cash_find(cash, fact->payment_id, fact->refund_id);
	const struct order_transfer *payment = cash_find(cash, fact->payment_id, str_of(NULL, 0));
	bool was_voided = (named && named->removal) || (payment && payment->removal);
	struct order_transfer *revision =
		fact->has_as_of_ms && was_voided
			? cash_find_revision(cash, fact->payment_id, fact->refund_id)
			: NULL;

	if (revision && !precedes_revision(cash, named, fact))
		return revision;
	for (uint32_t i = cash->transfers.count; !named && i-- > 0;)
		if (is_same_refund(order, &cash->transfers.items[i], fact))
			return &cash->transfers.items[i];
	return named;
}

/* A transfer without an import's suffix counts as its own first revision. */
static bool is_revision_of(const struct order_transfer *t, struct str payment_id,
                           struct str refund_id)
{
	return str_eq(revision_base(t->payment_id), payment_id) &&
	       str_eq(revision_base(t->refund_id), refund_id);
}

static const struct order_transfer *find_newest(const struct order_cash *cash,
                                                struct str payment_id, struct str refund_id)
{
	for (uint32_t i = cash->transfers.count; i-- > 0;)
		if (is_revision_of(&cash->transfers.items[i], payment_id, refund_id))
			return &cash->transfers.items[i];
	return NULL;
}

/* An import can restore a payment that a live source has voided, and a retry must not undo that. */
static bool repeats_void(const struct order_cash *cash, const struct held *fact)
{
	FOR_EACH (const struct order_transfer, t, cash->transfers)
		if (is_revision_of(t, fact->payment_id, fact->refund_id) && t->removal &&
		    t->removal->time_ms == fact->time_ms &&
		    t->removal->source == source_digest(fact->source))
			return true;
	return false;
}

/* A live producer does not know the ID under which an import has corrected a payment, so its
 * refunds and voids are redirected to that revision, as is a payment that agrees with it. */
static struct held redirect_to_revision(const struct folding *f, const struct order_cash *cash,
                                        struct held fact)
{
	const struct order_transfer *named = cash_find(cash, fact.payment_id, str_of(NULL, 0));
	const struct order_transfer *revision, *refund;

	if (fact.has_as_of_ms || !f->rules->tracks_removal(source_digest(fact.source)) || !named ||
	    !named->removal || named->removal->source != SOURCE_IMPORT ||
	    (is_void(&fact) && repeats_void(cash, &fact)))
		return fact;
	revision = find_newest(cash, fact.payment_id, str_of(NULL, 0));
	if (!revision || revision->removal ||
	    (step_of(fact.type) == STEP_PAYMENT && fact.amount_minor != revision->amount_minor))
		return fact;
	refund = fact.refund_id.ptr ? find_newest(cash, fact.payment_id, fact.refund_id) : NULL;
	if (refund && is_void(&fact))
		fact.refund_id = refund->refund_id;
	fact.payment_id = revision->payment_id;
	return fact;
}

/* An import sends the refunds of a corrected payment again, possibly with other values. */
static bool repeats_imported_refund(const struct order_cash *cash, const struct held *fact,
                                    const struct held *redirected)
{
	const struct order_transfer *refund;

	if (step_of(fact->type) != STEP_REFUND || str_eq(fact->payment_id, redirected->payment_id))
		return false;
	refund = find_newest(cash, fact->payment_id, fact->refund_id);
	return refund && !transfer_is_live(refund);
}

static struct order_transfer *find_or_add(struct cash_draft *d, const struct held *fact)
{
	struct order_transfer *t = find(d->f->order, &d->cash, fact);
	struct held parent = { .payment_id = fact->payment_id,
		               .has_as_of_ms = fact->has_as_of_ms,
		               .as_of_ms = INT64_MAX };
	const struct order_transfer *payment;

	if (t)
		return t;
	payment = find(d->f->order, &d->cash, &parent);
	must(d->cash.transfers.items); /* A draft has space for one more transfer. */
	t = &d->cash.transfers.items[d->cash.transfers.count++];
	*t = (struct order_transfer){ .payment_id =
		                              payment ? payment->payment_id : fact->payment_id,
		                      .refund_id = fact->refund_id,
		                      .deducted = source_digest(fact->source) == SOURCE_IMPORT };
	return t;
}

/* ---- versions ---------------------------------------------------------------- */

struct record_version *order_latest_version(const struct order *order, struct str payment_id,
                                            struct str refund_id)
{
	const struct held fact = { .payment_id = payment_id,
		                   .refund_id = refund_id,
		                   .has_as_of_ms = true,
		                   .as_of_ms = INT64_MAX };
	const struct order_transfer *t;

	if (!payment_id.ptr)
		return order->internal.version ? &order->internal.version->latest : NULL;
	t = order->internal.cash ? find(order, order->internal.cash, &fact) : NULL;
	return t ? t->version : NULL;
}

void fact_stamp(struct held *fact, const struct event *event)
{
	fact->has_format = event->format != 0;
	fact->format = event->format;
	fact->has_as_of_us = fact->has_as_of_ms && version_stamp_of(event, fact->as_of_ms).is_exact;
	fact->as_of_us = fact->has_as_of_us ? event->as_of_us : 0;
}

struct verdict version_check_sequence(const struct folding *f, const struct held *fact)
{
	const struct order_cash *cash = f->order->internal.cash;
	const struct order_transfer *t =
		cash && fact->payment_id.ptr ? find(f->order, cash, fact) : NULL;
	struct record_version *latest =
		t ? t->version : order_latest_version(f->order, fact->payment_id, fact->refund_id);
	struct version_stamp stamp = stamp_of_fact(fact);
	struct verdict verdict = record_version_check(latest, stamp);

	if (fact->payment_id.ptr && !latest && cash && cash->transfers.count == MAX_TRANSFERS)
		return REJECT(REASON_ORDER_LIMIT, "/data/payment_id");
	if (verdict.kind == VERDICT_SKIP && record_version_note_conflict(latest, stamp)) {
		if (f->order->has_created_ms)
			disputes_index(f);
		effects_keep_changes(f->out);
	}
	return verdict;
}

static struct order_transfer_state state_of(const struct held *version)
{
	return (struct order_transfer_state){ version->as_of_ms, version->amount_minor,
		                              version->time_ms };
}

/* Returns false if the transfer is known to have had these values. A full list keeps its first
 * state, which an import is most likely to include. */
static bool add_state(struct order_transfer *t, struct order_transfer_state state,
                      struct arena *arena)
{
	const struct order_transfer_state_list known = t->states;
	uint32_t at = 0;

	while (at < known.count && known.items[at].as_of_ms <= state.as_of_ms)
		at++;
	if (at && known.items[at - 1].amount_minor == state.amount_minor &&
	    (!state.amount_minor || known.items[at - 1].time_ms == state.time_ms))
		return false;
	t->states.room = ++t->states.count;
	t->states.items = arena_alloc(arena, t->states.count * sizeof(state));
	for (uint32_t i = 0; i < known.count; i++)
		t->states.items[i + (i >= at)] = known.items[i];
	t->states.items[at] = state;
	if (t->states.count > MAX_STATES)
		LIST_REMOVE(&t->states, 1);
	return true;
}

static void add_latest_state(struct order_transfer *t, const struct held *version,
                             struct arena *arena)
{
	if (!t->states.count && t->amount_minor)
		add_state(t, (struct order_transfer_state){ 0, t->amount_minor, t->time_ms },
		          arena);
	add_state(t, state_of(version), arena);
}

bool transfer_version_note_older(const struct folding *f, const struct held *fact)
{
	struct cash_draft d = cash_open(f);
	struct order_transfer *t = find(f->order, &d.cash, fact);
	struct order_transfer_state latest;
	int64_t collected_minor = f->order->collected_minor,
		refunded_minor = f->order->refunded_minor;
	const struct ledger *before;

	if (!t)
		return false;
	latest = t->states.items[t->states.count - 1];
	latest.as_of_ms = t->version->as_of_ms;
	if (fact->as_of_ms == latest.as_of_ms ||
	    !add_state(t, state_of(fact), effects_arena(f->out)))
		return false;
	add_state(t, latest, effects_arena(f->out));
	if (cash_derive(&d).kind != VERDICT_APPLY)
		return false;
	before = ledger_open(f, REACH_ALL);
	cash_store(&d, fact);
	order_send_change(f, before, fact);
	order_apply_waiting(f);
	effects_keep_changes(f->out);
	return collected_minor != f->order->collected_minor ||
	       refunded_minor != f->order->refunded_minor;
}

void transfer_version_keep(const struct folding *f, const struct held *fact)
{
	struct cash_draft d = cash_open(f);
	ptrdiff_t index = find_or_add(&d, fact) - d.cash.transfers.items;
	struct order_transfer *t;

	add_latest_state(&d.cash.transfers.items[index], fact, effects_arena(f->out));
	cash_store(&d, fact);
	t = &f->order->internal.cash->transfers.items[index];
	if (!t->version)
		t->version = arena_zalloc(view_arena(f->view, 0), sizeof(*t->version));
	record_version_keep(view_arena(f->view, 0), t->version, stamp_of_fact(fact));
	waiting_drop_versions(f, fact);
}

static void transfer_version_forget(const struct folding *f, const struct held *fact)
{
	const struct order_transfer *t = find(f->order, f->order->internal.cash, fact);

	if (t && t->version)
		record_version_forget(t->version);
}

static void report_version(const struct order_cash *cash, struct order_transfer *t,
                           const struct held *fact, struct arena *arena)
{
	if (t->removal && !precedes_revision(cash, t, fact) &&
	    (!correction_wins(t->removal->source, t->removal->time_ms, fact) ||
	     (is_void(fact) && fact->as_of_ms > t->removal->time_ms)))
		t->removal = NULL;
	add_latest_state(t, fact, arena);
	t->deleted = is_void(fact);
	if (!t->version)
		t->version = arena_zalloc(arena, sizeof(*t->version));
}

/* ---- events without as_of ---------------------------------------------------- */

/* If a retry and its original fall on different days, the earlier day counts. */
static bool precedes_retry(const struct folding *f, int64_t known_ms, const struct held *fact)
{
	return fact->time_ms < known_ms && known_ms - fact->time_ms < MS_PER_DAY &&
	       business_day(f->ref, fact->time_ms) != business_day(f->ref, known_ms);
}

/* A live source reports an imported payment that the import has removed without a replacement. */
static bool contradicts_import(const struct folding *f, const struct order_cash *cash,
                               const struct order_transfer *t, const struct held *fact)
{
	const struct cash_part part = { .transfer = t, .payment_id = t->payment_id };
	const struct order_transfer *newest = find_newest(cash, t->payment_id, str_of(NULL, 0));

	return step_of(fact->type) == STEP_PAYMENT &&
	       f->rules->tracks_removal(source_digest(fact->source)) && t->removal && newest &&
	       newest->removal && newest->removal->source == SOURCE_IMPORT &&
	       transfer_source_sender(f->order, &part) == SOURCE_UNKNOWN;
}

/* A transfer that an earlier logic version voided has the order's time instead of its own. */
static bool reuses_removed_id(const struct folding *f, const struct order_transfer *t,
                              const struct held *fact)
{
	if (fact->time_ms == t->time_ms || !f->rules->tracks_removal(source_digest(fact->source)))
		return false;
	if (t->deleted)
		return fact->time_ms > t->version->as_of_ms;
	if (t->removal->source == SOURCE_IMPORT || !t->removal->time_ms)
		return false;
	return fact->time_ms > t->removal->time_ms ||
	       (t->time_ms != f->order->created_ms &&
	        check_repeated(f, t->time_ms, fact).kind == VERDICT_REJECT);
}

static struct verdict check_known(const struct folding *f, const struct order_transfer *t,
                                  const struct held *fact)
{
	struct order_refund known = { .lines = t->lines, .still_owed = t->still_owed };
	bool is_equal =
		t->amount_minor == fact->amount_minor && str_eq(f->order->currency, fact->currency);

	if (t->deleted || (t->removal && is_equal))
		return reuses_removed_id(f, t, fact)
		               ? REJECT(REASON_PAYMENT_CONFLICT, "/time")
		               : SKIP(fact->refund_id.ptr ? "refund voided" : "payment voided");
	if (transfer_is_live(t) && !str_eq(t->payment_id, fact->payment_id))
		return SKIP("the order already has this refund");
	if (!is_equal ||
	    (fact->refund_id.ptr &&
	     !refund_has_details(&known, refund_details(f, fact), effects_arena(f->out))))
		return REJECT(REASON_PAYMENT_CONFLICT,
		              fact->refund_id.ptr ? "/data/refund_id" : "/data/payment_id");
	return !t->version && precedes_retry(f, t->time_ms, fact)
	               ? APPLY
	               : check_repeated(f, t->time_ms, fact);
}

/* An increase of a running total has no transfer until it is voided. */
static void adopt_increase(const struct order *order, struct order_transfer *t)
{
	const struct order_payment *payment = record_payment(order, t->payment_id);
	const struct order_refund *refund =
		refund_find(&order->refunds, t->payment_id, t->refund_id);

	if (!payment || (t->refund_id.ptr && !refund))
		return;
	t->implied = t->deducted = true;
	t->amount_minor = refund ? refund->amount_minor : payment->amount_minor;
	t->time_ms = refund ? refund->time_ms : payment->time_ms;
}

static struct verdict report_void(const struct folding *f, struct order_transfer *t,
                                  const struct held *fact)
{
	struct order_removal removal = { fact->time_ms, source_digest(fact->source), false };

	if (t->removal)
		return SKIP("voided before");
	if (t->version && fact->time_ms < t->version->as_of_ms &&
	    (t->deleted || t->source == removal.source))
		return SKIP("a newer version applies");
	if (!t->amount_minor && !t->deleted)
		adopt_increase(f->order, t);
	if (!t->amount_minor && !t->deleted)
		return NOT_READY;
	t->lines = (struct order_returned_list){ 0 };
	t->removal = arena_alloc(effects_arena(f->out), sizeof(removal));
	*t->removal = removal;
	return APPLY;
}

/* ---- every event ------------------------------------------------------------- */

/* A bank can dispute a whole payment even though part of it has been refunded. */
static bool is_capped_refund(const struct folding *f, const struct held *refund)
{
	return !refund_predates_chargebacks(refund->format) &&
	       refund_details(f, refund)->still_owed;
}

static struct verdict set_values(const struct folding *f, struct order_transfer *t,
                                 const struct held *fact)
{
	const struct payment_refunded *details;

	/* A refund that an import has sent keeps its source, by which is_same_refund() finds it. */
	if (str_eq(t->payment_id, fact->payment_id) || !t->time_ms)
		t->source = source_digest(fact->source);
	t->implied =
		t->source == SOURCE_IMPORT && transfer_id_is_inferred(t->payment_id, t->refund_id);
	t->amount_minor = fact->amount_minor;
	if (!t->deleted || !t->time_ms)
		t->time_ms = fact->time_ms;
	t->lines = (struct order_returned_list){ 0 };
	if (t->deleted)
		return APPLY;
	if (!str_eq(f->order->currency, fact->currency))
		return REJECT(REASON_CURRENCY_MISMATCH, "/data/currency");
	if (!t->refund_id.ptr)
		return APPLY;
	details = refund_details(f, fact);
	t->still_owed = details->still_owed;
	t->has_capped = t->capped = is_capped_refund(f, fact);
	t->lines.count = details->lines.count;
	if (t->lines.count)
		t->lines.items = refund_sorted_lines(details, effects_arena(f->out));
	return check_refund_alone(details);
}

/* Returns the amount of the reported refunds that no payment covers. */
static int64_t uncovered_minor(const struct order_doubt_list *doubts)
{
	int64_t sum_minor = 0;

	FOR_EACH (const struct order_doubt, doubt, *doubts)
		if (str_eq(doubt->kind, DOUBT_EXCESS) && !transfer_id_is_level(doubt->refund_id))
			sum_minor += doubt->amount_minor;
	return sum_minor;
}

/* The refund of a voided payment counts nowhere, but the close must see it. An import accounts for
 * its own refunds of a payment that it voids. */
static bool ignores_refund(const struct folding *f, const struct order_transfer *payment,
                           const struct order_transfer *refund, const struct held *fact)
{
	if (!payment->removal || payment->version ||
	    f->rules->tracks_removal(payment->removal->source))
		return false;
	return !f->rules->tracks_removal(source_digest(fact->source)) ||
	       (is_void(fact) && !refund->amount_minor);
}

static struct verdict draft_event(const struct folding *f, const struct held *sent,
                                  struct cash_draft *d)
{
	const struct order_transfer *payment;
	struct order_transfer *t;
	struct held redirected;
	const struct held *fact = &redirected;
	int64_t before_minor;

	*d = cash_open(f);
	redirected = redirect_to_revision(f, &d->cash, *sent);
	if (repeats_imported_refund(&d->cash, sent, fact))
		return SKIP("the order already has this refund");
	before_minor = uncovered_minor(&d->cash.doubts);
	t = find_or_add(d, fact);
	payment = t->refund_id.ptr ? cash_find(&d->cash, t->payment_id, str_of(NULL, 0)) : NULL;
	if (fact->has_as_of_ms)
		report_version(&d->cash, t, fact, effects_arena(f->out));
	else if (payment && ignores_refund(f, payment, t, fact))
		return SKIP("payment voided");
	else if (is_void(fact))
		TRY_VERDICT(report_void(f, t, fact));
	else if (contradicts_import(f, &d->cash, t, fact))
		return REJECT(REASON_PAYMENT_CONFLICT, "/data/payment_id");
	else if (t->amount_minor || t->deleted)
		TRY_VERDICT(check_known(f, t, fact));
	if (fact->has_as_of_ms || !is_void(fact))
		TRY_VERDICT(set_values(f, t, fact));
	TRY_VERDICT(cash_derive(d));
	if (!t->refund_id.ptr || is_void(fact) || uncovered_minor(&d->cash.doubts) <= before_minor)
		return APPLY;
	/* A version that has not arrived yet may raise the payment, or lower another refund. */
	return payment && !payment->version && !fact->has_as_of_ms
	               ? REJECT(REASON_OVER_REFUND, "/data/amount")
	               : NOT_READY;
}

static struct verdict check_transfer(const struct folding *f, const struct held *fact)
{
	struct cash_draft d;

	return draft_event(f, fact, &d);
}

static bool when_transfer_fits(const struct folding *f, const struct held *fact)
{
	if (is_void(fact) && fact->has_as_of_ms)
		return true;
	return f->order->has_created_ms && (step_of(fact->type) == STEP_PAYMENT ||
	                                    check_transfer(f, fact).reason != REASON_ORDER_MISSING);
}

static void apply_transfer(const struct folding *f, const struct held *fact)
{
	struct cash_draft d;

	draft_event(f, fact, &d); /* check_transfer() has accepted this draft. */
	cash_store(&d, fact);
}

/* Only derived cash remembers the time and the refunds of a voided transfer. */
static bool concerns_void(const struct folding *f, enum step step, const struct held *fact)
{
	if ((step != STEP_VOID && !f->order->voided.count) ||
	    !f->rules->tracks_removal(source_digest(fact->source)))
		return false;
	return (step == STEP_VOID && record_payment(f->order, fact->payment_id)) ||
	       FIND_BY(f->order->voided, payment_id, fact->payment_id);
}

/* A live transfer with an implied transfer's name is derived too, which records its source. */
static bool needs_derivation(const struct folding *f, enum step step, const struct held *fact)
{
	const struct order *order = f->order;
	bool meets_implied;

	if (order->internal.cash || fact->has_as_of_ms || concerns_void(f, step, fact))
		return true;
	if (step == STEP_VOID)
		return false;
	if (step == STEP_REFUND && is_capped_refund(f, fact))
		return true;
	if (f->rules->repeats_transfer(f, fact))
		return true;
	meets_implied = transfer_id_is_inferred(fact->payment_id, fact->refund_id);
	FOR_EACH (const struct order_payment, p, order->payments) {
		if (step == STEP_PAYMENT && str_eq(p->payment_id, fact->payment_id))
			return precedes_retry(f, p->time_ms, fact);
		meets_implied |= transfer_id_is_inferred(p->payment_id, str_of(NULL, 0));
	}
	for (uint32_t i = 0; step == STEP_REFUND && i < order->refunds.count; i++) {
		const struct order_refund *r = &order->refunds.items[i];

		if (str_eq(r->refund_id, fact->refund_id) &&
		    str_eq(r->payment_id, fact->payment_id))
			return precedes_retry(f, r->time_ms, fact);
		meets_implied |= transfer_id_is_inferred(r->payment_id, r->refund_id);
	}
	return meets_implied && source_digest(fact->source) != SOURCE_IMPORT;
}

const struct step_rules *step_rules_select(const struct folding *f, enum step step,
                                           const struct held *fact)
{
	static const struct step_rules derived = { .ready = when_transfer_fits,
		                                   .check = check_transfer,
		                                   .apply = apply_transfer,
		                                   .reach = reach_all,
		                                   .forget_version = transfer_version_forget };

	if ((step == STEP_PAYMENT || step == STEP_REFUND || step == STEP_VOID) &&
	    needs_derivation(f, step, fact))
		return &derived;
	return fact->milestone_id.ptr ? &milestone_version_rules : &f->rules->steps[step];
}
