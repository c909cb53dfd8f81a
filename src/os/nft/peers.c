/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/peers.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "wire/nft/guard.h"

static size_t address_bytes(enum fw_family family)
{
	return family == FW_IP ? 4 : 16;
}

static int add_peer(struct nft_read *rd, const struct ip *ip)
{
	struct nft_addresses *set = &rd->peers.of[rd->family];
	const uint8_t *bytes;
	size_t size;

	bytes = ip_bytes(ip, &size);
	if (size != address_bytes(rd->family))
		return 0; /* an address of the other family: we did not write this set */
	if (set->n == set->room) {
		size_t room = set->room ? 2 * set->room : 64;
		uint8_t *more = reallocarray(set->bytes, room, size);

		if (!more)
			return -ENOMEM;
		set->bytes = more;
		set->room = room;
	}
	memcpy(set->bytes + set->n++ * size, bytes, size);
	return 0;
}

static int on_peers(void *arg, const struct nl_msg *m)
{
	struct nft_read *rd = arg;
	struct nl_bytes rest;
	struct ip ip;
	int r = 0;

	if (!nft_msg_decode(m, &rd->msg))
		return -EBADMSG;
	if (rd->msg.type != NFT_IS_ELEMENTS)
		return 0;
	rest = rd->msg.elements.list;
	while (r == 0 && nft_guard_next_peer(&rest, &ip))
		r = add_peer(rd, &ip);
	return r;
}

static int by_address4(const void *a, const void *b)
{
	return memcmp(a, b, 4);
}

static int by_address6(const void *a, const void *b)
{
	return memcmp(a, b, 16);
}

/* Reads the sets of both families, and sorts them. Returns 0, NLSOCK_INTERRUPTED or -errno. */
static int read_sets(struct nft_read *rd, struct err *err)
{
	static const enum fw_family families[] = {FW_IP, FW_IP6};

	for (size_t i = 0; i < ARRAY_SIZE(families); i++) {
		uint8_t bytes[NFT_REQUEST_BYTES];
		struct nl_buf b = NL_BUF(bytes);
		struct nft_addresses *set = &rd->peers.of[families[i]];
		int r;

		rd->family = families[i];
		set->n = 0;
		nft_msg_get_peers(&b, nlsock_seq(rd->sock), families[i], rd->peers.table);
		r = nlsock_dump(rd->sock, &b, on_peers, rd, err);
		if (r != 0 && r != -ENOENT) /* ENOENT: no such table or set */
			return r;
		if (set->n > 1)
			qsort(set->bytes, set->n, address_bytes(families[i]),
			      families[i] == FW_IP ? by_address4 : by_address6);
	}
	return 0;
}

/* Reads the sets again if the rules have changed, both from one generation. */
static int read_peers(struct nft_read *rd, const char *table, struct err *err)
{
	struct nft_peers *p = &rd->peers;
	uint32_t before = 0, after = 0;

	for (int tries = 0; tries < LIMIT_DUMP_TRIES; tries++) {
		int r = nft_read_generation(rd, &before, err);

		if (r < 0 || (p->valid && p->generation == before && !strcmp(p->table, table)))
			return r;
		p->valid = false;
		text_copy(p->table, sizeof(p->table), table);
		r = read_sets(rd, err);
		if (r < 0)
			return err_wrap(err, r, "nf_tables: peers");
		if (r == NLSOCK_INTERRUPTED)
			continue;
		r = nft_read_generation(rd, &after, err);
		if (r < 0)
			return r;
		p->generation = after;
		p->valid = before == after;
		if (p->valid)
			return 0;
	}
	return err_set(err, -EAGAIN, "nf_tables: the rules change faster than they can be read");
}

static void feed_set(const struct nft_addresses *set, size_t size, os_object_fn *fn, void *arg)
{
	for (size_t i = 0; i < set->n; i++) {
		const struct guard_peer peer = {ip_from_bytes(set->bytes + i * size, size)};

		fn(arg, &(struct object){.kind = OBJECT_GUARD_PEER, .guard_peer = &peer});
	}
}

int nft_peers_dump(struct nft_read *rd, const struct os_names *names, os_object_fn *fn, void *arg,
		   struct err *err)
{
	int r = names->guard_table[0] ? read_peers(rd, names->guard_table, err) : -EOPNOTSUPP;

	if (r == -EOPNOTSUPP)
		return 0;
	if (r < 0)
		return r;
	for (unsigned family = 0; family < FW__COUNT; family++)
		feed_set(&rd->peers.of[family], address_bytes((enum fw_family)family), fn, arg);
	return 0;
}
