/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/reference_data/records/history_check.h"

#include <inttypes.h>

#include "common/base/timestamp.h"
#include "events.h"
#include "services/office/reference_data/records/target_merge.h"

/* ---- plan versions ---------------------------------------------------------- */

/* Returns whether the definition applies now or later, possibly after another record ends. */
static bool applies_after(const struct chain *chain, const struct definition *d, int64_t now_ms)
{
	int64_t at_ms = MAX(d->from_ms, now_ms);

	if (chain_at(chain, at_ms) == d)
		return true;
	for (const struct entry *e = chain->newest; e; e = e->older)
		if (!e->definition->withdrawn && e->definition->to_ms > at_ms &&
		    e->definition->to_ms != UNTIL_REPLACED &&
		    chain_at(chain, e->definition->to_ms) == d)
			return true;
	return false;
}

/* Returns whether the entry only replaces the same version with the same start. */
static bool is_known_version(const struct entry *entry)
{
	const struct plan_defined *plan = entry->definition->record;

	for (const struct entry *e = entry->older; e; e = e->older)
		if (!e->definition->withdrawn &&
		    e->definition->from_ms == entry->definition->from_ms &&
		    ((const struct plan_defined *)e->definition->record)->version == plan->version)
			return true;
	return false;
}

/* A plan can have versions that apply only to the past. A higher version without any date is
 * almost certainly meant to replace the current one. */
static void check_plan(const struct chain *chain, const struct entry *entry,
                       const struct document *document, struct findings *f)
{
	const struct definition *d = entry->definition, *other;
	const struct plan_defined *plan = d->record;
	int64_t other_version;
	struct str since;

	if (document->trial || d->to_ms <= document->now_ms || is_known_version(entry) ||
	    applies_after(chain, d, document->now_ms))
		return;
	other = chain_at(chain, MAX(d->from_ms, document->now_ms));
	if (!other)
		return; /* The plan remains withdrawn. */
	other_version = ((const struct plan_defined *)other->record)->version;
	if (plan->version <= other_version)
		return;
	since = str_from_c(WHEN_TEXT(&document->zones, other->from_ms));
	if (d->from_ms == SINCE_EVER)
		findings_error(f, d->where,
		               "/valid_from: missing, so plan %.*s version %" PRId64
		               " would not replace version %" PRId64
		               ", which applies from %.*s; add valid_from, or add valid_to to "
		               "correct only the past",
		               STR_ARG(d->id), plan->version, other_version, STR_ARG(since));
	else
		findings_warning(f, d->where,
		                 "plan %.*s version %" PRId64
		                 " applies only to the past: version %" PRId64
		                 " still applies from %.*s",
		                 STR_ARG(d->id), plan->version, other_version, STR_ARG(since));
}

/* ---- targets ---------------------------------------------------------------- */

/* Does the record have the same targets for the year? */
static bool has_year(const struct definition *d, const struct target_defined_row *like)
{
	return target_has_row(d ? d->record : NULL, like);
}

static int64_t year_start_ms(const struct zone_history *zones, int64_t year)
{
	int32_t day = days_from_civil((struct civil_date){ (int32_t)year, 1, 1 });

	return zones->count ? zone_history_day_start(zones, day) : day * MS_PER_DAY;
}

/* A record that starts or ends during a year can hide a row for the rest of that year. */
static void check_year_end(const struct chain *chain, const struct definition *d,
                           const struct target_defined_row *row, const struct document *document,
                           struct findings *f)
{
	const struct chain published = chain_published(chain);
	int64_t last_ms = year_start_ms(&document->zones, row->year + 1) - 1;
	const struct definition *last = chain_at(chain, last_ms);

	if (last_ms < d->from_ms || has_year(last, row))
		return;
	if (last && last->from_ms > d->from_ms && !last->named &&
	    !has_year(chain_at(&published, d->from_ms), row))
		findings_warning(f, d->where,
		                 "%.*s %" PRId64
		                 " of %.*s changes only until %s, when another record "
		                 "starts; to change that record, use its valid_from",
		                 STR_ARG(row->measure), row->year, STR_ARG(d->id),
		                 WHEN_TEXT(&document->zones, last->from_ms));
	if (!last && d->to_ms <= last_ms && has_year(chain_at(&published, last_ms), row))
		findings_warning(f, d->where,
		                 "valid_to also ends the target %.*s %" PRId64 " of %.*s",
		                 STR_ARG(row->measure), row->year, STR_ARG(d->id));
}

/* A year's target is read from the record that is effective in that year. Adding it to a record
 * that ends or is replaced earlier would have no effect. */
static void check_target(const struct chain *chain, const struct definition *d,
                         const struct document *document, struct findings *f)
{
	const struct target_defined *target = d->record;
	const struct chain published = chain_published(chain);
	const struct definition *before = chain_at(&published, d->from_ms);

	for (uint32_t i = 0; i < target->rows.count && !document->trial; i++) {
		const struct target_defined_row *row = &target->rows.items[i];
		int64_t at_ms = year_start_ms(&document->zones, row->year);
		const struct definition *then = chain_at(chain, at_ms);

		check_year_end(chain, d, row, document, f);
		/* A replacement in the same document is intentional. */
		if (at_ms <= d->from_ms || has_year(before, row) || has_year(then, row) ||
		    (then && then->named))
			continue;
		findings_error(f, d->where,
		               "/rows/%u: %.*s of %" PRId64
		               " would never apply: by then the record has ended or been replaced; "
		               "use the valid_from %" PRId64 "-01-01",
		               i, STR_ARG(row->measure), row->year, row->year);
		return;
	}
}

/* ---- ends --------------------------------------------------------------------------------- */

/* Users may expect valid_to to end the ID, but it makes the previous record apply again. */
static void check_end(const struct chain *chain, const struct definition *d,
                      const struct document *document, struct findings *f)
{
	const struct definition *back =
		d->to_ms == UNTIL_REPLACED ? NULL : chain_at(chain, d->to_ms);

	if (!back || back->from_ms >= d->from_ms || chain_at(chain, d->to_ms - 1) != d)
		return;
	findings_warning(f, d->where,
	                 "%s %.*s: from %s, the previous record applies again (valid_from %s); "
	                 "to end it permanently, give last_day instead of valid_to",
	                 d->kind->word, STR_ARG(d->id), WHEN_TEXT(&document->zones, d->to_ms),
	                 WHEN_TEXT(&document->zones, back->from_ms));
}

void history_check(const struct chain *chain, const struct document *document, struct findings *f)
{
	for (const struct entry *e = chain->newest; e && e->is_new; e = e->older) {
		const struct definition *d = e->definition;

		if (d->withdrawn || d->repeated || d->is_carried)
			continue;
		if (d->kind->defined_type == &plan_defined_type)
			check_plan(chain, e, document, f);
		if (d->kind->defined_type == &target_defined_type)
			check_target(chain, d, document, f);
		check_end(chain, d, document, f);
	}
}
