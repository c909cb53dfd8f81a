/* SPDX-License-Identifier: Apache-2.0 */
#include "backend/backend.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"

static const struct backend *const backends[BACKEND__COUNT] = {
	[BACKEND_VXLAN] = &backend_vxlan,	  [BACKEND_HOST_GW] = &backend_host_gw,
	[BACKEND_IPIP] = &backend_ipip,		  [BACKEND_UDP] = &backend_udp,
	[BACKEND_ALLOC] = &backend_alloc,	  [BACKEND_EXTENSION] = &backend_extension,
	[BACKEND_WIREGUARD] = &backend_wireguard,
};

const struct backend *backend_find(uint8_t number)
{
	return number < BACKEND__COUNT ? backends[number] : NULL;
}

/* Ignores the case of ASCII letters only: letters of other alphabets can look the same. */
static bool same_word(const char *text, const char *lower, bool any_case)
{
	for (; *text && *lower; text++, lower++) {
		char c = any_case && *text >= 'A' && *text <= 'Z' ? *text + ('a' - 'A') : *text;

		if (c != *lower)
			return false;
	}
	return *text == *lower;
}

uint8_t backend_named(const char *name, bool any_case)
{
	for (uint8_t i = BACKEND_NONE + 1; name && i < BACKEND__COUNT; i++) {
		if (same_word(name, backends[i]->name, any_case))
			return i;
	}
	return BACKEND_NONE;
}

const char *backend_type(uint8_t number)
{
	const struct backend *b = backend_find(number);

	return b && b->untyped ? "" : backend_name(number);
}

uint8_t backend_of_type(const char *type)
{
	for (uint8_t i = BACKEND_NONE + 1; i < BACKEND__COUNT; i++) {
		if (strcmp(type ? type : "", backend_type(i)) == 0)
			return i;
	}
	return BACKEND_NONE;
}

bool backend_is_alike(uint8_t a, uint8_t b)
{
	return a == b || (!backend_type(a)[0] && !backend_type(b)[0]);
}

const char *backend_instead(const char *name)
{
	if (same_word(name, "ipsec", true))
		return "use wireguard, which encrypts, too";
	if (same_word(name, "tencent-vpc", true))
		return "use vxlan; or alloc, and add a route for each node to the VPC yourself";
	return NULL;
}

const char *backend_command(const struct netconf *net, enum command_kind kind)
{
	return (const char *)net->backend_conf + backend_find(net->backend)->keys[kind].offset;
}

const char *backend_command_key(const struct netconf *net, enum command_kind kind)
{
	return backend_find(net->backend)->keys[kind].key;
}

void backend_configure(struct netconf *net, const struct netconf_key *key, uint32_t value)
{
	uint8_t *at = net->backend_conf + key->offset;
	uint16_t small = (uint16_t)value;

	switch (key->type) {
	case NETCONF_BOOL:
		*at = value != 0;
		break;
	case NETCONF_UINT16:
		memcpy(at, &small, sizeof(small));
		break;
	case NETCONF_UINT32:
		memcpy(at, &value, sizeof(value));
		break;
	case NETCONF_NETWORK:
	case NETCONF_NETWORK6:
	case NETCONF_IP:
	case NETCONF_IP6:
	case NETCONF_TEXT:
	case NETCONF_SECRET:
	case NETCONF__COUNT:
		abort(); /* the key's type is not a number */
	}
}

/* Sets a key to its default. A default is JSON: 8472, true, or a string without escapes. A key
 * whose default is NULL stays unset. */
static void set_default(struct netconf *net, const struct netconf_key *key)
{
	const char *json = key->fallback;

	if (!json)
		return;
	if (json[0] == '"')
		memcpy(net->backend_conf + key->offset, json + 1, strlen(json) - 2);
	else
		backend_configure(net, key,
				  strcmp(json, "true") == 0 ? 1 : (uint32_t)text_number(json));
}

void backend_choose(struct netconf *net, uint8_t number)
{
	const struct backend *b = backend_find(number);

	net->backend = number;
	memset(net->backend_conf, 0, sizeof(net->backend_conf));
	for (size_t i = 0; b && i < b->n_keys; i++)
		set_default(net, &b->keys[i]);
}

const char *backend_name(uint8_t number)
{
	const struct backend *b = backend_find(number);

	return b ? b->name : "none";
}

struct transport backend_transport(const struct netconf *net)
{
	const struct backend *b = backend_find(net->backend);
	struct transport t = {0};

	if (b)
		b->transport(net, &t);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		t.dev[v6] = !t.link[v6][0] ? DEV_NONE
			    : net->second  ? dev_second(v6)
					   : dev_overlay(v6);
	if (net->enabled[IPV4] && strcmp(t.link[IPV4], t.link[IPV6]) == 0)
		t.dev[IPV6] = t.dev[IPV4];
	return t;
}

enum link_kind backend_kind(uint8_t number)
{
	return backend_transport(&(struct netconf){.backend = number}).kind;
}

uint8_t backend_vni_mark(const struct netconf *net)
{
	const struct backend *b = backend_find(net->backend);
	uint32_t vni;

	for (size_t i = 0; b && i < b->n_data; i++) {
		if (b->data[i].type != BACKEND_DATA_VNI)
			continue;
		memcpy(&vni, net->backend_conf + b->data[i].offset, sizeof(vni));
		return lease_vni_mark(vni);
	}
	return 0;
}

bool backend_is_named(const struct netconf *net, const struct lease *l)
{
	const uint8_t mark = lease_vni_of(l);

	return backend_is_alike(l->backend, net->backend) &&
	       (!mark || mark == backend_vni_mark(net));
}

bool backend_is_heard(const struct netconf *net, const struct lease *l)
{
	return backend_is_named(net, l) || (l->also << 7 | l->also_mark) == backend_path(net);
}

uint16_t backend_path(const struct netconf *net)
{
	return (uint16_t)(net->backend << 7 | backend_vni_mark(net));
}

/* Returns whether the transport consists only of Loden's kernel objects. Only the main transport
 * can have a thread or commands. */
static bool is_in_kernel(const struct transport *t)
{
	return t->kind != LINK_TUN && !t->unrouted;
}

static bool share_a_port(const struct transport *a, const struct transport *b)
{
	for (int i = 0; i < IPV__COUNT * IPV__COUNT; i++) {
		if (a->port[i / IPV__COUNT] && a->port[i / IPV__COUNT] == b->port[i % IPV__COUNT])
			return true;
	}
	return false;
}

bool backend_runs_beside(const struct netconf *net, const struct netconf *second)
{
	const struct transport t = backend_transport(net), s = backend_transport(second);
	const bool can_share_socket = s.kind == t.kind && s.gbp == t.gbp;

	if (!backend_find(second->backend) || !is_in_kernel(&s))
		return false;
	if (s.encrypted && !is_in_kernel(&t))
		return false;
	if (share_a_port(&s, &t) && !can_share_socket)
		return false;
	return backend_path(net) != backend_path(second);
}

bool backend_moves(const struct netconf *net, const struct netconf *second)
{
	const struct transport t = backend_transport(net);

	return is_in_kernel(&t) && backend_runs_beside(net, second);
}

int backend_check_peer(const struct netconf *net, const struct uplink *uplink,
		       const struct lease_half *half, const struct offer_half *offer, bool v6,
		       struct err *err)
{
	const struct backend *b = backend_find(net->backend);
	const int r = b->check_peer ? b->check_peer(uplink, half, v6, err) : 0;

	if (r == 0 && !backend_is_complete(b, half, offer))
		return err_set(err, -EINVAL, "it publishes no %s", b->data[0].name);
	return r;
}

bool backend_is_complete(const struct backend *b, const struct lease_half *half,
			 const struct offer_half *offer)
{
	for (const struct backend_member *m = b->data; m && m < b->data + b->n_data; m++) {
		if ((m->type == BACKEND_DATA_MAC && !mac_is_set(&half->mac)) ||
		    (m->type == BACKEND_DATA_KEY && !wg_key_is_set(&offer->key)))
			return false;
	}
	return true;
}

bool backend_is_translated(const struct uplink *uplink, const struct lease *own)
{
	if (own && own->half[IPV4].overwritten)
		return true;
	return ip_is_set(&uplink->public_ip[IPV4]) && !uplink->has_public[IPV4] &&
	       !ip_eq(&uplink->public_ip[IPV4], &uplink->ip[IPV4]);
}

uint32_t backend_mtu(const struct netconf *net, const struct uplink *uplink, bool v6)
{
	const struct transport t = backend_transport(net);
	uint32_t base = uplink->mtu_bytes;

	/* The kernel refuses an overlay whose packets are too large for the uplink. */
	if (t.mtu_bytes && t.mtu_bytes < base)
		base = t.mtu_bytes;
	return base > t.overhead_bytes[v6] ? base - t.overhead_bytes[v6] : 0;
}

/* The smallest MTU is 68 for IPv4 (RFC 791) and 1280 for IPv6 (RFC 8200, section 5). */
int backend_check_mtu(const struct netconf *net, struct text *complaints)
{
	const struct transport t = backend_transport(net);
	const bool v6 = net->enabled[IPV6];
	const uint32_t least = t.overhead_bytes[v6] + (v6 ? 1280 : 68);

	if (t.mtu_bytes == 0 || (t.mtu_bytes >= least && t.mtu_bytes <= UINT16_MAX))
		return 0;
	text_add(complaints, "Backend.MTU: must be %u to %u, or 0 for the uplink's: %u\n", least,
		 UINT16_MAX, t.mtu_bytes);
	return 1;
}

int backend_check_conf(const struct netconf *net, struct text *complaints)
{
	const struct backend *b = backend_find(net->backend);
	const int n = b->check_conf ? b->check_conf(net, complaints) : 0;

	if (!b->ipv4_only || !net->enabled[IPV6])
		return n;
	text_add(complaints,
		 "Backend.Type: %s carries only IPv4, but EnableIPv6 is true. Use vxlan, host-gw "
		 "or wireguard\n",
		 b->name);
	return n + 1;
}

struct link *backend_link(const struct backend_input *in, bool v6, struct arena *a,
			  struct netstate *ret)
{
	struct link *l = netstate_append(ret, OBJECT_LINK, 1, a);

	*l = (struct link){
		.dev = in->transport->dev[v6],
		.kind = in->transport->kind,
		.mtu_bytes = in->mtu_bytes[v6],
		.up = true,
	};
	text_copy(l->name, sizeof(l->name), in->transport->link[v6]);
	text_copy(l->alias, sizeof(l->alias), in->alias);
	return l;
}

void backend_addr(const struct backend_input *in, bool v6, struct arena *a, struct netstate *ret)
{
	*(struct addr *)netstate_append(ret, OBJECT_ADDR, 1, a) = (struct addr){
		.dev = in->transport->dev[v6], .cidr = cidr_host(&in->own->half[v6].subnet.ip)};
}

/* The number of scopes over which routes are spread. The kernel hashes routes by protocol, scope,
 * preferred source, metric and device, but not by gateway (fib_info_hashfn). With one scope the
 * routes to all nodes are in one chain, and each insertion walks it. Scopes below RT_SCOPE_SITE
 * (200) are free for use, and have the same effect on packets as 0 (docs/design/vxlan.md). */
#define SCOPES 199

static uint8_t scope(const struct backend_input *in, const struct cidr *subnet, bool v6)
{
	if (!in->spread || v6)
		return 0;
	return (uint8_t)(1 + ((uint64_t)ip_to_v4(&subnet->ip) >> (32 - subnet->len)) % SCOPES);
}

struct route backend_route(const struct backend_input *in, const struct peer *p, bool v6)
{
	const struct lease_half *half = &p->lease.half[v6];
	const uint32_t metric = v6 ? ROUTE_METRIC6 : 0;

	return (struct route){
		.dst = half->subnet,
		.type = ROUTE_UNICAST,
		.proto = ROUTE_PROTO_LODEN,
		.metric = peer_goes_by(p, v6, in->net) ? metric : ROUTE_METRIC_STANDBY,
		.scope = scope(in, &half->subnet, v6),
		.dev = DEV_UPLINK,
		.via = half->public_ip,
		.mtu_bytes = reach_mtu(&in->needs, &half->subnet, in->mtu_bytes[v6]),
		.any_mtu = !in->needs.measured,
	};
}

struct backend_paths backend_paths(const struct backend_input *in, const struct peer *p, bool v6)
{
	const struct lease_half *half = &p->lease.half[v6];
	const bool held = p->lease.held && peer_goes_by(p, v6, in->net);
	const bool near = (held || in->transport->by_routes) &&
			  segment_holds(&in->uplink->segment, &half->public_ip, &half->subnet);

	return (struct backend_paths){.direct = near && in->transport->by_routes != held,
				      .standby = near && held && !in->changes};
}

void backend_routes(const struct backend_input *in, bool v6,
		    void (*tunnel)(const struct lease_half *half, struct route *route),
		    struct arena *a, struct netstate *ret)
{
	const struct peer *end = in->peers + in->n_peers;
	struct route *route;
	size_t n = 0;

	for (const struct peer *p = in->peers; p < end; p++) {
		if (peer_is_on(p, v6, in->net))
			n += 1 + backend_paths(in, p, v6).standby;
	}
	route = netstate_append(ret, OBJECT_ROUTE, n, a);
	for (const struct peer *p = in->peers; p < end; p++) {
		const struct backend_paths paths = backend_paths(in, p, v6);
		struct route plain, tunneled;

		if (!peer_is_on(p, v6, in->net))
			continue;
		plain = tunneled = backend_route(in, p, v6);
		tunneled.dev = in->transport->dev[v6];
		tunnel(&p->lease.half[v6], &tunneled);
		*route++ = paths.direct ? plain : tunneled;
		if (!paths.standby)
			continue;
		*route = paths.direct ? tunneled : plain;
		route->metric = ROUTE_METRIC_STANDBY;
		route++;
	}
}
