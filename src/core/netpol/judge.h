/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_JUDGE_H
#define CORE_NETPOL_JUDGE_H
/* Evaluates policies directly: it gives the verdict on one connection, with the reason. The log,
 * the recheck and the commands use it. The engine uses the same tests for selectors and ports,
 * judge_matches() and judge_port(), and tests/quick/model checks that both agree. */

#include "core/netpol/store.h"

/* A pod, with the policies that select it. It points into the store. */
struct judge_pod {
	const struct netpol_item *item;	     /* NULL = its Pod is unknown: it is isolated */
	const struct netpol_item **policies; /* ClusterNetworkPolicies last, in their order */
	size_t n_policies;
	bool isolated[NETPOL_DIRECTION__COUNT]; /* by a NetworkPolicy, or by a Deny */
	/* A rule allows all peers and ports, and no Deny precedes it. */
	bool has_empty_rule[NETPOL_DIRECTION__COUNT];
	/* The exceeded limit, if any. The policies then isolate the pod, but allow nothing. */
	enum netpol_limit over;
	/* The policy that is over the limit; NULL = the Pod itself is. */
	const struct netpol_item *culprit;
	bool by_namespace[NETPOL_DIRECTION__COUNT]; /* a NetworkPolicy isolates it */
	/* It is isolated, and has ClusterNetworkPolicy rules that must be evaluated. */
	bool tiered[NETPOL_DIRECTION__COUNT];
	bool audits; /* ClusterNetworkPolicies select it, but are not enforced */
};

/* Returns whether this policy of the pod is enforced, and not only audited. */
static inline bool judge_enforces(const struct judge_pod *pod, const struct netpol_item *policy)
{
	return !pod->audits || policy->kind == NETPOL_POLICY;
}

/* Returns whether the policy's rules in this direction can change what is enforced for the pod. */
bool judge_uses(const struct judge_pod *pod, const struct netpol_item *policy,
		enum netpol_direction d);

static inline bool judge_allows_all(const struct judge_pod *pod, enum netpol_direction d)
{
	return !pod->isolated[d] || (pod->has_empty_rule[d] && !pod->over);
}

/* The policies from which judge_pod() selects. */
struct judge_policies {
	const struct netpol_item **v; /* by namespace and name */
	size_t n;
	const struct netpol_item **cluster; /* in their order */
	size_t n_cluster;
	const struct store *store; /* for the labels of namespaces */
};

/* Returns all policies of the store, sorted. */
struct judge_policies judge_policies(const struct store *s, struct arena *a);
/* Finds the policies that select a pod, and the directions in which they isolate it. */
struct judge_pod judge_pod(const struct judge_policies *all, const struct netpol_item *item,
			   struct arena *a);

/* The other end of a connection. */
struct judge_peer {
	struct ip ip;
	const struct netpol_profile *profile; /* NULL = the peer is not a pod */
	const char *namespace_labels;	      /* NULL = unknown: only an empty selector matches */
	const struct netpol_profile *node;    /* NULL = `ip` is not the address of a Node */
	/* The address is in the pod network, and its labels are unknown. It may be any pod. */
	bool unknown;
};

/* Describes the peer at an address. `pod` is the Pod with that address, or NULL. */
struct judge_peer judge_peer(const struct store *s, const struct ip *ip,
			     const struct netpol_item *pod);

/* Returns whether one entry of a rule's `from` or `to` matches the peer. `namespace` is the
 * policy's. A new kind of peer is added here (core/netpol/overview.h). */
bool judge_matches(const struct netpol_peer *p, const char *namespace,
		   const struct judge_peer *peer);
/* Stores a rule's port in `ret`, and resolves its name at the connection's destination, `target`.
 * Returns false if the port is invalid, or if the destination has no port of that name. */
bool judge_port(const struct netpol_port *p, const struct netpol_profile *target,
		struct netpol_port *ret);

struct judge_reason {
	enum judge_verdict {
		JUDGE_OPEN, /* no NetworkPolicy isolates the pod, and no rule of a tier decides */
		JUDGE_AUDITED, /* it passes, but `rule` of `policy` would deny it */
		JUDGE_ALLOWED, /* by `rule` of `policy` */
		/* All others deny. */
		JUDGE_OTHER_PORT, /* `rule` allows the peer, but on other ports */
		JUDGE_OTHER_PEER, /* `rule` allows the port, but to other peers */
		JUDGE_NO_RULE, /* no rule allows the peer or the port; `rule` may be the closest */
		JUDGE_UNKNOWN_POD,
		JUDGE_TOO_LARGE,
		JUDGE_NO_NAMESPACE,
		JUDGE_DENIED, /* by `rule` of `policy`, which is a ClusterNetworkPolicy */
	} verdict;

	const struct netpol_item *policy;
	size_t rule;			/* from 0 */
	const struct netpol_peer *near; /* the peer of `rule` that comes closest to matching */
	/* Hints for explaining a denial: */
	uint8_t other_protocol; /* `rule` has the port number for this protocol; 0 = none */
	bool other_family;	/* `rule` has blocks, but none of the peer's family */
	bool no_rules;		/* the pod has no rules in this direction */
	bool unknown_peer;	/* `rule` denies it only because the peer may be any pod */
	/* The policy whose Pass in the tier Admin has matched; NULL = none. */
	const struct netpol_item *passed_by;
	size_t pass_rule;
};

/* JUDGE_MAY_MATCH means that the result depends on something unknown, such as missing labels. Such
 * a rule is applied only if that allows less traffic. */
enum judge_match {
	JUDGE_MISSES,
	JUDGE_MAY_MATCH,
	JUDGE_MATCHES,
};

/* Tests a selector against labels, which may be unknown. */
enum judge_match judge_match_labels(const char *selector, const char *labels);

/* Returns whether the verdict is a Deny of the tier Admin, which no NetworkPolicy can override. */
static inline bool judge_is_final(const struct judge_reason *r)
{
	return r->verdict == JUDGE_DENIED && r->policy->policy->cluster.tier == NETPOL_TIER_ADMIN;
}

static inline bool judge_denies(const struct judge_reason *r)
{
	return r->verdict > JUDGE_ALLOWED;
}

/* Judges a connection at one of its ends. A connection must be allowed both for NETPOL_OUT at its
 * source and for NETPOL_IN at its destination. The caller handles the exception that a node always
 * reaches its own pods. */
struct judge_reason judge_flow(const struct judge_pod *pod, enum netpol_direction d,
			       const struct judge_peer *peer, const struct netpol_flow *flow);

#endif
