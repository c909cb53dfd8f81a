/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/batch.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>

/* The type number of a comment in user data, which consists of type-length-value records. libnftnl
 * has the same number for rules, tables, chains and elements. */
#define UDATA_COMMENT 0

uint8_t nft_batch_proto(enum fw_family family)
{
	static const uint8_t protos[FW__COUNT] = {
		[FW_IP] = NFPROTO_IPV4,	      [FW_IP6] = NFPROTO_IPV6,
		[FW_INET] = NFPROTO_INET,     [FW_BRIDGE] = NFPROTO_BRIDGE,
		[FW_NETDEV] = NFPROTO_NETDEV,
	};

	return protos[family];
}

uint32_t nft_batch_hook(enum fw_hook hook)
{
	static const uint8_t numbers[FW_HOOK__COUNT] = {
		[FW_HOOK_PREROUTING] = NF_INET_PRE_ROUTING,   [FW_HOOK_INPUT] = NF_INET_LOCAL_IN,
		[FW_HOOK_FORWARD] = NF_INET_FORWARD,	      [FW_HOOK_OUTPUT] = NF_INET_LOCAL_OUT,
		[FW_HOOK_POSTROUTING] = NF_INET_POST_ROUTING, [FW_HOOK_OTHER] = UINT8_MAX,
	};

	return numbers[hook];
}

void nft_batch_message(struct nl_buf *b, uint32_t seq, unsigned type, unsigned flags, uint8_t proto)
{
	struct nfgenmsg h = {.nfgen_family = proto, .version = NFNETLINK_V0};

	nl_begin(b, (uint16_t)(NFNL_SUBSYS_NFTABLES << 8 | type), (uint16_t)(NLM_F_REQUEST | flags),
		 seq, &h, sizeof(h));
}

static void edge(struct nft_batch *t, unsigned type, uint32_t generation)
{
	struct nfgenmsg h = {.nfgen_family = NFPROTO_UNSPEC, .version = NFNETLINK_V0};
	const uint8_t subsystem[2] = {0, NFNL_SUBSYS_NFTABLES}; /* network order */

	memcpy(&h.res_id, subsystem, sizeof(subsystem));
	nl_begin(t->b, (uint16_t)type, NLM_F_REQUEST, t->seq, &h, sizeof(h));
	if (generation)
		nl_put_be32(t->b, NFNL_BATCH_GENID, generation);
	t->fits &= nl_end(t->b);
}

struct nft_batch nft_batch_begin(struct nl_buf *b, uint32_t seq, uint32_t generation)
{
	struct nft_batch t = {.b = b, .seq = seq, .start = b->len, .ack = NLM_F_ACK, .fits = true};

	edge(&t, NFNL_MSG_BATCH_BEGIN, generation);
	return t;
}

static void begin(struct nft_batch *t, unsigned type, unsigned flags, enum fw_family family)
{
	nft_batch_message(t->b, t->seq, type, flags | t->ack, nft_batch_proto(family));
	t->ack = 0;
}

void nft_batch_in_table(struct nft_batch *t, unsigned type, unsigned flags,
			const struct nft_table *table)
{
	begin(t, type, flags, table->family);
	nl_put_str(t->b, NFT_BATCH_TABLE, table->name);
}

bool nft_batch_end(struct nft_batch *t)
{
	edge(t, NFNL_MSG_BATCH_END, 0);
	if (!t->fits)
		t->b->len = t->start;
	return t->fits;
}

void nft_batch_value(struct nl_buf *b, uint16_t type, const void *value, size_t n)
{
	const size_t nest = nl_nest(b, type);

	nl_put(b, NFTA_DATA_VALUE, value, n);
	nl_nest_end(b, nest);
}

void nft_batch_comment(struct nl_buf *b, uint16_t type, const char *comment)
{
	uint8_t tlv[2 + NFT_COMMENT_SIZE];
	size_t n = strlen(comment) + 1;

	assert(n <= NFT_COMMENT_SIZE);
	tlv[0] = UDATA_COMMENT;
	tlv[1] = (uint8_t)n;
	memcpy(tlv + 2, comment, n);
	nl_put(b, type, tlv, 2 + n);
}

void nft_batch_read_comment(struct nl_bytes userdata, char ret[NFT_COMMENT_SIZE])
{
	ret[0] = '\0';
	while (userdata.n >= 2 && userdata.n - 2 >= userdata.p[1]) {
		const struct nl_attr a = {
			.type = userdata.p[0],
			.value = {userdata.p + 2, userdata.p[1]},
		};

		if (a.type == UDATA_COMMENT && !ret[0])
			nl_get_str(&a, ret, NFT_COMMENT_SIZE);
		userdata.p += 2 + a.value.n;
		userdata.n -= 2 + a.value.n;
	}
}
