/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_REACH_FORWARD_PROBE_H
#define AGENT_REACH_FORWARD_PROBE_H
/* Sends probes along the forwarding path of pod traffic (core/reach/forward_probe.h), and reports
 * the results to the planner. The module's timer fires only while probes get lost. */

#include "agent/reach/reach.h"
#include "core/reach/forward_probe.h"
#include "core/reach/reach.h"

struct forward_probe_agent {
	struct probe_veth *probe_veth;
	struct loop *loop;
	struct planner *planner;
	reach_agent_fn *fn; /* gets EVENT_FORWARD_PROBE */
	void *arg;
	/* Private. */
	struct loop_watch *timer;
	struct forward_probe path;
	struct ip peer[IPV__COUNT]; /* the peer address that this round probes */
	struct reach_pods told;
};

/* The caller must have set the members before "Private". */
void forward_probe_agent_open(struct forward_probe_agent *a);
void forward_probe_agent_close(struct forward_probe_agent *a);
/* Sends the probes if they are due. Call it when a round of core/reach/reach.h has begun. */
void forward_probe_agent_round(struct forward_probe_agent *a, const struct reach *r);

#endif
