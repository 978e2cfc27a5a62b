/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The worker interface: everything a service includes to describe itself.
 *
 * A worker is tables and pure functions. For each event the runtime asks
 * `reads` which entities the event names, loads them, and calls `fold`, which
 * looks at the event, the entities and the reference data, changes the entities
 * in place and says what goes out. A fold has no clock, no I/O, no randomness;
 * it checks first and changes then: a fold that returns SKIP or REJECT must have
 * changed nothing (but see effects_keep_changes()). Everything it is given is
 * borrowed and dies with the fold; what an entity is to keep goes through
 * view_keep() and view_push().
 *
 * Source of the rules: docs/internals/architecture.md. How one is written, step by step:
 * docs/internals/adding-a-worker.md.
 */
#ifndef TALLY_RUNTIME_WORKER_H
#define TALLY_RUNTIME_WORKER_H

#include "common/codec/message.h"
#include "common/domain/sparse_row.h"
#include "common/reference/reference.h"

/* ---- verdicts ---------------------------------------------------------- */

enum verdict_kind { VERDICT_APPLY, VERDICT_SKIP, VERDICT_REJECT };

struct verdict {
	enum verdict_kind kind;
	enum reason reason; /* REJECT: to the DLQ under this code */
	const char *
		note; /* SKIP: why, a literal; REJECT: JSON pointer of the failing field, a literal */
};

#define APPLY ((struct verdict){ VERDICT_APPLY, REASON_NONE, NULL })
#define SKIP(why) ((struct verdict){ VERDICT_SKIP, REASON_NONE, (why) })
#define REJECT(code, pointer) ((struct verdict){ VERDICT_REJECT, (code), (pointer) })

/* ---- entities ---------------------------------------------------------- */

enum entity_form {
	ENTITY_DOCUMENT, /* a Redis string holding the record as JSON */
	ENTITY_FIGURES, /* a Redis hash of integers; the record has only zero-absent int64_t fields */
};

struct view;

/* A kind of state that a worker owns. One entity lives at Redis key `prefix + id`. */
struct entity {
	const char *name;               /* "order" */
	const struct record_type *type; /* generated from schemas/state */
	enum entity_form form;
	struct str prefix;   /* "order:" */
	const char *pattern; /* "order:<order_id>", for documents */
	/* The message key whose shard owns the entity with this id. */
	struct str (*owner)(struct str id);
	struct str
		owner_kind; /* stands before that in the message key ("rota:"); absent: nothing */
	/* When the runtime shall append a timer for it, ms since 1970; 0: never. NULL: no timers. */
	int64_t (*due_ms)(const void *record);
	/* A document may be archived from this logic version on (archive.h); 0: never. Redis then has
	 * an offset at `archive_prefix + id`, a row of worker->keys. No fold notices it. */
	uint32_t archive_since;
	struct str archive_prefix;
	/* Logic versions below this one discarded these documents, and advancing to it recovers them
	 * from the log (recovered.h). It is 0 for all other entities. */
	uint32_t kept_since;
	/* If this is set, a recovered document is a change that this function adds to the view's
	 * entity `n`. The function must ignore a `sequence` that it has already seen. */
	void (*add_recovered)(struct view *, unsigned n, const void *record, int64_t sequence);
	bool per_shard; /* The ID is the number of the partition that owns the entity. */
	/* An event that names the entity writes it only after view_mark(). */
	bool is_marked;
};

static inline bool entity_can_be_archived(const struct entity *entity, uint32_t logic_version)
{
	return entity->archive_since && logic_version >= entity->archive_since;
}

/* Owner when the id itself is the message key. */
struct str owner_is_id(struct str id);
/* Marks a row of worker.keys whose names end with ":<partition>". It returns that number. */
struct str owner_is_partition(struct str rest);
/* The shard that owns it. */
int32_t entity_partition(const struct entity *, struct str id, int32_t partitions);

/* Initializes the entity that a worker names in worker.ignored_fields. */
#define IGNORED_FIELDS_ENTITY(topic)                  \
	{ .name = "ignored_fields",                   \
	  .type = &ignored_fields_type,               \
	  .form = ENTITY_DOCUMENT,                    \
	  .prefix = STR_INIT("ignored." topic ":"),   \
	  .pattern = "ignored." topic ":<partition>", \
	  .owner = owner_is_id,                       \
	  .per_shard = true }

/* The entities one event names, in the order of naming. */
struct reads;
void reads_add(struct reads *, const struct entity *, struct str id);
/* Joins parts into an id that lives as long as the batch. */
struct str reads_join(struct reads *, const struct str *parts, size_t count);
/* The reference under the shard's pin, for workers whose entities depend on it. */
const struct reference *reads_reference(const struct reads *);
/* What is named so far says what else is needed: worker->reads_more names it before the fold. Not
 * for entries of blocks: a shard can stop for a load between records only. */
void reads_later(struct reads *);

/* What a fold sees of the entities its event named: index n is the n-th reads_add(). */
void *view_at(struct view *, unsigned n);
/* The index by name, where it differs from event to event: of the first entity of this kind whose
 * id ends with these parts (none: any). It must have been named. */
unsigned view_find(const struct view *, const struct entity *, const struct str *parts,
                   size_t count);
/* Looks for the entity with exactly this id. Returns false if the event did not name it. */
bool view_lookup(const struct view *, const struct entity *, struct str id, unsigned *n);
/* Returns the memory that lives as long as the entity, for record_copy(). */
struct arena *view_arena(struct view *, unsigned n);
/* Was it ever stored (or changed by an earlier event)? A new one is all zeros. */
bool view_exists(const struct view *, unsigned n);
/* The event is applied but this entity stays as it is: it is not written for it, however
 * often it was named. */
void view_leave(struct view *, unsigned n);
/* Reports the change of an entity whose kind has `is_marked`. The handler must return APPLY. */
void view_mark(struct view *, unsigned n);
/* A copy of the text that lives as long as the entity. */
struct str view_keep(struct view *, unsigned n, struct str);
/* Appends a zeroed item to a list of the entity and returns it. Use VIEW_PUSH. */
void *view_push(struct view *, unsigned n, struct list *, size_t item_size);
#define VIEW_PUSH(view, n, to)                                                        \
	((__typeof__((to)->items))view_push((view), (n), (struct list *)(void *)(to), \
	                                    sizeof(*(to)->items)))

/* ---- outputs ----------------------------------------------------------- */

enum output_form {
	OUTPUT_EVENT,  /* public: one structured CloudEvent a message */
	OUTPUT_BLOCK,  /* internal: entries gathered in one array a target shard and batch */
	OUTPUT_SUMMED, /* internal: the same, rows of equal `same` added up over some batches */
};

struct output {
	const char *topic;
	const char *key;  /* what the message key is, or decides the partition; for documents */
	const char *type; /* CloudEvents type; for internal topics the entry's name */
	enum output_form form;
	const struct record_type *data;
	/* OUTPUT_SUMMED */
	uint64_t (*row_hash)(const void *row);
	bool (*row_same)(const void *a, const void *b);
	/* False: would overflow, nothing is added. The arena is the one that keeps `into`. */
	bool (*row_add)(void *into, const void *row, struct arena *);
	/* If this is set, handlers send sparse rows, which it converts into records for sending. */
	void (*row_expand)(const struct sparse_row *, sparse_record_fn *put, void *to);
	bool compacted; /* OUTPUT_EVENT: the topic keeps the latest record of each key */
	/* Logic versions from which it is written, and from which the topic's worker understands
	 * it; 0: always. Until then its topic may be missing, or the version waits. */
	uint32_t since, understood_since;
};

/* A public event. Texts and data are copied or encoded before the call returns. */
struct emission {
	struct str key;
	struct str id;
	struct str subject;
	struct str correlationid, causationid, traceparent; /* absent: left out */
	int64_t time_ms;
	const void *data;
};

struct effects;
/* For a fold that skips or refuses the event, but changed entities before because time had passed
 * for them: that stays. */
void effects_keep_changes(struct effects *);
/* Tells `tallyctl send --wait` that an event had no effect. A SKIP verdict does this implicitly;
 * call it for a held event, or for one that is only remembered. `reason` must be a literal. */
void effects_report_ignored(struct effects *, int64_t offset, const char *reason);
/* Scratch memory that dies when the event is folded: effects and view_keep() copy. */
struct arena *effects_arena(struct effects *);
void effects_emit(struct effects *, const struct output *, const struct emission *);
/* An entry of an internal block; the partition is the key's. */
void effects_entry(struct effects *, const struct output *, struct str key, const void *entry);
/* A row that may be added up with others, also of other batches; the partition is the key's. Copied
 * before the call returns. */
void effects_sum(struct effects *, const struct output *, struct str key, const void *row);
/* Does the same for an output that has row_expand, which supplies the keys later. */
static inline void effects_sum_sparse(struct effects *out, const struct output *output,
                                      const struct sparse_row *row)
{
	effects_sum(out, output, str_of(NULL, 0), row);
}

/* Reports a document that is discarded because the logic version is below entity->kept_since. This
 * has no effect in a running worker; the replay that recovers such documents collects them. */
void effects_discard(struct effects *, const struct entity *, struct str id, const void *record);
/* Reports a control record in the same way. Advancing to worker->recovers_since sends it. */
void effects_recover(struct effects *, const struct record_type *, struct str key,
                     const void *control);
/* Returns true during a replay that collects these reports. The replay's documents are never
 * stored, so a handler can keep more fields in them than its logic version does. */
bool effects_are_recovered(const struct effects *);

/* An earlier event, held by an entity, that is refused now: its original bytes go to the DLQ. */
struct held_refusal {
	struct str key, raw;
	size_t raw_bytes; /* of the value, where raw is only its beginning; else 0 */
	const struct header *headers;
	unsigned header_count, headers_cut; /* kept, and left out */
	int64_t offset;
	enum reason reason;
	const char *path;
};
void effects_refuse_held(struct effects *, const struct held_refusal *);

/* Redis values that people read and no fold reads. Absolute; the last write of a batch wins. */
void effects_set(struct effects *, struct str key, struct str value);
void effects_set_field(struct effects *, struct str key, struct str field, struct str value);
/* A score of 0 removes the member. */
void effects_set_score(struct effects *, struct str key, struct str member, int64_t score);
/* Appends an element to a list that only this shard writes. Every call adds one element. */
void effects_append(struct effects *, struct str key, struct str element);
/* Returns the shard's partition, for the names of its own keys. */
int32_t effects_partition(const struct effects *);

/* ---- the worker -------------------------------------------------------- */

typedef void reads_fn(const struct event *, struct reads *);
typedef struct verdict fold_fn(const struct event *, struct view *, const struct reference *,
                               struct effects *);

struct input {
	const char *type; /* CloudEvents type, or the entry's name */
	const struct record_type *data;
	reads_fn *reads;
	fold_fn *fold;
};

/* A public event's time must be there, lie in the years 2000 to 2099 and not be more than
 * LIMIT_TIME_AHEAD_MS after the record's broker timestamp; else REJECT (CONTRACT "Orders in"). */
struct verdict event_check_time(const struct event *);
/* The same check with another lower limit. */
struct verdict event_check_time_from(const struct event *, int64_t first_ms);

/* A Redis key for the documentation and for rebuilds. */
struct redis_key {
	const char *pattern; /* "bonuses:<payee>:<month>" */
	const char *type;    /* string, hash, sorted set, list */
	const char *words;
	struct str prefix; /* "bonuses:" */
	/* The message key whose shard owns it (prefix cut off); NULL: shared or never removed. */
	struct str (*owner)(struct str rest);
};

/* Below logic version `since`, an input reaches its handler only if `admit` returns APPLY. Any
 * other verdict is final. The input's `reads` function runs in either case. */
struct input_gate {
	const char *type;
	uint32_t since;
	struct verdict (*admit)(const struct event *, struct arena *);
};

/* Below logic version `since`, writes to the sorted sets with this prefix are dropped. */
struct set_gate {
	const char *prefix;
	uint32_t since;
};

struct ignored_fields_example;

/* From logic version `since`, a field that has no effect without another one counts as ignored. */
struct field_dependency {
	const struct record_type *type;
	const char *field, *needs;
	uint32_t since;
	bool (*is_unmet)(const void *data);
	/* If an earlier event can supply the other field, this checks the state after the event. */
	bool (*is_unmet_in_state)(struct view *);
	/* If the field needs a published record instead, this checks the reference data. */
	bool (*is_unmet_in_reference)(const struct event *, const struct reference *);
	/* If this is set, it returns the unknown value and the record that has it. */
	struct ignored_fields_example (*example_of)(const struct event *, struct view *);
};

struct key_conversion;

struct worker {
	const char *name;  /* "orders" */
	const char *words; /* "order life cycle and crediting" */
	const char *topic; /* the single input topic */
	const char *key;   /* what its message key is ("order_id"), for documents */
	uint32_t logic_version;
	/* From this logic version, wrapped events are accepted and misplaced events are forwarded
	 * (forward.h); 0 means never. The first field of every input must then be its key. */
	uint32_t lenient_since;
	/* From this logic version, a key that is not text counts as absent; 0 means never. */
	uint32_t binary_keys_since;
	/* From this logic version, events in format 9 can have any key and subject; 0 means never. */
	uint32_t any_keys_since;
	/* From this logic version, declarations of a format have no effect (event_reading.h). */
	uint32_t one_format_since;
	uint32_t recovers_since; /* See effects_recover(). This is 0 if it is never called. */
	/* From this logic version, the runtime counts ignored fields (ignored_fields.h) in this entity,
	 * which must also be in `entities`. It is NULL if no field of an input depends on a format. */
	uint32_t ignored_fields_since;
	const struct entity *ignored_fields;
	/* A preview can leave out one entity that it does not need, by setting this in its own copy
	 * of the worker. reads_add() then skips the entity, and view_lookup() reports it absent. */
	const struct entity *omitted;
	const struct field_dependency *field_dependencies; /* This is NULL or ends with { 0 }. */
	bool reports_completeness; /* Its `asof:` values have the member `complete_through`. */
	/* Records of one shard in a transaction, at most; 0: as configured. For one whose outputs
	 * others wait for, so that a shard with very many does not stand before theirs further on. */
	unsigned batch_records;
	/* These tables hide additions from earlier logic versions. Each is NULL or ends with { 0 }. */
	const struct input_gate *input_gates;
	const struct set_gate *set_gates;
	unsigned unused_reference; /* The process does not load these REFERENCE_... records. */
	/* A topic carries CloudEvents, from outside or from our workers, and blocks of entries, which
	 * our workers send; or one of both. Each table ends with type NULL; NULL: there are none. A
	 * block holds one kind of entry, named in its header tw-entry; without it, the first here. */
	const struct input *inputs;
	const struct input *entries;
	bool blocks_are_named; /* they always were: what has no tw-entry is an event */
	/* Control records of the worker's own, which tallyctl writes; NULL: there are none. */
	const struct input *controls;
	const struct entity *const *entities; /* ends with NULL */
	const struct output *const *outputs;  /* ends with NULL */
	const struct redis_key *keys;         /* derived keys; ends with pattern NULL */
	const struct key_conversion
		*conversion; /* This is NULL if the keys have only had one layout. */
	/* The due instant of an entity came: it is view 0, event.data is struct
	 * tallyworks_timer_due. NULL: no timers. */
	fold_fn *on_timer;
	/* Names what else on_timer needs, as view 1 and on, by what the timer says (kind, id, due);
	 * all of the same shard. NULL: nothing. */
	reads_fn *timer_reads;
	/* Names what follows from the entities that an event named (reads_later()); it comes behind
	 * them in the view. NULL: no event asks for it. */
	void (*reads_more)(const struct event *, struct view *, struct reads *);
	/* Those of the folds' rules that need neither state nor reference data, for who checks
	 * events before they are sent (tallyctl validate). NULL: none. */
	struct verdict (*check)(const struct event *);
};

/* The row of a table of inputs, or NULL. */
const struct input *input_find(const struct input *table, struct str type);

/* These apply the worker's gates at a logic version. */
struct verdict worker_admit(const struct worker *, uint32_t logic_version, const struct event *,
                            struct arena *);
bool worker_writes_set(const struct worker *, uint32_t logic_version, struct str key);

/* All workers of the product, ends with NULL (services/workers.c). */
extern const struct worker *const workers[];
const struct worker *worker_find(struct str name);
/* The one whose input the topic is, named without prefix, or NULL. */
const struct worker *worker_of_topic(const struct worker *const *all, const char *topic);
/* Returns true if one of the worker's declared outputs goes to this topic. */
bool worker_writes_to(const struct worker *, const char *topic);
/* The shard that owns a Redis key, named without the installation's prefix; -1: the worker has no
 * such key, or no shard owns it alone. */
int32_t worker_partition(const struct worker *, struct str key, int32_t partitions);

/* Refuses tables that contradict themselves or each other (see worker.c for the list). */
struct rc worker_validate(const struct worker *const *all);

#endif
