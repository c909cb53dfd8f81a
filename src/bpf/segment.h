/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_SEGMENT_H
#define BPF_SEGMENT_H
/* Reads TCP's sequence numbers, and writes empty segments.
 *
 * Conntrack must accept the segments that it sees after others have bypassed it, and must find no
 * unacknowledged data in them. So a segment is fast only if conntrack has already seen numbers that
 * are at least as high. It sees them in a lookahead ACK: an empty segment that the programs send
 * along the normal path, and drop when it leaves the node. limits.h does that for flows between
 * pods, and window.h for strict flows. */

#include "bpf/packet.h"

/* Marks a lookahead ACK in tc_index. The low bits are the number of its flow direction. */
#define LOOKAHEAD      0x4000u
#define LOOKAHEAD_MASK 0xe000u

INLINE uint32_t seq_of(const uint8_t *f, bool v6)
{
	return __builtin_bswap32(U32(f, AT_TCP_SEQ));
}

INLINE uint32_t ack_of(const uint8_t *f, bool v6)
{
	return __builtin_bswap32(U32(f, AT_TCP_ACK));
}

INLINE const struct fast_direction *reverse_of(const struct fast_direction *d)
{
	return direction(d->number ^ 1u);
}

/* Makes the segment an ACK without options or data, and computes its checksums. The kernel later
 * trims the frame to the new IP length. */
INLINE void make_empty_ack(uint8_t *f, bool v6, uint16_t window)
{
	U16(f, AT_TCP_OFFSET) = SWAP(TCP_BYTES / 4 << 12 | ACK);
	U16(f, AT_TCP_WINDOW) = SWAP(window);
	U16(f, AT_TCP_SUM) = 0;
	U16(f, AT_TCP_SUM) =
		minus(sum(f + AT_FROM, 2 * ADDRESS_BYTES + TCP_BYTES) + SWAP(TCP + TCP_BYTES));
	U16(f, AT_LENGTH) = SWAP(TCP_BYTES + (v6 ? 0 : IP_BYTES));
	if (!v6) {
		U16(f, AT_IP_SUM) = 0;
		U16(f, AT_IP_SUM) = minus(sum(f + ETH_BYTES, IP_BYTES));
	}
}

#endif
