/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_LIVENESS_ROUTE_H
#define WIRE_NL_LIVENESS_ROUTE_H
/* One of the two kernel routes of a liveness route (model/liveness_route.h). A dump lists the route
 * on the pod's link first, and then the marker route. */

#include "model/liveness_route.h"
#include "wire/nl/rt.h"

struct nl_liveness_route {
	struct ip shadow;
	/* The index of the pod's link. The marker route outlives the link, and stores this index in
	 * its metric. */
	uint32_t ifindex;
	bool marker;
};

bool nl_liveness_route_dump(struct nl_buf *b, bool v6, uint32_t seq);
/* Decodes a liveness route. Returns 0, NL_NOT_OURS or -EBADMSG. */
int nl_liveness_route_decode(const struct nl_msg *m, const struct nl_ours *ours,
			     struct nl_liveness_route *ret);
bool nl_liveness_route_add(struct nl_buf *b, const struct nl_liveness_route *w, uint32_t seq);
/* Deletes a liveness route. w->ifindex must match only for a marker route. */
bool nl_liveness_route_del(struct nl_buf *b, const struct nl_liveness_route *w, uint32_t seq);

#endif
