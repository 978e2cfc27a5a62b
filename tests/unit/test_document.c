/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Are reference documents read as people mean them, and does every mistake in
 * one get its line, its record and words, alone and together with what is
 * published?
 */
#include "services/office/reference_data/records/document.h"

#include "common/base/timestamp.h"
#include "events.h"
#include "services/lib/text/kind.h"
#include "services/office/reference_data/records/catalog.h"
#include "tests/unit/testing.h"

#define NOW "2026-06-01T00:00:00Z"

struct fixture {
	struct document document;
	struct findings findings;
	struct catalog *catalog;
};

static void begin(struct fixture *f)
{
	document_init(&f->document);
	findings_init(&f->findings);
	f->catalog = catalog_new();
}

static void end(struct fixture *f)
{
	catalog_free(f->catalog);
	document_release(&f->document);
	findings_release(&f->findings);
}

static int64_t ms(const char *text)
{
	int64_t at_ms;

	assert_true(timestamp_parse(str_from_c(text), &at_ms));
	return at_ms;
}

/* A record as it lies in topic reference. */
static void publish(struct fixture *f, int64_t offset, const char *type, const char *data)
{
	struct message message = { .offset = offset };
	struct buf value;

	buf_init(&value, NULL);
	buf_printf(&value,
	           "{\"specversion\":\"1.0\",\"id\":\"%d\",\"source\":\"/x\",\"type\":\"%s\","
	           "\"data\":%s}",
	           (int)offset, type, data);
	message.key = STR("k");
	message.value = buf_str(&value);
	catalog_add_published(f->catalog, &message);
	buf_release(&value);
}

#define COMPANY                                                                        \
	"{\"company_id\":\"all\",\"timezone\":\"Asia/Shanghai\",\"currency\":\"CNY\"," \
	"\"first_offset_s\":28800,\"transitions\":[]}"

static void publish_base(struct fixture *f)
{
	publish(f, 0, "company.defined", COMPANY);
	publish(f, 1, "unit.defined", "{\"unit_id\":\"R1\",\"kind\":\"region\"}");
	publish(f, 2, "unit.defined",
	        "{\"unit_id\":\"T1\",\"kind\":\"team\",\"parent_id\":\"R1\"}");
	publish(f, 3, "person.defined", "{\"payee_id\":\"P1\",\"team_id\":\"T1\",\"level\":1}");
	publish(f, 4, "plan.defined",
	        "{\"plan_id\":\"base\",\"version\":1,\"rows\":[{\"level\":1,\"rate_ppm\":20000}]}");
	publish(f, 5, "tallyworks.reference.ended", "{\"records\":5}");
}

static void read_text(struct fixture *f, const char *text)
{
	f->document.now_ms = ms(NOW);
	document_add_text(&f->document, "a.json", str_from_c(text), &f->findings);
	document_decode(&f->document, catalog_zones(f->catalog), &f->findings);
	catalog_check(f->catalog, &f->document, ms(NOW), &f->findings);
}

/* Reads against the base; what is said must be exactly this. */
static void expect(const char *text, const char *errors, const char *warnings)
{
	struct fixture f;

	begin(&f);
	publish_base(&f);
	read_text(&f, text);
	assert_str(buf_str(&f.findings.errors), errors);
	assert_str(buf_str(&f.findings.warnings), warnings);
	end(&f);
}

static void reads_records(void **state)
{
	struct fixture f;
	const struct company_defined *company;
	const struct person_defined *person;
	const struct unit_defined *unit;

	(void)state;
	begin(&f);
	read_text(
		&f,
		"{\"records\": [\n"
		" {\"kind\": \"company\", \"company_id\": \"all\", \"timezone\": "
		"\"Asia/Shanghai\",\n"
		"  \"currency\": \"CNY\"},\n"
		" {\"kind\": \"team\", \"unit_id\": \"T1\"},\n"
		" {\"kind\": \"person\", \"payee_id\": \"P1\", \"team_id\": \"T1\", \"level\": 2,\n"
		"  \"valid_from\": \"2026-03-01\", \"valid_to\": \"2026-04-01T00:00:00Z\"}]}");
	assert_str(buf_str(&f.findings.errors), "");
	assert_int_equal(f.document.count, 3);
	company = f.document.definitions[0].record;
	assert_true(company->transitions.count > 5); /* summer time 1986 to 1991 */
	assert_int_equal(company->first_offset_s, 28800);
	unit = f.document.definitions[1].record;
	assert_str(unit->kind, "team");
	assert_str(f.document.definitions[1].where, "a.json:4, record 2");
	assert_int_equal(f.document.definitions[1].from_ms, SINCE_EVER);
	person = f.document.definitions[2].record;
	assert_str(f.document.definitions[2].id, "P1");
	/* A business date begins at midnight in Shanghai. */
	assert_int_equal(person->valid_from_ms, ms("2026-02-28T16:00:00Z"));
	assert_int_equal(f.document.definitions[2].to_ms, ms("2026-04-01T00:00:00Z"));
	end(&f);
}

static void finds_the_line_of_each_record(void **state)
{
	static const struct {
		const char *text, *where;
	} cases[] = {
		{ "{\"kind\":\"channel\",\"channel_id\":\"[{\\\"\"}", "a.json:1, record 1" },
		{ "\n\n[\n{\"kind\":\"channel\",\"channel_id\":\"]}\"}]", "a.json:4, record 1" },
		{ "{\n\"records\":\n[\n\n{\"kind\":\"channel\",\"channel_id\":\"c\"}]}",
		  "a.json:5, record 1" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		struct fixture f;

		begin(&f);
		read_text(&f, cases[i].text);
		assert_int_equal(f.document.count, 1);
		assert_str(f.document.definitions[0].where, cases[i].where);
		end(&f);
	}
	{
		struct fixture f;

		begin(&f);
		read_text(&f, "[{\"kind\":\"plan\",\"plan_id\":\"p\",\"version\":1,\"rows\":[\n"
		              "{\"level\":1,\"rate_ppm\":1},\n{\"level\":2,\"rate_ppm\":1}]},\n"
		              "{\"kind\":\"channel\",\"channel_id\":\"c\"}]");
		assert_int_equal(f.document.count, 2);
		assert_str(f.document.definitions[1].where, "a.json:4, record 2");
		end(&f);
	}
}

/* One word for each kind there is, and for a unit those of its three levels. */
static void a_record_without_kind_learns_them_all(void **state)
{
	static const struct str begin_of = STR_INIT("a.json:1, record 1: /kind: missing; use "
	                                            "company, region, city, team, person, plan");
	struct fixture f;
	struct str said;

	(void)state;
	begin(&f);
	read_text(&f, "[{\"payee_id\":\"P\"}]");
	buf_put_char(&f.findings.errors, '\0');
	said = buf_str(&f.findings.errors);
	assert_true(str_starts(said, begin_of));
	assert_null(strstr(said.ptr + begin_of.len, "company")); /* each of them once */
	for (const struct kind *kind = kinds; kind->word; kind++)
		assert_true(strcmp(kind->word, "unit") == 0 || strstr(said.ptr, kind->word));
	assert_null(strstr(said.ptr, "unit"));
	end(&f);
}

#define NO_DATE                                                                         \
	" is not allowed; write a date such as \"2026-01-31\", or a timestamp such as " \
	"\"2026-01-31T08:00:00+08:00\"\n"
#define ENDS(record, first, last) \
	"a.json:1, record " record ": valid_to " first ": in force until the end of " last "\n"
#define NO_PLAN(record, who)                                                                \
	"a.json:1, record " record ": no plan covers " who ": orders with this person are " \
	"refused\n"

static void says_what_is_wrong_with_a_record(void **state)
{
	(void)state;
	expect("[1]", "a.json: record 1 is not an object\n", "");
	expect("", "a.json: the file is empty\n", "");
	expect("\n", "a.json: the file is empty\n", "");
	expect("7", "a.json:1:1: not valid JSON: '[' or '{' expected near '7'\n", "");
	expect("{\"records\":[],\"recrods\":[]}",
	       "a.json: unknown field \"recrods\" next to \"records\"\n", "");
	expect("[{\"kind\":\"persn\"}]",
	       "a.json:1, record 1: /kind: unknown kind \"persn\"; did you mean \"person\"?\n", "");
	expect("[{\"kind\":\"xyzzy\"}]",
	       "a.json:1, record 1: /kind: unknown kind \"xyzzy\": use company, region, city, "
	       "team, person, plan, partner, channel, project, product, calendar, deadline, "
	       "routing, rota, protection, policy, target, rule, contest, pool, draw, "
	       "scorecard, kpi, exchange_rate or segment\n",
	       "");
	expect("[{\"kind\":\"unit\",\"unit_id\":\"X\"}]",
	       "a.json:1, record 1: /kind: use region, city or team\n", "");
	expect("[{\"kind\":\"channel\",\"channel_id\":\"c\",\"nam\":\"x\"}]",
	       "a.json:1, record 1: /nam: unknown field of channel.defined; did you mean name?\n",
	       "");
	expect("[{\"kind\":\"person\",\"payee_id\":\"P2\",\"team_id\":\"T1\"}]",
	       "a.json:1, record 1: /level: a required field is absent\n", "");
	expect("[{\"kind\":\"person\",\"payee_id\":\"P2\",\"team_id\":\"T1\",\"level\":1.5}]",
	       "a.json:1, record 1: /level: 1.5 is not allowed; write an integer from 1 to 99, "
	       "without quotes\n",
	       "");
	expect("[{\"kind\":\"channel\",\"channel_id\":\"c\",\"valid_from\":\"2026-02-30\"}]",
	       "a.json:1, record 1: /valid_from: \"2026-02-30\"" NO_DATE, "");
	/* In Shanghai it begins in a year that has no name. */
	expect("[{\"kind\":\"channel\",\"channel_id\":\"c\",\"valid_from\":\"0000-01-01\"}]",
	       "a.json:1, record 1: /valid_from: \"0000-01-01\"" NO_DATE, "");
	expect("[{\"kind\":\"channel\",\"channel_id\":\"c\",\"valid_from\":\"2026-03-31\","
	       "\"valid_to\":\"2026-03-31\"}]",
	       "a.json:1, record 1: /valid_to: not after valid_from\n",
	       ENDS("1", "2026-03-31", "2026-03-30"));
}

/* contract: reference.dates */
static void dates_need_a_zone(void **state)
{
	struct fixture f;

	(void)state;
	begin(&f);
	read_text(&f,
	          "[{\"kind\":\"channel\",\"channel_id\":\"c\",\"valid_from\":\"2026-03-01\"}]");
	assert_str(buf_str(&f.findings.errors),
	           "a.json:1, record 1: /valid_from: a date needs the company's time zone: publish "
	           "the company first or in the same call\n");
	assert_str(buf_str(&f.findings.warnings),
	           "no company is published: orders are refused in every "
	           "currency, and days are in UTC\n");
	end(&f);
}

#define COMPANY_SINCE(zone, offset_s, since)                                      \
	"{\"company_id\":\"all\",\"timezone\":\"" zone "\",\"currency\":\"CNY\"," \
	"\"first_offset_s\":" offset_s ",\"transitions\":[],\"valid_from\":\"" since "\"}"

static void expect_starts(struct fixture *f, const char *const starts[], unsigned count)
{
	assert_str(buf_str(&f->findings.errors), "");
	assert_int_equal(f->document.count, count);
	for (unsigned i = 0; i < count; i++)
		assert_int_equal(f->document.definitions[i].from_ms, ms(starts[i]));
}

/* A company in Shanghai, in UTC since 2027, in Tokyo since 2028. */
/* contract: reference.dates */
static void a_date_is_of_the_zone_in_force_then(void **state)
{
	static const char *const starts[] = {
		"2027-12-31T15:00:00Z", "2026-02-28T16:00:00Z", "2026-12-31T16:00:00Z",
		"2027-01-02T00:00:00Z", "2027-12-31T15:00:00Z", "2028-02-29T15:00:00Z",
	};
	struct fixture f;

	(void)state;
	begin(&f);
	publish_base(&f);
	publish(&f, 6, "company.defined", COMPANY_SINCE("UTC", "0", "2027-01-01T00:00:00Z"));
	publish(&f, 7, "company.defined", COMPANY_SINCE("UTC", "0", "2026-01-01T00:00:00Z"));
	publish(&f, 8, "company.withdrawn",
	        "{\"company_id\":\"all\",\"valid_from\":\"2026-01-01T00:00:00Z\"}");
	publish(&f, 9, "company.defined", COMPANY_SINCE("UTC", "0", "2027-01-01T00:00:00Z"));
	f.document.force = true;
	read_text(&f, "[{\"kind\":\"company\",\"company_id\":\"all\",\"timezone\":\"Asia/Tokyo\","
	              "\"currency\":\"CNY\",\"valid_from\":\"2028-01-01\"},"
	              "{\"kind\":\"channel\",\"channel_id\":\"a\",\"valid_from\":\"2026-03-01\"},"
	              "{\"kind\":\"channel\",\"channel_id\":\"b\",\"valid_from\":\"2027-01-01\"},"
	              "{\"kind\":\"channel\",\"channel_id\":\"c\",\"valid_from\":\"2027-01-02\"},"
	              "{\"kind\":\"channel\",\"channel_id\":\"d\",\"valid_from\":\"2028-01-01\"},"
	              "{\"kind\":\"channel\",\"channel_id\":\"e\",\"valid_from\":\"2028-03-01\"}]");
	expect_starts(&f, starts, COUNT_OF(starts));
	end(&f);
}

static void checks_references(void **state)
{
	(void)state;
	expect("[{\"kind\":\"person\",\"payee_id\":\"P2\",\"team_id\":\"T1\",\"level\":1}]", "",
	       "");
	expect("[{\"kind\":\"person\",\"payee_id\":\"P2\",\"team_id\":\"T9\",\"level\":1}]",
	       "a.json:1, record 1: /team_id: unknown team T9\n", "");
	expect("[{\"kind\":\"person\",\"payee_id\":\"P2\",\"team_id\":\"T9\",\"level\":1},"
	       "{\"kind\":\"team\",\"unit_id\":\"T9\"}]",
	       "", "");
	expect("[{\"kind\":\"team\",\"unit_id\":\"T2\",\"parent_id\":\"R9\"}]",
	       "a.json:1, record 1: /parent_id: unknown unit R9\n", "");
	expect("[{\"kind\":\"city\",\"unit_id\":\"C1\",\"parent_id\":\"T1\"}]",
	       "a.json:1, record 1: /parent_id: T1 is a team, which cannot be the parent of a "
	       "city\n",
	       "");
	expect("[{\"kind\":\"company\",\"company_id\":\"b\",\"timezone\":\"UTC\",\"currency\":"
	       "\"CNY\"}]",
	       "a.json:1, record 1: /company_id: company all already exists, and there can be "
	       "only one\n",
	       "");
	expect("[{\"kind\":\"person\",\"payee_id\":\"P7\",\"withdrawn\":true}]",
	       "a.json:1, record 1: cannot withdraw unknown person P7\n", "");
	expect("[{\"kind\":\"person\",\"payee_id\":\"P2\",\"team_id\":\"T1\",\"level\":1},"
	       "{\"kind\":\"person\",\"payee_id\":\"P2\",\"team_id\":\"T1\",\"level\":2}]",
	       "a.json:1, record 2: person P2 with this valid_from is already defined at a.json:1, "
	       "record 1; remove one\n",
	       NO_PLAN("2", "P2, level 2"));
}

static void a_withdrawn_team_is_unknown(void **state)
{
	struct fixture f;

	(void)state;
	begin(&f);
	publish_base(&f);
	publish(&f, 6, "unit.withdrawn", "{\"unit_id\":\"T1\"}");
	read_text(&f, "[{\"kind\":\"person\",\"payee_id\":\"P2\",\"team_id\":\"T1\",\"level\":1}]");
	assert_str(buf_str(&f.findings.errors), "a.json:1, record 1: /team_id: unknown team T1\n");
	end(&f);
}

#define PLAN(id, version, rest, rows)                                             \
	"{\"kind\":\"plan\",\"plan_id\":\"" id "\",\"version\":" version "," rest \
	"\"rows\":[" rows "]}"
#define ROW(level, rate) "{\"level\":" level ",\"rate_ppm\":" rate "}"
#define RATED(level, rating, rate) \
	"{\"level\":" level ",\"rating\":\"" rating "\",\"rate_ppm\":" rate "}"
#define MEET(a, b, who, when)                                                                 \
	"a.json:1, record 1: plans " a " and " b " both apply to level " who " (" when        \
	"); plans must not overlap: end one of them (valid_to), or keep the row in only one " \
	"plan\n"

/* contract: reference.plans */
static void checks_plans(void **state)
{
	(void)state;
	expect("[" PLAN("two", "1", "", ROW("2", "1")) "]", "", "");
	expect("[" PLAN("two", "1", "", ROW("1", "1")) "]", MEET("base", "two", "1", "always"), "");
	expect("[" PLAN("two", "1", "", RATED("1", "A", "1")) "]",
	       MEET("base", "two", "1, rating A", "always"), "");
	expect("[" PLAN("two", "1", "\"valid_from\":\"2027-01-01\",", ROW("1", "1")) "]",
	       MEET("base", "two", "1", "2026-12-31T16:00:00.000Z"), "");
	/* One ends where the other begins. */
	expect("[" PLAN("base", "1", "\"valid_to\":\"2027-01-01\",", ROW("1", "20000")) "," PLAN(
		       "two", "1", "\"valid_from\":\"2027-01-01\",", ROW("1", "1")) "]",
	       "", "");
	/* A record that ends gives way to the one below it. */
	expect("[" PLAN("two", "1", "\"valid_from\":\"2030-01-01\",\"valid_to\":\"2031-01-01\",",
	                ROW("2", "1")) "," PLAN("base", "2", "\"valid_from\":\"2030-01-01\",",
	                                        ROW("1", "30000") "," ROW("2", "1")) "]",
	       "a.json:1, record 2: plans base and two both apply to level 2 from "
	       "2029-12-31T16:00:00.000Z until 2030-12-31T16:00:00.000Z; plans must not overlap: "
	       "start the second plan at that time (valid_from), or keep the row in only one "
	       "plan\n",
	       "");
	/* Other rates under the same version. */
	expect("[" PLAN("base", "1", "\"valid_from\":\"2027-01-01\",", ROW("1", "30000")) "]",
	       "a.json:1, record 1: /version: plan base version 1 (published) is already "
	       "published and differs in /rows/0/rate_ppm; use a new version: orders keep the plan "
	       "version they were created with\n",
	       "");
	expect("[" PLAN("base", "2", "\"valid_from\":\"2027-01-01\",", ROW("1", "30000")) "]", "",
	       "");
	/* Two rates for one person in one plan. */
	expect("[" PLAN("two", "1", "", ROW("2", "20000") "," ROW("2", "30000")) "]",
	       "a.json:1, record 1: /rows/1: level 2 already has a rate in /rows/0; remove one\n",
	       "");
	expect("[" PLAN("two", "1", "",
	                ROW("2", "1") "," RATED("2", "A", "1") "," RATED("2", "A", "2")) "]",
	       "a.json:1, record 1: /rows/2: level 2, rating A already has a rate in /rows/1; "
	       "remove one\n",
	       "");
	expect("[" PLAN("two", "1", "",
	                ROW("2", "1") "," RATED("2", "A", "1") "," RATED("2", "B", "2")) "]",
	       "", "");
}

/* The record below, or one with a later valid_from, can hold in its place. */
static void says_what_holds_instead(void **state)
{
	static const char *const late =
		"a.json:1, record 1: /valid_from: missing, so plan two version 2 would not replace "
		"version 1, which applies from 2026-04-01; add valid_from, or add valid_to to "
		"correct only the past\n";

	(void)state;
	for (int trial = 0; trial < 2; trial++) { /* what-if puts a plan in the place of others */
		struct fixture f;

		begin(&f);
		publish_base(&f);
		publish(&f, 6, "plan.defined",
		        "{\"plan_id\":\"two\",\"version\":1,"
		        "\"valid_from\":\"2026-03-31T16:00:00Z\","
		        "\"rows\":[{\"level\":2,\"rate_ppm\":1}]}");
		f.document.trial = trial;
		read_text(&f, "[" PLAN("two", "2", "", ROW("2", "2")) "]");
		assert_str(buf_str(&f.findings.errors), trial ? "" : late);
		end(&f);
	}
	expect("[{\"kind\":\"person\",\"payee_id\":\"P1\",\"team_id\":\"T1\",\"level\":1,"
	       "\"valid_from\":\"2026-07-01\",\"valid_to\":\"2026-12-01\"}]",
	       "",
	       "a.json:1, record 1: person P1: from 2026-12-01, the previous record applies again "
	       "(valid_from ever); to end it permanently, give last_day instead of valid_to\n");
}

#define PERSON(id) "{\"kind\":\"person\",\"payee_id\":\"" id "\",\"team_id\":\"T1\",\"level\":1}"

/* One that looks like a published id which the file no longer has. */
static void finds_ids_that_a_spreadsheet_changed(void **state)
{
	static const struct {
		const char *text;
		unsigned errors;
	} cases[] = {
		{ "[" PERSON("42") "]", 1 },
		{ "[" PERSON("42") "," PERSON("00042") "]", 0 }, /* two people */
		{ "[" PERSON("43") "]", 0 },
		{ "[" PERSON("p 1") "]", 1 }, /* P1 */
		{ "[" PERSON("123456789012345000") "]", 1 },
		{ "[" PERSON("123456789012345679") "]", 0 },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++)
		for (int force = 0; force < 2; force++) {
			struct fixture f;

			print_message("%s\n", cases[i].text);
			begin(&f);
			publish_base(&f);
			publish(&f, 6, "person.defined",
			        "{\"payee_id\":\"00042\",\"team_id\":\"T1\",\"level\":1}");
			publish(&f, 7, "person.defined",
			        "{\"payee_id\":\"123456789012345678\",\"team_id\":\"T1\","
			        "\"level\":1}");
			f.document.force = force;
			read_text(&f, cases[i].text);
			assert_int_equal(f.findings.error_count, force ? 0 : cases[i].errors);
			end(&f);
		}
}

#define TARGET(scope, measure)                                                                \
	"[{\"kind\":\"target\",\"target_id\":\"" scope "\",\"rows\":[{\"measure\":\"" measure \
	"\",\"year\":2026,\"months\":[1,1,1,1,1,1,1,1,1,1,1,1]}]}]"

static void checks_budgets(void **state)
{
	(void)state;
	expect(TARGET("company:all", "spend"), "", "");
	expect(TARGET("campaign:c", "spend"), "", "");
	expect(TARGET("payee:P1", "net"), "", "");
	expect(TARGET("payee:P1", "spend"),
	       "a.json:1, record 1: /rows/0/measure: costs cannot be booked to a payee, so this "
	       "budget would never be checked; set it for a scope such as the company or a "
	       "campaign\n",
	       "");
}

#define POLICY(rest) "{\"kind\":\"policy\",\"policy_id\":\"all\",\"version\":1," rest "}"
#define CAP(name) "{\"rule_id\":\"" name "\",\"contacts\":1,\"days\":7}"
#define CONFLICT(name) "{\"rule_id\":\"" name "\",\"offer_id\":\"a\",\"other_id\":\"b\",\"days\":7}"

static void checks_policies(void **state)
{
	(void)state;
	expect(POLICY("\"caps\":[" CAP("x") "," CAP("y") "],\"conflicts\":[" CONFLICT("z") "]"), "",
	       "");
	expect(POLICY("\"caps\":[" CAP("x") "," CAP("x") "],\"conflicts\":[" CONFLICT("x") "]"),
	       "a.json:1, record 1: /caps/1/rule_id: another rule is named x\n"
	       "a.json:1, record 1: /conflicts/0/rule_id: another rule is named x\n",
	       "");
	expect(POLICY("\"quiet\":{\"from\":60,\"to\":60}"),
	       "a.json:1, record 1: /quiet: from and to are the same minute\n", "");
}

#define COMPANY_PAST(records)                                                                  \
	"a.json:1, record 1: " records " in the past (this is the first): it applies only to " \
	"events that are processed from now on\n"
#define COMPANY_IN(currency, rest)                                                          \
	"{\"kind\":\"company\",\"company_id\":\"all\",\"timezone\":\"Asia/Shanghai\"," rest \
	"\"currency\":\"" currency "\"}"
#define GONE(rest) "{\"kind\":\"company\",\"company_id\":\"all\"," rest "\"withdrawn\":true}"
#define OTHER_CURRENCY \
	": /currency: the company's currency is CNY (published) and cannot be changed\n"

/* contract: reference.company */
static void a_company_keeps_its_currency(void **state)
{
	(void)state;
	expect("[" COMPANY_IN("CNY", "\"valid_from\":\"2027-01-01\",") "]", "", "");
	expect("[" COMPANY_IN("EUR", "\"valid_from\":\"2027-01-01\",") "]",
	       "a.json:1, record 1" OTHER_CURRENCY, "");
	expect("[" COMPANY_IN("EUR", "") "]", "a.json:1, record 1" OTHER_CURRENCY,
	       COMPANY_PAST("1 record starts"));
	/* One that is no more leaves room for one of another name. */
	expect("[" GONE("") ",{\"kind\":\"company\",\"company_id\":\"b\",\"timezone\":\"UTC\","
	                    "\"currency\":\"EUR\"}]",
	       "", COMPANY_PAST("1 record starts"));
	/* Withdrawn since ever it is no more; since later, its figures are still there. */
	expect("[" GONE("") "," COMPANY_IN("EUR", "") "]", "", COMPANY_PAST("2 records start"));
	expect("[" GONE("\"valid_from\":\"2027-01-01\",") "," COMPANY_IN(
		       "EUR", "\"valid_from\":\"2027-01-01\",") "]",
	       "a.json:1, record 2" OTHER_CURRENCY, "");
}

/* Workers leave such a record out. */
static void transitions_are_in_order(void **state)
{
	(void)state;
	expect("[" COMPANY_IN("CNY", "\"valid_from\":\"2027-01-01\",\"transitions\":["
	                             "{\"at\":\"2027-10-31T01:00:00Z\",\"offset_s\":0},"
	                             "{\"at\":\"2027-10-31T01:00:00Z\",\"offset_s\":3600}],") "]",
	       "a.json:1, record 1: /transitions/1/at: not after the previous transition\n", "");
}

#define KEEPS(more) COMPANY_IN("CNY", "\"valid_from\":\"2027-01-01\"," more ",")

static void warns_of_what_is_kept_from_now_on(void **state)
{
	struct fixture f;

	(void)state;
	expect("[" KEEPS("\"periods\":[\"month\"]") "]", "", "");
	expect("[" COMPANY_IN("CNY", "\"first_offset_s\":28800,\"transitions\":[],\"boards\":"
	                             "{\"measures\":[\"collected\"],\"periods\":[\"month\"]},") "]",
	       "", "");
	begin(&f);
	publish(&f, 0, "company.defined",
	        "{\"company_id\":\"all\",\"timezone\":\"Asia/Shanghai\",\"currency\":\"CNY\","
	        "\"first_offset_s\":28800,\"transitions\":[],\"periods\":[\"month\"]}");
	publish(&f, 1, "tallyworks.reference.ended", "{\"records\":1}");
	read_text(&f, "[" KEEPS("\"periods\":[\"day\",\"month\"]") "]");
	assert_str(buf_str(&f.findings.warnings), "a.json:1, record 1: new periods start now and "
	                                          "will not include earlier events\n");
	end(&f);
}

/* contract: reference.backdated */
static void warns_of_the_past_but_not_of_the_same(void **state)
{
	(void)state;
	expect("[{\"kind\":\"person\",\"payee_id\":\"P1\",\"team_id\":\"T1\",\"level\":1}]", "",
	       "");
	expect("[{\"kind\":\"person\",\"payee_id\":\"P1\",\"team_id\":\"T1\",\"level\":1,"
	       "\"valid_from\":\"2026-07-01\"}]",
	       "", "");
	expect("[{\"kind\":\"person\",\"payee_id\":\"P1\",\"team_id\":\"T1\",\"level\":3,"
	       "\"valid_from\":\"2026-05-01\"},{\"kind\":\"team\",\"unit_id\":\"T1\"}]",
	       "", NO_PLAN("1", "P1, level 3"));
}

#define P1 "{\"kind\":\"person\",\"payee_id\":\"P1\",\"team_id\":\"T1\",\"level\":1}"
#define P1_GONE(since)                                                 \
	"{\"kind\":\"person\",\"payee_id\":\"P1\",\"withdrawn\":true," \
	"\"valid_from\":\"" since "\"}"

#define ENDED                                                                                     \
	"a.json:1, record 1: person P1 has ended and remains inactive; to reactivate it, give a " \
	"new valid_from after the end\n"

/* Who has left stays gone when the file that still has them is published again. */
static void says_who_stays_gone(void **state)
{
	static const struct {
		const char *since, *text, *warnings;
	} cases[] = {
		{ "2026-05-01", "[" P1 "]", ENDED },
		{ "2026-05-01", "[" P1 "," P1_GONE("2026-05-01T00:00:00Z") "]", "" },
		{ "2026-07-01", "[" P1 "]", "" },
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(cases); i++) {
		char gone[100];
		struct fixture f;

		snprintf(gone, sizeof(gone),
		         "{\"payee_id\":\"P1\",\"valid_from\":\"%sT00:00:00Z\"}", cases[i].since);
		begin(&f);
		publish_base(&f);
		publish(&f, 6, "person.withdrawn", gone);
		read_text(&f, cases[i].text);
		assert_str(buf_str(&f.findings.errors), "");
		assert_str(buf_str(&f.findings.warnings), cases[i].warnings);
		end(&f);
	}
}

static void knows_the_newest_end(void **state)
{
	struct fixture f;

	(void)state;
	begin(&f);
	assert_int_equal(catalog_newest_end(f.catalog), -1);
	assert_int_equal(catalog_zones(f.catalog)->count, 0);
	publish_base(&f);
	assert_int_equal(catalog_newest_end(f.catalog), 5);
	assert_int_equal(catalog_zones(f.catalog)->records[0].zone.first_offset_s, 28800);
	end(&f);
}

static const struct CMUnitTest tests[] = {
	cmocka_unit_test(reads_records),
	cmocka_unit_test(finds_the_line_of_each_record),
	cmocka_unit_test(a_record_without_kind_learns_them_all),
	cmocka_unit_test(says_what_is_wrong_with_a_record),
	cmocka_unit_test(dates_need_a_zone),
	cmocka_unit_test(a_date_is_of_the_zone_in_force_then),
	cmocka_unit_test(checks_references),
	cmocka_unit_test(a_withdrawn_team_is_unknown),
	cmocka_unit_test(checks_plans),
	cmocka_unit_test(says_what_holds_instead),
	cmocka_unit_test(finds_ids_that_a_spreadsheet_changed),
	cmocka_unit_test(checks_budgets),
	cmocka_unit_test(checks_policies),
	cmocka_unit_test(a_company_keeps_its_currency),
	cmocka_unit_test(transitions_are_in_order),
	cmocka_unit_test(warns_of_what_is_kept_from_now_on),
	cmocka_unit_test(warns_of_the_past_but_not_of_the_same),
	cmocka_unit_test(says_who_stays_gone),
	cmocka_unit_test(knows_the_newest_end),
};
TESTING_MAIN(tests)
