/* SPDX-License-Identifier: Apache-2.0 */
/* What the packet must pass on its way out, and what is known of its way back. */
#include <errno.h>
#include <string.h>

#include "core/doctor/chain.h"
#include "core/why/walk.h"
#include "model/hostport.h"

#define DOUBTS_MAX 4 /* lines */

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

/* Which packet: the second part of the fact's name says so. */
static bool is_about(const struct fact *f, const char *group)
{
	return text_begins(f->name + strlen("firewall/"), group);
}

static bool is_answer(const struct fact *f)
{
	const char *end = strchr(f->name + strlen("firewall/"), '/');

	return end && strncmp(end - strlen("answer"), "answer", strlen("answer")) == 0;
}

/* Somebody may need the rule, so it stays. The remedy makes an exception for this packet. */
static const char *let_pass(struct walk *w, const struct fact *f, const struct chain_place *c)
{
	const bool out = is_about(f, "overlay-out/"), overlay = is_about(f, "overlay-");
	const bool back = is_about(f, "back/") || is_answer(f);
	const char *from = back ? w->to : w->from, *to = back ? w->from : w->to;
	const char *ip = strchr(overlay ? w->node : to, ':') ? "ip6" : "ip";

	if (c->iptables && overlay)
		return WALK_TEXT(w, "%s -t %s -I %s -%c %s -p %s%u -j ACCEPT", c->iptables,
				 c->table, c->chain, out ? 'd' : 's', w->node,
				 w->port ? "udp --dport " : "", w->port ? w->port : w->protocol);
	if (c->iptables)
		return WALK_TEXT(w, "%s -t %s -I %s -s %s -d %s -j ACCEPT", c->iptables, c->table,
				 c->chain, from, to);
	if (overlay)
		return WALK_TEXT(w, "nft insert rule %s %s %caddr %s %s %u accept", name_of(w, c),
				 ip, out ? 'd' : 's', w->node,
				 w->port ? "udp dport" : "meta l4proto",
				 w->port ? w->port : w->protocol);
	return WALK_TEXT(w, "nft insert rule %s %s saddr %s %s daddr %s accept", name_of(w, c), ip,
			 from, ip, to);
}

static const char *packet_of(struct walk *w, const struct fact *f)
{
	const char *who = is_about(f, "ping-own") ? w->from
			  : is_about(f, "ping-node") || is_about(f, "ping-overlay")
				  ? WALK_TEXT(w, "node %s", w->node)
				  : w->to;

	if (is_about(f, "overlay-"))
		return WALK_TEXT(w, "the overlay's packets %s %s",
				 is_about(f, "overlay-in/") ? "from" : "to", w->node);
	if (is_about(f, "back/"))
		return WALK_TEXT(w, "new connections from %s to %s", w->to, w->from);
	if (is_answer(f))
		return WALK_TEXT(w, "the answers of %s%s", who,
				 is_about(f, "ping") ? " to pings" : "");
	return is_about(f, "ping") ? WALK_TEXT(w, "pings to %s", who) : "the packet";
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

/* What others do not reach does not end our way, if answers come back. Nor do lost pings. */
static bool blame_chain(struct walk *w, const struct fact *f)
{
	const bool selective = fact_has(f, "selective"), ping = is_about(f, "ping");
	const struct chain_place c = chain_with_rule(f), at = selective ? c : chain_of(f);
	const enum hop_result result = has_passed(w) || ping ? HOP_UNKNOWN : HOP_ENDS;
	const char *packet = packet_of(w, f), *count = count_of(w, f), *chain = name_of(w, &c);
	const char *first = is_about(f, "overlay-") ? walk_no_handshake(w) : "";
	const char *remedy =
		WALK_TEXT(w, "# to see the rule%s:\n%s", selective ? "" : "s", show_rules(w, &at));

	/* A policy, or the last rule of a zone of firewalld. */
	if (!selective && !ping &&
	    (w->agent_away || !walk_port(w) || is_about(f, "overlay-") ||
	     fact_says(f, "of", "firewalld") || fact_says(f, "of", "UFW")))
		remedy = WALK_TEXT(
			w, "%s%s\n%s", walk_ask_agent(w),
			w->agent_away ? ""
				      : "\n# names the remedy if the chain drops all such packets",
			remedy);
	else if (at.plain && !ping && strcmp(at.family, "bridge") != 0)
		remedy = WALK_TEXT(w,
				   "%s\n# unless it is meant for these packets, let them pass:\n%s",
				   remedy, let_pass(w, f, &at));
	if (!selective)
		return walk_add(w, result, "firewall", remedy,
				"%schain %s drops %s: no rule accepts %s%s", first, chain, packet,
				text_ends(packet, "packet") ? "it" : "them", count);
	if (!fact_rest(f, "text")[0])
		return walk_add(w, result, "firewall", remedy, "%srule %llu in chain %s drops %s%s",
				first, number_of(f), chain, packet, count);
	return walk_add(w, result, "firewall", remedy, "%sa rule in chain %s drops %s: %s%s", first,
			chain, packet, fact_rest(f, "text"), count);
}

static bool name_doubt(struct walk *w, const struct fact *f)
{
	const struct chain_place c = chain_with_rule(f);
	const char *remedy = WALK_TEXT(w, "# to see the rule:\n%s", show_rules(w, &c));
	const char *others = fact_rest(f, "and");
	char cause[FACT_VALUE_SIZE];

	if (!number_of(f))
		return walk_add(w, HOP_UNKNOWN, "firewall", "", "cannot be read: %s", f->value + 2);
	if (text_begins(fact_after(f, "of", cause), "DNAT:") && hostport_is_table(FW_IP, c.table))
		return walk_add(w, HOP_UNKNOWN, "firewall",
				WALK_TEXT(w,
					  "# its name:\nkubectl get pods -A -o wide | grep -wF %s",
					  walk_shell(w, cause + 5)),
				"a host port of the pod %s takes %s", cause + 5, packet_of(w, f));
	return walk_add(w, HOP_UNKNOWN, "firewall", remedy,
			"rule %llu in chain %s may %s %s (not known: %s)%s%s", number_of(f),
			name_of(w, &c), fact_says(f, "may", "divert") ? "divert" : "drop",
			packet_of(w, f), cause, others[0] ? ". Not known either: " : "", others);
}

/* Behind a DNAT it is another packet, of which the facts say nothing. */
bool walk_firewall(struct walk *w)
{
	const size_t before = w->ret->n;
	const char *at = w->facts;
	struct fact f, last = {0};
	bool read = false;

	while (facts_next(&at, "firewall/", &f) && !fact_says(&f, "may", "divert")) {
		const struct chain_place c = chain_of(&f);

		read = true;
		if (!text_begins(f.value, "drops") || is_about(&f, "ping"))
			continue;
		if (has_passed(w) && !is_about(&f, "back/"))
			return walk_add(w, HOP_OK, "firewall", "",
					"chain %s drops packets, but a ping passes",
					name_of(w, &c));
		if (!blame_chain(w, &f))
			return false;
		w->ret->one_way = w->ret->hops[w->ret->n - 1].text;
		return true;
	}
	for (at = w->facts;
	     !fact_says(&last, "may", "divert") && facts_next(&at, "firewall/", &f);) {
		const bool drops = text_begins(f.value, "drops");

		if (!drops && !text_begins(f.value, "? "))
			continue;
		*(is_about(&f, "ping") ? &w->pings_in_doubt : &w->rule_in_doubt) |=
			drops || number_of(&f);
		if (w->ret->n < before + DOUBTS_MAX && strcmp(f.value, last.value) != 0)
			(drops ? blame_chain : name_doubt)(w, &f);
		last = f;
	}
	return w->ret->n > before ||
	       walk_add(w, read ? HOP_OK : HOP_UNKNOWN, "firewall", "",
			read ? "no rule drops it" : "the rules were not read");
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
