/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_REACH_H
#define CORE_REACH_REACH_H
/* Do packets really get to the other nodes, and back?
 *
 * Each node sends an echo request to a few others every REACH_EVERY_MS, and reads the answers when
 * it sends the next ones. While one answer may change what is known, that is after REACH_RETRY_MS,
 * or REACH_MEASURING_MS if only the size or the checksums are in question.
 * The others are its neighbours on a ring of all nodes, so both sides choose each other, and the
 * cost does not grow with the cluster. With two families, the nearest are measured by both.
 *
 * Packets need nothing at the other side but the kernel, so nodes with flannel are measured, too. A
 * node that has never answered may just ignore them: that is "unknown", and no fault. The request
 * of another Loden agent also says that the way from there to here works. Windows nodes are not
 * measured: what follows from a missing answer holds only for Linux.
 *
 * Every REACH_LARGE_ROUNDS rounds the echo request has the full size of a pod's packet, and so has a
 * UDP packet to a closed port, which the kernel there answers by ICMP. This finds two faults:
 *
 * - Small packets are answered, large ones are not. Then a few rounds find the largest size that
 *   arrives, for the MTU of the route. A firewall that drops large echo requests only is no such
 *   fault: it lets UDP through, or the size that it allows is less than any real link carries.
 *   Where nothing answers UDP, the firewall may win: packets are smaller then, but arrive.
 * - The UDP packet is answered if its checksum is made in software, and lost if that is left to the
 *   network card. Both packets are equal but for that, so no firewall can tell them apart. Then
 *   the overlay makes the checksums. Another uplink is tried again: if it is bad, too, packets get
 *   lost for half a second. Only this run of the agent does so: later nobody knows who has turned
 *   it off.
 *
 * Pings may pass where all else is dropped. So in each round one peer of each family also gets a
 * UDP packet for one of its pods, whose TTL ends there. Its kernel answers before a firewall for
 * the node or for the pods sees the packet. If that answer stays away, all peers get one.
 *
 * That packet comes from this node's address among the pods, so a network that refuses such
 * addresses drops it. A peer that has only ever answered at its own address gets it, too. Without
 * an answer it is "walled": it does not just ignore echo requests.
 */

#include "backend/backend.h"
#include "model/reach.h"

#define REACH_EACH_SIDE	   4 /* of the ring; 3 with two families, and 2 by the other one */
#define REACH_EVERY_MS	   20000
#define REACH_RETRY_MS	   3000
#define REACH_MEASURING_MS 1000
#define REACH_LARGE_ROUNDS 6 /* every two minutes */

#define REACH_SMALL_BYTES   64
/* No link between nodes carries less than 1280 bytes, the least for IPv6 and what VPNs choose. An
 * overlay takes 50 of them. */
#define REACH_MIN_MTU_BYTES 1230

struct reach {
	struct reach_peer peers[REACH_PEERS];
	size_t n;
	uint16_t round;
	struct ip gateway[IPV__COUNT];			  /* as `to` of a peer */
	struct cidr network[IPV__COUNT], own[IPV__COUNT]; /* of all pods; of those here */
	uint32_t mtu_bytes[IPV__COUNT];			  /* of pods, as the links say */
	bool has_overlay; /* what comes from a node's own address is not of the pods' network */
	bool measured;	  /* all peers, once */
	bool sends_ttl_to_all; /* all peers get REACH_UDP_TTL in the next round */
	/* Who makes the checksums: LINK_SUMS_SOFTWARE after they got damaged, LINK_SUMS_CARD while
	 * the card is tried again. */
	enum link_sums sums;
	uint8_t n_retest_rounds; /* rounds of this try */
};

enum reach_packet {
	REACH_ECHO,
	REACH_UDP,
	REACH_UDP_SOFTWARE, /* with a checksum made in software */
	REACH_UDP_TTL,	    /* the same with a TTL of 1, from `gateway` to an address of its pods */
};

struct reach_probe {
	struct ip to;
	enum reach_packet packet;
	uint32_t size_bytes; /* with the IP header */
};

#define REACH_MAX_PROBES 9

/* Chooses the peers to watch. What is known of those that stay is kept. O(n). */
void reach_choose_peers(struct reach *r, const struct netconf *net, const struct lease *own,
			const struct peer *peers, size_t n);
/* Another uplink, or another MTU: forgets what was measured about sizes and checksums. */
void reach_reset_sizes(struct reach *r, const uint32_t mtu_bytes[IPV__COUNT]);
/* Begins a round, and returns its number. The caller sends these packets to each peer. */
uint16_t reach_begin_round(struct reach *r);
size_t reach_list_probes(const struct reach *r, size_t peer,
			 struct reach_probe ret[REACH_MAX_PROBES]);
/* An answer to this packet of this round (`to` has answered), or a request from there. */
void reach_take_answer(struct reach *r, const struct reach_probe *probe, uint16_t round,
		       uint32_t took_us);
/* This node itself has refused the packet, so it says nothing about the way. */
void reach_not_sent(struct reach *r, const struct reach_probe *probe);
void reach_take_request(struct reach *r, const struct ip *from, uint64_t now_ms);
/* Returns the silent peer of which this echo is the first sign of life, as after its reboot; NULL =
 * none. Call it before the echo is recorded. */
const struct reach_peer *reach_find_returning(const struct reach *r, const struct ip *from,
					      bool is_request, uint64_t now_ms);
bool reach_has_silent_peer(const struct reach *r);
/* The time for answers is over. */
void reach_end_round(struct reach *r, uint64_t now_ms);
/* Nothing is known of the first peers before a few rounds have ended. */
void reach_find_needs(const struct reach *r, struct reach_needs *ret);
/* How long to wait until the next round. */
uint64_t reach_wait_ms(const struct reach *r);

#endif
