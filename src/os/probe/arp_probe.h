/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PROBE_ARP_PROBE_H
#define OS_PROBE_ARP_PROBE_H
/* Sends ARP probes to find other hosts that use an IPv4 address. A reply causes no wake-up; it
 * waits in the socket. Only opening the socket needs CAP_NET_RAW. */

#include "model/reach.h"

/* Returns the socket, or -1, with which the other functions do nothing. The caller closes it. */
int arp_probe_open(void);
/* Binds the socket to an interface, and reads its MAC address. Fails unless it is Ethernet. */
bool arp_probe_bind(int fd, uint32_t ifindex, struct mac *ret_own);
/* Binds the socket, broadcasts a probe (RFC 5227), and returns whether it was sent. */
bool arp_probe_send(int fd, uint32_t ifindex, const struct ip *ip);
/* Reads all replies, stores the first ones from other hosts, and returns how many it stored. */
size_t arp_probe_read(int fd, struct reach_arp_reply ret[REACH_ARP_REPLIES]);

#endif
