/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_SCOPE_H
#define CORE_NETPOL_SCOPE_H
/* The namespaces in which the rules of this node can select pods. Only these are watched, or the
 * whole cluster if they are many. A namespace stays for a while after its last use, so that a
 * CronJob does not cause a list for each of its pods. */

#include "core/netpol/local_pods.h"
#include "core/netpol/work.h"

#define SCOPE_PERIOD_MS 600000

/* All zero = empty. */
struct scope {
	struct map namespaces;
	bool all, all_listed;
	bool all_enforced; /* else only an audit of ClusterNetworkPolicies needs `all` */
	/* In this period, by a rule that can select any namespace: */
	bool all_used, all_audited;
	uint64_t version;
};

void scope_fini(struct scope *s);

/* Adds what the rules of this pod need. Returns whether all of that has been listed. */
bool scope_require(struct scope *s, const struct store *store, const struct local_pod *p,
		   struct work *work);
/* `namespace` NULL = all. */
void scope_listed(struct scope *s, const char *namespace);
/* Forgets what no pod has required since the last call. */
void scope_end_period(struct scope *s, const struct store *store);
/* Narrows it to what enforced rules need. Returns whether it has changed. */
bool scope_end_audit(struct scope *s);

bool scope_has(const struct scope *s, const char *namespace);

static inline bool scope_is_empty(const struct scope *s)
{
	return !s->all && !s->namespaces.n;
}

/* Is it wider than enforced rules need? */
static inline bool scope_has_audit(const struct scope *s)
{
	return s->all && !s->all_enforced;
}

/* Sets the fields that are about the scope. The names are valid until it changes. */
void scope_watches(const struct scope *s, struct netpol_watches *ret);

#endif
