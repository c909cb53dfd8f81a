/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_DUPLICATE_H
#define CORE_REACH_DUPLICATE_H
/* Finds out whether another host has this node's IPv4 address. The agent sends ARP requests only
 * while probes to a peer are lost, and repeats them every DUPLICATE_EVERY_MS.
 *
 * Many clouds have an ARP proxy, which answers for every address. To recognize one, the agent also
 * requests the silent peer's address, and ignores a host that answers for both.
 */

#include "model/reach.h"

#define DUPLICATE_EVERY_MS 60000

/* A zeroed struct is a valid initial state. */
struct duplicate {
	struct ip own, peer; /* the addresses in the two ARP requests */
	uint64_t next_ms;
	struct mac found; /* the other host with our address; unset = none is known */
};

/* Returns whether to send ARP requests for d->own and d->peer now. Call it in each round of probes,
 * and pass the replies to duplicate_take_replies() in the next round. */
bool duplicate_is_due(struct duplicate *d, const struct ip *own, const struct reach_peer *peers,
		      size_t n, uint64_t now_ms);
void duplicate_take_replies(struct duplicate *d, const struct reach_arp_reply *replies, size_t n);

#endif
