/* SPDX-License-Identifier: Apache-2.0 */
/* Collects addresses, default routes, and the routes that the kernel chooses for pods and other
 * nodes. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/node/link_list.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/route.h"
#include "os/file.h"
#include "os/kernel/route_query.h"
#include "wire/nl/ifaces.h"
#include "wire/nl/rt.h"
#include "wire/proc_net.h"

#define LIMIT_ADDRS	512
#define LIMIT_WAY_KINDS 16

/* The properties by which routes to peers are grouped. The struct has no padding, so memcmp() can
 * compare it. */
struct way_kind {
	int error;
	uint32_t table, oif, is_direct;
};

struct routing {
	struct text *facts;
	const struct links *links;
	struct nlsock *s;
	size_t n_addrs, n_defaults, n_ways;

	struct {
		uint32_t ifindex;
		struct cidr cidr;
		bool dynamic;
	} addrs[LIMIT_ADDRS];

	struct {
		uint32_t ifindex, metric;
	} best; /* the default route that the kernel prefers */
};

/* ---- addresses ---- */

static int on_addr(void *arg, const struct nl_msg *m)
{
	struct routing *r = arg;
	const struct iface *iface;
	struct iface_addr addr;
	uint32_t ifindex;

	if (nl_ifaces_addr(m, &ifindex, &addr) != 0 || !ip_is_v4(&addr.cidr.ip))
		return 0;
	iface = links_find(r->links, ifindex);
	if (!iface || iface->inward || r->n_addrs == LIMIT_ADDRS)
		return 0;
	r->addrs[r->n_addrs].ifindex = ifindex;
	r->addrs[r->n_addrs].cidr = addr.cidr;
	r->addrs[r->n_addrs++].dynamic = !addr.permanent;
	return 0;
}

static bool is_own(const struct routing *r, const struct ip *ip)
{
	for (size_t i = 0; i < r->n_addrs; i++) {
		if (ip_eq(&r->addrs[i].cidr.ip, ip))
			return true;
	}
	return false;
}

/* Adds the interface's rp_filter. That setting drops incoming packets whose replies would leave by
 * another interface. */
static void add_filter(const struct routing *r, uint32_t ifindex)
{
	char name[FACT_NAME_SIZE];

	snprintf(name, sizeof(name), "/proc/sys/net/ipv4/conf/%s/rp_filter",
		 links_name(r->links, ifindex));
	collect_file(r->facts, name);
}

/* Adds a fact about an address, such as "on wlan0 dynamic neighbours by eth0". "neighbours by"
 * names the interface through which this node sends to the address's network. */
static void add_addr(struct routing *r, size_t i)
{
	const struct cidr *cidr = &r->addrs[i].cidr, network = cidr_masked(cidr);
	const struct iface *iface = links_find(r->links, r->addrs[i].ifindex);
	struct ip neighbour = ip_add(&network.ip, 1);
	char name[FACT_NAME_SIZE], buf[CIDR_STRLEN], value[80];
	struct text t = TEXT(value);
	struct nl_route route = {0};

	while (is_own(r, &neighbour))
		neighbour = ip_add(&neighbour, 1);
	text_add(&t, "on %s%s", links_name(r->links, r->addrs[i].ifindex),
		 r->addrs[i].dynamic ? " dynamic" : "");
	if (iface && iface->running && cidr_contains(cidr, &neighbour))
		route = route_to(&neighbour);
	if (route.oif)
		text_add(&t, " neighbours by %s", links_name(r->links, route.oif));
	snprintf(name, sizeof(name), "addr/%s", cidr_format(cidr, buf));
	facts_add(r->facts, name, "%s", value);
	if (route.oif && route.oif != r->addrs[i].ifindex)
		add_filter(r, r->addrs[i].ifindex);
}

/* ---- routes ---- */

static void add_default(struct routing *r, const struct host_route *route)
{
	char name[FACT_NAME_SIZE];

	snprintf(name, sizeof(name), "default-route/%s", links_name(r->links, route->ifindex));
	facts_add(r->facts, name, "metric %u", route->metric);
	if (!r->n_defaults || route->metric < r->best.metric) {
		r->best.ifindex = route->ifindex;
		r->best.metric = route->metric;
	}
	r->n_defaults++;
}

static int on_route(void *arg, const struct nl_msg *m)
{
	struct routing *r = arg;
	struct host_route route;
	struct nl_bytes hops;

	if (nl_ifaces_route(m, &route, &hops) != 0 || !route.unicast || !ip_is_v4(&route.dst.ip))
		return 0;
	if (route.dst.len == 0)
		add_default(r, &route);
	return 0;
}

/* If the best default route's interface has no carrier, queries which interface the kernel really
 * uses. A host can be configured to skip routes without a carrier. */
static void pass_over_dead(struct routing *r)
{
	const struct ip far = route_far();
	const struct iface *iface = links_find(r->links, r->best.ifindex);

	if (iface && !iface->running && route_to(&far).oif)
		r->best.ifindex = route_to(&far).oif;
}

/* Adds the sysctls of the interface by which packets leave the node. */
static void add_uplink(const struct routing *r)
{
	const char *name = links_name(r->links, r->best.ifindex);
	const char *to_nodes = pod_network()->of[IPV6].uplink;

	facts_add(r->facts, "uplink", "%s", r->n_defaults ? name : "none");
	if (r->n_defaults)
		collect_file(r->facts, FACT_NAME("/proc/sys/net/ipv4/conf/%s/forwarding", name));
	if (r->n_defaults || to_nodes[0])
		collect_file(r->facts, FACT_NAME("/proc/sys/net/ipv6/conf/%s/disable_ipv6",
						 to_nodes[0] ? to_nodes : name));
}

/* ---- pods and other nodes ---- */

/* Adds the route of a packet as the fact "way/TO" or "way/TO/from/FROM". */
static void add_way(struct routing *r, const struct nl_lookup_packet *p,
		    const struct pod_network_peer *node)
{
	const struct route_lookup route = route_query(r->s, p);
	char name[FACT_NAME_SIZE], value[FACT_VALUE_SIZE], buf[CIDR_STRLEN];
	struct text n = TEXT(name), v = TEXT(value);

	text_add(&n, "way/%s", ip_format(&p->to, buf));
	if (ip_is_set(&p->from))
		text_add(&n, "/from/%s", ip_format(&p->from, buf));
	route_lookup_format(&route, strerror((int)route.error), &v);
	if (cidr_contains(&node->subnet, &p->to))
		text_add(&v, " subnet %s", cidr_format(&node->subnet, buf));
	if (ip_is_set(&node->ip))
		text_add(&v, " node %s", ip_format(&node->ip, buf));
	facts_add(r->facts, name, "%s", value);
	r->n_ways++;
}

/* Looks up the route to each peer, or with `to_pods` to each peer's pods. Adds one fact for each
 * different result, so a large cluster has no more facts than a small one. */
static void add_ways_to_peers(struct routing *r, const struct pod_network_family *net, bool to_pods)
{
	const struct ip gateway = ip_add(&net->subnet.ip, 1);
	/* Use a source address in the pod subnet, so that routing rules for pod traffic apply. */
	struct nl_lookup_packet p = {
		.from = to_pods && route_link_with(&gateway) ? gateway : (struct ip){{0}}};
	struct way_kind seen[LIMIT_WAY_KINDS];
	size_t n = 0;

	for (size_t i = 0; i < net->n_peers && n < LIMIT_WAY_KINDS; i++) {
		const struct pod_network_peer *peer = &net->peers[i];
		struct nl_route route;
		size_t k = 0;

		p.to = to_pods ? ip_add(&peer->subnet.ip, 2) : peer->ip;
		seen[n].error = route_ask(&p, &route);
		seen[n].table = route.table;
		seen[n].oif = route.oif;
		seen[n].is_direct = !ip_is_set(&route.via) || ip_eq(&route.via, &peer->ip);
		while (memcmp(&seen[k], &seen[n], sizeof(*seen)) != 0)
			k++;
		if (k < n)
			continue;
		add_way(r, &p, peer);
		n++;
	}
}

/* Adds the routes to a pod of this node: for a packet without a source, and for replies from the
 * node's own addresses. */
static void add_ways_to_own_pods(struct routing *r, const struct pod_network_family *net)
{
	const struct pod_network_peer own = {.subnet = net->subnet};
	const struct ip pod = ip_add(&net->subnet.ip, 2);

	add_way(r, &(struct nl_lookup_packet){.to = pod}, &own);
	if (!ip_is_v4(&pod)) {
		if (route_link_with(&net->ip))
			add_way(r, &(struct nl_lookup_packet){pod, net->ip}, &own);
		return;
	}
	for (size_t i = 0; i < r->n_addrs; i++) {
		if (r->n_defaults && r->addrs[i].ifindex == r->best.ifindex)
			add_way(r, &(struct nl_lookup_packet){pod, r->addrs[i].cidr.ip}, &own);
	}
}

static void add_ways(struct routing *r)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct pod_network_family *net = &pod_network()->of[v6];

		if (!pod_network()->unrouted)
			add_ways_to_peers(r, net, true);
		add_ways_to_peers(r, net, false);
		if (cidr_is_set(&net->subnet))
			add_ways_to_own_pods(r, net);
	}
	facts_add(r->facts, "way/", "%zu", r->n_ways);
}

/* Adds the number of packets that the kernel's reverse path filter has dropped. */
static void add_filtered(struct text *facts)
{
	const char *const name = "/proc/net/netstat/IPReversePathFilter";
	char text[16384];
	uint64_t n;

	if (file_read("/proc/net/netstat", text, sizeof(text), NULL) == 0 &&
	    proc_net_parse_counter(text, strrchr(name, '/') + 1, &n))
		facts_add(facts, name, "%" PRIu64, n);
	else
		facts_unknown(facts, name, "the kernel does not count them");
}

/* Adds facts about the routes to the peers, and returns their number. Peers with the same value
 * share one fact. A value is "by eth0 mtu 1500", or "by eth1 mtu 1500 to eth0" if this node's
 * address is on another interface than the route. "direct" is appended if packets for the peer's
 * pods take a direct route instead of an overlay. */
static size_t add_peers(struct routing *r, bool v6)
{
	const struct pod_network_family *net = &pod_network()->of[v6];
	const uint32_t home = v6 ? 0 : route_link_with(&net->ip); /* rp_filter is only for IPv4 */
	const char *const first = r->facts->buf + r->facts->len;
	char buf[IP_STRLEN], value[100];
	bool crosses = false;
	size_t n = 0;

	for (size_t i = 0; i < net->n_peers; i++) {
		const struct nl_route route = route_to(&net->peers[i].ip);
		const struct iface *iface = links_find(r->links, route.oif);
		const bool other = home && home != route.oif;
		const char *at = first;
		struct fact known;
		bool is_new = true;

		if (!iface)
			continue;
		snprintf(value, sizeof(value), "by %s mtu %u%s%s%s", iface->name,
			 route.mtu_bytes ? MIN(route.mtu_bytes, iface->mtu_bytes)
					 : iface->mtu_bytes,
			 other ? " to " : "", other ? links_name(r->links, home) : "",
			 pod_network_is_direct(net, i) ? " direct" : "");
		crosses |= other;
		while (is_new && facts_next(&at, "peer/", &known))
			is_new = strcmp(known.value, value) != 0;
		if (is_new)
			facts_add(r->facts, FACT_NAME("peer/%s", ip_format(&net->peers[i].ip, buf)),
				  "%s", value);
		n += is_new;
	}
	if (crosses) {
		add_filter(r, home);
		add_filtered(r->facts);
	}
	return n;
}

/* ---- all ---- */

static int dump(struct routing *r, enum object_kind kind, nlsock_msg_fn *fn)
{
	struct nl_buf b = NL_REQUEST;

	nl_rt_dump(&b, kind, 0, false, nlsock_seq(r->s));
	return nlsock_dump(r->s, &b, fn, r, NULL);
}

void collect_routing(struct text *facts, const struct links *l, struct nlsock *s)
{
	static struct routing r;
	size_t n;

	r.facts = facts;
	r.links = l;
	r.s = s;
	if (dump(&r, OBJECT_ADDR, on_addr) < 0 || dump(&r, OBJECT_ROUTE, on_route) < 0)
		return;
	facts_add(facts, "default-route/", "%zu", r.n_defaults);
	pass_over_dead(&r);
	add_uplink(&r);
	for (size_t i = 0; i < r.n_addrs; i++)
		add_addr(&r, i);
	if (r.n_addrs < LIMIT_ADDRS)
		facts_add(facts, "addr/", "%zu", r.n_addrs);
	add_ways(&r);
	n = add_peers(&r, IPV4);
	facts_end(facts, "peer/", n + add_peers(&r, IPV6), pod_network()->unknown);
}
