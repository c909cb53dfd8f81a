/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_LIVENESS_ROUTE_H
#define MODEL_LIVENESS_ROUTE_H
/* A liveness route tells the rules of policies that the link of an isolated pod is gone, without an
 * agent.
 *
 * It is two routes of the table local, to the shadow of the pod's address. No packet is forwarded
 * or delivered by them. The first route is on the pod's link, and dies with it. Then a lookup finds
 * the second one, the marker, whose type says "gone". So without a liveness route a pod stays
 * closed. */

#include "model/ip.h"

/* A shadow is the address with other first bytes: 0.x.y.z, or ff00:…, which Linux never accepts. */
#define LIVENESS_ROUTE_HEAD_BYTES(v6) ((v6) ? 2u : 1u)
#define LIVENESS_ROUTE_HEAD(v6)	      ((v6) ? 0xff : 0) /* its first byte; a second one is 0 */
/* The marker's type: RTN_PROHIBIT, RTN_MULTICAST. Rules do not see the first in IPv4. */
#define LIVENESS_ROUTE_GONE(v6)	      ((v6) ? 8u : 5u)

struct liveness_route {
	struct ip shadow; /* key */
	uint32_t ifindex; /* of the pod's link; 0 = it has none, so there is only the marker */
	/* Have only: */
	bool gone;   /* the link is */
	bool broken; /* a route is missing, or one too many is there */
};

struct ip liveness_route_shadow(const struct ip *ip);
/* Is it the shadow of an address of this network? */
bool liveness_route_is_of(const struct ip *shadow, const struct cidr *network);

#endif
