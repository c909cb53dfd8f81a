/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_WINDOW_H
#define BPF_WINDOW_H
/* Keeps conntrack's TCP window ahead of a flow whose segments bypass conntrack
 * (docs/design/fast-path.md#tcp-and-conntrack). Conntrack then accepts the segments that it sees
 * later, and finds no unacknowledged data in them.
 *
 * Conntrack accepts a segment if its sequence number is not beyond the right edge of the receiver's
 * window, and if it acknowledges nothing beyond the highest sequence number seen. So a segment is
 * fast only if conntrack has already accepted a sequence number and a right edge that are at least
 * as high. Any other segment takes the normal path, and a copy of it becomes a lookahead ACK. This
 * is an empty segment with two changes:
 *
 *   - Its sequence number is the right edge that the receiver has offered. That covers the sender's
 *     data up to this edge.
 *   - Its window is 1.5 times the true one. That covers the sender's ACKs for the next half window.
 *
 * The copy takes the normal path, too. If it leaves with the granted tuple, `leave` records its
 * numbers, and drops it.
 *
 * A flow between pods needs lookahead ACKs rarely. Their window is always the largest, 1 GiB. That
 * counts as 1.5 times the offered one, so the sequence number moves 680 MiB ahead. But conntrack
 * takes that for unacknowledged data, and cuts the entry's timeout to 300 s. So the flow stays on
 * the normal path until the agent has restored the timeout, and has made that number its limit.
 *
 * A strict flow may have an outside host at one end, and its window must stay near the true one.
 * The numbers of a forged segment must never be recorded. If its sequence or ACK number is too
 * high, conntrack marks the copy as invalid, and `leave` does not record it. If a number is too
 * low, conntrack forwards the packet unchecked, so make_lookahead() drops that copy. The sequence
 * number moves ahead only if both directions agree.
 *
 * `leave` cannot see whether conntrack has ignored a copy because its ACK number is more than a
 * window old. So make_lookahead() advances the sequence number only if the copy's window is no
 * larger than one recorded earlier. That earlier record is wrong only if its segment was more than
 * a window old just when the window reached a new maximum.
 *
 * This follows net/netfilter/nf_conntrack_proto_tcp.c of Linux 6.1 and 6.12. tests/root/assume and
 * tests/root/fast/forged.py check it on the running kernel.
 */

#include "bpf/packet.h"

/* Marks a lookahead ACK in tc_index. The low bits are the number of its flow direction. */
#define LOOKAHEAD      0x4000u
#define LOOKAHEAD_MASK 0xe000u

#define WIDE_WINDOW_BYTES ((uint32_t)UINT16_MAX << FAST_WIDE_SCALE)

/* Compares two sequence numbers, which wrap around (RFC 9293 3.4). */
INLINE bool is_before(uint32_t a, uint32_t b)
{
	return (a - b) >> 31;
}

/* Returns whether `n` is between `first` and `last`, inclusive. Returns false if `last` is before
 * `first`, which can happen while another CPU writes them. */
INLINE bool is_within(uint32_t n, uint32_t first, uint32_t last)
{
	return !is_before(n, first) && !is_before(last, n);
}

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

INLINE const struct fast_window *receiver_of(const struct fast_direction *d)
{
	return &reverse_of(d)->window;
}

/* Returns the oldest sequence number that conntrack checks: one window behind the latest. */
INLINE uint32_t oldest_seq(const struct fast_direction *d)
{
	return d->window.seq - (receiver_of(d)->offered_edge - receiver_of(d)->ack);
}

/* Returns whether the segment and the data that it acknowledges end within the limits that the
 * agent has set. It uses the frame's length, because a BIG TCP packet has no IP length. */
INLINE bool is_within_limits(const struct __sk_buff *skb, const uint8_t *f, bool v6,
			     const struct fast_direction *d)
{
	return d->has_limit && d->limit - (seq_of(f, v6) + skb->len) < WIDE_WINDOW_BYTES &&
	       reverse_of(d)->limit - ack_of(f, v6) < WIDE_WINDOW_BYTES;
}

/* Returns whether half of the wide window has been acknowledged since the last lookahead ACK. A new
 * one must then move the window, before the sender reaches its limit and needs the room. */
INLINE bool is_window_half_used(const uint8_t *f, bool v6, const struct fast_direction *d)
{
	return !is_before(ack_of(f, v6), d->window.ack + WIDE_WINDOW_BYTES / 2);
}

/* Returns whether the packet may bypass conntrack. A TCP segment may do so only if an earlier
 * lookahead ACK covers its sequence and ACK numbers. */
INLINE bool is_covered(const struct __sk_buff *skb, const uint8_t *f, bool v6,
		       const struct fast_direction *d)
{
	const struct fast_window *w = &d->window;
	uint32_t end, ack, edge;

	if (!is_tcp(f, v6))
		return true;
	if (!has(skb, f, AT_L4 + TCP_BYTES))
		return false;
	if (!d->strict)
		return is_within_limits(skb, f, v6, d) && !is_window_half_used(f, v6, d);
	if (!w->widest)
		return false;
	end = seq_of(f, v6) + length_of(f, v6) - IP_BYTES - (f[AT_TCP_OFFSET] >> 4) * 4;
	if (!is_within(end, oldest_seq(d), w->seq))
		return false;
	ack = ack_of(f, v6);
	edge = ack + ((uint32_t)SWAP(U16(f, AT_TCP_WINDOW)) << w->scale);
	return is_within(ack, w->ack, edge) && is_within(edge, w->ack, w->edge);
}

INLINE bool is_in_window(const struct __sk_buff *skb, const uint8_t *f, bool v6,
			 const struct fast_direction *d)
{
	return has(skb, f, AT_L4 + TCP_BYTES) &&
	       is_within(seq_of(f, v6), receiver_of(d)->ack, receiver_of(d)->edge);
}

/* Clones the segment to the same ingress hook, where the copy becomes a lookahead ACK. If no packet
 * was fast since the previous copy, no new copy is made until the clock's next tick. A flow between
 * pods makes only one until the opposite direction has made one, too: that may never be cached. */
INLINE void request_lookahead(struct __sk_buff *skb, struct fast_direction *d)
{
	const uint64_t progress = now_ns() + d->n_packets;
	const uint32_t tc_index = skb->tc_index;

	if (d->window.progress == progress)
		return;
	if (!d->strict && d->window.widest && !receiver_of(d)->widest)
		return;
	d->window.progress = progress;
	skb->tc_index = LOOKAHEAD | d->number;
	clone_redirect(skb, skb->ifindex, BPF_F_INGRESS);
	skb->tc_index = tc_index;
}

/* Returns whether the segment's numbers are too old for conntrack to check, so it may be forged. */
INLINE bool is_outdated(const uint8_t *f, bool v6, const struct fast_direction *d)
{
	return d->window.widest &&
	       (is_before(seq_of(f, v6), oldest_seq(d)) || is_before(ack_of(f, v6), d->window.ack));
}

/* Returns whether the segment's sequence and ACK numbers match the window that is recorded for the
 * opposite direction. If so, neither the segment nor that record is forged. */
INLINE bool is_consistent(const uint8_t *f, bool v6, const struct fast_direction *d)
{
	const struct fast_window *receiver = receiver_of(d);
	const uint32_t bytes = d->window.edge - d->window.ack;

	return receiver->widest &&
	       is_within(seq_of(f, v6), receiver->ack, receiver->offered_edge) &&
	       is_within(ack_of(f, v6), receiver->seq - bytes, receiver->seq + bytes);
}

/* Turns the copy from request_lookahead() into a lookahead ACK. The kernel later trims the payload
 * to the new IP length. */
INLINE int make_lookahead(struct __sk_buff *skb, uint8_t *f, bool v6, struct fast_direction *d)
{
	uint32_t window;
	uint16_t before;

	if (!has(skb, f, AT_L4 + TCP_BYTES) || !U16(f, AT_TCP_WINDOW) || is_outdated(f, v6, d))
		return DROP;
	before = minus(sum(f + ETH_BYTES, IP_BYTES + TCP_BYTES));
	window = SWAP(U16(f, AT_TCP_WINDOW)) * 3u / 2;
	if (window > UINT16_MAX || !d->strict)
		window = UINT16_MAX;
	if (window <= d->window.widest && is_consistent(f, v6, d))
		U32(f, AT_TCP_SEQ) = __builtin_bswap32(receiver_of(d)->offered_edge);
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
	csum_update(skb, fold(before + sum(f + ETH_BYTES, IP_BYTES + TCP_BYTES)));
	return NEXT;
}

/* Records the sequence number, ACK number and window of an outgoing lookahead ACK, and drops it. If
 * conntrack found the ACK invalid, NAT was not applied, and the ACK is dropped without a record.
 * Packets of other flows pass, because other programs may use tc_index, too. */
INLINE int record_lookahead(const struct __sk_buff *skb, bool v6)
{
	struct fast_direction *d = direction(skb->tc_index);
	struct fast_window *w = &d->window;
	const uint8_t *f = frame_of(skb);
	uint32_t window;
	bool has_advanced;

	if (!has(skb, f, AT_L4 + TCP_BYTES) || !is_plain_ip(f, v6) || !is_tcp(f, v6))
		return NEXT;
	if (!has_tuple(f, v6, &d->to))
		return has_tuple(f, v6, &d->key) ? DROP : NEXT;
	window = SWAP(U16(f, AT_TCP_WINDOW));
	has_advanced = w->widest && is_before(w->seq, seq_of(f, v6));
	if (!w->widest || has_advanced)
		w->seq = seq_of(f, v6);
	w->edge = ack_of(f, v6) + (window << w->scale);
	w->offered_edge = ack_of(f, v6) + (window * 2 / 3 << w->scale);
	w->ack = ack_of(f, v6);
	if (window > w->widest) {
		w->widest = window;
		w->progress = 0;
	}
	if (has_advanced && !d->strict)
		wake_agent(FAST_NEWS_VISIT);
	return DROP;
}

#endif
