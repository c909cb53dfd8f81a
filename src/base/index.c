/* SPDX-License-Identifier: Apache-2.0 */
#include "base/index.h"

#include <string.h>

#define ROOM_MIN 16

static uint64_t hash_seed;

void index_seed(uint64_t seed)
{
	hash_seed = seed;
}

/* Mixes the bits of a hash. The constants are those of SplitMix64. */
static uint64_t mix(uint64_t h)
{
	h = (h ^ h >> 30) * 0xbf58476d1ce4e5b9u;
	h = (h ^ h >> 27) * 0x94d049bb133111ebu;
	return h ^ h >> 31;
}

uint64_t index_hash(uint64_t before, const void *bytes, size_t n)
{
	const uint8_t *at = bytes;
	uint64_t h = before + hash_seed, word;

	for (; n >= sizeof(word); n -= sizeof(word), at += sizeof(word)) {
		memcpy(&word, at, sizeof(word));
		h = mix(h ^ word);
	}
	for (word = 1; n > 0; n--)
		word = word << 8 | *at++;
	return mix(h ^ word);
}

/* Reduces a hash to 32 bits by Fibonacci hashing, so that every input bit affects the result. */
static uint32_t shorten(uint64_t hash)
{
	return (uint32_t)(hash * 0x9e3779b97f4a7c15u >> 32);
}

static void place(struct index *ix, struct index_slot slot)
{
	size_t at = slot.hash & (ix->room - 1);

	while (ix->slots[at].number)
		at = (at + 1) & (ix->room - 1);
	ix->slots[at] = slot;
	ix->n++;
}

static void resize(struct index *ix, size_t room)
{
	struct index old = *ix;

	*ix = (struct index){shared_new(room * sizeof(*ix->slots)), .room = room};
	for (size_t i = 0; i < old.room; i++) {
		if (old.slots[i].number)
			place(ix, old.slots[i]);
	}
	index_fini(&old);
}

void index_add(struct index *ix, uint64_t hash, size_t number)
{
	if (4 * ix->n >= 3 * ix->room)
		resize(ix, MAX(2 * ix->room, (size_t)ROOM_MIN));
	place(ix, (struct index_slot){shorten(hash), (uint32_t)number + 1});
}

void index_remove(struct index *ix, uint64_t hash, size_t number)
{
	const size_t mask = ix->room - 1;
	size_t hole = shorten(hash) & mask;

	while (ix->slots[hole].number != number + 1 || ix->slots[hole].hash != shorten(hash)) {
		assert(ix->slots[hole].number);
		hole = (hole + 1) & mask;
	}
	/* Fill the hole with entries that collisions had pushed past it, because a search stops at
	 * the first free slot. */
	for (size_t at = (hole + 1) & mask; ix->slots[at].number; at = (at + 1) & mask) {
		const size_t pushed_by = (at - ix->slots[at].hash) & mask;

		if (pushed_by >= ((at - hole) & mask)) {
			ix->slots[hole] = ix->slots[at];
			hole = at;
		}
	}
	ix->slots[hole].number = 0;
	if (4 * --ix->n < ix->room && ix->room > ROOM_MIN)
		resize(ix, ix->room / 2);
}

void index_fini(struct index *ix)
{
	shared_unref(ix->slots);
	*ix = (struct index){0};
}

void index_prefetch(const struct index *ix, uint64_t hash)
{
	if (ix->room)
		__builtin_prefetch(&ix->slots[shorten(hash) & (ix->room - 1)]);
}

struct index_walk index_walk(const struct index *ix, uint64_t hash)
{
	return (struct index_walk){ix, shorten(hash), shorten(hash)};
}

bool index_next(struct index_walk *w, size_t *ret_number)
{
	while (w->index->room) {
		const struct index_slot *slot = &w->index->slots[w->at++ & (w->index->room - 1)];

		if (!slot->number)
			break;
		if (slot->hash == w->hash) {
			*ret_number = slot->number - 1;
			return true;
		}
	}
	return false;
}
