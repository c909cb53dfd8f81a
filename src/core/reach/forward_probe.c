/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/forward_probe.h"

#include <string.h>

#include "base/byte_order.h"

/* The number of tries in each direction. The second try sends a SYN to each of `ports`. */
#define TRIES 3
/* How many free addresses each direction uses in turn, so that each probe creates a new conntrack
 * entry. Only a new entry gets the conntrack label that identifies probes. */
#define TURNS 4

static const uint16_t ports[] = {REACH_PORT, 443, 80, 53};

/* ---- scheduling ---- */

uint64_t forward_probe_wait_ms(const struct forward_probe *probe)
{
	return probe->of[IPV4].route.link || probe->of[IPV6].route.link ? FORWARD_PROBE_AGAIN_MS
									: 0;
}

bool forward_probe_is_due(struct forward_probe *probe, uint64_t firewall, uint64_t now_ms)
{
	const bool has_firewall_changed = firewall != probe->firewall;
	bool due = has_firewall_changed || now_ms - probe->begun_ms >= FORWARD_PROBE_EVERY_MS;
	bool known = false;

	for (const struct forward_probe_family *f = probe->of; f < probe->of + IPV__COUNT; f++) {
		due |= reach_is_cut_off(f->state);
		known |= f->state != REACH_FORWARD_PROBE_UNKNOWN || f->out.is_inconclusive;
	}
	if (forward_probe_wait_ms(probe) || (known && !due))
		return false;
	probe->begun_ms = now_ms;
	probe->firewall = firewall;
	probe->has_waited = false;
	return true;
}

const struct reach_peer *forward_probe_peer(const struct reach_peer *peers, size_t n, bool v6,
					    bool has_overlay, uint64_t now_ms)
{
	for (const struct reach_peer *p = peers; p < peers + n; p++) {
		/* Without an overlay, the kernel sends nothing to a next hop that is silent. */
		const bool has_next_hop = has_overlay || (p->state == REACH_ANSWERS && !p->n_lost);

		if (ip_is_v4(&p->to) != v6 && !reach_is_lossy(p, now_ms) && has_next_hop)
			return p;
	}
	return NULL;
}

static void set_direction(struct forward_probe_family *f, bool is_inbound)
{
	f->is_inbound = is_inbound;
	f->entered = !is_inbound;
	f->passed = false;
	f->n_lost = f->n_sent = 0;
}

void forward_probe_begin(struct forward_probe_family *f, const struct forward_probe_route *route)
{
	if (!route->link)
		*f = (struct forward_probe_family){0};
	f->route = *route;
	f->turn++;
	memset(f->is_taken, 0, sizeof(f->is_taken));
	set_direction(f, false);
}

void forward_probe_give_up(struct forward_probe_family *f)
{
	f->route.link = 0;
}

void forward_probe_wait_for_link(struct forward_probe *probe)
{
	for (int v6 = 0; probe->has_waited && v6 < IPV__COUNT; v6++)
		forward_probe_give_up(&probe->of[v6]);
	probe->has_waited = true;
}

/* ---- probes ---- */

/* Returns how many addresses probes can choose from. The subnet's first two are the node's, and its
 * last one is the broadcast address. */
static size_t count_addresses(const struct cidr *subnet)
{
	const unsigned bits = cidr_max_len(subnet) - subnet->len;

	if (bits > 8)
		return FORWARD_PROBE_ADDRESSES;
	return bits >= 2 ? (1u << bits) - 3 : 0;
}

/* Returns the subnet's address with this index. Index 0 is the second-to-last address, and higher
 * indexes count downwards. */
static struct ip address_at(const struct cidr *subnet, size_t index)
{
	const struct ip last = cidr_last(subnet);
	const unsigned host_bits = MIN(cidr_max_len(subnet) - subnet->len, 16);
	const struct cidr block =
		cidr_masked(&(struct cidr){last, (uint8_t)(cidr_max_len(subnet) - host_bits)});

	return ip_add(&block.ip, (1u << host_bits) - 2 - index);
}

void forward_probe_avoid(struct forward_probe_family *f, const struct ip *ip)
{
	const struct cidr *own = &f->route.own;
	const struct ip first = address_at(own, 0);
	const size_t index = (uint16_t)(get_be16(first.b + 14) - get_be16(ip->b + 14));
	struct ip there;

	if (index >= count_addresses(own))
		return;
	there = address_at(own, index);
	f->is_taken[index] |= ip_eq(&there, ip);
}

/* Finds a free local address for the next packet, or returns false. The two directions use
 * different addresses. Otherwise an ICMP error about the outbound packet would cause an ARP request
 * or neighbour solicitation that looks as if the inbound packet had passed. */
static bool find_free_address(const struct forward_probe_family *f, struct ip *ret)
{
	size_t indexes[2 * TURNS], n = 0;

	for (size_t i = 0; i < count_addresses(&f->route.own) && n < ARRAY_SIZE(indexes); i++) {
		if (!f->is_taken[i])
			indexes[n++] = i;
	}
	if (n < 2)
		return false;
	*ret = address_at(&f->route.own, indexes[f->turn % (n / 2) * 2 + f->is_inbound]);
	return true;
}

static struct forward_probe_direction *direction(struct forward_probe_family *f)
{
	return f->is_inbound ? &f->in : &f->out;
}

/* Ends the test with this result. Returns false, which forward_probe_next() passes on. */
static bool finish(struct forward_probe_family *f, enum reach_forward_probe state)
{
	f->state = state;
	forward_probe_give_up(f);
	return false;
}

/* Returns the result of a probe that has found no fault. The outbound packet decides, because the
 * inbound one cannot be sent on every node. */
static enum reach_forward_probe result_without_fault(const struct forward_probe_family *f)
{
	const bool has_left = f->is_inbound && !f->out.is_inconclusive;

	return has_left ? REACH_FORWARD_PROBE_PASSES : REACH_FORWARD_PROBE_UNKNOWN;
}

void forward_probe_not_sent(struct forward_probe_family *f)
{
	finish(f, result_without_fault(f));
}

/* Counts a try as lost, and ends the phase after the last try. Always returns false. */
static bool lose_try(struct forward_probe_family *f)
{
	struct forward_probe_direction *d = direction(f);

	f->n_sent = 0;
	if (++f->n_lost < TRIES)
		return false;
	if (!d->is_inconclusive)
		return finish(f, f->is_inbound ? REACH_FORWARD_PROBE_NO_PATH_IN
					       : REACH_FORWARD_PROBE_NO_PATH_OUT);
	/* An IPsec policy would drop the inbound packet, because it is not encrypted. */
	if (f->is_inbound || d->has_ipsec)
		return finish(f, result_without_fault(f));
	set_direction(f, true);
	return false;
}

bool forward_probe_next(struct forward_probe_family *f, struct reach_syn *ret)
{
	const struct ip remote = cidr_last(&f->route.peer);
	struct forward_probe_direction *d = direction(f);
	struct ip local;
	uint16_t port;

	if (!f->route.link)
		return false;
	if (f->passed) {
		*d = (struct forward_probe_direction){(d->port + MAX(f->n_sent, 1) - 1) %
						      ARRAY_SIZE(ports)};
		if (f->is_inbound)
			return finish(f, result_without_fault(f));
		set_direction(f, true);
		d = direction(f);
	}
	if (f->n_lost && !f->entered)
		return finish(f, result_without_fault(f));
	if (f->n_sent == (f->n_lost == 1 ? ARRAY_SIZE(ports) : 1))
		return lose_try(f);
	if (!find_free_address(f, &local))
		return finish(f, result_without_fault(f));
	port = ports[(d->port + f->n_sent++) % ARRAY_SIZE(ports)];
	*ret = f->sent = f->is_inbound ? (struct reach_syn){remote, local, port}
				       : (struct reach_syn){local, remote, port};
	return true;
}

bool forward_probe_is_failing(const struct forward_probe_family *f)
{
	const bool is_inconclusive = f->is_inbound ? f->in.is_inconclusive : f->out.is_inconclusive;

	return f->route.link && f->n_lost == TRIES - 1 && !is_inconclusive &&
	       !reach_is_cut_off(f->state);
}

void forward_probe_set_inconclusive(struct forward_probe_family *f)
{
	direction(f)->is_inconclusive = true;
}

/* ---- observed packets ---- */

/* Evaluates a packet that leaves toward the peer. The probe is recognized by its destination,
 * because its source may have been masqueraded. The loss of the probe proves nothing if a real
 * pod's SYN leaves, or if an IPsec packet leaves, which may contain the probe. */
static void take_outbound(struct forward_probe_family *f, const struct reach_seen *s)
{
	const struct ip gateway = ip_add(&f->route.own.ip, 1);
	const bool is_from_local_pod =
		cidr_contains(&f->route.own, &s->syn.from) && ip_cmp(&s->syn.from, &gateway) > 0;

	if (s->kind == REACH_SEEN_SYN && ip_eq(&s->syn.to, &f->sent.to))
		f->passed = true;
	else if (s->kind == REACH_SEEN_IPSEC)
		f->out.is_inconclusive = f->out.has_ipsec = true;
	else if (s->kind == REACH_SEEN_SYN && is_from_local_pod)
		f->out.is_inconclusive = true;
}

/* Evaluates a packet that leaves through the bridge. The loss of the probe proves nothing if a SYN
 * from a real pod of another node passes. */
static void take_inbound(struct forward_probe_family *f, const struct reach_seen *s)
{
	const bool is_syn = s->kind == REACH_SEEN_SYN;
	const bool is_probe_or_solicitation =
		is_syn ? s->syn.port == f->sent.port : s->kind == REACH_SEEN_SOLICITATION;
	const bool is_from_remote_pod = cidr_contains(&f->route.network, &s->syn.from) &&
					!cidr_contains(&f->route.own, &s->syn.from);

	if (ip_eq(&s->syn.to, &f->sent.to) && is_probe_or_solicitation)
		f->passed |= f->entered;
	else if (is_syn && is_from_remote_pod)
		f->in.is_inconclusive = true;
}

void forward_probe_take_seen(struct forward_probe_family *f, const struct reach_seen *s)
{
	if (!f->route.link)
		return;
	if (!s->leaves)
		f->entered |= s->link == f->route.link && ip_eq(&s->syn.from, &f->sent.from) &&
			      ip_eq(&s->syn.to, &f->sent.to);
	else if (f->is_inbound && s->on_bridge)
		take_inbound(f, s);
	else if (!f->is_inbound && s->link == f->route.link)
		take_outbound(f, s);
}
