/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_FORWARD_PROBE_H
#define CORE_REACH_FORWARD_PROBE_H
/* Does this node forward new connections between its pods and other nodes?
 *
 * The node's own packets (core/reach/reach.h) are not forwarded, so they miss most rules that cut
 * pods off. So two TCP SYNs take a pod's way. Nobody has to answer them.
 *
 * - Out: it enters the bridge by a port, and is looked for on the link to the other nodes.
 * - In, if the first or a pod's own SYN has passed: it appears on that link, as if it came from
 *   there. It has passed if the bridge asks who has its address. firewalld needs this second step:
 *   it lets connections to Services out, and no connection in.
 *
 * Neither end is a pod. One is a free address of this node's subnet. The other is the last address
 * of a peer's subnet, by which core/want/own_rules.h recognizes the probes.
 *
 * A firewall may accept only some ports. So after a loss, packets are sent to several ports. The
 * pods are cut off only if none of them passes, and no pod's own SYN does either.
 *
 * The caller sends what forward_probe_next() gives, and after each packet tells forward_probe_take_seen()
 * what the links have carried. It does both again after forward_probe_wait_ms(): a queue may hold a
 * packet. */

#include "model/reach.h"

#define FORWARD_PROBE_ADDRESSES 256 /* probes choose among so many, at the end of the subnet */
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
		uint8_t port; /* the index of the port that has passed last */
		/* Since then: */
		bool is_inconclusive; /* packets of pods pass, or may pass, although probes do not */
		bool has_ipsec; /* an IPsec packet has passed, which may have held the probe */
	} out, in;

	struct forward_probe_route route; /* link 0 = no try is under way */
	bool is_inbound, entered, passed;
	uint8_t n_lost; /* tries in this direction */
	uint8_t n_sent; /* in this try */
	uint8_t turn;	/* counts the probes, which take turns among a few addresses */
	struct reach_syn sent;
	bool is_taken
		[FORWARD_PROBE_ADDRESSES]; /* by a pod; 0 is the subnet's last address but one */
};

/* Zero is ready to use. */
struct forward_probe {
	struct forward_probe_family of[IPV__COUNT];
	uint64_t begun_ms, firewall;
	bool has_waited;
};

/* Asked in each round of core/reach/reach.h. `firewall` changes with the notes on foreign chains.
 * True: the caller calls forward_probe_begin() for IPv4 and IPv6. */
bool forward_probe_is_due(struct forward_probe *probe, uint64_t firewall, uint64_t now_ms);
/* A peer to which a route certainly leads; NULL = none. `apart`: see struct reach. */
const struct reach_peer *forward_probe_peer(const struct reach_peer *peers, size_t n, bool v6,
					    bool has_overlay, uint64_t now_ms);
/* Without a link, all is forgotten. */
void forward_probe_begin(struct forward_probe_family *f, const struct forward_probe_route *route);
/* Records that a local pod has this address. It holds until the next forward_probe_begin(). */
void forward_probe_avoid(struct forward_probe_family *f, const struct ip *ip);
/* The link that stands in for a pod does not work yet. It gets a moment, once. */
void forward_probe_wait_for_link(struct forward_probe *probe);
/* What was sent proves nothing. What was known stays. */
void forward_probe_give_up(struct forward_probe_family *f);

/* False: there is nothing to send now. f->inward says which way it goes. */
bool forward_probe_next(struct forward_probe_family *f, struct reach_syn *ret);
/* That packet could not be sent. */
void forward_probe_not_sent(struct forward_probe_family *f);
void forward_probe_take_seen(struct forward_probe_family *f, const struct reach_seen *seen);
/* Returns whether the next loss would newly report the pods as cut off. A firewall may accept only
 * the addresses that pods have. The caller checks that, and then calls forward_probe_set_inconclusive(). */
bool forward_probe_is_failing(const struct forward_probe_family *f);
/* Records that a loss in this direction proves nothing, until a probe passes again. */
void forward_probe_set_inconclusive(struct forward_probe_family *f);
/* 0 = no try is under way. */
uint64_t forward_probe_wait_ms(const struct forward_probe *probe);

#endif
