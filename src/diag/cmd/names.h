/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_NAMES_H
#define DIAG_CMD_NAMES_H
/* Resolves the arguments of `loden why` to objects and addresses. Only names need the Kubernetes
 * API. */

#include "agent/options/opts.h"
#include "diag/core/why/service.h"
#include "diag/model/kube_ref.h"
#include "model/health/facts.h"

struct names_end {
	struct kube_ref_word word;
	struct kube_ref kube_ref; /* if it was a name */
	struct ip ip[IPV__COUNT]; /* unset = it has none of this family; a Service has none */
	struct ip address;	  /* set if a Service was given by its address */
	bool no_service;	  /* no Service has this address; its fact is then "none" */
	bool timed_out;		  /* the API server did not answer */
	bool for_pings; /* a load balancer was given without a port, so its first port is used */
	bool outside;	/* no object has this name, so DNS must resolve it */
	/* With `outside`: the externalName of the Service that was named, with a final dot. "" = no
	 * Service was named. */
	char alias[KUBE_REF_NAME_SIZE + 1];
	char node[KUBE_REF_NAME_SIZE];	/* of a pod; "" = not known */
	char frontend[FACT_VALUE_SIZE]; /* its fact, if names_find_frontend() has found one */
	struct kube_facts api;		/* `facts`, parsed */
	struct kube_object object;	/* of `kube_ref` */
	char facts[2 << 20];		/* the API server's answers */
};

struct names;

struct names *names_new(const struct opts *o);
void names_free(struct names *n);

/* Resolves end->word. `sends` is set for the client. Returns 0, -EINVAL if there is no such object
 * or more than one, or -EAGAIN if the result is unknown for now. `ret_why` gets the error message,
 * in one or more lines. */
int names_find(struct names *n, struct names_end *end, bool sends, struct text *ret_why);

/* Replaces the word's only meaning with a pod. For a Service it chooses one of its pods. For a pod
 * name it chooses a pod of the Deployment with that name. It fails like names_find(). */
int names_pick_pod(struct names *n, struct names_end *end, struct text *ret_why);

/* Returns whether the address and port are a NodePort, a load balancer or an external IP. If so,
 * `ret` is that Service, with its own port. For a hostPort it only sets end->frontend. It does the
 * same for the own port of a Service that has a NodePort: "instead 30080 of shop/cart". The lookup
 * has a short timeout. */
bool names_find_frontend(struct names *n, struct names_end *end, struct names_end *ret);

/* Adds a fact about a pod that was given by name, with its Node and that Node's details:
 *	named/to pod/shop/cart-1 on b known published ip4 192.168.0.2 cidr4 10.244.2.0/24 */
void names_describe(const struct names_end *e, const char *name, struct text *facts);

/* Adds the facts "display/" for its addresses, and for those of its node. */
void names_display(const struct names_end *e, struct text *facts);

/* Returns the facts of names_describe(), as "named/to", and of names_display() for an endpoint.
 * Returns NULL if the endpoint is no pod. */
const char *names_describe_endpoint(struct names *n, const char *space,
				    const struct service_endpoint *e, struct arena *a);

/* Returns the InternalIP of a node that was named with a port, if its agent publishes another
 * address. Otherwise the result is unset. */
struct ip names_internal(const struct names_end *e);

/* Fetches the objects that member_explain() needs (diag/core/why/member.h). */
const struct kube_facts *names_member(struct names *n, const struct kube_ref *pod,
				      const struct kube_ref *service);

/* Returns a sentence about the Service's externalName, or NULL if it has none. */
const char *names_alias(const struct names_end *e, struct arena *a);

/* Returns the pod's dnsPolicy if that keeps the pod from using the cluster DNS, or else "". */
const char *names_dns_policy(const struct names_end *e);
/* Returns the Service's cluster IP, of the family `v6` if it is dual-stack. The result is unset for
 * a headless Service. */
struct ip names_service_ip(const struct names_end *e, bool v6);
/* Returns this node's name, from the agent's NODE_NAME, or "" if it is not known. */
const char *names_own_node(void);
/* Returns whether this end is a pod that seems to have a sidecar proxy. An address is looked up
 * among the pods of this node, with a short timeout. */
bool names_has_sidecar(struct names *n, const struct names_end *e);
/* Returns the environment variable in the client's spec that sets an HTTP proxy for the other end,
 * or NULL. */
const char *names_proxy(const struct names_end ends[2], const char *typed, struct arena *a,
			const char **ret_host);

static inline bool names_is_service(const struct names_end *e)
{
	return !ip_is_set(&e->word.ip) && e->kube_ref.kind == KUBE_REF_SERVICE && !e->outside;
}

/* Fetches the endpoints of a Service, and calls service_find() (diag/core/why/service.h).
 * ask->service must be service->kube_ref. */
void names_endpoints(struct names *n, struct names_end *service, const struct service_ask *ask,
		     struct arena *a, struct why *why, struct service_paths *ret);

#endif
