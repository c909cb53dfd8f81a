/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/early.h"

#include <string.h>

#include "core/netpol/work.h"

#define SEARCH_WORK (50 * (uint64_t)WORK_SLICE)

/* ---- pods of other nodes ---- */

static bool is_news(const struct netpol_item *pod, const struct netpol_item *told)
{
	return pod && pod->kind == NETPOL_POD && pod->status == told->status &&
	       memcmp(pod->ip, told->ip, sizeof(pod->ip)) != 0;
}

static struct netpol_item *find_kept(const struct early *e, uint64_t id)
{
	for (size_t i = 0; i < MIN(e->n_kept, (size_t)EARLY_KEPT); i++) {
		if (e->kept[i].id == id)
			return &e->kept[i];
	}
	return NULL;
}

bool early_hear(struct early *e, const struct store *s, const char *node, struct netpol_item *told)
{
	const struct netpol_item *pod;
	struct netpol_item *place;

	if (node)
		told->id = netpol_remote_id(told->id, node);
	pod = store_find(s, told->id);
	/* The saved state has only a Pod's addresses, so its real `status` is unknown until the
	 * Pods are listed. An entry that names another status is therefore kept. */
	if ((pod && (!told->status || pod->status == told->status)) || !store_has_policies(s))
		return is_news(pod, told);
	if (!e->kept)
		e->kept = arena_array(&e->arena, struct netpol_item, EARLY_KEPT);
	place = find_kept(e, told->id);
	*(place ? place : &e->kept[e->n_kept++ % EARLY_KEPT]) = *told;
	return false;
}

bool early_take(struct early *e, const struct store *s, uint64_t id, struct netpol_item *ret)
{
	struct netpol_item *kept = find_kept(e, id);

	if (!kept)
		return false;
	*ret = *kept;
	kept->id = 0;
	return is_news(store_find(s, id), ret);
}

/* ---- pods of this node ---- */

static bool rule_selects(const struct netpol_rule *r, enum netpol_direction d,
			 const char *namespace, const struct judge_peer *pod)
{
	for (size_t i = 0; i < r->n_peers; i++) {
		if (r->peers[i].pods && judge_matches(&r->peers[i], namespace, pod))
			return true;
	}
	for (size_t i = 0; d == NETPOL_OUT && i < r->n_ports; i++) {
		if (r->ports[i].name && netpol_resolve(pod->profile->ports, r->ports[i].name))
			return true;
	}
	return false;
}

static bool policy_selects(const struct netpol_item *policy, const struct judge_peer *pod)
{
	for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		const struct netpol_side *side = &policy->policy->of[d];

		for (size_t i = 0; i < side->n; i++) {
			if (rule_selects(&side->rules[i], d, policy->profile->namespace, pod))
				return true;
		}
	}
	return false;
}

/* Returns whether the policy may apply to any pod of the cluster. */
static bool may_apply(const struct early *e, const struct store *s,
		      const struct netpol_item *policy, struct work *work)
{
	const char *selector = policy->policy->cluster.namespaces;
	struct netpol_subject subject = {policy->profile->namespace, policy->policy->pods};
	const struct netpol_item *item;

	if (!e->has_subjects)
		return true;
	if (policy->kind == NETPOL_POLICY)
		return e->has_subjects(e->arg, &subject);
	for (size_t at = 0; (item = store_next(s, NETPOL_BIT(NETPOL_NAMESPACE), &at));) {
		work->done += work_of_text(strlen(selector));
		if (work_is_over(work))
			return true;
		subject.namespace = item->profile->namespace;
		if (judge_match_labels(selector, item->profile->labels) != JUDGE_MISSES &&
		    e->has_subjects(e->arg, &subject))
			return true;
	}
	return false;
}

/* Returns whether any policy needs the pod's address to be announced. A policy needs the address if
 * it selects the pod as a peer, and every policy needs an address that has changed. If the search
 * takes too long, the result is true. */
static bool is_needed(const struct early *e, const struct store *s, const struct netpol_item *pod,
		      struct work *work)
{
	const struct judge_peer peer = judge_peer(s, pod->ip, pod);
	const unsigned tiers = s->audits_tiers ? 0 : NETPOL_BIT(NETPOL_CLUSTER_POLICY);
	const bool has_moved = pod->status && netpol_ending(pod->ip);
	const struct netpol_item *policy;

	for (size_t at = 0; (policy = store_next(s, NETPOL_BIT(NETPOL_POLICY) | tiers, &at));) {
		/* If a ClusterNetworkPolicy has `denies_pods`, other nodes deny any pod until they
		 * know its address. */
		const bool needs_any = has_moved || policy->policy->cluster.denies_pods;

		work->done += work_of_text(policy->policy->spec_bytes);
		if (work_is_over(work))
			return true;
		if ((needs_any || policy_selects(policy, &peer)) && may_apply(e, s, policy, work))
			return true;
	}
	return false;
}

/* Returns whether the pod's address must be announced because the Pod's status lags behind its
 * interface. If a Pod has two sandboxes, only the newer one counts, which comes first in the
 * snapshot. Even a sandbox that has the address in the status needs an announcement if another
 * address was announced before. */
static bool lags(const struct local_pods *own, const struct local_pod *p)
{
	const struct netpol_item *pod = p->pod.item;
	bool status_differs = p->ifindex;

	for (const struct local_pod *link = p; link; link = local_pods_next_link(p, link))
		status_differs &= pod->status != netpol_ending(link->ip);
	if (p->secondary || !netpol_ending(p->ip) || !(pod->told || status_differs))
		return false;
	for (const struct local_pod *newer = own->v; newer < p; newer++) {
		if (newer->id == p->id && !newer->secondary)
			return false;
	}
	return true;
}

/* Returns whether another local pod has the address that this Pod's status names. */
static bool has_lost_address(const struct local_pods *own, const struct local_pod *p)
{
	const struct ip *ip = p->pod.item->ip;

	return !p->ifindex && !netpol_ending(p->ip) &&
	       local_pods_at(own, &ip[!ip_is_set(&ip[IPV4])]);
}

/* Returns the entry for this pod in the annotation `text`. If there is none, the result has the id
 * 0. */
static struct netpol_item find_entry(const char *text, uint64_t id)
{
	struct netpol_item entry;

	while (text && netpol_early_next(&text, &entry)) {
		if (entry.id == id)
			return entry;
	}
	return (struct netpol_item){0};
}

static bool is_told(const char *text, const struct netpol_item *entry)
{
	const struct netpol_item old = find_entry(text, entry->id);

	return old.id && old.status == entry->status &&
	       memcmp(old.ip, entry->ip, sizeof(old.ip)) == 0;
}

bool early_write(struct early *e, const struct local_pods *own)
{
	char text[NETPOL_EARLY_SIZE] = "";
	struct text t = TEXT(text);
	struct work work = {.until = SEARCH_WORK};
	bool is_new = !e->text;
	size_t n = 0;

	for (const struct local_pod *p = own->v; p < own->v + own->n && n < EARLY_MAX; p++) {
		struct netpol_item entry;

		if (!p->pod.item)
			continue;
		entry = *p->pod.item;
		if (!store_find(own->store, entry.id)) {
			/* The mirror Pod of a static pod is recreated after a deletion, and its
			 * entry must then be announced again. */
			is_new |= find_entry(e->text, entry.id).id != 0;
			continue;
		}
		if (!lags(own, p) && !has_lost_address(own, p))
			continue;
		memcpy(entry.ip, p->ip, sizeof(entry.ip));
		if (!is_told(e->text, &entry)) {
			if (!is_needed(e, own->store, &entry, &work))
				continue;
			is_new = true;
		}
		netpol_early_add(&entry, &t);
		n++;
	}
	/* Write the annotation if it has a new entry. Also write it to remove an obsolete entry
	 * that names a status, because the Pod may get that status again. Such an entry contains a
	 * '/'. */
	if (!is_new && (!strchr(e->text, '/') || strcmp(e->text, text) == 0))
		return false;
	if (!e->text)
		e->text = arena_calloc(&e->arena, 1, NETPOL_EARLY_SIZE);
	memcpy(e->text, text, sizeof(text));
	return true;
}
