/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_TUNNEL_OUT_H
#define BPF_TUNNEL_OUT_H
/* The shortcut from the VXLAN interface to the uplink. */

#include "bpf/tunnel.h"

INLINE bool is_own_probe(const struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	return !skb->ingress_ifindex && has_probe_data(skb, f, v6) &&
	       (f[AT_PROTOCOL] == UDP || is_echo(f, v6, ECHO_REQUEST));
}

/* Returns the outer UDP source port for a packet hash, as udp_flow_src_port() of Linux computes it.
 * `omits_last` imitates older kernels, which never use the last port of the source port range. */
INLINE uint16_t source_port_be(uint32_t hash, bool v6, bool omits_last)
{
	const struct shortcut_family *family = &shortcut()->families[v6];

	hash ^= hash << 16;
	return SWAP(((uint64_t)hash * (family->n_ports - omits_last) >> 32) + family->first_port);
}

/* Sends a packet to the normal path with a token. Saves the packet's hash, so that learn_out() can
 * check the outer source port. */
INLINE int ask_out(struct __sk_buff *skb)
{
	struct shortcut_cpu *cpu = shortcut_cpu();

	if (cpu) {
		cpu->hash = hash_of_skb(skb);
		skb->tc_index = TOKEN_OUT;
	}
	return NEXT;
}

INLINE int encapsulate(struct __sk_buff *skb, const struct shortcut_peer *p, bool v6)
{
	const uint32_t hash = hash_of_skb(skb);
	uint8_t *f;

	if (!make_room(skb, v6))
		return NEXT;
	f = put_outer(skb, p->outer, v6);
	if (!f)
		return DROP;
	U16(f, AT_L4) = source_port_be(hash, v6, shortcut()->omits_last_port);
	finish_outer(skb, f, v6);
	return (int)redirect(shortcut()->uplink, 0);
}

/* Returns whether old and new kernels compute the same outer source port from this packet hash. */
INLINE bool has_one_port(uint32_t hash, bool v6)
{
	return source_port_be(hash, v6, false) == source_port_be(hash, v6, true);
}

INLINE bool may_go_out(struct __sk_buff *skb, const uint8_t *f, bool v6,
		       const struct shortcut_peer *p, uint64_t now)
{
	if (!holds(&p->out, now) || length_of(f, v6) > p->longest_bytes ||
	    !same(f, p->macs_out, sizeof(p->macs_out)))
		return false;
	return shortcut()->knows_last_port || has_one_port(hash_of_skb(skb), v6);
}

INLINE bool is_confirmed_here(const struct shortcut_peer *p)
{
	const struct shortcut_cpu *cpu = shortcut_cpu();

	return cpu && cpu->confirmed[below(p->number, SHORTCUT_PEERS)] == p->serial;
}

/* Returns whether a probe of this node's agent may take the shortcut. If so, records in the peer
 * that the probe took it. */
INLINE bool admit_probe(struct __sk_buff *skb, const uint8_t *f, bool v6, struct shortcut_peer *p,
			uint64_t now)
{
	if (!p->on_trial || !may_go_out(skb, f, v6, p, now))
		return false;
	if (f[AT_PROTOCOL] == UDP)
		p->passed.datagram = true;
	else
		p->passed.request = true;
	return true;
}

INLINE bool is_ordinary_out(struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	return has_ports(skb, f, v6) && is_single(skb, f, v6, 0) && !is_on_last_hop(f, v6);
}

/* Encapsulates a packet at the VXLAN interface's egress, or requests a permit. GSO packets take the
 * normal path, because only the VXLAN interface can offload their outer checksums to the NIC. */
INLINE int to_peer(struct __sk_buff *skb, bool v6)
{
	const uint64_t now = shortcut()->families[v6].n_ports ? checked_now() : 0;
	const uint8_t *f = frame_of(skb);
	struct shortcut_peer *p;

	if (!now || !has(skb, f, ETH_BYTES))
		return NEXT;
	p = peer_of(f, v6);
	if (!p) {
		count_unproven(f, v6, now);
		return NEXT;
	}
	if (now >= p->due_ns && count_unproven(f, v6, now))
		return NEXT;
	if (skb->gso_size || !has(skb, f, AT_L4) || is_classified(skb, f, v6))
		return NEXT;
	if (is_own_probe(skb, f, v6)) {
		if (!admit_probe(skb, f, v6, p, now))
			return ask_out(skb);
	} else {
		if (now >= p->proven_until_ns || !is_ordinary_out(skb, f, v6))
			return NEXT;
		if (!may_go_out(skb, f, v6, p, now) || !is_confirmed_here(p))
			return ask_out(skb);
	}
	return encapsulate(skb, p, v6);
}

/* Returns whether encapsulate() would have chosen the same outer UDP source port as the kernel did
 * for the frame `f`. Routers choose a path by that port, so it must not change within a flow. Also
 * records whether this kernel uses the last of the VXLAN interface's source ports. */
INLINE bool has_expected_port(const uint8_t *f, bool v6, const struct shortcut_cpu *cpu)
{
	const bool omits_last = U16(f, AT_L4) != source_port_be(cpu->hash, v6, false);

	if (U16(f, AT_L4) != source_port_be(cpu->hash, v6, omits_last))
		return false;
	if (!has_one_port(cpu->hash, v6)) {
		shortcut()->omits_last_port = omits_last;
		shortcut()->knows_last_port = true;
	}
	return true;
}

/* Returns whether encapsulate() can reproduce the packet's outer headers. This node must have built
 * them. No rule may have set a mark or priority, or changed the destination address or the source
 * port. */
INLINE bool is_repeatable(const struct __sk_buff *skb, const uint8_t *f, bool v6,
			  const struct shortcut_peer *p)
{
	const struct shortcut_cpu *cpu = shortcut_cpu();

	if (!cpu || skb->ingress_ifindex || skb->mark || skb->priority)
		return false;
	return same(f + AT_TO, p->addresses_be, ADDRESS_BYTES) && has_expected_port(f, v6, cpu);
}

/* Gives a peer its outgoing permit when a packet with a token reaches the uplink's egress. If the
 * permit is already valid and has the same next hop, this CPU may now use it, too, for packets up
 * to this length. The permit's expiry time then stays. */
INLINE void learn_out(struct __sk_buff *skb, bool v6)
{
	const uint8_t *f = frame_of(skb);
	struct shortcut_cpu *cpu;
	struct shortcut_peer *p;
	uint64_t now;

	skb->tc_index = 0;
	if (!is_vxlan(skb, f, v6) || !(p = peer_of(f + OUTER_BYTES, v6)) ||
	    !is_repeatable(skb, f, v6, p))
		return;
	now = now_ns();
	if (!holds(&p->out, now)) {
		copy(p->outer, f, OUTER_BYTES);
		p->longest_bytes = 0;
		p->serial++;
		give(&p->out, table()->epoch, now);
	}
	if (!same(f, p->outer, 2 * MAC_BYTES) || !(cpu = shortcut_cpu()))
		return;
	cpu->confirmed[below(p->number, SHORTCUT_PEERS)] = p->serial;
	if (length_of(f + OUTER_BYTES, v6) > p->longest_bytes)
		p->longest_bytes = length_of(f + OUTER_BYTES, v6);
}

#endif
