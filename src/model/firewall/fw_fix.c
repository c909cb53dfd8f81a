/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/fw_fix.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define RULE_SIZE 512
#define PERMANENT "firewall-cmd --permanent "
#define POLICY	  PERMANENT "--policy=loden-pods "
#define RULE	  POLICY "--add-rich-rule='rule "

/* Appends a line, unless it is there already or does not fit. A cut command could do something
 * else. */
_printf_(2, 3) static void add_line(struct text *t, const char *fmt, ...)
{
	char line[FW_FIX_SIZE];
	va_list args;
	size_t n;

	va_start(args, fmt);
	n = (size_t)vsnprintf(line, sizeof(line), fmt, args);
	va_end(args);
	if (t->len + n + 1 < MIN(t->size_bytes, sizeof(line)) && !text_has_line(t->buf, line, n))
		text_add(t, "%s\n", line);
}

static void add_option(struct text *t, const char *option, const char *value)
{
	if (value)
		text_add(t, " %s %s", option, value);
}

/* Takes the next network of one IP family from a list of struct fw_fix_senders, and returns false
 * at the list's end. The list may come from another node, so it is parsed. */
static bool next_sender(const char **list, bool v6, char ret[CIDR_STRLEN])
{
	while (*(*list += strspn(*list, ","))) {
		const size_t len = strcspn(*list, ",");
		char word[CIDR_STRLEN + 1];
		struct cidr net;

		text_add(&TEXT(word), "%.*s", (int)len, *list);
		*list += len;
		if (cidr_parse(word, &net) && ip_is_v4(&net.ip) != v6) {
			cidr_format(&net, ret);
			return true;
		}
	}
	return false;
}

/* ---- iptables and nft ---- */

static const char *iptables_rule(const struct fw_fix_traffic *x, struct text *t)
{
	static const char *const states[] = {NULL, "ESTABLISHED", "RELATED,ESTABLISHED", "DNAT"};

	add_option(t, "-s", x->from);
	add_option(t, "-d", x->to);
	add_option(t, "-p", x->protocol);
	if (x->port)
		text_add(t, " --%s %u", x->reply ? "sport" : "dport", x->port);
	add_option(t, "-m conntrack --ctstate", states[x->state]);
	text_add(t, " -j ACCEPT");
	return t->buf;
}

static void allow_in_iptables(const struct fw_fix *f, const struct fw_fix_traffic *x,
			      struct text *t)
{
	char rule[RULE_SIZE];

	iptables_rule(x, &TEXT(rule));
	if (strcmp(f->table, "filter") == 0)
		add_line(t, "%s -I %s%s", f->iptables, f->chain, rule);
	else
		add_line(t, "%s -t %s -I %s%s", f->iptables, f->table, f->chain, rule);
	if (f->file)
		add_line(t, "loden edit %s iptables-rule %s %s %s%s", f->file, x->v6 ? "ip6" : "ip",
			 f->table, f->chain, rule);
}

static void allow_in_nft(const struct fw_fix *f, const struct fw_fix_traffic *x, struct text *t)
{
	static const char *const states[] = {NULL, "state established", "state established,related",
					     "status dnat"};
	char buf[RULE_SIZE];
	struct text rule = TEXT(buf);

	text_add(&rule, "%s %s %s", f->family, f->table, f->chain);
	add_option(&rule, x->v6 ? "ip6 saddr" : "ip saddr", x->from);
	add_option(&rule, x->v6 ? "ip6 daddr" : "ip daddr", x->to);
	if (x->port)
		text_add(&rule, " %s %s %u", x->protocol, x->reply ? "sport" : "dport", x->port);
	else
		add_option(&rule, "meta l4proto", x->protocol);
	add_option(&rule, "ct", states[x->state]);
	add_line(t, "nft insert rule %s accept", buf);
	if (f->file)
		add_line(t, "loden edit %s nft-rule %s accept", f->file, buf);
}

/* ---- UFW ---- */

/* Adds a rule that the ufw command cannot express to UFW's files. */
static void add_before_ufw(const struct fw_fix_traffic *x, struct text *t)
{
	static const char *const chains[] = {[FW_HOOK_INPUT] = "input",
					     [FW_HOOK_FORWARD] = "forward",
					     [FW_HOOK_OUTPUT] = "output",
					     [FW_HOOK_OTHER] = "input"};
	const char *six = x->v6 ? "6" : "";
	char rule[RULE_SIZE];

	add_line(t,
		 "loden edit /etc/ufw/before%s.rules iptables-rule ip%s filter ufw%s-before-%s%s",
		 six, six, six, chains[x->hook], iptables_rule(x, &TEXT(rule)));
}

static void allow_in_ufw(const struct fw_fix *f, const struct fw_fix_traffic *x, struct text *t)
{
	const char *ufw = x->hook == FW_HOOK_FORWARD ? "ufw route" : "ufw";
	const bool out = x->hook == FW_HOOK_OUTPUT, has_address = x->from || x->to;
	const char *six = x->v6 ? "6" : "";
	char buf[RULE_SIZE];
	struct text rule = TEXT(buf);

	/* The ufw command cannot express such traffic. */
	if (x->reply || (x->protocol && !x->port)) {
		if (has_address) {
			add_line(t, "# do that in /etc/ufw/before%s.rules", six);
			return;
		}
		add_before_ufw(x, t);
		add_line(t, "ufw reload");
		return;
	}
	text_add(&rule, "allow%s", out ? " out" : "");
	add_option(&rule, "from", x->from);
	/* Without "to", ufw would take the port for the source port. */
	add_option(&rule, "to", x->from && x->port ? x->to ?: "any" : x->to);
	if (x->port)
		text_add(&rule, has_address ? " port %u proto %s" : " %u/%s", x->port, x->protocol);
	/* Put the rule before the administrator's rules only if it names both source and
	 * destination. */
	add_line(t, "%s %s%s", ufw, x->from && x->to ? "prepend " : "", buf);
	/* ufw skips a "prepend" if an existing rule differs only in its action. Adding the rule
	 * without "prepend" replaces the existing rule. */
	if (f->before_denies)
		add_line(t, "# if ufw skips that, replace the deny rule:\n%s %s", ufw, buf);
}

/* ---- firewalld ---- */

static bool is_firewalld(const struct fw_fix *f)
{
	return strcmp(f->table, "firewalld") == 0;
}

static void add_rich_rule(const struct fw_fix *f, const struct fw_fix_traffic *x, struct text *t)
{
	text_add(t, "--add-rich-rule='rule %sfamily=ipv%d source address=%s ",
		 f->before_denies ? "priority=-32768 " : "", x->v6 ? 6 : 4, x->from);
	if (x->port)
		text_add(t, "port port=%u protocol=%s accept'", x->port, x->protocol);
	else
		text_add(t, "protocol value=%s accept'", x->protocol);
}

static void allow_in_firewalld(const struct fw_fix *f, const struct fw_fix_traffic *x,
			       struct text *t)
{
	const char *place = x->protocol ? f->policy ?: f->zone : "trusted";
	char buf[RULE_SIZE];
	struct text options = TEXT(buf);

	if (x->hook != FW_HOOK_INPUT || x->reply) {
		add_line(t, "# allow it in a firewalld policy: firewall-cmd --list-all-policies");
		return;
	}
	if (!place && !x->from) { /* the default zone may face the internet */
		add_line(t, "# open it in the uplink's zone, which "
			    "firewall-cmd --get-active-zones names");
		return;
	}
	if (place)
		text_add(&options, "--%s=%s ", place == f->policy ? "policy" : "zone",
			 TEXT_SHELL(place));
	if (!x->protocol)
		text_add(&options, "--change-source=%s", x->from);
	else if (x->from)
		add_rich_rule(f, x, &options);
	else if (x->port)
		text_add(&options, "--add-port=%u/%s", x->port, x->protocol);
	else
		text_add(&options, "--add-protocol=%s", x->protocol);
	add_line(t, "firewall-cmd %s", buf);
	add_line(t, PERMANENT "%s", buf);
	if (!place)
		add_line(t, "# add --zone if the interface is not in the default zone");
}

/* Selects the zone of the pod bridge. If the bridge has no zone, the empty value selects the
 * default zone. */
#define BRIDGE_ZONE "--zone=$(firewall-cmd --get-zone-of-interface=cni0)"

/* Writes the commands for a firewalld policy that forwards from pods. The zone ANY excludes the
 * node itself. firewalld 2 applies no policy between two interfaces that are bound to no zone, such
 * as cni0 and flannel.1. So the commands bind the pod network to the zone that has filtered it so
 * far. A source binding takes precedence over an interface binding, so any other zone could cut
 * pods off from the node.
 *
 * A zone with forwarding on accepts all packets to its sources. So the policy, which comes before
 * the zones, rejects other packets to pods. Priority 1 puts that rule after the policy's accepts.
 * firewalld has accepted established connections and those after DNAT by then. */
static void forward_in_firewalld(const struct fw_fix *f, const struct cidr *networks, size_t n,
				 struct text *t)
{
	char net[CIDR_STRLEN], node[CIDR_STRLEN];

	add_line(t, "# allow forwarding from pods, and keep other hosts from routing to pods%s:",
		 f->no_reload ? "" : "; the reload discards runtime-only rules");
	add_line(t, PERMANENT "--get-policies | grep -qw loden-pods || " PERMANENT
			      "--new-policy=loden-pods");
	add_line(t, POLICY "--add-ingress-zone=ANY");
	add_line(t, POLICY "--add-egress-zone=ANY");
	for (size_t i = 0; i < n; i++) {
		const int version = ip_is_v4(&networks[i].ip) ? 4 : 6;
		const char *nodes = f->senders ? f->senders->direct : "";

		cidr_format(&networks[i], net);
		add_line(t, RULE "family=ipv%d source address=%s accept'", version, net);
		add_line(t, RULE "priority=1 family=ipv%d destination address=%s reject'", version,
			 net);
		while (next_sender(&nodes, version == 6, node))
			add_line(t,
				 RULE "family=ipv%d source address=%s "
				      "destination address=%s accept'",
				 version, node, net);
		add_line(t,
			 PERMANENT "--get-zone-of-source=%s || " PERMANENT BRIDGE_ZONE
				   " --add-source=%s",
			 net, net);
	}
	if (!f->no_reload) {
		add_line(t, "firewall-cmd --reload");
		return;
	}
	add_line(t, "# that needs firewall-cmd --reload. Until then, trust pods entirely:");
	for (size_t i = 0; i < n; i++)
		add_line(t, "firewall-cmd --zone=trusted --add-source=%s",
			 cidr_format(&networks[i], net));
}

/* ---- any firewall ---- */

void fw_fix_allow(const struct fw_fix *f, const struct fw_fix_traffic *x, struct text *t)
{
	if (is_firewalld(f))
		allow_in_firewalld(f, x, t);
	else if (f->ufw)
		allow_in_ufw(f, x, t);
	else if (f->iptables)
		allow_in_iptables(f, x, t);
	else
		allow_in_nft(f, x, t);
}

/* Allows `x` for each source in a list of struct fw_fix_senders that has the IP family of `x`.
 * Returns the number of these sources. */
static size_t allow_each(const struct fw_fix *f, struct fw_fix_traffic x, const char *list,
			 struct text *t)
{
	char source[CIDR_STRLEN];
	size_t n = 0;

	x.from = source;
	while (next_sender(&list, x.v6, source)) {
		if (f->ufw && x.protocol && !x.port)
			add_before_ufw(&x, t);
		else
			fw_fix_allow(f, &x, t);
		n++;
	}
	return n;
}

void fw_fix_overlay(const struct fw_fix *f, const struct fw_fix_traffic *x, struct text *t)
{
	const bool has_both = f->ufw || is_firewalld(f) || strcmp(f->family, "inet") == 0;
	const bool has_v6 = text_ends(f->family, "6");
	size_t n = 0;

	for (int v6 = 0; f->senders && v6 < IPV__COUNT; v6++) {
		const struct fw_fix_traffic any = {x->hook, .protocol = x->protocol,
						   .port = x->port, .v6 = v6};

		if (has_both || v6 == has_v6)
			n += allow_each(f, any, f->senders->overlay, t);
	}
	if (!n)
		fw_fix_allow(f, x, t);
	else if (f->ufw && !x->port)
		add_line(t, "ufw reload");
}

void fw_fix_forward(const struct fw_fix *f, const struct cidr *networks, size_t n, struct text *t)
{
	char net[CIDR_STRLEN];

	if (is_firewalld(f)) {
		forward_in_firewalld(f, networks, n, t);
		return;
	}
	for (size_t i = 0; i < n; i++) {
		const bool v6 = !ip_is_v4(&networks[i].ip);
		struct fw_fix_traffic to = {FW_HOOK_FORWARD, .to = net, .v6 = v6};

		cidr_format(&networks[i], net);
		fw_fix_allow(f, &(struct fw_fix_traffic){FW_HOOK_FORWARD, .from = net, .v6 = v6},
			     t);
		if (f->senders)
			allow_each(f, to, f->senders->direct, t);
		to.state = FW_FIX_RELATED;
		if (!f->ufw) /* UFW accepts established connections by itself */
			fw_fix_allow(f, &to, t);
		to.state = FW_FIX_DNAT; /* NodePorts and host ports */
		if (f->ufw)
			add_before_ufw(&to, t);
		else
			fw_fix_allow(f, &to, t);
	}
	if (f->ufw)
		add_line(t, "ufw reload");
}

const char *fw_fix_iptables(const char *family, const char *table, const char *chain)
{
	static const char *const programs[][2] = {
		{"ip", "iptables"},
		{"ip6", "ip6tables"},
		{"legacy", "iptables-legacy"},
		{"legacy6", "ip6tables-legacy"},
	};

	if (!text_has_line("filter\nmangle\nraw\nsecurity\nnat", table, strlen(table)) ||
	    !text_has_line("PREROUTING\nINPUT\nFORWARD\nOUTPUT\nPOSTROUTING", chain, strlen(chain)))
		return NULL;
	for (size_t i = 0; i < ARRAY_SIZE(programs); i++) {
		if (strcmp(family, programs[i][0]) == 0)
			return programs[i][1];
	}
	return NULL;
}
