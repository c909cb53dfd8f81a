/* SPDX-License-Identifier: Apache-2.0 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "os/file.h"
#include "os/kernel/impl.h"
#include "wire/nl/ifaces.h"
#include "wire/nl/lookup.h"
#include "wire/nl/pod.h"
#include "wire/nl/rule.h"

/* The most addresses of a network to look up. Several are tried, because some may be the host's
 * own. */
#define SAMPLES_MAX 64
#define KEPT_MAX    1024 /* the most routes in struct kept_routes, which then take 64 kB */

struct found_addr {
	uint32_t ifindex;
	struct iface_addr addr;
};

struct found {
	struct arena *arena;
	struct iface *ifaces;
	size_t n, room;
	struct found_addr *addrs;
	size_t n_addrs, addrs_room;
	struct host_route *routes;
	size_t n_routes, n_routes4, routes_room; /* the first n_routes4 routes are IPv4 */
	bool wants_others;
	struct host_route *others;
	size_t n_others, others_room;
	struct ifaces *ret;
};

static int on_link(void *arg, const struct nl_msg *m)
{
	struct found *f = arg;
	struct iface iface;
	int r = nl_ifaces_iface(m, &iface);

	if (r != 0 || f->n == LIMIT_IFACES)
		return MIN(r, 0);
	f->ifaces = arena_room(f->arena, f->ifaces, f->n, &f->room, sizeof(iface));
	f->ifaces[f->n++] = iface;
	return 0;
}

static int by_index(const void *a, const void *b)
{
	const struct iface *x = a, *y = b;

	return x->ifindex < y->ifindex ? -1 : x->ifindex > y->ifindex;
}

static struct iface *find_iface(struct found *f, uint32_t ifindex)
{
	struct iface key = {.ifindex = ifindex};

	return f->n ? bsearch(&key, f->ifaces, f->n, sizeof(key), by_index) : NULL;
}

static int on_addr(void *arg, const struct nl_msg *m)
{
	struct found *f = arg;
	struct found_addr found;
	struct iface *iface;
	int r = nl_ifaces_addr(m, &found.ifindex, &found.addr);

	if (r != 0)
		return MIN(r, 0);
	iface = find_iface(f, found.ifindex);
	if (!iface || f->n_addrs == LIMIT_IFACE_ADDRS)
		return 0;
	f->addrs = arena_room(f->arena, f->addrs, f->n_addrs, &f->addrs_room, sizeof(found));
	f->addrs[f->n_addrs++] = found;
	iface->n_addrs++;
	return 0;
}

/* Gives each link its addresses, in the order in which the kernel has listed the addresses. */
static void assign_addrs(struct found *f)
{
	struct iface_addr *all = arena_array(f->arena, struct iface_addr, f->n_addrs);
	size_t at = 0;

	for (size_t i = 0; i < f->n; i++) {
		f->ifaces[i].addrs = all + at;
		at += f->ifaces[i].n_addrs;
		f->ifaces[i].n_addrs = 0;
	}
	for (size_t i = 0; i < f->n_addrs; i++) {
		struct iface *iface = find_iface(f, f->addrs[i].ifindex);

		all[(size_t)(iface->addrs - all) + iface->n_addrs++] = f->addrs[i].addr;
	}
}

/* Adds a route of the main table. It skips routes through the overlay, which never lead to a host.
 * It also skips our own routes, except on links such as WireGuard, where the routes show which peer
 * gets a packet (core/choose/segment.h). */
static void add_route(struct found *f, const struct host_route *route)
{
	const struct iface *iface = find_iface(f, route->ifindex);

	if ((iface && iface->overlay) || (route->ours && !(iface && iface->by_address)))
		return;
	/* Beyond the limit, only default routes are added, because default routes matter most. */
	if (f->n_routes >= LIMIT_HOST_ROUTES && route->dst.len > 0) {
		f->ret->routes_cut = true;
		return;
	}
	f->routes = arena_room(f->arena, f->routes, f->n_routes, &f->routes_room, sizeof(*route));
	f->routes[f->n_routes++] = *route;
}

/* Adds an entry to `others`. An interrupted dump leaves duplicates, which do no harm. */
static void add_other(struct found *f, const struct host_route *route)
{
	if (f->n_others == LIMIT_HOST_ROUTES)
		return;
	f->others = arena_room(f->arena, f->others, f->n_others, &f->others_room, sizeof(*route));
	f->others[f->n_others++] = *route;
}

static int on_rule(void *arg, const struct nl_msg *m)
{
	struct nl_rule rule;

	if (nl_rule_decode(m, &rule) == 0 && cidr_is_set(&rule.to))
		add_other(arg, &(struct host_route){.dst = cidr_masked(&rule.to)});
	return 0;
}

/* Adds the destinations of the routing rules. A kernel without policy routing has none. */
static void collect_rules(struct os *os, struct found *f)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct nl_buf b = kernel_tx(os);

		nl_rule_dump(&b, v6, nlsock_seq(&os->request));
		(void)nlsock_dump(&os->request, &b, on_rule, f, &(struct err){0});
	}
}

static int on_route(void *arg, const struct nl_msg *m)
{
	struct found *f = arg;
	struct host_route route;
	struct nl_bytes hops;
	struct iface *iface;
	int r = nl_ifaces_route(m, &route, &hops);

	if (r > 0 && f->wants_others && nl_ifaces_other_route(m, &route) == 0)
		add_other(f, &route);
	if (r != 0)
		return MIN(r, 0);
	iface = route.advertised ? find_iface(f, route.ifindex) : NULL;
	if (iface)
		iface->advertised = true;
	if (!route.one_of_several)
		add_route(f, &route);
	while (nl_route_hop(&hops, &route.ifindex, &(struct ip){0}))
		add_route(f, &route);
	return 0;
}

enum part {
	PART_LINKS,
	PART_ADDRS,
	PART_ROUTES,
	PART_ROUTES6,
};

/* Discards the partial results of an interrupted dump of `part`. */
static void forget(struct found *f, enum part part)
{
	if (part == PART_LINKS)
		f->n = 0;
	for (size_t i = 0; part == PART_ADDRS && i < f->n; i++)
		f->ifaces[i].n_addrs = 0;
	if (part == PART_ADDRS)
		f->n_addrs = 0;
	if (part == PART_ROUTES)
		f->n_routes = f->n_routes4 = 0;
	if (part == PART_ROUTES6)
		f->n_routes = f->n_routes4;
	for (size_t i = 0; part == PART_ROUTES6 && i < f->n; i++)
		f->ifaces[i].advertised = false;
}

static int collect(struct os *os, struct found *f, enum part part, struct err *err)
{
	static nlsock_msg_fn *const fns[] = {on_link, on_addr, on_route, on_route};
	int r = NLSOCK_INTERRUPTED;

	for (unsigned i = 0; r == NLSOCK_INTERRUPTED && i < LIMIT_DUMP_TRIES; i++) {
		struct nl_buf b = kernel_tx(os);
		uint32_t seq = nlsock_seq(&os->request);

		if (part == PART_LINKS)
			nl_link_dump(&b, seq);
		else if (part != PART_ADDRS && f->wants_others)
			/* Dumps the routes of all tables. */
			nl_pod_dump_routes(&b, part == PART_ROUTES6, seq);
		else
			nl_rt_dump(&b, part == PART_ADDRS ? OBJECT_ADDR : OBJECT_ROUTE, 0,
				   part == PART_ROUTES6, seq);
		forget(f, part);
		r = nlsock_dump(&os->request, &b, fns[part], f, err);
	}
	if (r == NLSOCK_INTERRUPTED)
		return err_set(err, -EAGAIN, "interfaces keep changing while they are listed");
	return r < 0 ? err_wrap(err, r, "cannot list the host's interfaces") : 0;
}

static void keep_routes(struct kept_routes *k, const struct found *f)
{
	if (f->n_routes + f->n_others > KEPT_MAX)
		return;
	k->v = MUST(reallocarray(k->v, f->n_routes + f->n_others + 1, sizeof(*k->v)));
	for (k->n_routes = 0; k->n_routes < f->n_routes; k->n_routes++)
		k->v[k->n_routes] = f->routes[k->n_routes];
	for (k->n_others = 0; k->n_others < f->n_others; k->n_others++)
		k->v[k->n_routes + k->n_others] = f->others[k->n_others];
	k->with_others = f->wants_others;
	k->valid = true;
}

static int collect_routes4(struct os *os, struct found *f, struct err *err)
{
	struct kept_routes *k = &os->kept_routes;
	int r;

	if (k->valid && k->with_others == f->wants_others && !kernel_watch_has_news(os)) {
		for (size_t i = 0; i < k->n_routes; i++)
			add_route(f, &k->v[i]);
		for (size_t i = 0; i < k->n_others; i++)
			add_other(f, &k->v[k->n_routes + i]);
		return 0;
	}
	k->valid = false;
	r = collect(os, f, PART_ROUTES, err);
	if (r == 0)
		keep_routes(k, f);
	return r;
}

/* Returns whether bridged packets pass the firewall. Without br_netfilter the sysctl is missing,
 * and the result is false. */
static bool is_filtered(const char *family)
{
	return file_is_on("/proc/sys/net/bridge/bridge-nf-call-%s", family);
}

bool kernel_ifaces_filtered(const struct os *os)
{
	return (cidr_is_set(&os->names.networks[IPV4]) && is_filtered("iptables")) ||
	       (cidr_is_set(&os->names.networks[IPV6]) && is_filtered("ip6tables"));
}

static uint32_t count_unfiltered_ports(const struct os *os, const struct found *f)
{
	const uint32_t bridge = os->map.dev[DEV_BRIDGE].ifindex;
	uint32_t n = 0;

	if (!bridge || (is_filtered("iptables") &&
			(!cidr_is_set(&os->names.networks[1]) || is_filtered("ip6tables"))))
		return 0;
	/* Counts only ports with a carrier. During CNI ADD, a port has no carrier until the plugin
	 * has isolated the port. */
	for (const struct iface *i = f->ifaces; i < f->ifaces + f->n; i++)
		n += i->master == bridge && i->running && !i->isolated && !i->routed;
	return n;
}

static uint32_t count_blocked_ports(const struct os *os, const struct found *f)
{
	const uint32_t bridge = os->map.dev[DEV_BRIDGE].ifindex;
	uint32_t n = 0;

	if (!bridge || !kernel_ifaces_filtered(os))
		return 0;
	for (const struct iface *i = f->ifaces; i < f->ifaces + f->n; i++)
		n += i->master == bridge && i->isolated && i->container && !i->routed;
	return n;
}

/* Stores the interface and source address of the route to `to`. A missing route is not an error. */
static void find_reach(struct os *os, const struct ip *to, struct ifaces *ifaces)
{
	struct nl_route reach;

	if (nlsock_route(&os->request, &(struct nl_lookup_packet){.to = *to}, &reach) < 0)
		return;
	ifaces->reach_ifindex = reach.oif;
	ifaces->reach_src = reach.src;
}

int kernel_ifaces(struct os *os, const struct ip *reach, struct arena *a, struct ifaces *ret_ifaces,
		  struct err *err)
{
	struct ifaces ifaces = {0};
	struct found f = {.arena = a, .wants_others = os->names.host_routes, .ret = &ifaces};
	int r = kernel_roles(os, err);

	/* The interface dump below is at least as recent as this lookup. */
	os->seen[DEV_UPLINK] = os->link[DEV_UPLINK];
	if (r == 0)
		r = collect(os, &f, PART_LINKS, err);
	if (r == 0 && f.n > 1)
		qsort(f.ifaces, f.n, sizeof(*f.ifaces), by_index);
	if (r == 0)
		r = collect(os, &f, PART_ADDRS, err);
	if (r == 0)
		assign_addrs(&f);
	if (r == 0)
		r = collect_routes4(os, &f, err);
	f.n_routes4 = f.n_routes;
	/* Ignores errors, because a kernel without IPv6 may refuse the dump of IPv6 routes. */
	if (r == 0)
		(void)collect(os, &f, PART_ROUTES6, NULL);
	if (r < 0)
		return r;
	if (f.wants_others)
		collect_rules(os, &f);
	if (ip_is_set(reach))
		find_reach(os, reach, &ifaces);
	ifaces.n_unfiltered_ports = count_unfiltered_ports(os, &f);
	ifaces.n_blocked_ports = count_blocked_ports(os, &f);
	ifaces.tunnel[0] = os->link[DEV_OVERLAY].link.kind == LINK_IPIP
				   ? os->link[DEV_OVERLAY].link.ipip.local
				   : os->link[DEV_OVERLAY].link.vxlan.local;
	ifaces.tunnel[1] = os->link[DEV_OVERLAY6].link.vxlan.local;
	ifaces.ifaces = f.ifaces;
	ifaces.n_ifaces = f.n;
	ifaces.routes = f.routes;
	ifaces.n_routes = f.n_routes;
	ifaces.others = f.others;
	ifaces.n_others = f.n_others;
	*ret_ifaces = ifaces;
	return 0;
}

static int on_path(void *arg, const struct nl_msg *m)
{
	struct nl_bytes hops;

	if (nl_ifaces_route(m, arg, &hops) != 0)
		(void)nl_ifaces_other_route(m, arg);
	return 0;
}

void kernel_ifaces_segment(struct os *os, uint32_t ifindex, struct segment *s)
{
	for (size_t i = 0; i < s->n && !s->of_pods; i++) {
		struct ip ip = {0};

		if (s->any_route && s->routes[i].on_link)
			continue;
		for (unsigned n = 0; n < SAMPLES_MAX && segment_sample(s, i, &ip); n++) {
			struct nl_buf b = kernel_tx(os);
			struct host_route path = {0};
			struct nl_ack ack;

			nl_lookup_ask(&b,
				      &(struct nl_lookup_packet){.to = ip,
								 .oif = s->any_route ? ifindex : 0,
								 .match = true},
				      nlsock_seq(&os->request));
			/* Stops at the first conclusive lookup. An error means that there is no
			 * route. A route type other than unicast means that the address is local,
			 * so the next address is tried. */
			if (nlsock_request(&os->request, &b, on_path, &path, &ack) < 0 ||
			    path.unicast) {
				s->routes[i].on_link = path.on_link && path.ifindex == ifindex;
				break;
			}
		}
	}
}
