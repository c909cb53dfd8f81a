/* SPDX-License-Identifier: Apache-2.0 */
#include "base/arena.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Hides the unallocated bytes of a chunk. AddressSanitizer would otherwise accept any access. */
#ifdef __SANITIZE_ADDRESS__
# include <sanitizer/asan_interface.h>
#else
# define ASAN_POISON_MEMORY_REGION(address, bytes)   ((void)0)
# define ASAN_UNPOISON_MEMORY_REGION(address, bytes) ((void)0)
#endif

/* The size of a chunk: one page minus malloc's header. Most passes need only one chunk. */
#define CHUNK_BYTES 4064
#define ROOM_MIN    16 /* the initial capacity of an array, in items */

struct arena_chunk {
	struct arena_chunk *older;
	size_t size_bytes; /* the size of data[] */
	size_t used_bytes;
	_Alignas(max_align_t) unsigned char data[];
};

void arena_init(struct arena *a, size_t limit_bytes)
{
	*a = (struct arena){.limit_bytes = limit_bytes};
}

static void check_limit(const struct arena *a, size_t bytes)
{
	if (a->limit_bytes && bytes > a->limit_bytes - MIN(a->used_bytes, a->limit_bytes))
		abort();
}

static struct arena_chunk *chunk_new(size_t need_bytes, struct arena_chunk *older)
{
	size_t size = MAX(need_bytes, CHUNK_BYTES - sizeof(struct arena_chunk));
	struct arena_chunk *c = calloc(1, sizeof(*c) + size);

	if (!c)
		abort();
	*c = (struct arena_chunk){.older = older, .size_bytes = size};
	ASAN_POISON_MEMORY_REGION(c->data, size);
	return c;
}

void *arena_calloc(struct arena *a, size_t n, size_t size)
{
	size_t bytes;
	bool fresh = false;
	void *p;

	if (__builtin_mul_overflow(n, size, &bytes) || bytes > SIZE_MAX / 2)
		abort();
	bytes = (bytes + _Alignof(max_align_t) - 1) & ~(_Alignof(max_align_t) - 1);
	check_limit(a, bytes);
	if (!a->chunk || a->chunk->size_bytes - a->chunk->used_bytes < bytes) {
		a->chunk = chunk_new(bytes, a->chunk);
		fresh = true;
	}
	p = a->chunk->data + a->chunk->used_bytes;
	a->chunk->used_bytes += bytes;
	a->used_bytes += bytes;
	ASAN_UNPOISON_MEMORY_REGION(p, n * size);
	/* calloc() has zeroed a new chunk. Writing to it here would make the kernel provide pages
	 * that may never be used. */
	return fresh ? p : memset(p, 0, n * size);
}

/* Doubles the size of an array that has its own chunk. For a large array, realloc() remaps pages
 * and does not copy bytes. */
static void *chunk_double(struct arena *a)
{
	struct arena_chunk *c = a->chunk;
	size_t used = c->used_bytes;

	check_limit(a, used);
	c = realloc(c, sizeof(*c) + 2 * used);
	if (!c)
		abort();
	c->size_bytes = c->used_bytes = 2 * used;
	a->used_bytes += used;
	a->chunk = c;
	return c->data;
}

void *arena_room(struct arena *a, void *items, size_t n, size_t *room, size_t item_bytes)
{
	size_t more = *room ? 2 * *room : ROOM_MIN;
	void *copy;

	if (n < *room)
		return items;
	if (items && items == a->chunk->data && a->chunk->used_bytes == *room * item_bytes &&
	    a->chunk->used_bytes >= CHUNK_BYTES) {
		*room = more;
		return chunk_double(a);
	}
	copy = arena_calloc(a, more, item_bytes);
	if (items)
		memcpy(copy, items, n * item_bytes);
	*room = more;
	return copy;
}

char *arena_strdup(struct arena *a, const char *s)
{
	size_t n = strlen(s) + 1;

	return memcpy(arena_calloc(a, 1, n), s, n);
}

char *arena_join(struct arena *a, char *const words[])
{
	size_t size_bytes = 1;
	char *all, *end;

	for (size_t i = 0; words[i]; i++)
		size_bytes += strlen(words[i]) + 1;
	all = end = arena_calloc(a, 1, size_bytes);
	for (size_t i = 0; words[i]; i++) {
		const size_t n = strlen(words[i]);

		if (i > 0)
			*end++ = ' ';
		memcpy(end, words[i], n);
		end += n;
	}
	return all;
}

char *arena_printf(struct arena *a, const char *fmt, ...)
{
	va_list ap;
	char *s;
	int n;

	va_start(ap, fmt);
	n = vsnprintf(NULL, 0, fmt, ap);
	va_end(ap);
	assert(n >= 0);
	s = arena_calloc(a, 1, (size_t)n + 1);
	va_start(ap, fmt);
	vsnprintf(s, (size_t)n + 1, fmt, ap);
	va_end(ap);
	return s;
}

void arena_reset(struct arena *a)
{
	while (a->chunk && (a->chunk->older || a->chunk->size_bytes > CHUNK_BYTES)) {
		struct arena_chunk *older = a->chunk->older;

		free(a->chunk);
		a->chunk = older;
	}
	if (a->chunk) {
		a->chunk->used_bytes = 0;
		ASAN_POISON_MEMORY_REGION(a->chunk->data, a->chunk->size_bytes);
	}
	a->used_bytes = 0;
}

void arena_adopt(struct arena *a, struct arena *other)
{
	struct arena_chunk **end = &other->chunk;

	while (*end)
		end = &(*end)->older;
	*end = a->chunk;
	a->chunk = TAKE_PTR(other->chunk);
	a->used_bytes += other->used_bytes;
	other->used_bytes = 0;
}

void arena_fini(struct arena *a)
{
	while (a->chunk) {
		struct arena_chunk *older = a->chunk->older;

		free(a->chunk);
		a->chunk = older;
	}
	a->used_bytes = 0;
}
