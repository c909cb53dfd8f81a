/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_LIVENESS_ROUTE_H
#define WIRE_NL_LIVENESS_ROUTE_H
/* One of the two kernel routes of a liveness route (model/liveness_route.h). A dump lists the route
 * on the link before the marker. */

#include "model/liveness_route.h"
#include "wire/nl/rt.h"

struct nl_liveness_route {
	struct ip shadow;
	uint32_t ifindex; /* of the pod's link; a marker outlives it, and stores it in its metric */
	bool marker;
};

bool nl_liveness_route_dump(struct nl_buf *b, bool v6, uint32_t seq);
/* 0, NL_NOT_OURS or -EBADMSG. */
int nl_liveness_route_decode(const struct nl_msg *m, const struct nl_ours *ours,
			     struct nl_liveness_route *ret);
bool nl_liveness_route_add(struct nl_buf *b, const struct nl_liveness_route *w, uint32_t seq);
/* Deletes the route. Unless it is a marker, it is matched regardless of w->ifindex. */
bool nl_liveness_route_del(struct nl_buf *b, const struct nl_liveness_route *w, uint32_t seq);

#endif
