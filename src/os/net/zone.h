/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_ZONE_H
#define OS_NET_ZONE_H
/* The zone of a link-local address: "eth0" or "2" in fe80::1%eth0 and fe80::1%2 (RFC 4007, 11). */

#include <net/if.h>
#include <stdint.h>
#include <stdlib.h>

/* Returns the interface index that a zone stands for, or 0 if the zone is neither an interface name
 * nor a number. */
static inline uint32_t zone_ifindex(const char *zone)
{
	const uint32_t ifindex = if_nametoindex(zone);

	return ifindex ? ifindex : (uint32_t)strtoul(zone, NULL, 10);
}

#endif
