/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETPOL_NETPOL_CLUSTER_H
#define MODEL_NETPOL_NETPOL_CLUSTER_H
/* What ClusterNetworkPolicies add to model/netpol/netpol.h (docs/design/cluster-policy.md). */

#include "base/base.h"

enum _packed_ netpol_tier {
	NETPOL_TIER_NAMESPACE, /* a NetworkPolicy; it comes between the other two */
	NETPOL_TIER_ADMIN,
	NETPOL_TIER_BASELINE,
	NETPOL_TIER__COUNT,
};

enum _packed_ netpol_action {
	NETPOL_ACCEPT, /* each rule of a NetworkPolicy */
	NETPOL_DENY,
	NETPOL_PASS,
	NETPOL_ACTION__COUNT,
};

/* As the API spells them. */
extern const char *const netpol_tier_names[NETPOL_TIER__COUNT];
extern const char *const netpol_action_names[NETPOL_ACTION__COUNT];

/* In place of the namespace of ClusterNetworkPolicies and Nodes. No real one has this name. */
#define NETPOL_CLUSTER "-cluster"

/* A Node is stored as several items, each with one address of each family. Two items have the first
 * addresses of the Node's pod subnets, which the node uses itself. Their only label is
 * NETPOL_GATEWAY. The other items have the addresses in the Node's status. */
#define NETPOL_GATEWAY		    "-gateway"
#define NETPOL_GATEWAY_ITEMS	    2
#define LIMIT_NETPOL_NODE_ADDRESSES 8 /* of each family */
#define NETPOL_NODE_ITEMS	    (NETPOL_GATEWAY_ITEMS + LIMIT_NETPOL_NODE_ADDRESSES)

/* All zero for a NetworkPolicy. */
struct netpol_cluster_policy {
	const char *namespaces; /* of its subject */
	uint16_t priority;
	enum netpol_tier tier;
	bool restricts;	  /* it has a Deny or a Pass */
	bool needs_pods;  /* one of its rules needs pods */
	bool denies_pods; /* a Deny or Pass rule needs pods, so unknown pods matter */
	bool needs_nodes; /* it has `denies_pods`, or a peer `nodes` */
};

#endif
