/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_NETPOL_POLICY_EVIDENCE_H
#define DIAG_CORE_NETPOL_POLICY_EVIDENCE_H
/* What findings about policies quote: denied packets, and the selectors of peers. */

#include "core/netpol/review.h"

/* A packet that this node has denied lately, with its verdict by the present policies. */
struct policy_evidence {
	struct netpol_flow flow;
	struct review_verdict verdict;
};

/* Judges the packets by the present policies. Keeps those that are still denied or audited and
 * involve a pod of the namespace, and returns their number. A NULL namespace means any. */
size_t policy_evidence_judge(struct review *r, const struct review_flow *packets, size_t n,
			     const char *namespace, const struct policy_evidence **ret);
/* Returns the line of a finding's proof that names the packet. */
const char *policy_evidence_proof(const struct policy_evidence *e, struct arena *a);

/* Returns a peer's selectors, such as "pods app=web in namespaces team in (a,b)". */
const char *policy_evidence_selectors(const struct netpol_peer *peer, struct arena *a);

#endif
