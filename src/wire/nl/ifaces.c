/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/ifaces.h"

#include <linux/rtnetlink.h>
#include <net/if_arp.h>
#include <string.h>

#include "model/firewall/own_traffic.h"
#include "model/port.h"

#include "model/netstate.h"

/* Returns whether the link belongs to flannel, or to a Loden agent of any instance. The length
 * check excludes pod interfaces, which have longer aliases. */
static bool is_overlay(const struct nl_link *l)
{
	return (text_begins(l->alias, "loden") && strlen(l->alias) < LINK_ALIAS_SIZE) ||
	       (l->is_virtual && l->kind != NL_LINK_BRIDGE && text_begins(l->name, "flannel"));
}

int nl_ifaces_iface(const struct nl_msg *m, struct iface *ret)
{
	struct nl_link l;
	const int r = m->type == RTM_NEWLINK ? nl_link_decode(m, &l) : 1;

	if (r != 0)
		return r;
	if (own_traffic_is_link(l.name))
		return 1;
	*ret = (struct iface){
		.ifindex = l.ifindex,
		.mtu_bytes = l.mtu_bytes,
		.up = l.up,
		.running = l.running,
		.master = l.master,
		/* A link in a VRF does not count as a port, because the link keeps its addresses.
		 * Only its routes move to another table. */
		.port = l.master && l.master_kind != NL_LINK_VRF,
		.isolated = l.isolated,
		.routed = port_is_routed(l.alias),
		.overlay = is_overlay(&l),
		.inward = l.type == ARPHRD_LOOPBACK || l.kind == NL_LINK_DUMMY,
		/* The link has no link-layer addresses, and so cannot use a gateway. */
		.by_address = l.type == ARPHRD_NONE,
		.bridge = l.kind == NL_LINK_BRIDGE,
		.veth = l.kind == NL_LINK_VETH,
		.container = port_container(l.alias),
	};
	memcpy(ret->name, l.name, sizeof(ret->name));
	return 0;
}

int nl_ifaces_addr(const struct nl_msg *m, uint32_t *ret_ifindex, struct iface_addr *ret)
{
	struct nl_addr a;
	const int r = nl_addr_decode(m, &a);

	if (r != 0)
		return r;
	*ret_ifindex = a.ifindex;
	*ret = (struct iface_addr){a.cidr, a.permanent, a.temporary, a.deprecated};
	return 0;
}

static int decode_route(const struct nl_msg *m, bool of_main, struct host_route *ret,
			struct nl_bytes *ret_hops)
{
	struct nl_route r;
	const int code = m->type == RTM_NEWROUTE ? nl_route_decode(m, &r) : 1;

	if (code != 0)
		return code;
	if (r.tos != 0 || r.cloned || (r.table == RT_TABLE_MAIN) != of_main ||
	    r.table == RT_TABLE_LOCAL)
		return 1;
	*ret = (struct host_route){
		.dst = r.dst,
		.src = r.src,
		.metric = r.metric,
		.mtu_bytes = r.mtu_bytes,
		.ifindex = r.oif,
		.unicast = r.type == RTN_UNICAST,
		.one_of_several = r.hops.n,
		.ours = r.protocol == ROUTE_PROTO_LODEN,
		.advertised = r.dst.len == 0 && r.v6 && r.protocol == RTPROT_RA,
	};
	/* In IPv4, a gateway is only reachable through a route of scope link or host. */
	ret->on_link = ret->unicast && r.oif != 0 && !ip_is_set(&r.via) && !r.indirect &&
		       (r.v6 || r.scope >= RT_SCOPE_LINK);
	*ret_hops = r.hops;
	return 0;
}

int nl_ifaces_route(const struct nl_msg *m, struct host_route *ret, struct nl_bytes *ret_hops)
{
	return decode_route(m, true, ret, ret_hops);
}

int nl_ifaces_other_route(const struct nl_msg *m, struct host_route *ret)
{
	return decode_route(m, false, ret, &(struct nl_bytes){0});
}
