/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/reused.h"

/* Returns the first entry that has this address or has expired. If there is none, a new entry is
 * added. */
static struct reused_address *place_of(struct reused *r, const struct ip *ip, uint64_t now_ms)
{
	for (size_t i = 0; i < r->n; i++) {
		if (r->v[i].until_ms <= now_ms || ip_eq(&r->v[i].ip, ip))
			return &r->v[i];
	}
	r->v = arena_room(&r->arena, r->v, r->n, &r->room, sizeof(*r->v));
	return &r->v[r->n++];
}

void reused_add(struct reused *r, const struct ip ip[IPV__COUNT], uint64_t now_ms)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&ip[v6]))
			*place_of(r, &ip[v6], now_ms) =
				(struct reused_address){ip[v6], now_ms + REUSED_MS};
	}
}

bool reused_has(const struct reused *r, const struct ip ip[IPV__COUNT], uint64_t now_ms)
{
	for (size_t i = 0; i < r->n; i++) {
		if (now_ms < r->v[i].until_ms && ip_eq(&r->v[i].ip, &ip[!ip_is_v4(&r->v[i].ip)]))
			return true;
	}
	return now_ms < r->all_until_ms;
}

bool reused_has_seen(const struct reused *r, const struct ip ip[IPV__COUNT])
{
	return reused_has(&(struct reused){.v = r->v, .n = r->n}, ip, 0);
}
