/* SPDX-License-Identifier: Apache-2.0 */
#include "model/netstate.h"

#include <stdlib.h>
#include <string.h>

struct object netstate_at(const struct netstate *s, enum object_kind kind, size_t i)
{
	const uint8_t *items = s->of[kind].items;

	assert(i < s->of[kind].n);
	return (struct object){.kind = kind, .any = items + i * object_size(kind)};
}

ptrdiff_t netstate_find(const struct netstate *s, const struct object *o)
{
	size_t low = 0, high = s->of[o->kind].n;

	while (low < high) {
		size_t mid = low + (high - low) / 2;
		struct object at = netstate_at(s, o->kind, mid);
		int d = object_cmp(o, &at);

		if (d == 0)
			return (ptrdiff_t)mid;
		if (d < 0)
			high = mid;
		else
			low = mid + 1;
	}
	return -1;
}

static int cmp_items(const void *a, const void *b, void *kind)
{
	struct object x = {.kind = *(enum object_kind *)kind, .any = a};
	struct object y = {.kind = x.kind, .any = b};

	return object_cmp(&x, &y);
}

/* Returns whether the objects are sorted by key, and no key occurs twice. */
static bool is_sorted(const struct netstate *s, enum object_kind kind)
{
	for (size_t i = 1; i < s->of[kind].n; i++) {
		struct object a = netstate_at(s, kind, i - 1), b = netstate_at(s, kind, i);

		if (object_cmp(&a, &b) >= 0)
			return false;
	}
	return true;
}

/* Returns whether objects i and j have the same key. Aborts if their values then differ. */
static bool is_twice(const struct netstate *s, enum object_kind kind, size_t i, size_t j)
{
	struct object a = netstate_at(s, kind, i), b = netstate_at(s, kind, j);

	if (object_cmp(&a, &b) != 0)
		return false;
	if (!object_eq(&a, &b))
		abort();
	return true;
}

void netstate_sort(struct netstate *s, enum object_kind kind)
{
	const size_t size = object_size(kind);
	char *items = s->of[kind].items;
	size_t n = 0;

	/* Most arrays come from a sorted table. Skip qsort_r() for them: it would copy the
	 * array. */
	if (is_sorted(s, kind))
		return;
	qsort_r(items, s->of[kind].n, size, cmp_items, &kind);
	for (size_t i = 0; i < s->of[kind].n; i++) {
		if (n > 0 && is_twice(s, kind, n - 1, i))
			continue;
		if (n != i)
			memcpy(items + n * size, items + i * size, size);
		n++;
	}
	s->of[kind].n = n;
}

void *netstate_append(struct netstate *s, enum object_kind kind, size_t n, struct arena *a)
{
	size_t size = object_size(kind), before = s->of[kind].n;
	char *items = arena_calloc(a, before + n, size);

	if (before)
		memcpy(items, s->of[kind].items, before * size);
	s->of[kind].items = items;
	s->of[kind].n += n;
	return items + before * size;
}
