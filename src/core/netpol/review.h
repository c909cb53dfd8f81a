/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_REVIEW_H
#define CORE_NETPOL_REVIEW_H
/* Judges connections at both ends, for commands such as `loden why`. The store must have all
 * policies and Namespaces, and the pods at the ends of the connections. */

#include "core/netpol/judge.h"

/* Returns the name of the node with this address, or "". The name is valid until the next call. */
typedef const char *review_node_fn(void *arg, const struct ip *ip);

struct review {
	const struct store *store; /* must not change during the review */
	struct arena *a;
	struct judge_policies policies;
	/* Caches review_pod() by profile number. An entry whose `item` is NULL is not computed
	 * yet. */
	struct judge_pod *pods;
	review_node_fn *node; /* returns the node names for review_rows(); may be NULL */
	void *arg;
	/* The remaining fields are for the verdicts on source addresses and multicast
	 * (core/netpol/packets.h). */
	struct cidr subnet[IPV__COUNT]; /* this node's pod subnet */
	const char *routers; /* the namespaces in which pods may be routers, one per line */
};

struct review review_begin(const struct store *s, struct arena *a);
/* Returns the pod with the policies that select it. The result is valid until the next call. */
const struct judge_pod *review_pod(struct review *r, const struct netpol_item *item);

struct review_flow {
	struct netpol_flow flow;
	/* The source is the destination's own node, which always reaches its pods. */
	bool from_node;
	/* The number of connections with this flow. 0 = only denied packets were seen. */
	size_t n;
	bool passed;	    /* the connections got replies, although policies are enforced */
	size_t n_fast;	    /* how many of the connections take the fast path */
	struct ip snat;	    /* the source address after SNAT; unset = no SNAT */
	uint16_t back_port; /* the source port; set only if local_pods_is_answer() is true */
	/* The address of the local pod that sends (NETPOL_OUT) or receives (NETPOL_IN) the packet.
	 * It is set only if the packet has a different address at that end. */
	struct ip via[NETPOL_DIRECTION__COUNT];
};

static inline bool review_has_via(const struct review_flow *f)
{
	return ip_is_set(&f->via[NETPOL_IN]) || ip_is_set(&f->via[NETPOL_OUT]);
}

/* The verdict on a connection. The arrays are indexed by direction: NETPOL_OUT is the source, and
 * NETPOL_IN the destination. */
struct review_verdict {
	bool denied;
	/* The connection would be denied if ClusterNetworkPolicies were enforced. */
	bool audited;
	const struct netpol_item *pod[NETPOL_DIRECTION__COUNT]; /* NULL = this end is not a pod */
	struct judge_reason reason[NETPOL_DIRECTION__COUNT];
	/* The pod whose bridge port drops the packet (NULL = none), and the packet's address that
	 * does not belong to this pod. */
	const struct netpol_item *port_of;
	struct ip foreign;
};

struct review_verdict review_judge(struct review *r, const struct review_flow *f);

/* Writes the verdict at both ends, for `loden why`. It writes nothing if no policy isolates an end.
 * `network` is the pod network in the flow's IP family. Returns whether policies deny the
 * connection even without SNAT. */
bool review_explain(struct review *r, const struct review_flow *f, const struct cidr *network,
		    struct text *t);

/* Describes the first denial on the connection's path, with one line each in `headline` and
 * `reason`. Writes nothing if the connection is allowed. */
void review_summarize(struct review *r, const struct review_flow *f, struct text *headline,
		      struct text *reason);

/* Returns the name of the ClusterNetworkPolicy that is the first to deny the connection, or whose
 * Accept rule in the tier Admin lets the connection reach its destination. Returns NULL if there is
 * no such policy. */
const char *review_cluster_policy(struct review *r, const struct review_flow *f);

/* A line of `loden flows`. Connections with the same names and the same port share a line. */
struct review_row {
	const char *from, *to, *port;
	size_t n, n_fast;
	bool denied;
	bool ended; /* the connections are denied now, but had passed before */
	const char *why;
	const struct review_flow *first;
	bool audited; /* enforcing ClusterNetworkPolicies would deny the connections */
};

/* Groups flows into rows sorted by name, and returns their number. It leaves out flows that have no
 * pod at either end. */
size_t review_rows(struct review *r, const struct review_flow *flows, size_t n,
		   struct review_row **ret);
/* Removes the rows that stand only for earlier drops, if the policies allow their traffic now.
 * Returns how many rows are left. */
size_t review_drop_past(struct review_row *rows, size_t n);

#endif
