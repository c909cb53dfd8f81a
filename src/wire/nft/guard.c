/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/guard.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <stdio.h>
#include <string.h>

#include "wire/nft/expr.h"

#define COMMENT_HEAD "loden guard "
#define COMMENT_VNI  " vni "
#define COMMENT_TAIL " 3"

#define UDP_VNI_OFFSET 12 /* RFC 768, RFC 7348 5 */

void nft_guard_comment(const struct guard *g, char ret_comment[FW_COMMENT_SIZE])
{
	snprintf(ret_comment, FW_COMMENT_SIZE, COMMENT_HEAD "%u" COMMENT_VNI "%u" COMMENT_TAIL,
		 g->port, g->vni);
}

/* Reads `word` and the number after it. The result for a very large number is 1 << 24, which is no
 * valid port or VNI. */
static bool read_number(const char **rest, const char *word, uint32_t *ret)
{
	const char *c = *rest + strlen(word);
	uint32_t n = 0;

	if (strncmp(*rest, word, strlen(word)) != 0)
		return false;
	for (; *c >= '0' && *c <= '9'; c++)
		n = MIN(n * 10 + (uint32_t)(*c - '0'), 1u << 24);
	*rest = c;
	*ret = n;
	return true;
}

bool nft_guard_read_comment(const char *comment, struct guard *ret)
{
	const char *rest = comment;
	char mine[FW_COMMENT_SIZE];
	struct guard g = {0};
	uint32_t port;

	if (!read_number(&rest, COMMENT_HEAD, &port) || !read_number(&rest, COMMENT_VNI, &g.vni) ||
	    port == 0 || port > UINT16_MAX)
		return false;
	g.port = (uint16_t)port;
	nft_guard_comment(&g, mine);
	if (strcmp(comment, mine) != 0)
		return false;
	ret->port = g.port;
	ret->vni = g.vni;
	return true;
}

static void put_is_udp(struct nl_buf *b)
{
	const uint8_t udp = IPPROTO_UDP;

	nft_expr_meta(b, NFT_META_L4PROTO, NFT_REG_1);
	nft_expr_cmp(b, false, &udp, sizeof(udp));
}

static void put_is_for_port(struct nl_buf *b, uint16_t port)
{
	const uint8_t port_be[2] = {(uint8_t)(port >> 8), (uint8_t)port};

	put_is_udp(b);
	nft_expr_port(b, true, NFT_REG_1);
	nft_expr_cmp(b, false, port_be, sizeof(port_be));
}

/* This need not compare the flags in the header: the kernel drops packets without the flag for a
 * VNI. */
static void put_is_other_vni(struct nl_buf *b, uint32_t vni)
{
	const uint8_t vni_be[3] = {(uint8_t)(vni >> 16), (uint8_t)(vni >> 8), (uint8_t)vni};

	nft_expr_payload(b, NFT_PAYLOAD_TRANSPORT_HEADER, UDP_VNI_OFFSET, sizeof(vni_be),
			 NFT_REG_1);
	nft_expr_cmp(b, true, vni_be, sizeof(vni_be));
}

void nft_guard_put_rule(struct nl_buf *b, const struct guard *g, unsigned rule)
{
	size_t nest = nl_nest(b, NFTA_RULE_EXPRESSIONS);
	struct nft_expr e;

	if (rule == 0) {
		nft_expr_addr(b, g->family, false, NFT_REG_1);
		nft_expr_in_set(b, NFT_GUARD_SET, false);
		nft_expr_put_verdict(b, NF_ACCEPT, NULL);
	} else if (rule == 1) {
		put_is_for_port(b, g->port);
		put_is_other_vni(b, g->vni);
		nft_expr_put_verdict(b, NF_ACCEPT, NULL);
	} else {
		put_is_for_port(b, g->port);
		nft_expr_addr(b, g->family, false, NFT_REG_1);
		nft_expr_in_set(b, NFT_GUARD_SET, true);
		e = nft_expr_begin(b, "counter");
		nft_expr_end(b, e);
		nft_expr_put_verdict(b, NF_DROP, NULL);
	}
	nl_nest_end(b, nest);
}

void nft_guard_put_peer(struct nl_buf *b, const struct ip *peer)
{
	size_t elem = nl_nest(b, NFTA_LIST_ELEM), key = nl_nest(b, NFTA_SET_ELEM_KEY);

	nl_put_ip(b, NFTA_DATA_VALUE, peer);
	nl_nest_end(b, key);
	nl_nest_end(b, elem);
}

bool nft_guard_next_peer(struct nl_bytes *rest, struct ip *ret)
{
	struct nl_attr elem, key, value;

	while (nl_attr_next(rest, &elem)) {
		if (!nl_attr_find(elem.value, NFTA_SET_ELEM_KEY, &key) ||
		    !nl_attr_find(key.value, NFTA_DATA_VALUE, &value))
			continue;
		*ret = nl_get_ip(&value);
		if (ip_is_set(ret))
			return true;
	}
	return false;
}
