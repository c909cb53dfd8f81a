/* SPDX-License-Identifier: Apache-2.0 */
/* The wireguard backend: packets between nodes are encrypted by the kernel.
 *
 * Each family has a link of its own, or one link carries both (Mode). A route for each peer leads
 * into the link, and the allowed addresses choose the node. flannel instead has one route to the
 * whole Network, which cuts the node off from other machines with addresses in that range.
 */
#include <stdlib.h>
#include <string.h>

#include "backend/backend.h"

/* The encapsulation overhead in bytes: outer IPv6 40, UDP 8, WireGuard 32. As in flannel, IPv4 uses
 * the same value, although it needs 20 bytes less. */
#define OVERHEAD_BYTES 80
#define KEEPALIVE_S    25 /* routers forget a UDP flow after 30 s at the earliest */

/* ---- configuration ---- */

struct conf {
	struct wg_key psk;
	uint32_t mtu_bytes; /* 0 = use the uplink's MTU */
	uint16_t port[IPV__COUNT];
	uint16_t keepalive_s;
	struct ip relay;
	char mode[NETCONF_TEXT_SIZE];
};

static_assert(sizeof(struct conf) <= BACKEND_CONF_BYTES, "");

static const struct conf *conf_of(const struct netconf *net)
{
	return (const void *)net->backend_conf;
}

enum mode {
	MODE_SEPARATE,
	MODE_AUTO,
	MODE_IPV4,
	MODE_IPV6,
	MODE__COUNT,
};

/* Returns the configured Mode, or MODE__COUNT if its value is invalid. */
static enum mode mode_of(const struct netconf *net)
{
	static const char *const names[MODE__COUNT] = {"separate", "auto", "ipv4", "ipv6"};
	enum mode mode = 0;

	while (mode < MODE__COUNT && strcmp(conf_of(net)->mode, names[mode]) != 0)
		mode++;
	return mode;
}

static const struct netconf_key keys[] = {
	{"ListenPort", NETCONF_UINT16, offsetof(struct conf, port[IPV4]), "51820",
	 "UDP port of the interface flannel-wg"},
	{"ListenPortV6", NETCONF_UINT16, offsetof(struct conf, port[IPV6]), "51821",
	 "UDP port of the interface flannel-wg-v6"},
	{"MTU", NETCONF_UINT32, offsetof(struct conf, mtu_bytes), NULL,
	 "MTU of the network between the nodes, if it is smaller than that of their "
	 "interfaces: 148 to 65535, with IPv6 at least 1360. Pods get 80 less. Leave it out "
	 "for the MTU of the interface. Loden reads 0 the same way, but flanneld then gives "
	 "pods a negative MTU"},
	{"PSK", NETCONF_SECRET, offsetof(struct conf, psk), "\"\"",
	 "A secret that all nodes share. It adds a second layer to the encryption"},
	{"PersistentKeepaliveInterval", NETCONF_UINT16, offsetof(struct conf, keepalive_s), "0",
	 "Seconds between packets that keep NAT mappings open. 0 means 25 behind NAT or with a "
	 "Relay, and else none"},
	{"Relay", NETCONF_IP, offsetof(struct conf, relay), NULL,
	 "The public address of a node that all others reach. It forwards the encrypted packets of "
	 "nodes that do not reach each other",
	 .values = "an IPv4 address such as \"203.0.113.7\""},
	{"Mode", NETCONF_TEXT, offsetof(struct conf, mode), "\"separate\"",
	 "With separate, IPv4 and IPv6 each have their own interface and port. With ipv4 or ipv6, "
	 "one interface carries both, and reaches other nodes in that family. With auto, it takes "
	 "IPv6 only if the other node's IPv4 address is private, and both have a public IPv6 "
	 "address",
	 .values = "\"separate\", \"auto\", \"ipv4\" or \"ipv6\""},
};

/* The members of BackendData, in flannel's format: {"PublicKey":"…","Port":51820}. flannel ignores
 * LodenLocalIP. */
static const struct backend_member data[] = {
	{"PublicKey", BACKEND_DATA_KEY, 0},
	{"Port", BACKEND_DATA_PORT, 0},
	{"LodenLocalIP", BACKEND_DATA_LOCAL, 0},
};

static int check_conf(const struct netconf *net, struct text *complaints)
{
	const bool separate = mode_of(net) == MODE_SEPARATE;
	const struct conf *c = conf_of(net);
	int n = backend_check_mtu(net, complaints);

	if (mode_of(net) == MODE__COUNT) {
		text_add(complaints, "Backend.Mode: must be separate, auto, ipv4 or ipv6: \"%s\"\n",
			 TEXT_ESCAPED(c->mode));
		n++;
	}
	if (!c->port[IPV4] && (net->enabled[IPV4] || !separate)) {
		text_add(complaints, "Backend.ListenPort: must be 1 to 65535: 0\n");
		n++;
	}
	if (separate && net->enabled[IPV6] &&
	    (!c->port[IPV6] || (net->enabled[IPV4] && c->port[IPV6] == c->port[IPV4]))) {
		text_add(complaints,
			 "Backend.ListenPortV6: must be 1 to 65535, and not ListenPort: %u\n",
			 c->port[IPV6]);
		n++;
	}
	if (ip_is_set(&c->relay) && (!net->enabled[IPV4] || net->network[IPV4].len < 8)) {
		text_add(complaints, "Backend.Relay: needs an IPv4 Network, /8 or smaller\n");
		n++;
	}
	return n;
}

static void transport(const struct netconf *net, struct transport *ret)
{
	const bool separate = mode_of(net) == MODE_SEPARATE;
	const struct conf *c = conf_of(net);

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		text_copy(ret->link[v6], LINK_NAME_SIZE,
			  v6 && separate ? "flannel-wg-v6" : "flannel-wg");
		ret->overhead_bytes[v6] = OVERHEAD_BYTES;
		ret->port[v6] = c->port[v6 && separate];
	}
	ret->kind = LINK_WIREGUARD;
	ret->mtu_bytes = c->mtu_bytes;
	ret->protocol = TRANSPORT_UDP;
	ret->encrypted = true;
	ret->relay = c->relay;
	ret->psk = wg_key_is_set(&c->psk) ? &c->psk : NULL;
}

/* ---- peers ---- */

/* Returns whether the address is private (RFC 1918, RFC 4193). */
static bool is_private(const struct ip *ip)
{
	const uint32_t v4 = ip_is_v4(ip) ? ip_to_v4(ip) : 0;

	if (!ip_is_v4(ip))
		return ip->b[0] >> 1 == 0xfc >> 1;
	return v4 >> 24 == 10 || v4 >> 20 == 0xac1 || v4 >> 16 == 0xc0a8;
}

/* Returns whether the outer packets to this peer use IPv6. `v6` is the IP family of the pod traffic
 * inside them. */
static bool outer_family(const struct backend_input *in, const struct peer *p, enum mode mode,
			 bool v6)
{
	if (mode == MODE_SEPARATE || p->state[!v6] != PEER_OK)
		return v6;
	if (mode != MODE_AUTO)
		return mode == MODE_IPV6;
	return is_private(&p->lease.half[IPV4].public_ip) &&
	       !is_private(&p->lease.half[IPV6].public_ip) &&
	       !is_private(&in->uplink->public_ip[IPV6]);
}

/* Returns whether the address is private, or behind a provider's NAT (100.64.0.0/10). */
static bool is_inner(const struct ip *ip)
{
	return is_private(ip) || ip_to_v4(ip) >> 22 == 0x64400000 >> 22;
}

static bool is_behind_nat(const struct backend_input *in, const struct ip *peer)
{
	const struct ip *own = &in->published;

	return ip_is_v4(peer) && ip_is_set(own) &&
	       (backend_is_translated(in->uplink, in->own) || (is_inner(own) && !is_inner(peer)));
}

/* Adds the paths to a peer other than its published address (model/wg_peer.h). The relay accepts
 * each peer's own relay address from that peer. Other nodes accept all relay addresses from the
 * relay. */
static void add_paths(const struct backend_input *in, const struct peer *p, struct wg_peer *peer)
{
	const struct ip local = offer_local(&offers_at(in->offers, p->offer)->half[IPV4]);
	const struct lease_half *half = &p->lease.half[IPV4];
	const struct ip *relay = &in->transport->relay;
	struct ip address;

	if (!peer->keepalive_s && (ip_is_set(relay) || is_behind_nat(in, &peer->endpoint)))
		peer->keepalive_s = KEEPALIVE_S;
	if (ip_is_set(&local) && ip_eq(&peer->endpoint, &in->published) &&
	    !cidr_contains(&in->net->network[IPV4], &local))
		peer->house = ip_to_v4(&local);
	if (!ip_is_set(relay) || p->state[IPV4] != PEER_OK)
		return;
	address = wg_peer_relay_address(&half->subnet);
	if (!ip_eq(relay, &in->published) && !ip_eq(relay, &half->public_ip))
		peer->relay = ip_to_v4(&address);
	else if (cidr_is_set(&peer->allowed[IPV4]) && ip_eq(relay, &in->published))
		peer->relays = cidr_host(&address);
	else if (cidr_is_set(&peer->allowed[IPV4]) && p->is_relay)
		peer->relays = wg_peer_relay_network(&in->net->network[IPV4]);
}

/* Returns the port that the peer publishes; 0 = use the configured one. */
static uint16_t port_of(const struct offer *offer, enum mode mode, bool v6)
{
	/* With one link, flanneld publishes ListenPortV6 for IPv6, but does not listen there. */
	if (!v6 || mode != MODE_SEPARATE)
		return offer->half[IPV4].port;
	/* While Mode changes, the peer may have only one link, and so only one port. Do not send
	 * IPv6 to that port: our two links share a key, so the peer would take our IPv6 link for
	 * its endpoint, and send IPv4 traffic there. */
	return offer->half[IPV6].port == offer->half[IPV4].port ? 0 : offer->half[IPV6].port;
}

static struct wg_peer peer_of(const struct backend_input *in, const struct peer *p, enum mode mode,
			      bool v6)
{
	const struct offer *offer = offers_at(in->offers, p->offer);
	const uint16_t port = port_of(offer, mode, v6);
	struct wg_peer peer = {
		.dev = in->transport->dev[v6],
		.key = offer->half[v6].key,
		.endpoint = p->lease.half[outer_family(in, p, mode, v6)].public_ip,
		.port = port ? port : in->transport->port[v6],
		.keepalive_s = conf_of(in->net)->keepalive_s,
		.psk = in->transport->psk ? WG_PSK_OURS : WG_PSK_NONE,
		.greet = in->n_peers <= WG_GREET_MAX,
	};

	peer.allowed[v6] = p->lease.half[v6].subnet;
	add_paths(in, p, &peer);
	return peer;
}

/* Merges the two halves of a lease on one link into one peer. Returns how many peers are left. */
static size_t join_halves(struct wg_peer *peers, size_t n)
{
	size_t left = 0;

	qsort(peers, n, sizeof(*peers), wg_peer_cmp);
	for (size_t i = 0; i < n; i++) {
		const bool v6 = cidr_is_set(&peers[i].allowed[IPV6]);

		if (!left || wg_peer_cmp(&peers[left - 1], &peers[i]) != 0) {
			peers[left++] = peers[i];
			continue;
		}
		peers[left - 1].allowed[v6] = peers[i].allowed[v6];
		if (!v6)
			peers[left - 1].relays = peers[i].relays;
	}
	return left;
}

static void want_peers(const struct backend_input *in, struct arena *a, struct netstate *ret)
{
	const enum mode mode = mode_of(in->net);
	struct wg_peer *peers;
	size_t n = 0;

	for (size_t i = 0; i < in->n_peers; i++)
		n += peer_is_on(&in->peers[i], IPV4, in->net) +
		     peer_is_on(&in->peers[i], IPV6, in->net);
	if (!n)
		return;
	peers = netstate_append(ret, OBJECT_WG_PEER, n, a);
	for (size_t i = 0, at = 0; i < 2 * in->n_peers; i++) {
		if (peer_is_on(&in->peers[i / 2], i % 2, in->net))
			peers[at++] = peer_of(in, &in->peers[i / 2], mode, i % 2);
	}
	ret->of[OBJECT_WG_PEER].n = join_halves(peers, n);
}

static void want_routes(const struct backend_input *in, bool v6, struct arena *a,
			struct netstate *ret)
{
	struct route *route;
	size_t n = 0;

	for (size_t i = 0; i < in->n_peers; i++)
		n += peer_is_on(&in->peers[i], v6, in->net);
	route = netstate_append(ret, OBJECT_ROUTE, n, a);
	for (size_t i = 0; i < in->n_peers; i++) {
		if (!peer_is_on(&in->peers[i], v6, in->net))
			continue;
		*route = backend_route(in, &in->peers[i], v6);
		route->dev = in->transport->dev[v6];
		route->via = (struct ip){0};
		route->scope = 0;
		route++;
	}
}

/* Adds this node's relay address. The kernel then adds the route to the other relay addresses, with
 * this node's relay address as the source. */
static void want_relay_address(const struct backend_input *in, struct arena *a,
			       struct netstate *ret)
{
	*(struct addr *)netstate_append(ret, OBJECT_ADDR, 1, a) = (struct addr){
		in->transport->dev[IPV4],
		{wg_peer_relay_address(&in->own->half[IPV4].subnet), in->net->network[IPV4].len}};
}

static void want(const struct backend_input *in, struct arena *a, struct netstate *ret)
{
	const struct transport *t = in->transport;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!in->net->enabled[v6])
			continue;
		if (dev_is_ipv6(t->dev[v6]) == v6)
			backend_link(in, v6, a, ret)->wireguard =
				(struct link_wireguard){.port = t->port[v6], .keyed = true};
		if (!in->own)
			continue;
		backend_addr(in, v6, a, ret);
		if (!v6 && ip_is_set(&t->relay))
			want_relay_address(in, a, ret);
		want_routes(in, v6, a, ret);
	}
	/* Add no peers if another node has our key: a handshake would take over that node's
	 * session. */
	if (in->own && !in->key_is_taken)
		want_peers(in, a, ret);
}

const struct backend backend_wireguard = {
	.name = "wireguard",
	.help = "Packets are encrypted and encapsulated in UDP, so nodes can be in different "
		"networks. Pod traffic between nodes is never sent unencrypted. Needs the kernel "
		"module wireguard",
	.keys = keys,
	.n_keys = ARRAY_SIZE(keys),
	.data = data,
	.n_data = ARRAY_SIZE(data),
	.transport = transport,
	.check_conf = check_conf,
	.want = want,
};
