/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_PROBE_ARP_PROBE_H
#define OS_PROBE_ARP_PROBE_H
/* Sends ARP probes to find other hosts that use an IPv4 address. Replies wait in the socket, and do
 * not wake the agent. Only opening the socket needs CAP_NET_RAW. */

#include "model/reach.h"

/* Opens and returns the socket, which the caller closes. Returns -1 on failure. The other functions
 * accept -1, and then do nothing. */
int arp_probe_open(void);
/* Binds the socket to an interface, and reads the interface's MAC address. Returns false unless the
 * interface is Ethernet. */
bool arp_probe_bind(int fd, uint32_t ifindex, struct mac *ret_own);
/* Binds the socket to the interface, and broadcasts an ARP probe for `ip` (RFC 5227). Returns
 * whether the probe was sent. */
bool arp_probe_send(int fd, uint32_t ifindex, const struct ip *ip);
/* Reads all waiting ARP replies, and stores up to REACH_ARP_REPLIES that came from other hosts.
 * Returns the number of stored replies. */
size_t arp_probe_read(int fd, struct reach_arp_reply ret[REACH_ARP_REPLIES]);

#endif
