/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Does the system's heap do what memory.h says of it: is what was freed counted, and
 * given back when it is most of the heap? Has a large one huge pages? Here, since
 * sanitizers bring a heap of their own, and unit tests run under them.
 */
#include "common/base/memory.h"

#include "common/host/usage.h"
#include "tests/unit/testing.h"

#define MANY 2000
#define EACH (32 * 1024)

static void gives_back_what_is_kept(void **state)
{
	static char *blocks[MANY];
	size_t before, full, kept;

	(void)state;
	memory_configure();
	before = memory_in_use();
	for (int i = 0; i < MANY; i++)
		blocks[i] = memset(memory_new(EACH), 1, EACH);
	full = memory_in_use();
	assert_true(full - before >= (size_t)MANY * EACH);
	for (int i = 0; i < MANY; i++) {
		if (i != MANY - 1)
			free(blocks[i]);
	}
	kept = memory_in_use();
	assert_true(full - kept >= (size_t)(MANY - 1) * EACH);
	assert_true(usage_resident_bytes() > (int64_t)MANY * EACH);
	memory_trim();
	assert_true(usage_resident_bytes() < (int64_t)MANY * EACH / 2);
	assert_in_range(memory_in_use(), kept - EACH, kept + EACH); /* stdio took a little */
	free(blocks[MANY - 1]);
}

/* Is the kernel asked for them at this address? Whether it has any is its own matter. */
static bool wants_huge_pages(const char *address)
{
	FILE *maps = fopen("/proc/self/smaps", "r");
	char line[512];
	bool inside = false, wants = false;

	assert_non_null(maps);
	while (maps && fgets(line, sizeof(line), maps)) {
		char *rest;
		uintptr_t from = strtoull(line, &rest, 16);

		if (*rest == '-')
			inside = from <= (uintptr_t)address &&
			         (uintptr_t)address < strtoull(rest + 1, NULL, 16);
		else if (inside && str_starts(str_from_c(line), STR("VmFlags:")))
			wants = strstr(line, " hg") != NULL;
	}
	if (maps)
		fclose(maps);
	return wants;
}

static void a_large_heap_has_huge_pages_until_it_is_trimmed(void **state)
{
	static char *blocks[MANY];

	(void)state;
	if (access("/sys/kernel/mm/transparent_hugepage", F_OK) != 0)
		skip();
	memory_configure();
	for (int i = 0; i < MANY; i++) {
		blocks[i] = memory_new(EACH);
		memory_prefer_huge_pages();
	}
	assert_false(wants_huge_pages(blocks[0]));
	assert_true(wants_huge_pages(blocks[MANY / 2]));
	assert_true(wants_huge_pages(blocks[MANY - 1]));
	memory_trim();
	memory_prefer_huge_pages();
	assert_false(wants_huge_pages(blocks[MANY - 1]));
	for (int i = 0; i < MANY; i++)
		free(blocks[i]);
	memory_trim();
}

static const struct CMUnitTest tests[] = {
	cmocka_unit_test(a_large_heap_has_huge_pages_until_it_is_trimmed),
	cmocka_unit_test(gives_back_what_is_kept),
};
TESTING_MAIN(tests)
