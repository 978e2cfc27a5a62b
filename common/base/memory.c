/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The only place that calls malloc(3) and its like (tests/tidy sees to it), so that none
 * of them is forgotten; each function is called, never inlined, for
 * tests/integration/test_out_of_memory.py tells our allocations from a library's by it.
 */
#include "common/base/memory.h"

#include <malloc.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "common/base/log.h"
#include "common/base/rc.h"

#define OURS __attribute__((noinline))

#define KEPT_BLOCK_BYTES (64 * 1024 * 1024) /* larger ones come from the system each time */
#define KEPT_TOP_BYTES (64 * 1024 * 1024)   /* free memory at the end of the heap */
#define HEAPS 2
#define SMALL_HEAP_BYTES (8 * 1024 * 1024) /* enough for a worker without work */
#define HEAP_STEP_BYTES (32 * 1024 * 1024) /* of addresses: pages are chosen at the first touch */

static char *small_end, *advised_end; /* of the main thread's heap */

noreturn void memory_out(size_t wanted_bytes)
{
	log_error("out_of_memory", LOG_INT("wanted_bytes", wanted_bytes), LOG_END);
	_exit(rc_exit_status((struct rc){ RC_OS }));
}

static size_t product(size_t count, size_t size)
{
	size_t bytes;

	if (__builtin_mul_overflow(count, size, &bytes) || bytes > PTRDIFF_MAX)
		memory_out(PTRDIFF_MAX); /* more than there can be */
	return bytes ? bytes : 1;
}

OURS void *memory_new(size_t size)
{
	return memory_array(1, size);
}

OURS void *memory_array(size_t count, size_t size)
{
	size_t bytes = product(count, size);
	void *items = calloc(1, bytes);

	if (!items)
		memory_out(bytes);
	return items;
}

OURS void *memory_resize(void *items, size_t count, size_t size)
{
	size_t bytes = product(count, size);
	void *moved = realloc(items, bytes);

	if (!moved)
		memory_out(bytes);
	return moved;
}

OURS char *memory_copy(struct str s)
{
	char *copy = memory_resize(NULL, s.len + 1, 1);

	if (s.len)
		memcpy(copy, s.ptr, s.len);
	copy[s.len] = '\0';
	return copy;
}

void memory_configure(void)
{
	(void)mallopt(M_MMAP_THRESHOLD, KEPT_BLOCK_BYTES);
	(void)mallopt(M_TRIM_THRESHOLD, KEPT_TOP_BYTES);
	(void)mallopt(M_ARENA_MAX, HEAPS);
	(void)mallopt(M_TOP_PAD, HEAP_STEP_BYTES);
	small_end = advised_end = (char *)sbrk(0) + SMALL_HEAP_BYTES;
}

static void advise(char *from, const char *end, int advice)
{
	from -= (uintptr_t)from % (uintptr_t)getpagesize();
	if (from < end) /* a system without huge pages refuses */
		(void)madvise(from, (size_t)(end - from), advice);
}

void memory_prefer_huge_pages(void)
{
	char *end = sbrk(0);

	if (end > advised_end)
		advise(advised_end, end, MADV_HUGEPAGE);
	advised_end = end > small_end ? end : small_end;
}

size_t memory_in_use(void)
{
	struct mallinfo2 all = mallinfo2();

	return all.uordblks + all.hblkhd;
}

void memory_trim(void)
{
	/* Else the kernel would fill the holes again, to make huge pages. */
	if (small_end)
		advise(small_end, sbrk(0), MADV_NOHUGEPAGE);
	(void)malloc_trim(0);
}
