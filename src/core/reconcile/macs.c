/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reconcile/macs.h"

#include <stdlib.h>

static uint64_t sort_key(enum dev dev, const struct mac *mac)
{
	uint64_t key = (uint64_t)dev;

	for (size_t i = 0; i < sizeof(mac->b); i++)
		key = key << 8 | mac->b[i];
	return key;
}

static int by_key(const void *one, const void *other)
{
	const uint64_t *a = one, *b = other;

	return (*a > *b) - (*a < *b);
}

void macs_add(struct macs *s, enum dev dev, const struct mac *mac, struct arena *a)
{
	s->keys = arena_room(a, s->keys, s->n, &s->room, sizeof(*s->keys));
	s->keys[s->n++] = sort_key(dev, mac);
}

bool macs_has(struct macs *s, enum dev dev, const struct mac *mac)
{
	const uint64_t key = sort_key(dev, mac);

	if (s->n_sorted < s->n)
		qsort(s->keys, s->n, sizeof(key), by_key);
	s->n_sorted = s->n;
	return s->n && bsearch(&key, s->keys, s->n, sizeof(key), by_key);
}
