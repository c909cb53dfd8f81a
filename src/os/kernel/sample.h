/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_SAMPLE_H
#define OS_KERNEL_SAMPLE_H
/* Captures the headers of packets that pods send to a multicast or broadcast address, or with a
 * source address that is not their own. Conntrack does not record which pod has sent a packet. */

#include "base/err.h"
#include "model/netpol/netpol.h"
#include "os/ports.h"

#define SAMPLE_MS 1000

/* Called for each captured packet. `pod` is an address of the pod that has sent the packet. */
typedef void sample_fn(void *arg, const struct netpol_flow *flow, const struct ip *pod);

/* Captures packets for SAMPLE_MS, or returns at once if there is no pod on the bridge or in `ptp`.
 * Returns 0 or -errno. */
int sample_pods(const char *bridge, const struct ports_list *ptp,
		const struct cidr subnet[IPV__COUNT], sample_fn *fn, void *arg, struct err *err);

#endif
