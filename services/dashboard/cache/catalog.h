/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The IDs of all scopes that ever had sales, and the IDs and names of all campaigns.
 *
 * The catalog serves search and campaign names. It is refreshed from the workers' indexes. Until
 * those are built, it scans Redis a step at a time, and reports use it too (views/scope_ids.h).
 * Payees are not included. An ID stays until the process ends. A catalog must not be moved.
 */
#ifndef TALLY_DASHBOARD_CATALOG_H
#define TALLY_DASHBOARD_CATALOG_H

#include "common/adapters/redis/redis_reader.h"
#include "common/base/id_map.h"
#include "services/lib/query/indexes.h"

#define CATALOG_IDS_MOST 20000 /* of one kind */
#define CATALOG_KINDS 11

struct catalog_entry {
	struct str id, name; /* Only a campaign can have a name. */
};

struct catalog_ids {
	const char *kind;
	struct id_map entries;
	bool cut; /* there are more than are kept */
};

struct catalog {
	struct catalog_ids kinds[CATALOG_KINDS];
	struct arena memory;
	char cursor[24];            /* of SCAN */
	unsigned walk;              /* which names it looks for */
	bool complete;              /* all names were seen once */
	unsigned steps, last_steps; /* These count the calls of SCAN in this walk and the last. */
	int64_t rescanned_ms;
	bool unlimited;
	int64_t walk_ms; /* when the next walk begins */
};

void catalog_init(struct catalog *);
/* Prepares a catalog whose scans keep any number of IDs, with the campaigns of another catalog. */
void catalog_init_unlimited(struct catalog *, const struct catalog *source);
void catalog_release(struct catalog *);
/* One step of the walk: a call of SCAN and the names of the campaigns it found, or nothing while a
 * walk is not due. Fails as the reader. */
struct rc catalog_step(struct catalog *, struct redis_reader *, struct arena *, int64_t now_ms);
/* Scans all keys now, unless that takes more than `max_steps`. Calls with the same `request_ms`
 * share one scan. The arena is cleared. */
struct rc catalog_rescan(struct catalog *, struct redis_reader *, struct arena *,
                         int64_t request_ms, unsigned max_steps, bool *done);
/* Returns the combined state of the indexes that replace the scan. */
struct rc catalog_index_state(const struct query *, bool with_campaigns, enum index_state *out);
/* Takes the name of a key, without prefix: "sales:team:T1:2026-03", "campaign:C1". */
void catalog_take(struct catalog *, struct str name);
/* NULL: the kind is not kept. */
const struct catalog_ids *catalog_find(const struct catalog *, struct str kind);
/* What a campaign is called, as of the last walk; absent: it has no name, or is not known. */
struct str catalog_campaign(const struct catalog *, struct str id);

#endif
