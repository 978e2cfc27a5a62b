/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What holds for workers after several publications: does the latest valid_from decide, whatever is
 * published again, and does a table change only what it names?
 */
#include <string.h>

#include "common/base/timestamp.h"
#include "common/codec/message.h"
#include "common/reference/reference.h"
#include "events.h"
#include "services/office/reference_data/preview/changes.h"
#include "services/office/reference_data/records/field_error.h"
#include "services/office/reference_data/records/record_parts.h"
#include "services/office/reference_data/records/target_merge.h"
#include "tests/unit/testing.h"

#define NOW "2026-12-21T00:00:00Z"
#define RECORDS_MOST 400

/* Topic reference, and what a worker makes of it. */
struct topic {
	struct arena memory;
	struct message messages[RECORDS_MOST];
	unsigned count;
	struct reference_store *store;
	struct buf changes; /* what the last publication said of itself */
	struct str warnings;
	bool uses_forms;     /* The files come from the dashboard's forms. */
	bool is_old_release; /* Records are written without STATED_PARTS_HEADER. */
};

static int64_t ms(const char *text)
{
	int64_t at_ms;

	assert_true(timestamp_parse(str_from_c(text), &at_ms));
	return at_ms;
}

static void append(struct topic *t, const struct record_type *type, const void *data)
{
	struct buf value;

	assert_true(t->count < RECORDS_MOST);
	buf_init(&value, &t->memory);
	cloudevent_encode(&(struct cloudevent){ .id = STR("r"),
	                                        .source = STR("/test"),
	                                        .type = str_from_c(type->name),
	                                        .data_type = type,
	                                        .data = data },
	                  &value);
	t->messages[t->count] = (struct message){ .offset = t->count, .value = buf_str(&value) };
	reference_store_add(t->store, &t->messages[t->count++]);
}

static void begin(struct topic *t)
{
	*t = (struct topic){ .store = reference_store_new() };
	arena_init(&t->memory, 65536);
}

static void end(struct topic *t)
{
	reference_store_free(t->store);
	arena_release(&t->memory);
}

/* As tallyctl publish does; says what is wrong in *errors, or writes the records. */
static unsigned try_publish(struct topic *t, const char *const texts[], unsigned count,
                            struct str *errors)
{
	struct catalog *catalog = catalog_new();
	struct findings findings;
	struct document document;
	unsigned written = 0;

	findings_init(&findings);
	document_init(&document);
	for (unsigned i = 0; i < t->count; i++)
		catalog_add_published(catalog, &t->messages[i]);
	document.catalog = catalog;
	document.now_ms = ms(NOW);
	document.tables.currency = STR("CNY");
	for (unsigned i = 0; i < count; i++)
		document_add_upload(&document, t->uses_forms ? "file.form" : "file",
		                    str_from_c(texts[i]), &findings);
	document_decode(&document, catalog_zones(catalog), &findings);
	catalog_check(catalog, &document, ms(NOW), &findings);
	*errors = arena_str(&t->memory, buf_str(&findings.errors));
	t->warnings = arena_str(&t->memory, buf_str(&findings.warnings));
	buf_init(&t->changes, &t->memory);
	changes_put(change_list_of(catalog, &document, &t->memory), &document, false, &t->memory,
	            &t->changes);
	for (unsigned i = 0; i < document.count && !errors->len; i++) {
		const struct definition *d = &document.definitions[i];

		if (d->unchanged)
			continue;
		append(t, definition_type(d), d->record);
		written++;
		if (d->stated.ptr && !t->is_old_release) {
			struct header stated = { STR(STATED_PARTS_HEADER),
				                 arena_str(&t->memory, d->stated) };

			t->messages[t->count - 1].headers = ARENA_COPY(&t->memory, stated);
			t->messages[t->count - 1].header_count = 1;
		}
	}
	if (!errors->len)
		append(t, &tallyworks_reference_ended_type,
		       &(struct tallyworks_reference_ended){ .records = written });
	document_release(&document);
	findings_release(&findings);
	catalog_free(catalog);
	return written;
}

/* Returns how many records it writes. */
static unsigned publish(struct topic *t, const char *text)
{
	struct str errors;
	unsigned written = try_publish(t, &text, 1, &errors);

	assert_str(errors, "");
	return written;
}

/* The record in force then, as JSON; "" where there is none. */
static struct str record_at(struct topic *t, const char *kind, const char *id, const char *date)
{
	struct catalog *catalog = catalog_new();
	const struct definition *d;
	struct buf json;

	for (unsigned i = 0; i < t->count; i++)
		catalog_add_published(catalog, &t->messages[i]);
	d = catalog_near(catalog, kind_find(str_from_c(kind)), str_from_c(id), ms(date));
	buf_init(&json, &t->memory);
	if (d && d->from_ms <= ms(date) && ms(date) < d->to_ms)
		record_encode(definition_type(d), d->record, &json);
	catalog_free(catalog);
	return buf_str(&json);
}

/* Ann's level then, 0 where she is not in force. */
static char level_at(const struct topic *t, const char *date)
{
	struct reference ref = { t->store, reference_store_newest_end(t->store), 1 };
	const struct person_defined *ann = reference_person(&ref, STR("ann"), ms(date));

	return ann ? (char)('0' + ann->level) : '-';
}

#define BASE                                                                                       \
	"[{\"kind\":\"company\",\"company_id\":\"all\",\"timezone\":\"UTC\",\"currency\":\"CNY\"}" \
	","                                                                                        \
	"{\"kind\":\"team\",\"unit_id\":\"t\"}]"
#define SEAT(level, rest) \
	"{\"kind\":\"person\",\"payee_id\":\"ann\",\"team_id\":\"t\",\"level\":" level rest "}"
#define FROM(date) ",\"valid_from\":\"" date "\""
#define UNTIL(date) ",\"valid_to\":\"" date "\""
#define GONE(rest) "{\"kind\":\"person\",\"payee_id\":\"ann\",\"withdrawn\":true" rest "}"
#define HIRED SEAT("1", FROM("2026-01-01"))
#define LEFT GONE(FROM("2026-04-01"))
#define RETURNED SEAT("3", FROM("2026-07-01"))

/* Ann's levels on 1 February, May, August and November. */
static void expect_levels(const char *const published[], size_t count, const char *expected)
{
	static const char *const dates[] = { "2026-02-01T00:00:00Z", "2026-05-01T00:00:00Z",
		                             "2026-08-01T00:00:00Z", "2026-11-01T00:00:00Z" };
	char levels[COUNT_OF(dates) + 1] = { 0 };
	struct topic t;

	begin(&t);
	publish(&t, BASE);
	for (size_t i = 0; i < count; i++)
		if (published[i])
			publish(&t, published[i]);
	for (size_t at = 0; at < COUNT_OF(dates); at++)
		levels[at] = level_at(&t, dates[at]);
	assert_string_equal(levels, expected);
	end(&t);
}

/* contract: reference.latest */
static void the_latest_valid_from_decides(void **state)
{
	static const struct {
		const char *why;
		const char *published[5];
		const char *levels;
	} cases[] = {
		{ "who left stays gone", { "[" HIRED "]", "[" LEFT "]", "[" HIRED "]" }, "1---" },
		{ "also when the old record was wrong",
		  { "[" HIRED "]", "[" LEFT "]", "[" SEAT("2", FROM("2026-01-01")) "]" },
		  "2---" },
		{ "both in one file", { "[" LEFT "," HIRED "]" }, "1---" },
		{ "both in one file, the other way round", { "[" HIRED "," LEFT "]" }, "1---" },
		{ "who returned stays so",
		  { "[" HIRED "]", "[" LEFT "]", "[" RETURNED "]", "[" HIRED "," LEFT "]" },
		  "1-33" },
		{ "a change before leaving keeps the return",
		  { "[" HIRED "," LEFT "," RETURNED "]", "[" SEAT("2", FROM("2026-02-01")) "]" },
		  "2-33" },
		{ "leaving earlier than it was said keeps the return",
		  { "[" HIRED "," LEFT "," RETURNED "]", "[" GONE(FROM("2026-03-01")) "]" },
		  "1-33" },
		{ "a second leave stays, too",
		  { "[" HIRED "," LEFT "," RETURNED "," GONE(FROM("2026-10-01")) "]",
		    "[" SEAT("2", FROM("2026-01-01")) "]" },
		  "2-3-" },
		{ "also whose promotion was planned for later",
		  { "[" HIRED "," SEAT("2", FROM("2026-10-01")) "]", "[" LEFT "]",
		    "[" HIRED "," SEAT("2", FROM("2026-10-01")) "]" },
		  "1---" },
		{ "but not where the same list brings back who had left",
		  { "[" HIRED "," SEAT("2", FROM("2026-10-01")) "]", "[" LEFT "]",
		    "[" HIRED "," RETURNED "," SEAT("2", FROM("2026-10-01")) "]" },
		  "1-32" },
		{ "a new date after the end is a return",
		  { "[" HIRED "," SEAT("2", FROM("2026-10-01")) "]", "[" LEFT "]",
		    "[" HIRED "," SEAT("2", FROM("2026-10-02")) "]" },
		  "1--2" },
		{ "a planned promotion ends with the person",
		  { "[" HIRED "," SEAT("2", FROM("2026-10-01")) "]", "[" LEFT "]" },
		  "1---" },
		{ "the later one of two with one valid_from",
		  { "[" HIRED "]", "[" LEFT "]", "[" SEAT("4", FROM("2026-04-01")) "]" },
		  "1444" },
		{ "also if it was said before",
		  { "[" HIRED "]", "[" LEFT "]", "[" SEAT("4", FROM("2026-04-01")) "]",
		    "[" LEFT "]" },
		  "1---" },
		{ "but not with the seat in one list",
		  { "[" HIRED "]", "[" LEFT "]", "[" SEAT("4", FROM("2026-04-01")) "]",
		    "[" LEFT "," SEAT("4", FROM("2026-04-01")) "]" },
		  "1444" },
		{ "a planned promotion ends also with who had returned",
		  { "[" HIRED "," LEFT "," RETURNED "]", "[" SEAT("5", FROM("2026-10-01")) "]",
		    "[" GONE(FROM("2026-09-01")) "]" },
		  "1-3-" },
		{ "taken back as a whole",
		  { "[" HIRED "," RETURNED "]", "[" GONE("") "]" },
		  "----" },
		{ "taken back, and published again",
		  { "[" HIRED "]", "[" GONE("") "]", "[" HIRED "]", "[" GONE("") "]",
		    "[" HIRED "]" },
		  "1111" },
		{ "a seat for three months",
		  { "[" HIRED "]", "[" SEAT("2", FROM("2026-04-01") UNTIL("2026-07-01")) "]",
		    "[" HIRED "]" },
		  "1211" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		print_message("%s\n", cases[i].why);
		expect_levels(cases[i].published, COUNT_OF(cases[i].published), cases[i].levels);
	}
}

/* Nothing is written that says nothing. */
static void the_same_again_writes_nothing(void **state)
{
	static const char *const all = "[" RETURNED "," LEFT "," HIRED "]";
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	assert_int_equal(publish(&t, all), 3);
	assert_int_equal(publish(&t, all), 0);
	assert_int_equal(publish(&t, "[" HIRED "]"), 0);
	assert_int_equal(publish(&t, "[" LEFT "]"), 0);
	assert_int_equal(publish(&t, "[" RETURNED "]"), 0);
	/* An older one that changed is followed by the leave and the return. */
	assert_int_equal(publish(&t, "[" SEAT("2", FROM("2026-01-01")) "]"), 3);
	assert_int_equal(publish(&t, "[" SEAT("2", FROM("2026-01-01")) "," LEFT "]"), 0);
	assert_int_equal(publish(&t, "[" GONE("") "]"), 1);
	assert_int_equal(publish(&t, "[" GONE("") "]"), 0);
	end(&t);
}

#define MONTHS 9

/* What is known of each month: a level from then on, or '-' for leaving, or both, where somebody
 * returned on the day of leaving. */
struct known {
	char said[MONTHS + 1];
	bool left[MONTHS + 1];
	char planned[MONTHS + 1]; /* the latest level, whatever became of it */
};

static bool was_there(const struct known *k, unsigned month)
{
	while (month > 0 && !k->said[month])
		month--;
	return k->said[month] != '-';
}

/* Of who was there: it ends what was planned, and replaces a later time of leaving, but no return
 * from that. */
static void leave(struct known *k, unsigned month)
{
	bool gone = false;

	k->said[month] = '-';
	k->left[month] = true;
	for (unsigned m = month + 1; m <= MONTHS; m++) {
		gone |= k->left[m];
		k->left[m] = false;
		if (gone && k->said[m] && k->said[m] != '-')
			return;
		k->said[m] = 0;
	}
}

/* Says something new of a month. */
static void say_anything(struct topic *t, struct known *k)
{
	unsigned month = (unsigned)rng_between(1, MONTHS);
	unsigned level = (unsigned)rng_between(1, 5);
	bool is_known = false;
	char text[200];

	for (unsigned m = 1; m <= MONTHS; m++)
		is_known |= k->said[m] != 0;
	if (is_known && was_there(k, month) && rng_below(3) == 0) {
		snprintf(text, sizeof(text), "[" GONE(FROM("2026-%02u-01")) "]", month);
		leave(k, month);
	} else {
		snprintf(text, sizeof(text), "[" SEAT("%u", FROM("2026-%02u-01")) "]", level,
		         month);
		/* What a leave has ended stays so if it is said again. */
		if (k->said[month] || k->planned[month] != (char)('0' + level) ||
		    was_there(k, month))
			k->said[month] = (char)('0' + level);
		k->planned[month] = (char)('0' + level);
	}
	publish(t, text);
	assert_int_equal(publish(t, text), 0);
}

/* contract: reference.latest */
static void any_order_gives_the_same(void **state)
{
	(void)state;
	for (unsigned round = 0; round < 100; round++) {
		struct known known = { { 0 }, { false }, { 0 } };
		char wanted = '-', date[24];
		struct topic t;

		begin(&t);
		publish(&t, BASE);
		for (unsigned step = 0; step < 12; step++)
			say_anything(&t, &known);
		for (unsigned month = 1; month <= MONTHS; month++) {
			wanted = known.said[month] ? known.said[month] : wanted;
			snprintf(date, sizeof(date), "2026-%02u-02T00:00:00Z", month);
			assert_int_equal(level_at(&t, date), wanted);
		}
		end(&t);
	}
}

/* ---- tables ---------------------------------------------------------------------------- */

#define TARGETS "target_id,measure,year,jan,feb,mar,apr,may,jun,jul,aug,sep,oct,nov,dec\n"
#define ONES "1,1,1,1,1,1,1,1,1,1,1,1"
#define HUNDREDS "[100,100,100,100,100,100,100,100,100,100,100,100]"
#define ROW(measure, year) "{\"measure\":\"" measure "\",\"year\":" year ",\"months\":" HUNDREDS "}"

/* contract: reference.tables */
static void a_table_changes_only_what_it_names(void **state)
{
	static const struct {
		const char *why;
		const char *published[4];
		const char *kind, *id, *record; /* in force in December */
	} cases[] = {
		{ "next year's targets leave this year's, another measure both",
		  { TARGETS "team:t,net,2026," ONES "\n", TARGETS "team:t,net,2027," ONES "\n",
		    TARGETS "team:t,collected,2026," ONES "\n" },
		  "target",
		  "team:t",
		  "{\"target_id\":\"team:t\",\"rows\":[" ROW("net", "2026") "," ROW(
			  "net", "2027") "," ROW("collected", "2026") "]}" },
		{ "a month without a column stays",
		  { TARGETS "team:t,net,2026," ONES "\n",
		    "target_id,measure,year,dec\nteam:t,net,2026,\n" },
		  "target",
		  "team:t",
		  "{\"target_id\":\"team:t\",\"rows\":[{\"measure\":\"net\",\"year\":2026,"
		  "\"months\":[100,100,100,100,100,100,100,100,100,100,100,0],\"unset_months\":[12]"
		  "}]}" },
		{ "a list of units leaves their managers",
		  { "[" HIRED ",{\"kind\":\"team\",\"unit_id\":\"t\",\"manager_id\":\"ann\"}]",
		    "kind,unit_id,name\nteam,t,First\n" },
		  "unit",
		  "t",
		  "{\"unit_id\":\"t\",\"kind\":\"team\",\"name\":\"First\",\"manager_id\":"
		  "\"ann\"}" },
		{ "an empty cell empties",
		  { "[" HIRED ",{\"kind\":\"team\",\"unit_id\":\"t\",\"manager_id\":\"ann\"}]",
		    "unit_id,manager_id\nt,\n" },
		  "unit",
		  "t",
		  "{\"unit_id\":\"t\",\"kind\":\"team\"}" },
		{ "a unit stays what it is, also at another time",
		  { "unit_id,name,valid_from\nt,First,2026-07-01\n" },
		  "unit",
		  "t",
		  "{\"unit_id\":\"t\",\"kind\":\"team\",\"name\":\"First\","
		  "\"valid_from\":\"2026-07-01T00:00:00.000Z\"}" },
		{ "without a time it changes what holds now",
		  { "[" HIRED "," RETURNED "]", "payee_id,rating\nann,A\n" },
		  "person",
		  "ann",
		  "{\"payee_id\":\"ann\",\"team_id\":\"t\",\"level\":3,\"rating\":\"A\","
		  "\"valid_from\":\"2026-07-01T00:00:00.000Z\"}" },
		{ "and at another time what held then",
		  { "[" SEAT("1", ",\"name\":\"Ann\"" FROM("2026-01-01")) "]",
		    "payee_id,level,valid_from\nann,2,2026-07-01\n" },
		  "person",
		  "ann",
		  "{\"payee_id\":\"ann\",\"team_id\":\"t\",\"level\":2,\"name\":\"Ann\","
		  "\"valid_from\":\"2026-07-01T00:00:00.000Z\"}" },
		{ "a JSON record is whole",
		  { "[" SEAT("1", ",\"name\":\"Ann\"") "]", "[" SEAT("2", "") "]" },
		  "person",
		  "ann",
		  "{\"payee_id\":\"ann\",\"team_id\":\"t\",\"level\":2}" },
		{ "a new version has the other rates and what it has no columns for",
		  { "[{\"kind\":\"plan\",\"plan_id\":\"p\",\"version\":1,\"rows\":[{\"level\":1,"
		    "\"rate_ppm\":10000},{\"level\":2,\"rate_ppm\":10000}],\"components\":["
		    "{\"component_id\":\"visit\",\"on\":\"activity\",\"activity\":\"visit\","
		    "\"rows\":["
		    "{\"amount\":5}]}],\"examples\":[{\"name\":\"x\",\"level\":1,\"events\":["
		    "{\"on\":\"collected\",\"amount\":100,\"pays\":1}]}]}]",
		    "plan_id,version,level,rate,valid_from\np,2,1,2%,2026-07-01\n" },
		  "plan",
		  "p",
		  "{\"plan_id\":\"p\",\"version\":2,\"lines\":\"each\","
		  "\"rows\":[{\"level\":1,\"rate_ppm\":20000},"
		  "{\"level\":2,\"rate_ppm\":10000}],\"components\":[{\"component_id\":\"visit\","
		  "\"on\":\"activity\",\"activity\":\"visit\",\"rows\":[{\"amount\":5}]}],"
		  "\"valid_from\":\"2026-07-01T00:00:00.000Z\"}" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		struct topic t;

		print_message("%s\n", cases[i].why);
		begin(&t);
		publish(&t, BASE);
		for (unsigned p = 0; p < COUNT_OF(cases[i].published); p++)
			if (cases[i].published[p])
				publish(&t, cases[i].published[p]);
		assert_str(record_at(&t, cases[i].kind, cases[i].id, "2026-12-01T00:00:00Z"),
		           cases[i].record);
		end(&t);
	}
}

static void tables_of_one_call_go_together(void **state)
{
	static const char *const apart[] = { "kind,unit_id,name\nteam,u,Second\n",
		                             "payee_id,team_id,level\nann,u,1\n",
		                             "unit_id,manager_id\nu,ann\n" };
	static const char *const alone = "payee_id,level\neve,1\n";
	static const char *const against[] = { "payee_id,team_id,level\nann,t,1\n",
		                               "payee_id,team_id,level\nann,t,2\n" };
	struct str errors;
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	assert_int_equal(try_publish(&t, apart, 3, &errors), 2);
	assert_str(errors, "");
	assert_str(record_at(&t, "unit", "u", NOW),
	           "{\"unit_id\":\"u\",\"kind\":\"team\",\"name\":\"Second\","
	           "\"manager_id\":\"ann\"}");
	assert_int_equal(try_publish(&t, against, 2, &errors), 0);
	assert_non_null(memmem(errors.ptr, errors.len, "is already defined at", 21));
	assert_int_equal(try_publish(&t, &alone, 1, &errors), 0);
	assert_non_null(memmem(errors.ptr, errors.len, "its team_id is needed", 21));
	end(&t);
}

/* What one of them says is not lost behind what the other says. */
static void tables_of_one_person_go_together(void **state)
{
	static const char *const ends[] = { "payee_id,last_day\nann,2026-09-30\n",
		                            "payee_id,rating\nann,A\n" };
	static const char *const later[] = { "payee_id,level,valid_from\nann,2,2027-01-01\n",
		                             "payee_id,rating\nann,B\n" };
	struct str errors, now;
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	publish(&t, "[" HIRED "]");
	try_publish(&t, later, 2, &errors);
	assert_str(errors, "");
	now = record_at(&t, "person", "ann", NOW);
	assert_non_null(memmem(now.ptr, now.len, "\"rating\":\"B\"", 12));
	publish(&t, "payee_id,last_day\nann,2026-03-31\n");
	try_publish(&t, ends, 2, &errors);
	assert_str(errors, "");
	assert_int_equal(level_at(&t, "2026-08-01T00:00:00Z"), '1');
	assert_int_equal(level_at(&t, "2026-11-01T00:00:00Z"), '-');
	end(&t);
}

#define TARGET(rest, rows) \
	"[{\"kind\":\"target\",\"target_id\":\"team:t\",\"rows\":[" rows "]" rest "}]"

/* What would be lost without a word. */
static void a_table_is_refused_that_would_lose_something(void **state)
{
	static const struct {
		const char *published[2], *table, *error;
	} cases[] = {
		{ { TARGETS "team:t,net,2026," ONES "\nteam:t,net,2027," ONES "\n" },
		  "target_id,measure,year,withdrawn\nteam:t,net,2025,yes\n",
		  "cannot withdraw net 2025" },
		{ { TARGETS "team:t,net,2026," ONES "\nteam:t,net,2027," ONES "\n" },
		  "target_id,measure,year,last_day\nteam:t,net,2026,2026-12-31\n",
		  "/last_day: it would end all of target team:t" },
		{ { TARGETS "team:t,net,2026," ONES "\n" },
		  "target_id,measure,year,dec\nteam:t,net,2026,5\nteam:t,net,2026,6\n",
		  "net of 2026 stands in /rows/0 already" },
		{ { TARGET(FROM("2026-01-01") UNTIL("2027-01-01"), ROW("net", "2026")) },
		  TARGETS "team:t,net,2027," ONES "\n",
		  "net of 2027 would never apply" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		struct str errors;
		struct topic t;

		print_message("%s\n", cases[i].error);
		begin(&t);
		publish(&t, BASE);
		for (size_t p = 0; p < 2 && cases[i].published[p]; p++)
			publish(&t, cases[i].published[p]);
		try_publish(&t, &cases[i].table, 1, &errors);
		assert_non_null(
			memmem(errors.ptr, errors.len, cases[i].error, strlen(cases[i].error)));
		end(&t);
	}
}

/* What is published as it was written, and yet does nothing of what people may mean. */
static void warnings_name_what_stays(void **state)
{
	static const struct {
		const char *published, *table, *warning;
	} cases[] = {
		{ "payee_id,last_day\nann,2027-03-31\n", "payee_id,last_day\nann,\n",
		  "ann still ends, at the beginning of 2027-04-01: an empty last_day" },
		{ "[" SEAT("2", FROM("2026-07-01")) "]", "payee_id,level,valid_from\nann,3,\n",
		  "ann: without a valid_from, this record applies only before 2026-07-01" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		struct topic t;

		begin(&t);
		publish(&t, BASE);
		publish(&t, "[" HIRED "]");
		publish(&t, cases[i].published);
		publish(&t, cases[i].table);
		assert_non_null(memmem(t.warnings.ptr, t.warnings.len, cases[i].warning,
		                       strlen(cases[i].warning)));
		publish(&t, "payee_id,level,valid_from\nann,3,2026-07-01\n");
		assert_null(memmem(t.warnings.ptr, t.warnings.len, cases[i].warning,
		                   strlen(cases[i].warning)));
		end(&t);
	}
}

static void a_file_with_a_whole_history_causes_no_warning(void **state)
{
	const char *warning = "applies only before";
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	publish(&t, "[" HIRED "]");
	publish(&t, "payee_id,level,valid_from\nann,3,\nann,2,2026-07-01\n");
	assert_null(memmem(t.warnings.ptr, t.warnings.len, warning, strlen(warning)));
	end(&t);
}

/* A last day is the end, also where an older record lies below, and it can be corrected. */
static void a_last_day_ends_for_good(void **state)
{
	static const struct {
		const char *why;
		const char *published[4];
		const char *levels;
	} cases[] = {
		{ "permanently",
		  { "[" HIRED "," SEAT("2", FROM("2026-04-01")) "]",
		    "payee_id,valid_from,last_day\nann,2026-04-01,2026-06-30\n" },
		  "12--" },
		{ "later than it was said",
		  { "[" HIRED "]", "payee_id,last_day\nann,2026-03-31\n",
		    "payee_id,last_day\nann,2026-09-30\n" },
		  "111-" },
		{ "later than it was said, before a return",
		  { "[" HIRED "," LEFT "," RETURNED "]",
		    "payee_id,valid_from,last_day\nann,2026-01-01,2026-05-31\n" },
		  "1133" },
		{ "in each row of who was away for a time",
		  { "[" HIRED "," LEFT "," RETURNED "]",
		    "payee_id,valid_from,last_day\nann,2026-01-01,2026-09-30\n"
		    "ann,2026-07-01,2026-09-30\n" },
		  "1-3-" },
		{ "of a seat that is corrected without the one behind it",
		  { "payee_id,team_id,level,valid_from,last_day\nann,t,2,2026-04-01,\n"
		    "ann,t,1,2026-01-01,2026-03-31\n",
		    "payee_id,level,valid_from,last_day\nann,3,2026-01-01,2026-03-31\n" },
		  "3222" },
		{ "earlier",
		  { "[" HIRED "]", "payee_id,last_day\nann,2026-09-30\n",
		    "payee_id,last_day\nann,2026-03-31\n" },
		  "1---" },
		{ "a row that has no end says nothing of it",
		  { "[" HIRED "]", "payee_id,last_day\nann,2026-03-31\n",
		    "payee_id,rating,last_day\nann,A,\n" },
		  "1---" },
		{ "in a list with a column of ticks",
		  { "[" HIRED "]", "payee_id,name,valid_from,withdrawn\nann,Ann,2026-07-01,yes\n" },
		  "11--" },
		{ "in each row of a person",
		  { "payee_id,team_id,level,valid_from,last_day\nann,t,2,2026-04-01,2026-06-30\n"
		    "ann,t,1,2026-01-01,2026-06-30\n" },
		  "12--" },
		{ "on the day before another seat",
		  { "payee_id,team_id,level,valid_from,last_day\nann,t,2,2026-04-01,\n"
		    "ann,t,1,2026-01-01,2026-03-31\n",
		    "payee_id,team_id,level,valid_from,last_day\nann,t,2,2026-04-01,\n"
		    "ann,t,3,2026-01-01,2026-03-31\n" },
		  "3222" },
		{ "in JSON", { "[" SEAT("1", ",\"last_day\":\"2026-06-30\"") "]" }, "11--" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		print_message("%s\n", cases[i].why);
		expect_levels(cases[i].published, COUNT_OF(cases[i].published), cases[i].levels);
	}
}

/* ---- what people are told --------------------------------------------------------------- */

#define TIERS(version, from)                                                                       \
	"[{\"kind\":\"plan\",\"plan_id\":\"p\",\"version\":" version ",\"valid_from\":\"" from     \
	"\",\"rows\":[{\"level\":1,\"rate_ppm\":0}],\"components\":[{\"component_id\":\"own\","    \
	"\"on\":\"collected\",\"window\":\"month\",\"mode\":\"step_marginal\",\"cap\":150000,"     \
	"\"rows\":"                                                                                \
	"[{\"bands\":[{\"from\":0,\"rate_ppm\":20000},{\"from\":5000000,\"rate_ppm\":40000}]}]}]}" \
	"]"

static void changes_are_told_by_name_and_in_money(void **state)
{
	static const struct {
		const char *published, *changes;
	} steps[] = {
		{ "payee_id,name,team_id,level,valid_from\nann,Ann,t,1,2026-01-05\nbob,Bob,t,1,\n",
		  "new people:\n"
		  "  ann  Ann  team_id t, level 1  from 2026-01-05 on\n"
		  "  bob  Bob  team_id t, level 1\n" },
		{ "payee_id,level,valid_from,last_day\nann,2,2026-07-01,\nbob,1,,2026-12-31\n",
		  "changed people:\n"
		  "  ann  Ann  level 1 -> 2  from 2026-07-01 on\n"
		  "ended people:\n"
		  "  bob  Bob  from 2027-01-01 on\n" },
		{ TARGETS "team:t,net,2026," ONES "\nteam:t,leads,2026," ONES "\n",
		  "new targets:\n  team:t  net 2026 12.00, leads 2026 12\n" },
		{ "target_id,measure,year,dec\nteam:t,net,2026,1000\n",
		  "changed targets:\n  team:t  net 2026 12.00 -> 1,011.00\n" },
		{ TIERS("1", "2027-01-01"),
		  "new plans:\n"
		  "  p  version 1  from 2027-01-01 on\n"
		  "    plan_id  version  level  component  counts     window  mode           from  "
		  "     "
		  "rate  cap       valid_from\n"
		  "    p        1        1      own        collected  month   step_marginal  0.00  "
		  "     "
		  "2%    1,500.00  2027-01-01\n"
		  "    p        1        1      own        collected  month   step_marginal  "
		  "50,000.00  "
		  "4%    1,500.00  2027-01-01\n"
		  "    level 1: a month with 60,000.00 collected pays 1,400.00\n" },
		{ "[{\"kind\":\"pool\",\"pool_id\":\"all\",\"bands\":[{\"from_ppm\":0,\"rate_ppm\":"
		  "0},"
		  "{\"from_ppm\":800000,\"rate_ppm\":3000}]}]",
		  "new pools:\n  all  bands 0% from 0% on, 0.3% from 80% on\n" },
		{ "payee_id,level,valid_from\nann,2,2026-07-01\n", "" },
		{ "payee_id,valid_from\nbob,2027-03-01\n",
		  "changed people:\n  bob  Bob  in force again  from 2027-03-01 on\n" },
	};
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	for (size_t i = 0; i < COUNT_OF(steps); i++) {
		publish(&t, steps[i].published);
		assert_str(buf_str(&t.changes), steps[i].changes);
	}
	end(&t);
}

static void expect_text(struct str text, const char *part)
{
	if (!text.len || !memmem(text.ptr, text.len, part, strlen(part)))
		fail_msg("\"%s\" is not in \"%.*s\"", part, STR_ARG(text));
}

static void expect_error(struct topic *t, const char *text, const char *part)
{
	struct str errors;

	try_publish(t, &text, 1, &errors);
	expect_text(errors, part);
}

static void an_example_omits_a_level_with_only_an_override(void **state)
{
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	publish(&t, "plan_id,version,level,component,on,credit,rate\n"
	            "p,1,8,own,booked,,2%\n"
	            "p,1,9,override,booked,indirect,1%\n");
	expect_text(buf_str(&t.changes), "level 8: a month with 100,000.00 booked pays 2,000.00");
	assert_null(memmem(buf_str(&t.changes).ptr, t.changes.len, "level 9:", 8));
	end(&t);
}

/* Pace alerts read the effective record, while quotas also search earlier ones. Both must agree. */
static int64_t net_target(const struct topic *t, int64_t year)
{
	struct reference ref = { t->store, reference_store_newest_end(t->store), 1 };
	int64_t total = target_row_total(
		target_find_row(reference_target(&ref, STR("team:t"), ms(NOW)), STR("net"), year));

	assert_int_equal(total, target_row_total(reference_target_row(&ref, STR("team:t"),
	                                                              STR("net"), year, ms(NOW))));
	return total;
}

static void targets_are_removed_only_explicitly(void **state)
{
	static const struct {
		const char *file;
		int64_t this_year, next_year;
	} cases[] = {
		{ TARGET("", ROW("net", "2027")), 1200, 1200 },
		{ TARGET("", ROW("collected", "2026")), 1200, 0 },
		{ TARGET(FROM("2026-12-01"), ROW("net", "2027")), 1200, 1200 },
		{ TARGETS "team:t,net,2027," ONES "\n", 1200, 1200 },
		{ TARGET("", ROW("net",
		                 "2027") ",{\"measure\":\"net\",\"year\":2026,\"withdrawn\":true}"),
		  0, 1200 },
		{ "target_id,measure,year,withdrawn\nteam:t,net,2026,yes\n", 0, 0 },
		{ "withdrawn," TARGETS "yes,team:t,net,2026," ONES "\nno,team:t,net,2027," ONES
		  "\n",
		  0, 1200 },
		{ "target_id,withdrawn\nteam:t,yes\n", 0, 0 },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		struct topic t;

		begin(&t);
		publish(&t, BASE);
		publish(&t, TARGET("", ROW("net", "2026")));
		assert_int_equal(publish(&t, cases[i].file), 1);
		assert_int_equal(publish(&t, cases[i].file), 0);
		publish(&t, TARGET("", ROW("leads", "2026")));
		assert_int_equal(net_target(&t, 2026), cases[i].this_year);
		assert_int_equal(net_target(&t, 2027), cases[i].next_year);
		end(&t);
	}
}

/* Stores a record exactly as given, as earlier releases did. */
static void append_json(struct topic *t, const struct record_type *type, const char *text)
{
	void *record = arena_zalloc(&t->memory, type->size);

	assert_true(data_decode(type, str_from_c(text), record, &t->memory));
	append(t, type, record);
}

static void a_row_removed_in_an_earlier_release_stays_removed(void **state)
{
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	publish(&t, TARGET("", ROW("net", "2026")));
	append_json(&t, &target_defined_type,
	            "{\"target_id\":\"team:t\",\"rows\":[" ROW("net", "2027") "]}");
	assert_int_equal(publish(&t, TARGET("", ROW("net", "2027"))), 0);
	end(&t);
}

static void withdrawn_rows_make_space_in_a_full_target(void **state)
{
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	for (int year = 2000; year < 2064; year++)
		publish(&t, arena_printf(&t.memory, TARGET("", ROW("net", "%d")), year).ptr);
	expect_error(&t, TARGET("", ROW("net", "2064")), "the limit is 64");
	expect_error(&t, TARGETS "team:t,net,2064," ONES "\n", "the limit is 64");
	publish(&t, "target_id,measure,year,withdrawn\nteam:t,net,2030,yes\n");
	publish(&t, TARGETS "team:t,net,2064," ONES "\n");
	for (int year = 2000; year <= 2064; year++)
		assert_int_equal(net_target(&t, year), year == 2030 ? 0 : 1200);
	end(&t);
}

static const struct plan_defined *plan_at(const struct topic *t, const char *time)
{
	struct reference ref = { t->store, reference_store_newest_end(t->store), 1 };

	return reference_plan_for(&ref, false, 1, str_of(NULL, 0), ms(time));
}

static void a_plan_history_can_be_published_and_corrected(void **state)
{
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	publish(&t, "plan_id,version,valid_from,level,rate\ns,1,2026-01-01,1,2%\ns,2,2026-07-01,1,"
	            "3%\n");
	assert_int_equal(plan_at(&t, "2026-03-01T00:00:00Z")->version, 1);
	publish(&t, "plan_id,version,valid_from,level,rate\ns,3,2026-01-01,1,2.5%\n");
	expect_text(t.warnings, "version 2 still applies from 2026-07-01");
	assert_int_equal(plan_at(&t, "2026-03-01T00:00:00Z")->version, 3);
	assert_int_equal(plan_at(&t, NOW)->version, 2);
	expect_error(&t, "plan_id,version,level,rate\ns,4,1,4%\n", "/valid_from: missing");
	end(&t);
}

static void a_formula_needs_the_personal_targets_of_its_row(void **state)
{
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	publish(&t, "[" HIRED "]");
	publish(&t, "plan_id,version,level,component,on,window,formula\n"
	            "p,1,2,pay,formula,month,TARGET(quota_other)\n"
	            "p,1,1,pay,formula,month,\"TARGET(quota_own) + TARGET(net, team)\"\n");
	expect_text(t.warnings, "ann has no quota_own target for 2026, which component pay needs");
	publish(&t, TARGETS "payee:ann,quota_own,2026," ONES "\n");
	assert_false(t.warnings.len && memmem(t.warnings.ptr, t.warnings.len, "has no", 6));
	end(&t);
}

static void unexpected_pay_gets_a_warning(void **state)
{
	static const char *const steps[][2] = {
		{ "[" HIRED
		  ",{\"kind\":\"plan\",\"plan_id\":\"p\",\"version\":1,\"rows\":[{\"level\":1,"
		  "\"rate_ppm\":0}],\"components\":[{\"component_id\":\"q\",\"on\":\"collected\","
		  "\"window\":\"quarter\",\"mode\":\"step_marginal\",\"rows\":[{\"bands\":[{\"from_"
		  "ppm\":0},{\"from_ppm\":1000000,\"bonus\":5}]}]}]}]",
		  "ann has no net target for 2026" },
		{ TARGETS "payee:ann,collected,2026," ONES "\n", "ann has no net target" },
		{ TARGETS "payee:anne,net,2026," ONES "\n", "no payee anne is published" },
		{ TARGETS "region:t,net,2026," ONES "\n", "no region t is published" },
		{ TARGETS "payee:ann,net,2026," ONES "\n", "" },
		{ TARGETS "payee:ann,net,2027," ONES "\n", "" },
		{ "payee_id,amount,recoverable,last_day\nann,2000,yes,2026-12-31\n", "" },
		{ "payee_id,last_day\nann,2026-09-29\n", "" },
		{ "product_id,category\ndesk,furniture\n", "" },
		{ "plan_id,version,component,level,category,rate\nx,1,c,9,Furniture,1%\n",
		  "the category Furniture" },
		{ "plan_id,version,component,level,mode,from,rate,bonus\n"
		  "z,1,b,7,step_marginal,0,1%,\nz,1,b,7,,100,2%,50\nz,1,b,7,,200,3%,\n",
		  "tier 3 of component b lowers the bonus" },
	};
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	for (size_t i = 0; i < COUNT_OF(steps); i++) {
		publish(&t, steps[i][0]);
		if (*steps[i][1])
			expect_text(t.warnings, steps[i][1]);
		else
			assert_str(t.warnings, "");
	}
	end(&t);
}

static void a_well_formed_value_is_not_blamed_for_its_format(void **state)
{
	static const char *const cases[][2] = { { "2026-01-06T09:00:00Z", "later than starts" },
		                                { "tomorrow", "such as" } };

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		json_t *data = json_pack("{ss ss s[s] ss ss ss}", "campaign_id", "sale", "category",
		                         "promotion", "channels", "email", "approval", "none",
		                         "starts", "2026-12-30T09:00:00Z", "ends", cases[i][0]);
		struct buf message;

		buf_init(&message, NULL);
		assert_true(field_error_put(&campaign_drafted_type, data,
		                            &(struct fault){ REASON_BAD_FIELD, "/data/ends" },
		                            &message));
		expect_text(buf_str(&message), cases[i][1]);
		buf_release(&message);
		json_decref(data);
	}
}

#define SHEET "plan_id,version,component,on,window,mode,level,category,from,rate,amount,bonus\n"
#define THREE_COMPONENTS(v)                     \
	SHEET "p," v ",money,,,,1,,,2%,,\n"     \
	      "p," v ",flats,units,,,1,,,,5,\n" \
	      "p," v ",desks,units,,,1,desks,,,5,\n"

/* Writes a plan as an earlier release did, without defaults. */
static void store(struct topic *t, const char *text)
{
	struct document document;
	SCOPED_FINDINGS(findings);

	document_init(&document);
	document.tables.currency = STR("CNY");
	document_add_upload(&document, "file", str_from_c(text), &findings);
	document_decode(&document, &(struct zone_history){ 0 }, &findings);
	assert_int_equal(document.count, 1);
	append(t, &plan_defined_type, document.definitions->record);
	document_release(&document);
}

static void only_new_plan_versions_rate_each_line(void **state)
{
	const struct plan_defined *plan;
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	store(&t, THREE_COMPONENTS("1"));
	assert_int_equal(publish(&t, THREE_COMPONENTS("1")), 0);
	assert_int_equal(publish(&t, "plan_id,version,lines\np,1,first\n"), 0);
	expect_error(&t, "plan_id,version,lines\np,1,each\n", "use a new version");
	assert_null(plan_at(&t, NOW)->lines.ptr);
	assert_null(plan_at(&t, NOW)->components.items[0].lines.ptr);

	expect_error(&t, THREE_COMPONENTS("2"), "component flats pays per item, so it must state");
	assert_int_equal(publish(&t,
	                         "plan_id,version,component,on,level,product,rate,amount,lines\n"
	                         "p,2,sales,collected,1,,2%,,\n"
	                         "p,2,flats,units,1,,,5,first\n"
	                         "p,2,desks,units,1,desk,,5,\n"),
	                 1);
	plan = plan_at(&t, NOW);
	assert_str(plan->lines, "each");
	assert_str(plan->components.items[0].lines, "each");
	assert_str(plan->components.items[1].lines, "first");
	assert_str(plan->components.items[2].lines, "each");
	end(&t);
}

static void a_plan_sheet_equals_its_json(void **state)
{
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	publish(&t, "plan_id,version,level,rate\np,1,1,9%\n");
	publish(&t, SHEET "p,2,base,,,,2,,,1.5%,,\n"
	                  "p,2,sales,Booked,Month,Step marginal,1,desks,0,2%,,\n"
	                  ",,,,,,1,desks,\"10,000.50\",3%,,250\n"
	                  ",,,,,,,,0%,1%,,\n"
	                  ",,,,,,,,80%,4%,,\n"
	                  "p,2,items,units,month,flat_retroactive,,desks,0,,5,\n"
	                  "p,2,items,,,,,desks,10,,7.50,\n");
	assert_int_equal(publish(&t, "{\"kind\":\"plan\",\"plan_id\":\"p\",\"version\":2,"
	                             "\"rows\":[{\"level\":2,\"rate_ppm\":15000},"
	                             "{\"level\":1,\"rate_ppm\":0}],\"components\":["
	                             "{\"component_id\":\"sales\",\"on\":\"booked\","
	                             "\"window\":\"month\",\"mode\":\"step_marginal\",\"rows\":["
	                             "{\"level\":1,\"category_id\":\"desks\",\"bands\":["
	                             "{\"from\":0,\"rate_ppm\":20000},"
	                             "{\"from\":1000050,\"rate_ppm\":30000,\"bonus\":25000}]},"
	                             "{\"bands\":[{\"from_ppm\":0,\"rate_ppm\":10000},"
	                             "{\"from_ppm\":800000,\"rate_ppm\":40000}]}]},"
	                             "{\"component_id\":\"items\",\"on\":\"units\","
	                             "\"window\":\"month\",\"mode\":\"flat_retroactive\","
	                             "\"rows\":[{\"category_id\":\"desks\","
	                             "\"bands\":[{\"from\":0,\"amount\":500},"
	                             "{\"from\":10,\"amount\":750}]}]}]}"),
	                 0);
	end(&t);
}

static void plan_and_rate_errors_name_their_cause(void **state)
{
	static const char *const cases[][2] = {
		{ SHEET "p,1,c,,,,1,,,2,,\n", "file:2: rate" },
		{ SHEET "p,1,c,,,,1,,,,,\n", "file:2: the row has no rate" },
		{ SHEET "p,1,c,,,,,,,2%,,\n", "covers nobody" },
		{ SHEET "p,1,c,,,,1,,0,2%,,\n", "file:2: mode" },
		{ SHEET "p,1,c,,,,1,,,2%,,5\n", "file:2: bonus" },
		{ SHEET "p,1,c,units,,,1,,,2%,,\n", "file:2: rate" },
		{ SHEET "p,1,base,,,,1,desks,,2%,,\n", "file:2: category_id" },
		{ SHEET "p,1,c,,month,,1,a,,2%,,\n,,,,year,,1,b,,2%,,\n", "file:3: window" },
		{ SHEET "p,1,c,,,step_marginal,1,a,0,2%,,\n,,,,,,1,,9,3%,,\n", "file:3: from" },
		{ SHEET "p,1,c,,,step_marginal,1,,0,2%,,\n,,,,,,1,,9%,3%,,\n", "file:3: from" },
		{ SHEET "p,1,c,,,,1,,,2%,,\n,,,,,,1,a,,3%,,\n", "never applies" },
		{ "plan_id,version,component,level,on,lines,rate\np,1,c,1,booked,first,1%\n",
		  "/lines" },
		{ "plan_id,version,component,level,on,basis,amount\np,1,c,1,units,margin,1\n",
		  "/basis" },
		{ "currency,rate\nUSD,7.125\n", "thousands or decimals" },
		{ "currency,rate\nUSD,0\n", "positive" },
		{ "currency,units,rate\nJPY,100,4.7\n", "column units" },
		{ "currency,rate\nCNY,7.1\n", "the company's currency" },
	};
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	for (size_t i = 0; i < COUNT_OF(cases); i++)
		expect_error(&t, cases[i][0], cases[i][1]);
	end(&t);
}

/* The cost must be read in the company's currency, not in that of the preceding file. */
static void exchange_rates_and_costs_are_read_from_csv(void **state)
{
	static const char *const files[] = {
		"Date;Currency;Exchange rate\n15.03.2026;USD;7,125\n15.03.2026;JPY;0,0475\n",
		"Currency,CNY\nSKU,Category,Unit cost\ndesk,furniture,700\nTotal,,700\n",
		"currency,rate\nIDR,4.4E-04\n",
	};
	struct str errors;
	struct topic t;

	(void)state;
	begin(&t);
	publish(&t, BASE);
	try_publish(&t, files, COUNT_OF(files), &errors);
	assert_str(errors, "");
	expect_text(record_at(&t, "exchange_rate", "USD", NOW),
	            "\"7.125\",\"valid_from\":\"2026-03-15");
	expect_text(record_at(&t, "exchange_rate", "IDR", NOW), "0.00044");
	assert_int_equal(record_at(&t, "product", "Total", NOW).len, 0);
	expect_text(record_at(&t, "product", "desk", NOW), "\"furniture\",\"unit_cost\":70000");
	end(&t);
}

/* ---- changes that are published out of order -------------------------------------------- */

#define CHANGE_COUNT 8

/* Each change is a sheet with one value, and takes a digit and a month. */
static const struct changing_record {
	const char *kind, *id, *first, *changes[3];
} changing_records[] = {
	{ "person",
	  "ann",
	  "[" HIRED "]",
	  { "payee_id,level,valid_from\nann,%u,2026-%02u-01\n",
	    "payee_id,team_id,valid_from\nann,t%u,2026-%02u-01\n",
	    "payee_id,rating,valid_from\nann,R%u,2026-%02u-01\n" } },
	{ "unit",
	  "t",
	  "kind,unit_id\ncity,c1\ncity,c2\ncity,c3\n",
	  { "unit_id,name,valid_from\nt,N%u,2026-%02u-01\n",
	    "unit_id,parent_id,valid_from\nt,c%u,2026-%02u-01\n" } },
	{ "product",
	  "p",
	  "product_id,name\np,P\n",
	  { "product_id,unit_cost,valid_from\np,%u,2026-%02u-01\n",
	    "product_id,channel_id,floor,valid_from\np,web,%u,2026-%02u-01\n",
	    "product_id,channel_id,floor,valid_from\np,,%u,2026-%02u-01\n" } },
	{ "target",
	  "team:t",
	  TARGETS "team:t,net,2026," ONES "\n",
	  { "target_id,measure,year,nov,valid_from\nteam:t,net,2026,%u,2026-%02u-01\n",
	    "target_id,measure,year,dec,valid_from\nteam:t,net,2026,%u,2026-%02u-01\n" } },
};

static void start_history(struct topic *t, const struct changing_record *record)
{
	begin(t);
	publish(t, BASE);
	publish(t, "kind,unit_id\nteam,t1\nteam,t2\nteam,t3\n");
	publish(t, record->first);
}

/* No two changes set the same field on the same date. */
static unsigned draw_changes(const struct changing_record *record, const char **changes,
                             struct arena *arena)
{
	unsigned count = 0;

	for (unsigned month = 2; month <= MONTHS; month++)
		for (unsigned i = 0; i < 3 && record->changes[i] && count < CHANGE_COUNT; i++) {
			const char *digit = strstr(record->changes[i], "%u");
			const char *date = strstr(digit, "%02u");

			if (rng_below(3) == 0)
				changes[count++] = arena_printf(arena, "%.*s%u%.*s%02u%s",
				                                (int)(digit - record->changes[i]),
				                                record->changes[i],
				                                (unsigned)rng_between(1, 3),
				                                (int)(date - digit - 2), digit + 2,
				                                month, date + 4)
				                           .ptr;
		}
	return count;
}

static void expect_same_history(struct topic *a, struct topic *b, const struct changing_record *r)
{
	for (unsigned month = 1; month <= MONTHS; month++) {
		const char *date = arena_printf(&a->memory, "2026-%02u-02T00:00:00Z", month).ptr;

		assert_str(record_at(b, r->kind, r->id, date),
		           arena_str(&a->memory, record_at(a, r->kind, r->id, date)).ptr);
	}
}

/* Publishes every effective record again, as a complete export would. */
static void expect_stable_export(struct topic *t, const struct changing_record *r)
{
	for (unsigned month = 2; month <= MONTHS && strcmp(r->kind, "unit") != 0; month++) {
		const char *date = arena_printf(&t->memory, "2026-%02u-02T00:00:00Z", month).ptr;
		struct str fields = str_from(record_at(t, r->kind, r->id, date), 1);

		assert_int_equal(publish(t, arena_printf(&t->memory, "{\"kind\":\"%s\",%.*s",
		                                         r->kind, STR_ARG(fields))
		                                    .ptr),
		                 0);
	}
}

/* contract: reference.latest */
static void dated_changes_give_the_same_history_in_any_order(void **state)
{
	(void)state;
	for (unsigned round = 0; round < 200; round++) {
		const struct changing_record *record =
			&changing_records[round % COUNT_OF(changing_records)];
		const char *changes[CHANGE_COUNT];
		const char *texts[CHANGE_COUNT];
		struct topic ordered, shuffled;
		unsigned count;
		struct str errors;

		start_history(&ordered, record);
		start_history(&shuffled, record);
		count = draw_changes(record, changes, &ordered.memory);
		for (unsigned i = 0; i < count; i++) {
			unsigned other = (unsigned)rng_below(i + 1);

			publish(&ordered, changes[i]);
			texts[i] = changes[i];
			texts[i] = texts[other];
			texts[other] = changes[i];
		}
		/* Two files share a publication, unless they have rows of the same record. */
		for (unsigned i = 0, size; i < count; i += size) {
			size = i + 1 < count && !kind_rows(kind_find(str_from_c(record->kind)))
			               ? (unsigned)rng_between(1, 2)
			               : 1;
			try_publish(&shuffled, texts + i, size, &errors);
			assert_str(errors, "");
		}
		expect_same_history(&ordered, &shuffled, record);
		for (unsigned i = 0; i < count; i++)
			assert_int_equal(publish(&shuffled, texts[i]), 0);
		expect_stable_export(&shuffled, record);
		end(&ordered);
		end(&shuffled);
	}
}

#define RATED(date) "payee_id,rating,valid_from\nann,A," date "\n"
#define PROMOTED(date) "payee_id,level,valid_from\nann,2," date "\n"
#define LAST_DAY(date) "payee_id,last_day\nann," date "\n"
#define REHIRED "payee_id,valid_from\nann,2026-07-01\n"

static void a_backdated_change_respects_ends(void **state)
{
	static const struct {
		const char *published[4];
		const char *levels;
	} cases[] = {
		{ { "[" HIRED "]", RATED("2026-07-01"), LAST_DAY("2026-09-30"),
		    PROMOTED("2026-04-01") },
		  "122-" },
		{ { "[" HIRED "]", LAST_DAY("2026-03-31"), REHIRED, PROMOTED("2026-02-01") },
		  "2-22" },
		{ { "[" HIRED "]", RATED("2026-10-01"),
		    "payee_id,level,valid_from,last_day\nann,2,2026-04-01,2026-06-30\n" },
		  "12--" },
		{ { "[" HIRED "]", RATED("2026-07-01"),
		    "payee_id,level,valid_from,valid_to\nann,2,2026-04-01,2026-07-01\n" },
		  "1211" },
		{ { "[" HIRED "]",
		    "payee_id,rating,valid_from,valid_to\nann,A,2026-07-01,2026-09-01\n",
		    PROMOTED("2026-04-01") },
		  "1222" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++)
		expect_levels(cases[i].published, COUNT_OF(cases[i].published), cases[i].levels);
}

static void start_with_ann(struct topic *t)
{
	begin(t);
	publish(t, BASE);
	publish(t, "[" HIRED "]");
}

static void the_preview_shows_where_a_change_ends(void **state)
{
	struct topic t;

	(void)state;
	start_with_ann(&t);
	t.is_old_release = true;
	publish(&t, RATED("2026-07-01"));
	t.is_old_release = false;
	publish(&t, "payee_id,level,valid_from\nann,1,2026-10-01\n");
	publish(&t, PROMOTED("2026-04-01"));
	assert_str(buf_str(&t.changes),
	           "changed people:\n"
	           "  ann  level 1 -> 2  from 2026-04-01\n"
	           "    the change ends on 2026-10-01, when a later record sets level\n"
	           "  ann  level 1 -> 2  from 2026-07-01\n"
	           "    the change ends on 2026-10-01, when a later record sets level\n");
	assert_int_equal(level_at(&t, "2026-10-01T00:00:00Z"), '1');
	end(&t);
}

static void a_form_states_only_what_it_changes(void **state)
{
	struct topic t;

	(void)state;
	start_with_ann(&t);
	t.uses_forms = true;
	publish(&t, "[" SEAT("1", ",\"rating\":\"A\"" FROM("2026-07-01")) "]");
	t.uses_forms = false;
	publish(&t, PROMOTED("2026-04-01"));
	assert_int_equal(level_at(&t, NOW), '2');
	publish(&t, "[" SEAT("2", FROM("2026-10-01")) "]");
	t.uses_forms = true;
	publish(&t, "payee_id,level,valid_from\nann,3,2026-05-01\n");
	assert_int_equal(level_at(&t, NOW), '3');
	end(&t);
}

static void a_target_continues_through_a_later_record(void **state)
{
	struct topic t;

	(void)state;
	start_with_ann(&t);
	publish(&t, TARGET("", ROW("net", "2026")));
	publish(&t, TARGET(FROM("2027-01-01"), ROW("leads", "2027")));
	publish(&t, TARGETS "team:t,net,2027," ONES "\n");
	expect_text(record_at(&t, "target", "team:t", "2027-06-01T00:00:00Z"), ROW("net", "2027"));
	end(&t);
}

#define RATES "plan_id,version,level,rate,valid_from\n"

static void a_change_that_cannot_continue_needs_a_decision(void **state)
{
	struct topic t;

	(void)state;
	start_with_ann(&t);
	publish(&t, RATED("2026-07-01"));
	expect_error(&t, "payee_id,level,valid_from,valid_to\nann,2,2026-04-01,2026-09-01\n",
	             "add a row that states its level");
	publish(&t, "payee_id,level,valid_from,valid_to\nann,2,2026-04-01,2026-09-01\n"
	            "ann,1,2026-07-01,\n");
	publish(&t, "payee_id,level,valid_from,valid_to\nann,3,2026-10-01,2026-12-01\n");
	expect_error(&t, "payee_id,rating,valid_from\nann,B,2026-11-01\n",
	             "rating would end on 2026-12-01");
	publish(&t, "payee_id,rating,valid_from\nann,B,2026-11-01\nann,B,2026-12-01\n");
	publish(&t, RATES "p,1,1,1%,2026-01-01\np,1,2,2%,2026-01-01\n");
	publish(&t, RATES "p,2,1,3%,2026-07-01\n");
	publish(&t, RATES "p,3,1,4%,2026-03-01\n");
	expect_error(&t, RATES "p,4,2,5%,2026-04-01\n", "version 2 would undo this change");
	publish(&t, RATES "p,4,2,5%,2026-04-01\np,2,1,3%,2026-07-01\n");
	end(&t);
}

/* ---- rehires ---------------------------------------------------------------------------- */

#define GUARANTEE(date) "kind,payee_id,amount,recoverable,valid_from\ndraw,ann,3000,no," date "\n"
#define MANAGER(date) "unit_id,manager_id,valid_from\nt,ann," date "\n"

static void a_rehire_needs_a_decision_on_earlier_terms(void **state)
{
	static const struct {
		const char *terms, *error, *decision;
	} cases[] = {
		{ GUARANTEE("2026-01-01"), "last_day 2026-03-31",
		  "kind,payee_id,last_day\ndraw,ann,2026-03-31\n" },
		{ GUARANTEE("2026-01-01"), "earlier employment", GUARANTEE("2026-07-01") },
		{ MANAGER("2026-01-01"), "still the manager_id of t", MANAGER("2026-07-01") },
		{ MANAGER("2026-01-01"), "still the manager_id of t",
		  "unit_id,manager_id,valid_from\nt,,2026-04-01\n" },
	};

	(void)state;
	for (size_t i = 0; i < 2 * COUNT_OF(cases); i++) {
		const char *terms = cases[i / 2].terms;
		const char *files[] = { i % 2 ? terms : REHIRED, cases[i / 2].decision };
		struct str errors;
		struct topic t;

		start_with_ann(&t);
		publish(&t, LAST_DAY("2026-03-31"));
		publish(&t, i % 2 ? REHIRED : terms);
		expect_error(&t, files[0], cases[i / 2].error);
		try_publish(&t, files, 2, &errors);
		assert_str(errors, "");
		publish(&t, RATED("2026-10-01"));
		end(&t);
	}
}

static void a_removed_last_day_keeps_the_draw(void **state)
{
	struct topic t;

	(void)state;
	start_with_ann(&t);
	publish(&t, GUARANTEE("2026-01-01"));
	publish(&t, LAST_DAY("2026-03-31"));
	publish(&t, LAST_DAY("none"));
	assert_int_equal(level_at(&t, NOW), '1');
	expect_text(record_at(&t, "draw", "ann", NOW), "300000");
	end(&t);
}

static const struct CMUnitTest tests[] = {
	cmocka_unit_test(dated_changes_give_the_same_history_in_any_order),
	cmocka_unit_test(a_backdated_change_respects_ends),
	cmocka_unit_test(a_target_continues_through_a_later_record),
	cmocka_unit_test(the_preview_shows_where_a_change_ends),
	cmocka_unit_test(a_form_states_only_what_it_changes),
	cmocka_unit_test(a_change_that_cannot_continue_needs_a_decision),
	cmocka_unit_test(a_rehire_needs_a_decision_on_earlier_terms),
	cmocka_unit_test(a_removed_last_day_keeps_the_draw),
	cmocka_unit_test(only_new_plan_versions_rate_each_line),
	cmocka_unit_test(a_plan_sheet_equals_its_json),
	cmocka_unit_test(plan_and_rate_errors_name_their_cause),
	cmocka_unit_test(exchange_rates_and_costs_are_read_from_csv),
	cmocka_unit_test(targets_are_removed_only_explicitly),
	cmocka_unit_test(a_row_removed_in_an_earlier_release_stays_removed),
	cmocka_unit_test(withdrawn_rows_make_space_in_a_full_target),
	cmocka_unit_test(a_plan_history_can_be_published_and_corrected),
	cmocka_unit_test(a_formula_needs_the_personal_targets_of_its_row),
	cmocka_unit_test(unexpected_pay_gets_a_warning),
	cmocka_unit_test(a_well_formed_value_is_not_blamed_for_its_format),
	cmocka_unit_test(the_latest_valid_from_decides),
	cmocka_unit_test(the_same_again_writes_nothing),
	cmocka_unit_test(any_order_gives_the_same),
	cmocka_unit_test(a_table_changes_only_what_it_names),
	cmocka_unit_test(tables_of_one_call_go_together),
	cmocka_unit_test(tables_of_one_person_go_together),
	cmocka_unit_test(a_table_is_refused_that_would_lose_something),
	cmocka_unit_test(warnings_name_what_stays),
	cmocka_unit_test(a_file_with_a_whole_history_causes_no_warning),
	cmocka_unit_test(a_last_day_ends_for_good),
	cmocka_unit_test(an_example_omits_a_level_with_only_an_override),
	cmocka_unit_test(changes_are_told_by_name_and_in_money),
};
TESTING_MAIN(tests)
