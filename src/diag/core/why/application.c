/* SPDX-License-Identifier: Apache-2.0 */
/* The path works. Does the intended server reply, and can an application use the reply? */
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
	return FMT(w,
		   ". %s is %s, and kube-proxy takes packets from the cluster past the balancer, "
		   "straight to the endpoint",
		   w->to, phrase_frontend(w));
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
			w, CAUSE_PORT_SHADOWED,
			FMT(w, "# if you mean that program, one of the two needs another port\n%s",
			    phrase_find_pod(w, responder)),
			"%s. So %s answers in its place. Not known: which of the two you mean",
			w->r.nat_text, responder);
	if (w->e.frontend.proxy_protocol && bypasses_balancer(w))
		return hop_doubt(w, CAUSE_PROXY_PROTOCOL_BYPASSED,
				 "# give the load balancer ipMode: Proxy or a hostname, or ask it "
				 "from outside",
				 "%s accepts connections%s. By an annotation, the balancer adds "
				 "the PROXY protocol, which these lack. Not known: whether the "
				 "program needs it",
				 responder, describe_bypass(w));
	if (w->r.dnat.netns == NETNS_CLIENT || (w->ret->nat_rule.foreign && external_host))
		return hop_doubt(w, CAUSE_INTERCEPTED, w->ret->nat_rule.remedy,
				 "%s, which answers in place of %s. Not known: whether it passes "
				 "them on",
				 w->r.nat_text, w->to);
	return CONTINUE;
}

/* Kubernetes requires that pods see each other's addresses. Elsewhere it is normal that the CNI
 * plugin masquerades when the agent does not. */
static enum hop_flow check_source_preserved(struct walk *w)
{
	const bool normal = w->e.masquerade_off && !w->e.client.api.known;
	struct why_rule rule = netfilter_rule(w, RULE_SNAT);

	if (w->q.from_place != PLACE_POD || !(w->q.to_place & PLACE_ANY_POD) || !w->r.has_snat ||
	    w->r.dnat.known)
		return CONTINUE;
	if (w->e.masquerade_off && rule.by_cni)
		rule = (struct why_rule){"as --ip-masq is off, a rule of the CNI plugin",
					 phrase_fix_masquerade(w)};
	hop_note(w, CAUSE_POD_TO_POD_SNAT, normal ? "" : rule.remedy,
		 "%s answers, but does not see the address of the pod %s: %s gives the packets the "
		 "source %s. Not known: whether its program minds",
		 w->to, w->from, rule.name, ADDR(w, w->r.snat));
	return normal ? CONTINUE : STOP;
}

/* ---- MTUs ---- */

/* As with Docker in a pod: its containers announce a larger MSS than the pod can receive. */
static enum hop_flow check_nested_mtu(struct walk *w)
{
	const unsigned mtu = w->e.client.mtu;

	FOR_EACH(l, w->e.client.other_links)
		if (mtu && l->bridge && l->mtu > mtu)
			return hop_doubt(
				w, CAUSE_NESTED_BRIDGE_MTU,
				FMT(w, "# give that bridge the MTU %u, as by dockerd --mtu=%u", mtu,
				    mtu),
				"%s answers the pod itself. But the bridge %s in the pod has the "
				"MTU %u, and the pod's link only %u, so large packets to "
				"containers behind it do not fit. Not known: whether ICMP tells "
				"their sender",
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
	return hop_doubt(w, CAUSE_EGRESS_MTU, phrase_fix_mss(w, &w->q.to, mtu),
			 "%s answers. But the route leads through %s with the MTU %u, and the "
			 "pod's connections use packets of %u bytes. Not known: whether ICMP or a "
			 "rule that clamps the MSS tells that machine so; if not, its large "
			 "packets get lost",
			 w->to, w->r.dev, mtu, w->e.pairs.segment_bytes);
}

/* ---- DNS ---- */

/* NULL = the server resolves external names, or was not asked. */
static const char *upstream_failure(const struct probe_result *p)
{
	if (p->silent)
		return "is silent for a second";
	if (p->rcode == DNS_REFUSED)
		return "says REFUSED";
	return p->rcode == DNS_SERVFAIL ? "says SERVFAIL" : NULL;
}

static enum hop_flow check_dns(struct walk *w)
{
	const char *policy = w->e.client.api.dns_policy,
		   *upstream = upstream_failure(&w->e.probe.external_dns);

	if (w->q.port != 53)
		return CONTINUE;
	w->ret->lacks_upstream = upstream;
	if (w->r.probe->rcode == DNS_REFUSED)
		return hop_doubt(w, CAUSE_RESOLVER_REFUSES,
				 "# look at the clients that this server allows",
				 "%s gets the queries from %s, and says REFUSED. Not known: "
				 "whether it refuses this sender, or only the name "
				 "kubernetes.default.svc.cluster.local",
				 w->to, phrase_source(w));
	if (w->r.probe->rcode == DNS_SERVFAIL)
		return hop_doubt(w, CAUSE_RESOLVER_FAILS,
				 "kubectl -n kube-system logs -l k8s-app=kube-dns",
				 "%s gets the queries, but says SERVFAIL for "
				 "kubernetes.default.svc.cluster.local. Not known: why it fails",
				 w->to);
	if (policy[0] && w->q.service)
		return hop_doubt(w, CAUSE_CLUSTER_DNS_UNUSED,
				 "# set the pod's dnsPolicy to ClusterFirst; with hostNetwork, to "
				 "ClusterFirstWithHostNet",
				 "%s answers. But the pod %s, so kubelet does not give it the "
				 "cluster's DNS. Not known: what its own servers answer",
				 w->to,
				 SAME(policy, "ClusterFirst")
					 ? "has hostNetwork and the dnsPolicy ClusterFirst"
					 : FMT(w, "has the dnsPolicy %s", policy));
	if (upstream)
		return hop_doubt(w, CAUSE_RESOLVER_UPSTREAM, WALK_UPSTREAM,
				 "%s answers for a name of the cluster, but for one outside "
				 "(a.root-servers.net) it %s. So the way to it works. Not known: "
				 "whether it reaches its upstream servers",
				 w->to, upstream);
	return CONTINUE;
}

/* A name that the user typed is looked up later. */
static enum hop_flow check_dns_policy(struct walk *w)
{
	if (!w->q.service || w->e.name_typed || !SAME(w->e.client.api.dns_policy, "ClusterFirst"))
		return CONTINUE;
	return hop_doubt(w, CAUSE_CLUSTER_DNS_UNUSED,
			 "# set the pod's dnsPolicy to ClusterFirstWithHostNet",
			 "%s answers. But the pod has hostNetwork and the dnsPolicy ClusterFirst, "
			 "so it gets the node's DNS, and not the cluster's. Not known: whether it "
			 "asks for the Service by name",
			 w->to);
}

/* ---- HTTP and TLS ---- */

static enum hop_flow check_response(struct walk *w, const struct request_result *r,
				    const char *seen)
{
	const struct why_rule snat = netfilter_rule(w, RULE_SNAT);
	const bool gateway_error = r->status >= 502 && r->status <= 504;

	/* Most clients connect by name, but pods reach the API server by its address. */
	if (r->expired || (r->misnamed && w->ret->nat_rule.for_api))
		return hop_doubt(w, CAUSE_TLS_CERTIFICATE, "# give the server a new certificate",
				 "%s, but its certificate %s. Not known: whether the client checks "
				 "that",
				 seen,
				 r->expired ? "is not valid at this node's time"
					    : "is not for this address");
	if (r->status >= 500)
		return hop_doubt(
			w, CAUSE_HTTP_ERROR,
			"# look at its log. If it is a proxy, ask for the way from there to its "
			"backend",
			"%s, but GET / gets the status %u. So this way works. Not known: why that "
			"server fails%s",
			seen, r->status,
			gateway_error ? ": a proxy says so if it does not reach its backend" : "");
	if (r->status == 403 && w->r.has_snat)
		return hop_doubt(w, CAUSE_HTTP_FORBIDDEN, snat.remedy,
				 "%s, but GET / gets the status 403. It sees the source %s, which "
				 "%s gives. Not known: whether it admits only other addresses",
				 seen, ADDR(w, w->r.snat), snat.name);
	return r->status ? hop_ok(w, "HTTP", "the request GET / gets the status %u", r->status)
			 : CONTINUE;
}

static enum hop_flow check_request(struct walk *w)
{
	const struct request_result *r = &w->e.request;
	const char *seen = FMT(w, "%s accepts a program's connection to port %u", w->to, w->q.port);
	const char *request = r->tls ? "a TLS handshake" : "the request GET /";
	const char *see_log = "# look at the log of the program or the proxy there";

	if (!r->known)
		return CONTINUE;
	if (r->plain)
		return hop_doubt(w, CAUSE_NOT_TLS,
				 "# compare the targetPort with the program's ports",
				 "%s, and answers a TLS handshake with something else%s. Not "
				 "known: whether the client speaks TLS",
				 seen, describe_bypass(w));
	if (r->answer)
		return check_response(w, r, seen);
	if (r->working_mss)
		return hop_loss(w, CAUSE_MTU_BLACK_HOLE,
				phrase_fix_mtu(w, w->r.dnat.known ? &w->r.dnat.to : &w->q.to),
				"%s, but large packets do not come back: the answer to %s comes "
				"only if the connection asks for segments of %u bytes. A link on "
				"that way has a smaller MTU, and the sender is not told",
				seen, request, r->working_mss);
	if (r->unconfirmed)
		return hop_open(w, CAUSE_PAYLOAD_FILTERED, "",
				FMT(w, "%s, but %s gets lost, though packets without it pass", seen,
				    request),
				"which firewall reads the data of connections");
	if (r->closed)
		return hop_doubt(w, CAUSE_CONNECTION_CLOSED, see_log,
				 "%s, and at %s it is closed without an answer%s. Not known: "
				 "whether the program, a proxy or a firewall closes it",
				 seen, r->unasked ? "once" : request, describe_bypass(w));
	return hop_doubt(w, CAUSE_REQUEST_TIMEOUT, see_log,
			 "%s, and %s gets there. No answer comes within a second%s. Not known: "
			 "whether the program hangs, is slow, or speaks something else",
			 seen, request, describe_bypass(w));
}

static enum hop_flow report_success(struct walk *w)
{
	const char *verb = w->q.udp ? "answers" : "accepts", *rtt = phrase_rtt(w, w->r.probe);

	if (!w->q.port)
		return hop_ok(w, "arrives", "%s answers after %s", w->to, rtt);
	if (is_redirected(w)) {
		w->ret->caveat = FMT(w, "%s does not answer itself: %s%s", w->to, w->r.nat_text,
				     describe_bypass(w));
		return hop_ok(w, "arrives", "%s %s %s in place of %s, after %s",
			      ADDR(w, w->r.dnat.to), verb, phrase_traffic(w), w->to, rtt);
	}
	if (w->q.to_place == PLACE_PEER && !w->far)
		hop_note(w, CAUSE_RESPONDER_UNKNOWN, phrase_trace_both(w),
			 "Not known: whether a program of that node answers, or a pod by a "
			 "hostPort or a NodePort");
	return hop_ok(w, "arrives", "%s %s %s after %s", w->to, verb, phrase_traffic(w), rtt);
}

enum hop_flow step_application(struct walk *w)
{
	return STEPS(w, step_responder, check_dns, check_request, check_source_preserved,
		     check_nested_mtu, check_egress_mtu, check_dns_policy, report_success);
}
