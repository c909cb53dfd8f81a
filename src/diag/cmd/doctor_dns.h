/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_DOCTOR_DNS_H
#define DIAG_CMD_DOCTOR_DNS_H
/* Queries the API server to explain doctor's failed DNS lookups, and adds facts such as:
 *
 *	dns/other-service 10.96.0.10	the address of kube-dns, if not kubelet's clusterDNS
 *	dns/denied/10.244.1.5 ingress (NetworkPolicy …)
 *
 * A denial can also be "egress", or "possibly" if Loden does not enforce the policy. */

#include "agent/options/opts.h"
#include "base/arena.h"

/* Returns `facts`, extended by facts that explain the failed DNS lookups. Sends no request to the
 * API server if all lookups have succeeded. */
const char *doctor_dns_explain(const char *facts, const struct opts *o, struct arena *a);

#endif
