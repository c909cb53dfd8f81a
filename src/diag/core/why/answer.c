/* SPDX-License-Identifier: Apache-2.0 */
/* An answer has come. Is it from the one who was meant, and does it serve a program? */
#include <string.h>

#include "diag/core/why/walk.h"

#define DNS_SERVFAIL 2

#define DNS_REFUSED 5

/* ---- who answers ---- */

/* A sentence if packets from the cluster do; else "". */
static const char *skips_balancer(struct walk *w)
{
	if (!walk_frontend(w) || !walk_has(w, "named/door", "balancer") || w->diverted.node != w ||
	    w->ret->nat_rule.foreign || w->to_place != PLACE_ELSEWHERE)
		return "";
	return WALK_TEXT(
		w,
		". %s is %s, and kube-proxy takes packets from the cluster past the balancer, "
		"straight to the endpoint",
		w->to, walk_frontend(w));
}

/* Services and host ports are meant to send packets elsewhere. False: somebody else has. */
bool walk_is_meant(struct walk *w)
{
	if (!w->nat || !w->diverted.node || walk_is(w, "way/service", "yes"))
		return true;
	if (w->passed_by)
		walk_add(
			w, HOP_UNKNOWN, "NAT",
			WALK_TEXT(
				w,
				"# if you mean that program, one of the two needs another port\n%s",
				walk_find_pod(w, walk_nat_address(w))),
			"%s. So %s answers in its place. Not known: which of the two you mean",
			w->nat, walk_nat_address(w));
	else if (walk_has(w, "named/door", "proxy-protocol") && skips_balancer(w)[0])
		walk_add(w, HOP_UNKNOWN, "NAT",
			 "# give the load balancer ipMode: Proxy or a hostname, or ask it from "
			 "outside",
			 "%s accepts connections%s. By an annotation, the balancer adds the "
			 "PROXY protocol, which these lack. Not known: whether the program needs "
			 "it",
			 walk_nat_address(w), skips_balancer(w));
	else if (walk_is_on(&w->diverted, "pod") ||
		 (w->ret->nat_rule.foreign && w->to_place == PLACE_ELSEWHERE &&
		  walk_is(w, "named/to", "none")))
		walk_add(w, HOP_UNKNOWN, "NAT", w->ret->nat_rule.remedy,
			 "%s, which answers in place of %s. Not known: whether it passes them on",
			 w->nat, w->to);
	else
		return true;
	return false;
}

/* A UDP flow keeps its old NAT while packets come. service.c checks the flows of a Service. */
bool walk_is_fresh(struct walk *w)
{
	struct fact f;

	for (const char *at = w->facts; w->diverted.node == w && !walk_frontend(w) &&
					!walk_is(w, "way/service", "yes") &&
					facts_next(&at, "flows/", &f);) {
		const char *to = f.name + strlen("flows/");

		if (strcmp(to, walk_nat_address(w)) != 0 &&
		    (strcmp(to, w->to) == 0 ||
		     (w->ret->nat_rule.foreign && w->to_place == PLACE_NODE)))
			return walk_end(
				w, "conntrack",
				WALK_TEXT(w,
					  "# on this node, make the kernel forget it:\n"
					  "conntrack -D -p udp --orig-dst %s --reply-src %s",
					  w->to, to),
				"new flows arrive. But an old entry of conntrack sends the flow "
				"from port %s to %s",
				f.value, to);
	}
	return true;
}

/* Kubernetes promises that pods see each other's own addresses. Elsewhere it is usual that the CNI
 * plugin masquerades, as it does unless the agent does. */
static bool keeps_source(struct walk *w)
{
	const bool off = walk_is(w, "masquerade", "false");
	const bool usual = off && !walk_fact(w, "named/from", &(struct fact){0});
	struct why_rule rule = walk_masker(w);

	if (w->from_place != PLACE_POD || !w->source[0] || w->diverted.node ||
	    (w->to_place != PLACE_POD && w->to_place != PLACE_PEER_POD))
		return true;
	if (off && rule.by_cni)
		rule = (struct why_rule){"as --ip-masq is off, a rule of the CNI plugin",
					 walk_masquerade(w)};
	walk_add(w, HOP_UNKNOWN, "NAT", usual ? "" : rule.remedy,
		 "%s answers, but does not see the address of the pod %s: %s gives the packets the "
		 "source %s. Not known: whether its program minds",
		 w->to, w->from, rule.name, w->source);
	return usual;
}

/* As Docker in a pod. Its containers ask for larger segments than the pod can take. */
static bool fits_inside(struct walk *w)
{
	static const char list[] = "inside/from/";
	struct fact pod, f;

	for (const char *at = w->facts;
	     walk_fact(w, "pod/from", &pod) && facts_next(&at, list, &f);) {
		const unsigned mtu = (unsigned)fact_number(&pod, "mtu");

		if (!text_begins(f.value, "bridge") || fact_number(&f, "mtu") <= mtu)
			continue;
		return walk_doubt(
			w, "MTU",
			WALK_TEXT(w, "# give that bridge the MTU %u, as by dockerd --mtu=%u", mtu,
				  mtu),
			"%s answers the pod itself. But the bridge %s in the pod has the MTU "
			"%u, and the pod's link only %u, so large packets to containers behind "
			"it do not fit. Not known: whether ICMP tells their sender",
			w->to, f.name + strlen(list), (unsigned)fact_number(&f, "mtu"), mtu);
	}
	return true;
}

/* Our own large packets have taught the pod the smaller MTU, so a connection proves nothing now. */
static bool fits_outside(struct walk *w)
{
	const unsigned mtu = walk_mtu_of(w, w->dev);
	struct fact pairs;

	walk_fact(w, "probe/pairs", &pairs);
	if (w->from_place != PLACE_POD || w->to_place != PLACE_ELSEWHERE || w->diverted.node ||
	    !mtu || fact_number(&pairs, "segment") <= mtu)
		return true;
	return walk_doubt(
		w, "MTU",
		WALK_TEXT(w,
			  "iptables -t mangle -A FORWARD -o %s -p tcp --syn -j TCPMSS "
			  "--clamp-mss-to-pmtu",
			  walk_shell(w, w->dev)),
		"%s answers. But the route leads through %s with the MTU %u, and the pod's "
		"connections use packets of %u bytes. Not known: whether ICMP or a rule that "
		"clamps the MSS tells that machine so; if not, its large packets get lost",
		w->to, w->dev, mtu, (unsigned)fact_number(&pairs, "segment"));
}

/* ---- what it answers ---- */

static bool resolves(struct walk *w, const struct fact *asked)
{
	const uint64_t code = fact_number(asked, "rcode");
	const char *policy = walk_get(w, "named/from", "dns");
	const unsigned outside = (unsigned)text_number(walk_get(w, "connect/outside", "rcode"));
	const bool silent = walk_has(w, "connect/outside", "silent");

	w->ret->lacks_upstream = silent || outside == DNS_SERVFAIL || outside == DNS_REFUSED;
	if (code == DNS_REFUSED)
		walk_add(w, HOP_UNKNOWN, "DNS", "# look at the clients that this server allows",
			 "%s gets the queries from %s, and says REFUSED. Not known: whether it "
			 "refuses this sender, or only the name "
			 "kubernetes.default.svc.cluster.local",
			 w->to, w->source[0] ? w->source : w->from);
	else if (code == DNS_SERVFAIL)
		walk_add(w, HOP_UNKNOWN, "DNS", "kubectl -n kube-system logs -l k8s-app=kube-dns",
			 "%s gets the queries, but says SERVFAIL for "
			 "kubernetes.default.svc.cluster.local. Not known: why it fails",
			 w->to);
	else if (policy[0] && walk_is(w, "way/service", "yes"))
		walk_add(w, HOP_UNKNOWN, "DNS",
			 "# set the pod's dnsPolicy to ClusterFirst; with hostNetwork, to "
			 "ClusterFirstWithHostNet",
			 "%s answers. But the pod %s, so kubelet does not give it the cluster's "
			 "DNS. "
			 "Not known: what its own servers answer",
			 w->to,
			 strcmp(policy, "ClusterFirst") == 0
				 ? "has hostNetwork and the dnsPolicy ClusterFirst"
				 : WALK_TEXT(w, "has the dnsPolicy %s", policy));
	else if (w->ret->lacks_upstream)
		walk_add(w, HOP_UNKNOWN, "DNS", WALK_UPSTREAM,
			 "%s answers for a name of the cluster, but for one outside "
			 "(a.root-servers.net) it %s. So the way to it works. Not known: whether "
			 "it reaches its upstream servers",
			 w->to,
			 silent			  ? "is silent for a second"
			 : outside == DNS_REFUSED ? "says REFUSED"
						  : "says SERVFAIL");
	else
		return true;
	return false;
}

static bool knows_names(struct walk *w)
{
	/* A name that was typed is looked up afterwards. */
	if (!walk_is(w, "way/service", "yes") || walk_is(w, "named/typed", "yes") ||
	    strcmp(walk_get(w, "named/from", "dns"), "ClusterFirst") != 0)
		return true;
	return walk_doubt(
		w, "DNS", "# set the pod's dnsPolicy to ClusterFirstWithHostNet",
		"%s answers. But the pod has hostNetwork and the dnsPolicy ClusterFirst, so it "
		"gets the node's DNS, and not the cluster's. Not known: whether it asks for the "
		"Service by name",
		w->to);
}

/* Most clients ask a server by its name. But pods ask the API server by its address. */
static bool serves(struct walk *w, const struct fact *f, const char *seen)
{
	const unsigned status = (unsigned)fact_number(f, "status");

	if (fact_has(f, "expired") || (fact_has(f, "misnamed") && w->ret->nat_rule.for_api))
		return walk_doubt(
			w, "TLS", "# give the server a new certificate",
			"%s, but its certificate %s. Not known: whether the client checks that",
			seen,
			fact_has(f, "expired") ? "is not valid at this node's time"
					       : "is not for this address");
	if (status >= 500)
		return walk_doubt(
			w, "HTTP",
			"# look at its log. If it is a proxy, ask for the way from there to its "
			"backend",
			"%s, but GET / gets the status %u. So this way works. Not known: why "
			"that server fails%s",
			seen, status,
			status >= 502 && status <= 504
				? ": a proxy says so if it does not reach its backend"
				: "");
	if (status == 403 && w->source[0])
		return walk_doubt(
			w, "HTTP", walk_masker(w).remedy,
			"%s, but GET / gets the status 403. It sees the source %s, which %s "
			"gives. Not known: whether it admits only other addresses",
			seen, w->source, walk_masker(w).name);
	return !status ||
	       walk_add(w, HOP_OK, "HTTP", "", "the request GET / gets the status %u", status);
}

/* diag/os/why/connect.h */
static bool talks(struct walk *w)
{
	const char *request, *seen;
	struct fact f;

	if (!walk_fact(w, "connect/talk", &f))
		return true;
	request = fact_has(&f, "tls")	    ? "a TLS handshake"
		  : fact_has(&f, "unasked") ? "once"
					    : "the request GET /";
	seen = WALK_TEXT(w, "%s accepts a program's connection to port %u", w->to, walk_port(w));
	if (fact_has(&f, "plain")) {
		return walk_doubt(
			w, "program", "# compare the targetPort with the program's ports",
			"%s, and answers a TLS handshake with something else%s. Not known: "
			"whether the client speaks TLS",
			seen, skips_balancer(w));
	}
	if (fact_has(&f, "answer"))
		return serves(w, &f, seen);
	if (fact_has(&f, "small"))
		return walk_end(
			w, "size",
			"# let ICMP's \"too big\" pass on the way, or make the MTU of the pods "
			"smaller.\n"
			"# To try it: iptables -t mangle -I POSTROUTING -p tcp --syn -j TCPMSS "
			"--set-mss 1200",
			"%s, but large packets do not come back: the answer to %s "
			"comes only if the connection asks for segments of %u bytes. A link "
			"on that way has a smaller MTU, and the sender is not told",
			seen, request, (unsigned)fact_number(&f, "small"));
	if (fact_has(&f, "unconfirmed"))
		return walk_blame(w, "program", "",
				  WALK_TEXT(w,
					    "%s, but %s gets lost, though packets without it pass",
					    seen, request),
				  "which firewall reads the data of connections");
	return walk_doubt(
		w, "program", "# look at the log of the program or the proxy there",
		fact_has(&f, "closed")
			? "%s, and at %s it is closed without an answer%s. Not known: whether the "
			  "program, a proxy or a firewall closes it"
			: "%s, and %s gets there. No answer comes within a second%s. Not known: "
			  "whether the program hangs, is slow, or speaks something else",
		seen, request, skips_balancer(w));
}

bool walk_answer(struct walk *w, const struct fact *asked)
{
	const char *verb = walk_is_udp(w) ? "answers" : "accepts";

	if (!walk_is_meant(w) || (walk_port(w) == 53 && !resolves(w, asked)) || !talks(w) ||
	    !keeps_source(w) || !fits_inside(w) || !fits_outside(w) || !knows_names(w))
		return false;
	if (!walk_port(w))
		return walk_add(w, HOP_OK, "arrives", "", "%s answers after %s", w->to,
				walk_time(w, asked));
	if (w->nat && w->diverted.node && !walk_is(w, "way/service", "yes")) {
		w->ret->caveat = WALK_TEXT(w, "%s does not answer itself: %s%s", w->to, w->nat,
					   skips_balancer(w));
		return walk_add(w, HOP_OK, "arrives", "", "%s %s %s in place of %s, after %s",
				walk_nat_address(w), verb, walk_asked_for(w), w->to,
				walk_time(w, asked));
	}
	if (w->to_place == PLACE_PEER && !w->far)
		walk_add(
			w, HOP_UNKNOWN, "who", walk_ask_there(w),
			"Not known: whether a program of that node answers, or a pod by a hostPort "
			"or a NodePort");
	return walk_add(w, HOP_OK, "arrives", "", "%s %s %s after %s", w->to, verb,
			walk_asked_for(w), walk_time(w, asked));
}
