/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_LINK_PROXY_H
#define CNI_LINK_PROXY_H
/* Where local traffic is routed (core/cni/plan_bridge.h), the node answers neighbour solicitations
 * for its pods. For IPv4, one sysctl turns on proxy ARP. For IPv6 the bridge needs a proxy entry
 * for each pod.
 *
 * The entries are kept in sync with the reservations of host-local. So DEL needs no address, and
 * the next call cleans up after a crash. Our entries have the mark ROUTE_PROTO_LODEN. */

#include "cni/call.h"

/* Updates the bridge's IPv6 neighbour proxy entries after an ADD or DEL of the bridge plugin. Does
 * nothing unless some ADD has turned proxy_ndp on. Errors are ignored, because only virtual
 * machines need the entries. */
void proxy_follow(struct call *c);

#endif
