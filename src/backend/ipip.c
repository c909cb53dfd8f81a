/* SPDX-License-Identifier: Apache-2.0 */
/* The ipip backend: an overlay of IPv4 packets in IPv4 packets (RFC 2003).
 *
 * The link has no remote address. It sends each packet to the gateway of its route, so a peer needs
 * only a route through its public address. With DirectRouting that route uses the uplink if the
 * peer is on its segment.
 */
#include "backend/backend.h"

#define OVERHEAD_BYTES 20

struct conf {
	bool direct_routing;
};

static const struct netconf_key keys[] = {
	{"DirectRouting", NETCONF_BOOL, offsetof(struct conf, direct_routing), "false",
	 "Send packets to nodes in the same network segment without encapsulation, which is "
	 "faster"},
};

static void transport(const struct netconf *net, struct transport *ret)
{
	ret->kind = LINK_IPIP;
	text_copy(ret->link[IPV4], LINK_NAME_SIZE, "flannel.ipip");
	ret->overhead_bytes[IPV4] = OVERHEAD_BYTES;
	ret->protocol = TRANSPORT_IPIP;
	ret->guarded = true;
	ret->may_be_direct = true;
	ret->by_routes = ((const struct conf *)net->backend_conf)->direct_routing;
}

static void tunnel(const struct lease_half *half, struct route *route)
{
	(void)half;
	route->onlink = true;
}

static void want(const struct backend_input *in, struct arena *a, struct netstate *ret)
{
	if (!in->net->enabled[IPV4])
		return;
	backend_link(in, IPV4, a, ret)->ipip.local = *uplink_source(in->uplink, IPV4);
	if (!in->own)
		return;
	backend_addr(in, IPV4, a, ret);
	backend_routes(in, IPV4, tunnel, a, ret);
}

const struct backend backend_ipip = {
	.name = "ipip",
	.help = "Packets are encapsulated in IP (protocol 4), so nodes can be in different "
		"networks. It adds only 20 bytes, but has no IPv6, and does not pass NAT",
	.keys = keys,
	.n_keys = ARRAY_SIZE(keys),
	.ipv4_only = true,
	.transport = transport,
	.want = want,
};
