/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_INVENTORY_H
#define KUBECTL_INVENTORY_H
/* Lists the objects that other pod networks have in the cluster, using the user's RBAC permissions.
 * The results are allocated in s->a, and last for one round. */

#include "kubectl/other_kinds.h"
#include "kubectl/session.h"

struct inventory_node {
	const char *name;
	struct cidr pod_cidr[IPV__COUNT];
	struct ip address; /* the Node's first IPv4 InternalIP */
	bool has_taint[OTHER_NETWORK__COUNT];
};

/* A pod that has an address of a pod network. */
struct inventory_pod {
	const char *name; /* "NAMESPACE/NAME" */
	const struct inventory_node *node;
	struct ip ip[IPV__COUNT]; /* the pod's addresses; at least one is set */
};

/* A resource whose objects Loden does not implement, or does not recognize. */
struct inventory_kind {
	const char *resource; /* "PLURAL.GROUP" */
	struct other_kinds_meaning meaning;
	struct kubectl_call *listing; /* the call that lists the objects; internal to inventory.c */

	/* inventory_count() sets the fields below. */
	const char *name; /* the kind, such as "GlobalNetworkPolicy"; NULL if no object exists */
	size_t n_objects;
	const char *failure; /* why the objects could not be counted; NULL = no failure */
};

/* A zeroed struct is a valid, empty inventory. */
struct cluster_inventory {
	struct inventory_node *nodes; /* sorted by name */
	struct inventory_pod *pods;
	struct inventory_kind *kinds; /* the API server's resources that may affect a migration */
	size_t n_nodes, n_pods, n_kinds;
	const char *resources;	       /* all resources of the API server, one on each line */
	const char *discovery_failure; /* why `resources` is incomplete; NULL = it is complete */
	/* The namespace of each pod network's agents; NULL = that network has no agents. */
	const char *namespace[OTHER_NETWORK__COUNT];
	bool has_kube_proxy; /* kube-proxy runs as a DaemonSet */
};

/* Each of these functions reads one part of the inventory. Each returns NULL on success, or else
 * the reason for the failure. */
const char *inventory_read_nodes(struct session *s, struct cluster_inventory *inv);
const char *inventory_read_kinds(struct session *s, struct cluster_inventory *inv);
const char *inventory_read_daemon_sets(struct session *s, struct cluster_inventory *inv);
/* Reads the pods. Call inventory_read_nodes() first. Canary pods are left out, so a node with only
 * a canary counts as empty. */
const char *inventory_read_pods(struct session *s, struct cluster_inventory *inv);

/* Starts to list the kind's objects, so that several kinds are listed in parallel. */
void inventory_start_count(struct session *s, struct inventory_kind *kind);
/* Counts the kind's objects. If any object has ingress or egress rules, the class
 * OTHER_KINDS_SOME_POLICY becomes OTHER_KINDS_UNRECOGNIZED. */
void inventory_count(struct session *s, struct inventory_kind *kind);
/* Returns why some kinds of network policies may be missing from inv->resources; NULL = none can be
 * missing. */
const char *inventory_find_gap(struct session *s, const struct cluster_inventory *inv);
/* Returns a pod that has an address in `net`, or NULL. */
const struct inventory_pod *inventory_find_pod(const struct cluster_inventory *inv,
					       const struct cidr *net);
/* Returns the names of the Nodes that have the taint of the pod network `id`. If `only` is set,
 * only the Node of that name is checked. */
struct words inventory_tainted(struct session *s, const struct cluster_inventory *inv,
			       enum other_network_id id, const char *only);

#endif
