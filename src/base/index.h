/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_INDEX_H
#define BASE_INDEX_H
/* A hash index: it maps a hash to the numbers that were added with that hash. Different keys may
 * have the same hash, so the caller must compare the keys that the numbers stand for.
 *
 *	for (struct index_walk w = index_walk(ix, hash); index_next(&w, &i);)
 */

#include "base/shared.h"

/* A zeroed struct is an empty index. */
struct index {
	struct index_slot {
		uint32_t hash, number; /* `number` is stored plus 1, so 0 = the slot is free */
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

/* index_hash() hashes a key that tenants may choose. Tenants cannot force collisions, because they
 * do not know the seed. A program calls index_seed() once, before it has any index. */
uint64_t index_hash(uint64_t before, const void *bytes, size_t n);
void index_seed(uint64_t seed);

/* Begins to load the slot of this hash into the CPU's cache. */
void index_prefetch(const struct index *ix, uint64_t hash);

struct index_walk index_walk(const struct index *ix, uint64_t hash);
bool index_next(struct index_walk *w, size_t *ret_number);

#endif
