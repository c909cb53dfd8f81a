/* SPDX-License-Identifier: Apache-2.0 */
#include "core/choose/segment.h"

#include <string.h>

/* Returns whether this is an IPv6 link-local or multicast network. Every link has one, and no peer
 * publishes such an address. */
static bool is_nobodys(const struct cidr *dst)
{
	return !ip_is_v4(&dst->ip) && dst->len > 0 && !ip_is_global_unicast(&dst->ip);
}

/* Returns whether the kernel uses route `i` for its destination. */
static bool is_in_force(const struct ifaces *f, size_t i)
{
	const struct host_route *r = &f->routes[i];

	for (size_t j = 0; j < f->n_routes; j++) {
		const struct host_route *other = &f->routes[j];

		if (j != i && cidr_eq(&other->dst, &r->dst) &&
		    (other->metric < r->metric || (other->metric == r->metric && j < i)))
			return false;
	}
	return true;
}

/* Returns the index of the most specific route that covers `dst`; s->n = none. */
static size_t find(const struct segment *s, const struct cidr *dst)
{
	size_t i = 0;

	while (i < s->n && !cidr_covers(&s->routes[i].dst, dst))
		i++;
	return i;
}

/* Inserts a route, sorted by longest prefix first. The first route that is added for a destination
 * decides `on_link`. */
static void add(struct segment *s, const struct cidr *dst, bool on_link, bool has_near)
{
	size_t at = 0;

	for (; at < s->n && s->routes[at].dst.len >= dst->len; at++) {
		if (cidr_eq(&s->routes[at].dst, dst)) {
			s->routes[at].has_near |= has_near;
			return;
		}
	}
	if (s->n == SEGMENT_ROUTES_MAX) {
		s->cut = true;
		return;
	}
	memmove(&s->routes[at + 1], &s->routes[at], (s->n - at) * sizeof(s->routes[0]));
	s->routes[at].dst = *dst;
	s->routes[at].on_link = on_link;
	s->routes[at].has_near = has_near;
	s->n++;
}

static bool is_inside(const struct segment *s, const struct cidr *dst)
{
	for (size_t i = 0; i < s->n; i++) {
		if (s->routes[i].has_near && cidr_covers(&s->routes[i].dst, dst))
			return true;
	}
	return false;
}

static bool says_near(const struct host_route *r, const struct iface *link)
{
	if (r->ifindex != link->ifindex || is_nobodys(&r->dst))
		return false;
	return link->by_address ? r->unicast && r->dst.len > 0 && (r->on_link || r->ours)
				: r->on_link;
}

/* Adds a destination from another table or from a rule. Until the kernel is queried, it inherits
 * `on_link` from the route that covers it. With `of_pods` it is always on-link. */
static void add_other(struct segment *s, const struct cidr *dst, bool has_near)
{
	const size_t outer = find(s, dst);

	add(s, dst, s->of_pods || (outer < s->n && s->routes[outer].on_link), has_near);
}

/* Adds the routes that lie inside a destination with `has_near`. These routes lead elsewhere, so
 * they are not on-link. */
static void add_narrower(struct segment *s, const struct ifaces *f)
{
	for (size_t i = 0; i < f->n_routes && !s->cut; i++) {
		if (is_inside(s, &f->routes[i].dst))
			add(s, &f->routes[i].dst, false, false);
	}
}

void segment_find(const struct ifaces *f, const struct iface *link, struct segment *ret)
{
	struct segment s = {.cut = f->routes_cut, .of_pods = link->by_address};

	for (size_t i = 0; i < f->n_routes && !s.cut; i++) {
		if (says_near(&f->routes[i], link) && is_in_force(f, i))
			add(&s, &f->routes[i].dst, true, true);
	}
	for (size_t i = 0; i < f->n_routes && !s.cut; i++) {
		if (says_near(&f->routes[i], link))
			add(&s, &f->routes[i].dst, false, true);
	}
	add_narrower(&s, f);
	for (size_t i = 0; i < f->n_others && !s.cut; i++) {
		if (says_near(&f->others[i], link))
			add_other(&s, &f->others[i].dst, true);
	}
	add_narrower(&s, f);
	for (size_t i = 0; i < f->n_others && !s.cut && !s.of_pods; i++) {
		if (is_inside(&s, &f->others[i].dst))
			add_other(&s, &f->others[i].dst, false);
	}
	if (s.cut)
		s = (struct segment){.cut = true, .of_pods = link->by_address};
	*ret = s;
}
