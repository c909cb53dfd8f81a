/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_DUPLICATE_H
#define CORE_REACH_DUPLICATE_H
/* Finds out whether another host has this node's IPv4 address. It asks by ARP only while probes to
 * a node get lost, and again after each DUPLICATE_EVERY_MS.
 *
 * A proxy, as in many clouds, answers for all addresses. So the silent node's address is asked for,
 * too, and a host that answers for both proves nothing. */

#include "model/reach.h"

#define DUPLICATE_EVERY_MS 60000

/* Zero is ready to use. */
struct duplicate {
	struct ip own, peer; /* what to ask for */
	uint64_t next_ms;
	struct mac found; /* of that host; unset = none is known */
};

/* Returns whether to send ARP requests for both addresses now. Call it in each round, and pass the
 * replies to duplicate_take_replies() in the next one. */
bool duplicate_is_due(struct duplicate *d, const struct ip *own, const struct reach_peer *peers,
		      size_t n, uint64_t now_ms);
void duplicate_take_replies(struct duplicate *d, const struct reach_arp_reply *replies, size_t n);

#endif
