/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_SCOPE_H
#define CORE_NETPOL_SCOPE_H
/* Tracks the scope: the namespaces in which the rules of this node can select pods. Only their Pods
 * are watched. A namespace stays in the scope for one or two periods after its last use, so that a
 * CronJob does not cause a list for each of its pods.
 *
 * Each namespace has a watch of its own. One cluster-wide watch replaces them when they are more
 * than half of the cluster's namespaces, or more than NETPOL_WATCHES_MAX (64). The rules of one
 * namespace may take 48 of them. Until the cluster-wide list begins, namespaces keep or get their
 * own watch, so rules that need only those do not wait for it.
 */

#include "core/netpol/local_pods.h"
#include "core/netpol/work.h"

#define SCOPE_PERIOD_MS 600000

/* A zeroed struct is an empty scope. */
struct scope {
	struct map namespaces;
	bool all, all_listed;
	/* Enforced rules need the Pods of all namespaces. If false, `all` is set at most for the
	 * audit of ClusterNetworkPolicies. */
	bool all_enforced;
	/* Whether an enforced rule (`all_used`) or an audited rule (`all_audited`) has needed the
	 * Pods of all namespaces since the last scope_end_period(). */
	bool all_used, all_audited;
	uint64_t version;
};

void scope_fini(struct scope *s);

/* Adds the namespaces in which the pod's rules can select peers to the scope. Returns whether the
 * Pods of all these namespaces have been listed. */
bool scope_require(struct scope *s, const struct store *store, const struct local_pod *p,
		   struct work *work);
/* Records that the Pods of a namespace have been listed. NULL stands for the whole cluster. */
void scope_listed(struct scope *s, const char *namespace);
/* Removes the namespaces that no pod has required since the last call. */
void scope_end_period(struct scope *s, const struct store *store);
/* Narrows the scope to the namespaces that enforced rules need. Returns whether the scope has
 * changed. */
bool scope_end_audit(struct scope *s);

bool scope_has(const struct scope *s, const char *namespace);

static inline bool scope_is_empty(const struct scope *s)
{
	return !s->all && !s->namespaces.n;
}

/* Returns whether the scope is wider than enforced rules need. */
static inline bool scope_has_audit(const struct scope *s)
{
	return s->all && !s->all_enforced;
}

/* Fills in the fields of `ret` that select which remote Pods to watch. The namespace names in `ret`
 * are valid until the scope changes. */
void scope_watches(const struct scope *s, struct netpol_watches *ret);

#endif
