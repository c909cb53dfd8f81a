/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/big_tcp.h"

#include <net/if_arp.h>
#include <string.h>
#include <sys/utsname.h>

#include "model/firewall/own_traffic.h"

#define LEGACY_GSO_BYTES 65536u /* the GSO limit without BIG TCP (GSO_LEGACY_MAX_SIZE) */

struct search {
	uint32_t bridge;
	struct nl_gso_sizes least;
};

/* Returns whether this is Linux 6.12 or later. Before 6.11.4, the kernel may pass a big packet
 * whole to an interface with a lower limit, such as the overlay after a change of backend. */
static bool kernel_checks_sizes(void)
{
	struct utsname system;

	return uname(&system) == 0 && strverscmp(system.release, "6.12") >= 0;
}

/* Returns whether the interface of a default route has BIG TCP. On most nodes this quick check
 * avoids a dump of all interfaces. The route lookups use addresses that are reserved for
 * documentation, and send no packet. */
static bool uplink_has_big_tcp(struct nlsock *host)
{
	static const char *const outside[] = {"198.51.100.1", "2001:db8::1"};

	for (size_t i = 0; i < ARRAY_SIZE(outside); i++) {
		struct nl_lookup_packet packet = {0};
		struct nl_route route;
		struct nl_link link;

		ip_parse(outside[i], &packet.to);
		if (nlsock_route(host, &packet, &route) == 0 && route.oif &&
		    pod_link(host, route.oif, "uplink", &link, NULL) == 0)
			return MAX(link.gso.ipv4_bytes, link.gso.ipv6_bytes) > LEGACY_GSO_BYTES;
	}
	return false;
}

static bool may_carry_pod_traffic(const struct nl_link *l)
{
	/* The veth of a pod that is still starting has no carrier yet. */
	const bool is_in_use = l->kind == NL_LINK_VETH ? l->up : l->running;

	return is_in_use && l->type != ARPHRD_LOOPBACK && l->kind != NL_LINK_DUMMY &&
	       !own_traffic_is_link(l->name);
}

static int on_link(void *arg, const struct nl_msg *m)
{
	struct search *s = arg;
	struct nl_link l;

	if (nl_link_decode(m, &l) == 0 && l.ifindex != s->bridge && may_carry_pod_traffic(&l)) {
		s->least.ipv4_bytes = MIN(s->least.ipv4_bytes, l.gso.ipv4_bytes);
		s->least.ipv6_bytes = MIN(s->least.ipv6_bytes, l.gso.ipv6_bytes);
	}
	return 0;
}

static uint32_t if_big(uint32_t size_bytes)
{
	return size_bytes > LEGACY_GSO_BYTES && size_bytes != UINT32_MAX ? size_bytes : 0;
}

struct nl_gso_sizes big_tcp_sizes(struct nlsock *host, uint32_t bridge)
{
	struct search s = {bridge, {UINT32_MAX, UINT32_MAX}};
	struct nl_buf b = NL_REQUEST;

	if (!kernel_checks_sizes() || !uplink_has_big_tcp(host))
		return (struct nl_gso_sizes){0};
	/* Accepts an interrupted dump. Parallel ADDs may interrupt the dump, but it still lists all
	 * unchanged interfaces. */
	if (!nl_link_dump(&b, nlsock_seq(host)) || nlsock_dump(host, &b, on_link, &s, NULL) < 0)
		return (struct nl_gso_sizes){0};
	return (struct nl_gso_sizes){if_big(s.least.ipv4_bytes), if_big(s.least.ipv6_bytes)};
}

void big_tcp_set_bridge(struct nlsock *host, uint32_t bridge, struct nl_gso_sizes sizes)
{
	struct nl_buf b = NL_REQUEST;

	if (bridge && (sizes.ipv4_bytes || sizes.ipv6_bytes))
		pod_request(host, &b, nl_pod_set_gso(&b, bridge, sizes, nlsock_seq(host)), "bridge",
			    NULL);
}
