/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_PTP_PODS_H
#define DIAG_OS_NODE_PTP_PODS_H
/* Lists the pods of the ptp plugin on this node (model/port.h), for doctor and why. Each of their
 * addresses gets a fact:
 *
 *	ptp/10.244.1.5 dev veth1a2b3c4d gateway 10.244.1.1
 *	ptp/10.244.1.6 dev veth5e6f7a8b gateway 10.244.1.1 unrouted
 *
 * "unrouted" means that the main table has no route to the address through that interface.
 */

#include "model/health/facts.h"
#include "os/ports.h"

/* Returns the pods that the ptp plugin has connected. The list is read once in each process. */
const struct ports_list *ptp_pods(void);
/* Returns the ifindex of the node's end of the veth of the pod with this address; 0 = no ptp pod
 * has the address. */
uint32_t ptp_pods_link(const struct ip *ip);

void ptp_pods_collect(struct text *facts);

#endif
