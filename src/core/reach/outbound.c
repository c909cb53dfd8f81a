/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/outbound.h"

#define TRIES 3 /* the second one has all packets */

const struct reach_peer *outbound_peer(const struct reach_peer *peers, size_t n, bool v6,
				       bool apart)
{
	for (const struct reach_peer *p = peers; p < peers + n; p++) {
		/* By a plain route nothing is sent while the neighbour is silent. */
		if (ip_is_v4(&p->to) != v6 && (apart || (p->state == REACH_ANSWERS && !p->n_lost)))
			return p;
	}
	return NULL;
}

size_t outbound_count(const struct outbound *o)
{
	return o->n_lost == 1 && !o->swept ? OUTBOUND_SOURCES : 1;
}

/* Without the first two addresses, which are the node's, and the last one. */
static size_t count_sources(const struct cidr *subnet)
{
	const unsigned bits = cidr_max_len(subnet) - subnet->len;

	return bits >= 8 ? OUTBOUND_SOURCES : bits > 2 ? (1u << bits) - 3 : 1;
}

struct reach_syn outbound_packet(const struct outbound *o, size_t i, const struct cidr *own,
				 const struct reach_peer *peer)
{
	static const uint16_t ports[] = {REACH_PORT, 443, 80, 53};
	const size_t number = (o->next + i) % OUTBOUND_SOURCES, n = count_sources(own);

	/* From the end: pods get these addresses last. */
	return (struct reach_syn){.from = ip_add(&own->ip, 1 + n - number % n),
				  .to = cidr_last(&peer->subnet),
				  .port = ports[number % ARRAY_SIZE(ports)]};
}

enum outbound_seen outbound_sort(const struct reach_syn *left, const struct cidr *own,
				 const struct reach_peer *peer)
{
	const struct ip to = cidr_last(&peer->subnet), gateway = ip_add(&own->ip, 1);

	if (ip_eq(&left->to, &to)) /* it may have been masqueraded */
		return OUTBOUND_OURS;
	return !left->port || (cidr_contains(own, &left->from) && ip_cmp(&left->from, &gateway) > 0)
		       ? OUTBOUND_OTHERS
		       : OUTBOUND_NOTHING;
}

bool outbound_end(struct outbound *o, enum outbound_seen seen, size_t i)
{
	if (seen == OUTBOUND_OURS) {
		*o = (struct outbound){REACH_OUTBOUND_PASSES, (o->next + i) % OUTBOUND_SOURCES};
		return false;
	}
	o->doubted |= seen == OUTBOUND_OTHERS;
	if (++o->n_lost < TRIES)
		return true;
	o->n_lost = 0;
	o->swept = true;
	o->state = o->doubted ? REACH_OUTBOUND_UNKNOWN : REACH_OUTBOUND_LOST;
	return false;
}
