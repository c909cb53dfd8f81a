/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETPOL_NETPOL_STATUS_H
#define MODEL_NETPOL_NETPOL_STATUS_H
/* What the status reports about policies. */

#include "model/netpol/netpol.h"

/* Why packets are dropped. */
enum netpol_drop {
	NETPOL_DROP_IN = NETPOL_IN,
	NETPOL_DROP_OUT = NETPOL_OUT,
	NETPOL_DROP_ADDRESS,   /* the packet is not from or to the pod's own address */
	NETPOL_DROP_ENDED,     /* a policy change has forbidden the packet's connection */
	NETPOL_DROP_MULTICAST, /* a multicast packet for a pod that does not allow all ingress */
	NETPOL_DROP__COUNT,
};

extern const char *const netpol_drop_names[NETPOL_DROP__COUNT];

struct netpol_status {
	enum netpol_mode mode;
	/* Auditing has stopped for lack of memory, or because the API server refuses a list. */
	bool stopped;
	bool known;	 /* the agent has completely listed all objects that policies need */
	bool in_force;	 /* the kernel has the policy rules, and the agent receives updates */
	bool is_stale;	 /* the kernel has the policy rules, but the agent receives no updates */
	uint64_t lag_ms; /* the age of the oldest change that the kernel does not have yet */
	size_t n_policies, n_isolated;
	unsigned others; /* a bit for each entry of fw_enforcers[] that has rules on this node */
	/* Dropped packets, by reason. In audit mode, the packets that would have been dropped. */
	uint64_t n_dropped[NETPOL_DROP__COUNT];

	/* ClusterNetworkPolicies: */
	enum netpol_mode cluster_mode; /* as configured; `mode` limits its effect */
	bool cluster_unknown; /* ClusterNetworkPolicies are not listed, so more may exist */
	size_t n_cluster_policies;
	uint64_t n_audited; /* connections that audited ClusterNetworkPolicies would have denied */
};

#endif
