/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/scope.h"

#include <string.h>

/* The most units of work for evaluating the namespace selectors in one pod's rules. Beyond this
 * limit, a selector counts as selecting all namespaces. */
#define WORK_MAX (10 * (uint64_t)WORK_SLICE)

/* The most Pod watches that the rules of one namespace may use. If one namespace used all watches,
 * the others would have to wait for the cluster-wide list. In a large cluster that can take
 * minutes, because the agents' lists are spread over time. */
#define WATCHES_PER_OWNER (NETPOL_WATCHES_MAX * 3 / 4)

struct entry {
	struct store_key key;
	struct store_key owner; /* the namespace whose rules first needed `key` */
	bool listed, used;
};

struct search {
	struct scope *scope;
	const struct store *store;
	const char *owner;
	struct work work;
	bool listed;
};

void scope_fini(struct scope *s)
{
	map_fini(&s->namespaces);
	*s = (struct scope){.version = s->version + !scope_is_empty(s)};
}

static bool needs_all(const struct scope *s, const struct store *store)
{
	return s->all_used || 2 * s->namespaces.n > store->n_of[NETPOL_NAMESPACE];
}

static void require_all(struct search *q)
{
	q->scope->all_used = true;
	q->listed = false;
}

static bool has_free_watch(struct search *q)
{
	const struct entry *e;
	size_t n_owned = 0;

	for (size_t at = MAP_END; (e = map_previous(&q->scope->namespaces, &at));)
		n_owned += strcmp(e->owner.name, q->owner) == 0;
	q->work.done += q->scope->namespaces.n / 8;
	return n_owned < WATCHES_PER_OWNER && q->scope->namespaces.n < NETPOL_WATCHES_MAX;
}

static void require_one(struct search *q, const char *namespace)
{
	const struct store_key key = store_key(namespace);
	struct scope *s = q->scope;
	struct entry *e = map_find(&s->namespaces, &key);

	q->work.done++;
	if (!e && !has_free_watch(q)) {
		require_all(q);
		return;
	}
	if (!e) {
		e = MAP_GET(&s->namespaces, struct entry, &key);
		e->owner = store_key(q->owner);
		s->version += !s->all_listed;
	}
	e->used = true;
	q->listed &= e->listed;
}

static void require_selected(struct search *q, const char *selector)
{
	const struct netpol_item *item;

	if (!work_is_over(&q->work))
		q->work.done += work_of_text(strlen(selector)) * q->store->n_of[NETPOL_NAMESPACE];
	if (!selector[0] || work_is_over(&q->work)) {
		require_all(q);
		return;
	}
	for (size_t at = 0; (item = store_next(q->store, NETPOL_BIT(NETPOL_NAMESPACE), &at));) {
		if (netpol_selects(selector, item->profile->labels))
			require_one(q, item->profile->namespace);
	}
}

/* Adds the namespaces whose Pods the rule can match to the scope. */
static void require_rule(struct search *q, const struct netpol_rule *r, enum netpol_direction d)
{
	/* A named egress port is resolved at the destination. If the rule has no peers or has an
	 * ipBlock, that destination may be any pod. */
	const bool has_any_target = d == NETPOL_OUT && (!r->n_peers || r->blocks_hash);

	/* A Deny or Pass rule that depends on Pods needs the Pods of all namespaces. An unwatched
	 * pod would count as a possible match, and be denied. */
	if (r->action != NETPOL_ACCEPT && r->needs_pods) {
		require_all(q);
		return;
	}
	for (size_t i = 0; r->selectors_hash && i < r->n_peers; i++) {
		if (r->peers[i].namespaces)
			require_selected(q, r->peers[i].namespaces);
		else if (r->peers[i].pods && !r->peers[i].of_nodes)
			require_one(q, q->owner);
	}
	for (size_t i = 0; has_any_target && i < r->n_ports; i++) {
		if (r->ports[i].name)
			require_all(q);
	}
}

bool scope_require(struct scope *s, const struct store *store, const struct local_pod *p,
		   struct work *work)
{
	/* Check the store as well as the pod, because the audit of ClusterNetworkPolicies may have
	 * stopped since the pod's snapshot was taken. */
	const bool is_audited = p->pod.audits && store->n_of[NETPOL_CLUSTER_POLICY];
	struct search q = {s, store, .work = {.until = WORK_MAX}, .listed = true};
	const struct netpol_rule *r;

	for (struct local_pods_cursor at = {0}; (r = local_pods_rule(p, &at)); at.rule++) {
		q.owner = p->pod.item->profile->namespace;
		require_rule(&q, r, at.direction);
		work->done++;
	}
	/* Audited policies widen the scope, but no pod waits for their list of Pods. */
	for (size_t i = 0; is_audited && i < p->pod.n_policies; i++)
		s->all_audited |= p->pod.policies[i]->policy->cluster.needs_pods;
	s->all_enforced |= needs_all(s, store);
	if (!s->all && (s->all_enforced || s->all_audited)) {
		s->all = true;
		s->version++;
	}
	work->done += MIN(q.work.done, WORK_MAX);
	return q.listed || s->all_listed;
}

void scope_listed(struct scope *s, const char *namespace)
{
	struct entry *e = namespace ? map_find(&s->namespaces, store_key(namespace).name) : NULL;

	if (e)
		e->listed = true;
	if (!namespace) {
		s->version += !s->all_listed;
		s->all = s->all_listed = true;
	}
}

void scope_end_period(struct scope *s, const struct store *store)
{
	struct entry *e;

	for (size_t at = MAP_END; (e = map_previous(&s->namespaces, &at));) {
		e->listed |= s->all_listed;
		if (e->used)
			e->used = false;
		else
			map_remove(&s->namespaces, e);
	}
	s->all_enforced = needs_all(s, store);
	s->all = s->all_enforced || s->all_audited;
	s->all_listed &= s->all;
	s->all_used = s->all_audited = false;
	s->version++;
}

bool scope_end_audit(struct scope *s)
{
	struct entry *e;

	s->all_audited = false;
	if (!scope_has_audit(s))
		return false;
	for (size_t at = MAP_END; (e = map_previous(&s->namespaces, &at));)
		e->listed |= s->all_listed;
	s->all = s->all_listed = false;
	s->version++;
	return true;
}

bool scope_has(const struct scope *s, const char *namespace)
{
	return s->all || map_find(&s->namespaces, store_key(namespace).name);
}

void scope_watches(const struct scope *s, struct netpol_watches *ret)
{
	ret->version = s->version;
	ret->all_pods = s->all;
	ret->n_namespaces = s->all_listed ? 0 : s->namespaces.n;
	for (size_t i = 0; i < ret->n_namespaces; i++)
		ret->namespaces[i] = ((const struct entry *)map_at(&s->namespaces, i))->key.name;
}
