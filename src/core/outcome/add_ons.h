/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_ADD_ONS_H
#define CORE_OUTCOME_ADD_ONS_H
/* Checks two add-ons on this node: kube-proxy, and the pods of cluster DNS. Probes of a Service
 * cannot replace these checks. They succeed with stale rules of kube-proxy, and cannot show that a
 * policy denies DNS to all pods.
 *
 * OBSERVATION_FAILURES failures in a row are a fault. A node may have no kube-proxy on purpose. So
 * a missing reply counts only if kube-proxy has answered since the node booted, or its pod is
 * unready.
 */

#include "core/outcome/observation.h"
#include "model/health/status.h"
#include "model/health/worked.h"

/* What one round has observed. */
struct add_ons_round {
	enum service_reply proxy;
	bool has_proxy_worked;
	bool is_proxy_pod_unready;
	char deniers[200]; /* the policies that deny DNS (core/outcome/dns_denial.h); "" = none */
};

/* A zeroed struct is a valid initial state. */
struct add_ons {
	struct add_ons_round last;
	/* The number of rounds in a row in which kube-proxy has failed, and in which DNS was
	 * denied. */
	unsigned n_proxy_failed, n_denied;
};

/* Records the results of a round, and returns the time from its start to the next round. */
uint64_t add_ons_take(struct add_ons *a, const struct add_ons_round *round);
/* Adds the conditions about kube-proxy and denied DNS. Call it after service_check_status(). */
void add_ons_status(const struct add_ons *a, const char *run_dir, struct status *s);

#endif
