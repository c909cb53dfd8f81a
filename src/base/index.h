/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_INDEX_H
#define BASE_INDEX_H
/* A hash index: it maps a hash to the numbers that were added with that hash. Different keys may
 * have the same hash, so the caller must compare the keys that the numbers stand for.
 *
 *	for (struct index_walk w = index_walk(ix, hash); index_next(&w, &i);)
 */

#include "base/shared.h"

/* All zero = empty. */
struct index {
	struct index_slot {
		uint32_t hash, number; /* number + 1; 0 = free */
	} *slots;

	size_t n, room;
};

struct index_walk {
	const struct index *index;
	uint32_t hash;
	size_t at;
};

void index_add(struct index *ix, uint64_t hash, size_t number);
/* Removes a number, which must have been added with this hash. */
void index_remove(struct index *ix, uint64_t hash, size_t number);
void index_fini(struct index *ix);

/* Hashes a key that tenants may choose. They cannot force collisions without the seed. A program
 * sets the seed once with index_seed(), before it has any index. */
uint64_t index_hash(uint64_t before, const void *bytes, size_t n);
void index_seed(uint64_t seed);

/* Begins to load the slot of this hash into the CPU's cache. */
void index_prefetch(const struct index *ix, uint64_t hash);

struct index_walk index_walk(const struct index *ix, uint64_t hash);
bool index_next(struct index_walk *w, size_t *ret_number);

#endif
