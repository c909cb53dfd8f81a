/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_ARRIVE_H
#define BPF_ARRIVE_H
/* The flow cache at an ingress hook: forwards a packet that has a permit.
 *
 * A single packet also gets or loses its VXLAN headers here. The flow cache learns them in both
 * directions, and needs no list of peers. Outgoing headers are copied at the uplink, if this node
 * has made them. Incoming outer addresses are first only a claim. The claim is proven when a packet
 * with them has passed the port guard, and comes out of the VXLAN interface.
 *
 * These packets still go through the VXLAN interface:
 *
 *   - Merged packets, and all that follow them for two permits. Only the interface clears their
 *     tunnel GSO bits, and it merges what the NIC has not.
 *   - Packets behind one that waits in the interface, because they would overtake it.
 *   - Packets with a congestion mark on the outer header, which the interface passes on.
 *   - Packets with another hash, which get another source port. TCP changes it after a timeout.
 *   - UDP without a checksum, because the outer checksum is derived from the inner one.
 *   - All packets with GBP, or while the interface's TX checksum offload is off (core/fast/links.c
 *     has the reasons).
 */

#include "bpf/flows.h"

INLINE uint32_t tag_of(uint64_t claim)
{
	return CLAIMED | claim % CLAIMED;
}

/* Sends both directions of a flow to the normal path for good, so that conntrack sees its end. */
INLINE void close_flow(uint32_t number, bool reset)
{
	struct fast_direction *first = direction(number & ~1u);

	first->closed = direction(number | 1)->closed = true;
	first->reset = reset;
	if (reset)
		wake_agent(FAST_NEWS_VISIT);
}

/* Forwards a packet if its flow has a permit, and otherwise asks for one. Returns UNCACHED if the
 * flow has no grant. */
INLINE int arrive(struct __sk_buff *skb, bool v6)
{
	struct fast_direction *d;
	uint8_t *f = frame_of(skb);
	uint32_t entry;
	uint64_t hash;
	uint8_t flags;

	if (!has_ports(skb, f, v6) || !(table()->external || is_of_pod(f + AT_FROM, v6)))
		return UNCACHED;
	hash = hash_of(f, v6);
	entry = look_up(hash);
	flags = flags_of(skb, f, v6) & (ACK | FIN_SYN_RST);
	if (!entry) {
		if (flags == ACK && has_data(skb, f, v6))
			count(f, v6, hash);
		return UNCACHED;
	}
	d = direction(entry);
	if (!has_tuple(f, v6, &d->key))
		return UNCACHED;
	if (skb->tc_index == (LOOKAHEAD | d->number) && d->strict)
		return make_lookahead(skb, f, v6, d);
	d->queued = false;
	if (flags & FIN_SYN_RST || d->closed) {
		close_flow(entry, flags & RST && (!d->strict || is_in_window(skb, f, v6, d)));
		return NEXT;
	}
	if (flags != ACK || length_of(f, v6) < IP_BYTES + UDP_BYTES ||
	    ETH_BYTES + length_of(f, v6) > skb->len)
		return NEXT;
	if (!is_permitted(skb, f, v6, d) || skb->ifindex != d->in.ifindex) {
		ask(skb, f, v6, d);
		return NEXT;
	}
	if (!is_covered(skb, f, v6, d)) {
		ask(skb, f, v6, d);
		request_lookahead(skb, d);
		return NEXT;
	}
	if (skb->tc_index == tag_of(d->claim) && skb->ifindex == table()->families[v6].overlay)
		d->proven_claim = skb->tc_index;
	skb->tc_index = 0;
	f = rewrite(skb, d, v6);
	if (!f)
		return DROP;
	if (length_of(f, v6) <= d->wrap_bytes && skb->hash == d->wrap_hash &&
	    is_single(skb, f, v6, 0))
		return wrap(skb, d, v6);
	return send_by(skb, &d->out);
}

/* Returns whether the packet's outer addresses are the direction's current claim, and then tags the
 * packet with its number. Otherwise they become the next claim, unless one is proven. The number
 * changes before and after that write, so a packet that reads half of it gets a stale number. */
INLINE bool claims(struct __sk_buff *skb, const uint8_t *f, bool v6, struct fast_direction *d)
{
	const uint64_t claim = *(volatile uint64_t *)&d->claim;

	if (same(f + AT_FROM, d->sender, 2 * ADDRESS_BYTES)) {
		skb->tc_index = tag_of(claim);
		return true;
	}
	if (!d->proven_claim) {
		__sync_fetch_and_add(&d->claim, 1);
		copy(d->sender, f + AT_FROM, 2 * ADDRESS_BYTES);
		__sync_fetch_and_add(&d->claim, 1);
	}
	return false;
}

/* Returns whether the flow has had a merged packet or a full segment recently. Its packets then
 * stay with the VXLAN interface. */
INLINE bool is_bulk(const struct __sk_buff *skb, const uint8_t *inner, bool v6,
		    struct fast_direction *d)
{
	if (skb->gso_size || is_full_segment(skb, inner, v6)) {
		d->bulk_until_ns = d->until_ns + 2 * FAST_PERMIT_NS;
		return true;
	}
	return d->until_ns <= d->bulk_until_ns;
}

INLINE bool may_unwrap(struct __sk_buff *skb, const uint8_t *f, bool v6, struct fast_direction *d)
{
	const uint8_t *inner = f + OUTER_BYTES;

	return d->in.ifindex == table()->families[v6].overlay && !is_bulk(skb, inner, v6, d) &&
	       claims(skb, f, v6, d) && skb->tc_index == d->proven_claim && !d->queued &&
	       (flags_of(skb, inner, v6) & (ACK | FIN_SYN_RST)) == ACK &&
	       is_single(skb, inner, v6, OUTER_BYTES) && has_sound_outside(skb, f, v6) &&
	       is_permitted(skb, inner, v6, d);
}

/* Decapsulates and forwards a VXLAN packet if its inner flow has a permit and a proven claim. */
INLINE int unwrap(struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	const uint32_t entry = look_up(hash_of(f + OUTER_BYTES, v6));
	struct fast_direction *d = direction(entry);

	if (!entry || !has_tuple(f + OUTER_BYTES, v6, &d->key))
		return NEXT;
	if (!may_unwrap(skb, f, v6, d) || !is_covered(skb, f + OUTER_BYTES, v6, d) ||
	    adjust_room(skb, -OUTER_BYTES, BPF_ADJ_ROOM_MAC, 0)) {
		d->queued = true;
		return NEXT;
	}
	skb->tc_index = 0;
	return rewrite(skb, d, v6) ? send_by(skb, &d->out) : DROP;
}

INLINE int arrive_by_uplink(struct __sk_buff *skb, bool v6)
{
	const uint8_t *f = frame_of(skb);

	if (table()->families[v6].overlay && is_wrapped(skb, f, v6))
		return unwrap(skb, f, v6);
	return arrive(skb, v6);
}

#endif
