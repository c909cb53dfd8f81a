/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/duplicate.h"

/* Returns an IPv4 peer that is silent, or will be after one more lost round. The check begins that
 * early so that the cause is known when the loss is reported. */
static const struct reach_peer *find_silent(const struct reach_peer *peers, size_t n)
{
	for (const struct reach_peer *p = peers; p < peers + n; p++) {
		if (ip_is_v4(&p->node) && p->state != REACH_UNKNOWN && p->n_lost >= REACH_LOST - 1)
			return p;
	}
	return NULL;
}

bool duplicate_is_due(struct duplicate *d, const struct ip *own, const struct reach_peer *peers,
		      size_t n, uint64_t now_ms)
{
	const struct reach_peer *silent = find_silent(peers, n);

	if (!silent || !ip_eq(own, &d->own))
		*d = (struct duplicate){0};
	if (!silent || !ip_is_set(own) || now_ms < d->next_ms)
		return false;
	d->own = *own;
	d->peer = silent->node;
	d->next_ms = now_ms + DUPLICATE_EVERY_MS;
	return true;
}

static bool has_answered(const struct reach_arp_reply *replies, size_t n, const struct mac *mac,
			 const struct ip *ip)
{
	for (size_t i = 0; i < n; i++) {
		if (mac_eq(&replies[i].mac, mac) && ip_eq(&replies[i].ip, ip))
			return true;
	}
	return false;
}

void duplicate_take_replies(struct duplicate *d, const struct reach_arp_reply *replies, size_t n)
{
	d->found = (struct mac){0};
	for (const struct reach_arp_reply *r = replies; r < replies + n; r++) {
		if (ip_eq(&r->ip, &d->own) && !has_answered(replies, n, &r->mac, &d->peer))
			d->found = r->mac;
	}
}
