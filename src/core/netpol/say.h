/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_SAY_H
#define CORE_NETPOL_SAY_H
/* Writes verdicts as text. Names are not escaped, because the decoders accept only plain characters
 * in them. */

#include "core/netpol/local_pods.h"
#include "core/netpol/review.h"

/* Writes a pod as "shop/web", or the address if `pod` is NULL. */
void say_end(const struct netpol_item *pod, const struct ip *ip, struct text *t);
/* Writes a policy as "db", or as "Admin/lan" if it is a ClusterNetworkPolicy. */
void say_policy(const struct netpol_item *policy, struct text *t);
/* Writes the policies that isolate the pod, such as "a,b,c,+2". */
void say_policies(const struct judge_pod *pod, enum netpol_direction d, struct text *t);
/* Writes a rule, such as "egress rule 2 (no-lan) of ClusterNetworkPolicy lan (tier Admin, priority
 * 10)". */
void say_rule(const struct netpol_item *policy, enum netpol_direction d, size_t rule,
	      struct text *t);
/* Writes the policies behind a denial: "Admin/lan", or the NetworkPolicies that isolate the pod. */
void say_deniers(const struct judge_pod *pod, enum netpol_direction d, const struct judge_reason *r,
		 struct text *t);
/* Writes a reason, such as "ingress rule 1 of shop/db allows this source, but not this port". */
void say_reason(const struct judge_reason *r, enum netpol_direction d, struct text *t);

/* Writes a line for each reason why `pod` does not match r->near, which must not be NULL. */
void say_gap(const struct judge_reason *r, const struct store *s, const struct netpol_item *pod,
	     struct text *t);

struct say_names {
	const struct local_pods *own;
	review_node_fn *node; /* returns the name of a node by its address; may be NULL */
	void *arg;
	/* The address of a pod that is not in the store, and is named `peer_name`. May be NULL. */
	const struct ip *peer;
	const char *peer_name;
};

/* Writes the fields of a log line for a denied connection. */
void say_denied(const struct say_names *names, const struct netpol_flow *flow,
		const struct local_pods_verdict *v, struct text *t);
/* Writes the fields of a log line for a packet that the address check has denied. Returns false if
 * the packet's interface is not known, or if the packet would pass now. */
bool say_bridge_denied(const struct say_names *names, const struct netpol_packet *packet,
		       struct text *t);

#endif
