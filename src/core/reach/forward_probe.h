/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_FORWARD_PROBE_H
#define CORE_REACH_FORWARD_PROBE_H
/* Does this node forward new connections between its pods and other nodes?
 *
 * The node's own packets (core/reach/reach.h) are not forwarded, so they miss most rules that cut
 * pods off. So two TCP SYNs take a pod's way. Nobody has to answer them.
 *
 * - Out: it enters the bridge by a port, and is looked for on the link to the other nodes. It goes
 *   to the last address of a peer's subnet, which no pod has.
 * - In, if the first or a pod's own SYN has passed: it appears on that link, as if it came from
 *   there. It has passed if the bridge sends it, or asks who has its address. firewalld needs this
 *   second step: it lets connections to Services out, and no connection in.
 *
 * A policy may refuse some addresses or ports. So after a loss, packets are sent once for all
 * addresses of the subnet, to several ports. The pods are cut off only if none of them passes, and
 * no pod's own SYN does either.
 *
 * The caller sends what forward_probe_next() gives, and after each packet tells forward_probe_saw()
 * what the links have carried. It does both again after forward_probe_wait_ms(): a queue may hold a
 * packet. */

#include "model/reach.h"

#define FORWARD_PROBE_ADDRESSES 253
/* Each second round. To watch the links costs two wake-ups, and a minute has room for three. */
#define FORWARD_PROBE_EVERY_MS	21000
#define FORWARD_PROBE_AGAIN_MS	1000

struct forward_probe_route {
	struct cidr network, own, peer;
	uint32_t link; /* to the peer */
};

struct forward_probe_family {
	enum reach_forward_probe state;

	/* Private. */
	struct forward_probe_direction {
		uint16_t next; /* the packet that has passed last */
		/* Since then: */
		bool swept;	/* all packets have been tried */
		bool doubted;	/* a pod's own SYN or an IPsec packet has passed */
		bool has_ipsec; /* it was an IPsec packet, which may have held the probe */
	} out, in;

	struct forward_probe_route route; /* link 0 = no try is under way */
	bool inward, entered, passed;
	uint8_t n_lost;	 /* tries in this direction */
	uint16_t n_sent; /* in this try */
	struct reach_syn sent;
	bool resolves_source; /* the bridge has sent an ARP or NDP request for sent.from */
};

/* Zero is ready to use. */
struct forward_probe {
	struct forward_probe_family of[IPV__COUNT];
	uint64_t begun_ms, firewall;
	bool has_waited;
};

/* Asked in each round of core/reach/reach.h. `firewall` changes with the notes on foreign chains.
 * True: the caller calls forward_probe_begin() for IPv4 and IPv6. */
bool forward_probe_is_due(struct forward_probe *w, uint64_t firewall, uint64_t now_ms);
/* A peer to which a route certainly leads; NULL = none. `apart`: see struct reach. */
const struct reach_peer *forward_probe_peer(const struct reach_peer *peers, size_t n, bool v6,
					    bool apart, uint64_t now_ms);
/* Without a link, all is forgotten. */
void forward_probe_begin(struct forward_probe_family *f, const struct forward_probe_route *route);
/* The link that stands in for a pod does not work yet. It gets a moment, once. */
void forward_probe_no_link(struct forward_probe *w);
/* What was sent proves nothing. What was known stays. */
void forward_probe_give_up(struct forward_probe_family *f);

/* False: there is nothing to send now. f->inward says which way it goes. */
bool forward_probe_next(struct forward_probe_family *f, struct reach_syn *ret);
/* That packet could not be sent. */
void forward_probe_not_sent(struct forward_probe_family *f);
void forward_probe_saw(struct forward_probe_family *f, const struct reach_seen *seen);
/* Returns whether the node has rejected the outbound packet that was just sent, and has created a
 * neighbour entry for its source to deliver the error. The caller deletes that entry. If no pod has
 * the address, the error would wait for 3 s in a send buffer that all ICMP packets of a CPU share.
 * Some 160 errors fill it, and then neither the node nor its pods answer pings. */
bool forward_probe_left_neighbour(const struct forward_probe_family *f);
/* 0 = no try is under way. */
uint64_t forward_probe_wait_ms(const struct forward_probe *w);

#endif
