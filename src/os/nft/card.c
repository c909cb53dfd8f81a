/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/card.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>

#include "wire/nft/batch.h"
#include "wire/nft/packet.h"

#define LIMIT_CHAINS  16 /* that see one packet */
#define REQUEST_BYTES 640

struct look {
	const struct fw_packet *packet;

	struct chain {
		uint32_t policy, hook;
		struct nl_bytes place;
		struct nft_card_drop found;
	} chains[LIMIT_CHAINS];

	size_t n;
	struct chain *chain; /* whose rules are being read */
	enum fw_fate fate;   /* there, so far */
};

/* ---- chains ---- */

static bool is_at(struct nl_bytes place, const char *link)
{
	char name[LINK_NAME_SIZE];
	struct nl_attr links, a;

	if (!link[0] || !nl_attr_find(place, NFTA_HOOK_DEVS, &links))
		return false;
	while (nl_attr_next(&links.value, &a)) {
		if (nl_get_str(&a, name, sizeof(name)) && strcmp(name, link) == 0)
			return true;
	}
	return false;
}

static int on_chain(void *arg, const struct nl_msg *m)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_CHAIN_TABLE, NL_STR, chain, found.table),
		NL_FIELD(NFTA_CHAIN_NAME, NL_STR, chain, found.chain),
		NL_FIELD(NFTA_CHAIN_POLICY, NL_BE32, chain, policy),
		NL_FIELD(NFTA_CHAIN_HOOK, NL_NEST, chain, place),
	};
	static const struct nl_field places[] = {
		NL_FIELD(NFTA_HOOK_HOOKNUM, NL_BE32, chain, hook),
	};
	struct chain c = {.policy = NF_ACCEPT};
	struct look *l = arg;
	struct nfgenmsg h;
	struct nl_bytes attrs;

	if (l->n == LIMIT_CHAINS || !nl_header(m, &h, sizeof(h), &attrs) ||
	    h.nfgen_family != NFPROTO_NETDEV)
		return 0;
	nl_read(fields, ARRAY_SIZE(fields), attrs, &c);
	nl_read(places, ARRAY_SIZE(places), c.place, &c);
	if (is_at(c.place, c.hook == NF_NETDEV_INGRESS ? l->packet->iif : l->packet->oif))
		l->chains[l->n++] = c;
	return 0;
}

/* ---- rules ---- */

static void look_up(void *arg, const char *set, struct nft_lookup *l)
{
	(void)arg;
	(void)set;
	l->found = FW_MEETS_MAYBE;
}

static int on_rule(void *arg, const struct nl_msg *m)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_RULE_HANDLE, NL_BE64, chain, found.handle),
		NL_FIELD(NFTA_RULE_EXPRESSIONS, NL_NEST, chain, place),
	};
	struct look *l = arg;
	struct nft_run run = {.packet = l->packet, .family = FW_INET, .lookup = look_up};
	struct chain *c = l->chain;
	struct nfgenmsg h;
	struct nl_bytes attrs;

	if (l->fate != FW_FATE_PASSES || !nl_header(m, &h, sizeof(h), &attrs))
		return 0;
	nl_read(fields, ARRAY_SIZE(fields), attrs, c);
	nft_run(&run, c->place);
	if (run.meets == FW_MEETS_NO || run.step.effect == FW_EFFECT_NONE)
		return 0;
	if (run.step.effect != FW_EFFECT_DROP)
		l->fate = FW_FATE_UNSURE;
	else if (run.meets == FW_MEETS_YES)
		l->fate = FW_FATE_DROPPED;
	return 0;
}

static bool chain_drops(struct nlsock *s, struct look *l)
{
	const struct chain *c = l->chain;
	uint8_t bytes[REQUEST_BYTES];
	struct nl_buf b = NL_BUF(bytes);
	struct err err;

	nft_batch_message(&b, nlsock_seq(s), NFT_MSG_GETRULE, NLM_F_DUMP, NFPROTO_NETDEV);
	nl_put_str(&b, NFTA_RULE_TABLE, c->found.table);
	nl_put_str(&b, NFTA_RULE_CHAIN, c->found.chain);
	l->fate = FW_FATE_PASSES;
	if (!nl_end(&b) || nlsock_dump(s, &b, on_rule, l, &err) != 0)
		return false;
	if (l->fate != FW_FATE_PASSES)
		return l->fate == FW_FATE_DROPPED;
	l->chain->found.handle = 0;
	return c->policy == NF_DROP;
}

bool nft_card_drops(struct nlsock *s, const struct fw_packet *packet, struct nft_card_drop *ret)
{
	static struct look l;
	uint8_t bytes[REQUEST_BYTES];
	struct nl_buf b = NL_BUF(bytes);
	struct err err;

	l = (struct look){.packet = packet};
	nft_batch_message(&b, nlsock_seq(s), NFT_MSG_GETCHAIN, NLM_F_DUMP, NFPROTO_NETDEV);
	if (!nl_end(&b) || nlsock_dump(s, &b, on_chain, &l, &err) != 0)
		return false;
	for (size_t i = 0; i < l.n; i++) {
		l.chain = &l.chains[i];
		if (chain_drops(s, &l)) {
			*ret = l.chain->found;
			return true;
		}
	}
	return false;
}
