/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_TUNNEL_H
#define BPF_TUNNEL_H
/* The shortcut between the VXLAN interface and the uplink, which skips the kernel's handling of the
 * outer headers.
 *
 * A packet takes the shortcut on two conditions. First, the agent's probes have shown that the
 * shortcut works for the peer (core/fast/proofs.h). Second, the peer has a permit for the packet's
 * direction: within the last second, a packet has taken the normal path, and has passed the routes,
 * the firewall and the port guard. */

#include "bpf/vxlan.h"

#define ICMP	     (v6 ? ICMP6 : ICMP4)
#define ECHO_REQUEST (v6 ? 128 : 8)
#define ECHO_REPLY   (v6 ? 129 : 0)
#define PROBE_WORD   0x65646f4cu /* the first four bytes of SHORTCUT_PROBE */

INLINE struct shortcut_place *place_of(const uint8_t *mac, bool v6)
{
	return &shortcut()->places[below(shortcut_place_of(U32(mac, 2), v6), SHORTCUT_PLACES)];
}

/* Returns the peer with this MAC address, or NULL if the agent has given it no entry. */
INLINE struct shortcut_peer *peer_of(const uint8_t *mac, bool v6)
{
	const uint32_t number = place_of(mac, v6)->peer;
	struct shortcut_peer *p;

	if (!number)
		return 0;
	p = &shortcut()->peers[below(number - 1, SHORTCUT_PEERS)];
	FORGET(p);
	return is_mac(mac, p->macs_out) && p->v6 == v6 ? p : 0;
}

/* Counts a packet of a peer that the agent has yet to probe. Once a second it reports a busy peer
 * to the agent, and returns true. The caller then leaves the packet to the normal path, so that the
 * program need not keep any value across the helper calls. */
INLINE bool count_unproven(const uint8_t *mac, bool v6, uint64_t now)
{
	const uint16_t second = (uint16_t)(now >> 30);
	struct shortcut_place *place;
	struct fast_tuple *t;

	/* Without this, the compiler would keep the result of place_of() in peer_of() on the
	 * stack. */
	FORGET(mac);
	place = place_of(mac, v6);
	if (place->second != second) {
		place->second = second;
		place->n = 0;
	}
	if (place->n >= table()->busy || ++place->n < table()->busy)
		return false;
	t = ring_reserve(MAP(FAST_MAP_RING), sizeof(*t), 0);
	if (t) {
		copy(t->from_be, mac, MAC_BYTES);
		t->protocol = FAST_NEWS_PEER;
		t->v6 = v6;
		ring_submit(t, 0);
	}
	return true;
}

/* Returns whether the packet has a mark, a priority or a DSCP. Such a packet cannot take the
 * shortcut: it may get another route, rule or outer header than the peer's permit has recorded. */
INLINE bool is_classified(const struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	return skb->mark || skb->priority || class_of(f, v6) >> 2;
}

INLINE bool has_probe_data(const struct __sk_buff *skb, const uint8_t *f, bool v6)
{
	return has(skb, f, AT_L4 + UDP_BYTES + 4) && U32(f, AT_L4 + UDP_BYTES) == PROBE_WORD &&
	       is_plain_ip(f, v6);
}

INLINE bool is_echo(const uint8_t *f, bool v6, uint8_t type)
{
	return f[AT_PROTOCOL] == ICMP && f[AT_L4] == type;
}

#endif
