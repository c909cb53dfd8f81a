/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_ROUTE_MTU_H
#define CNI_ROUTE_MTU_H
/* Lowers the MTU of a new pod's routes after a change of backend. The pod's interface keeps the MTU
 * of the older pods on its bridge, and its routes get the backend's smaller MTU. */

#include "cni/call.h"

/* Sets the MTU on the pod interface's routes that have a gateway. The process stays in the pod's
 * namespace. Errors are ignored, because the pod then learns the MTU by ICMP. */
void route_mtu_set(const struct call *c, uint32_t mtu_bytes);

#endif
