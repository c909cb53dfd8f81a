/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_SYMPTOM_H
#define VIEW_SYMPTOM_H
/* Chooses the outcome whose cause `kubectl loden status` looks for. */

#include "view/overview.h"

/* An outcome that is not ok, and whose cause the agent does not know. The struct has no pointers,
 * so it stays valid after the node records are freed. */
struct symptom {
	char node[KUBE_NAME_SIZE]; /* the affected node; "" = there is no symptom */
	enum outcome_id outcome;
	/* FAULT_NONE = too few probes were lost for the agent to report a fault. */
	enum fault fault;

	/* The addresses of the failed probe. If `to` is unset, no packet may be sent to trace the
	 * symptom. */
	struct ip from, to;
	uint16_t port;
	bool is_udp;

	struct ip peer;			/* the unreachable node; unset = none */
	char peer_name[KUBE_NAME_SIZE]; /* "" = not known */
	bool is_proxy_down;		/* kube-proxy fails its health check on this node */
	bool is_unreachable;		/* the agent was queried, and has not answered */
};

/* Returns the symptom of the worst node on which traffic fails, or an empty symptom if that node's
 * agent has already proven the cause. If no traffic fails, the symptom may be a suspected wrong
 * clusterDNS, and `to` is then the address that pods query. If no node has a fault, a single lost
 * probe counts as a symptom. */
struct symptom symptom_choose(const struct overview *o);

#endif
