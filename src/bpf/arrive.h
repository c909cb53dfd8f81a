/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_ARRIVE_H
#define BPF_ARRIVE_H
/* The flow cache at an ingress hook: forwards a packet whose flow has a permit. VXLAN headers are
 * left to the shortcut, which handles them only for peers that probes have tested. */

#include "bpf/limits.h"

/* Sends both directions of a flow to the normal path permanently, so that conntrack sees the end of
 * the connection. */
INLINE void close_flow(uint32_t number, bool reset)
{
	struct fast_direction *first = direction(number & ~1u);

	first->closed = direction(number | 1)->closed = true;
	first->reset = reset;
	if (reset)
		wake_agent(FAST_NEWS_VISIT);
}

/* Returns whether the length in the IP header fits the packet. A BIG TCP packet has the length 0.
 * It is accepted only if conntrack does not check the flow's sequence numbers. */
INLINE bool has_sound_length(const struct __sk_buff *skb, const uint8_t *f, bool v6,
			     const struct fast_direction *d)
{
	if (!U16(f, AT_LENGTH))
		return skb->gso_size && is_tcp(f, v6) && !d->strict;
	return length_of(f, v6) >= IP_BYTES + UDP_BYTES && ETH_BYTES + length_of(f, v6) <= skb->len;
}

/* Handles a lookahead ACK on its way to conntrack. For a strict flow it arrives as the copy of a
 * real segment, and is made into a lookahead ACK here. */
INLINE int admit_lookahead(struct __sk_buff *skb, uint8_t *f, bool v6, struct fast_direction *d)
{
	if (d->strict)
		return make_lookahead(skb, f, v6, d);
	return stage_of(d) == FAST_LOOKAHEAD_SENDING ? NEXT : DROP;
}

/* Returns whether conntrack is ahead of the packet, so that the packet may bypass it. */
INLINE bool is_conntrack_ahead(const struct __sk_buff *skb, const uint8_t *f, bool v6,
			       const struct fast_direction *d)
{
	if (!is_tcp(f, v6))
		return true;
	if (!has(skb, f, AT_L4 + TCP_BYTES))
		return false;
	return d->strict ? is_covered(f, v6, d) : d->has_limit;
}

/* Forwards a packet if its flow has a permit, and otherwise requests a permit. Returns UNCACHED if
 * the flow has no grant. */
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
	if (skb->tc_index == (LOOKAHEAD | d->number) && is_tcp(f, v6))
		return admit_lookahead(skb, f, v6, d);
	if (flags & FIN_SYN_RST || d->closed) {
		close_flow(entry, flags & RST && (!d->strict || is_in_window(skb, f, v6, d)));
		if (flags & RST && has(skb, f, AT_L4 + TCP_BYTES) &&
		    stage_of(d) != FAST_LOOKAHEAD_IDLE)
			return shift_reset(skb, f, v6, d);
		return NEXT;
	}
	if (flags != ACK || !has_sound_length(skb, f, v6, d))
		return NEXT;
	if (is_tcp(f, v6) && has(skb, f, AT_L4 + TCP_BYTES))
		follow_segment(skb, f, v6, d);
	if (!is_permitted(skb, f, v6, d) || skb->ifindex != d->in.ifindex) {
		ask(skb, f, v6, d);
		return NEXT;
	}
	if (!is_conntrack_ahead(skb, f, v6, d)) {
		ask(skb, f, v6, d);
		if (d->strict)
			request_lookahead(skb, d);
		else
			request_limits(d);
		return NEXT;
	}
	skb->tc_index = 0;
	return rewrite(skb, d, v6) ? send_by(skb, d, v6) : DROP;
}

/* Runs the flow cache for a packet from the uplink, unless it is a VXLAN packet. The flow cache
 * sees the inner packet later, at the VXLAN interface. */
INLINE int arrive_by_uplink(struct __sk_buff *skb, bool v6)
{
	return is_vxlan(skb, frame_of(skb), v6) ? NEXT : arrive(skb, v6);
}

#endif
