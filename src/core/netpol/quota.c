/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/quota.h"

#include <string.h>

#include "core/netpol/copy.h"

#define LOCAL_BYTES (1 << 20) /* that an evicted namespace may still use for local pods */

/* policyTypes: [Ingress, Egress], for the saved state. */
static const uint8_t deny_all[] = "\x22\007Ingress\x22\006Egress";

static void put_deny_all(struct store *s, const char *namespace, enum netpol_limit over)
{
	const struct netpol_policy policy = {"",
					     {{.isolates = true}, {.isolates = true}},
					     .spec = deny_all,
					     .spec_bytes = sizeof(deny_all) - 1,
					     .over = over};

	store_put(s,
		  &(struct netpol_item){netpol_id(namespace, QUOTA_POLICY_NAME), QUOTA_POLICY_NAME,
					&(struct netpol_profile){namespace, "", ""}, &policy,
					.kind = NETPOL_POLICY});
}

static void delete_kind(struct store *s, enum netpol_kind kind, const char *namespace)
{
	const struct netpol_item *item;

	for (size_t at = MAP_END; (item = store_previous(s, kind, namespace, &at));) {
		if (kind != NETPOL_OWN_POD || !netpol_ending(item->ip))
			store_delete(s, item->id);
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
	return policies ? u->policy_bytes : u->bytes - u->policy_bytes;
}

/* `largest` has these bytes at least. */
static void evict_largest(struct quota *q, struct store *s, struct quota_key largest,
			  size_t most_bytes)
{
	const struct store_usage *u;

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
	evict(q, s, &largest, NETPOL_OVER_MEMORY);
}

/* The usage of its namespace after it was put. A pod is small, so only its number counts. */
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

/* `u` is the result of usage_with(). */
static size_t store_bytes_with(const struct store *s, const struct netpol_item *item,
			       const struct store_usage *u)
{
	return store_bytes(s) - store_usage(s, item->profile->namespace)->policy_bytes +
	       u->policy_bytes;
}

bool quota_lacks_room(const struct store *s, const struct netpol_item *item, size_t budget_bytes)
{
	const struct store_usage u = usage_with(s, item);

	return store_bytes_with(s, item, &u) > budget_bytes ||
	       (item->kind == NETPOL_POD && check(&u, false) == NETPOL_OVER_POD_BYTES);
}

static bool admits_evicted(struct store *s, const struct quota_eviction *e,
			   const struct netpol_item *item)
{
	const struct store_usage *u = store_usage(s, item->profile->namespace);

	if (e->key.policies)
		put_deny_all(s, item->profile->namespace, e->over); /* so that a list keeps it */
	if (item->kind != NETPOL_OWN_POD)
		return false;
	if (netpol_ending(item->ip))
		return true; /* kubelet limits those that run */
	return bytes_of(u, false) < LOCAL_BYTES &&
	       u->n_of[NETPOL_OWN_POD] < LIMIT_NETPOL_LOCAL_PODS;
}

bool quota_admits(struct quota *q, struct store *s, const struct netpol_item *item,
		  size_t budget_bytes)
{
	const struct quota_key key = {store_key(item->profile->namespace),
				      item->kind == NETPOL_POLICY};
	const struct quota_eviction *e;

	/* No user of a namespace can write these. */
	if (item->kind == NETPOL_NAMESPACE || (NETPOL_BIT(item->kind) & NETPOL_CLUSTER_KINDS))
		return true;
	while (!(e = find_eviction(q, &key))) {
		const struct store_usage u = usage_with(s, item);

		if (check(&u, key.policies))
			evict(q, s, &key, check(&u, key.policies));
		else if (store_bytes_with(s, item, &u) > budget_bytes)
			evict_largest(q, s, key, bytes_of(&u, key.policies));
		else
			return true;
	}
	return admits_evicted(s, e, item);
}

unsigned quota_retry(struct quota *q)
{
	const unsigned pods = NETPOL_BIT(NETPOL_OWN_POD) | NETPOL_BIT(NETPOL_POD);
	unsigned kinds = 0;
	struct quota_eviction *e;

	for (size_t at = MAP_END; (e = map_previous(&q->evictions, &at));) {
		e->retried = true;
		kinds |= e->key.policies ? NETPOL_BIT(NETPOL_POLICY) : pods;
	}
	return kinds;
}

void quota_listed(struct quota *q, enum netpol_kind kind)
{
	struct quota_eviction *e;

	for (size_t at = MAP_END; (e = map_previous(&q->evictions, &at));) {
		if (e->retried && kind == (e->key.policies ? NETPOL_POLICY : NETPOL_OWN_POD))
			map_remove(&q->evictions, e);
	}
}
