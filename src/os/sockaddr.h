/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_SOCKADDR_H
#define OS_SOCKADDR_H
/* An IPv4 or IPv6 socket address, for connect() and bind(). */

#include <netinet/in.h>
#include <string.h>

#include "model/ip.h"

union sockaddr_ip {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/* Fills in a socket address, and returns its length. */
static inline socklen_t sockaddr_fill(const struct ip *ip, uint16_t port, union sockaddr_ip *ret)
{
	size_t n;
	const uint8_t *bytes = ip_bytes(ip, &n);

	*ret = (union sockaddr_ip){.v6 = {0}};
	if (ip_is_v4(ip)) {
		ret->v4.sin_family = AF_INET;
		ret->v4.sin_port = htons(port);
		memcpy(&ret->v4.sin_addr, bytes, n);
		return sizeof(ret->v4);
	}
	ret->v6.sin6_family = AF_INET6;
	ret->v6.sin6_port = htons(port);
	memcpy(&ret->v6.sin6_addr, bytes, n);
	return sizeof(ret->v6);
}

static inline struct ip sockaddr_address(const union sockaddr_ip *a)
{
	return a->any.sa_family == AF_INET ? ip_from_bytes(&a->v4.sin_addr, 4)
					   : ip_from_bytes(&a->v6.sin6_addr, 16);
}

/* Sets the TTL or hop limit of a socket of either IP family. */
static inline void sockaddr_set_hops(int fd, int hops)
{
	setsockopt(fd, IPPROTO_IP, IP_TTL, &hops, sizeof(hops));
	setsockopt(fd, IPPROTO_IPV6, IPV6_UNICAST_HOPS, &hops, sizeof(hops));
}

#endif
