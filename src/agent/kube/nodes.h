/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_NODES_H
#define AGENT_KUBE_NODES_H
/* Stores the podCIDRs of each Node by its UID, because a watch of metadata does not have them.
 *
 * The API server refuses to change podCIDRs, and a recreated Node has another UID. So podCIDRs stay
 * right once they are known, also over restarts of the agent.
 */

#include "base/map.h"
#include "model/lease.h"
#include "model/reach.h"

#define KUBE_VERSIONS 16 /* the most Loden versions in a cluster; further ones count as unknown */

struct kube_known {
	uint64_t id; /* kube_uid_id(), never 0 */
	/* The kube_anns_hash() of the last reported annotations; 0 = none were reported. */
	uint64_t anns;
	struct cidr subnet, subnet6; /* the Node's pod subnets; both unset = not known yet */
	bool whole : 1;		     /* both subnets come from the whole Node; one may be unset */
	bool from_metadata : 1;	     /* both subnets come from the Node's metadata */
	bool derived : 1;	     /* `subnet6` is from kube_lease_derived(), not a podCIDR */
	/* The Node must be fetched: its derived subnet is gone, and its IPv6 podCIDR is unknown. */
	bool refetch : 1;
	/* Whether `subnet` (told) and `subnet6` (told6) were reported as part of a lease. */
	bool told : 1, told6 : 1;
	bool listed : 1;	  /* the list that is being read contains this Node */
	uint8_t version;	  /* the Node's Loden version, from kube_nodes_version() */
	uint32_t ip_sum, mac_sum; /* hashes of the last reported address and MAC; 0 = none */
};

static_assert(sizeof(struct kube_known) == 64, "a cluster has thousands");

struct kube_nodes {
	struct map known; /* a map of struct kube_known */
	/* The Loden versions that were seen. versions[0] is "", for an unknown version. */
	char versions[KUBE_VERSIONS][REACH_VERSION_SIZE];
};

void kube_nodes_fini(struct kube_nodes *t);

/* Returns the Node with this id, or NULL. The result is valid until a Node is added or removed. */
struct kube_known *kube_nodes_find(const struct kube_nodes *t, uint64_t id);
/* Returns another Node whose podCIDRs overlap those of `k`, or NULL. With `listed`, it considers
 * only the Nodes that the current list has had so far. */
struct kube_known *kube_nodes_sharing(const struct kube_nodes *t, const struct kube_known *k,
				      bool listed);
/* Returns the Node with this id, and adds it if it is not known. */
struct kube_known *kube_nodes_add(struct kube_nodes *t, uint64_t id);
/* Does nothing if the Node is not known. */
void kube_nodes_remove(struct kube_nodes *t, uint64_t id);
/* Returns the index of a version in `versions`, and adds the version if it is new. Returns 0 if the
 * array is full. */
uint8_t kube_nodes_version(struct kube_nodes *t, const char *version);
/* Marks all Nodes as not listed. Call it when a list begins. */
void kube_nodes_unlist(struct kube_nodes *t);
/* Removes the Nodes that the list did not have. Call it when the list has ended. */
void kube_nodes_sweep(struct kube_nodes *t);

#endif
