/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_LIVENESS_ROUTE_H
#define MODEL_LIVENESS_ROUTE_H
/* A liveness route lets policy rules detect that the interface of an isolated pod is gone, even
 * while no agent runs.
 *
 * It consists of two routes in the table local, both to the shadow of the pod's address. They never
 * forward or deliver a packet. The first route is on the pod's interface, and the kernel deletes it
 * with that interface. A lookup then finds the second route, the marker, whose type means "gone".
 * So a pod without a liveness route stays isolated. */

#include "model/ip.h"

/* The shadow of an address is that address with its first bytes replaced: 0.x.y.z, or ff00:…. Linux
 * never accepts such an address. */
#define LIVENESS_ROUTE_HEAD_BYTES(v6) ((v6) ? 2u : 1u)
/* The first byte of a shadow address. In IPv6, the second byte is 0. */
#define LIVENESS_ROUTE_HEAD(v6)	      ((v6) ? 0xff : 0)
/* The marker's route type: RTN_PROHIBIT in IPv6, RTN_MULTICAST in IPv4. In IPv4, rules cannot see
 * RTN_PROHIBIT. */
#define LIVENESS_ROUTE_GONE(v6)	      ((v6) ? 8u : 5u)

struct liveness_route {
	struct ip shadow; /* the shadow of the pod's address; identifies the liveness route */
	uint32_t ifindex; /* the pod's interface; 0 = none, so only the marker route exists */
	/* The following fields are set only in routes read from the kernel. */
	bool gone;   /* the pod's link no longer exists */
	bool broken; /* one of the two routes is missing, or there is an extra route */
};

struct ip liveness_route_shadow(const struct ip *ip);
/* Returns whether `shadow` is the shadow of an address in this network. */
bool liveness_route_is_of(const struct ip *shadow, const struct cidr *network);

#endif
