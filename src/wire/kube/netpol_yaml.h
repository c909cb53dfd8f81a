/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_NETPOL_YAML_H
#define WIRE_KUBE_NETPOL_YAML_H
/* NetworkPolicies and ClusterNetworkPolicies in a file for `kubectl apply` (wire/kube/manifest.h).
 * They are converted to the form that the API server sends, so that only the usual decoders
 * interpret a policy. A key that the API does not know is an error, as it is for kubectl. */

#include "base/err.h"
#include "model/netpol/netpol.h"
#include "wire/kube/manifest.h"

/* Limits the total size of all specs in a file, encoded as protobuf. */
#define LIMIT_NETPOL_YAML_BYTES (16u << 20)

struct netpol_yaml {
	const char *path;      /* the file's name, for error messages */
	const char *namespace; /* the default for policies without a namespace */
	struct arena *a;
	/* An optional callback. If set, it receives the policies and Namespaces of the file, and
	 * `v` stays empty. `item` is only borrowed. */
	void (*put)(void *arg, const struct netpol_item *item);
	void *arg;
	/* Results: */
	struct netpol_item *v;
	size_t n, room;
	size_t n_others;    /* number of ignored objects of other kinds */
	size_t n_defaulted; /* number of policies without a namespace */
};

/* Reads the policies of a file. Returns 0 or -EINVAL. */
int netpol_yaml_stream(struct netpol_yaml *y, kube_manifest_read_fn *read, void *file,
		       struct err *err);

/* Returns the id of a policy that comes from a file. The id depends on the policy's namespace and
 * name. */
uint64_t netpol_yaml_id(const struct netpol_item *policy);

#endif
