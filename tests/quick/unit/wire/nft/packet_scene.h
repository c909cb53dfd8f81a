/* SPDX-License-Identifier: Apache-2.0 */
#ifndef UNIT_WIRE_NFT_PACKET_SCENE_H
#define UNIT_WIRE_NFT_PACKET_SCENE_H
/* Writes a rule, and runs it for a packet. */

#include <linux/netfilter.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "expr.h"
#include "wire/nft/packet.h"

static inline struct fw_packet packet(void)
{
	struct fw_packet p = {.hook = FW_HOOK_INPUT,
			      .protocol = IPPROTO_UDP,
			      .port = 8472,
			      .iif = "eth0",
			      .iif_index = 2};

	assert_true(ip_parse("10.0.0.1", &p.saddr));
	assert_true(ip_parse("10.0.0.2", &p.daddr));
	return p;
}

static uint8_t bytes[4096];
static struct nl_buf b;

static inline void begin(void)
{
	b = NL_BUF(bytes);
	nl_begin(&b, 0, 0, 0, NULL, 0);
}

static inline bool has_limits(void *arg _unused_, const char *set _unused_)
{
	return false;
}

/* Runs what was written since begin(). */
static inline struct fw_act run(struct fw_packet *p,
				enum fw_meets (*lookup)(void *, const char *, struct nl_bytes,
							struct nl_bytes *))
{
	struct fw_act act;

	assert_true(nl_end(&b));
	/* behind struct nlmsghdr */
	nft_packet_run((struct nl_bytes){bytes + 16, b.len - 16}, p,
		       (struct nft_packet_sets){lookup, NULL, has_limits}, &act);
	return act;
}

/* An expression with numbers as its attributes: a type and a value each, then 0. */
static inline void put(const char *name, ...)
{
	const struct nft_expr e = nft_expr_begin(&b, name);
	va_list args;

	va_start(args, name);
	for (int type; (type = va_arg(args, int));)
		nl_put_be32(&b, (uint16_t)type, va_arg(args, uint32_t));
	va_end(args);
	nft_expr_end(&b, e);
}

#endif
