/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_NETPOL_YAML_H
#define WIRE_KUBE_NETPOL_YAML_H
/* NetworkPolicies and ClusterNetworkPolicies in a file for `kubectl apply` (wire/kube/manifest.h).
 * They are converted to the form that the API server sends, so that only the usual decoders
 * interpret a policy. A key that the API does not know is an error, as it is for kubectl. */

#include "base/err.h"
#include "model/netpol/netpol.h"
#include "wire/kube/manifest.h"

#define LIMIT_NETPOL_YAML_BYTES (16u << 20) /* of all specs in a file, as protobuf */

struct netpol_yaml {
	const char *path;      /* for messages */
	const char *namespace; /* of policies that name none */
	struct arena *a;
	/* If set, receives the policies instead of `v`, and also Namespaces. Items are borrowed. */
	void (*put)(void *arg, const struct netpol_item *item);
	void *arg;
	/* Results: */
	struct netpol_item *v;
	size_t n, room;
	size_t n_others;    /* objects of other kinds */
	size_t n_defaulted; /* policies that name no namespace */
};

/* Reads the policies of a file. Returns 0 or -EINVAL. */
int netpol_yaml_stream(struct netpol_yaml *y, kube_manifest_read_fn *read, void *file,
		       struct err *err);

/* Returns the id that a policy of this namespace and name has if it comes from a file. */
uint64_t netpol_yaml_id(const struct netpol_item *policy);

#endif
