/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_NETPOL_RECHECK_H
#define AGENT_NETPOL_RECHECK_H
/* Judges all tracked connections again after pods or policies have changed. It ends those that are
 * now denied, by setting NETPOL_ENDED in their conntrack mark. In audit mode, denied connections
 * are only reported.
 *
 * A recheck reads conntrack in slices of 0.2 ms between other events, with fixed memory. A change
 * during a recheck does not restart the recheck, but requests another one. The next recheck waits
 * 50 times the CPU time of the last one, between 0.25 and 30 s. While ClusterNetworkPolicies are
 * audited, a recheck is also requested every 10 s.
 *
 * This module also deletes the old connections of a reused address (core/netpol/reused.h), in
 * slices. The CNI plugin waits for this deletion, as it waits for the policy rules. */

#include "agent/fast/fast.h"
#include "agent/netpol/log.h"

struct netpol_recheck;

/* Creates the module, and never returns NULL. It borrows all arguments. */
struct netpol_recheck *netpol_recheck_new(struct loop *loop, struct netpol *np,
					  struct fast_agent *fast, struct netpol_log *log);
void netpol_recheck_free(struct netpol_recheck *n);

/* Schedules a recheck if one is requested. Call it after each event; it takes O(1). */
void netpol_recheck_follow(struct netpol_recheck *n);
/* Implements netpol_agent_start_pod(). */
bool netpol_recheck_forget(struct netpol_recheck *n, const struct netpol_item *pod);
void netpol_recheck_conditions(const struct netpol_recheck *n, struct conditions *ret);

#endif
