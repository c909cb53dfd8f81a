/* SPDX-License-Identifier: Apache-2.0 */
/* An allocator for a program that runs for a millisecond. It takes blocks from the front of a large
 * mapping, and never frees them before the process exits.
 *
 * musl's allocator maps a few pages at a time, and unmaps them early. That took a tenth of a
 * plugin's run time.
 */
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#define ALIGN	    16
#define PIECE_BYTES (1u << 20) /* the size of one mapping; untouched pages use no memory */

/* The header before each block. */
struct head {
	_Alignas(ALIGN) size_t size;
};

static uint8_t *next, *end;

static size_t round_up(size_t n)
{
	return (n + ALIGN - 1) & ~(size_t)(ALIGN - 1);
}

/* Returns zeroed memory, because no block is ever reused. */
void *malloc(size_t size)
{
	size_t need;
	struct head *h;

	if (size > PTRDIFF_MAX - 2 * PIECE_BYTES) {
		errno = ENOMEM;
		return NULL;
	}
	need = sizeof(*h) + round_up(size);
	if (need > (size_t)(end - next)) {
		size_t piece = need > PIECE_BYTES ? need : PIECE_BYTES;
		uint8_t *p = mmap(NULL, piece, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
				  -1, 0);

		if (p == MAP_FAILED)
			return NULL;
		next = p;
		end = p + piece;
	}
	h = (struct head *)(void *)next;
	next += need;
	h->size = size;
	return h + 1;
}

void free(void *p)
{
	(void)p;
}

void *calloc(size_t n, size_t size)
{
	size_t bytes;

	if (__builtin_mul_overflow(n, size, &bytes)) {
		errno = ENOMEM;
		return NULL;
	}
	return malloc(bytes);
}

void *realloc(void *p, size_t size)
{
	size_t old = p ? ((struct head *)p)[-1].size : 0;
	void *bigger;

	if (p && size <= old)
		return p;
	bigger = malloc(size);
	if (bigger && p)
		memcpy(bigger, p, old);
	return bigger;
}
