/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/model/corrections.h"

#include "common/base/array.h"
#include "common/base/hash.h"
#include "common/codec/event_format.h"
#include "services/orders/model/rules.h"
#include "services/shared/fold.h"

/* ---- the values of fields ---------------------------------------------------- */

const struct text_field order_text_fields[TEXT_FIELDS] = {
#define TEXT(field)                                                \
	{ STR_INIT(#field), offsetof(struct order_created, field), \
	  offsetof(struct order_amended, field), offsetof(struct order, field) }
	TEXT(customer_key),    TEXT(channel_id),        TEXT(partner_id), TEXT(campaign_id),
	TEXT(segment_id),      TEXT(coupon_id),         TEXT(lead_id),    TEXT(project_id),
	TEXT(buyer_region_id), TEXT(stock_location_id), TEXT(area_id),
#undef TEXT
};

struct order_amendment *amendment_last(const struct order *order, struct str field)
{
	return FIND_BY(order->internal.amendments, field, field);
}

static uint64_t mix(uint64_t digest, int64_t number)
{
	return hash64_with(digest + (uint64_t)number, STR("+"));
}

/* Published product data is left out, because a recalculation changes it. */
static uint64_t price_digest(const struct order *order)
{
	uint64_t digest = mix(mix(mix(0, order->amount_minor), order->tax_amount_minor),
	                      order->shipping_amount_minor);

	for (uint32_t i = 0; i < order->lines.count; i++) {
		struct order_line line = order->lines.items[i];

		line.product_category_id = str_of(NULL, 0);
		line.has_unit_cost_minor = false;
		digest = record_digest(&order_line_type, &line, digest);
	}
	return digest;
}

/* The weight of a single seller has no effect. */
static uint64_t splits_digest(const struct order_split_list *splits)
{
	uint64_t digest = 0;

	for (uint32_t i = 0; i < splits->count; i++)
		digest = hash64_with(mix(digest, splits->count > 1 ? splits->items[i].weight : 1),
		                     splits->items[i].payee_id);
	return digest;
}

static uint64_t overlays_digest(const struct order_overlay_list *overlays)
{
	uint64_t digest = 0;

	FOR_EACH (const struct order_overlay, overlay, *overlays) {
		digest = hash64_with(mix(digest, overlay->weight), overlay->payee_id);
		digest = hash64_with(digest, overlay->role);
	}
	return digest;
}

static uint64_t attributes_digest(const struct value_map *map)
{
	uint64_t digest = 0;

	FOR_EACH (const struct map_entry, entry, *map)
		digest += hash64_with(hash64(entry->name) + entry->kind, entry->text);
	return digest;
}

int64_t field_digest(const struct order *order, struct str field)
{
	struct str text = { 0 };

	if (str_eq(field, STR("amount")))
		return (int64_t)price_digest(order);
	if (str_eq(field, STR("splits")))
		return (int64_t)splits_digest(&order->splits);
	if (str_eq(field, STR("overlays")))
		return (int64_t)overlays_digest(&order->overlays);
	if (str_eq(field, STR("attributes")))
		return (int64_t)attributes_digest(&order->internal.attributes);
	if (str_eq(field, STR("discount_amount")))
		return order->discount_amount_minor;
	if (str_eq(field, STR("pay_by")))
		return order->has_pay_by_day && !order->internal.on_credit ? order->pay_by_day
		                                                           : INT64_MAX;
	if (str_eq(field, STR("deliver_by")))
		return order->has_deliver_by_day ? order->deliver_by_day : INT64_MAX;
	if (str_eq(field, STR("ordered_at")))
		return order->created_ms;
	if (str_eq(field, STR("cancelled_at")))
		return order->cancelled_ms;
	if (str_eq(field, STR("voided")))
		return order->has_voided_at_ms;
	if (str_eq(field, STR("exchange_rate")) && order->exchange && !order->exchange->published)
		text = order->exchange->rate;
	for (size_t i = 0; i < TEXT_FIELDS; i++)
		if (str_eq(field, order_text_fields[i].name))
			text = record_text_at(order, order_text_fields[i].order);
	return text.ptr ? (int64_t)hash64(text) : 0;
}

uint64_t fields_digest(const struct order *order)
{
	static const char *const others[] = { "amount",     "splits",          "overlays",
		                              "attributes", "discount_amount", "pay_by",
		                              "deliver_by", "ordered_at",      "cancelled_at",
		                              "voided",     "exchange_rate" };
	uint64_t digest = 0;

	for (size_t i = 0; i < ARRAY_LENGTH(others); i++)
		digest = mix(digest, field_digest(order, str_from_c(others[i])));
	for (size_t i = 0; i < TEXT_FIELDS; i++)
		digest = mix(digest, field_digest(order, order_text_fields[i].name));
	return digest;
}

/* ---- protection -------------------------------------------------------------- */

int64_t source_digest(struct str source)
{
	return event_source_is_import(source) ? SOURCE_IMPORT : (int64_t)hash64(source);
}

bool correction_wins(int64_t source, int64_t time_ms, const struct held *version)
{
	return source != SOURCE_IMPORT && source != SOURCE_RELEASED &&
	       (source != source_digest(version->source) || time_ms >= version->as_of_ms);
}

bool correction_is_outdated(const struct order *order, enum step step, const struct held *fact)
{
	const struct order_version *version = order->internal.version;

	return version && step >= STEP_CANCELLATION && step <= STEP_ORDER_VOID &&
	       fact->time_ms < version->latest.as_of_ms &&
	       source_digest(fact->source) == version->source;
}

void correction_sign(const struct folding *f, struct order_amendment *correction,
                     const struct held *fact)
{
	correction->has_source = true;
	correction->source = source_digest(fact->source);
	if (correction->source == SOURCE_IMPORT) {
		/* The import has reviewed the stored version. An undone import must not block a sender. */
		correction->has_stated = false;
		correction->stated = 0;
		if (str_eq(correction->field, STR("voided")))
			correction->source = SOURCE_RELEASED;
		return;
	}
	if (correction->has_stated || !f->order->internal.version)
		return;
	correction->has_stated = true;
	correction->stated = field_digest(f->order, correction->field);
}

bool correction_is_disputed(const struct order *order, const struct order_amendment *correction)
{
	/* Two systems rarely cancel an order at the same time, and the earlier time counts. */
	if (str_eq(correction->field, STR("cancelled_at")) && correction->stated &&
	    order->has_cancelled_ms)
		return false;
	return correction->has_stated && correction->source != SOURCE_RELEASED &&
	       order->internal.version && correction->source != order->internal.version->source &&
	       (!order->has_voided_at_ms || str_eq(correction->field, STR("voided"))) &&
	       correction->stated != field_digest(order, correction->field);
}

bool field_is_protected(const struct order *order, struct str field, const struct order *stated,
                        const struct held *version)
{
	const struct order_amendment *last = amendment_last(order, field);

	if (last && last->source == SOURCE_IMPORT)
		return version->as_of_ms < last->time_ms;
	return last && correction_wins(last->source, last->time_ms, version) &&
	       (version->as_of_ms <= last->time_ms ||
	        field_digest(order, field) != field_digest(stated, field));
}

void field_note_version(const struct order *order, struct str field, const struct order *stated,
                        const struct held *version)
{
	struct order_amendment *last = amendment_last(order, field);

	if (!last || amendment_is_tie(last))
		return;
	last->has_stated = true;
	last->stated = field_digest(stated, field);
	if (field_is_protected(order, field, stated, version))
		return;
	last->has_source = true;
	last->source = SOURCE_RELEASED;
}

/* ---- open items -------------------------------------------------------------- */

static void set_listed(const struct folding *f, struct str key, bool listed, bool *has_day,
                       int64_t *day)
{
	int64_t score = listed ? business_day(f->ref, f->order->created_ms) : 0;

	if (score != *day)
		effects_set_score(f->out, key, f->order->order_id, score);
	*has_day = listed;
	*day = score;
}

void disputes_index(const struct folding *f)
{
	struct order_internal *internal = &f->order->internal;
	const struct order_cash *cash = f->order->has_voided_at_ms ? NULL : internal->cash;
	bool disputed = internal->version && internal->version->latest.has_conflict;
	bool undated = false, has_removal = false;

	for (uint32_t i = 0; cash && i < cash->transfers.count; i++) {
		const struct order_transfer *transfer = &cash->transfers.items[i];
		const struct record_version *version = transfer->version;

		disputed |= version && version->has_conflict;
		has_removal |= transfer->deleted || transfer->removal;
	}
	if (internal->cash && (has_removal || !cash))
		disputed |= f->rules->has_orphaned_refund(internal->cash);
	for (uint32_t i = 0; i < internal->amendments.count; i++)
		disputed |= correction_is_disputed(f->order, &internal->amendments.items[i]) ||
		            tie_is_open(f->order, &internal->amendments.items[i]);
	for (uint32_t i = 0; cash && i < cash->doubts.count; i++)
		*(str_eq(cash->doubts.items[i].kind, DOUBT_UNDATED) ? &undated : &disputed) = true;
	set_listed(f, STR("disputed:orders"), disputed, &internal->has_disputed_day,
	           &internal->disputed_day);
	set_listed(f, STR("undated:orders"), undated, &internal->has_undated_day,
	           &internal->undated_day);
}
