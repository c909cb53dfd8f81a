/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_NAMES_H
#define DIAG_CMD_NAMES_H
/* Resolves the arguments of `loden why` to Kubernetes objects and addresses. An argument that is an
 * IP address works without the Kubernetes API. */

#include "agent/options/opts.h"
#include "diag/core/why/service.h"
#include "diag/model/kube_ref.h"
#include "model/health/facts.h"

struct names_end {
	struct kube_ref_word word;
	struct kube_ref kube_ref; /* the object, if the argument is a name */
	/* The address in each IP family; unset if there is none, and for a Service. */
	struct ip ip[IPV__COUNT];
	struct ip address; /* set if a Service was given by its address */
	/* No Service has this address, so the address's fact has the value "none". */
	bool no_service;
	bool timed_out; /* the API server did not answer */
	/* The user gave a load balancer without a port, so its first port is probed. */
	bool for_pings;
	bool outside; /* no Kubernetes object has the given name, so DNS must resolve the name */
	/* If the argument names an ExternalName Service, this is the externalName with a final dot,
	 * and `outside` is set. Otherwise it is "". */
	char alias[KUBE_REF_NAME_SIZE + 1];
	char node[KUBE_REF_NAME_SIZE];	/* the name of the pod's Node; "" = not known */
	char frontend[FACT_VALUE_SIZE]; /* the fact that names_find_frontend() has found, if any */
	struct kube_facts api;		/* the parsed form of `facts` */
	struct kube_object object;	/* the object that `kube_ref` names */
	char facts[2 << 20];		/* the API server's answers */
};

struct names;

struct names *names_new(const struct opts *o);
void names_free(struct names *n);

/* Resolves end->word. `sends` is set for the client. Returns 0, -EINVAL if there is no such object
 * or more than one, or -EAGAIN if the result is unknown for now. `ret_why` gets the error message,
 * in one or more lines. */
int names_find(struct names *n, struct names_end *end, bool sends, struct text *ret_why);

/* Replaces the Service or Deployment in end->word with one of its pods. The word must have only one
 * meaning. A pod's name in the word is taken as the name of a Deployment. Returns the same errors
 * as names_find(). */
int names_pick_pod(struct names *n, struct names_end *end, struct text *ret_why);

/* Returns whether the end's address and port are a NodePort, load balancer or external IP of a
 * Service. If so, `ret` gets the Service and its Service port. Two other cases only set
 * end->frontend: a hostPort, and a Service port given in place of its NodePort ("instead 30080 of
 * shop/cart"). The lookup has a short timeout. */
bool names_find_frontend(struct names *n, struct names_end *end, struct names_end *ret);

/* Adds a fact about a pod that was given by name, and about its Node. For example:
 *	named/to pod/shop/cart-1 on b known published ip4 192.168.0.2 cidr4 10.244.2.0/24 */
void names_describe(const struct names_end *e, const char *name, struct text *facts);

/* Adds the "display/" facts, which map the addresses of this end and of its node to names. */
void names_display(const struct names_end *e, struct text *facts);

/* Returns the facts about a Service endpoint's pod: the fact "named/to" of names_describe(), and
 * the facts of names_display(). Returns NULL if the endpoint is not a pod. */
const char *names_describe_endpoint(struct names *n, const char *space,
				    const struct service_endpoint *e, struct arena *a);

/* Returns a node's InternalIP, if the user gave the node's name with a port, and the node's agent
 * publishes a different address. Otherwise the result is unset. */
struct ip names_internal(const struct names_end *e);

/* Fetches the objects that member_explain() needs (diag/core/why/member.h). */
const struct kube_facts *names_member(struct names *n, const struct kube_ref *pod,
				      const struct kube_ref *service);

/* Returns a sentence about the Service's externalName, or NULL if it has none. */
const char *names_alias(const struct names_end *e, struct arena *a);

/* Returns the pod's dnsPolicy if it keeps the pod from using the cluster DNS. Otherwise returns
 * "". */
const char *names_dns_policy(const struct names_end *e);
/* Returns the Service's cluster IP, of the family `v6` if it is dual-stack. The result is unset for
 * a headless Service. */
struct ip names_service_ip(const struct names_end *e, bool v6);
/* Returns this node's name, from the agent's NODE_NAME, or "" if it is not known. */
const char *names_own_node(void);
/* Returns whether `e` is a pod that seems to have a sidecar proxy. If `e` was given as an address,
 * the pods of this node are searched for it, with a short timeout. */
bool names_has_sidecar(struct names *n, const struct names_end *e);
/* Returns the environment variable in the client pod's spec that sets an HTTP proxy for the
 * destination. Returns NULL if no proxy applies. */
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
