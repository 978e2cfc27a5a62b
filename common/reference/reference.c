/* SPDX-License-Identifier: Apache-2.0 */
#include "common/reference/reference.h"

#include "common/base/array.h"
#include "common/domain/payee.h"
#include "common/domain/target.h"
#include "common/reference/store.h"

#define UNITS_DEEP 3 /* team, city, region */

/* ---- one record ----------------------------------------------------------- */

const void *store_record(const struct reference *ref, enum kind kind, struct str id, int64_t at_ms)
{
	return timeline_at(store_find(ref->store, kind, id), ref->pin, at_ms);
}

const struct person_defined *reference_person(const struct reference *ref, struct str payee_id,
                                              int64_t at_ms)
{
	return store_record(ref, KIND_PERSON, payee_id, at_ms);
}

int64_t reference_person_last_ms(const struct reference *ref, struct str payee_id, int64_t at_ms)
{
	return timeline_last_ms(store_find(ref->store, KIND_PERSON, payee_id), ref->pin, at_ms);
}

const struct partner_defined *reference_partner(const struct reference *ref, struct str partner_id,
                                                int64_t at_ms)
{
	return store_record(ref, KIND_PARTNER, partner_id, at_ms);
}

const struct product_defined *reference_product(const struct reference *ref, struct str product_id,
                                                int64_t at_ms)
{
	return store_record(ref, KIND_PRODUCT, product_id, at_ms);
}

struct str reference_exchange_rate(const struct reference *ref, struct str currency, int64_t at_ms)
{
	const struct exchange_rate_defined *record =
		store_record(ref, KIND_EXCHANGE_RATE, currency, at_ms);

	return record ? record->rate : str_of(NULL, 0);
}

const struct calendar_defined *reference_calendar(const struct reference *ref, int64_t at_ms)
{
	return store_record(ref, KIND_CALENDAR, STR("all"), at_ms);
}

const struct deadline_defined *reference_deadline(const struct reference *ref, struct str step,
                                                  int64_t at_ms)
{
	return store_record(ref, KIND_DEADLINE, step, at_ms);
}

const struct routing_defined *reference_routing(const struct reference *ref, int64_t at_ms)
{
	return store_record(ref, KIND_ROUTING, STR("all"), at_ms);
}

const struct rota_defined *reference_rota(const struct reference *ref, struct str rota_id,
                                          int64_t at_ms)
{
	return store_record(ref, KIND_ROTA, rota_id, at_ms);
}

const struct protection_defined *reference_protection(const struct reference *ref,
                                                      struct str category, int64_t at_ms)
{
	const void *own = store_record(ref, KIND_PROTECTION, category, at_ms);

	return own ? own : store_record(ref, KIND_PROTECTION, STR("all"), at_ms);
}

const struct policy_defined *reference_policy(const struct reference *ref, int64_t at_ms)
{
	return store_record(ref, KIND_POLICY, STR("all"), at_ms);
}

const struct target_defined *reference_target(const struct reference *ref, struct str scope,
                                              int64_t at_ms)
{
	return store_record(ref, KIND_TARGET, scope, at_ms);
}

struct target_key {
	struct str measure;
	int64_t year;
};

static bool has_target_row(const void *target, const void *target_key)
{
	const struct target_key *key = target_key;

	return target_find_row(target, key->measure, key->year) != NULL;
}

const struct target_defined_row *reference_target_row(const struct reference *ref, struct str scope,
                                                      struct str measure, int64_t year,
                                                      int64_t at_ms)
{
	const struct target_key target_key = { measure, year };
	const struct target_defined *target =
		timeline_fitting(store_find(ref->store, KIND_TARGET, scope), ref->pin, at_ms,
	                         has_target_row, &target_key);

	return target_find_row(target, measure, year);
}

const struct contest_defined *reference_contest(const struct reference *ref, struct str contest_id,
                                                int64_t at_ms)
{
	return store_record(ref, KIND_CONTEST, contest_id, at_ms);
}

const struct pool_defined *reference_pool(const struct reference *ref, int64_t at_ms)
{
	return store_record(ref, KIND_POOL, STR("all"), at_ms);
}

const struct draw_defined *reference_draw(const struct reference *ref, struct str payee_id,
                                          int64_t at_ms)
{
	return store_record(ref, KIND_DRAW, payee_id, at_ms);
}

const struct kpi_defined *reference_kpi(const struct reference *ref, struct str kpi_id,
                                        int64_t at_ms)
{
	return kpi_id.ptr ? store_record(ref, KIND_KPI, kpi_id, at_ms) : NULL;
}

/* ---- iteration -------------------------------------------------------------- */

bool reference_has_targets(const struct reference *ref)
{
	return ref->store->has_targets;
}

static const void *next_record(const struct timelines *list, const struct reference *ref,
                               int64_t at_ms, unsigned *place)
{
	const void *record = NULL;

	while (!record && *place < list->count)
		record = timeline_at(list->items[(*place)++], ref->pin, at_ms);
	return record;
}

void reference_each_from(const struct reference *ref, const struct record_type *type, int64_t at_ms,
                         void (*visit)(void *self, const void *record), void *self)
{
	const struct timelines *all = store_timelines(ref->store, type);

	for (unsigned i = 0; i < all->count; i++) {
		const struct timeline *timeline = all->items[i];
		const void *current = timeline_at(timeline, ref->pin, at_ms);

		if (current)
			visit(self, current);
		for (unsigned n = 0; n < timeline->span_count; n++) {
			const struct version *later = span_version(&timeline->spans[n], ref->pin);
			int64_t from_ms = timeline->spans[n].from_ms;

			if (later && from_ms > at_ms &&
			    timeline_version_end(timeline, later, ref->pin) > from_ms)
				visit(self, later->record);
		}
	}
}

const struct rule_defined *reference_next_rule(const struct reference *ref, int64_t at_ms,
                                               unsigned *place)
{
	return next_record(&ref->store->of_kind[KIND_RULE], ref, at_ms, place);
}

const struct contest_defined *reference_next_contest(const struct reference *ref, int64_t at_ms,
                                                     unsigned *place)
{
	return next_record(&ref->store->of_kind[KIND_CONTEST], ref, at_ms, place);
}

const struct scorecard_defined *reference_next_scorecard(const struct reference *ref, int64_t at_ms,
                                                         unsigned *place)
{
	return next_record(&ref->store->of_kind[KIND_SCORECARD], ref, at_ms, place);
}

const struct kpi_defined *reference_next_kpi(const struct reference *ref, int64_t at_ms,
                                             unsigned *place)
{
	return next_record(&ref->store->of_kind[KIND_KPI], ref, at_ms, place);
}

int64_t reference_scorecard_since_ms(const struct reference *ref, struct str scorecard_id)
{
	const struct timeline *timeline = store_find(ref->store, KIND_SCORECARD, scorecard_id);

	return timeline ? timeline->since_ms : INT64_MAX;
}

/* ---- units ---------------------------------------------------------------- */

const struct unit_defined *reference_next_unit(const struct reference *ref, int64_t at_ms,
                                               unsigned *place)
{
	return next_record(&ref->store->of_kind[KIND_UNIT], ref, at_ms, place);
}

/* Walks up from the person's unit. Levels can be skipped, so each unit's own kind is used. */
struct units reference_units(const struct reference *ref, struct str team_id, int64_t at_ms)
{
	struct units units = { .team_id = team_id };
	struct str id = team_id;

	for (unsigned deep = 0; deep < UNITS_DEEP && id.ptr; deep++) {
		const struct unit_defined *unit = store_record(ref, KIND_UNIT, id, at_ms);

		if (!unit)
			break;
		if (deep == 0)
			units.team_id = str_of(NULL, 0);
		if (str_eq(unit->kind, STR("team")))
			units.team_id = unit->unit_id;
		else if (str_eq(unit->kind, STR("city")))
			units.city_id = unit->unit_id;
		else
			units.region_id = unit->unit_id;
		id = unit->parent_id;
	}
	return units;
}

struct str reference_manager(const struct reference *ref, struct str unit_id, int64_t at_ms)
{
	const struct unit_defined *unit =
		unit_id.ptr ? store_record(ref, KIND_UNIT, unit_id, at_ms) : NULL;

	return unit ? unit->manager_id : str_of(NULL, 0);
}

struct str reference_fund(const struct reference *ref, struct str team_id, int64_t at_ms)
{
	const struct unit_defined *team = store_record(ref, KIND_UNIT, team_id, at_ms);

	if (!team)
		return str_of(NULL, 0);
	return team->fund_id.ptr ? team->fund_id : team->manager_id;
}

/* ---- names and months ----------------------------------------------------- */

struct str reference_name(const struct reference *ref, struct str scope_kind, struct str id)
{
	static const struct {
		const char *scope_kind;
		unsigned kind;
		size_t name;
	} named[] = {
		{ "payee", KIND_PERSON, offsetof(struct person_defined, name) },
		{ "team", KIND_UNIT, offsetof(struct unit_defined, name) },
		{ "city", KIND_UNIT, offsetof(struct unit_defined, name) },
		{ "region", KIND_UNIT, offsetof(struct unit_defined, name) },
		{ "channel", KIND_CHANNEL, offsetof(struct channel_defined, name) },
		{ "partner", KIND_PARTNER, offsetof(struct partner_defined, name) },
		{ "project", KIND_PROJECT, offsetof(struct project_defined, name) },
		{ "product", KIND_PRODUCT, offsetof(struct product_defined, name) },
		{ "segment", KIND_SEGMENT, offsetof(struct segment_defined, name) },
	};

	for (size_t i = 0; i < ARRAY_LENGTH(named); i++) {
		const char *record;

		if (!str_eq_c(scope_kind, named[i].scope_kind))
			continue;
		record = timeline_latest(store_find(ref->store, named[i].kind, id), ref->pin);
		if (record)
			return *(const struct str *)(const void *)(record + named[i].name);
	}
	return str_eq(scope_kind, STR("payee")) && payee_partner(id).ptr
	               ? reference_name(ref, STR("partner"), payee_partner(id))
	               : str_of(NULL, 0);
}

struct reference reference_at_close(const struct reference *ref, int32_t day)
{
	struct reference then = *ref;

	for (unsigned i = ref->store->closing_count; i-- > 0;)
		if (ref->store->closings[i].offset <= ref->pin &&
		    ref->store->closings[i].open_day > day)
			then.pin = ref->store->closings[i].offset;
	return then;
}

int32_t reference_open_day(const struct reference *ref)
{
	for (unsigned i = ref->store->closing_count; i-- > 0;)
		if (ref->store->closings[i].offset <= ref->pin)
			return ref->store->closings[i].open_day;
	return INT32_MIN;
}
