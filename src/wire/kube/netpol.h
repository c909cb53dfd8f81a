/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_NETPOL_H
#define WIRE_KUBE_NETPOL_H
/* Decodes NetworkPolicies, Namespaces and Pods from protobuf into the items of
 * model/netpol/netpol.h. The field numbers are in wire/kube/fields.h. */

#include "model/flows/flow_entry.h"
#include "model/netpol/netpol.h"
#include "wire/pb.h"

/* A kind's names and its API path. */
struct kube_netpol_resource {
	const char *kind, *plural, *path;
};

extern const struct kube_netpol_resource kube_netpol_resources[NETPOL_KIND__COUNT];

/* Adds "&fieldSelector=…" for Pods. With `node` NULL, NETPOL_POD selects the pods of all nodes. The
 * function is inline because every agent calls it, while the decoders are linked as rarely used
 * code (static/cold.ld). */
static inline void kube_netpol_selector(enum netpol_kind kind, const char *node, struct text *t)
{
	if (kind != NETPOL_OWN_POD && kind != NETPOL_POD)
		return;
	text_add(t, "&fieldSelector=spec.hostNetwork%%3Dfalse,status.phase!%%3DSucceeded,"
		    "status.phase!%%3DFailed");
	if (node)
		text_add(t, ",spec.nodeName%s%%3D%s", kind == NETPOL_POD ? "!" : "", node);
	/* Skip unscheduled Pods. A Pod has no address until it is bound to a node, and its item id
	 * changes when it is bound. */
	if (node && kind == NETPOL_POD)
		text_add(t, ",spec.nodeName!%%3D");
}

/* Decodes an object of any kind but NETPOL_NODE. The result is in `a`, and borrows from `object`.
 * Returns 0, -EBADMSG without a valid name, or KUBE_NETPOL_NONE for a Pod that policies ignore,
 * which gets no ports or addresses. A ClusterNetworkPolicy comes from wire/kube/read_json.h. */
#define KUBE_NETPOL_NONE 1
int kube_netpol_decode(enum netpol_kind kind, struct pb_bytes object, struct arena *a,
		       struct netpol_item *ret);

/* Decodes a Node into its items (model/netpol/netpol_cluster.h). Unused items have no address.
 * Returns 0 or -EBADMSG. */
int kube_netpol_node(struct pb_bytes object, struct arena *a,
		     struct netpol_item ret[NETPOL_NODE_ITEMS]);

/* Decodes a Pod for flow history, with strings in `a`. Returns false if it has no valid name. */
bool kube_netpol_flow_pod(struct pb_bytes object, struct arena *a, struct flow_pod *ret);

/* Decodes a NetworkPolicySpec. Invalid protobuf isolates all pods of the policy's namespace. */
const struct netpol_policy *kube_netpol_spec(struct pb_bytes spec, struct arena *a);

/* Decodes the spec of either kind of policy. Returns NULL for other kinds. */
const struct netpol_policy *kube_netpol_policy(enum netpol_kind kind, struct pb_bytes spec,
					       struct arena *a);

/* Decodes the ports of a Service, and returns how many there are. */
size_t kube_netpol_service(struct pb_bytes object, struct arena *a, struct netpol_service **ret);

/* Returns whether an object of any kind has a deletionTimestamp. */
bool kube_netpol_is_being_deleted(struct pb_bytes object);
/* If `pod` is a Loden agent's Pod, appends the name of its DaemonSet to `ret`. */
void kube_netpol_daemonset_of(struct pb_bytes pod, struct text *ret);
/* Returns whether the DaemonSet's pod template lacks the agent label. */
bool kube_netpol_makes_others(struct pb_bytes daemonset);

/* Returns whether the text has only characters that are valid in names, labels and label values. */
bool kube_netpol_is_word(struct pb_bytes text);

/* These functions write a LabelSelector as text (model/netpol/netpol.h), for the protobuf and JSON
 * decoders. They return false if a part is invalid, and the text must then be discarded. An entry
 * of matchLabels takes one call. An entry of matchExpressions takes one call for its operator, and
 * then one call for each value. */
bool kube_netpol_add_label(struct text *t, struct pb_bytes key, struct pb_bytes value);
bool kube_netpol_add_operator(struct text *t, struct pb_bytes key, struct pb_bytes op,
			      size_t n_values);
bool kube_netpol_add_value(struct text *t, struct pb_bytes value, bool is_last);

/* Appends a selector of model/netpol/netpol.h to a query: "&labelSelector=…". */
void kube_netpol_label_selector(const char *selector, struct text *t);

#endif
