/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETPOL_NETPOL_STATUS_H
#define MODEL_NETPOL_NETPOL_STATUS_H
/* What the status reports about policies. */

#include "model/netpol/netpol.h"

/* Why packets are dropped. */
enum netpol_drop {
	NETPOL_DROP_IN = NETPOL_IN,
	NETPOL_DROP_OUT = NETPOL_OUT,
	NETPOL_DROP_ADDRESS,   /* it is not from or to the pod's own address */
	NETPOL_DROP_ENDED,     /* a change has forbidden its connection */
	NETPOL_DROP_MULTICAST, /* a copy for a pod that does not allow all ingress */
	NETPOL_DROP__COUNT,
};

extern const char *const netpol_drop_names[NETPOL_DROP__COUNT];

struct netpol_status {
	enum netpol_mode mode;
	bool stopped;	 /* NETPOL_AUDIT lacks memory, or the API server refuses a list */
	bool known;	 /* all lists are complete */
	bool in_force;	 /* the kernel has the policies' rules, and changes arrive */
	bool is_stale;	 /* the kernel has the policies' rules, but changes do not arrive */
	uint64_t lag_ms; /* the age of the oldest change that the kernel does not have yet */
	size_t n_policies, n_isolated;
	unsigned others; /* the set of fw_enforcers that have rules on this node */
	uint64_t n_dropped[NETPOL_DROP__COUNT]; /* in NETPOL_AUDIT: would have been dropped */

	/* ClusterNetworkPolicies: */
	enum netpol_mode cluster_mode; /* as configured; `mode` limits its effect */
	bool cluster_unknown;	       /* they are not listed, so more may exist */
	size_t n_cluster_policies;
	uint64_t n_audited; /* connections that they would have denied */
};

#endif
