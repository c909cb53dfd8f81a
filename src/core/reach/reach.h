/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_REACH_H
#define CORE_REACH_REACH_H
/* Measures whether packets reach other nodes and come back. This module chooses the probes and
 * interprets the answers. agent/reach sends them.
 *
 *
 * Terms
 * =====
 *
 * peer         One IP family of another node that this node probes. All nodes form a ring, ordered
 *              by a hash of their addresses, and each probes its nearest neighbours. So two nodes
 *              choose each other, and the cost does not grow with the cluster.
 *
 * round        The agent sends all probes at once, and evaluates the answers when it begins the
 *              next round. That is after REACH_EVERY_MS, or sooner while a result is undecided.
 *
 * small, large A small probe has REACH_SMALL_BYTES. A large one has the size of a pod's largest
 *              packet, and is sent every REACH_LARGE_ROUNDS rounds.
 *
 * request      An echo request from the peer's agent. It shows that packets from there arrive here.
 *
 * The peer's kernel answers all probes, so nodes that run flannel are measured, too. Windows nodes
 * get no probes, because the conclusions from a missing answer hold only for Linux.
 *
 *
 * States of a peer (enum reach_state)
 * ===================================
 *
 * REACH_UNKNOWN   The peer has never answered through the pod network. This is no fault, because it
 *                 may ignore echo requests.
 *
 * REACH_ANSWERS   The peer answers. The path may still have a low MTU, corrupt checksums or carry
 *                 only pings: see reach_cause().
 *
 * REACH_SMALL     Small probes are answered, large ones are not, and no usable MTU was found. This
 *                 is a fault.
 *
 * REACH_SILENT    REACH_LOST rounds in a row had no answer, and the peer has answered before or is
 *                 blocked (see below). This is a fault. Only a peer in this state can show that
 *                 this node is cut off (core/reach/cut_off.h), or end a round early by coming back.
 *
 * A peer keeps its state after one or two lost rounds, and while its MTU or checksums are being
 * measured.
 *
 *
 * Path MTU
 * ========
 *
 * If large probes are lost in REACH_LOST rounds while small ones are answered, a few more rounds
 * search for the largest size that arrives. That size becomes the MTU of the route.
 *
 * A firewall that drops only large echo requests looks similar. It is recognized in two ways: a
 * large UDP probe passes it, or its limit is below REACH_MIN_MTU_BYTES. If neither applies, its
 * limit is taken for the path MTU. Pods then send smaller packets than necessary, but these arrive.
 *
 *
 * Checksum offload (`sums` in struct reach)
 * =========================================
 *
 * Some NICs corrupt the checksums of encapsulated packets. Two UDP probes reveal that: they differ
 * only in who computes the checksum, so no firewall can tell them apart.
 *
 * LINK_SUMS_ANY        No problem is known, and the overlay interface keeps its setting. If only
 *                      the software probe is answered in REACH_OFFLOAD_LOST rounds, the next state
 *                      follows.
 *
 * LINK_SUMS_SOFTWARE   Offload is turned off on the overlay interface. A new uplink or MTU leads to
 *                      the next state.
 *
 * LINK_SUMS_CARD       Offload is turned on for a retest of half a second, which ends in one of the
 *                      two other states. If the NIC is still faulty, pods lose packets during the
 *                      retest.
 *
 * Only the process that has turned offload off retests it. After a restart, the agent cannot tell
 * whether it or an administrator has changed the setting.
 *
 *
 * The TTL probe
 * =============
 *
 * A network may pass pings and drop everything else. So in each round, one peer of each family also
 * gets a UDP packet for one of its pod addresses, with a TTL of 1. The peer's kernel answers "time
 * exceeded" before its input and forward chains see the packet. If that answer is missing, all
 * peers get a TTL probe in the next round.
 *
 * The probe's source is this node's address in the pod network, so a network that refuses pod
 * addresses drops it. That also decides the case of a peer that has only ever answered at its node
 * address. If it answers no TTL probe either, it does not merely ignore echo requests: it is
 * "blocked", and becomes REACH_SILENT.
 */

#include "backend/backend.h"
#include "model/reach.h"

/* How many nodes are probed on each side of this node on the ring. A dual-stack node probes only 3
 * on each side in its leading family, and 2 in the other family. */
#define REACH_EACH_SIDE	   4
#define REACH_EVERY_MS	   20000
/* The time between rounds after the agent's start, and while a loss is not yet confirmed. */
#define REACH_RETRY_MS	   3000
/* The time between rounds while an MTU or checksums are being measured. */
#define REACH_MEASURING_MS 1000
/* Large probes are sent once in this many rounds, which is every two minutes. */
#define REACH_LARGE_ROUNDS 6

#define REACH_SMALL_BYTES   64
/* The smallest plausible path MTU for pods. No link between nodes has an MTU below 1280 bytes,
 * which is the minimum for IPv6 and the choice of VPNs. The overlay's headers take 50 of these
 * bytes. */
#define REACH_MIN_MTU_BYTES 1230

struct reach {
	struct reach_peer peers[REACH_PEERS];
	size_t n;
	uint16_t round;
	struct ip gateway[IPV__COUNT]; /* this node's address in the pod network */
	struct cidr network[IPV__COUNT], own[IPV__COUNT]; /* the pod network; this node's subnet */
	uint32_t mtu_bytes[IPV__COUNT]; /* the pod MTU, derived from the interfaces */
	/* True if all pod traffic between nodes is encapsulated. A packet from a peer's node
	 * address then does not show that pod traffic arrives. */
	bool has_overlay;
	bool measured;	       /* the first measurement of sizes and checksums has ended */
	bool sends_ttl_to_all; /* all peers get a TTL probe in the next round */
	/* See "Checksum offload" above. */
	enum link_sums sums;
	uint8_t n_retest_rounds; /* rounds completed in the state LINK_SUMS_CARD */
};

enum reach_packet {
	REACH_ECHO,
	/* UDP to a closed port, with an offloaded checksum. The answer is an ICMP error. */
	REACH_UDP,
	REACH_UDP_SOFTWARE, /* like REACH_UDP, but with a checksum computed in software */
	REACH_UDP_TTL,	    /* the TTL probe; its checksum is computed in software, too */
};

struct reach_probe {
	struct ip to;
	enum reach_packet packet;
	uint32_t size_bytes; /* with the IP header */
};

#define REACH_MAX_PROBES 9 /* for one peer in one round */

/* Chooses the peers to probe, in O(n). Peers that were chosen before keep their results. */
void reach_choose_peers(struct reach *r, const struct netconf *net, const struct lease *own,
			const struct peer *peers, size_t n);
/* Forgets the measured sizes and checksum results. Call it when the uplink or its MTU changes. */
void reach_reset_sizes(struct reach *r, const uint32_t mtu_bytes[IPV__COUNT]);
/* Begins a round, and returns its number, which the probes must carry. */
uint16_t reach_begin_round(struct reach *r);
/* Lists this round's probes for the peer with this index, and returns their number. */
size_t reach_list_probes(const struct reach *r, size_t peer,
			 struct reach_probe ret[REACH_MAX_PROBES]);
/* Records the answer to a probe. It is ignored unless `round` is the current round. */
void reach_take_answer(struct reach *r, const struct reach_probe *probe, uint16_t round,
		       uint32_t took_us);
/* Records that this node's kernel has refused to send a probe. A TTL probe then does not count as
 * lost. */
void reach_not_sent(struct reach *r, const struct reach_probe *probe);
/* Records an echo request from another node. */
void reach_take_request(struct reach *r, const struct ip *from, uint64_t now_ms);
/* Returns the silent peer from which this echo request or reply is the first packet to arrive
 * again, as after its reboot; NULL = none. Call it before the packet is recorded. */
const struct reach_peer *reach_find_returning(const struct reach *r, const struct ip *from,
					      bool is_request, uint64_t now_ms);
bool reach_has_silent_peer(const struct reach *r);
/* Ends the round: counts unanswered probes as lost, and updates the state of each peer. */
void reach_end_round(struct reach *r, uint64_t now_ms);
/* Computes the route MTUs and the offload setting that the results require. It lists no MTUs until
 * the first measurement has ended. */
void reach_find_needs(const struct reach *r, struct reach_needs *ret);
/* Returns the time until the next round. */
uint64_t reach_wait_ms(const struct reach *r);

#endif
