/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/service.h"

#include <string.h>

#include "diag/core/why/outcome.h"
#include "diag/core/why/remedies.h"

#define SAY(s, ...) arena_printf((s)->a, __VA_ARGS__)

struct service {
	struct arena *a;
	struct why *why;
	const struct kube_facts *api;
	const struct kube_ref *ref;
	const struct kube_object *object;
	const char *name; /* the name for messages, such as "Service shop/cart" */
	/* The Service port that find_port() has chosen; its number is 0 if none was found. */
	struct kube_port port;
	bool tcp, udp;
	bool have[IPV__COUNT]; /* the IP families whose endpoints are considered */
	bool proxied;	       /* the Service has a cluster IP */
	size_t n_all, n_ready, n_terminating;
};

static struct service begin(const struct kube_facts *api, const struct kube_ref *ref,
			    struct arena *a, struct why *why)
{
	struct service s = {
		.a = a,
		.why = why,
		.api = api,
		.ref = ref,
		.object = kube_facts_find(api, ref),
		.port = {.name = "-", .target = ""},
	};

	s.name = SAY(&s, "Service %s/%s", ref->space, ref->name);
	s.proxied = kube_object_has_ip(s.object);
	return s;
}

static struct hop *broken(struct service *s, const char *what, enum fault cause,
			  const char *headline, const char *evidence, const char *fix)
{
	return why_add_hop(s->why, why_hop(HOP_ENDS, what, cause, headline, evidence, fix));
}

static struct hop *unsure(struct service *s, const char *what, enum fault cause,
			  const char *headline, const char *evidence, const char *fix)
{
	return why_add_hop(s->why, why_hop(HOP_UNKNOWN, what, cause, headline, evidence, fix));
}

static const char *kubectl(struct service *s, const char *verb)
{
	return SAY(s, "kubectl -n %s %s service %s", s->ref->space, verb, s->ref->name);
}

static const char *show_slices(struct service *s)
{
	return SAY(s, "kubectl -n %s get endpointslices -o yaml -l kubernetes.io/service-name=%s",
		   s->ref->space, s->ref->name);
}

static const char *show_pods(struct service *s)
{
	return SAY(s, "kubectl -n %s get pods -l %s -o wide", s->ref->space, s->object->selector);
}

/* ---- the port ---- */

static bool is_port(const struct kube_port *p, const char *wanted)
{
	return !*wanted || strcmp(FACT_NAME("%u", p->number), wanted) == 0 ||
	       strcmp(p->name, wanted) == 0;
}

/* Finds the wanted port of the Service. If several ports match, a TCP port is preferred. */
static bool find_port(struct service *s, const char *wanted, bool only_udp)
{
	bool found = false;

	for (const struct kube_port *p = s->api->ports; p && !s->tcp; p = p->next) {
		const bool tcp = strcmp(p->protocol, "TCP") == 0;
		const bool udp = strcmp(p->protocol, "UDP") == 0;

		if (!is_port(p, wanted) || (found && !tcp) || (only_udp && !udp))
			continue;
		found = true;
		s->tcp = tcp;
		s->udp = udp;
		s->port = *p;
	}
	return found;
}

static const char *in_brackets(struct service *s, const char *port_name)
{
	return strcmp(port_name, "-") != 0 ? SAY(s, " (%s)", port_name) : "";
}

static void no_port(struct service *s, const char *wanted)
{
	const char *list = "", *fix = "# connect to one of these ports";

	for (const struct kube_port *p = s->api->ports; p; p = p->next) {
		if (strcmp(p->target, wanted) == 0)
			fix = SAY(s, "# %s is the targetPort. Connect to port %u", wanted,
				  p->number);
		list = SAY(s, "%s%s%u/%s%s", list, *list ? ", " : "", p->number, p->protocol,
			   in_brackets(s, p->name));
	}
	broken(s, "port", FAULT_SERVICE_NO_PORT, SAY(s, "%s has no port %s", s->name, wanted),
	       SAY(s, "its ports: %s", *list ? list : "none"), fix);
	s->why->lacks_port = true;
}

/* ---- the endpoints ---- */

static bool has_other_protocol(const struct service *s, const struct kube_slice_entry *e)
{
	return s->proxied && (s->tcp || s->udp) && strcmp(e->protocol, s->tcp ? "UDP" : "TCP") == 0;
}

/* Returns whether the endpoint belongs to the requested Service port. kube-proxy matches endpoints
 * to ports by port name and protocol. */
static bool serves_port(const struct service *s, const struct kube_slice_entry *e)
{
	const bool lacks_port = s->proxied && s->port.number && !e->port;

	return strcmp(e->port_name, s->port.name) == 0 && s->have[!ip_is_v4(&e->ip)] &&
	       !has_other_protocol(s, e) && !lacks_port;
}

/* Chooses one IP family to probe: the first that has a ready endpoint. Returns false if the client
 * and the Service have no family in common. */
static bool choose_family(struct service *s, const bool client[IPV__COUNT])
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		s->have[v6] = client[v6] && (!s->proxied || ip_is_set(&s->object->ip[v6]));
	for (const struct kube_slice_entry *e = s->api->endpoints; e; e = e->next) {
		if (serves_port(s, e) && e->state == KUBE_ENDPOINT_READY)
			s->have[ip_is_v4(&e->ip)] = false;
	}
	return s->have[IPV4] || s->have[IPV6];
}

enum scope {
	ANYWHERE,
	THIS_NODE,
	NODE_HINT,
	ZONE_HINT
};

static bool is_listed(const char *list, const char *name)
{
	for (size_t n; *list; list += n + (list[n] == ',')) {
		n = strcspn(list, ",");
		if (n == strlen(name) && strncmp(list, name, n) == 0)
			return true;
	}
	return false;
}

static bool is_in_scope(const struct service *s, const struct kube_slice_entry *e, enum scope scope)
{
	if (scope == ZONE_HINT)
		return is_listed(e->for_zones, s->api->zone);
	return scope == ANYWHERE ||
	       is_listed(scope == NODE_HINT ? e->for_nodes : e->node, s->api->node);
}

/* Adds the endpoints in this state and scope to `ret`, unless `ret` already has endpoints. */
static void take(struct service *s, enum kube_endpoint_state state, enum scope scope,
		 const char *note, struct service_paths *ret)
{
	const char *limit = "";

	if (ret->n)
		return;
	for (const struct kube_slice_entry *e = s->api->endpoints; e; e = e->next) {
		/* Skips duplicates: an endpoint that moves between two slices is in both. */
		bool known = false;

		for (size_t i = 0; i < ret->n; i++)
			known |= ip_eq(&ret->of[i].ip, &e->ip);
		if (known || !serves_port(s, e) || e->state != state || !is_in_scope(s, e, scope))
			continue;
		if (ret->n == SERVICE_ENDPOINTS_MAX) {
			limit = SAY(s, "; the first %zu are probed", ret->n);
			break;
		}
		s->have[ip_is_v4(&e->ip)] = false;
		ret->of[ret->n++] = (struct service_endpoint){
			.ip = e->ip,
			.port = s->tcp || s->udp ? (uint16_t)e->port : 0,
			.udp = s->udp,
			.pod = e->pod,
			.node = e->node,
		};
	}
	if (ret->n)
		why_add_hop(s->why, (struct hop){HOP_OK, "endpoints",
						 SAY(s, "%zu of %zu are ready%s%s", s->n_ready,
						     s->n_all, note, limit)});
}

#define LOCAL "internalTrafficPolicy is Local"

/* Chooses the endpoints as kube-proxy's CategorizeEndpoints() does. For a headless Service, DNS
 * returns all ready endpoints. */
static void find_endpoints(struct service *s, struct service_paths *ret)
{
	bool node_hints = s->proxied, zone_hints = s->proxied;

	for (const struct kube_slice_entry *e = s->api->endpoints; e; e = e->next) {
		if (!serves_port(s, e))
			continue;
		s->n_all++;
		s->n_terminating += s->proxied && e->state == KUBE_ENDPOINT_TERMINATING;
		if (e->state != KUBE_ENDPOINT_READY)
			continue;
		s->n_ready++;
		node_hints &= e->for_nodes[0] != '\0';
		zone_hints &= e->for_zones[0] != '\0';
	}
	if (s->proxied && s->object->local_traffic) {
		take(s, KUBE_ENDPOINT_READY, THIS_NODE, "; " LOCAL, ret);
		take(s, KUBE_ENDPOINT_TERMINATING, THIS_NODE,
		     "; " LOCAL ", and the local ones are terminating", ret);
		return;
	}
	if (node_hints)
		take(s, KUBE_ENDPOINT_READY, NODE_HINT, "; node hints apply", ret);
	if (zone_hints)
		take(s, KUBE_ENDPOINT_READY, ZONE_HINT, "; zone hints apply", ret);
	take(s, KUBE_ENDPOINT_READY, ANYWHERE, "", ret);
	if (s->proxied)
		take(s, KUBE_ENDPOINT_TERMINATING, ANYWHERE, "; terminating ones still serve", ret);
}

/* ---- why a Service has no endpoints ---- */

static void no_local_endpoint(struct service *s)
{
	if (!s->api->node[0])
		unsure(s, "endpoints", FAULT_SERVICE_NODE_UNKNOWN,
		       SAY(s, "%s uses only endpoints on the client's node", s->name),
		       LOCAL ". Run this command there, with NODE_NAME set", show_slices(s));
	else
		broken(s, "endpoints", FAULT_SERVICE_NO_LOCAL_ENDPOINT,
		       SAY(s, "%s has no endpoint on node %s", s->name, s->api->node), "its " LOCAL,
		       SAY(s, "# run one of its pods there, or set the policy to Cluster\n%s",
			   show_slices(s)));
}

static struct hop *empty(struct service *s, enum fault cause, const char *reason,
			 const char *evidence, const char *fix)
{
	return broken(s, "endpoints", cause, SAY(s, "%s has no endpoints: %s", s->name, reason),
		      evidence, fix);
}

static const char *port_called(struct service *s, const char *name)
{
	return name[0] == '-' ? "unnamed" : SAY(s, "\"%s\"", name);
}

static void no_ready_pod(struct service *s, size_t n, const struct kube_object *pod)
{
	const char *name = strrchr(pod->id, '/') + 1;
	const char *ended = pod->ended[0] ? SAY(s, "; last termination: %s", pod->ended) : "";

	empty(s, FAULT_SERVICE_PODS_NOT_READY, SAY(s, "0 of %zu selected pods are Ready", n),
	      SAY(s, "pod %s is %s (%s%s)", name, pod->state,
		  pod->waiting[0] ? pod->waiting : "not Ready", ended),
	      SAY(s, "kubectl -n %s describe pod %s\n%s", s->ref->space, name, show_pods(s)));
}

static void explain_selected(struct service *s, bool other_ports)
{
	const struct kube_object *unready = NULL;
	const char *space = s->ref->space;
	size_t n = 0, n_ready = 0;

	for (const struct kube_object *o = s->api->objects; o; o = o->next) {
		if (!o->exists || !text_begins(o->id, "pod/"))
			continue;
		n++;
		n_ready += o->ready;
		if (!unready && !o->ready)
			unready = o;
	}
	if (s->api->pods_error)
		empty(s, FAULT_SERVICE_NO_ENDPOINTS, "none is ready",
		      SAY(s, "cannot list its pods: %s", s->api->pods_error), show_pods(s));
	else if (n == 0)
		empty(s, FAULT_SERVICE_SELECTOR_UNMATCHED, "its selector matches no pod",
		      SAY(s, "no pod in namespace %s has the labels %s", space,
			  s->object->selector),
		      SAY(s,
			  "# correct the selector or the pod labels:\n"
			  "kubectl -n %s get pods --show-labels\n%s -o wide",
			  space, kubectl(s, "get")));
	else if (unready && n_ready == 0)
		no_ready_pod(s, n, unready);
	else if (other_ports || !text_number(s->port.target))
		empty(s, FAULT_SERVICE_TARGET_PORT_UNKNOWN,
		      "its targetPort matches no container port",
		      SAY(s, "no Ready pod has a port named %s", s->port.target),
		      SAY(s, "# correct the targetPort:\n%s", kubectl(s, "edit")));
	else
		empty(s, FAULT_SERVICE_SLICES_STALE, "no EndpointSlice lists its Ready pods",
		      "Not known: why kube-controller-manager does not add them",
		      "kubectl -n kube-system get pods -o wide -l "
		      "component=kube-controller-manager")
			->open = true;
}

static void no_endpoints(struct service *s)
{
	const struct kube_slice_entry *first = s->api->endpoints, *named = first;
	const bool other_ports = first && !s->n_all;

	while (named && strcmp(named->port_name, s->port.name) != 0)
		named = named->next;
	if (named && has_other_protocol(s, named))
		empty(s, FAULT_SERVICE_SLICE_MISMATCH, "its EndpointSlice has another protocol",
		      SAY(s, "the Service uses %s, the EndpointSlice %s", s->port.protocol,
			  named->protocol),
		      show_slices(s));
	else if (s->object->selector[0])
		explain_selected(s, other_ports);
	else if (first && !named)
		empty(s, FAULT_SERVICE_SLICE_MISMATCH, "its EndpointSlice has another port name",
		      SAY(s, "the port is %s in the Service, and %s in the EndpointSlice",
			  port_called(s, s->port.name), port_called(s, first->port_name)),
		      SAY(s, "# give both ports the same name:\n%s", kubectl(s, "edit")));
	else if (other_ports)
		empty(s, FAULT_SERVICE_SLICE_MISMATCH, "its EndpointSlices do not match it",
		      "no EndpointSlice of the Service's IP family has a port", show_slices(s));
	else
		empty(s, FAULT_SERVICE_NO_ENDPOINTS, "it has no selector",
		      "no manually created EndpointSlice has a ready endpoint", show_slices(s));
}

static void explain_alias(struct service *s, const char *alias)
{
	if (ip_parse(alias, &(struct ip){{0}}))
		broken(s, "alias", FAULT_SERVICE_EXTERNAL_NAME_IS_IP,
		       SAY(s, "the externalName of %s is an IP address", s->name),
		       SAY(s, "DNS treats %s as a host name", alias), FIX_OF_FAULT);
	else
		unsure(s, "alias", FAULT_SERVICE_EXTERNAL_NAME,
		       SAY(s, "%s is an ExternalName for %s", s->name, alias),
		       "it has no endpoints", "");
}

void service_find(const struct kube_facts *api, const struct service_ask *ask, struct arena *a,
		  struct why *why, struct service_paths *ret)
{
	struct service service = begin(api, ask->service, a, why), *s = &service;
	const bool found = find_port(s, ask->port, ask->udp);
	const uint64_t number = text_number(ask->port);
	/* A headless Service maps no ports: DNS returns the addresses of its pods. */
	const uint16_t unmapped = !s->proxied && number <= UINT16_MAX ? (uint16_t)number : 0;

	*ret = (struct service_paths){.api = api, .name = s->name, .selector = s->object->selector};
	why->head = s->name;
	if (found)
		why->head = SAY(s, "%s, port %u%s", s->name, s->port.number,
				in_brackets(s, s->port.name));
	if (s->object->alias[0]) {
		explain_alias(s, s->object->alias);
		return;
	}
	if (unmapped && !found) {
		find_port(s, "", false);
		s->udp = ask->udp;
		s->tcp = !ask->udp;
	} else if (*ask->port && !found) {
		no_port(s, SAY(s, "%s%s", ask->port, ask->udp ? "/udp" : ""));
		return;
	}
	if (!choose_family(s, ask->have)) {
		broken(s, "address", FAULT_NO_COMMON_FAMILY,
		       SAY(s, "%s has no IPv%d address", s->name, ask->have[IPV4] ? 4 : 6),
		       "the client has no other IP family",
		       SAY(s, "# set ipFamilyPolicy to PreferDualStack:\n%s", kubectl(s, "edit")));
		return;
	}
	if (api->endpoints_error) {
		unsure(s, "endpoints", FAULT_SERVICE_UNREADABLE,
		       SAY(s, "cannot list the endpoints of %s", s->name), api->endpoints_error,
		       show_slices(s));
		return;
	}
	find_endpoints(s, ret);
	ret->no_pods = !s->n_ready && !s->n_terminating;
	if (ret->no_pods)
		no_endpoints(s);
	else if (ret->n == 0)
		no_local_endpoint(s);
	if (ret->n == 0)
		return;
	for (struct service_endpoint *e = ret->of; unmapped && e < ret->of + ret->n; e++) {
		if (e->port != unmapped && found)
			ret->unmapped =
				SAY(s, "%s is headless, so port %u is not mapped to targetPort %u",
				    s->name, unmapped, e->port);
		e->port = unmapped;
	}
	ret->proxy = s->object->proxy[0] ? s->object->proxy : NULL;
	ret->ip = s->object->ip[!ip_is_v4(&ret->of[0].ip)];
	ret->port = (s->tcp || s->udp) && ip_is_set(&ret->ip) ? (uint16_t)s->port.number : 0;
}

bool service_is_pending(const struct kube_facts *api, const struct kube_ref *ref, struct arena *a,
			struct why *why)
{
	struct service service = begin(api, ref, a, why), *s = &service;
	const char *ports = "";

	if (strcmp(s->object->state, "LoadBalancer") != 0)
		return false;
	for (const struct kube_frontend *f = api->frontends; f; f = f->next) {
		if (!f->node_port)
			return false;
		ports = SAY(s, "%s%s%u/%s", ports, *ports ? ", " : ". NodePorts: ", f->port,
			    f->protocol);
	}
	why->head = s->name;
	broken(s, "balancer", FAULT_SERVICE_BALANCER_PENDING,
	       SAY(s, "the load balancer of %s is pending", s->name),
	       SAY(s, "no controller has assigned an external IP%s", ports),
	       SAY(s,
		   "# it needs a controller: the cloud's, MetalLB with a free address, or k3s's "
		   "ServiceLB with the port free on a node\n%s",
		   kubectl(s, "describe")));
	return true;
}

/* ---- the paths ---- */

/* Adds to `why` the hop that decides the result of `path`. */
static void add_path(const char *what, const char *name, const struct why *path, struct arena *a,
		     struct why *why)
{
	struct hop h = path->result == HOP_OK ? path->hops[path->n - 1] : *why_verdict(path);

	h.result = path->result;
	h.what = what;
	if (!text_begins(h.text, FACT_NAME("%s ", name)))
		h.text = arena_printf(a, "%s%s%s", name, h.text[0] ? ": " : "", h.text);
	why_add_hop(why, h);
	why->caveat = path->caveat ?: why->caveat;
	why->masked = path->masked ?: why->masked;
	why->blind = path->blind ?: why->blind;
	why->has_second_interface |= path->has_second_interface;
	why->lacks_upstream |= path->lacks_upstream;
}

void service_add_path(const struct service_endpoint *e, const struct why *path, struct arena *a,
		      struct why *why)
{
	char ip[IP_STRLEN];

	add_path("endpoint", e->pod[0] ? e->pod : ip_format(&e->ip, ip), path, a, why);
}

void service_compare(const struct service_paths *paths, struct arena *a, struct why *why)
{
	struct hop *hops = why->hops + why->n - paths->n;
	const char *working = NULL;
	size_t n_failed = 0;

	for (size_t i = 0; i < paths->n; i++) {
		n_failed += hops[i].result == HOP_ENDS;
		if (!working && hops[i].result == HOP_OK)
			working = paths->of[i].pod;
	}
	for (size_t i = 0; i < paths->n; i++) {
		const struct service_endpoint *e = &paths->of[i];
		struct hop *h = &hops[i];

		if (h->result != HOP_ENDS)
			continue;
		if (paths->unmapped) {
			outcome_restate(h, FAULT_SERVICE_HEADLESS_PORT, paths->unmapped,
					FIX_OF_FAULT, a);
		} else if (working && h->refused && paths->selector[0]) {
			const char *headline =
				arena_printf(a,
					     "%zu of %zu endpoints fail%s: pod %s on node %s "
					     "refuses connections to port %u",
					     n_failed, paths->n, n_failed == 1 ? "s" : "", e->pod,
					     e->node, e->port);
			const char *fix = arena_printf(
				a,
				"# %s works. Fix %s, or narrow the Service's selector:\n"
				"kubectl get pods -A -l %s --show-labels",
				working, e->pod, paths->selector);

			outcome_restate(h, FAULT_ENDPOINT_REFUSES, headline, fix, a);
		}
	}
}

static bool is_endpoint(const struct service_paths *paths, const struct ip *ip)
{
	for (const struct kube_slice_entry *e = paths->api->endpoints; e; e = e->next) {
		if (ip_eq(&e->ip, ip))
			return true;
	}
	return false;
}

/* Returns whether NAT leads neither to an endpoint nor to a local proxy. */
static bool is_misdirected(const struct why *path, const struct service_paths *paths)
{
	return ip_is_set(&path->nat) && !ip_is_loopback(&path->nat) &&
	       !is_endpoint(paths, &path->nat);
}

static bool is_proven(const struct why *path)
{
	return path->result == HOP_ENDS && !why_verdict(path)->open;
}

static bool is_proven_drop(const struct why *path)
{
	return is_proven(path) && !why_verdict(path)->refused;
}

bool service_frontend_tells(const struct why *path, const struct service_paths *paths,
			    const struct why *endpoints)
{
	const bool stale_rule = is_misdirected(path, paths) && !path->nat_rule.foreign;
	const bool works = path->answered && !path->lossy;

	if (paths->no_pods && !path->answered)
		return false;
	if (endpoints->result == HOP_ENDS)
		return works || is_proven_drop(path) || !ip_is_set(&path->nat);
	if (stale_rule && paths->n)
		return false;
	return !works || endpoints->result == HOP_OK || !why_verdict(endpoints)->judged;
}

void service_add_flows(const char *facts, const struct service_paths *paths, struct arena *a,
		       struct why *why)
{
	struct service *s = &(struct service){a, why};
	char buf[IP_STRLEN];
	struct ip ip;

	for (struct fact f; why->result != HOP_ENDS && facts_next(&facts, "flows/", &f);) {
		const char *to = f.name + strlen("flows/");

		if (!ip_parse(to, &ip) || is_endpoint(paths, &ip))
			continue;
		broken(s, "conntrack", FAULT_SERVICE_CONNTRACK_STALE,
		       SAY(s, "a stale conntrack entry misdirects UDP for %s", paths->name),
		       SAY(s,
			   "new flows work, but the flow from port %s goes to %s, which is not an "
			   "endpoint",
			   f.value, to),
		       WHY_FIX(s->a, FAULT_CONNTRACK_STALE, "address", ip_format(&paths->ip, buf),
			       "old", to));
	}
}

/* Returns whether the Service works although every direct probe of an endpoint fails. */
static bool works_only_by_service(const struct why *path, const struct service_paths *paths,
				  const struct why *why)
{
	for (size_t i = why->n - paths->n; i < why->n; i++) {
		if (why->hops[i].result != HOP_ENDS)
			return false;
	}
	return path->result == HOP_OK && (!ip_is_set(&path->nat) || is_endpoint(paths, &path->nat));
}

#define CHECK_LEGACY                                                                   \
	"# if kube-proxy uses nf_tables now, delete its rules from iptables-legacy:\n" \
	"iptables-legacy-save | grep -c KUBE-; nft list ruleset | grep -c KUBE-"

void service_add_own(const struct why *path, const struct service_paths *paths, struct arena *a,
		     struct why *why)
{
	struct service *s = &(struct service){a, why};
	const struct why_rule *rule = &path->nat_rule;
	const enum hop_result so_far = why->result;
	char buf[IP_STRLEN];
	const char *address = SAY(s, "%s port %u", ip_format(&paths->ip, buf), paths->port);
	const char *to = ip_format(&path->nat, buf);

	if (so_far == HOP_ENDS && works_only_by_service(path, paths, why)) {
		unsure(s, "Service", FAULT_ENDPOINT_ONLY_VIA_SERVICE,
		       SAY(s, "%s works, but its endpoints are not directly reachable",
			   paths->name),
		       SAY(s, "%s answers. Not known: whether a client uses pod IPs", address), "");
		why->result = HOP_UNKNOWN;
		return;
	}
	if (so_far == HOP_ENDS && (is_proven(why) || !is_proven_drop(path)))
		return;
	if (path->blind && path->result == HOP_OK && so_far == HOP_OK)
		why_add_hop(why, (struct hop){HOP_UNKNOWN, "pod", path->blind});
	why->result = so_far;
	if (is_misdirected(path, paths) && rule->foreign && path->result == HOP_OK)
		unsure(s, "Service", FAULT_SERVICE_REDIRECTED,
		       SAY(s, "%s is redirected to %s, which is not an endpoint", paths->name, to),
		       SAY(s, "%s translates %s. Not known: whether %s forwards the traffic",
			   rule->name, address, to),
		       rule->remedy);
	else if (path->unchanged && !paths->proxy)
		broken(s, "Service", FAULT_SERVICE_NOT_TRANSLATED,
		       SAY(s, "the client's node has no kube-proxy rule for %s", paths->name),
		       SAY(s, "packets for %s leave untranslated, and an external host answers",
			   address),
		       FIX_OF_FAULT);
	else if (is_misdirected(path, paths) && !rule->foreign)
		broken(s, "Service", FAULT_SERVICE_RULE_STALE,
		       SAY(s, "a stale kube-proxy rule sends %s to %s, which is not an endpoint",
			   paths->name, to),
		       SAY(s, "%s%s translates %s", rule->name ?: "a rule",
			   rule->far ? "" : " on the client's node", address),
		       rule->legacy ? CHECK_LEGACY : FIX_CHECK_PROXY);
	else if (path->result == HOP_OK)
		why_add_hop(why,
			    (struct hop){HOP_OK, "Service", SAY(s, "%s leads to them", address)});
	else if (paths->proxy && strcmp(why_verdict(path)->what, "Service") == 0)
		(path->result == HOP_ENDS ? broken : unsure)(
			s, "Service", FAULT_SERVICE_OTHER_PROXY,
			SAY(s, "the proxy %s does not forward %s", paths->proxy, paths->name),
			SAY(s, "kube-proxy ignores %s because of the label service-proxy-name",
			    address),
			"# read that proxy's log on the client's node");
	else if (why->result == HOP_OK || is_proven(path))
		add_path("Service", address, path, a, why);
}
