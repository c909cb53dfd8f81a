/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_SERVICE_H
#define DIAG_CORE_WHY_SERVICE_H
/* Explains why a Service does not answer. Most often the Service has no endpoint, which the API
 * objects alone show (diag/wire/kube/kube_objects.h). Otherwise the path to each endpoint is
 * analysed (diag/core/why/why.h). The last check is whether the Service's own address leads to the
 * endpoints. */

#include "diag/core/why/why.h"
#include "diag/model/kube_facts.h"

#define SERVICE_ENDPOINTS_MAX 5 /* the most endpoints that are probed */

struct service_endpoint {
	struct ip ip;
	uint16_t port; /* 0 = the endpoint has no TCP or UDP port */
	bool udp;
	const char *pod, *node;
};

struct service_paths {
	struct service_endpoint of[SERVICE_ENDPOINTS_MAX];
	size_t n;
	/* The Service has no endpoint on any node. The facts about the selected pods show the
	 * reason. */
	bool no_pods;
	/* The Service's own address and port. They are unset and 0 if the Service has none. */
	struct ip ip;
	uint16_t port;
	const struct kube_facts *api;
	const char *name; /* the name for messages, such as "Service shop/cart" */
	/* A message for a headless Service whose port differs from its targetPort. Such a Service
	 * does not translate ports. NULL = there is no such message. */
	const char *unmapped;
	const char *selector; /* the Service's pod selector; "" = none */
	const char *proxy;    /* the program that implements the Service, if not kube-proxy */
};

struct service_ask {
	const struct kube_ref *service;
	const char *port;      /* the Service port, as a number or a name; "" = the first port */
	bool have[IPV__COUNT]; /* the IP families in which the sender has an address */
	bool elsewhere;	       /* the sender is not on this node */
	bool udp;	       /* only UDP ports match; if false, a TCP port is preferred */
};

/* Finds the endpoints to probe for an existing Service, and adds a hop about them. If the Service
 * has no endpoint, the hop gives the reason. */
void service_find(const struct kube_facts *api, const struct service_ask *ask, struct arena *a,
		  struct why *why, struct service_paths *ret);

/* Returns whether the Service still waits for the address of its load balancer, which external
 * clients need. If so, it adds a hop to `why`. */
bool service_is_pending(const struct kube_facts *api, const struct kube_ref *ref, struct arena *a,
			struct why *why);

/* Adds a hop with the verdict of the path to one endpoint. */
void service_add_path(const struct service_endpoint *e, const struct why *path, struct arena *a,
		      struct why *why);

/* Compares the results of the endpoints. If some endpoints accept connections and others refuse
 * them, the hops of the refusing endpoints are rewritten. Call service_add_path() for each endpoint
 * first. */
void service_compare(const struct service_paths *paths, struct arena *a, struct why *why);
/* Adds a hop about the path to the Service's own address, unless the endpoints already explain the
 * failure of that path. */
void service_add_own(const struct why *path, const struct service_paths *paths, struct arena *a,
		     struct why *why);

/* Returns whether `path`, which leads to a NodePort, load balancer or external IP, explains more
 * than the paths to the endpoints. */
bool service_frontend_tells(const struct why *path, const struct service_paths *paths,
			    const struct why *endpoints);
/* Adds a hop if a conntrack entry of the client leads to an address that is not an endpoint.
 * `facts` are those of the path to the Service's own address. */
void service_add_flows(const char *facts, const struct service_paths *paths, struct arena *a,
		       struct why *why);

#endif
