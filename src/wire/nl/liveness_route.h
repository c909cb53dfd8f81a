/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_LIVENESS_ROUTE_H
#define WIRE_NL_LIVENESS_ROUTE_H
/* The two routes of a liveness route (model/liveness_route.h). A dump has the one on the link
 * first. */

#include "model/liveness_route.h"
#include "wire/nl/rt.h"

struct nl_liveness_route {
	struct ip shadow;
	uint32_t ifindex; /* a marker has it in its metric, and so knows which link it outlives */
	bool marker;
};

bool nl_liveness_route_dump(struct nl_buf *b, bool v6, uint32_t seq);
/* 0, NL_NOT_OURS or -EBADMSG. */
int nl_liveness_route_decode(const struct nl_msg *m, const struct nl_ours *ours,
			     struct nl_liveness_route *ret);
bool nl_liveness_route_add(struct nl_buf *b, const struct nl_liveness_route *w, uint32_t seq);
/* A route on a link goes whatever link that is. */
bool nl_liveness_route_del(struct nl_buf *b, const struct nl_liveness_route *w, uint32_t seq);

#endif
