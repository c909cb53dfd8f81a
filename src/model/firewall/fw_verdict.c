/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/fw_verdict.h"

#include <netinet/in.h>
#include <string.h>

uint16_t fw_packet_port(const struct fw_packet *p, bool source)
{
	if (source && p->source_ports.n)
		return p->source_ports.n == 1 ? p->source_ports.first : 0;
	return source == p->answer ? p->port : p->later && !p->answer ? 0 : FW_VERDICT_SOURCE_PORT;
}

/* The numbers are the ICMP types of echo request and reply (RFC 792, RFC 4443 4), and the TCP flags
 * PSH+ACK, SYN+ACK and SYN (RFC 9293 3.1). */
int fw_packet_kind(const struct fw_packet *p)
{
	if (p->protocol != IPPROTO_TCP)
		return p->v6 ? 128 + p->answer : 8 * !p->answer;
	return p->steady ? 0x18 : p->answer ? 0x12 : p->later ? -1 : 0x02;
}

size_t fw_packet_address(const struct fw_packet *p, bool source, uint8_t ret[16],
			 uint8_t ret_known[16])
{
	const struct ip *ip = source ? &p->saddr : &p->daddr;
	const size_t n = p->v6 ? 16 : 4, len = source ? p->saddr_len : p->daddr_len;
	const size_t bits = !ip_is_set(ip) ? 0 : len ? len : 8 * n;

	memcpy(ret, ip->b + 16 - n, n);
	for (size_t i = 0; i < n; i++)
		ret_known[i] = (uint8_t)(0xff00 >> MIN(bits - MIN(bits, 8 * i), (size_t)8));
	return n;
}

bool fw_packet_is_local(const struct fw_packet *p, bool source)
{
	if (p->to_node && !source)
		return true;
	return p->hook == (source ? FW_HOOK_OUTPUT : FW_HOOK_INPUT) ||
	       strcmp(source ? p->iif : p->oif, "lo") == 0;
}

void fw_act_condition(struct fw_act *act, enum fw_meets meets, const char *what)
{
	if (meets == FW_MEETS_UNREAD && !act->unread[0])
		text_copy(act->unread, sizeof(act->unread), what);
	act->meets = MIN(act->meets, meets);
}

void fw_act_watch(struct fw_act *act, const char *what)
{
	text_copy(act->watches, sizeof(act->watches), what);
}

void fw_act_hand_over(struct fw_act *act, const char *what)
{
	text_copy(act->unread, sizeof(act->unread), what);
	act->any_verdict = true;
}

#define DNAT_TO "DNAT:"

void fw_act_translate(struct fw_act *act, const struct ip *to)
{
	char what[FW_VERDICT_WORD_SIZE] = "DNAT", buf[IP_STRLEN];

	if (ip_is_set(to))
		text_add(&TEXT(what), DNAT_TO "%s", ip_format(to, buf));
	fw_act_hand_over(act, what);
}

struct ip fw_verdict_dnat_target(const struct fw_verdict *v)
{
	struct ip to = {0};

	if (text_begins(v->unread, DNAT_TO))
		ip_parse(v->unread + strlen(DNAT_TO), &to);
	return to;
}

/* Where a packet can go from a rule or from a chain. */
enum {
	ACCEPT = 1,
	DROP = 2,
	BACK = 4, /* back to the calling chain, or to the base chain's policy */
	ON = 8,	  /* on to the next rule */
};

struct doubt {
	const struct fw_verdict_rule *rule;
	char unread[FW_VERDICT_WORD_SIZE];
};

struct ends {
	unsigned can;
	const struct fw_verdict_rule *dropper; /* the rule that drops, if all cases end in a drop */
	bool drops_at_last; /* the packet is dropped if no unreadable rule matches */
	/* The last unreadable rule that may drop the packet, and the last that may prevent a
	 * drop. */
	struct doubt may_drop, may_save;
};

struct walk {
	const struct fw_ruleset *rules;
	struct fw_packet *packet;
	size_t n_rules;
	struct fw_verdict *ret;
	struct fw_act act; /* the result of the last rule that was evaluated */
};

static struct ends walk_chain(struct walk *w, const char *name, const struct fw_verdict_rule *from,
			      unsigned depth);

static struct ends anything(const struct fw_verdict_rule *rule, const char *unread)
{
	struct ends e = {.can = ACCEPT | DROP, .may_drop.rule = rule};

	text_copy(e.may_drop.unread, sizeof(e.may_drop.unread), unread);
	e.may_save = e.may_drop;
	return e;
}

/* Returns whether an unreadable rule matches only Services, while the packet is not for a Service.
 * With IPVS, the ipsets that kube-proxy uses in these chains have only addresses of Services
 * (k8s.io/kubernetes, pkg/proxy/ipvs/proxier.go). */
static bool is_about_services(const struct walk *w, const struct fw_verdict_rule *rule)
{
	return w->packet->no_service && w->act.meets == FW_MEETS_UNREAD &&
	       (text_begins(rule->chain, "KUBE-IPVS-") ||
		strcmp(rule->chain, "KUBE-PROXY-FIREWALL") == 0);
}

/* Records the firewalld zone that the packet enters. firewalld chooses the zone by the source
 * address, else by the interface, else by default, and jumps to the chain filter_IN_ZONE. Version 1
 * drops packets in that chain, and version 2 after the jump. The chains of firewalld policies have
 * the same prefix, and are skipped. */
static void note_zone(struct walk *w, const char *chain)
{
	if (!w->ret->zone[0] && text_begins(chain, "filter_IN_") &&
	    !text_begins(chain, "filter_IN_policy_"))
		text_copy(w->ret->zone, sizeof(w->ret->zone), chain + strlen("filter_IN_"));
}

/* Returns where the packet goes if the rule matches. */
static struct ends follow(struct walk *w, const struct fw_verdict_rule *rule, unsigned depth)
{
	static const unsigned ends[FW_EFFECT__COUNT] = {
		[FW_EFFECT_NONE] = ON,
		[FW_EFFECT_ACCEPT] = ACCEPT,
		[FW_EFFECT_DROP] = DROP,
		[FW_EFFECT_RETURN] = BACK,
	};
	const enum fw_effect effect = w->act.effect;
	const bool forget_zone = w->act.meets != FW_MEETS_YES && !w->ret->zone[0];
	struct ends e = {ends[effect], rule, effect == FW_EFFECT_DROP};

	if (w->act.any_verdict)
		return anything(rule, w->act.unread);
	if (e.can)
		return e;
	note_zone(w, w->act.chain);
	e = walk_chain(w, w->act.chain, rule, depth + 1);
	if (effect == FW_EFFECT_JUMP && e.can & BACK)
		e.can ^= BACK | ON;
	if (forget_zone)
		w->ret->zone[0] = '\0';
	return e;
}

/* Marks a bit of `notes` as unknown if it differs from `before`, or is unknown in `before`. */
static void blur(struct fw_bits *notes, const struct fw_bits *before)
{
	for (size_t i = 0; i < FW_NOTE__COUNT; i++)
		notes[i].unknown |= before[i].unknown | (notes[i].value ^ before[i].value);
}

/* Returns where the packet can go from this rule. Sets *ret_leaves if some packets leave the chain
 * at this rule. */
static struct ends walk_rule(struct walk *w, const struct fw_verdict_rule *rule, unsigned depth,
			     enum fw_meets *ret_meets, bool *ret_leaves)
{
	struct doubt doubt = {rule};
	struct ends e;

	w->rules->run(w->rules->arg, rule, w->packet, &w->act);
	*ret_meets = is_about_services(w, rule) ? FW_MEETS_NO : w->act.meets;
	if (*ret_meets == FW_MEETS_NO)
		return (struct ends){ON};
	memcpy(doubt.unread, w->act.unread, sizeof(doubt.unread));
	e = follow(w, rule, depth);
	if (*ret_meets == FW_MEETS_UNREAD) {
		if (e.can != ON && w->ret->n_all < ARRAY_SIZE(w->ret->all))
			w->ret->all[w->ret->n_all++] = rule;
		e = (struct ends){e.can | ON, .may_drop = e.can & DROP ? doubt : e.may_drop,
				  .may_save = e.can & (ACCEPT | BACK) ? doubt : e.may_save};
	} else if (*ret_meets == FW_MEETS_MAYBE && e.can != ACCEPT) {
		/* The rule matches only some packets. The others continue, so a drop does not
		 * count. */
		*ret_leaves = e.can & BACK && !(e.can & DROP);
		doubt = e.may_save.rule ? e.may_save : e.may_drop;
		e = e.can & ACCEPT ? (struct ends){ACCEPT | ON, .may_save = doubt}
				   : (struct ends){ON};
	}
	return e;
}

/* Returns where the packet can go from this chain. `from` is the rule that has jumped here. */
static struct ends walk_chain(struct walk *w, const char *name, const struct fw_verdict_rule *from,
			      unsigned depth)
{
	const struct fw_verdict_rule *rule;
	struct ends all = {ON}, leaving = {0};

	if (depth > LIMIT_FW_VERDICT_DEPTH || !w->rules->chain(w->rules->arg, name, &rule))
		return anything(from, "unreadable-chain");
	for (; rule && all.can & ON; rule = rule->next) {
		struct fw_bits before[FW_NOTE__COUNT];
		enum fw_meets meets;
		bool leaves = false;
		struct ends e;

		if (++w->n_rules > LIMIT_FW_VERDICT_RULES)
			return anything(rule, "too-many-rules");
		memcpy(before, w->packet->notes, sizeof(before));
		e = walk_rule(w, rule, depth, &meets, &leaves);
		if (meets != FW_MEETS_YES || all.can & (ACCEPT | BACK) || leaving.can)
			blur(w->packet->notes, before);
		if (leaves && !leaving.can)
			leaving = all;
		all = (struct ends){
			.can = (all.can & ~ON) | e.can,
			.dropper = e.dropper,
			.drops_at_last = e.drops_at_last,
			.may_drop = e.may_drop.rule ? e.may_drop : all.may_drop,
			.may_save = e.may_save.rule ? e.may_save : all.may_save,
		};
	}
	if (all.can & DROP && leaving.can)
		all = leaving;
	if (all.can & ON)
		all = (struct ends){
			.can = (all.can & ~ON) | BACK,
			.dropper = NULL,
			.drops_at_last = false,
			.may_drop = all.may_drop,
			.may_save = all.may_save,
		};
	if (!(all.can & (all.can - 1))) /* all cases have the same verdict */
		all.may_drop = all.may_save = (struct doubt){0};
	return all;
}

struct fw_verdict fw_verdict(const struct fw_ruleset *rules, const char *base, bool policy_drop,
			     struct fw_packet *p)
{
	struct fw_verdict verdict = {FW_NOT_KNOWN};
	const struct ends e = walk_chain(&(struct walk){rules, p, .ret = &verdict}, base, NULL, 0);
	const unsigned can = (e.can & ~BACK) | (!(e.can & BACK) ? 0 : policy_drop ? DROP : ACCEPT);
	const bool saves =
		!e.may_drop.rule || (e.may_save.rule && (e.drops_at_last || policy_drop));
	const struct doubt *doubt = saves && e.may_save.rule ? &e.may_save : &e.may_drop;

	if (can == ACCEPT) {
		verdict.result = FW_PASSES;
	} else if (can == DROP) {
		verdict.result = FW_DROPS;
		verdict.rule = e.drops_at_last ? e.dropper : NULL;
	} else {
		verdict.rule = doubt->rule;
		memcpy(verdict.unread, doubt->unread, sizeof(verdict.unread));
	}
	return verdict;
}

/* ---- rules that must see every packet ---- */

static bool is_watcher(const struct fw_act *act)
{
	return act->meets != FW_MEETS_NO && act->watches[0];
}

/* Evaluates a rule for all packets that w->packet stands for. If the match is uncertain, the
 * function tries individual source ports. */
static void run_for_all(const struct walk *w, const struct fw_verdict_rule *rule,
			struct fw_act *ret)
{
	const struct link_ports ports = w->packet->source_ports;
	const unsigned step = (ports.n + LIMIT_FW_VERDICT_PORTS - 1u) / LIMIT_FW_VERDICT_PORTS;
	struct fw_packet p = *w->packet;

	w->rules->run(w->rules->arg, rule, &p, ret);
	if (ret->meets == FW_MEETS_NO || ret->meets == FW_MEETS_YES)
		return;
	for (unsigned i = 0; i < ports.n && (i == 0 || !is_watcher(ret)); i += step) {
		const enum fw_meets before = ret->meets;

		p = *w->packet;
		p.source_ports = (struct link_ports){(uint16_t)(ports.first + i), 1};
		w->rules->run(w->rules->arg, rule, &p, ret);
		if (i && ret->meets != before) {
			ret->meets = FW_MEETS_MAYBE;
			fw_act_watch(ret, "sport");
		}
	}
}

/* Searches a chain for a rule that must see every packet. Returns whether any packet returns from
 * the chain. The notes that rules can set count as unknown for all packets. The chain "" has all
 * rules of the table, so its jumps are not followed. */
static bool search_chain(struct walk *w, const char *name, unsigned depth)
{
	const struct fw_verdict_rule *rule = NULL;
	bool back = false;

	if (depth > LIMIT_FW_VERDICT_DEPTH || !w->rules->chain(w->rules->arg, name, &rule))
		w->ret->result = FW_NOT_KNOWN;
	for (; rule && w->ret->result == FW_PASSES; rule = rule->next) {
		struct fw_act act;
		bool goes_on;

		run_for_all(w, rule, &act);
		if (++w->n_rules > LIMIT_FW_VERDICT_RULES) {
			w->ret->result = FW_NOT_KNOWN;
		} else if (is_watcher(&act)) {
			*w->ret = (struct fw_verdict){FW_DROPS, rule};
			text_copy(w->ret->unread, sizeof(w->ret->unread), act.watches);
		}
		if (act.meets == FW_MEETS_NO || !name[0] || w->ret->result != FW_PASSES)
			continue;
		back |= act.effect == FW_EFFECT_RETURN ||
			(act.any_chain && search_chain(w, "", depth));
		goes_on = act.effect == FW_EFFECT_NONE || act.any_verdict;
		if (act.effect == FW_EFFECT_JUMP)
			goes_on = search_chain(w, act.chain, depth + 1);
		else if (act.effect == FW_EFFECT_GOTO)
			back |= search_chain(w, act.chain, depth + 1);
		if (act.meets == FW_MEETS_YES && !goes_on)
			return back;
	}
	return true;
}

struct fw_verdict fw_verdict_watcher(const struct fw_ruleset *rules, const char *base,
				     const struct fw_packet *p)
{
	struct fw_verdict verdict = {FW_PASSES};
	struct fw_packet any = *p;

	any.notes[FW_NOTE_MARK].unknown = any.notes[FW_NOTE_CT_MARK].unknown = UINT32_MAX;
	search_chain(&(struct walk){rules, &any, .ret = &verdict}, base, 0);
	return verdict;
}
