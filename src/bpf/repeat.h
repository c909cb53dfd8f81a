/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_REPEAT_H
#define BPF_REPEAT_H
/* Rewrites and redirects a packet, as the permit of its flow says. */

#include "bpf/packet.h"

/* Rewrites the packet's addresses, ports, hop limit and MAC addresses. Checksums are updated
 * incrementally, so a wrong checksum stays wrong. Returns the frame, or NULL if the kernel has no
 * memory. */
INLINE uint8_t *rewrite(struct __sk_buff *skb, struct fast_direction *d, bool v6)
{
	uint16_t change; /* the amount by which the IP header's sum changes */
	uint8_t *f;

	if (d->translated) {
		const uint32_t at = d->key.protocol == TCP ? AT_TCP_SUM : AT_UDP_SUM;
		const uint64_t flags = d->key.protocol == TCP ? 0 : BPF_F_MARK_MANGLED_0;

		if (l4_csum_replace(skb, at, 0, d->address_sum, flags | BPF_F_PSEUDO_HDR | 4) ||
		    l4_csum_replace(skb, at, U32(&d->key.from_port_be, 0),
				    U32(&d->to.from_port_be, 0), flags | 4))
			return 0;
	}
	change = fold(d->address_sum + minus(v6 ? d->hops << 8 : d->hops));
	/* IPv6 has no header checksum to cancel the change, so update the NIC's sum of the
	 * packet. */
	if (v6)
		csum_update(skb, change);
	f = frame_of(skb);
	if (!has(skb, f, AT_L4 + UDP_BYTES))
		return 0;
	copy(f, d->macs, sizeof(d->macs));
	copy(f + AT_FROM, USED(d->to.from_be), ADDRESS_BYTES);
	copy(f + AT_TO, USED(d->to.to_be), ADDRESS_BYTES);
	copy(f + AT_L4, &d->to.from_port_be, 4);
	f[AT_HOP_LIMIT] -= d->hops;
	if (!v6) /* RFC 1624 3 */
		U16(f, AT_IP_SUM) = minus(change + (uint16_t)~U16(f, AT_IP_SUM));
	__sync_fetch_and_add(&d->n_packets, 1);
	__sync_fetch_and_add(&d->n_bytes, skb->len);
	return f;
}

INLINE bool may_wait(const struct fast_exit *out, bool v6)
{
	const struct fast_family *family = &table()->families[v6];

	return table()->ports_queue || out->ifindex == family->uplink ||
	       out->ifindex == family->overlay;
}

/* Sends the packet through the interface that its permit has recorded.
 *
 * The normal path stops charging a packet to its socket's send buffer, but a redirect does not. So
 * packets that wait in a queue of the node could fill the buffer of a UDP socket, and block its
 * packets to all destinations. No helper only detaches the socket, but a clone has none. So a UDP
 * packet is cloned, and the original is dropped. TCP needs no clone: its socket has only one
 * destination, and benefits from the backpressure. */
INLINE int send_by(struct __sk_buff *skb, const struct fast_direction *d, bool v6)
{
	skb->mark = d->out.mark;
	skb->priority = d->out.priority;
	if (d->key.protocol == UDP && skb->sk && may_wait(&d->out, v6)) {
		clone_redirect(skb, d->out.ifindex, 0);
		return DROP;
	}
	return (int)redirect(d->out.ifindex, 0);
}

#endif
