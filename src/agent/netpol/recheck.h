/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_NETPOL_RECHECK_H
#define AGENT_NETPOL_RECHECK_H
/* After a change of pods or policies, ends the established connections that are now denied; an
 * audit reports them instead. It reads conntrack in short slices between other events. */

#include "agent/fast/fast.h"
#include "agent/netpol/log.h"

struct netpol_recheck;

/* All is borrowed. Never NULL. */
struct netpol_recheck *netpol_recheck_new(struct loop *loop, struct netpol *np,
					  struct fast_agent *fast, struct netpol_log *log);
void netpol_recheck_free(struct netpol_recheck *n);

/* Call it after each event. O(1). */
void netpol_recheck_follow(struct netpol_recheck *n);
/* See netpol_agent_start_pod(). */
bool netpol_recheck_forget(struct netpol_recheck *n, const struct netpol_item *pod);
void netpol_recheck_conditions(const struct netpol_recheck *n, struct conditions *ret);

#endif
