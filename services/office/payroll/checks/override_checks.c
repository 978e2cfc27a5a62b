/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the organizational units whose overrides nobody earns, because their manager has left.
 *
 * An order keeps the managers of the day on which it was created, so only the orders that were
 * created after the departure matter. The aggregates of the units count those orders.
 */
#include "common/base/timestamp.h"
#include "common/reference/closing.h"
#include "common/reference/pay_rules.h"
#include "common/reference/schema.h"
#include "services/commissions/formula_window.h"
#include "services/office/payroll/close/close_state.h"
#include "services/scoreboard/row.h"

/* A late order is noticed if it belongs to one of this many closed months. */
#define CHECKED_CLOSED_MONTHS 12

/* The days on which a unit names a manager who has left. */
struct vacancy {
	struct str key;
	const struct unit_defined *unit;
	int32_t last_day;      /* This is the manager's last day. */
	struct str_list roles; /* The overrides count these roles. An absent one means sellers. */
	struct int_list days;
};

static bool pays_override(const struct plan_defined_component *component,
                          const struct pay_terms *terms)
{
	FOR_EACH (const struct plan_defined_component_row, row, component->rows)
		if ((!row->has_level || row->level == terms->level) &&
		    (!row->rating.ptr || str_eq(row->rating, terms->rating)))
			return component_credits(component, true);
	return false;
}

static bool has_override(const struct plan_defined *plan, const struct pay_terms *terms)
{
	FOR_EACH (const struct plan_defined_component, component, plan->components)
		if (pays_override(component, terms))
			return true;
	return false;
}

static void note_day(struct closing *c, const struct unit_defined *unit, int32_t day, int64_t at_ms,
                     struct id_map *vacancies)
{
	const struct reference *ref = &c->snapshot->reference;
	int64_t last_ms = reference_person_last_ms(ref, unit->manager_id, at_ms);
	const struct plan_defined *later_plan;
	struct vacancy *vacancy;
	struct pay_terms terms;
	int32_t last_day;

	if (last_ms == at_ms || last_ms == INT64_MIN ||
	    reference_terms(ref, unit->manager_id, last_ms, &terms) != REASON_NONE ||
	    !has_override(terms.plan, &terms))
		return;
	later_plan = reference_plan_for(ref, false, terms.level, terms.rating, at_ms);
	if (later_plan && !has_override(later_plan, &terms))
		return;
	last_day = zone_day(reference_zone(ref, last_ms), last_ms);
	vacancy =
		id_map_get(vacancies, arena_printf(vacancies->arena, "override\n%.*s\n%.*s\n%.10s",
	                                           STR_ARG(unit->unit_id),
	                                           STR_ARG(unit->manager_id), DATE_TEXT(last_day)));
	vacancy->unit = unit;
	vacancy->last_day = last_day;
	LIST_APPEND(vacancies->arena, vacancy->days, day);
	FOR_EACH (const struct plan_defined_component, component, terms.plan->components)
		if (pays_override(component, &terms) &&
		    !str_list_has(&vacancy->roles, component->role))
			LIST_APPEND(vacancies->arena, vacancy->roles, component->role);
}

/* The months that were paid before the upgrade are not searched. Nobody can decide an item between
 * offline closes, so each of them checks only its own month. */
static int32_t first_checked_day(const struct closing *c)
{
	struct reference upgraded = reference_at_activation(&c->snapshot->reference);
	struct reference closed = close_preview_reference(&c->preview);
	int32_t day = months_after(c->first_day, c->offline ? 0 : -CHECKED_CLOSED_MONTHS);

	return MAX(day, MAX(reference_open_day(&upgraded), reference_start_day(&closed)));
}

/* Returns the period that covers the vacancy's day with this index, and advances the index. A month
 * replaces its days if it is vacant throughout, or if the company keeps no daily aggregates. */
static struct str next_period(const struct closing *c, const struct int_list *days, uint32_t *index,
                              struct arena *arena)
{
	int32_t day = (int32_t)days->items[*index], end_day = period_end(PERIOD_MONTH, day);
	uint32_t end = *index;

	while (end < days->count && days->items[end] < end_day)
		end++;
	if ((int32_t)(end - *index) < end_day - period_first_day(PERIOD_MONTH, day) &&
	    reference_periods(&c->snapshot->reference) & 1U << PERIOD_DAY) {
		++*index;
		return period_in_arena(PERIOD_DAY, day, arena);
	}
	*index = end;
	return period_in_arena(PERIOD_MONTH, day, arena);
}

static struct rc has_orders(struct closing *c, const struct vacancy *vacancy, bool *out)
{
	SCOPED_ARENA(scratch, 16384);
	struct query q = query_on(c->session->reader, &scratch);
	struct record_reader records = closing_records(c);
	const struct figures **sales =
		arena_alloc(&scratch, sizeof(*sales) * vacancy->days.count * vacancy->roles.count);
	unsigned count = 0;

	for (uint32_t index = 0; index < vacancy->days.count;) {
		struct str period = next_period(c, &vacancy->days, &index, &scratch);

		FOR_EACH (const struct str, role, vacancy->roles)
			sales[count++] = records_query(
				&records, &q, role->ptr ? &role_sales_entity : &sales_entity,
				ROLE_KEY(KEY_SALES, *role, vacancy->unit->kind,
			                 vacancy->unit->unit_id, period));
	}
	TRY(query_run(&q));
	*out = false;
	for (unsigned i = 0; i < count; i++)
		*out |= sales[i]->orders || sales[i]->order_amount_minor;
	return OK;
}

static struct rc check_vacancy(struct closing *c, const struct vacancy *vacancy)
{
	const struct unit_defined *unit = vacancy->unit;
	struct open_item item = { .key = vacancy->key, .subject = unit->unit_id };
	bool has_sales;

	TRY(has_orders(c, vacancy, &has_sales));
	if (!has_sales)
		return OK;
	item.message = message_printf(
		c->session->memory,
		"Nobody earns the override on the sales of %s after %.10s, which was the last day "
		"of its manager %s. Publish the successor as its manager_id from %.10s, or remove "
		"manager_id from that date, or accept the item.",
		closing_label(c, unit->kind, unit->unit_id), DATE_TEXT(vacancy->last_day),
		closing_label(c, STR("payee"), unit->manager_id),
		DATE_TEXT((int32_t)vacancy->days.items[0]));
	closing_add_item(c, CLOSE_NO_RECIPIENT, item);
	return OK;
}

static void note_overrides(void *self, const struct plan_defined *plan)
{
	bool *has_overrides = self;

	FOR_EACH (const struct plan_defined_component, component, plan->components)
		*has_overrides |= component_credits(component, true);
}

struct rc closing_check_overrides(struct closing *c)
{
	const struct reference *ref = &c->snapshot->reference;
	struct id_map vacancies = ID_MAP(struct vacancy, c->session->memory);
	int32_t end_day = period_end(PERIOD_MONTH, c->first_day);
	bool has_overrides = false;

	reference_each_pay_rule(
		ref, 0, c->month_end_ms,
		&(struct pay_rule_visitor){ &has_overrides, .plan = note_overrides });
	for (int32_t day = first_checked_day(c); has_overrides && day < end_day; day++) {
		int64_t at_ms = snapshot_day_start_ms(c->snapshot, day + 1) - 1;
		const struct unit_defined *unit;

		for (unsigned place = 0; (unit = reference_next_unit(ref, at_ms, &place));)
			if (unit->manager_id.ptr)
				note_day(c, unit, day, at_ms, &vacancies);
	}
	FOR_EACH_IN_MAP (const struct vacancy, vacancy, vacancies)
		TRY(check_vacancy(c, vacancy));
	return OK;
}
