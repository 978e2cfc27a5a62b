/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Does every event do in every state what the contract's table says, and do a
 * customer's limits hold?
 */
#include <stdlib.h>
#include <yyjson.h>

#include "common/base/limits.h"
#include "common/base/log.h"
#include "common/base/timestamp.h"
#include "common/base/uuid.h"
#include "services/workers.h"
#include "tests/cases/records.h"
#include "tests/cases/stage.h"
#include "tests/unit/testing.h"

#define FIRST_MS INT64_C(1772676000000) /* 2026-03-05T02:00:00Z, a Thursday */
#define MINUTE_MS INT64_C(60000)

static struct stage *stage;
static struct arena texts;
static int64_t now_ms;
static unsigned sent;

static int open_stage(void **state)
{
	(void)state;
	log_configure(LOG_ERROR, LOG_LOGFMT, STR("leads"));
	arena_init(&texts, 65536);
	stage = stage_new(&leads_worker, false);
	record_given(stage, &texts, "company.defined",
	             STR("{\"company_id\":\"all\",\"timezone\":\"UTC\",\"currency\":\"CNY\"}"));
	record_given(stage, &texts, "person.defined",
	             STR("{\"payee_id\":\"a\",\"team_id\":\"t\",\"level\":1}"));
	record_given(stage, &texts, "person.defined",
	             STR("{\"payee_id\":\"b\",\"team_id\":\"t\",\"level\":1}"));
	record_given(stage, &texts, "deadline.defined",
	             STR("{\"deadline_id\":\"follow\",\"days\":15}"));
	record_given(stage, &texts, "deadline.defined",
	             STR("{\"deadline_id\":\"touch\",\"minutes\":120}"));
	stage_publish(stage);
	now_ms = FIRST_MS;
	sent = 0;
	return 0;
}

static int close_stage(void **state)
{
	(void)state;
	stage_free(stage);
	arena_release(&texts);
	return 0;
}

/* An event of customer k, a minute after the last one; returns its value. */
static struct str send_as(const char *id, const char *type, const char *data)
{
	char time[24];
	struct str value;

	now_ms += MINUTE_MS;
	stage_reach(stage, now_ms);
	timestamp_format(now_ms, time);
	value = arena_printf(&texts,
	                     "{\"specversion\":\"1.0\",\"id\":\"%s\",\"source\":\"/t\","
	                     "\"type\":\"%s\",\"time\":\"%.*s\","
	                     "\"data\":{\"customer_key\":\"k\",%s}}",
	                     id, type, 24, time, data);
	stage_append(stage, STR("k"), value);
	return value;
}

static void send(const char *type, const char *data)
{
	send_as(arena_printf(&texts, "e-%u%c", ++sent, '\0').ptr, type, data);
}

static void wait_days(int64_t days)
{
	now_ms += days * MS_PER_DAY;
}

static struct str document(void)
{
	const struct stored *stored = memory_keys_find(stage_keys(stage), STR("prospect:k"));

	return stored ? stored->value : STR("");
}

static bool says(const char *text)
{
	struct str all = document();

	return memmem(all.ptr, all.len, text, strlen(text)) != NULL;
}

/* How many were refused for this reason, and that none was for another. */
static unsigned refused_for(const char *reason)
{
	const struct message *m;
	int64_t offset = 0;
	unsigned count = 0;

	while ((m = stage_read(stage, STR("leads.dlq"), &offset)) != NULL) {
		assert_str(message_header(m, STR("tw-reason"))->value, reason);
		count++;
	}
	return count;
}

/* How often the part stands in the text. */
static unsigned count_text(struct str text, const char *part)
{
	unsigned count = 0;

	for (; text.len > 0; text = str_from(text, 1))
		count += str_starts(text, str_from_c(part));
	return count;
}

/* ---- the table of events ------------------------------------------------------------ */

#define L "\"lead_id\":\"x\""
#define R "\"registration_id\":\"x\""
#define V "\"visit_id\":\"x\""
#define O "\"opportunity_id\":\"x\""
#define C "\"complaint_id\":\"x\""
#define OWNED L ",\"channel_id\":\"web\",\"payee_id\":\"a\""
#define CLAIM R ",\"partner_id\":\"A\",\"category\":\"home\""
#define SALE O ",\"lead_id\":\"l\",\"payee_id\":\"a\",\"amount\":5,\"currency\":\"CNY\""
#define STATES 5
#define EVENTS_BEFORE 3

/* What brings a thing into a state. */
struct way_to {
	const char *state;
	struct {
		const char *type, *data;
	} events[EVENTS_BEFORE];
	int64_t days; /* then so many pass */
};

/* The state after an event in each state; "-": skipped, "!": wrong_state. */
struct row {
	const char *type, *data;
	const char *after[STATES];
};

static const struct kind {
	const char *id;
	struct way_to states[STATES];
	struct row rows[10];
} kinds[] = {
	{ L,
	  { { "open", { { "lead.created", L ",\"channel_id\":\"web\"" } }, 0 },
	    { "assigned", { { "lead.created", OWNED } }, 0 },
	    { "working", { { "lead.created", OWNED }, { "lead.contacted", L } }, 0 },
	    { "won",
	      { { "lead.created", OWNED },
	        { "lead.progressed", L ",\"order_id\":\"o\",\"step\":\"signed\"" } },
	      0 },
	    { "closed",
	      { { "lead.created", OWNED }, { "lead.closed", L ",\"reason\":\"\"" } },
	      0 } },
	  { { "lead.qualified", L, { "open", "assigned", "working", "won", "closed" } },
	    { "lead.assigned",
	      L ",\"payee_id\":\"b\"",
	      { "assigned", "assigned", "assigned", "!", "assigned" } },
	    { "lead.assigned", L ",\"payee_id\":\"a\"", { "assigned", "-", "-", "-", "assigned" } },
	    { "lead.accepted", L ",\"payee_id\":\"a\"", { "open", "working", "-", "-", "!" } },
	    { "lead.accepted",
	      L ",\"payee_id\":\"b\"",
	      { "open", "assigned", "working", "won", "!" } },
	    { "lead.contacted", L, { "open", "working", "working", "won", "closed" } },
	    { "lead.returned", L ",\"reason\":\"\"", { "-", "open", "open", "!", "!" } },
	    { "lead.progressed",
	      L ",\"order_id\":\"o-2\",\"step\":\"paid\"",
	      { "won", "won", "won", "won", "won" } },
	    { "lead.closed", L ",\"reason\":\"\"", { "closed", "closed", "closed", "-", "-" } } } },
	{ R,
	  { { "protected", { { "registration.submitted", CLAIM } }, 0 },
	    { "refused",
	      { { "registration.submitted",
	          "\"registration_id\":\"y\",\"partner_id\":\"B\",\"category\":\"home\"" },
	        { "registration.submitted", CLAIM } },
	      0 },
	    { "expired", { { "registration.submitted", CLAIM } }, 7 },
	    { "void",
	      { { "registration.submitted", CLAIM },
	        { "registration.voided", R ",\"reason\":\"\"" } },
	      0 } },
	  { { "registration.extended", R, { "protected", "refused", "expired", "void" } },
	    { "registration.voided", R ",\"reason\":\"\"", { "void", "-", "-", "-" } } } },
	{ V,
	  { { "registered", { { "visit.registered", V ",\"channel_id\":\"hall\"" } }, 0 },
	    { "arrived",
	      { { "visit.registered", V ",\"channel_id\":\"hall\"" }, { "visit.arrived", V } },
	      0 },
	    { "valid",
	      { { "visit.registered", V ",\"channel_id\":\"hall\"" }, { "visit.validated", V } },
	      0 },
	    { "void",
	      { { "visit.registered", V ",\"channel_id\":\"hall\"" },
	        { "visit.voided", V ",\"reason\":\"\"" } },
	      0 } },
	  { { "visit.assigned",
	      V ",\"payee_id\":\"a\"",
	      { "registered", "arrived", "valid", "-" } },
	    { "visit.arrived", V, { "arrived", "-", "-", "!" } },
	    { "visit.validated", V, { "valid", "valid", "-", "!" } },
	    { "visit.voided", V ",\"reason\":\"\"", { "void", "void", "void", "-" } } } },
	{ O,
	  { { "open",
	      { { "lead.created", "\"lead_id\":\"l\",\"channel_id\":\"web\"" },
	        { "opportunity.opened", SALE } },
	      0 },
	    { "won",
	      { { "lead.created", "\"lead_id\":\"l\",\"channel_id\":\"web\"" },
	        { "opportunity.opened", SALE },
	        { "opportunity.won", O ",\"amount\":5,\"currency\":\"CNY\"" } },
	      0 },
	    { "lost",
	      { { "lead.created", "\"lead_id\":\"l\",\"channel_id\":\"web\"" },
	        { "opportunity.opened", SALE },
	        { "opportunity.lost", O ",\"reason\":\"\"" } },
	      0 } },
	  { { "opportunity.won", O ",\"amount\":5,\"currency\":\"CNY\"", { "won", "-", "won" } },
	    { "opportunity.lost", O ",\"reason\":\"\"", { "lost", "lost", "-" } } } },
	{ C,
	  { { "open", { { "complaint.opened", C ",\"class\":\"noise\"" } }, 0 },
	    { "resolved",
	      { { "complaint.opened", C ",\"class\":\"noise\"" }, { "complaint.resolved", C } },
	      0 } },
	  { { "complaint.replied", C, { "open", "-" } },
	    { "complaint.resolved", C, { "resolved", "-" } } } },
};

static void expect_state(const struct kind *kind, const char *state)
{
	const char *text = arena_printf(&texts, "%s,\"state\":\"%s\"%c", kind->id, state, '\0').ptr;

	if (!says(text))
		print_error("%s is not in %.*s\n", text, STR_ARG(document()));
	assert_true(says(text));
}

static void play_row(const struct kind *kind, const struct way_to *way, const struct row *row,
                     const char *after)
{
	uint64_t skipped;

	open_stage(NULL);
	for (unsigned e = 0; e < EVENTS_BEFORE && way->events[e].type; e++)
		send(way->events[e].type, way->events[e].data);
	wait_days(way->days);
	stage_reach(stage, now_ms);
	stage_run(stage);
	expect_state(kind, way->state);
	skipped = stage_skipped(stage);
	send(row->type, row->data);
	stage_run(stage);
	assert_int_equal(stage_skipped(stage) - skipped, strcmp(after, "-") == 0);
	assert_int_equal(refused_for("wrong_state"), strcmp(after, "!") == 0);
	expect_state(kind, strcmp(after, "-") == 0 || strcmp(after, "!") == 0 ? way->state : after);
	close_stage(NULL);
}

/* contract: leads.events */
static void every_event_in_every_state(void **state)
{
	unsigned played = 0;

	(void)state;
	for (size_t k = 0; k < COUNT_OF(kinds); k++) {
		for (const struct row *row = kinds[k].rows; row->type; row++) {
			for (unsigned s = 0; s < STATES && kinds[k].states[s].state; s++) {
				assert_non_null(row->after[s]);
				play_row(&kinds[k], &kinds[k].states[s], row, row->after[s]);
				played++;
			}
		}
	}
	assert_int_equal(played, 9 * 5 + 2 * 4 + 4 * 4 + 2 * 3 + 2 * 2);
}

/* ---- limits -------------------------------------------------------------------------- */

/* contract: leads.limits */
static void a_finished_thing_makes_room(void **state)
{
	(void)state;
	for (unsigned i = 0; i < LIMIT_CUSTOMER_THINGS; i++)
		send("lead.created",
		     arena_printf(
			     &texts,
			     "\"lead_id\":\"l-%u\",\"channel_id\":\"web\",\"payee_id\":\"a\"%c", i,
			     '\0')
		             .ptr);
	send("lead.created", L ",\"channel_id\":\"web\",\"payee_id\":\"a\"");
	stage_run(stage);
	assert_int_equal(refused_for("customer_limit"), 1);
	assert_true(says("\"lead_id\":\"l-63\"") && !says(L));
	send("lead.closed", "\"lead_id\":\"l-9\",\"reason\":\"\"");
	send("lead.closed", "\"lead_id\":\"l-5\",\"reason\":\"\"");
	send("lead.created", L ",\"channel_id\":\"web\"");
	stage_run(stage);
	assert_int_equal(refused_for("customer_limit"), 1);
	assert_true(says(L) && says("\"lead_id\":\"l-9\"") && !says("\"lead_id\":\"l-5\""));
}

/* contract: leads.limits */
static void thirty_two_events_wait(void **state)
{
	(void)state;
	for (unsigned i = 0; i <= LIMIT_ORDER_HELD; i++)
		send("lead.contacted", L);
	stage_run(stage);
	assert_int_equal(refused_for("customer_limit"), 1);
}

/* contract: leads.duplicate */
static void ids_are_known_beyond_the_first_512(void **state)
{
	struct str one;

	(void)state;
	send("lead.created", L ",\"channel_id\":\"web\"");
	one = send_as("one", "lead.qualified", L);
	for (unsigned i = 1; i < LIMIT_CUSTOMER_EVENTS; i++)
		send("lead.contacted", L);
	stage_append(stage, STR("k"), one);
	stage_run(stage);
	assert_int_equal(stage_skipped(stage), 1);
	send("lead.contacted", L);
	stage_append(stage, STR("k"), one);
	stage_run(stage);
	assert_int_equal(stage_skipped(stage), 2);
	send_as("late", "lead.qualified", L);
	send_as("late", "lead.contacted", L);
	stage_run(stage);
	assert_int_equal(refused_for("id_conflict"), 1);
}

#define TEXT(...) arena_printf(&texts, __VA_ARGS__).ptr
#define MONEY(amount) ",\"amount\":" #amount ",\"currency\":\"CNY\""

/* Returns the sum of one field over all rows that were sent for the scope. */
static int64_t total(const char *scope_id, const char *field)
{
	const struct message *m;
	int64_t offset = 0, sum = 0;

	stage_run(stage);
	while ((m = stage_read(stage, STR("measures"), &offset)) != NULL) {
		yyjson_doc *doc = yyjson_read(m->value.ptr, m->value.len, 0);
		yyjson_arr_iter rows = yyjson_arr_iter_with(yyjson_doc_get_root(doc));

		for (yyjson_val *row; (row = yyjson_arr_iter_next(&rows)) != NULL;)
			if (yyjson_equals_str(yyjson_obj_get(row, "id"), scope_id))
				sum += yyjson_get_sint(
					yyjson_obj_get(yyjson_obj_get(row, "leads"), field));
		yyjson_doc_free(doc);
	}
	return sum;
}

static void open_deal(unsigned n)
{
	send("lead.created", TEXT("\"lead_id\":\"l:%05u\",\"channel_id\":\"web\"", n));
	send("opportunity.opened",
	     TEXT("\"opportunity_id\":\"o:%05u\",\"lead_id\":\"l:%05u\",\"payee_id\":\"a\"" MONEY(
			  5),
	          n, n));
}

static size_t largest_value(void)
{
	size_t count, largest = 0;
	const struct stored **all = memory_keys_sorted(stage_keys(stage), &count);

	for (size_t i = 0; i < count; i++)
		if (all[i]->value.len > largest)
			largest = all[i]->value.len;
	free(all);
	return largest;
}

/* Each round opens 1,000 deals before it wins them, so most are won after their eviction. */
/* contract: leads.limits */
static void ten_thousand_deals_do_not_enlarge_any_document(void **state)
{
	size_t first_round = 0;

	(void)state;
	for (unsigned first = 0; first < 10000; first += 1000) {
		for (unsigned n = first; n < first + 1000; n++)
			open_deal(n);
		for (unsigned n = first; n < first + 1000; n++)
			send("opportunity.won", TEXT("\"opportunity_id\":\"o:%05u\"" MONEY(7), n));
		stage_run(stage);
		first_round = first ? first_round : largest_value();
	}
	assert_true(largest_value() < first_round + first_round / 100);
	stage_crash(stage);
	open_deal(0);
	send("opportunity.won", "\"opportunity_id\":\"o:00001\"" MONEY(8));
	send("opportunity.lost", "\"opportunity_id\":\"o:00002\",\"reason\":\"\"");
	assert_int_equal(total("web", "leads"), 10000);
	assert_int_equal(total("web", "opportunities"), 10000);
	assert_int_equal(total("web", "won_amount"), 9998 * 7 + 8);
	assert_int_equal(total("web", "lost"), 1);
	/* The lost deal no longer wins its lead. */
	assert_non_null(memory_keys_find(stage_keys(stage), STR("open:leads")));
}

static void an_evicted_lead_leaves_the_index_with_its_win(void **state)
{
	(void)state;
	open_deal(0);
	send("opportunity.won", "\"opportunity_id\":\"o:00000\"" MONEY(7));
	for (unsigned n = 1; n <= LIMIT_CUSTOMER_THINGS + 1; n++)
		open_deal(n);
	stage_run(stage);
	assert_non_null(memory_keys_find(stage_keys(stage), STR("inactive:leads")));
	send("opportunity.amended", "\"opportunity_id\":\"o:00000\",\"lead_id\":\"l:00009\"");
	send("opportunity.lost", "\"opportunity_id\":\"o:00000\",\"reason\":\"\"");
	stage_run(stage);
	assert_null(memory_keys_find(stage_keys(stage), STR("inactive:leads")));
}

/* contract: leads.limits */
static void an_evicted_lead_returns_when_it_gets_a_deadline(void **state)
{
	(void)state;
	for (unsigned n = 0; n < 100; n++)
		open_deal(n);
	for (unsigned n = 0; n <= LIMIT_CUSTOMER_THINGS; n++)
		send("lead.assigned", TEXT("\"lead_id\":\"l:%05u\",\"payee_id\":\"b\"", n));
	stage_run(stage);
	assert_int_equal(refused_for("customer_limit"), 1);
	stage_crash(stage);
	wait_days(7);
	send("lead.qualified", "\"lead_id\":\"l:00000\"");
	assert_int_equal(total("b", "sla_missed"), LIMIT_CUSTOMER_THINGS);
}

static void an_evicted_lead_is_reopened_only_if_its_deadlines_fit(void **state)
{
	const char *version = L ",\"channel_id\":\"web\",\"as_of\":\"2026-03-05T03:00:00Z\"";

	(void)state;
	send("lead.created", L ",\"channel_id\":\"web\",\"payee_id\":\"b\"");
	send("lead.closed", L ",\"reason\":\"\"");
	for (unsigned n = 0; n < LIMIT_CUSTOMER_THINGS; n++)
		send("lead.created",
		     TEXT("\"lead_id\":\"m%u\",\"channel_id\":\"web\",\"payee_id\":\"a\"", n));
	send("lead.assigned", L ",\"payee_id\":\"b\"");
	send("lead.created", version);
	stage_run(stage);
	assert_int_equal(refused_for("customer_limit"), 2);
	send("lead.closed", "\"lead_id\":\"m0\",\"reason\":\"\"");
	send("lead.created", version);
	stage_run(stage);
	stage_crash(stage);
	wait_days(7);
	send("lead.qualified", L);
	assert_int_equal(total("b", "sla_missed"), 1);
}

static unsigned measures_published(void)
{
	int64_t offset = 0;
	unsigned count = 0;

	stage_run(stage);
	while (stage_read(stage, STR("measures"), &offset))
		count++;
	return count;
}

static void an_unchanged_version_publishes_nothing(void **state)
{
	(void)state;
	for (unsigned minute = 0; minute < 3; minute++) {
		send("lead.created",
		     TEXT(L ",\"channel_id\":\"web\",\"payee_id\":\"a\","
		            "\"status\":\"contacted\",\"as_of\":\"2026-03-05T02:1%u:00Z\"",
		          minute));
		now_ms -= MINUTE_MS; /* Every version has the same creation time. */
		assert_int_equal(measures_published(), 1);
	}
	assert_true(says("02:12:00"));
}

/* contract: leads.held */
static void held_events_can_evict_many_items_at_once(void **state)
{
	(void)state;
	for (unsigned n = 0; n < 60; n++)
		open_deal(n);
	for (unsigned n = 0; n < LIMIT_ORDER_HELD; n++)
		send("opportunity.opened",
		     TEXT("\"opportunity_id\":\"h-%u\"," L ",\"payee_id\":\"a\"" MONEY(5), n));
	send("lead.created", L ",\"channel_id\":\"web\"");
	stage_run(stage);
	stage_crash(stage);
	for (unsigned n = 0; n < 60; n++)
		open_deal(n);
	assert_int_equal(total("web", "opportunities"), 60 + LIMIT_ORDER_HELD);
	assert_int_equal(refused_for("none"), 0);
}

static void valid_visit(unsigned n)
{
	send("visit.registered", TEXT("\"visit_id\":\"v-%u\",\"channel_id\":\"hall\"", n));
	send("visit.validated", TEXT("\"visit_id\":\"v-%u\"", n));
}

/* contract: leads.visits */
static void an_evicted_visit_keeps_its_day_until_it_is_voided(void **state)
{
	(void)state;
	for (unsigned n = 0; n < 200; n++) {
		now_ms = FIRST_MS + n * MS_PER_DAY;
		valid_visit(n);
	}
	now_ms = FIRST_MS;
	valid_visit(200);
	assert_int_equal(total("hall", "visits_valid"), 200);
	send("visit.voided", "\"visit_id\":\"v-0\",\"reason\":\"\"");
	assert_int_equal(total("hall", "visits_valid"), 200);
	send("visit.voided", "\"visit_id\":\"v-200\",\"reason\":\"\"");
	assert_int_equal(total("hall", "visits_valid"), 199);
}

/* contract: leads.arrival */
static void a_year_of_deadlines_passes_at_once(void **state)
{
	unsigned critical = 0;
	const struct message *m;
	int64_t offset = 0;

	(void)state;
	for (unsigned i = 0; i < LIMIT_CUSTOMER_THINGS; i++) {
		const char *lead = arena_printf(&texts, "\"lead_id\":\"l-%u\"%c", i, '\0').ptr;

		send("lead.created",
		     arena_printf(&texts, "%s,\"channel_id\":\"web\",\"payee_id\":\"a\"%c", lead,
		                  '\0')
		             .ptr);
		send("lead.contacted", lead);
	}
	wait_days(365);
	send("lead.qualified", "\"lead_id\":\"l-0\"");
	stage_run(stage);
	while ((m = stage_read(stage, STR("signals"), &offset)) != NULL)
		critical += count_text(m->value, "\"critical\"");
	assert_int_equal(critical, LIMIT_CUSTOMER_THINGS);
	assert_int_equal(refused_for("wrong_state"), 0);
}

/* contract: leads.turns */
static void after_64_owners_a_lead_asks_no_more(void **state)
{
	const struct message *m;
	int64_t offset = 0;
	unsigned turns = 0;

	(void)state;
	record_given(stage, &texts, "routing.defined",
	             STR("{\"routing_id\":\"all\",\"rows\":[{\"rota_id\":\"web\"}]}"));
	for (unsigned i = 0; i < LIMIT_LEAD_OWNERS; i++)
		record_given(stage, &texts, "person.defined",
		             arena_printf(&texts,
		                          "{\"payee_id\":\"p-%u\",\"team_id\":\"t\",\"level\":1}",
		                          i));
	record_given(stage, &texts, "person.defined",
	             STR("{\"payee_id\":\"spare\",\"team_id\":\"t\",\"level\":1}"));
	record_given(stage, &texts, "rota.defined",
	             STR("{\"rota_id\":\"web\",\"members\":[\"spare\"]}"));
	stage_publish(stage);
	send("lead.created", L ",\"channel_id\":\"web\"");
	for (unsigned i = 0; i < LIMIT_LEAD_OWNERS; i++) {
		send("lead.assigned",
		     arena_printf(&texts,
		                  L ",\"payee_id\":\"p-%u\",\"rota_id\":\"web\",\"number\":%u%c", i,
		                  i + 1, '\0')
		             .ptr);
		send("lead.returned", L ",\"reason\":\"\"");
	}
	stage_run(stage);
	while ((m = stage_read(stage, STR("measures"), &offset)) != NULL)
		if (str_eq(message_header(m, STR("tw-entry"))->value, STR("turn")))
			turns += count_text(m->value, "\"rota_id\"");
	assert_int_equal(turns, LIMIT_LEAD_OWNERS);
	assert_true(says("\"step\":\"assign\",\"level\":\"critical\""));
	assert_true(says(L ",\"state\":\"open\""));
	assert_int_equal(refused_for("none"), 0);
}

/* The id follows from the facts, so a replay sends the same event. */
/* contract: leads.rulings */
static void a_ruling_is_named_by_its_facts(void **state)
{
	struct uuid_text id = uuid_v5(tally_uuid_namespace, STR("ruling.made\nx\n1"));
	const struct message *ruling;
	int64_t offset = 0;

	(void)state;
	send("registration.submitted", CLAIM);
	stage_run(stage);
	ruling = stage_read(stage, STR("rulings"), &offset);
	assert_non_null(ruling);
	assert_str(ruling->key, "A");
	assert_true(str_eq(cloudevent_id(ruling->value), str_of(id.text, sizeof(id.text))));
	assert_int_equal(count_text(ruling->value, "\"k\""), 0); /* nothing names the customer */
}

#define ON_STAGE(name) cmocka_unit_test_setup_teardown(name, open_stage, close_stage)

static const struct CMUnitTest tests[] = {
	cmocka_unit_test(every_event_in_every_state),
	ON_STAGE(a_finished_thing_makes_room),
	ON_STAGE(ten_thousand_deals_do_not_enlarge_any_document),
	ON_STAGE(an_evicted_lead_leaves_the_index_with_its_win),
	ON_STAGE(an_evicted_lead_returns_when_it_gets_a_deadline),
	ON_STAGE(an_evicted_lead_is_reopened_only_if_its_deadlines_fit),
	ON_STAGE(an_unchanged_version_publishes_nothing),
	ON_STAGE(held_events_can_evict_many_items_at_once),
	ON_STAGE(an_evicted_visit_keeps_its_day_until_it_is_voided),
	ON_STAGE(thirty_two_events_wait),
	ON_STAGE(ids_are_known_beyond_the_first_512),
	ON_STAGE(after_64_owners_a_lead_asks_no_more),
	ON_STAGE(a_ruling_is_named_by_its_facts),
	ON_STAGE(a_year_of_deadlines_passes_at_once),
};

TESTING_MAIN(tests)
