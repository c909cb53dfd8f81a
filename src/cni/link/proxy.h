/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_LINK_PROXY_H
#define CNI_LINK_PROXY_H
/* Where local traffic is routed (core/cni/plan_bridge.h), the node answers neighbour solicitations
 * for its pods. For IPv4 that is one sysctl. For IPv6 the bridge needs a proxy entry for each pod.
 *
 * The entries follow the reservations of host-local. So DEL needs no address, and what a crash
 * leaves is put right by the next call. Our entries have the mark ROUTE_PROTO_LODEN.
 */

#include "cni/call.h"

/* After ADD or DEL of the plugin bridge. Does nothing unless the plan of some ADD has switched the
 * proxy on. Errors do not matter: only virtual machines need the entries. */
void proxy_follow(struct call *c);

#endif
