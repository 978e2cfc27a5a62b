/* SPDX-License-Identifier: Apache-2.0 */
#include "services/lib/admin/publish/closed_month_check.h"

#include "common/reference/corrected.h"
#include "common/reference/pay_rules.h"
#include "services/lib/admin/publish/pay_preview.h"
#include "services/lib/query/snapshot.h"

static void add_warnings(struct reference_set *set, const struct reference_snapshot *snapshot)
{
	struct reference proposed = { .store = snapshot->store,
		                      .pin = reference_store_newest_end(snapshot->store) };
	struct arena *arena = set->session->memory;
	struct buf compared = { .arena = arena }, others = { .arena = arena };

	for (unsigned i = 0; i < snapshot->closed_count; i++) {
		int32_t day = snapshot->closed[i].first_day;
		struct buf *list = snapshot_compares_month(snapshot, day) ? &compared : &others;

		if (day >= reference_payable_day(&proposed) &&
		    reference_corrections_digest(&proposed, day, arena) !=
		            reference_corrections_digest(&snapshot->reference, day, arena))
			buf_printf(list, "%s%s", list->len ? ", " : "",
			           period_of(PERIOD_MONTH, day).text);
	}
	if (compared.len)
		findings_warning(
			&set->findings, STR(""),
			"the change affects closed months (%.*s): tallyctl items lists any "
			"differences in their prizes, pools, scores and draws",
			STR_ARG(buf_str(&compared)));
	if (others.len)
		findings_warning(
			&set->findings, STR(""),
			"the change affects closed months that are not compared again (%.*s): "
			"correct their prizes, pools, scores and draws with adjustments outside "
			"the draw",
			STR_ARG(buf_str(&others)));
}

/* Draws do not depend on targets, so a changed target matters only with awards or scores. */
static bool uses_targets(const struct reference_store *store)
{
	return reference_store_has_awards(store) ||
	       reference_plans_use(&(struct reference){ .store = store, .pin = INT64_MAX },
	                           USE_OWN_SCORE | USE_TEAM_SCORE, str_of(NULL, 0));
}

/* Adds either the targets or all other records. */
static void add_records(const struct reference_set *set, bool targets,
                        struct reference_store *store)
{
	struct document part = set->document;

	part.definitions =
		arena_alloc(set->session->memory, part.count * sizeof(*part.definitions));
	part.count = 0;
	FOR_EACH_N (const struct definition, d, set->document.definitions, set->document.count)
		if ((d->kind->defined_type == &target_defined_type) == targets)
			part.definitions[part.count++] = *d;
	pay_preview_add_records(&part, store);
}

struct rc closed_month_check(struct reference_set *set)
{
	struct session *session = set->session;
	struct reference_snapshot *snapshot;

	if (session->in_memory || !set->changed || !catalog_has_closed_months(set->catalog))
		return OK;
	TRY(snapshot_read(session->cluster, session->reference_topic, &snapshot));
	add_records(set, false, snapshot->store);
	if (uses_targets(snapshot->store))
		add_records(set, true, snapshot->store);
	if (uses_targets(snapshot->store) || reference_store_has_draws(snapshot->store))
		add_warnings(set, snapshot);
	snapshot_free(snapshot);
	return OK;
}
