/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_JUDGE_H
#define CORE_NETPOL_JUDGE_H
/* Evaluates policies directly, and returns the verdict on one connection with its reason. The log,
 * the recheck of connections and the commands use this module. The engine shares judge_matches()
 * and judge_port() with it, and tests/quick/model checks that the engine reaches the same
 * verdicts. */

#include "core/netpol/store.h"

/* A pod, with the policies that select it. The pointers refer to items of the store. */
struct judge_pod {
	/* NULL = the Pod object is unknown, so the pod is isolated. */
	const struct netpol_item *item;
	/* NetworkPolicies first, then ClusterNetworkPolicies in the order of evaluation. */
	const struct netpol_item **policies;
	size_t n_policies;
	/* A NetworkPolicy or a Deny rule isolates the pod in this direction. */
	bool isolated[NETPOL_DIRECTION__COUNT];
	/* A rule allows all peers and ports, and no Deny precedes it. */
	bool has_empty_rule[NETPOL_DIRECTION__COUNT];
	/* The limit that the pod or its policies exceed, if any. The policies then isolate the pod,
	 * but allow nothing. */
	enum netpol_limit over;
	/* If `over` is set: the policy to blame. NULL = the cause is the Pod or its Namespace. */
	const struct netpol_item *culprit;
	bool by_namespace[NETPOL_DIRECTION__COUNT]; /* a NetworkPolicy isolates the pod */
	/* The pod is isolated in this direction, and has ClusterNetworkPolicy rules to evaluate. */
	bool tiered[NETPOL_DIRECTION__COUNT];
	bool audits; /* ClusterNetworkPolicies select the pod, but are only audited */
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
	const struct netpol_item **v; /* NetworkPolicies, sorted by namespace and name */
	size_t n;
	const struct netpol_item **cluster; /* ClusterNetworkPolicies, in evaluation order */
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
	/* NULL = the labels are unknown, so only an empty namespaceSelector matches. */
	const char *namespace_labels;
	const struct netpol_profile *node; /* NULL = `ip` is not the address of a Node */
	/* The address is in the pod network, but the labels of its pod are unknown. So the peer may
	 * be any pod. */
	bool unknown;
};

/* Describes the peer at an address. `pod` is the Pod with that address, or NULL. */
struct judge_peer judge_peer(const struct store *s, const struct ip *ip,
			     const struct netpol_item *pod);

/* Returns whether one entry of a rule's `from` or `to` matches the peer. `namespace` is the
 * namespace of the rule's policy. To add a kind of peer, extend this function
 * (core/netpol/overview.h). */
bool judge_matches(const struct netpol_peer *p, const char *namespace,
		   const struct judge_peer *peer);
/* Copies the rule's port `p` to `ret`. A named port is resolved at `target`, the connection's
 * destination. Returns false if the port is invalid, or if `target` has no port of that name. */
bool judge_port(const struct netpol_port *p, const struct netpol_profile *target,
		struct netpol_port *ret);

struct judge_reason {
	enum judge_verdict {
		/* Allowed: no NetworkPolicy isolates the pod, and no ClusterNetworkPolicy rule
		 * decides. */
		JUDGE_OPEN,
		JUDGE_AUDITED, /* allowed, but the audited `rule` of `policy` would deny it */
		JUDGE_ALLOWED, /* allowed by `rule` of `policy` */
		/* All of the following verdicts deny the connection. */
		JUDGE_OTHER_PORT, /* `rule` allows the peer, but on other ports */
		JUDGE_OTHER_PEER, /* `rule` allows the port, but to other peers */
		/* No rule allows the peer or the port. If `policy` is set, `rule` is the closest
		 * match. */
		JUDGE_NO_RULE,
		JUDGE_UNKNOWN_POD,
		JUDGE_TOO_LARGE,
		JUDGE_NO_NAMESPACE,
		JUDGE_DENIED, /* denied by `rule` of the ClusterNetworkPolicy `policy` */
	} verdict;

	const struct netpol_item *policy;
	size_t rule;			/* the index of the rule in `policy`, counted from 0 */
	const struct netpol_peer *near; /* the peer of `rule` that comes closest to matching */
	/* The next four fields are hints for explaining a denial. */
	uint8_t other_protocol; /* `rule` has the port for this other protocol; 0 = none */
	bool other_family;	/* `rule` has ipBlocks, but none of the peer's IP family */
	bool no_rules;		/* the pod has no rules in this direction */
	/* `rule` denies the connection only because the peer may be any pod. */
	bool unknown_peer;
	/* The ClusterNetworkPolicy of the tier Admin whose Pass rule has matched; NULL = none. */
	const struct netpol_item *passed_by;
	size_t pass_rule;
};

/* The result of matching a rule. JUDGE_MAY_MATCH means that the result depends on something
 * unknown, such as missing labels. The rule is then applied only if applying it allows less
 * traffic. */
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
