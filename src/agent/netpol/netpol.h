/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_NETPOL_NETPOL_H
#define AGENT_NETPOL_NETPOL_H
/* Does the agent's work for NetworkPolicies besides reconciliation: it logs denied connections,
 * ends those that a change has forbidden, and saves the known objects (agent/netpol/saved.h). */

#include <stdio.h>

#include "agent/fast/fast.h"
#include "agent/source.h"
#include "core/netpol/review.h"
#include "model/health/condition.h"

/* The file with the checkpoint of the counts in audit mode (agent/netpol/log.h). */
#define NETPOL_AUDIT_NAME "audit-count"

struct netpol_agent;

/* Publishes `new_pods`, the annotation for other nodes (core/netpol/early.h). */
typedef void netpol_announce_fn(void *arg, const char *new_pods);

struct netpol_agent_calls {
	source_event_fn *event;
	review_node_fn *node;
	netpol_announce_fn *announce;
	void *arg;
	/* The fast path, whose permits are ended whenever a recheck ends connections. */
	struct fast_agent *fast;
	/* Returns the name of the remote pod with this address, as kube_lookup_pod() does. */
	const char *(*pod)(void *arg, const struct ip *ip);
	/* Called for each packet of the drop log, before the log's rate limit applies. */
	void (*denied)(void *arg, const struct netpol_packet *packet, bool enforced);
	/* Checks whether a policy selects any pod, as kube_subjects_ask() does. */
	uint64_t (*subjects)(void *arg, const struct netpol_subject *subject);
};

/* Creates the module, and never returns NULL. It copies `c`, and borrows the other arguments. */
struct netpol_agent *netpol_agent_new(struct loop *loop, const struct opts *o, struct planner *pl,
				      const struct netpol_agent_calls *c);
/* Saves unsaved changes, and frees the module. It accepts NULL. */
void netpol_agent_free(struct netpol_agent *n);

/* Schedules the rechecks, announcements and saves that are due. Call it after each event; O(1). */
void netpol_agent_follow(struct netpol_agent *n);
/* Deletes the old connections of an admitted pod's addresses (core/netpol/reused.h). Returns false
 * while the deletion is under way. Then call this function again before the pod starts. */
bool netpol_agent_start_pod(struct netpol_agent *n, const struct netpol_item *pod);
/* Passes the saved state to the planner, as netpol_saved_load() does. */
void netpol_agent_load(struct netpol_agent *n, bool is_first_start);
/* Appends the conditions for `loden status`. */
void netpol_agent_conditions(const struct netpol_agent *n, struct conditions *ret);
/* Stores the i-th of the recently denied connections in `ret`. Returns false after the last. */
bool netpol_agent_denied(const struct netpol_agent *n, size_t i, struct review_flow *ret,
			 uint64_t *ret_age_s);
/* Removes the policy rules, for a rollback (agent/handover.h). */
void netpol_agent_give_up(struct netpol_agent *n, const char *why);

#endif
