/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An item can be completed between the reads of its index and its document, so the document
 * decides whether it is listed.
 */
#include "services/dashboard/cache/pending.h"

#include "common/adapters/system_clock.h"
#include "common/base/array.h"
#include "common/base/id_map.h"
#include "common/domain/exchange.h"
#include "services/dashboard/cache/cache.h"

#define ITEMS_PER_READ 250

struct loader {
	const struct reference_snapshot *snapshot;
	struct query *query;
	struct arena *memory;
	struct pending_list *list;
	int64_t max_per_type;
};

static void add_item(const struct loader *l, struct pending_item item)
{
	struct ownership *owner = &item.owner;
	struct str *texts[] = { &item.id,
		                &item.stage,
		                &owner->payee_id,
		                &owner->units.team_id,
		                &owner->units.city_id,
		                &owner->units.region_id,
		                &owner->channel_id,
		                &owner->partner_id,
		                &owner->campaign_id,
		                &owner->project_id,
		                &owner->segment_id,
		                &owner->coupon_id };

	for (size_t i = 0; i < ARRAY_LENGTH(texts); i++)
		*texts[i] = arena_str(l->memory, *texts[i]);
	ARENA_APPEND(l->memory, *l->list, item);
}

/* ---- orders and campaigns ---- */

static void add_order(const struct loader *l, enum pending_type type, const struct order *order)
{
	bool delivery = type == PENDING_DELIVERY;
	const struct countdown *deadline =
		delivery ? order->delivery_deadline : order->follow_up_deadline;
	struct pending_item item = { .type = type, .id = order->order_id };

	if (!deadline || !order_can_convert(order, order->amount_minor))
		return;
	item.due_ms = deadline->due_ms;
	item.day = delivery ? order->deliver_by_day : 0;
	item.amount_minor = order_convert(order, order->amount_minor);
	if (order->splits.count)
		item.owner = ownership_of_split(&order->splits.items[0]);
	item.owner.channel_id = order->channel_id;
	item.owner.partner_id = order->partner_id;
	item.owner.campaign_id = order->campaign_id;
	item.owner.project_id = order->project_id;
	item.owner.segment_id = order->segment_id;
	item.owner.coupon_id = order->coupon_id;
	add_item(l, item);
}

static struct rc read_orders(const struct loader *l, enum pending_type type,
                             const struct redis_answer *ids, unsigned count)
{
	const struct order *orders[ITEMS_PER_READ];

	for (unsigned i = 0; i < count; i++)
		orders[i] = QUERY_RECORD(l->query, order, KEY(KEY_ORDER, ids[i].text));
	TRY(query_run(l->query));
	for (unsigned i = 0; i < count; i++)
		add_order(l, type, orders[i]);
	return OK;
}

static struct rc read_campaigns(const struct loader *l, enum pending_type type,
                                const struct redis_answer *ids, unsigned count)
{
	const struct campaign *campaigns[ITEMS_PER_READ];

	for (unsigned i = 0; i < count; i++)
		campaigns[i] = QUERY_RECORD(l->query, campaign, KEY(KEY_CAMPAIGN, ids[i].text));
	TRY(query_run(l->query));
	for (unsigned i = 0; i < count; i++) {
		struct pending_item item = { .type = type,
			                     .id = ids[i].text,
			                     .owner.campaign_id = ids[i].text };

		if (!campaigns[i]->approval_deadline)
			continue;
		item.due_ms = campaigns[i]->approval_deadline->due_ms;
		add_item(l, item);
	}
	return OK;
}

/* ---- opportunities ---- */

struct customer_read {
	struct str customer_key;
	const struct prospect *prospect;
};

/* An opportunity is either in its customer's document or in a key of its own. */
struct opportunity_read {
	struct str id;
	const struct prospect *prospect;
	const struct stored_item *evicted;
};

static struct opportunity_read queue_opportunity(struct query *q, struct id_map *customers,
                                                 struct str member)
{
	struct str rest = str_from(member, 1);
	struct str customer_key = key_part_decode(str_split(&rest, '/'), q->arena);
	struct str id = key_part_decode(rest, q->arena);
	struct customer_read *customer = id_map_get(customers, customer_key);
	struct buf item = { .arena = q->arena };

	if (!customer->prospect)
		customer->prospect = QUERY_RECORD(q, prospect, KEY(KEY_PROSPECT, customer_key));
	buf_put(&item, customer_key);
	buf_put_lit(&item, ":opportunity/");
	buf_put_key_part(&item, id);
	return (struct opportunity_read){
		id, customer->prospect, QUERY_RECORD(q, stored_item, KEY(KEY_ITEM, buf_str(&item)))
	};
}

/* A dated opportunity is listed in the scopes whose aggregates include it. */
static struct ownership owner_of(const struct loader *l, const struct prospect_opportunity *o)
{
	const struct prospect_scope *scope =
		o->internal.has_expected_in ? &o->internal.expected_in : &o->internal.opened_in;
	struct ownership owner = ownership_of_lead(l->snapshot, o->payee_id, str_of(NULL, 0));

	if (o->internal.has_expected_in || !l->snapshot->loaded)
		owner.units = (struct units){ scope->team_id, scope->city_id, scope->region_id };
	owner.channel_id = scope->channel_id;
	owner.partner_id = scope->partner_id;
	owner.campaign_id = scope->campaign_id;
	owner.project_id = scope->project_id;
	owner.segment_id = scope->segment_id;
	return owner;
}

static struct rc read_opportunities(const struct loader *l, enum pending_type type,
                                    const struct redis_answer *members, unsigned count)
{
	struct id_map customers = ID_MAP(struct customer_read, l->query->arena);
	struct opportunity_read reads[ITEMS_PER_READ];

	for (unsigned i = 0; i < count; i++)
		reads[i] = queue_opportunity(l->query, &customers, members[i].text);
	TRY(query_run(l->query));
	for (unsigned i = 0; i < count; i++) {
		const struct prospect_opportunity *o =
			FIND_BY(reads[i].prospect->opportunities, opportunity_id, reads[i].id);

		if (!o)
			o = reads[i].evicted->opportunity;
		if (!o || !str_eq_c(o->state, "open"))
			continue;
		add_item(l, (struct pending_item){
				    .type = type,
				    .id = o->opportunity_id,
				    .owner = owner_of(l, o),
				    .due_ms = o->close_deadline ? o->close_deadline->due_ms : 0,
				    .day = o->expected_close_day,
				    .amount_minor = o->amount_minor,
				    .stage = o->stage,
				    .has_probability = o->has_probability_ppm,
				    .probability_ppm = o->probability_ppm,
			    });
	}
	return OK;
}

/* ---- the indexes ---- */

static const struct {
	enum key_family index;
	struct rc (*read)(const struct loader *, enum pending_type,
	                  const struct redis_answer *members, unsigned count);
} types[PENDING_TYPES] = {
	[PENDING_DELIVERY] = { KEY_PENDING_DELIVERIES, read_orders },
	[PENDING_FOLLOW_UP] = { KEY_PENDING_FOLLOW_UPS, read_orders },
	[PENDING_APPROVAL] = { KEY_PENDING_APPROVALS, read_campaigns },
	[PENDING_OPPORTUNITY] = { KEY_PENDING_OPPORTUNITIES, read_opportunities },
};

static struct rc load_range(const struct loader *l, enum pending_type type, int64_t min_score,
                            int64_t max_score)
{
	struct query index = query_on(l->query->reader, l->memory);
	struct key_spec key = FIXED_KEY(types[type].index);
	const int64_t *skipped = query_count(&index, key, INT64_MIN, min_score - 1);
	const int64_t *total = query_count(&index, key, min_score, max_score);
	const struct redis_answer *members;

	TRY(query_run(&index));
	if (*total <= 0)
		return OK;
	l->list->complete &= *total <= l->max_per_type;
	members = query_range(&index, key, *skipped, MIN(*total, l->max_per_type), RANGE_ASCENDING);
	TRY(query_run(&index));
	for (unsigned first = 0; first < members->count; first += ITEMS_PER_READ) {
		unsigned left = members->count - first;

		TRY(types[type].read(l, type, members->items + first, MIN(left, ITEMS_PER_READ)));
		arena_clear(l->query->arena);
	}
	return OK;
}

static int earliest_first(const void *left, const void *right)
{
	const struct pending_item *a = left, *b = right;

	ORDER_ASCENDING(a->due_ms, b->due_ms);
	return a->type != b->type ? (int)a->type - (int)b->type : str_cmp(a->id, b->id);
}

/* Undated opportunities have a limit of their own, so that they cannot displace the others. */
struct rc opportunities_load(struct caches *caches, struct query *q, struct arena *memory)
{
	struct loader l = { caches->snapshot, q, memory, &caches->opportunities,
		            cache_limit(caches, MAX_PENDING_PER_TYPE) };

	*l.list = (struct pending_list){ .complete = true };
	TRY(load_range(&l, PENDING_OPPORTUNITY, -1, -1));
	TRY(load_range(&l, PENDING_OPPORTUNITY, 1, INT64_MAX));
	SORT(*l.list, earliest_first);
	return OK;
}

struct rc deadlines_load(struct caches *caches, struct query *q, struct arena *memory)
{
	struct loader l = { caches->snapshot, q, memory, &caches->deadlines,
		            cache_limit(caches, MAX_PENDING_PER_TYPE) };

	*l.list = (struct pending_list){ .complete = true };
	for (enum pending_type type = 0; type < PENDING_TYPES; type++)
		TRY(load_range(&l, type, 1,
		               type == PENDING_OPPORTUNITY ? system_wall_ms() : INT64_MAX));
	SORT(*l.list, earliest_first);
	return OK;
}
