/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Seeds that are run again at every test. A new one goes to the end of its part,
 * with the words of what it showed.
 */
#include "tests/sim/runs.h"

const struct sim_seed sim_seeds[] = {
	/* Mutants that few seeds show: seeds of preset quick. Sanitizers make caches count their
	 * memory otherwise, so another build may draw another run. */
	{ .app = "counter", .mutant = "keep_after_refusal", .seed = 18 },
	{ .app = "counter", .mutant = "no_own_wait", .seed = 662 },
	{ .app = "counter", .mutant = "keep_epoch", .seed = 12 },
	{ .app = "counter", .mutant = "resend_lost", .seed = 12 },
	{ .app = "counter", .mutant = "no_idle_check", .seed = 32 },
	{ .app = "counter", .mutant = "rebuild_under_new_logic", .seed = 16 },
	{ .app = "counter", .mutant = "due_early", .seed = 38 },
	{ .app = "orders", .mutant = "added_in_place", .seed = 509 },
	{ .app = "counter", .mutant = "flush_without_compare", .seed = 18 },
	{ .app = "counter", .mutant = "load_without_compare", .seed = 282 },
	{ .app = "counter", .mutant = "torn_unmarked", .seed = 556 },
	{ .app = "counter", .mutant = "late_wipe", .seed = 2341 },
	{ .app = "counter", .mutant = "cursor_while_pending", .seed = 84 },
	{ .app = "counter", .mutant = "no_generation", .seed = 6 },
	{ .app = "counter", .mutant = "no_epochs", .seed = 31 },
	{ .app = "counter", .mutant = "epochs_before_metadata", .seed = 399 },
	{ .app = "counter", .mutant = "unknown_is_committed", .seed = 15 },
	{ .app = "counter", .mutant = "unknown_is_aborted", .seed = 11 },
	{ .app = "counter", .mutant = "offsets_outside", .seed = 15 },
	{ .app = "counter", .mutant = "clear_all", .seed = 21 },
	{ .app = "counter", .mutant = "limit_kept", .seed = 19 },
	/* Hundreds of runs, or more, show these once. */
	{ .app = "counter",
	  .seed = 1409,
	  .words = "told to leave while it replays what is untold" },
	{ .app = "counter", .seed = 4659, .words = "the same, from the start of the log" },
	{ .app = "leads", .seed = 8, .words = "what is due later hid what was due before it" },
	{ .app = "loop", .seed = 463657063, .words = "a replay processed a log that lacked a record" },
	{ .app = "orders",
	  .seed = 693872461,
	  .words = "a former owner's flush restored an old count of evicted keys" },
	{ .app = NULL },
};
