/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/service.h"

#include <stdio.h>
#include <string.h>

#include "diag/core/why/walk.h"

struct service {
	struct walk w;
	const struct kube_ref *kube_ref;
	struct fact fact;		 /* about itself */
	char selector[FACT_VALUE_SIZE];	 /* "" = it has none */
	char port_name[FACT_VALUE_SIZE]; /* "-" = it has no name, or there is no port */
	char target[FACT_VALUE_SIZE];
	unsigned port;
	bool tcp, udp;
	bool have[IPV__COUNT]; /* the families that count */
	bool proxied, local;   /* it has an address; its internalTrafficPolicy is Local */
	char node[FACT_VALUE_SIZE], zone[FACT_VALUE_SIZE]; /* of the sender; "" = not known */
	size_t n_all, n_ready, n_ending, n_other_port;
};

/* ---- the port ---- */

/* "port/80/TCP name http target 8080" */
static bool is_port(const struct fact *f, const char *wanted)
{
	char name[FACT_VALUE_SIZE];
	const char *number = f->name + strlen("port/");
	const size_t n = strcspn(number, "/");

	return !*wanted || (strlen(wanted) == n && strncmp(number, wanted, n) == 0) ||
	       strcmp(fact_after(f, "name", name), wanted) == 0;
}

/* One that takes TCP connections, if there is a choice. */
static bool find_port(struct service *s, const char *wanted, bool only_udp)
{
	const char *at = s->w.facts;
	bool found = false;
	struct fact f;

	while (!s->tcp && facts_next(&at, "port/", &f)) {
		const bool tcp = strstr(f.name, "/TCP") != NULL;
		const bool udp = strstr(f.name, "/UDP") != NULL;

		if (!is_port(&f, wanted) || (found && !tcp) || (only_udp && !udp))
			continue;
		found = true;
		s->tcp = tcp;
		s->udp = udp;
		s->port = (unsigned)text_number(f.name + strlen("port/"));
		fact_after(&f, "name", s->port_name);
		fact_after(&f, "target", s->target);
	}
	return found;
}

static const char *in_brackets(struct service *s, const char *port_name)
{
	return strcmp(port_name, "-") != 0 ? WALK_TEXT(&s->w, " (%s)", port_name) : "";
}

static void no_port(struct service *s, const char *wanted)
{
	const char *list = "", *remedy = "";
	struct fact f;

	for (const char *at = s->w.facts; facts_next(&at, "port/", &f);) {
		if (fact_says(&f, "target", wanted))
			remedy = WALK_TEXT(
				&s->w, "# %s is the port of its pods. Ask the Service for port %u",
				wanted, (unsigned)text_number(f.name + strlen("port/")));
		list = WALK_TEXT(&s->w, "%s%s%s%s", list, *list ? ", " : "",
				 f.name + strlen("port/"),
				 in_brackets(s, walk_after(&s->w, &f, "name")));
	}
	walk_add(&s->w, HOP_ENDS, "port", remedy, "the Service has no port %s, only %s", wanted,
		 list);
	s->w.ret->lacks_port = true;
}

/* ---- the endpoints ---- */

/* kube-proxy finds the endpoints of a port by its name and its protocol. */
static bool has_other_protocol(const struct service *s, const struct fact *f)
{
	return s->proxied && strstr(f->value, s->tcp   ? " protocol UDP"
					      : s->udp ? " protocol TCP"
						       : "\n");
}

/* The next one of the port. Start with *at = NULL. */
static bool next_endpoint(const struct service *s, const char **at, struct fact *ret,
			  struct ip *ret_ip)
{
	char prefix[FACT_VALUE_SIZE + 16] = "";

	text_add(&TEXT(prefix), "endpoint/%s/", s->port_name);
	*at = *at ? *at : s->w.facts;
	while (facts_next(at, prefix, ret)) {
		if (ip_parse(ret->name + strlen(prefix), ret_ip) && s->have[!ip_is_v4(ret_ip)] &&
		    !has_other_protocol(s, ret) &&
		    !(s->proxied && s->port && !strstr(ret->value, " port ")))
			return true;
	}
	return false;
}

/* Is there one that the sender and the Service have? */
static bool has_family(struct service *s, const bool sender[IPV__COUNT])
{
	char value[FACT_VALUE_SIZE];

	s->proxied = *fact_after(&s->fact, "ip4", value) || *fact_after(&s->fact, "ip6", value);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		s->have[v6] = sender[v6] &&
			      (!s->proxied || *fact_after(&s->fact, v6 ? "ip6" : "ip4", value));
	return s->have[IPV4] || s->have[IPV6];
}

/* One family is enough: the first that has an endpoint that is ready. */
static void choose_family(struct service *s)
{
	const char *at = NULL;
	struct fact f;
	struct ip ip;

	while (next_endpoint(s, &at, &f, &ip)) {
		if (text_begins(f.value, "ready"))
			s->have[ip_is_v4(&ip)] = false;
	}
}

/* A pod may be called "ready" or "node": the words of a fact are in pairs behind the first. */
static const char *value_of(const struct fact *f, const char *key, char ret[FACT_VALUE_SIZE])
{
	const size_t n = strlen(key);

	for (const char *at = strchr(f->value, ' '); at && strchr(at + 1, ' ');) {
		const char *value = strchr(at + 1, ' ') + 1;

		if (value == at + n + 2 && strncmp(at + 1, key, n) == 0) {
			snprintf(ret, FACT_VALUE_SIZE, "%.*s", (int)strcspn(value, " "), value);
			return ret;
		}
		at = strchr(value, ' ');
	}
	ret[0] = '\0';
	return ret;
}

/* Which endpoints kube-proxy may choose: those in a state, and perhaps with a name behind a key. */
struct choice {
	const char *state, *key, *name;
	const char *words; /* that say so */
};

static bool fits(const struct fact *f, const struct choice *c)
{
	char list[FACT_VALUE_SIZE];

	if (!text_begins(f->value, c->state) || !c->key)
		return text_begins(f->value, c->state);
	for (const char *at = value_of(f, c->key, list); *at; at += *at == ',') {
		const size_t n = strcspn(at, ",");

		if (n == strlen(c->name) && strncmp(at, c->name, n) == 0)
			return true;
		at += n;
	}
	return false;
}

/* Returns how many fit. An endpoint that moves to another slice is in both for a moment. */
static size_t take(struct service *s, const struct choice *c, struct service_paths *ret)
{
	char value[FACT_VALUE_SIZE];
	struct service_endpoint e;
	const char *at = NULL;
	struct fact f;
	size_t n = 0;

	while (next_endpoint(s, &at, &f, &e.ip)) {
		bool known = false;

		for (size_t i = 0; i < ret->n; i++)
			known |= ip_eq(&ret->of[i].ip, &e.ip);
		if (known || !fits(&f, c))
			continue;
		s->have[ip_is_v4(&e.ip)] = false;
		n++;
		e.udp = s->udp;
		e.port = s->tcp || s->udp ? (uint16_t)text_number(value_of(&f, "port", value)) : 0;
		text_copy(e.pod, sizeof(e.pod), value_of(&f, "pod", value));
		text_copy(e.node, sizeof(e.node), value_of(&f, "node", value));
		if (ret->n < SERVICE_ENDPOINTS_MAX)
			ret->of[ret->n++] = e;
	}
	return n;
}

/* Hints count only if each endpoint that is ready has one. */
static bool all_have(const struct service *s, const char *key)
{
	char value[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact f;
	struct ip ip;

	while (next_endpoint(s, &at, &f, &ip)) {
		if (text_begins(f.value, "ready") && !*value_of(&f, key, value))
			return false;
	}
	return true;
}

static void count(struct service *s)
{
	const char *at = NULL;
	struct fact f;
	struct ip ip;

	while (next_endpoint(s, &at, &f, &ip)) {
		s->n_all++;
		s->n_ready += text_begins(f.value, "ready");
		s->n_ending += s->proxied && text_begins(f.value, "ending");
	}
	at = s->w.facts;
	s->n_other_port = !s->n_all && facts_next(&at, "endpoint/", &f);
}

#define LOCAL "internalTrafficPolicy is Local"

/* As kube-proxy's CategorizeEndpoints(): the first choice that has any endpoint. Without an address
 * of the Service, DNS answers with all that are ready. */
static void find_endpoints(struct service *s, struct service_paths *ret)
{
	const bool hints = s->proxied && !s->local;

	const struct {
		bool counts;
		struct choice of;
	} order[] = {
		{s->local, {"ready", "node", s->node, "; " LOCAL ", so this node uses its own"}},
		{s->local,
		 {"ending", "node", s->node,
		  "; " LOCAL ", so this node uses its own, which end but still serve"}},
		{hints && all_have(s, "for-nodes"),
		 {"ready", "for-nodes", s->node, "; this node uses those with a hint for it"}},
		{hints && all_have(s, "for-zones"),
		 {"ready", "for-zones", s->zone,
		  "; this node uses those with a hint for its zone"}},
		{!s->local, {"ready", .words = ""}},
		{hints, {"ending", .words = "; those that end but still serve get the packets"}},
	};

	for (size_t i = 0; i < ARRAY_SIZE(order) && !ret->n; i++) {
		const size_t n = order[i].counts ? take(s, &order[i].of, ret) : 0;

		if (n)
			walk_add(&s->w, HOP_OK, "endpoints", "", "%zu of %zu are ready%s%s",
				 s->n_ready, s->n_all, order[i].of.words,
				 n > ret->n ? "; the first 5 are asked" : "");
	}
	static_assert(SERVICE_ENDPOINTS_MAX == 5, "as the text says");
}

static const char *show_slices(struct service *s)
{
	return WALK_TEXT(
		&s->w, "kubectl -n %s get endpointslices -o yaml -l kubernetes.io/service-name=%s",
		s->kube_ref->space, s->kube_ref->name);
}

/* Other nodes have some. */
static void none_here(struct service *s)
{
	const char *show = show_slices(s);

	if (!s->node[0])
		walk_add(&s->w, HOP_UNKNOWN, "endpoints", show,
			 LOCAL ", so only endpoints on the sender's node count. Run the same "
			       "command there, with NODE_NAME set to its name");
	else
		walk_add(&s->w, HOP_ENDS, "endpoints",
			 WALK_TEXT(&s->w,
				   "# run one of its pods on this node, or set "
				   "internalTrafficPolicy to Cluster. Where they are:\n%s",
				   show),
			 "no endpoint on the Node %s, and the Service's " LOCAL, s->node);
}

/* ---- why there are none ---- */

static const char *show_pods(struct service *s)
{
	return WALK_TEXT(&s->w, "kubectl -n %s get pods -l %s -o wide", s->kube_ref->space,
			 s->selector);
}

/* Its selector finds pods, but they do not run, or are not ready. */
static void no_ready_pod(struct service *s, size_t n, const struct fact *first)
{
	const char *why = walk_after(&s->w, first, "why"),
		   *ended = walk_after(&s->w, first, "ended");
	const char *name = strrchr(first->name, '/') + 1;

	walk_add(&s->w, HOP_ENDS, "endpoints",
		 WALK_TEXT(&s->w, "%s\nkubectl -n %s describe pod %s", show_pods(s),
			   s->kube_ref->space, name),
		 "no endpoint: the selector finds %zu pod%s, but none is ready. %s is %.*s%s%s%s%s",
		 n, n == 1 ? "" : "s", name, (int)strcspn(first->value, " "), first->value,
		 *why ? ", " : "", *why ? why : ", and not Ready",
		 *ended ? ". It last ended with " : "", ended);
}

/* `name` may go on behind a slash. */
static const char *port_called(struct service *s, const char *name)
{
	return name[0] == '-' ? "empty"
			      : WALK_TEXT(&s->w, "\"%.*s\"", (int)strcspn(name, "/"), name);
}

static void unwritten(struct service *s, size_t n_ready)
{
	walk_add(&s->w, HOP_ENDS, "endpoints",
		 "kubectl -n kube-system get pods -o wide -l component=kube-controller-manager",
		 "no endpoint, although pods are ready (%zu)", n_ready);
	walk_leave_open(&s->w, "why kube-controller-manager does not write them");
}

static void no_endpoints(struct service *s)
{
	const char *at = s->w.facts, *space = s->kube_ref->space;
	struct fact f, first = {.name = ""}, unknown;
	size_t n = 0, n_ready = 0;

	while (facts_next(&at, "pod/", &f)) {
		if (strcmp(f.value, "none") == 0 || strcmp(f.value, "listed") == 0)
			continue;
		n++;
		n_ready += fact_has(&f, "ready");
		if (!first.name[0] && !fact_has(&f, "ready"))
			first = f;
	}
	at = s->w.facts;
	if (facts_next(&at, FACT_NAME("endpoint/%s/", s->port_name), &f) &&
	    has_other_protocol(s, &f))
		walk_add(
			&s->w, HOP_ENDS, "endpoints", show_slices(s),
			"no endpoint: the Service's port is of %s, and that of its endpoints of %s",
			s->udp ? "UDP" : "TCP", s->udp ? "TCP" : "UDP");
	else if (!s->selector[0] && s->n_other_port &&
		 !facts_next(&(const char *){s->w.facts}, FACT_NAME("endpoint/%s/", s->port_name),
			     &f) &&
		 facts_next(&(const char *){s->w.facts}, "endpoint/", &f))
		walk_add(
			&s->w, HOP_ENDS, "endpoints",
			WALK_TEXT(&s->w,
				  "# give both ports the same name:\nkubectl -n %s edit service %s",
				  space, s->kube_ref->name),
			"no endpoint: kube-proxy matches ports by name, and the names differ. "
			"That of "
			"the Service's port is %s, and that of its endpoints' port is %s",
			port_called(s, s->port_name), port_called(s, f.name + strlen("endpoint/")));
	else if (!s->selector[0] && s->n_other_port)
		walk_add(&s->w, HOP_ENDS, "endpoints", show_slices(s),
			 "no endpoint of those that somebody has written has both a port and the "
			 "Service's IP family");
	else if (!s->selector[0])
		walk_add(&s->w, HOP_ENDS, "endpoints", show_slices(s),
			 "no endpoint: the Service has no selector, and nobody has written one "
			 "that is "
			 "ready");
	else if (facts_find(s->w.facts, "selected", &unknown))
		walk_add(&s->w, HOP_ENDS, "endpoints", show_pods(s),
			 "no endpoint that is ready. Its pods cannot be read: %s",
			 unknown.value + 2);
	else if (n == 0)
		walk_add(&s->w, HOP_ENDS, "endpoints",
			 WALK_TEXT(&s->w,
				   "# compare the labels:\nkubectl -n %s get pods --show-labels\n"
				   "kubectl -n %s get service %s -o wide",
				   space, space, s->kube_ref->name),
			 "no endpoint: no pod in the namespace %s has the labels %s, which the "
			 "Service "
			 "selects",
			 space, s->selector);
	else if (n_ready == 0)
		no_ready_pod(s, n, &first);
	else if (s->n_other_port || !(unsigned)text_number(s->target))
		walk_add(&s->w, HOP_ENDS, "endpoints",
			 WALK_TEXT(&s->w, "kubectl -n %s describe service %s", space,
				   s->kube_ref->name),
			 "no endpoint: no ready pod has a port with the name %s, to which port %u "
			 "leads",
			 s->target, s->port);
	else
		unwritten(s, n_ready);
}

static void describe(struct service *s)
{
	s->w.ret->head = WALK_TEXT(
		&s->w, "Service %s/%s%s", s->kube_ref->space, s->kube_ref->name,
		s->port ? WALK_TEXT(&s->w, ", port %u%s", s->port, in_brackets(s, s->port_name))
			: "");
}

void service_find(const char *facts, const struct service_ask *ask, struct arena *a,
		  struct why *why, struct service_paths *ret)
{
	struct service s = {.w = {.facts = facts, .a = a, .ret = why},
			    .kube_ref = ask->service,
			    .port_name = "-"};
	char name[KUBE_REF_SIZE], value[FACT_VALUE_SIZE];
	struct fact unread, here;
	uint16_t as_asked;
	bool found;

	*ret = (struct service_paths){.facts = facts};
	facts_find(facts, kube_ref_format(ask->service, name), &s.fact);
	fact_after(&s.fact, "selector", s.selector);
	found = find_port(&s, ask->port, ask->udp);
	describe(&s);
	if (*fact_after(&s.fact, "alias", value)) {
		if (ip_parse(value, &(struct ip){{0}}))
			walk_add(&s.w, HOP_ENDS, "alias",
				 "# make a Service without a selector, and an "
				 "EndpointSlice with that address",
				 "its externalName %s is an address, but DNS takes it for a name",
				 value);
		else
			walk_add(&s.w, HOP_UNKNOWN, "alias", "",
				 "it has no endpoints: it is another name for %s", value);
		return;
	}
	/* A headless Service maps no ports: DNS gives out the addresses of its pods. */
	as_asked = text_number(ask->port) <= UINT16_MAX && !fact_has(&s.fact, "ip4") &&
				   !fact_has(&s.fact, "ip6")
			   ? (uint16_t)text_number(ask->port)
			   : 0;
	if (as_asked && !found) {
		find_port(&s, "", false);
		s.udp = ask->udp, s.tcp = !ask->udp;
	} else if (*ask->port && !found) {
		no_port(&s, WALK_TEXT(&s.w, "%s%s", ask->port, ask->udp ? "/udp" : ""));
		return;
	}
	if (!has_family(&s, ask->have)) {
		walk_add(&s.w, HOP_ENDS, "address",
			 WALK_TEXT(&s.w, "kubectl -n %s describe service %s", s.kube_ref->space,
				   s.kube_ref->name),
			 "the Service has no %s address, and the sender has no other",
			 ask->have[IPV4] ? "IPv4" : "IPv6");
		return;
	}
	if (facts_find(facts, "endpoint/", &unread)) {
		walk_add(&s.w, HOP_UNKNOWN, "endpoints", show_slices(&s), "cannot be read: %s",
			 unread.value + 2);
		return;
	}
	choose_family(&s);
	count(&s);
	s.local = s.proxied && *fact_after(&s.fact, "traffic", value);
	if (facts_find(facts, "here", &here)) {
		fact_after(&here, "node", s.node);
		fact_after(&here, "zone", s.zone);
	}
	find_endpoints(&s, ret);
	ret->no_pods = !s.n_ready && !s.n_ending;
	if (ret->no_pods)
		no_endpoints(&s);
	else if (ret->n == 0)
		none_here(&s);
	if (ret->n == 0)
		return;
	for (struct service_endpoint *e = ret->of; as_asked && e < ret->of + ret->n; e++) {
		if (e->port != as_asked && found)
			ret->unmapped = WALK_TEXT(
				&s.w,
				"the Service is headless, so nothing maps its port %u to the "
				"targetPort %u",
				as_asked, e->port);
		e->port = as_asked;
	}
	ret->selector = arena_strdup(a, s.selector);
	if (*fact_after(&s.fact, "proxy", value))
		ret->proxy = arena_strdup(a, value);
	ip_parse(fact_after(&s.fact, ip_is_v4(&ret->of[0].ip) ? "ip4" : "ip6", value), &ret->ip);
	ret->port = (s.tcp || s.udp) && ip_is_set(&ret->ip) ? (uint16_t)s.port : 0;
}

bool service_is_pending(const char *facts, const struct kube_ref *service, struct arena *a,
			struct why *why)
{
	struct service s = {.w = {.facts = facts, .a = a, .ret = why}, .kube_ref = service};
	const char *ports = "";
	char name[KUBE_REF_SIZE];
	struct fact f;

	if (!facts_find(facts, kube_ref_format(service, name), &f) ||
	    !text_begins(f.value, "LoadBalancer"))
		return false;
	while (facts_next(&facts, "door/", &f)) {
		if (!text_begins(f.name, "door/node/"))
			return false;
		ports = WALK_TEXT(&s.w, "%s%s%s", ports,
				  ports[0] ? ", " : ". Only its NodePort is there: ",
				  f.name + strlen("door/node/"));
	}
	describe(&s);
	return !walk_add(
		&s.w, HOP_ENDS, "balancer",
		WALK_TEXT(&s.w,
			  "# it needs a controller: the cloud's, MetalLB with a free address, or "
			  "k3s's ServiceLB with the port free on a node\n"
			  "kubectl -n %s describe service %s",
			  service->space, service->name),
		"the load balancer is pending: no controller has given it an address%s", ports);
}

/* The last hop is where a way ends, or arrives. */
static void add_path(const char *what, const char *name, const struct why *path, struct arena *a,
		     struct why *why)
{
	const struct hop *last = &path->hops[path->n - 1];
	struct walk w = {.a = a, .ret = why};

	walk_add(&w, path->result, what, last->remedy, "%s%s",
		 text_begins(last->text, WALK_TEXT(&w, "%s ", name)) ? ""
								     : WALK_TEXT(&w, "%s: ", name),
		 last->text);
	why->hops[why->n - 1].open = last->open;
	why->hops[why->n - 1].refused = last->refused;
	why->hops[why->n - 1].judged = last->judged;
	if (path->caveat)
		why->caveat = path->caveat;
	if (path->masked)
		why->masked = path->masked;
	if (path->blind)
		why->blind = path->blind;
}

void service_add_path(const struct service_endpoint *e, const struct why *path, struct arena *a,
		      struct why *why)
{
	char ip[IP_STRLEN];

	add_path("endpoint", e->pod[0] ? e->pod : ip_format(&e->ip, ip), path, a, why);
}

void service_compare(const struct service_paths *paths, struct arena *a, struct why *why)
{
	struct hop *const end = why->hops + why->n, *const first = end - paths->n, *good = first;

	for (struct hop *h = first; h < end && paths->unmapped; h++) {
		if (h->result != HOP_ENDS)
			continue;
		h->text = arena_printf(a, "%s. %s", paths->unmapped, h->text);
		h->remedy = "# ask the targetPort, or give the Service a cluster IP";
	}
	while (good < end && good->result != HOP_OK)
		good++;
	for (struct hop *h = first; h < end && good < end && paths->selector[0]; h++) {
		if (h->result != HOP_ENDS || !h->refused)
			continue;
		h->text = arena_printf(
			a, "the selector %s picks pods that differ: %s takes the port, but not %s",
			paths->selector, paths->of[good - first].pod, h->text);
		h->remedy = arena_printf(
			a,
			"# if that pod is of another program, make the selector narrower:\n"
			"kubectl get pods -A -l %s --show-labels\n%s",
			paths->selector, h->remedy);
	}
}

static bool is_endpoint(const struct service_paths *paths, const char *address)
{
	struct fact f;

	for (const char *at = paths->facts; facts_next(&at, "endpoint/", &f);) {
		if (strcmp(strrchr(f.name, '/') + 1, address) == 0)
			return true;
	}
	return false;
}

static bool is_proven(const struct why *path, bool refusal)
{
	const struct hop *last = &path->hops[path->n - 1];

	return path->result == HOP_ENDS && !last->open && (refusal || !last->refused);
}

bool service_frontend_tells(const struct why *path, const struct service_paths *paths,
			    const struct why *endpoints)
{
	char to[IP_STRLEN];

	if (ip_is_set(&path->nat) && !path->nat_rule.foreign && paths->n &&
	    endpoints->result != HOP_ENDS && !ip_is_loopback(&path->nat) &&
	    !is_endpoint(paths, ip_format(&path->nat, to)))
		return false;
	if (paths->no_pods ? !path->answered
			   : path->answered && !path->lossy && endpoints->result == HOP_UNKNOWN &&
				     why_verdict(endpoints)->judged)
		return false;
	return endpoints->result != HOP_ENDS || (path->answered && !path->lossy) ||
	       is_proven(path, false) || !ip_is_set(&path->nat);
}

void service_add_flows(const char *facts, const struct service_paths *paths, struct arena *a,
		       struct why *why)
{
	struct walk w = {.a = a, .ret = why};
	char ip[IP_STRLEN];
	struct fact f;

	ip_format(&paths->ip, ip);
	while (why->result != HOP_ENDS && facts_next(&facts, "flows/", &f)) {
		const char *to = f.name + strlen("flows/");

		if (!is_endpoint(paths, to))
			walk_add(&w, HOP_ENDS, "conntrack",
				 WALK_TEXT(&w,
					   "# on this node, make the kernel forget it:\n"
					   "conntrack -D -p udp --orig-dst %s --reply-src %s",
					   ip, to),
				 "new flows arrive. But an old entry of conntrack sends the flow "
				 "from "
				 "port %s to %s, which is no endpoint",
				 f.value, to);
	}
}

void service_add_own(const struct why *path, const struct service_paths *paths, struct arena *a,
		     struct why *why)
{
	const struct hop *last = &path->hops[path->n - 1];
	const enum hop_result so_far = why->result;
	struct walk w = {.a = a, .ret = why};
	char ip[IP_STRLEN], to[IP_STRLEN];
	const bool stranger =
		ip_is_set(&path->nat) && !is_endpoint(paths, ip_format(&path->nat, to));

	ip_format(&paths->ip, ip);
	if (so_far == HOP_ENDS) {
		bool all = path->result == HOP_OK && !stranger;

		for (size_t i = why->n - paths->n; i < why->n; i++)
			all &= why->hops[i].result == HOP_ENDS;
		if (all) {
			walk_add(&w, HOP_UNKNOWN, "Service", "",
				 "%s port %u leads to its endpoints, which cannot be reached by "
				 "their own addresses. Not known: whether a client needs that",
				 ip, paths->port);
			why->result = HOP_UNKNOWN;
		}
		if (why->result != HOP_ENDS || !why_verdict(why)->open || !is_proven(path, false))
			return;
	}
	if (path->blind && path->result == HOP_OK && so_far == HOP_OK)
		walk_add(&w, HOP_UNKNOWN, "pod", "", "%s", path->blind);
	why->result = so_far;
	if (stranger && path->nat_rule.foreign && path->result == HOP_OK &&
	    !ip_is_loopback(&path->nat))
		walk_add(&w, HOP_UNKNOWN, "Service", path->nat_rule.remedy,
			 "%s sends the packets for %s port %u to %s, which answers and is no "
			 "endpoint. Not known: whether it passes them on",
			 path->nat_rule.name, ip, paths->port, to);
	else if (path->unchanged && !paths->proxy)
		walk_add(&w, HOP_ENDS, "Service",
			 "# does kube-proxy run on this node? Else the Services' network "
			 "overlaps with another one:\n" WALK_PROXY,
			 "no rule sends the packets for %s port %u to an endpoint: they leave "
			 "this node as they are, and a machine outside answers",
			 ip, paths->port);
	else if (stranger && !path->nat_rule.foreign && !ip_is_loopback(&path->nat))
		walk_add(&w, HOP_ENDS, "Service",
			 path->nat_rule.legacy
				 ? "# does kube-proxy use iptables-legacy? If its rules are in "
				   "nf_tables, these are left from before:\n"
				   "iptables-legacy-save | grep -c KUBE-; nft list ruleset | grep "
				   "-c KUBE-"
				 : "# does kube-proxy run on this node, and what does its log "
				   "say?\n" WALK_PROXY,
			 "%s port %u leads to %s, which is no endpoint: kube-proxy's %s%s is out "
			 "of date",
			 ip, paths->port, to, path->nat_rule.name ? path->nat_rule.name : "rule",
			 path->nat_rule.far ? "" : " on this node");
	else if (path->result == HOP_OK)
		walk_add(&w, HOP_OK, "Service", "", "%s port %u leads to them", ip, paths->port);
	else if (paths->proxy && strcmp(last->what, "Service") == 0)
		walk_add(&w, path->result, "Service",
			 "# look at the log of that program on this node",
			 "%s port %u does not work. Its label service-proxy-name leaves it "
			 "to %s, not to kube-proxy",
			 ip, paths->port, paths->proxy);
	else if (why->result == HOP_OK || is_proven(path, true))
		add_path("Service",
			 WALK_TEXT(&w, "%s port %u%s", ip, paths->port,
				   path->answered ? "" : " does not work"),
			 path, a, why);
}
