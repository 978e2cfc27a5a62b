/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Converts a sheet into reference records, in the same JSON form that a file would contain.
 *
 * A row is a header if it names an ID field such as payee_id. Rows above the first header are
 * titles. The rows of one plan, target, scorecard or product are combined into one record.
 * Ambiguous cells are reported as errors.
 */
#ifndef TALLY_RECORD_TABLES_TABLE_H
#define TALLY_RECORD_TABLES_TABLE_H

#include <jansson.h>

#include "services/lib/sheets/sheet.h"
#include "services/lib/sheets/written_date.h"
#include "services/lib/text/findings.h"
#include "services/lib/text/kind.h"

/* A form of the dashboard sends its values as a file whose name has this ending. */
#define TABLE_FORM_SUFFIX ".form"

struct company_defined;

struct table_reading {
	const char *file; /* The file name for messages. */
	enum date_order dates;
	struct str currency;                   /* The company's currency, if it is known. */
	const struct company_defined *company; /* This is optional; see company_words.h. */
	struct findings *findings;
	/* If set, an empty cell becomes null, so that it differs from an omitted column. A
	 * target's empty month is false, and an omitted month is null. */
	bool empty_is_null;
	/* Sheets once gave thresholds in minor units in this installation, so a threshold whose
	 * unit has changed is read only from a table with a format column. */
	bool has_ambiguous_units;
	void *self;
	/* The callback takes ownership of the record. `where` is in the sheet's arena. */
	void (*record)(void *self, json_t *record, struct str where);
	/* This optional callback checks whether an ID exists. A cell that displays 101 as 00101
	 * is read as 101 if only that ID exists. */
	bool (*knows)(void *self, struct str field, struct str id);
	/* This optional callback can respell the IDs of a row, before rows are combined. */
	void (*resolve)(void *self, json_t *row, struct str where, struct findings *);
	/* This optional callback returns the published record with this ID, or NULL. */
	const void *(*published)(void *self, const struct kind *, struct str id);
};

/* Returns the number of recognized columns in the first header, or 0 if there is no header. */
unsigned table_columns(const struct sheet *);
void table_read(const struct sheet *, const struct table_reading *);

/* These columns have no JSON equivalent: the rate as a percentage, and the last effective day. */
#define TABLE_RATE STR("rate")
#define TABLE_LAST_DAY "last_day"
#define TABLE_NO_LAST_DAY "none" /* This value removes a published last day. */
/* Returns true if the text is empty or is the currency's code, symbol or name. */
bool table_is_currency(struct str sign, struct str currency);
/* Returns true for a scorecard field whose unit depends on its row (see score_unit.h). */
bool table_is_score(const struct kind *, const struct field *);

#endif
