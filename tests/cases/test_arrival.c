/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Do orders come to the same end in whatever order their events arrive, once or
 * several times, cut into whatever batches, in one shard or in two, through deaths
 * of the workers?
 *
 * Orders with events of every kind go through all three workers in many orders of
 * arrival. What Redis holds must be the same to the byte, but for the instants that
 * break ties; commissions must come to the same sums by person and earned month. The
 * same holds where the stream has errors and their corrections: it ends as the clean
 * one does. Both are compared with what the list of events comes to, its shares
 * computed in another way than the product does. In every other round plans also pay for
 * pieces, managers on what others sell, people in a role, and partners.
 *
 * Who is credited for what in the end is compared, too, credit by credit.
 */
#include <yyjson.h>

#include "common/base/limits.h"
#include "common/base/id_map.h"
#include "common/base/log.h"
#include "common/base/timestamp.h"
#include "services/workers.h"
#include "tests/cases/records.h"
#include "tests/unit/testing.h"

#define ROUNDS 25
#define ARRIVALS 4
#define ORDERS 2
#define EVENTS_MOST 96
#define PEOPLE 5
#define MONTHS 4
#define RATE_PPM 23456
#define FIRST_MS INT64_C(1767225600000) /* 2026-01-01T00:00:00Z */

static struct arena texts;

/* ---- the orders as lists of events -------------------------------------------------- */

enum stream { BOTH, CLEAN, CORRECTED };

struct event_plan {
	unsigned order;
	struct str value;
	enum stream stream; /* which has it */
};

struct order_plan {
	int64_t weights[PEOPLE], amount, net, created_ms;
	struct str right; /* data of the creation */
	unsigned payees;
};

struct plan {
	enum stream stream; /* that events are added to, and then that is played */
	struct event_plan events[EVENTS_MOST];
	unsigned event_count, names;
	struct order_plan orders[ORDERS];
	bool further; /* plans pay for more than money; orders have overlays and a partner */
	int64_t collected[MONTHS], refunded[MONTHS], signed_amount[MONTHS];
};

static const char *order_name(unsigned order)
{
	static const char *const names[ORDERS] = { "o-0", "o-1" };

	return names[order];
}

static int64_t time_in(unsigned month)
{
	static const int first_days[MONTHS] = { 0, 31, 59, 90 };

	return FIRST_MS + first_days[month] * MS_PER_DAY + rng_between(0, 27 * MS_PER_DAY);
}

static const char *new_name(struct plan *plan, const char *prefix)
{
	return arena_printf(&texts, "%s%u", prefix, plan->names++).ptr;
}

static void add_event_at(struct plan *plan, unsigned order, const char *type, int64_t time_ms,
                         struct str data)
{
	assert_true(plan->event_count < EVENTS_MOST);
	plan->events[plan->event_count++] =
		(struct event_plan){ order,
		                     record_event(&texts, type, order_name(order),
		                                  new_name(plan, "e"), time_ms, data),
		                     plan->stream };
}

static void add_event(struct plan *plan, unsigned order, const char *type, unsigned month,
                      struct str data)
{
	add_event_at(plan, order, type, time_in(month), data);
}

static struct str amount_text(int64_t amount)
{
	return arena_printf(&texts, "\"amount\":%lld,\"currency\":\"CNY\"", (long long)amount);
}

static struct str splits_text(struct order_plan *order)
{
	struct buf splits;

	order->payees = (unsigned)rng_between(1, PEOPLE);
	buf_init(&splits, &texts);
	for (unsigned i = 0; i < order->payees; i++) {
		order->weights[i] = rng_between(1, rng_below(2) ? 7 : 1000000);
		buf_printf(&splits, "%s{\"payee_id\":\"p%u\",\"weight\":%lld}", i ? "," : "", i,
		           (long long)order->weights[i]);
	}
	return buf_str(&splits);
}

/* One or two promoters, a closer or none, and a partner that may have no level. */
static struct str parts_text(const struct plan *plan)
{
	unsigned promoter = (unsigned)rng_below(PEOPLE);
	struct buf out;

	buf_init(&out, &texts);
	if (!plan->further)
		return buf_str(&out);
	buf_printf(
		&out,
		"\"partner_id\":\"d%u\",\"overlays\":[{\"payee_id\":\"p%u\",\"role\":\"promoter\"}",
		(unsigned)rng_below(3), promoter);
	if (rng_below(2))
		buf_printf(&out, ",{\"payee_id\":\"p%u\",\"role\":\"promoter\",\"weight\":3}",
		           (promoter + 1) % PEOPLE);
	if (rng_below(2))
		buf_printf(&out, ",{\"payee_id\":\"%s\",\"role\":\"closer\"}",
		           rng_below(2)   ? "partner:d1"
		           : rng_below(2) ? "odd"
		                          : "p0");
	buf_put_lit(&out, "],");
	return buf_str(&out);
}

static struct str order_text(const struct plan *plan, int64_t amount, struct str splits)
{
	struct str parts = parts_text(plan);

	return arena_printf(&texts,
	                    "%.*s\"channel_id\":\"web\",\"splits\":[%.*s],\"lines\":[{"
	                    "\"product_id\":\"sofa\",\"quantity\":1,\"unit_price\":%lld}],%.*s",
	                    STR_ARG(parts), STR_ARG(splits), (long long)amount,
	                    STR_ARG(amount_text(amount)));
}

static void add_created(struct plan *plan, unsigned o, struct str data)
{
	plan->events[plan->event_count++] = (struct event_plan){
		o,
		record_event(&texts, "order.created", order_name(o), new_name(plan, "e"),
		             plan->orders[o].created_ms, data),
		plan->stream,
	};
}

static void plan_created(struct plan *plan, unsigned o)
{
	struct order_plan *order = &plan->orders[o];

	order->created_ms = time_in((unsigned)rng_below(MONTHS));
	order->amount = rng_between(1, 100000);
	order->right = order_text(plan, order->amount, splits_text(order));
	add_created(plan, o, order->right);
}

/* A creation that was wrong twice, money of another order, and a cancellation by mistake. */
static void plan_errors(struct plan *plan, unsigned o)
{
	struct order_plan wrong = { 0 };
	const char *payment = new_name(plan, "p");
	struct str paid = amount_text(rng_between(10, 100000));
	int64_t tied_ms = time_in(1);

	plan->stream = CORRECTED;
	add_created(plan, o, order_text(plan, rng_between(0, 100000), splits_text(&wrong)));
	add_event_at(plan, o, "order.amended", tied_ms, order_text(plan, 77, splits_text(&wrong)));
	add_event_at(plan, o, "order.amended", tied_ms, order_text(plan, 78, splits_text(&wrong)));
	add_event(plan, o, "order.amended", 2, plan->orders[o].right);
	add_event(plan, o, "payment.collected", (unsigned)rng_below(MONTHS),
	          arena_printf(&texts, "\"payment_id\":\"%s\",%.*s", payment, STR_ARG(paid)));
	add_event(plan, o, "payment.refunded", (unsigned)rng_below(MONTHS),
	          arena_printf(&texts, "\"payment_id\":\"%s\",\"refund_id\":\"r\",%.*s", payment,
	                       STR_ARG(amount_text(7))));
	add_event(plan, o, "payment.voided", 3,
	          arena_printf(&texts, "\"payment_id\":\"%s\",\"reason\":\"\"", payment));
	add_event(plan, o, "order.cancelled", 0, STR("\"reason\":\"by mistake\""));
	add_event(plan, o, "order.reopened", 1, STR("\"reason\":\"by mistake\""));
	plan->stream = BOTH;
}

static void plan_refunds(struct plan *plan, unsigned o, const char *payment, int64_t units)
{
	struct order_plan *order = &plan->orders[o];

	for (uint64_t n = rng_below(3); n > 0 && units > 0; n--) {
		int64_t part = rng_between(1, units);
		unsigned month = (unsigned)rng_below(MONTHS);

		units -= part;
		order->net -= part;
		plan->refunded[month] += part;
		add_event(plan, o, "payment.refunded", month,
		          arena_printf(&texts, "\"payment_id\":\"%s\",\"refund_id\":\"%s\",%.*s",
		                       payment, new_name(plan, "r"), STR_ARG(amount_text(part))));
	}
}

/* Payments that sum up to the amount at most, so that none is refused in any order. */
static void plan_money(struct plan *plan, unsigned o)
{
	struct order_plan *order = &plan->orders[o];
	int64_t units = order->amount;

	for (uint64_t n = rng_below(6); n > 0 && units > 0; n--) {
		const char *payment = new_name(plan, "p");
		int64_t part = rng_between(1, units);
		unsigned month = (unsigned)rng_below(MONTHS);

		units -= part;
		order->net += part;
		plan->collected[month] += part;
		add_event(plan, o, "payment.collected", month,
		          arena_printf(&texts, "\"payment_id\":\"%s\",%.*s", payment,
		                       STR_ARG(amount_text(part))));
		plan_refunds(plan, o, payment, part);
	}
}

/* Subscriptions, contracts, mortgages: any number of parts. */
static void plan_milestones(struct plan *plan, unsigned o)
{
	static const char *const types[] = { "contract.signed", "subscription.made",
		                             "mortgage.granted" };

	for (size_t t = 0; t < COUNT_OF(types); t++) {
		for (uint64_t n = rng_below(4); n > 0; n--) {
			int64_t amount = rng_between(1, 30);
			unsigned month = (unsigned)rng_below(MONTHS);

			if (t == 0)
				plan->signed_amount[month] += amount;
			add_event(plan, o, types[t], month, amount_text(amount));
		}
	}
}

static void plan_order(struct plan *plan, unsigned o)
{
	plan->stream = CLEAN;
	plan_created(plan, o);
	plan_errors(plan, o);
	plan_money(plan, o);
	plan_milestones(plan, o);
	if (rng_below(2))
		add_event(plan, o, "order.delivered", (unsigned)rng_below(MONTHS),
		          STR("\"on_time\":true,\"correct\":false"));
	if (rng_below(3) == 0)
		add_event(plan, o, "order.cancelled", (unsigned)rng_between(2, MONTHS - 1),
		          STR("\"reason\":\"changed mind\""));
}

static void shuffle(struct plan *plan)
{
	for (unsigned i = plan->event_count; i > 1; i--) {
		unsigned j = (unsigned)rng_below(i);
		struct event_plan event = plan->events[i - 1];

		plan->events[i - 1] = plan->events[j];
		plan->events[j] = event;
	}
}

/* ---- the workers ---------------------------------------------------------------------- */

/* Beside the rows; each paid deal by deal, so that every event pays the same in any order. */
static const char components[] =
	",\"components\":[{\"component_id\":\"flat\",\"on\":\"units\",\"rows\":["
	"{\"amount\":100001}]},{\"component_id\":\"override\",\"on\":\"collected\","
	"\"credit\":\"indirect\",\"rows\":[{\"rate_ppm\":5001}]},{\"component_id\":\"people\","
	"\"on\":\"units\",\"credit\":\"indirect\",\"rows\":[{\"amount\":777}]},"
	"{\"component_id\":\"brought\",\"on\":\"units\",\"role\":\"promoter\","
	"\"rows\":[{\"amount\":5003}]},{\"component_id\":\"closed\",\"on\":\"collected\","
	"\"role\":\"closer\",\"rows\":[{\"rate_ppm\":12345}]},{\"component_id\":\"theirs\","
	"\"on\":\"collected\",\"role\":\"promoter\",\"credit\":\"indirect\",\"rows\":["
	"{\"rate_ppm\":777}]}]";

struct world {
	struct stage *orders[ORDERS], *commissions, *scoreboard;
	unsigned shards; /* of topic orders */
};

/* p3 manages all, p4 its own team, and p0 one to which it does not belong. */
static void give_units(struct stage *stage)
{
	record_given(stage, &texts, "unit.defined",
	             STR("{\"kind\":\"city\",\"unit_id\":\"c0\",\"manager_id\":\"p3\"}"));
	record_given(stage, &texts, "unit.defined",
	             STR("{\"kind\":\"team\",\"unit_id\":\"t0\",\"parent_id\":\"c0\","
	                 "\"manager_id\":\"p4\"}"));
	record_given(stage, &texts, "unit.defined",
	             STR("{\"kind\":\"team\",\"unit_id\":\"t1\",\"parent_id\":\"c0\","
	                 "\"manager_id\":\"p0\"}"));
}

/* No plan is for odd, and d2 has no level. */
static void give_parts(struct stage *stage)
{
	record_given(stage, &texts, "plan.defined",
	             arena_printf(&texts,
	                          "{\"plan_id\":\"resale\",\"for\":\"partners\",\"version\":1,"
	                          "\"rows\":[{\"level\":1,\"rate_ppm\":30001}]%s}",
	                          components));
	record_given(stage, &texts, "person.defined",
	             STR("{\"payee_id\":\"odd\",\"team_id\":\"t0\",\"level\":2}"));
	for (int i = 0; i < 3; i++)
		record_given(stage, &texts, "partner.defined",
		             arena_printf(&texts, "{\"partner_id\":\"d%d\"%s}", i,
		                          i < 2 ? ",\"level\":1" : ""));
}

static void give(struct stage *stage, bool further)
{
	record_given(stage, &texts, "company.defined",
	             STR("{\"company_id\":\"all\",\"timezone\":\"UTC\",\"currency\":\"CNY\","
	                 "\"boards\":{\"measures\":[\"order_amount\",\"signed_amount\","
	                 "\"collected\",\"commission\"],\"periods\":[\"month\",\"year\"]}}"));
	record_given(stage, &texts, "plan.defined",
	             arena_printf(&texts,
	                          "{\"plan_id\":\"base\",\"version\":1,\"rows\":[{\"level\":1,"
	                          "\"rate_ppm\":%d}]%s}",
	                          RATE_PPM, further ? components : ""));
	if (further) {
		give_units(stage);
		give_parts(stage);
	}
	for (int i = 0; i < PEOPLE; i++)
		record_given(stage, &texts, "person.defined",
		             arena_printf(&texts,
		                          "{\"payee_id\":\"p%d\",\"team_id\":\"t%d\",\"level\":1}",
		                          i, i % 2));
	stage_publish(stage);
	stage_reach(stage, FIRST_MS + 365 * MS_PER_DAY);
}

static struct world world_new(unsigned shards, bool further)
{
	struct world w = { .shards = shards };

	for (unsigned i = 0; i < shards; i++)
		give(w.orders[i] = stage_new(&orders_worker, false), further);
	give(w.commissions = stage_new(&commissions_worker, false), further);
	give(w.scoreboard = stage_new(&scoreboard_worker, false), further);
	return w;
}

static void world_free(struct world *w)
{
	for (unsigned i = 0; i < w->shards; i++)
		stage_free(w->orders[i]);
	stage_free(w->commissions);
	stage_free(w->scoreboard);
}

/* Now and then the worker comes to rest, and now and then it dies. */
static void disturb(struct stage *stage)
{
	if (rng_below(4) == 0)
		stage_run(stage);
	if (rng_below(16) == 0)
		stage_crash(stage);
}

static void pass_on(const struct stage *from, const char *topic, struct stage *to)
{
	const struct message *m;
	int64_t offset = 0;

	while ((m = stage_read(from, str_from_c(topic), &offset)) != NULL) {
		stage_append(to, str_of(NULL, 0), m->value);
		disturb(to);
	}
}

static void nothing_refused(const struct stage *stage, const char *topic)
{
	int64_t offset = 0;

	const struct message *m = stage_read(stage, str_from_c(topic), &offset);

	if (m)
		print_error("refused: %.*s\n", STR_ARG(m->value));
	assert_null(m);
}

/* Some events come twice, also long after. */
static void play_orders(struct stage **orders, unsigned shards, const struct plan *plan)
{
	for (unsigned i = 0; i < plan->event_count; i++) {
		unsigned also = rng_below(8) ? i : (unsigned)rng_below(i + 1);
		const struct event_plan *events[] = { &plan->events[i], &plan->events[also] };

		for (unsigned n = 0; n < 1 + rng_below(2); n++) {
			struct stage *stage = orders[events[n]->order % shards];

			if (events[n]->stream != BOTH && events[n]->stream != plan->stream)
				continue;
			stage_append(stage, str_from_c(order_name(events[n]->order)),
			             events[n]->value);
			disturb(stage);
		}
	}
	for (unsigned i = 0; i < shards; i++) {
		stage_run(orders[i]);
		nothing_refused(orders[i], "orders.dlq");
	}
}

static void play(struct world *w, const struct plan *plan)
{
	play_orders(w->orders, w->shards, plan);
	for (unsigned i = 0; i < w->shards; i++) {
		pass_on(w->orders[i], "credits", w->commissions);
		pass_on(w->orders[i], "measures", w->scoreboard);
	}
	stage_run(w->commissions);
	nothing_refused(w->commissions, "credits.dlq");
	pass_on(w->commissions, "measures", w->scoreboard);
	stage_run(w->scoreboard);
	nothing_refused(w->scoreboard, "measures.dlq");
}

/* ---- what came of it -------------------------------------------------------------------- */

/* The instants break ties: when a figure last changed, a correction's change too. */
static bool is_comparable(struct str key, struct str field)
{
	return !str_ends(field, STR("_at")) &&
	       (str_starts(key, STR("sales")) || str_starts(key, STR("seat")) ||
	        str_starts(key, STR("board")));
}

static void tell_keys(const struct stage *stage, struct buf *out)
{
	size_t count;
	const struct stored **keys = memory_keys_sorted(stage_keys(stage), &count);

	for (size_t k = 0; k < count; k++) {
		const struct stored *stored = keys[k];

		if (stored->kind == STORED_STRING && is_comparable(stored->key, str_of(NULL, 0)))
			buf_printf(out, "%.*s %.*s\n", STR_ARG(stored->key),
			           STR_ARG(stored->value));
		if (stored->kind != STORED_HASH && stored->kind != STORED_SCORES)
			continue;
		for (unsigned p = 0; p < stored->count; p++)
			if (is_comparable(stored->key, stored->pairs[p].name))
				buf_printf(out, "%.*s %.*s %.*s\n", STR_ARG(stored->key),
				           STR_ARG(stored->pairs[p].name),
				           STR_ARG(stored->pairs[p].value));
	}
	free(keys);
}

/* Who is paid: people, then partners. */
#define PAYEES (PEOPLE + 3)

static unsigned index_of(struct str payee_id)
{
	unsigned number = (unsigned)(payee_id.ptr[payee_id.len - 1] - '0');

	return str_starts(payee_id, STR("partner:d")) ? PEOPLE + number : number;
}

static void add_earned(const struct stage *stage, int64_t (*earned)[MONTHS])
{
	const struct message *m;
	int64_t offset = 0;

	while ((m = stage_read(stage, STR("commissions"), &offset)) != NULL) {
		yyjson_doc *doc = yyjson_read(m->value.ptr, m->value.len, 0);
		yyjson_val *data = yyjson_obj_get(yyjson_doc_get_root(doc), "data");
		struct str payee = str_from_c(yyjson_get_str(yyjson_obj_get(data, "payee_id")));
		const char *month = yyjson_get_str(yyjson_obj_get(data, "earned_period"));

		earned[index_of(payee)][month[6] - '1'] +=
			yyjson_get_sint(yyjson_obj_get(data, "amount"));
		yyjson_doc_free(doc);
	}
}

/* What each payee earned in each month, whenever it was posted. */
static void tell_commissions(const struct stage *stage, struct buf *out)
{
	int64_t earned[PAYEES][MONTHS] = { { 0 } };

	add_earned(stage, earned);
	for (unsigned who = 0; who < PAYEES; who++)
		for (unsigned month = 0; month < MONTHS; month++)
			buf_printf(out, "%u earned %lld in month %u\n", who,
			           (long long)earned[who][month], month + 1);
}

static struct str told(const struct world *w)
{
	struct buf out;

	buf_init(&out, &texts);
	for (unsigned i = 0; i < w->shards; i++)
		tell_keys(w->orders[i], &out);
	tell_keys(w->scoreboard, &out);
	tell_commissions(w->commissions, &out);
	return buf_str(&out);
}

/* ---- what it must come to ----------------------------------------------------------------- */

/* One unit after the other to whom it is owed most: largest remainder by its definition. */
static int64_t share_of(const struct order_plan *order, unsigned who)
{
	int64_t sum = 0, shares[PEOPLE] = { 0 }, given_out = 0;
	bool topped[PEOPLE] = { false };

	for (unsigned i = 0; i < order->payees; i++)
		sum += order->weights[i];
	for (unsigned i = 0; i < order->payees; i++) {
		shares[i] = order->net * order->weights[i] / sum;
		given_out += shares[i];
	}
	for (; given_out < order->net; given_out++) {
		unsigned best = PEOPLE;

		for (unsigned i = 0; i < order->payees; i++)
			if (!topped[i] &&
			    (best == PEOPLE || order->net * order->weights[i] % sum >
			                               order->net * order->weights[best] % sum))
				best = i;
		topped[best] = true;
		shares[best]++;
	}
	return shares[who];
}

static int64_t figure(const struct world *w, struct str key, const char *name)
{
	struct str text = memory_keys_field(stage_keys(w->scoreboard), key, str_from_c(name));
	int64_t value = 0;

	assert_true(!text.ptr || str_to_i64(text, &value));
	return value;
}

static void expect_sums(const struct world *w, const struct plan *plan)
{
	for (unsigned month = 0; month < MONTHS; month++) {
		struct str key = arena_printf(&texts, "sales:company:all:2026-%02u", month + 1);

		assert_int_equal(figure(w, key, "collected"), plan->collected[month]);
		assert_int_equal(figure(w, key, "refunded"), plan->refunded[month]);
		assert_int_equal(figure(w, key, "signed_amount"), plan->signed_amount[month]);
	}
	for (unsigned who = 0; who < PEOPLE; who++) {
		struct str key = arena_printf(&texts, "sales:payee:p%u:2026", who);
		int64_t net = 0;

		for (unsigned o = 0; o < ORDERS; o++)
			net += share_of(&plan->orders[o], who);
		assert_int_equal(figure(w, key, "collected") - figure(w, key, "refunded"), net);
	}
}

/* Says the first line that differs. */
static void expect_same(struct str text, struct str first)
{
	while (text.len && first.len) {
		size_t a = str_find(text, '\n'), b = str_find(first, '\n');

		assert_str_eq(str_of(text.ptr, a), str_of(first.ptr, b));
		text = str_from(text, a + 1);
		first = str_from(first, b + 1);
	}
	assert_str_eq(text, first);
}

/* ---- the tests ------------------------------------------------------------------------------ */

static struct str outcome(const struct plan *plan, unsigned shards)
{
	struct world w = world_new(shards, plan->further);
	struct str text;

	play(&w, plan);
	expect_sums(&w, plan);
	text = told(&w);
	world_free(&w);
	return text;
}

/* contract: orders.any_order, corrections.rule */
static void any_order_of_arrival(void **state)
{
	(void)state;
	log_configure(LOG_ERROR, LOG_LOGFMT, STR("arrival"));
	for (unsigned round = 0; round < ROUNDS; round++) {
		struct plan plan = { 0 };
		struct str first;

		arena_init(&texts, 1 << 20);
		plan.further = round % 2;
		for (unsigned o = 0; o < ORDERS; o++)
			plan_order(&plan, o);
		plan.stream = CLEAN;
		first = outcome(&plan, 1);
		for (unsigned i = 0; i < ARRIVALS; i++) {
			shuffle(&plan);
			plan.stream = i % 2 ? CLEAN : CORRECTED;
			expect_same(outcome(&plan, 1 + i % ORDERS), first);
		}
		arena_release(&texts);
	}
}

/* ---- who is credited in the end ------------------------------------------------------------ */

/* What is credited now, by what tells one credit from all others. */
struct credited {
	struct str key, value;
};

static struct str joined(yyjson_val *credit, const char *const *names)
{
	struct buf out;

	buf_init(&out, &texts);
	for (; *names; names++) {
		char *text = yyjson_val_write(yyjson_obj_get(credit, *names), 0, NULL);

		buf_printf(&out, "%s=%s ", *names, text ? text : "-");
		free(text);
	}
	return buf_str(&out);
}

/* A later credit takes the place of what an earlier one said, or takes it back. Where a sale moves
 * within its day, the new credit may come before the old one with the same key is taken back. */
static void learn(struct credited *all, unsigned *count, yyjson_val *credit)
{
	static const char *const keys[] = { "order_id",   "payee_id",  "role", "on",     "indirect",
		                            "payment_id", "refund_id", "time", "earned", NULL };
	static const char *const values[] = { "level", "plan_id", "team_id", "partner_id", NULL };
	struct str key = joined(credit, keys);
	bool corrects = yyjson_obj_get(credit, "was") != NULL;
	unsigned i = corrects ? 0 : *count;

	while (i < *count && !str_eq(all[i].key, key))
		i++;
	assert_true(i < 4096);
	assert_int_equal(i < *count, corrects);
	if (yyjson_get_bool(yyjson_obj_get(credit, "withdrawn"))) {
		memmove(&all[i], &all[i + 1], (--*count - i) * sizeof(*all));
		return;
	}
	all[i] = (struct credited){ key, joined(credit, values) };
	*count += i == *count;
}

static int64_t net_change(yyjson_val *credit)
{
	return yyjson_get_sint(yyjson_obj_get(credit, "net_after")) -
	       yyjson_get_sint(yyjson_obj_get(credit, "net_before"));
}

struct account_sum {
	struct str key;
	int64_t net_minor;
};

/* A late payment resends no credit whose pay stays the same, so only sums can be compared. */
static void add_to_account(struct id_map *sums, yyjson_val *credit)
{
	static const char *const keys[] = {
		"order_id", "payee_id", "role", "on", "indirect", NULL
	};
	struct account_sum *sum = id_map_get(sums, joined(credit, keys));

	if (!yyjson_get_bool(yyjson_obj_get(credit, "withdrawn")))
		sum->net_minor += net_change(credit);
	sum->net_minor -= net_change(yyjson_obj_get(credit, "was"));
}

static int credited_cmp(const void *a, const void *b)
{
	return str_cmp(((const struct credited *)a)->key, ((const struct credited *)b)->key);
}

static struct str credited(const struct plan *plan)
{
	struct stage *stage = stage_new(&orders_worker, false);
	struct credited *all = arena_alloc(&texts, 4097 * sizeof(*all));
	struct id_map sums = ID_MAP(struct account_sum, &texts);
	const struct message *m;
	unsigned count = 0;
	int64_t offset = 0;
	struct buf out;

	give(stage, plan->further);
	play_orders(&stage, 1, plan);
	while ((m = stage_read(stage, STR("credits"), &offset)) != NULL) {
		yyjson_doc *doc = yyjson_read(m->value.ptr, m->value.len, 0);
		yyjson_val *credit;
		size_t i, n;

		yyjson_arr_foreach(yyjson_doc_get_root(doc), i, n, credit)
		{
			learn(all, &count, credit);
			add_to_account(&sums, credit);
		}
		yyjson_doc_free(doc);
	}
	stage_free(stage);
	FOR_EACH_IN_MAP (const struct account_sum, sum, sums) {
		assert_true(count < 4096);
		if (sum->net_minor)
			all[count++] = (struct credited){
				sum->key, arena_printf(&texts, "%lld", (long long)sum->net_minor)
			};
	}
	qsort(all, count, sizeof(*all), credited_cmp);
	for (unsigned i = 1; i < count; i++)
		assert_false(str_eq(all[i - 1].key, all[i].key));
	buf_init(&out, &texts);
	for (unsigned i = 0; i < count; i++)
		buf_printf(&out, "%.*s: %.*s\n", STR_ARG(all[i].key), STR_ARG(all[i].value));
	return buf_str(&out);
}

/* contract: overlays.any_order, corrections.rule */
static void the_same_credits_in_any_order(void **state)
{
	(void)state;
	log_configure(LOG_ERROR, LOG_LOGFMT, STR("arrival"));
	for (unsigned round = 0; round < ROUNDS; round++) {
		struct plan plan = { .further = true };
		struct str first;

		arena_init(&texts, 1 << 20);
		for (unsigned o = 0; o < ORDERS; o++)
			plan_order(&plan, o);
		plan.stream = CLEAN;
		first = credited(&plan);
		for (unsigned i = 0; i < ARRIVALS; i++) {
			shuffle(&plan);
			plan.stream = i % 2 ? CLEAN : CORRECTED;
			expect_same(credited(&plan), first);
		}
		arena_release(&texts);
	}
}

/* The first `fixed` events stay, all others come in every order. */
static void permute(struct plan *plan, unsigned fixed, struct str first)
{
	if (fixed == plan->event_count)
		expect_same(outcome(plan, 1), first);
	for (unsigned i = fixed; i < plan->event_count; i++) {
		struct event_plan event = plan->events[fixed];

		plan->events[fixed] = plan->events[i];
		plan->events[i] = event;
		permute(plan, fixed + 1, first);
		plan->events[i] = plan->events[fixed];
		plan->events[fixed] = event;
	}
}

/* contract: orders.any_order */
static void every_order_of_five(void **state)
{
	struct plan plan = { 0 };

	(void)state;
	log_configure(LOG_ERROR, LOG_LOGFMT, STR("arrival"));
	arena_init(&texts, 1 << 20);
	plan_created(&plan, 0);
	plan.orders[0].net = plan.collected[2] = plan.orders[0].amount;
	add_event(&plan, 0, "payment.collected", 2,
	          arena_printf(&texts, "\"payment_id\":\"a\",%.*s",
	                       STR_ARG(amount_text(plan.orders[0].amount))));
	plan.refunded[1] = 1;
	plan.orders[0].net -= plan.refunded[1];
	add_event(&plan, 0, "payment.refunded", 1,
	          arena_printf(&texts, "\"payment_id\":\"a\",\"refund_id\":\"r\",%.*s",
	                       STR_ARG(amount_text(plan.refunded[1]))));
	plan.signed_amount[0] = 5;
	add_event(&plan, 0, "contract.signed", 0, amount_text(plan.signed_amount[0]));
	add_event(&plan, 0, "order.delivered", 3, STR("\"on_time\":true,\"correct\":true"));
	permute(&plan, 0, outcome(&plan, 1));
	arena_release(&texts);
}

static const struct CMUnitTest tests[] = {
	cmocka_unit_test(any_order_of_arrival),
	cmocka_unit_test(the_same_credits_in_any_order),
	cmocka_unit_test(every_order_of_five),
};

TESTING_MAIN(tests)
