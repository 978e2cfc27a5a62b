/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/record_tables/target_years.h"

#include "common/base/array.h"
#include "common/domain/target.h"

#define MONTHS 12
#define QUARTERS 4

static const char *const period_lists[] = { "months", "weeks" };

/* Returns the first column of the next year, or NULL. The periods must be in chronological order,
 * with a step of at most a quarter at the turn of the year. Other orders are within one year. */
static struct table_column *find_new_year(const struct table_header *h, enum column_role role)
{
	unsigned per_year = role == COLUMN_WEEK ? TARGET_WEEKS : MONTHS;
	struct table_column *first = NULL, *last = NULL, *found = NULL;

	for (struct table_column *column = h->columns; column < h->columns + h->count; column++) {
		if (column->role != role)
			continue;
		if (last && column->period < last->period) {
			unsigned step = column->period + per_year - last->period;

			if (found || step > per_year / QUARTERS ||
			    (column->year && column->year == last->year))
				return NULL;
			found = column;
		}
		first = first ? first : column;
		last = column;
	}
	return found && last->period < first->period ? found : NULL;
}

bool target_years_mark(struct table_header *h, struct str where, struct findings *findings)
{
	bool any = false;

	for (enum column_role role = COLUMN_MONTH; role <= COLUMN_WEEK; role++) {
		struct table_column *column = find_new_year(h, role);

		if (!column)
			continue;
		any = true;
		if (!column->year)
			findings_warning(findings, where,
			                 "column %s and the columns after it are read as the year "
			                 "after the row's year",
			                 column->heading);
		for (; column < h->columns + h->count; column++)
			column->next_year |= column->role == role;
	}
	return any;
}

json_t *target_years_split_new(const struct table_header *h, json_t *item)
{
	json_t *next = json_deep_copy(item), *year = json_object_get(next, "year");

	if (json_integer_value(year) < INT32_MAX)
		json_integer_set(year, json_integer_value(year) + 1);
	FOR_EACH_N (const struct table_column, column, h->columns, h->count)
		if (column->role == COLUMN_MONTH || column->role == COLUMN_WEEK)
			json_array_set(json_object_get(column->next_year ? item : next,
			                               period_lists[column->role == COLUMN_WEEK]),
			               column->period - 1, json_null());
	return next;
}

static bool have_same(const json_t *a, const json_t *b, const char *member)
{
	return json_equal(json_object_get(a, member), json_object_get(b, member));
}

/* An empty cell is false, and removes the month's target. */
static bool is_given(const json_t *period)
{
	return json_is_integer(period) || json_is_false(period);
}

/* Returns false if both items have a value for the same period. */
static bool fill_omitted(json_t *into, const json_t *item)
{
	for (size_t list = 0; list < ARRAY_LENGTH(period_lists); list++) {
		json_t *to = json_object_get(into, period_lists[list]);
		const json_t *from = json_object_get(item, period_lists[list]);

		for (size_t i = 0; i < json_array_size(from); i++) {
			if (!is_given(json_array_get(from, i)))
				continue;
			if (is_given(json_array_get(to, i)))
				return false;
			json_array_set(to, i, json_array_get(from, i));
		}
	}
	return true;
}

/* An item that overlaps another is appended, so that publishing rejects it as a duplicate. */
void target_years_append(json_t *items, json_t *item)
{
	for (size_t i = 0; i < json_array_size(items); i++) {
		json_t *other = json_array_get(items, i);

		if (have_same(other, item, "measure") && have_same(other, item, "year") &&
		    fill_omitted(other, item))
			return;
	}
	json_array_append(items, item);
}
