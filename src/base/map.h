/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_MAP_H
#define BASE_MAP_H
/* A hash map of records that begin with their key. All records of a map have the same size.
 *
 * The records are stored in an array without gaps. A new record is appended, and the last record
 * takes the place of a removed one. So pointers are valid only until the next change. A walk from
 * the end misses no remaining record, even if the map changes during the walk.
 */

#include "base/index.h"

/* A zeroed struct is an empty map. */
struct map {
	uint8_t *records;
	size_t n, room;
	uint32_t key_bytes, record_bytes;
	struct index index;
};

void map_fini(struct map *m);
size_t map_bytes(const struct map *m);

/* Returns the record with this key, or NULL. */
void *map_find(const struct map *m, const void *key);
/* Returns the record with this key. A missing record is added, zeroed except for its key. */
void *map_get(struct map *m, const void *key, size_t key_bytes, size_t record_bytes);
void map_remove(struct map *m, void *record);

/* The *_hashed() functions take the key's map_hash(), so that a key that is used in several maps is
 * hashed only once. */
void *map_find_hashed(const struct map *m, const void *key, uint64_t hash);
/* Adds a record for a key that the map does not have yet. The caller fills in the record. */
void *map_add_hashed(struct map *m, uint64_t hash, size_t key_bytes, size_t record_bytes);
void map_remove_hashed(struct map *m, void *record, uint64_t hash);

static inline uint64_t map_hash(const void *key, size_t key_bytes)
{
	return index_hash(0, key, key_bytes);
}

/* Prefetches the key's slot, to speed up a search that follows soon. */
void map_prefetch(const struct map *m, const void *key);

#define MAP_GET(m, type, key) ((type *)map_get(m, key, sizeof(*(key)), sizeof(type)))

static inline void *map_at(const struct map *m, size_t place)
{
	return m->records + place * m->record_bytes;
}

static inline size_t map_place(const struct map *m, const void *record)
{
	return (size_t)((const uint8_t *)record - m->records) / m->record_bytes;
}

/* Returns the next record of a walk from last to first; NULL = the walk is over. Start with *at =
 * MAP_END. */
#define MAP_END SIZE_MAX

static inline void *map_previous(const struct map *m, size_t *at)
{
	*at = MIN(*at, m->n);
	return *at ? map_at(m, --*at) : NULL;
}

#endif
