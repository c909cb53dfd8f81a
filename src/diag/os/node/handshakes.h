/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_HANDSHAKES_H
#define DIAG_OS_NODE_HANDSHAKES_H
/* Writes the kernel's state of the peers of a WireGuard interface as facts. They contain no keys.
 *
 *	session 12 at 192.168.0.2	the last handshake was 12 s ago, and is still valid
 *	idle at 192.168.0.2		no handshake is valid
 *	unanswered at 192.168.0.2	no handshake ever, although this node has tried twice
 *	none				no peer has the address
 *
 * Nothing is added for an interface of another kind.
 */

#include "model/health/facts.h"

/* Adds the fact `name` for the peer whose allowed IPs contain `ip`. */
void handshakes_of(const char *name, const char *link, const struct ip *ip, struct text *facts);
/* Adds the fact list "handshake/", with a sample of the WireGuard peers that have no session. */
void handshakes_missing(struct text *facts);
/* Returns whether all peer endpoints of the WireGuard interface are IPv4 if `v6` is set, or IPv6
 * otherwise. Returns false if the endpoints are unknown. */
bool handshakes_avoid(const char *link, bool v6);
/* Returns the UDP port of the WireGuard interface; 0 = unknown. */
uint16_t handshakes_port(const char *link);

#endif
