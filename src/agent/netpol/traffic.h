/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_NETPOL_TRAFFIC_H
#define AGENT_NETPOL_TRAFFIC_H
/* Collects this node's traffic for `loden flows` and the status page: the connections that the
 * kernel tracks, and those that policies have recently denied. */

#include "agent/netpol/netpol.h"
#include "core/netpol/netpol.h"
#include "core/netpol/review.h"
#include "wire/status/page.h"

#define LIMIT_TRAFFIC_PACKETS 256
/* How many flows are kept beyond `limit` in struct traffic, for each pod and verdict. */
#define TRAFFIC_POD_SHARE     16

/* Single packets, from the drop log or a capture. */
struct traffic_packets {
	struct review_flow v[LIMIT_TRAFFIC_PACKETS];
	size_t n;
};

void traffic_add_packet(struct traffic_packets *p, const struct review_flow *packet);
/* Prints a line for each denied connection, for the socket: "FROM TO PROTOCOL PORT SECONDS". Drops
 * at a bridge port begin with "bridge from POD " or "bridge to POD ". POD is the pod's address. */
void traffic_print_denied(const struct netpol_agent *agent, FILE *out);
/* Reads the lines that traffic_print_denied() has written to `denied`, and adds a packet for each
 * line. Closes `denied`, which may be NULL. */
void traffic_add_denied(struct traffic_packets *p, FILE *denied);
/* Fills in the flow's `via` from the packets, and clears `snat` if it does not matter. `asked` is
 * the destination before DNAT. Unless `matched` is NULL, the flow's packets are marked in
 * `matched`. */
void traffic_place(const struct traffic_packets *p, const struct review *r, const struct ip *asked,
		   struct review_flow *f, bool *matched);

struct traffic {
	struct review *review;
	const struct traffic_packets *packets;
	bool (*wanted)(void *arg, const struct review_flow *f);
	void *arg;
	size_t limit;	      /* the most flows to collect, apart from TRAFFIC_POD_SHARE */
	uint64_t deadline_ms; /* 0 = none */
	bool enforced;	      /* the policy mode is `on` */
	/* Returns whether to leave out a closed connection. May be NULL. */
	bool (*is_past)(void *arg, const struct review_flow *f);
	/* Returns whether the pod uses the ptp plugin. Such pods share no multicast traffic. */
	bool (*is_ptp)(void *arg, const struct ip *pod);
	FILE *fast; /* lines of fast_agent_tell(), or NULL */

	struct review_flow *v; /* the collected flows, allocated from the review's arena */
	size_t n, room;
	size_t n_left_out; /* the number of connections and packets that did not fit */
};

/* Reads conntrack, and collects the wanted flows and packets in t->v. Returns 0 or -errno. */
int traffic_read(struct traffic *t, struct err *err);

struct traffic_picture {
	struct page_flows flows;
	uint64_t next_ms;
	review_node_fn *node; /* set by the caller */
	void *arg;
};

/* Returns the flows for the status page, or NULL while no policy exists. Reading many connections
 * is slow, so the last result is reused for a while. */
const struct page_flows *traffic_draw(struct traffic_picture *p, struct netpol *np,
				      const struct netpol_agent *agent);

#endif
