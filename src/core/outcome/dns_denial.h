/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_DNS_DENIAL_H
#define CORE_OUTCOME_DNS_DENIAL_H
/* Decides whether policies block all clients of a DNS pod on this node, apart from the clients in
 * its own namespace.
 *
 * Only the DNS pod's ingress rules and ClusterNetworkPolicies of the Admin tier count, because
 * tenants can write neither. The store has every pod that those ingress rules select. The other
 * pods are represented by one pod without labels in each namespace.
 */

#include "core/netpol/judge.h"

/* Writes the names of the policies that deny the query to the server, or nothing if some pod may
 * send it. The query's source address is ignored. */
void dns_denial_find(const struct store *s, const struct judge_pod *server,
		     const struct netpol_flow *query, struct text *ret);

#endif
