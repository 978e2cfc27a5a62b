/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The run without faults: the logs that a run left behind, folded once more.
 *
 * Each worker's input is read from its beginning, and nothing dies, is lost or comes twice
 * meanwhile. Whatever Redis holds and whatever the workers sent must be the same, value for value:
 * events in the order of their shard, entries of blocks one by one, rows that are added up as sums.
 * What one worker sends stands in the next one's log, so this holds for loops too.
 */
#ifndef TALLY_TESTS_SIM_REFOLD_H
#define TALLY_TESTS_SIM_REFOLD_H

#include "tests/sim/world.h"

/* The workers end with NULL; entries of blocks are compared where their reader is among them.
 * Fails the run at the first difference. */
void refold_compare(struct sim_world *, const struct worker *const *);
/* The same as if nothing had been archived: the logs are folded without their archive records, and
 * where Redis has an offset, the document counts that stands there. */
void refold_compare_unarchived(struct sim_world *, const struct worker *const *);

#endif
