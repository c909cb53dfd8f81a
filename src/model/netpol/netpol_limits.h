/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_NETPOL_NETPOL_LIMITS_H
#define MODEL_NETPOL_NETPOL_LIMITS_H
/* Limits on what the user of a namespace can write. docs/reference/policy-limits.md explains
 * them. */

#include "base/base.h"

/* Limits for one object: */
/* Bytes of an object's labels. The same limit applies to its named ports, and to each selector. */
#define LIMIT_NETPOL_LABEL_BYTES (64 << 10)
#define LIMIT_NETPOL_ENTRIES	 100000 /* rules, peers, exceptions and ports of a policy */

/* Limits for all policies of one pod, after core/netpol/blocks.h has split their blocks and
 * ports: */
#define LIMIT_NETPOL_PREFIXES	 500000
#define LIMIT_NETPOL_PORT_PIECES 500000

/* Limits for one namespace: */
#define LIMIT_NETPOL_POLICIES	    20000
#define LIMIT_NETPOL_SELECTOR_BYTES (1 << 20)
/* Bytes of labels and named ports, summed over all pods, including replicas. */
#define LIMIT_NETPOL_POD_BYTES	    (64 << 20)
#define LIMIT_NETPOL_LOCAL_PODS	    2000
#define LIMIT_NETPOL_BINDINGS	    500000 /* the sum, over local pods, of each pod's policies */

enum _packed_ netpol_limit {
	NETPOL_WITHIN_LIMITS,
	NETPOL_OVER_LABELS,
	NETPOL_OVER_SELECTOR,
	NETPOL_OVER_ENTRIES,
	NETPOL_OVER_PREFIXES,
	NETPOL_OVER_PORTS,
	NETPOL_OVER_POLICIES,
	NETPOL_OVER_SELECTORS,
	NETPOL_OVER_POD_BYTES,
	NETPOL_OVER_LOCAL_PODS,
	NETPOL_OVER_BINDINGS,
	/* For the next two values, the node has exceeded its budget, and the namespace is the
	 * largest consumer. */
	NETPOL_OVER_MEMORY,
	NETPOL_OVER_CPU,
	/* Not a limit, but with the same effect: a ClusterNetworkPolicy needs the Namespace object,
	 * which is missing. */
	NETPOL_NO_NAMESPACE,
	NETPOL_LIMIT__COUNT,
};

/* Replaces labels that exceed the limit. Only the empty selector matches this value. */
#define NETPOL_LABELS_UNKNOWN "- \n"

/* The amounts with which one policy counts towards the limits. */
struct netpol_size {
	uint32_t prefixes, port_pieces, selector_bytes;
};

#endif
