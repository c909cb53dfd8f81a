/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/run/cause.h"

#include <string.h>

#include "kubectl/add_on_logs.h"
#include "kubectl/run/trace.h"

/* The time limits of the search for a cause. Each step has its own limit, so a step that hangs
 * leaves time for the following steps. */
#define TOTAL_MS	 9700
/* The limit for the trace, including LOCATE_MS and WATCHERS_READY_S. */
#define TRACE_MS	 8000
#define LOCATE_MS	 2500
#define WATCHERS_READY_S 2

#define WATCHERS_MAX	3
#define DNS_SERVICES	"/api/v1/namespaces/kube-system/services?labelSelector=k8s-app=kube-dns"
#define CANARY_SELECTOR "loden-part=canary"

/* ---- one trace ---- */

/* Returns the route, with the nodes that should watch the probes. The probes always leave from
 * `node` and use the ends in `q`, even if the agent that locates the ends names other ends. Unless
 * an agent locates the client on `node`, the route has only `node`. */
static struct trace_route find_route(struct session *s, const char *node,
				     const struct trace_question *q)
{
	const uint64_t deadline_ms = s->deadline_ms;
	struct trace_route route;
	const char *commands;

	s->deadline_ms = MIN(deadline_ms, system_now_ms() + LOCATE_MS);
	if (trace_locate(s, q, &route, &commands) != 0 || strcmp(route.ends.node, node) != 0) {
		route = (struct trace_route){.ends.node = node};
		targets_add(s, &route.nodes, node);
	}
	s->deadline_ms = deadline_ms;
	route.ends.from = q->from;
	route.ends.to = q->to;
	return route;
}

static struct cause_trace trace(struct session *s, const char *node, const char *from,
				const char *to)
{
	const struct trace_question q = {.from = from,
					 .to = to,
					 .namespace = "default",
					 .json = true,
					 .watchers_ready_s = WATCHERS_READY_S};
	const struct trace_route route = find_route(s, node, &q);
	const struct answers_story story = trace_send(s, &q, &route, WATCHERS_MAX).story;
	/* With a sidecar or a second interface, the pod's own packets may take another path than
	 * probes that use the pod's address. */
	const bool may_differ = story.has_sidecar || story.has_second_interface;
	const bool has_proof = story.is_tagged && !story.is_open && !may_differ;
	struct cause_trace t = cause_read_trace(story.report, has_proof, &s->a);

	t.node = node;
	t.from = from;
	t.to = to;
	return t;
}

static const char *format_ip(struct session *s, const struct ip *ip)
{
	return ip_format(ip, arena_array(&s->a, char, IP_STRLEN));
}

/* ---- the probe of an outcome ---- */

static struct cause_trace trace_probe(struct session *s, const struct symptom *symptom)
{
	const char *from = ip_is_set(&symptom->from)
				   ? format_ip(s, &symptom->from)
				   : arena_printf(&s->a, "node/%s", symptom->node);
	const char *to = arena_printf(&s->a, ip_is_v4(&symptom->to) ? "%s:%u%s" : "[%s]:%u%s",
				      format_ip(s, &symptom->to), symptom->port,
				      symptom->is_udp ? "/udp" : "");
	struct cause_trace t = trace(s, symptom->node, from, to);

	/* For the probe of an outside host, a refused connection shows that the host is
	 * reachable. */
	if (symptom->outcome == OUTCOME_OUTSIDE && fault_is(t.observed, FAULT_CONNECTION_REFUSED))
		t.result = CAUSE_ARRIVES;
	return t;
}

/* ---- between pods ---- */

static const char *find_address(struct session *s, const char *path, bool v6)
{
	const struct kubectl_call *c = call_run(s, NULL, WORDS("get", "--raw", path));
	json_auto_t *list = json_loads(buffer_text(&c->out), 0, NULL);
	const struct ip ip = listings_read_pod_ip(list, v6);

	return ip_is_set(&ip) ? format_ip(s, &ip) : NULL;
}

/* Returns the address of the node's canary, or else of another pod on that node; NULL = none. */
static const char *find_pod(struct session *s, const char *node, bool v6)
{
	const char *pods = arena_printf(
		&s->a, "pods?resourceVersion=0&fieldSelector=status.phase=Running,spec.nodeName=%s",
		node);
	const char *canaries =
		arena_printf(&s->a, "/api/v1/namespaces/%s/%s&labelSelector=" CANARY_SELECTOR,
			     s->sets.loden.v->namespace, pods);

	return find_address(s, canaries, v6)
		       ?: find_address(s, arena_printf(&s->a, "/api/v1/%s", pods), v6);
}

/* Returns the node that the symptom names as unreachable. If the pods are cut off from all nodes,
 * returns any other node; NULL = none. */
static const char *find_peer(struct session *s, const struct symptom *symptom)
{
	_cleanup_(census_fini) struct census census = {0};
	const char *name;

	if (*symptom->peer_name)
		return symptom->peer_name;
	if (ip_is_set(&symptom->peer)) {
		census_read_nodes(s, &census);
		name = node_records_name(&census.records, &symptom->peer);
		return name ? arena_strdup(&s->a, name) : NULL;
	}
	for (size_t i = 0; i < s->agents.n; i++) {
		if (strcmp(s->agents.v[i].pod.node, symptom->node) != 0)
			return s->agents.v[i].pod.node;
	}
	return NULL;
}

static struct cause_trace trace_pods(struct session *s, const struct symptom *symptom)
{
	const bool v6 = ip_is_set(&symptom->peer) && !ip_is_v4(&symptom->peer);
	const char *peer = find_peer(s, symptom);
	const char *there = peer ? find_pod(s, peer, v6) : NULL;
	const char *here = there ? find_pod(s, symptom->node, v6) : NULL;
	struct cause_trace t;

	if (!here)
		return (struct cause_trace){0};
	t = trace(s, symptom->node, here, there);
	/* Try the opposite direction, because a node may drop only incoming connections to its
	 * pods. */
	if (t.result == CAUSE_ARRIVES && symptom->fault == FAULT_PODS_CUT_OFF)
		t = trace(s, peer, there, here);
	/* A policy drop does not explain the symptom: policies apply to the two traced pods, but
	 * not to the agents' probes. */
	if (fault_is(t.observed, FAULT_POLICY_DENIED))
		t.result = CAUSE_UNPROVEN;
	return t;
}

/* ---- kubelet's clusterDNS ---- */

static struct cause_trace check_cluster_dns(struct session *s, const struct symptom *symptom)
{
	const char *path = arena_printf(&s->a, "/api/v1/nodes/%s/proxy/configz", symptom->node);
	const struct kubectl_call *configz = call_run(s, NULL, WORDS("get", "--raw", path));
	const struct kubectl_call *services =
		call_run(s, NULL, WORDS("get", "--raw", DNS_SERVICES));

	return cause_read_cluster_dns(symptom, buffer_text(&configz->out),
				      buffer_text(&services->out), &s->a);
}

/* ---- the add-on ---- */

static bool ends_at_proxy(const struct cause_trace *t)
{
	return fault_is(t->observed, FAULT_KUBE_PROXY_RULE_MISSING) ||
	       t->observed == FAULT_SERVICE_RULE_STALE;
}

/* Returns whether the trace shows that DNS queries reach the DNS pods, or that no DNS pod is
 * ready. */
static bool ends_at_dns_server(const struct cause_trace *t)
{
	static const enum fault of_server[] = {
		FAULT_SERVICE_PODS_NOT_READY, FAULT_SERVICE_NO_ENDPOINTS, FAULT_CONNECTION_REFUSED,
		FAULT_CLUSTER_DNS_NO_RECORD,  FAULT_RESOLVER_REFUSES,	  FAULT_DNS_SERVER_FAILS,
	};

	for (size_t i = 0; i < ARRAY_SIZE(of_server); i++) {
		if (fault_is(t->observed, of_server[i]))
			return true;
	}
	return t->result == CAUSE_ARRIVES;
}

static struct cause_log examine_add_on(struct session *s, const struct symptom *symptom,
				       const struct cause_trace *t)
{
	/* If the trace of a Service has run out of time, kube-proxy's log is the best clue. */
	const bool has_no_clue = symptom->fault == FAULT_SERVICES_UNREACHABLE &&
				 t->result == CAUSE_UNPROVEN && t->observed == FAULT_NONE;
	const bool was_brief_loss = symptom->fault == FAULT_NONE && t->result == CAUSE_ARRIVES &&
				    t->observed == FAULT_NONE;

	if (was_brief_loss)
		return (struct cause_log){0};
	if (ends_at_proxy(t) || has_no_clue ||
	    (symptom->is_proxy_down && t->result != CAUSE_PROVEN))
		return add_on_logs_proxy(s, symptom->node);
	if (symptom->outcome != OUTCOME_DNS)
		return (struct cause_log){0};
	if (symptom->fault == FAULT_DNS_OUTSIDE_FAILING || t->observed == FAULT_RESOLVER_UPSTREAM)
		return add_on_logs_dns(s, symptom->node, ADD_ON_LOGS_UPSTREAM);
	if (ends_at_dns_server(t))
		return add_on_logs_dns(s, symptom->node, ADD_ON_LOGS_SERVER);
	if (t->result != CAUSE_PROVEN)
		return add_on_logs_dns(s, symptom->node, ADD_ON_LOGS_IF_UNREADY);
	return (struct cause_log){0};
}

/* ---- all together ---- */

static struct cause_trace trace_symptom(struct session *s, const struct symptom *symptom)
{
	/* If only outside names fail, the path to CoreDNS works, and needs no trace. */
	const bool is_upstream = symptom->fault == FAULT_DNS_OUTSIDE_FAILING;

	if (symptom->is_unreachable || is_upstream)
		return (struct cause_trace){0};
	/* List the agents if needed. With --wait, the last round may have timed out before listing
	 * them. */
	if (!s->agents.n && agents_find(s) < 0)
		return (struct cause_trace){0};
	if (symptom->outcome == OUTCOME_POD_TO_POD)
		return trace_pods(s, symptom);
	return ip_is_set(&symptom->to) ? trace_probe(s, symptom) : (struct cause_trace){0};
}

struct cause run_cause_find(struct session *s, const struct symptom *symptom)
{
	const uint64_t began_ms = system_now_ms();
	struct cause c = {symptom};

	if (!*symptom->node)
		return c;
	output_progress(&s->output, "Looking for the cause");
	s->output.is_quiet = !s->request.is_verbose;
	s->deadline_ms = began_ms + TRACE_MS;
	if (symptom->fault == FAULT_CLUSTER_DNS_WRONG_ADDRESS) {
		c.trace = check_cluster_dns(s, symptom);
	} else {
		c.trace = trace_symptom(s, symptom);
		s->deadline_ms = began_ms + TOTAL_MS;
		c.log = examine_add_on(s, symptom, &c.trace);
	}
	s->deadline_ms = 0;
	s->output.is_quiet = false;
	return c;
}
