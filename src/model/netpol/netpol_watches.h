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

/* Namespaces that each have a separate watch. The cluster-wide watch excludes them. */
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
	unsigned kinds; /* the NETPOL_BIT() of each kind to watch */
	/* Where to watch NETPOL_POD, if `kinds` includes it: in the whole cluster (all_pods), or in
	 * `namespaces`. Both fields are set until the whole cluster has been listed. */
	bool all_pods;
	const char *namespaces[NETPOL_WATCHES_MAX];
	size_t n_namespaces;
	uint64_t version; /* changes whenever all_pods or `namespaces` changes */
	bool pod_waits;	  /* a new pod's CNI ADD waits for a list, so lists are not delayed */
	/* When a counter grows, that kind is listed again. */
	uint64_t n_relists[NETPOL_KIND__COUNT];
	/* The namespaces that were evicted for exceeding a budget, and are watched separately. */
	struct netpol_apart apart_policies, apart_pods;
	size_t n_nodes; /* the number of Nodes, set by the policy source; 0 = not listed yet */
};

#endif
