/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_SERVICE_SUSPECT_H
#define CORE_OUTCOME_SERVICE_SUSPECT_H
/* Searches conntrack for a suspect: a Service whose rules may be missing although the Service
 * kubernetes works, as when kube-proxy no longer syncs.
 *
 * A connection to such a Service leaves the node without DNAT, and gets no answer. Any pod can make
 * such a connection, so it is only a hint, which the API server and a probe must confirm. Several
 * suspects take turns, so that the clients of a deleted Service cannot hide another one.
 *
 * The same search finds stray queries: unanswered DNS queries from pods to a name server other than
 * the DNS Service, as with a wrong clusterDNS. The agent's own queries then do not show whether DNS
 * works for pods.
 */

#include "core/outcome/node_pods.h"
#include "model/service.h"

struct service_suspects {
	struct cidr services, pods;
	struct service_address previous;
	/* The lowest address of a suspect Service, and the lowest such address above `previous`. */
	struct service_address lowest, next;
	const struct node_pods *clients; /* this node's pods; the caller sets it */
	struct ip dns;			 /* the ClusterIP of the DNS Service; the caller sets it */
	bool has_stray_query;
	/* The destination of a stray query, if that is in the Service range and is not `dns`. */
	struct ip stray_service;
};

/* Begins a search. `api`: the ClusterIP of the Service kubernetes. `pods`: the pod network. */
struct service_suspects service_suspects_begin(const struct ip *api, const struct cidr *pods,
					       const struct service_address *previous);
/* Adds a connection from conntrack that has neither DNAT nor a reply. */
void service_suspects_add(struct service_suspects *s, const struct service_attempt *a);
/* Returns the address to check now; unset = none. */
struct service_address service_suspects_choose(const struct service_suspects *s);

#endif
