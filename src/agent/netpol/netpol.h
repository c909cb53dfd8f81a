/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_NETPOL_NETPOL_H
#define AGENT_NETPOL_NETPOL_H
/* What the agent does for NetworkPolicies beside reconciliation: it logs denied connections,
 * ends those that a change has forbidden, and saves what it knows in <state-dir>/policies. */

#include <stdio.h>

#include "agent/fast/fast.h"
#include "agent/source.h"
#include "core/netpol/review.h"
#include "model/condition.h"

#define NETPOL_SAVED_NAME "policies"
/* In the run directory, in the same format: the local pods. One that matters to no rule causes no
 * write to the disk, but an agent that restarts without the API server must know it. */
#define NETPOL_PODS_NAME  "pods"
#define NETPOL_AUDIT_NAME "audit-count" /* agent/netpol/log.h */

struct netpol_agent;

/* `new_pods` is the text for other nodes (core/netpol/early.h). */
typedef void netpol_announce_fn(void *arg, const char *new_pods);

struct netpol_agent_calls {
	source_event_fn *event;
	review_node_fn *node;
	netpol_announce_fn *announce;
	void *arg;
	struct fast_agent *fast; /* it must hear of connections that have ended */
	const char *(*pod)(void *arg, const struct ip *ip); /* see kube_lookup_pod() */
	/* For each packet of the drop log, before its rate limit. */
	void (*denied)(void *arg, const struct netpol_packet *packet, bool enforced);
};

/* All but `c` is borrowed. Never NULL. */
struct netpol_agent *netpol_agent_new(struct loop *loop, const struct opts *o, struct planner *pl,
				      const struct netpol_agent_calls *c);
/* Saves what has changed. NULL is fine. */
void netpol_agent_free(struct netpol_agent *n);

/* Call it after each event. O(1). */
void netpol_agent_follow(struct netpol_agent *n);
/* Call it with id and addresses of a pod that is admitted. Deletes their old connections
 * (core/netpol/reused.h). False: that is under way, so call it again before the pod starts. */
bool netpol_agent_start_pod(struct netpol_agent *n, const struct netpol_item *pod);
/* Reports the saved state, if there is one. */
void netpol_agent_load(struct netpol_agent *n);
/* Appends lines for `loden status`. */
void netpol_agent_conditions(const struct netpol_agent *n, struct conditions *ret);
/* The i-th of the connections that were denied last. False: there are no more. */
bool netpol_agent_denied(const struct netpol_agent *n, size_t i, struct review_flow *ret,
			 uint64_t *ret_age_s);
/* Removes the policy rules, for a rollback (agent/handover.h). */
void netpol_agent_give_up(struct netpol_agent *n);

#endif
