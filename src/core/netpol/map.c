/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/map.h"

#include <string.h>

#define ROOM_MIN 4

void map_fini(struct map *m)
{
	shared_unref(m->records);
	index_fini(&m->index);
	*m = (struct map){0};
}

size_t map_bytes(const struct map *m)
{
	return m->n * m->record_bytes + shared_bytes(m->index.slots);
}

static uint64_t hash_of(const struct map *m, const void *key)
{
	return index_hash(0, key, m->key_bytes);
}

void *map_find(const struct map *m, const void *key)
{
	size_t i;

	if (!m->n)
		return NULL;
	for (struct index_walk w = index_walk(&m->index, hash_of(m, key)); index_next(&w, &i);) {
		if (memcmp(map_at(m, i), key, m->key_bytes) == 0)
			return map_at(m, i);
	}
	return NULL;
}

static void resize(struct map *m)
{
	m->room = m->n + m->n / 4 + ROOM_MIN;
	m->records = shared_resize(m->records, m->room * m->record_bytes);
}

void *map_get(struct map *m, const void *key, size_t key_bytes, size_t record_bytes)
{
	void *record = map_find(m, key);

	if (record)
		return record;
	m->key_bytes = (uint32_t)key_bytes;
	m->record_bytes = (uint32_t)record_bytes;
	if (m->n == m->room)
		resize(m);
	index_add(&m->index, hash_of(m, key), m->n);
	record = memset(map_at(m, m->n++), 0, record_bytes);
	return memcpy(record, key, key_bytes);
}

void map_remove(struct map *m, void *record)
{
	const size_t place = map_place(m, record);
	const void *last = map_at(m, --m->n);

	index_remove(&m->index, hash_of(m, record), place);
	if (record != last) {
		index_remove(&m->index, hash_of(m, last), m->n);
		index_add(&m->index, hash_of(m, last), place);
		memcpy(record, last, m->record_bytes);
	}
	if (m->room > m->n + m->n / 2 + ROOM_MIN)
		resize(m);
}
