/* SPDX-License-Identifier: Apache-2.0 */
#include "common/domain/apportion.h"

#include "common/base/array.h"
#include "common/domain/money.h"

int64_t portions_weight(const struct portion *portions, uint32_t count)
{
	int64_t total = 0;

	for (uint32_t i = 0; i < count; i++)
		total += portions[i].weight;
	return total;
}

static int64_t count_above(const struct portion *portions, uint32_t count, int64_t remainder)
{
	int64_t above = 0;

	for (uint32_t i = 0; i < count; i++)
		above += portions[i].remainder > remainder;
	return above;
}

/* A binary search finds the lowest remainder that is rounded up. Sorting would need memory. */
static void round_up(struct portion *portions, uint32_t count, int64_t units, int64_t total_weight)
{
	int64_t low = PARTITION_POINT(remainder, total_weight,
	                              count_above(portions, count, remainder) > units);
	int64_t ties = units - count_above(portions, count, low);

	for (uint32_t i = 0; i < count; i++) {
		bool wins_tie = portions[i].remainder == low && ties > 0;

		ties -= wins_tie;
		portions[i].amount += wins_tie || portions[i].remainder > low;
	}
}

void apportion(int64_t amount, struct portion *portions, uint32_t count)
{
	int64_t total_weight = portions_weight(portions, count), left = amount;
	bool is_exact =
		amount > 0 && amount == total_weight; /* This usual case needs no division. */

	for (uint32_t i = 0; i < count; i++)
		portions[i].amount = is_exact ? portions[i].weight : 0;
	if (is_exact || total_weight <= 0 || amount == 0)
		return;
	for (struct portion *p = portions; p < portions + count; p++) {
		money_wide exact = (money_wide)amount * p->weight;

		p->amount = (int64_t)(exact / total_weight);
		p->remainder = (int64_t)(exact % total_weight);
		if (p->remainder < 0) {
			p->amount--;
			p->remainder += total_weight;
		}
		left -= p->amount;
	}
	if (left > 0)
		round_up(portions, count, left, total_weight);
}

int64_t proportion(int64_t amount, int64_t part, int64_t whole)
{
	return whole > 0 ? money_round((money_wide)amount * part, whole) : 0;
}
