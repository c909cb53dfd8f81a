/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/hostports.h"

#include <string.h>

#include "core/cni/owner.h"

void hostports_pod(const struct cni_result *r, const char *ifname, struct cidr ret[IPV__COUNT])
{
	memset(ret, 0, IPV__COUNT * sizeof(*ret));
	for (size_t i = 0; i < r->n_ips; i++) {
		const struct cni_ip *ip = &r->ips[i];
		struct cidr *first = &ret[!ip_is_v4(&ip->address.ip)];
		bool known = ip->iface >= 0 && (size_t)ip->iface < r->n_ifaces;
		const struct cni_iface *iface = known ? &r->ifaces[ip->iface] : NULL;

		if (cidr_is_set(first))
			continue;
		if (iface &&
		    (strcmp(iface->name, ifname) != 0 || !iface->sandbox || !iface->sandbox[0]))
			continue;
		*first = ip->address;
	}
}

struct hostports hostports_want(const struct portmap_conf *c, const struct ip *pod,
				const char *owner, const char *bridge, struct arena *a)
{
	const struct hostport base = {.pod = *pod, .comment = owner};
	const bool v6 = !ip_is_v4(pod);
	struct hostports want = {0};
	struct hostport p;

	for (size_t i = 0; i < c->n_ports; i++) {
		const struct portmap_port *port = &c->ports[i];

		if ((port->only_v6 && !v6) || (ip_is_set(&port->at) && ip_is_v4(&port->at) == v6))
			continue; /* the port is for the other IP family */
		p = base;
		p.set = ip_is_any(&port->at) ? HOSTPORT_ANY : HOSTPORT_AT;
		if (p.set == HOSTPORT_AT)
			p.at = port->at;
		p.proto = port->proto;
		p.port = port->host;
		p.pod_port = port->pod;
		hostport_add(&want, &p, a);
	}
	/* Add the elements for masquerading. Without them, the pod would reply to itself, its
	 * replies to 127.0.0.1 would stay in the pod, and its replies to a neighbour would have the
	 * wrong source address. */
	p = base;
	if (want.n && c->snat && c->masquerade_all) {
		p.set = HOSTPORT_MASQUERADE;
		hostport_add(&want, &p, a);
	} else if (want.n && c->snat) {
		p.set = HOSTPORT_HAIRPIN;
		p.at = *pod;
		hostport_add(&want, &p, a);
		p.at = ip_from_v4(0x7f000001);
		if (!v6)
			hostport_add(&want, &p, a);
		p = base;
		p.set = HOSTPORT_NEIGHBOURS;
		if (bridge && text_copy(p.link, sizeof(p.link), bridge))
			hostport_add(&want, &p, a);
	}
	hostport_sort(&want);
	return want;
}

void hostports_drop(struct hostport_table *t, const char *key, const char *const *valid, size_t n,
		    struct arena *a)
{
	struct hostports rest = {arena_array(a, struct hostport, t->elements.n), 0, t->elements.n};

	for (size_t i = 0; i < t->elements.n; i++) {
		if (!cni_owner_ends(key, valid, n, t->elements.v[i].comment))
			hostport_add(&rest, &t->elements.v[i], a);
	}
	t->elements = rest;
}

/* Replaces all elements of `set` with `new`. */
static void replace(struct hostport_table *t, enum hostport_set set, struct hostports *new,
		    struct arena *a)
{
	struct hostports rest = {arena_array(a, struct hostport, t->elements.n), 0, t->elements.n};

	for (size_t i = 0; i < t->elements.n; i++) {
		if (t->elements.v[i].set != set)
			hostport_add(&rest, &t->elements.v[i], a);
	}
	hostport_sort(new);
	t->elements = hostport_merge(&rest, new, a);
}

static bool has_port_at(const struct hostport_table *t, const struct ip *at)
{
	for (size_t i = 0; i < t->elements.n; i++) {
		if (t->elements.v[i].set == HOSTPORT_AT && ip_eq(&t->elements.v[i].at, at))
			return true;
	}
	return false;
}

void hostports_follow(struct hostport_table *t, const struct ifaces *node, struct arena *a)
{
	struct hostport p = {.set = HOSTPORT_SERVICE, .at.b[15] = 1, .comment = ""};
	const bool v6 = t->nft.family == FW_IP6;
	struct hostports services = {0}, own = {0};

	if (v6 && !has_port_at(t, &p.at))
		hostport_add(&services, &p, a);
	for (size_t i = 0; i < node->n_ifaces; i++) {
		const struct iface *link = &node->ifaces[i];
		const bool ipvs = strcmp(link->name, HOSTPORTS_IPVS_LINK) == 0;

		for (size_t j = 0; j < link->n_addrs; j++) {
			p.at = link->addrs[j].cidr.ip;
			if (ip_is_v4(&p.at) != v6 && !ip_is_loopback(&p.at))
				hostport_add(ipvs ? &services : &own, &p, a);
		}
	}
	hostport_sort(&own);
	services = hostport_minus(&services, &own, a);
	replace(t, HOSTPORT_SERVICE, &services, a);
}

/* ---- 127.0.0.1 ---- */

bool hostports_needs_localnet(const struct hostport *p)
{
	return ip_is_v4(&p->pod) && (p->set == HOSTPORT_MASQUERADE ||
				     (p->set == HOSTPORT_HAIRPIN && ip_is_loopback(&p->at)));
}

struct hostport hostports_own_guard(const char *link)
{
	struct hostport p = {.set = HOSTPORT_GUARDED, .comment = "loden has set route_localnet"};

	text_copy(p.link, sizeof(p.link), link);
	return p;
}

/* Returns the guards of all links whose route_localnet Loden has set, or is about to set. Release
 * 0.2.0 did not record which links these are, so with a table of 0.2.0, the links of all pods
 * count. */
static struct hostports find_own(const struct hostport_table *tables, size_t n_tables,
				 const struct hostports_route *routes, size_t n_routes,
				 struct arena *a)
{
	struct hostports own = {0};
	bool guards_all = false;

	for (size_t i = 0; i < n_tables; i++) {
		guards_all |= tables[i].guards_all;
		for (size_t j = 0; j < tables[i].elements.n; j++) {
			const struct hostport *p = &tables[i].elements.v[j];
			const struct hostport guard = hostports_own_guard(p->link);

			if (hostport_eq(p, &guard))
				hostport_add(&own, &guard, a);
		}
	}
	for (size_t i = 0; i < n_routes; i++) {
		const struct hostport p = hostports_own_guard(routes[i].link);

		if (routes[i].localnet ? guards_all && routes[i].direct : routes[i].added)
			hostport_add(&own, &p, a);
	}
	hostport_sort(&own);
	return own;
}

/* Adds the guard that element `p` needs on the link of `r`. A link that reaches the pod through a
 * gateway gets no new guard, because the route to a pod that is gone may lead anywhere. */
static void add_guard(const struct hostport_table *t, const struct hostport *p,
		      const struct hostports_route *r, const struct hostports *own,
		      struct hostports *to, struct arena *a)
{
	struct hostport guard = hostports_own_guard(r->link);
	bool needed;

	if (!hostport_find(own, &guard))
		guard.comment = "";
	if (p->set == HOSTPORT_GUARDED)
		needed = !guard.comment[0] && r->localnet && strcmp(p->link, r->link) == 0;
	else
		needed = ip_eq(&r->pod, &p->pod) && (r->added || (r->direct && r->localnet) ||
						     hostport_find(&t->elements, &guard));
	if (needed)
		hostport_add(to, &guard, a);
}

struct hostports hostports_guard(struct hostport_table *tables, size_t n_tables,
				 const struct hostports_route *routes, size_t n_routes,
				 struct arena *a)
{
	const struct hostports own = find_own(tables, n_tables, routes, n_routes, a);
	struct hostports unneeded = own;

	for (struct hostport_table *t = tables; t < tables + n_tables; t++) {
		struct hostports guards = {0};

		for (size_t i = 0; i < t->elements.n; i++) {
			const struct hostport *p = &t->elements.v[i];

			if (p->set != HOSTPORT_GUARDED && !hostports_needs_localnet(p))
				continue;
			for (size_t j = 0; j < n_routes; j++)
				add_guard(t, p, &routes[j], &own, &guards, a);
		}
		replace(t, HOSTPORT_GUARDED, &guards, a);
		t->guards_all = false;
		unneeded = hostport_minus(&unneeded, &t->elements, a);
	}
	return unneeded;
}
