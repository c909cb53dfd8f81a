/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_OTHER_KINDS_H
#define KUBECTL_OTHER_KINDS_H
/* Classifies a resource of the API server for a migration, by its name. A kind of another pod
 * network, or one that may be a policy, is reported unless a list here marks it as harmless. So a
 * gap in these lists only causes a needless line of output, and hides nothing. */

#include "model/other_network.h"

enum other_kinds_class {
	OTHER_KINDS_HARMLESS,	  /* Loden enforces it, or it does not depend on the pod network */
	OTHER_KINDS_POLICY,	  /* a network policy that only its own network enforces */
	OTHER_KINDS_FEATURE,	  /* it turns on a feature that Loden lacks */
	OTHER_KINDS_ADMIN_POLICY, /* ClusterNetworkPolicy has replaced it */
	OTHER_KINDS_UNRECOGNIZED, /* of a pod network, or with the name of a network policy */
	OTHER_KINDS_SOME_POLICY,  /* its name does not say what it restricts */
};

struct other_kinds_meaning {
	enum other_kinds_class class;
	/* The pod network that defines the kind; NULL = unknown. */
	const struct other_network *network;
	const char *feature; /* of OTHER_KINDS_FEATURE */
};

/* `resource` is "PLURAL.GROUP", as `kubectl api-resources -o name` prints it. */
struct other_kinds_meaning other_kinds_classify(const char *resource);
/* Returns whether the name of an API group shows that it has no network policies. */
bool other_kinds_is_unrelated_group(const char *group);

#endif
