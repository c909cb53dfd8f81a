/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/store.h"

#include <assert.h>
#include <string.h>

#include "base/hash.h"

#define WASTE_MIN_BYTES (64 << 10)

static_assert(NETPOL_KIND__COUNT <= 8, "a kind's bit must fit into a byte of store.kinds");

void store_fini(struct store *s)
{
	arena_fini(&s->arena);
	arena_fini(&s->items_arena);
	index_fini(&s->by_id);
	index_fini(&s->by_address);
	index_fini(&s->by_profile);
	*s = (struct store){0};
}

size_t store_bytes(const struct store *s)
{
	return s->arena.used_bytes + s->n * sizeof(*s->items) + s->by_id.arena.used_bytes +
	       s->by_address.arena.used_bytes + s->by_profile.arena.used_bytes;
}

/* ---- finding ---- */

/* Also one that is gone. */
static struct netpol_item *find(const struct store *s, uint64_t id)
{
	size_t i;

	for (struct index_walk w = index_walk(&s->by_id, id); index_next(&w, &i);) {
		/* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): the index has only items */
		if (s->items[i].id == id)
			return &s->items[i];
	}
	return NULL;
}

const struct netpol_item *store_find(const struct store *s, uint64_t id)
{
	const struct netpol_item *item = find(s, id);

	return item && !item->gone ? item : NULL;
}

uint64_t store_hash_ip(const struct ip *ip)
{
	return hash_bytes(HASH_SEED, ip, sizeof(*ip));
}

/* The id decides between pods of the same second, so that all nodes agree. */
static bool is_later(const struct netpol_item *a, const struct netpol_item *b)
{
	return a->created_s != b->created_s ? a->created_s > b->created_s : a->id > b->id;
}

const struct netpol_item *store_pod_at(const struct store *s, const struct ip *ip)
{
	const struct netpol_item *best = NULL;
	size_t i;

	for (struct index_walk w = index_walk(&s->by_address, store_hash_ip(ip));
	     index_next(&w, &i);) {
		const struct netpol_item *pod = &s->items[i];

		if (!pod->gone && ip_eq(&pod->ip[!ip_is_v4(ip)], ip) &&
		    (!best || is_later(pod, best)))
			best = pod;
	}
	return best;
}

const char *store_namespace(const struct store *s, const char *name)
{
	const struct netpol_item *item = store_find(s, netpol_id(name, ""));

	return item ? item->profile->labels : NULL;
}

const struct netpol_item *store_next(const struct store *s, unsigned kinds, size_t *at)
{
	size_t i = *at;

	while (i < s->n && !(s->kinds[i] & kinds))
		i++;
	*at = MIN(i + 1, s->n);
	return i < s->n ? &s->items[i] : NULL;
}

/* ---- changing ---- */

static const struct netpol_profile *share(struct store *s, const struct netpol_profile *p,
					  const char *name)
{
	const uint64_t hash =
		hash_text(hash_text(hash_text(HASH_SEED, p->namespace), p->labels), p->ports);
	struct netpol_profile *copy;
	size_t i;
	char *texts;

	for (struct index_walk w = index_walk(&s->by_profile, hash); index_next(&w, &i);) {
		const struct netpol_profile *q = s->profiles[i];

		if (strcmp(p->labels, q->labels) == 0 && strcmp(p->namespace, q->namespace) == 0 &&
		    strcmp(p->ports, q->ports) == 0)
			return q;
	}
	texts = arena_printf(&s->arena, "%s%c%s%c%s%c%s", p->namespace, 0, p->labels, 0, p->ports,
			     0, name);
	copy = arena_new(&s->arena, struct netpol_profile);
	copy->namespace = texts;
	copy->labels = copy->namespace + strlen(p->namespace) + 1;
	copy->ports = copy->labels + strlen(p->labels) + 1;
	copy->name = copy->ports + strlen(p->ports) + 1;
	copy->number = (uint32_t)s->n_profiles;
	s->profiles = arena_room(&s->arena, s->profiles, s->n_profiles, &s->room_profiles,
				 sizeof(const struct netpol_profile *));
	s->profiles[s->n_profiles] = copy;
	index_add(&s->by_profile, hash, s->n_profiles++);
	return copy;
}

static bool same_policy(const struct netpol_policy *a, const struct netpol_policy *b)
{
	if (!a || !b)
		return a == b;
	return a->spec_bytes == b->spec_bytes &&
	       (!a->spec_bytes || memcmp(a->spec, b->spec, a->spec_bytes) == 0);
}

static void waste(struct store *s, const struct netpol_item *item)
{
	s->waste_bytes += 2 * sizeof(*item) + strlen(item->profile->labels) +
			  (item->policy ? 8 * item->policy->spec_bytes : 0);
}

static struct netpol_item *add(struct store *s, uint64_t id)
{
	s->items = arena_room(&s->items_arena, s->items, s->n, &s->room, sizeof(*s->items));
	s->items[s->n] = (struct netpol_item){.id = id, .gone = true};
	s->kinds = arena_room(&s->arena, s->kinds, s->n, &s->room_kinds, 1);
	index_add(&s->by_id, id, s->n);
	return &s->items[s->n++];
}

/* The names of replicas differ only at their end. `before`: the item as it was. */
static void set_name(struct store *s, struct netpol_item *item, const struct netpol_item *before,
		     const char *name)
{
	const char *first = item->profile->name;
	const size_t n = strlen(name), n_tail = MIN(n, sizeof(item->tail) - 1);

	item->tail[0] = '\0';
	if (item->kind == NETPOL_POD && strlen(first) == n && !strncmp(first, name, n - n_tail)) {
		item->name = first;
		memcpy(item->tail, name + n - n_tail, n_tail + 1);
	} else if (strcmp(first, name) == 0) {
		item->name = first;
	} else {
		item->name = before->name && strcmp(before->name, name) == 0
				     ? before->name
				     : arena_strdup(&s->arena, name);
	}
}

static bool put(struct store *s, const struct netpol_item *item)
{
	const char *name = NETPOL_NAME(item);
	struct netpol_item *at = find(s, item->id), new = *item;
	bool same;

	if (!at)
		at = add(s, item->id);
	new.told |= !at->gone && at->told && at->status == new.status;
	if (!at->gone && !item->told &&
	    (new.told || (!ip_is_set(&new.ip[IPV4]) && !ip_is_set(&new.ip[IPV6]))))
		memcpy(new.ip, at->ip, sizeof(new.ip));
	if (!at->gone)
		new.created_s = MAX(new.created_s, at->created_s);
	new.profile = share(s, item->profile, name);
	set_name(s, &new, at, name);
	new.policy = same_policy(at->policy, item->policy) ? at->policy
		     : item->policy
			     ? netpol_policy_copy(item->policy, item->profile->namespace, &s->arena)
			     : NULL;
	same = !at->gone && at->profile == new.profile && at->policy == new.policy &&
	       at->kind == new.kind &&
	       at->routes == new.routes &&memcmp(at->ip, new.ip, sizeof(new.ip)) == 0;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&new.ip[v6]) && !ip_eq(&new.ip[v6], &at->ip[v6]))
			index_add(&s->by_address, store_hash_ip(&new.ip[v6]),
				  (size_t)(at - s->items));
	}
	if (!same && !at->gone)
		waste(s, at);
	s->n_of[at->kind] -= !at->gone;
	s->n_of[new.kind]++;
	*at = new;
	s->kinds[at - s->items] = (uint8_t)NETPOL_BIT(new.kind);
	return !same;
}

/* An arena releases nothing alone. So once a quarter is waste, the rest moves to a new store. */
static void tidy(struct store *s)
{
	const size_t used_bytes = s->arena.used_bytes + s->n * sizeof(*s->items);
	struct store new = {0};

	if (s->waste_bytes < WASTE_MIN_BYTES + used_bytes / 4)
		return;
	for (size_t i = 0; i < s->n; i++) {
		if (!s->items[i].gone)
			put(&new, &s->items[i]);
	}
	store_fini(s);
	*s = new;
}

bool store_put(struct store *s, const struct netpol_item *item)
{
	struct netpol_item new = *item;
	bool changed;

	new.unlisted = new.gone = false;
	if (!new.told)
		new.status = netpol_ending(new.ip);
	changed = put(s, &new);
	tidy(s);
	return changed;
}

static void delete(struct store *s, struct netpol_item *item)
{
	item->gone = true;
	s->kinds[item - s->items] = 0;
	s->n_of[item->kind]--;
	waste(s, item);
}

bool store_delete(struct store *s, uint64_t id)
{
	struct netpol_item *item = find(s, id);

	if (!item || item->gone)
		return false;
	delete (s, item);
	tidy(s);
	return true;
}

void store_list_begin(struct store *s, enum netpol_kind kind)
{
	for (size_t i = 0; i < s->n; i++)
		s->items[i].unlisted |= s->items[i].kind == kind;
}

bool store_list_end(struct store *s, enum netpol_kind kind)
{
	const size_t before = s->n_of[kind];

	for (size_t i = 0; i < s->n; i++) {
		if (s->items[i].kind == kind && s->items[i].unlisted && !s->items[i].gone)
			delete (s, &s->items[i]);
	}
	tidy(s);
	return s->n_of[kind] != before;
}
