/* SPDX-License-Identifier: Apache-2.0 */
/* From the address to the link that the packet leaves by. */
#include <errno.h>
#include <string.h>

#include "diag/core/why/walk.h"
#include "model/ip.h"
#include "model/wg_peer.h"

#define TABLE_MAIN  "254" /* linux/rtnetlink.h */
#define TABLE_LOCAL "255"

/* Nothing proves that nobody needs a route, so no remedy deletes it. */
#define UNMAKE "# unless somebody needs this route, remove it where it is made:\n"

/* The agent has the reason in a note. */
static bool is_left_out(struct walk *w)
{
	const char *reason = "";
	struct fact f;

	for (const char *at = w->facts; !reason[0] && facts_next(&at, "agent/note/", &f);) {
		if (strcmp(f.name, FACT_NAME("agent/note/%s", w->to)) == 0 ||
		    strstr(f.value, w->subnet))
			reason = WALK_TEXT(w, ": %s", f.value);
	}
	return walk_add(w, HOP_ENDS, "address",
			strstr(reason, "inside the lease's own subnet")
				? "# the pods' network overlaps with that of the nodes: "
				  "give the pods another Network"
			: reason[0] ? ""
				    : WHY_UNEXPLAINED "why. The agent gives no reason",
			"node %s has the subnet %s, but Loden leaves it out%s", w->node, w->subnet,
			reason);
}

/* Such an address is not routed. Clouds serve DNS in 169.254.169.0/24, beside the node. */
static bool lacks_dns_cache(const struct walk *w)
{
	return w->to_place == PLACE_ELSEWHERE && walk_port(w) == 53 &&
	       text_begins(w->to, "169.254.") && !text_begins(w->to, "169.254.169.") &&
	       walk_has_loss(w) && w->n_lost == w->n_sent && !w->later;
}

bool walk_address(struct walk *w)
{
	struct fact source;

	if (lacks_dns_cache(w))
		return walk_add(
			w, HOP_ENDS, "address",
			"# run NodeLocal DNSCache on this node, also if that has a taint.\n"
			"# Else correct kubelet's clusterDNS. Where it runs:\n" WALK_DNS_CACHE,
			"no DNS cache has the link-local address %s on this node, and nobody "
			"else answers for it. NodeLocal DNSCache adds its address on each node "
			"where its pod runs",
			w->to);
	if (w->to_place == PLACE_NOBODY && w->agent_away)
		return walk_add(w, HOP_ENDS, "agent", walk_ask_agent(w),
				"the agent of this node does not run, so this node does not know "
				"where %s is",
				w->to);
	if (w->to_place == PLACE_NOBODY && walk_fact(w, "agent/source", &source) &&
	    strcmp(source.value, "none") != 0)
		return walk_add(w, HOP_ENDS, "source", WHY_UNEXPLAINED "what is in the way",
				"this node does not know where %s is, because it does not learn of "
				"changes in the cluster: %s",
				w->to, source.value);
	if (w->to_place == PLACE_NOBODY && walk_has_loss(w) && walk_answers(w, "probe/near"))
		return walk_add(
			w, HOP_ENDS, "address",
			"# give that machine another address, or the pods another Network",
			"two networks overlap: %s is in the pods' network, and no node has it, "
			"but another machine answers this node for it",
			w->to);
	/* First see whether anybody answers. */
	if (w->to_place == PLACE_NOBODY &&
	    (walk_has_loss(w) || !walk_fact(w, "route/to", &source) || fact_has(&source, "none")))
		return walk_add(
			w, HOP_ENDS, "address",
			WALK_TEXT(w,
				  "# is the address right?\n"
				  "kubectl get pods -A -o wide | grep -wF %s\n" WHY_UNEXPLAINED
				  "if it is, why this node has not learnt of it",
				  w->to),
			"%s is in the pods' network, but no node has a subnet with it", w->to);
	if (w->to_place == PLACE_LEFT_OUT)
		return is_left_out(w);
	if (w->to_place == PLACE_UNKNOWN)
		return walk_add(w, HOP_UNKNOWN, "address", "systemctl restart loden",
				"no agent answers, and there is no saved state: nobody here knows "
				"which node has %s",
				w->to);
	return true;
}

/* ---- links, and whether packets may pass between them ---- */

/* The agent sets up the overlay, and knows what is in its way. */
static const char *known_problem(struct walk *w, const char *link)
{
	struct fact f;

	return strcmp(link, w->overlay) == 0 && walk_fact(w, "agent/problem", &f) &&
			       strcmp(f.value, "none") != 0
		       ? WALK_TEXT(w, ": %s", f.value)
		       : "";
}

static bool check_link(struct walk *w, const char *link)
{
	struct fact f;

	if (!walk_fact(w, FACT_NAME("link/%s", link), &f) || fact_has(&f, "up"))
		return true;
	if (strcmp(f.value, "none") == 0)
		return walk_add(w, HOP_ENDS, "link", walk_ask_agent(w), "there is no link %s%s",
				link, known_problem(w, link));
	return walk_add(w, HOP_ENDS, "link",
			strcmp(link, w->overlay) == 0
				? walk_ask_agent(w)
				: WALK_TEXT(w, "ip link set dev %s up", walk_shell(w, link)),
			"%s is down%s", link, known_problem(w, link));
}

/* Other nodes send packets to the MAC address in this node's lease. */
static bool check_overlay(struct walk *w)
{
	const char *mac = walk_get(w, FACT_NAME("link/%s", w->overlay), "mac");

	if (!check_link(w, w->overlay))
		return false;
	if (!mac[0] || !w->own_mac[0] || strcmp(mac, w->own_mac) == 0)
		return true;
	return walk_add(w, HOP_ENDS, "link", walk_ask_agent(w),
			"%s has the MAC address %s, but other nodes send to %s: no answer arrives",
			w->overlay, mac, w->own_mac);
}

/* Packets that are larger than the MTU of the other end get lost, and nobody is told. */
static bool check_ends(struct walk *w, const char *name, const struct fact *port, const char *pod)
{
	const unsigned here = walk_mtu_of(w, port->value);
	const unsigned between = walk_mtu_of(w, w->overlay);
	const char *more = "";
	const unsigned there = (unsigned)text_number(walk_get(w, name, "mtu"));

	if (there <= here)
		return true;
	if (between && there > between)
		more = WALK_TEXT(w, "# other pods may have this fault, too: they need the MTU %u\n",
				 between);
	return walk_add(w, HOP_ENDS, "port",
			WALK_TEXT(w,
				  "ip link set dev %s mtu %u\n"
				  "%s# for new pods, correct \"mtu\" in /etc/cni/net.d",
				  walk_shell(w, port->value), there, more),
			"large packets from pod %s get lost: its link has the MTU %u in the pod, "
			"and %u on this node (%s)",
			pod, there, here, port->value);
}

/* The link from this node to a pod. `end`: "from" or "to". */
static bool check_port(struct walk *w, const char *end, const char *pod)
{
	const char *bridge = walk_get(w, "route/from", "dev");
	struct fact port, f;

	if (!walk_fact(w, FACT_NAME("port/%s", end), &port) ||
	    !walk_fact(w, FACT_NAME("link/%s", port.value), &f))
		return true;
	if (!fact_has(&f, "up"))
		return walk_add(w, HOP_ENDS, "port",
				WALK_TEXT(w, "ip link set dev %s up", walk_shell(w, port.value)),
				"%s, which leads to pod %s, is down", port.value, pod);
	if (!fact_has(&f, "running"))
		return walk_add(w, HOP_ENDS, "port", "", "the link of pod %s is down in the pod",
				pod);

	if (w->from_place == PLACE_POD && !fact_has(&f, "on") && strcmp(bridge, port.value) != 0)
		return walk_add(w, HOP_ENDS, "port",
				WALK_TEXT(w, "ip link set dev %s master %s",
					  walk_shell(w, port.value), walk_shell(w, bridge)),
				"%s, which leads to pod %s, is not on the bridge %s", port.value,
				pod, bridge);
	return check_ends(w, FACT_NAME("pod/%s", end), &port, pod);
}

/* `name`: the setting that is off. IPv6 is left to the agent: with forwarding, the kernel drops
 * default routes that it has learnt from routers, unless the uplink is prepared. */
static const char *turn_on_forwarding(struct walk *w, const char *name)
{
	const char *setting = "net.ipv4.ip_forward";

	if (strchr(w->to, ':'))
		return walk_ask_agent(w);
	if (walk_is(w, "/proc/sys/net/ipv4/ip_forward", "1"))
		setting = walk_shell(w, name + strlen("/proc/sys/"));
	return WALK_TEXT(w,
			 "sysctl -w %s=1\n"
			 "# to keep it: echo %s=1 >>/etc/sysctl.d/99-loden-forwarding.conf",
			 setting, setting);
}

static bool check_forwarding(struct walk *w)
{
	static const char v4[] = "/proc/sys/net/ipv4/conf/", v6[] = "/proc/sys/net/ipv6/conf/";
	const char *at = w->facts;
	struct fact f;

	while (facts_next(&at, strchr(w->to, ':') ? v6 : v4, &f)) {
		if (strcmp(f.value, "0") != 0 || strcmp(strrchr(f.name, '/'), "/forwarding") != 0)
			continue;
		return walk_add(w, HOP_ENDS, "forwarding", turn_on_forwarding(w, f.name),
				"the kernel does not forward packets: %s is 0", f.name);
	}
	return true;
}

bool walk_links(struct walk *w)
{
	/* Two pods of one node need only the bridge. */
	if (w->from_place != PLACE_NODE && w->to_place != PLACE_NODE && w->to_place != PLACE_POD &&
	    !check_forwarding(w))
		return false;
	if ((w->from_place == PLACE_POD && !check_link(w, walk_get(w, "route/from", "dev"))) ||
	    !check_port(w, "from", w->from) || !check_port(w, "to", w->to))
		return false;
	return w->to_place != PLACE_PEER_POD || !w->overlay[0] || check_overlay(w);
}

/* ---- the route ---- */

/* `what` is an address or a network. */
static bool is_inside(const char *network, const char *what)
{
	struct cidr outer, inner;
	struct ip ip;

	if (!network[0])
		return true;
	if (ip_parse(what, &ip))
		inner = cidr_host(&ip);
	else if (!cidr_parse(what, &inner))
		return false;
	return cidr_parse(network, &outer) && cidr_covers(&outer, &inner);
}

/* The first rule that concerns the packet, and has this word: "table 100", "unreachable". */
static bool find_rule(const struct walk *w, const char *word, const char *next, struct fact *ret)
{
	for (const char *at = w->facts; facts_next(&at, "rule/", ret);) {
		if ((next ? fact_says(ret, word, next) : fact_has(ret, word)) &&
		    is_inside(walk_after(w, ret, "from"), w->from) &&
		    is_inside(walk_after(w, ret, "to"), w->to))
			return true;
	}
	return false;
}

/* The pods' network if it has the address, else the address. */
static const char *around(struct walk *w, const char *address)
{
	const char *at = w->facts;
	struct fact f;

	while (facts_next(&at, "network/", &f)) {
		if (is_inside(f.name + strlen("network/"), address))
			return WALK_TEXT(w, "%s", f.name + strlen("network/"));
	}
	return address;
}

/* The priority is the end of its name. The rule stays: it may lead to this node's default route. */
static const char *leave_out(struct walk *w, const struct fact *rule, const char *to)
{
	const unsigned n = (unsigned)text_number(rule->name + strlen("rule/"));
	const char *six = strchr(to, ':') ? "-6 " : "";

	return n ? WALK_TEXT(w,
			     "# unless it is meant for these packets, leave them out of it:\n"
			     "ip %srule add to %s lookup main priority %u",
			     six, around(w, to), n - 1)
		 : WALK_TEXT(w, "ip %srule", six);
}

static bool blame_rule(struct walk *w, const struct fact *rule)
{
	return walk_add(w, HOP_ENDS, "rule", leave_out(w, rule, w->to),
			"the ip rule with priority %s takes the packet away: %s",
			rule->name + strlen("rule/"), rule->value);
}

/* What the kernel answers if the route has such a type. */
const char *walk_refusing_type(const struct fact *f)
{
	switch (fact_number(f, "error")) {
	case EINVAL:
		return "blackhole";
	case EHOSTUNREACH:
		return "unreachable";
	case EACCES:
		return "prohibit";
	}
	return NULL;
}

static bool refused_by_type(struct walk *w, const char *type, const char *to)
{
	return walk_add(w, HOP_ENDS, "route",
			WALK_TEXT(w, UNMAKE "ip %sroute show table all type %s match %s",
				  strchr(to, ':') ? "-6 " : "", type, to),
			"a route of the type \"%s\" drops all packets to %s", type, to);
}

/* net/ipv6/ndisc.c, ndisc_router_discovery(): a router takes advertisements only with the value
 * 2. */
static bool has_no_default(struct walk *w)
{
	const bool v6 = strchr(w->to, ':');
	const char *uplink = w->uplink;

	if (v6 && walk_is(w, FACT_NAME("/proc/sys/net/ipv6/conf/%s/accept_ra", uplink), "1") &&
	    walk_is(w, "/proc/sys/net/ipv6/conf/all/forwarding", "1"))
		return walk_add(
			w, HOP_ENDS, "route",
			WALK_TEXT(w,
				  "# if a router advertises the default route:\n"
				  "sysctl -w net/ipv6/conf/%s/accept_ra=2",
				  walk_shell(w, uplink)),
			"there is no route to %s: this node has no default route of IPv6, and "
			"ignores routers' advertisements, because forwarding is on and accept_ra "
			"of %s is 1",
			w->to, uplink);
	return walk_add(w, HOP_ENDS, "route", v6 ? "ip -6 route" : "ip route",
			"there is no route to %s: this node has no default route of IPv%d", w->to,
			v6 ? 6 : 4);
}

static bool has_no_route(struct walk *w, const struct fact *f)
{
	static const char *const refusals[] = {"unreachable", "prohibit", "blackhole"};
	const char *type = walk_refusing_type(f);
	struct fact rule, inlet;

	for (size_t i = 0; i < ARRAY_SIZE(refusals); i++) {
		if (find_rule(w, refusals[i], NULL, &rule) && !fact_has(&rule, "more"))
			return blame_rule(w, &rule);
	}
	if (fact_number(f, "error") == EXDEV) {
		const char *link = walk_fact(w, "way/inlet", &inlet)
					   ? inlet.value
					   : walk_get(w, "route/from", "dev");

		return walk_add(w, HOP_ENDS, "rp_filter", walk_loosen(w, link),
				"the kernel drops packets from %s, because it would not send "
				"answers through %s",
				w->from, link);
	}
	/* The leak guard's route refuses what the overlay's route should take. */
	if (w->encrypted && w->to_place == PLACE_PEER_POD && walk_is(w, "route/overlay", "none"))
		return walk_add(
			w, HOP_ENDS, "route", walk_ask_agent(w),
			"the route through %s is missing, so packets to %s are held back: they "
			"would leave in clear",
			w->overlay, w->to);
	if (type)
		return refused_by_type(w, type, w->to);
	if (w->unrouted && w->to_place == PLACE_PEER_POD)
		return walk_add(
			w, HOP_ENDS, "route", "ip route",
			"there is no route to %s: with this backend, others than Loden make it",
			w->subnet);
	if (walk_is(w, "way/service", "yes") && w->from_place == PLACE_NODE)
		return walk_add(
			w, HOP_ENDS, "route",
			WALK_TEXT(w,
				  "# any route will do, also one for the Services' whole network:\n"
				  "ip route add %s dev %s",
				  w->to, walk_shell(w, w->bridge)),
			"this node has no route to %s, not even a default route. So its programs "
			"fail before kube-proxy's rules see the packet",
			w->to);
	if (w->to_place == PLACE_ELSEWHERE)
		return has_no_default(w);
	return walk_add(w, HOP_ENDS, "route", walk_ask_agent(w), "there is no route to %s",
			w->subnet[0] ? w->subnet : w->to);
}

/* The rule that has chosen the table of this route. */
static bool find_chooser(struct walk *w, const struct fact *route, struct fact *ret)
{
	const char *table = walk_after(w, route, "table");

	return strcmp(table, TABLE_MAIN) != 0 && strcmp(table, TABLE_LOCAL) != 0 &&
	       find_rule(w, "table", table, ret);
}

static const char *unmake(struct walk *w, const char *dst, const char *dev)
{
	return WALK_TEXT(w, UNMAKE "ip %sroute show %s dev %s", strchr(dst, ':') ? "-6 " : "", dst,
			 walk_shell(w, dev));
}

/* Does the route lead to the node that has the address? */
static bool leads_there(const struct walk *w)
{
	if (w->to_place != PLACE_PEER_POD || w->unrouted)
		return true;
	return (w->overlay[0] && strcmp(w->dev, w->overlay) == 0) || strcmp(w->via, w->node) == 0;
}

static bool leads_astray(struct walk *w, const struct fact *f)
{
	const char *dst = walk_nth(w, f, 1);
	struct fact rule;

	if (find_chooser(w, f, &rule))
		return blame_rule(w, &rule);
	if (w->subnet[0] && is_inside(w->subnet, dst))
		return walk_add(w, HOP_ENDS, "route", unmake(w, dst, w->dev),
				"another route takes the packet away: %s dev %s", dst, w->dev);
	if (w->encrypted)
		return walk_add(
			w, HOP_ENDS, "route", walk_ask_agent(w),
			"the route through %s is missing, so packets to %s go to %s, and are "
			"held back as long as Loden's rules are in place",
			w->overlay, w->to, w->dev);
	return walk_add(w, HOP_ENDS, "route", walk_ask_agent(w),
			"the route to %s is missing, so the packet leaves through %s (route %s)",
			w->subnet, w->dev, dst);
}

bool walk_route(struct walk *w)
{
	struct fact f;

	if (walk_fact(w, "route/from", &f) && walk_refusing_type(&f))
		return refused_by_type(w, walk_refusing_type(&f), w->from);
	if (!walk_fact(w, "route/to", &f))
		return walk_add(w, HOP_UNKNOWN, "route", "", "the kernel was not asked");
	if (fact_has(&f, "none"))
		return has_no_route(w, &f);

	walk_word(&f, "dev", w->dev);
	walk_word(&f, "via", w->via);
	return leads_there(w) || leads_astray(w, &f);
}

const char *walk_picky_rule(struct walk *w)
{
	struct fact rule;

	return find_rule(w, "more", NULL, &rule)
		       ? WALK_TEXT(w, ". The ip rule with priority %s picks packets out",
				   rule.name + strlen("rule/"))
		       : "";
}

const char *walk_rule_for(struct walk *w, const char *from, const char *to, const char **ret_remedy)
{
	struct walk turned = *w;
	struct fact rule;

	text_copy(turned.from, sizeof(turned.from), from);
	text_copy(turned.to, sizeof(turned.to), to);
	if (!find_rule(&turned, "table", NULL, &rule))
		return "";
	*ret_remedy = leave_out(w, &rule, to);
	return WALK_TEXT(w, ". The ip rule with priority %s is about them: %s",
			 rule.name + strlen("rule/"), rule.value);
}

bool walk_detour(struct walk *w)
{
	const char *name = w->to_place == PLACE_PEER ? "route/to" : "route/node";
	const char *dev = walk_get(w, name, "dev");
	struct fact f, rule;
	bool chosen;

	walk_fact(w, name, &f);
	if (fact_has(&f, "none"))
		return walk_end(w, "route", WALK_TEXT(w, "ip route get %s", w->node),
				"there is no route to node %s (%s)", w->node,
				walk_refusing_type(&f) ? walk_refusing_type(&f) : "none");
	if (!dev[0] || !walk_off_uplink(w, dev)[0])
		return true;
	chosen = find_chooser(w, &f, &rule);
	return walk_end(
		w, chosen ? "rule" : "route",
		chosen ? leave_out(w, &rule, w->node) : unmake(w, walk_nth(w, &f, 1), dev),
		"the route %s takes the packets for node %s to %s, and not to the uplink %s. No "
		"answer comes",
		walk_route_name(w, name), w->node, dev, w->uplink);
}

const char *walk_route_name(struct walk *w, const char *name)
{
	struct fact f, rule;

	walk_fact(w, name, &f);
	if (!find_chooser(w, &f, &rule))
		return walk_nth(w, &f, 1);
	return WALK_TEXT(w, "%s of table %s (ip rule %s)", walk_nth(w, &f, 1),
			 walk_after(w, &f, "table"), rule.name + strlen("rule/"));
}

const char *walk_off_uplink(struct walk *w, const char *link)
{
	return w->uplink[0] && strcmp(w->uplink, link) != 0
		       ? WALK_TEXT(w, ". That is not the uplink %s", w->uplink)
		       : "";
}

/* ---- the next hop ---- */

static bool has_neighbour(struct walk *w, const char *ip, const char *mac)
{
	/* An entry from before says nothing. Of a pod, neighbours.c sees more. */
	if (strcmp(mac, "silent") != 0 || !walk_has_loss(w) || w->to_place == PLACE_POD ||
	    walk_has(w, "way/inlet", NULL))
		return true;
	if (text_begins(w->dev, "veth") &&
	    strcmp(walk_get(w, FACT_NAME("link/%s", w->dev), "on"), w->bridge) == 0)
		return walk_add(
			w, HOP_ENDS, "route",
			"# keep network managers, such as dhcpcd and connman, away from the "
			"links veth*",
			"the route %s leads to %s, which is the link of a pod. No route belongs "
			"there",
			walk_route_name(w, "route/to"), w->dev);
	if (walk_answers(w, "probe/beside"))
		return walk_add(
			w, HOP_ENDS, "address",
			WALK_TEXT(w, WALK_OTHER_NETWORK, walk_shell(w, w->dev)),
			"two networks overlap: a machine behind the default route answers for "
			"%s. But the route %s leads to %s, where nobody does",
			ip, walk_route_name(w, "route/to"), w->dev);
	walk_add(w, HOP_ENDS, "neighbour",
		 WALK_TEXT(w, "# is this route right?\nip route get %s", w->to),
		 "%s%s does not answer on %s, where the route %s leads%s",
		 w->via[0] ? "the gateway " : "", ip, w->dev, walk_route_name(w, "route/to"),
		 walk_off_uplink(w, w->dev));
	return walk_leave_open(w, "whether it is off, or in another network");
}

bool walk_neighbour(struct walk *w)
{
	const char *ip, *mac;
	struct fact f;

	if (!walk_fact(w, "neighbour/to", &f))
		return true;
	ip = walk_nth(w, &f, 0), mac = walk_nth(w, &f, 1);
	if (!w->overlay[0] || strcmp(w->dev, w->overlay) != 0)
		return has_neighbour(w, ip, mac);
	if (w->node[0] && !w->mac[0]) /* this overlay has no neighbours */
		return true;
	if (strcmp(mac, "none") == 0 || strcmp(mac, "silent") == 0)
		return walk_add(w, HOP_ENDS, "neighbour", walk_ask_agent(w),
				"%s has no neighbour entry for %s", w->dev, ip);
	if (w->mac[0] && strcmp(mac, w->mac) != 0)
		return walk_add(w, HOP_ENDS, "neighbour", walk_ask_agent(w),
				"%s is at %s here, but the node has %s", ip, mac, w->mac);
	text_copy(w->mac, sizeof(w->mac), mac);
	return true;
}

bool walk_fdb(struct walk *w)
{
	struct fact f;

	if (!walk_fact(w, "fdb/to", &f))
		return true;
	if (strcmp(f.value, "none") == 0)
		return walk_add(w, HOP_ENDS, "FDB", walk_ask_agent(w),
				"%s does not know which node has %s", w->dev, w->mac);
	if (w->node[0] && strcmp(f.value, w->node) != 0)
		return walk_add(w, HOP_ENDS, "FDB", walk_ask_agent(w),
				"%s sends the packet to %s, but the pod is on %s", w->dev, f.value,
				w->node);
	return true;
}

/* ---- encryption ---- */

bool walk_handshake(struct walk *w)
{
	struct fact f;
	struct ip at;

	if (w->encrypted && w->to_place == PLACE_PEER && walk_was_probed(w))
		return walk_add(w, HOP_OK, "clear", "",
				"packets to the addresses of nodes are not encrypted");
	if (walk_is(w, "endpoint-of/to", "none"))
		return walk_add(w, HOP_ENDS, "peer", walk_ask_agent(w),
				"%s has no peer for %s, so packets to it are dropped", w->overlay,
				w->subnet);
	if (!walk_fact(w, "handshake/to", &f) || !fact_has(&f, "session"))
		return true;
	at = fact_ip(&f, "at");
	return walk_add(w, HOP_OK, "handshake", "", "with %s, %u s ago: packets are encrypted%s",
			w->node, (unsigned)fact_number(&f, "session"),
			wg_peer_is_relay_address(&at) ? ", and go through the relay" : "");
}
