/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who takes records next: do shards stay level, and does nobody wait without a bound?
 */
#include "common/runtime/turns.h"

#include "tests/unit/testing.h"

#define SHARDS 4
#define CHUNK 100
#define CREDIT_CHUNKS 10

static struct turns turns;

static int begin(void **state)
{
	(void)state;
	turns_init(&turns, (int64_t)CREDIT_CHUNKS * CHUNK);
	for (int32_t p = 0; p < SHARDS; p++)
		turns_add(&turns, p);
	return 0;
}

static int end(void **state)
{
	(void)state;
	turns_release(&turns);
	return 0;
}

/* The first shard that is not `away` takes a chunk. */
static int32_t next(int32_t away)
{
	unsigned place = turns.order[0].partition == away ? 1 : 0;
	int32_t partition = turns.order[place].partition;

	turns_took(&turns, place, CHUNK);
	return partition;
}

static void level_shards_take_one_after_the_other(void **state)
{
	(void)state;
	for (int32_t i = 0; i < 3 * SHARDS; i++)
		assert_int_equal(next(-1), i % SHARDS);
}

static unsigned in_a_row_after(unsigned rounds_away)
{
	unsigned count = 0;

	for (unsigned i = 0; i < rounds_away * (SHARDS - 1); i++)
		next(2);
	while (next(-1) == 2)
		count++;
	return count;
}

static void a_shard_makes_up_for_its_wait(void **state)
{
	(void)state;
	assert_int_equal(in_a_row_after(5), 5);
}

static void but_for_no_more_than_the_credit(void **state)
{
	(void)state;
	assert_int_equal(in_a_row_after(1000), CREDIT_CHUNKS);
}

static void a_shard_without_a_backlog_goes_first(void **state)
{
	(void)state;
	for (unsigned i = 0; i < 100 * SHARDS; i++)
		next(-1);
	turns_took_all(&turns, SHARDS - 1);
	assert_int_equal(next(-1), SHARDS - 1);
}

static void shards_without_a_backlog_take_turns(void **state)
{
	(void)state;
	for (unsigned place = 0; place < SHARDS; place++)
		turns_took_all(&turns, place);
	for (int32_t i = 0; i < 3 * SHARDS; i++) {
		assert_int_equal(turns.order[0].partition, i % SHARDS);
		turns_took_all(&turns, 0);
	}
}

#define T(name) cmocka_unit_test_setup_teardown(name, begin, end)
static const struct CMUnitTest tests[] = {
	T(level_shards_take_one_after_the_other), T(a_shard_makes_up_for_its_wait),
	T(but_for_no_more_than_the_credit),       T(a_shard_without_a_backlog_goes_first),
	T(shards_without_a_backlog_take_turns),
};
TESTING_MAIN(tests)
