/* SPDX-License-Identifier: Apache-2.0 */
/* The agent's queries: whether a pod may start, whether policies are in force, and what to save. */
#include <string.h>

#include "core/netpol/netpol.h"
#include "model/kube.h"

#define TIERS NETPOL_BIT(NETPOL_CLUSTER_POLICY)

const struct local_pods *netpol_own(const struct netpol *np)
{
	return np->engine && np->engine->has_own ? &np->engine->own : NULL;
}

bool netpol_is_settled(const struct netpol *np)
{
	if (!np->engine)
		return !np->dirty;
	return netpol_own(np) && np->engine->phase == ENGINE_IDLE && !sync_has_changes(np) &&
	       !np->sync.backlog.exists;
}

uint64_t netpol_lag_ms(const struct netpol *np, uint64_t now_ms)
{
	const uint64_t since_ms = np->updating_ms ?: np->changed_ms;

	return since_ms ? now_ms - MIN(since_ms, now_ms) : 0;
}

/* Returns whether the kernel has the rules and the elements of the last commit. */
static bool is_intact(const struct netpol *np)
{
	const bool planner_is_done =
		np->built && !np->rules_stale && !np->unverified && netpol_due_ms(np) != 0;
	const bool lacks_ptp_table = np->engine && !np->conf.ptp && netpol_has_ptp(np);

	return planner_is_done && !lacks_ptp_table && !np->sync.suspect && !np->sync.problem[0];
}

uint64_t netpol_find_pod(const struct netpol *np, const struct netpol_pod_name *name)
{
	const struct netpol_item *pod;

	if (name->uid[0]) {
		pod = store_find(&np->store, netpol_id(name->namespace, name->uid));
		return pod && pod->kind == NETPOL_OWN_POD ? pod->id : 0;
	}
	for (size_t at = 0; (pod = store_next(&np->store, NETPOL_BIT(NETPOL_OWN_POD), &at));) {
		if (strcmp(pod->name, name->name) == 0 &&
		    strcmp(pod->profile->namespace, name->namespace) == 0)
			return pod->id;
	}
	return 0;
}

const char *const netpol_kind_names[NETPOL_KIND__COUNT] = {
	[NETPOL_POLICY] = "NetworkPolicies",
	[NETPOL_NAMESPACE] = "Namespaces",
	[NETPOL_OWN_POD] = "Pods",
	[NETPOL_POD] = "Pods",
	[NETPOL_CLUSTER_POLICY] = "ClusterNetworkPolicies",
	[NETPOL_NODE] = "Nodes",
};

static void say_missing(const struct netpol *np, struct text *t)
{
	if (netpol_overflowed(np))
		text_add(t, "the %s do not fit into the agent's memory",
			 netpol_kind_names[__builtin_ctz(netpol_overflowed(np))]);
	else if (netpol_missing(np) & np->refused)
		text_add(t, "%s", np->refusal);
	else if (netpol_missing(np))
		text_add(t, "the agent waits for the list of %s",
			 netpol_kind_names[__builtin_ctz(netpol_missing(np))]);
	else if (np->sync.problem[0])
		text_add(t, "the kernel refuses the rules: %s", np->sync.problem);
	else
		text_add(t, "the kernel does not have the rules yet");
}

/* Returns whether the last committed snapshot has the pod with its newest interface. Other changes
 * after that commit do not matter, so they do not delay the pod's start. */
static bool is_committed(const struct netpol *np, uint64_t id)
{
	const struct netpol_item *item = store_find(&np->store, id);
	const struct local_pod *p;
	uint32_t ifindex = 0;

	for (size_t i = 0; i < np->ports.n; i++)
		ifindex = np->ports.v[i].owner == id ? np->ports.v[i].ifindex : ifindex;
	p = item && netpol_own(np) ? local_pods_find(netpol_own(np), id, ifindex) : NULL;
	if (!p || !p->pod.item || p->deferred || p->ifindex != ifindex)
		return false;
	if (backlog_has_namespace(&np->sync.backlog, p) || backlog_has_pod(&np->sync.backlog, p))
		return false;
	return memcmp(p->pod.item->ip, item->ip, sizeof(item->ip)) == 0;
}

static bool is_of_webhook(const struct netpol *np, const char *namespace)
{
	return np->webhook[0] && strcmp(np->webhook, namespace) == 0;
}

/* Returns whether the agent may still be missing a policy that was created before this new Pod. */
static bool may_lack_policies(const struct netpol *np, const struct netpol_item *pod)
{
	const bool is_from_saved_state = pod && np->saved && pod->unlisted;
	unsigned stale = netpol_stale(np);

	if (pod && is_of_webhook(np, pod->profile->namespace))
		stale &= ~TIERS;
	if (np->saved && !np->source_was_away) /* policies may have changed during a reboot */
		return stale;
	return stale && !is_from_saved_state && !(pod && netpol_ending(pod->ip));
}

bool netpol_exempts(const struct netpol *np, const struct netpol_pod_name *name)
{
	const bool has_tiers =
		np->cluster_mode == NETPOL_ON && np->store.n_of[NETPOL_CLUSTER_POLICY];

	if (!netpol_is_known(np))
		return (netpol_missing(np) & TIERS) && is_of_webhook(np, name->namespace);
	if (has_tiers || store_usage(&np->store, name->namespace)->n_of[NETPOL_POLICY])
		return false;
	return !netpol_lacks_mode(np) && kube_uid_is_static(name->uid) &&
	       !netpol_find_pod(np, name);
}

enum netpol_mode netpol_for_plugin(const struct netpol *np)
{
	if (netpol_lacks_mode(np))
		return NETPOL_ON;
	/* An audit without tables, as with flannel's RBAC permissions, needs no report of new
	 * pods. */
	if (netpol_is_off(np) || (np->mode == NETPOL_AUDIT && !np->has_tables && !np->tables_seen))
		return NETPOL_OFF;
	return np->mode;
}

bool netpol_holds_back(const struct netpol *np, uint64_t id)
{
	return netpol_for_plugin(np) == NETPOL_ON &&
	       may_lack_policies(np, store_find(&np->store, id));
}

static void say_stale(const struct netpol *np, struct text *t)
{
	if (netpol_stale(np) & np->refused)
		text_add(t, "%s", np->refusal);
	else if ((netpol_stale(np) & TIERS) && np->cluster_refusal[0])
		text_add(t, "%s", np->cluster_refusal);
	else if (np->saved && !np->source_was_away)
		text_add(t, "the agent waits for the list of %s",
			 netpol_kind_names[__builtin_ctz(netpol_stale(np))]);
	else
		text_add(t, "the agent's watch of %s is interrupted",
			 netpol_kind_names[__builtin_ctz(netpol_stale(np))]);
}

bool netpol_admits(struct netpol *np, uint64_t id, struct text *why)
{
	if (netpol_for_plugin(np) != NETPOL_ON)
		return true;

	if (netpol_lacks_mode(np))
		text_add(why, "%s", np->mode_problem);
	else if (!id && (np->refused & NETPOL_BIT(NETPOL_OWN_POD)))
		text_add(why, "%s", np->refusal);
	else if (netpol_is_known(np) && netpol_holds_back(np, id))
		say_stale(np, why);
	else if (netpol_is_known(np) && !id)
		text_add(why, "the API server has not told the agent about this pod");
	else if (!netpol_is_known(np) || !is_intact(np) || !is_committed(np, id))
		say_missing(np, why);
	np->pod_waits |= why->len && (netpol_missing(np) || netpol_stale(np));
	return !why->len;
}

bool netpol_must_forget(const struct netpol *np, const struct netpol_item *pod, uint64_t now_ms)
{
	return np->mode == NETPOL_ON && reused_has(&np->reused, pod->ip, now_ms);
}

const char *netpol_announce(struct netpol *np)
{
	const struct local_pods *own = netpol_own(np);

	np->early.stale = false;
	if (!own || np->mode != NETPOL_ON) /* an audit writes nothing to Nodes */
		return NULL;
	return early_write(&np->early, own) ? np->early.text : NULL;
}

uint64_t netpol_version(const struct netpol *np)
{
	const bool is_complete =
		!(netpol_needs(np) & ~np->listed) && !netpol_missing(np) && !netpol_overflowed(np);

	return is_complete && netpol_is_settled(np) ? np->version : 0;
}

static bool is_saved(const struct netpol *np, const struct netpol_item *item)
{
	if (item->kind == NETPOL_POD)
		return np->engine && members_has_pod(&np->engine->elements, item);
	if (item->kind != NETPOL_OWN_POD || netpol_ending(item->ip))
		return true;
	return !store_is_bulky(item) && !may_lack_policies(np, item);
}

const struct netpol_item *netpol_next_to_save(const struct netpol *np, size_t *at)
{
	const struct netpol_item *item;

	do
		item = store_next(&np->store, ~0u, at);
	while (item && !is_saved(np, item));
	return item;
}

const struct netpol_item *netpol_next_running(const struct netpol *np, size_t *at)
{
	const struct netpol_item *pod;

	do
		pod = store_next(&np->store, NETPOL_BIT(NETPOL_OWN_POD), at);
	while (pod && (!netpol_ending(pod->ip) || store_is_bulky(pod)));
	return pod;
}

void netpol_status(const struct netpol *np, uint64_t now_ms, struct netpol_status *ret)
{
	const bool has_latest = !np->dirty && !np->sync.backlog.exists &&
				!(np->engine && (np->engine->has_next || np->engine->n_deferred));
	const bool is_refused = np->refused || netpol_overflowed(np) ||
				(np->cluster_mode == NETPOL_ON && np->cluster_refusal[0]);
	const bool has_rules = is_intact(np) && has_latest && !np->stopped && !is_refused;

	*ret = (struct netpol_status){
		.mode = np->mode,
		.stopped = np->stopped || (np->mode == NETPOL_AUDIT && np->refused),
		.known = netpol_is_known(np) && !np->stopped,
		.lag_ms = netpol_lag_ms(np, now_ms),
		.in_force = has_rules && !netpol_stale(np),
		.is_stale = has_rules && netpol_stale(np),
		.n_policies = np->store.n_of[NETPOL_POLICY],
		.n_isolated = np->n_isolated,
		.cluster_mode = np->cluster_mode,
		.cluster_unknown = !(netpol_needs(np) & NETPOL_BIT(NETPOL_CLUSTER_POLICY)) ||
				   np->cluster_refusal[0],
		.n_cluster_policies = np->store.n_of[NETPOL_CLUSTER_POLICY],
		.n_audited = np->n_audited,
	};
	memcpy(ret->n_dropped, np->n_dropped, sizeof(ret->n_dropped));
}
