/* SPDX-License-Identifier: Apache-2.0 */
#include "model/uplink.h"

#include <string.h>

static bool segment_eq(const struct segment *a, const struct segment *b)
{
	if (a->n != b->n || a->cut != b->cut || a->of_pods != b->of_pods)
		return false;
	for (size_t i = 0; i < a->n; i++) {
		if (!cidr_eq(&a->routes[i].dst, &b->routes[i].dst) ||
		    a->routes[i].on_link != b->routes[i].on_link)
			return false;
	}
	return true;
}

const struct ip *uplink_source(const struct uplink *u, bool v6)
{
	if (u->has_public[v6])
		return &u->public_ip[v6];
	return &u->ip[v6];
}

bool uplink_eq(const struct uplink *a, const struct uplink *b)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!ip_eq(&a->ip[v6], &b->ip[v6]) || a->len[v6] != b->len[v6] ||
		    !ip_eq(&a->public_ip[v6], &b->public_ip[v6]) ||
		    a->has_public[v6] != b->has_public[v6])
			return false;
	}
	if (a->no_carrier != b->no_carrier || strcmp(a->routed, b->routed) != 0)
		return false;
	return a->ifindex == b->ifindex && strcmp(a->name, b->name) == 0 &&
	       a->mtu_bytes == b->mtu_bytes && a->wider_path == b->wider_path && a->up == b->up &&
	       strcmp(a->internal, b->internal) == 0 && segment_eq(&a->segment, &b->segment) &&
	       memcmp(a->advertised, b->advertised, sizeof(a->advertised)) == 0;
}

bool segment_holds(const struct segment *s, const struct ip *ip, const struct cidr *subnet)
{
	if (s->of_pods)
		ip = &subnet->ip;
	for (size_t i = 0; i < s->n; i++) {
		if (cidr_contains(&s->routes[i].dst, ip))
			return s->routes[i].on_link;
	}
	return false;
}

bool segment_sample(const struct segment *s, size_t i, struct ip *ip)
{
	const struct cidr *dst = &s->routes[i].dst;
	const struct ip last = cidr_last(dst);
	struct ip at = ip_is_set(ip) ? *ip : dst->ip;
	/* Skip the network address. */
	bool is_taken = ip_is_set(ip) || dst->len + 1 < cidr_max_len(dst);

	for (;;) {
		size_t narrower = 0;

		if (is_taken && ip_cmp(&at, &last) >= 0)
			return false;
		at = ip_add(&at, is_taken);
		while (narrower < i && !cidr_contains(&s->routes[narrower].dst, &at))
			narrower++;
		if (narrower == i)
			break;
		at = cidr_last(&s->routes[narrower].dst);
		is_taken = true;
	}
	*ip = at;
	return cidr_is_set(dst);
}
