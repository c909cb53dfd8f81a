/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_DOCTOR_DNS_H
#define DIAG_CMD_DOCTOR_DNS_H
/* What the API server knows about doctor's failed DNS lookups:
 *
 *	dns/other-service 10.96.0.10	kube-dns, if its address is not kubelet's clusterDNS
 *	dns/denied/10.244.1.5 ingress (NetworkPolicy …)
 *
 * A denial can also be "egress", or "possibly" if Loden does not enforce the policy. */

#include "agent/options/opts.h"
#include "base/arena.h"

/* Returns the facts with these additions. It sends no request if all lookups have succeeded. */
const char *doctor_dns_explain(const char *facts, const struct opts *o, struct arena *a);

#endif
