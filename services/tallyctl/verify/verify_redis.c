/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keys are read some hundred at a time, in one transaction of Redis together with R of every shard
 * of their worker. A worker writes values and R in one transaction too, so what was read is exactly
 * what the log below those R makes: the fold is brought there, then it is compared. R only grows
 * meanwhile; workers that go on working do no harm. Of large keys the same is done page by page
 * (verify_large.c). In a cluster each shard is a transaction of its own, which is as good: a value
 * depends on the R of the shard that writes it alone.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "common/base/hash.h"
#include "common/base/timestamp.h"
#include "services/lib/admin/letter.h"
#include "services/lib/query/keys.h"
#include "services/lib/table/json_text.h"
#include "services/lib/table/kind.h"
#include "services/tallyctl/verify/verify_keys.h"

#define KEYS_AT_ONCE 400
#define EXCERPT 60

/* ---- what belongs to whom -------------------------------------------------- */

static enum redis_form form_named(const char *type)
{
	return strcmp(type, "string") == 0 ? REDIS_STRING
	       : strcmp(type, "hash") == 0 ? REDIS_HASH
	                                   : REDIS_SCORES;
}

static enum redis_form form_of(const struct entity *e)
{
	return e->form == ENTITY_FIGURES ? REDIS_HASH : REDIS_STRING;
}

/* False: the worker writes no such key. */
static bool subject_of(const struct worker *w, struct str name, struct subject *out)
{
	struct str due = key_prefix(KEY_DUE), topic = str_from_c(w->topic);

	*out = (struct subject){ .ask = { name, REDIS_STRING }, .partition = -1 };
	for (const struct entity *const *e = w->entities; *e; e++)
		if (str_starts(name, (*e)->prefix)) {
			out->entity = *e;
			out->id = str_from(name, (*e)->prefix.len);
			out->ask.form = form_of(*e);
			return true;
		}
	for (const struct redis_key *k = w->keys; k->pattern; k++)
		if (str_starts(name, k->prefix)) {
			out->ask.form = form_named(k->type);
			return true;
		}
	out->ask.form = REDIS_SCORES;
	return str_starts(name, due) && str_starts(str_from(name, due.len), topic) &&
	       str_from(name, due.len + topic.len).len > 1 && name.ptr[due.len + topic.len] == ':';
}

int verify_owner_of_key(struct str name)
{
	struct subject subject;

	for (int i = 0; workers[i]; i++)
		if (subject_of(workers[i], name, &subject))
			return i;
	return -1;
}

/* ---- values that are no entity's -------------------------------------------- */

struct derived *derived_find(const struct audit *a, struct str name)
{
	return table_find(&a->derived, hash64(name), table_same_text, &name);
}

struct entry_name {
	const struct derived *key;
	struct str name;
};

static bool entry_same(const void *item, const void *key)
{
	const struct entry *entry = item;
	const struct entry_name *name = key;

	return entry->key == name->key && str_eq(entry->name, name->name);
}

static uint64_t entry_hash(const struct derived *key, struct str name)
{
	return hash64_with((uint64_t)(uintptr_t)key, name);
}

struct entry *entry_find(const struct audit *a, const struct derived *key, struct str name)
{
	if (key->form == REDIS_STRING)
		return key->entries;
	return table_find(&a->values, entry_hash(key, name), entry_same,
	                  &(struct entry_name){ key, name });
}

static struct derived *derived_at(struct audit *a, const struct write *w, int32_t partition)
{
	struct derived *key = derived_find(a, w->key);

	if (key)
		return key;
	key = arena_zalloc(&a->memory, sizeof(*key));
	key->name = arena_str(&a->memory, w->key);
	key->form = w->kind == WRITE_VALUE    ? REDIS_STRING
	            : w->kind == WRITE_FIELDS ? REDIS_HASH
	                                      : REDIS_SCORES;
	key->partition = partition;
	key->next = a->first_derived;
	a->first_derived = key;
	table_add(&a->derived, hash64(key->name), key);
	return key;
}

static void set_entry(struct audit *a, struct entry *entry, struct derived *key, struct str value)
{
	if (value.ptr && !entry->value.ptr)
		key->count++;
	else if (!value.ptr && entry->value.ptr)
		key->count--;
	if (!value.ptr) {
		entry->value = value;
		return;
	}
	if (value.len > entry->room || !entry->value.ptr) {
		entry->room = value.len + 4;
		entry->value.ptr = arena_alloc(&a->memory, entry->room);
	}
	memcpy((char *)(uintptr_t)entry->value.ptr, value.ptr, value.len);
	entry->value.len = value.len;
}

void audit_take_write(void *audit, int32_t partition, const struct write *w)
{
	struct audit *a = audit;
	struct derived *key = derived_at(a, w, partition);

	key->expires = w->expires_ms && w->expires_ms < letter_now_ms() + MS_PER_DAY;
	for (unsigned i = 0; i < w->pair_count; i++) {
		struct str name = w->kind == WRITE_VALUE ? STR("") : w->pairs[i].name;
		struct entry *entry = entry_find(a, key, name);

		if (!entry) {
			entry = arena_zalloc(&a->memory, sizeof(*entry));
			entry->key = key;
			entry->name = arena_str(&a->memory, name);
			entry->next = key->entries;
			key->entries = entry;
			if (key->form != REDIS_STRING)
				table_add(&a->values, entry_hash(key, name), entry);
		}
		entry->partition = partition;
		set_entry(a, entry, key, w->pairs[i].value);
	}
}

/* ---- comparing ----------------------------------------------------------------- */

static void differs(struct audit *a, const struct subject *s, int32_t partition, struct str field,
                    struct str found, struct str made)
{
	enum difference_kind kind = !found.ptr ? MISSING : !made.ptr ? EXTRA : DIFFERS;
	struct str prefix = str_from_c(a->verify->session->config->redis_prefix);
	struct arena *arena = &a->memory;

	verify_differs(
		a, &(struct difference){
			   .kind = kind,
			   .where = arena_join(arena, (struct str[]){ prefix, s->ask.name }, 2),
			   .field = field,
			   .found = found,
			   .made = made,
			   .cause = partition >= 0 ? audit_shard(a, partition) : str_of(NULL, 0),
		   });
}

/* The part around the first byte that differs. */
static struct str excerpt(struct arena *arena, struct str text, size_t at)
{
	size_t from = at > EXCERPT / 2 ? at - EXCERPT / 2 : 0;
	size_t len = text.len - from < EXCERPT ? text.len - from : EXCERPT;

	while (from > 0 && ((unsigned char)text.ptr[from] & 0xc0) == 0x80)
		from--;
	while (from + len < text.len && ((unsigned char)text.ptr[from + len] & 0xc0) == 0x80)
		len++;
	return arena_printf(arena, "%s%.*s%s", from ? "..." : "", (int)len, text.ptr + from,
	                    from + len < text.len ? "..." : "");
}

void subject_compare(struct audit *a, const struct subject *s, int32_t partition, struct str field,
                     struct str found, struct str made)
{
	size_t at = 0;

	/* Both are absent if a worker has removed the value since the keys were listed. */
	if (!found.ptr == !made.ptr && str_eq(found, made))
		return;
	while (found.ptr && made.ptr && at < found.len && at < made.len &&
	       found.ptr[at] == made.ptr[at])
		at++;
	differs(a, s, partition, field, found.ptr ? excerpt(&a->memory, found, at) : found,
	        made.ptr ? excerpt(&a->memory, made, at) : made);
}

struct str redis_value_field(const struct redis_value *value, struct str name)
{
	for (unsigned i = 0; i + 1 < value->count; i += 2)
		if (str_eq(value->items[i], name))
			return value->items[i + 1];
	return str_of(NULL, 0);
}

static void compare_figures(struct audit *a, const struct subject *s, const struct cell *cell,
                            const struct redis_value *value)
{
	const struct record_type *type = s->entity->type;
	unsigned met = 0;
	char text[20];

	for (unsigned f = 0; cell && f < type->field_count; f++) {
		int64_t number = *(const int64_t *)(const void *)((const char *)cell->record +
		                                                  type->fields[f].offset);
		struct str made =
			number ? str_of(text, i64_to_text(number, text)) : str_of(NULL, 0);
		struct str found = redis_value_field(value, type->fields[f].name);

		met += found.ptr != NULL;
		if (made.ptr != found.ptr && (!made.ptr || !found.ptr || !str_eq(made, found)))
			differs(a, s, s->partition, type->fields[f].name, found, made);
	}
	if (met == value->count / 2) /* nothing else is there */
		return;
	for (unsigned i = 0; i + 1 < value->count; i += 2)
		if (!cell || !record_field(type, value->items[i]))
			differs(a, s, s->partition, value->items[i], value->items[i + 1],
			        str_of(NULL, 0));
}

static void compare_entity(struct audit *a, const struct subject *s,
                           const struct redis_value *value)
{
	const struct cell *cell = s->cell ? s->cell : replay_entity(a->replay, s->entity, s->id);
	bool held = cell && cell_is_held(cell);

	if (s->entity->form == ENTITY_FIGURES) {
		compare_figures(a, s, held ? cell : NULL, value);
		return;
	}
	arena_clear(&a->scratch);
	subject_compare(a, s, s->partition, str_of(NULL, 0),
	                value->count ? value->items[0] : str_of(NULL, 0),
	                held ? record_to_json(s->entity->type, cell->record, &a->scratch)
	                     : str_of(NULL, 0));
}

static void compare_derived(struct audit *a, const struct subject *s,
                            const struct redis_value *value)
{
	const struct derived *key = s->key ? s->key : derived_find(a, s->ask.name);
	bool one = s->ask.form == REDIS_STRING;
	unsigned step = one ? 1 : 2, met = 0;

	for (unsigned i = 0; i + step <= value->count; i += step) {
		struct str name = one ? STR("") : value->items[i];
		struct entry *entry = key ? entry_find(a, key, name) : NULL;

		if (entry && entry->value.ptr) {
			met++;
			entry->met = a->keys + 1;
		}
		subject_compare(a, s, entry ? entry->partition : -1, one ? str_of(NULL, 0) : name,
		                value->items[i + step - 1], entry ? entry->value : str_of(NULL, 0));
	}
	if (!key || met == key->count)
		return;
	for (const struct entry *e = key->entries; e; e = e->next)
		if (e->value.ptr && e->met != a->keys + 1)
			subject_compare(a, s, e->partition, one ? str_of(NULL, 0) : e->name,
			                str_of(NULL, 0), e->value);
}

void subject_is_another(struct audit *a, const struct subject *s)
{
	differs(a, s, -1, str_of(NULL, 0), STR("a key of another type"), STR("its value"));
}

static void compare(struct audit *a, const struct subject *s, const struct redis_value *value)
{
	if (strcmp(value->type, "another") == 0)
		subject_is_another(a, s);
	else if (s->entity)
		compare_entity(a, s, value);
	else
		compare_derived(a, s, value);
	a->keys++;
}

/* ---- at one instant ------------------------------------------------------------- */

struct rc audit_follow(struct audit *a, const struct meta_row *metas)
{
	for (int32_t p = 0; p < a->fleet->partitions; p++) {
		int64_t cursor = metas[p].exists ? metas[p].cursor : a->k[p].origin;

		if (metas[p].torn || cursor < a->at[p])
			return rc_fail(RC_TRY_AGAIN,
			               "%s/%d is being rebuilt or was set back: verify it "
			               "afterwards",
			               a->fleet->topic, (int)p);
		TRY(audit_fold(a, p, cursor));
	}
	return OK;
}

/* ---- all keys ---------------------------------------------------------------------- */

struct subjects {
	struct audit *audit;
	struct subject *items;
	size_t count, room;
	size_t small; /* the first ones, which are read as a whole */
	struct arena names;
};

static void add_entity(void *self, int32_t partition, const struct cell *cell)
{
	struct subjects *all = self;
	struct str prefix = cell->entity->prefix;
	struct str name = arena_join(&all->names, (struct str[]){ prefix, cell->id }, 2);

	LIST_APPEND(&all->audit->memory, *all,
	            (struct subject){ .ask = { name, form_of(cell->entity) },
	                              .entity = cell->entity,
	                              .id = str_from(name, prefix.len),
	                              .partition = partition,
	                              .cell = cell });
}

/* A key in Redis that the log did not make, up to now. */
static void add_found(struct subjects *all, struct str name)
{
	struct audit *a = all->audit;
	struct subject s;

	subject_of(a->fleet->worker, name, &s);
	if (s.entity ? replay_entity(a->replay, s.entity, s.id) != NULL
	             : derived_find(a, name) != NULL)
		return;
	if (s.entity)
		s.partition = replay_partition(a->replay, s.entity, s.id);
	LIST_APPEND(&a->memory, *all, s);
}

static int by_name(const void *a, const void *b)
{
	return str_cmp(((const struct subject *)a)->ask.name,
	               ((const struct subject *)b)->ask.name);
}

/* A scan may name a key twice. */
static void keep_once(struct subjects *all, size_t from)
{
	size_t kept = from;

	if (all->count > from)
		qsort(all->items + from, all->count - from, sizeof(*all->items), by_name);
	for (size_t i = from; i < all->count; i++)
		if (kept == from || by_name(&all->items[i], &all->items[kept - 1]) != 0)
			all->items[kept++] = all->items[i];
	all->count = kept;
}

/* Are the keys in Redis the same as those made? Then none needs to be looked up. */
static bool names_agree(const struct subjects *all)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < all->count; i++)
		if (!all->items[i].key || all->items[i].key->count)
			digest += hash64(all->items[i].ask.name);
	return digest == all->audit->names->digest;
}

/* What the log makes, and what is in Redis besides. */
static void gather(struct subjects *all)
{
	struct audit *a = all->audit;
	const struct names *found = a->names;
	size_t made;

	for (int32_t p = 0; p < a->fleet->partitions; p++)
		replay_entities(a->replay, p, add_entity, all);
	for (const struct derived *d = a->first_derived; d; d = d->next)
		if (!d->expires)
			LIST_APPEND(&all->audit->memory, *all,
			            (struct subject){ .ask = { d->name, d->form },
			                              .partition = d->partition,
			                              .key = d });
	if (names_agree(all))
		return;
	made = all->count;
	for (size_t i = 0; i < found->count; i++)
		add_found(all, found->items[i]);
	keep_once(all, made);
}

/* Large keys go behind the others; returns how many the others are. */
static size_t set_large_apart(struct subjects *all)
{
	size_t count = all->count;

	for (size_t i = 0; i < count;) {
		struct subject subject = all->items[i];

		if (!subject_is_large(&subject)) {
			i++;
			continue;
		}
		all->items[i] = all->items[--count];
		all->items[count] = subject;
	}
	return count;
}

static unsigned count_from(const struct subjects *all, size_t from)
{
	size_t rest = all->small - from;

	return (unsigned)(rest < KEYS_AT_ONCE ? rest : KEYS_AT_ONCE);
}

static struct rc ask_some(const struct subjects *all, size_t from)
{
	const struct audit *a = all->audit;
	struct redis_ask asks[KEYS_AT_ONCE];
	unsigned count = count_from(all, from);

	for (unsigned i = 0; i < count; i++)
		asks[i] = all->items[from + i].ask;
	if (count == 0)
		return OK;
	return redis_admin_ask(a->verify->session->redis, str_from_c(a->fleet->worker->topic),
	                       a->fleet->partitions, asks, count);
}

/* Those that were asked for; meanwhile Redis reads the next ones. */
static struct rc compare_some(const struct subjects *all, size_t from, struct arena *memory)
{
	struct audit *a = all->audit;
	size_t partitions = (size_t)a->fleet->partitions;
	struct meta_row *metas = arena_alloc(memory, partitions * sizeof(*metas));
	struct redis_value values[KEYS_AT_ONCE];
	unsigned count = count_from(all, from);

	TRY(redis_admin_take(a->verify->session->redis, a->fleet->partitions, metas, count, memory,
	                     values));
	TRY(ask_some(all, from + count));
	TRY(audit_follow(a, metas));
	for (unsigned i = 0; i < count; i++)
		compare(a, &all->items[from + i], &values[i]);
	return OK;
}

struct rc audit_compare_redis(struct audit *a)
{
	struct subjects all = { .audit = a };
	SCOPED_ARENA(memory, 1U << 18);
	struct rc rc;

	arena_init(&all.names, 1U << 16);
	gather(&all);
	all.small = set_large_apart(&all);
	rc = ask_some(&all, 0);
	for (size_t i = 0; rc_ok(rc) && i < all.small; i += KEYS_AT_ONCE) {
		arena_clear(&memory);
		rc = compare_some(&all, i, &memory);
		verify_progress(a, "Redis keys compared", i, all.count);
	}
	for (size_t i = all.small; rc_ok(rc) && i < all.count; i++)
		rc = audit_compare_large(a, &all.items[i], &memory);
	arena_release(&all.names);
	return rc;
}
