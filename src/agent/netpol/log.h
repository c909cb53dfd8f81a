/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_NETPOL_LOG_H
#define AGENT_NETPOL_LOG_H
/* Logs the connections that NetworkPolicies deny, at a limited rate.
 *
 * In audit mode this module also corrects the kernel's count of denied traffic. It adds the
 * established connections that the mode `on` would end. It withholds the connections of a new pod
 * on another node until the Pod's status has its address. In the mode `on`, that node would
 * announce the address earlier (core/netpol/early.h).
 *
 * The kernel's counters outlive the agent. So once they include an allowed connection, the run
 * directory has a checkpoint: a line for ingress and one for egress, each with the corrected count
 * and the IPv4 and IPv6 counters that it covers. */

#include "agent/netpol/netpol.h"
#include "core/netpol/netpol.h"

struct netpol_log;

/* Creates the log, and never returns NULL. It copies `c`, and borrows the other arguments. */
struct netpol_log *netpol_log_new(struct loop *loop, const char *run_dir, struct planner *pl,
				  const struct netpol_agent_calls *c);
void netpol_log_free(struct netpol_log *n);

/* Adapts the log to the current mode and tables. Call it after each event; it takes O(1). */
void netpol_log_follow(struct netpol_log *n);
void netpol_log_begin_recheck(struct netpol_log *n);
/* Reports an established connection that a recheck in audit mode has found to be denied. Each
 * connection is counted only once. */
void netpol_log_established(struct netpol_log *n, const struct netpol_packet *first,
			    const struct netpol_flow *denied);
/* Reports a connection that an audited ClusterNetworkPolicy would deny. Each connection is counted
 * only once. */
void netpol_log_audited(struct netpol_log *n, const struct local_pods *own,
			const struct netpol_packet *first, const struct netpol_flow *denied);
void netpol_log_conditions(const struct netpol_log *n, struct conditions *ret);
/* Implements netpol_agent_denied(). */
bool netpol_log_denied(const struct netpol_log *n, size_t i, struct review_flow *ret,
		       uint64_t *ret_age_s);

#endif
