/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_INVENTORY_H
#define KUBECTL_INVENTORY_H
/* Lists what other pod networks have in the cluster, with the user's permissions. The results are
 * in the arena of the round. */

#include "kubectl/other_kinds.h"
#include "kubectl/session.h"

struct inventory_node {
	const char *name;
	struct cidr pod_cidr[IPV__COUNT];
	struct ip address; /* its first IPv4 InternalIP */
	bool has_taint[OTHER_NETWORK__COUNT];
};

/* A pod that has an address of a pod network. */
struct inventory_pod {
	const char *name; /* "NAMESPACE/NAME" */
	const struct inventory_node *node;
	struct ip ip[IPV__COUNT]; /* at least one is set */
};

/* A resource whose objects Loden does not implement, or does not recognize. */
struct inventory_kind {
	const char *resource; /* "PLURAL.GROUP" */
	struct other_kinds_meaning meaning;
	struct kubectl_call *listing; /* private */

	/* inventory_count() sets these. */
	const char *name; /* "GlobalNetworkPolicy", if it has objects */
	size_t n_objects;
	const char *failure; /* why they were not counted; NULL = they were */
};

/* All zero = empty. */
struct cluster_inventory {
	struct inventory_node *nodes; /* sorted by name */
	struct inventory_pod *pods;
	struct inventory_kind *kinds; /* those that the API server has */
	size_t n_nodes, n_pods, n_kinds;
	const char *resources;	       /* all that the API server has, a line each */
	const char *discovery_failure; /* why `resources` is incomplete; NULL = it is complete */
	/* Of each network's agents; NULL = it has none. */
	const char *namespace[OTHER_NETWORK__COUNT];
	bool has_kube_proxy; /* as a DaemonSet */
};

/* Each of these functions reads one part of the inventory. It returns NULL, or the reason for a
 * failure. */
const char *inventory_read_nodes(struct session *s, struct cluster_inventory *inv);
const char *inventory_read_kinds(struct session *s, struct cluster_inventory *inv);
const char *inventory_read_daemon_sets(struct session *s, struct cluster_inventory *inv);
/* Call inventory_read_nodes() first. Canary pods are left out, so a node with only a canary counts
 * as empty. */
const char *inventory_read_pods(struct session *s, struct cluster_inventory *inv);

/* Starts to list the kind's objects, so that several kinds are listed in parallel. */
void inventory_start_count(struct session *s, struct inventory_kind *kind);
/* Counts the kind's objects. If one of them has ingress or egress rules, the class
 * OTHER_KINDS_SOME_POLICY becomes OTHER_KINDS_UNRECOGNIZED. */
void inventory_count(struct session *s, struct inventory_kind *kind);
/* Returns why the list of resources may lack kinds of network policies, or NULL. */
const char *inventory_find_gap(struct session *s, const struct cluster_inventory *inv);
/* Returns a pod that has an address in `net`, or NULL. */
const struct inventory_pod *inventory_find_pod(const struct cluster_inventory *inv,
					       const struct cidr *net);
/* Returns the names of the Nodes that have the network's taint; with `only`, just that Node's. */
struct words inventory_tainted(struct session *s, const struct cluster_inventory *inv,
			       enum other_network_id id, const char *only);

#endif
