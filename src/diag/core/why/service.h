/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_SERVICE_H
#define DIAG_CORE_WHY_SERVICE_H
/* Why does a Service not answer? Most often it has no endpoint: that is found from the facts of
 * diag/wire/kube/kube_objects.h alone. Else each endpoint is one more path (diag/core/why/why.h),
 * and the last question is whether the Service's own address leads to them. */

#include "diag/core/why/why.h"
#include "diag/model/kube_facts.h"

#define SERVICE_ENDPOINTS_MAX 5 /* that are asked about */

struct service_endpoint {
	struct ip ip;
	uint16_t port; /* 0 = it has none of TCP or UDP */
	bool udp;
	const char *pod, *node;
};

struct service_paths {
	struct service_endpoint of[SERVICE_ENDPOINTS_MAX];
	size_t n;
	/* It has no endpoint on any node. Facts about the pods that it selects say why. */
	bool no_pods;
	/* The Service's own address and port; unset and 0 = it has none. */
	struct ip ip;
	uint16_t port;
	const struct kube_facts *api;
	const char *name;     /* "Service shop/cart" */
	const char *unmapped; /* says that clients do not get to the targetPort; else NULL */
	const char *selector; /* "" = it has none */
	const char *proxy;    /* the program that sets that address up, if it is not kube-proxy */
};

struct service_ask {
	const struct kube_ref *service;
	const char *port;      /* a number or a name; "" = the first */
	bool have[IPV__COUNT]; /* the families of the sender */
	bool elsewhere;	       /* the sender is not on this node */
	bool udp;	       /* else TCP, if there is a choice */
};

/* Adds a hop about the endpoints of a Service that exists. If there are no paths, it says why. */
void service_find(const struct kube_facts *api, const struct service_ask *ask, struct arena *a,
		  struct why *why, struct service_paths *ret);

/* For a client outside. True: the Service waits for the address of its load balancer, and `why`
 * says so. */
bool service_is_pending(const struct kube_facts *api, const struct kube_ref *ref, struct arena *a,
			struct why *why);

/* Adds a hop: where the path to an endpoint ends. */
void service_add_path(const struct service_endpoint *e, const struct why *path, struct arena *a,
		      struct why *why);

/* After those. If some endpoints take the port and others do not, it says so in their hops. */
void service_compare(const struct service_paths *paths, struct arena *a, struct why *why);
/* Adds a hop about the Service's own address, unless the endpoints explain why it fails. */
void service_add_own(const struct why *path, const struct service_paths *paths, struct arena *a,
		     struct why *why);

/* `path` is that to a NodePort or the like. True: it explains more than the endpoints do. */
bool service_frontend_tells(const struct why *path, const struct service_paths *paths,
			    const struct why *endpoints);
/* Adds a hop if a flow of the sender leads to something that is no endpoint. `facts`: of the path
 * to the Service's own address. */
void service_add_flows(const char *facts, const struct service_paths *paths, struct arena *a,
		       struct why *why);

#endif
