/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_PLAN_PTP_H
#define CORE_CNI_PLAN_PTP_H
/* Plans a veth pair between a pod and the host, without a bridge.
 *
 * The host's end has the gateway's address, and a route to the pod. In the pod, the subnet leads
 * through the gateway: no other pod is on this link. All pods of a network have the same gateway.
 */

#include "core/cni/plan.h"

struct cni_plan_ptp {
	const char *ifname;
	const char *host_name;	       /* the name of the veth's end on the host */
	const char *sandbox;	       /* the unchanged value of CNI_NETNS */
	const struct cni_result *ipam; /* the IPAM plugin's result; each address needs a gateway */
	uint32_t mtu_bytes;
	struct mac random[CNI_PLAN_LINK__COUNT];
};

/* Indexes of the interfaces in the ptp plugin's CNI result. */
enum {
	CNI_PLAN_PTP_HOST,
	CNI_PLAN_PTP_POD,
	CNI_PLAN_PTP__COUNT,
};

/* Plans the attachment. Returns 0 or -EINVAL. The plan is allocated in `a`, and borrows the strings
 * of `in`. */
int cni_plan_ptp_attach(const struct cni_plan_ptp *in, struct arena *a, struct cni_plan *ret,
			struct err *err);

#endif
