/* SPDX-License-Identifier: Apache-2.0 */
/* The udp backend: a process carries packets between a TUN link and a UDP socket.
 *
 * That process reads its peers from the routes on the link: the gateway of each is the public
 * address of a node.
 */
#include "backend/backend.h"

#define OVERHEAD_BYTES 28 /* IPv4 20, UDP 8 */

struct conf {
	uint16_t port;
};

static const struct conf *conf_of(const struct netconf *net)
{
	return (const void *)net->backend_conf;
}

static const struct netconf_key keys[] = {
	{"Port", NETCONF_UINT16, offsetof(struct conf, port), "8285",
	 "UDP port, the same on all nodes"},
};

static int check_conf(const struct netconf *net, struct text *complaints)
{
	if (!conf_of(net)->port)
		text_add(complaints, "Backend.Port: must be 1 to 65535: 0\n");
	return !conf_of(net)->port;
}

static void transport(const struct netconf *net, struct transport *ret)
{
	*ret = (struct transport){
		.kind = LINK_TUN,
		.link[IPV4] = "flannel0",
		.overhead_bytes[IPV4] = OVERHEAD_BYTES,
		.protocol = TRANSPORT_UDP,
		.port[IPV4] = conf_of(net)->port,
		.guarded = true,
	};
}

static void want(const struct backend_input *in, struct arena *a, struct netstate *ret)
{
	struct route *route;
	size_t n = 0;

	if (!in->net->enabled[IPV4])
		return;
	backend_link(in, false, a, ret)->tunnel = (struct link_tunnel){
		.local = *uplink_source(in->uplink, false), .port = in->transport->port[IPV4]};
	if (!in->own)
		return;
	backend_addr(in, false, a, ret);
	for (size_t i = 0; i < in->n_peers; i++)
		n += peer_goes_by(&in->peers[i], IPV4, in->net);
	route = netstate_append(ret, OBJECT_ROUTE, n, a);
	for (size_t i = 0; i < in->n_peers; i++) {
		if (!peer_goes_by(&in->peers[i], IPV4, in->net))
			continue;
		*route = backend_route(in, &in->peers[i], false);
		route->dev = DEV_OVERLAY;
		route->onlink = true;
		route++;
	}
}

const struct backend backend_udp = {
	.name = "udp",
	.help = "A process encapsulates packets in UDP, for kernels without VXLAN. It is slower "
		"than the other backends, has only IPv4, and needs /dev/net/tun",
	.keys = keys,
	.n_keys = ARRAY_SIZE(keys),
	.untyped = true,
	.transport = transport,
	.ipv4_only = true,
	.check_conf = check_conf,
	.want = want,
};
