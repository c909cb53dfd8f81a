/* SPDX-License-Identifier: Apache-2.0 */
/* What the packet must pass on its way out, and what is known of its way back. */
#include <errno.h>
#include <string.h>

#include "core/doctor/chain.h"
#include "core/why/walk.h"

/* ---- firewall ---- */

/* "ip filter FORWARD", for people and for nft. */
static const char *name_of(struct walk *w, const struct chain_place *c)
{
	return WALK_TEXT(w, "%s %s %s", c->family, c->table, c->chain);
}

static const char *show_rules(struct walk *w, const struct chain_place *c)
{
	if (c->iptables && text_begins(c->family, "legacy"))
		return WALK_TEXT(w, "%s -t %s --line-numbers -vnL%s%s", c->iptables, c->table,
				 c->plain ? " " : "", c->plain ? c->chain : "");
	return c->plain ? WALK_TEXT(w, "nft -a list chain %s", name_of(w, c))
			: "nft -a list ruleset";
}

static const char *show_chain(struct walk *w, const struct chain_place *c)
{
	const char *agent = w->agent_away ? walk_ask_agent(w)
					  : "loden doctor\n"
					    "# names the command that lets pods' packets pass";

	return WALK_TEXT(w, "%s\n# to see the rules:\n%s", agent, show_rules(w, c));
}

/* Somebody may need the rule, so it stays. The remedy makes an exception for this packet. */
static const char *let_pass(struct walk *w, const struct fact *f, const struct chain_place *c)
{
	const bool out = strstr(f->name, "/overlay-out/"), back = strstr(f->name, "/back/");
	const bool overlay = out || strstr(f->name, "/overlay-in/");
	const char *from = back ? w->to : w->from, *to = back ? w->from : w->to;
	const char *ip = strchr(overlay ? w->node : to, ':') ? "ip6" : "ip";

	if (c->iptables && overlay)
		return WALK_TEXT(w, "%s -t %s -I %s -%c %s -p udp --dport %u -j ACCEPT",
				 c->iptables, c->table, c->chain, out ? 'd' : 's', w->node,
				 w->port);
	if (c->iptables)
		return WALK_TEXT(w, "%s -t %s -I %s -s %s -d %s -j ACCEPT", c->iptables, c->table,
				 c->chain, from, to);
	if (overlay)
		return WALK_TEXT(w, "nft insert rule %s %s %caddr %s udp dport %u accept",
				 name_of(w, c), ip, out ? 'd' : 's', w->node, w->port);
	return WALK_TEXT(w, "nft insert rule %s %s saddr %s %s daddr %s accept", name_of(w, c), ip,
			 from, ip, to);
}

/* Which packet: the second part of the fact's name says so. */
static const char *packet_of(struct walk *w, const struct fact *f)
{
	if (strstr(f->name, "/overlay-out/"))
		return WALK_TEXT(w, "the overlay's packets to %s", w->node);
	if (strstr(f->name, "/overlay-in/"))
		return WALK_TEXT(w, "the overlay's packets from %s", w->node);
	if (strstr(f->name, "/back/"))
		return WALK_TEXT(w, "new connections from %s to %s", w->to, w->from);
	return "the packet";
}

/* What was dropped there so far, which can be other packets, too. */
static const char *count_of(struct walk *w, const struct fact *f)
{
	unsigned n = (unsigned)fact_number(f, "packets");

	return n ? WALK_TEXT(w, " (%u packet%s so far)", n, n == 1 ? "" : "s") : "";
}

/* Has a packet of this kind passed? Nothing connects to ports outside of the cluster, and pings say
 * little about ports. */
static bool has_passed(struct walk *w)
{
	struct fact f;

	return walk_arrived(w) && (!walk_port(w) || walk_fact(w, "connect/to", &f));
}

/* What others do not reach does not end our way, if answers come back. */
static enum hop_result result_of(struct walk *w)
{
	return has_passed(w) ? HOP_UNKNOWN : HOP_ENDS;
}

/* The chain that has the rule: in the same family and table as the base chain. */
static struct chain_place chain_with_rule(const struct fact *f)
{
	struct chain_place c = chain_of(f);
	char in[FACT_VALUE_SIZE];

	if (fact_after(f, "chain", in)[0])
		c.plain &= text_copy(c.chain, sizeof(c.chain), in) && chain_is_plain(in);
	return c;
}

/* As the command of show_rules() numbers it. */
static unsigned long long number_of(const struct fact *f)
{
	return fact_number(f, fact_has(f, "handle") ? "handle" : "rule");
}

static bool blame_chain(struct walk *w, const struct fact *f)
{
	const struct chain_place base = chain_of(f), c = chain_with_rule(f);
	const char *packet = packet_of(w, f), *count = count_of(w, f), *chain = name_of(w, &c);
	const char *remedy = WALK_TEXT(w, "# to see the rule:\n%s", show_rules(w, &c));

	/* A policy, or the last rule of a zone of firewalld. */
	if (!fact_has(f, "selective"))
		return walk_add(w, result_of(w), "firewall", show_chain(w, &base),
				"chain %s drops %s: no rule accepts %s%s", chain, packet,
				text_ends(packet, "packet") ? "it" : "them", count);
	if (c.plain)
		remedy = WALK_TEXT(w,
				   "%s\n# unless it is meant for these packets, let them pass:\n%s",
				   remedy, let_pass(w, f, &c));
	if (!fact_rest(f, "text")[0])
		return walk_add(w, result_of(w), "firewall", remedy,
				"rule %llu in chain %s drops %s%s", number_of(f), chain, packet,
				count);
	return walk_add(w, result_of(w), "firewall", remedy, "a rule in chain %s drops %s: %s%s",
			chain, packet, fact_rest(f, "text"), count);
}

static bool name_doubt(struct walk *w, const struct fact *f)
{
	const struct chain_place c = chain_with_rule(f);
	char cause[FACT_VALUE_SIZE];

	if (!number_of(f))
		return walk_add(w, HOP_UNKNOWN, "firewall", "", "cannot be read: %s", f->value + 2);
	w->rule_in_doubt = true;
	return walk_add(w, HOP_UNKNOWN, "firewall",
			WALK_TEXT(w, "# to see the rule:\n%s", show_rules(w, &c)),
			"rule %llu in chain %s may drop %s (not known: %s)", number_of(f),
			name_of(w, &c), packet_of(w, f), fact_after(f, "of", cause));
}

bool walk_firewall(struct walk *w)
{
	struct fact f, unknown = {.name = ""};
	const char *at = w->facts;
	bool read = false;

	while (facts_next(&at, "firewall/", &f)) {
		const bool drops = text_begins(f.value, "drops");

		if (drops && has_passed(w) && !strstr(f.name, "/back/")) {
			const struct chain_place c = chain_of(&f);

			return walk_add(w, HOP_OK, "firewall", "",
					"chain %s drops packets, but a ping passes",
					name_of(w, &c));
		}
		if (drops && !blame_chain(w, &f))
			return false;
		if (drops) {
			w->ret->one_way = w->ret->hops[w->ret->n - 1].text;
			return true;
		}
		if (text_begins(f.value, "? ") && !unknown.name[0])
			unknown = f;
		read = true;
	}
	if (unknown.name[0])
		return name_doubt(w, &unknown);
	if (!read)
		return walk_add(w, HOP_UNKNOWN, "firewall", "", "the rules were not read");
	return walk_add(w, HOP_OK, "firewall", "", "no rule drops it");
}

/* ---- MTU ---- */

bool walk_mtu(struct walk *w)
{
	char under[WALK_WORD_SIZE];
	unsigned outer, inner;
	struct fact f;

	if (!walk_fact(w, "route/node", &f))
		return true;
	walk_word(&f, "dev", under);
	outer = (unsigned)fact_number(&f, "mtu");
	if (!outer)
		outer = walk_mtu_of(w, under);
	inner = walk_mtu_of(w, w->dev);
	if (!outer || !inner || !w->overhead_bytes)
		return true;
	if (inner + w->overhead_bytes > outer && walk_fact(w, "probe/full", &f) &&
	    fact_has(&f, "answer"))
		return walk_add(
			w, HOP_OK, "MTU", "",
			"packets of %u bytes become %u in the overlay, and are cut for %s's "
			"%u: that is slow",
			inner, inner + w->overhead_bytes, under, outer);
	if (inner + w->overhead_bytes > outer)
		return walk_add(w, HOP_UNKNOWN, "MTU", walk_ask_agent(w),
				"packets of %u bytes become %u in the overlay, and %s carries %u: "
				"large packets may be lost",
				inner, inner + w->overhead_bytes, under, outer);
	return walk_add(w, HOP_OK, "MTU", "", "%u fits into %s's %u", inner, under, outer);
}

/* ---- the way back ---- */

bool walk_back(struct walk *w)
{
	char dev[WALK_WORD_SIZE];
	struct fact f;

	if (w->to_place == PLACE_NODE || !walk_fact(w, "route/back", &f))
		return true;
	if (fact_number(&f, "error") == EXDEV)
		return walk_add(w, HOP_ENDS, "back", walk_loosen(w, w->dev),
				"the kernel drops answers that come in through %s (rp_filter)",
				w->dev);
	if (fact_has(&f, "error"))
		return walk_add(w, HOP_ENDS, "back", "", "the kernel would not deliver answers: %s",
				f.value);
	walk_word(&f, "dev", dev);
	return walk_add(w, HOP_OK, "back", "", "answers through %s go to %s", w->dev, dev);
}
