/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/stock: all stock by days of cover, or one product's stock by location.
 *
 * tally-balances maintains sorted indexes, so only the requested page is read. The rules are in
 * docs/reference/rules/balances.md.
 */
#include "services/dashboard/views/download.h"
#include "services/dashboard/views/view.h"

#define WEEK_DAYS 7
#define ZERO_COVER_SCORE 2    /* The index score is this number plus the days of cover. */
#define BALANCES_PER_READ 200 /* The balance of a busy product can reach 60 KB. */

struct stock {
	struct str product_id, location_id;
	const struct balance *balance;
};

/* Translates the severity of the stock_level alert. */
static struct str level_name(struct str severity)
{
	return str_from_c(str_eq_c(severity, "critical")  ? "oversold"
	                  : str_eq_c(severity, "warning") ? "out"
	                  : str_eq_c(severity, "info")    ? "low"
	                                                  : NULL);
}

static void put_stock(struct view *v, const struct stock *stock)
{
	const struct balance *b = stock->balance;

	if (!b->has_amount) /* Tracking has ended since the index was read. */
		return;
	json_open(&v->json, '{');
	view_put_id(v, STR("product"), stock->product_id);
	json_put_str(&v->json, "location_id", stock->location_id);
	json_put_optional(&v->json, "level", level_name(b->level));
	json_put_i64(&v->json, "available", b->amount);
	view_optional_i64(v, "cover_days", b->has_cover_days, b->cover_days);
	view_optional_i64(v, "reorder_days", b->has_bound, b->bound);
	view_optional_i64(v, "demand", b->has_demand, b->demand);
	view_optional_i64(v, "demand_days", b->has_demand_days, b->demand_days);
	view_instant(v, "counted", b->counted_ms);
	json_close(&v->json, '}');
}

/* A product's own index lists locations. The cover index lists "<product_id>:<location_id>", where
 * only the product ID can contain colons. */
static struct stock query_stock(struct query *q, struct str product_id, struct str member)
{
	struct stock stock = { product_id, member, NULL };
	size_t at = member.len;

	if (!product_id.ptr) {
		while (at > 0 && member.ptr[at - 1] != ':')
			at--;
		stock.product_id = str_of(member.ptr, at ? at - 1 : 0);
		stock.location_id = key_part_decode(str_from(member, at), q->arena);
	}
	stock.balance = QUERY_RECORD(
		q, balance, KEY(KEY_BALANCE, STR("product"), stock.product_id, stock.location_id));
	return stock;
}

struct rc view_stock(struct view *v)
{
	const struct route *r = v->route;
	struct key_spec index = r->id.ptr ? KEY(KEY_LOCATIONS, r->id) : FIXED_KEY(KEY_STOCK_COVER);
	const struct redis_answer *page =
		query_range(v->query, index, r->from - 1, r->count, RANGE_ASCENDING);
	const int64_t *total = query_integer(v->query, "ZCARD", index);
	const int64_t *within_week =
		query_count(v->query, index, INT64_MIN, ZERO_COVER_SCORE + WEEK_DAYS - 1);
	struct query batch = query_on(v->query->reader, v->scratch);

	TRY(query_run(v->query));
	view_put_related(v, "id", "name", "product", r->id);
	json_put_i64(&v->json, "total", *total);
	view_optional_i64(v, "within_week", !r->id.ptr, *within_week);
	view_open_rows(v);
	for (unsigned next = 0; next < page->count; arena_clear(v->scratch)) {
		struct stock stocks[BALANCES_PER_READ];
		unsigned count = 0;

		while (next < page->count && count < BALANCES_PER_READ)
			stocks[count++] = query_stock(&batch, r->id, page->items[next++].text);
		TRY(query_run(&batch));
		for (unsigned i = 0; i < count; i++)
			put_stock(v, &stocks[i]);
		TRY(download_flush(v));
	}
	json_close(&v->json, ']');
	return OK;
}
