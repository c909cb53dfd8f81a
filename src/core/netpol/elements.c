/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/elements.h"

#include <string.h>

/* The memory that an element needs in addition to two copies of its record. It covers the slot in
 * our index, the kernel's header, slab padding and bucket, and the spare room of growing maps. */
#define OVERHEAD_BYTES 110
#define LISTS_MAX      4

void elements_init(struct elements *e, const struct tables_conf *conf)
{
	const struct nft_set *sets[TABLES_SETS_MAX];
	size_t n;

	tables_init(&e->tables, conf, &e->arena);
	n = tables_filled_sets(&e->tables, conf, sets);
	for (size_t i = 0; i < n; i++) {
		struct elements_set *s = map_get(&e->sets, &sets[i], sizeof(void *), sizeof(*s));

		s->key_bytes = nft_set_bytes(sets[i]->key);
		s->record_bytes = s->key_bytes + nft_set_bytes(sets[i]->data);
		s->unlisted = true;
	}
}

void elements_fini(struct elements *e)
{
	struct elements_set *s;

	for (size_t at = MAP_END; (s = map_previous(&e->sets, &at));) {
		map_fini(&s->present);
		map_fini(&s->missing);
		map_fini(&s->stale);
		map_fini(&s->urgent);
	}
	map_fini(&e->sets);
	arena_fini(&e->arena);
}

struct elements_set *elements_set(const struct elements *e, const struct nft_set *set)
{
	return map_find(&e->sets, &set);
}

static void add(const struct elements_set *s, struct map *to, const uint8_t *record)
{
	memcpy(map_get(to, record, s->key_bytes, s->record_bytes), record, s->record_bytes);
}

static void remove_key(struct map *from, const uint8_t *key)
{
	uint8_t *record = map_find(from, key);

	if (record)
		map_remove(from, record);
}

/* Removes the record from the map if both its key and its value match. Returns whether it was
 * removed. */
static bool take(struct map *from, const uint8_t *record)
{
	uint8_t *found = map_find(from, record);

	if (!found || memcmp(found, record, from->record_bytes) != 0)
		return false;
	map_remove(from, found);
	return true;
}

/* Moves all records of `from` into `to`. To save time, only the records of the smaller map are
 * copied. */
static void merge(const struct elements_set *s, struct map *to, struct map *from)
{
	struct map smaller = from->n < to->n ? *from : *to;

	*to = from->n < to->n ? *to : *from;
	*from = (struct map){0};
	for (size_t i = 0; i < smaller.n; i++)
		add(s, to, map_at(&smaller, i));
	map_fini(&smaller);
}

/* ---- what is wanted ---- */

void elements_overtake(struct elements *e, size_t most)
{
	struct elements_set *s;

	for (size_t at = MAP_END; (s = map_previous(&e->sets, &at));)
		map_fini(&s->urgent);
	e->urgent_left = most;
}

const uint8_t *elements_find(const struct elements *e, const struct nft_set *set,
			     const struct nft_value *values)
{
	const struct elements_set *s = elements_set(e, set);
	uint8_t key[NFT_ELEMENT_MAX];

	if (!s->present.n && !s->missing.n)
		return NULL;
	nft_element_write(set, values, "", key);
	return map_find(&s->present, key) ?: map_find(&s->missing, key);
}

static void prefetch(const struct elements_set *s, uint64_t hash)
{
	index_prefetch(&s->present.index, hash);
	index_prefetch(&s->missing.index, hash);
	index_prefetch(&s->stale.index, hash);
}

void elements_prefetch(const struct elements *e, const struct nft_set *set,
		       const struct nft_value *values)
{
	const struct elements_set *s = elements_set(e, set);
	uint8_t key[NFT_ELEMENT_MAX];

	nft_element_write(set, values, "", key);
	prefetch(s, map_hash(key, s->key_bytes));
}

static void append(const struct elements_change *c, struct map *to, const uint8_t *record)
{
	const struct elements_set *s = c->set;

	memcpy(map_add_hashed(to, c->hash, s->key_bytes, s->record_bytes), record, s->record_bytes);
}

/* Applies a queued change by moving its element between `present`, `missing` and `stale`. An
 * element that is wanted again while the kernel still has it becomes present, and needs no op. */
static void make_change(struct elements *e, const struct elements_change *c)
{
	struct elements_set *s = c->set;
	uint8_t *present = map_find_hashed(&s->present, c->record, c->hash);
	uint8_t *missing = map_find_hashed(&s->missing, c->record, c->hash);
	uint8_t *stale;

	if (present) {
		append(c, &s->stale, present);
		map_remove_hashed(&s->present, present, c->hash);
	}
	if (missing)
		map_remove_hashed(&s->missing, missing, c->hash);
	stale = c->wanted ? map_find_hashed(&s->stale, c->record, c->hash) : NULL;
	if (stale && memcmp(stale, c->record, s->record_bytes) == 0) {
		map_remove_hashed(&s->stale, stale, c->hash);
		append(c, &s->present, c->record);
	} else if (c->wanted) {
		append(c, &s->missing, c->record);
	}
	e->n_wanted = e->n_wanted + c->wanted - (present || missing);
	e->n_changes++;
	if (!e->urgent_left || map_find(&s->urgent, c->record))
		return;
	map_get(&s->urgent, c->record, s->key_bytes, s->key_bytes);
	if (!--e->urgent_left)
		elements_overtake(e, 0);
}

void elements_flush(struct elements *e)
{
	for (size_t i = 0; i < e->n_batched; i++)
		make_change(e, &e->batch[i]);
	e->n_batched = 0;
}

void elements_want_later(struct elements *e, bool wanted, const struct nft_set *set,
			 const struct nft_value *values)
{
	struct elements_change *c = &e->batch[e->n_batched++];

	c->set = elements_set(e, set);
	c->wanted = wanted;
	nft_element_write(set, values, "", c->record);
	c->hash = map_hash(c->record, c->set->key_bytes);
	prefetch(c->set, c->hash);
	if (e->n_batched == ELEMENTS_BATCH)
		elements_flush(e);
}

void elements_want(struct elements *e, bool wanted, const struct nft_set *set,
		   const struct nft_value *values)
{
	elements_want_later(e, wanted, set, values);
	elements_flush(e);
}

void elements_want_none(struct elements *e)
{
	struct elements_set *s;

	elements_overtake(e, 0);
	e->n_wanted = 0;
	for (size_t at = MAP_END; (s = map_previous(&e->sets, &at));) {
		map_fini(&s->missing);
		merge(s, &s->stale, &s->present);
	}
}

struct elements_size elements_size(const struct elements *e)
{
	struct elements_size size = {0};
	const struct elements_set *s;

	for (size_t at = MAP_END; (s = map_previous(&e->sets, &at));) {
		const size_t each_bytes = OVERHEAD_BYTES + 2 * s->record_bytes;
		const size_t wanted_bytes = (s->present.n + s->missing.n) * each_bytes;

		size.wanted_bytes += wanted_bytes;
		size.member_bytes += tables_set_has_members(s->set) ? wanted_bytes : 0;
		size.stale_bytes += s->stale.n * each_bytes;
		size.applied_bytes += (s->present.n + s->stale.n) * each_bytes;
		size.used_bytes +=
			(3 * (s->present.n + s->stale.n) + s->missing.n) * each_bytes / 4;
		size.n_ops += s->missing.n + s->stale.n;
	}
	return size;
}

/* ---- listing ---- */

void elements_doubt(struct elements *e, enum nft_doubt doubt, uint64_t now_ms)
{
	struct elements_set *s;

	for (size_t at = MAP_END; (s = map_previous(&e->sets, &at));) {
		const bool is_due =
			s->present.n <= NFT_LARGE_SET || now_ms - s->listed_ms >= NFT_LARGE_SET_MS;

		s->n_lists = 0;
		s->doubted |= doubt == NFT_DOUBT_LOST;
		s->unlisted |= doubt == NFT_DOUBT_CHANGED || s->refused || (s->doubted && is_due);
	}
}

struct elements_set *elements_list_next(struct elements *e, uint64_t now_ms)
{
	struct elements_set *s;

	for (size_t at = MAP_END; (s = map_previous(&e->sets, &at));) {
		if (!s->unlisted)
			continue;
		s->unlisted = s->doubted = s->refused = false;
		s->listed_ms = now_ms;
		s->n_lists++;
		map_fini(&s->stale);
		merge(s, &s->missing, &s->present);
		break;
	}
	return s;
}

/* If an element is listed twice, the set must be listed again. While the kernel resizes a set's
 * hash table, it lists some elements twice, and omits the same number of others. */
void elements_see(struct elements_set *s, const uint8_t *record)
{
	if (map_find(&s->present, record) || map_find(&s->stale, record)) {
		s->unlisted = s->n_lists < LISTS_MAX;
		s->doubted = true;
		return;
	}
	add(s, take(&s->missing, record) ? &s->present : &s->stale, record);
}

/* ---- plans ---- */

struct planning {
	struct arena *arena;
	struct op *ops;
	size_t n, room;
	bool only_urgent;
	const uint8_t *records[ELEMENTS_SLICE_OPS]; /* the records that pick() has collected */
};

/* Collects as many records of `from` in p->records as the plan has room for, and returns their
 * number. */
static size_t pick(struct planning *p, const struct elements_set *s, const struct map *from)
{
	const struct map *keys = p->only_urgent ? &s->urgent : from;
	size_t n = 0;

	for (size_t i = s->refused ? 0 : keys->n; i-- > 0 && n < p->room - p->n;) {
		p->records[n] = p->only_urgent ? map_find(from, map_at(keys, i)) : map_at(from, i);
		n += p->records[n] != NULL;
	}
	return n;
}

static struct object object_of(const struct elements_set *s, const uint8_t *record, struct arena *a)
{
	struct nft_element *e = arena_new(a, struct nft_element);

	*e = (struct nft_element){
		s->set, memcpy(arena_calloc(a, 1, s->record_bytes + 1), record, s->record_bytes)};
	return (struct object){OBJECT_NFT_ELEMENT, {e}};
}

/* Plans the ops for a set's missing elements. Additions come before replacements, because
 * consecutive ops with the same verb share a transaction. */
static void plan_missing(struct planning *p, const struct elements_set *s)
{
	const size_t n = pick(p, s, &s->missing);
	size_t front = p->n, back = p->n + n;

	for (size_t i = 0; i < n; i++) {
		const uint8_t *record = p->records[i];
		const uint8_t *old = map_find(&s->stale, record);
		const struct object want = object_of(s, record, p->arena);

		if (old)
			p->ops[--back] = (struct op){OP_SET, want, object_of(s, old, p->arena)};
		else
			p->ops[front++] = (struct op){OP_ADD, want};
	}
	p->n += n;
}

static void plan_stale(struct planning *p, const struct elements_set *s)
{
	const size_t n = pick(p, s, &s->stale);

	for (size_t i = 0; i < n; i++)
		p->ops[p->n++] = (struct op){OP_DEL, object_of(s, p->records[i], p->arena)};
}

struct plan elements_plan(const struct elements *e, size_t most_bytes, struct arena *a)
{
	const struct elements_size size = elements_size(e);
	const bool is_tight = !e->urgent_left && size.wanted_bytes + size.stale_bytes > most_bytes;
	struct planning p = {a, .room = MIN(size.n_ops, (size_t)ELEMENTS_SLICE_OPS),
			     .only_urgent = e->urgent_left};
	const struct elements_set *s;

	p.ops = arena_array(a, struct op, p.room);
	for (size_t at = MAP_END; is_tight && (s = map_previous(&e->sets, &at));) {
		const bool may_open = e->has_rest && tables_set_has_members(s->set);

		if (tables_set_allows(s->set) && !may_open && s->stale.n >= ELEMENTS_SLICE_OPS)
			plan_stale(&p, s);
	}
	for (size_t i = 0; i < e->sets.n; i++)
		plan_missing(&p, map_at(&e->sets, i));
	if (p.n)
		return (struct plan){p.ops, p.n};
	for (size_t at = MAP_END; (s = map_previous(&e->sets, &at));)
		plan_stale(&p, s);
	return (struct plan){p.ops, p.n};
}

void elements_applied(struct elements *e, const struct op *op)
{
	const struct nft_element *element = op->object.nft_element;
	struct elements_set *s = elements_set(e, element->set);

	remove_key(&s->stale, element->bytes);
	if (op->verb != OP_DEL)
		elements_see(s, element->bytes);
}
