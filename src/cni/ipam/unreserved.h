/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_IPAM_UNRESERVED_H
#define CNI_IPAM_UNRESERVED_H
/* Finds addresses that running pods have without a reservation. Deleting the reservations is common
 * advice for a full range.
 *
 * A reservation tells the name of its pod's veth (core/cni/plan.h). The kernel is asked only about
 * the other veths, such as those of the reference plugins or of Docker. A cache beside the
 * reservations lets later ADDs skip a veth while its address is reserved, or if it belongs to
 * another network. So a normal ADD pays for no more than a list of names.
 *
 * A skipped veth can change its address. So if the node routes the chosen address to the bridge of
 * such a veth, it sends one ARP request or neighbour solicitation. A reply only invalidates the
 * cache, because any pod can send one. */

#include "cni/call.h"
#include "os/reserve.h"

struct unreserved_request {
	const struct reserve *store;
	const struct ipam_set *set;
	size_t set_index;
	const struct ip *wanted; /* NULL = any */
};

/* Adds such addresses to view->taken, and chooses a free one as ipam_choose() does. It ignores the
 * errors of its search, so they stop no pod. */
int unreserved_choose(const struct call *c, const struct unreserved_request *request,
		      struct reserve_view *view, struct cni_ip *ret, struct err *err);

#endif
