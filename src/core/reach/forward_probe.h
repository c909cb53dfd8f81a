/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_FORWARD_PROBE_H
#define CORE_REACH_FORWARD_PROBE_H
/* Tests whether this node forwards new connections between its pods and other nodes.
 *
 * The probes of core/reach/reach.h come from the node itself, so they miss most firewall rules that
 * cut pods off. This module sends TCP SYNs along a pod's path instead, and watches for them on the
 * node's own interfaces. Nobody has to answer them.
 *
 * Neither address belongs to a pod. The local one is a free address of this node's subnet. The
 * remote one is the last address of a peer's subnet, by which core/want/own_rules.h recognizes the
 * probes.
 *
 *
 * Phases, in each IP family
 * =========================
 *
 * idle       route.link is 0. Nothing is sent, and observed packets are ignored.
 *
 * outbound   A SYN enters the bridge through a port. It has passed if it leaves through the
 *            interface to the peer. The inbound phase follows if this SYN or a pod's own has
 *            passed.
 *
 * inbound    A SYN appears on the interface to the peer, as if it came from there. It has passed if
 *            the bridge sends it on, or sends an ARP request or neighbour solicitation for its
 *            destination. firewalld needs this phase: it lets connections to Services out, but no
 *            connection in.
 *
 * Each phase has up to three tries. A firewall may accept only some ports, so the second try sends
 * to several.
 *
 *
 * Results (enum reach_forward_probe)
 * ==================================
 *
 * UNKNOWN       Nothing could be sent, or the loss of the outbound SYN is inconclusive. This is no
 *               fault, but the outcome pod_to_pod cannot be ok.
 *
 * PASSES        The outbound SYN has passed. The inbound one has passed, too, could not be sent, or
 *               its loss is inconclusive.
 *
 * NO_PATH_OUT   All outbound tries were lost, and no pod's own SYN has passed either. The pods are
 *               cut off, and the test is repeated in each round.
 *
 * NO_PATH_IN    The same for the inbound phase.
 *
 *
 * The caller sends each packet that forward_probe_next() returns, and then passes what the
 * interfaces have carried to forward_probe_take_seen(). It repeats both after
 * forward_probe_wait_ms(), because a queue may delay a packet.
 */

#include "model/reach.h"

/* Probes choose their local address among this many addresses at the end of the node's subnet. */
#define FORWARD_PROBE_ADDRESSES 256
/* The time between tests, which amounts to every second round of core/reach/reach.h. A test wakes
 * the agent twice, and an idle agent may spend three wake-ups a minute on tests. */
#define FORWARD_PROBE_EVERY_MS	21000
#define FORWARD_PROBE_AGAIN_MS	1000

struct forward_probe_route {
	struct cidr network, own, peer;
	uint32_t link; /* the index of the interface that leads to the peer */
};

struct forward_probe_family {
	enum reach_forward_probe state;

	/* Private. */
	struct forward_probe_direction {
		uint8_t port; /* indexes ports[]: the port of the last SYN that passed */
		/* These two flags are cleared when a probe passes. */
		bool is_inconclusive; /* packets of pods may pass, although probes do not */
		bool has_ipsec; /* an IPsec packet has passed, which may have held the probe */
	} out, in;

	struct forward_probe_route route; /* route.link is 0 while no test runs */
	bool is_inbound;
	bool entered; /* the SYN has entered the node, so that its loss counts */
	bool passed;
	uint8_t n_lost; /* lost tries in this phase */
	uint8_t n_sent; /* SYNs sent in this try */
	uint8_t turn;	/* counts the tests, so that each uses another local address */
	struct reach_syn sent;
	/* Marks the addresses that pods use. Index 0 is the subnet's second-to-last address. */
	bool is_taken[FORWARD_PROBE_ADDRESSES];
};

/* A zeroed struct is a valid initial state. */
struct forward_probe {
	struct forward_probe_family of[IPV__COUNT];
	uint64_t begun_ms, firewall;
	bool has_waited; /* this test has already waited once for the probes' veth pair */
};

/* Returns whether to begin a test now. If so, call forward_probe_begin() for IPv4 and IPv6. Call
 * this in each round of core/reach/reach.h. `firewall` is a hash of the warnings about other
 * programs' firewall chains: if it changes, a test is due at once. */
bool forward_probe_is_due(struct forward_probe *probe, uint64_t firewall, uint64_t now_ms);
/* Returns a peer whose route is known to work; NULL = none. `has_overlay`: see struct reach. */
const struct reach_peer *forward_probe_peer(const struct reach_peer *peers, size_t n, bool v6,
					    bool has_overlay, uint64_t now_ms);
/* Begins the outbound phase. A route without a link resets the result to UNKNOWN instead. */
void forward_probe_begin(struct forward_probe_family *f, const struct forward_probe_route *route);
/* Records that a local pod has this address, so that probes do not use it. The next
 * forward_probe_begin() clears the record. */
void forward_probe_avoid(struct forward_probe_family *f, const struct ip *ip);
/* Records that the veth pair for the probes does not work yet. After the first call, the test waits
 * for its next try. A second call ends the test. */
void forward_probe_wait_for_link(struct forward_probe *probe);
/* Ends the test, and keeps the previous result. */
void forward_probe_give_up(struct forward_probe_family *f);

/* Writes the next SYN, or returns false if there is none to send now. f->is_inbound is its
 * direction. */
bool forward_probe_next(struct forward_probe_family *f, struct reach_syn *ret);
/* Ends the test without a fault, because the last SYN could not be sent. */
void forward_probe_not_sent(struct forward_probe_family *f);
/* Records a packet that was seen on the bridge or on the interface to the peer. */
void forward_probe_take_seen(struct forward_probe_family *f, const struct reach_seen *seen);
/* Returns whether the next loss would newly report the pods as cut off. The caller then checks
 * whether a firewall accepts only the addresses of real pods. If so, it calls
 * forward_probe_set_inconclusive(). */
bool forward_probe_is_failing(const struct forward_probe_family *f);
/* Records that a loss in this direction proves nothing, until a probe passes again. */
void forward_probe_set_inconclusive(struct forward_probe_family *f);
/* Returns the time until the next try; 0 = none is due for IPv4 or IPv6. */
uint64_t forward_probe_wait_ms(const struct forward_probe *probe);

#endif
