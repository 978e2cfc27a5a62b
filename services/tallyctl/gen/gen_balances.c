/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/gen/gen_balances.h"

#include <inttypes.h>

#include "common/base/array.h"
#include "common/base/timestamp.h"
#include "common/domain/calendar.h"

#define WAREHOUSE "shanghai"
#define DEMAND_DAYS (GEN_BALANCE_DAYS - 1)
#define REORDER_DAYS 12
#define FLOOR_PERCENT 80 /* of the list price */
#define LIVE_FLOOR_PERCENT 75
#define CHEAP_PERCENT 70
#define RECEIVED 20
#define YUAN INT64_C(100)
#define CREDIT_LIMIT (200000 * YUAN)
#define CREDIT_DAYS 15
#define ANSWERS_EVERY 4 /* every fourth customer answers a survey */

enum { SOFA = 0, BED = 1, MATTRESS = 2, LAMP = 7 }; /* indexes for gen_products[].id */
enum { NEW_CUSTOMERS, REPEAT_ORDERS, ANSWERS, MARKS, FIGURES };

/* The sales region of each dealer. */
static const char *const regions[GEN_PARTNERS] = { "east", "south", "north" };

static const struct deal {
	unsigned dealer, days_ago, paid_days_ago;
	int64_t amount, paid;
	const char *region; /* NULL means the dealer's own region */
} deals[] = {
	{ 0, 12, 1, 140000 * YUAN, 140000 * YUAN, NULL }, /* over the limit until paid */
	{ 0, 6, 0, 30000 * YUAN, 0, NULL },
	{ 0, 2, 0, 45000 * YUAN, 0, NULL },
	{ 1, 25, 8, 96000 * YUAN, 30000 * YUAN, NULL },
	{ 1, 3, 0, 100000 * YUAN, 0, NULL },
	{ 2, 20, 0, 38000 * YUAN, 0, NULL },
	{ 2, 1, 0, 26000 * YUAN, 0, "east" },
};

struct balance_scenario {
	const struct gen_company *company;
	struct gen_stream *stream;
	struct buf *books;
	int64_t today; /* days since the first business day */
	unsigned orders;
	int64_t taken[GEN_PRODUCTS], demand[GEN_PRODUCTS]; /* items sold in all, and before today */
	int64_t figures[DEMAND_DAYS + 1][FIGURES];         /* by days ago */
};

static int64_t days_ago(const struct balance_scenario *w, int64_t days, int64_t hour)
{
	return (w->today - days) * MS_PER_DAY + hour * MS_PER_HOUR;
}

static struct period_name period_name(const struct balance_scenario *w, enum period_kind kind,
                                      int64_t ago)
{
	return period_of(kind, w->company->books->first_day + (int32_t)(w->today - ago));
}

/* ---- events --------------------------------------------------------------------- */

static void send_keyed(struct balance_scenario *w, const char *type, const char *name,
                       const char *key, int64_t at_ms, struct str rest)
{
	gen_once(w->stream, at_ms, key,
	         gen_keyed_event(w->stream, type, name, key, at_ms, NULL, rest));
}

/* Sends an order and returns its ID. `rest` is further JSON fields, ending with a comma. */
static const char *order(struct balance_scenario *w, int64_t at_ms, int64_t amount, struct str rest)
{
	struct gen_stream *s = w->stream;
	const char *id = arena_printf(&s->scratch, "W-%06u", ++w->orders).ptr;
	const char *payee_id = w->company->person[draw_below(s->draw, w->company->people)].id;

	rest = arena_printf(&s->scratch,
	                    "%.*s\"splits\":[{\"payee_id\":\"%s\",\"weight\":1}],"
	                    "\"amount\":%" PRId64 ",\"currency\":\"CNY\"",
	                    STR_ARG(rest), payee_id, amount);
	send_keyed(w, "order.created", "order_id", id, at_ms, rest);
	return id;
}

static void pay(struct balance_scenario *w, const char *id, int64_t at_ms, int64_t amount)
{
	struct gen_stream *s = w->stream;
	struct str rest = arena_printf(
		&s->scratch, "\"payment_id\":\"%s-1\",\"amount\":%" PRId64 ",\"currency\":\"CNY\"",
		id, amount);

	send_keyed(w, "payment.collected", "order_id", id, at_ms, rest);
}

/* ---- customers -------------------------------------------------------------------- */

struct sale {
	unsigned product, customer;
	int64_t at_ms, quantity, price;
	const char *channel;
};

/* Sends an order together with its full payment. */
static void sell(struct balance_scenario *w, const struct sale *sale, bool is_first)
{
	struct arena *scratch = &w->stream->scratch;
	int64_t ago = w->today - sale->at_ms / MS_PER_DAY, amount = sale->quantity * sale->price;
	struct str rest = arena_printf(scratch,
	                               "\"customer_key\":\"w-%05u\",\"channel_id\":\"%s\","
	                               "\"stock_location_id\":\"" WAREHOUSE
	                               "\",\"lines\":[{\"product_id\":\"%s\",\"quantity\":%" PRId64
	                               ",\"unit_price\":%" PRId64 "}],",
	                               sale->customer, sale->channel,
	                               gen_products[sale->product].id, sale->quantity, sale->price);

	pay(w, order(w, sale->at_ms, amount, rest), sale->at_ms, amount);
	w->taken[sale->product] += sale->quantity;
	w->demand[sale->product] += ago > 0 ? sale->quantity : 0;
	w->figures[ago][is_first ? NEW_CUSTOMERS : REPEAT_ORDERS]++;
}

static void answer_survey(struct balance_scenario *w, const struct sale *sale)
{
	struct arena *scratch = &w->stream->scratch;
	int64_t *figures = w->figures[w->today - sale->at_ms / MS_PER_DAY];
	int64_t mark = draw_between(w->stream->draw, draw_chance(w->stream->draw, 150) ? 2 : 8, 10);

	send_keyed(w, "survey.answered", "customer_key",
	           arena_printf(scratch, "w-%05u", sale->customer).ptr, sale->at_ms,
	           arena_printf(scratch, "\"mark\":%" PRId64 ",\"channel_id\":\"%s\"", mark,
	                        sale->channel));
	figures[ANSWERS]++;
	figures[MARKS] += mark;
}

/* Sales are spread evenly, and a quarter go to returning customers. The last sale is below the
 * price floor. */
static void sell_all(struct balance_scenario *w, unsigned count)
{
	int64_t from_ms = days_ago(w, DEMAND_DAYS, 0), span_ms = w->stream->until_ms - from_ms;
	struct period_name week = period_name(w, PERIOD_WEEK, 0);
	struct draw *draw = w->stream->draw;
	unsigned customers = 0;

	for (unsigned n = 0; n < count; n++) {
		bool is_first = n == 0 || !draw_chance(draw, 250);
		struct sale sale = { .product = n % GEN_PRODUCTS,
			             .at_ms = from_ms + n * span_ms / count };

		sale.customer = is_first ? customers++ : draw_below(draw, customers);
		sale.quantity = draw_between(draw, 1, 3);
		sale.price = gen_products[sale.product].price;
		sale.channel = gen_channels[draw_below(draw, GEN_CHANNELS - 1)].id;
		sell(w, &sale, is_first);
		if (is_first && sale.customer % ANSWERS_EVERY == 0)
			answer_survey(w, &sale);
		arena_clear(&w->stream->scratch);
	}
	sell(w,
	     &(struct sale){ LAMP, customers, w->stream->until_ms, 1,
	                     gen_products[LAMP].price * CHEAP_PERCENT / 100, "tmall" },
	     true);
	buf_printf(w->books, "alert\tprice_floor/channel/tmall/%s/%s\twarning\n",
	           gen_products[LAMP].id, week.text);
}

static void expect_aggregates(const struct balance_scenario *w)
{
	static const char *const names[FIGURES] = { "new_customers", "repeat_orders", "answers",
		                                    "marks" };

	for (int64_t ago = DEMAND_DAYS; ago >= 0; ago--) {
		struct period_name day = period_name(w, PERIOD_DAY, ago);

		for (unsigned f = 0; f < FIGURES; f++)
			if (w->figures[ago][f])
				buf_printf(w->books,
				           "figure\tleads:company:all:%s\t%s\t%" PRId64 "\n",
				           day.text, names[f], w->figures[ago][f]);
	}
}

/* ---- stock ------------------------------------------------------------------------ */

static void send_stock(struct balance_scenario *w, const char *type, unsigned product,
                       int64_t at_ms, int64_t amount)
{
	struct arena *scratch = &w->stream->scratch;

	send_keyed(w, type, "balance_id",
	           arena_printf(scratch, "product:%s", gen_products[product].id).ptr, at_ms,
	           arena_printf(scratch, "\"location_id\":\"" WAREHOUSE "\",\"amount\":%" PRId64,
	                        amount));
}

/* The opening count is chosen so that sofas sell out, beds last five more days, and all other
 * products have enough stock. */
static void count_stock(struct balance_scenario *w, unsigned product)
{
	int64_t days = product == SOFA ? 0 : product == BED ? 5 : 2 * REORDER_DAYS + 3 * product;
	int64_t demand = w->demand[product];
	int64_t left = (days * demand + DEMAND_DAYS - 1) / DEMAND_DAYS;
	const char *id = gen_products[product].id;

	send_stock(w, "balance.counted", product, days_ago(w, GEN_BALANCE_DAYS, 18),
	           w->taken[product] + left);
	if (product == MATTRESS) {
		send_stock(w, "balance.moved", product, days_ago(w, 10, 9), RECEIVED);
		left += RECEIVED;
	}
	buf_printf(w->books, "balance\tproduct:%s:" WAREHOUSE "\t%" PRId64, id, left);
	if (demand)
		buf_printf(w->books, "\t%" PRId64 "\n", left * DEMAND_DAYS / demand);
	else
		buf_put_lit(w->books, "\t-\n");
	if (left ? demand && left * DEMAND_DAYS / demand < REORDER_DAYS : w->taken[product] > 0)
		buf_printf(w->books, "alert\tstock_level/product/%s/" WAREHOUSE "\t%s\n", id,
		           left ? "info" : "warning");
}

/* ---- dealers ---------------------------------------------------------------------- */

/* Sends the dealer's order and returns its unpaid amount. */
static int64_t make_deal(struct balance_scenario *w, const struct deal *deal)
{
	struct period_name week = period_name(w, PERIOD_WEEK, 0);
	const char *dealer = gen_partners[deal->dealer].id;
	const char *id =
		order(w, days_ago(w, deal->days_ago, 10), deal->amount,
	              arena_printf(&w->stream->scratch,
	                           "\"channel_id\":\"dealer\",\"partner_id\":\"%s\",\"buyer_region_"
	                           "id\":\"%s\",",
	                           dealer, deal->region ? deal->region : regions[deal->dealer]));

	if (deal->paid)
		pay(w, id, days_ago(w, deal->paid_days_ago, 15), deal->paid);
	if (deal->paid < deal->amount && deal->days_ago > CREDIT_DAYS)
		buf_printf(w->books, "alert\torder_overdue/%s\twarning\n", id);
	if (deal->region)
		buf_printf(w->books, "alert\tpartner_breach/partner/%s/region/%s\twarning\n",
		           dealer, week.text);
	return deal->amount - deal->paid;
}

static void generate_account(struct balance_scenario *w, unsigned dealer)
{
	const char *id = gen_partners[dealer].id;
	int64_t owed = 0;

	send_keyed(w, "balance.counted", "balance_id",
	           arena_printf(&w->stream->scratch, "partner:%s", id).ptr,
	           days_ago(w, GEN_BALANCE_DAYS, 18), STR("\"amount\":0"));
	for (size_t i = 0; i < ARRAY_LENGTH(deals); i++)
		if (deals[i].dealer == dealer)
			owed += make_deal(w, &deals[i]);
	buf_printf(w->books, "balance\tpartner:%s:main\t%" PRId64 "\t-\n", id, owed);
	if (owed * 100 >= CREDIT_LIMIT * 80)
		buf_printf(w->books, "alert\tcredit_limit/partner/%s\t%s\n", id,
		           owed > CREDIT_LIMIT ? "critical" : "warning");
}

void gen_balances(const struct gen_company *company, struct gen_stream *stream, unsigned orders)
{
	struct balance_scenario w = { .company = company,
		                      .stream = stream,
		                      .books = &stream->notes->lines,
		                      .today = stream->until_ms / MS_PER_DAY };

	sell_all(&w, orders);
	expect_aggregates(&w);
	for (unsigned product = 0; product < GEN_PRODUCTS; product++)
		count_stock(&w, product);
	for (unsigned dealer = 0; dealer < GEN_PARTNERS; dealer++)
		generate_account(&w, dealer);
	gen_stream_close(stream);
}

/* ---- the reference file ------------------------------------------------------------- */

/* These rules remove the ten-minute delay, so that the alerts appear immediately. */
static const char fixed[] =
	"{\"kind\": \"rule\", \"rule_id\": \"stock\", \"alert\": \"stock_level\", "
	"\"for_minutes\": 0, \"keep_minutes\": 0},\n"
	"{\"kind\": \"rule\", \"rule_id\": \"credit\", \"alert\": \"credit_limit\", "
	"\"for_minutes\": 0, \"keep_minutes\": 0},\n"
	"{\"kind\": \"rule\", \"rule_id\": \"overdue\", \"alert\": \"order_overdue\", "
	"\"for_minutes\": 0, \"keep_minutes\": 0},\n"
	"{\"kind\": \"scorecard\", \"scorecard_id\": \"dealers\", \"scope\": \"partner\", "
	"\"period\": \"month\", \"rows\": [\n"
	" {\"measure\": \"net\", \"from\": 0, \"to\": 50000000, \"weight\": 60},\n"
	" {\"measure\": \"delivered_on_time\", \"of\": [\"delivered\"], \"from\": 700000, "
	"\"to\": 950000, \"weight\": 30},\n"
	" {\"measure\": \"refunded\", \"of\": [\"collected\"], \"from\": 100000, \"to\": 0, "
	"\"weight\": 10}]}\n]\n";

void gen_balances_reference(const struct gen_company *company, struct buf *out)
{
	gen_company_begin(company, true, out);
	for (unsigned i = 0; i < GEN_PRODUCTS; i++)
		buf_printf(out,
		           "{\"kind\": \"product\", \"product_id\": \"%s\", \"name\": \"%s\", "
		           "\"reorder_days\": %d, \"floors\": [{\"channel_id\": \"live\", "
		           "\"floor\": %" PRId64 "}, {\"floor\": %" PRId64 "}]},\n",
		           gen_products[i].id, gen_products[i].name, REORDER_DAYS,
		           gen_products[i].price * LIVE_FLOOR_PERCENT / 100,
		           gen_products[i].price * FLOOR_PERCENT / 100);
	for (unsigned i = 0; i < GEN_PARTNERS; i++)
		buf_printf(out,
		           "{\"kind\": \"partner\", \"partner_id\": \"%s\", \"name\": \"%s\", "
		           "\"region_ids\": [\"%s\"], \"credit_limit\": %" PRId64
		           ", \"credit_days\": %d},\n",
		           gen_partners[i].id, gen_partners[i].name, regions[i], CREDIT_LIMIT,
		           CREDIT_DAYS);
	buf_put(out, str_of(fixed, sizeof(fixed) - 1));
}
