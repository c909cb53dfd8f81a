/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_INVENTORY_H
#define KUBECTL_INVENTORY_H
/* Lists what other pod networks have in the cluster, with the user's permissions. The results are
 * in the arena of the round. */

#include "kubectl/session.h"
#include "model/other_network.h"

struct inventory_node {
	const char *name;
	struct cidr pod_cidr[IPV__COUNT];
	struct ip address;
	bool has_taint[OTHER_NETWORK__COUNT];
};

/* A pod that has an address of a pod network. */
struct inventory_pod {
	const char *name; /* "NAMESPACE/NAME" */
	const struct inventory_node *node;
	struct ip ip;
};

/* A custom resource that only its own network implements. */
struct inventory_kind {
	enum other_network_id network;
	const char *name, *resource;
	const char *feature; /* what its objects turn on; NULL = they are network policies */
	size_t n_objects;
	const char *failure; /* why they were not counted; NULL = they were */
};

/* All zero = empty. */
struct cluster_inventory {
	struct inventory_node *nodes; /* sorted by name */
	struct inventory_pod *pods;
	struct inventory_kind *kinds; /* those that the API server has */
	size_t n_nodes, n_pods, n_kinds;
	const char *namespace[OTHER_NETWORK__COUNT]; /* of its agents; NULL = it has none */
	bool has_kube_proxy;			     /* as a DaemonSet */
};

/* Each of these reads one part. It returns NULL, or why it has failed. */
const char *inventory_read_nodes(struct session *s, struct cluster_inventory *inv);
const char *inventory_read_kinds(struct session *s, struct cluster_inventory *inv);
const char *inventory_read_daemon_sets(struct session *s, struct cluster_inventory *inv);
/* It needs the Nodes. */
const char *inventory_read_pods(struct session *s, struct cluster_inventory *inv);

/* Sets kind->n_objects, or kind->failure. */
void inventory_count(struct session *s, struct inventory_kind *kind);
/* Returns the names of the Nodes that have the network's taint; with `only`, just that Node's. */
struct words inventory_tainted(struct session *s, const struct cluster_inventory *inv,
			       enum other_network_id id, const char *only);

#endif
