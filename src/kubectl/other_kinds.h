/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_OTHER_KINDS_H
#define KUBECTL_OTHER_KINDS_H
/* Classifies a resource of the API server for a migration, by its name. A kind of another pod
 * network, or one that may be a policy, is reported unless a list in other_kinds.c marks it as
 * harmless. So a gap in these lists only causes a needless line of output, and hides nothing. */

#include "model/other_network.h"

enum other_kinds_class {
	/* Loden enforces the kind, or the kind does not depend on the pod network. */
	OTHER_KINDS_HARMLESS,
	/* A network policy that only the pod network that defines it enforces. */
	OTHER_KINDS_POLICY,
	OTHER_KINDS_FEATURE, /* the kind turns on a feature that Loden lacks */
	/* An AdminNetworkPolicy kind, which ClusterNetworkPolicy has replaced. */
	OTHER_KINDS_ADMIN_POLICY,
	/* An unknown kind that belongs to a pod network, or is named like a network policy. */
	OTHER_KINDS_UNRECOGNIZED,
	OTHER_KINDS_SOME_POLICY, /* a policy whose name does not show what it restricts */
};

struct other_kinds_meaning {
	enum other_kinds_class class;
	/* The pod network that defines the kind; NULL = unknown. */
	const struct other_network *network;
	const char *feature; /* for OTHER_KINDS_FEATURE, the feature's name, such as "BGP" */
};

/* Classifies a resource. `resource` is "PLURAL.GROUP", as `kubectl api-resources -o name` prints
 * it. */
struct other_kinds_meaning other_kinds_classify(const char *resource);
/* Returns whether the name of an API group shows that the group has no network policies. */
bool other_kinds_is_unrelated_group(const char *group);

#endif
