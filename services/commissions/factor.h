/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Selects a window's factor from the totals of the components that it names, called its sources.
 *
 * The view must contain the totals of the sources' last months. Nothing is changed or can fail.
 */
#ifndef TALLY_COMMISSIONS_FACTOR_H
#define TALLY_COMMISSIONS_FACTOR_H

#include "services/commissions/paying.h"
#include "services/commissions/window_parts.h"

struct factor {
	int64_t factor_ppm;
	int64_t historic_ppm; /* The factor that the events before payable_from would select alone. */
	int64_t by, total, target; /* The source that selected `factor_ppm`. */
};

/* Reads the totals that precede `end`. `pending` adds the event's own amounts, and can be NULL. */
struct factor factor_select(const struct paying *, const struct window_change *,
                            struct slice_key end, const struct pending_total *pending);
/* Returns the factor that the sum of two windows would select as the source. */
int64_t factor_of_sum(const struct plan_defined_factor *, const struct quota *paying,
                      const struct plan_defined_component *source,
                      const struct totals_window *const windows[2]);
void factor_apply(const struct factor *, struct window_parts *);
/* Returns true if the event changes a total that the component's window around the day reads. */
bool factor_is_affected(const struct paying *, const struct plan_defined_component *, int32_t day,
                        const struct pending_total *);
/* Returns a copy of the window with a further slice wherever a source has an amount, because the
 * pay can change there too. The copy is suitable only for slice_next(). */
struct totals_window factor_add_slices(const struct paying *, const struct window_change *);

#endif
