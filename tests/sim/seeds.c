/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Seeds that are run again at every test. A new one goes to the end of its part,
 * with the words of what it showed.
 */
#include "tests/sim/runs.h"

const struct sim_seed sim_seeds[] = {
	/* Mutants that few seeds show: seeds of preset dev. Sanitizers make caches count their memory
	 * otherwise, so another build draws another run. */
	{ .app = "counter", .mutant = "gap_across_cursor", .seed = 30 },
	{ .app = "counter", .mutant = "keep_after_refusal", .seed = 12 },
	{ .app = "counter", .mutant = "no_own_wait", .seed = 325 },
	{ .app = "counter", .mutant = "late_answers", .seed = 97 },
	{ .app = "counter", .mutant = "no_idle_check", .seed = 117 },
	{ .app = "counter", .mutant = "load_without_compare", .seed = 310 },
	{ .app = "counter", .mutant = "torn_unmarked", .seed = 176 },
	{ .app = "counter", .mutant = "late_wipe", .seed = 4378 },
	{ .app = "counter", .mutant = "no_generation", .seed = 45 },
	{ .app = "counter", .mutant = "no_epochs", .seed = 9 },
	{ .app = "counter", .mutant = "epochs_before_metadata", .seed = 84 },
	{ .app = "counter", .mutant = "cursor_while_pending", .seed = 180 },
	{ .app = "orders", .mutant = "added_in_place", .seed = 71 },
	/* Hundreds of runs, or more, show these once. */
	{ .app = "counter",
	  .seed = 1409,
	  .words = "told to leave while it replays what is untold" },
	{ .app = "counter", .seed = 4659, .words = "the same, from the start of the log" },
	{ .app = "leads", .seed = 8, .words = "what is due later hid what was due before it" },
	{ .app = NULL },
};
