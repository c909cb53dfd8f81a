/* SPDX-License-Identifier: Apache-2.0 */
/* Addresses, default routes, and the ways that packets take: the kernel is asked, because rules and
 * tables of other programs have a say, too. Nothing is sent. */
#include <stdio.h>
#include <string.h>

#include "os/doctor/collect.h"
#include "os/doctor/link_list.h"
#include "os/file.h"
#include "wire/envfile.h"
#include "wire/nl/ifaces.h"
#include "wire/nl/link.h"
#include "wire/nl/lookup.h"
#include "wire/nl/rt.h"

#define LIMIT_ADDRS 512
#define LIMIT_PEERS 2048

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

	struct cidr of_peer; /* the subnet of some other node */
	struct ip peers[LIMIT_PEERS];
	size_t n_peers;
	struct ip local; /* the address to which other nodes send */
	struct nl_ours ours;
	struct devmap map;
};

static const struct iface *find(const struct ways *w, uint32_t ifindex)
{
	for (size_t i = 0; i < w->links->n; i++) {
		if (w->links->v[i].iface.ifindex == ifindex)
			return &w->links->v[i].iface;
	}
	return NULL;
}

/* ---- the kernel's choice ---- */

static int on_way(void *arg, const struct nl_msg *m)
{
	return MIN(nl_lookup_route(m, arg), 0);
}

/* `from` NULL = the kernel chooses. False: there is no route. */
static bool ask(const struct ways *w, const struct ip *to, const struct ip *from,
		struct nl_lookup_route *ret)
{
	struct nl_lookup_packet p = {.to = *to};
	uint8_t bytes[128];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack;

	if (from)
		p.from = *from;
	*ret = (struct nl_lookup_route){0};
	return nl_lookup_ask(&b, &p, nlsock_seq(w->s)) &&
	       nlsock_request(w->s, &b, on_way, ret, &ack) == 0 && ret->oif;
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
	struct nl_lookup_route way = {0};

	while (is_own(w, &neighbour))
		neighbour = ip_add(&neighbour, 1);
	text_add(&t, "on %s%s", links_name(w->links, w->addrs[i].ifindex),
		 w->addrs[i].dynamic ? " dynamic" : "");
	if (iface && iface->running && cidr_contains(cidr, &neighbour) &&
	    ask(w, &neighbour, NULL, &way))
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
	else if (route.ours && !cidr_is_set(&w->of_peer))
		w->of_peer = route.dst;
	return 0;
}

/* A host can be told to pass over routes whose link has no carrier. */
static void pass_over_dead(struct ways *w)
{
	/* For documentation only (RFC 5737), so just the default route leads there. */
	const struct ip far = ip_from_v4(0xc0000201);
	const struct iface *iface = find(w, w->best.ifindex);
	struct nl_lookup_route way;

	if (iface && !iface->running && ask(w, &far, NULL, &way))
		w->best.ifindex = way.oif;
}

/* Settings of the link by which packets leave the node. */
static void add_uplink(const struct ways *w)
{
	const char *name = links_name(w->links, w->best.ifindex);
	char path[FACT_NAME_SIZE];

	facts_add(w->facts, "uplink", "%s", w->n_defaults ? name : "none");
	if (!w->n_defaults)
		return;
	snprintf(path, sizeof(path), "/proc/sys/net/ipv4/conf/%s/forwarding", name);
	collect_file(w->facts, path);
	snprintf(path, sizeof(path), "/proc/sys/net/ipv6/conf/%s/disable_ipv6", name);
	collect_file(w->facts, path);
}

/* ---- pods and other nodes ---- */

static void add_way(struct ways *w, const struct ip *to, const struct ip *from)
{
	char name[FACT_NAME_SIZE], buf[IP_STRLEN];
	struct text t = TEXT(name);
	struct nl_lookup_route way;

	text_add(&t, "way/%s", ip_format(to, buf));
	if (from)
		text_add(&t, "/from/%s", ip_format(from, buf));
	if (ask(w, to, from, &way))
		facts_add(w->facts, name, "by %s table %u", links_name(w->links, way.oif),
			  way.table);
	else
		facts_add(w->facts, name, "none");
	w->n_ways++;
}

/* The ways to a pod of this node, to one of another node, and from this node's services to pods. */
static void add_pod_ways(struct ways *w)
{
	struct envfile_previous env = {0};
	char text[4096];
	struct ip pod;

	if (cidr_is_set(&w->of_peer)) {
		pod = ip_add(&w->of_peer.ip, 2);
		add_way(w, &pod, NULL);
	}
	if (file_read("/run/flannel/subnet.env", text, sizeof(text), NULL) == 0)
		envfile_decode_previous(text, strlen(text), &env);
	if (cidr_is_set(&env.subnet)) {
		pod = ip_add(&env.subnet.ip, 2);
		add_way(w, &pod, NULL);
		for (size_t i = 0; i < w->n_addrs; i++) {
			if (w->n_defaults && w->addrs[i].ifindex == w->best.ifindex)
				add_way(w, &pod, &w->addrs[i].cidr.ip);
		}
	}
	facts_add(w->facts, "way/", "%zu", w->n_ways);
}

static int on_fdb(void *arg, const struct nl_msg *m)
{
	struct ways *w = arg;
	struct nl_object o;

	if (nl_rt_decode(m, &w->ours, &o) == 0 && o.object.kind == OBJECT_FDB &&
	    w->n_peers < LIMIT_PEERS)
		w->peers[w->n_peers++] = o.fdb.dst;
	return 0;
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

/* The link where packets from other nodes arrive; 0 = unknown. */
static uint32_t find_home(const struct ways *w)
{
	for (size_t i = 0; i < w->n_addrs; i++) {
		if (ip_eq(&w->addrs[i].cidr.ip, &w->local))
			return w->addrs[i].ifindex;
	}
	return 0;
}

/* "by eth0 mtu 1500"; or "by eth1 mtu 1500 to eth0", if our address is on another link than that to
 * the peer. One peer for each such value is enough. */
static void add_peers(struct ways *w)
{
	const uint32_t home = find_home(w);
	bool other, crosses = false;
	char name[FACT_NAME_SIZE], buf[IP_STRLEN], value[80];
	const struct text before = *w->facts;
	struct fact known;
	struct nl_lookup_route way;
	size_t n = 0;

	for (size_t i = 0; i < w->n_peers; i++) {
		const char *at = before.buf + before.len;
		const struct iface *iface;
		bool is_new = true;

		iface = ask(w, &w->peers[i], NULL, &way) ? find(w, way.oif) : NULL;
		if (!iface)
			continue;
		other = home && home != way.oif;
		snprintf(value, sizeof(value), "by %s mtu %u%s%s", iface->name,
			 way.mtu_bytes ? MIN(way.mtu_bytes, iface->mtu_bytes) : iface->mtu_bytes,
			 other ? " to " : "", other ? links_name(w->links, home) : "");
		crosses |= other;
		while (is_new && facts_next(&at, "peer/", &known))
			is_new = strcmp(known.value, value) != 0;
		snprintf(name, sizeof(name), "peer/%s", ip_format(&w->peers[i], buf));
		if (is_new)
			facts_add(w->facts, name, "%s", value);
		n += is_new;
	}
	facts_add(w->facts, "peer/", "%zu", n);
	if (!crosses)
		return;
	add_filter(w, home);
	add_filtered(w->facts);
}

/* ---- all ---- */

static int dump(struct ways *w, enum object_kind kind, uint32_t ifindex, nlsock_msg_fn *fn)
{
	uint8_t bytes[128];
	struct nl_buf b = NL_BUF(bytes);

	nl_rt_dump(&b, kind, ifindex, false, nlsock_seq(w->s));
	return nlsock_dump(w->s, &b, fn, w, NULL);
}

static void find_peers(struct ways *w)
{
	for (size_t i = 0; i < w->links->n; i++) {
		const struct node_link *l = &w->links->v[i];

		if (l->link.kind != LINK_VXLAN || strncmp(l->iface.name, "flannel", 7) != 0)
			continue;
		w->map = (struct devmap){0};
		w->map.dev[DEV_OVERLAY].ifindex = l->iface.ifindex;
		w->ours = (struct nl_ours){.map = &w->map};
		if (ip_is_v4(&l->link.vxlan.local))
			w->local = l->link.vxlan.local;
		dump(w, OBJECT_FDB, l->iface.ifindex, on_fdb);
	}
}

void links_ways(struct text *facts, const struct links *l, struct nlsock *s)
{
	static struct ways w;

	w.facts = facts;
	w.links = l;
	w.s = s;
	if (dump(&w, OBJECT_ADDR, 0, on_addr) < 0 || dump(&w, OBJECT_ROUTE, 0, on_route) < 0)
		return;
	facts_add(facts, "default-route/", "%zu", w.n_defaults);
	pass_over_dead(&w);
	add_uplink(&w);
	for (size_t i = 0; i < w.n_addrs; i++)
		add_addr(&w, i);
	if (w.n_addrs < LIMIT_ADDRS)
		facts_add(facts, "addr/", "%zu", w.n_addrs);
	add_pod_ways(&w);
	find_peers(&w);
	add_peers(&w);
}
