/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_NETPOL_CLUSTER_H
#define WIRE_KUBE_NETPOL_CLUSTER_H
/* Decodes the JSON spec of a ClusterNetworkPolicy into the structs of model/netpol/netpol.h. The
 * versions v1beta1 and v1alpha2 of sigs.k8s.io/network-policy-api have the same fields.
 *
 * A peer that is not understood fails closed, as the API prescribes: an Accept with such a peer
 * matches nothing, and a Deny or a Pass denies all. `domainNames` counts as such a peer. A policy
 * whose tier, priority or subject is not understood selects no pod. */

#include <jansson.h>

#include "model/netpol/netpol.h"
#include "wire/pb.h"

#define KUBE_NETPOL_CLUSTER_GROUP "policy.networking.k8s.io"
#define KUBE_NETPOL_CLUSTER_API	  "/apis/" KUBE_NETPOL_CLUSTER_GROUP
#define KUBE_NETPOL_CLUSTER_PATH(version) \
	KUBE_NETPOL_CLUSTER_API "/" version "/clusternetworkpolicies"
/* The fallback path, for an API server that does not serve the path in kube_netpol_resources. */
#define KUBE_NETPOL_CLUSTER_OLD_PATH KUBE_NETPOL_CLUSTER_PATH("v1alpha2")

/* The kinds that ClusterNetworkPolicy has replaced. Loden only reports them. */
#define KUBE_NETPOL_ADMIN_API	KUBE_NETPOL_CLUSTER_API "/v1alpha1"
#define KUBE_NETPOL_ADMIN_KINDS 2

extern const struct kube_netpol_cluster_old_kind {
	const char *kind, *plural;
} kube_netpol_cluster_old_kinds[KUBE_NETPOL_ADMIN_KINDS];

/* Returns whether Loden can read this version of the API, such as "v1beta1". */
bool kube_netpol_cluster_knows(const char *version);
/* Decodes a spec. The result is in `a`, and borrows `spec`. */
const struct netpol_policy *kube_netpol_cluster_spec(struct pb_bytes spec, struct arena *a);
/* Decodes a spec from a file. *ret_mistake describes the first mistake in the spec; NULL = no
 * mistake. `domainNames` is no mistake, although Loden does not support that field. */
const struct netpol_policy *kube_netpol_cluster_read(struct pb_bytes spec, struct arena *a,
						     const char **ret_mistake);
/* Replaces each NUL in a JSON text by U+0001. Both characters are invalid in names and labels. The
 * CRD accepts NUL in keys and names, but jansson does not. */
void kube_netpol_cluster_replace_nul(char *text, size_t n);
/* Returns a spec as canonical JSON, so that equal specs have equal texts. */
struct pb_bytes kube_netpol_cluster_text(const json_t *spec, struct arena *a);

#endif
