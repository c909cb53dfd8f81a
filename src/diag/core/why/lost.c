/* SPDX-License-Identifier: Apache-2.0 */
/* The packet got lost in a place that was watched, and no rule has said so: what lies between the
 * point where it was last seen and the next one? */
#include <errno.h>
#include <string.h>

#include "diag/core/why/between.h"

static const char *gap_of(struct walk *w)
{
	const struct sighting *s = &w->last;

	if (!s->point)
		return "before its firewall";
	if (walk_is_at(s, "in"))
		return WALK_TEXT(w, "right after they have come in through %s", s->link);
	if (walk_is_at(s, "out"))
		return WALK_TEXT(w, "in or behind the link %s", s->link);
	if (walk_is_at(s, WALK_HOOKS))
		return WALK_TEXT(w, "in the hook %s, outside of nf_tables", s->point);
	if (walk_is_at(s, "prerouting-end"))
		return "after the hook prerouting, where their route is chosen";
	if (walk_is_at(s, "postrouting-end"))
		return WALK_TEXT(w, "after the firewall, before they leave through %s",
				 walk_after(w, &s->fact, "out"));
	if (walk_is_at(s, "input-end") && s->wrapped)
		return WALK_TEXT(w, "after the firewall, before %s unwraps them", w->overlay);
	return WALK_TEXT(w, "after the hook %.*s", (int)strcspn(s->point, "-"), s->point);
}

/* What no fact can show there. */
static const char *unseen_at(const struct sighting *s)
{
	if (walk_is_at(s, WALK_HOOKS))
		return "whether IPVS, conntrack or a BPF program takes them";
	if (walk_is_at(s, "in\nout\nprerouting-end") &&
	    (fact_has(&s->fact, "on") || fact_says(&s->fact, "in", s->node->bridge) ||
	     strcmp(s->link, s->node->bridge) == 0))
		return "whether a port of the bridge is down, isolated or in another VLAN, or a "
		       "BPF program takes them";
	if (walk_is_at(s, "postrouting-end"))
		return "whether the next hop answers ARP, or a BPF program takes them";
	if (walk_is_at(s, "input-end") && s->wrapped)
		return "whether both nodes agree on the overlay's settings and MAC addresses";
	return "what takes them there";
}

/* NAT has changed the packet, but not its answer. */
static bool misses_nat(struct walk *w)
{
	const char *from = walk_after(w, &w->last.fact, "from");
	const char *six = strchr(w->to, ':') ? "6" : "";
	struct why_rule rule = walk_rule(w, "untracks");
	const bool bridged =
		!walk_has(w, "seen/back/node/prerouting", NULL) &&
		walk_is(w, "traced/node", "yes") &&
		!walk_is(w, WALK_TEXT(w, "/proc/sys/net/bridge/bridge-nf-call-ip%stables", six),
			 "1");

	if (!w->last.back || w->last.wrapped || w->last.node != w || strcmp(from, w->to) == 0 ||
	    !(walk_is_on(&w->last, "pod") || walk_is_handed_over(w) ||
	      walk_is_at(&w->last, "input-end")))
		return false;
	if (!rule.name && !w->diverted.node)
		rule.remedy =
			w->to_place == PLACE_ELSEWHERE
				? "# if a router forwards that address into this network, turn "
				  "its hairpin NAT on"
				: "# bind the program to the address that is asked: on 0.0.0.0, "
				  "UDP answers from any";
	walk_end(w, "NAT",
		 bridged ? WALK_TEXT(w,
				     "modprobe br_netfilter\n"
				     "sysctl -w net.bridge.bridge-nf-call-ip%stables=1",
				     six)
			 : rule.remedy,
		 "the answers come from %s, and not from %s%s", from, w->to,
		 bridged ? ": the bridge does not show them to the firewall, which would undo the "
			   "NAT (bridge-nf-call-iptables)"
		 : rule.name
			 ? WALK_TEXT(
				   w,
				   ": %s keeps them from being tracked, so their NAT is not undone",
				   rule.name)
			 : "");
	return true;
}

/* The sender's node has taken the answers for its own. */
static bool keeps_answers(struct walk *w)
{
	const struct sighting *s = &w->last;
	const struct why_rule rule = walk_rule(w, "untracks");

	if (!s->back || s->wrapped || s->node != w || !walk_is_at(s, "input-end") ||
	    fact_says(&s->fact, "to", w->from) || !walk_takes_path(w))
		return false;
	walk_end(w, "NAT", rule.remedy,
		 "the answers of %s stay on this node: their NAT is not undone%s", w->to,
		 rule.name ? WALK_TEXT(w, ", because %s keeps them from being tracked", rule.name)
			   : "");
	return true;
}

/* The kernel has named another link than that which they took. */
static bool go_astray(struct walk *w)
{
	const struct sighting *s = &w->last;
	struct fact f;

	if (s->back || s->node != w || w->diverted.node || !walk_is_on(s, "node") ||
	    !walk_is_at(s, "out") || !w->dev[0] || w->to_place == PLACE_POD ||
	    walk_fact(w, WALK_TEXT(w, "seen/there/node/out/%s", w->dev), &f))
		return false;
	if (walk_is_handed_over(w))
		walk_end(w, "pod", walk_there(w, w, "pod", "ip neigh; ip route"),
			 "the pod %s sends its packets to another MAC address than that of %s, so "
			 "they stay on the bridge%s",
			 w->from, w->bridge,
			 walk_fact(w, "neighbour/pod", &f) && fact_has(&f, "permanent")
				 ? WALK_TEXT(w, ". It has a permanent neighbour entry: %s at %s",
					     walk_nth(w, &f, 0), walk_nth(w, &f, 1))
				 : "");
	else if (w->to_place == PLACE_PEER_POD)
		walk_end(w, "rule", "ip rule",
			 "%s leave through %s, although the route of other packets leads to %s%s",
			 walk_packets(w, false, false), s->link, w->dev, walk_picky_rule(w));
	return walk_is_handed_over(w) || w->to_place == PLACE_PEER_POD;
}

/* They are for a pod of that node, and leave it. */
static bool miss_bridge(struct walk *w)
{
	const struct sighting *s = &w->last;
	const bool to_sender = s->back == (s->node == w); /* of that node's own way */
	const char *from = walk_after(w, &s->fact, "from"), *to = walk_after(w, &s->fact, "to");
	const char *remedy, *cause;
	struct fact f;

	if (!walk_is_on(s, "node") || !walk_is_at(s, "out") || s->wrapped ||
	    fact_has(&s->fact, "on") || (s->node == w && w->diverted.node) ||
	    (to_sender ? s->node->from_place : s->node->to_place) != PLACE_POD ||
	    !walk_fact(s->node, to_sender ? "route/from" : "route/to", &f) ||
	    !fact_says(&s->fact, "to", to_sender ? s->node->from : s->node->to) ||
	    strcmp(s->link, s->node->bridge) == 0 || !s->node->bridge[0] ||
	    text_begins(s->link, "veth"))
		return false;

	remedy = WALK_TEXT(w,
			   "# unless somebody needs this route, remove it where it is made:\n"
			   "ip %sroute show table all match %s",
			   strchr(to, ':') ? "-6 " : "", to);
	cause = fact_says(&f, "dev", s->link)
			? WALK_TEXT(w, ": a route for %s leads there", walk_nth(w, &f, 1))
			: walk_rule_for(s->node, from, to, &remedy);
	walk_end(w, "route", walk_there(w, s->node, "node", remedy),
		 "%s leave through %s %s, and not through the pods' bridge %s%s",
		 walk_packets(w, s->back, false), s->link, walk_where(w, s->node, "node"),
		 s->node->bridge, cause);
	return true;
}

/* Packets for pods have only some links to take. The kernel's answer about their route was for
 * another address or mark. */
static bool take_other_link(struct walk *w)
{
	const struct sighting *s = &w->last;
	const char *link = fact_has(&s->fact, "out") ? walk_after(w, &s->fact, "out") : s->link;
	const char *from = walk_after(w, &s->fact, "from"), *to = walk_after(w, &s->fact, "to");
	const char *remedy = "ip rule; ip route show table all", *rule;
	struct fact f;

	if (!walk_is_on(s, "node") || !walk_is_at(s, "postrouting-end\nout") ||
	    fact_has(&s->fact, "on") || w->unrouted || w->n_lost < w->n_sent)
		return false;

	if (!walk_off_uplink(s->node, link)[0] || strcmp(link, s->node->overlay) == 0 ||
	    strcmp(link, s->node->bridge) == 0 || text_begins(link, "veth") ||
	    text_begins(link, "flannel") || strcmp(link, "lo") == 0 ||
	    (walk_fact(s->node, s->wrapped ? "route/node" : "route/to", &f) &&
	     fact_says(&f, "dev", link) && !w->diverted.node) ||
	    !(s->wrapped || walk_is_of_cluster(w, to)))
		return false;
	rule = walk_rule_for(s->node, from, to, &remedy);
	if (!rule[0] && !s->wrapped && strcmp(to, s->node->from) == 0 &&
	    walk_fact(s->node, "route/from", &f) && fact_says(&f, "dev", link)) {
		rule = WALK_TEXT(
			w, ": its route %s covers the pod's address, and wins over that of %s",
			walk_nth(w, &f, 1), s->node->bridge);
		remedy = WALK_TEXT(w, WALK_OTHER_NETWORK, walk_shell(w, link));
	}
	walk_end(w, "route", walk_there(w, s->node, "node", remedy),
		 "%s are routed to %s %s, which is no link of the pods' network%s%s",
		 walk_packets(w, s->back, s->wrapped), link, walk_where(w, s->node, "node"),
		 fact_has(&s->fact, "mark") ? WALK_TEXT(w, ". They have the mark %#x",
							(unsigned)fact_number(&s->fact, "mark"))
					    : "",
		 rule);
	return true;
}

/* The node that should unwrap them routes them on. */
static bool miss_node(struct walk *w)
{
	const struct sighting *s = &w->last;
	struct fact f;

	if (!s->wrapped ||
	    !walk_fact(s->node,
		       FACT_NAME("seen/%s/node/wrapped-forward", s->back ? "back" : "there"), &f))
		return false;
	walk_end(w, "address",
		 walk_there(w, s->node, "node",
			    "# give the node that address again, or restart its agent, which then "
			    "publishes the new one:\nip -brief address"),
		 "%s arrive %s, and are routed on: that node publishes the address %s, but does "
		 "not have it",
		 walk_packets(w, s->back, true), walk_where(w, s->node, "node"),
		 walk_after(w, &f, "to"));
	return true;
}

/* A Service has sent a pod's packets to that pod itself. */
static bool lacks_hairpin(struct walk *w)
{
	static const char list[] = "between/node/hairpin/";
	struct fact f;

	if (w->last.node != w || !walk_is_on(&w->last, "node") ||
	    !walk_is_at(&w->last, "prerouting-end") || !fact_says(&w->diverted.fact, "to", w->from))
		return false;
	for (const char *at = w->facts; facts_next(&at, list, &f);) {
		const char *port = f.name + strlen(list);

		if (!strstr(w->facts, WALK_TEXT(w, "/node/in/%s ", port)))
			continue;
		walk_end(w, "port",
			 WALK_TEXT(w,
				   "bridge link set dev %s hairpin on\n"
				   "# for new pods, set \"hairpinMode\": true in /etc/cni/net.d",
				   walk_shell(w, port)),
			 "the bridge does not send packets back to the pod that they come from: "
			 "hairpin mode is off on %s",
			 port);
		return true;
	}
	return false;
}

/* Whatever the network makes of them, the packets to a Service should not have got there. */
static bool misses_service(struct walk *w)
{
	const struct why_rule untracked = walk_rule(w, "untracks");
	const struct why_rule rule = untracked.name ? untracked : walk_rule(w, "spares");
	struct fact out;

	if (w->to_place != PLACE_ELSEWHERE || w->diverted.node ||
	    !walk_is(w, "way/service", "yes") ||
	    !(walk_has_left(w) || walk_fact(w, FACT_NAME("seen/there/node/out/%s", w->dev), &out)))
		return false;
	if (rule.name)
		walk_end(w, "NAT", rule.remedy,
			 "%s %s, so no rule of kube-proxy sends them to an endpoint, and they "
			 "leave this node as they are",
			 rule.name,
			 untracked.name ? "keeps the packets from being tracked"
					: "accepts the packets first");
	else
		walk_end(w, "Service", WALK_PROXY,
			 "no rule sends the packets to an endpoint, so they leave this node "
			 "through %s: kube-proxy has not set the Service up here",
			 walk_has_left(w) ? w->last.link : w->dev);
	return true;
}

/* NAT has sent them to an endpoint on another node than its own. */
bool walk_sent_on(struct walk *w)
{
	const struct sighting *s = &w->last, *nat = &w->diverted;
	const struct why_rule rule = walk_rule(w, "unmasks");
	const char *where;

	if (walk_has_loss(w) && !w->later && w->n_lost == w->n_sent && misses_service(w))
		return false;
	if (!walk_has_loss(w) || w->reset || w->later || !walk_is_on(nat, "node") ||
	    !walk_is_on(s, "node") || !walk_is_at(s, "out") || walk_is_handed_over(w) ||
	    strcmp(s->link, s->node->bridge) == 0 || strcmp(s->link, "lo") == 0)
		return true;
	where = walk_where(w, nat->node, "node");
	if (s->back && s->node != nat->node && !s->wrapped && !w->source[0] &&
	    w->from_place != PLACE_POD && strcmp(s->link, s->node->overlay) != 0 && s->node != w)
		return walk_end(
			w, "NAT",
			rule.name
				? rule.remedy
				: "# kube-proxy masquerades such packets by the mark 0x4000. Look "
				  "for a rule that clears or ignores it\n"
				  "iptables-save | grep -e MARK -e MASQUERADE",
			"they are not masqueraded %s%s. So the answers leave through %s %s, "
			"straight to %s, and their NAT is not undone",
			where,
			rule.name ? WALK_TEXT(w, ", because %s accepts them first", rule.name) : "",
			s->link, walk_where(w, s->node, "node"), w->from);
	if (s->node == w && nat->node == w)
		return true;
	if (!s->back && s->node == nat->node) {
		walk_blame(w, "arrives", "",
			   WALK_TEXT(w, "they leave through %s %s, and no answer comes", s->link,
				     where),
			   "what happens between that node and the endpoint");
		w->ret->hops[w->ret->n - 1].next =
			WALK_TEXT(w, "%s %s", s->node->own, walk_nat_address(w));
		return false;
	}
	return !s->back || s->node == nat->node ||
	       walk_blame(w, "arrives", "",
			  WALK_TEXT(w, "the answers leave through %s %s, and do not arrive %s",
				    s->link, walk_where(w, s->node, "node"), where),
			  "what takes them between the nodes");
}

bool walk_lost(struct walk *w)
{
	struct sighting *s = &w->last;
	struct kube_objects found = {0};
	const char *seen;
	struct fact asked, f;

	if (!walk_asked(w, &asked) || !walk_has_loss(w))
		return true;
	if (misses_nat(w) || keeps_answers(w) || go_astray(w) || miss_bridge(w) ||
	    take_other_link(w) || lacks_hairpin(w) || miss_node(w))
		return false;
	if (walk_is_unsent(w))
		return walk_blame(
			w, "link",
			WALK_TEXT(w, "ip -s -d link show dev %s", walk_shell(w, s->link)),
			WALK_TEXT(w,
				  "%s do not leave this node: the link %s gets them, and counts "
				  "as many as not sent",
				  walk_packets(w, false, s->wrapped), s->link),
			"whether it is a tunnel without a peer for them, or a rule drops its "
			"outer packets");
	if (!s->node)
		*s = (struct sighting){w, walk_is(w, "probe/from", "pod") ? "pod" : "node"};
	if (walk_has_left(w) ||
	    (walk_is_handed_over(w) && !s->back && !walk_fact(s->node, "traced/target", &f)))
		return true;
	between_find_obstacles(w, &found);
	if (walk_is_delivered(w) && !found.proven &&
	    (w->reset || fact_has(&asked, "by") || (!found.reason[0] && !found.at_socket)))
		return true;
	if (s->node == w && walk_is_on(s, "node") && !found.proven && !walk_next_hop(w))
		return false;
	seen = WALK_TEXT(w, "%s get lost %s, %s", walk_packets(w, s->back, s->wrapped),
			 walk_where(w, s->node, s->place), gap_of(w));
	if (fact_has(&s->fact, "for-others") && !fact_has(&s->fact, "on"))
		return walk_end(w, "link", "", "%s: they are for another MAC address", seen);
	if (found.reason[0] && !found.proven)
		seen = WALK_TEXT(w, "%s. The kernel gives the reason %s", seen, found.reason);
	if (s->back && !found.said[0] && !found.reason[0] && s->node == w &&
	    ((walk_is_at(s, "input-end") && !s->wrapped) ||
	     (walk_is_handed_over(w) && walk_is(w, "probe/from", "link")))) {
		return walk_doubt(w, "arrives", "", "%s answers, but only after a second", w->to);
	}
	/* Without all sightings, or from a link of our own, the place may be wrong. */
	if (!walk_is(s->node, WALK_TEXT(w, "traced/%s", s->place), "yes") ||
	    (!s->hooked && !s->back && s->node == w && walk_is(w, "probe/from", "link")))
		w->unsure |= !found.proven;
	if (found.said[0])
		return between_end(w, "lost", s, seen, &found);
	return walk_blame(w, "lost", "", seen,
			  found.reason[0] ? "which setting or program is behind that"
					  : unseen_at(s));
}
