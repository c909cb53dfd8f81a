/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OUTBOUND_H
#define AGENT_OUTBOUND_H
/* Sends the packets that take a pod's way (core/reach/outbound.h), and tells the planner what
 * follows. It has wake-ups of its own only while these get lost. */

#include "agent/reach.h"
#include "core/reach/outbound.h"
#include "core/reach/reach.h"

struct outbound_agent {
	struct standin *standin;
	struct loop *loop;
	struct brain *brain;
	reach_agent_fn *fn; /* gets EVENT_OUTBOUND */
	void *arg;
	/* Private. */
	struct loop_watch *timer;

	struct outbound_side {
		struct outbound is;
		struct reach_peer peer;
		struct cidr own;
		uint32_t link; /* by which its packets should leave; 0 = no try is under way */
		enum outbound_seen seen;
	} of[IPV__COUNT];
	struct reach_pods pods;
	bool has_waited;
};

/* The caller has set the first members. */
void outbound_agent_open(struct outbound_agent *a);
void outbound_agent_close(struct outbound_agent *a);
/* A round of core/reach/reach.h has begun. */
void outbound_agent_round(struct outbound_agent *a, const struct reach *r);

#endif
