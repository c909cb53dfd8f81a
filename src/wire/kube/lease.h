/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_LEASE_H
#define WIRE_KUBE_LEASE_H
/* Leases in Kubernetes: podCIDRs and annotations of Nodes (docs/design/flannel.md).
 *
 * A lease has an IPv4 half and an IPv6 half. If one half is bad, the other is still used; flannel
 * ignores the whole Node. A half exists if podCIDRs has a network of its family, and the Node has
 * the annotation with its public address or the one with its backend data. A network without these
 * annotations is no error: Nodes of a dual-stack cluster have it if their flannel uses IPv4 only.
 *
 * Host bits of a podCIDR are cleared, as in flannel. Two networks of one family are refused, unlike
 * in flannel.
 */

#include "base/text.h"
#include "model/kube.h"
#include "model/lease.h"
#include "model/reach.h"

enum kube_lease {
	KUBE_LEASE_WHOLE = 0,
	KUBE_LEASE_HALF, /* the IPv4 or IPv6 half is invalid and omitted; `err` has the reason */
	/* The annotation kube-subnet-manager is not "true", so no agent has published a lease
	 * yet. */
	KUBE_LEASE_IGNORED,
	KUBE_LEASE_UNASSIGNED, /* the Node has no podCIDR yet; `err` is set */
};

/* Reads the networks in spec.podCIDRs, or in spec.podCIDR if that list is empty; unset = none of
 * that family. Returns WHOLE or HALF if `ret` and `ret6` are set, UNASSIGNED (also if
 * n->metadata_only), or -EINVAL if no network can be used. */
int kube_lease_cidrs(const struct kube_node *n, struct cidr *ret, struct cidr *ret6,
		     struct err *err);

/* Stores an annotation that has our prefix in `n`. An annotation with an unknown suffix is
 * ignored. */
void kube_lease_take_annotation(struct kube_node *n, const char *suffix, const char *value,
				bool cut);
/* Extracts the podCIDRs from one entry of managedFields. podCIDRs is a set, so managedFields lists
 * each value:
 *	"f:podCIDRs":{".":{},"v:\"10.244.1.0/24\"":{}}
 * "." marks the manager that created the set, which cannot change later. Any other form is ignored.
 * The text is not parsed as JSON, because managedFields arrives with every heartbeat of a Node. */
void kube_lease_take_managed(struct kube_node *node, const char *fields);
/* Reads the podCIDRs from the annotation in which the Node's agent repeats them, or else from
 * managedFields. Call this function only if n->metadata_only. Anyone who may write the metadata can
 * name any network, so kube_lease_cidrs() of the complete Node takes precedence. Returns WHOLE, or
 * UNASSIGNED if the metadata has no valid podCIDRs. */
int kube_lease_metadata_cidrs(const struct kube_node *n, struct cidr *ret, struct cidr *ret6);
/* Sets the annotation that repeats the podCIDRs of the Node `n`, which must be complete. */
void kube_lease_annotate_cidrs(const struct kube_node *n, struct kube_anns *ret);

/* Returns the IPv6 subnet that the Node's agent has derived; unset = none. This subnet is used
 * instead of an IPv6 podCIDR. lease_check() verifies the subnet. */
struct cidr kube_lease_derived(const struct kube_anns *anns);

/* Decodes the lease of a Node whose networks the caller knows. The subnet of a missing or bad half
 * becomes unset, so `ret` has only the subnets that the node uses. Returns WHOLE, HALF, IGNORED, or
 * -EINVAL if no half is left. If this build lacks the lease's backend, both subnets stay, and the
 * other annotations are not read. `ret_offer` may be NULL. `ipv6_key` is never LEASE_KEY_USED: only
 * the caller knows where `subnet6` is from. */
int kube_lease_of(const struct kube_node *n, const struct cidr *subnet, const struct cidr *subnet6,
		  struct lease *ret, struct offer *ret_offer, struct err *err);

/* Combines kube_lease_cidrs() and kube_lease_of(). A Node that is both IGNORED and UNASSIGNED is
 * IGNORED. */
int kube_lease_decode(const struct kube_node *n, struct lease *ret, struct err *err);

/* Parses the address in an annotation. People edit these annotations, so blanks around the address
 * are allowed. `ret` is unset if there is no address. Returns 0, or -EINVAL if the value is not an
 * address of the family that `v6` selects. */
int kube_lease_address(const struct kube_anns *anns, enum kube_ann ann, bool v6, struct ip *ret);

/* Returns the address by which other nodes know the Node; unset = the Node has no address of the
 * family that `v6` selects. */
struct ip kube_lease_node_address(const struct kube_node *n, bool v6);
/* Returns whether the Node has this IPv4 address in a place that its agent may not write:
 * status.addresses, or an administrator's annotation. With n->metadata_only, only annotations
 * count. */
bool kube_lease_node_has(const struct kube_node *n, const struct ip *ip);

/* Reads the version of Loden on the Node, such as "0.2.0"; "" = none, or unknown. */
void kube_lease_version(const struct kube_anns *anns, char ret[REACH_VERSION_SIZE]);

/* Returns whether the annotation public-ip-overwrite, or public-ipv6-overwrite, has another value
 * than `ip`. If `ip` is unset, any value counts. */
bool kube_lease_is_overwritten(const struct kube_anns *anns, bool v6, const struct ip *ip);

/* Builds the annotations that our Node needs: those that flannel writes, for each half that exists.
 * `have` holds the Node's current annotations. An address in public-ip-overwrite or
 * public-ipv6-overwrite is published instead of the lease's. If that annotation is not a valid
 * address, the published address stays unchanged. An empty annotation has no effect. */
void kube_lease_annotations(const struct claim *c, const struct kube_anns *have,
			    struct kube_anns *ret);

#endif
