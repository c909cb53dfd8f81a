/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_KUBE_FACTS_H
#define DIAG_MODEL_KUBE_FACTS_H
/* The parsed form of the facts about Kubernetes objects (diag/wire/kube/kube_objects.h). An absent
 * string is "". */

#include "base/arena.h"
#include "diag/model/kube_ref.h"

/* A Pod, a Node or a Service. */
struct kube_object {
	const struct kube_object *next;
	/* The fact's name, such as "pod/shop/cart-1", and its unparsed value. */
	const char *id, *fact;
	/* Both are false if the object was not requested, or if `error` is set. */
	bool exists, missing;
	const char *error; /* NULL = none */
	const char *state; /* a Pod's phase, or a Service's type */
	struct ip ip[IPV__COUNT], internal;
	bool ready, host_network, local_traffic, terminating, sidecar;
	const char *node, *waiting, *ended, *hostname, *subdomain, *dns_policy, *deployment;
	const char *zone, *selector, *alias, *proxy;
};

struct kube_port {
	const struct kube_port *next;
	unsigned number;
	const char *protocol, *name, *target;
};

enum kube_endpoint_state {
	KUBE_ENDPOINT_UNREADY,
	KUBE_ENDPOINT_READY,
	KUBE_ENDPOINT_TERMINATING, /* terminating, but still serving */
};

struct kube_slice_entry {
	const struct kube_slice_entry *next;
	enum kube_endpoint_state state;
	struct ip ip;
	unsigned port;
	const char *port_name, *protocol, *pod, *node, *hostname, *for_nodes, *for_zones;
};

/* A NodePort, hostPort, load balancer or external IP. */
struct kube_frontend {
	const struct kube_frontend *next;
	const char *place; /* an address, "node" or "host" */
	const char *protocol, *owner, *fact;
	unsigned port, service_port;
	bool node_port;
};

struct kube_facts {
	const struct kube_object *objects;
	const struct kube_port *ports;
	const struct kube_slice_entry *endpoints;
	const struct kube_frontend *frontends;
	const char **listed; /* objects of which only the id is known */
	size_t n_listed;
	const char *endpoints_error, *pods_error; /* NULL = none */
	const char *node, *zone;		  /* the name and the zone of the client's node */
	bool unselected;			  /* the Service does not select the pod */
};

const struct kube_facts *kube_facts_parse(const char *facts, struct arena *a);
/* Returns the object for `ref`, and never NULL. The object's strings are valid only if its `exists`
 * is set. */
const struct kube_object *kube_facts_find(const struct kube_facts *k, const struct kube_ref *ref);
bool kube_object_has_ip(const struct kube_object *o);

#endif
