/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/partners/{id}/fund: a partner's support fund, from the start of the fiscal year.
 */
#include "common/domain/money.h"
#include "services/dashboard/views/view.h"

#define MONTHS_PER_YEAR 12

struct fund {
	int64_t earned_minor, spent_minor, remaining_minor;
};

/* The rate at the end of the month applies, or the rate at its start if the contract has ended. */
static int64_t rate_of_month(const struct view *v, int32_t first_day)
{
	const struct partner_defined *terms = reference_partner(
		v->reference, v->route->id, reference_month_end_ms(v->reference, first_day) - 1);

	if (!terms)
		terms = reference_partner(v->reference, v->route->id,
		                          snapshot_day_start_ms(v->snapshot, first_day));
	return terms ? terms->fund_ppm : 0;
}

static void put_amounts(struct view *v, struct fund fund)
{
	json_put_i64(&v->json, "earned", fund.earned_minor);
	json_put_i64(&v->json, "spent", fund.spent_minor);
	json_put_i64(&v->json, "remaining", fund.remaining_minor);
}

/* Returns false on overflow. */
static bool add_month(struct view *v, int32_t first_day, struct aggregates month,
                      struct fund *total)
{
	int64_t rate_ppm = rate_of_month(v, first_day), spent_minor = month.leads->fund_spent_minor;
	int64_t net_minor, earned_minor;

	if (!money_sub(month.sales->collected_minor, month.sales->refunded_minor, &net_minor))
		return false;
	earned_minor = money_at_rate(net_minor, rate_ppm);
	if (!earned_minor && !spent_minor)
		return true;
	if (!money_add(total->earned_minor, earned_minor, &total->earned_minor) ||
	    !money_add(total->spent_minor, spent_minor, &total->spent_minor) ||
	    !money_sub(total->earned_minor, total->spent_minor, &total->remaining_minor))
		return false;
	json_open(&v->json, '{');
	json_put_str(&v->json, "month", view_period(v, PERIOD_MONTH, first_day));
	json_put_i64(&v->json, "net", net_minor);
	json_put_i64(&v->json, "fund_ppm", rate_ppm);
	put_amounts(v, (struct fund){ earned_minor, spent_minor, total->remaining_minor });
	json_close(&v->json, '}');
	return true;
}

struct rc view_support_fund(struct view *v)
{
	const struct route *r = v->route;
	int32_t first_day = fiscal_period_first_day(v->fiscal, PERIOD_YEAR, r->first_day);
	struct aggregates months[MONTHS_PER_YEAR];
	struct fund total = { 0 };
	unsigned count = 0;

	for (int32_t day = first_day; day <= r->first_day; day = period_end(PERIOD_MONTH, day))
		months[count++] = query_aggregates(v->query, STR("partner"), r->id,
		                                   view_period(v, PERIOD_MONTH, day));
	TRY(query_run(v->query));
	json_put_open(&v->json, "rows", '[');
	for (unsigned i = 0; i < count; i++, first_day = period_end(PERIOD_MONTH, first_day))
		if (!add_month(v, first_day, months[i], &total))
			return rc_fail(RC_DATA, "the totals of the fund exceed 64 bits");
	json_close(&v->json, ']');
	put_amounts(v, total);
	return OK;
}
