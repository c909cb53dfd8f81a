/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which kinds of objects to watch, and reports whether their lists are complete. */
#include <string.h>

#include "core/netpol/netpol.h"

#define POLICIES    NETPOL_BIT(NETPOL_POLICY)
#define TIERS	    NETPOL_BIT(NETPOL_CLUSTER_POLICY)
#define OWN_PODS    NETPOL_BIT(NETPOL_OWN_POD)
#define REMOTE_PODS NETPOL_BIT(NETPOL_POD)

bool netpol_is_off(const struct netpol *np)
{
	return np->mode == NETPOL_OFF || np->stopped;
}

bool netpol_has_policies(const struct netpol *np)
{
	return !netpol_is_off(np) && store_has_policies(&np->store);
}

bool netpol_enforces_tiers(const struct netpol *np)
{
	return np->cluster_mode == NETPOL_ON && np->mode == NETPOL_ON;
}

bool netpol_audits_tiers(const struct netpol *np)
{
	return np->cluster_mode == NETPOL_AUDIT && np->store.n_of[NETPOL_CLUSTER_POLICY];
}

unsigned netpol_needs(const struct netpol *np)
{
	const bool ignores_tiers = np->cluster_mode == NETPOL_OFF || np->audit_stopped;
	const unsigned always = POLICIES | OWN_PODS | (ignores_tiers ? 0 : TIERS);

	if (!netpol_has_policies(np))
		return netpol_is_off(np) ? 0 : always;
	return always | NETPOL_BIT(NETPOL_NAMESPACE) |
	       (np->store.n_need_nodes ? NETPOL_BIT(NETPOL_NODE) : 0) |
	       (scope_is_empty(&np->scope) ? 0 : NETPOL_BIT(NETPOL_POD));
}

void netpol_watches(const struct netpol *np, struct netpol_watches *ret)
{
	*ret = (struct netpol_watches){.kinds = netpol_needs(np), .pod_waits = np->pod_waits};
	memcpy(ret->n_relists, np->n_relists, sizeof(ret->n_relists));
	quota_watches(&np->quota, ret);
	ret->version = np->scope.version;
	if (!scope_is_empty(&np->scope))
		scope_watches(&np->scope, ret);
}

bool netpol_lacks_mode(const struct netpol *np)
{
	return !np->has_mode && np->mode_problem[0];
}

unsigned netpol_missing(const struct netpol *np)
{
	const unsigned saved = np->saved | (np->listed & NETPOL_CLUSTER_KINDS);
	const unsigned complete = np->use_saved && np->saved ? saved : np->listed;
	const unsigned optional = np->cluster_mode == NETPOL_ON ? 0 : NETPOL_CLUSTER_KINDS;
	const bool lacks_pods = np->engine && np->engine->n_deferred;

	return (netpol_needs(np) & ~complete & ~optional & ~REMOTE_PODS) |
	       (lacks_pods ? REMOTE_PODS : 0);
}

unsigned netpol_stale(const struct netpol *np)
{
	const unsigned refused = np->refused | (np->cluster_refusal[0] ? TIERS : 0);

	return netpol_needs(np) & NETPOL_ISOLATING_KINDS &
	       (np->cluster_mode == NETPOL_ON ? ~0u : ~TIERS) &
	       (np->interrupted | refused | ~np->listed);
}

unsigned netpol_overflowed(const struct netpol *np)
{
	return np->quota.overflowed & netpol_needs(np);
}

bool netpol_is_known(const struct netpol *np)
{
	return !(netpol_missing(np) & ~REMOTE_PODS) && !netpol_overflowed(np) &&
	       (np->ports_known || netpol_is_off(np));
}
