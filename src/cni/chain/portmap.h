/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CHAIN_PORTMAP_H
#define CNI_CHAIN_PORTMAP_H
/* Declarations shared by portmap.c, portmap_node.c and portmap_reference.c. */

#include "cni/call.h"
#include "cni/pod.h"
#include "core/cni/hostports.h"

/* ---- portmap_node.c: queries about the node; `p` must be open ---- */

/* Stores in `r` the route to the pod of the set element `of`. A guard element has no pod, so `r`
 * then describes the element's interface. Returns false if there is no route to the pod. On entry,
 * `r` may hold the route of another pod. That saves a lookup if both pods use the same interface,
 * as most do. */
bool portmap_route(struct pod *p, const struct hostport *of, struct hostports_route *r);
/* Returns the name of the pod's bridge if the pod's replies to other pods on that bridge bypass the
 * firewall, and otherwise NULL. NAT cannot restore the node's address in such replies. */
const char *portmap_bridge(struct pod *p, const struct call *c, const struct cidr *pod);
/* Lists the node's addresses for hostports_follow(), in two groups. One struct iface has the
 * addresses of kube-proxy's IPVS interface, and a second has all other addresses. */
int portmap_addresses(struct pod *p, bool v6, struct arena *a, struct ifaces *ret, struct err *err);

/* Removes the rules that the reference portmap plugin has made for this pod. Failures are ignored:
 * the leftover rules do no harm until another pod gets the port. */
void portmap_remove_reference(const char *network, const char *container_id, struct arena *a);

#endif
