/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_SUGGEST_H
#define DIAG_CORE_SUGGEST_SUGGEST_H
/* Writes the NetworkPolicies that allow the connections in a flow history. */

#include "core/netpol/store.h"
#include "diag/core/suggest/templates.h"
#include "diag/model/suggestion.h"
#include "model/flows/flow_history.h"

/* The addresses of a node. An entry is unset if the node has no address in that IP family. */
struct suggest_node {
	struct ip published[IPV__COUNT], internal[IPV__COUNT];
	struct cidr subnet[IPV__COUNT];
	const char *name; /* NULL if the node's name is not known */
};

struct suggest_endpoint {
	struct ip ip;
	uint16_t port;
};

/* The current state of the cluster, and the user's options for the suggestion. */
struct suggest_cluster {
	struct cidr network[IPV__COUNT]; /* the pod network; unset for an unused IP family */
	const struct suggest_node *nodes;
	const struct suggest_endpoint *api_servers;
	const struct netpol_service *services;
	size_t n_nodes, n_api_servers, n_services;
	const struct store *store; /* policies, namespaces, and a pod of each profile */
	/* The workloads; templates_end() must have been called. */
	const struct templates *templates;
	/* The addresses of NodeLocal DNSCache. Queries to the cache bypass conntrack, so no flow
	 * record has them. */
	const struct ip *dns_cache;
	size_t n_dns_cache;
	/* With the flag --internet, egress to one public address allows all public addresses on
	 * that port. */
	bool allows_internet;
	/* With the flag --ranges, a port whose peers are many or hidden gets a range of
	 * addresses. */
	bool allows_ranges;
};

/* Returns the policies for a namespace, or NULL if `h` has no workload there. The result is in `a`,
 * and borrows from the arguments. */
const struct suggestion *suggest(const struct flow_history *h, const struct suggest_cluster *c,
				 const char *namespace, struct arena *a);

#endif
