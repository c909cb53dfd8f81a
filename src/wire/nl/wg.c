/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/wg.h"

#include <errno.h>
#include <linux/genetlink.h>
#include <linux/wireguard.h>
#include <netinet/in.h>
#include <string.h>

#define READ(fields, attrs, ret) nl_read(fields, ARRAY_SIZE(fields), attrs, ret)

#define PEER_BYTES   400 /* an upper bound for one encoded peer */
/* The most peers that one message removes. For each removal, the kernel waits for all CPUs, and
 * meanwhile blocks all other network changes. */
#define REMOVALS_MAX 16

bool nl_wg_type_get(struct nl_buf *b, uint32_t seq)
{
	const struct genlmsghdr head = {.cmd = CTRL_CMD_GETFAMILY, .version = 1};

	nl_begin(b, GENL_ID_CTRL, NLM_F_REQUEST, seq, &head, sizeof(head));
	nl_put_str(b, CTRL_ATTR_FAMILY_NAME, WG_GENL_NAME);
	return nl_end(b);
}

uint16_t nl_wg_type_decode(const struct nl_msg *m)
{
	static const struct nl_field fields[] = {
		NL_FIELD(CTRL_ATTR_FAMILY_ID, NL_U16, nl_wg_to, type)};
	struct nl_wg_to to = {0};
	struct genlmsghdr head;
	struct nl_bytes attrs;

	return nl_header(m, &head, sizeof(head), &attrs) && READ(fields, attrs, &to) ? to.type : 0;
}

static void begin(struct nl_buf *b, const struct nl_wg_to *to, uint8_t command, uint16_t flags)
{
	const struct genlmsghdr head = {.cmd = command, .version = WG_GENL_VERSION};

	nl_begin(b, to->type, NLM_F_REQUEST | flags, to->seq, &head, sizeof(head));
	nl_put_str(b, WGDEVICE_A_IFNAME, to->link);
}

bool nl_wg_dump(struct nl_buf *b, const struct nl_wg_to *to)
{
	begin(b, to, WG_CMD_GET_DEVICE, NLM_F_DUMP);
	return nl_end(b);
}

/* ---- reading ---- */

struct raw_link {
	struct nl_bytes private_key, public_key, peers;
	uint16_t port;
};

static const struct nl_field link_fields[] = {
	NL_FIELD(WGDEVICE_A_PRIVATE_KEY, NL_NEST, raw_link, private_key),
	NL_FIELD(WGDEVICE_A_PUBLIC_KEY, NL_NEST, raw_link, public_key),
	NL_FIELD(WGDEVICE_A_LISTEN_PORT, NL_U16, raw_link, port),
	NL_FIELD(WGDEVICE_A_PEERS, NL_NEST, raw_link, peers),
};

struct raw_peer {
	struct nl_bytes key, psk, endpoint, handshake, rx, tx, allowed;
	uint16_t keepalive_s;
};

static const struct nl_field peer_fields[] = {
	NL_FIELD(WGPEER_A_PUBLIC_KEY, NL_NEST, raw_peer, key),
	NL_FIELD(WGPEER_A_PRESHARED_KEY, NL_NEST, raw_peer, psk),
	NL_FIELD(WGPEER_A_ENDPOINT, NL_NEST, raw_peer, endpoint),
	NL_FIELD(WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL, NL_U16, raw_peer, keepalive_s),
	NL_FIELD(WGPEER_A_LAST_HANDSHAKE_TIME, NL_NEST, raw_peer, handshake),
	NL_FIELD(WGPEER_A_RX_BYTES, NL_NEST, raw_peer, rx),
	NL_FIELD(WGPEER_A_TX_BYTES, NL_NEST, raw_peer, tx),
	NL_FIELD(WGPEER_A_ALLOWEDIPS, NL_NEST, raw_peer, allowed),
};

static const struct nl_field allowed_fields[] = {
	NL_FIELD(WGALLOWEDIP_A_IPADDR, NL_IP, cidr, ip),
	NL_FIELD(WGALLOWEDIP_A_CIDR_MASK, NL_U8, cidr, len),
};

static bool get_key(struct nl_bytes value, struct wg_key *ret)
{
	if (value.n == WG_KEY_BYTES)
		memcpy(ret->b, value.p, WG_KEY_BYTES);
	return value.n == WG_KEY_BYTES;
}

/* Reads a 64-bit counter, or the seconds of a time, into 32 bits. For a value that does not fit,
 * the top bit of the result is set. */
static uint32_t get_number(struct nl_bytes value)
{
	uint64_t n = 0;

	if (value.n >= sizeof(n))
		memcpy(&n, value.p, sizeof(n));
	return n > UINT32_MAX ? (uint32_t)n | 1u << 31 : (uint32_t)n;
}

static void get_endpoint(struct nl_bytes value, struct wg_peer *ret)
{
	struct sockaddr_in6 v6;
	struct sockaddr_in v4;

	if (value.n == sizeof(v4)) {
		memcpy(&v4, value.p, sizeof(v4));
		ret->endpoint = ip_from_bytes((const uint8_t *)&v4.sin_addr, sizeof(v4.sin_addr));
		ret->port = ntohs(v4.sin_port);
	} else if (value.n == sizeof(v6)) {
		memcpy(&v6, value.p, sizeof(v6));
		ret->endpoint = ip_from_bytes((const uint8_t *)&v6.sin6_addr, sizeof(v6.sin6_addr));
		ret->port = ntohs(v6.sin6_port);
	}
}

static bool read_allowed(struct nl_wg_reader *r, struct nl_bytes list)
{
	struct nl_attr a;

	while (list.n && nl_attr_next(&list, &a)) {
		struct cidr c = {0};
		bool v6;

		if (!READ(allowed_fields, a.value, &c) || c.len > cidr_max_len(&c))
			return false;
		v6 = !ip_is_v4(&c.ip);
		if (!cidr_is_set(&r->peer.allowed[v6]) && cidr_is_set(&r->networks[v6]) &&
		    cidr_covers(&r->networks[v6], &c))
			r->peer.allowed[v6] = c;
		else if (!cidr_is_set(&r->peer.relays) && wg_peer_is_relay_address(&c.ip))
			r->peer.relays = c;
		else
			r->peer.more_allowed = true;
	}
	return list.n == 0;
}

static bool read_peer(struct nl_wg_reader *r, struct nl_bytes attrs)
{
	struct wg_key key, psk = {0};
	struct raw_peer raw = {0};

	if (!READ(peer_fields, attrs, &raw) || !get_key(raw.key, &key))
		return false;
	if (r->has_peer && wg_key_eq(&key, &r->peer.key))
		return read_allowed(r, raw.allowed);
	nl_wg_read_end(r);
	r->has_peer = true;
	r->peer = (struct wg_peer){
		.key = key,
		.keepalive_s = raw.keepalive_s,
		.rx_bytes = get_number(raw.rx),
		.tx_bytes = get_number(raw.tx),
		.handshake_s = get_number(raw.handshake),
	};
	if (get_key(raw.psk, &psk) && wg_key_is_set(&psk))
		r->peer.psk = r->psk && wg_key_eq(&psk, r->psk) ? WG_PSK_OURS : WG_PSK_OTHER;
	get_endpoint(raw.endpoint, &r->peer);
	return read_allowed(r, raw.allowed);
}

int nl_wg_read(struct nl_wg_reader *r, const struct nl_msg *m)
{
	struct raw_link raw = {.port = r->link.port};
	struct genlmsghdr head;
	struct nl_bytes attrs;
	struct nl_attr a;

	if (!nl_header(m, &head, sizeof(head), &attrs) || !READ(link_fields, attrs, &raw))
		return -EBADMSG;
	get_key(raw.private_key, &r->link.private_key);
	get_key(raw.public_key, &r->link.public_key);
	r->link.port = raw.port;
	if (!r->fn)
		return 0;
	while (raw.peers.n && nl_attr_next(&raw.peers, &a)) {
		if (!read_peer(r, a.value))
			return -EBADMSG;
	}
	return raw.peers.n ? -EBADMSG : 0;
}

void nl_wg_read_end(struct nl_wg_reader *r)
{
	if (r->has_peer)
		r->fn(r->arg, &r->peer);
	r->has_peer = false;
}

/* ---- writing ---- */

bool nl_wg_set_link(struct nl_buf *b, const struct nl_wg_to *to, const struct wg_key *private_key,
		    uint16_t port)
{
	begin(b, to, WG_CMD_SET_DEVICE, 0);
	if (private_key)
		nl_put(b, WGDEVICE_A_PRIVATE_KEY, private_key->b, WG_KEY_BYTES);
	nl_put_u16(b, WGDEVICE_A_LISTEN_PORT, port);
	return nl_end(b);
}

static size_t begin_peer(struct nl_buf *b, const struct wg_peer *p, uint32_t flags)
{
	const size_t nest = nl_nest(b, 0);

	nl_put(b, WGPEER_A_PUBLIC_KEY, p->key.b, WG_KEY_BYTES);
	if (flags)
		nl_put_u32(b, WGPEER_A_FLAGS, flags);
	return nest;
}

static void put_endpoint(struct nl_buf *b, const struct wg_peer *p)
{
	struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = htons(p->port)};
	struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(p->port)};
	const struct ip ip = wg_peer_endpoint(p);

	if (ip_is_v4(&ip)) {
		v4.sin_addr.s_addr = htonl(ip_to_v4(&ip));
		nl_put(b, WGPEER_A_ENDPOINT, &v4, sizeof(v4));
	} else {
		memcpy(&v6.sin6_addr, ip.b, sizeof(v6.sin6_addr));
		nl_put(b, WGPEER_A_ENDPOINT, &v6, sizeof(v6));
	}
}

static void put_allowed(struct nl_buf *b, const struct wg_peer *p)
{
	const struct cidr *allowed[] = {&p->allowed[IPV4], &p->allowed[IPV6], &p->relays};
	const size_t list = nl_nest(b, WGPEER_A_ALLOWEDIPS);

	for (size_t i = 0; i < ARRAY_SIZE(allowed); i++) {
		const struct cidr *c = allowed[i];
		size_t nest;

		if (!cidr_is_set(c))
			continue;
		nest = nl_nest(b, 0);
		nl_put_u16(b, WGALLOWEDIP_A_FAMILY, ip_is_v4(&c->ip) ? AF_INET : AF_INET6);
		nl_put_ip(b, WGALLOWEDIP_A_IPADDR, &c->ip);
		nl_put_u8(b, WGALLOWEDIP_A_CIDR_MASK, c->len);
		nl_nest_end(b, nest);
	}
	nl_nest_end(b, list);
}

/* Returns whether the peer has an allowed IP that must be removed. An allowed IP can only be
 * removed by replacing all allowed IPs of the peer, which loses packets for a moment. */
static bool has_too_many(const struct wg_peer *want, const struct wg_peer *have)
{
	bool any = have->more_allowed ||
		   (cidr_is_set(&have->relays) && !cidr_eq(&have->relays, &want->relays));

	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		any |= cidr_is_set(&have->allowed[v6]) &&
		       !cidr_eq(&have->allowed[v6], &want->allowed[v6]);
	return any;
}

/* Writes a peer; `have` is NULL for a new peer. To force a handshake, the keepalive is toggled,
 * because the kernel starts a handshake whenever the keepalive is turned on. */
static void put_peer(struct nl_buf *b, const struct wg_peer *p, const struct wg_peer *have,
		     const struct wg_key *psk)
{
	const bool greet = have ? p->need != WG_NEED_NOTHING && p->need != WG_NEED_RESET : p->greet;
	size_t nest =
		begin_peer(b, p, have && has_too_many(p, have) ? WGPEER_F_REPLACE_ALLOWEDIPS : 0);

	if (psk || (have && have->psk != WG_PSK_NONE))
		nl_put(b, WGPEER_A_PRESHARED_KEY, psk ? psk : &(struct wg_key){0}, WG_KEY_BYTES);
	if (!have || p->need == WG_NEED_ENDPOINT || p->need == WG_NEED_ALL ||
	    wg_peer_is_astray(p, have))
		put_endpoint(b, p);
	else if (p->need == WG_NEED_RESET)
		put_endpoint(b, have);
	put_allowed(b, p);
	if (greet) {
		nl_put_u16(b, WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL, !p->keepalive_s);
		nl_nest_end(b, nest);
		nest = begin_peer(b, p, 0);
	}
	nl_put_u16(b, WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL, p->keepalive_s);
	nl_nest_end(b, nest);
}

size_t nl_wg_set_peers(struct nl_buf *b, const struct nl_wg_to *to, const struct plan *plan,
		       const struct wg_key *psk)
{
	size_t list, n = 0, n_removed = 0;

	begin(b, to, WG_CMD_SET_DEVICE, 0);
	list = nl_nest(b, WGDEVICE_A_PEERS);
	for (; n < plan->n && n_removed < REMOVALS_MAX && b->len + PEER_BYTES < b->size_bytes;
	     n++) {
		const struct op *op = &plan->ops[n];
		const struct wg_peer *p = op->object.wg_peer, *have = op->old.wg_peer;

		if (p->dev != plan->ops[0].object.wg_peer->dev)
			break;
		if (op->verb == OP_DEL || (have && p->need >= WG_NEED_RESET)) {
			nl_nest_end(b, begin_peer(b, p, WGPEER_F_REMOVE_ME));
			n_removed++;
		}
		if (op->verb != OP_DEL)
			put_peer(b, p, have, psk);
	}
	nl_nest_end(b, list);
	return nl_end(b) ? n : 0;
}
