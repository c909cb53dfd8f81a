/* SPDX-License-Identifier: Apache-2.0 */
/* Addresses, default routes, and the ways that packets take: the kernel is asked, because rules and
 * tables of other programs have a say, too. Nothing is sent. */
#include <stdio.h>
#include <string.h>

#include "os/doctor/collect.h"
#include "os/doctor/link_list.h"
#include "os/doctor/pod_network.h"
#include "os/doctor/route.h"
#include "os/file.h"
#include "wire/nl/ifaces.h"
#include "wire/nl/rt.h"

#define LIMIT_ADDRS 512

struct ways {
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

static const struct iface *find(const struct ways *w, uint32_t ifindex)
{
	for (size_t i = 0; i < w->links->n; i++) {
		if (w->links->v[i].iface.ifindex == ifindex)
			return &w->links->v[i].iface;
	}
	return NULL;
}

/* ---- addresses ---- */

static int on_addr(void *arg, const struct nl_msg *m)
{
	struct ways *w = arg;
	const struct iface *iface;
	struct iface_addr addr;
	uint32_t ifindex;

	if (nl_ifaces_addr(m, &ifindex, &addr) != 0 || !ip_is_v4(&addr.cidr.ip))
		return 0;
	iface = find(w, ifindex);
	if (!iface || iface->inward || w->n_addrs == LIMIT_ADDRS)
		return 0;
	w->addrs[w->n_addrs].ifindex = ifindex;
	w->addrs[w->n_addrs].cidr = addr.cidr;
	w->addrs[w->n_addrs++].dynamic = !addr.permanent;
	return 0;
}

static bool is_own(const struct ways *w, const struct ip *ip)
{
	for (size_t i = 0; i < w->n_addrs; i++) {
		if (ip_eq(&w->addrs[i].cidr.ip, ip))
			return true;
	}
	return false;
}

/* Does the kernel drop what arrives on this link, if answers would leave by another one? */
static void add_filter(const struct ways *w, uint32_t ifindex)
{
	char name[FACT_NAME_SIZE];

	snprintf(name, sizeof(name), "/proc/sys/net/ipv4/conf/%s/rp_filter",
		 links_name(w->links, ifindex));
	collect_file(w->facts, name);
}

/* "on wlan0 dynamic neighbours by eth0": the link by which this node sends to that network. */
static void add_addr(struct ways *w, size_t i)
{
	const struct cidr *cidr = &w->addrs[i].cidr, network = cidr_masked(cidr);
	const struct iface *iface = find(w, w->addrs[i].ifindex);
	struct ip neighbour = ip_add(&network.ip, 1);
	char name[FACT_NAME_SIZE], buf[CIDR_STRLEN], value[80];
	struct text t = TEXT(value);
	struct nl_route way = {0};

	while (is_own(w, &neighbour))
		neighbour = ip_add(&neighbour, 1);
	text_add(&t, "on %s%s", links_name(w->links, w->addrs[i].ifindex),
		 w->addrs[i].dynamic ? " dynamic" : "");
	if (iface && iface->running && cidr_contains(cidr, &neighbour))
		way = route_to(&neighbour);
	if (way.oif)
		text_add(&t, " neighbours by %s", links_name(w->links, way.oif));
	snprintf(name, sizeof(name), "addr/%s", cidr_format(cidr, buf));
	facts_add(w->facts, name, "%s", value);
	if (way.oif && way.oif != w->addrs[i].ifindex)
		add_filter(w, w->addrs[i].ifindex);
}

/* ---- routes ---- */

static void add_default(struct ways *w, const struct host_route *route)
{
	char name[FACT_NAME_SIZE];

	snprintf(name, sizeof(name), "default-route/%s", links_name(w->links, route->ifindex));
	facts_add(w->facts, name, "metric %u", route->metric);
	if (!w->n_defaults || route->metric < w->best.metric) {
		w->best.ifindex = route->ifindex;
		w->best.metric = route->metric;
	}
	w->n_defaults++;
}

static int on_route(void *arg, const struct nl_msg *m)
{
	struct ways *w = arg;
	struct host_route route;
	struct nl_bytes hops;

	if (nl_ifaces_route(m, &route, &hops) != 0 || !route.unicast || !ip_is_v4(&route.dst.ip))
		return 0;
	if (route.dst.len == 0)
		add_default(w, &route);
	return 0;
}

/* A host can be told to pass over routes whose link has no carrier. */
static void pass_over_dead(struct ways *w)
{
	const struct ip far = route_far();
	const struct iface *iface = find(w, w->best.ifindex);

	if (iface && !iface->running && route_to(&far).oif)
		w->best.ifindex = route_to(&far).oif;
}

/* Settings of the link by which packets leave the node. */
static void add_uplink(const struct ways *w)
{
	const char *name = links_name(w->links, w->best.ifindex);
	const char *to_nodes = pod_network()->of[IPV6].uplink;

	facts_add(w->facts, "uplink", "%s", w->n_defaults ? name : "none");
	if (w->n_defaults)
		collect_file(w->facts, FACT_NAME("/proc/sys/net/ipv4/conf/%s/forwarding", name));
	if (w->n_defaults || to_nodes[0])
		collect_file(w->facts, FACT_NAME("/proc/sys/net/ipv6/conf/%s/disable_ipv6",
						 to_nodes[0] ? to_nodes : name));
}

/* ---- pods and other nodes ---- */

static void add_way(struct ways *w, const struct ip *to, const struct ip *from)
{
	char name[FACT_NAME_SIZE], buf[IP_STRLEN];
	struct text t = TEXT(name);
	struct nl_route way;

	text_add(&t, "way/%s", ip_format(to, buf));
	if (from)
		text_add(&t, "/from/%s", ip_format(from, buf));
	if (route_ask(&(struct nl_lookup_packet){*to, from ? *from : (struct ip){{0}}}, &way) == 0)
		facts_add(w->facts, name, "by %s table %u", links_name(w->links, way.oif),
			  way.table);
	else
		facts_add(w->facts, name, "none");
	w->n_ways++;
}

/* The ways to a pod of this node, to one of another node, and from this node's services to pods. */
static void add_pod_ways(struct ways *w)
{
	const struct pod_network_family *net = &pod_network()->of[IPV4];
	struct ip pod;

	if (net->n_peers) {
		pod = ip_add(&net->peers[0].subnet.ip, 2);
		add_way(w, &pod, NULL);
	}
	if (cidr_is_set(&net->subnet)) {
		pod = ip_add(&net->subnet.ip, 2);
		add_way(w, &pod, NULL);
		for (size_t i = 0; i < w->n_addrs; i++) {
			if (w->n_defaults && w->addrs[i].ifindex == w->best.ifindex)
				add_way(w, &pod, &w->addrs[i].cidr.ip);
		}
	}
	facts_add(w->facts, "way/", "%zu", w->n_ways);
}

/* The packets that the kernel has dropped because answers would leave by another link. The file has
 * a line of names, then one of values. */
static void add_filtered(struct text *facts)
{
	const char *const name = "/proc/net/netstat/IPReversePathFilter";
	char text[16384], *names, *values, *word, *value, *more, *rest;

	if (file_read("/proc/net/netstat", text, sizeof(text), NULL) != 0)
		text[0] = '\0';
	names = strtok_r(text, "\n", &rest);
	values = strtok_r(NULL, "\n", &rest);
	word = names ? strtok_r(names, " ", &more) : NULL;
	value = values ? strtok_r(values, " ", &rest) : NULL;
	while (word && value && strcmp(word, strrchr(name, '/') + 1) != 0) {
		word = strtok_r(NULL, " ", &more);
		value = strtok_r(NULL, " ", &rest);
	}
	if (word && value)
		facts_add(facts, name, "%s", value);
	else
		facts_unknown(facts, name, "the kernel does not count them");
}

/* "by eth0 mtu 1500"; or "by eth1 mtu 1500 to eth0", if our address is on another link than that to
 * the peer. "direct": packets for its pods go there by a plain route, not through an overlay. One
 * peer for each such value is enough. Returns how many are written. */
static size_t add_peers(struct ways *w, bool v6)
{
	const struct pod_network_family *net = &pod_network()->of[v6];
	const uint32_t home = v6 ? 0 : route_link_with(&net->ip); /* rp_filter is only for IPv4 */
	const char *const first = w->facts->buf + w->facts->len;
	char buf[IP_STRLEN], value[100];
	bool crosses = false;
	size_t n = 0;

	for (size_t i = 0; i < net->n_peers; i++) {
		const struct nl_route way = route_to(&net->peers[i].ip);
		const struct iface *iface = find(w, way.oif);
		const bool other = home && home != way.oif;
		const char *at = first;
		struct fact known;
		bool is_new = true;

		if (!iface)
			continue;
		snprintf(value, sizeof(value), "by %s mtu %u%s%s%s", iface->name,
			 way.mtu_bytes ? MIN(way.mtu_bytes, iface->mtu_bytes) : iface->mtu_bytes,
			 other ? " to " : "", other ? links_name(w->links, home) : "",
			 pod_network_is_direct(net, i) ? " direct" : "");
		crosses |= other;
		while (is_new && facts_next(&at, "peer/", &known))
			is_new = strcmp(known.value, value) != 0;
		if (is_new)
			facts_add(w->facts, FACT_NAME("peer/%s", ip_format(&net->peers[i].ip, buf)),
				  "%s", value);
		n += is_new;
	}
	if (crosses) {
		add_filter(w, home);
		add_filtered(w->facts);
	}
	return n;
}

/* ---- all ---- */

static int dump(struct ways *w, enum object_kind kind, nlsock_msg_fn *fn)
{
	uint8_t bytes[128];
	struct nl_buf b = NL_BUF(bytes);

	nl_rt_dump(&b, kind, 0, false, nlsock_seq(w->s));
	return nlsock_dump(w->s, &b, fn, w, NULL);
}

void links_ways(struct text *facts, const struct links *l, struct nlsock *s)
{
	static struct ways w;
	size_t n;

	w.facts = facts;
	w.links = l;
	w.s = s;
	if (dump(&w, OBJECT_ADDR, on_addr) < 0 || dump(&w, OBJECT_ROUTE, on_route) < 0)
		return;
	facts_add(facts, "default-route/", "%zu", w.n_defaults);
	pass_over_dead(&w);
	add_uplink(&w);
	for (size_t i = 0; i < w.n_addrs; i++)
		add_addr(&w, i);
	if (w.n_addrs < LIMIT_ADDRS)
		facts_add(facts, "addr/", "%zu", w.n_addrs);
	add_pod_ways(&w);
	n = add_peers(&w, IPV4);
	facts_end(facts, "peer/", n + add_peers(&w, IPV6), pod_network()->unknown);
}
