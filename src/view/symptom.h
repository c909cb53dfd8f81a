/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_SYMPTOM_H
#define VIEW_SYMPTOM_H
/* Chooses the outcome whose cause `kubectl loden status` looks for. */

#include "view/overview.h"

/* An outcome that is not ok, and whose cause the agent does not know. It has no pointers, so it
 * outlasts the records. */
struct symptom {
	char node[KUBE_NAME_SIZE]; /* "" = there is none */
	enum outcome_id outcome;
	enum fault fault; /* FAULT_NONE = the agent has lost too few probes to report one */

	struct ip from, to; /* of the failed probe; `to` unset = nothing may be sent */
	uint16_t port;
	bool is_udp;

	struct ip peer;			/* the lost node; unset = none */
	char peer_name[KUBE_NAME_SIZE]; /* "" = not known */
	bool is_proxy_down;		/* kube-proxy fails its health check on this node */
	bool is_unreachable;		/* the agent was queried, and has not answered */
};

/* Returns the symptom of the worst node on which traffic fails, or an empty one if that node's
 * agent has already proven the cause. If no traffic fails, it may return a suspected wrong
 * clusterDNS; `to` is then the address that pods query. If no node has a fault, a lost probe
 * counts, too. */
struct symptom symptom_choose(const struct overview *o);

#endif
