/* SPDX-License-Identifier: Apache-2.0 */
/* The vxlan backend: an overlay of Ethernet frames in UDP packets.
 *
 * Each family has a link of its own. For each peer there is a neighbour entry with the MAC address
 * of the peer's link, an FDB entry from that MAC address to the peer's public address, and a route
 * to the peer's pods. With DirectRouting a peer on the uplink's segment has only a route, through
 * its public address.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "backend/backend.h"

/* The encapsulation overhead in bytes: outer IPv4 20 or IPv6 40, UDP 8, VXLAN 8, inner Ethernet 14.
 * flannel subtracts 50 even for IPv6, and the kernel then lowers the MTU itself. */
#define OVERHEAD_BYTES	50
#define OVERHEAD6_BYTES 70
#define PORT_DEFAULT	8472	/* the default of both Linux (drivers/net/vxlan) and flannel */
#define VNI_MAX		9999999 /* "flannel.<VNI>" must fit an interface name of 15 characters */
#define VNI_MAX6	9999	/* "flannel-v6.<VNI>" must fit an interface name of 15 characters */

/* ---- configuration ---- */

struct conf {
	uint32_t vni;	    /* 0 is valid */
	uint32_t mtu_bytes; /* 0 = use the uplink's MTU */
	uint16_t port;	    /* 0 = PORT_DEFAULT */
	bool gbp;
	bool learning;
	bool direct_routing;
};

static_assert(sizeof(struct conf) <= BACKEND_CONF_BYTES, "");

static const struct conf *conf_of(const struct netconf *net)
{
	return (const void *)net->backend_conf;
}

static const struct netconf_key keys[] = {
	{"VNI", NETCONF_UINT32, offsetof(struct conf, vni), "1",
	 "Number of the VXLAN network, the same on all nodes: 0 to 9999999, with IPv6 0 to 9999. "
	 "The interface is called flannel.VNI"},
	{"Port", NETCONF_UINT16, offsetof(struct conf, port), "0",
	 "UDP port. 0 means the kernel's default, 8472"},
	{"MTU", NETCONF_UINT32, offsetof(struct conf, mtu_bytes), NULL,
	 "MTU of the network between the nodes, if it is smaller than that of their "
	 "interfaces: 118 to 65535, with IPv6 at least 1350. Pods get 50 less. Leave it out "
	 "for the MTU of the interface. Loden reads 0 the same way, but flanneld then gives "
	 "pods a negative MTU"},
	{"GBP", NETCONF_BOOL, offsetof(struct conf, gbp), "false",
	 "Use the group policy extension of VXLAN"},
	{"Learning", NETCONF_BOOL, offsetof(struct conf, learning), "false",
	 "Let the kernel learn the addresses of nodes from their packets. Not needed: the "
	 "agent knows them"},
	{"DirectRouting", NETCONF_BOOL, offsetof(struct conf, direct_routing), "false",
	 "Send packets to nodes in the same network segment without VXLAN, which is faster"},
};

/* The members of BackendData. The result must equal flannel's byte for byte:
 * {"VNI":1,"VtepMAC":"aa:bb:cc:dd:ee:ff"}. */
static const struct backend_member data[] = {
	{"VNI", BACKEND_DATA_VNI, offsetof(struct conf, vni)},
	{"VtepMAC", BACKEND_DATA_MAC, 0},
};

static int check_conf(const struct netconf *net, struct text *complaints)
{
	uint32_t vni_max = net->enabled[IPV6] ? VNI_MAX6 : VNI_MAX;
	const struct conf *c = conf_of(net);
	int n = 0;

	if (c->vni > vni_max) {
		text_add(complaints,
			 "Backend.VNI: must be 0 to %u (the interface is named after it): %u\n",
			 vni_max, c->vni);
		n++;
	}
	return n + backend_check_mtu(net, complaints);
}

static void transport(const struct netconf *net, struct transport *ret)
{
	const struct conf *c = conf_of(net);

	snprintf(ret->link[IPV4], LINK_NAME_SIZE, "flannel.%u", c->vni);
	snprintf(ret->link[IPV6], LINK_NAME_SIZE, "flannel-v6.%u", c->vni);
	ret->overhead_bytes[IPV4] = OVERHEAD_BYTES;
	ret->overhead_bytes[IPV6] = OVERHEAD6_BYTES;
	ret->mtu_bytes = c->mtu_bytes;
	ret->kind = LINK_VXLAN;
	ret->vni = c->vni;
	ret->gbp = c->gbp;
	ret->protocol = TRANSPORT_UDP;
	ret->port[IPV4] = ret->port[IPV6] = c->port ? c->port : PORT_DEFAULT;
	ret->guarded = true;
	ret->may_be_direct = true;
	ret->by_routes = c->direct_routing;
}

static void conditions(const struct netconf *net, const struct uplink *uplink,
		       struct conditions *ret)
{
	const struct conf *c = conf_of(net);

	if (c->direct_routing && uplink->segment.cut)
		conditions_add(
			ret, FAULT_SETTING_IGNORED,
			"DirectRouting: %s has too many on-link routes, so all peers use the "
			"overlay",
			uplink->name);
	if (uplink->ifindex && c->mtu_bytes > uplink->mtu_bytes)
		conditions_add(ret, FAULT_SETTING_IGNORED,
			       "Backend.MTU %u is more than the uplink's %u and was lowered",
			       c->mtu_bytes, uplink->mtu_bytes);
}

/* ---- peers ---- */

static int check_peer(const struct uplink *uplink, const struct lease_half *half, bool v6,
		      struct err *err)
{
	char mac[MAC_STRLEN];

	(void)uplink;
	(void)v6;
	if (mac_is_unicast(&half->mac))
		return 0;
	return err_set(err, -EINVAL, "VtepMAC: not a unicast MAC address: %s",
		       mac_format(&half->mac, mac));
}

/* One family's overlay. */
struct side {
	const struct backend_input *in;
	enum dev dev;
	bool v6;
	size_t n_overlaid; /* peers that are reached through the overlay */
};

static void want_link(const struct side *s, struct arena *a, struct netstate *ret)
{
	struct link *l = backend_link(s->in, s->v6, a, ret);
	const struct backend_input *in = s->in;
	const struct conf *c = conf_of(in->net);

	l->mac = in->mac[s->v6];
	l->sums = in->needs.sums;
	l->vxlan = (struct link_vxlan){
		.vni = c->vni,
		.port = in->transport->port[s->v6],
		.source_ports = in->source_ports,
		.local = *uplink_source(in->uplink, s->v6),
		.lower = in->uplink->wider_path ? DEV_NONE : DEV_UPLINK,
		.learning = c->learning,
		.gbp = c->gbp,
	};
}

static bool is_ok(const struct side *s, size_t i)
{
	return peer_is_on(&s->in->peers[i], s->v6, s->in->net);
}

static const struct lease_half *nth(const struct side *s, size_t i)
{
	return &s->in->peers[i].lease.half[s->v6];
}

static bool is_overlaid(const struct side *s, size_t i)
{
	const struct backend_paths paths = backend_paths(s->in, &s->in->peers[i], s->v6);

	return is_ok(s, i) && (!paths.direct || paths.standby);
}

/* Returns the gateway of the route to a peer's pods. For IPv4 it is the address of the peer's
 * subnet, as in flannel. For IPv6 it is the link-local address that the kernel gives the peer's
 * link (RFC 4291, appendix A). The kernel would refuse an IPv6 gateway inside the subnet, even with
 * onlink, once another route of the host leads there (ip6_route_check_nh_onlink). */
static struct ip gateway(const struct lease_half *half)
{
	const uint8_t *m = half->mac.b;

	if (ip_is_v4(&half->subnet.ip))
		return half->subnet.ip;
	return (struct ip){{0xfe, 0x80, [8] = m[0] ^ 2, m[1], m[2], 0xff, 0xfe, m[3], m[4], m[5]}};
}

/* Adds a neighbour entry for each peer. Until its earlier lease expires, a node can have two
 * subnets with one MAC address. Their neighbour and FDB entries can then be equal, and
 * netstate_sort() removes the duplicates. */
static void want_neighs(const struct side *s, struct arena *a, struct netstate *ret)
{
	struct neigh *neigh = netstate_append(ret, OBJECT_NEIGH, s->n_overlaid, a);

	for (size_t i = 0; i < s->in->n_peers; i++) {
		if (is_overlaid(s, i))
			*neigh++ = (struct neigh){.dev = s->dev,
						  .ip = gateway(nth(s, i)),
						  .mac = nth(s, i)->mac,
						  .permanent = true};
	}
}

static void want_fdb(const struct side *s, struct arena *a, struct netstate *ret)
{
	struct fdb *fdb = netstate_append(ret, OBJECT_FDB, s->n_overlaid, a);

	for (size_t i = 0; i < s->in->n_peers; i++) {
		if (is_overlaid(s, i))
			*fdb++ = (struct fdb){.dev = s->dev,
					      .mac = nth(s, i)->mac,
					      .dst = nth(s, i)->public_ip,
					      .permanent = true};
	}
}

static void tunnel(const struct lease_half *half, struct route *route)
{
	route->via = gateway(half);
	route->onlink = ip_is_v4(&route->via);
}

static void want_side(const struct backend_input *in, bool v6, struct arena *a,
		      struct netstate *ret)
{
	struct side s = {.in = in, .dev = in->transport->dev[v6], .v6 = v6};

	want_link(&s, a, ret);
	if (!in->own)
		return;
	backend_addr(in, v6, a, ret);
	for (size_t i = 0; i < in->n_peers; i++)
		s.n_overlaid += is_overlaid(&s, i);
	want_neighs(&s, a, ret);
	want_fdb(&s, a, ret);
	backend_routes(in, v6, tunnel, a, ret);
}

static void want(const struct backend_input *in, struct arena *a, struct netstate *ret)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (in->net->enabled[v6])
			want_side(in, v6, a, ret);
	}
}

const struct backend backend_vxlan = {
	.name = "vxlan",
	.help = "Packets are encapsulated in UDP, so nodes can be in different networks",
	.keys = keys,
	.n_keys = ARRAY_SIZE(keys),
	.data = data,
	.n_data = ARRAY_SIZE(data),
	.transport = transport,
	.check_conf = check_conf,
	.check_peer = check_peer,
	.want = want,
	.conditions = conditions,
};
