/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETPOL_NETPOL_WATCHES_H
#define MODEL_NETPOL_NETPOL_WATCHES_H
/* What the agent has to list and watch for NetworkPolicies. */

#include <string.h>

#include "model/netpol/netpol.h"

/* Each watch is an HTTP/2 stream, and kube-apiserver allows 100 on a connection by default. */
#define NETPOL_WATCHES_MAX    64
#define NETPOL_NAMESPACE_SIZE 64

#define NETPOL_APART_MAX 4

/* Namespaces that have a watch of their own, which the cluster-wide one leaves out. */
struct netpol_apart {
	char v[NETPOL_APART_MAX][NETPOL_NAMESPACE_SIZE];
	size_t n;
};

static inline bool netpol_apart_has(const struct netpol_apart *apart, const char *namespace)
{
	for (size_t i = 0; apart && i < apart->n; i++) {
		if (strcmp(apart->v[i], namespace) == 0)
			return true;
	}
	return false;
}

struct netpol_watches {
	unsigned kinds; /* NETPOL_BIT() */
	/* The scope of NETPOL_POD, if `kinds` has it: the whole cluster, or these namespaces.
	 * Both are set until the whole cluster has been listed. */
	bool all_pods;
	const char *namespaces[NETPOL_WATCHES_MAX];
	size_t n_namespaces;
	uint64_t version; /* changes with all_pods or namespaces */
	bool pod_waits;	  /* a new pod's CNI ADD waits for a list, so lists are not delayed */
	uint64_t n_relists[NETPOL_KIND__COUNT]; /* when one grows, its kind is listed again */
	struct netpol_apart apart_policies, apart_pods; /* the evicted namespaces */
	size_t n_nodes; /* filled in by the source; 0 = Nodes are not listed yet */
};

#endif
