/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/proxies.h"

#include <string.h>

void proxies_fini(struct proxies *p)
{
	arena_fini(&p->wanted.arena);
	arena_fini(&p->seen.arena);
}

void proxies_begin(struct proxies *p)
{
	p->seen.n = 0;
}

static void add_once(struct proxies_list *l, const struct ip *ip)
{
	for (size_t i = 0; i < l->n; i++) {
		if (ip_eq(&l->v[i], ip))
			return;
	}
	l->v = arena_room(&l->arena, l->v, l->n, &l->room, sizeof(*ip));
	l->v[l->n++] = *ip;
}

void proxies_see(struct proxies *p, const struct port *have)
{
	for (int v6 = 0; have->place == PORT_PTP && v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&have->ip[v6]))
			add_once(&p->seen, &have->ip[v6]);
	}
}

bool proxies_end(struct proxies *p, const struct port_summary *ports)
{
	const struct proxies_list old = p->wanted;

	p->wanted = p->seen;
	p->seen = old;
	if (!ports->max_mtu_bytes) /* no pod is on the bridge */
		p->wanted.n = 0;
	return old.n != p->wanted.n ||
	       (old.n && memcmp(old.v, p->wanted.v, old.n * sizeof(*old.v)) != 0);
}

/* IPv4 needs no sysctl. IPv6 needs proxy_ndp in conf/all: with the bridge's own setting, the kernel
 * would not answer a pod's unicast neighbour solicitation. The sysctl affects only addresses that
 * have a proxy entry. */
void proxies_want(const struct proxies *p, struct arena *a, struct netstate *ret)
{
	bool has_ipv6 = false;

	for (size_t i = 0; i < p->wanted.n; i++) {
		*(struct neigh *)netstate_append(ret, OBJECT_NEIGH, 1, a) =
			(struct neigh){.dev = DEV_BRIDGE, .ip = p->wanted.v[i], .permanent = true};
		has_ipv6 |= !ip_is_v4(&p->wanted.v[i]);
	}
	if (has_ipv6)
		*(struct sysctl *)netstate_append(ret, OBJECT_SYSCTL, 1, a) =
			(struct sysctl){"net/ipv6/conf/all/proxy_ndp", "1"};
}
