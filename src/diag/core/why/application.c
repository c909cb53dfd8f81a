/* SPDX-License-Identifier: Apache-2.0 */
/* Checks, for a path that works, whether the intended server replies, and whether an application
 * can use the reply. */
#include "diag/core/why/netfilter.h"

#define DNS_SERVFAIL 2
#define DNS_REFUSED  5

/* ---- who replies ---- */

static bool bypasses_balancer(const struct walk *w)
{
	return w->e.frontend.balancer && w->q.to_place == PLACE_EXTERNAL && w->r.dnat.node == w &&
	       !w->ret->nat_rule.foreign;
}

static const char *describe_bypass(struct walk *w)
{
	if (!bypasses_balancer(w) || !phrase_frontend(w))
		return "";
	return FMT(w, ". %s is %s, which kube-proxy bypasses inside the cluster", w->to,
		   phrase_frontend(w));
}

static bool is_redirected(const struct walk *w)
{
	return w->r.nat_text && w->r.dnat.known && !w->q.service;
}

enum hop_flow step_responder(struct walk *w)
{
	const char *responder = ADDR(w, w->r.dnat.to);
	const bool external_host = w->q.to_place == PLACE_EXTERNAL && w->e.server.api.no_service;

	if (!is_redirected(w))
		return CONTINUE;
	if (w->r.shadows_listener)
		return hop_doubt(
			w, FAULT_PORT_SHADOWED,
			FMT(w, "# to reach that process, move one of the two to another port\n%s",
			    phrase_find_pod(w, responder)),
			"%s, so %s replies. Not known: which one you mean", w->r.nat_text,
			responder);
	if (w->e.frontend.proxy_protocol && bypasses_balancer(w))
		return hop_doubt(w, FAULT_PROXY_PROTOCOL_BYPASSED, FIX_OF_FAULT,
				 "%s accepts connections%s. Not known: whether the server requires "
				 "the PROXY header",
				 responder, describe_bypass(w));
	if (w->r.dnat.netns == NETNS_CLIENT || (w->ret->nat_rule.foreign && external_host))
		return hop_doubt(w, FAULT_INTERCEPTED, w->ret->nat_rule.remedy,
				 "%s, which replies for %s. Not known: whether it forwards them",
				 w->r.nat_text, w->to);
	return CONTINUE;
}

/* Checks for SNAT between two pods, because Kubernetes requires that pods see each other's
 * addresses. Outside Kubernetes, it is normal that the CNI plugin masquerades if the agent runs
 * without --ip-masq. */
static enum hop_flow check_source_preserved(struct walk *w)
{
	const bool normal = w->e.masquerade_off && !w->e.client.api.known;
	struct why_rule rule = netfilter_rule(w, RULE_SNAT);

	if (w->q.from_place != PLACE_POD || !(w->q.to_place & PLACE_ANY_POD) || !w->r.has_snat ||
	    w->r.dnat.known)
		return CONTINUE;
	if (w->e.masquerade_off && rule.by_cni)
		rule = (struct why_rule){"without --ip-masq, the CNI plugin",
					 phrase_fix_masquerade(w)};
	hop_note(w, FAULT_POD_TO_POD_SNAT, normal ? "" : rule.remedy,
		 "%s does not see pod IP %s: %s rewrites it to %s. Not known: whether that matters",
		 w->to, w->from, rule.name, ADDR(w, w->r.snat));
	return normal ? CONTINUE : STOP;
}

/* ---- MTUs ---- */

/* Checks for a bridge inside the client pod with a larger MTU than the pod's, such as Docker
 * creates in a pod. Containers on that bridge announce a larger MSS than the pod can receive. */
static enum hop_flow check_nested_mtu(struct walk *w)
{
	const unsigned mtu = w->e.client.mtu;

	FOR_EACH(l, w->e.client.other_links)
		if (mtu && l->bridge && l->mtu > mtu)
			return hop_doubt(
				w, FAULT_NESTED_BRIDGE_MTU,
				WHY_FIX(w->a, FAULT_NESTED_BRIDGE_MTU, "mtu", FMT(w, "%u", mtu)),
				"%s replies, but bridge %s has MTU %u, and the pod only "
				"%u. Not known: whether path MTU discovery works",
				w->to, l->name, l->mtu, mtu);
	return CONTINUE;
}

static enum hop_flow check_egress_mtu(struct walk *w)
{
	const unsigned mtu = walk_route_mtu(w);

	if (w->q.from_place != PLACE_POD || w->q.to_place != PLACE_EXTERNAL || w->r.dnat.known)
		return CONTINUE;
	if (!mtu || w->e.pairs.segment_bytes <= mtu)
		return CONTINUE;
	return hop_doubt(w, FAULT_EGRESS_MTU, phrase_fix_mss(w, &w->q.to, mtu),
			 "the route to %s via %s has MTU %u, but the pod negotiates %u. Not known: "
			 "whether path MTU discovery works",
			 w->to, w->r.dev, mtu, w->e.pairs.segment_bytes);
}

/* ---- DNS ---- */

/* Returns how the query for an external name failed, or NULL if it succeeded or was not sent. */
static const char *upstream_failure(const struct probe_result *p)
{
	if (p->silent)
		return "times out";
	if (p->rcode == DNS_REFUSED)
		return "returns REFUSED";
	return p->rcode == DNS_SERVFAIL ? "returns SERVFAIL" : NULL;
}

static enum hop_flow check_dns(struct walk *w)
{
	const char *policy = w->e.client.api.dns_policy,
		   *upstream = upstream_failure(&w->e.probe.external_dns);

	if (w->q.port != 53)
		return CONTINUE;
	w->ret->lacks_upstream = upstream;
	if (w->r.probe->rcode == DNS_REFUSED)
		return hop_doubt(w, FAULT_RESOLVER_REFUSES, FIX_OF_FAULT,
				 "%s returns REFUSED to %s. Not known: whether it refuses the "
				 "client, or only cluster names",
				 w->to, phrase_source(w));
	if (w->r.probe->rcode == DNS_SERVFAIL)
		return hop_doubt(w, FAULT_CLUSTER_DNS_NO_RECORD, FIX_OF_FAULT,
				 "%s returns SERVFAIL for kubernetes.default.svc.cluster.local",
				 w->to);
	if (policy[0] && w->q.service)
		return hop_doubt(
			w, FAULT_CLUSTER_DNS_UNUSED, FIX_OF_FAULT,
			"%s replies, but the pod %s. Not known: what its own servers return", w->to,
			SAME(policy, "ClusterFirst") ? "has hostNetwork and dnsPolicy ClusterFirst"
						     : FMT(w, "has dnsPolicy %s", policy));
	if (upstream)
		return hop_doubt(
			w, FAULT_RESOLVER_UPSTREAM, FIX_OF_FAULT,
			"for %s, %s %s. Not known: whether it reaches its upstream servers",
			w->e.outside_name, w->to, upstream);
	return CONTINUE;
}

/* Warns that a hostNetwork pod with dnsPolicy ClusterFirst cannot resolve the Service's name. If
 * the user typed the name, no warning is needed, because a later step looks the name up. */
static enum hop_flow check_dns_policy(struct walk *w)
{
	if (!w->q.service || w->e.name_typed || !SAME(w->e.client.api.dns_policy, "ClusterFirst"))
		return CONTINUE;
	return hop_doubt(w, FAULT_CLUSTER_DNS_UNUSED, FIX_OF_FAULT,
			 "%s replies, but the pod has hostNetwork and dnsPolicy ClusterFirst. Not "
			 "known: whether it uses the Service's name",
			 w->to);
}

/* ---- HTTP and TLS ---- */

static enum hop_flow check_response(struct walk *w, const struct request_result *r,
				    const char *seen)
{
	const struct why_rule snat = netfilter_rule(w, RULE_SNAT);
	const bool gateway_error = r->status >= 502 && r->status <= 504;

	/* A certificate without the address matters only for the API server, which pods reach by
	 * address. Most other clients connect by name. */
	if (r->expired || (r->misnamed && w->ret->nat_rule.for_api))
		return hop_doubt(w, FAULT_TLS_CERTIFICATE, FIX_OF_FAULT,
				 "%s, but its certificate %s. Not known: whether the client "
				 "verifies it",
				 seen,
				 r->expired ? "is expired or not yet valid" : "lacks this IP");
	if (r->status >= 500)
		return hop_doubt(w, FAULT_HTTP_ERROR, FIX_OF_FAULT, "%s, but GET / returns %u%s",
				 seen, r->status,
				 gateway_error ? ", as from a proxy without a backend" : "");
	if (r->status == 403 && w->r.has_snat)
		return hop_doubt(w, FAULT_HTTP_FORBIDDEN, snat.remedy,
				 "%s, and sees source %s, set by %s. Not known: whether it has an "
				 "IP allowlist",
				 seen, ADDR(w, w->r.snat), snat.name);
	return r->status ? hop_ok(w, "HTTP", "GET / returns %u", r->status) : CONTINUE;
}

static enum hop_flow check_request(struct walk *w)
{
	const struct request_result *r = &w->e.request;
	const char *seen = FMT(w, "%s accepts connections to port %u", w->to, w->q.port);
	const char *request = r->tls ? "a TLS handshake" : "GET /";

	if (!r->known)
		return CONTINUE;
	if (r->plain)
		return hop_doubt(w, FAULT_NOT_TLS, FIX_OF_FAULT,
				 "%s%s. Not known: whether the client uses TLS", seen,
				 describe_bypass(w));
	if (r->answer)
		return check_response(w, r, seen);
	if (r->working_mss)
		return hop_loss(w, FAULT_MTU_BLACK_HOLE,
				phrase_fix_mtu(w, w->r.dnat.known ? &w->r.dnat.to : &w->q.to),
				"%s, but the response to %s arrives only with an MSS of %u", seen,
				request, r->working_mss);
	if (r->unconfirmed)
		return hop_open(w, FAULT_PAYLOAD_FILTERED, "",
				FMT(w, "%s, but %s is never acknowledged", seen, request),
				"which firewall inspects the payload");
	if (r->closed)
		return hop_doubt(w, FAULT_CONNECTION_CLOSED, FIX_OF_FAULT,
				 "%s, and closes them %s%s. Not known: whether the server, a proxy "
				 "or a firewall does",
				 seen, r->unasked ? "at once" : FMT(w, "after %s", request),
				 describe_bypass(w));
	return hop_doubt(w, FAULT_REQUEST_TIMEOUT, FIX_OF_FAULT,
			 "%s, and receives %s%s. Not known: whether it hangs, is slow, or uses "
			 "another protocol",
			 seen, request, describe_bypass(w));
}

static enum hop_flow report_success(struct walk *w)
{
	const char *verb = w->q.udp ? "replies to" : "accepts", *rtt = phrase_rtt(w, w->r.probe);

	if (!w->q.port)
		return hop_ok(w, "arrives", "%s replies in %s", w->to, rtt);
	if (is_redirected(w)) {
		w->ret->caveat = FMT(w, "Another host replies for %s: %s%s", w->to, w->r.nat_text,
				     describe_bypass(w));
		return hop_ok(w, "arrives", "%s %s %s for %s, in %s", ADDR(w, w->r.dnat.to), verb,
			      phrase_traffic(w), w->to, rtt);
	}
	if (w->q.to_place == PLACE_PEER && !w->far)
		hop_note(w, FAULT_RESPONDER_UNKNOWN, phrase_trace_both(w),
			 "Not known: whether the node replies, or a hostPort or NodePort");
	return hop_ok(w, "arrives", "%s %s %s in %s", w->to, verb, phrase_traffic(w), rtt);
}

enum hop_flow step_application(struct walk *w)
{
	return STEPS(w, step_responder, check_dns, check_request, check_source_preserved,
		     check_nested_mtu, check_egress_mtu, check_dns_policy, report_success);
}
