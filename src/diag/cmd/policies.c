/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/policies.h"

#include <errno.h>
#include <jansson.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "agent/kube/policy_settings.h"
#include "base/hash.h"
#include "diag/cmd/suggesting.h"
#include "diag/core/netpol/tier_mistakes.h"
#include "diag/model/kube_facts.h"
#include "diag/os/node/pod_network.h"
#include "diag/wire/kube/kube_ports.h"
#include "model/service.h"
#include "os/agent_socket.h"
#include "os/file.h"
#include "os/kernel/flows.h"
#include "os/memory_limit.h"
#include "wire/kube/netpol.h"
#include "wire/kube/netpol_cluster.h"

/* The size of the Bloom filter; 500,000 addresses set 6 % of its bits. */
#define NEEDED_BITS    (1u << 23)
#define DETAILS_SIZE   20000
#define ENDPOINTS_SIZE 8192

#define HOST_PODS_PATH "/api/v1/pods?resourceVersion=0&fieldSelector=spec.hostNetwork%3Dtrue"
#define TERMINATING_PATH \
	"/api/v1/namespaces?resourceVersion=0&fieldSelector=status.phase%3DTerminating"

struct loading {
	struct policies *p;
	struct templates *templates;
	struct arena arena; /* temporary memory for decoding one object */
	enum netpol_kind kind;
	struct index profiles; /* the hashes of the profiles seen so far */
	int code;	       /* the result of memory_limit_check() */
	struct err err;
};

static void need(struct policies *p, uint64_t hash)
{
	p->needed = p->needed ?: arena_array(&p->arena, uint8_t, NEEDED_BITS / 8);
	p->needed[hash % NEEDED_BITS / 8] |= (uint8_t)(1u << hash % 8);
}

static bool needs(const struct policies *p, uint64_t hash)
{
	return p->needed && p->needed[hash % NEEDED_BITS / 8] >> hash % 8 & 1;
}

void policies_need(struct policies *p, const struct netpol_flow *f)
{
	need(p, store_hash_ip(&f->from));
	need(p, store_hash_ip(&f->to));
}

void policies_need_namespace(struct policies *p, const char *name)
{
	need(p, hash_text(HASH_SEED, name));
}

static bool needs_address(const struct policies *p, const struct ip *ip)
{
	return ip_is_set(ip) && (needs(p, store_hash_ip(ip)) ||
				 (!p->only && cidr_contains(&p->subnet[!ip_is_v4(ip)], ip)));
}

bool policies_can_judge(const struct policies *p, const struct netpol_flow *f)
{
	return needs_address(p, &f->from) && needs_address(p, &f->to);
}

void policies_begin(struct policies *p, const struct opts *o)
{
	char path[FILE_PATH_SIZE];

	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		p->subnet[v6] = pod_network()->of[v6].subnet;
	file_read(file_in_dir(o->state_dir, KUBE_SAVED_ROUTERS_NAME, path), p->routers,
		  sizeof(p->routers), NULL);
	traffic_add_denied(&p->packets, agent_socket_ask(o->run_dir, "denied\n", &(int){0}, NULL));
}

static bool has(const struct index *ix, uint64_t hash)
{
	struct index_walk w = index_walk(ix, hash);
	size_t i;

	return index_next(&w, &i);
}

static bool is_needed(struct loading *l, const struct netpol_item *pod)
{
	const struct netpol_profile *p = pod->profile;
	const uint64_t hash =
		hash_text(hash_text(hash_text(HASH_SEED, p->namespace), p->labels), p->ports);
	const bool first = l->p->profiles && !has(&l->profiles, hash);

	if (first)
		index_add(&l->profiles, hash, 0);
	return first || needs_address(l->p, &pod->ip[IPV4]) || needs_address(l->p, &pod->ip[IPV6]);
}

static bool has_room(struct loading *l)
{
	l->code = l->code ?: memory_limit_check(&l->err);
	return l->code == 0;
}

static void on_item(void *arg, struct pb_bytes object)
{
	struct loading *l = arg;
	struct policies *p = l->p;
	struct netpol_item item;
	bool keeps;

	arena_reset(&l->arena);
	if (!has_room(l) || kube_netpol_decode(l->kind, object, &l->arena, &item) != 0)
		return;
	keeps = l->kind == NETPOL_POD
			? is_needed(l, &item)
			: p->profiles || needs(p, hash_text(HASH_SEED, item.profile->namespace));
	if (keeps) {
		policies_need_namespace(p, item.profile->namespace);
		store_put(&p->store, &item);
	}
}

static void on_node_object(void *arg, struct pb_bytes object)
{
	struct loading *l = arg;
	struct netpol_item items[NETPOL_NODE_ITEMS];
	const bool is_valid = has_room(l) && kube_netpol_node(object, &l->arena, items) == 0;

	for (size_t i = 0; is_valid && i < NETPOL_NODE_ITEMS; i++) {
		if (ip_is_set(&items[i].ip[IPV4]) || ip_is_set(&items[i].ip[IPV6]))
			store_put(&l->p->store, &items[i]);
	}
	arena_reset(&l->arena);
}

static void on_host_pod(void *arg, struct pb_bytes object)
{
	struct loading *l = arg;
	struct netpol_item item;

	if (has_room(l) &&
	    kube_netpol_decode(NETPOL_POD, object, &l->arena, &item) == KUBE_NETPOL_NONE &&
	    is_needed(l, &item))
		store_put(&l->p->host_pods, &item);
	arena_reset(&l->arena);
}

static void on_terminating_namespace(void *arg, struct pb_bytes object)
{
	struct loading *l = arg;
	struct netpol_item item;

	if (has_room(l) && kube_netpol_decode(NETPOL_NAMESPACE, object, &l->arena, &item) == 0)
		index_add(&l->p->terminating, hash_text(HASH_SEED, item.name), 0);
	arena_reset(&l->arena);
}

static void on_service(void *arg, struct pb_bytes object)
{
	struct policies *p = ((struct loading *)arg)->p;
	struct netpol_service *ports;
	const size_t n = has_room(arg) ? kube_netpol_service(object, &p->arena, &ports) : 0;

	for (size_t i = 0; i < n; i++) {
		p->services = arena_room(&p->arena, p->services, p->n_services, &p->room_services,
					 sizeof(*ports));
		p->services[p->n_services++] = ports[i];
	}
}

/* Lists the objects of one kind into the store. `more` is appended to the field selector. */
static int list(struct kube_ask *ask, struct loading *l, enum netpol_kind kind, const char *more,
		struct err *err)
{
	const struct kube_netpol_resource *r = &kube_netpol_resources[kind];
	char path[400];
	struct text t = TEXT(path);

	l->kind = kind;
	text_add(&t, "%s?resourceVersion=0", r->path);
	kube_netpol_selector(kind, NULL, &t);
	text_add(&t, "%s", more);
	return kube_ask_objects(ask, path, r->kind, kind == NETPOL_NODE ? on_node_object : on_item,
				l, err)
		       ?: l->code;
}

/* Lists the pods at both ends of the connection. The API server can select pods only by their first
 * address, so *ret_found is false if a dual-stack pod may have been missed. */
static int list_ends(struct kube_ask *ask, struct loading *l, bool *ret_found, struct err *err)
{
	const struct netpol_flow *f = l->p->only;
	const struct cidr *network = &pod_network()->of[!ip_is_v4(&f->to)].network;
	const bool dual = cidr_is_set(&pod_network()->of[ip_is_v4(&f->to)].network);
	char more[100], ip[IP_STRLEN];
	int r = 0;

	*ret_found = true;
	for (int i = 0; r == 0 && i < 2; i++) {
		const struct ip *end = i ? &f->to : &f->from;

		text_add(&TEXT(more), ",status.podIP%%3D%s", ip_format(end, ip));
		r = list(ask, l, NETPOL_POD, more, err);
		*ret_found &=
			store_pod_at(&l->p->store, end) || !dual || !cidr_contains(network, end);
	}
	return r;
}

/* Returns the next Pod that shares an address with a newer Pod, or NULL. Start with *at = 0. */
static const struct netpol_item *next_duplicate(const struct store *s, size_t *at,
						const struct ip **ret_ip)
{
	const struct netpol_item *pod;

	while ((pod = store_next(s, NETPOL_BIT(NETPOL_POD), at))) {
		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			*ret_ip = &pod->ip[v6];
			if (ip_is_set(*ret_ip) && store_pod_at(s, *ret_ip) != pod)
				return pod;
		}
	}
	return NULL;
}

static bool is_end(const struct netpol_item *pod, const struct netpol_flow *f)
{
	const struct ip *ip = &pod->ip[!ip_is_v4(&f->to)];

	return ip_eq(ip, &f->from) || ip_eq(ip, &f->to);
}

int policies_check_addresses(const struct policies *p, const struct netpol_flow *f, struct err *err)
{
	const struct netpol_item *pod, *younger;
	const struct ip *ip;
	char buf[IP_STRLEN];

	for (size_t at = 0; (pod = next_duplicate(&p->store, &at, &ip));) {
		if (f && !is_end(pod, f))
			continue;
		younger = store_pod_at(&p->store, ip);
		return err_set(
			err, -EADDRINUSE, "the Pods %s/%s and %s/%s both name the address %s",
			pod->profile->namespace, NETPOL_NAME(pod), younger->profile->namespace,
			NETPOL_NAME(younger), ip_format(ip, buf));
	}
	return 0;
}

/* Corrects outdated Pod statuses from the Node's annotation (core/netpol/early.h). */
static void on_node(void *store, const struct kube_node *n)
{
	struct netpol_item entry, corrected;

	for (const char *text = n->new_pods; netpol_early_next(&text, &entry);) {
		const struct netpol_item *pod =
			store_find(store, netpol_remote_id(entry.id, n->name));

		if (!pod || pod->kind != NETPOL_POD || pod->status != entry.status)
			continue;
		corrected = *pod;
		corrected.told = true;
		memcpy(corrected.ip, entry.ip, sizeof(corrected.ip));
		store_put(store, &corrected);
	}
}

/* Returns "network_policy" of the agent's status, or NULL. The caller must json_decref() it. */
static json_t *ask_status(const struct opts *o)
{
	FILE *answer = agent_socket_ask(o->run_dir, "status json\n", &(int){0}, NULL);
	json_t *status = answer ? json_loadf(answer, 0, NULL) : NULL;
	json_t *about = json_incref(json_object_get(status, "network_policy"));

	json_decref(status);
	if (answer)
		fclose(answer);
	return about;
}

/* Returns the policy mode in `about`, a part of the agent's status. Returns NETPOL_OFF if `any` is
 * set and the agent has no policies. */
static enum netpol_mode mode_of(const json_t *about, bool any)
{
	const char *name = json_string_value(json_object_get(about, "mode"));
	enum netpol_mode mode = NETPOL_ON;

	if (!name || (any && !json_integer_value(json_object_get(about, "policies"))))
		return NETPOL_OFF;
	while (mode != NETPOL_OFF && strcmp(name, netpol_mode_names[mode]) != 0)
		mode--;
	return mode;
}

static void list_api_servers(struct kube_ask *ask, struct policies *p)
{
	static const struct kube_ref service = {KUBE_REF_SERVICE, "default", "kubernetes"};
	char facts[ENDPOINTS_SIZE] = "";

	p->n_api_servers = 0;
	kube_ask_facts(ask, KUBE_OBJECTS_ENDPOINTS, &service, "", &TEXT(facts), &(struct err){""});
	for (const struct kube_slice_entry *e = kube_facts_parse(facts, &p->arena)->endpoints;
	     e && p->n_api_servers < LIMIT_MISTAKES_API_SERVERS; e = e->next)
		p->api_servers[p->n_api_servers++] = (struct netpol_flow){
			.to = e->ip, .protocol = IPPROTO_TCP, .port = (uint16_t)e->port};
}

/* Lists the ClusterNetworkPolicies, and the Nodes and API servers that are needed to judge them.
 * The policies are requested only if the agent reports some, so a cluster without the CRD gets no
 * request. */
static int list_tiers(struct kube_ask *ask, struct loading *l, const struct opts *o,
		      struct err *err)
{
	json_t *about = ask_status(o);
	const enum netpol_mode mode = mode_of(json_object_get(about, "cluster"), true);
	const json_t *configured =
		json_object_get(json_object_get(about, "cluster"), "configured_mode");
	const bool is_on =
		strcmp(json_string_value(configured) ?: "", netpol_mode_names[NETPOL_ON]) == 0;
	struct store *s = &l->p->store;
	int r = 0;

	json_decref(about);
	s->audits_tiers = !is_on && !l->p->enforces_tiers;
	l->p->cluster_mode = mode;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		s->network[v6] = pod_network()->of[v6].network;
	policies_need_namespace(l->p, NETPOL_CLUSTER);
	if (mode != NETPOL_OFF)
		r = list(ask, l, NETPOL_CLUSTER_POLICY, "", err);
	if (r == -EACCES) /* -EACCES includes HTTP 404, so try the older API path */
		r = kube_ask_objects(ask, KUBE_NETPOL_CLUSTER_OLD_PATH "?resourceVersion=0",
				     "ClusterNetworkPolicy", on_item, l, err);
	if (r == 0 && s->n_need_nodes)
		r = list(ask, l, NETPOL_NODE, "", err);
	if (r == 0 && l->p->profiles && (s->n_of[NETPOL_CLUSTER_POLICY] || l->p->packets.n))
		list_api_servers(ask, l->p);
	return r;
}

int policies_load(struct policies *p, const struct opts *o, struct err *err)
{
	struct loading l = {p};
	struct kube_ask *ask = NULL;
	bool found = false;
	int r = kube_ask_new(o, &ask, err);

	if (r == 0 && p->only)
		r = list_ends(ask, &l, &found, err);
	if (r == 0 && !found)
		r = list(ask, &l, NETPOL_POD, "", err);
	if (r == 0 && policies_check_addresses(p, p->only, NULL) < 0)
		r = kube_ask_nodes(ask, on_node, &p->store, err);
	if (r == 0)
		r = list(ask, &l, NETPOL_POLICY, "", err);
	if (r == 0)
		r = list_tiers(ask, &l, o, err);
	if (r == 0)
		r = list(ask, &l, NETPOL_NAMESPACE, "", err);
	if (r == 0 && p->profiles)
		r = kube_ask_objects(ask, TERMINATING_PATH, "Namespace", on_terminating_namespace,
				     &l, err);
	if (r == 0 && p->profiles)
		r = kube_ask_objects(ask, HOST_PODS_PATH, "Pod", on_host_pod, &l, err);
	/* Ignore errors, because only two kinds of mistakes need the Services. */
	if (r == 0 && p->profiles)
		kube_ask_objects(ask, "/api/v1/services?resourceVersion=0", "Service", on_service,
				 &l, NULL);
	kube_ask_free(ask);
	index_fini(&l.profiles);
	arena_fini(&l.arena);
	return l.code ? err_set(err, l.code, "the cluster's objects do not fit: %s", l.err.text)
		      : r;
}

static void on_template_pod(void *arg, struct pb_bytes object)
{
	struct loading *l = arg;
	struct flow_pod pod;

	if (has_room(l) && kube_netpol_flow_pod(object, &l->arena, &pod)) {
		const struct pod_ports ports = kube_ports_decode(object, &l->arena);

		templates_put(l->templates, &pod, &ports);
	}
	arena_reset(&l->arena);
}

static void on_template_host_pod(void *arg, struct pb_bytes object)
{
	struct loading *l = arg;
	struct flow_pod pod;

	if (has_room(l) && kube_netpol_flow_pod(object, &l->arena, &pod))
		templates_put_host_pod(l->templates, &pod);
	arena_reset(&l->arena);
}

int policies_load_templates(struct templates *t, struct flow_history *h, const struct opts *o,
			    struct err *err)
{
	struct loading l = {.templates = t};
	struct kube_ask *ask = NULL;
	int r = kube_ask_new(o, &ask, err);

	t->agents_namespace = getenv("POD_NAMESPACE") ?: "kube-flannel";
	templates_begin(t, h);
	if (r == 0)
		r = kube_ask_objects(
			ask,
			"/api/v1/pods?resourceVersion=0&fieldSelector=spec.hostNetwork%3Dfalse",
			"Pod", on_template_pod, &l, err);
	if (r == 0)
		r = kube_ask_objects(ask, HOST_PODS_PATH, "Pod", on_template_host_pod, &l, err);
	templates_end(t, h);
	kube_ask_free(ask);
	arena_fini(&l.arena);
	return l.code ? err_set(err, l.code, "the cluster's Pods do not fit: %s", l.err.text) : r;
}

void policies_fini(struct policies *p)
{
	store_fini(&p->store);
	store_fini(&p->host_pods);
	index_fini(&p->terminating);
	arena_fini(&p->arena);
}

struct review policies_review(struct policies *p)
{
	return policies_review_in(p, &p->arena);
}

struct review policies_review_in(const struct policies *p, struct arena *a)
{
	struct review r = review_begin(&p->store, a);

	r.routers = p->routers;
	memcpy(r.subnet, p->subnet, sizeof(r.subnet));
	return r;
}

struct mistakes policies_mistakes(const struct policies *p, struct review *r)
{
	return (struct mistakes){
		.review = r,
		.services = p->services,
		.n_services = p->n_services,
		.host_pods = &p->host_pods,
		.dns_cache = if_nametoindex(SERVICE_DNS_CACHE_LINK) != 0,
		.denied = p->packets.v,
		.n_denied = p->packets.n,
		.api_servers = p->api_servers,
		.n_api_servers = p->n_api_servers,
	};
}

enum netpol_mode policies_mode(const struct opts *o, bool any)
{
	json_t *about = ask_status(o);
	const bool has_tiers = mode_of(json_object_get(about, "cluster"), true) != NETPOL_OFF;
	const enum netpol_mode mode = mode_of(about, any && !has_tiers);

	json_decref(about);
	return mode;
}

struct review_flow policies_flow(const struct ip *from, const struct ip *to, uint16_t port,
				 bool udp)
{
	const uint8_t ping = ip_is_v4(to) ? IPPROTO_ICMP : IPPROTO_ICMPV6;

	return (struct review_flow){{*from, *to,
				     !port ? ping
				     : udp ? IPPROTO_UDP
					   : IPPROTO_TCP,
				     port}};
}

/* Returns whether a packet was denied at a pod that is neither its source nor its destination. */
static bool has_port_drop(const struct traffic_packets *p)
{
	for (size_t i = 0; i < p->n; i++) {
		if (review_has_via(&p->v[i]))
			return true;
	}
	return false;
}

const char *policies_explain(const struct opts *o, const struct review_flow *flow, struct arena *a,
			     struct why *w)
{
	const struct pod_network_family *family = &pod_network()->of[!ip_is_v4(&flow->flow.to)];
	const enum netpol_mode mode = policies_mode(o, true);
	/* A pod's packets to itself bypass policies, unless they leave the pod through a
	 * Service. */
	const bool stays_in_pod = ip_eq(&flow->flow.from, &flow->flow.to) && !ip_is_set(&w->nat) &&
				  w->result == HOP_OK;
	struct review_flow f = *flow;
	struct policies p = {0};
	char details[DETAILS_SIZE] = "", headline[FACT_VALUE_SIZE] = "", reason[FACT_VALUE_SIZE];
	const char *said = "", *advice = "", *decider = NULL;
	struct review review;
	struct err err;

	if (mode == NETPOL_OFF || stays_in_pod)
		return "";
	f.from_node = cidr_contains(&family->subnet, &f.flow.to) && flows_is_local(&f.flow.from);
	policies_begin(&p, o);
	policies_need(&p, &f.flow);
	p.only = has_port_drop(&p.packets) ? NULL : &f.flow;
	if (policies_load(&p, o, &err) < 0 || policies_check_addresses(&p, &f.flow, &err) < 0) {
		said = arena_printf(a, "\nCannot evaluate NetworkPolicies: %s\n", err.text);
	} else {
		review = policies_review(&p);
		traffic_place(&p.packets, &review, &f.flow.to, &f, NULL);
		if (review_explain(&review, &f, &family->network, &TEXT(details)))
			why_unmask(w, a);
		review_summarize(&review, &f, &TEXT(headline), &TEXT(reason));
		decider = review_cluster_policy(&review, &f);
		advice = suggesting_advise(o, &review, &f);
	}
	if (headline[0] && mode == NETPOL_ON)
		outcome_blame_policy(w, arena_strdup(a, headline), arena_strdup(a, reason), a);
	if (decider && mode == NETPOL_ON)
		w->cluster_policy = arena_strdup(a, decider);
	if (details[0])
		said = arena_printf(a, "\n%s%s%s",
				    mode == NETPOL_AUDIT ? "In audit mode, Loden drops nothing.\n"
							 : "",
				    details, advice);
	policies_fini(&p);
	return said;
}

static struct finding copy_finding(const struct finding *f, struct arena *a)
{
	struct finding copy = *f;

	copy.cause = arena_strdup(a, f->cause);
	copy.proof = arena_strdup(a, f->proof);
	copy.effect = arena_strdup(a, f->effect);
	copy.remedy = arena_strdup(a, f->remedy);
	return copy;
}

static void add_unchecked(struct findings *found, const char *why, struct arena *a)
{
	struct unchecked *all = arena_array(a, struct unchecked, found->n_unchecked + 1);

	for (size_t i = 0; i < found->n_unchecked; i++)
		all[i] = found->unchecked[i];
	all[found->n_unchecked++] =
		(struct unchecked){"policy-mistakes", arena_printf(a, "NetworkPolicies (%s)", why)};
	found->unchecked = all;
}

/* Returns whether the new finding `f` must be listed before the finding `other`. */
static bool comes_before(const struct finding *f, const struct finding *other)
{
	if (other->hint)
		return !f->hint;
	return f->is_dropping && !other->is_dropping && other->severity == SEVERITY_RISK;
}

/* Inserts a finding in report order. A finding that shows dropped traffic goes before the other
 * risks, and hints stay at the end. */
static void add_finding(struct findings *found, struct finding f, struct arena *a)
{
	struct finding *all = arena_array(a, struct finding, found->n + 1);
	size_t at = 0;

	while (at < found->n && (found->v[at].after || !comes_before(&f, &found->v[at])))
		at++;
	for (size_t i = 0; i < found->n; i++)
		all[i + (i >= at)] = found->v[i];
	all[at] = f;
	found->v = all;
	found->n++;
}

static void count_object(void *arg, struct pb_bytes object)
{
	(void)object;
	++*(size_t *)arg;
}

/* Adds a finding for each kind of admin policy that exists but is not enforced. A missing CRD or
 * RBAC permission is common, and not reported. Returns false if the API server fails. */
static bool check_admin_kinds(const struct opts *o, struct kube_ask *ask, struct findings *found,
			      struct arena *a)
{
	json_t *about = ask_status(o);
	const bool is_off = mode_of(json_object_get(about, "cluster"), false) == NETPOL_OFF;
	const bool has_other_enforcer = json_array_size(json_object_get(about, "other_enforcers"));
	struct err err;

	json_decref(about);
	for (size_t i = 0; !is_off && i < KUBE_NETPOL_ADMIN_KINDS; i++) {
		const struct kube_netpol_cluster_old_kind *k = &kube_netpol_cluster_old_kinds[i];
		const char *path =
			arena_printf(a, KUBE_NETPOL_ADMIN_API "/%s?resourceVersion=0", k->plural);
		size_t n = 0;
		const int r = kube_ask_objects(ask, path, k->kind, count_object, &n, &err);

		if (r < 0 && r != -EACCES) /* other checks report a failing API server */
			return false;
		if (n)
			add_finding(found,
				    tier_mistakes_admin_kind(k->kind, k->plural, n,
							     has_other_enforcer, a),
				    a);
	}
	return true;
}

/* Adds a finding if no admission policy confines the agent. It is only a hint, because clusters
 * before Kubernetes 1.30 cannot have such policies. */
static void check_admission(struct kube_ask *ask, struct findings *found, struct arena *a)
{
	struct finding f = ranking_finding(FAULT_ADMISSION_POLICY_MISSING, true, a);

	f.proof = "in a dry run, the API server lets the agent's token label this Node\n";
	if (kube_ask_may_label(ask))
		add_finding(found, f, a);
}

/* Adds a finding for each mistake in the policies. Returns false if they cannot be loaded. */
static bool check_mistakes(const struct opts *o, const struct policies_scope *scope,
			   struct findings *found, struct arena *a)
{
	struct policies p = {.profiles = true};
	struct mistakes m;
	struct review review;
	struct err err;

	policies_begin(&p, o);
	for (size_t i = 0; i < p.packets.n; i++)
		policies_need(&p, &p.packets.v[i].flow);
	if (policies_load(&p, o, &err) < 0) {
		policies_fini(&p);
		add_unchecked(found, err.text, a);
		return false;
	}
	review = policies_review(&p);
	m = policies_mistakes(&p, &review);
	m.namespace = scope->namespace;
	m.found.keeps_all = scope->all;
	mistakes_find_foreign(&m);
	for (size_t i = 0; i < review.policies.n; i++) {
		const struct netpol_item *policy = review.policies.v[i];

		/* Skip the policies of a terminating namespace, because its pods and policies are
		 * deleted in any order. */
		if (!has(&p.terminating, hash_text(HASH_SEED, policy->profile->namespace)))
			mistakes_find(&m, policy);
	}
	for (size_t i = 0; i < review.policies.n_cluster; i++)
		tier_mistakes_find(&m, review.policies.cluster[i]);
	found->n_left_out = m.found.n_left_out;
	for (size_t i = 0; i < m.found.n; i++)
		add_finding(found, copy_finding(&m.found.v[i], a), a);
	policies_fini(&p);
	return true;
}

void policies_check(const struct opts *o, const struct policies_scope *scope,
		    struct findings *found, struct arena *a)
{
	struct kube_ask *ask;
	struct err err;

	if (policies_mode(o, true) != NETPOL_OFF && !check_mistakes(o, scope, found, a))
		return;
	if (kube_ask_new(o, &ask, &err) < 0)
		return;
	if (check_admin_kinds(o, ask, found, a))
		check_admission(ask, found, a);
	kube_ask_free(ask);
}
