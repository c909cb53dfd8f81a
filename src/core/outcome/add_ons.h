/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_ADD_ONS_H
#define CORE_OUTCOME_ADD_ONS_H
/* Judges the add-ons that run on this node: kube-proxy, and the pods of cluster DNS. Probes of a
 * Service miss their faults, because stale rules and cluster names go on working.
 *
 * SERVICE_CHECK_LOSSES failures in a row are reported. What has not worked since the node booted
 * may be left out on purpose, so it is no fault. */

#include "core/outcome/service_check.h"

/* What one round has observed. */
struct add_ons_round {
	enum service_reply proxy, outside; /* of kube-proxy; of a DNS pod, for an outside name */
	bool has_proxy_worked, has_outside_worked;
	bool is_proxy_pod_unready;
	char dns_pod[NODE_POD_NAME_SIZE]; /* the one that was asked; "" = this node has none */
	char deniers[200];		  /* core/outcome/dns_denial.h; "" = none */
};

/* Zero is ready to use. */
struct add_ons {
	struct add_ons_round last;
	unsigned n_proxy_failed, n_outside_failed, n_denied; /* rounds in a row */
};

/* Returns whether an upstream server has answered. NXDOMAIN counts, because it may filter names. */
bool add_ons_is_resolved(enum service_reply outside);
/* Takes a round, and returns the time between its start and that of the next. */
uint64_t add_ons_take(struct add_ons *a, const struct add_ons_round *round);
/* Returns whether to ask for an outside name; `age_ms` is the time since the last such query. */
bool add_ons_is_outside_due(const struct add_ons *a, bool has_dns_pod, uint64_t age_ms);
/* Adds the conditions. Call it after service_check_status(). */
void add_ons_status(const struct add_ons *a, const char *run_dir, struct status *s);

#endif
