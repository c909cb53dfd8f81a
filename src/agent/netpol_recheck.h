/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_NETPOL_RECHECK_H
#define AGENT_NETPOL_RECHECK_H
/* After a change of pods or policies, ends the established connections that are now denied. */

#include "agent/fast/fast.h"
#include "core/netpol/netpol.h"

struct netpol_recheck;

/* All is borrowed. Never NULL. */
struct netpol_recheck *netpol_recheck_new(struct loop *loop, struct netpol *np,
					  struct fast_agent *fast);
void netpol_recheck_free(struct netpol_recheck *n);

/* Call it after each event. O(1). */
void netpol_recheck_follow(struct netpol_recheck *n);
/* Deletes the connections of a reused address (core/netpol/reused.h). */
void netpol_recheck_forget(struct netpol_recheck *n, const struct ip ip[IPV__COUNT]);
void netpol_recheck_conditions(const struct netpol_recheck *n, struct conditions *ret);

#endif
