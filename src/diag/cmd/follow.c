/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/follow.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "diag/cmd/path.h"
#include "diag/cmd/policies.h"
#include "diag/cmd/tags.h"
#include "diag/cmd/where.h"
#include "diag/core/why/ask.h"
#include "diag/os/node/agent.h"
#include "diag/os/node/pod.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/route.h"
#include "diag/os/why/tables.h"

#define NO_PROBES  "No probes were sent"
#define FAR_SIZE   (2u << 20)
#define NAMED_SIZE (8 * FACT_VALUE_SIZE)

int follow_exit(const struct why *w)
{
	if (w->result == HOP_ENDS)
		return EXIT_ENDS;
	return w->result == HOP_OK && !w->one_way ? EXIT_ARRIVES : EXIT_UNKNOWN;
}

int follow_usage(const char *complaint, const char *word)
{
	fprintf(stderr, "loden why: %s%s\nSee: loden why --help\n", complaint,
		word ? TEXT_VALUE(word) : "");
	return EXIT_USAGE;
}

static int keep(struct why *w, struct review_flow flow, struct follow *r)
{
	if (!r->second || w->result != HOP_OK)
		r->flow = flow;
	if (r->second)
		why_join(r->result, w, r->second, r->need, &r->arena);
	r->result = memcpy(arena_new(&r->arena, struct why), w, sizeof(*w));
	return follow_exit(w);
}

/* Reads from standard input what `loden why --watch` has printed on other nodes. Stops at a line
 * "end", because some proxies do not pass on the end of file. */
static const char *read_far(struct follow *r)
{
	struct text all = {.buf = arena_array(&r->arena, char, FAR_SIZE), .size_bytes = FAR_SIZE};
	char line[2 * FACT_VALUE_SIZE];

	if (!r->far || r->has_read)
		return "";
	r->has_read = true;
	puts("sent");
	fflush(stdout);
	while (fgets(line, sizeof(line), stdin) && strcmp(line, "end\n") != 0)
		text_add(&all, "%s", line);
	return all.buf;
}

int follow_elsewhere(const struct ip *from, struct follow *r)
{
	struct why w = {NO_PROBES};

	why_add_hop(&w, where_is_client(r->opts, from, r->words, r->n_words, &r->arena));
	return keep(&w, r->flow, r);
}

/* Refers the user to the sender's node, unless the sender's address belongs to no node. */
static int ask_elsewhere(const struct path *path, const char *facts, struct follow *r)
{
	char buf[IP_STRLEN];
	struct why w;

	if (why_is_misplaced(facts, ip_format(&path->from, buf), &r->arena, &w))
		return keep(&w, r->flow, r);
	return follow_elsewhere(&path->from, r);
}

static struct review_flow flow_of(const struct why *w, const struct path *path)
{
	struct review_flow f =
		policies_flow(&w->judged.from, &w->judged.to, w->judged.port, path->udp);

	f.snat = w->snat;
	return f;
}

/* ---- to a Service ---- */

/* Returns whether the endpoint may see a different source address through the Service than in a
 * direct connection. */
static bool has_other_source(const struct why *through, const struct path *frontend)
{
	return ip_is_set(&through->nat) && (frontend || ip_is_set(&through->snat));
}

/* Returns the source address that the kernel chooses for a program on this node. */
static struct ip as_programs(const struct path *path)
{
	const struct ip source = tables_source(&path->to);

	return ip_is_set(&source) ? source : path->from;
}

static bool is_here(const struct ip *ip, struct arena *a)
{
	const struct text facts = path_begin(&(struct path){*ip, *ip}, a);

	return path_is_here(ip, &facts);
}

/* Fills in the missing fields of a path, and writes its initial facts. Returns false if the client
 * is not on this node. */
static bool add_path(struct path path, struct follow *r, struct path *ret, struct text *ret_facts)
{
	/* An endpoint can connect to its own Service. */
	const bool hairpin = ip_eq(&path.from, &path.to) && is_here(&path.from, &r->arena);

	if (!path.frontend && (!ip_is_set(&path.from) || hairpin))
		path.from = tables_source(&path.to);
	else if (path.service && route_link_with(&path.from))
		path.from = as_programs(&path);
	path.named = arena_printf(&r->arena, "%s%s", r->named, path.named ? path.named : "");
	*ret = path;
	*ret_facts = path_begin(&path, &r->arena);
	return path_is_here(&path.from, ret_facts);
}

static void judge(const struct path *path, struct text *facts, const char *far, struct follow *r,
		  struct why *ret)
{
	path_add_far(path, far, facts);
	for (struct fact f; facts_next(&far, "display/node/", &f);)
		facts_add(facts, f.name, "%s", f.value);
	if (r->raw)
		fputs(facts->buf, stdout);
	why(facts->buf, &r->arena, ret);
}

static bool is_outside(const struct ip *ip, struct arena *a)
{
	const struct text facts = path_begin(&(struct path){*ip, *ip}, a);

	return !why_ask_is_inside(facts.buf, ip_format(ip, (char[IP_STRLEN]){""}));
}

bool follow_is_elsewhere(const struct names_end *sender, struct arena *a)
{
	return !is_here(&sender->ip[!ip_is_set(&sender->ip[IPV4])], a);
}

static void trace(const struct path *path, struct follow *r, struct why *ret)
{
	struct text facts = path_begin(path, &r->arena);

	path_gather(path, &facts);
	judge(path, &facts, read_far(r), r, ret);
}

/* Returns whether a local endpoint fails for all clients, for example because nothing listens. This
 * check works even if the client is on another node. */
static bool find_closed_endpoint(const struct service_paths *paths, const char *namespace,
				 struct follow *r, struct why *ret)
{
	for (const struct service_endpoint *e = paths->of; e < paths->of + paths->n; e++) {
		struct path local = {tables_source(&e->ip), e->ip, e->port, e->udp};
		struct why seen;

		if (!e->port || !ip_is_set(&local.from) || !is_here(&e->ip, &r->arena))
			continue;
		local.named = names_describe_endpoint(r->names, namespace, e, &r->arena);
		trace(&local, r, &seen);
		if (outcome_fails_all_clients(&seen, ret))
			return true;
	}
	return false;
}

/* Traces the paths to a Service and its endpoints. `frontend` is the path to the NodePort, load
 * balancer or external IP that the user gave. If it is NULL, the Service's own address is
 * traced. */
static int follow_service(const struct names_end *sender, struct names_end *service,
			  const struct path *frontend, struct follow *r)
{
	static const struct ip none[IPV__COUNT];
	const struct ip *from = sender ? sender->ip : none;
	const bool here = !ip_is_set(&from[IPV4]) && !ip_is_set(&from[IPV6]);
	struct service_ask ask = {
		.service = &service->kube_ref,
		.port = service->word.port,
		.have = {here || ip_is_set(&from[IPV4]), here || ip_is_set(&from[IPV6])},
		.elsewhere = frontend || (!here && follow_is_elsewhere(sender, &r->arena)),
		.udp = service->word.udp,
	};
	const struct ip *address = frontend ? &frontend->to : &service->address;
	struct text facts[PATHS_MAX];
	struct path all[PATHS_MAX], own;
	struct why w = {.n = 0}, one;
	struct review_flow flow = {0};
	struct service_paths paths;
	const char *far;

	static_assert(PATHS_MAX > SERVICE_ENDPOINTS_MAX, "and its own address");
	if (sender && !ip_is_set(address) && ip_is_set(&sender->word.ip) &&
	    is_outside(&sender->word.ip, &r->arena) &&
	    service_is_pending(&service->api, ask.service, &r->arena, &w))
		return keep(&w, flow, r);
	if (ip_is_set(address))
		ask.have[ip_is_v4(address)] = false;
	names_endpoints(r->names, service, &ask, &r->arena, &w, &paths);
	if (r->raw)
		fputs(service->facts, stdout);
	else if (ask.elsewhere && !frontend &&
		 find_closed_endpoint(&paths, ask.service->space, r, &w))
		return keep(&w, flow, r);
	for (size_t i = 0; i < paths.n; i++) {
		const struct service_endpoint *e = &paths.of[i];
		const bool v6 = !ip_is_v4(&e->ip);
		struct path path = {from[v6], e->ip, e->port, e->udp};

		if (frontend)
			path.from = is_here(&frontend->from, &r->arena) &&
						    !ip_is_loopback(&frontend->from)
					    ? frontend->from
					    : pod_network()->of[v6].ip;
		path.named = names_describe_endpoint(r->names, ask.service->space, e, &r->arena);
		if (!add_path(path, r, &all[i], &facts[i]))
			return ask_elsewhere(&all[i], facts[i].buf, r);
	}
	/* Check whether the Service's own address leads to the endpoints. */
	own = frontend ? *frontend
		       : (struct path){
				 .from = from[!ip_is_v4(&paths.ip)],
				 .to = paths.ip,
				 .port = paths.port,
				 .udp = paths.of[0].udp,
				 .service = true,
			 };
	if (own.port)
		add_path(own, r, &all[paths.n], &facts[paths.n]);
	if (paths.n || own.port)
		path_gather_all(all, facts, paths.n + (own.port != 0));
	far = read_far(r);
	for (size_t i = 0; i < paths.n; i++) {
		judge(&all[i], &facts[i], far, r, &one);
		if (!i || one.result == HOP_ENDS)
			flow = flow_of(&one, &all[i]);
		service_add_path(&paths.of[i], &one, &r->arena, &w);
	}
	service_compare(&paths, &r->arena, &w);
	r->endpoint =
		paths.n && paths.of[0].pod[0]
			? arena_printf(&r->arena, "pod/%s/%s", ask.service->space, paths.of[0].pod)
			: NULL;
	if (own.port) {
		paths.ip = own.to;
		paths.port = own.port;
		judge(&all[paths.n], &facts[paths.n], far, r, &one);
		if ((one.by_policy || has_other_source(&one, frontend)) && w.result != HOP_ENDS)
			flow = flow_of(&one, &own);
		if (one.lacks_upstream && r->endpoint)
			r->next = arena_printf(&r->arena, "%s %s", r->endpoint,
					       agent_place.probe_name);
		if (frontend && service_frontend_tells(&one, &paths, &w)) {
			w = one;
			flow = flow_of(&one, &own);
		} else {
			service_add_own(&one, &paths, &r->arena, &w);
			w.head = frontend ? arena_printf(&r->arena, "%s\n%s", one.head, w.head)
					  : w.head;
		}
		service_add_flows(facts[paths.n].buf, &paths, &r->arena, &w);
	}
	if (!frontend && !w.caveat && w.result == HOP_OK &&
	    service_is_pending(&service->api, ask.service, &r->arena, memset(&one, 0, sizeof(one))))
		w.caveat =
			arena_printf(&r->arena, "For external clients, %s", one.hops[0].headline);
	if (ip_is_set(&service->address) && !ask.port[0] && !w.caveat)
		w.caveat = "A Service IP does not answer pings, so its first port was probed";
	return r->raw ? 0 : keep(&w, flow, r);
}

/* ---- between two addresses ---- */

/* Traces from a pod whose address Loden did not assign. Such a pod can have a path of its own, as
 * with macvlan. */
static int follow_stranger(struct path path, struct why *misplaced, struct follow *r)
{
	_cleanup_(pod_netns_close) struct pod_netns pod = {.fd = -1};
	struct why w;

	if (pod_may_enter())
		pod_find(&path.from, &pod);
	misplaced->hops[0].open = !pod_may_enter();
	if (pod.fd < 0)
		return keep(misplaced, r->flow, r);
	path.named = arena_printf(&r->arena, "holder/%s ours\n%s",
				  ip_format(&path.from, (char[IP_STRLEN]){""}), path.named);
	trace(&path, r, &w);
	w.caveat = outcome_describe(misplaced->hops, &r->arena);
	return keep(w.answered ? &w : misplaced, r->flow, r);
}

/* Probes the local server and the return path, for a client on another node. */
static int follow_on_server(const struct path *path, struct follow *r)
{
	const struct path back = {
		.from = path->to,
		.to = path->from,
		.port = path->port,
		.udp = path->udp,
		.turned = true,
		.named = r->display,
	};
	const struct path local = {
		.from = tables_source(&path->to),
		.to = path->to,
		.port = path->port,
		.udp = path->udp,
		.named = r->display,
	};
	struct review_flow flow = policies_flow(&path->from, &path->to, path->port, path->udp);
	struct hop elsewhere = where_is_client(r->opts, &path->from, r->words, 2, &r->arena);
	struct why w, of_local = {0};
	char buf[IP_STRLEN];

	trace(&back, r, &w);
	if (r->raw)
		return 0;
	if (path->port && ip_is_set(&local.from))
		trace(&local, r, &of_local);
	/* Do not advise running on the client's node: the user may have just done that. */
	elsewhere.remedy = arena_printf(&r->arena,
					"kubectl loden why %s %s\n"
					"# or capture here while the client connects:\n"
					"tcpdump -ni any host %s",
					TEXT_SHELL(r->words[0]), TEXT_SHELL(r->words[1]),
					ip_format(&path->to, buf));
	outcome_on_server(&w, &of_local, elsewhere);
	flow.flow.from = where_source(r->opts, &path->from);
	return keep(&w, flow, r);
}

static int follow(struct path path, struct follow *r)
{
	const struct text facts = path_begin(&path, &r->arena);
	const bool outside = why_ask_is_outside(facts.buf, &path.from, &path.to);
	const bool sends = path_is_here(&path.from, &facts) || (outside && path.port);
	char buf[IP_STRLEN];
	struct why w;
	int code;

	if (r->watch) {
		path_watch(&path, &r->arena);
		return 0;
	}
	if (!sends) {
		if (why_is_misplaced(facts.buf, ip_format(&path.from, buf), &r->arena, &w))
			return follow_stranger(path, &w, r);
		if (r->n_words == 2 && path_is_here(&path.to, &facts))
			return follow_on_server(&path, r);
		return r->raw ? fputs(facts.buf, stdout) < 0 : follow_elsewhere(&path.from, r);
	}
	if (r->behind) {
		path.frontend = true;
		path.named = NULL;
		code = follow_service(NULL, r->behind, &path, r);
	} else {
		trace(&path, r, &w);
		code = r->raw ? 0 : keep(&w, flow_of(&w, &path), r);
	}
	return code == EXIT_ARRIVES && outside && !r->raw ? EXIT_UNKNOWN : code;
}

/* Returns this node's address if `to` is in the pod network, or else an unset address. */
static struct ip own_address(const struct ip *to)
{
	const struct pod_network_family *f = &pod_network()->of[!ip_is_v4(to)];

	return cidr_is_set(&f->network) && cidr_contains(&f->network, to) ? f->ip
									  : (struct ip){{0}};
}

/* Returns the name of the Node `e` if it is not this node, although `ip` is an address of this
 * node. Otherwise returns NULL. */
static const char *twin_of(const struct names_end *e, const struct ip *ip)
{
	if (e->kube_ref.kind != KUBE_REF_NODE || !route_link_with(ip) || !*names_own_node())
		return NULL;
	return strcmp(names_own_node(), e->kube_ref.name) != 0 ? e->kube_ref.name : NULL;
}

/* Returns the source address. If the client is this node and was given by name, the kernel may
 * choose the address. */
static struct ip choose_source(const struct names_end ends[2], const struct path *path,
			       struct follow *r)
{
	const bool by_name = !ip_is_set(&ends[0].word.ip) && route_link_with(&path->from);

	if (!by_name || !ends[1].no_service || r->behind)
		return path->from;
	return route_link_with(&path->to) || is_outside(&path->to, &r->arena) ? as_programs(path)
									      : path->from;
}

/* Traces the path between two ends that are given by their addresses. */
static int follow_addresses(struct names_end ends[2], int n, struct follow *r)
{
	struct path path = {.udp = ends[1].word.udp};
	struct outcome_ends asked = {r->words[0], r->words[n - 1]};
	struct why w = {NO_PROBES};
	char *end;

	if (ends[1].word.port[0]) {
		const unsigned long port = strtoul(ends[1].word.port, &end, 10);

		if (*end || port < 1 || port > 65535)
			return follow_usage("invalid port: ", ends[1].word.port);
		path.port = (uint16_t)port;
	}
	if (n == 2 && ip_is_loopback(&ends[1].word.ip)) {
		const struct ip *from = &ends[0].ip[!ip_is_set(&ends[0].ip[IPV4])];

		if (follow_is_elsewhere(&ends[0], &r->arena))
			return follow_elsewhere(from, r);
		if (!route_link_with(from))
			return follow_usage(
				"in a pod, this address is the pod itself, and not its node: ",
				r->words[1]);
		n = 1;
	}
	for (int v6 = 0; v6 < IPV__COUNT && !ip_is_set(&path.to); v6++) {
		if (n == 1 || ip_is_set(&ends[0].ip[v6]))
			path = (struct path){ends[0].ip[v6], ends[1].ip[v6], path.port, path.udp};
	}
	if (ip_is_set(&path.to))
		path.from = n == 1 ? tables_source(&path.to) : choose_source(ends, &path, r);
	else if (r->watch || (!ends[0].node[0] && !r->second))
		return follow_usage("one address is IPv4 and the other IPv6", NULL);
	/* Without a route to a pod, use this node's address. The trace then shows the cause. */
	if (!ip_is_set(&path.from))
		path.from = own_address(&path.to);
	if (n == 2 && ip_eq(&path.from, &path.to) && !path.port)
		return follow_usage("the two addresses are the same", NULL);
	asked.from = path.from;
	asked.to = path.to;
	asked.twin = twin_of(&ends[0], &path.from) ?: twin_of(&ends[1], &path.to);
	if (!r->watch && !outcome_can_probe(&asked, &r->arena, &w))
		return keep(&w, (struct review_flow){0}, r);
	path.named = r->named;
	path.is_untrusted = r->is_untrusted;
	return follow(path, r);
}

static bool is_dual(const struct names_end *e)
{
	return !ip_is_set(&e->address) && ip_is_set(&e->object.ip[IPV4]) &&
	       ip_is_set(&e->object.ip[IPV6]);
}

/* ---- further paths to test: each function changes `ends`, and returns the reason ---- */

/* Changes the destination to the node's InternalIP, which clients of a node use, or to the IPv6
 * address, which programs prefer. */
static const char *to_other_address(struct names_end ends[2], struct follow *r)
{
	const struct ip internal = r->behind ? (struct ip){{0}} : names_internal(&ends[1]);

	r->need = ip_is_set(&internal) ? WHY_NEEDED : WHY_PREFERRED;
	if (ip_is_set(&internal)) {
		memset(ends[1].ip, 0, sizeof(ends[1].ip));
		ends[1].ip[!ip_is_v4(&internal)] = internal;
		return arena_printf(
			&r->arena,
			"The published address works, but clients use the InternalIP %s:",
			ip_format(&internal, (char[IP_STRLEN]){""}));
	}
	if (!is_dual(&ends[0]) || !is_dual(&ends[1]))
		return NULL;
	ends[0].ip[IPV4] = (struct ip){{0}};
	return "IPv4 works, but both ends are dual-stack, and clients prefer IPv6:";
}

static const char *to_tcp(struct names_end ends[2], struct follow *r)
{
	if (r->result->only_pinged) { /* firewalls often allow only pings */
		text_add(&TEXT(ends[1].word.port), "%u", FW_VERDICT_PLAIN_PORT);
		return "ping works, but TCP does not:";
	}
	if (!ends[1].word.udp || text_number(ends[1].word.port) != 53 ||
	    !facts_find(ends[1].facts, "port/53/TCP", &(struct fact){0}))
		return NULL;
	ends[1].word.udp = false;
	return "DNS works over UDP, but large replies need TCP:";
}

int follow_one(struct names_end ends[2], struct follow *r)
{
	struct text named = {arena_array(&r->arena, char, NAMED_SIZE), NAMED_SIZE};
	char buf[IP_STRLEN];

	names_describe(&ends[0], "named/from", &named);
	names_describe(&ends[1], "named/to", &named);
	if (r->typed)
		facts_add(&named, "named/typed", "yes");
	if (tags_node())
		facts_add(&named, "named/plugin", "yes");
	r->named = named.buf;
	r->display = named.buf + named.len;
	names_display(&ends[0], &named);
	names_display(&ends[1], &named);
	for (int v6 = 0; v6 < IPV__COUNT && tags_node(); v6++)
		facts_add(&named,
			  FACT_NAME("display/node/%s", ip_format(&pod_network()->of[v6].ip, buf)),
			  "%s", tags_node());
	return names_is_service(&ends[1]) ? follow_service(&ends[0], &ends[1], NULL, r)
					  : follow_addresses(ends, r->n_words, r);
}

int follow_all(struct names_end ends[2], follow_fn *first, bool goes_on, struct follow *r)
{
	static const char *(*const seconds[])(struct names_end[2],
					      struct follow *) = {to_other_address, to_tcp};
	const size_t n_facts = strlen(ends[1].facts);
	char as_given[2][offsetof(struct names_end, facts)];
	int code;

	for (int i = 0; i < 2; i++)
		memcpy(as_given[i], &ends[i], sizeof(as_given[i]));
	code = first(ends, r);
	for (size_t s = 0;; s++) {
		for (int i = 0; i < 2; i++)
			memcpy(&ends[i], as_given[i], sizeof(as_given[i]));
		if (!goes_on || s == ARRAY_SIZE(seconds) || code != EXIT_ARRIVES || !r->result)
			return code;
		ends[1].facts[n_facts] = '\0';
		r->need = WHY_USUAL;
		r->second = seconds[s](ends, r);
		r->behind = NULL;
		code = r->second ? follow_one(ends, r) : code;
	}
}
