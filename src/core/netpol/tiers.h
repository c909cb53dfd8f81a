/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_TIERS_H
#define CORE_NETPOL_TIERS_H
/* Flattens the ordered rules of ClusterNetworkPolicies into the set of ports that a class may use,
 * because cells can only allow (docs/design/cluster-policy.md). The first matching rule decides, so
 * the rules are applied to a bitmap of all ports from the last to the first. What remains
 * becomes the widest cells that cover it. A direction without such rules needs no flattening.
 *
 * With a Deny or a Pass, it also matters which matchers a peer fails. Three more matchers express
 * that:
 *
 *     rest      All addresses pass it, so each has a class, and can have cells. Its hash depends on
 *               the matchers of all Deny and Pass rules, so the number of a class also says which
 *               of these its members fail.
 *     network   The addresses of the pod network pass it.
 *     known     The addresses of Nodes pass it, and pods whose labels are known.
 *
 * A class that passes `network` and fails `known` may contain any pod.
 */

#include "core/netpol/classes.h"
#include "core/netpol/portset.h"

/* Records which of the matchers `rest`, `network` and `known` are in use. A zeroed struct uses
 * none. */
struct tiers {
	uint64_t rest_hash;
	bool has_known; /* the matchers `known` and `network` are in use */
};

/* Acquires or releases the matchers `rest`, `network` and `known`, as the Deny and Pass rules in
 * use require. Call it after an update has acquired the matchers of all rules. The argument
 * `network` must not change while `t` exists. */
void tiers_follow(struct tiers *t, struct matchers *ms, const struct cidr network[IPV__COUNT]);

/* The rules of a local pod in one direction, for peers of one IP family. An index finds the rules
 * that match a class, so other rules add no work for that class. */
struct tiers_rules;

/* Collects the pod's rules in one direction, and never returns NULL. The result points into the
 * pod's policies. tiers_rules_free() accepts NULL. */
struct tiers_rules *tiers_rules_new(const struct judge_pod *pod, enum netpol_direction d, bool v6,
				    struct work *work);
void tiers_rules_free(struct tiers_rules *t);

/* Returns the ports that the rules allow to all peers, whichever classes exist. */
const struct portset *tiers_for_all(const struct tiers_rules *t);
/* Returns the ports that the rules allow to each member of the class, or to all peers if `class` is
 * NULL. The result is valid until the next call. */
const struct portset *tiers_flatten(struct tiers_rules *t, const struct classes_class *class,
				    struct work *work);

#endif
