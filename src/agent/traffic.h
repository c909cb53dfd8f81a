/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_TRAFFIC_H
#define AGENT_TRAFFIC_H
/* Who talks to whom on this node, for `loden flows` and for the page: the connections that the
 * kernel tracks, and those that policies have denied lately. */

#include "agent/netpol.h"
#include "core/netpol/netpol.h"
#include "core/netpol/review.h"
#include "wire/page.h"

#define LIMIT_TRAFFIC_FLOWS 2000

struct traffic {
	struct arena *a;
	struct cidr subnet[IPV__COUNT]; /* of this node's pods */
	/* NULL = all flows. Else only those of these pods, and at most LIMIT_TRAFFIC_FLOWS. */
	const struct own *own;
	bool enforced; /* the mode is on */
	FILE *fast;    /* lines of fast_agent_tell(), or NULL */

	struct review_flow *v; /* in `a` */
	size_t n, room;
	bool cut;
};

/* `denied`: lines of netpol_agent_denied(), or NULL. 0 or -errno. */
int traffic_read(struct traffic *t, FILE *denied, struct err *err);

struct traffic_picture {
	struct page_flows flows;
	uint64_t next_ms;
	review_node_fn *node; /* set by the caller */
	void *arg;
};

/* What the page draws; NULL while no policy exists, because the agent then knows no pod. Many
 * connections take long to read, so the last picture serves for a while. */
const struct page_flows *traffic_draw(struct traffic_picture *p, struct netpol *np,
				      const struct netpol_agent *agent);

#endif
