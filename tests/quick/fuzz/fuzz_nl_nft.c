/* SPDX-License-Identifier: Apache-2.0 */
/* nf_tables messages, as many as the input contains. A rule that was read must be the same after it
 * is written and read again. */

#include <stdlib.h>
#include <string.h>

#include "wire/nft/content.h"
#include "wire/nft/msg.h"
#include "wire/nft/packet.h"
#include "wire/nft/put.h"
#include "wire/nft/rule.h"
#include "wire/nft/set.h"
#include "wire/nl/ipset.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static uint8_t bytes[1 << 16];

/* The first request of a batch. */
static const struct nft_msg *written(struct nft_batch *t)
{
	static struct nft_msg again;
	struct nl_bytes rest;
	struct nl_msg m;

	if (!nft_batch_end(t))
		abort();
	rest = (struct nl_bytes){bytes, t->b->len};
	nl_msg_next(&rest, &m);
	if (!nl_msg_next(&rest, &m) || !nft_msg_decode(&m, &again))
		abort();
	return &again;
}

static void rewrite_rule(const struct nft_msg_rule *msg)
{
	struct arena a = {0};
	struct nl_buf b = NL_BUF(bytes);
	struct nft_batch t = nft_batch_begin(&b, 1, 0);
	const struct nft_rule rule = nft_content_get(msg, &a);

	if (!rule.opaque) {
		struct nft_rule again;

		nft_put_rule(&t, &(struct nft_chain){{msg->family, "t"}, "c"}, NFT_PUT_LAST, &rule);
		again = nft_content_get(&written(&t)->rule, &a);
		if (!nft_rule_eq(&rule, &again))
			abort();
	}
	arena_fini(&a);
}

/* Elements are read with the types of the last set in the input. */
static void rewrite_elements(struct nl_bytes list, const struct nft_set *set)
{
	uint8_t first[NFT_ELEMENT_MAX], second[NFT_ELEMENT_MAX];
	const struct nft_element e = {set, first};

	for (struct nl_bytes rest = list;
	     !set->opaque && nft_set_next_counted(&rest, set, &(struct nft_counted){0});)
		continue;
	while (!set->opaque && nft_set_next(&list, set, first)) {
		struct nl_buf b = NL_BUF(bytes);
		struct nft_batch t = nft_batch_begin(&b, 1, 0);
		struct nl_bytes again;

		nft_set_put_elements(&t, false, &e, 1);
		again = written(&t)->elements.list;
		if (!nft_set_next(&again, set, second) ||
		    !nft_element_eq(&e, &(struct nft_element){set, second}))
			abort();
	}
}

static bool has_limits(void *arg _unused_, const char *set)
{
	return set[0] & 1;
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
		{.hook = FW_HOOK_FORWARD,
		 .protocol = 6,
		 .v6 = true,
		 .iif = "cni0",
		 .later = true,
		 .notes = {{0, 1}, {0, 1}, {0, 1}}},
	};
	static struct nft_msg msg;
	struct nl_bytes found = {0};
	struct fw_act act;

	if (!nft_msg_decode_any(m, &msg))
		return;
	if (msg.type == NFT_IS_CHAIN)
		(void)nft_msg_has_link(msg.chain.links, "eth0");
	else if (msg.type == NFT_IS_RULE)
		found = msg.rule.expressions;
	if (msg.type == NFT_IS_ELEMENTS)
		nft_msg_has_limits(&msg.elements);
	if (msg.type == NFT_IS_ELEMENTS)
		found = nft_msg_first_data(&msg.elements);
	for (size_t i = 0; i < ARRAY_SIZE(packets); i++) {
		nft_packet_run(found, &packets[i],
			       (struct nft_packet_sets){look_up, &found, has_limits}, &act);
		if (act.meets > FW_MEETS_YES || strlen(act.chain) >= FW_WALK_NAME_SIZE)
			abort();
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct nft_msg got;
	struct fw_rule rule;
	struct fw_step step;
	struct nft_set set = {{FW_IP, "t"}, "s", {NFT_TYPE_IP4}};
	struct nl_bytes rest = {data, size};
	struct nl_msg m;

	while (nl_msg_next(&rest, &m)) {
		run(&m);
		ipset_decode(&m, &(struct ipset_header){0});
		if (!nft_msg_decode(&m, &got))
			continue;
		if (got.type == NFT_IS_SET)
			nft_set_get(&got.set, &set);
		if (got.type == NFT_IS_ELEMENTS)
			rewrite_elements(got.elements.list, &set);
		if (got.type != NFT_IS_RULE)
			continue;
		nft_rule_get(got.family, got.rule.expressions, got.rule.userdata, &rule, &step);
		if (strlen(got.rule.table) >= NFT_NAME_SIZE ||
		    strlen(step.chain) >= FW_WALK_NAME_SIZE ||
		    strlen(rule.comment) >= FW_COMMENT_SIZE)
			abort();
		rewrite_rule(&got.rule);
	}
	return 0;
}
