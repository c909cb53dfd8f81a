/* SPDX-License-Identifier: Apache-2.0 */
#include "core/choose/mtu.h"

static const struct iface *path_of(const struct ifaces *f, const struct host_route *r)
{
	for (size_t i = 0; r->unicast && i < f->n_ifaces; i++) {
		const struct iface *link = &f->ifaces[i];

		if (link->ifindex == r->ifindex)
			return link->up && !link->inward ? link : NULL;
	}
	return NULL;
}

static uint32_t least(uint32_t mtu_bytes, uint32_t other_bytes)
{
	return !mtu_bytes || (other_bytes && other_bytes < mtu_bytes) ? other_bytes : mtu_bytes;
}

/* Returns the route with the shortest prefix, usually the default route. */
static const struct host_route *widest(const struct ifaces *f, bool v4)
{
	const struct host_route *best = NULL;

	for (size_t i = 0; i < f->n_routes; i++) {
		const struct host_route *r = &f->routes[i];

		if (ip_is_v4(&r->dst.ip) != v4 || !path_of(f, r))
			continue;
		if (!best || r->dst.len < best->dst.len ||
		    (r->dst.len == best->dst.len && r->metric < best->metric))
			best = r;
	}
	return best;
}

static bool is_default_or_local(const struct host_route *r, const struct ip *ip)
{
	if (!r->unicast || ip_is_v4(&r->dst.ip) != ip_is_v4(ip))
		return false;
	return r->dst.len == 0 || cidr_contains(&r->dst, ip);
}

uint32_t mtu_find(const struct ifaces *f, const struct iface *link, const struct ip *ip)
{
	const struct host_route *out = link->inward ? widest(f, ip_is_v4(ip)) : NULL;
	uint32_t mtu_bytes = link->inward ? 0 : link->mtu_bytes;

	for (size_t i = 0; i < f->n_routes; i++) {
		const struct host_route *r = &f->routes[i];
		const struct iface *path;

		if (out && cidr_eq(&r->dst, &out->dst) && r->metric == out->metric) {
			path = path_of(f, r);
			mtu_bytes = path ? least(least(mtu_bytes, path->mtu_bytes), r->mtu_bytes)
					 : mtu_bytes;
		} else if (!link->inward && r->ifindex == link->ifindex &&
			   is_default_or_local(r, ip)) {
			mtu_bytes = least(mtu_bytes, r->mtu_bytes);
		}
	}
	return mtu_bytes ? mtu_bytes : link->mtu_bytes;
}
