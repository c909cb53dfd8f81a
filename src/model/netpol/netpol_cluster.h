/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETPOL_NETPOL_CLUSTER_H
#define MODEL_NETPOL_NETPOL_CLUSTER_H
/* What ClusterNetworkPolicies add to model/netpol/netpol.h (docs/design/cluster-policy.md). */

#include "base/base.h"

enum _packed_ netpol_tier {
	NETPOL_TIER_NAMESPACE, /* NetworkPolicies, evaluated after Admin and before Baseline */
	NETPOL_TIER_ADMIN,
	NETPOL_TIER_BASELINE,
	NETPOL_TIER__COUNT,
};

enum _packed_ netpol_action {
	NETPOL_ACCEPT, /* the action of every NetworkPolicy rule */
	NETPOL_DENY,
	NETPOL_PASS,
	NETPOL_ACTION__COUNT,
};

/* The names of tiers and actions, as the Kubernetes API spells them. */
extern const char *const netpol_tier_names[NETPOL_TIER__COUNT];
extern const char *const netpol_action_names[NETPOL_ACTION__COUNT];

/* The placeholder namespace of ClusterNetworkPolicies and Nodes. No real namespace has this
 * name. */
#define NETPOL_CLUSTER "-cluster"

/* A Node is stored as several items, each with one address of each family. Two items have the first
 * addresses of the Node's pod subnets, which the node uses itself. Their only label is
 * NETPOL_GATEWAY. The other items have the addresses in the Node's status. */
#define NETPOL_GATEWAY		    "-gateway"
#define NETPOL_GATEWAY_ITEMS	    2
#define LIMIT_NETPOL_NODE_ADDRESSES 8 /* the most addresses of a Node, per IP family */
#define NETPOL_NODE_ITEMS	    (NETPOL_GATEWAY_ITEMS + LIMIT_NETPOL_NODE_ADDRESSES)

/* The fields that only a ClusterNetworkPolicy has. They are all zero for a NetworkPolicy. */
struct netpol_cluster_policy {
	const char *namespaces; /* the namespace selector of the policy's subject */
	uint16_t priority;
	enum netpol_tier tier;
	bool restricts;	 /* the policy has a Deny or Pass rule */
	bool needs_pods; /* one of the policy's rules has netpol_rule.needs_pods */
	/* A Deny or Pass rule has `needs_pods`, so unknown pods affect the verdict. */
	bool denies_pods;
	bool needs_nodes; /* `denies_pods` is set, or a rule has a peer of type `nodes` */
};

#endif
