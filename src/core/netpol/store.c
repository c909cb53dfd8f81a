/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/store.h"

#include <stdlib.h>
#include <string.h>

#include "core/netpol/copy.h"

/* The memory of one item, including its slots in three indexes. */
#define ITEM_BYTES    (sizeof(struct netpol_item) + 48)
#define PROFILE_BYTES 40  /* the memory of a profile's entry in store.profiles */
#define LOCAL_BYTES   640 /* the memory of a local pod in the engine's two snapshots */
/* The memory of one policy's entries in struct store_policies. */
#define LISTED_BYTES  (2 * (sizeof(struct netpol_item) + 8))
#define BULKY_BYTES   4096

struct profile {
	struct netpol_profile profile;
	size_t n_items; /* the stored items with this profile; each holds a reference */
	char texts[];
};

struct profile_entry {
	/* The hash of the profile's texts. After a collision, it is the next unused value. */
	uint64_t key;
	struct profile *profile;
};

size_t store_bytes(const struct store *s)
{
	return s->bytes + map_bytes(&s->usages);
}

size_t store_cluster_bytes(const struct netpol_item *item)
{
	const unsigned kinds = NETPOL_CLUSTER_KINDS | NETPOL_BIT(NETPOL_NAMESPACE);
	struct netpol_size size;

	if (!item || !(NETPOL_BIT(item->kind) & kinds))
		return 0;
	return ITEM_BYTES + PROFILE_BYTES + sizeof(struct profile) + 2 * strlen(item->name) +
	       strlen(item->profile->labels) +
	       (item->kind == NETPOL_NAMESPACE ? sizeof(struct store_usage) : 0) +
	       (item->policy ? LISTED_BYTES + copy_measure(item->policy, &size) : 0);
}

/* ---- finding ---- */

struct store_key store_key(const char *namespace)
{
	struct store_key key = {{0}};

	memcpy(key.name, namespace, strnlen(namespace, sizeof(key.name) - 1));
	return key;
}

const struct store_usage *store_usage(const struct store *s, const char *namespace)
{
	static const struct store_usage none;
	const struct store_usage *u = map_find(&s->usages, store_key(namespace).name);

	return u ?: &none;
}

static struct netpol_item *find(const struct store *s, uint64_t id)
{
	struct netpol_item *item = NULL;

	for (size_t kind = NETPOL_KIND__COUNT; !item && kind-- > 0;)
		item = map_find(&s->items[kind], &id);
	return item;
}

const struct netpol_item *store_find(const struct store *s, uint64_t id)
{
	return find(s, id);
}

uint64_t store_hash_ip(const struct ip *ip)
{
	return index_hash(0, ip, sizeof(*ip));
}

/* Returns whether `a` was created after `b`. The id breaks ties, so that all nodes agree. */
static bool is_later(const struct netpol_item *a, const struct netpol_item *b)
{
	return a->created_s != b->created_s ? a->created_s > b->created_s : a->id > b->id;
}

static const struct netpol_item *item_at(const struct store *s, enum netpol_kind first,
					 enum netpol_kind last, const struct ip *ip)
{
	const struct netpol_item *best = NULL;
	const uint64_t hash = store_hash_ip(ip);
	size_t i;

	for (size_t kind = first; kind <= last; kind++) {
		for (struct index_walk w = index_walk(&s->by_address[kind], hash);
		     index_next(&w, &i);) {
			const struct netpol_item *pod = map_at(&s->items[kind], i);

			if (ip_eq(&pod->ip[!ip_is_v4(ip)], ip) && (!best || is_later(pod, best)))
				best = pod;
		}
	}
	return best;
}

const struct netpol_item *store_pod_at(const struct store *s, const struct ip *ip)
{
	return item_at(s, NETPOL_OWN_POD, NETPOL_POD, ip);
}

const struct netpol_item *store_node_at(const struct store *s, const struct ip *ip)
{
	return s->n_of[NETPOL_NODE] ? item_at(s, NETPOL_NODE, NETPOL_NODE, ip) : NULL;
}

const char *store_namespace(const struct store *s, const char *name)
{
	const struct netpol_item *item = store_find(s, netpol_id(name, ""));

	return item ? item->profile->labels : NULL;
}

const struct netpol_item *store_next(const struct store *s, unsigned kinds, size_t *at)
{
	size_t place = (*at)++;

	for (size_t kind = 0; kind < NETPOL_KIND__COUNT; kind++) {
		if (!(kinds & NETPOL_BIT(kind)))
			continue;
		if (place < s->n_of[kind])
			return map_at(&s->items[kind], place);
		place -= s->n_of[kind];
	}
	return NULL;
}

struct netpol_item *store_previous(const struct store *s, enum netpol_kind kind,
				   const char *namespace, size_t *at)
{
	struct netpol_item *item;

	do
		item = map_previous(&s->items[kind], at);
	while (item && namespace && strcmp(item->profile->namespace, namespace) != 0);
	return item;
}

bool store_is_flawed(const struct netpol_item *item)
{
	return item->policy ? item->policy->flaw != NULL
			    : strcmp(item->profile->labels, NETPOL_LABELS_UNKNOWN) == 0;
}

bool store_is_bulky(const struct netpol_item *pod)
{
	return strlen(pod->profile->labels) + strlen(pod->profile->ports) > BULKY_BYTES;
}

struct netpol_item store_cut(const struct netpol_item *item, struct netpol_profile *profile)
{
	struct netpol_item cut = *item;

	*profile = (struct netpol_profile){item->profile->namespace, NETPOL_LABELS_UNKNOWN, ""};
	cut.profile = profile;
	cut.is_cut = true;
	return cut;
}

/* ---- references ---- */

/* Returns the item's separately allocated name, or NULL if the item uses the name in its
 * profile. */
static const char *own_name(const struct netpol_item *item)
{
	return item->name == item->profile->name ? NULL : item->name;
}

void store_hold(const struct netpol_item *item)
{
	shared_ref(own_name(item));
	shared_ref(item->policy);
	shared_ref(item->profile);
}

void store_release(const struct netpol_item *item)
{
	shared_unref(own_name(item));
	shared_unref(item->policy);
	shared_unref(item->profile);
}

/* Policies with equal priorities are sorted by name, so that all nodes use the same order. */
int store_compare_policies(const void *a, const void *b)
{
	const struct netpol_item *x = *(const struct netpol_item *const *)a,
				 *y = *(const struct netpol_item *const *)b;
	int d = strcmp(x->profile->namespace, y->profile->namespace);

	d = d ?: x->policy->cluster.tier - y->policy->cluster.tier;
	d = d ?: x->policy->cluster.priority - y->policy->cluster.priority;
	return d ?: strcmp(x->name, y->name);
}

static struct store_policies *list_policies(const struct store *s, enum netpol_kind kind,
					    const char *namespace, size_t n)
{
	struct store_policies *list =
		shared_new(sizeof(*list) + n * (sizeof(*list->items) + sizeof(void *)));
	const struct netpol_item *item;

	list->v = (void *)(list->items + n);
	for (size_t at = MAP_END; (item = store_previous(s, kind, namespace, &at)); list->n++) {
		store_hold(item);
		list->items[list->n] = *item;
		list->v[list->n] = &list->items[list->n];
	}
	qsort(list->v, list->n, sizeof(void *), store_compare_policies);
	return list;
}

struct store_policies *store_hold_policies(const struct store *s, const char *namespace)
{
	struct store_usage *u = map_find(&s->usages, store_key(namespace).name);
	const enum netpol_kind kind =
		strcmp(namespace, NETPOL_CLUSTER) == 0 ? NETPOL_CLUSTER_POLICY : NETPOL_POLICY;

	if (!u || !u->n_of[kind])
		return NULL;
	if (!u->policies)
		u->policies = list_policies(s, kind, namespace, u->n_of[kind]);
	shared_ref(u->policies);
	return u->policies;
}

void store_release_policies(struct store_policies *list)
{
	for (size_t i = 0; list && shared_refs(list) == 1 && i < list->n; i++)
		store_release(&list->items[i]);
	shared_unref(list);
}

void store_fini(struct store *s)
{
	const struct netpol_item *item;
	struct store_usage *u;

	for (size_t at = MAP_END; (u = map_previous(&s->usages, &at));)
		store_release_policies(u->policies);
	for (size_t at = 0; (item = store_next(s, ~0u, &at));)
		store_release(item);
	for (size_t kind = 0; kind < NETPOL_KIND__COUNT; kind++) {
		map_fini(&s->items[kind]);
		index_fini(&s->by_address[kind]);
	}
	map_fini(&s->profiles);
	map_fini(&s->usages);
	*s = (struct store){0};
}

/* ---- profiles ---- */

static const char *append(char **at, const char *text)
{
	const size_t n = strlen(text) + 1;

	*at += n;
	return memcpy(*at - n, text, n);
}

static struct profile *new_profile(struct store *s, const struct netpol_profile *p,
				   const char *name)
{
	const size_t bytes =
		strlen(p->namespace) + strlen(p->labels) + strlen(p->ports) + strlen(name) + 4;
	struct profile *new = shared_new(sizeof(*new) + bytes);
	char *at = new->texts;

	new->profile.namespace = append(&at, p->namespace);
	new->profile.labels = append(&at, p->labels);
	new->profile.ports = append(&at, p->ports);
	new->profile.name = append(&at, name);
	new->profile.number = (uint32_t)s->n_profiles++;
	new->profile.serial = ++s->serial;
	return new;
}

static bool same_profile(const struct netpol_profile *p, const struct netpol_profile *q)
{
	return strcmp(p->labels, q->labels) == 0 && strcmp(p->namespace, q->namespace) == 0 &&
	       strcmp(p->ports, q->ports) == 0;
}

/* Returns a new reference to the stored profile that equals `p`, and creates that profile if
 * necessary. */
static const struct netpol_profile *share(struct store *s, const struct netpol_profile *p,
					  const char *name)
{
	uint64_t key = index_hash(0, p->namespace, strlen(p->namespace));
	struct profile_entry *entry;

	key = index_hash(index_hash(key, p->labels, strlen(p->labels)), p->ports, strlen(p->ports));
	while ((entry = map_find(&s->profiles, &key)) && !same_profile(p, &entry->profile->profile))
		key++;
	if (entry) {
		shared_ref(entry->profile);
	} else {
		entry = MAP_GET(&s->profiles, struct profile_entry, &key);
		entry->profile = new_profile(s, p, name);
	}
	return &entry->profile->profile;
}

/* Removes a profile from the map. The last profile moves into the gap, and gets the number of the
 * removed profile. */
static void forget_profile(struct store *s, uint32_t number)
{
	const struct profile_entry *last = map_at(&s->profiles, --s->n_profiles);

	last->profile->profile.number = number;
	map_remove(&s->profiles, map_at(&s->profiles, number));
}

/* ---- changing ---- */

static void adjust(size_t *sum, size_t n, bool comes)
{
	*sum = comes ? *sum + n : *sum - n;
}

/* Updates the counters and memory sums for an item that is added or removed. */
static void account(struct store *s, const struct netpol_item *item, bool comes)
{
	const struct store_key key = store_key(item->profile->namespace);
	struct store_usage *u = MAP_GET(&s->usages, struct store_usage, &key);
	struct profile *profile = (struct profile *)item->profile;
	size_t bytes = ITEM_BYTES + shared_bytes(own_name(item)) + shared_bytes(item->policy);
	const size_t cluster_bytes = store_cluster_bytes(item);

	bytes += item->kind == NETPOL_OWN_POD ? LOCAL_BYTES : 0;
	if (item->policy) {
		bytes += LISTED_BYTES;
		adjust(&u->policy_bytes, bytes, comes);
		adjust(&u->selector_bytes, item->policy->size.selector_bytes, comes);
		adjust(&s->n_need_nodes, item->policy->cluster.needs_nodes, comes);
		store_release_policies(TAKE_PTR(u->policies));
	}
	adjust(&profile->n_items, 1, comes);
	if (profile->n_items == (comes ? 1 : 0))
		bytes += PROFILE_BYTES + shared_bytes(profile);
	if (!profile->n_items)
		forget_profile(s, item->profile->number);
	adjust(&u->label_bytes, strlen(item->profile->labels) + strlen(item->profile->ports),
	       comes);
	adjust(&u->bytes, bytes, comes);
	adjust(&u->cluster_bytes, cluster_bytes, comes);
	adjust(&s->cluster_bytes, cluster_bytes, comes);
	adjust(&u->n_of[item->kind], 1, comes);
	adjust(&s->bytes, bytes, comes);
	adjust(&s->n_of[item->kind], 1, comes);
	adjust(&s->n, 1, comes);
	adjust(&s->n_flawed, store_is_flawed(item), comes);
	if (!u->bytes)
		map_remove(&s->usages, u);
}

/* Calls `change`, which is index_add() or index_remove(), for each address of the item. */
static void index_addresses(struct store *s, const struct netpol_item *item,
			    void (*change)(struct index *, uint64_t, size_t))
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&item->ip[v6]))
			change(&s->by_address[item->kind], store_hash_ip(&item->ip[v6]),
			       map_place(&s->items[item->kind], item));
	}
}

static void remove_item(struct store *s, struct netpol_item *item)
{
	struct map *items = &s->items[item->kind];
	const size_t place = map_place(items, item), last = items->n - 1;

	account(s, item, false);
	if (shared_refs(item->policy) > 1)
		s->held_bytes += shared_bytes(item->policy);
	if (shared_refs(item->profile) > 1 && !((const struct profile *)item->profile)->n_items)
		s->held_bytes += shared_bytes(item->profile);
	store_release(item);
	index_addresses(s, item, index_remove);
	if (place != last)
		index_addresses(s, map_at(items, last), index_remove);
	map_remove(items, item);
	if (place != last)
		index_addresses(s, map_at(items, place), index_add);
}

bool store_delete(struct store *s, uint64_t id)
{
	struct netpol_item *item = find(s, id);

	if (!item)
		return false;
	remove_item(s, item);
	return true;
}

/* Stores the item's name. The names of replicas differ only at the end. So a remote pod shares the
 * name in its profile if possible, and stores only its last characters in `tail`. */
static void set_name(struct netpol_item *item, const char *name)
{
	const char *first = item->profile->name;
	const size_t n = strlen(name), n_tail = MIN(n, sizeof(item->tail) - 1);

	item->name = first;
	item->tail[0] = '\0';
	if (item->kind == NETPOL_POD && strlen(first) == n && !strncmp(first, name, n - n_tail))
		memcpy(item->tail, name + n - n_tail, n_tail + 1);
	else if (strcmp(first, name) != 0)
		item->name = memcpy(shared_new(n + 1), name, n + 1);
}

static bool same_policy(const struct netpol_policy *a, const struct netpol_policy *b)
{
	if (!a || !b)
		return a == b;
	return a->spec_bytes == b->spec_bytes && a->over == b->over &&
	       (!a->spec_bytes || memcmp(a->spec, b->spec, a->spec_bytes) == 0);
}

static bool same_item(const struct netpol_item *a, const struct netpol_item *b)
{
	if (a->kind != b->kind || a->routes != b->routes || a->created_s != b->created_s)
		return false;
	return memcmp(a->ip, b->ip, sizeof(a->ip)) == 0 && same_profile(a->profile, b->profile) &&
	       same_policy(a->policy, b->policy);
}

/* Carries the creation time and the addresses of an item's old version over to the new version, as
 * the comment on store_put() describes. */
static void inherit(struct netpol_item *new, const struct netpol_item *old)
{
	new->created_s = MAX(new->created_s, old->created_s);
	if (new->told)
		return;
	new->told = old->told && old->status == new->status;
	if (new->told || (!ip_is_set(&new->ip[IPV4]) && !ip_is_set(&new->ip[IPV6])))
		memcpy(new->ip, old->ip, sizeof(new->ip));
}

bool store_is_impostor(const struct store *s, const struct netpol_item *item)
{
	const struct netpol_item *at = item->is_static ? find(s, item->id) : NULL;

	return at && (at->kind != item->kind || strcmp(NETPOL_NAME(at), NETPOL_NAME(item)) != 0);
}

bool store_put(struct store *s, const struct netpol_item *item)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	const struct netpol_profile sorted = {item->profile->namespace,
					      netpol_sorted(item->profile->labels, &scratch),
					      netpol_sorted(item->profile->ports, &scratch)};
	const char *name = NETPOL_NAME(item);
	struct netpol_item *at = find(s, item->id), new = *item;

	if (store_is_impostor(s, item))
		return false;
	new.profile = &sorted;
	new.unlisted = false;
	if (!new.told)
		new.status = netpol_ending(new.ip);
	if (at)
		inherit(&new, at);
	if (at && same_item(at, &new)) {
		at->unlisted = false;
		at->told = new.told;
		at->status = new.status;
		at->is_static = new.is_static;
		return false;
	}
	new.profile = share(s, &sorted, name);
	set_name(&new, name);
	if (item->policy)
		new.policy = copy_policy(item->policy, item->profile->namespace);
	account(s, &new, true);
	if (at)
		remove_item(s, at);
	at = MAP_GET(&s->items[new.kind], struct netpol_item, &new.id);
	*at = new;
	index_addresses(s, at, index_add);
	return true;
}
