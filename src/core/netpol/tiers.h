/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_TIERS_H
#define CORE_NETPOL_TIERS_H
/* Flattens the ordered rules of ClusterNetworkPolicies into what a class may do, because cells can
 * only allow (docs/design/cluster-policy.md).
 *
 * With a Deny or a Pass, it also matters which matchers a peer fails. So there are three more:
 *
 *	rest	all addresses pass it, so each has a class. Its hash depends on the matchers of all
 *		such rules, so the number of a class also says which of these its members fail.
 *	network	the addresses of the pod network pass it.
 *	known	Nodes pass it, and pods whose labels are known.
 *
 * A class that passes `network` and fails `known` may contain any pod.
 */

#include "core/netpol/classes.h"
#include "core/netpol/portset.h"

/* Which of these matchers are in use. All zero = none. */
struct tiers {
	uint64_t rest_hash;
	bool has_known; /* and `network` */
};

/* Call it when all rules of an update are in use. `network` must not change while `t` lives. */
void tiers_follow(struct tiers *t, struct matchers *ms, const struct cidr network[IPV__COUNT]);

/* The rules of a local pod in one direction, for peers of one family. An index finds those that a
 * class matches, so the work for a class does not grow with the other rules. */
struct tiers_rules;

/* Never NULL. It borrows the pod's policies. tiers_rules_free(NULL) is fine. */
struct tiers_rules *tiers_rules_new(const struct judge_pod *pod, enum netpol_direction d, bool v6,
				    struct work *work);
void tiers_rules_free(struct tiers_rules *t);

/* What the rules allow to all peers, whichever classes exist. */
const struct portset *tiers_for_all(const struct tiers_rules *t);
/* What they allow to each member of the class. Valid until the next call. */
const struct portset *tiers_flatten(struct tiers_rules *t, const struct classes_class *class,
				    struct work *work);

#endif
