/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/profit compares the revenue, margin and profit of all scopes of one kind.
 *
 * Profit is margin minus commission and spend. Those two are not attributed to products or
 * categories, which therefore have only a margin.
 */
#include <stdlib.h>

#include "common/domain/money.h"
#include "services/dashboard/views/access.h"
#include "services/dashboard/views/download.h"
#include "services/dashboard/views/scope_ids.h"

#define PPM 1000000

struct profit_row {
	struct str id;
	const struct figures *sales;
};

static int highest_revenue_first(const void *left, const void *right)
{
	const struct profit_row *a = left, *b = right;

	ORDER_DESCENDING(a->sales->revenue_minor, b->sales->revenue_minor);
	ORDER_DESCENDING(a->sales->order_amount_minor, b->sales->order_amount_minor);
	return str_cmp(a->id, b->id);
}

/* A value that does not fit into 64 bits is omitted. */
static void put_derived(struct view *v, const char *name, money_wide value)
{
	view_optional_i64(v, name, value == (int64_t)value, (int64_t)value);
}

static void put_row(struct view *v, const struct profit_row *row)
{
	const struct figures *s = row->sales;
	bool goods = word_list_has("product category", v->route->kind);
	money_wide costed_revenue = (money_wide)s->margin_minor + s->goods_cost_minor;
	/* If no cost is known at all, a margin of zero would be misleading. */
	bool has_margin = s->margin_minor || s->goods_cost_minor || !s->order_amount_minor ||
	                  (s->credited_minor && !s->revenue_minor);

	json_open(&v->json, '{');
	view_put_id(v, v->route->kind, row->id);
	view_put_figure(v, "quantity", s->quantity);
	view_put_figure(v, "quantity_milli", s->quantity_milli);
	json_put_i64(&v->json, "order_amount", s->order_amount_minor);
	json_put_i64(&v->json, "revenue", s->revenue_minor);
	put_derived(v, "uncosted_revenue", s->revenue_minor - costed_revenue);
	view_optional_i64(v, "goods_cost", has_margin, s->goods_cost_minor);
	view_optional_i64(v, "margin", has_margin, s->margin_minor);
	if (costed_revenue > 0)
		put_derived(v, "margin_ppm", (money_wide)s->margin_minor * PPM / costed_revenue);
	view_optional_i64(v, "spend", !goods, s->spend_minor);
	/* Profit would reveal the commission to a link that excludes pay. */
	if (!goods && !access_hides(v, STR("profit"))) {
		json_put_i64(&v->json, "commission", s->commission_minor);
		if (has_margin)
			put_derived(v, "profit",
			            (money_wide)s->margin_minor - s->commission_minor -
			                    s->spend_minor);
	}
	view_put_figure(v, "credited", s->credited_minor);
	view_put_figure(v, "returned_quantity", s->returned_quantity);
	view_put_figure(v, "returned_quantity_milli", s->returned_quantity_milli);
	json_close(&v->json, '}');
}

struct rc view_profit(struct view *v)
{
	const struct route *r = v->route;
	struct scope_ids ids;
	struct profit_row *rows;
	unsigned count = 0;

	TRY(scope_ids_read(v, r->kind, SCOPES_WITH_SALES, &ids));
	rows = arena_alloc(v->arena, ids.count * sizeof(*rows));
	for (unsigned i = 0; i < ids.count; i++) {
		rows[i].id = ids.items[i];
		rows[i].sales = QUERY_RECORD(v->query, figures,
		                             KEY(KEY_SALES, r->kind, rows[i].id, r->period));
	}
	TRY(query_run(v->query));
	for (unsigned i = 0; i < ids.count; i++)
		if (query_found(rows[i].sales))
			rows[count++] = rows[i];
	SORT_N(rows, count, highest_revenue_first);
	scope_ids_put_heading(v, &ids, count);
	for (int64_t i = view_open_rows(v); i < view_page_end(v, count); i++) {
		put_row(v, &rows[i]);
		TRY(download_flush(v));
	}
	json_close(&v->json, ']');
	return OK;
}
