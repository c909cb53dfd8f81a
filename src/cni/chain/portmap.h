/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_CHAIN_PORTMAP_H
#define CNI_CHAIN_PORTMAP_H
/* Between portmap.c, portmap_node.c and portmap_reference.c. */

#include "cni/call.h"
#include "cni/pod.h"
#include "core/cni/hostports.h"

/* ---- portmap_node.c: asks the node. `p` is open. ---- */

/* Of an element's pod, or of a guard's link. False: there is no route to the pod. `r` may have
 * the route of another pod: most use the same link. */
bool portmap_route(struct pod *p, const struct hostport *of, struct hostports_route *r);
/* The bridge on which the pod answers its neighbours directly, so that the firewall cannot give
 * the answers the node's address; NULL = none. */
const char *portmap_bridge(struct pod *p, const struct call *c, const struct cidr *pod);
/* For hostports_follow(): the addresses of kube-proxy's link, and all others as those of one
 * link. */
int portmap_addresses(struct pod *p, bool v6, struct arena *a, struct ifaces *ret, struct err *err);

/* Removes what the reference's plugin has made for this pod. A failure leaves it there: without the
 * pod it does no harm until another pod gets the port. */
void portmap_remove_reference(const char *network, const char *container_id, struct arena *a);

#endif
