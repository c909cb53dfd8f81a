/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/fw_takeover.h"

#include <string.h>

/* The number of bits per IP family in fw_takeover.seen and fw_takeover.absent: one for each of
 * flannel's chains, and then one for flannel's table. */
#define PER_FAMILY (FW_FLANNEL_CHAINS + 1)
#define TABLE_BITS (1u << FW_FLANNEL_CHAINS | 1u << (PER_FAMILY + FW_FLANNEL_CHAINS))

void fw_takeover_see(struct fw_takeover *s, const struct object *have)
{
	const struct fw_chain *c = have->fw_chain;

	if (have->kind == OBJECT_NFT_TABLE)
		s->seen |= 1u << (PER_FAMILY * (have->nft_table->family == FW_IP6) +
				  FW_FLANNEL_CHAINS);
	else if (c->owner == FW_OWNER_FLANNEL)
		s->seen |= 1u << (PER_FAMILY * (c->family == FW_IP6) +
				  fw_flannel_chain(c->table, c->chain)->masquerades);
}

bool fw_takeover_is_contested(const struct fw_takeover *s, uint64_t now_ms)
{
	return s->back_ms && now_ms < MAX(s->back_ms, s->hold_ms) + FW_TAKEOVER_RESYNC_MS;
}

void fw_takeover_dumped(struct fw_takeover *s, unsigned kinds, uint64_t now_ms)
{
	const unsigned looked = (kinds & OBJECT_BIT(OBJECT_NFT_TABLE) ? TABLE_BITS : 0) |
				(kinds & OBJECT_BIT(OBJECT_FW_CHAIN) ? ~TABLE_BITS : 0);

	if (s->seen & s->absent) {
		/* flannel creates its chains one by one, so chains that come back within 1 s count
		 * as one event. */
		if (fw_takeover_is_contested(s, now_ms) && now_ms > s->back_ms + 1000)
			s->hold_ms = now_ms + FW_TAKEOVER_HOLD_MS;
		s->back_ms = now_ms;
	}
	s->absent = (s->absent & ~looked) | (looked & ~s->seen);
}

bool fw_takeover_holds(const struct fw_takeover *s, const struct object *have, uint64_t now_ms)
{
	const struct fw_chain *c = have->fw_chain;

	return now_ms < s->hold_ms ||
	       (have->kind == OBJECT_FW_CHAIN && s->has_exemption[c->family == FW_IP6] &&
		fw_flannel_chain(c->table, c->chain)->masquerades);
}

/* ---- exemptions ---- */

/* Returns whether --no-masq covers the exemption, or masquerading is off. An exemption that names
 * no address is covered by any --no-masq network of its IP family. */
static bool is_answered(const struct fw_exemption *e, const struct planner_conf *conf)
{
	for (size_t i = 0; i < conf->n_no_masq; i++) {
		const struct cidr *net = &conf->no_masq[i];

		if (ip_is_v4(&net->ip) != e->v6 &&
		    (!net->len || !cidr_is_set(&e->to) || cidr_covers(net, &e->to)))
			return true;
	}
	return !conf->masq[e->v6];
}

/* Appends a word to a list with the separator `between`, unless the list already has the word. */
static void add_once(struct text *list, const char *between, const char *word)
{
	const size_t n = strlen(word);

	for (const char *at = list->buf; (at = strstr(at, word)); at += n) {
		if ((at == list->buf || strchr(between, at[-1])) && strchr(between, at[n]))
			return;
	}
	text_add(list, "%s%s", list->len ? between : "", word);
}

static void add_network(struct text *list, const struct cidr *net)
{
	char buf[CIDR_STRLEN];

	add_once(list, ",", cidr_is_set(net) ? cidr_format(net, buf) : "::/0");
}

void fw_takeover_exemptions(struct fw_takeover *s, const struct fw_exemptions *all,
			    const struct planner_conf *conf)
{
	char chains_buf[200] = "", networks_buf[800] = "";
	struct text chains = TEXT(chains_buf), networks = TEXT(networks_buf);
	struct condition *c;
	bool legacy = false, unnamed = false;

	memset(s->has_exemption, 0, sizeof(s->has_exemption));
	conditions_clear(&s->conditions);
	for (size_t i = 0; i < conf->n_no_masq; i++)
		add_network(&networks, &conf->no_masq[i]);
	for (size_t i = 0; i < all->n; i++) {
		const struct fw_exemption *e = &all->v[i];

		if (is_answered(e, conf))
			continue;
		s->has_exemption[e->v6] |= !e->legacy && fw_flannel_chain("nat", e->chain);
		legacy |= e->legacy;
		unnamed |= !cidr_is_set(&e->to);
		add_once(&chains, ", ", TEXT_VALUE(e->chain));
		if (cidr_is_set(&e->to))
			add_network(&networks, &e->to);
	}
	if (!chains.len)
		return;
	if (unnamed || networks.cut)
		add_once(&networks, ",", "CIDR");
	c = conditions_add(
		&s->conditions, FAULT_MASQUERADE_EXEMPTION_IGNORED,
		"a NAT rule of %s (chain %s) %s pods from flannel's masquerading. It has no effect "
		"on Loden's",
		legacy ? "iptables-legacy" : "iptables", chains_buf,
		unnamed ? "may exempt" : "exempts");
	condition_advise(c, "To keep pod source addresses, start the agent with --no-masq=%s%s",
			 networks.cut ? "CIDR" : networks_buf,
			 unnamed || networks.cut
				 ? ", where CIDR are the networks that the rule is for"
				 : "");
}
