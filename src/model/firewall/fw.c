/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/fw.h"

#include <string.h>

const char *const fw_family_names[FW__COUNT] = {
	[FW_IP] = "ip",		[FW_IP6] = "ip6",	[FW_INET] = "inet",
	[FW_BRIDGE] = "bridge", [FW_NETDEV] = "netdev",
};
static_assert(FW__COUNT == 5, "name the new family");

const char *const fw_effect_names[] = {"continue", "accept", "drop", "return", "jump", "goto"};
static_assert(ARRAY_SIZE(fw_effect_names) == FW_EFFECT__COUNT, "an effect without a name");

bool fw_rule_eq(const struct fw_rule *a, const struct fw_rule *b)
{
	return !a->opaque && !b->opaque && cidr_eq(&a->saddr, &b->saddr) &&
	       cidr_eq(&a->daddr, &b->daddr) && a->saddr_not == b->saddr_not &&
	       a->daddr_not == b->daddr_not && strcmp(a->iif, b->iif) == 0 &&
	       strcmp(a->oif, b->oif) == 0 && a->mark == b->mark && a->mark_mask == b->mark_mask &&
	       a->established_or_dnat == b->established_or_dnat && a->counter == b->counter &&
	       a->verdict == b->verdict && strcmp(a->comment, b->comment) == 0;
}

static void format_cidr(const char *what, const struct cidr *c, bool negated, struct text *t)
{
	char buf[CIDR_STRLEN];

	if (cidr_is_set(c))
		text_add(t, "%s %s%s ", what, negated ? "!= " : "", cidr_format(c, buf));
}

static void format_name(const char *what, const char *name, struct text *t)
{
	if (!name[0])
		return;
	text_add(t, "%s ", what);
	text_add_escaped(t, name, strlen(name));
	text_add(t, " ");
}

void fw_rule_format(const struct fw_rule *r, struct text *t)
{
	if (r->mark_mask)
		text_add(t, "mark 0x%x/0x%x ", r->mark, r->mark_mask);
	format_cidr("saddr", &r->saddr, r->saddr_not, t);
	format_cidr("daddr", &r->daddr, r->daddr_not, t);
	format_name("iifname", r->iif, t);
	format_name("oifname", r->oif, t);
	if (r->established_or_dnat)
		text_add(t, "established or dnat ");
	if (r->opaque)
		text_add(t, "(more) ");
	text_add(t, "%s", fw_effect_names[r->verdict]);
}

bool fw_arrival_eq(const struct fw_arrival *a, const struct fw_arrival *b)
{
	return a->protocol == b->protocol && memcmp(a->port, b->port, sizeof(a->port)) == 0 &&
	       memcmp(a->peer, b->peer, sizeof(a->peer)) == 0 &&
	       ip_eq(&a->local[0], &b->local[0]) && ip_eq(&a->local[1], &b->local[1]) &&
	       strcmp(a->iif, b->iif) == 0 && a->moves == b->moves && a->ptp == b->ptp &&
	       a->direct == b->direct &&
	       memcmp(a->next_port, b->next_port, sizeof(a->next_port)) == 0;
}

bool fw_chain_eq(const struct fw_chain *a, const struct fw_chain *b)
{
	if (a->family != b->family || strcmp(a->table, b->table) != 0 ||
	    strcmp(a->chain, b->chain) != 0 || a->hook != b->hook || a->owner != b->owner ||
	    a->ufw != b->ufw || a->table_owned != b->table_owned ||
	    strcmp(a->owner_name, b->owner_name) != 0 || a->priority != b->priority ||
	    a->policy_drop != b->policy_drop || a->drops != b->drops ||
	    a->has_blanket_drop != b->has_blanket_drop || a->overrides_drop != b->overrides_drop ||
	    a->drops_before_ours != b->drops_before_ours || a->n_before != b->n_before ||
	    a->n_ours != b->n_ours || a->ours_extra != b->ours_extra)
		return false;
	for (size_t i = 0; i < a->n_ours; i++)
		if (!fw_rule_eq(&a->ours[i], &b->ours[i]))
			return false;
	return true;
}

bool fw_chain_takes(const struct fw_rule *ours, bool has_blanket_drop, bool policy_drop)
{
	return ours->at_end ? policy_drop : has_blanket_drop;
}

bool fw_chain_satisfied(const struct fw_chain *want, const struct fw_chain *have)
{
	/* The rules at the end may stay while the policy accepts, because they then change
	 * nothing. */
	const bool has_end = have->n_ours > 0 && have->ours[have->n_ours - 1].at_end;
	const bool needs_end = (have->drops && have->policy_drop) || has_end;
	size_t n = 0;

	if (have->ours_extra || have->drops_before_ours || have->overrides_drop)
		return false;
	for (size_t i = 0; i < want->n_ours; i++) {
		if (!fw_chain_takes(&want->ours[i], have->has_blanket_drop, needs_end))
			continue;
		if (n == have->n_ours || !fw_rule_eq(&want->ours[i], &have->ours[n++]))
			return false;
	}
	return n == have->n_ours;
}

const struct fw_flannel_chain fw_flannel_chains[FW_FLANNEL_CHAINS] = {
	{"nat", "FLANNEL-POSTRTG", "POSTROUTING", "flanneld masq", true},
	{"filter", "FLANNEL-FWD", "FORWARD", "flanneld forward", false},
};

const struct fw_flannel_chain *fw_flannel_chain(const char *table, const char *chain)
{
	for (size_t i = 0; i < FW_FLANNEL_CHAINS; i++) {
		if (strcmp(table, fw_flannel_chains[i].table) == 0 &&
		    strcmp(chain, fw_flannel_chains[i].chain) == 0)
			return &fw_flannel_chains[i];
	}
	return NULL;
}

bool fw_is_flannel_table(enum fw_family family, const char *name)
{
	return (family == FW_IP && strcmp(name, "flannel-ipv4") == 0) ||
	       (family == FW_IP6 && strcmp(name, "flannel-ipv6") == 0);
}

/* The names come from kube-router's pkg/controllers/netpol, Calico's felix/dataplane/linux and
 * felix/rules, and pkg/networkpolicy/controller.go of kube-network-policies. */
const struct fw_enforcer fw_enforcers[FW_ENFORCERS] = {
	{"kube-router", "kube-router-filter-ipv", "KUBE-ROUTER-FORWARD"},
	{"Calico", "calico", "cali-to-wl-dispatch"},
	{"kube-network-policies", "kube-network-policies"},
};

unsigned fw_enforcers_of(const char *table, const char *chain, bool base)
{
	unsigned set = 0;

	for (size_t i = 0; i < FW_ENFORCERS; i++) {
		const struct fw_enforcer *e = &fw_enforcers[i];

		if (base ? text_begins(table, e->table)
			 : e->chain && !strcmp(table, "filter") && !strcmp(chain, e->chain))
			set |= 1u << i;
	}
	return set;
}

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_."

bool fw_name_is_plain(const char *name)
{
	return strspn(name, LETTERS) && !name[strspn(name, LETTERS "0123456789/-")];
}

bool fw_name_is_whole(const char *name)
{
	return fw_name_is_plain(name) && strlen(name) < FW_NAME_SIZE - 1;
}
