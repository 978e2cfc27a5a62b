/* SPDX-License-Identifier: Apache-2.0 */
/* /api/v1/people and /api/v1/quotas: the published people, their logins, and any scope's quotas. */
#include "common/domain/kpi.h"
#include "services/dashboard/auth/users.h"
#include "services/dashboard/views/view.h"
#include "services/lib/text/currency.h"
#include "services/office/record_tables/score_unit.h"
#include "services/shared/aggregate_table.h"

#define LOOKAHEAD_MS ((int64_t)3660 * MS_PER_DAY)

/* Somebody who has left or has not started yet is described by their latest record. */
static void put_person(struct view *v, struct str id)
{
	const struct person_defined *person = reference_person(v->reference, id, v->now_ms);
	int64_t horizon_ms = v->now_ms + LOOKAHEAD_MS;
	int64_t last_ms = reference_person_last_ms(v->reference, id, horizon_ms);

	view_put_id(v, STR("payee"), id);
	json_put_bool(&v->json, "active", person != NULL);
	if (!person && last_ms != INT64_MIN)
		person = reference_person(v->reference, id, last_ms);
	if (!person)
		return;
	view_put_related(v, "team_id", "team_name", "team", person->team_id);
	json_put_i64(&v->json, "level", person->level);
	json_put_optional(&v->json, "rating", person->rating);
	if (last_ms != horizon_ms && last_ms != INT64_MIN)
		view_put_business_day(v, "last_day", last_ms);
}

struct rc view_people(struct view *v)
{
	struct str_list ids = snapshot_ids(v->snapshot, STR("payee"), v->arena);

	json_put_i64(&v->json, "total", ids.count);
	for (int64_t i = view_open_rows(v); i < view_page_end(v, ids.count); i++) {
		json_open(&v->json, '{');
		put_person(v, ids.items[i]);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
	return OK;
}

/* The values are written as in a spreadsheet, so that a form can publish them again. */
static void put_values(struct view *v, const char *name, struct str measure,
                       const struct int_list *values, struct str currency)
{
	unsigned decimals = aggregate_is_money(measure) ? currency_decimals(currency) : 0;

	json_put_open(&v->json, name, '[');
	for (uint32_t i = 0; i < values->count; i++)
		json_str(&v->json,
		         kpi_of_measure(measure).ptr
		                 ? score_unit_text(score_unit_of_kpi(NULL), values->items[i],
		                                   v->arena)
		                 : fixed_point_text(v->arena, values->items[i], decimals));
	json_close(&v->json, ']');
}

static void put_quotas(struct view *v, struct str kind, struct str id)
{
	const struct company_defined *company = reference_company(v->reference, v->now_ms);
	const struct target_defined *target = reference_target(
		v->reference, arena_printf(v->arena, "%.*s:%.*s", STR_ARG(kind), STR_ARG(id)),
		v->now_ms);

	json_put_i64(&v->json, "reference_version", v->reference->pin);
	json_put_open(&v->json, "quotas", '[');
	for (uint32_t i = 0; company && target && i < target->rows.count; i++) {
		const struct target_defined_row *row = &target->rows.items[i];

		json_open(&v->json, '{');
		json_put_str(&v->json, "measure", row->measure);
		json_put_i64(&v->json, "year", row->year);
		put_values(v, "months", row->measure, &row->months, company->currency);
		if (row->unset_months.count) {
			json_put_open(&v->json, "unset_months", '[');
			FOR_EACH (const int64_t, month, row->unset_months)
				json_i64(&v->json, *month);
			json_close(&v->json, ']');
		}
		if (row->weeks.count)
			put_values(v, "weeks", row->measure, &row->weeks, company->currency);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
}

struct rc view_quotas(struct view *v)
{
	put_quotas(v, v->route->kind, v->route->id);
	return OK;
}

static void put_logins(struct view *v, struct str id)
{
	json_put_open(&v->json, "logins", '[');
	FOR_EACH_IN_MAP (const struct user, user, v->users->by_login) {
		if (!str_eq(user->payee_id, id))
			continue;
		json_open(&v->json, '{');
		json_put_str(&v->json, "login", user->login);
		user_roles_put(user->roles, &v->json);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
}

static void put_record(void *self, const void *record)
{
	struct view *v = self;
	const struct person_defined *person = record;

	if (!str_eq(person->payee_id, v->route->id) || !person->has_valid_from_ms)
		return;
	json_open(&v->json, '{');
	json_put_time(&v->json, "valid_from", person->valid_from_ms);
	view_put_business_day(v, "first_day", person->valid_from_ms);
	json_put_bool(&v->json, "scheduled", person->valid_from_ms > v->now_ms);
	json_put_optional(&v->json, "name", person->name);
	view_put_related(v, "team_id", "team_name", "team", person->team_id);
	json_put_i64(&v->json, "level", person->level);
	json_put_optional(&v->json, "rating", person->rating);
	json_close(&v->json, '}');
}

struct rc view_person(struct view *v)
{
	struct str_list ids = snapshot_ids(v->snapshot, STR("payee"), v->arena);
	struct str id = v->route->id;

	if (!str_list_has(&ids, id))
		return view_problem(v, 404, "Not found", "there is no person %.*s", STR_ARG(id));
	put_person(v, id);
	json_put_open(&v->json, "records", '[');
	reference_each_from(v->reference, &person_defined_type, INT64_MIN, put_record, v);
	json_close(&v->json, ']');
	put_quotas(v, STR("payee"), id);
	if (v->users)
		put_logins(v, id);
	return OK;
}
