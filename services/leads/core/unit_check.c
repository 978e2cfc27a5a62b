/* SPDX-License-Identifier: Apache-2.0 */
#include "services/leads/core/unit_check.h"

#include "services/shared/area.h"

void unit_check_keep_pin(const struct customer_context *ctx, const struct pinned_count *count)
{
	*count->has_pin = count->placement.payee_id.ptr != NULL;
	*count->pin = *count->has_pin ? ctx->ref->pin : 0;
}

struct units pinned_count_units(const struct reference *ref, const struct pinned_count *count)
{
	struct reference then = counting_reference(ref, *count->has_pin, *count->pin);

	return placement_units(&then, count->placement);
}

static bool must_correct(struct unit_check *check, struct placement placement)
{
	if (check->ctx)
		check->has_moved = true;
	else
		check->outdated.visit(check->outdated.self, placement);
	return check->ctx != NULL;
}

bool unit_check_must_move(struct unit_check *check, struct placement placement, struct units stored,
                          struct units wanted)
{
	return !units_equal(stored, wanted) && must_correct(check, placement);
}

int64_t unit_check_conversion(struct unit_check *check, struct conversion conversion,
                              struct stated_amount stated, int64_t stored_minor)
{
	struct placement rate = { .at_ms = conversion.rate_at_ms, .currency = stated.currency };
	int64_t change_minor =
		conversion_repeat(check->ref, conversion, stated, stored_minor) - stored_minor;

	return change_minor && must_correct(check, rate) ? change_minor : 0;
}

bool unit_check_must_repin(struct unit_check *check, const struct pinned_count *count)
{
	return unit_check_must_move(check, count->placement, pinned_count_units(check->ref, count),
	                            placement_units(check->ref, count->placement));
}

bool unit_check_must_move_area(struct unit_check *check, struct str area_id, int64_t at_ms,
                               const struct area *stored)
{
	struct area wanted = area_at(check->ref, area_id, at_ms);

	return unit_check_must_move(check, (struct placement){ .unit_id = area_id, .at_ms = at_ms },
	                            area_units(stored), area_units(&wanted));
}

void scope_move_units(const struct customer_context *ctx, struct prospect_scope *stored,
                      struct units units, const struct lead_figures *counts)
{
	scope_uncount(ctx, stored, counts);
	scope_set_units(stored, units);
	*stored = scope_keep(ctx, stored);
	scope_count(ctx, stored, counts);
}

void unit_check_scope(struct unit_check *check, struct prospect_scope *stored, int64_t at_ms,
                      const struct lead_figures *counts)
{
	struct placement placement = { stored->payee_id, .at_ms = at_ms };
	struct units wanted = placement_units(check->ref, placement);

	if (unit_check_must_move(check, placement, UNITS_OF(stored), wanted))
		scope_move_units(check->ctx, stored, wanted, counts);
}
