/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Is a table read as the one who wrote it sees it, and refused with its cell where it is not
 * certain?
 *
 * With names of files it is the reader of tests/unit/test_tables_written.py instead: a line of JSON
 * for each, with its records, errors and warnings.
 */
#include <zip.h>

#include "common/base/must.h"
#include "services/lib/sheets/table_file.h"
#include "services/lib/text/text_file.h"
#include "services/office/record_tables/record_file.h"
#include "services/office/record_tables/table_value.h"
#include "tests/unit/testing.h"

#define FILE_BYTES_MOST (64 << 20)

/* How the files of the command line are read. */
static const char *encoding;
static enum date_order dates;

/* What was read. */
struct result {
	json_t *records;
	struct findings findings;
	struct arena memory;
};

static void begin(struct result *r)
{
	r->records = json_array();
	findings_init(&r->findings);
	arena_init(&r->memory, 65536);
}

static void end(struct result *r)
{
	json_decref(r->records);
	findings_release(&r->findings);
	arena_release(&r->memory);
}

static void take(void *self, json_t *record, struct str where)
{
	struct result *r = self;

	(void)where;
	json_array_append_new(r->records, record);
}

/* Ids that are published. */
static bool knows(void *self, struct str field, struct str id)
{
	(void)self;
	return str_eq_c(field, "payee_id") && (str_eq_c(id, "7") || str_eq_c(id, "00008"));
}

static void read_bytes(struct result *r, const char *name, struct str bytes)
{
	struct table_reading how = {
		.file = name,
		.dates = dates,
		.currency = STR("CNY"),
		.findings = &r->findings,
		.empty_is_null = true,
		.self = r,
		.record = take,
		.knows = knows,
	};

	table_file_read(bytes, encoding, &how, &r->memory);
}

/* ---- for other tests ------------------------------------------------------------------ */

static json_t *lines_of(const struct buf *text)
{
	return json_stringn(text->len ? text->ptr : "", text->len);
}

static void print_file(const char *path)
{
	struct result r;
	struct buf memory;
	struct str text;
	json_t *out;

	begin(&r);
	buf_init(&memory, NULL);
	if (rc_ok(file_read(path, FILE_BYTES_MOST, &memory, &text)))
		read_bytes(&r, path, text);
	else
		findings_error(&r.findings, str_from_c(path), "%s", rc_text());
	out = json_pack("{s:O, s:o, s:o}", "records", r.records, "errors",
	                lines_of(&r.findings.errors), "warnings", lines_of(&r.findings.warnings));
	json_dumpf(out, stdout, JSON_COMPACT);
	putchar('\n');
	json_decref(out);
	buf_release(&memory);
	end(&r);
}

/* ---- workbooks ------------------------------------------------------------------------ */

/* As Excel writes them, but for what is of no interest here; the workbook has a name of its own. */
static const char *const parts[][2] = {
	{ "_rels/.rels", "<Relationships><Relationship Id=\"a\" Type=\"http://x/officeDocument\" "
	                 "Target=\"/xl/workbook2.xml\"/></Relationships>" },
	{ "xl/_rels/workbook2.xml.rels",
	  "<Relationships><Relationship Id=\"r1\" Type=\"http://x/worksheet\" "
	  "Target=\"worksheets/one.xml\"/><Relationship Id=\"r2\" Type=\"http://x/styles\" "
	  "Target=\"looks.xml\"/></Relationships>" },
	{ "xl/looks.xml",
	  "<styleSheet><numFmts><numFmt numFmtId=\"170\" formatCode=\"00000\"/><numFmt "
	  "numFmtId=\"171\" formatCode=\"&quot;P-&quot;000\"/><numFmt numFmtId=\"172\" "
	  "formatCode=\"#,##0\"/></numFmts><cellXfs><xf numFmtId=\"0\"/><xf numFmtId=\"170\"/>"
	  "<xf numFmtId=\"171\"/><xf numFmtId=\"172\"/></cellXfs></styleSheet>" },
};

static void add_part(zip_t *zip, const char *name, const char *text)
{
	zip_source_t *source = zip_source_buffer(zip, text, strlen(text), 0);

	assert_true(source && zip_file_add(zip, name, source, 0) >= 0);
}

/* attributes: of calcPr. */
static void write_workbook(const char *path, const char *attributes, const char *sheet)
{
	zip_t *zip = zip_open(path, ZIP_CREATE | ZIP_TRUNCATE, NULL);
	char workbook[512];

	assert_non_null(zip);
	snprintf(workbook, sizeof(workbook),
	         "<workbook><sheets><sheet name=\"People\" id=\"r1\"/></sheets><calcPr %s/>"
	         "</workbook>",
	         attributes);
	for (size_t i = 0; i < COUNT_OF(parts); i++)
		add_part(zip, parts[i][0], parts[i][1]);
	add_part(zip, "xl/workbook2.xml", workbook);
	add_part(zip, "xl/worksheets/one.xml", sheet);
	assert_int_equal(zip_close(zip), 0);
}

/* ---- tests ---------------------------------------------------------------------------- */

/* The errors that were found, or else the records and the warnings. */
static void must_have(struct result *r, const char *wanted)
{
	char *records = json_dumps(r->records, JSON_COMPACT | JSON_SORT_KEYS);
	struct buf got;

	buf_init(&got, NULL);
	buf_put(&got, buf_str(&r->findings.errors));
	if (!r->findings.error_count)
		buf_printf(&got, "%s\n%.*s", records, STR_ARG(buf_str(&r->findings.warnings)));
	buf_put_char(&got, '\0');
	print_message("%s\n", got.ptr);
	if (!strstr(got.ptr, wanted))
		fail_msg("wanted %s", wanted);
	buf_release(&got);
	free(records);
}

static void must_read(const char *text, const char *wanted)
{
	struct result r;

	begin(&r);
	read_bytes(&r, "a.csv", str_from_c(text));
	print_message("%s\n", text);
	must_have(&r, wanted);
	end(&r);
}

/* What stands in the sheet below a header of payee_id, team_id and level. */
static void must_read_sheet(const char *attributes, const char *rows, const char *wanted)
{
	char path[] = "/tmp/tally-book-XXXXXX", sheet[4096];
	int fd = mkstemp(path);
	struct result r;
	struct buf memory;
	struct str text;

	assert_true(fd >= 0);
	close(fd);
	snprintf(sheet, sizeof(sheet),
	         "<worksheet><sheetData><row r=\"1\"><c t=\"str\"><v>payee_id</v></c><c t=\"str\">"
	         "<v>team_id</v></c><c t=\"str\"><v>level</v></c></row>%s</worksheet>",
	         rows);
	write_workbook(path, attributes, sheet);
	begin(&r);
	buf_init(&memory, NULL);
	assert_true(rc_ok(file_read(path, FILE_BYTES_MOST, &memory, &text)));
	unlink(path);
	read_bytes(&r, "a.xlsx", text);
	must_have(&r, wanted);
	buf_release(&memory);
	end(&r);
}

static void empty_is_told_from_absent(void **state)
{
	(void)state;
	must_read("unit_id,kind,name,parent_id\nt-1,team,,r-1\n",
	          "{\"kind\":\"team\",\"name\":null,\"parent_id\":\"r-1\",\"unit_id\":\"t-1\"}");
	must_read("target_id,measure,year,jan,mar\ncompany:all,leads,2026,5,\n",
	          "\"months\":[5,null,false,null,null,null,null,null,null,null,null,null]");
	must_read("payee_id,last_day\np-1,30.11.2026\n", "\"last_day\":\"2026-11-30\"");
}

/* A quotation mark that is not doubled or not closed takes no rows with it. */
static void quotes_take_no_rows(void **state)
{
	(void)state;
	must_read("partner_id,name,region\np-1,\"Bob\" Smith,1\np-2,Ann,1\n",
	          "\"name\":\"Bob "
	          "Smith\",\"partner_id\":\"p-1\"},{\"kind\":\"partner\",\"name\":\"Ann\"");
	must_read("partner_id,name,region\np-1,27\" screens,1\np-2, \"Lee, Ann\" ,1\n",
	          "\"name\":\"27\\\" "
	          "screens\",\"partner_id\":\"p-1\"},{\"kind\":\"partner\",\"name\":"
	          "\"Lee, Ann\"");
	must_read("partner_id,name,region\np-1,\"Bob,1\np-2,Ann,1\np-3,\"Eve\",2\n",
	          "a.csv: row 2: a cell begins with a quotation mark that is not closed in the "
	          "same row");
	must_read("partner_id,name,region\np-1,\"Bob,1\np-2,Ann\",1\n", "row 2: a cell begins");
	must_read("partner_id,name,region\np-1,Ann,1\np-2,\"Bob,1\n", "row 3: a cell begins");
	must_read("partner_id,name,address\np-1,Ann,\"1 High St, Leeds\nUK\"\np-2,Bob,\n",
	          "\"partner_id\":\"p-2\"");
	must_read("partner_id,address,name\np-1,\"1 High St, Leeds\nUK\",Ann\n",
	          "\"name\":\"Ann\"");
}

#define TARGET "target_id,measure,year,jan,feb\nteam:t-1,"

static void numbers_of_a_table_are_alike(void **state)
{
	static const char unknown[] = "thousands or decimals";

	(void)state;
	must_read(TARGET "net,2027,\"120,000\",\"1,120,000\"\n", "[12000000,112000000,");
	must_read(TARGET "net,2027,1.234,\"12,50\"\n", "[123400,1250,");
	must_read(TARGET "net,2027,\"40,000\",.5\n", "[4000000,50,");
	must_read(TARGET "net,2027,\"40,000\",\"12,50\"\n", "[4000,1250,");
	must_read(TARGET "net,2027,1.234,5\n", unknown);
	must_read(TARGET "net,2027,1.234,\"1,5\"\nteam:t-2,net,2027,2.5,0\n", unknown);
	must_read(TARGET "net,2027,120,000,120,000\n",
	          "a.csv:2: 7 cells below 5 headings: quote values");
	must_read(TARGET "leads,2027,1.5,2\n", "jan: \"1.5\": not an integer");
}

static void typed_amounts_are_read_like_cells(void **state)
{
	static const struct {
		const char *text, *currency;
		char separator;
		int64_t minor; /* 0 means that the text is rejected. */
	} cases[] = {
		{ "40,000", "CNY", 0, 4000000 },
		{ "-$1,200", "USD", 0, -120000 },
		{ "40,000", "JPY", 0, 40000 },
		{ "40,000", "KWD", 0, 0 },
		{ "40,000", "KWD", '.', 40000000 },
		{ "12,5", "EUR", 0, 1250 },
		{ "1.200,50", "EUR", 0, 120050 },
		{ "0,500", "EUR", 0, 50 },
		{ ",5", "EUR", 0, 50 },
		{ "-.5", "USD", 0, -50 },
		{ "5.", "USD", 0, 500 },
		{ "12.345", "USD", 0, 0 },
		{ "1.500", "USD", '.', 150 },
		{ "5%", "USD", 0, 0 },
		{ "", "USD", 0, 0 },
		{ "10000000000001", "USD", 0, 0 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		int64_t minor;
		bool valid = typed_amount_parse(str_from_c(cases[i].text), cases[i].separator,
		                                str_from_c(cases[i].currency), &minor);

		assert_int_equal(valid, cases[i].minor != 0);
		if (valid)
			assert_int_equal(minor, cases[i].minor);
	}
}

static void money_has_signs(void **state)
{
	(void)state;
	must_read(TARGET "net,2027,\xc2\xa5 1250.50,\xef\xbf\xa5\xef\xbc\x97\n", "[125050,700,");
	must_read(TARGET "net,2027,1250.5 CNY,7\xe5\x85\x83\n", "[125050,700,");
	must_read(TARGET "net,2027,1.5\xe4\xb8\x87\xe5\x85\x83,0\n", "[1500000,0,");
	must_read(TARGET "net,2027,\xe2\x82\xac 7,0\n", "not an amount of the company's currency");
	must_read(TARGET "net,2027,7%,0\n", "not an amount of the company's currency");
	must_read("\xe5\x8d\x95\xe4\xbd\x8d\xef\xbc\x9a\xe4\xb8\x87\xe5\x85\x83,,\n" TARGET
	          "net,2027,7,0\n",
	          "a.csv:1: \"\xe5\x8d\x95\xe4\xbd\x8d\xef\xbc\x9a\xe4\xb8\x87\xe5\x85\x83\": "
	          "enter the full amounts");
	must_read("Plan (in TEUR)\n" TARGET "net,2027,7,0\n", "enter the full amounts");
}

static void other_columns_are_told_by_what_they_hold(void **state)
{
	(void)state;
	must_read("plan_id,version,level,rate,cap\nbase,1,1,3%,5000\n",
	          "a.csv:1: column cap: add a column named component to use it");
	must_read("No,plan_id,version,level,rate,note\n1,base,1,1,3%,x\n2,base,1,2,3%,7\n",
	          "column note: a plan sheet has no such column");
	must_read("target_id,measure,year,jan,Q1,Total\nteam:t-1,net,2027,1,3,12\n",
	          "column Total: not a field of target; left out");
	must_read("partner_id,Support fund\nd-1,2%\n", "\"fund_ppm\":20000");
	must_read("partner_id,Support fund\nd-1,5000\n", "with a percent sign");
	must_read("payee_id,team_id,level,phone\np-1,t-1,1,5551234\n", "column phone: not a field");
	must_read("payee_id,team_id,level,end date\np-1,t-1,1,2026-12-31\n",
	          "column end date: the heading is ambiguous");
	must_read("payee_id,Team,team_id,level\np-1,North,t-1,1\n",
	          "\"team_id\":\"t-1\"}]\n"
	          "a.csv:1: column Team: ignored, because team_id sets the same field");
	must_read("payee_id,team_id,team_id,level\np-1,t-1,t-1,1\n",
	          "column team_id: is there twice");
}

static void headings_are_those_of_offices(void **state)
{
	(void)state;
	must_read("\xe5\xb7\xa5\xe5\x8f\xb7,\xe5\xa7\x93\xe5\x90\x8d,\xe5\x9b\xa2\xe9\x98\x9f,"
	          "\xe8\x81\x8c\xe7\xba\xa7\n00101,Li,t-1,2\n",
	          "{\"kind\":\"person\",\"level\":2,\"name\":\"Li\",\"payee_id\":\"00101\",\"team_"
	          "id\":"
	          "\"t-1\"}");
	must_read("*Payee ID,Level *\n7,2\n",
	          "{\"kind\":\"person\",\"level\":2,\"payee_id\":\"7\"}");
	must_read("Personal-Nr.;Name;Team Nr;Stufe;G\xc3\x9cLTIG AB\n7;Li;t-1;2;1. M\xc3\xa4rz "
	          "2026\n",
	          "\"payee_id\":\"7\",\"team_id\":\"t-1\",\"valid_from\":\"2026-03-01\"");
	must_read("target_id,measure,M\xc3\x84RZ 2027,2027-04,Mai-27,6\xe6\x9c\x88,Okt.\n"
	          "team:t-1,leads,3,4,5,6,10\n",
	          "\"months\":[null,null,3,4,5,6,null,null,null,10,null,null],\"year\":2027");
	must_read("target_id,measure,year,Jan 2027\nteam:t-1,leads,2026,3\n",
	          "column Jan 2027: not in the year 2026");
	must_read("unit_id,\xe7\xb1\xbb\xe5\x9e\x8b\nhd,\xe5\xa4\xa7\xe5\x8c\xba\n",
	          "\"kind\":\"region\"");
}

static void rows_beside_the_records_are_left_out(void **state)
{
	static const char head[] = "payee_id,team_id,level\np-1,t-1,1\n%s,,\n";
	static const char *const others[] = { "Total", "Summe:", "\xe5\x90\x88 \xe8\xae\xa1",
		                              "t-1 Total", "Checked by: Li" };
	char text[256];

	(void)state;
	for (size_t i = 0; i < COUNT_OF(others); i++) {
		snprintf(text, sizeof(text), head, others[i]);
		must_read(text, "\"payee_id\":\"p-1\",\"team_id\":\"t-1\"}]\na.csv:3: a ");
	}
	must_read("partner_id,name\np-1,Total\n", "\"name\":\"Total\"");
	must_read("partner_id,name\np-1,Sign: red\n", "\"name\":\"Sign: red\"");
	must_read("payee_id,team_id,level\n,t-1,1\n", "\"payee_id\":null");
	must_read("Area,partner_id,name\nTotal Energies,p-1,Ann\n", "\"partner_id\":\"p-1\"");
	must_read("partner_id,name\ntotal,Total Energies\n", "\"partner_id\":\"total\"");
	must_read("payee_id,team_id,level,remark\n,t-1,1,tel.: 7\n", "\"payee_id\":null");
	must_read(TARGET "leads,2027,1,2\nTotal,leads,2027,1,2\n",
	          "\"year\":2027}],\"target_id\":"
	          "\"team:t-1\"}]\na.csv:3: a total");
	must_read("target_id,measure,year,jan\ncampaign:spring-q1,leads,2027,1\n",
	          "\"target_id\":\"campaign:spring-q1\"");
	must_read("plan_id,version,level,rate\nbonus-q1,1,1,2%\n", "\"plan_id\":\"bonus-q1\"");
}

static void dates_of_a_table_are_alike(void **state)
{
	(void)state;
	must_read("payee_id,valid_from,valid_to\np-1,01/02/2026,\np-2,,31/01/2026\n",
	          "\"valid_from\":\"2026-02-01\"");
	must_read("payee_id,valid_from,valid_to\np-1,01/02/2026,1/31/2026\n",
	          "\"valid_from\":\"2026-01-02\"");
	must_read("payee_id,valid_from,valid_to\np-1,01/02/2026,31.1.2026\n", "date is ambiguous");
	must_read("payee_id,valid_from,valid_to\np-1,01/02/2026,31/1/2026\np-2,,1/31/2026\n",
	          "date is ambiguous");
	must_read("payee_id,valid_from\np-1,\"soon\nor later\"\n",
	          "valid_from: \"soon...\": not a date");
}

/* From the day on which it begins, to the end of the one on which it ends. */
static void validity_is_of_whole_days(void **state)
{
	(void)state;
	must_read("payee_id,valid_from,valid_to\np-1,2026-01-05 09:30,2026-12-31 23:59:59\n",
	          "\"valid_from\":\"2026-01-05\",\"valid_to\":\"2027-01-01\"}]\n"
	          "a.csv:1: the times");
	must_read("payee_id,valid_from,last_day\np-1,2026-01-05T09:30:00+08:00,31/12/2026 17:00\n",
	          "\"last_day\":\"2026-12-31\",\"payee_id\":\"p-1\",\"valid_from\":"
	          "\"2026-01-05T09:30:00+08:00\"");
	must_read("payee_id,withdrawn\np-1,yes\np-2,\xe6\x98\xaf\np-3,nein\n",
	          "\"payee_id\":\"p-2\",\"withdrawn\":true},{\"kind\":\"person\",\"payee_id\":\"p-"
	          "3\","
	          "\"withdrawn\":false");
}

#define CELL(attributes, value) "<c " attributes "><v>" value "</v></c>"
#define ONE_TEXT(id) "<row r=\"2\">" id CELL("t=\"str\"", "t-1") "<c><v>1</v></c></row></sheetData>"

static void ids_are_what_cells_show(void **state)
{
	(void)state;
	must_read_sheet("", ONE_TEXT(CELL("s=\"1\"", "101")), "\"payee_id\":\"00101\"");
	must_read_sheet("", ONE_TEXT(CELL("s=\"1\"", "123456")), "\"payee_id\":\"123456\"");
	must_read_sheet("", ONE_TEXT(CELL("s=\"2\"", "42")), "\"payee_id\":\"P-042\"");
	must_read_sheet("", ONE_TEXT(CELL("s=\"3\"", "1234")), "\"payee_id\":\"1234\"");
	must_read_sheet("", ONE_TEXT(CELL("s=\"1\"", "7")), "\"payee_id\":\"7\"");
	must_read_sheet("", ONE_TEXT(CELL("s=\"1\"", "8")), "\"payee_id\":\"00008\"");
	must_read_sheet("", ONE_TEXT(CELL("t=\"str\"", "'0042")), "\"payee_id\":\"0042\"");
	must_read("payee_id,team_id,level\n'00042,t-1,1\n", "\"payee_id\":\"00042\"");
	must_read("payee_id,team_id,level\n\xef\xbc\x97,t-1,1\n", "\"payee_id\":\"7\"");
	must_read("payee_id,team_id,level\n\xef\xbc\x98,t-1,1\n", "\"payee_id\":\"\xef\xbc\x98\"");
}

static void a_mark_or_the_named_encoding_decides(void **state)
{
	(void)state;
	encoding = "GB18030";
	must_read("payee_id,team_id,level\n7,\xb1\xb1,1\n", "\"team_id\":\"\xe5\x8c\x97\"");
	must_read("\xef\xbb\xbfpayee_id,team_id,level\n7,Jos\xc3\xa9,1\n", "\"Jos\xc3\xa9\"");
	must_read("payee_id,team_id,level\n7,Jos\xc3\xa9,1\n", "also valid UTF-8");
	must_read("payee_id,team_id,level\n7,north,1\n", "\"north\"");
	encoding = "WINDOWS-1252";
	must_read("payee_id,team_id,level\n7,M\xc3\xbcller,1\n", "also valid UTF-8");
	must_read("payee_id,team_id,level\n7,M\xfcller,1\n", "M\xc3\xbcller");
	must_read("\xef\xbb\xbfpayee_id,team_id,level\n7,M\xfcller,1\n", "line 2 is not UTF-8");
	encoding = "utf8";
	must_read("payee_id,team_id,level\n7,M\xc3\xbcller,1\n", "M\xc3\xbcller");
	encoding = NULL;
}

static void amounts_of_records_are_money(void **state)
{
	(void)state;
	must_read("kind,payee_id,amount,recoverable\ndraw,p-1,\"3,000.00\",yes\n",
	          "\"amount\":300000");
}

static void escapes_are_signs(void **state)
{
	(void)state;
	must_read_sheet("", ONE_TEXT(CELL("t=\"str\"", "p_x0041_4_x000D_")),
	                "\"payee_id\":\"pA4\"");
	must_read_sheet("", ONE_TEXT(CELL("t=\"str\"", "a_x005F_x0041_")),
	                "\"payee_id\":\"a_x0041_\"");
	must_read_sheet("", ONE_TEXT(CELL("t=\"str\"", "_xD83D__xDE00__xD83D__x12")),
	                "\"payee_id\":\"\xf0\x9f\x98\x80_xD83D__x12\"");
}

static void formulas_have_results(void **state)
{
	static const char formula[] = "<c><f>40+2</f><v>42</v></c>";
	char row[512];

	(void)state;
	snprintf(row, sizeof(row), ONE_TEXT("%s"), formula);
	must_read_sheet("", row, "\"payee_id\":\"42\"");
	must_read_sheet("fullCalcOnLoad=\"1\"", row,
	                "a.xlsx, sheet People, cell A2: payee_id: \"=40+2\": a formula without");
	must_read_sheet("", ONE_TEXT("<c><f>40+2</f><v></v></c>"), "cell A2: payee_id: \"=40+2\"");
	must_read_sheet("", ONE_TEXT("<c t=\"str\"><f>\"\"</f><v></v></c>"), "\"payee_id\":null");
}

static void merged_cells_have_one_content(void **state)
{
	static const char rows[] =
		"<row r=\"2\"><c><v>1</v></c><c><v>7</v></c><c><v>1</v></c></row><row r=\"3\" "
		"hidden=\"1\"><c><v>2</v></c><c r=\"C3\"><v>2</v></c></row></sheetData><mergeCells>"
		"<mergeCell ref=\"%s\"/></mergeCells>";
	char text[512];

	(void)state;
	snprintf(text, sizeof(text), rows, "B2:B3");
	must_read_sheet("", text,
	                "{\"kind\":\"person\",\"level\":2,\"payee_id\":\"2\","
	                "\"team_id\":\"7\"}");
	must_read_sheet("", text, "sheet People: hidden rows were read, too: 1");
	snprintf(text, sizeof(text), rows, "A2:B2");
	must_read_sheet("", text, "cell B2: team_id: \"\": merged with the cell on its left");
	snprintf(text, sizeof(text), rows, "B2:B1048576");
	must_read_sheet("", text, "\"payee_id\":\"2\",\"team_id\":\"7\"");
	snprintf(text, sizeof(text), rows, "B7:XFD1048576");
	must_read_sheet("", text, "\"payee_id\":\"2\",\"team_id\":null");
}

static void code_fences_are_not_rows(void **state)
{
	(void)state;
	must_read("```csv\nproduct_id,name\ndesk,Desk\n```", "\"product_id\":\"desk\"}]");
	must_read("~~~\r\nproduct_id,name\r\ndesk,Desk\r\n~~~\r\n", "\"product_id\":\"desk\"}]");
	must_read("product_id,name\n~~~,\"a\n```\nb\"\n", "```\\nb\",\"product_id\":\"~~~\"}]");
}

static const struct CMUnitTest tests[] = {
	cmocka_unit_test(code_fences_are_not_rows),
	cmocka_unit_test(quotes_take_no_rows),
	cmocka_unit_test(numbers_of_a_table_are_alike),
	cmocka_unit_test(typed_amounts_are_read_like_cells),
	cmocka_unit_test(money_has_signs),
	cmocka_unit_test(other_columns_are_told_by_what_they_hold),
	cmocka_unit_test(headings_are_those_of_offices),
	cmocka_unit_test(rows_beside_the_records_are_left_out),
	cmocka_unit_test(dates_of_a_table_are_alike),
	cmocka_unit_test(validity_is_of_whole_days),
	cmocka_unit_test(ids_are_what_cells_show),
	cmocka_unit_test(a_mark_or_the_named_encoding_decides),
	cmocka_unit_test(amounts_of_records_are_money),
	cmocka_unit_test(escapes_are_signs),
	cmocka_unit_test(formulas_have_results),
	cmocka_unit_test(merged_cells_have_one_content),
	cmocka_unit_test(empty_is_told_from_absent),
};

int main(int argc, char **argv)
{
	if (argc == 1) {
		testing_begin();
		return testing_end(cmocka_run_group_tests(tests, NULL, NULL));
	}
	for (int i = 1; i < argc; i++) {
		if (i + 1 < argc && strcmp(argv[i], "--encoding") == 0)
			encoding = argv[++i];
		else if (i + 1 < argc && strcmp(argv[i], "--dates") == 0)
			must(rc_ok(date_order_read(argv[++i], &dates)));
		else
			print_file(argv[i]);
	}
	return 0;
}
