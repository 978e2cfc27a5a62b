/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Raises the stock_level and credit_limit alerts, and maintains the sorted sets of stock.
 */
#include "common/domain/alert_key.h"
#include "services/balances/balance.h"
#include "services/shared/fold.h"

#define WARNING_PERCENT 80 /* This share of a credit limit raises a warning. */

static const struct str none, info = STR_INIT("info"), warning = STR_INIT("warning"),
			      critical = STR_INIT("critical");

/* ---- levels ------------------------------------------------------------------- */

static struct str level_of_stock(const struct balance *stock)
{
	if (stock->amount < 0)
		return critical;
	if (stock->amount == 0)
		return demand_is_recent(stock) ? warning : none;
	return stock->has_cover_days && stock->cover_days < stock->bound ? info : none;
}

static struct str level_of_account(const struct balance *account)
{
	if (account->amount > account->bound)
		return critical;
	if (account->amount > 0 &&
	    (money_wide)account->amount * 100 >= (money_wide)account->bound * WARNING_PERCENT)
		return warning;
	return none;
}

void level_send_signal(const struct folding *f, struct signal signal)
{
	signal.cause = event_place(f->event, f->out);
	signal.alert_key = alert_key(effects_arena(f->out), signal.name, &signal.labels);
	effects_entry(f->out, &balances_signals, signal.alert_key, &signal);
}

static void signal_level(const struct folding *f, struct str order_id, int64_t at_ms)
{
	const struct balance *balance = f->balance;
	bool stock = f->kind == BALANCE_STOCK;
	struct signal_label labels[] = { { STR("kind"), balance_kind_name(f->kind) },
		                         { STR("id"), f->id },
		                         { STR("location_id"), balance->location_id } };
	struct signal signal = {
		.name = stock ? STR("stock_level") : STR("credit_limit"),
		.labels = { labels, stock ? 3 : 2, 3 },
		.level = balance->level.ptr ? balance->level : STR("none"),
		.time_ms = at_ms,
		.has_value = true,
		.value = balance->amount,
		.has_limit = !stock,
		.limit = balance->bound,
		.reason = order_id,
	};

	level_send_signal(f, signal);
}

/* ---- lists ------------------------------------------------------------------- */

enum { SCORE_UNLISTED, SCORE_OVERSOLD, SCORE_NO_DAY, SCORE_MAX = 1000000000 };

static int64_t score_of(const struct balance *stock)
{
	if (stock->amount <= 0 && stock->level.ptr)
		return stock->amount < 0 ? SCORE_OVERSOLD : SCORE_NO_DAY;
	if (!stock->has_cover_days || stock->cover_days > SCORE_MAX - SCORE_NO_DAY)
		return SCORE_MAX;
	return SCORE_NO_DAY + stock->cover_days;
}

static struct str member_of(const struct folding *f)
{
	struct buf member = { .ptr = arena_alloc(effects_arena(f->out), BALANCE_KEY_BYTES),
		              .room = BALANCE_KEY_BYTES };

	balance_key(&member, f->id, f->balance->location_id);
	return buf_str(&member);
}

void level_list_uncounted(const struct folding *f, bool uncounted)
{
	struct balance_internal *internal = &f->balance->internal;

	if (!stock_history_is_kept(f) || internal->uncounted == uncounted)
		return;
	internal->has_uncounted = internal->uncounted = uncounted;
	effects_set_score(f->out, STR("uncounted:stock"), member_of(f), uncounted);
}

/* Most orders leave the days of cover as they are, and write nothing here. */
static void list_stock(const struct folding *f, int64_t score)
{
	struct balance *stock = f->balance;
	struct arena *arena = effects_arena(f->out);
	bool listed = score != SCORE_UNLISTED;

	if (score == stock->internal.score)
		return;
	effects_set_score(f->out, STR("cover:stock"), member_of(f), score);
	if (listed != stock->internal.has_score)
		effects_set_score(f->out,
		                  arena_join(arena, (struct str[]){ STR("locations:"), f->id }, 2),
		                  stock->location_id, listed);
	stock->internal.has_score = listed;
	stock->internal.score = score;
}

/* ---- evaluation ------------------------------------------------------------------- */

/* An active alert receives every new amount, so that it shows the current value. */
void level_evaluate(const struct folding *f, int64_t threshold, bool moved, struct str order_id,
                    int64_t at_ms)
{
	struct balance *balance = f->balance;
	struct str before = balance->level;
	bool stock = f->kind == BALANCE_STOCK, changed = moved || threshold != balance->bound;

	balance->has_bound = true;
	balance->bound = threshold;
	if (stock)
		demand_cover(balance, reference_zone(f->ref, at_ms));
	balance->level = stock ? level_of_stock(balance) : level_of_account(balance);
	if (!str_eq(balance->level, before) || (before.ptr && changed))
		signal_level(f, order_id, at_ms);
	if (stock)
		list_stock(f, score_of(balance));
}

void level_end(const struct folding *f, int64_t at_ms)
{
	bool signalled = f->balance->level.ptr != NULL;

	f->balance->level = none;
	if (signalled)
		signal_level(f, none, at_ms);
	list_stock(f, SCORE_UNLISTED);
}
