/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/reference_data/records/target_merge.h"

#include <inttypes.h>

#include "services/office/reference_data/records/merge.h"
#include "services/office/reference_data/records/succession.h"
#include "services/shared/aggregate_table.h"

#define MONTHS 12

int64_t target_total(const struct int_list *values)
{
	int64_t total = 0;

	for (uint32_t i = 0; i < values->count; i++)
		total += values->items[i];
	return total;
}

int64_t target_row_total(const struct target_defined_row *row)
{
	return row ? target_total(&row->months) : 0;
}

bool target_row_is_empty(const struct target_defined_row *row)
{
	return !target_total(&row->months) && !target_total(&row->weeks);
}

/* An omitted value equals 0. */
static bool has_same_values(const struct int_list *a, const struct int_list *b)
{
	for (uint32_t i = 0; i < a->count || i < b->count; i++)
		if ((i < a->count ? a->items[i] : 0) != (i < b->count ? b->items[i] : 0))
			return false;
	return true;
}

static bool has_same_unset_months(const struct target_defined_row *a,
                                  const struct target_defined_row *b)
{
	for (int month = 1; month <= MONTHS; month++)
		if (target_states_month(a, month) != target_states_month(b, month))
			return false;
	return true;
}

bool target_has_row(const struct target_defined *target, const struct target_defined_row *row)
{
	const struct target_defined_row *own = target_find_row(target, row->measure, row->year);

	return own && has_same_values(&own->months, &row->months) &&
	       has_same_values(&own->weeks, &row->weeks) && has_same_unset_months(own, row);
}

bool target_omits_year(const struct definition *target, int year)
{
	const json_t *rows = json_object_get(target->named, "rows");

	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		struct str measure = member_text(row, "measure");

		if (json_integer_value(json_object_get(row, "year")) == year &&
		    !str_eq_c(measure, "spend"))
			return false;
	}
	return json_array_size(rows) > 0;
}

/* ---- unset months ------------------------------------------------------------ */

json_t *target_json_month(const json_t *row, size_t index)
{
	const json_t *unset = json_object_get(row, "unset_months");
	json_t *value = json_array_get(json_object_get(row, "months"), index);

	for (size_t i = 0; !json_integer_value(value) && i < json_array_size(unset); i++)
		if (json_integer_value(json_array_get(unset, i)) == (json_int_t)index + 1)
			return json_false();
	return value ? value : json_false();
}

void target_json_set_month(json_t *row, size_t index, const json_t *value)
{
	json_t *unset = json_array();

	for (size_t i = 0; i < MONTHS; i++)
		if (i == index ? !json_is_integer(value) : json_is_false(target_json_month(row, i)))
			json_array_append_new(unset, json_integer((json_int_t)i + 1));
	json_array_set_new(json_object_get(row, "months"), index,
	                   json_integer(json_integer_value(value)));
	if (json_array_size(unset))
		json_object_set(row, "unset_months", unset);
	else
		json_object_del(row, "unset_months");
	json_decref(unset);
}

/* ---- withdrawn rows ---------------------------------------------------------- */

static json_t *zeros_new(unsigned count)
{
	json_t *zeros = json_array();

	while (count-- > 0)
		json_array_append_new(zeros, json_integer(0));
	return zeros;
}

void target_expand_withdrawals(json_t *record)
{
	const json_t *rows = json_object_get(record, "rows");
	const json_t *all = json_object_get(record, "withdrawn");

	for (size_t i = 0; i < json_array_size(rows); i++) {
		json_t *row = json_array_get(rows, i);

		if (!json_is_true(all) && !json_is_true(json_object_get(row, "withdrawn")))
			continue;
		json_object_set_new(row, "months", zeros_new(MONTHS));
		for (size_t month = 0; month < MONTHS; month++)
			target_json_set_month(row, month, json_false());
		json_object_set_new(row, "weeks", zeros_new(TARGET_WEEKS));
		json_object_set_new(row, "withdrawn", json_true());
	}
	if (json_array_size(rows))
		json_object_del(record, "withdrawn");
}

/* A mistyped year must not look like a successful removal. */
static void check_withdrawals(const struct definition *d, const struct target_defined *before,
                              struct findings *findings)
{
	const json_t *rows = json_object_get(d->named, "rows");

	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);
		const json_t *withdrawn = json_object_get(row, "withdrawn");
		struct str measure = member_text(row, "measure");
		int64_t year = json_integer_value(json_object_get(row, "year"));

		if (withdrawn && !json_is_boolean(withdrawn))
			findings_error(findings, d->where, "/rows/%zu/withdrawn: use true or false",
			               i);
		if (json_is_true(withdrawn) && !target_find_row(before, measure, year))
			findings_error(findings, d->where,
			               "cannot withdraw %.*s %" PRId64 ": %.*s has no such target",
			               STR_ARG(measure), year, STR_ARG(d->id));
	}
}

/* ---- merging ----------------------------------------------------------------- */

static void add_row(struct target_defined *target, const struct target_defined_row *row,
                    struct arena *arena)
{
	struct target_defined_row_list *rows = &target->rows;

	rows->items = arena_resize(arena, rows->items, rows->count * sizeof(*row),
	                           (rows->count + 1) * sizeof(*row));
	rows->items[rows->count++] = *row;
}

/* A replaced record still supplies rows, unless it was withdrawn or its replacement has ended. */
static bool supplies_rows(const struct chain *chain, const struct entry *entry, int64_t at_ms)
{
	const struct definition *own = entry->definition, *latest = own;

	for (const struct entry *newer = chain->newest; newer != entry; newer = newer->older) {
		const struct definition *d = newer->definition;

		if (d->withdrawn && d->from_ms <= at_ms)
			return false;
		if (!d->withdrawn && d->from_ms == own->from_ms && latest == own)
			latest = d;
	}
	return !own->withdrawn && at_ms < latest->to_ms;
}

/* Collects the rows that reference_target_row() finds: the latest valid_from takes precedence, and
 * then the latest publication. */
static struct target_defined effective_rows(const struct chain *chain, int64_t at_ms,
                                            struct arena *arena)
{
	struct target_defined all = { 0 };

	for (int64_t from_ms = at_ms, earlier_ms;; from_ms = earlier_ms) {
		earlier_ms = SINCE_EVER;
		for (const struct entry *e = chain->newest; e; e = e->older) {
			const struct definition *d = e->definition;
			const struct target_defined *target = d->record;

			if (d->from_ms < from_ms && d->from_ms > earlier_ms)
				earlier_ms = d->from_ms;
			if (d->from_ms != from_ms || !supplies_rows(chain, e, at_ms))
				continue;
			FOR_EACH (const struct target_defined_row, row, target->rows)
				if (!target_find_row(&all, row->measure, row->year))
					add_row(&all, row, arena);
		}
		if (from_ms == SINCE_EVER)
			return all;
	}
}

/* Only quotas read the rows of replaced records. For any other scope, merging those rows would
 * restore a target that was removed by omitting it, as releases before 0.4.0 allowed. */
static struct target_defined published_rows(const struct chain *history, const struct definition *d,
                                            struct arena *arena)
{
	const struct definition *current = chain_at(history, d->from_ms);

	if (str_starts(d->id, STR("payee:")) || str_starts(d->id, STR("partner:")))
		return effective_rows(history, d->from_ms, arena);
	return current ? *(const struct target_defined *)current->record
	               : (struct target_defined){ 0 };
}

static bool has_same_rows(const struct target_defined *a, const struct target_defined *b)
{
	bool same = a->rows.count == b->rows.count;

	for (uint32_t i = 0; same && i < a->rows.count; i++)
		same = target_has_row(a, &b->rows.items[i]);
	return same;
}

static void merge_record(const struct chain *history, struct definition *d, struct arena *arena,
                         struct findings *findings)
{
	const int64_t max_rows = kind_rows(d->kind)->max;
	const struct target_defined before = published_rows(history, d, arena);
	const struct target_defined *named = d->record;
	const struct definition *current = chain_at(history, d->from_ms);
	struct target_defined *merged = ARENA_COPY(arena, *named);
	uint32_t needed = before.rows.count;

	check_withdrawals(d, &before, findings);
	merged->rows = (struct target_defined_row_list){ 0 };
	for (uint32_t i = 0; i < named->rows.count; i++) {
		struct target_defined_row row = named->rows.items[i];
		const struct target_defined_row *old =
			target_find_row(&before, row.measure, row.year);

		if (old && !row.weeks.count)
			row.weeks = old->weeks;
		if (!target_total(&row.weeks))
			row.weeks = (struct int_list){ 0 };
		needed += !old;
		add_row(merged, &row, arena);
	}
	FOR_EACH (const struct target_defined_row, row, before.rows) {
		/* Rows of zeros are dropped only when the record runs out of space. */
		if (!target_find_row(named, row->measure, row->year) &&
		    (!target_row_is_empty(row) || needed <= max_rows))
			add_row(merged, row, arena);
	}
	if (merged->rows.count > max_rows)
		findings_error(findings, d->where,
		               "/rows: %.*s would have %u rows, and the limit is %" PRId64
		               "; withdraw the rows of past years first",
		               STR_ARG(d->id), merged->rows.count, max_rows);
	/* A different row order is not a change. */
	if (current && has_same_rows(merged, current->record))
		merged->rows = ((const struct target_defined *)current->record)->rows;
	d->record = merged;
}

void target_merge(const struct chain *chain, struct definition *definitions, unsigned count,
                  struct document *document, struct findings *findings)
{
	struct entry *entries = arena_alloc(&document->memory, count * sizeof(*entries));
	struct chain history = *chain;

	succession_sort(definitions, count, &document->scratch);
	for (unsigned i = 0; i < count; i++) {
		if (!definitions[i].withdrawn)
			merge_record(&history, &definitions[i], &document->memory, findings);
		chain_add(&history, &entries[i], &definitions[i], true);
	}
}
