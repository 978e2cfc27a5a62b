/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How far the shards are: log end, K and R of every partition, and waiting until
 * something holds for all of them.
 *
 * A progress is one look; its rows live in the arena it was given. Failures are
 * those of the cluster and of Redis.
 */
#ifndef TALLY_ADMIN_PROGRESS_H
#define TALLY_ADMIN_PROGRESS_H

#include "services/lib/session/session.h"

struct progress_row {
	const struct fleet *fleet;
	int32_t partition;
	int64_t log_start;
	int64_t log_end;                  /* high watermark: behind control markers too */
	int64_t output_cursor;            /* K; -1: none */
	struct str metadata;              /* of K */
	struct meta_row meta;             /* R and what else Redis has of the shard */
	int32_t written_partitions;       /* The count that the fleet's checkpoints name, or 0. */
	bool unused;                      /* nobody waits for it: see progress_is_unused() */
	const struct group_member *owner; /* by progress_owners(); NULL: nobody, or not known */
	bool owner_has_namesake;          /* another process of the worker runs on its host */
};

struct progress {
	struct progress_row *rows;
	unsigned count;
	unsigned settled; /* rows that are */
};

/* The fleets in order: a worker whose outputs feed a later one is looked at before it. */
struct rc progress_look(struct session *, const struct fleet *, unsigned count, struct arena *,
                        struct progress *out);
/* Reads only the committed offsets, without waiting for a transaction. The rows describe an empty
 * log and an empty Redis. */
struct rc progress_look_at_offsets(struct session *, const struct fleet *, struct arena *,
                                   struct progress *out);
/* RC_TRY_AGAIN while a shard is being rebuilt: who reads all its keys would miss some, unawares. */
struct rc progress_check_whole(struct session *, const struct fleet *);
/* Who has which partition. members_out, if not NULL: how many processes each fleet has; -1: the
 * group cannot be read. */
void progress_owners(struct session *, const struct fleet *, unsigned count, struct arena *,
                     struct progress *, int *members_out);
/* "HOST VERSION", "-" without an owner. Of several on one host "HOST/1f0c VERSION", by the end of
 * the member id. */
struct str progress_owner_text(const struct progress_row *, struct arena *);
/* K = R = log end; an empty log needs no shard to have written anything. */
bool progress_row_is_settled(const struct progress_row *);
/* Tests whether Redis shows the results before this offset. Unconverted keys show nothing. */
bool progress_row_has_reached(const struct progress_row *, int64_t end);
/* Records that Redis does not show yet. */
int64_t progress_row_lag(const struct progress_row *);

/*
 * Need nobody wait for this worker? Whoever came from 0.1.0 may run only the workers that it had:
 * the others are missed by nobody as long as they never ran and their input has nothing but
 * tallyctl's own records and `sale` entries.
 */
struct rc progress_is_unused(struct session *, const struct fleet *, bool *out);
/* Also accepts a tally-alerts that has never run but has input, because other workers always send
 * signals. A wait must not use this test: the worker may be about to process its first signals. */
struct rc progress_is_dispensable(struct session *, const struct fleet *, bool *out);
/* Counts the rows of unused workers as settled. */
struct rc progress_pass_unused(struct session *, const struct fleet *, unsigned count,
                               struct progress *);

/* Reads the committed offsets. Those of an unused worker expire, and are then reported as
 * `tallyctl topics create` would set them. With `stable`, a pending transaction is awaited. */
struct rc progress_offsets(struct session *, const struct fleet *, bool stable, struct arena *,
                           struct committed *out);

/* Tests whether a wait for a worker is over. The arena is cleared between tests. RC_TRY_AGAIN
 * continues the wait, and is its result if the time runs out. */
typedef struct rc progress_test_fn(struct session *, const struct fleet *, void *self,
                                   struct arena *, bool *done);
/* Waits until the test succeeds, and reports a long wait with the worker's name. Fails with
 * RC_TRY_AGAIN at until_ms. */
struct rc progress_await(struct session *, const struct fleet *, int64_t until_ms,
                         progress_test_fn *, void *self);
/* Warns through session_notify() unless these workers catch up at once. The names
 * are separated by spaces. */
void progress_warn_if_behind(struct session *, const char *worker_names);
#define PAY_WORKERS "orders commissions scoreboard"

/* Waits until Redis reflects all of the worker's current input. Returns RC_TRY_AGAIN once
 * progress_now_ms() reaches until_ms. */
struct rc progress_reach(struct session *, const struct fleet *, int64_t until_ms);
/* Also waits for shards with an empty log to write their first checkpoint. Use it before a query
 * that requires every shard, which would otherwise fail while the worker starts. */
struct rc progress_reach_state(struct session *, const struct fleet *, int64_t until_ms);

/* Sleeps a little between two looks; false: the time is over. */
bool progress_wait(int64_t until_ms);
/* Monotonic ms. */
int64_t progress_now_ms(void);

#endif
