/* SPDX-License-Identifier: Apache-2.0 */
/* The programs of the fast path (docs/design/fast-path.md). They repeat what the plain path did to
 * a packet of the same flow less than a second ago, and pass on all other packets unchanged.
 *
 *	enter		at the ingress of the bridge's ports and of VXLAN links
 *	enter_uplink	at the ingress of the uplink
 *	leave		at the egress of all of these
 *
 * A packet that must be known again has a number in its tc_index: the token of a note, LOOKAHEAD
 * with its direction, or CLAIMED with the claim of its direction.
 */
#include "bpf/repeat.h"
#include "bpf/window.h"

#define CLAIMED	     0x8000u
#define PACKET_HOST  0	  /* linux/if_packet.h */
#define FULL_SEGMENT 1200 /* bytes; more such segments are likely to follow */

/* ---- flows ---- */

INLINE bool is_of_pod(const uint8_t *address, bool v6)
{
	const struct fast_family *family = &table()->families[v6];

	FOR_WORDS(ADDRESS_BYTES) {
		if ((U32(address, at) & U32(USED(family->mask_be), at)) !=
		    U32(USED(family->network_be), at))
			return false;
	}
	return family->enabled;
}

/* Returns the bucket's entry for the hash; 0 = none. */
INLINE uint32_t look_up(uint64_t hash)
{
	const uint64_t used =
		table()->used_buckets[below(fast_bucket(hash) / 64, FAST_BUCKETS / 64)];
	const uint32_t *bucket;
	uint32_t found = 0;

	if (!(used >> fast_bucket(hash) % 64 & 1))
		return 0;
	bucket = table()->buckets[below(fast_bucket(hash), FAST_BUCKETS)];
#pragma unroll
	for (int i = 0; i < FAST_BUCKET; i++) {
		const uint32_t entry = *(const volatile uint32_t *)&bucket[i];

		if (entry >> 16 == fast_tag(hash))
			found = entry;
	}
	return found;
}

INLINE void put_address(uint32_t *to, const uint8_t *from, bool v6)
{
	to[0] = to[1] = 0;
	to[2] = __builtin_bswap32(0xffff);
	copy(USED(to), from, ADDRESS_BYTES);
}

/* Flows that may be external have tallies of their own, and only half of the ring. */
INLINE bool may_be_external(const uint8_t *f, bool v6)
{
	return table()->external && !(is_of_pod(f + AT_FROM, v6) && is_of_pod(f + AT_TO, v6));
}

INLINE void report(const uint8_t *f, bool v6)
{
	struct fast_tuple *t;

	if (may_be_external(f, v6) &&
	    ring_query(MAP(FAST_MAP_RING), BPF_RB_AVAIL_DATA) > FAST_RING_BYTES / 2)
		return;
	t = ring_reserve(MAP(FAST_MAP_RING), sizeof(*t), 0);
	if (!t)
		return;
	put_address(t->from_be, f + AT_FROM, v6);
	put_address(t->to_be, f + AT_TO, v6);
	copy(&t->from_port_be, f + AT_L4, 4);
	t->protocol = f[AT_PROTOCOL];
	t->v6 = v6;
	ring_submit(t, 0);
}

/* Tells the agent of a busy flow, once a second. Each second has other collisions. */
INLINE void count(const uint8_t *f, bool v6, uint64_t hash)
{
	const uint16_t second = (uint16_t)(now_ns() >> 30);
	struct fast_cpu *cpu = this_cpu();
	uint64_t place = (hash ^ second) * FAST_MIX >> 48 & (FAST_TALLIES - 1);
	struct fast_tally *tally;

	if (!cpu)
		return;
	if (may_be_external(f, v6))
		place += FAST_TALLIES;
	tally = &cpu->tallies[below(place, 2ull * FAST_TALLIES)];
	if (tally->second != second)
		*tally = (struct fast_tally){(uint32_t)(hash >> 24), second};
	if (tally->tag == (uint32_t)(hash >> 24) && tally->n < table()->busy &&
	    ++tally->n == table()->busy)
		report(f, v6);
}

/* ---- permits ---- */

INLINE bool is_in_force(const struct fast_direction *d, uint64_t now)
{
	return now < d->until_ns && d->epoch == table()->epoch;
}

/* The flags of TCP. Any other packet is like an ACK. */
INLINE uint8_t flags_of(const struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	if (!is_tcp(f, v6))
		return ACK;
	return has(skb, f, AT_L4 + TCP_BYTES) ? f[AT_TCP_FLAGS] : 0;
}

/* A bare ACK does not count towards a busy flow. Short connections consist mostly of those. */
INLINE bool has_data(const struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	return !is_tcp(f, v6) || (has(skb, f, AT_L4 + TCP_BYTES) &&
				  length_of(f, v6) != IP_BYTES + (f[AT_TCP_OFFSET] >> 4) * 4u);
}

/* The length that counts against an MTU. */
INLINE uint32_t size_of(const struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	if (!skb->gso_size)
		return length_of(f, v6);
	if (is_tcp(f, v6) && has(skb, f, AT_L4 + TCP_BYTES))
		return IP_BYTES + (f[AT_TCP_OFFSET] >> 4) * 4 + skb->gso_size;
	return IP_BYTES + UDP_BYTES + skb->gso_size;
}

/* Has the plain path lately carried a packet like this one, and at least as long? */
INLINE bool is_permitted(const struct __sk_buff *skb, const uint8_t *f, bool v6,
			 const struct fast_direction *d)
{
	return is_in_force(d, now_ns()) && !d->closed && !d->asking &&
	       f[AT_HOP_LIMIT] == d->in.hop_limit && same(f, d->in.macs, sizeof(d->in.macs)) &&
	       class_of(f, v6) >> 2 == d->in.dscp && size_of(skb, f, v6) <= d->longest_bytes;
}

/* Notes a packet that takes the plain path. The kernel brings a whole batch here before it forwards
 * the first, so the others must follow that one, and the longest keeps the note. After a window of
 * zero, conntrack would keep a short timeout, so it must see more. */
INLINE void ask(struct __sk_buff *skb, const uint8_t *f, bool v6, struct fast_direction *d)
{
	struct fast_cpu *cpu = this_cpu();
	struct fast_note *note;

	if (skb->ifindex == d->in.ifindex)
		d->asking = true;
	if (!cpu || (is_tcp(f, v6) && has(skb, f, AT_L4 + TCP_BYTES) && !U16(f, AT_TCP_WINDOW)))
		return;
	note = &cpu->note;
	if (note->direction == d->number && !note->left && note->in.ifindex == skb->ifindex &&
	    note->bytes >= size_of(skb, f, v6) && note->at_ns == now_ns())
		return;
	note->at_ns = now_ns();
	note->token = note->token % (LOOKAHEAD - 1) + 1;
	note->direction = d->number;
	note->epoch = table()->epoch;
	note->in.hop_limit = f[AT_HOP_LIMIT];
	note->bytes = size_of(skb, f, v6);
	note->in.ifindex = skb->ifindex;
	copy(note->in.macs, f, sizeof(note->in.macs));
	note->in.dscp = class_of(f, v6) >> 2;
	note->left = note->in_overlay = false;
	skb->tc_index = note->token;
}

/* ---- a packet comes ---- */

INLINE uint32_t tag_of(uint64_t claim)
{
	return CLAIMED | claim % CLAIMED;
}

/* Conntrack must see all of the end, in both directions. */
INLINE void close_flow(uint32_t number, bool reset)
{
	struct fast_direction *first = direction(number & ~1u);

	first->closed = direction(number | 1)->closed = true;
	first->reset = reset;
	if (reset)
		wake_agent();
}

INLINE int arrive(struct __sk_buff *skb, bool v6)
{
	struct fast_direction *d;
	uint8_t *f = frame_of(skb);
	uint32_t entry;
	uint64_t hash;
	uint8_t flags;

	if (!has_ports(skb, f, v6) || !(table()->external || is_of_pod(f + AT_FROM, v6)))
		return NEXT;
	hash = hash_of(f, v6);
	entry = look_up(hash);
	flags = flags_of(skb, f, v6) & (ACK | FIN_SYN_RST);
	if (!entry) {
		if (flags == ACK && has_data(skb, f, v6))
			count(f, v6, hash);
		return NEXT;
	}
	d = direction(entry);
	if (!has_tuple(f, v6, &d->key))
		return NEXT;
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
	if (length_of(f, v6) <= d->wrap_bytes && is_single(skb, f, v6, 0))
		return wrap(skb, d, v6);
	return send_by(skb, &d->out);
}

/* Is the packet from the sender that the direction has? If not, its sender is the next claim. A
 * packet that reads half of that gets a number that does not last. */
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

/* Only the VXLAN link clears the tunnel's bits of a merged packet, and it merges what the card has
 * not. The packets behind such a one take the same way, or they would overtake it. */
INLINE bool is_bulk(const struct __sk_buff *skb, const uint8_t *inner, bool v6,
		    struct fast_direction *d)
{
	if (skb->gso_size ||
	    (is_tcp(inner, v6) && skb->len > FULL_SEGMENT && !(flags_of(skb, inner, v6) & PSH))) {
		d->bulk_until_ns = d->until_ns + 2 * FAST_PERMIT_NS;
		return true;
	}
	return d->until_ns <= d->bulk_until_ns;
}

/* A mark of congestion is for the VXLAN link, too. */
INLINE bool has_sound_outside(const struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	return length_of(f, v6) == skb->len - ETH_BYTES &&
	       SWAP(U16(f, AT_UDP_LENGTH)) == skb->len - AT_L4 &&
	       (class_of(f, v6) & 3) == (class_of(f + OUTER_BYTES, v6) & 3) &&
	       (v6 || fold(sum(f + ETH_BYTES, IP_BYTES)) == 0xffff);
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

INLINE bool is_of(const struct __sk_buff *skb, bool v6)
{
	return skb->protocol == ETHER_TYPE_BE && !skb->vlan_present;
}

PROGRAM(enter)
{
	return is_of(skb, false) ? arrive(skb, false) : is_of(skb, true) ? arrive(skb, true) : NEXT;
}

PROGRAM(enter_uplink)
{
	if (skb->pkt_type != PACKET_HOST)
		return NEXT;
	if (is_of(skb, false))
		return arrive_by_uplink(skb, false);
	return is_of(skb, true) ? arrive_by_uplink(skb, true) : NEXT;
}

/* ---- the noted packet leaves ---- */

INLINE void note_exit(const struct __sk_buff *skb, struct fast_exit *ret)
{
	*ret = (struct fast_exit){skb->ifindex, skb->mark, skb->priority};
}

/* Sets a value after all that was written before. */
#define PUBLISH(place, value) ((void)__atomic_exchange_n(&(place), (value), __ATOMIC_SEQ_CST))

/* A packet that a pod has wrapped itself has come by some link. */
INLINE void learn_outside(const struct __sk_buff *skb, bool v6, const struct fast_note *note)
{
	struct fast_direction *d = direction(note->direction);
	const uint8_t *f = frame_of(skb);

	if (skb->ingress_ifindex || !is_wrapped(skb, f, v6) ||
	    !has_tuple(f + OUTER_BYTES, v6, &d->to) || note->bytes <= d->wrap_bytes)
		return;
	if (!d->wrap_bytes) {
		copy(d->outer, f, OUTER_BYTES);
		note_exit(skb, &d->outer_out);
		/* wrap() adds the same again, so its ids follow this one. */
		if (!v6)
			U16(d->outer, AT_ID) = SWAP(SWAP(U16(f, AT_ID)) - (uint16_t)d->n_packets);
	}
	PUBLISH(d->wrap_bytes, note->bytes);
}

/* Has the plain path done only what the grant says, and what can be repeated? A second exit means
 * that the bridge floods, or that a rule copies. */
INLINE bool can_repeat(const struct __sk_buff *skb, const uint8_t *f, bool v6,
		       const struct fast_note *note, const struct fast_direction *d)
{
	return !note->left && has_ports(skb, f, v6) && has_tuple(f, v6, &d->to) &&
	       (uint32_t)(note->in.hop_limit - f[AT_HOP_LIMIT]) <= 1 &&
	       class_of(f, v6) >> 2 == note->in.dscp && note->at_ns < table()->alive_until_ns;
}

/* A longer packet raises the limit of a permit, and does not prolong it. */
INLINE void learn(const struct __sk_buff *skb, bool v6, struct fast_note *note)
{
	struct fast_direction *d = direction(note->direction);
	const uint8_t *f = frame_of(skb);

	d->asking = false;
	if (!can_repeat(skb, f, v6, note, d)) {
		d->until_ns = 0;
		return;
	}
	note->in_overlay = skb->ifindex == table()->families[v6].overlay;
	if (is_in_force(d, note->at_ns) && d->epoch == note->epoch &&
	    d->out.ifindex == skb->ifindex && same(f, d->macs, sizeof(d->macs)) &&
	    same(&d->in, &note->in, sizeof(d->in))) {
		if (note->bytes > d->longest_bytes)
			d->longest_bytes = note->bytes;
		return;
	}
	PUBLISH(d->until_ns, 0);
	d->wrap_bytes = d->proven_claim = 0;
	d->epoch = note->epoch;
	d->longest_bytes = note->bytes;
	d->hops = note->in.hop_limit - f[AT_HOP_LIMIT];
	copy(&d->in, &note->in, sizeof(d->in));
	copy(d->macs, f, sizeof(d->macs));
	note_exit(skb, &d->out);
	PUBLISH(d->until_ns, note->at_ns + FAST_PERMIT_NS);
}

INLINE void depart(struct __sk_buff *skb, bool v6, struct fast_note *note)
{
	if (note->in_overlay) {
		learn_outside(skb, v6, note);
		note->in_overlay = false;
		note->token++; /* it may have been cut into several */
	} else {
		learn(skb, v6, note);
	}
	note->left = true;
	if (!note->in_overlay)
		skb->tc_index = 0;
}

PROGRAM(leave)
{
	struct fast_cpu *cpu;

	if (!skb->tc_index)
		return NEXT;
	if ((skb->tc_index & LOOKAHEAD_MASK) == LOOKAHEAD)
		return is_of(skb, true) ? record_lookahead(skb, true)
					: record_lookahead(skb, false);
	if (!(cpu = this_cpu()) || skb->tc_index != cpu->note.token)
		return NEXT;
	if (is_of(skb, true))
		depart(skb, true, &cpu->note);
	else if (is_of(skb, false))
		depart(skb, false, &cpu->note);
	return NEXT;
}
