/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/peers_file.h"

#include <errno.h>
#include <string.h>

#include "backend/backend.h"
#include "base/byte_order.h"

#define MAGIC_BYTES (sizeof(PEERS_FILE_MAGIC) - 1)
#define START_BYTES (MAGIC_BYTES + 4)
#define CRC_BYTES   4

#define FIELD_HEAD     1
#define FIELD_LEASE    2
/* An upper bound for an encoded lease. Its addresses take 77 bytes, its numbers and tags less than
 * 73, and the tags of its offer less than 16. */
#define LEASE_BYTES    (150 + sizeof(struct offer) + 16)
#define HEAD_INT_BYTES 256 /* an upper bound for the file's head without its strings */

/* ---- checksum ---- */

/* Updates a CRC-32, four bits at a time. The reflected polynomial is 0xedb88320. */
static uint32_t crc_update(uint32_t crc, const void *bytes, size_t n)
{
	static const uint32_t table[16] = {
		0x00000000, 0x1db71064, 0x3b6e20c8, 0x26d930ac, 0x76dc4190, 0x6b6b51f4,
		0x4db26158, 0x5005713c, 0xedb88320, 0xf00f9344, 0xd6d6a3e8, 0xcb61b38c,
		0x9b64c2b0, 0x86d3d2d4, 0xa00ae278, 0xbdbdf21c,
	};
	const uint8_t *p = bytes;

	crc = ~crc;
	for (size_t i = 0; i < n; i++) {
		crc ^= p[i];
		crc = crc >> 4 ^ table[crc & 15];
		crc = crc >> 4 ^ table[crc & 15];
	}
	return ~crc;
}

/* ---- a lease ---- */

struct raw_lease {
	struct pb_bytes subnet, subnet6; /* the address, then one byte for the prefix length */
	struct pb_bytes public_ip, public_ip6;
	struct pb_bytes vtep_mac, vtep_mac6;
	int64_t backend, node, since;
	int64_t overwritten;			/* a bit mask of IP families: 1 = IPv4, 2 = IPv6 */
	struct pb_bytes key, key6, text, local; /* members of struct offer */
	int64_t port, port6;
	int64_t other_backend, also, vni_mark, also_mark;
	int64_t change; /* bits 0 to 5: changes, drained, moved, held, windows, relay_confirmed */
	int64_t ipv6_key;
};

static const struct pb_want lease_wants[] = {
	PB_WANT_BYTES(1, struct raw_lease, subnet),
	PB_WANT_BYTES(2, struct raw_lease, subnet6),
	PB_WANT_BYTES(3, struct raw_lease, public_ip),
	PB_WANT_BYTES(4, struct raw_lease, public_ip6),
	PB_WANT_INT(5, struct raw_lease, backend),
	PB_WANT_BYTES(6, struct raw_lease, vtep_mac),
	PB_WANT_BYTES(7, struct raw_lease, vtep_mac6),
	PB_WANT_INT(8, struct raw_lease, node),
	PB_WANT_INT(9, struct raw_lease, since),
	PB_WANT_INT(10, struct raw_lease, overwritten),
	PB_WANT_BYTES(11, struct raw_lease, key),
	PB_WANT_BYTES(12, struct raw_lease, key6),
	PB_WANT_INT(13, struct raw_lease, port),
	PB_WANT_INT(14, struct raw_lease, port6),
	PB_WANT_BYTES(15, struct raw_lease, text),
	PB_WANT_INT(16, struct raw_lease, other_backend),
	PB_WANT_INT(17, struct raw_lease, also),
	PB_WANT_INT(18, struct raw_lease, vni_mark),
	PB_WANT_BYTES(19, struct raw_lease, local),
	PB_WANT_INT(20, struct raw_lease, also_mark),
	PB_WANT_INT(21, struct raw_lease, change),
	PB_WANT_INT(22, struct raw_lease, ipv6_key),
	PB_WANT_END,
};

/* Decodes an address. A missing field is valid, and leaves `ret` unset. The next two functions do
 * the same. */
static bool get_ip(struct pb_bytes in, struct ip *ret)
{
	if (in.n == 0)
		return true;
	if (in.n != 4 && in.n != 16)
		return false;
	*ret = ip_from_bytes(in.p, in.n);
	return ip_is_set(ret);
}

static bool get_cidr(struct pb_bytes in, struct cidr *ret)
{
	if (in.n == 0)
		return true;
	if (in.n == 1 || !get_ip((struct pb_bytes){in.p, in.n - 1}, &ret->ip))
		return false;
	ret->len = in.p[in.n - 1];
	return ret->len <= cidr_max_len(ret);
}

static bool get_mac(struct pb_bytes in, struct mac *ret)
{
	if (in.n == sizeof(ret->b))
		memcpy(ret->b, in.p, sizeof(ret->b));
	return in.n == 0 || in.n == sizeof(ret->b);
}

static bool get_offer_half(struct pb_bytes key, int64_t port, struct offer_half *ret)
{
	if (key.n == WG_KEY_BYTES)
		memcpy(ret->key.b, key.p, WG_KEY_BYTES);
	ret->port = (uint16_t)port;
	return (key.n == 0 || key.n == WG_KEY_BYTES) && ret->port == port;
}

static bool get_offer(const struct raw_lease *raw, struct offer *ret)
{
	if (raw->text.n >= sizeof(ret->text) ||
	    (raw->text.n && memchr(raw->text.p, 0, raw->text.n)))
		return false;
	if (raw->local.n == sizeof(ret->half[IPV4].local))
		memcpy(ret->half[IPV4].local, raw->local.p, raw->local.n);
	if (raw->text.n)
		memcpy(ret->text, raw->text.p, raw->text.n);
	return get_offer_half(raw->key, raw->port, &ret->half[IPV4]) &&
	       get_offer_half(raw->key6, raw->port6, &ret->half[IPV6]);
}

static uint8_t known_backend(int64_t number)
{
	return number > 0 && number < BACKEND__COUNT ? (uint8_t)number : BACKEND_NONE;
}

static bool get_lease(struct pb_bytes in, struct lease *ret, struct offer *ret_offer)
{
	struct offer offer = {0};
	struct raw_lease raw = {0};
	struct lease l = {0};

	if (pb_decode(lease_wants, in, &raw) < 0 || !get_cidr(raw.subnet, &l.half[IPV4].subnet) ||
	    !get_cidr(raw.subnet6, &l.half[IPV6].subnet) ||
	    !get_ip(raw.public_ip, &l.half[IPV4].public_ip) ||
	    !get_ip(raw.public_ip6, &l.half[IPV6].public_ip) ||
	    !get_mac(raw.vtep_mac, &l.half[IPV4].mac) ||
	    !get_mac(raw.vtep_mac6, &l.half[IPV6].mac) || raw.backend < 0 ||
	    raw.backend > UINT8_MAX || !get_offer(&raw, &offer))
		return false;
	l.backend = known_backend(raw.backend ? raw.backend : raw.other_backend);
	l.also = known_backend(raw.also);
	l.also_mark = raw.also_mark & 0x7f;
	l.changes = raw.change & 1;
	l.drained = raw.change >> 1 & 1;
	l.moved = raw.change >> 2 & 1;
	l.held = raw.change >> 3 & 1;
	l.windows = raw.change >> 4 & 1;
	l.relay_confirmed = raw.change >> 5 & 1;
	l.ipv6_key = raw.ipv6_key & 3;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		l.half[v6].vni_mark = mac_is_set(&l.half[v6].mac) ? raw.vni_mark & 0x7f : 0;
	l.node = (uint64_t)raw.node;
	l.since = (uint64_t)raw.since;
	l.half[IPV4].overwritten = raw.overwritten & 1;
	l.half[IPV6].overwritten = raw.overwritten & 2;
	*ret = l;
	if (ret_offer)
		*ret_offer = offer;
	return true;
}

static void put_ip(struct pb_out *o, uint32_t number, const struct ip *ip)
{
	struct pb_bytes bytes;

	bytes.p = ip_bytes(ip, &bytes.n);
	if (ip_is_set(ip))
		pb_put_bytes(o, number, bytes);
}

static void put_cidr(struct pb_out *o, uint32_t number, const struct cidr *c)
{
	uint8_t buf[sizeof(c->ip.b) + 1];
	const uint8_t *ip;
	size_t n;

	if (!cidr_is_set(c))
		return;
	ip = ip_bytes(&c->ip, &n);
	memcpy(buf, ip, n);
	buf[n] = c->len;
	pb_put_bytes(o, number, (struct pb_bytes){buf, n + 1});
}

static void put_mac(struct pb_out *o, uint32_t number, const struct mac *m)
{
	if (mac_is_set(m))
		pb_put_bytes(o, number, (struct pb_bytes){m->b, sizeof(m->b)});
}

static void put_offer(struct pb_out *o, const struct offer *offer)
{
	const struct ip local = offer_local(&offer->half[IPV4]);

	put_ip(o, 19, &local);
	for (uint32_t v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct offer_half *half = &offer->half[v6];

		if (wg_key_is_set(&half->key))
			pb_put_bytes(o, 11 + v6, (struct pb_bytes){half->key.b, WG_KEY_BYTES});
		if (half->port)
			pb_put_int(o, 13 + v6, half->port);
	}
	if (offer->text[0])
		pb_put_bytes(o, 15,
			     (struct pb_bytes){(const uint8_t *)offer->text, strlen(offer->text)});
}

/* Encodes a lease. Earlier versions refuse the whole file if a lease has a backend that they do not
 * know. So a backend other than `ours` goes into a field that they skip. */
static void put_lease(struct pb_out *o, uint32_t number, const struct lease *l,
		      const struct offer *offer, uint8_t ours)
{
	size_t begin = pb_begin(o, number);

	put_cidr(o, 1, &l->half[IPV4].subnet);
	put_cidr(o, 2, &l->half[IPV6].subnet);
	put_ip(o, 3, &l->half[IPV4].public_ip);
	put_ip(o, 4, &l->half[IPV6].public_ip);
	if (l->backend)
		pb_put_int(o, backend_is_alike(l->backend, ours) ? 5 : 16, l->backend);
	put_mac(o, 6, &l->half[IPV4].mac);
	put_mac(o, 7, &l->half[IPV6].mac);
	if (l->node)
		pb_put_int(o, 8, (int64_t)l->node);
	if (l->since)
		pb_put_int(o, 9, (int64_t)l->since);
	if (l->half[IPV4].overwritten || l->half[IPV6].overwritten)
		pb_put_int(o, 10, l->half[IPV4].overwritten | l->half[IPV6].overwritten << 1);
	if (offer)
		put_offer(o, offer);
	if (l->also)
		pb_put_int(o, 17, l->also);
	if (l->also_mark)
		pb_put_int(o, 20, l->also_mark);
	if (l->changes || l->moved || l->held || l->windows || l->relay_confirmed)
		pb_put_int(o, 21,
			   l->changes | l->drained << 1 | l->moved << 2 | l->held << 3 |
				   l->windows << 4 | l->relay_confirmed << 5);
	if (l->ipv6_key)
		pb_put_int(o, 22, l->ipv6_key);
	if (lease_vni_of(l))
		pb_put_int(o, 18, lease_vni_of(l));
	pb_end(o, begin);
}

/* ---- reading ---- */

struct raw_head {
	struct pb_bytes source, machine, netconf, own, told_ip, told_ip6, second;
	int64_t store_id, written_s, own_expires_s, n_leases, pods_mtu_bytes;
};

static const struct pb_want head_wants[] = {
	PB_WANT_BYTES(1, struct raw_head, source),
	PB_WANT_BYTES(2, struct raw_head, machine),
	PB_WANT_INT(3, struct raw_head, store_id),
	PB_WANT_INT(4, struct raw_head, written_s),
	PB_WANT_BYTES(5, struct raw_head, netconf),
	PB_WANT_BYTES(6, struct raw_head, own),
	PB_WANT_INT(7, struct raw_head, own_expires_s),
	PB_WANT_INT(8, struct raw_head, n_leases),
	PB_WANT_BYTES(9, struct raw_head, told_ip),
	PB_WANT_BYTES(10, struct raw_head, told_ip6),
	PB_WANT_BYTES(11, struct raw_head, second),
	PB_WANT_INT(12, struct raw_head, pods_mtu_bytes),
	PB_WANT_END,
};

static bool get_head(struct pb_bytes *in, struct peers_file *ret)
{
	struct raw_head raw = {0};
	struct pb_field f;

	if (pb_next(in, &f) <= 0 || f.number != FIELD_HEAD || f.type != PB_BYTES ||
	    pb_decode(head_wants, f.bytes, &raw) < 0 || !get_lease(raw.own, &ret->own, NULL) ||
	    !get_ip(raw.told_ip, &ret->told_ip) || !get_ip(raw.told_ip6, &ret->told_ip6))
		return false;
	ret->source = raw.source;
	ret->machine = raw.machine;
	ret->netconf = raw.netconf;
	ret->second = raw.second;
	ret->pods_mtu_bytes = (uint16_t)raw.pods_mtu_bytes;
	ret->store_id = (uint64_t)raw.store_id;
	ret->written_s = raw.written_s;
	ret->own_expires_s = raw.own_expires_s;
	ret->n_leases = (uint64_t)raw.n_leases;
	return true;
}

/* Decodes the next lease. Returns 1 if `ret` is set, 0 at the end, or -EBADMSG. */
static int next_lease(struct pb_bytes *in, struct lease *ret, struct offer *ret_offer)
{
	struct pb_field f;
	int r;

	while ((r = pb_next(in, &f)) > 0) {
		if (f.number == FIELD_LEASE)
			return f.type == PB_BYTES && get_lease(f.bytes, ret, ret_offer) ? 1
											: -EBADMSG;
	}
	return r;
}

bool peers_file_next(struct peers_file *f, struct lease *ret, struct offer *ret_offer)
{
	return next_lease(&f->rest, ret, ret_offer) > 0;
}

int peers_file_decode(struct pb_bytes bytes, struct peers_file *ret, struct err *err)
{
	struct peers_file f = {0};
	struct pb_bytes in;
	struct lease l;
	uint64_t n = 0;
	uint32_t version;
	int r;

	/* Check the version before the checksum, because a later version may have a different
	 * checksum, or none. */
	if (bytes.n < START_BYTES)
		return err_set(err, -EBADMSG, "is cut short after %zu bytes", bytes.n);
	if (memcmp(bytes.p, PEERS_FILE_MAGIC, MAGIC_BYTES) != 0)
		return err_set(err, -EBADMSG, "does not begin as a file of peers does");
	version = get_be32(bytes.p + MAGIC_BYTES);
	if (version > PEERS_FILE_VERSION)
		return err_set(err, PEERS_FILE_NEWER,
			       "is of version %u, which a later loden wrote; this one reads %d",
			       version, PEERS_FILE_VERSION);
	if (bytes.n < START_BYTES + CRC_BYTES ||
	    crc_update(0, bytes.p, bytes.n - CRC_BYTES) != get_be32(bytes.p + bytes.n - CRC_BYTES))
		return err_set(err, -EBADMSG, "is damaged, or cut short after %zu bytes", bytes.n);
	in = (struct pb_bytes){bytes.p + START_BYTES, bytes.n - START_BYTES - CRC_BYTES};
	if (version != PEERS_FILE_VERSION || !get_head(&in, &f))
		return err_set(err, -EBADMSG, "has a head that makes no sense");
	f.rest = in;
	while ((r = next_lease(&in, &l, NULL)) > 0)
		n++;
	if (r < 0 || n != f.n_leases)
		return err_set(err, -EBADMSG, "has a lease that makes no sense, behind %llu others",
			       (unsigned long long)n);
	*ret = f;
	return 0;
}

/* ---- writing ---- */

static void write_out(struct peers_file_out *o, const void *bytes, size_t n)
{
	if (o->code == 0 && n > 0)
		o->code = o->fn(o->arg, bytes, n);
}

static void flush(struct peers_file_out *o)
{
	o->crc = crc_update(o->crc, o->buf, o->n);
	write_out(o, o->buf, o->n);
	o->n = 0;
}

static void put_raw(struct peers_file_out *o, const void *bytes, size_t n)
{
	const uint8_t *p = bytes;

	while (n > 0) {
		size_t part = MIN(n, sizeof(o->buf) - o->n);

		memcpy(o->buf + o->n, p, part);
		o->n += part;
		p += part;
		n -= part;
		if (o->n == sizeof(o->buf))
			flush(o);
	}
}

static void put_tag(struct peers_file_out *o, uint32_t number, size_t n)
{
	uint8_t buf[PB_HEAD_MAX];
	struct pb_out tag = PB_OUT(buf);

	pb_put_head(&tag, number, n);
	put_raw(o, buf, tag.n);
}

/* Writes a text field of the head, which can be longer than o->buf. */
static void put_text(struct peers_file_out *o, uint32_t number, struct pb_bytes text)
{
	put_tag(o, number, text.n);
	put_raw(o, text.p, text.n);
}

static size_t text_bytes(struct pb_bytes text)
{
	uint8_t buf[PB_HEAD_MAX];
	struct pb_out tag = PB_OUT(buf);

	pb_put_head(&tag, 1, text.n);
	return tag.n + text.n;
}

void peers_file_begin(struct peers_file_out *o, const struct peers_file *head,
		      peers_file_write_fn *fn, void *arg)
{
	uint8_t start[START_BYTES], ints[HEAD_INT_BYTES];
	struct pb_out numbers = PB_OUT(ints);

	o->fn = fn;
	o->arg = arg;
	o->code = 0;
	o->crc = 0;
	o->n = 0;
	o->n_leases = head->n_leases;
	o->backend = head->own.backend;
	memcpy(start, PEERS_FILE_MAGIC, MAGIC_BYTES);
	put_be32(start + MAGIC_BYTES, PEERS_FILE_VERSION);
	put_raw(o, start, sizeof(start));
	pb_put_int(&numbers, 3, (int64_t)head->store_id);
	pb_put_int(&numbers, 4, head->written_s);
	put_lease(&numbers, 6, &head->own, NULL, o->backend);
	pb_put_int(&numbers, 7, head->own_expires_s);
	pb_put_int(&numbers, 8, (int64_t)head->n_leases);
	put_ip(&numbers, 9, &head->told_ip);
	put_ip(&numbers, 10, &head->told_ip6);
	if (head->pods_mtu_bytes)
		pb_put_int(&numbers, 12, head->pods_mtu_bytes);
	assert(!numbers.cut);
	put_tag(o, FIELD_HEAD,
		numbers.n + text_bytes(head->source) + text_bytes(head->machine) +
			text_bytes(head->netconf) +
			(head->second.n ? text_bytes(head->second) : 0));
	put_text(o, 1, head->source);
	put_text(o, 2, head->machine);
	put_text(o, 5, head->netconf);
	if (head->second.n)
		put_text(o, 11, head->second);
	put_raw(o, ints, numbers.n);
}

void peers_file_add(struct peers_file_out *o, const struct lease *l, const struct offer *offer)
{
	uint8_t buf[LEASE_BYTES];
	struct pb_out out = PB_OUT(buf);

	assert(o->n_leases > 0);
	o->n_leases--;
	put_lease(&out, FIELD_LEASE, l, offer, o->backend);
	assert(!out.cut);
	put_raw(o, buf, out.n);
}

int peers_file_end(struct peers_file_out *o)
{
	uint8_t crc[CRC_BYTES];

	assert(o->n_leases == 0);
	flush(o);
	put_be32(crc, o->crc);
	write_out(o, crc, sizeof(crc));
	return o->code;
}
