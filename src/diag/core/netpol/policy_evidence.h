/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_NETPOL_POLICY_EVIDENCE_H
#define DIAG_CORE_NETPOL_POLICY_EVIDENCE_H
/* Prepares the evidence that findings about policies quote: denied packets and peer selectors. */

#include "core/netpol/review.h"

/* A packet that this node has denied recently, and the verdict that the current policies give
 * it. */
struct policy_evidence {
	struct netpol_flow flow;
	struct review_verdict verdict;
};

/* Judges the packets by the current policies. `ret` gets the packets that are still denied or
 * audited and involve a pod of `namespace` (NULL = any). Returns the number of packets in `ret`. */
size_t policy_evidence_judge(struct review *r, const struct review_flow *packets, size_t n,
			     const char *namespace, const struct policy_evidence **ret);
/* Returns a line that describes the packet, for the proof of a finding. */
const char *policy_evidence_proof(const struct policy_evidence *e, struct arena *a);

/* Returns a peer's selectors, such as "pods app=web in namespaces team in (a,b)". */
const char *policy_evidence_selectors(const struct netpol_peer *peer, struct arena *a);

#endif
