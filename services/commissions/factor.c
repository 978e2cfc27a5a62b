/* SPDX-License-Identifier: Apache-2.0 */
#include "services/commissions/factor.h"

#include "common/domain/money.h"

/* Publishing ensures that the plan has the source, and that its window contains the paying one. */
static const struct plan_defined_component *source_of(const struct window_change *change,
                                                      uint32_t index)
{
	return component_find(change->plan, change->component->factor->by.items[index]);
}

static const struct totals_window *source_window(const struct paying *p,
                                                 const struct window_change *change,
                                                 const struct plan_defined_component *source)
{
	static const struct totals_window empty;
	const struct totals_window_list *windows;
	struct period_name month;

	if (!source)
		return &empty;
	month = period_of(
		PERIOD_MONTH,
		window_end_day(p->ref, component_window(source), change->quota.end_day - 1) - 1);
	windows = &paying_totals(p, &month)->windows;
	for (uint32_t i = 0; i < windows->count; i++)
		if (str_eq(windows->items[i].component_id, source->component_id))
			return &windows->items[i];
	return &empty;
}

/* Returns the amount that the event adds to the source's window around the day. */
static int64_t pending_in(const struct paying *p, const struct pending_total *pending,
                          struct str source_id, int32_t day)
{
	for (; pending; pending = pending->next)
		if (str_eq(pending->component->component_id, source_id) &&
		    day < window_end_day(p->ref, component_window(pending->component),
		                         p->calendar.earned_day))
			return pending->amount;
	return 0;
}

/* Amounts from before the factor was published are in no day, and count as the earliest. */
static struct totals_part total_before(const struct totals_window *window, struct slice_key end)
{
	struct totals_part sum = { .total_minor = window->total_minor };

	for (uint32_t i = 0; i < window->parts.count; i++)
		sum.historic_minor += window->parts.items[i].historic_minor;
	for (uint32_t i = 0; i < window->days.count; i++) {
		if (day_precedes(&window->days.items[i], end))
			continue;
		sum.total_minor -= window->days.items[i].part.total_minor;
		sum.historic_minor -= window->days.items[i].part.historic_minor;
	}
	return sum;
}

static int64_t factor_at(const struct plan_defined_factor *factor,
                         const struct plan_defined_component *source, int64_t total, int64_t target)
{
	money_wide unit = component_counts_money(source) ? 1 : PIECE;

	for (uint32_t i = factor->bands.count; i-- > 1;) {
		const struct plan_defined_factor_band *band = &factor->bands.items[i];

		if (band->has_from_ppm
		            ? target > 0 && money_at_least(target, band->from_ppm) <= total
		            : band->from_minor * unit <= total)
			return band->factor_ppm;
	}
	return factor->bands.items[0].factor_ppm;
}

struct factor factor_select(const struct paying *p, const struct window_change *change,
                            struct slice_key end, const struct pending_total *pending)
{
	const struct plan_defined_factor *factor = change->component->factor;
	struct factor best = { 0 };

	end.earned_day = MIN(end.earned_day, change->quota.end_day);
	for (uint32_t i = 0; i < factor->by.count; i++) {
		const struct plan_defined_component *source = source_of(change, i);
		struct totals_part sum = total_before(source_window(p, change, source), end);
		int64_t more = pending_in(p, pending, factor->by.items[i], change->quota.first_day);
		struct factor own = { .by = i, .total = sum.total_minor + more };
		int64_t historic = sum.historic_minor + (change->historic ? more : 0);
		struct quota span;

		if (!source)
			continue;
		span = quota_for_source(&change->quota, source);
		if (factor->bands.items[0].has_from_ppm)
			own.target = quota_target(&span, source);
		own.factor_ppm = factor_at(factor, source, own.total, own.target);
		own.historic_ppm = best.historic_ppm = money_max(
			best.historic_ppm, factor_at(factor, source, historic, own.target));
		if (i == 0 || own.factor_ppm > best.factor_ppm)
			best = own;
	}
	return best;
}

int64_t factor_of_sum(const struct plan_defined_factor *factor, const struct quota *paying,
                      const struct plan_defined_component *source,
                      const struct totals_window *const windows[2])
{
	struct slice_key end = { paying->end_day, NO_SLICE };
	struct quota span = quota_for_source(paying, source);

	return factor_at(factor, source,
	                 total_before(windows[0], end).total_minor +
	                         total_before(windows[1], end).total_minor,
	                 quota_target(&span, source));
}

void factor_apply(const struct factor *factor, struct window_parts *parts)
{
	for (unsigned i = 0; i < parts->count; i++) {
		parts->all[i].factor_ppm = factor->factor_ppm;
		parts->historic[i].factor_ppm = factor->historic_ppm;
	}
}

bool factor_is_affected(const struct paying *p, const struct plan_defined_component *component,
                        int32_t day, const struct pending_total *pending)
{
	for (uint32_t i = 0; component->factor && i < component->factor->by.count; i++)
		if (pending_in(p, pending, component->factor->by.items[i], day) != 0)
			return true;
	return false;
}

struct totals_window factor_add_slices(const struct paying *p, const struct window_change *change)
{
	struct arena *arena = effects_arena(p->out);
	struct totals_window copy = change->was;
	struct totals_slice_list slices = { 0 };

	for (uint32_t i = 0; i < copy.slices.count; i++)
		LIST_APPEND(arena, slices, copy.slices.items[i]);
	for (uint32_t i = 0; i < change->component->factor->by.count; i++) {
		const struct totals_day_list *days =
			&source_window(p, change, source_of(change, i))->days;

		for (uint32_t k = 0;
		     k < days->count && days->items[k].earned_day < change->quota.end_day; k++)
			LIST_APPEND(arena, slices,
			            (struct totals_slice){
					    .earned_day = period_first_day(
						    PERIOD_MONTH, days->items[k].earned_day),
					    .dated_day = days->items[k].dated_day,
				    });
	}
	copy.slices = slices;
	return copy;
}
