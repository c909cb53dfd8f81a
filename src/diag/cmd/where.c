/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/where.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "agent/control/control.h"
#include "core/reach/survey.h"
#include "diag/cmd/kube_ask.h"
#include "diag/cmd/names.h"
#include "diag/cmd/target.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/why/tables.h"
#include "os/agent_socket.h"
#include "wire/kube/lease.h"
#include "wire/proxy.h"

#define EXIT_USAGE   2
#define EXIT_UNKNOWN 3

struct places {
	struct place {
		struct ip ip;
		char port[KUBE_REF_PORT_SIZE + sizeof("/udp")];
		/* The name of the Node that has the address; "" = none. */
		char node[KUBE_NAME_SIZE];
		struct ip twin; /* a node that answers ARP with the same MAC address as `ip` */
		bool named;	/* `node` comes from an API object */
		struct ip at;	/* the address of `node` */
	} of[2 + SERVICE_ENDPOINTS_MAX];

	size_t n;
	struct place service; /* the address and port that lead to the endpoints; unset = none */
	/* The Service's endpoints, including those that are not ready. */
	const struct kube_slice_entry *endpoints;
	char unready[KUBE_NAME_SIZE]; /* an involved Node that is not Ready, or "" */
};

/* ---- addresses to Nodes ---- */

static void on_node(void *arg, const struct kube_node *n)
{
	struct cidr subnet[IPV__COUNT] = {0};
	struct places *all = arg;
	bool is_involved = false;

	(void)kube_lease_cidrs(n, &subnet[IPV4], &subnet[IPV6], &(struct err){""});
	for (struct place *p = all->of; p < all->of + all->n; p++) {
		const bool v6 = !ip_is_v4(&p->ip);
		const struct ip own = kube_lease_node_address(n, v6);
		const bool has_ip = ip_eq(&p->ip, &own) || ip_eq(&p->ip, &n->internal_ip[v6]);
		const bool announces = ip_is_set(&own) && ip_eq(&p->twin, &own);
		const bool has_pod = cidr_is_set(&subnet[v6]) && cidr_contains(&subnet[v6], &p->ip);

		if (p->named ? strcmp(p->node, n->name) == 0 : has_ip || announces || has_pod) {
			text_copy(p->node, sizeof(p->node), n->name);
			p->at = own;
			is_involved = true;
		}
	}
	for (const struct kube_slice_entry *e = all->endpoints; e; e = e->next)
		is_involved |= strcmp(e->node, n->name) == 0;
	if (is_involved && !n->ready)
		text_copy(all->unready, sizeof(all->unready), n->name);
}

/* Returns the agent's peer that has `ip` as its address or in its subnet; unset = there is none. */
static struct survey_node peer_with(const char *run_dir, const struct ip *ip)
{
	struct survey_node found = {0}, peer;
	char line[200];
	struct err err;
	int code;
	FILE *answer = agent_socket_ask(run_dir, "peers\n", &code, NULL);

	while (answer && code == CONTROL_READY && fgets(line, sizeof(line), answer)) {
		if (survey_read(line, &peer) &&
		    (cidr_contains(&peer.subnet, ip) || ip_eq(&peer.node, ip)))
			found = peer;
	}
	if (agent_socket_close(answer, &err) < 0)
		fprintf(stderr, "Warning: some nodes are unknown: %s\n", err.text);
	return found;
}

/* Writes the name that the agent reports for the node with the address p->ip, or "". Returns
 * `ret`. */
static const char *guess_node(const struct opts *o, const struct place *p, char ret[KUBE_NAME_SIZE])
{
	const struct pod_network_family *own = &pod_network()->of[!ip_is_v4(&p->ip)];
	const bool is_own_pod = cidr_is_set(&own->subnet) && cidr_contains(&own->subnet, &p->ip);
	const struct ip node = is_own_pod ? own->ip : peer_with(o->run_dir, &p->ip).node;

	return target_name_node(o, ip_is_set(&node) ? &node : &p->ip, ret);
}

static int read_node(struct kube_ask *ask, const char *name, struct places *all, struct err *err)
{
	return kube_is_name(name) ? kube_ask_node(ask, name, on_node, all, err) : 0;
}

/* Reads the Nodes that probably have the addresses in `all`, and the Nodes of some endpoints that
 * are not ready. All Nodes are listed only if an address is on none of these Nodes. */
static int read_nodes(const struct opts *o, struct kube_ask *ask, struct places *all,
		      struct err *err)
{
	char name[KUBE_NAME_SIZE];
	size_t n_unready = 0;
	int r = 0;

	for (struct place *p = all->of; r == 0 && p < all->of + all->n; p++) {
		if (ip_is_set(&p->at)) /* the Node was already read for an earlier address */
			continue;
		r = read_node(ask, p->named ? p->node : guess_node(o, p, name), all, err);
		if (r == 0 && !*p->node)
			return kube_ask_nodes(ask, on_node, all, err);
	}
	for (const struct kube_slice_entry *e = all->endpoints; r == 0 && e; e = e->next) {
		if (e->state != KUBE_ENDPOINT_READY && n_unready++ < SERVICE_ENDPOINTS_MAX)
			r = read_node(ask, e->node, all, err);
	}
	return r;
}

static int find_nodes(const struct opts *o, struct places *all, struct err *err)
{
	struct kube_ask *ask = NULL;
	int r = kube_ask_new(o, &ask, err);

	if (r == 0)
		r = read_nodes(o, ask, all, err);
	kube_ask_free(ask);
	return r;
}

/* ---- on the wrong node ---- */

/* If this node sends to pods from its overlay interface's address, the other node is assumed to do
 * the same. */
struct ip where_source(const struct opts *o, const struct ip *ip)
{
	const struct survey_node peer = peer_with(o->run_dir, ip);
	struct ip own;

	if (!ip_eq(&peer.node, ip))
		return *ip;
	own = tables_source(&peer.subnet.ip);
	return ip_eq(&own, &pod_network()->of[!ip_is_v4(ip)].subnet.ip) ? peer.subnet.ip : *ip;
}

struct hop where_is_client(const struct opts *o, const struct ip *ip, char *const words[], int n,
			   struct arena *a)
{
	struct places all = {.of[0].ip = *ip, .n = 1};
	const struct ip peer = peer_with(o->run_dir, ip).node;
	const char *why = "why", *space, *fix;
	char *const *environment = environ;
	char *node = all.of[0].node;
	struct opts its = *o;
	int pid;

	for (int i = 0; i < n; i++)
		why = arena_printf(a, "%s %s", why, TEXT_SHELL(words[i]));
	target_agent(&its, &environment, &pid);
	space = proxy_environment(environment, "POD_NAMESPACE");
	if (its.kube_subnet_mgr || *o->kubeconfig_file)
		find_nodes(o, &all, &(struct err){""});
	if (!*node && !ip_is_set(&peer))
		return outcome_elsewhere(words[0], NULL, "# for an external client, add a port", a);
	fix = arena_printf(a, "# run the same command on that node:\nloden %s", why);
	if (!*node)
		ip_format(&peer, node);
	else if (*space)
		fix = arena_printf(
			a,
			"kubectl loden %s\n# or without the plugin:\n"
			"kubectl -n %s exec \"$(kubectl -n %s get pods -l loden-part=agent "
			"--field-selector spec.nodeName=%s -o name)\" -- /loden %s",
			why, TEXT_SHELL(space), TEXT_SHELL(space), TEXT_SHELL(node), why);
	return outcome_elsewhere(words[0], TEXT_VALUE(node), fix, a);
}

/* ---- for the plugin ---- */

/* Returns the length of a prefix such as "deploy/", or 0 if the word has none. */
static size_t deployment_prefix(const char *word)
{
	static const char *const prefixes[] = {"deploy/", "deployment/", "deployments/",
					       "deployment.apps/", "deployments.apps/"};

	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++) {
		if (text_begins(word, prefixes[i]))
			return strlen(prefixes[i]);
	}
	return 0;
}

static bool read_word(const char *word, const char *space, struct kube_ref_word *ret)
{
	struct err err;

	if (kube_ref_read(word, ret, &err) < 0) {
		fprintf(stderr, "%s\n", err.text);
		return false;
	}
	for (size_t i = 0; i < ret->n; i++) {
		if (ret->spaceless[i]) /* use kubectl's current namespace */
			text_copy(ret->of[i].space, KUBE_REF_SPACE_SIZE, space);
	}
	return true;
}

/* Resolves a Deployment, or a Service that is the client, to one of its pods. */
static int find_workload(struct names *names, const char *word, struct names_end *e, bool sends,
			 struct text *ret_why)
{
	const int r = names_pick_pod(names, e, ret_why);

	if (r < 0)
		return r;
	fprintf(stderr, "Using pod %s/%s for %s.\n", e->word.of[0].space, e->word.of[0].name,
		TEXT_VALUE(word));
	return names_find(names, e, sends, ret_why);
}

/* Resolves one end of the connection, and prints any error. Returns the exit code. */
static int find_end(struct names *names, const char *space, const char *word, bool sends,
		    struct names_end *ret)
{
	const size_t n_prefix = deployment_prefix(word);
	const bool deployment = n_prefix > 0;
	char complaint[2000] = "", pod[KUBE_REF_SIZE + KUBE_REF_PORT_SIZE] = "";
	bool is_service;
	int r;

	text_add(&TEXT(pod), "pod/%s", word + n_prefix);
	if (!read_word(deployment ? pod : word, space, &ret->word))
		return EXIT_USAGE;
	is_service = ret->word.n == 1 && ret->word.of[0].kind == KUBE_REF_SERVICE;
	if (deployment || (sends && is_service))
		r = find_workload(names, word, ret, sends, &TEXT(complaint));
	else
		r = names_find(names, ret, sends, &TEXT(complaint));
	/* If there is no such Deployment, try "deploy" as the name of a namespace. */
	if (r == -EINVAL && deployment && kube_ref_read(word, &ret->word, &(struct err){""}) == 0 &&
	    names_find(names, ret, sends, &TEXT((char[8]){""})) == 0)
		r = 0;
	fputs(r ? complaint : "", stderr);
	if (r && ret->timed_out) {
		fputs("kubectl reaches the API server, but the agents do not. If nodes cannot "
		      "reach its advertised address, correct its --advertise-address.\n",
		      stderr);
		puts("@command kubectl -n default get endpointslices kubernetes");
	} else if (r && ret->object.exists && ret->kube_ref.kind == KUBE_REF_POD) {
		printf("@command kubectl -n %s describe pod %s\n", ret->kube_ref.space,
		       ret->kube_ref.name);
	}
	return r == 0 ? 0 : r == -EINVAL ? EXIT_USAGE : EXIT_UNKNOWN;
}

static void add_place(struct places *all, const struct ip *ip, const char *port, bool udp)
{
	struct place *p = &all->of[all->n++];

	p->ip = *ip;
	text_add(&TEXT(p->port), "%s%s", port, udp ? "/udp" : "");
}

/* Lists the sender's address, and then the addresses that its packets go to. */
static void list_places(struct names *names, struct names_end ends[2], struct places *ret)
{
	const struct ip *from = ends[0].ip, *to = ends[1].ip;
	bool v6 = !ip_is_set(&from[IPV4]) ||
		  (!ip_is_set(&to[IPV4]) && ip_is_set(&to[IPV6]) && ip_is_set(&from[IPV6]));
	struct service_paths paths = {.n = 0};
	struct arena arena = {0};
	static struct names_end behind;
	struct names_end *service =
		names_find_frontend(names, &ends[1], &behind) ? &behind : &ends[1];

	if (names_is_service(service))
		names_endpoints(names, service,
				&(struct service_ask){
					.service = &service->kube_ref,
					.port = service->word.port,
					.have = {service == &behind ? !v6 : ip_is_set(&from[IPV4]),
						 service == &behind ? v6 : ip_is_set(&from[IPV6])},
					.elsewhere = true,
					.udp = ends[1].word.udp,
				},
				&arena, &(struct why){.n = 0}, &paths);
	if (names_is_service(service))
		ret->endpoints = service->api.endpoints;
	v6 = paths.n ? !ip_is_v4(&paths.of[0].ip) : v6;
	add_place(ret, &from[v6], "", false);
	if (ip_is_set(&to[v6]))
		add_place(ret, &to[v6], ends[1].word.port, ends[1].word.udp);
	/* Prefer the Node's name to its address, because two Nodes can have one address. */
	for (size_t i = 0; i < ret->n; i++) {
		const char *node = ends[i].kube_ref.kind == KUBE_REF_NODE ? ends[i].kube_ref.name
									  : ends[i].node;

		ret->of[i].named =
			text_copy(ret->of[i].node, sizeof(ret->of[i].node), node) && *node;
	}
	for (const struct service_endpoint *e = paths.of; e < paths.of + paths.n; e++)
		add_place(ret, &e->ip, e->port ? arena_printf(&arena, "%u", e->port) : "", e->udp);
	if (service == &behind)
		ret->service = ret->of[1];
	else if (paths.port)
		text_add(&TEXT(ret->service.port), "%u%s", paths.port,
			 paths.of[0].udp ? "/udp" : "");
	if (service != &behind)
		ret->service.ip = paths.ip;
	arena_fini(&arena);
}

/* Prints an end in a form that does not depend on the current namespace. */
static void print_word(const struct names_end *e, const char *word)
{
	char name[KUBE_REF_SIZE];

	if (ip_is_set(&e->word.ip) || ip_is_set(&e->address) || (e->outside && !e->alias[0]))
		printf(" %s", word);
	else
		printf(" %s%s", kube_ref_format(&e->kube_ref, name), word + strcspn(word, ":"));
}

static bool is_far(const struct place *from, const struct place *to)
{
	return *to->node && strcmp(to->node, from->node) != 0 &&
	       (*from->node || !ip_eq(&to->at, &from->at));
}

static void print_watch(const struct place *from, const struct place *to)
{
	const bool brackets = *to->port && !ip_is_v4(&to->ip);
	char at[IP_STRLEN], a[IP_STRLEN], b[IP_STRLEN];

	if (is_far(from, to))
		printf("%s %s %s %s%s%s%s%s\n", TEXT_ESCAPED(to->node), ip_format(&to->at, at),
		       ip_format(&from->ip, a), brackets ? "[" : "", ip_format(&to->ip, b),
		       brackets ? "]" : "", *to->port ? ":" : "", to->port);
}

/* Prints the path to the Service's own address. The node of one endpoint traces this path, to see
 * the packets that arrive after NAT on the sender's node. */
static void print_service(struct places *all, const struct ip *sender)
{
	const bool frontend = ip_eq(&all->service.ip, &all->of[1].ip);
	struct place from = all->of[0];
	const struct place *p = &all->of[1];

	from.ip = *sender;
	if (!*all->service.port || ip_is_loopback(&all->service.ip) ||
	    (frontend && is_far(&from, p)))
		return;
	while (p < all->of + all->n - 1 && !is_far(&from, p))
		p++;
	memcpy(all->service.node, p->node, sizeof(p->node));
	all->service.at = p->at;
	print_watch(&from, &all->service);
}

static bool is_pending(const struct names_end *service)
{
	_cleanup_(arena_fini) struct arena arena = {0};

	return service_is_pending(&service->api, &service->kube_ref, &arena, &(struct why){.n = 0});
}

/* Finds the address at which an external client reaches a Service: the load balancer, or else a
 * NodePort. */
static bool find_frontend(const struct names_end *service, char ret[FACT_VALUE_SIZE])
{
	const uint64_t port = text_number(service->word.port);
	char own[IP_STRLEN];

	for (const struct kube_frontend *f = service->api.frontends; f; f = f->next) {
		const bool has_port = (!port || port == f->service_port) &&
				      strcmp(f->protocol, service->word.udp ? "UDP" : "TCP") == 0;

		if (!has_port || !f->place[0] || strchr(f->place, ':'))
			continue;
		text_add(&(struct text){ret, FACT_VALUE_SIZE}, "%s:%u%s",
			 f->node_port ? ip_format(&pod_network()->of[IPV4].ip, own) : f->place,
			 f->port, service->word.udp ? "/udp" : "");
		return true;
	}
	return false;
}

/* NOLINTNEXTLINE(misc-no-recursion): once, with an address */
static int locate(const struct opts *o, struct names *names, const char *space,
		  char *const words[2])
{
	static struct names_end ends[2];
	struct places all = {.n = 0};
	char frontend[FACT_VALUE_SIZE] = "";
	struct ip sender;
	struct err err;
	bool outside;
	int code = 0;

	for (int i = 0; i < 2 && code == 0; i++)
		code = find_end(names, space, words[i], i == 0, &ends[i]);
	if (code != 0)
		return code;
	list_places(names, ends, &all);
	/* A load balancer's address or a virtual IP belongs to the node that answers ARP for it. */
	if (!names_is_service(&ends[1]) && all.n > 1 && ends[1].no_service)
		all.of[1].twin = tables_twin(&all.of[1].ip);
	if (find_nodes(o, &all, &err) < 0) {
		fprintf(stderr, "%s\n", err.text);
		return EXIT_UNKNOWN;
	}
	if (*all.unready)
		fprintf(stderr, "Node %s is not Ready, and it hosts an end of this connection.\n",
			TEXT_ESCAPED(all.unready));
	if (!*all.of[0].node && names_is_service(&ends[1]) && ip_is_set(&ends[0].word.ip) &&
	    !cidr_contains(&pod_network()->of[!ip_is_v4(&all.of[0].ip)].network, &all.of[0].ip)) {
		if (!ip_is_set(&ends[1].address) && is_pending(&ends[1])) {
			printf("+ %s", words[0]);
			print_word(&ends[1], words[1]);
			putchar('\n');
			return 0;
		}
		if (!ip_is_set(&ends[1].address) && find_frontend(&ends[1], frontend)) {
			memset(ends, 0, sizeof(ends));
			return locate(o, names, space, (char *[]){words[0], frontend});
		}
		fprintf(stderr,
			"%s is outside of the cluster, and a cluster IP is only for pods and "
			"nodes. Use a NodePort or a load balancer\n",
			TEXT_VALUE(words[0]));
		return EXIT_USAGE;
	}
	/* An external client's packets enter at the node with the destination, or at any node. */
	outside = !*all.of[0].node && !names_is_service(&ends[1]) && *all.of[1].port;
	if (outside)
		memcpy(all.of[0].node, all.of[1].node, sizeof(all.of[0].node));
	fputs(*all.of[0].node ? TEXT_ESCAPED(all.of[0].node) : outside ? "+" : "-", stdout);
	print_word(&ends[0], words[0]);
	print_word(&ends[1], words[1]);
	putchar('\n');
	/* The entry node probes the endpoints in place of an external client. */
	sender = all.of[0].ip;
	if (outside)
		all.of[0].ip = all.of[0].at =
			*all.of[1].node ? all.of[1].at
					: pod_network()->of[!ip_is_v4(&all.of[1].ip)].ip;
	for (size_t i = 1; i < all.n; i++)
		print_watch(&all.of[0], &all.of[i]);
	print_service(&all, &sender);
	return 0;
}

int where_tell(const struct opts *o, const char *space, char *const words[2])
{
	struct names *names = names_new(o);
	const int code = locate(o, names, space, words);

	names_free(names);
	return code;
}
