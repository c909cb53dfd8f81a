/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_IPAM_UNRESERVED_H
#define CNI_IPAM_UNRESERVED_H
/* Finds addresses that running pods use without a reservation. That happens because deleting the
 * reservations is common advice for a full range.
 *
 * The name of a pod's veth follows from its reservation (core/cni/plan.h). So only the other veths
 * are inspected, such as those of the reference plugins or of Docker. A cache beside the
 * reservations lets later ADDs skip a veth while its address is reserved, or if it belongs to
 * another network. So a normal ADD only has to list the interface names.
 *
 * A skipped veth can change its address. So if the node routes the chosen address to the bridge of
 * a skipped veth, it sends one ARP request or neighbour solicitation. A reply only invalidates the
 * cache, because any pod can send one. */

#include "cni/call.h"
#include "os/reserve.h"

struct unreserved_request {
	const struct reserve *store;
	const struct ipam_set *set;
	size_t set_index;
	const struct ip *wanted; /* the requested address; NULL = any free address */
};

/* Adds the unreserved addresses to view->taken, and chooses a free address as ipam_choose() does.
 * Errors of the search are ignored, so they never keep a pod from starting. */
int unreserved_choose(const struct call *c, const struct unreserved_request *request,
		      struct reserve_view *view, struct cni_ip *ret, struct err *err);

#endif
