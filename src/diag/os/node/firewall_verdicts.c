/* SPDX-License-Identifier: Apache-2.0 */
/* Evaluates what the firewalls do with a packet, and writes the verdicts as facts. */
#include <inttypes.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <string.h>

#include "diag/os/node/firewall.h"

void firewall_open(struct firewall *fw)
{
	static uint8_t rx[NLSOCK_RX_BYTES];

	fw->sock = NLSOCK_CLOSED;
	fw->fw_eval.sock = &fw->sock;
	fw->fw_eval.arena = &fw->arena;
	arena_init(&fw->arena, 0);
	fw->listed = nlsock_open(&fw->sock, NETLINK_NETFILTER, rx, &fw->err) == 0 &&
		     fw_eval_list(&fw->fw_eval, &fw->err) == 0;
	if (!fw->listed || fw_eval_list_legacy(&fw->fw_eval, &fw->err) < 0)
		fw->unknown = fw->err.text;
}

static void add_rule(const struct fw_eval_answer *a, const char *before,
		     const struct fw_verdict_rule *rule, struct text *t)
{
	if (a->by_line)
		text_add(t, "%s rule %u", before, rule->line);
	else
		text_add(t, "%s the rule with handle %" PRIu64, before, rule->handle);
	text_add(t, " in chain %s", FACT_WORD(rule->chain));
}

static void add_doubt(const struct fw_eval_answer *a, struct text *t)
{
	const struct fw_verdict_rule *rule = a->verdict.rule;
	const char *also = " and";

	if (!rule) {
		text_add(t, "? its rules keep changing");
		return;
	}
	add_rule(a, "?", rule, t);
	text_add(t, " may %s it, because of %s", a->diverts ? "divert" : "drop",
		 FACT_WORD(a->verdict.unread));
	for (const struct fw_verdict_rule *const *r = a->verdict.all;
	     r < a->verdict.all + a->verdict.n_all; r++) {
		if (*r == rule)
			continue;
		add_rule(a, also, *r, t);
		also = ",";
	}
}

static void add_packet(const struct firewall_list *l, struct text *t)
{
	const struct fw_packet *p = l->packet;
	char buf[CIDR_STRLEN];

	if (p->port)
		text_add(t, " port %u", p->port);
	if (p->protocol == IPPROTO_IPIP)
		text_add(t, " protocol %u", p->protocol);
	if (ip_is_set(&p->saddr))
		text_add(t, " from %s", ip_format(&p->saddr, buf));
	if (ip_is_set(&p->daddr))
		text_add(t, " to %s", ip_format(&p->daddr, buf));
	if (cidr_is_set(&l->network))
		text_add(t, " network %s", cidr_format(&l->network, buf));
}

static void add_dropper(const struct fw_eval_answer *a, struct text *t)
{
	const struct fw_verdict_rule *by = a->verdict.rule;
	const struct fw_rule *r = &a->rule;

	text_add(t, " by %s%s", by ? "chain " : "policy", FACT_WORD(by ? by->chain : ""));
	if (by && a->by_line)
		text_add(t, " rule %u", by->line);
	text_add(t, " of %s", FACT_WORD(a->owner));
	if (a->verdict.zone[0])
		text_add(t, " zone %s", FACT_WORD(a->verdict.zone));
	if (r->n_packets)
		text_add(t, " packets %" PRIu64, r->n_packets);
	text_add(t, " hook %s", a->hook);
	if (by && !a->legacy)
		text_add(t, " handle %" PRIu64, by->handle);
	if (!by || !(r->opaque || a->port || cidr_is_set(&r->saddr) || cidr_is_set(&r->daddr)))
		return;
	text_add(t, " selective");
	if (r->opaque)
		return;
	text_add(t, a->port ? " text udp dport %u " : " text ", a->port);
	fw_rule_format(r, t);
}

/* Returns whether the chain belongs to the leak guard or to the border. Their verdicts depend on
 * the leases, and the addresses of sample packets may be in no lease. */
static bool is_at_border(const struct fw_eval_answer *a)
{
	const bool is_border = text_ends(a->table, "_peers") && strcmp(a->hook, "postrouting") == 0;

	return text_begins(a->table, "loden") && (text_ends(a->table, "_seal") || is_border);
}

static void on_answer(void *arg, const struct fw_eval_answer *a)
{
	struct firewall_list *l = arg;
	const char *name = FACT_NAME("firewall/%s/%s/%s/%s", l->name, a->family,
				     FACT_PART(a->table), FACT_PART(a->chain));
	char value[FACT_VALUE_SIZE];
	struct text t = TEXT(value);
	struct fact before;

	if (l->skips_leak_guard && is_at_border(a))
		return;
	if (a->verdict.result == FW_DROPS) {
		text_add(&t, "drops");
		add_packet(l, &t);
		add_dropper(a, &t);
		l->n_drops++;
	} else if (facts_find(l->facts->buf, name, &before)) {
		return; /* an earlier packet has added a fact for this chain */
	} else {
		add_doubt(a, &t);
	}
	facts_add(l->facts, name, "%s", value);
	l->n++;
}

void firewall_follow(struct firewall *fw, const struct fw_packet *packet, struct firewall_list *l)
{
	l->packet = packet;
	fw_eval_follow(&fw->fw_eval, packet, on_answer, l);
}
