/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_SUGGEST_H
#define DIAG_CORE_SUGGEST_SUGGEST_H
/* Writes the NetworkPolicies that allow what a flow history has seen. */

#include "core/netpol/store.h"
#include "diag/core/suggest/templates.h"
#include "diag/model/suggestion.h"
#include "model/flows/flow_history.h"

/* The addresses of a node. Unset = it has none in that IP family. */
struct suggest_node {
	struct ip published[IPV__COUNT], internal[IPV__COUNT];
	struct cidr subnet[IPV__COUNT];
	const char *name; /* NULL = it is not known */
};

struct suggest_endpoint {
	struct ip ip;
	uint16_t port;
};

/* The cluster as it is now, and what its user has chosen. */
struct suggest_cluster {
	struct cidr network[IPV__COUNT]; /* of the pods; unset = the family is not used */
	const struct suggest_node *nodes;
	const struct suggest_endpoint *api_servers;
	const struct netpol_service *services;
	size_t n_nodes, n_api_servers, n_services;
	const struct store *store;	   /* policies, namespaces, and a pod of each profile */
	const struct templates *templates; /* after templates_end() */
	/* The addresses of NodeLocal DNSCache. Its queries are untracked, so no record has them. */
	const struct ip *dns_cache;
	size_t n_dns_cache;
	/* With the flag --internet, egress to one public address allows all public addresses on
	 * that port. */
	bool allows_internet;
};

/* Returns the policies for a namespace, or NULL if `h` has no workload there. The result is in `a`,
 * and borrows from the arguments. */
const struct suggestion *suggest(const struct flow_history *h, const struct suggest_cluster *c,
				 const char *namespace, struct arena *a);

#endif
