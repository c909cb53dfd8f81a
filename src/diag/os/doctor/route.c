/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/route.h"

#include <linux/rtnetlink.h>
#include <unistd.h>

#include "os/kernel/nlsock.h"

int route_ask(const struct nl_lookup_packet *p, struct nl_route *ret)
{
	static struct nlsock sock = {.fd = -1};
	static uint8_t rx[NLSOCK_RX_BYTES];
	static int owner;
	int r;

	if (owner != getpid()) /* a child must not take its parent's answers */
		nlsock_close(&sock);
	owner = getpid();
	r = sock.fd < 0 ? nlsock_open(&sock, NETLINK_ROUTE, rx, NULL) : 0;
	*ret = (struct nl_route){0};
	return r < 0 ? r : nlsock_route(&sock, p, ret);
}

struct nl_route route_to(const struct ip *to)
{
	struct nl_route route;

	route_ask(&(struct nl_lookup_packet){.to = *to}, &route);
	return route;
}

uint32_t route_link_with(const struct ip *ip)
{
	struct nl_route route;

	route_ask(&(struct nl_lookup_packet){.to = *ip, .match = true}, &route);
	return route.type == RTN_LOCAL ? route.oif : 0;
}

struct ip route_far(void)
{
	return ip_from_v4(0xc0000201); /* for documentation only: RFC 5737 */
}
