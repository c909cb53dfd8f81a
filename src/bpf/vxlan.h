/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_VXLAN_H
#define BPF_VXLAN_H
/* Builds the outer headers of a VXLAN packet for the shortcut. */

#include "bpf/shortcut.h"

/* Returns whether the frame is one complete packet with its own TCP or UDP checksum, and not a GSO
 * or GRO packet. Outer headers can then be added or removed. `in_front` is the number of bytes
 * before the frame. */
INLINE bool is_single(const struct __sk_buff *skb, const uint8_t *f, bool v6, uint32_t in_front)
{
	const uint32_t length = length_of(f, v6);

	return !skb->gso_size && skb->len == in_front + ETH_BYTES + length &&
	       (is_tcp(f, v6) ||
		(U16(f, AT_UDP_SUM) && SWAP(U16(f, AT_UDP_LENGTH)) == length - IP_BYTES));
}

/* Computes the outer UDP checksum without reading the payload. If the inner checksum is correct,
 * the inner segment's sum is the negated sum of its pseudo header. The addresses in that pseudo
 * header cancel those in the inner IP header. ICMP for IPv4 has no pseudo header. */
INLINE uint16_t outer_udp_sum(const uint8_t *f, bool v6)
{
	const uint8_t *inner = f + OUTER_BYTES;
	const uint64_t rest =
		!v6 && inner[AT_PROTOCOL] == ICMP4
			? sum(inner + AT_FROM, 2 * ADDRESS_BYTES)
			: minus(SWAP(inner[AT_PROTOCOL]) + SWAP(length_of(inner, v6) - IP_BYTES));
	const uint16_t s =
		minus(rest + sum(f + AT_FROM, OUTER_BYTES) + SWAP(UDP) + U16(f, AT_UDP_LENGTH));

	return s ? s : 0xffff;
}

/* Inserts space for the outer headers. Returns false on failure, with the packet unchanged. */
INLINE bool make_room(struct __sk_buff *skb, bool v6)
{
	return !adjust_room(skb, OUTER_BYTES, BPF_ADJ_ROOM_MAC,
			    (v6 ? BPF_F_ADJ_ROOM_ENCAP_L3_IPV6 : BPF_F_ADJ_ROOM_ENCAP_L3_IPV4) |
				    BPF_F_ADJ_ROOM_ENCAP_L4_UDP | BPF_F_ADJ_ROOM_ENCAP_L2_ETH |
				    BPF_F_ADJ_ROOM_ENCAP_L2(ETH_BYTES));
}

/* Copies the recorded outer headers into the space that make_room() has inserted. Returns the
 * frame, or NULL if the packet is too short. */
INLINE uint8_t *put_outer(const struct __sk_buff *skb, const uint32_t *outer, bool v6)
{
	uint8_t *f = frame_of(skb);

	if (!has(skb, f + OUTER_BYTES, AT_L4))
		return 0;
	copy(f + OUTER_BYTES, f, ETH_BYTES);
	copy(f, outer, OUTER_BYTES);
	return f;
}

/* Returns the next IPv4 identification for the frame's destination. Two CPUs can get the same
 * value, because the addition is not atomic. Newer clang has no atomic fetch-and-add for this BPF
 * instruction set, and neither has the JIT of armv7. */
INLINE uint16_t next_id(const uint8_t *f, bool v6)
{
	uint16_t *counter =
		&shortcut()->outer_ids[below(f[AT_TO + ADDRESS_BYTES - 1], SHORTCUT_OUTER_IDS)];

	*counter += SHORTCUT_OUTER_ID_STEP;
	return *counter;
}

/* Sets the outer fields that differ from packet to packet. */
INLINE void finish_outer(struct __sk_buff *skb, uint8_t *f, bool v6)
{
	const uint8_t ecn = class_of(f + OUTER_BYTES, v6) & 3;
	const uint16_t udp_bytes = (uint16_t)(skb->len - AT_L4);

	/* Let the packet's hash select the TX queue, as the VXLAN interface does. */
	skb->queue_mapping = 0;
	set_ecn(f, v6, ecn == 3 ? 2 : ecn); /* RFC 3168 9.1.1, as the kernel does */
	U16(f, AT_LENGTH) = SWAP(udp_bytes + (v6 ? 0 : IP_BYTES));
	U16(f, AT_UDP_LENGTH) = SWAP(udp_bytes);
	if (!v6) {
		U16(f, AT_ID) = SWAP(next_id(f, v6));
		U16(f, AT_IP_SUM) = 0;
		U16(f, AT_IP_SUM) = minus(sum(f + ETH_BYTES, IP_BYTES));
	}
	if (U16(f, AT_UDP_SUM)) {
		U16(f, AT_UDP_SUM) = 0;
		U16(f, AT_UDP_SUM) = outer_udp_sum(f, v6);
	}
}

#endif
