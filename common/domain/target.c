/* SPDX-License-Identifier: Apache-2.0 */
#include "common/domain/target.h"

#include "common/base/timestamp.h"
#include "common/domain/apportion.h"
#include "common/domain/calendar.h"

#define MONTHS 12
#define BUDGET_YEARS 3

bool scope_parse(struct str scope, struct str *kind, struct str *id)
{
	/* The first two fields of a measure are its scope's kind and ID. Pairs have no targets. */
	const struct field *fields = measure_type.fields;

	*id = scope;
	*kind = str_split(id, ':');
	return id->len > 0 && field_takes_text(&fields[0], *kind) &&
	       !memchr(kind->ptr, '+', kind->len) && field_takes_text(&fields[1], *id) &&
	       (!str_eq(*kind, STR("company")) || str_eq(*id, STR("all")));
}

const struct target_defined_row *target_find_row(const struct target_defined *target,
                                                 struct str measure, int64_t year)
{
	for (uint32_t i = 0; target && i < target->rows.count; i++)
		if (target->rows.items[i].year == year &&
		    str_eq(target->rows.items[i].measure, measure))
			return &target->rows.items[i];
	return NULL;
}

bool target_states_month(const struct target_defined_row *row, int month)
{
	for (uint32_t i = 0; row && i < row->unset_months.count; i++)
		if (row->unset_months.items[i] == month)
			return row->months.items[month - 1] != 0;
	return row != NULL;
}

int64_t target_of_month(const struct target_defined *target, struct str measure, int32_t day)
{
	struct civil_date date = civil_from_days(day);
	const struct target_defined_row *row = target_find_row(target, measure, date.year);

	return row ? row->months.items[date.month - 1] : 0;
}

/* An ISO week belongs to the year of its Thursday. */
static int32_t thursday_of(int32_t day)
{
	return day - day_of_week(day) + 3;
}

int32_t target_week_year(int32_t day)
{
	return civil_from_days(thursday_of(day)).year;
}

int64_t target_of_week(const struct target_defined *target, struct str measure, int32_t day)
{
	const struct target_defined_row *row =
		target_find_row(target, measure, target_week_year(day));
	int32_t thursday = thursday_of(day);
	uint32_t index = (uint32_t)(thursday - period_first_day(PERIOD_YEAR, thursday)) / 7;

	return row && index < row->weeks.count ? row->weeks.items[index] : 0;
}

/* Differences of this cumulative amount add up to the budget without rounding errors. */
static int64_t budget_before(const struct campaign_budget *budget, int32_t day)
{
	if (day > budget->last_day)
		return budget->amount_minor;
	return proportion(budget->amount_minor,
	                  day > budget->first_day ? day - budget->first_day : 0,
	                  budget->last_day - budget->first_day + 1);
}

static int64_t budget_of_month(const struct target_defined *target,
                               const struct campaign_budget *budget, int32_t first_day)
{
	int64_t published = target_of_month(target, STR("spend"), first_day);

	if (published)
		return published;
	return budget_before(budget, period_end(PERIOD_MONTH, first_day)) -
	       budget_before(budget, first_day);
}

int64_t target_whole_budget(const struct target_defined *target,
                            const struct campaign_budget *budget)
{
	int64_t sum = 0;

	for (int32_t day = period_first_day(PERIOD_MONTH, budget->first_day);
	     day <= budget->last_day; day = period_end(PERIOD_MONTH, day))
		sum += budget_of_month(target, budget, day);
	return sum;
}

static void add_budget_year(struct target_defined *target, const struct campaign_budget *budget,
                            int32_t year, struct arena *arena)
{
	const struct target_defined_row *published = target_find_row(target, STR("spend"), year);
	struct target_defined_row *row = target->rows.items;
	int64_t *months = arena_alloc(arena, MONTHS * sizeof(*months));
	int32_t day = days_from_civil((struct civil_date){ year, 1, 1 });

	for (unsigned i = 0; i < MONTHS; i++, day = period_end(PERIOD_MONTH, day))
		months[i] = budget_of_month(target, budget, day);
	row += published ? published - row : target->rows.count++;
	row->measure = STR("spend");
	row->year = year;
	row->months = (struct int_list){ months, MONTHS, MONTHS };
}

const struct target_defined *target_with_budget(const struct target_defined *published,
                                                const struct campaign_budget *budget, int32_t day,
                                                struct arena *arena)
{
	uint32_t count = published ? published->rows.count : 0;
	struct target_defined *target;

	if (!budget)
		return published;
	target = arena_zalloc(arena, sizeof(*target));
	target->rows.items =
		arena_zalloc(arena, (count + BUDGET_YEARS) * sizeof(*target->rows.items));
	for (uint32_t i = 0; i < count; i++)
		target->rows.items[target->rows.count++] = published->rows.items[i];
	for (int32_t i = 0; i < BUDGET_YEARS; i++)
		add_budget_year(target, budget, civil_from_days(day).year - 1 + i, arena);
	return target;
}
