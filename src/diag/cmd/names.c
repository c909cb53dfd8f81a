/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/names.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "diag/cmd/kube_ask.h"
#include "diag/cmd/target.h"
#include "diag/core/why/name.h"
#include "diag/os/node/collect.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/route.h"
#include "model/health/facts.h"
#include "wire/proxy.h"

#define SERVICE_AT_MS 600
#define ADDRESSES_WORK \
	"Addresses work without the API server. To see them: kubectl get pods -A -o wide\n"

struct names {
	struct opts opts;
	struct arena arena;
	struct kube_ask *ask; /* the API client; NULL until the first name is looked up */
};

struct names *names_new(const struct opts *o)
{
	struct names *n = MUST(calloc(1, sizeof(*n)));

	n->opts = *o;
	return n;
}

void names_free(struct names *n)
{
	kube_ask_free(n->ask);
	arena_fini(&n->arena);
	free(n);
}

static struct text facts_of(struct names_end *e)
{
	return TEXT_MORE(e->facts);
}

/* Parses e->facts into `api` and `object`. Call it after each answer of the API server. */
static const struct kube_facts *parse(struct names *n, struct names_end *e)
{
	e->api = *kube_facts_parse(e->facts, &n->arena);
	e->object = *kube_facts_find(&e->api, &e->kube_ref);
	return &e->api;
}

/* ---- names ---- */

/* Requests each object that the name in e->word can mean from the API server. */
static void ask_all(struct names *n, struct names_end *e)
{
	struct text facts = facts_of(e);
	struct err err = {""};
	int r = 0;

	for (size_t i = 0; i < e->word.n; i++) {
		const struct kube_ref *t = &e->word.of[i];
		char name[KUBE_REF_SIZE];

		/* Other errors mean that the API server is unreachable. */
		if (r >= 0 || r == -EACCES)
			r = kube_ask_facts(n->ask, KUBE_OBJECTS_ITSELF, t, "", &facts, &err);
		if (r == KUBE_ASK_NOTHING)
			facts_add(&facts, kube_ref_format(t, name), "none");
		else if (r < 0)
			facts_unknown(&facts, kube_ref_format(t, name), err.text);
	}
	e->timed_out = r == -ETIMEDOUT;
	parse(n, e);
}

/* Writes similar names as suggestions, and returns whether any were found. No names are found
 * without the RBAC permission to list objects. */
static bool propose(struct names *n, struct names_end *e, struct text *ret_why)
{
	struct text facts = facts_of(e);
	const size_t before = ret_why->len;
	struct err err;

	for (size_t i = 0; i < e->word.n; i++) {
		if (e->word.of[i].space[0])
			kube_ask_facts(n->ask, KUBE_OBJECTS_NAMESAKES, &e->word.of[i], "", &facts,
				       &err);
		kube_ask_facts(n->ask, KUBE_OBJECTS_BESIDE, &e->word.of[i], "", &facts, &err);
	}
	if (e->word.n == 1 && e->word.of[0].kind == KUBE_REF_SERVICE) {
		struct kube_ref pod = e->word.of[0];

		pod.kind = KUBE_REF_POD;
		kube_ask_facts(n->ask, KUBE_OBJECTS_NAMESAKES, &pod, "", &facts, &err);
	}
	name_near(parse(n, e), &e->word, ret_why);
	return ret_why->len > before;
}

/* ---- the address of a Service ---- */

static struct {
	struct names *names;
	struct ip ip;
	const struct names_end *frontend;
	struct names_end *room; /* storage for the list of all Service frontends */
} wanted;

static void ask_service_at(struct text *facts)
{
	struct kube_ask *ask;
	char buf[IP_STRLEN];
	struct err err;

	if (kube_ask_new(&wanted.names->opts, &ask, &err) == 0 &&
	    kube_ask_facts(ask, KUBE_OBJECTS_AT, &(struct kube_ref){KUBE_REF_SERVICE},
			   ip_format(&wanted.ip, buf), facts, &err) == 0)
		facts_add(facts, "svc/", "all");
}

/* Returns whether a Service has the word's address, and if so, replaces the word by that Service.
 * The lookup has a short timeout, because addresses must work without the API server. */
static bool is_of_service(struct names *n, struct names_end *e)
{
	const struct cidr *pods = &pod_network()->of[!ip_is_v4(&e->word.ip)].network;
	char listed[2 * KUBE_REF_SIZE] = "";
	struct fact f;

	if (!cidr_is_set(pods) || cidr_contains(pods, &e->word.ip))
		return false;
	wanted.names = n;
	wanted.ip = e->word.ip;
	collect_within(ask_service_at, SERVICE_AT_MS, &TEXT(listed));
	e->no_service = strcmp(listed, "svc/ all\n") == 0;
	if (!facts_next(&(const char *){listed}, "svc/", &f) || !kube_ref_parse(f.name, e->word.of))
		return false;
	e->address = e->word.ip;
	e->word.ip = (struct ip){{0}};
	e->word.n = 1;
	return true;
}

static const struct kube_frontend *find_frontend(const struct kube_facts *api, const char *place,
						 const struct kube_ref_word *w)
{
	for (const struct kube_frontend *f = api->frontends; f; f = f->next) {
		const bool has_port = f->port == text_number(w->port) &&
				      strcmp(f->protocol, w->udp ? "UDP" : "TCP") == 0;

		if (strcmp(f->place, place) == 0 && (has_port || !w->port[0]))
			return f;
	}
	return NULL;
}

static const struct kube_frontend *find_host_port(struct kube_ask *ask, const struct names_end *e)
{
	const char *node = route_link_with(&e->word.ip) ? getenv("NODE_NAME") : NULL;
	struct text all = facts_of(wanted.room);

	if (!ip_is_set(&e->word.ip) && e->kube_ref.kind == KUBE_REF_NODE)
		node = e->kube_ref.name;
	if (!node || kube_ask_facts(ask, KUBE_OBJECTS_HOSTED, &(struct kube_ref){KUBE_REF_POD},
				    node, &all, &(struct err){""}) != 0)
		return NULL;
	return find_frontend(parse(wanted.names, wanted.room), "host", &e->word);
}

/* Writes the fact about the NodePort, load balancer, external IP or hostPort at the wanted address.
 * If none matches, it may suggest a NodePort instead. Runs in a child process. */
static void ask_frontend(struct text *facts)
{
	const struct names_end *e = wanted.frontend;
	const struct kube_frontend *f = NULL;
	const struct kube_facts *api;
	struct text all = facts_of(wanted.room);
	struct kube_ask *ask;
	char buf[IP_STRLEN];
	struct err err;

	if (kube_ask_new(&wanted.names->opts, &ask, &err) != 0 ||
	    kube_ask_facts(ask, KUBE_OBJECTS_FRONTENDS, &(struct kube_ref){KUBE_REF_SERVICE}, "",
			   &all, &err) != 0)
		return;
	api = parse(wanted.names, wanted.room);
	for (int v6 = 0; v6 < IPV__COUNT && !f; v6++)
		f = find_frontend(api, ip_format(&e->ip[v6], buf), &e->word);
	if (!f && e->word.port[0])
		f = find_frontend(api, "node", &e->word) ?: find_host_port(ask, e);
	if (f)
		facts_add(facts, FACT_NAME("door/%s/%u/%s", f->place, f->port, f->protocol), "%s",
			  f->fact);
	for (f = api->frontends; f && !facts->len; f = f->next) {
		if (f->node_port && f->service_port == text_number(e->word.port) &&
		    strcmp(f->protocol, e->word.udp ? "UDP" : "TCP") == 0)
			facts_add(facts, "named/door", "instead %u of %s", f->port,
				  f->fact + strlen("svc/"));
	}
}

static bool is_of_node(const struct ip *ip)
{
	const struct pod_network_family *f = &pod_network()->of[!ip_is_v4(ip)];
	bool found = ip_eq(&f->ip, ip);

	for (size_t i = 0; i < f->n_peers; i++)
		found |= ip_eq(&f->peers[i].ip, ip);
	return found;
}

bool names_find_frontend(struct names *n, struct names_end *end, struct names_end *ret)
{
	const bool v6 = !ip_is_set(&end->ip[IPV4]);
	const struct cidr *pods = &pod_network()->of[v6].network;
	char found[4 * FACT_VALUE_SIZE] = "";
	const struct kube_frontend *f;
	struct fact hint;

	if (names_is_service(end) || end->outside || !cidr_is_set(pods) ||
	    cidr_contains(pods, &end->ip[v6]))
		return false;
	if (!end->word.port[0] && (!end->no_service || is_of_node(&end->word.ip)))
		return false;
	if (!n->ask && !end->no_service) /* the API server has not answered so far */
		return false;
	wanted.names = n;
	wanted.frontend = end;
	wanted.room = ret;
	collect_within(ask_frontend, SERVICE_AT_MS, &TEXT(found));
	if (facts_find(found, "named/door", &hint))
		text_copy(end->frontend, sizeof(end->frontend), hint.value);
	f = kube_facts_parse(found, &n->arena)->frontends;
	if (!f)
		return false;
	text_copy(end->frontend, sizeof(end->frontend), f->fact);
	if (!end->word.port[0]) {
		text_add(&TEXT(end->word.port), "%u", f->service_port);
		end->word.udp = strcmp(f->protocol, "UDP") == 0;
		end->for_pings = true;
	}
	ret->word = (struct kube_ref_word){.udp = end->word.udp, .n = 1};
	text_add(&TEXT(ret->word.port), "%u", f->service_port);
	return text_begins(f->owner, "svc/") && kube_ref_parse(f->owner, ret->word.of) &&
	       names_find(n, ret, false, &TEXT(found)) == 0;
}

/* ---- the pod with an address ---- */

/* Runs in a child process. Writes a fact if the pod with the wanted address has a sidecar. */
static void ask_sidecar(struct text *facts)
{
	static struct names_end hosted;
	struct text all = facts_of(&hosted);
	struct kube_ask *ask;
	struct err err;

	if (kube_ask_new(&wanted.names->opts, &ask, &err) != 0 ||
	    kube_ask_facts(ask, KUBE_OBJECTS_HOSTED, &(struct kube_ref){KUBE_REF_POD},
			   names_own_node(), &all, &err) != 0)
		return;
	for (const struct kube_object *o = parse(wanted.names, &hosted)->objects; o; o = o->next) {
		const bool has_ip = o->exists && ip_eq(&o->ip[!ip_is_v4(&wanted.ip)], &wanted.ip);

		if (has_ip && o->sidecar && strcmp(o->state, "Running") == 0)
			facts_add(facts, "pod/", "sidecar");
	}
}

bool names_has_sidecar(struct names *n, const struct names_end *e)
{
	char found[FACT_VALUE_SIZE] = "";
	struct fact f;

	if (!ip_is_set(&e->word.ip))
		return e->object.sidecar;
	wanted.names = n;
	wanted.ip = e->word.ip;
	collect_within(ask_sidecar, SERVICE_AT_MS, &TEXT(found));
	return facts_find(found, "pod/", &f) && fact_has(&f, "sidecar");
}

/* ---- resolving an argument ---- */

static void ask_node(struct names *n, struct names_end *e)
{
	struct kube_ref node = {.kind = KUBE_REF_NODE};
	struct text facts = facts_of(e);

	if (!e->object.exists || !e->object.node[0] ||
	    !text_copy(node.name, sizeof(node.name), e->object.node))
		return;
	if (kube_ask_facts(n->ask, KUBE_OBJECTS_ITSELF, &node, "", &facts, &(struct err){""}) == 0)
		text_copy(e->node, sizeof(e->node), node.name);
	parse(n, e);
}

static const struct kube_object *node_of(const struct names_end *e)
{
	struct kube_ref ref = {.kind = KUBE_REF_NODE};

	text_copy(ref.name, sizeof(ref.name), e->node);
	return kube_facts_find(&e->api, e->node[0] ? &ref : &e->kube_ref);
}

void names_display(const struct names_end *e, struct text *facts)
{
	const struct kube_object *node = node_of(e);
	char buf[IP_STRLEN];

	for (int v6 = 0; v6 < IPV__COUNT && e->object.exists; v6++) {
		if (ip_is_set(&e->object.ip[v6]))
			facts_add(facts, FACT_NAME("display/%s", ip_format(&e->object.ip[v6], buf)),
				  "%s %s", kube_ref_kind_names[e->kube_ref.kind],
				  strchr(e->object.id, '/') + 1);
		if (ip_is_set(&node->ip[v6]) && text_begins(node->id, "node/"))
			facts_add(facts,
				  FACT_NAME("display/node/%s", ip_format(&node->ip[v6], buf)), "%s",
				  node->id + strlen("node/"));
	}
}

void names_describe(const struct names_end *e, const char *name, struct text *facts)
{
	const char *dns = names_dns_policy(e);
	const struct kube_object *node = node_of(e);

	if (e->frontend[0])
		facts_add(facts, "named/door", "%s", e->frontend);
	if (e->no_service)
		facts_add(facts, name, "none");
	if (e->node[0] && node->exists)
		facts_add(facts, name, "%s on %s %s%s%s%s", e->object.id, e->node, node->fact,
			  e->object.host_network ? " network host" : "", dns[0] ? " dns " : "",
			  dns);
}

const char *names_dns_policy(const struct names_end *e)
{
	return e->object.exists ? e->object.dns_policy : "";
}

struct ip names_service_ip(const struct names_end *e, bool v6)
{
	return e->object.ip[ip_is_set(&e->object.ip[v6]) ? v6 : !v6];
}

/* NO_PROXY is compared with the Service's address instead of its name in two cases: if the user
 * gave the address, and for the Service "kubernetes", which programs always reach by address. */
const char *names_proxy(const struct names_end ends[2], const char *typed, struct arena *a,
			const char **ret_host)
{
	const struct names_end *to = &ends[1];
	struct proxy_target t = {"", to->ip[!ip_is_set(&to->ip[IPV4])],
				 (uint16_t)text_number(to->word.port)};
	char *environment[8] = {0};
	const char *found = NULL;
	struct fact f;
	size_t n = 0;

	if (names_is_service(to) &&
	    (ip_is_set(&to->address) || strcmp(to->kube_ref.name, "kubernetes") == 0))
		t.ip = names_service_ip(to, false);
	t.host = *ret_host = to->outside	? typed
			     : ip_is_set(&t.ip) ? ip_format(&t.ip, arena_array(a, char, IP_STRLEN))
						: arena_printf(a, "%s.%s.svc", to->kube_ref.name,
							       to->kube_ref.space);
	for (const char *at = ends[0].facts;
	     n < ARRAY_SIZE(environment) - 1 && facts_next(&at, "env/", &f);)
		environment[n++] = arena_printf(a, "%s=%s", f.name + strlen("env/"), f.value);
	for (int tls = 0; tls < 2 && !found && t.port && !to->word.udp; tls++) {
		t.with_tls = tls;
		found = proxy_variable(environment, &t);
	}
	return found;
}

struct ip names_internal(const struct names_end *e)
{
	return e->word.port[0] ? e->object.internal : (struct ip){{0}};
}

/* Sets `outside` and `alias` for an ExternalName Service. The alias gets a final dot, because DNS
 * adds no search domain to an externalName. An externalName that is an IP address is skipped here,
 * because diag/core/why/service.c reports that mistake. */
static void find_alias(struct names_end *e)
{
	const char *alias = e->object.alias;

	e->outside = strcmp(e->object.state, "ExternalName") == 0 && alias[0] &&
		     !ip_parse(alias, &(struct ip){{0}});
	if (e->outside)
		text_add(&TEXT(e->alias), "%s%s", alias, text_ends(alias, ".") ? "" : ".");
}

const char *names_alias(const struct names_end *e, struct arena *a)
{
	if (!e->alias[0])
		return NULL;
	return arena_printf(
		a, "Service %s/%s is an ExternalName for %s (no search domains, no port mapping)",
		e->kube_ref.space, e->kube_ref.name, e->alias);
}

/* Returns whether the word could be a DNS name. It must have a dot, and be valid as the name of
 * both a pod and a node. */
static bool may_be_dns_name(const struct kube_ref_word *w)
{
	return w->n > 1 && w->of[1].kind == KUBE_REF_NODE && strchr(w->of[1].name, '.');
}

int names_find(struct names *n, struct names_end *end, bool sends, struct text *ret_why)
{
	struct err err;
	bool near;

	if (ip_is_set(&end->word.ip) && (sends || !is_of_service(n, end))) {
		end->ip[!ip_is_v4(&end->word.ip)] = end->word.ip;
		return 0;
	}
	if (!n->ask && kube_ask_new(&n->opts, &n->ask, &err) < 0) {
		text_add(ret_why, "names need the Kubernetes API: %s\n" ADDRESSES_WORK, err.text);
		return -EAGAIN;
	}
	ask_all(n, end);
	switch (name_choose(&end->api, &end->word, sends, &end->kube_ref, ret_why)) {
	case NAME_FOUND:
		end->object = *kube_facts_find(&end->api, &end->kube_ref);
		break;
	case NAME_NONE:
		near = propose(n, end, ret_why);
		end->outside =
			(!near || end->word.port[0]) && !sends && may_be_dns_name(&end->word);
		if (end->outside && !near)
			ret_why->buf[0] = '\0';
		return end->outside ? 0 : -EINVAL;
	case NAME_UNCLEAR:
		return -EINVAL;
	case NAME_UNKNOWN:
		text_add(ret_why, ADDRESSES_WORK);
		return -EAGAIN;
	}
	if (end->kube_ref.kind == KUBE_REF_SERVICE)
		return find_alias(end), 0;
	name_addresses(&end->api, &end->kube_ref, end->ip, ret_why);
	ask_node(n, end);
	return ip_is_set(&end->ip[IPV4]) || ip_is_set(&end->ip[IPV6]) ? 0 : -EAGAIN;
}

int names_pick_pod(struct names *n, struct names_end *end, struct text *ret_why)
{
	const struct kube_ref owner = end->word.of[0];
	const bool is_service = owner.kind == KUBE_REF_SERVICE;
	const char *kind = is_service ? "Service" : "Deployment";
	const char *selector = KUBE_OBJECTS_TEMPLATE_HASH;
	struct text facts = TEXT(end->facts);
	struct err err = {"the API server does not offer them"};
	int r = is_service ? names_find(n, end, false, ret_why) : 0;

	if (r < 0)
		return r;
	if (is_service)
		selector = end->object.selector;
	end->facts[0] = '\0';
	if (!n->ask)
		r = kube_ask_new(&n->opts, &n->ask, &err);
	if (r == 0 && *selector)
		r = kube_ask_facts(n->ask, KUBE_OBJECTS_SELECTED, &owner, selector, &facts, &err);
	if (r != 0) {
		text_add(ret_why, "the pods of %s %s/%s cannot be listed: %s\n", kind, owner.space,
			 owner.name, err.text);
		return -EAGAIN;
	}
	if (!name_pick_pod(parse(n, end), is_service ? NULL : owner.name, end->word.of)) {
		text_add(ret_why, "no pod in the namespace %s belongs to a %s named %s\n",
			 owner.space, kind, owner.name);
		return -EINVAL;
	}
	end->facts[0] = '\0';
	return 0;
}

/* ---- Services ---- */

const char *names_describe_endpoint(struct names *n, const char *space,
				    const struct service_endpoint *e, struct arena *a)
{
	static struct names_end pod;
	struct text t = {arena_array(a, char, 4 * FACT_VALUE_SIZE), 4 * FACT_VALUE_SIZE};

	memset(&pod, 0, offsetof(struct names_end, facts) + 1);
	if (!e->pod[0] || !kube_ref_parse(FACT_NAME("pod/%s/%s", space, e->pod), &pod.kube_ref))
		return NULL;
	pod.word = (struct kube_ref_word){.of = {pod.kube_ref}, .n = 1};
	ask_all(n, &pod);
	ask_node(n, &pod);
	names_describe(&pod, "named/to", &t);
	if (t.len)
		names_display(&pod, &t);
	return t.len ? t.buf : arena_printf(a, "named/to pod/%s/%s\n", space, e->pod);
}

const struct kube_facts *names_member(struct names *n, const struct kube_ref *pod,
				      const struct kube_ref *service)
{
	static struct names_end e;
	const char *selected;
	struct text facts;
	struct err err;

	e.facts[0] = '\0';
	e.kube_ref = *service;
	e.word = (struct kube_ref_word){.of = {*service, *pod}, .n = 2};
	ask_all(n, &e);
	facts = facts_of(&e);
	if (!e.object.exists)
		return &e.api;
	if (kube_ask_facts(n->ask, KUBE_OBJECTS_ENDPOINTS, service, "", &facts, &err) != 0)
		return kube_facts_parse("", &n->arena);
	selected = facts.buf + facts.len;
	if (e.object.selector[0] &&
	    kube_ask_facts(n->ask, KUBE_OBJECTS_SELECTED, service, e.object.selector, &facts,
			   &err) == 0 &&
	    !kube_facts_find(kube_facts_parse(selected, &n->arena), pod)->exists)
		facts_add(&facts, "unselected", "yes");
	return parse(n, &e);
}

const char *names_own_node(void)
{
	char *const *environment = environ;
	struct opts its;
	int pid;

	target_agent(&its, &environment, &pid);
	return proxy_environment(environment, "NODE_NAME");
}

/* Adds the fact "here", with the name and zone of this machine's Node. The name is the agent's
 * NODE_NAME, or else the hostname in lower case, which is kube-proxy's default. */
static void add_here(struct names *n, struct text *facts)
{
	struct kube_ref node = {.kind = KUBE_REF_NODE};
	char buf[FACT_VALUE_SIZE] = "";
	const char *zone = "";
	struct err err;
	bool named;

	(void)text_copy(node.name, sizeof(node.name), names_own_node());
	named = node.name[0];
	if (!named)
		gethostname(node.name, sizeof(node.name) - 1);
	for (char *c = node.name; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	if (kube_ask_facts(n->ask, KUBE_OBJECTS_ITSELF, &node, "", &TEXT(buf), &err) == 0)
		zone = kube_facts_find(kube_facts_parse(buf, &n->arena), &node)->zone ?: "";
	else if (!named)
		return;
	facts_add(facts, "here", "node %s%s%s", node.name, *zone ? " zone " : "", zone);
}

void names_endpoints(struct names *n, struct names_end *service, const struct service_ask *ask,
		     struct arena *a, struct why *why, struct service_paths *ret)
{
	const char *selector = service->object.selector;
	struct text facts = facts_of(service);
	struct err err = {"the API server does not offer them"};

	if (kube_ask_facts(n->ask, KUBE_OBJECTS_ENDPOINTS, ask->service, "", &facts, &err) != 0)
		facts_unknown(&facts, "endpoint/", err.text);
	if (!ask->elsewhere)
		add_here(n, &facts);
	service_find(parse(n, service), ask, a, why, ret);
	if (ret->n || !ret->no_pods || !selector[0])
		return;
	/* List the selected pods, to explain why there are no endpoints. */
	if (kube_ask_facts(n->ask, KUBE_OBJECTS_SELECTED, ask->service, selector, &facts, &err) < 0)
		facts_unknown(&facts, "selected", err.text);
	*why = (struct why){0};
	service_find(parse(n, service), ask, a, why, ret);
}
