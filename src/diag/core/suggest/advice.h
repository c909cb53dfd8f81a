/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_ADVICE_H
#define DIAG_CORE_SUGGEST_ADVICE_H
/* Writes the policies that allow one denied connection, for `loden why`. No flow history is needed:
 * the workloads are derived from the Pods in the namespaces of the client and the server. Call
 * advice_begin(), advice_put_pod() for each of these Pods, advice_finish() and advice_fini(). */

#include "core/netpol/review.h"
#include "diag/core/suggest/suggest.h"

struct advice {
	struct review_flow flow;
	struct review_verdict verdict;
	struct templates templates; /* the caller must add the Pods of templates.namespaces */
	/* The workloads of the client and the server, which advice_put_pod() sets. */
	struct workload ends[NETPOL_DIRECTION__COUNT];
};

/* Returns false if the connection is allowed, or if no NetworkPolicy could allow it. */
bool advice_begin(struct advice *advice, struct review *r, const struct review_flow *f);
void advice_put_pod(struct advice *advice, const struct flow_pod *pod,
		    const struct pod_ports *ports);
/* Returns the policies, allocated in the review's arena. cluster.templates is not read. */
struct suggestion_advice advice_finish(struct advice *advice, struct suggest_cluster cluster);
void advice_fini(struct advice *advice);

#endif
