/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/quota.h"

#include <string.h>

#include "core/netpol/copy.h"

/* The memory that an evicted namespace may still use for its local pods. */
#define LOCAL_BYTES	 (2 << 20)
/* The labels of a Namespace or a Node are always stored if they do not exceed this size. */
#define FEW_LABELS_BYTES 1024
/* Each eviction needs this much of the store's budget, which limits the number of evictions. An
 * eviction with its deny-all policy really takes about 1 KiB, so all evictions take at most an
 * eighth of the budget. */
#define EVICTION_BYTES	 (8 << 10)

/* The protobuf encoding of `policyTypes: [Ingress, Egress]`, for the saved state. */
static const uint8_t deny_all[] = "\x22\007Ingress\x22\006Egress";

static void put_deny_all(struct store *s, const char *namespace, enum netpol_limit over)
{
	const struct netpol_policy policy = {.pods = "",
					     .of = {{.isolates = true}, {.isolates = true}},
					     .spec = deny_all,
					     .spec_bytes = sizeof(deny_all) - 1,
					     .over = over};

	store_put(s, &(struct netpol_item){.id = netpol_id(namespace, QUOTA_POLICY_NAME),
					   .name = QUOTA_POLICY_NAME,
					   .profile = &(struct netpol_profile){namespace, "", ""},
					   .policy = &policy,
					   .kind = NETPOL_POLICY});
}

/* Deletes a namespace's items of one kind. Local pods that have an address stay in the store, but
 * lose their labels if these are too large (store_cut()). */
static void delete_kind(struct store *s, enum netpol_kind kind, const char *namespace)
{
	const struct netpol_item *item;
	struct netpol_profile profile;
	struct netpol_item cut;

	for (size_t at = MAP_END; (item = store_previous(s, kind, namespace, &at));) {
		if (kind != NETPOL_OWN_POD || !netpol_ending(item->ip)) {
			store_delete(s, item->id);
		} else if (store_is_bulky(item)) {
			cut = store_cut(item, &profile);
			store_put(s, &cut);
		}
	}
}

static void evict(struct quota *q, struct store *s, const struct quota_key *key,
		  enum netpol_limit over)
{
	const char *namespace = key->namespace.name;

	*MAP_GET(&q->evictions, struct quota_eviction, key) = (struct quota_eviction){*key, over};
	q->n_evicted++;
	if (key->policies) {
		delete_kind(s, NETPOL_POLICY, namespace);
		put_deny_all(s, namespace, over);
	} else {
		delete_kind(s, NETPOL_POD, namespace);
		delete_kind(s, NETPOL_OWN_POD, namespace);
	}
}

static const struct quota_eviction *find_eviction(const struct quota *q,
						  const struct quota_key *key)
{
	const struct quota_eviction *e = map_find(&q->evictions, key);

	return e && !e->retried ? e : NULL;
}

static size_t bytes_of(const struct store_usage *u, bool policies)
{
	const size_t other_bytes = u->bytes - u->policy_bytes;

	return policies ? u->policy_bytes : other_bytes - MIN(other_bytes, u->cluster_bytes);
}

/* Deletes the local Pods that belong to an evicted namespace and are not running yet. */
static void evict_guests(struct quota *q, struct store *s)
{
	const struct netpol_item *pod;

	for (size_t at = MAP_END; (pod = store_previous(s, NETPOL_OWN_POD, NULL, &at));) {
		if (!netpol_ending(pod->ip) &&
		    find_eviction(q, &(struct quota_key){store_key(pod->profile->namespace)}))
			store_delete(s, pod->id);
	}
	q->has_guests = false;
	q->n_evicted++;
}

/* Evicts the policies or the Pods of the namespace that uses the most memory. The search starts
 * with the candidate `largest`, which uses `most_bytes` and may be zeroed. Returns false if nothing
 * is left to evict. */
static bool evict_largest(struct quota *q, struct store *s, struct quota_key largest,
			  size_t most_bytes)
{
	const struct store_usage *u;

	if (q->has_guests) {
		evict_guests(q, s);
		return true;
	}
	for (size_t at = MAP_END; (u = map_previous(&s->usages, &at));) {
		if (strcmp(u->key.name, NETPOL_CLUSTER) == 0)
			continue;
		for (int policies = 0; policies < 2; policies++) {
			const struct quota_key key = {u->key, policies};

			if (bytes_of(u, policies) > most_bytes && !find_eviction(q, &key)) {
				most_bytes = bytes_of(u, policies);
				largest = key;
			}
		}
	}
	q->too_small |= most_bytes < store_bytes(s) / 4;
	if (largest.namespace.name[0])
		evict(q, s, &largest, NETPOL_OVER_MEMORY);
	return largest.namespace.name[0];
}

/* Returns the usage that the item's namespace would have if the item were stored. A pod is small,
 * so it increases only the count of items, and not the bytes. */
static struct store_usage usage_with(const struct store *s, const struct netpol_item *item)
{
	struct store_usage u = *store_usage(s, item->profile->namespace);
	const struct netpol_item *old = store_find(s, item->id);
	struct netpol_size size;

	u.n_of[item->kind] += !old;
	if (item->policy) {
		u.policy_bytes += copy_measure(item->policy, &size);
		u.selector_bytes += size.selector_bytes;
	}
	if (item->policy && old && old->policy) {
		u.policy_bytes -= shared_bytes(old->policy);
		u.selector_bytes -= old->policy->size.selector_bytes;
	}
	return u;
}

static enum netpol_limit check(const struct store_usage *u, bool policies)
{
	if (policies && u->n_of[NETPOL_POLICY] > LIMIT_NETPOL_POLICIES)
		return NETPOL_OVER_POLICIES;
	if (policies)
		return u->selector_bytes > LIMIT_NETPOL_SELECTOR_BYTES ? NETPOL_OVER_SELECTORS
								       : NETPOL_WITHIN_LIMITS;
	if (u->n_of[NETPOL_OWN_POD] > LIMIT_NETPOL_LOCAL_PODS)
		return NETPOL_OVER_LOCAL_PODS;
	return u->label_bytes > LIMIT_NETPOL_POD_BYTES ? NETPOL_OVER_POD_BYTES
						       : NETPOL_WITHIN_LIMITS;
}

/* Returns the size of the store if the item were stored. `u` is the result of usage_with(). */
static size_t store_bytes_with(const struct store *s, const struct netpol_item *item,
			       const struct store_usage *u)
{
	return store_bytes(s) - store_usage(s, item->profile->namespace)->policy_bytes +
	       u->policy_bytes;
}

static size_t cluster_bytes_with(const struct store *s, const struct netpol_item *item)
{
	return s->cluster_bytes - store_cluster_bytes(store_find(s, item->id)) +
	       store_cluster_bytes(item);
}

bool quota_lacks_room(const struct store *s, const struct netpol_item *item,
		      struct quota_budget budget)
{
	const struct store_usage u = usage_with(s, item);

	return store_bytes_with(s, item, &u) > budget.now_bytes ||
	       cluster_bytes_with(s, item) > budget.bytes / 2 ||
	       (item->kind == NETPOL_POD && check(&u, false) == NETPOL_OVER_POD_BYTES);
}

static enum quota_answer overflow(struct quota *q, enum netpol_kind kind)
{
	q->overflowed |= NETPOL_BIT(kind);
	q->fitting &= ~NETPOL_BIT(kind);
	q->too_small = true;
	return QUOTA_REFUSED;
}

static bool may_evict(const struct quota *q, struct quota_budget budget)
{
	return q->evictions.n < budget.bytes / EVICTION_BYTES;
}

/* Decides whether to store a Namespace, a Node or a ClusterNetworkPolicy. These kinds cannot be
 * evicted. */
static enum quota_answer admit_to_cluster(struct quota *q, struct store *s,
					  const struct netpol_item *item,
					  struct quota_budget budget)
{
	const size_t label_bytes = strlen(item->profile->labels);
	size_t bytes = cluster_bytes_with(s, item);
	const bool cuts =
		!item->policy && label_bytes > FEW_LABELS_BYTES && bytes > budget.bytes / 2;

	bytes -= cuts ? label_bytes : 0;
	if (bytes > budget.bytes / 4 * 3 && bytes > s->cluster_bytes)
		return overflow(q, item->kind);
	while (store_bytes(s) + bytes > budget.now_bytes + s->cluster_bytes) {
		if (!may_evict(q, budget))
			return overflow(q, item->kind);
		if (!evict_largest(q, s, (struct quota_key){0}, 0))
			break;
	}
	return cuts ? QUOTA_CUT : QUOTA_WHOLE;
}

/* Decides whether to store an item of an evicted namespace. Only local Pods can still be stored. */
static enum quota_answer admit_evicted(struct quota *q, struct store *s,
				       const struct quota_eviction *e,
				       const struct netpol_item *item, struct quota_budget budget)
{
	const struct store_usage *u = store_usage(s, item->profile->namespace);
	const struct netpol_item *old = store_find(s, item->id);

	/* Store the namespace's deny-all policy again. Otherwise the end of the running list would
	 * delete it as unlisted. */
	if (e->key.policies)
		put_deny_all(s, item->profile->namespace, e->over);
	if (item->kind != NETPOL_OWN_POD)
		return QUOTA_REFUSED;
	/* Running pods are always stored, because kubelet limits their number. */
	if (netpol_ending(item->ip) || (old && netpol_ending(old->ip)))
		return store_is_bulky(item) ? QUOTA_CUT : QUOTA_WHOLE;
	if (bytes_of(u, false) >= LOCAL_BYTES || store_bytes(s) > budget.now_bytes / 4 * 3 ||
	    u->n_of[NETPOL_OWN_POD] >= LIMIT_NETPOL_LOCAL_PODS)
		return QUOTA_REFUSED;
	q->has_guests = true;
	return QUOTA_WHOLE;
}

enum quota_answer quota_admit(struct quota *q, struct store *s, const struct netpol_item *item,
			      struct quota_budget budget)
{
	const struct quota_key key = {store_key(item->profile->namespace),
				      item->kind == NETPOL_POLICY};
	const struct quota_eviction *e;

	if (store_cluster_bytes(item))
		return admit_to_cluster(q, s, item, budget);
	while (!(e = find_eviction(q, &key))) {
		const struct store_usage u = usage_with(s, item);
		const enum netpol_limit over = check(&u, key.policies);

		if (!over && store_bytes_with(s, item, &u) <= budget.now_bytes)
			return QUOTA_WHOLE;
		if (!may_evict(q, budget) && !map_find(&q->evictions, &key))
			return overflow(q, item->kind);
		if (over)
			evict(q, s, &key, over);
		else
			evict_largest(q, s, key, bytes_of(&u, key.policies));
	}
	return admit_evicted(q, s, e, item, budget);
}

unsigned quota_retry(struct quota *q)
{
	const unsigned pods = NETPOL_BIT(NETPOL_OWN_POD) | NETPOL_BIT(NETPOL_POD);
	unsigned kinds = q->overflowed;
	struct quota_eviction *e;

	for (size_t at = MAP_END; (e = map_previous(&q->evictions, &at));) {
		e->retried = true;
		kinds |= e->key.policies ? NETPOL_BIT(NETPOL_POLICY) : pods;
	}
	return kinds;
}

void quota_watches(const struct quota *q, struct netpol_watches *ret)
{
	for (size_t i = 0; i < MIN(q->evictions.n, 2 * (size_t)NETPOL_APART_MAX); i++) {
		const struct quota_eviction *e = map_at(&q->evictions, i);
		struct netpol_apart *to = e->key.policies ? &ret->apart_policies : &ret->apart_pods;

		if (to->n < NETPOL_APART_MAX)
			memcpy(to->v[to->n++], e->key.namespace.name, sizeof(*to->v));
	}
}

/* Returns whether this list from the API server can end an overflow of its kind. Any cluster-wide
 * list can. For remote Pods, the list of one namespace can as well, because there may be no
 * cluster-wide list of them. */
static bool is_main_list(const struct netpol_news *news)
{
	return !news->namespace || news->kind == NETPOL_POD;
}

void quota_begin_list(struct quota *q, const struct netpol_news *news)
{
	if (is_main_list(news))
		q->fitting |= NETPOL_BIT(news->kind);
}

void quota_listed(struct quota *q, const struct netpol_news *news)
{
	struct quota_eviction *e;

	if (is_main_list(news))
		q->overflowed &= ~(q->fitting & NETPOL_BIT(news->kind));
	for (size_t at = MAP_END; (e = map_previous(&q->evictions, &at));) {
		const char *name = e->key.namespace.name;
		const bool is_covered = news->namespace ? strcmp(name, news->namespace) == 0
							: !netpol_apart_has(news->apart, name);

		if (e->retried && is_covered &&
		    news->kind == (e->key.policies ? NETPOL_POLICY : NETPOL_OWN_POD))
			map_remove(&q->evictions, e);
	}
}
