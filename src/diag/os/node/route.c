/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/route.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <unistd.h>

#include "diag/os/node/link_list.h"
#include "os/file.h"
#include "os/kernel/nlsock.h"
#include "os/sockaddr.h"
#include "wire/nl/link.h"
#include "wire/nl/rule.h"

/* The netlink socket for route lookups. route_ask() opens it on first use. */
static struct nlsock sock = {.fd = -1};

int route_ask(const struct nl_lookup_packet *p, struct nl_route *ret)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	static int owner;
	int r;

	if (owner != getpid()) /* a child process must not read its parent's responses */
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

static bool leads_into_tunnel(const struct ip *to, uint32_t mark, char ret_name[LINK_NAME_SIZE])
{
	struct nl_buf b = NL_REQUEST;
	struct node_link link = {0};
	struct nl_route route;
	struct nl_ack ack;

	if (route_ask(&(struct nl_lookup_packet){.to = *to, .mark = mark}, &route) < 0)
		return false;
	nl_link_get(&b, route.oif, NULL, nlsock_seq(&sock));
	if (nlsock_request(&sock, &b, links_decode, &link, &ack) < 0 || !link.tunnel)
		return false;
	return text_copy(ret_name, LINK_NAME_SIZE, link.iface.name);
}

struct route_marks route_list_marks(struct arena *a)
{
	_cleanup_(nlsock_close) struct nlsock s = NLSOCK_CLOSED;
	uint8_t rx[NLSOCK_RX_BYTES];
	struct nl_list rules = {.a = a};
	struct route_marks marks;
	struct nl_rule rule;

	if (nlsock_open(&s, NETLINK_ROUTE, rx, NULL) == 0) {
		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			struct nl_buf b = NL_REQUEST;

			nl_rule_dump(&b, v6, nlsock_seq(&s));
			(void)nlsock_list(&s, &b, &rules, NULL);
		}
	}
	marks = (struct route_marks){arena_array(a, uint32_t, rules.n + 1), 1};
	for (size_t i = 0; i < rules.n; i++) {
		if (nl_rule_decode(&rules.v[i], &rule) == 0 && rule.mark)
			marks.of[marks.n++] = rule.mark;
	}
	return marks;
}

bool route_find_tunnel(const struct ip *to, const struct route_marks *marks,
		       char ret_name[LINK_NAME_SIZE])
{
	for (size_t i = 0; i < marks->n; i++) {
		if (leads_into_tunnel(to, marks->of[i], ret_name))
			return true;
	}
	return false;
}

uint32_t route_link_with(const struct ip *ip)
{
	struct nl_route route;

	route_ask(&(struct nl_lookup_packet){.to = *ip, .match = true}, &route);
	return route.type == RTN_LOCAL ? route.oif : 0;
}

struct ip route_far(void)
{
	return ip_from_v4(0xc0000201); /* 192.0.2.1, reserved for documentation (RFC 5737) */
}

int route_find_source(const struct ip *to, struct ip *ret)
{
	union sockaddr_ip address;
	socklen_t n = sockaddr_fill(to, 9, &address);
	_cleanup_(file_close) int fd = socket(address.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (connect(fd, &address.any, n) < 0 || getsockname(fd, &address.any, &n) < 0)
		return -errno;
	*ret = sockaddr_address(&address);
	return 0;
}
