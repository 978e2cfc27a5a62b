/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When what belongs to a month goes, and that a batch says so of what was set last, or leaves it
 * out.
 */
#include "common/runtime/expiry.h"

#include "common/runtime/batch.h"
#include "tests/support/tiny_worker.h"
#include "tests/unit/testing.h"

const struct worker *const workers[] = { &tiny_worker, NULL };

#define MAY_2027 INT64_C(1809129600000) /* 2027-05-01T00:00:00Z */

static void a_month_goes_so_many_months_after_its_end(void **state)
{
	(void)state;
	assert_int_equal(expiry_ms(STR("2026-03"), 13), MAY_2027);
	assert_int_equal(expiry_ms(STR("2027-03"), 1), MAY_2027);
	assert_int_equal(expiry_ms(STR("2026-03"), 0), 0);
	assert_int_equal(expiry_ms(STR("2026"), 13), 0);
}

static void the_first_month_is_the_first_that_has_not_gone(void **state)
{
	struct period_name before = expiry_first_month(13, MAY_2027 - 1);
	struct period_name after = expiry_first_month(13, MAY_2027);

	(void)state;
	assert_str(period_str(&before), "2026-03");
	assert_str(period_str(&after), "2026-04");
}

static void what_has_gone_is_not_written(void **state)
{
	size_t held = 0;
	int64_t wall_ms = MAY_2027;
	uint64_t expired = 0;
	struct batch_setting setting = { .worker = &tiny_worker,
		                         .held_bytes = &held,
		                         .expire_months = 13,
		                         .wall_ms = &wall_ms,
		                         .expired = &expired };
	struct standing before = { .position = 1 };
	struct batch *b = batch_new(&setting, 0, 1, &before, false, 0);
	struct effects effects = { .batch = b };

	(void)state;
	effects_set(&effects, STR("stays"), STR("1"));
	effects_set(&effects, STR("goes"), STR("2"));
	effects_expire(&effects, STR("2026-04"));
	effects_set_field(&effects, STR("gone"), STR("f"), STR("3"));
	effects_expire(&effects, STR("2026-03"));
	assert_int_equal(b->write_count, 2);
	assert_int_equal(b->pairs, 4);
	assert_int_equal(b->writes[0].write.expires_ms, 0);
	assert_true(b->writes[1].write.expires_ms > MAY_2027);
	assert_int_equal(expired, 1);
	batch_free(b);
}

static const struct CMUnitTest tests[] = {
	cmocka_unit_test(a_month_goes_so_many_months_after_its_end),
	cmocka_unit_test(the_first_month_is_the_first_that_has_not_gone),
	cmocka_unit_test(what_has_gone_is_not_written),
};

TESTING_MAIN(tests)
