/* SPDX-License-Identifier: Apache-2.0 */
/* The address itself: what it has answered, and what its silence means. And the other node's
 * kubelet, where pings prove nothing. */
#include <errno.h>
#include <string.h>

#include "diag/core/why/between.h"

#define KUBELET "its kubelet (port 10250)"

/* A sentence about the links of a pod beside the one to its node; "" = there are none. */
static const char *other_links(struct walk *w, const struct walk *node, const char *list)
{
	const char *said = "";
	struct fact f;

	for (const char *at = node->facts; facts_next(&at, list, &f);)
		said = WALK_TEXT(w, "%s%s%s (%.*s)", said,
				 said[0] ? ", " : ". It has a second way out, the link ",
				 f.name + strlen(list), (int)strcspn(f.value, " "), f.value);
	return said;
}

/* ---- answers ---- */

/* The pod's own packets begin at another port of the bridge than ours. */
static bool passes_bridge(struct walk *w)
{
	static const char list[] = "seen/reaction/node/in/";
	const struct sighting node = {w, "node"};
	struct kube_objects found = {0};
	const char *port, *seen;
	struct fact in, f;

	if (walk_reaction_dropped(w))
		return false;
	if (w->to_place == PLACE_POD || !facts_next(&(const char *){w->facts}, list, &in) ||
	    (walk_fact(w, FACT_NAME("%s%s", list, w->bridge), &f) && !fact_has(&f, "for-others")) ||
	    (w->nat && !walk_fact(w, FACT_NAME("seen/there/node/in/%s", w->bridge), &f)))
		return true;
	port = in.name + strlen(list);
	seen = WALK_TEXT(w, "the packets of the pod %s come in through %s, and do not get to %s",
			 w->from, port, w->bridge);
	if (fact_has(&in, "for-others") &&
	    facts_next(&(const char *){w->facts}, "seen/reaction/node/out/", &f))
		return walk_blame(
			w, "pod", walk_there(w, w, "pod", "ip neigh; ip route"),
			WALK_TEXT(w, "%s: it sends them to another MAC address", seen),
			"whether its neighbour entry for the gateway is wrong, or it has another "
			"gateway");
	between_add_bridge(w, w, port, &found);
	between_add_obstacles(w, &node, "in", port, &found);
	if (found.said[0])
		return between_end(w, "lost", &node, seen, &found);
	return walk_blame(w, "lost", "", seen, "what takes them there");
}

/* From a link of our own, only the pod's reaction shows that it has got the answer. */
static bool reaches_pod(struct walk *w)
{
	const char *xdp = between_before_links(w, w);
	const bool alive = walk_answers(w, "probe/own");

	if (walk_pod_reacts(w))
		return passes_bridge(w);
	return walk_doubt(
		w, "pod", alive ? walk_in_pod(w, "from", WALK_ROUTES) : walk_find_pod(w, w->from),
		"the answers of %s are handed to the pod %s, which does not react%s%s. Not known: "
		"its "
		"routes and rules%s",
		w->to, w->from,
		alive ? WALK_TEXT(w, ": it answers its own node, but sends nothing to %s", w->to)
		      : "",
		other_links(w, w, "inside/from/"),
		xdp[0] ? WALK_TEXT(w, "; what %s does", xdp) : "");
}

/* Says no more about later packets than was seen. */
static bool add_later(struct walk *w)
{
	const bool tcp = walk_port(w) && !walk_is_udp(w);
	const enum pair_verdict pings = walk_pair(w, PROBE_PING_FULL);
	struct fact f;

	walk_fact(w, "probe/pairs", &f);
	if (tcp && walk_pair(w, PROBE_LATER) != PAIR_PASSES)
		walk_add(w, HOP_UNKNOWN, "later", "",
			 "Not known: whether packets pass after the handshake");
	else if (tcp && walk_pair(w, PROBE_LATER_FULL) == PAIR_PASSES)
		walk_add(w, HOP_OK, "later", "",
			 "packets after the handshake get answers, also those of %u bytes",
			 (unsigned)fact_number(&f, "segment"));
	if (pings == PAIR_PASSES && !tcp)
		walk_add(w, HOP_OK, "later", "", "pings of %u bytes get answers, too",
			 (unsigned)fact_number(&f, "ping"));
	if (pings != PAIR_LOST || walk_pair(w, PROBE_PING_SMALL) != PAIR_PASSES || w->far ||
	    w->to_place != PLACE_PEER_POD ||
	    walk_has_seen(w, "met/there/", "drops", PROBE_PING_FULL))
		return true;
	return walk_doubt(
		w, "later", walk_ask_there(w),
		"%s accepts connections and answers small pings, but not those of %u bytes. Not "
		"known: whether large packets come back",
		w->to, (unsigned)fact_number(&f, "ping"));
}

/* Pods run Linux. Other hosts, and firewalls before them, need not answer such packets. */
static bool loses_later(struct walk *w)
{
	const char *packets = walk_packets(w, false, false);
	const char *seen = WALK_TEXT(
		w, "%s answers the first packets. But %s %s through %s, and get no answer", w->to,
		packets, walk_has_left(w) ? "leave this node" : "reach it", w->last.link);

	if (w->large_bytes && walk_has_left(w) && !w->node[0] &&
	    walk_pair(w, PROBE_LATER) == PAIR_PASSES)
		return walk_blame(
			w, "size", walk_find_mtu(w, w->to),
			WALK_TEXT(w,
				  "%s. Small ones get answers, and no router says that these are "
				  "too large",
				  seen),
			"which link on the way has a smaller MTU");
	if (!walk_is_of_cluster(w, w->to) && !w->nat)
		return walk_add(w, HOP_UNKNOWN, "later", "",
				"%s. Not known: whether those of a program do", seen);
	if (!walk_has_left(w))
		return walk_blame(w, "later", "", seen, "the rules in the pod");
	return walk_blame(w, "later", w->node[0] ? walk_ask_there(w) : "", seen,
			  "whether they get lost between the nodes, or on the other one");
}

/* Nothing shows what happens before this node, unless the client's kernel refuses the answers. */
static bool answers_outside(struct walk *w, const struct fact *asked)
{
	struct fact inlet;
	const char *in = inlet.value;
	const char *nat = w->nat && !walk_frontend(w) ? WALK_TEXT(w, ": %s", w->nat) : "";

	w->nat = NULL; /* it has worked */
	walk_fact(w, "way/inlet", &inlet);
	if (walk_answers(w, "probe/client") && walk_is(w, "probe/client-pod", "silent") &&
	    !fact_has(asked, "reactions") && strcmp(in, w->last.link) == 0)
		return walk_end(
			w, "before",
			WALK_TEXT(w,
				  "# give that machine or its router a route to %s by %s, and let "
				  "firewalls pass it.\n# Else run the agent there, too",
				  w->subnet, w->own),
			"the network has no way from %s to the pod: that machine answers the "
			"address of this node, but nothing comes back for %s. It is no Node, so "
			"Loden gives it no route to pods",
			w->from, w->to);
	w->unsure = true;
	if (strcmp(in, w->last.link) != 0 && !fact_has(asked, "reactions"))
		return walk_blame(
			w, "back",
			WALK_TEXT(w,
				  "# let a table of its own send answers back through %s. What "
				  "there is:\nip rule; ip route show table all",
				  walk_shell(w, in)),
			WALK_TEXT(w,
				  "the packets of %s come in through %s, but their answers leave "
				  "through %s, and %s does not react",
				  w->from, in, w->last.link, w->from),
			"whether that way leads to it: routers drop such answers as spoofed");
	if (w->to_place == PLACE_ELSEWHERE && walk_has(w, "route/own", "via") &&
	    !walk_has(w, "route/from", "via"))
		return walk_blame(
			w, "back",
			"# give the client a route to that address by this node, or let the "
			"router masquerade",
			WALK_TEXT(w,
				  "the two ways differ: %s is in this node's network and %s is "
				  "not. So the packets pass a router, but this node's answers "
				  "do not",
				  w->from, w->to),
			"whether that router tracks connections, and so drops all packets after "
			"the first");
	if (w->to_place == PLACE_POD)
		return walk_blame(
			w, "before",
			WALK_TEXT(w, "# give the router a route to %s by this node", w->subnet),
			WALK_TEXT(w, "this node answers %s from %s to its pod, straight through %s",
				  walk_asked_for(w), w->from, w->last.link),
			"whether the network routes that subnet to this node. If it goes by "
			"another node, that one sees no answers, and kube-proxy drops the rest "
			"as invalid");
	if (walk_answers(w, "probe/client") && walk_is(w, "probe/client-full", "silent"))
		return walk_blame(
			w, "size", walk_find_mtu(w, w->from),
			WALK_TEXT(w,
				  "this node answers %s. But large packets get lost between it "
				  "and %s: small pings get answers, those in full size none, and "
				  "no router says that they are too large",
				  walk_asked_for(w), w->from),
			"which link on the way has a smaller MTU");
	if (w->to_place != PLACE_NODE && walk_is(w, "arp/node", "silent") &&
	    !fact_has(asked, "reactions"))
		return walk_blame(
			w, "before",
			"# does the load balancer announce the address, as MetalLB with an "
			"L2Advertisement?",
			WALK_TEXT(w,
				  "this node would answer such packets, but no machine on %s "
				  "answers ARP for %s",
				  in, w->to),
			"whether a program on this node does, or a router has a route for it");
	return walk_doubt(
		w, "before",
		WALK_TEXT(w,
			  "# while it tries, see whether they come:\n"
			  "tcpdump -ni any host %s and port %u",
			  w->from, walk_port(w)),
		"this node answers %s from %s to %s%s. So nothing on this node stops them%s%s. Not "
		"known: whether they get here, or end at a security group, a router or a load "
		"balancer",
		walk_asked_for(w), w->from, w->to,
		fact_has(asked, "reactions") ? ", and the answers get there" : "", nat,
		w->source[0]
			? WALK_TEXT(w,
				    ". The server sees the source %s, and not the client's: %s "
				    "gives it%s",
				    w->source, walk_masker(w).name,
				    walk_masker(w).foreign
					    ? ""
					    : ", as externalTrafficPolicy is not Local")
			: "");
}

/* A program's packets differ from ours in their source, and in who makes their checksum. */
static bool fails_programs(struct walk *w)
{
	const char *own = walk_get(w, "route/own", "src");
	const char *seen = WALK_TEXT(
		w, "%s answers single packets, but a program's connection to port %u fails", w->to,
		walk_port(w));
	struct fact f;

	if (w->from_place == PLACE_NODE && walk_answers(w, "connect/bound") && own[0] &&
	    strcmp(own, w->from) != 0)
		return walk_end(
			w, "source",
			WALK_TEXT(w, "# let %s pass, or give the route another src", own),
			"%s: the route %s gives it the source %s. With the source %s it works",
			seen, walk_route_name(w, "route/own"), own, w->from);
	for (const char *at = w->far ? w->far->facts : ""; facts_next(&at, "counted/", &f);) {
		if (text_ends(f.name, "InCsumErrors"))
			return walk_end(
				w, "checksum", walk_no_offload(w),
				"%s, and node %s counts wrong checksums meanwhile. Checksum "
				"offload damages such packets when they leave this node",
				seen, w->node);
	}
	return walk_blame(
		w, "arrives", WALK_TEXT(w, "# does this mend it?\n%s", walk_no_offload(w)), seen,
		"whether checksum offload damages it, or a limit or a rule about programs stops "
		"it");
}

static bool arrives(struct walk *w, const struct fact *asked)
{

	struct kube_objects queues = {0};

	if (!walk_takes_path(w))
		return walk_add(w, HOP_UNKNOWN, "arrives", "",
				"%s answers this node. Not known: whether it answers %s", w->to,
				w->from);
	if (!walk_is_fresh(w))
		return false;
	if (w->from_place == PLACE_ELSEWHERE)
		return (!w->passed_by || walk_is_meant(w)) && answers_outside(w, asked);
	if (walk_is(w, "probe/from", "link") && !reaches_pod(w))
		return false;
	if (walk_has(w, "connect/whole", NULL) && !walk_connects(w))
		return fails_programs(w);
	if (!add_later(w))
		return false;
	if (between_unmet_program(w)) {
		return walk_doubt(w, "pod", "bpftool cgroup tree",
				  "%s answers our packets. Not known: what %s does "
				  "with those of the pod's own programs",
				  w->to, between_unmet_program(w));
	}
	between_add_obstacles(w, &(struct sighting){w, "node"}, "out", NULL, &queues);
	if (queues.said[0])
		walk_add(w, HOP_UNKNOWN, "speed", queues.remedy,
			 "Not known: whether programs are slowed by %s", queues.said);
	if (w->n_lost)
		walk_add(w, HOP_UNKNOWN, "loss", "", "1 of %u packets got no answer", w->n_sent);
	return walk_answer(w, asked);
}

static bool refuses(struct walk *w, const struct fact *asked)
{
	const char *seen = w->nat && w->diverted.node
				   ? WALK_TEXT(w, "%s refuses them", walk_nat_address(w))
				   : WALK_TEXT(w, "%s refuses %s", w->to, walk_asked_for(w));

	if (!w->reset && fact_number(asked, "error") != ECONNREFUSED)
		return walk_blame(w, "route", w->node[0] ? walk_ask_there(w) : "",
				  WALK_TEXT(w, "%s says about %s: %s", walk_after(w, asked, "by"),
					    w->to, walk_error(w, asked)),
				  "which route, neighbour or rule there makes it say so");
	if (walk_is_delivered(w))
		return walk_closed(w, seen);
	if (walk_is_handed_over(w))
		return walk_blame(
			w, "port", walk_in_pod(w, "to", "netstat -ltun"),
			WALK_TEXT(w, "%s, and the refusal comes from the pod%s", seen,
				  w->reset ? ": it is the reset of a closed port" : ""),
			"whether its program listens on another port or only on localhost, or a "
			"rule in the pod rejects them");
	return walk_blame(w, "port", w->node[0] ? walk_ask_there(w) : WALK_LISTEN,
			  WALK_TEXT(w, "%s, and the refusal comes from beyond this node", seen),
			  WALK_WHO_REFUSES);
}

/* ---- silence ---- */

/* An egress gateway wants the pod's address, and this node's own packets may go another way. */
static void takes_own_path(struct walk *w, const char *seen)
{
	const char *remedy = "ip rule; ip route show table all";
	const char *rule = walk_rule_for(w, w->from, w->to, &remedy);

	walk_end(w, "route", remedy,
		 "%s: the packets leave through %s with the address of the pod%s%s", seen,
		 w->last.link, walk_off_uplink(w, w->last.link), rule);
	walk_leave_open(w,
			"whether the next machine drops them, as a strict rp_filter does, or has "
			"no way back to pods");
}

/* They have left with a source that the other end cannot answer. */
static bool lacks_masquerade(struct walk *w)
{
	const bool sealed =
		walk_is_foreign_source(w) ||
		(w->encrypted && w->from_place == PLACE_POD && w->to_place == PLACE_PEER);
	const struct why_rule rule = walk_rule(w, "untracks");
	const char *remedy = rule.name ? rule.remedy : walk_masquerade(w);
	const char *seen = WALK_TEXT(w, "%s answers this node, but not its %s %s", w->to,
				     w->from_place == PLACE_POD ? "pod" : "address", w->from);

	if (!walk_has_left(w) || !fact_says(&w->last.fact, "from", w->from) ||
	    !walk_answers(w, "probe/near") || (!sealed && w->to_place != PLACE_ELSEWHERE))
		return false;
	if (sealed)
		walk_end(w, "masquerade", remedy,
			 "%s: with encryption, addresses of pods and of other nodes reach each "
			 "other only through masquerade",
			 seen);
	else if (rule.name)
		walk_end(w, "masquerade", remedy,
			 "%s: %s keeps its packets from being tracked, so they are not masqueraded",
			 seen, rule.name);
	else if (*walk_no_masq(w))
		walk_end(w, "masquerade", remedy,
			 "%s: the packets leave with the address of the pod, as the agent has %s",
			 seen, walk_no_masq(w));
	else if (walk_is(w, "masquerade", "true") && walk_off_uplink(w, w->last.link)[0])
		takes_own_path(w, seen);
	else
		walk_end(w, "masquerade", remedy,
			 "%s: the packets leave with the address of the pod%s", seen,
			 !walk_is(w, "masquerade", "true") ? ", as masquerading is off"
			 : walk_is(w, "conntrack/node", "none")
				 ? ", as conntrack does not know them"
				 : ", although masquerading is on");
	return true;
}

/* Masquerading chooses the source by the link, and this node's programs by the route. */
static bool has_other_source(struct walk *w)
{
	const char *own = walk_get(w, "route/own", "src");

	if (w->to_place != PLACE_ELSEWHERE || !walk_has_left(w) || !walk_answers(w, "probe/near") ||
	    !w->source[0] || !own[0] || strcmp(own, w->source) == 0)
		return false;
	walk_end(w, "NAT",
		 WALK_TEXT(w,
			   "# masquerading takes an address of the link, or else any. Has it the "
			   "right one?\n"
			   "ip address show dev %s",
			   walk_shell(w, w->last.link)),
		 "%s answers this node, which sends from %s. NAT gives the pod's packets the "
		 "source %s, "
		 "and they get no answer",
		 w->to, own, w->source);
	return true;
}

/* They were last seen at the frontend of the pod, or inside. */
static bool ignores(struct walk *w)
{
	const struct sighting *s = &w->last;
	const char *to = walk_after(w, &s->fact, "to");

	if (walk_is_delivered(w) && walk_is(s->node, FACT_NAME("listens/%s/ping", s->place), "no"))
		return walk_end(
			w, "arrives", "# ask for a port: B:PORT",
			"pings arrive %s, where the setting echo_ignore_all keeps the kernel from "
			"answering",
			walk_where(w, s->node, s->place));
	if (walk_is_delivered(w))
		return walk_blame(w, "arrives", "",
				  WALK_TEXT(w, "%s pass all rules %s, and no answer is sent",
					    walk_asked_for(w), walk_where(w, s->node, s->place)),
				  "whether the program ignores them, or there is no route back");
	if (walk_answers(s->node, "connect/near") ||
	    (s->node == w && walk_answers(w, "probe/near")))
		return walk_blame(
			w, "pod", walk_in_pod(w, "to", WALK_ROUTES),
			WALK_TEXT(w,
				  "the pod %s answers its own node. It gets the %s from %s, too, "
				  "and its routes or rules let no answer come back%s",
				  to, walk_asked_for(w), w->source[0] ? w->source : w->from,
				  other_links(w, s->node,
					      s->node == w ? "inside/to/" : "inside/from/")),
			"which of them");
	return walk_blame(w, "pod",
			  walk_has(s->node, "arp/pod", "on") ? walk_in_pod(w, "to", WALK_ROUTES)
							     : walk_find_pod(w, to),
			  WALK_TEXT(w, "%s reach the pod %s through %s, and it does not answer",
				    walk_asked_for(w), to, s->link),
			  "the routes, rules and programs in the pod");
}

static bool is_silent_there(struct walk *w)
{
	const char *seen = WALK_TEXT(w, "%s does not answer %s", w->to, walk_asked_for(w));
	const char *open = "whether the pod is gone, or a NetworkPolicy, a rule on its node or the "
			   "pod itself drops them";

	if (walk_answers(w, "probe/near")) {
		w->unsure = false;
		return walk_blame(
			w, "arrives", walk_ask_there(w),
			WALK_TEXT(w, "%s answers this node, but not its pod %s", w->to, w->from),
			"whether something between the nodes drops packets whose source is a "
			"pod, or a NetworkPolicy does");
	}
	if (w->unrouted && !walk_answers(w, "probe/overlay"))
		return walk_add(w, HOP_UNKNOWN, "arrives", walk_ask_there(w),
				"nothing in %s answers through %s. With this backend, others than "
				"Loden make the routes there and back",
				w->subnet, w->dev);
	if (walk_port(w) && walk_answers(w, "probe/to")) {
		seen = WALK_TEXT(w, "%s answers pings, but not %s", w->to, walk_asked_for(w));
		open = "whether a NetworkPolicy, a rule on its node or the pod itself drops them";
	}
	if (walk_has(w, "probe/like", "silent") && walk_answers(w, "probe/overlay")) {
		seen = WALK_TEXT(w, "%s, and its node answers only pings, too", seen);
		open = "whether something between the nodes drops TCP, or a firewall on that node";
	}
	return walk_blame(w, "arrives", walk_ask_there(w), seen, open);
}

/* Other probes differ from ours in one thing each: the protocol, the sender, the distance. */
static bool is_silent_outside(struct walk *w)
{
	const bool pings = walk_port(w) && walk_answers(w, "probe/to"),
		   no_service = pings || walk_is(w, "named/to", "none");
	const char
		*remedy = "",
		*seen = WALK_TEXT(
			w,
			"%s to %s leave this node through %s by the route %s, and no answer comes "
			"in%s",
			walk_port(w) ? "the packets" : "pings", w->to, w->last.link,
			walk_route_name(w, "route/to"), walk_off_uplink(w, w->last.link));
	const char *open = "what happens beyond this node";
	struct fact near;

	if (w->far && w->far->from_place == PLACE_NODE && w->far->own[0]) {
		const char *node = w->far->own;

		if (w->last.back)
			return walk_end(
				w, "network",
				"# ask the address that it publishes, or give the network a route "
				"back",
				"%s is an address of node %s. Its answers leave there through %s, "
				"and do not reach this node",
				w->to, node, w->last.link);
		return walk_end(
			w, "network",
			"# ask the address that it publishes, give the network a route, or change "
			"kubelet's --node-ip",
			"%s. %s is an address of node %s, and the network does not bring them "
			"there. That node publishes another one, %s",
			seen, w->to, node, node);
	}
	if (walk_fact(w, "probe/near", &near))
		seen = WALK_TEXT(w,
				 fact_has(&near, "answer")
					 ? "%s. This node's own packets get answers"
					 : "%s. This node's own packets get none, either",
				 seen);
	if (pings)
		return walk_blame(
			w, "arrives",
			WALK_TEXT(w, "# let %s port %u pass the firewalls from this node to %s",
				  walk_is_udp(w) ? "UDP" : "TCP", walk_port(w), w->to),
			WALK_TEXT(
				w,
				"%s. Pings get answers, so the way is there, and only %s get none",
				seen, walk_asked_for(w)),
			"whether a firewall beyond this node drops them, or that machine does");
	if (walk_answers(w, "probe/gateway"))
		seen = WALK_TEXT(w, "%s. The gateway %s answers", seen, w->via);
	if (walk_is(w, "named/to", "none") && walk_answers(w, "probe/gateway") &&
	    fact_has(&near, "silent") && !walk_off_uplink(w, w->last.link)[0]) {
		w->ret->unheld = true;
		open = "whether that machine is off, or the network behind the gateway drops "
		       "all packets to it";
		seen = WALK_TEXT(w, "nothing answers at %s, outside of the cluster: %s", w->to,
				 seen);
	}
	if (!no_service)
		remedy = WALK_TEXT(w,
				   "# if it is a Service, ask for its name and port:\n"
				   "kubectl get services -A -o wide | grep -wF %s",
				   w->to);
	else if (walk_port(w) == 53)
		remedy = "# if it should be the cluster's DNS, compare kubelet's clusterDNS with "
			 "this:\n" WALK_DNS_SERVICE;
	return walk_blame(
		w, "arrives", remedy,
		WALK_TEXT(w, "%s%s", seen,
			  no_service ? ". It is not the cluster IP of a Service" : ""),
		no_service ? open
			   : "what happens beyond this node, and whether it is a Service that no "
			     "rule here knows");
}

static bool is_silent(struct walk *w)
{
	const char *left = WALK_TEXT(w, "leave this node through %s", w->last.link);
	if (w->n_lost < w->n_sent && walk_has_left(w))
		return walk_blame(w, "loss", w->node[0] ? walk_ask_there(w) : "",
				  WALK_TEXT(w, "they %s, and their answers do not come in", left),
				  "whether they get lost on the way there or back");
	if (lacks_masquerade(w) || has_other_source(w))
		return false;
	/* Nobody has to answer a ping, or UDP that it does not understand. */
	w->unsure |=
		w->n_lost == w->n_sent && (!walk_port(w) || (walk_is_udp(w) && walk_port(w) != 53));
	if (!walk_has_left(w))
		return ignores(w);
	if (w->to_place == PLACE_PEER_POD)
		return is_silent_there(w);
	if (w->to_place == PLACE_PEER && !walk_port(w) && walk_meets_kubelet(w) &&
	    w->from_place == PLACE_NODE) {
		w->reached = true;
		return walk_add(w, HOP_OK, "arrives", "", "%s answers, though not to pings", w->to);
	}
	if (w->to_place == PLACE_ELSEWHERE && !w->nat)
		return is_silent_outside(w);
	if (w->diverted.node == w && !w->last.wrapped && w->ret->nat_rule.for_api)
		return walk_blame(
			w, "arrives",
			"# can nodes reach that address? Else correct the API server's "
			"--advertise-address",
			WALK_TEXT(
				w,
				"that is the address which the API server advertises. The packets "
				"%s, and no answer comes in",
				left),
			"whether the network has a way there, or a firewall drops them");
	return walk_blame(w, "arrives", w->node[0] ? walk_ask_there(w) : "",
			  WALK_TEXT(w, "%s %s %s: they %s, and no answer comes in", w->to,
				    walk_port(w) && walk_answers(w, "probe/to")
					    ? "answers pings, but not"
					    : "does not answer",
				    walk_asked_for(w), left),
			  "whether a firewall on the way drops them, or that machine does");
}

bool walk_arrival(struct walk *w)
{
	struct fact asked, whole;
	struct hop *last;
	bool goes_on;

	if (!walk_asked(w, &asked))
		return walk_add(w, HOP_UNKNOWN, "arrives", "", "nothing could be sent to %s%s",
				w->to,
				facts_find(w->facts, "probe/link", &whole)
					? WALK_TEXT(w, ": no link of our own can be made (%s)",
						    whole.value + 2)
					: "");
	if (walk_connects(w) && walk_fact(w, "connect/whole", &whole) &&
	    !fact_has(&asked, "answer"))
		return walk_add(w, HOP_OK, "arrives", "", "%s accepts %s after %s", w->to,
				walk_asked_for(w), walk_time(w, &whole));
	if (w->later)
		return loses_later(w);
	if (walk_has_loss(w) && !w->reset && !fact_has(&asked, "by"))
		return is_silent(w);
	goes_on = walk_has_loss(w) ? refuses(w, &asked) : arrives(w, &asked);
	last = &w->ret->hops[w->ret->n - 1];
	last->refused = w->reset || fact_number(&asked, "error") == ECONNREFUSED;
	last->judged = !walk_has_loss(w);
	return goes_on;
}

/* ---- the other node's kubelet ---- */

bool walk_meets_kubelet(const struct walk *w)
{
	return walk_answers(w, "tls/node") || walk_has(w, "tls/node", "refused");
}

bool walk_tls(struct walk *w)
{
	struct fact f;

	if (!walk_fact(w, "tls/node", &f))
		return true;
	if (fact_has(&f, "answer"))
		return walk_add(w, HOP_OK, "TCP", "", "%s: " KUBELET " answers after %s", w->node,
				walk_time(w, &f));
	if (!fact_has(&f, "stuck"))
		return true; /* there may be no kubelet, or a firewall that knows who may ask it */
	return walk_blame(w, "TCP", walk_find_mtu(w, w->node),
			  WALK_TEXT(w, "%s: " KUBELET " accepts connections, but %s", w->node,
				    strstr(f.value, "missing") ? "then large packets get lost"
							       : "TLS gets no answer"),
			  strstr(f.value, "missing")
				  ? "which link between the nodes has a smaller MTU"
				  : "whether a link between the nodes has a smaller MTU, or a "
				    "firewall there lets only the first packets pass");
}
