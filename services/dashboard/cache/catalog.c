/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The period is what follows the last colon; ids may have colons of their own.
 */
#include "services/dashboard/cache/catalog.h"

#include <stdio.h>

#include "common/adapters/system_clock.h"
#include "services/dashboard/base/document.h"

#define KEYS_A_STEP 1000
#define STEPS_PER_INDEX_CHECK 100
#define WALK_PAUSE_MS 30000
#define CAMPAIGNS (CATALOG_KINDS - 1)

/* Campaigns must come last. */
static const char *const kinds[CATALOG_KINDS] = { "region",  "city",    "team",    "channel",
	                                          "partner", "project", "product", "category",
	                                          "segment", "coupon",  "campaign" };

void catalog_init(struct catalog *catalog)
{
	*catalog = (struct catalog){ .cursor = "0" };
	for (unsigned i = 0; i < CATALOG_KINDS; i++)
		catalog->kinds[i] = (struct catalog_ids){
			kinds[i], ID_MAP(struct catalog_entry, &catalog->memory), false
		};
	arena_init(&catalog->memory, 65536);
}

void catalog_release(struct catalog *catalog)
{
	arena_release(&catalog->memory);
}

const struct catalog_ids *catalog_find(const struct catalog *catalog, struct str kind)
{
	for (unsigned i = 0; i < CATALOG_KINDS; i++)
		if (str_eq_c(kind, kinds[i]))
			return &catalog->kinds[i];
	return NULL;
}

static void add(struct catalog *catalog, struct catalog_ids *into, struct str id)
{
	if (!str_is_utf8(id) || id_map_find(&into->entries, id))
		return;
	if (into->entries.count == CATALOG_IDS_MOST && !catalog->unlimited)
		into->cut = true;
	else
		id_map_intern(&into->entries, id);
}

/* A campaign has a record before it has figures. */
static const enum key_family walks[] = { KEY_SALES, KEY_CAMPAIGN };
#define WALKS (sizeof(walks) / sizeof(walks[0]))

void catalog_take(struct catalog *catalog, struct str name)
{
	struct str kind, id = name;

	if (str_starts(name, key_prefix(KEY_CAMPAIGN)) && name.len > key_prefix(KEY_CAMPAIGN).len) {
		add(catalog, &catalog->kinds[CAMPAIGNS],
		    str_from(name, key_prefix(KEY_CAMPAIGN).len));
		return;
	}
	if (!str_eq(str_split(&id, ':'), STR("sales")) || !id.ptr)
		return;
	kind = str_split(&id, ':');
	while (id.ptr && id.len && id.ptr[id.len - 1] != ':')
		id.len--;
	if (!id.ptr || id.len < 2)
		return;
	id.len--;
	for (unsigned i = 0; i < CATALOG_KINDS; i++)
		if (str_eq_c(kind, kinds[i]))
			add(catalog, &catalog->kinds[i], id);
}

/* ---- names of campaigns ---- */

struct str catalog_campaign(const struct catalog *catalog, struct str id)
{
	const struct catalog_entry *entry = id_map_find(&catalog->kinds[CAMPAIGNS].entries, id);

	return entry ? entry->name : str_of(NULL, 0);
}

void catalog_init_unlimited(struct catalog *catalog, const struct catalog *source)
{
	const struct id_map *campaigns = &source->kinds[CAMPAIGNS].entries;

	catalog_init(catalog);
	catalog->unlimited = true;
	catalog->complete = source->complete;
	FOR_EACH_IN_MAP (const struct catalog_entry, entry, *campaigns) {
		struct catalog_entry *copy =
			id_map_intern(&catalog->kinds[CAMPAIGNS].entries, entry->id);

		copy->name = arena_str(&catalog->memory, entry->name);
	}
}

static struct rc read_names(struct catalog *catalog, struct query *q,
                            const struct catalog_entry *campaigns, unsigned count)
{
	const struct str **documents = arena_alloc(q->arena, count * sizeof(void *));

	for (unsigned i = 0; i < count; i++)
		documents[i] = query_text(q, KEY(KEY_CAMPAIGN, campaigns[i].id));
	TRY(query_run(q));
	for (unsigned i = 0; i < count; i++) {
		struct catalog_entry *entry =
			id_map_find(&catalog->kinds[CAMPAIGNS].entries, campaigns[i].id);
		struct str name = json_text_at(document_parse(*documents[i], q->arena), "name");

		if (entry && !str_eq(entry->name, name))
			entry->name = arena_str(&catalog->memory, name);
	}
	return OK;
}

/* Of the campaigns with these keys. */
static struct rc take_names(struct catalog *catalog, struct query q,
                            const struct redis_answer *keys)
{
	size_t id_start = redis_reader_prefix(q.reader).len + key_prefix(KEY_CAMPAIGN).len;
	struct catalog_entry *campaigns = arena_zalloc(q.arena, keys->count * sizeof(*campaigns));

	for (unsigned i = 0; i < keys->count; i++)
		campaigns[i].id = str_from(keys->items[i].text, id_start);
	return read_names(catalog, &q, campaigns, keys->count);
}

/* ---- the walk ---- */

static struct rc scan_step(struct catalog *catalog, struct redis_reader *reader,
                           struct arena *arena, int64_t now_ms)
{
	struct str prefix = redis_reader_prefix(reader);
	const struct redis_answer *answers, *keys;

	redis_reader_add_scan(reader, str_from_c(catalog->cursor), key_prefix(walks[catalog->walk]),
	                      KEYS_A_STEP);
	TRY(redis_reader_ask(reader, arena, &answers));
	if (answers->count != 2)
		return rc_fail(RC_PROTOCOL, "Redis: unexpected reply to SCAN");
	catalog->steps++;
	keys = &answers->items[1];
	for (unsigned i = 0; i < keys->count; i++)
		catalog_take(catalog, str_from(keys->items[i].text, prefix.len));
	if (catalog->walk == 1)
		TRY(take_names(catalog, query_on(reader, arena), keys));
	snprintf(catalog->cursor, sizeof(catalog->cursor), "%.*s", STR_ARG(answers->items[0].text));
	if (strcmp(catalog->cursor, "0") == 0) {
		catalog->walk = (catalog->walk + 1) % WALKS;
		if (catalog->walk)
			return OK;
		catalog->last_steps = catalog->steps;
		catalog->steps = 0;
		catalog->complete = true;
		catalog->walk_ms = now_ms + WALK_PAUSE_MS;
	}
	return OK;
}

struct rc catalog_rescan(struct catalog *catalog, struct redis_reader *reader, struct arena *arena,
                         int64_t request_ms, unsigned max_steps, bool *done)
{
	*done = catalog->rescanned_ms == request_ms;
	if (*done || catalog->last_steps > max_steps || catalog->steps >= max_steps)
		return OK;
	memcpy(catalog->cursor, "0", 2);
	catalog->walk = catalog->steps = 0;
	do {
		TRY(scan_step(catalog, reader, arena, system_now_ms()));
		arena_clear(arena);
	} while (catalog->steps > 0 && catalog->steps < max_steps);
	*done = catalog->steps == 0;
	if (*done)
		catalog->rescanned_ms = request_ms;
	return OK;
}

/* ---- the indexes ---- */

static struct rc add_members(struct catalog *catalog, struct query *q, struct key_spec key,
                             struct catalog_ids *into)
{
	const struct redis_answer *ids =
		query_range(q, key, 0, CATALOG_IDS_MOST + 1, RANGE_ASCENDING);

	TRY(query_run(q));
	for (unsigned i = 0; i < ids->count; i++)
		add(catalog, into, ids->items[i].text);
	return OK;
}

static struct rc load_indexes(struct catalog *catalog, struct query *q)
{
	struct catalog_ids *campaigns = &catalog->kinds[CAMPAIGNS];

	TRY(add_members(catalog, q, FIXED_KEY(KEY_CAMPAIGNS), campaigns));
	for (unsigned i = 0; i < CATALOG_KINDS; i++)
		TRY(add_members(catalog, q, KEY(KEY_SALES_SCOPES, str_from_c(kinds[i]), STR("all")),
		                &catalog->kinds[i]));
	return read_names(catalog, q, campaigns->entries.items, campaigns->entries.count);
}

struct rc catalog_index_state(const struct query *q, bool with_campaigns, enum index_state *out)
{
	TRY(index_state_read(q, &scoreboard_worker, out));
	if (*out != INDEX_READY || !with_campaigns)
		return OK;
	TRY(index_state_read(q, &campaigns_worker, out));
	if (*out == INDEX_NO_STATE) /* An installation need not run tally-campaigns. */
		*out = INDEX_READY;
	return OK;
}

struct rc catalog_step(struct catalog *catalog, struct redis_reader *reader, struct arena *arena,
                       int64_t now_ms)
{
	struct query q = query_on(reader, arena);
	enum index_state state = INDEX_NOT_BUILT;

	if (now_ms < catalog->walk_ms)
		return OK;
	if (catalog->steps % STEPS_PER_INDEX_CHECK == 0)
		TRY(catalog_index_state(&q, true, &state));
	if (state != INDEX_READY)
		return scan_step(catalog, reader, arena, now_ms);
	TRY(load_indexes(catalog, &q));
	catalog->complete = true;
	catalog->walk_ms = now_ms + WALK_PAUSE_MS;
	return OK;
}
