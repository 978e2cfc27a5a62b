/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/dlq/stored_versions.h"

#include "common/base/array.h"
#include "common/domain/alert_key.h"
#include "services/lib/text/json_text.h"
#include "services/shared/fold.h"

static const struct stored_item *query_evicted(struct query *q, struct str customer_key,
                                               const char *item_kind, struct str id)
{
	struct buf item_id = { .arena = q->arena };

	buf_printf(&item_id, "%.*s:%s/", STR_ARG(customer_key), item_kind);
	buf_put_key_part(&item_id, id);
	return QUERY_RECORD(q, stored_item, KEY(KEY_ITEM, buf_str(&item_id)));
}

struct visit_lookup visit_lookup_start(struct query *q, struct str customer_key,
                                       struct str visit_id)
{
	struct visit_lookup lookup = { .visit_id = visit_id };

	lookup.customer = QUERY_RECORD(q, prospect, KEY(KEY_PROSPECT, customer_key));
	lookup.evicted = query_evicted(q, customer_key, "visit", visit_id);
	return lookup;
}

const struct prospect_visit *visit_lookup_result(const struct visit_lookup *lookup)
{
	const struct prospect_visit *visit =
		FIND_BY(lookup->customer->visits, visit_id, lookup->visit_id);

	return visit ? visit : lookup->evicted->visit;
}

struct versioned_kind {
	const struct record_type *type;
	const char *id_field;
	const char *item_kind; /* This is set for the records that belong to a customer. */
};

static const struct versioned_kind *find_kind(struct str event_type)
{
	static const struct versioned_kind kinds[] = {
		{ &visit_registered_type, "visit_id", "visit" },
		{ &lead_created_type, "lead_id", "lead" },
		{ &opportunity_opened_type, "opportunity_id", "opportunity" },
		{ &activity_recorded_type, "activity_id", NULL },
		{ &cost_booked_type, "cost_id", NULL },
	};

	FOR_EACH_N (const struct versioned_kind, kind, kinds, ARRAY_LENGTH(kinds))
		if (str_eq_c(event_type, kind->type->name))
			return kind;
	return NULL;
}

bool version_lookup_init(struct version_lookup *lookup, const struct envelope *envelope,
                         struct str key, struct arena *arena)
{
	const struct versioned_kind *kind = find_kind(envelope->event.type);

	if (!kind)
		return false;
	*lookup = (struct version_lookup){
		.type = kind->type,
		.key = arena_str(arena, key),
		.id = arena_str(arena, json_text_at(envelope->data, kind->id_field)),
		.name = arena_str(arena, json_text_at(envelope->data, "activity")),
	};
	return lookup->id.len && (kind->type != &activity_recorded_type || lookup->name.len);
}

void version_lookup_start(struct query *q, struct version_lookup *lookup)
{
	const char *item_kind = find_kind(str_from_c(lookup->type->name))->item_kind;

	if (item_kind) {
		lookup->customer = QUERY_RECORD(q, prospect, KEY(KEY_PROSPECT, lookup->key));
		lookup->evicted = query_evicted(q, lookup->key, item_kind, lookup->id);
	} else if (lookup->type == &cost_booked_type) {
		lookup->cost = QUERY_RECORD(q, cost, KEY(KEY_COST, lookup->id));
	} else {
		lookup->activity = QUERY_RECORD(
			q, paid_activity, KEY(KEY_ACTIVITY, lookup->key, lookup->name, lookup->id));
	}
}

static const struct record_version *visit_version(const struct version_lookup *lookup)
{
	const struct prospect_visit *visit = visit_lookup_result(
		&(struct visit_lookup){ lookup->id, lookup->customer, lookup->evicted });

	return visit && visit->internal.feed ? &visit->internal.feed->latest : NULL;
}

static const struct record_version *lead_version(const struct version_lookup *lookup)
{
	const struct prospect_lead *lead = FIND_BY(lookup->customer->leads, lead_id, lookup->id);

	if (!lead)
		lead = lookup->evicted->lead;
	return lead && lead->internal.feed ? &lead->internal.feed->latest : NULL;
}

static const struct record_version *deal_version(const struct version_lookup *lookup)
{
	const struct prospect_opportunity *deal =
		FIND_BY(lookup->customer->opportunities, opportunity_id, lookup->id);

	if (!deal)
		deal = lookup->evicted->opportunity;
	return deal ? deal->internal.version : NULL;
}

const struct record_version *version_lookup_result(const struct version_lookup *lookup)
{
	if (lookup->activity)
		return lookup->activity->version;
	if (lookup->cost)
		return lookup->cost->internal ? &lookup->cost->internal->version : NULL;
	if (lookup->type == &visit_registered_type)
		return visit_version(lookup);
	return lookup->type == &lead_created_type ? lead_version(lookup) : deal_version(lookup);
}
