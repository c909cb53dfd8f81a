/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_NETPOL_MISTAKES_H
#define DIAG_CORE_NETPOL_MISTAKES_H
/* Finds the usual mistakes in NetworkPolicies, and reports them as findings of doctor. The checks
 * use a store with one pod of each profile (struct netpol_profile). */

#include "diag/core/netpol/policy_evidence.h"
#include "diag/core/netpol/ranking.h"

#define LIMIT_MISTAKES_DNS	   16
#define LIMIT_MISTAKES_API_SERVERS 16

struct mistakes {
	struct review *review;
	const struct netpol_service *services;
	size_t n_services;
	const struct store *host_pods;	  /* the pods with hostNetwork */
	bool dns_cache;			  /* this node has NodeLocal DNSCache */
	const struct review_flow *denied; /* the packets that this node has denied recently */
	size_t n_denied;
	/* The API server's endpoints, as flows with no source. */
	const struct netpol_flow *api_servers;
	size_t n_api_servers;
	/* Limits the checks to the policies of this namespace, and to policies that block its pods.
	 * NULL = all namespaces. */
	const char *namespace;
	struct ranking found; /* the findings, at most one for each policy and fault */

	/* mistakes_prepare() fills in the remaining fields. `dns` has the pods behind the DNS
	 * Services of kube-system. */
	struct mistakes_dns {
		const struct netpol_item *pod;
		uint16_t port;
	} dns[LIMIT_MISTAKES_DNS];

	size_t n_dns;
	/* The packets of `denied`, with their current verdicts. */
	const struct policy_evidence *drops;
	size_t n_drops;
};

/* Fills in m->dns and m->drops, unless an earlier call has done so. */
void mistakes_prepare(struct mistakes *m);
/* Returns the Service whose address or network this peer of the rule names, or NULL. */
const struct netpol_service *mistakes_service_at(struct mistakes *m,
						 const struct netpol_item *policy,
						 const struct netpol_rule *rule,
						 const struct netpol_peer *peer);

/* Adds the mistakes of one NetworkPolicy to m->found. */
void mistakes_find(struct mistakes *m, const struct netpol_item *policy);
/* Adds a finding for each pod that sends or receives packets with an address that is not its
 * own. */
void mistakes_find_foreign(struct mistakes *m);

#endif
