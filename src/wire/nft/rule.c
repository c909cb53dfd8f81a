/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/rule.h"

#include <netinet/in.h>

#include <linux/netfilter.h>
#include <string.h>

#include "base/byte_order.h"
#include "wire/nft/content.h"

/* Converts an address match to `net`. Returns false if its mask is not a prefix, or if `net` is
 * already set. */
static bool take_net(const struct nft_match *m, struct cidr *net, bool *negated)
{
	const size_t n = nft_type_bytes(nft_field_type(m->key[0]));
	struct cidr c = {ip_from_bytes(m->value.b, n)};
	struct nft_match again;

	while (c.len < 8 * n && !(m->other.b[c.len / 8] & 0x80 >> c.len % 8))
		c.len++;
	/* Refuse a second address match, and addresses that struct ip cannot represent:
	 * ::ffff:a.b.c.d would become IPv4, and :: means "unset". */
	if (cidr_is_set(net) || !cidr_is_set(&c) || ip_is_v4(&c.ip) != (n == 4))
		return false;
	again = nft_match_saddr(&c);
	if (memcmp(again.value.b, m->value.b, n) != 0 || memcmp(again.other.b, m->other.b, n) != 0)
		return false;
	*net = c;
	*negated = m->negated;
	return true;
}

/* Returns whether the match is for exactly one value: not negated, and without a mask. */
static bool is_plain(const struct nft_match *m)
{
	static const struct nft_value zero;

	return !m->negated && memcmp(m->other.b, zero.b, sizeof(zero.b)) == 0;
}

static bool take_name(const struct nft_match *m, char name[LINK_NAME_SIZE])
{
	const char *is = (const char *)m->value.b;

	return !name[0] && is_plain(m) && is[0] && !is[LINK_NAME_SIZE - 1] &&
	       memcmp(nft_value_name(is).b, is, LINK_NAME_SIZE) == 0 &&
	       text_copy(name, LINK_NAME_SIZE, is);
}

static bool take_mark(const struct nft_match *m, struct fw_rule *rule)
{
	uint32_t mark, ignored;

	memcpy(&mark, m->value.b, sizeof(mark));
	memcpy(&ignored, m->other.b, sizeof(ignored));
	if (m->negated || rule->mark_mask || ignored == UINT32_MAX || (mark & ignored))
		return false;
	rule->mark = mark;
	rule->mark_mask = ~ignored;
	return true;
}

/* Adds a match to `rule` and `step`, and returns its scope. `packets` is the IP family of the
 * packets that reach this match. */
static enum fw_scope take(const struct nft_match *m, enum fw_family packets, struct fw_rule *rule,
			  struct fw_step *step)
{
	const enum nft_field f = m->test == NFT_TEST_EQUAL ? m->key[0] : NFT_FIELD_NONE;
	const bool link = f == NFT_FIELD_IIF || f == NFT_FIELD_OIF;
	const bool ip = packets == FW_IP || packets == FW_IP6, v6 = packets == FW_IP6;

	if (link && take_name(m, f == NFT_FIELD_IIF ? rule->iif : rule->oif))
		return FW_SCOPE_PLACE;
	if (ip && f == NFT_FIELD_SADDR(v6) && take_net(m, &rule->saddr, &rule->saddr_not))
		return FW_SCOPE_PLACE;
	if (ip && f == NFT_FIELD_DADDR(v6) && take_net(m, &rule->daddr, &rule->daddr_not))
		return FW_SCOPE_PLACE;
	if (m->test == NFT_TEST_XT_ESTABLISHED_OR_DNAT)
		rule->established_or_dnat = true;
	else
		rule->opaque |= f != NFT_FIELD_MARK || !take_mark(m, rule);
	if (f == NFT_FIELD_DPORT && is_plain(m) && !step->port)
		step->port = get_be16(m->value.b);
	else if (f != NFT_FIELD_PROTO || !is_plain(m) || m->value.b[0] != IPPROTO_UDP)
		step->exact = false;
	return link || nft_field_type(f) == NFT_TYPE_INDEX ? FW_SCOPE_PLACE : FW_SCOPE_SOME;
}

/* Returns whether match i is the family check that precedes an address match in an inet table. That
 * check does not count as a separate condition. */
static bool is_family(const struct nft_rule *r, size_t i)
{
	bool address = false;

	for (size_t k = i + 1; k < r->n_matches; k++) {
		const enum nft_type type = nft_field_type(r->matches[k].key[0]);

		address |= type == NFT_TYPE_IP4 || type == NFT_TYPE_IP6;
	}
	return address && r->matches[i].key[0] == NFT_FIELD_FAMILY && is_plain(&r->matches[i]);
}

void nft_rule_get(enum fw_family family, struct nl_bytes expressions, struct nl_bytes userdata,
		  struct fw_rule *ret_rule, struct fw_step *ret_step)
{
	static const enum fw_effect effects[NFT_DO__COUNT] = {
		[NFT_DO_ACCEPT] = FW_EFFECT_ACCEPT, [NFT_DO_DROP] = FW_EFFECT_DROP,
		[NFT_DO_RETURN] = FW_EFFECT_RETURN, [NFT_DO_JUMP] = FW_EFFECT_JUMP,
		[NFT_DO_GOTO] = FW_EFFECT_GOTO,
	};

	struct arena a = {0};
	const struct nft_rule r = nft_content_get(
		&(struct nft_msg_rule){family, .expressions = expressions, .userdata = userdata},
		&a);

	*ret_rule = (struct fw_rule){
		.counter = r.counter,
		.n_packets = r.n_packets,
		.verdict = effects[r.action],
		.opaque = r.opaque || r.action > NFT_DO_RETURN,
	};
	*ret_step = (struct fw_step){
		.effect = effects[r.action],
		.scope = r.other_conditions ? FW_SCOPE_SOME
			 : r.other_links    ? FW_SCOPE_PLACE
					    : FW_SCOPE_ALL,
		.exact = !r.other_conditions && !r.other_links,
	};
	for (size_t i = 0; i < r.n_matches; i++) {
		enum fw_scope scope = FW_SCOPE_PLACE;

		if (family == FW_INET && is_family(&r, i))
			family = r.matches[i].value.b[0] == NFPROTO_IPV6 ? FW_IP6 : FW_IP;
		else
			scope = take(&r.matches[i], family, ret_rule, ret_step);
		ret_step->scope = MAX(ret_step->scope, scope);
	}
	if (r.comment && !text_copy(ret_rule->comment, sizeof(ret_rule->comment), r.comment))
		ret_rule->opaque = true;
	if (r.chain)
		text_copy(ret_step->chain, sizeof(ret_step->chain), r.chain);
	arena_fini(&a);
}
