/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Where a commission's message stands in topic commissions.
 *
 * Outputs name what they came of, and of one shard they are in that order. So the block of credits
 * is the first whose tw-src is not before the order's record, and the message is behind the first
 * whose tw-src is not before that block: two searches, no reading through.
 */
#include <inttypes.h>

#include "common/base/hash.h"
#include "services/tallyctl/explain/explain.h"
#include "services/tallyctl/explain/log_search.h"

#define MESSAGES_A_LOOK 500

/* Of one payee: where its credits and messages may be, from near the story on. */
struct outlet {
	struct outlet *next;
	struct str payee_id;
	int32_t credits_partition;
	struct log_span credits;
	struct key_log messages;
};

struct looking {
	struct explain *explain;
	const struct story *story;
	struct told_commission *told;
	struct outlet *outlet;
};

/* ---- what they came of ------------------------------------------------------------- */

static bool came_of(const struct message *m, const struct fleet *fleet, int32_t partition,
                    int64_t *offset)
{
	int64_t shard, decided_at;

	if (!place_parse(header_text(m, STR("tw-src")), fleet, &shard, offset) ||
	    shard != partition)
		return false;
	if (str_to_i64(header_text(m, STR("tw-at")), &decided_at) && decided_at > *offset)
		*offset = decided_at;
	return true;
}

static bool credits_cause(void *self, const struct message *m, int64_t *offset)
{
	const struct looking *l = self;

	return came_of(m, &l->explain->orders, l->story->partition, offset);
}

static bool message_cause(void *self, const struct message *m, int64_t *offset)
{
	const struct looking *l = self;

	return came_of(m, &l->explain->commissions, l->outlet->credits_partition, offset);
}

/* ---- the message --------------------------------------------------------------------- */

static bool has_payee(const struct story *story, struct str payee_id)
{
	for (const struct told_commission *c = story->commissions; c; c = c->next)
		if (str_eq(c->credit.payee_id, payee_id))
			return true;
	return false;
}

/* When it was posted is in no other place, nor what a month's total made of it. */
static void note_message(struct looking *l, const struct message *m,
                         const struct commission *posted, struct told_commission *told)
{
	struct arena *arena = l->explain->session->memory;

	told->message = arena_printf(arena, "%s/%" PRId32 "/%" PRId64, l->outlet->messages.topic,
	                             l->outlet->messages.partition, m->offset);
	told->source = arena_str(arena, header_text(m, STR("tw-src")));
	told->differs = posted->plan_version != told->commission.plan_version ||
	                (!told->commission.has_total_minor &&
	                 posted->amount_minor != told->commission.amount_minor);
	if (told->commission.has_total_minor)
		record_copy(&commission_accrued_type, posted, &told->commission, arena);
	told->commission.posted_period = arena_str(arena, posted->posted_period);
}

static void take_message(void *self, const struct message *m)
{
	struct looking *l = self;
	const struct commission *posted;
	struct told_commission *told;
	struct envelope envelope;
	SCOPED_ARENA(memory, 4096);
	struct fault fault;

	if (!has_payee(l->story, m->key))
		return;
	if (envelope_decode(m, STR(""), 0, &memory, &envelope, &fault) &&
	    !str_eq_c(envelope.event.type, bonus_posted_type.name) &&
	    envelope_data(&envelope, &commission_accrued_type, &memory, &fault)) {
		posted = envelope.event.data;
		told = str_eq(posted->order_id, l->story->order_id)
		               ? story_commission(l->story, posted->commission_id)
		               : NULL;
		if (told && !told->message.ptr)
			note_message(l, m, posted, told);
	}
}

/* What is later in a story is not before what is earlier. */
static struct rc search(struct looking *l)
{
	struct kafka_cluster *cluster = l->explain->session->cluster;
	struct outlet *o = l->outlet;
	struct log_search credits = { cluster, l->explain->commissions.topic, o->credits_partition,
		                      credits_cause, l };
	struct log_search messages = { cluster, o->messages.topic, o->messages.partition,
		                       message_cause, l };

	TRY(log_search_first(&credits, o->credits, l->told->decided_at, &o->credits.start));
	TRY(log_search_first(&messages, o->messages.span, o->credits.start,
	                     &o->messages.span.start));
	for (struct log_span look = o->messages.span;
	     !l->told->message.ptr && look.start < look.end;
	     look.start = look.end, look.end = o->messages.span.end) {
		if (look.end - look.start > MESSAGES_A_LOOK)
			look.end = look.start + MESSAGES_A_LOOK;
		TRY(explain_read(l->explain, messages.topic, messages.partition, look, take_message,
		                 l));
	}
	return OK;
}

/* ---- outlets ------------------------------------------------------------------------- */

/* Neither a credit nor a message can be older than the event that caused it. */
static struct rc add_outlet(struct looking *l)
{
	struct explain *x = l->explain;
	const struct fleet *credits = &x->commissions;
	int64_t since_ms = l->told->cause->broker_ms;
	struct outlet *o = arena_zalloc(x->session->memory, sizeof(*o));

	o->payee_id = l->told->credit.payee_id;
	TRY(explain_key_log(x, "commissions", o->payee_id, &o->messages));
	if (!o->messages.exists)
		return OK;
	TRY(kafka_cluster_offset_at(x->session->cluster, o->messages.topic, o->messages.partition,
	                            since_ms, &o->messages.span.start));
	o->credits_partition = hash_partition(o->payee_id, credits->partitions);
	TRY(explain_span(x, credits->topic, credits->partitions, o->credits_partition,
	                 &o->credits));
	TRY(kafka_cluster_offset_at(x->session->cluster, credits->topic, o->credits_partition,
	                            since_ms, &o->credits.start));
	o->next = x->outlets;
	l->outlet = x->outlets = o;
	return OK;
}

struct rc story_find_message(struct explain *x, const struct story *story,
                             struct told_commission *told)
{
	struct looking l = { .explain = x, .story = story, .told = told, .outlet = x->outlets };

	if (!told->cause || told->message.ptr)
		return OK;
	while (l.outlet && !str_eq(l.outlet->payee_id, told->credit.payee_id))
		l.outlet = l.outlet->next;
	if (!l.outlet)
		TRY(add_outlet(&l));
	return l.outlet ? search(&l) : OK;
}
