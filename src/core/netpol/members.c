/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/members.h"

#include <string.h>

#define TODO_MAX    8192 /* if more addresses than this change, all peers are classified again */
#define CACHE_BYTES (256 << 10)

struct profile {
	uint32_t serial;
	/* Whether matchers_affect_pod() was called for this profile, and its result. */
	bool asked, affected;
	/* The matchers that the profile passes; NULL = not computed yet. */
	const struct matchers_pass *passes;
	size_t n_passes;
};

void members_todo_add(struct members_todo *todo, const struct ip ip[IPV__COUNT])
{
	todo->all |= todo->addresses.n >= TODO_MAX;
	for (int v6 = 0; v6 < IPV__COUNT && !todo->all; v6++) {
		if (ip_is_set(&ip[v6]))
			MAP_GET(&todo->addresses, struct ip, &ip[v6]);
	}
}

static void clear_cache(struct members *m)
{
	map_fini(&m->profiles);
	arena_fini(&m->profiles_arena);
}

void members_fini(struct members *m)
{
	clear_cache(m);
	map_fini(&m->todo.addresses);
	arena_fini(&m->passes.arena);
	*m = (struct members){0};
}

/* ---- one member ---- */

/* Returns the map for prefixes of this length, or NULL if the node does not use the IP family. */
static const struct nft_set *map_of(const struct elements *e, const struct cidr *prefix)
{
	const struct tables_ip *t = &e->tables.ip[!ip_is_v4(&prefix->ip)];

	return t->used ? &t->peers[prefix->len / BLOCKS_STEP - 1] : NULL;
}

/* Returns the class number in the wanted element for the prefix, or CLASSES_ANY if there is
 * none. */
static uint32_t number_of(const struct elements *e, const struct cidr *prefix)
{
	const struct nft_set *map = map_of(e, prefix);
	const uint8_t *record =
		map ? elements_find(e, map, ELEMENTS_VALUES(nft_value_ip(&prefix->ip), {{0}}))
		    : NULL;
	uint32_t number = CLASSES_ANY;

	if (record)
		memcpy(&number, record + nft_set_bytes(map->key), sizeof(number));
	return number;
}

bool members_has_pod(const struct elements *e, const struct netpol_item *pod)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct cidr host = cidr_host(&pod->ip[v6]);

		if (ip_is_set(&host.ip) && number_of(e, &host) != CLASSES_ANY)
			return true;
	}
	return false;
}

/* Returns the cache entry for the profile of a remote pod. Local pods are not cached, because the
 * profile of a deleted local pod belongs to another store. */
static struct profile *profile_of(struct members *m, const struct netpol_item *pod)
{
	if (m->profiles.n * sizeof(struct profile) + m->profiles_arena.used_bytes > CACHE_BYTES)
		clear_cache(m);
	return MAP_GET(&m->profiles, struct profile, &pod->profile->serial);
}

/* Puts the matchers that a pod or a Node passes into m->passes, from the cache if possible. */
static void try_pod(struct members *m, const struct netpol_item *pod, struct work *work)
{
	struct profile *p = pod->kind == NETPOL_POD ? profile_of(m, pod) : &(struct profile){0};
	struct matchers_pass *copy;

	if (p->passes) {
		for (size_t i = 0; i < p->n_passes; i++)
			matchers_add_pass(&m->passes, p->passes[i]);
		return;
	}
	matchers_try_pod(m->matchers, m->own->store, pod, work, &m->passes);
	p->passes = copy = arena_array(&m->profiles_arena, struct matchers_pass, m->passes.n);
	for (; p->n_passes < m->passes.n; p->n_passes++)
		copy[p->n_passes] = m->passes.v[p->n_passes];
}

/* Returns the class of an address or a prefix, or NULL if it needs no element. */
static struct classes_class *classify(struct members *m, const struct cidr *prefix,
				      struct work *work)
{
	const bool is_host = prefix->len == cidr_max_len(prefix);
	const struct netpol_item *pod = is_host ? local_pods_item_at(m->own, &prefix->ip) : NULL;

	if (is_host && !pod)
		pod = store_node_at(m->own->store, &prefix->ip);
	m->passes.n = 0;
	if (pod)
		try_pod(m, pod, work);
	if (!m->passes.n && !matchers_has_prefix(m->matchers, prefix))
		return NULL;
	matchers_try_prefix(m->matchers, prefix, work, &m->passes);
	work->done += m->passes.n;
	return classes_get(m->classes, &m->passes);
}

/* Classifies an address or a prefix, and updates its wanted element if its class has changed. */
static void examine(struct members *m, struct cidr prefix, struct work *work)
{
	const struct nft_set *map = map_of(m->elements, &prefix);
	struct classes_class *from, *to;

	work->done += 4;
	if (!map)
		return;
	from = classes_find(m->classes, number_of(m->elements, &prefix));
	to = classify(m, &prefix, work);
	if (from == to)
		return;
	classes_move(m->classes, !ip_is_v4(&prefix.ip), from, to);
	elements_want(
		m->elements, to != NULL, map,
		ELEMENTS_VALUES(nft_value_ip(&prefix.ip), nft_value_number(to ? to->number : 0)));
}

static void examine_pod(struct members *m, const struct ip ip[IPV__COUNT], struct work *work)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&ip[v6]))
			examine(m, cidr_host(&ip[v6]), work);
	}
}

/* ---- the steps: each call handles one more peer, and returns false if none is left ---- */

/* Visits the next existing member, and classifies it again if it lies inside an added or removed
 * prefix. With `todo.all`, each member that is a single address is classified again as well,
 * because its pod may have been deleted. */
static bool next_element(struct members *m, struct work *work)
{
	const bool is_missing = m->map % 2 == 0;
	const struct elements_set *s;
	const uint8_t *record;
	struct cidr prefix;

	if (m->map / 2 == m->elements->sets.n || (!m->todo.all && !m->matchers->changed_lengths))
		return false;
	s = map_at(&m->elements->sets, m->map / 2);
	record = map_previous(is_missing ? &s->missing : &s->present, &m->at);
	if (!record ||
	    !tables_prefix(&m->elements->tables, &(struct nft_element){s->set, record}, &prefix)) {
		m->map++;
		m->at = MAP_END;
		return true;
	}
	if ((m->todo.all && prefix.len == cidr_max_len(&prefix)) ||
	    matchers_affect_prefix(m->matchers, &prefix))
		examine(m, prefix, work);
	return true;
}

static bool next_prefix(struct members *m, struct work *work)
{
	const struct cidr *soon;
	struct cidr prefix;

	if (!matchers_changed_prefix(m->matchers, &m->at, &prefix))
		return false;
	soon = matchers_prefetch_prefix(m->matchers, m->at);
	if (soon && map_of(m->elements, soon))
		elements_prefetch(m->elements, map_of(m->elements, soon),
				  ELEMENTS_VALUES(nft_value_ip(&soon->ip), {{0}}));
	examine(m, prefix, work);
	return true;
}

static bool next_address(struct members *m, struct work *work)
{
	const struct ip *ip = map_previous(&m->todo.addresses, &m->at);

	if (ip)
		examine(m, cidr_host(ip), work);
	return ip;
}

static bool scans_pods(const struct members *m)
{
	return m->todo.all || m->matchers->changed;
}

static bool next_local_pod(struct members *m, struct work *work)
{
	m->at = MIN(m->at, m->own->n);
	if (!m->at || !scans_pods(m))
		return false;
	examine_pod(m, m->own->v[--m->at].ip, work);
	return true;
}

static bool next_remote_pod(struct members *m, struct work *work)
{
	const struct store *s = m->own->store;
	const struct netpol_item *pod = store_previous(s, NETPOL_POD, NULL, &m->at);
	struct profile *p;

	if (!pod || !scans_pods(m))
		return false;
	p = profile_of(m, pod);
	if (!p->asked)
		p->affected = m->todo.all || matchers_affect_pod(m->matchers, s, pod, work);
	p->asked = true;
	if (p->affected)
		examine_pod(m, pod->ip, work);
	return true;
}

static bool next_node(struct members *m, struct work *work)
{
	const struct netpol_item *node = store_previous(m->own->store, NETPOL_NODE, NULL, &m->at);

	if (!node || !scans_pods(m))
		return false;
	examine_pod(m, node->ip, work);
	return true;
}

bool members_update(struct members *m, struct work *work)
{
	static bool (*const steps[])(struct members *, struct work *) = {
		next_element,	next_prefix,	 next_address,
		next_local_pod, next_remote_pod, next_node};

	for (; m->step < ARRAY_SIZE(steps); m->step++) {
		while (steps[m->step](m, work)) {
			work->done++;
			if (work_is_over(work))
				return false;
		}
		m->at = MAP_END;
	}
	return true;
}
