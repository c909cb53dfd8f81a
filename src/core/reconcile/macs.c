/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reconcile/macs.h"

#define ROOM_MIN 16

/* Never 0, because `dev` is not 0. */
static uint64_t key_of(enum dev dev, const struct mac *mac)
{
	uint64_t key = (uint64_t)dev;

	assert(dev != DEV_NONE);
	for (size_t i = 0; i < sizeof(mac->b); i++)
		key = key << 8 | mac->b[i];
	return key;
}

/* The slot of the key, or the free one where it belongs. */
static uint64_t *slot_of(const struct macs *s, uint64_t key)
{
	size_t i = (size_t)(key * 0x9e3779b97f4a7c15u >> 32); /* 2^64 / golden ratio */

	while (s->slots[i & (s->room - 1)] && s->slots[i & (s->room - 1)] != key)
		i++;
	return &s->slots[i & (s->room - 1)];
}

static void grow(struct macs *s, struct arena *a)
{
	struct macs more = {.n = s->n, .room = s->room ? 2 * s->room : ROOM_MIN};

	more.slots = arena_array(a, uint64_t, more.room);
	for (size_t i = 0; i < s->room; i++) {
		if (s->slots[i])
			*slot_of(&more, s->slots[i]) = s->slots[i];
	}
	*s = more;
}

void macs_add(struct macs *s, enum dev dev, const struct mac *mac, struct arena *a)
{
	uint64_t key = key_of(dev, mac), *slot;

	if (2 * (s->n + 1) > s->room)
		grow(s, a);
	slot = slot_of(s, key);
	s->n += !*slot;
	*slot = key;
}

bool macs_has(const struct macs *s, enum dev dev, const struct mac *mac)
{
	return s->n && *slot_of(s, key_of(dev, mac));
}
