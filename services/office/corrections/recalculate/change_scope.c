/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/recalculate/change_scope.h"

#include <string.h>

#include "common/base/limits.h"
#include "common/base/timestamp.h"
#include "common/reference/closing.h"
#include "common/reference/differences.h"
#include "common/reference/pay_rules.h"
#include "services/lib/replay/id_set.h"
#include "services/office/corrections/recalculate/term_effects.h"
#include "services/shared/fold.h"

struct scope_search {
	struct change_scope *scope;
	int64_t until_ms;         /* Later changes affect neither an order nor the current month. */
	struct reference earlier; /* The data that is being compared with the newest. */
	struct arena *arena;
	struct id_map levels;      /* The changed plans cover these levels. */
	struct id_map people;      /* The terms of these people and partners have changed. */
	struct id_map transferred; /* These people's managers can have other sales. */
	struct id_map changed_units, managed_units, target_units, manager_units;
	struct id_map target_scopes;
	bool has_named_target;
};

/* ---- the changed records ----------------------------------------------------- */

static bool note_terms(struct scope_search *s, const struct record_type *type,
                       const struct record_difference *d)
{
	if (d->from_ms >= s->until_ms || !record_terms_differ(type, d->before, d->after))
		return false;
	s->scope->terms_since_ms = MIN(s->scope->terms_since_ms, d->from_ms);
	return true;
}

/* A new person has no leads yet, and a person who leaves stays in the same units. */
static bool moves_person(const struct scope_search *s, const struct record_difference *d)
{
	struct placement placement = { d->id, .at_ms = d->from_ms };

	return reference_knows_payee(&s->earlier, d->id) &&
	       !units_equal(placement_units(&s->earlier, placement),
	                    placement_units(&s->scope->reference, placement));
}

static void note_person(void *self, const struct record_difference *d)
{
	const struct person_defined *before = d->before, *after = d->after;
	struct scope_search *s = self;

	if (!note_terms(s, &person_defined_type, d))
		return;
	id_map_get(&s->people, d->id);
	if (moves_person(s, d))
		s->scope->units_since_ms = MIN(s->scope->units_since_ms, d->from_ms);
	if (before && after && !str_eq(before->team_id, after->team_id))
		id_map_get(&s->transferred, d->id);
}

static struct str partner_payee(struct scope_search *s, struct str partner_id)
{
	return arena_join(s->arena, (struct str[]){ STR("partner:"), partner_id }, 2);
}

static void note_partner(void *self, const struct record_difference *d)
{
	struct scope_search *s = self;

	if (note_terms(s, &partner_defined_type, d))
		id_map_get(&s->people, partner_payee(s, d->id));
}

static void add_manager(struct scope_search *s, const struct unit_defined *unit)
{
	if (unit && unit->manager_id.ptr)
		id_map_get(&s->scope->payees, unit->manager_id);
}

static bool keeps_place(const struct unit_defined *before, const struct unit_defined *after)
{
	return before && after && str_eq(before->kind, after->kind) &&
	       str_eq(before->parent_id, after->parent_id);
}

/* A team is not an area, and an area has no manager. */
static bool changes_area(const struct unit_defined *before, const struct unit_defined *after)
{
	if (keeps_place(before, after))
		return false;
	return (before && !str_eq_c(before->kind, "team")) ||
	       (after && !str_eq_c(after->kind, "team"));
}

static void note_move(struct scope_search *s, const struct record_difference *d)
{
	bool is_new = !reference_knows_unit(&s->earlier, d->id);

	if (is_new)
		id_map_get(&s->scope->new_units, d->id);
	else
		s->scope->moves_units = true;
	if (!is_new || changes_area(d->before, d->after))
		s->scope->units_since_ms = MIN(s->scope->units_since_ms, d->from_ms);
}

static void note_unit(void *self, const struct record_difference *d)
{
	struct scope_search *s = self;

	if (!keeps_place(d->before, d->after))
		note_move(s, d);
	if (!note_terms(s, &unit_defined_type, d))
		return;
	id_map_get(&s->changed_units, d->id);
	s->scope->changes_areas |= changes_area(d->before, d->after);
	add_manager(s, d->before);
	add_manager(s, d->after);
}

static struct str level_key(const int64_t *level)
{
	return str_of((const char *)level, sizeof(*level));
}

static void add_levels(struct scope_search *s, const struct plan_defined *plan)
{
	for (uint32_t i = 0; plan && i < plan->rows.count; i++)
		id_map_get(&s->levels, level_key(&plan->rows.items[i].level));
}

static void note_plan(void *self, const struct record_difference *d)
{
	if (!note_terms(self, &plan_defined_type, d))
		return;
	add_levels(self, d->before);
	add_levels(self, d->after);
}

static void note_price(struct scope_search *s, const struct record_type *type,
                       const struct record_difference *d)
{
	if (d->from_ms < s->until_ms && record_terms_differ(type, d->before, d->after))
		s->scope->prices_since_ms = MIN(s->scope->prices_since_ms, d->from_ms);
}

static void note_product(void *self, const struct record_difference *d)
{
	note_price(self, &product_defined_type, d);
}

static void note_rate(void *self, const struct record_difference *d)
{
	struct scope_search *s = self;

	note_price(s, &exchange_rate_defined_type, d);
	if (d->before && d->after &&
	    record_terms_differ(&exchange_rate_defined_type, d->before, d->after))
		s->scope->rates_since_ms = MIN(s->scope->rates_since_ms, d->from_ms);
}

static bool has_row(const struct target_defined *target, const struct target_defined_row *like)
{
	for (uint32_t i = 0; target && i < target->rows.count; i++)
		if (record_digest(&target_defined_row_type, &target->rows.items[i], 0) ==
		    record_digest(&target_defined_row_type, like, 0))
			return true;
	return false;
}

/* Notes the years of the rows that the other record lacks. A day is added for the time zone. */
static void note_rows(struct scope_search *s, const struct target_defined *target,
                      const struct target_defined *other)
{
	for (uint32_t i = 0; target && i < target->rows.count; i++) {
		const struct target_defined_row *row = &target->rows.items[i];
		int32_t day = days_from_civil((struct civil_date){ (int32_t)row->year, 1, 1 });

		if (has_row(other, row))
			continue;
		s->scope->windows_since_ms =
			MIN(s->scope->windows_since_ms, (day - 1) * MS_PER_DAY);
		id_map_get(&s->target_scopes, target->target_id);
	}
}

static void note_target(void *self, const struct record_difference *d)
{
	note_rows(self, d->before, d->after);
	note_rows(self, d->after, d->before);
}

static void note_differences(struct scope_search *s, int64_t pin)
{
	const struct reference *ref = &s->scope->reference;

	s->earlier = (struct reference){ ref->store, pin, ref->logic_version };
	reference_each_difference(ref, pin, &person_defined_type, note_person, s);
	reference_each_difference(ref, pin, &partner_defined_type, note_partner, s);
	reference_each_difference(ref, pin, &unit_defined_type, note_unit, s);
	reference_each_difference(ref, pin, &plan_defined_type, note_plan, s);
	reference_each_difference(ref, pin, &product_defined_type, note_product, s);
	reference_each_difference(ref, pin, &exchange_rate_defined_type, note_rate, s);
	reference_each_difference(ref, pin, &target_defined_type, note_target, s);
}

/* ---- the payees -------------------------------------------------------------- */

static void add_person_by_level(void *self, const void *record)
{
	const struct person_defined *person = record;
	struct scope_search *s = self;

	if (id_map_find(&s->levels, level_key(&person->level)))
		id_map_get(&s->people, person->payee_id);
}

static void add_partner_by_level(void *self, const void *record)
{
	const struct partner_defined *partner = record;
	struct scope_search *s = self;

	if (partner->has_level && id_map_find(&s->levels, level_key(&partner->level)))
		id_map_get(&s->people, partner_payee(s, partner->partner_id));
}

static void note_managed_unit(void *self, const void *record)
{
	const struct unit_defined *unit = record;
	struct scope_search *s = self;

	if (unit->manager_id.ptr && id_map_find(&s->people, unit->manager_id))
		id_map_get(&s->managed_units, unit->unit_id);
}

static void add_affected_manager(void *self, const void *record)
{
	const struct unit_defined *unit = record;
	struct scope_search *s = self;

	if (id_map_find(&s->manager_units, unit->unit_id) ||
	    id_map_find(&s->target_units, unit->unit_id))
		add_manager(s, unit);
}

/* A formula can read the target of any scope that it names. */
static void find_named_target(void *self, const void *record)
{
	const struct plan_defined *plan = record;
	struct scope_search *s = self;

	FOR_EACH (const struct plan_defined_component, component, plan->components)
		FOR_EACH (const struct plan_defined_component_row, row, component->rows) {
			struct str text = row->formula.ptr ? row->formula : row->window_formula;

			FOR_EACH_IN_MAP (const struct str, scope, s->target_scopes) {
				struct str id = *scope, kind = str_split(&id, ':');
				struct str name = str_eq_c(kind, "company") ? kind : id;

				s->has_named_target |=
					text.ptr && memmem(text.ptr, text.len, name.ptr, name.len);
			}
		}
}

/* Only formulas and scores read the targets of units. */
static void add_target_owners(struct scope_search *s)
{
	const struct reference *ref = &s->scope->reference;
	bool reads_units = reference_has_window_formulas(ref) ||
	                   reference_plans_use(ref, USE_TEAM_SCORE, str_of(NULL, 0));

	FOR_EACH_IN_MAP (const struct str, scope, s->target_scopes) {
		struct str id = *scope, kind = str_split(&id, ':');
		struct str payee_id = str_eq_c(kind, "payee") ? id : *scope;

		if (reference_knows_payee(ref, payee_id))
			id_map_get(&s->scope->payees, payee_id);
		else if (reads_units)
			id_map_get(&s->target_units, id);
	}
	if (s->target_scopes.count)
		reference_each_from(ref, &plan_defined_type, INT64_MIN, find_named_target, s);
}

static bool has_any(const struct id_map *set, struct str_list ids)
{
	FOR_EACH (const struct str, id, ids)
		if (id_map_find(set, *id))
			return true;
	return false;
}

static void add_members(struct scope_search *s)
{
	const struct reference *ref = &s->scope->reference;
	struct str_list all = reference_participants(ref, s->arena).payees;

	FOR_EACH (const struct str, payee_id, all) {
		struct str_list units = reference_unit_history(ref, *payee_id, s->arena).ids;
		bool is_moved = id_map_find(&s->transferred, *payee_id) ||
		                has_any(&s->changed_units, units);

		if (is_moved || has_any(&s->managed_units, units))
			id_map_get(&s->scope->sellers, *payee_id);
		if (is_moved || s->has_named_target || has_any(&s->target_units, units))
			id_map_get(&s->scope->payees, *payee_id);
		for (uint32_t i = 0; is_moved && i < units.count; i++)
			id_map_get(&s->manager_units, units.items[i]);
	}
}

static void add_payees(struct scope_search *s)
{
	const struct reference *ref = &s->scope->reference;

	if (s->levels.count) {
		reference_each_from(ref, &person_defined_type, INT64_MIN, add_person_by_level, s);
		reference_each_from(ref, &partner_defined_type, INT64_MIN, add_partner_by_level, s);
	}
	FOR_EACH_IN_MAP (const struct str, payee_id, s->people) {
		id_map_get(&s->scope->sellers, *payee_id);
		id_map_get(&s->scope->payees, *payee_id);
	}
	add_target_owners(s);
	reference_each_from(ref, &unit_defined_type, INT64_MIN, note_managed_unit, s);
	add_members(s);
	reference_each_from(ref, &unit_defined_type, INT64_MIN, add_affected_manager, s);
}

static struct scope_search search_of(struct change_scope *scope, const struct reference *ref,
                                     struct arena *arena)
{
	const struct id_map none = ID_MAP(struct str, arena);

	*scope = (struct change_scope){ *ref,
		                        ref->pin,
		                        INT64_MAX,
		                        INT64_MAX,
		                        INT64_MAX,
		                        none,
		                        none,
		                        .units_since_ms = INT64_MAX,
		                        .rates_since_ms = INT64_MAX,
		                        .new_units = none };
	return (struct scope_search){ .scope = scope,
		                      .arena = arena,
		                      .levels = none,
		                      .people = none,
		                      .transferred = none,
		                      .changed_units = none,
		                      .managed_units = none,
		                      .target_units = none,
		                      .manager_units = none,
		                      .target_scopes = none };
}

struct change_scope change_scope_of(const struct reference *ref, int64_t previous_pin,
                                    int64_t now_ms, struct arena *arena)
{
	struct change_scope scope;
	struct scope_search s = search_of(&scope, ref, arena);

	scope.previous_pin = previous_pin;
	s.until_ms = MAX(now_ms + LIMIT_TIME_AHEAD_MS + 1,
	                 reference_month_end_ms(ref, business_day(ref, now_ms)));
	for (int64_t pin = previous_pin; pin < ref->pin;
	     pin = reference_store_next_end(ref->store, pin))
		note_differences(&s, pin);
	scope.windows_since_ms = MIN(scope.windows_since_ms, scope.terms_since_ms);
	if (scope.windows_since_ms != INT64_MAX)
		add_payees(&s);
	return scope;
}

/* Orders have no index by product, currency or area. */
struct order_range change_scope_orders(const struct change_scope *scope)
{
	int64_t since_ms = MIN(scope->terms_since_ms, scope->prices_since_ms);
	struct order_range range = { MAX(since_ms, 0), INT64_MAX,
		                     .archived_since_ms = MAX(since_ms, 0) };

	range.by_payee = scope->prices_since_ms == INT64_MAX && !scope->changes_areas;
	range.payees = id_set_list(&scope->sellers);
	return range;
}

bool change_scope_has_order(const struct change_scope *scope, const struct order *order)
{
	struct term_comparison c = { scope->reference, .after = scope->reference };

	for (c.before.pin = scope->previous_pin; c.before.pin < c.after.pin;
	     c.before.pin = reference_store_next_end(c.after.store, c.before.pin))
		if (order_term_effect(&c, order) != EFFECT_NONE)
			return true;
	return false;
}

bool change_scope_has_activity(const struct change_scope *scope, struct str payee_id,
                               struct str activity, int64_t at_ms)
{
	struct term_comparison c = { scope->reference, .after = scope->reference };

	for (c.before.pin = scope->previous_pin; c.before.pin < c.after.pin;
	     c.before.pin = reference_store_next_end(c.after.store, c.before.pin))
		if (activity_term_effect(&c, payee_id, activity, at_ms) != EFFECT_NONE)
			return true;
	return false;
}

static bool placement_differs(const struct reference *a, const struct reference *b,
                              struct placement placement)
{
	if (!placement.currency.ptr)
		return !units_equal(placement_units(a, placement), placement_units(b, placement));
	return !str_eq(reference_exchange_rate(a, placement.currency, placement.at_ms),
	               reference_exchange_rate(b, placement.currency, placement.at_ms));
}

bool change_scope_moves(const struct change_scope *scope, struct placement placement)
{
	struct reference earlier = scope->reference;

	for (earlier.pin = scope->previous_pin; earlier.pin < scope->reference.pin;
	     earlier.pin = reference_store_next_end(earlier.store, earlier.pin))
		if (placement_differs(&earlier, &scope->reference, placement))
			return true;
	return false;
}

/* Stored orders can name a manager or a team that has been replaced since. */
static void note_former_manager(void *self, const struct record_difference *d)
{
	if (d->before)
		note_managed_unit(self, d->before);
}

struct str_list sellers_crediting(const struct reference *ref, struct str payee_id,
                                  struct arena *arena)
{
	struct change_scope scope;
	struct scope_search s = search_of(&scope, ref, arena);

	id_map_get(&s.people, payee_id);
	for (int64_t pin = reference_store_next_end(ref->store, -1); pin < ref->pin;
	     pin = reference_store_next_end(ref->store, pin))
		reference_each_difference(ref, pin, &unit_defined_type, note_former_manager, &s);
	add_payees(&s);
	return id_set_list(&scope.sellers);
}
