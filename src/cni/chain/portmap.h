/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CHAIN_PORTMAP_H
#define CNI_CHAIN_PORTMAP_H
/* Declarations shared by portmap.c, portmap_node.c and portmap_reference.c. */

#include "cni/call.h"
#include "cni/pod.h"
#include "core/cni/hostports.h"

/* ---- portmap_node.c: queries about the node; `p` must be open ---- */

/* Finds the route to an element's pod, or describes the interface of a guard element. Returns false
 * if there is no route to the pod. `r` may hold the route of another pod, which saves a lookup if
 * both use the same interface, as most do. */
bool portmap_route(struct pod *p, const struct hostport *of, struct hostports_route *r);
/* Returns the bridge on which the pod's replies to its neighbours bypass the firewall, so that NAT
 * cannot restore the node's address in them; NULL = none. */
const char *portmap_bridge(struct pod *p, const struct call *c, const struct cidr *pod);
/* Lists the node's addresses for hostports_follow(), as two interfaces: kube-proxy's IPVS
 * interface, and one with all other addresses. */
int portmap_addresses(struct pod *p, bool v6, struct arena *a, struct ifaces *ret, struct err *err);

/* Removes the rules that the reference plugin has made for this pod. Failures are ignored: the
 * leftover rules do no harm until another pod gets the port. */
void portmap_remove_reference(const char *network, const char *container_id, struct arena *a);

#endif
