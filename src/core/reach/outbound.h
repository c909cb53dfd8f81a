/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_OUTBOUND_H
#define CORE_REACH_OUTBOUND_H
/* Does this node forward the connections of its pods to other nodes?
 *
 * The node's own packets (core/reach/reach.h) are not forwarded, so they miss most rules that cut
 * pods off. In each round one more packet takes a pod's way: a TCP SYN enters the bridge by a port,
 * and is looked for on the link to the other nodes. It goes to the last address of a peer's subnet,
 * which no pod has. Nobody has to answer it.
 *
 * A policy may refuse some sources or ports. So after a loss, packets are sent once from all
 * addresses of the subnet, to several ports. The pods are cut off only if none of them leaves, and
 * no pod's own SYN does either.
 */

#include "model/reach.h"

#define OUTBOUND_SOURCES  253
#define OUTBOUND_AGAIN_MS 1000 /* after a loss */

/* Of one family. Zero is ready to use. */
struct outbound {
	enum reach_outbound state;
	uint16_t next;	/* the packet that has passed last */
	uint8_t n_lost; /* tries in a row */
	/* Since one of ours has last passed: all have been tried; a pod's own SYN has left. */
	bool swept, doubted;
};

enum outbound_seen {
	OUTBOUND_NOTHING,
	OUTBOUND_OTHERS, /* a pod's SYN, or a packet of IPsec, which may hold ours */
	OUTBOUND_OURS,
};

/* A peer to which a route certainly leads; NULL = none. `apart`: see struct reach. */
const struct reach_peer *outbound_peer(const struct reach_peer *peers, size_t n, bool v6,
				       bool apart);
/* How many packets this try has. The caller stops at the first one that it sees leave. */
size_t outbound_count(const struct outbound *o);
struct reach_syn outbound_packet(const struct outbound *o, size_t i, const struct cidr *own,
				 const struct reach_peer *peer);
/* Tells whose SYN has left this node. */
enum outbound_seen outbound_sort(const struct reach_syn *left, const struct cidr *own,
				 const struct reach_peer *peer);
/* A try has ended with packet `i`. True: another one follows after OUTBOUND_AGAIN_MS. Until then
 * the caller goes on looking: a queue may hold the packet. */
bool outbound_end(struct outbound *o, enum outbound_seen seen, size_t i);

#endif
