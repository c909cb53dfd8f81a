/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/suggesting.h"

#include <string.h>

#include "diag/model/kube_facts.h"
#include "diag/os/node/pod_network.h"
#include "diag/wire/kube/kube_ports.h"
#include "diag/wire/suggested.h"
#include "os/memory_limit.h"
#include "wire/kube/lease.h"
#include "wire/kube/netpol.h"

#define ENDPOINTS_SIZE (64u << 10)
/* Bytes for the advice, enough for a rule with the ipBlocks of all nodes. */
#define ADVICE_SIZE    (256u << 10)

/* ---- the cluster ---- */

struct node_list {
	struct arena *a;
	struct suggest_node *v;
	size_t n, room;
};

static void on_node(void *arg, const struct kube_node *n)
{
	struct node_list *all = arg;
	struct suggest_node node = {.name = arena_strdup(all->a, n->name)};

	(void)kube_lease_cidrs(n, &node.subnet[IPV4], &node.subnet[IPV6], &(struct err){""});
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		node.published[v6] = kube_lease_node_address(n, v6);
		node.internal[v6] = n->internal_ip[v6];
	}
	all->v = arena_room(all->a, all->v, all->n, &all->room, sizeof(node));
	all->v[all->n++] = node;
}

int suggesting_ask_nodes(struct kube_ask *ask, struct suggest_cluster *c, struct arena *a,
			 struct err *err)
{
	struct node_list all = {a};
	const int r = kube_ask_nodes(ask, on_node, &all, err);

	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		c->network[v6] = pod_network()->of[v6].network;
	c->nodes = all.v;
	c->n_nodes = all.n;
	return r;
}

int suggesting_ask_api_servers(struct kube_ask *ask, struct suggest_cluster *c, struct arena *a,
			       struct err *err)
{
	static const struct kube_ref service = {KUBE_REF_SERVICE, "default", "kubernetes"};
	struct text facts = {arena_calloc(a, 1, ENDPOINTS_SIZE), ENDPOINTS_SIZE};
	const int r = kube_ask_facts(ask, KUBE_OBJECTS_ENDPOINTS, &service, "", &facts, err);
	struct suggest_endpoint *v = NULL;
	size_t n = 0, room = 0;

	for (const struct kube_slice_entry *e = kube_facts_parse(facts.buf, a)->endpoints; e;
	     e = e->next) {
		v = arena_room(a, v, n, &room, sizeof(*v));
		v[n++] = (struct suggest_endpoint){e->ip, (uint16_t)e->port};
	}
	c->api_servers = v;
	c->n_api_servers = n;
	return MIN(r, 0);
}

/* ---- one connection ---- */

struct advising {
	struct arena *a;
	struct advice advice;
	struct netpol_service *services;
	size_t n_services, room_services;
	int code; /* the result of memory_limit_check() */
	struct err err;
};

static bool has_room(struct advising *all)
{
	all->code = all->code ?: memory_limit_check(&all->err);
	return all->code == 0;
}

static void on_pod(void *arg, struct pb_bytes object)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	struct advising *all = arg;
	struct flow_pod pod;

	if (has_room(all) && kube_netpol_flow_pod(object, &scratch, &pod)) {
		const struct pod_ports ports = kube_ports_decode(object, &scratch);

		advice_put_pod(&all->advice, &pod, &ports);
	}
}

static void on_service(void *arg, struct pb_bytes object)
{
	struct advising *all = arg;
	struct netpol_service *ports;
	const size_t n = has_room(all) ? kube_netpol_service(object, all->a, &ports) : 0;

	for (size_t i = 0; i < n; i++) {
		all->services = arena_room(all->a, all->services, all->n_services,
					   &all->room_services, sizeof(*ports));
		all->services[all->n_services++] = ports[i];
	}
}

/* Lists the Pods and Services of one namespace. A failure to list the Services is ignored, because
 * Services only refine a rule, and flannel's RBAC permissions do not cover Services. */
static int ask_namespace(struct kube_ask *ask, const char *name, struct advising *all,
			 struct err *err)
{
	const char *path = arena_printf(all->a, "/api/v1/namespaces/%s", name);
	const char *pods = arena_printf(
		all->a, "%s/pods?resourceVersion=0&fieldSelector=spec.hostNetwork%%3Dfalse", path);
	const int r = kube_ask_objects(ask, pods, "Pod", on_pod, all, err);

	if (r == 0)
		kube_ask_objects(ask, arena_printf(all->a, "%s/services?resourceVersion=0", path),
				 "Service", on_service, all, NULL);
	if (all->code)
		return err_set(err, all->code, "the objects of %s do not fit: %s", name,
			       all->err.text);
	return r;
}

static int ask_cluster(const struct opts *o, struct advising *all, struct suggest_cluster *c,
		       struct err *err)
{
	char *namespaces = arena_strdup(all->a, all->advice.templates.namespaces);
	struct kube_ask *ask = NULL;
	int r = kube_ask_new(o, &ask, err) ?: suggesting_ask_nodes(ask, c, all->a, err);

	for (const char *name; r == 0 && *(name = strsep(&namespaces, "\n"));)
		r = ask_namespace(ask, name, all, err);
	/* The destination may be an API server, which would otherwise count as a node. */
	if (r == 0 && !all->advice.verdict.pod[NETPOL_IN])
		suggesting_ask_api_servers(ask, c, all->a, &(struct err){""});
	kube_ask_free(ask);
	c->services = all->services;
	c->n_services = all->n_services;
	return r;
}

const char *suggesting_advise(const struct opts *o, struct review *review,
			      const struct review_flow *f)
{
	struct advising all = {review->a};
	struct suggest_cluster cluster = {.store = review->store};
	struct suggestion_advice result;
	struct text t;
	struct err err;

	if (!advice_begin(&all.advice, review, f))
		return "";
	if (ask_cluster(o, &all, &cluster, &err) < 0)
		result = (struct suggestion_advice){.obstacle = err.text};
	else
		result = advice_finish(&all.advice, cluster);
	t = (struct text){arena_array(all.a, char, ADVICE_SIZE), ADVICE_SIZE};
	suggested_advice(&result, &t);
	if (t.cut) { /* a truncated rule would lack its ports */
		t = (struct text){t.buf, ADVICE_SIZE};
		suggested_advice(&(struct suggestion_advice){.obstacle = "it would be too large"},
				 &t);
	}
	advice_fini(&all.advice);
	return t.buf;
}
