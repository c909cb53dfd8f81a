/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/fw.h"

#include <string.h>

#include "core/doctor/chain.h"
#include "core/want/names.h"

/* srcnat (100) + 10: behind kube-proxy's chains, as flannel's rules are. */
#define POSTROUTING_PRIORITY 110
#define KUBE_MARK	     0x4000	     /* kube-proxy masquerades packets with this mark */
#define COMMENT_MASQ	     "flanneld masq" /* flannel's; other tools search for it */

/* What the rules of one family depend on. */
struct side {
	enum fw_family family;
	struct cidr cluster, pod, multicast;
};

static struct fw_own_chain *add_chain(struct fw_table *t, const char *name, enum fw_hook hook)
{
	struct fw_own_chain *c = &t->chains[t->n_chains++];

	text_copy(c->name, sizeof(c->name), name);
	c->hook = hook;
	return c;
}

static void add_own_rule(struct fw_own_chain *c, const char *comment, struct fw_rule rule)
{
	assert(c->n_rules < FW_OWN_RULES_MAX);
	text_copy(rule.comment, sizeof(rule.comment), comment);
	c->rules[c->n_rules++] = rule;
}

/* The rules of flannel's chain FLANNEL-POSTRTG, one by one (docs/flannel.md), and one for each
 * network of --no-masq. */
static void add_postrouting(struct fw_table *t, const struct side *s, const struct brain_conf *conf)
{
	struct fw_own_chain *c = add_chain(t, "postrouting", FW_HOOK_POSTROUTING);
	const struct fw_rule returns[] = {
		{.mark = KUBE_MARK, .mark_mask = KUBE_MARK, .verdict = FW_RETURN},
		{.saddr = s->pod, .daddr = s->cluster, .verdict = FW_RETURN},
		{.saddr = s->cluster, .daddr = s->pod, .verdict = FW_RETURN},
		{.saddr = s->cluster, .saddr_not = true, .daddr = s->pod, .verdict = FW_RETURN},
	};
	const struct fw_rule masquerades[] = {
		{.saddr = s->cluster,
		 .daddr = s->multicast,
		 .daddr_not = true,
		 .verdict = FW_MASQUERADE,
		 .fully_random = conf->masq_fully_random},
		{.saddr = s->cluster,
		 .saddr_not = true,
		 .daddr = s->cluster,
		 .verdict = FW_MASQUERADE,
		 .fully_random = conf->masq_fully_random},
	};

	c->nat = true;
	c->priority = POSTROUTING_PRIORITY;
	for (size_t i = 0; i < ARRAY_SIZE(returns); i++)
		add_own_rule(c, COMMENT_MASQ, returns[i]);
	for (size_t i = 0; i < conf->n_no_masq; i++) {
		const struct cidr *to = &conf->no_masq[i];
		struct fw_rule rule = {.saddr = s->cluster, .verdict = FW_RETURN};

		if (to->len > 0) /* else it is no condition */
			rule.daddr = *to;
		if (ip_is_v4(&to->ip) == (s->family == FW_IP))
			add_own_rule(c, "--no-masq", rule);
	}
	for (size_t i = 0; i < ARRAY_SIZE(masquerades); i++)
		add_own_rule(c, COMMENT_MASQ, masquerades[i]);
}

static void forward_rules(const struct side *s, struct fw_rule ret[2])
{
	ret[0] = (struct fw_rule){.saddr = s->cluster, .verdict = FW_ACCEPT};
	ret[1] = (struct fw_rule){.daddr = s->cluster, .verdict = FW_ACCEPT};
}

/* The same as flannel's table in nftables mode. These rules have no effect where another base chain
 * drops: an accept ends only its own chain. fill_iptables_chain() has those that do. */
static void add_forward(struct fw_table *t, const struct side *s)
{
	struct fw_own_chain *c = add_chain(t, "forward", FW_HOOK_FORWARD);
	struct fw_rule rules[2];

	forward_rules(s, rules);
	for (size_t i = 0; i < ARRAY_SIZE(rules); i++)
		add_own_rule(c, NAMES_FORWARD, rules[i]);
}

/* The node answers neighbour solicitations for pods on isolated ports (core/cni/plan_bridge.h). It
 * must not answer a virtual machine that looks for a duplicate of its own address, which would give
 * the address up. Such a solicitation has no source address. */
static void add_input(struct fw_table *t, const struct side *s, const struct brain_conf *conf)
{
	struct fw_own_chain *c = add_chain(t, "input", FW_HOOK_INPUT);
	const struct cidr solicited = {{{0xff, 0x02, [11] = 1, 0xff}}, 104}; /* RFC 4291, 2.7.1 */
	const struct cidr link_local = {{{0xfe, 0x80}}, 10};
	struct fw_rule drop = {
		.saddr = s->cluster, .saddr_not = true, .daddr = solicited, .verdict = FW_DROP};

	text_copy(drop.iif, sizeof(drop.iif), conf->bridge_name);
	add_own_rule(c, "neighbour proxy",
		     (struct fw_rule){.saddr = link_local, .verdict = FW_RETURN});
	add_own_rule(c, "neighbour proxy", drop);
}

/* The accept rules in iptables' own chain FORWARD, in a form that iptables can express: others
 * change in `iptables-save | iptables-restore`. It always has a counter. */
static void fill_iptables_chain(const struct want_input *in, const struct side *s,
				struct fw_chain *ret)
{
	ret->family = s->family;
	ret->owner = FW_OWNER_IPTABLES;
	text_copy(ret->table, sizeof(ret->table), "filter");
	text_copy(ret->chain, sizeof(ret->chain), "FORWARD");
	forward_rules(s, ret->ours);
	ret->n_ours = 2;
	for (size_t i = 0; i < ret->n_ours; i++) {
		ret->ours[i].counter = true;
		names_comment(in->conf, ret->ours[i].comment);
	}
}

/* The enabled families, IPv4 first. Returns how many. */
static size_t list_sides(const struct want_input *in, struct side ret[2])
{
	size_t n = 0;

	if (in->net->enabled[IPV4])
		ret[n++] = (struct side){
			.family = FW_IP,
			.cluster = in->net->network[IPV4],
			.pod = in->own->half[IPV4].subnet,
			.multicast = {.ip = ip_from_v4(0xe0000000), .len = 4},
		};
	if (in->net->enabled[IPV6])
		ret[n++] = (struct side){
			.family = FW_IP6,
			.cluster = in->net->network[IPV6],
			.pod = in->own->half[IPV6].subnet,
			.multicast = {.ip = {{0xff}}, .len = 8},
		};
	return n;
}

void fw_want(const struct want_input *in, struct arena *a, struct netstate *ret)
{
	const struct brain_conf *conf = in->conf;
	struct side sides[2];
	const size_t n = in->own ? list_sides(in, sides) : 0;
	struct fw_table *tables = arena_array(a, struct fw_table, n);
	struct fw_chain *chains = arena_array(a, struct fw_chain, n);
	size_t n_tables = 0;

	for (size_t i = 0; i < n; i++) {
		struct fw_table *t = &tables[n_tables];

		t->family = sides[i].family;
		names_table(conf, t->name);
		if (conf->forward_rules) {
			add_forward(t, &sides[i]); /* chains are sorted by name */
			fill_iptables_chain(in, &sides[i], &chains[i]);
		}
		if (in->ports_isolated && t->family == FW_IP6)
			add_input(t, &sides[i], conf);
		if (conf->masq[t->family == FW_IP6])
			add_postrouting(t, &sides[i], conf);
		n_tables += t->n_chains > 0;
	}
	ret->of[OBJECT_FW_TABLE].items = tables;
	ret->of[OBJECT_FW_TABLE].n = n_tables;
	ret->of[OBJECT_FW_CHAIN].items = chains;
	ret->of[OBJECT_FW_CHAIN].n = conf->forward_rules ? n : 0;
}

/* Has an administrator added accept rules for `cluster`, with our comment, in both directions? */
static bool accepts(const struct fw_chain *have, const struct cidr *cluster)
{
	bool from = false, to = false;

	for (size_t i = 0; i < have->n_ours; i++) {
		struct fw_rule r = have->ours[i];

		r.counter = false;
		r.comment[0] = '\0';
		from = from ||
		       fw_rule_eq(&r, &(struct fw_rule){.saddr = *cluster, .verdict = FW_ACCEPT});
		to = to ||
		     fw_rule_eq(&r, &(struct fw_rule){.daddr = *cluster, .verdict = FW_ACCEPT});
	}
	return from && to;
}

static void add_name(const char *name, struct text *t)
{
	text_add(t, " ");
	text_add_escaped(t, name, strlen(name));
}

/* Our networks whose packets the chain sees. Returns how many. */
static size_t list_networks(const struct fw_chain *have, const struct netconf *net,
			    struct cidr ret[2])
{
	size_t n = 0;

	if (net->enabled[IPV4] && have->family != FW_IP6)
		ret[n++] = net->network[IPV4];
	if (net->enabled[IPV6] && have->family != FW_IP)
		ret[n++] = net->network[IPV6];
	return n;
}

static void add_firewalld_command(const struct cidr *networks, size_t n, struct text *t)
{
	char buf[CIDR_STRLEN];

	text_add(t, "if you have not done so yet, run: firewall-cmd --permanent --zone=trusted");
	for (size_t i = 0; i < n; i++)
		text_add(t, " --add-source=%s", cidr_format(&networks[i], buf));
	text_add(t, " && firewall-cmd --reload");
}

/* Can a command have the chain's names? If not, the note ends with advice. */
static bool can_name(const struct fw_chain *have, struct text *t)
{
	if (chain_is_whole(have->table) && chain_is_whole(have->chain))
		return true;
	text_add(t, "accept them there; nft -a list ruleset shows the chain");
	return false;
}

static void add_nft_commands(const struct fw_chain *have, const struct cidr *networks, size_t n,
			     const char *comment, struct text *t)
{
	static const char *const directions[] = {"saddr", "daddr"};
	char buf[CIDR_STRLEN];

	if (!can_name(have, t))
		return;
	text_add(t, "run:");
	for (size_t i = 0; i < 2 * n; i++) {
		const struct cidr *c = &networks[i / 2];

		text_add(t, "%s nft insert rule %s", i > 0 ? ";" : "",
			 fw_family_names[have->family]);
		add_name(have->table, t);
		add_name(have->chain, t);
		text_add(t, " %s %s %s accept comment '\"%s\"'", ip_is_v4(&c->ip) ? "ip" : "ip6",
			 directions[i % 2], cidr_format(c, buf), comment);
	}
}

static void add_table_owner(const struct fw_chain *have, struct text *t)
{
	text_add(t, "only the process that owns the table");
	if (have->owner_name[0]) {
		text_add(t, ",");
		add_name(have->owner_name, t);
		text_add(t, ",");
	}
	text_add(t, " can write to it; configure that process to accept");
}

/* A chain at hook input that may close the overlay's port. If the administrator opens the port,
 * fw_walk sees that, and this line is gone. */
static void explain_input(const struct fw_chain *have, const struct netconf *net, struct text *t)
{
	bool firewalld = strcmp(have->table, "firewalld") == 0;
	unsigned port = backend_transport(net).port;

	text_add(t, "nf_tables chain %s", fw_family_names[have->family]);
	add_name(have->table, t);
	add_name(have->chain, t);
	text_add(t, " (%spriority %d, policy %s) may drop the overlay's packets, UDP port %u: ",
		 have->ufw ? "of UFW, " : "", have->priority, have->policy_drop ? "drop" : "accept",
		 port);
	if (firewalld) {
		text_add(t, "open it in the uplink's zone; loden doctor prints the commands");
	} else if (have->table_owned) {
		add_table_owner(have, t);
		text_add(t, " that port");
	} else if (have->ufw) {
		text_add(t, "run: ufw allow %u/udp", port);
	} else if (have->family != FW_INET && strcmp(have->table, "filter") == 0 &&
		   strcmp(have->chain, "INPUT") == 0) {
		text_add(t, "run: %s -I INPUT -p udp --dport %u -j ACCEPT",
			 have->family == FW_IP6 ? "ip6tables" : "iptables", port);
	} else if (can_name(have, t)) {
		text_add(t, "run: nft insert rule %s", fw_family_names[have->family]);
		add_name(have->table, t);
		add_name(have->chain, t);
		text_add(t, " udp dport %u accept", port);
	}
}

static void explain_legacy(const struct fw_chain *have, const struct cidr *networks, size_t n,
			   struct text *t)
{
	const char *tool = have->family == FW_IP6 ? "ip6tables-legacy" : "iptables-legacy";
	char buf[CIDR_STRLEN];

	text_add(t, "%s chain filter FORWARD (policy %s) may drop pod packets: run: ", tool,
		 have->policy_drop ? "drop" : "accept");
	for (size_t i = 0; i < n; i++) {
		cidr_format(&networks[i], buf);
		text_add(t, "%s%s -I FORWARD -s %s -j ACCEPT; %s -I FORWARD -d %s -j ACCEPT",
			 i > 0 ? "; " : "", tool, buf, tool, buf);
	}
}

bool fw_chain_explain(const struct fw_chain *have, const struct netconf *net,
		      const struct brain_conf *conf, struct text *ret)
{
	bool firewalld = strcmp(have->table, "firewalld") == 0;
	char comment[FW_COMMENT_SIZE];
	struct cidr networks[2];
	size_t n = list_networks(have, net, networks);
	bool passes = have->n_ours > 0 && !have->drops_before_ours;

	for (size_t i = 0; i < n; i++)
		passes = passes && accepts(have, &networks[i]);
	if (n == 0 || passes || !have->drops)
		return false;
	/* The table is there only while firewalld reloads. Do not tell people to change it. */
	if (strcmp(have->table, "firewalld_policy_drop") == 0) {
		if (have->hook == FW_HOOK_INPUT)
			return false;
		text_add(ret, "firewalld drops all packets while it reloads its rules. If this "
			      "lasts, run: systemctl restart firewalld");
		return true;
	}
	if (have->hook == FW_HOOK_INPUT) {
		explain_input(have, net, ret);
		return true;
	}
	if (have->owner == FW_OWNER_LEGACY) {
		explain_legacy(have, networks, n, ret);
		return true;
	}
	if (have->owner == FW_OWNER_IPTABLES && !have->table_owned)
		return false;
	text_add(ret, "nf_tables chain %s", fw_family_names[have->family]);
	add_name(have->table, ret);
	add_name(have->chain, ret);
	text_add(ret, " (priority %d, policy %s) may drop pod packets: ", have->priority,
		 have->policy_drop ? "drop" : "accept");
	names_comment(conf, comment);
	if (firewalld) {
		add_firewalld_command(networks, n, ret);
	} else if (have->table_owned) {
		add_table_owner(have, ret);
		for (size_t i = 0; i < n; i++) {
			char buf[CIDR_STRLEN];

			text_add(ret, " %s", cidr_format(&networks[i], buf));
		}
	} else {
		add_nft_commands(have, networks, n, comment, ret);
	}
	return true;
}

static void add_iptables_commands(const struct fw_chain *c, const struct fw_flannel_chain *f,
				  struct text *t)
{
	const char *tool = c->owner == FW_OWNER_LEGACY
				   ? (c->family == FW_IP6 ? "ip6tables-legacy" : "iptables-legacy")
				   : (c->family == FW_IP6 ? "ip6tables-nft" : "iptables-nft");

	text_add(t,
		 "run: %s -t %s -D %s -m comment --comment '%s' -j %s; %s -t %s -F %s; "
		 "%s -t %s -X %s",
		 tool, f->table, f->base, f->comment, f->chain, tool, f->table, f->chain, tool,
		 f->table, f->chain);
}

void fw_left_explain(const struct object *have, struct text *ret)
{
	const struct fw_chain *c = have->fw_chain;
	const struct fw_flannel_chain *f;

	if (have->kind == OBJECT_FW_TABLE) {
		const struct fw_table *t = have->fw_table;

		text_add(
			ret,
			"nf_tables table %s %s of an earlier flanneld is still in force, and "
			"without --ip-masq and --iptables-forward-rules Loden does not replace it; "
			"run: nft delete table %s %s",
			fw_family_names[t->family], t->name, fw_family_names[t->family], t->name);
		return;
	}
	f = fw_flannel_chain(c->table, c->chain);
	assert(f);
	text_add(ret, "%s chain %s %s of an earlier flanneld is still in force, and ",
		 c->owner == FW_OWNER_LEGACY ? "iptables-legacy" : "nf_tables", f->table, f->chain);
	if (c->owner == FW_OWNER_LEGACY)
		text_add(ret, "Loden never changes iptables-legacy; ");
	else
		text_add(ret, "without %s Loden does not replace it; ",
			 f->masquerades ? "--ip-masq" : "--iptables-forward-rules");
	add_iptables_commands(c, f, ret);
}
