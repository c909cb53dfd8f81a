/* SPDX-License-Identifier: Apache-2.0 */
/* Links, addresses and routes as a plugin reads them, on the host and in a pod. An address or a
 * route must be the same after it is written and read again. */

#include <stdlib.h>
#include <string.h>

#include "wire/nl/pod.h"
#include "wire/nl/port.h"
#include "wire/nl/rule.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void must(bool ok)
{
	if (!ok)
		abort();
}

static struct nl_msg only_message(const struct nl_buf *b)
{
	struct nl_bytes rest = {b->bytes, b->len};
	struct nl_msg m;

	must(nl_msg_next(&rest, &m) && rest.n == 0);
	return m;
}

static void addr_there_and_back(const struct nl_addr *addr)
{
	struct nl_addr again;
	uint8_t bytes[256];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_msg m;

	must(addr->cidr.len <= cidr_max_len(&addr->cidr));
	if (!ip_is_set(&addr->cidr.ip))
		return;
	must(nl_pod_add_addr(&b, addr->ifindex, &addr->cidr, false, false, 1));
	m = only_message(&b);
	must(nl_addr_decode(&m, &again) == 0);
	must(again.ifindex == addr->ifindex && cidr_eq(&again.cidr, &addr->cidr));
}

static void route_there_and_back(const struct nl_route *route)
{
	const struct cni_route wanted = {
		.dst = route->dst,
		.gw = route->via,
		.has_table = true,
		.table = (__typeof__(wanted.table))route->table,
	};
	const struct cidr dst = cidr_masked(&route->dst);
	struct nl_route again;
	uint8_t bytes[256];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_msg m;

	must(route->dst.len <= cidr_max_len(&route->dst));
	must(nl_pod_add_route(&b, route->oif, &wanted, 1));
	m = only_message(&b);
	must(nl_route_decode(&m, &again) == 0);
	must(again.oif == route->oif && again.table == route->table);
	must(cidr_eq(&again.dst, &dst) && ip_eq(&again.via, &route->via));
}

/* A route keeps its attributes on its way to another table, whatever they are. */
static void route_moves(const struct nl_route *route)
{
	struct nl_route moved;
	static uint8_t bytes[1 << 17];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_msg m;

	if (!nl_rule_set_route(&b, route, 1000, 1))
		return;
	m = only_message(&b);
	must(nl_route_decode(&m, &moved) == 0);
	must(moved.table == 1000 && moved.oif == route->oif);
	must(ip_eq(&moved.src, &route->src) && ip_eq(&moved.via, &route->via));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct nl_bytes rest = {data, size};
	struct nl_route route;
	struct nl_link link;
	struct nl_addr addr;
	struct nl_port port;
	struct nl_msg m;

	while (nl_msg_next(&rest, &m)) {
		nl_link_decode_counters(&m, &(uint32_t){0}, (uint64_t[2]){0});
		if (nl_link_decode(&m, &link) == 0) {
			must(memchr(link.name, '\0', sizeof(link.name)) != NULL);
			must(memchr(link.alias, '\0', sizeof(link.alias)) != NULL);
			must(*nl_pod_operstate_name(link.operstate) != '\0');
		}
		if (nl_port_decode(&m, &(struct devmap){0}, &port) == 0) {
			must(memchr(port.port.name, '\0', sizeof(port.port.name)) != NULL);
			must(memchr(port.alias, '\0', sizeof(port.alias)) != NULL);
		}
		if (nl_addr_decode(&m, &addr) == 0)
			addr_there_and_back(&addr);
		if (nl_route_decode(&m, &route) == 0) {
			route_there_and_back(&route);
			route_moves(&route);
		}
		nl_neigh_decode(&m, &(struct nl_neigh){0});
	}
	return 0;
}
