/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/host.h"

#include <stdlib.h>
#include <string.h>

#include "model/health/facts.h"
#include "model/port.h"

#define NAMED_MAX 3

void host_init(struct host *h)
{
	*h = (struct host){0};
	arena_init(&h->arena, 0);
}

void host_fini(struct host *h)
{
	arena_fini(&h->arena);
}

static int addr_cmp(const void *a, const void *b)
{
	const struct host_addr *x = a, *y = b;
	int c = cidr_cmp(&x->cidr, &y->cidr);

	return c ? c : (x->link > y->link) - (x->link < y->link);
}

static bool is_ours(const struct iface *link, const char *bridge)
{
	return link->overlay || strcmp(link->name, bridge) == 0;
}

static uint32_t count_ports(const struct ifaces *f, const char *bridge)
{
	uint32_t ifindex = 0, n = 0;

	for (size_t i = 0; i < f->n_ifaces && bridge[0]; i++) {
		if (strcmp(f->ifaces[i].name, bridge) == 0)
			ifindex = f->ifaces[i].ifindex;
	}
	for (size_t i = 0; i < f->n_ifaces && ifindex; i++)
		n += f->ifaces[i].master == ifindex;
	return n;
}

/* Copies a link name with '?' for unprintable characters, which must not reach a terminal. */
static void copy_name(char ret[LINK_NAME_SIZE], const char *name)
{
	size_t i = 0;

	for (; name[i]; i++)
		ret[i] = name[i] > ' ' && name[i] <= '~' ? name[i] : '?';
	ret[i] = '\0';
}

/* A VPN checks the source address of its peers' packets. Tailscale is also recognized by name,
 * because its interface does not have to be a tun device. */
static bool is_closed(const struct iface *link)
{
	return link->inward || link->port || link->by_address ||
	       text_begins(link->name, "tailscale");
}

static void collect(const struct ifaces *f, const char *bridge, struct host *ret)
{
	size_t n = 0, n_links = 0;

	for (size_t i = 0; i < f->n_ifaces; i++)
		n += is_ours(&f->ifaces[i], bridge) ? 0 : f->ifaces[i].n_addrs;
	ret->addrs = arena_array(&ret->arena, struct host_addr, n);
	ret->links = arena_calloc(&ret->arena, f->n_ifaces, sizeof(*ret->links));
	ret->n = 0;
	for (size_t i = 0; i < f->n_ifaces; i++) {
		const struct iface *link = &f->ifaces[i];

		if (is_ours(link, bridge) || !link->n_addrs)
			continue;
		copy_name(ret->links[n_links], link->name);
		for (size_t j = 0; j < link->n_addrs; j++)
			ret->addrs[ret->n++] = (struct host_addr){
				.cidr = link->addrs[j].cidr,
				.link = (uint16_t)n_links,
				.up = link->up,
				.on_veth = link->veth,
				.on_bridge = link->bridge,
				.is_closed = is_closed(link),
			};
		n_links++;
	}
	if (ret->n)
		qsort(ret->addrs, ret->n, sizeof(*ret->addrs), addr_cmp);
	ret->n_ports = count_ports(f, bridge);
}

static bool is_connected(const struct host *h, const struct cidr *dst)
{
	for (size_t i = 0; i < h->n; i++) {
		if (h->addrs[i].cidr.len == dst->len && cidr_contains(dst, &h->addrs[i].cidr.ip))
			return true;
	}
	return false;
}

static int inner_cmp(const void *a, const void *b)
{
	const struct host_inner *x = a, *y = b;

	return x->connected != y->connected ? y->connected - x->connected
					    : cidr_cmp(&x->dst, &y->dst);
}

static void collect_inner(const struct ifaces *f, const struct cidr *networks, struct host *ret)
{
	size_t room = 0;

	for (size_t i = 0; i < f->n_routes + f->n_others; i++) {
		const struct host_route *r =
			i < f->n_routes ? &f->routes[i] : &f->others[i - f->n_routes];
		const struct cidr *network = &networks[!ip_is_v4(&r->dst.ip)];

		if (!r->unicast || !cidr_is_set(network) || r->dst.len <= network->len ||
		    !cidr_covers(network, &r->dst))
			continue;
		ret->inner = arena_room(&ret->arena, ret->inner, ret->n_inner, &room,
					sizeof(*ret->inner));
		ret->inner[ret->n_inner++] =
			(struct host_inner){r->dst, r->on_link && is_connected(ret, &r->dst)};
	}
	if (ret->n_inner)
		qsort(ret->inner, ret->n_inner, sizeof(*ret->inner), inner_cmp);
}

static const struct iface *find_link(const struct ifaces *f, uint32_t ifindex)
{
	for (size_t i = 0; i < f->n_ifaces; i++) {
		if (f->ifaces[i].ifindex == ifindex)
			return &f->ifaces[i];
	}
	return NULL;
}

static void collect_outer(const struct ifaces *f, const char *bridge, const struct cidr *networks,
			  struct host *ret)
{
	size_t room = 0;

	for (const struct host_route *r = f->routes; r < f->routes + f->n_routes; r++) {
		const bool v6 = !ip_is_v4(&r->dst.ip);
		const struct iface *link;

		if (!r->unicast || !cidr_is_set(&networks[v6]) ||
		    (r->dst.len && !cidr_covers(&r->dst, &networks[v6])))
			continue;
		link = find_link(f, r->ifindex);
		if (!link || is_ours(link, bridge))
			continue;
		ret->is_on_link[v6] |= r->on_link && is_connected(ret, &r->dst);
		ret->outer = arena_room(&ret->arena, ret->outer, ret->n_outer, &room,
					sizeof(*ret->outer));
		copy_name(ret->outer[ret->n_outer++], link->name);
	}
}

static bool host_eq(const struct host *a, const struct host *b)
{
	if (a->n != b->n || a->n_ports != b->n_ports || a->n_inner != b->n_inner)
		return false;
	if (a->n_outer != b->n_outer ||
	    memcmp(a->is_on_link, b->is_on_link, sizeof(a->is_on_link)) != 0)
		return false;
	for (size_t i = 0; i < a->n_outer; i++) {
		if (strcmp(a->outer[i], b->outer[i]) != 0)
			return false;
	}
	for (size_t i = 0; i < a->n_inner; i++) {
		if (inner_cmp(&a->inner[i], &b->inner[i]) != 0)
			return false;
	}
	for (size_t i = 0; i < a->n; i++) {
		const struct host_addr *x = &a->addrs[i], *y = &b->addrs[i];

		if (!cidr_eq(&x->cidr, &y->cidr) || x->up != y->up ||
		    x->is_closed != y->is_closed ||
		    strcmp(a->links[x->link], b->links[y->link]) != 0)
			return false;
	}
	return true;
}

bool host_learn(struct host *h, const struct ifaces *f, const char *bridge,
		const struct cidr *networks)
{
	struct host new;
	bool same;

	host_init(&new);
	collect(f, bridge, &new);
	if (networks) {
		collect_inner(f, networks, &new);
		collect_outer(f, bridge, networks, &new);
	}
	same = host_eq(h, &new);
	host_fini(same ? &new : h);
	if (!same)
		*h = new;
	return !same;
}

/* Returns the host's first address in `range`, or NULL. If `up` is true, addresses on links that
 * are down are skipped. */
static const struct host_addr *find(const struct host *h, const struct cidr *range, bool up)
{
	size_t low = 0, high = h->n;

	while (low < high) {
		size_t mid = low + (high - low) / 2;

		if (ip_cmp(&h->addrs[mid].cidr.ip, &range->ip) < 0)
			low = mid + 1;
		else
			high = mid;
	}
	while (low < h->n && cidr_contains(range, &h->addrs[low].cidr.ip)) {
		if (h->addrs[low].up || !up)
			return &h->addrs[low];
		low++;
	}
	return NULL;
}

/* Returns whether the address is ours: the first address of our subnet on lo (DEV_LOOP), or the
 * gateway address of ptp pods. */
static bool is_our_address(const struct host *h, const struct host_addr *a,
			   const struct cidr *subnet)
{
	const struct cidr kept = cidr_host(&subnet->ip);

	if (cidr_eq(&a->cidr, &kept))
		return strcmp(h->links[a->link], "lo") == 0;
	return a->on_veth && port_is_ptp_gateway(&a->cidr, (struct cidr[]){*subnet, *subnet});
}

static const struct host_addr *find_foreign(const struct host *h, const struct cidr *subnet)
{
	for (const struct host_addr *a = find(h, subnet, true);
	     a && a < h->addrs + h->n && cidr_contains(subnet, &a->cidr.ip); a++) {
		if (a->up && !is_our_address(h, a, subnet))
			return a;
	}
	return NULL;
}

bool host_has_link(const struct host *h, const char *name)
{
	for (size_t i = 0; i < h->n; i++) {
		if (strcmp(h->links[h->addrs[i].link], name) == 0)
			return true;
	}
	return false;
}

const char *host_link_in(const struct host *h, const struct cidr *subnet)
{
	const struct host_addr *a = find_foreign(h, subnet);

	return a ? h->links[a->link] : NULL;
}

/* Adds a condition, and returns true, if the peer's public address is also on this host. The kernel
 * delivers packets to the host's own addresses locally, even while their link is down. */
static bool note_address(const struct host *h, const struct lease_half *half,
			 struct conditions *ret)
{
	struct cidr at = cidr_host(&half->public_ip);
	const struct host_addr *a = ip_is_set(&half->public_ip) ? find(h, &at, false) : NULL;
	char ip[IP_STRLEN], subnet[CIDR_STRLEN], cidr[CIDR_STRLEN];
	struct condition *c;

	if (!a)
		return false;
	c = conditions_add(
		ret, FAULT_PEER_IP_IS_LOCAL,
		"pods in %s are unreachable: their node's address %s is also on this host's %s "
		"(%s)",
		cidr_format(&half->subnet, subnet), ip_format(&half->public_ip, ip),
		h->links[a->link], cidr_format(&a->cidr, cidr));
	c->peer = half->public_ip;

	return true;
}

static bool note_subnet(const struct host *h, const struct lease_half *half, struct conditions *ret)
{
	const struct host_addr *a = find(h, &half->subnet, true);
	char ip[IP_STRLEN], subnet[CIDR_STRLEN], cidr[CIDR_STRLEN];
	struct condition *c;

	if (!a)
		return false;
	ip_format(&half->public_ip, ip);
	cidr_format(&a->cidr, cidr);
	if (a->cidr.len > half->subnet.len)
		c = conditions_add(
			ret, FAULT_ADDRESS_CONFLICT,
			"pods on the node %s with addresses in %s are unreachable: %s has this "
			"network, too",
			ip, cidr, h->links[a->link]);
	else
		c = conditions_add(
			ret, FAULT_HOST_NETWORK_SHADOWED,
			"the network on %s (%s) is unreachable: it overlaps the pod subnet of node "
			"%s. That subnet is %s",
			h->links[a->link], cidr, ip, cidr_format(&half->subnet, subnet));
	c->peer = half->public_ip;
	condition_advise(c, "Give %s another network", h->links[a->link]);
	return true;
}

void host_note_own(const struct host *h, const struct cidr *subnet, const char *bridge, bool yields,
		   struct conditions *ret)
{
	const struct host_addr *a = cidr_is_set(subnet) ? find_foreign(h, subnet) : NULL;
	char cidr[CIDR_STRLEN], ours[CIDR_STRLEN];
	struct condition *c;

	if (!a)
		return;
	cidr_format(&a->cidr, cidr);
	cidr_format(subnet, ours);
	if (yields) {
		conditions_add(
			ret, FAULT_BRIDGE_ADDRESS_FOREIGN,
			"%s (%s) has this node's subnet %s: %s has given it up, because no pod "
			"uses %s",
			h->links[a->link], cidr, ours, bridge, bridge);
		return;
	}
	c = conditions_add(
		ret, a->on_bridge ? FAULT_SUBNET_ON_TWO_BRIDGES : FAULT_ADDRESS_CONFLICT,
		"%s (%s) overlaps this node's pod subnet %s on %s. Hosts behind %s, or some of the "
		"pods, cannot be reached",
		h->links[a->link], cidr, ours, bridge, h->links[a->link]);
	if (a->on_bridge)
		condition_set_fix(c, TEMPLATE_OF("link", FACT_WORD(h->links[a->link])));
	else
		condition_advise(c, "Give %s another network", h->links[a->link]);
}

void host_conditions(const struct host *h, const struct peer *peers, size_t n, bool relayed,
		     struct conditions *ret)
{
	_cleanup_(conditions_clear) struct conditions unnamed = {0};
	size_t n_found = 0;

	for (size_t i = 0; i < 2 * n && h->n; i++) {
		const struct peer *p = &peers[i / 2];
		const struct lease_half *half = &p->lease.half[i % 2];
		struct conditions *to = n_found < NAMED_MAX ? ret : &unnamed;

		if (p->state[i % 2] == PEER_OK)
			n_found +=
				(!relayed && note_address(h, half, to)) || note_subnet(h, half, to);
	}
	if (n_found > NAMED_MAX)
		conditions_add(ret,
			       conditions_find(&unnamed, FAULT_ADDRESS_CONFLICT) ||
					       conditions_find(&unnamed, FAULT_PEER_IP_IS_LOCAL)
				       ? FAULT_ADDRESS_CONFLICT
				       : FAULT_HOST_NETWORK_SHADOWED,
			       "%zu more node(s) share an address or a subnet with this host",
			       n_found - NAMED_MAX);
}
