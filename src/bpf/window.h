/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_WINDOW_H
#define BPF_WINDOW_H
/* Keeps conntrack's TCP window just ahead of a strict flow, which may have an outside host at one
 * end (docs/design/fast-path.md#external-tcp).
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

#include "bpf/segment.h"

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

INLINE const struct fast_window *receiver_of(const struct fast_direction *d)
{
	return &reverse_of(d)->window;
}

/* Returns the oldest sequence number that conntrack checks: one window behind the latest. */
INLINE uint32_t oldest_seq(const struct fast_direction *d)
{
	return d->window.seq - (receiver_of(d)->offered_edge - receiver_of(d)->ack);
}

/* Returns whether an earlier lookahead ACK covers the segment's sequence and ACK numbers. */
INLINE bool is_covered(const uint8_t *f, bool v6, const struct fast_direction *d)
{
	const struct fast_window *w = &d->window;
	uint32_t end, ack, edge;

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
 * was fast since the previous copy, no new copy is made until the clock's next tick. */
INLINE void request_lookahead(struct __sk_buff *skb, struct fast_direction *d)
{
	const uint64_t progress = now_ns() + d->n_packets;
	const uint32_t tc_index = skb->tc_index;

	if (d->window.progress == progress)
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

/* Turns the copy from request_lookahead() into a lookahead ACK. */
INLINE int make_lookahead(struct __sk_buff *skb, uint8_t *f, bool v6, struct fast_direction *d)
{
	uint32_t window;
	uint16_t before;

	if (!has(skb, f, AT_L4 + TCP_BYTES) || !U16(f, AT_TCP_WINDOW) || is_outdated(f, v6, d))
		return DROP;
	before = minus(sum(f + ETH_BYTES, IP_BYTES + TCP_BYTES));
	window = SWAP(U16(f, AT_TCP_WINDOW)) * 3u / 2;
	if (window > UINT16_MAX)
		window = UINT16_MAX;
	if (window <= d->window.widest && is_consistent(f, v6, d))
		U32(f, AT_TCP_SEQ) = __builtin_bswap32(receiver_of(d)->offered_edge);
	make_empty_ack(f, v6, window);
	csum_update(skb, fold(before + sum(f + ETH_BYTES, IP_BYTES + TCP_BYTES)));
	return NEXT;
}

/* Records the sequence number, ACK number and window of a lookahead ACK that conntrack has
 * accepted. */
INLINE void record_lookahead(const uint8_t *f, bool v6, struct fast_window *w)
{
	const uint32_t window = SWAP(U16(f, AT_TCP_WINDOW));

	if (!w->widest || is_before(w->seq, seq_of(f, v6)))
		w->seq = seq_of(f, v6);
	w->edge = ack_of(f, v6) + (window << w->scale);
	w->offered_edge = ack_of(f, v6) + (window * 2 / 3 << w->scale);
	w->ack = ack_of(f, v6);
	if (window > w->widest) {
		w->widest = window;
		w->progress = 0;
	}
}

#endif
