/* SPDX-License-Identifier: Apache-2.0 */
/* nf_tables messages, as many as the input contains. A rule that was read must be the same after it
 * is written and read again. */

#include <stdlib.h>
#include <string.h>

#include "wire/nft/guard.h"
#include "wire/nft/msg.h"
#include "wire/nft/listing.h"
#include "wire/nft/packet.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void reencode(const struct nft_msg_rule *rule)
{
	static uint8_t bytes[4096];
	static struct nft_msg again;
	struct nl_buf b = NL_BUF(bytes);
	struct nft_msg_splice s = {
		.family = rule->family,
		.table = rule->table,
		.chain = rule->chain,
		.ours = &rule->rule,
		.n_ours = 1,
	};
	struct nl_bytes rest;
	struct nl_msg m;

	if (!nft_msg_put_splice(&b, 1, &s))
		abort();
	rest = (struct nl_bytes){bytes, b.len};
	nl_msg_next(&rest, &m); /* the beginning of the batch */
	if (!nl_msg_next(&rest, &m) || !nft_msg_decode(&m, &again) || again.type != NFT_IS_RULE)
		abort();
	if (!fw_rule_eq(&again.rule.rule, &rule->rule))
		abort();
	/* The effect of a rule of ours is known. */
	if (again.rule.step.effect == FW_EFFECT_DROP && rule->rule.verdict != FW_DROP)
		abort();
}

/* Whether the address is written in the same way as it was read. */
static void walk_peers(struct nl_bytes list)
{
	struct ip ip, again;

	while (nft_guard_next_peer(&list, &ip)) {
		uint8_t bytes[64];
		struct nl_buf b = NL_BUF(bytes);
		struct nl_bytes rest;

		nl_begin(&b, 0, 0, 0, NULL, 0);
		nft_guard_put_peer(&b, &ip);
		if (!nl_end(&b))
			abort();
		rest = (struct nl_bytes){bytes + 16, b.len - 16}; /* struct nlmsghdr */
		if (!nft_guard_next_peer(&rest, &again) || !ip_eq(&ip, &again))
			abort();
	}
}

/* A set has the rule itself as its data, or nothing, or cannot be read. */
static enum fw_meets look_up(void *arg, const char *set, struct nl_bytes key, struct nl_bytes *ret)
{
	if (!key.n || key.n > 64)
		abort();
	*ret = *(const struct nl_bytes *)arg;
	return set[0] == '_' ? FW_MEETS_YES : key.p[0] & 1 ? FW_MEETS_NO : FW_MEETS_UNREAD;
}

/* What a rule does with some packets. */
static void run(const struct nl_msg *m)
{
	struct fw_packet packets[] = {
		{.hook = FW_HOOK_INPUT, .protocol = 17, .port = 8472, .iif_index = 2},
		{.hook = FW_HOOK_FORWARD, .protocol = 6, .v6 = true, .iif = "cni0", .later = true,
		 .notes = {{0, 1}, {0, 1}, {0, 1}}},
	};
	struct nft_listing l;
	struct fw_act act;

	if (!nft_listing_decode(m, &l))
		return;
	(void)nft_listing_has_link(l.links, "eth0");
	for (size_t i = 0; i < ARRAY_SIZE(packets); i++) {
		nft_packet_run(l.bytes, &packets[i], look_up, &l.bytes, &act);
		if (act.meets > FW_MEETS_YES || strlen(act.chain) >= FW_WALK_NAME_SIZE)
			abort();
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct nft_msg got;
	struct nl_bytes rest = {data, size};
	struct nl_msg m;

	while (nl_msg_next(&rest, &m)) {
		run(&m);
		if (!nft_msg_decode(&m, &got))
			continue;
		if (got.type == NFT_IS_ELEMENTS) {
			walk_peers(got.elements.list);
		}
		if (got.type != NFT_IS_RULE)
			continue;
		if (strlen(got.rule.table) >= NFT_NAME_SIZE ||
		    strlen(got.rule.step.chain) >= FW_WALK_NAME_SIZE ||
		    strlen(got.rule.rule.comment) >= FW_COMMENT_SIZE)
			abort();
		got.rule.rule.n_packets = 0; /* counters are not written */
		if (!got.rule.rule.opaque)
			reencode(&got.rule);
	}
	return 0;
}
