/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One shard's part of the commit protocol, as step functions without I/O.
 *
 * A shard is one partition of the worker's input. Two cursors say how far it is done:
 *   K (Kafka), the output cursor, is the group's committed offset: the outputs of all records below
 *   it are committed, too.
 *   R (Redis), the input cursor, stands in Redis beside the entities, which are as they were after
 *   the last record below it.
 *
 *     =================|=========================|======================|------------> log
 *      in Redis        R  outputs are committed, K  folded in memory,   position
 *                         Redis follows             transaction follows
 *
 * Records become a batch, which moves first K and then R (the names are fields of struct shard,
 * the steps those of docs/internals/architecture.md "The commit protocol"):
 *
 *     chunk --------> open --------> ready --------> carried --------> settled
 *       B1 take         B3 fold       sealed: full,    P1 to P4: one     until all sums of its
 *       B2 load                       or one begins    transaction of    events are out, too
 *                                                      all shards              |
 *                                                      K moves                 v
 *                                          flushing <------------------- gathering
 *                                            F1: one call to Redis         changes of one value
 *                                            R moves, the batch is freed   become one write
 *
 * After a crash, or where anything is in doubt, the next claim (A1 to A3) loads what Redis has and
 * folds again from R. Below K outputs were committed already, so they are dropped: the shard is
 * replaying while position < K. Otherwise position >= K >= R always holds. Everything in memory
 * belongs to the claim epoch; shard_restart() (A1) raises it and throws all of it away.
 *
 * What happened goes in: an answer of a port, records, an ended transaction, the time. What shall
 * be done comes out as bits in a struct shard_update, for the process to carry out in the order of
 * enum shard_ask.
 */
#ifndef TALLY_RUNTIME_SHARD_H
#define TALLY_RUNTIME_SHARD_H

#include <stdatomic.h>

#include "common/base/limits.h"
#include "common/runtime/batch.h"
#include "common/runtime/cursor.h"
#include "common/runtime/gather.h"
#include "common/runtime/intake.h"
#include "common/runtime/process.h"
#include "common/runtime/share.h"
#include "common/runtime/timers.h"

#define TIMER_RETRY_MS 1000 /* before a timer is appended again */

enum shard_ask {
	ASK_GIVE_BACK = 1 << 0, /* chunk.taken goes back to the broker */
	ASK_CLAIM = 1 << 1,     /* store.claim */
	ASK_FENCE = 1 << 2,     /* broker.fence with shard.unfenced */
	ASK_CURSOR = 1 << 3,    /* broker.read_cursor */
	ASK_WIPE = 1 << 4,      /* store.wipe */
	ASK_UNCLAIM = 1 << 5, /* store.unclaim with shard.unfenced: a claim that came to nothing */
	ASK_TRY = 1 << 6,     /* store.try_offsets with trial.asked */
	ASK_UNTRY = 1 << 7,   /* the same with none, nobody waits for the answer */
	ASK_REFERENCE = 1 << 8,    /* the reference topic is to be read further */
	ASK_START = 1 << 9,        /* broker.start at shard.standing.position */
	ASK_DUE = 1 << 10,         /* store.read_due */
	ASK_LOAD = 1 << 11,        /* store.load of chunk.missing */
	ASK_RECALL = 1 << 12,      /* broker.read_at with shard.recall */
	ASK_CHECK = 1 << 13,       /* store.check */
	ASK_APPEND = 1 << 14,      /* broker.append of the timers due at append_until_ms */
	ASK_UNASSIGN = 1 << 15,    /* broker.unassign */
	ASK_LAST_RECORD = 1 << 16, /* broker.read_at with meta.last_record, during a claim */
	ASK_SCAN = 1 << 17,        /* broker.start at shard.scan_position */
	ASK_MARK = 1 << 18,        /* store.mark with shard.mark */
	ASK_CONVERT = 1 << 19,     /* store.convert with shard.meta */
};

struct shard_update {
	unsigned asks;
};

/* After a death: which offsets may hold what killed the last owner, and how they are tried
 * (shard_trial.c). */
struct trial {
	struct offsets danger; /* until 0: none */
	struct offsets asked;  /* what the call under way writes as `trying`; until 0: nothing */
	int64_t step_until;    /* `trying` is written up to here; 0: no step */
	bool written;          /* `trying` may stand in Redis under our name */
	uint64_t ticket;       /* 0: no call under way */
	int64_t retry_ms;
};

/* Archive records that the fold waits for (shard_archive.c). */
struct recall {
	int64_t offsets[LIMIT_ARCHIVE_READS];
	unsigned count;
};

/* What all shards of a process share. */
struct shard_setting {
	const struct worker *worker;
	const struct process_options *options;
	const struct batch_setting *batches;
	const struct reference_store *reference;
	int64_t reference_end_ms; /* when the last read of it that reached its end was begun */
	struct process_stats *stats;
	struct ignored_metrics *ignored_metrics; /* This is NULL in a replay. */
	struct source_times *source_times;       /* This is NULL in a replay. */
	char transactional_id[META_TEXT_BYTES]; /* of the producer in use; "" while there is none */
	uint64_t last_ticket;
	uint32_t logic;           /* the newest version that can be folded now ... */
	const char *logic_words;  /* ... and what to do for a newer one */
	unsigned owned;           /* shards */
	unsigned queued_records;  /* folded, not yet committed */
	int64_t tell_interval_ms; /* as it is now; 0: sums go with every batch */
	int64_t backlog_sums_ms;  /* when all sums are due if the process lags; otherwise 0 */
	bool telling;             /* sums go with the next transaction */
	bool memory_short;        /* nothing is taken until batches were flushed */
	bool draining;
	const struct shard *trying; /* whose turn it is to try; NULL: nobody's */
	/* Of a replay, if given: told of each event before it is folded. */
	void (*on_event)(void *to, const struct message *, const void *data);
	void *on_event_to;
};

struct shard {
	struct shard_setting *setting;
	int32_t partition;
	int32_t partitions;
	bool owned, lost, revoking;
	enum shard_state state;
	char words[256];
	bool halted; /* It was refused, and has not passed the checks of a later claim yet. */
	int64_t since_ms, retry_ms; /* monotonic; retry: when to try again, 0: now */
	unsigned failures;          /* in a row, for the backoff */
	_Atomic uint32_t epoch;
	uint64_t ticket; /* of the answer that the claim waits for */
	uint64_t left;   /* of a claim under way when the shard was revoked; 0: none */

	bool fresh;                      /* no key of it can be in Redis yet */
	struct shard_meta meta;          /* as found when claiming */
	char unfenced[META_TEXT_BYTES];  /* the owner before, its transactions not ended yet; "" */
	struct cursor_metadata metadata; /* at K */
	int64_t output_cursor;           /* K */
	int64_t claimed_cursor;          /* K at the claim: up to it Redis is made again */
	int64_t input_cursor;            /* R, or R_EMPTY */
	struct standing standing;        /* folded up to */
	struct standing flushed;         /* as it was at R */
	int64_t log_end;
	bool caught_up;
	int64_t untaken; /* estimated number of events in the log after the last take */

	char topic_id[META_TEXT_BYTES];
	struct evictions evictions;  /* The baseline for the state in Redis. */
	struct replay_evidence scan; /* What the claim's scan must find, if the claim needs one. */
	struct log_digest scanned;   /* What the scan has found below scan_position. */
	int64_t scan_position;
	bool replay_differs; /* The replay has reached K with another digest; `words` explain it. */
	struct damage_mark mark;

	struct cache cache;
	struct timers timers;
	uint64_t append_ticket;  /* 0: no timers are being appended */
	int64_t append_until_ms; /* those due then */
	int64_t append_ms;       /* no append before */
	int64_t append_from;     /* nor before the fold is there, behind all that were appended */
	int64_t due_after;       /* R from which on the due-time index may be read */
	int64_t due_asked_ms;    /* when it was */
	int64_t due_cursor;      /* R then */
	uint64_t due_ticket;     /* 0: it is not being read */

	struct trial trial;

	struct chunk chunk;
	int64_t latest_from;               /* position before the latest one that had records */
	uint64_t load_ticket;              /* 0: no load or recall under way */
	int64_t load_sent_ms, load_cursor; /* R when it was sent */
	bool has_archived;                 /* entities, as far as it has met any */
	struct recall recall;
	int64_t awaited_pin; /* the fold stands before a marker of this pin; -1 */
	int64_t awaited_since_ms;
	int64_t unknown_logic; /* the fold stands before an order of this version, which cannot be
	                        * folded now; 0: none */

	struct sums sums;           /* not told yet */
	int64_t no_sums_ms;         /* start of the last transaction that left it without sums */
	size_t untold_bytes;        /* of the batches that were sealed since */
	int64_t covered;            /* what is settled below may be flushed: it is told */
	struct batch *carried;      /* in a transaction, or to go into one again */
	struct batch *ready;        /* sealed, waiting */
	struct batch *open;         /* being folded */
	struct gathering gathering; /* committed, becoming the next flush */
	struct batch *settled, **settled_last; /* committed, not told or the next flush is full */
	unsigned settled_pairs;                /* of those */
	struct flush_call *flushing;
	bool flush_sent; /* false: kept, to be sent again */
	bool flush_due;  /* R is to be written even if nothing changed */
	bool release_sent;
	int64_t complete_ms; /* Redis reflects all events up to this time. It is 0 if unknown. */
	unsigned blamed;     /* aborted transactions for its sake, in a row */
	int64_t left_out_ms; /* paused for that until then, and then tried alone; 0: no */
	int64_t flushed_ms, checked_ms, stopping_ms;
	uint64_t check_ticket;
	int64_t check_cursor; /* R when the check was sent */
};

void shard_init(struct shard *, struct shard_setting *, int32_t partition);
void shard_release(struct shard *);

/* A1: throws away what is in memory and starts over; `why` goes to the log. */
void shard_restart(struct shard *, const char *why, int64_t delay_ms, int64_t now_ms,
                   struct shard_update *);
/* Goes on with what the answer allows; late answers (other tickets) are ignored. */
void shard_happened(struct shard *, const struct happening *, int64_t now_ms,
                    struct shard_update *);
/* Time passed, the reference store grew, or a transaction ended: go on where possible. */
void shard_tick(struct shard *, int64_t now_ms, int64_t wall_ms, struct shard_update *);

/* Does a replay hold sums that can be told, and so flushed, behind K only? */
bool shard_is_untold(const struct shard *);
/* May records be taken for it now? until: the offset that the take must stay below. */
bool shard_wants_records(const struct shard *, int64_t *until);
/* Does a load ask for its archive's key, too? Those stand behind all others, in the same order. */
bool shard_asks_archive(const struct shard *, const struct cell *);
/* chunk.taken was filled. */
void shard_taken(struct shard *, int64_t now_ms, struct shard_update *);

/* The batch that may go into the next transaction, sealed; NULL: none. eager: also one that only
 * moves the position. */
struct batch *shard_next_batch(struct shard *, bool eager, int64_t now_ms);
/* Returns when the shard needs a commit because its batch is full or its sums are due. */
int64_t shard_commit_needed_ms(const struct shard *);
/* The transaction that carried the shard's batch ended. Frees the batch if nobody needs it. */
void shard_published(struct shard *, struct batch *, enum publish_result, int64_t now_ms,
                     struct shard_update *);

/* A transaction was aborted for its sake: the second time it pauses, with words. */
void shard_blamed(struct shard *, const char *words, int64_t now_ms);

/* Schedules a flush that publishes the time, once Redis has reached the offset. */
void shard_note_completeness(struct shard *, struct completeness);
/* A flush to be sent now, built from settled batches, or NULL. */
struct flush_call *shard_next_flush(struct shard *, int64_t now_ms);
/* Returns when the gathered batches are due to be flushed. There must be at least one. */
int64_t shard_flush_ms(const struct shard *);

/* When the next timers are to be appended, monotonic; INT64_MAX: not before something happens. */
int64_t shard_append_ms(const struct shard *, int64_t now_ms, int64_t wall_ms);

/* Nothing is under way and nothing is unflushed. */
bool shard_is_quiet(const struct shard *);
void shard_status_of(const struct shard *, struct shard_status *);

/*
 * Inside the protocol (shard*.c only): shard.c calls shard_claim.c and shard_fold.c, these call
 * shard_archive.c, shard_timers.c and shard_trial.c, and all stand on shard_batches.c,
 * shard_evidence.c and shard_state.c. Nobody calls upwards.
 */

/* shard_state.c */
void shard_set_state(struct shard *, enum shard_state, int64_t now_ms);
/* With s->words, which say what to do; tried again after a while. */
void shard_refuse(struct shard *, int64_t now_ms);

/* shard_claim.c */
void shard_claim_step(struct shard *, const struct happening *, int64_t now_ms,
                      struct shard_update *);
void shard_claim_tick(struct shard *, int64_t now_ms, struct shard_update *);

/* shard_evidence.c */
enum check_result { CHECK_PENDING, CHECK_PASSED, CHECK_FAILED /* The shard was refused. */ };

struct replay_evidence shard_evidence_at(const struct shard *, const struct standing *);
/* Discards outdated evidence, and starts the digest at the shard's position. */
void shard_begin_digest(struct shard *);
/* Adds the chunk's records below the position to the digest. */
void shard_digest_folded(struct shard *);
/* Call this when a replay has reached K. If it returns false, s->words describe the difference. */
bool shard_replay_matches(struct shard *);
/* Sets shard.scan, which does not exist if no scan is needed or possible. */
void shard_plan_scan(struct shard *, bool wipes, int64_t log_start);
void shard_scan_taken(struct shard *, struct shard_update *);
/* Call these in the states SHARD_SCAN and SHARD_REFERENCE respectively. */
enum check_result shard_check_scan(struct shard *, int64_t now_ms, struct shard_update *);
enum check_result shard_check_reference(struct shard *, int64_t now_ms, struct shard_update *);
void shard_refuse_missing_record(struct shard *, int64_t offset, int64_t now_ms,
                                 struct shard_update *);
/* Records the damage in Redis, for later claims and for tallyctl. */
void shard_mark(struct shard *, enum damage, struct shard_update *);

/* shard_fold.c */
void shard_fold(struct shard *, int64_t now_ms, struct shard_update *);
void shard_ask_load(struct shard *, int64_t now_ms, struct shard_update *);
/* Flushed entities above its share of the cache leave it, unless a chunk points to them. */
void shard_evict_flushed(struct shard *);

/* shard_archive.c */
void shard_fold_archived(struct shard *, struct batch *, const struct item *);
void shard_fold_restored(struct shard *, struct batch *, const struct item *);
/* Does the chunk's next item name entities that are away? Then shard.recall has their records. */
bool shard_wants_recall(struct shard *);
/* Those were read. False: the shard cannot go on, s->words say why. */
bool shard_recalled(struct shard *, const struct found_records *);
/* Does it name an entity whose archive record was deleted? */
bool shard_item_is_lost(struct shard *, const struct item *);

/* shard_timers.c */
/* The due-time index, as soon as it has all changes up to here; timers are told of later ones. */
void shard_read_due(struct shard *, int64_t now_ms, struct shard_update *);
/* False: Redis has another R than ours. */
bool shard_due_read(struct shard *, const struct happening *, int64_t now_ms,
                    struct shard_update *);
void shard_appended(struct shard *, const struct happening *, int64_t now_ms);
void shard_tick_timers(struct shard *, int64_t now_ms, int64_t wall_ms, struct shard_update *);

/* shard_trial.c */
/* At a claim, K and what Redis says being known; false: a record is poison and cannot be skipped
 * any more. */
bool shard_begin_trial(struct shard *);
/* Above K: may records be taken, and below which offset? */
bool shard_trial_allows(const struct shard *, int64_t *until);
/* Returns true while another shard of the process tries its records. */
bool shard_waits_for_other_trial(const struct shard *);
void shard_tick_trial(struct shard *, int64_t now_ms, struct shard_update *);
/* False: another process has replaced our claim. */
bool shard_tried(struct shard *, const struct happening *, int64_t now_ms);
/* A1, or the shard goes; `trying` is left in Redis for the next claim to judge. */
void shard_stop_trial(struct shard *);

/* shard_batches.c */
struct batch *shard_open_batch(struct shard *, int64_t now_ms);
/* Seals the open batch, which gets ready. False: another one is ready still. */
bool shard_seal_open(struct shard *, int64_t now_ms);
void shard_settle(struct shard *, struct batch *);
/* Returns true if so many committed writes await a flush that the shard must stop reading. */
bool shard_flush_queue_is_full(const struct shard *);
/* When sums are to be told, at the latest; INT64_MAX: there are none. */
int64_t shard_tell_ms(const struct shard *);
void shard_forget_batch(struct shard *, struct batch *);
/* What is folded and in no transaction. */
void shard_forget_queue(struct shard *);

#endif
