/* SPDX-License-Identifier: Apache-2.0 */
#include "core/choose/uplink.h"

#include <string.h>

#include "core/choose/mtu.h"
#include "core/choose/segment.h"

/* One attempt to find the uplink. Each try_*() function writes the reason for a failure to
 * `why`. */
struct lookup {
	const struct uplink_flags *flags;
	const struct ifaces *ifaces;
	bool wanted[IPV__COUNT]; /* families that the interface must have */
	struct text *why;
	const struct iface *found;
	const struct iface *routed;   /* the interface that the routes select; NULL = none */
	bool by_default;	      /* the interface was chosen without any flag */
	struct ip ip[IPV__COUNT];     /* the address that a flag gives; unset = choose an address */
	struct ip source[IPV__COUNT]; /* the preferred source address of the default route */
};

static const struct iface *find_by_index(const struct ifaces *f, uint32_t ifindex)
{
	for (size_t i = 0; ifindex > 0 && i < f->n_ifaces; i++)
		if (f->ifaces[i].ifindex == ifindex)
			return &f->ifaces[i];
	return NULL;
}

static const struct iface *find_by_name(const struct ifaces *f, const char *name)
{
	for (size_t i = 0; i < f->n_ifaces; i++)
		if (strcmp(f->ifaces[i].name, name) == 0)
			return &f->ifaces[i];
	return NULL;
}

static const struct iface *find_by_ip(const struct ifaces *f, const struct ip *ip)
{
	for (size_t i = 0; i < f->n_ifaces; i++)
		for (size_t j = 0; j < f->ifaces[i].n_addrs; j++)
			if (ip_eq(&f->ifaces[i].addrs[j].cidr.ip, ip))
				return &f->ifaces[i];
	return NULL;
}

static bool carries_pods(const struct uplink_flags *p, const struct iface *iface)
{
	for (size_t i = 0; i < iface->n_addrs; i++) {
		if (cidr_contains(&p->pods[0], &iface->addrs[i].cidr.ip) ||
		    cidr_contains(&p->pods[1], &iface->addrs[i].cidr.ip))
			return true;
	}
	return iface->overlay;
}

/* Returns whether the interface can be the uplink at all. If not, writes the reason to `why`. */
static bool is_candidate(const struct lookup *l, const struct iface *iface, struct text *why)
{
	const struct iface *master = iface->port ? find_by_index(l->ifaces, iface->master) : NULL;

	if (iface->port)
		text_add(why, "%s is a port of %s, which has the addresses", iface->name,
			 master ? master->name : "another interface");
	else if (carries_pods(l->flags, iface))
		text_add(why, "%s belongs to the pods' network", iface->name);
	else if (!iface->up)
		text_add(why, "%s is down", iface->name);
	else
		return true;
	return false;
}

static void fix_ip(struct lookup *l, const struct ip *ip)
{
	l->ip[!ip_is_v4(ip)] = *ip;
}

struct pattern {
	const struct uplink_flags *flags;
	size_t i;
};

static bool matches(void *arg, const struct ip *ip)
{
	const struct pattern *pattern = arg;
	char text[IP_STRLEN];

	return pattern->flags->match(pattern->flags->match_arg, pattern->i, ip_format(ip, text));
}

/* Chooses an address of the interface. The address must match the --iface-regex with the index
 * `regex`, unless that is SIZE_MAX. */
static const struct iface_addr *best_addr(const struct lookup *l, const struct iface *iface,
					  bool v4, size_t regex)
{
	const struct uplink_flags *p = l->flags;
	struct pattern pattern = {p, regex};
	struct address_hints hints = {.source = l->source[!v4], .internal = p->internal[!v4]};

	memcpy(hints.known, p->known[!v4], sizeof(hints.known));
	if (p->last && strcmp(p->last->name, iface->name) == 0)
		hints.last = (struct cidr){p->last->ip[!v4], p->last->len[!v4]};
	return address_choose(iface, v4, &hints, regex == SIZE_MAX ? NULL : matches, &pattern);
}

/* Uses --public-ipv6 if the chosen interface has it. Fails if another interface has it. */
static bool try_public_ip6(struct lookup *l)
{
	const struct ip *ip = &l->flags->public_ip[IPV6];
	const struct iface *other = find_by_ip(l->ifaces, ip);
	char buf[IP_STRLEN];

	if (!l->wanted[IPV6] || !ip_is_set(ip) || !other)
		return true;
	if (other != l->found) {
		text_add(
			l->why,
			"it is on %s, but --public-ipv6 %s is on %s: both must be on one interface",
			l->found->name, ip_format(ip, buf), other->name);
		return false;
	}
	l->ip[IPV6] = *ip;
	return true;
}

static bool try_iface(struct lookup *l, const char *wanted)
{
	struct ip ip;

	if (ip_parse(wanted, &ip)) {
		l->found = find_by_ip(l->ifaces, &ip);
		if (!l->found) {
			text_add(l->why, "no interface has this address");
			return false;
		}
		fix_ip(l, &ip);
		return try_public_ip6(l);
	}
	l->found = find_by_name(l->ifaces, wanted);
	if (!l->found)
		text_add(l->why, "no such interface");
	return l->found != NULL;
}

/* Matches an expression against the addresses of all interfaces, and then against their names. With
 * dual-stack, an IPv4 and an IPv6 address must match. */
static bool try_regex(struct lookup *l, size_t regex)
{
	const struct uplink_flags *p = l->flags;
	char unsaid[100];

	for (size_t i = 0; i < l->ifaces->n_ifaces; i++) {
		const struct iface *iface = &l->ifaces->ifaces[i];
		const struct iface_addr *v4, *v6;

		/* An expression such as `10\.` means the hosts' network, not the pods'. */
		if (!is_candidate(l, iface, &TEXT(unsaid)))
			continue;
		v4 = best_addr(l, iface, true, regex);
		v6 = best_addr(l, iface, false, regex);
		if ((l->wanted[IPV4] && !v4) || (l->wanted[IPV6] && !v6))
			continue;
		l->found = iface;
		if (v4)
			l->ip[IPV4] = v4->cidr.ip;
		if (v6)
			l->ip[IPV6] = v6->cidr.ip;
		return true;
	}
	for (size_t i = 0; i < l->ifaces->n_ifaces; i++) {
		if (p->match(p->match_arg, regex, l->ifaces->ifaces[i].name) &&
		    is_candidate(l, &l->ifaces->ifaces[i], &TEXT(unsaid))) {
			l->found = &l->ifaces->ifaces[i];
			return true;
		}
	}
	text_add(l->why, "matches no address and no name");
	return false;
}

static bool try_can_reach(struct lookup *l)
{
	const struct ip *source = &l->ifaces->reach_src;

	l->found = find_by_index(l->ifaces, l->ifaces->reach_ifindex);
	if (!l->found) {
		text_add(l->why, "the kernel has no route there");
		return false;
	}
	l->source[!ip_is_v4(source)] = *source;
	return true;
}

/* Returns the first usable default route with the lowest metric. */
static const struct host_route *find_default(struct lookup *l, bool v4, struct text *why_not)
{
	const struct ifaces *f = l->ifaces;
	const struct host_route *best = NULL;

	for (size_t i = 0; i < f->n_routes; i++) {
		const struct host_route *r = &f->routes[i];
		const struct iface *iface;

		if (r->dst.len > 0 || !r->unicast || ip_is_v4(&r->dst.ip) != v4 ||
		    (best && best->metric <= r->metric))
			continue;
		iface = find_by_index(f, r->ifindex);
		if (iface && is_candidate(l, iface, why_not))
			best = r;
	}
	return best;
}

/* Returns whether all next hops of the route use the same interface. */
static bool is_one_way(const struct ifaces *f, const struct host_route *route)
{
	for (size_t i = 0; route->one_of_several && i < f->n_routes; i++) {
		const struct host_route *r = &f->routes[i];

		if (r->one_of_several && cidr_eq(&r->dst, &route->dst) &&
		    r->metric == route->metric && r->ifindex != route->ifindex)
			return false;
	}
	return true;
}

/* Chooses the default route's interface. If only one family has such a route, both use it. */
static bool try_default_route(struct lookup *l)
{
	char buf[200] = "";
	struct text why_not = TEXT(buf);
	const struct host_route *v4 = l->wanted[IPV4] ? find_default(l, true, &why_not) : NULL;
	const struct host_route *v6 = l->wanted[IPV6] ? find_default(l, false, &why_not) : NULL;

	if (!v4 && !v6) {
		text_add(l->why, buf[0] ? "it cannot be used: %s" : "there is none in table main%s",
			 buf);
		return false;
	}
	if ((v4 && !is_one_way(l->ifaces, v4)) || (!v4 && !is_one_way(l->ifaces, v6))) {
		text_add(l->why, "it leads through several interfaces: choose one with --iface");
		return false;
	}
	l->found = find_by_index(l->ifaces, v4 ? v4->ifindex : v6->ifindex);
	if (v4 && v6 && v4->ifindex != v6->ifindex) {
		text_add(l->why, "IPv4 uses %s, but IPv6 uses %s: choose one for both with --iface",
			 l->found->name, find_by_index(l->ifaces, v6->ifindex)->name);
		return false;
	}
	if (v4)
		l->source[0] = v4->src;
	if (v6)
		l->source[1] = v6->src;
	return true;
}

/* Returns whether the address is usable. Every interface has a link-local IPv6 address, but peers
 * refuse such an address, because it is not valid on their links. */
static bool will_do(const struct lookup *l, const struct iface_addr *best, bool v4)
{
	return best && (v4 || ip_is_global_unicast(&best->cidr.ip) ||
			ip_is_set(&l->flags->public_ip[IPV6]));
}

/* Chooses the addresses that are not given. Returns false if the interface is unsuitable. */
static bool complete(struct lookup *l)
{
	if (!is_candidate(l, l->found, l->why))
		return false;
	for (int v4 = 1; v4 >= 0; v4--) {
		struct ip *ip = &l->ip[!v4];
		const struct iface_addr *best = best_addr(l, l->found, v4, SIZE_MAX);

		if (!l->wanted[!v4] || ip_is_set(ip))
			continue;
		if (!will_do(l, best, v4)) {
			text_add(l->why, "%s has no usable IPv%d address", l->found->name,
				 v4 ? 4 : 6);
			return false;
		}
		*ip = best->cidr.ip;
	}
	if (l->found->mtu_bytes == 0) {
		text_add(l->why, "%s has no MTU", l->found->name);
		return false;
	}
	return true;
}

static void list_advertised(const struct ifaces *f, struct uplink *u)
{
	size_t n = 0;

	for (size_t i = 0; i < f->n_ifaces && n < UPLINK_ADVERTISED_MAX; i++) {
		if (f->ifaces[i].advertised)
			text_copy(u->advertised[n++], LINK_NAME_SIZE, f->ifaces[i].name);
	}
}

static uint8_t prefix_len(const struct iface *iface, const struct ip *ip)
{
	for (size_t i = 0; i < iface->n_addrs; i++) {
		if (ip_eq(&iface->addrs[i].cidr.ip, ip))
			return iface->addrs[i].cidr.len;
	}
	return 0;
}

static void fill_family(const struct lookup *l, bool v6, struct uplink *u)
{
	const struct ip *given = &l->flags->public_ip[v6], *ip = &l->ip[v6];

	u->mtu_bytes = MIN(u->mtu_bytes, mtu_find(l->ifaces, l->found, ip));
	u->ip[v6] = *ip;
	u->len[v6] = prefix_len(l->found, ip);
	u->public_ip[v6] = ip_is_set(given) ? *given : *ip;
	u->has_public[v6] = find_by_ip(l->ifaces, &u->public_ip[v6]);
}

/* Records the interface with the InternalIP, if the default route chose a different one. An
 * interface such as lo does not count, because its addresses are reached through the others. */
static void find_internal(const struct lookup *l, struct uplink *u)
{
	const struct iface *link = find_by_ip(l->ifaces, &l->flags->internal[!l->wanted[IPV4]]);

	if (l->by_default && link && link != l->found && !link->inward)
		text_copy(u->internal, sizeof(u->internal), link->name);
}

static void fill(const struct lookup *l, struct uplink *ret)
{
	struct uplink u = {
		.ifindex = l->found->ifindex,
		.mtu_bytes = UINT32_MAX,
		.up = l->found->up,
		.no_carrier = !l->found->running,
	};

	text_copy(u.name, sizeof(u.name), l->found->name);
	if (l->flags->direct_routing)
		segment_find(l->ifaces, l->found, &u.segment);
	u.segment.any_route = l->flags->no_overlay;
	if (l->wanted[IPV4])
		fill_family(l, false, &u);
	if (l->wanted[IPV6]) {
		fill_family(l, true, &u);
		list_advertised(l->ifaces, &u);
	}
	find_internal(l, &u);
	if (l->routed && l->routed != l->found)
		text_copy(u.routed, sizeof(u.routed), l->routed->name);
	u.wider_path = u.mtu_bytes > l->found->mtu_bytes;
	*ret = u;
}

enum method {
	METHOD_PUBLIC_IP,
	METHOD_IFACE,
	METHOD_REGEX,
	METHOD_CAN_REACH,
	METHOD_DEFAULT_ROUTE,
};

static bool try_method(struct lookup *l, enum method method, size_t i)
{
	const struct uplink_flags *p = l->flags;
	const struct ip *public_ip = &p->public_ip[!ip_is_set(&p->public_ip[IPV4])];
	char ip[IP_STRLEN];

	l->found = l->routed = NULL;
	l->by_default = method == METHOD_DEFAULT_ROUTE;
	memset(l->ip, 0, sizeof(l->ip));
	memset(l->source, 0, sizeof(l->source));
	text_add(l->why, l->why->len > 0 ? "; " : "");
	switch (method) {
	case METHOD_PUBLIC_IP:
		text_add(l->why, "--public-ip %s: ", ip_format(public_ip, ip));
		if (try_iface(l, ip))
			return complete(l);
		/* As with flannel, --public-ip must be an address of this host. */
		text_add(l->why,
			 "; if it is an address behind NAT, also name the interface with --iface");
		return false;
	case METHOD_IFACE:
		text_add(l->why, "--iface %s: ", TEXT_VALUE(p->ifaces[i]));
		return try_iface(l, p->ifaces[i]) && complete(l);
	case METHOD_REGEX:
		text_add(l->why, "--iface-regex %s: ", TEXT_VALUE(p->regexes[i]));
		return try_regex(l, i) && complete(l);
	case METHOD_CAN_REACH:
		text_add(l->why, "--iface-can-reach %s: ", ip_format(&p->can_reach, ip));
		return try_can_reach(l) && complete(l);
	case METHOD_DEFAULT_ROUTE:
		text_add(l->why, "default route: ");
		return try_default_route(l) && complete(l);
	}
	return false;
}

/* Returns the interface of an earlier uplink, if it still has its carrier and its address. */
static const struct iface *find_intact(const struct lookup *l, const struct uplink *u)
{
	const struct iface *iface = u ? find_by_name(l->ifaces, u->name) : NULL;
	char unsaid[100];

	if (!iface || !iface->running || !is_candidate(l, iface, &TEXT(unsaid)))
		return NULL;
	return prefix_len(iface, &u->ip[!l->flags->enabled[IPV4]]) ? iface : NULL;
}

/* Returns the interface that has an address of an earlier run, if it has its carrier. */
static const struct iface *find_known(const struct lookup *l)
{
	const struct ip *known = l->flags->known[!l->flags->enabled[IPV4]];
	char unsaid[100];

	for (const struct ip *ip = known; ip < known + ADDRESS_KNOWN_MAX; ip++) {
		const struct iface *iface = ip_is_set(ip) ? find_by_ip(l->ifaces, ip) : NULL;

		if (iface && iface->running && !iface->inward &&
		    is_candidate(l, iface, &TEXT(unsaid)))
			return iface;
	}
	return NULL;
}

static bool try_kept(struct lookup *l, const struct iface *kept)
{
	char why[200] = "";
	struct lookup attempt = {
		.flags = l->flags,
		.ifaces = l->ifaces,
		.wanted = {l->wanted[IPV4], l->wanted[IPV6]},
		.why = &TEXT(why),
		.found = kept,
		.routed = l->routed,
	};

	if (!complete(&attempt)) {
		if (l->routed) /* otherwise `why` already has the reason why the routes failed */
			text_add(l->why, "%s", why);
		return false;
	}
	attempt.why = l->why;
	*l = attempt;
	return true;
}

static bool try_routes(struct lookup *l, enum method method)
{
	const struct iface *kept = find_intact(l, l->flags->stay);

	l->routed = try_method(l, method, 0) ? l->found : NULL;
	if (!kept && !l->routed)
		kept = l->flags->last ? find_intact(l, l->flags->last) : find_known(l);
	if (!kept || kept == l->routed)
		return l->routed;
	return try_kept(l, kept);
}

/* Tries the methods in order. With any of the flags, the default route is ignored, as in
 * flannel. */
static bool try_all(struct lookup *l)
{
	const struct uplink_flags *p = l->flags;

	for (size_t i = 0; i < p->n_ifaces; i++)
		if (try_method(l, METHOD_IFACE, i))
			return true;
	for (size_t i = 0; i < p->n_regexes; i++)
		if (try_method(l, METHOD_REGEX, i))
			return true;
	if (ip_is_set(&p->can_reach))
		return try_routes(l, METHOD_CAN_REACH);
	if (p->n_ifaces > 0 || p->n_regexes > 0)
		return false;
	if (ip_is_set(&p->public_ip[IPV4]) || ip_is_set(&p->public_ip[IPV6]))
		return try_method(l, METHOD_PUBLIC_IP, 0);
	return try_routes(l, METHOD_DEFAULT_ROUTE);
}

static bool try_half(const struct lookup *whole, struct uplink *ret)
{
	/* Never read, because `whole` has the error message. */
	char buf[sizeof(((struct err *)0)->text)] = "";
	struct text why = TEXT(buf);
	struct lookup l = *whole;

	l.why = &why;
	for (int v4 = 1; v4 >= 0; v4--) {
		l.wanted[IPV4] = v4;
		l.wanted[IPV6] = !v4;
		if (try_all(&l)) {
			fill(&l, ret);
			return true;
		}
	}
	return false;
}

static void list_ifaces(const struct ifaces *f, struct text *t)
{
	text_add(t, "; there is");
	for (size_t i = 0; i < f->n_ifaces && !t->cut; i++) {
		const struct iface *iface = &f->ifaces[i];

		text_add(t, "%s %s", i > 0 ? "," : "", iface->name);
		for (size_t j = 0; j < iface->n_addrs; j++) {
			char ip[IP_STRLEN];

			text_add(t, " %s", ip_format(&iface->addrs[j].cidr.ip, ip));
		}
	}
	if (f->n_ifaces == 0)
		text_add(t, " no interface at all");
}

int uplink_choose(const struct uplink_flags *p, const struct ifaces *f, struct uplink *ret_uplink,
		  struct err *err)
{
	char buf[sizeof(err->text)] = "";
	struct text why = TEXT(buf);
	struct lookup l = {.flags = p,
			   .ifaces = f,
			   .wanted = {p->enabled[IPV4], p->enabled[IPV6]},
			   .why = &why};

	if (!p->enabled[IPV4] && !p->enabled[IPV6])
		return err_set(err, UPLINK_NONE, "neither IPv4 nor IPv6 is enabled");
	if (try_all(&l)) {
		fill(&l, ret_uplink);
		return 0;
	}
	if (p->enabled[IPV4] && p->enabled[IPV6] && try_half(&l, ret_uplink))
		return err_set(err, UPLINK_HALF, "%s", buf);
	list_ifaces(f, &why);
	return err_set(err, UPLINK_NONE, "%s", buf);
}
