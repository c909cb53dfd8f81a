/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_CHECKSUM_H
#define BPF_CHECKSUM_H
/* Verifies the outer UDP checksum of an incoming VXLAN packet, as the kernel's UDP code does. The
 * work depends on the packet's checksum state (Documentation/networking/skbuff.rst):
 *
 *	UNNECESSARY	The NIC or GRO has verified the checksum.
 *	PARTIAL		The packet comes from this machine, or GRO has merged verified packets.
 *	COMPLETE	The NIC has summed the packet, so only the pseudo header must be added.
 *	NONE		The program must sum the packet.
 */

#include "bpf/shortcut.h"

/* A packet with more chunks takes the normal path. These are enough for jumbo frames. */
#define MOST_CHUNKS 20

/* Returns whether the state is NONE. No helper reads that state, but raising the checksum level
 * turns only NONE into UNNECESSARY. The caller must have ruled out UNNECESSARY. */
INLINE bool is_unverified(struct __sk_buff *skb)
{
	csum_level(skb, BPF_CSUM_LEVEL_INC);
	if (csum_level(skb, BPF_CSUM_LEVEL_QUERY) < 0)
		return false;
	csum_level(skb, BPF_CSUM_LEVEL_DEC);
	return true;
}

/* Returns the sum of the IP packet, or a negative number if it cannot be read. It begins with the
 * last chunk, which may be short, while the rest of the buffer is still zero. The loop is unrolled,
 * because the verifier of Linux 6.12 would follow it forever on a speculative path. */
INLINE long sum_packet(struct __sk_buff *skb)
{
	struct shortcut_cpu *cpu = shortcut_cpu();
	struct shortcut_sum *s;

	if (!cpu || skb->len > ETH_BYTES + MOST_CHUNKS * SHORTCUT_CHUNK_BYTES)
		return -1;
	s = &cpu->sum;
	FORGET(s);
	__builtin_memset(s, 0, sizeof(*s));
#pragma unroll
	for (long at = ETH_BYTES + (MOST_CHUNKS - 1) * SHORTCUT_CHUNK_BYTES; at > 0;
	     at -= SHORTCUT_CHUNK_BYTES) {
		long n_bytes = skb->len - at;

		if (n_bytes <= 0)
			continue;
		if (n_bytes > SHORTCUT_CHUNK_BYTES)
			n_bytes = SHORTCUT_CHUNK_BYTES;
		if (load_bytes(skb, at, s->chunk, below(n_bytes - 1, SHORTCUT_CHUNK_BYTES) + 1))
			return -1;
		s->total = csum_diff(0, 0, s->chunk, SHORTCUT_CHUNK_BYTES, s->total);
	}
	return s->total;
}

/* Returns whether the outer UDP checksum is correct, given the sum of the whole IP packet. The
 * pseudo header keeps only the addresses of the IP header. */
INLINE bool matches_sum(const struct __sk_buff *skb, uint32_t total, bool v6)
{
	const uint8_t *f = frame_of(skb);

	return has(skb, f, AT_VXLAN) &&
	       fold((uint64_t)total + minus(sum(f + ETH_BYTES, AT_FROM - ETH_BYTES)) + SWAP(UDP) +
		    U16(f, AT_UDP_LENGTH)) == 0xffff;
}

/* Returns whether the kernel would accept the packet's outer UDP checksum. The value 0 means that
 * there is no checksum, which only IPv4 allows. */
INLINE bool has_sound_checksum(struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	long total;

	if (!U16(f, AT_UDP_SUM))
		return !v6;
	if (csum_level(skb, BPF_CSUM_LEVEL_QUERY) >= 0)
		return true;
	total = csum_update(skb, 0); /* fails unless the state is COMPLETE */
	if (total < 0) {
		if (!is_unverified(skb))
			return true;
		total = sum_packet(skb);
	}
	return total >= 0 && matches_sum(skb, (uint32_t)total, v6);
}

#endif
