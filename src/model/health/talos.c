/* SPDX-License-Identifier: Apache-2.0 */
#include "model/health/talos.h"

#include <string.h>

#include "base/buffer.h"
#include "model/health/condition.h"
#include "model/health/remedy.h"

#define TALOSCTL      "talosctl "
#define PATCH(yaml)   TALOSCTL "patch machineconfig --patch '" yaml "'"
#define SYSCTLS(yaml) PATCH("{machine: {sysctls: {" yaml "}}}")
#define MODULE	      PATCH("{machine: {kernel: {modules: [{name: $1}]}}}")
#define ENABLE_NTP    PATCH("{machine: {time: {disabled: false}}}")
#define NEIGHBOURS    "net.ipv4.neigh.default.gc_thresh"
#define RESTART_AGENT "kubectl -n kube-flannel rollout restart daemonset kube-flannel-ds"
#define BY_REBOOT     ". A reboot removes it, unless a program restores it"
#define NO_SHELL      "# Talos has no shell for this step, and no patch for it is known"

/* The start of a command that inserts a rule into the table of Talos' ingress firewall. */
#define INSERT_RULE "nft insert rule inet talos "

/* Replacements for shell commands on Talos. The first matching row applies. In a pattern, @ matches
 * one plain word, which is $1, $2 … in the replacement, and * matches the rest. The replacement ""
 * means that the command is not needed. */
static const struct row {
	const char *pattern, *replacement;
} rows[] = {
	/* Commands that change settings. A Talos patch applies at once, and at each boot. */
	{"sysctl -w @=@", SYSCTLS("$1: \"$2\"")},
	{"sysctl -w @=@ @=@", SYSCTLS("$1: \"$2\", $3: \"$4\"")},
	{"printf '" NEIGHBOURS "%s\\n' 3=@ 2=@ 1=@ *",
	 SYSCTLS(NEIGHBOURS "3: \"$1\", " NEIGHBOURS "2: \"$2\", " NEIGHBOURS "1: \"$3\"")},
	{"sysctl -p *", ""},
	{"echo @=@ >*", SYSCTLS("$1: \"$2\"")},
	{"modprobe @", MODULE},
	{"echo @ >/etc/modules-load.d/*", MODULE},
	{CONDITION_FIX_OFFLOAD("flannel@"),
	 PATCH("{apiVersion: v1alpha1, kind: EthernetConfig, name: flannel$1, "
	       "features: {tx-checksum-ip-generic: false}}")},
	{"timedatectl set-ntp true",
	 ENABLE_NTP "\n# the node must reach these servers:\n" TALOSCTL "get timeservers"},
	/* Commands that control programs. */
	{"systemctl restart loden", RESTART_AGENT},
	{"loden install-cni*", RESTART_AGENT},
	{"systemctl restart kubelet", TALOSCTL "service kubelet restart"},
	{"systemctl stop kubelet", ""},
	{"journalctl -u loden*", "kubectl -n kube-flannel logs -l app=flannel --tail=100"},
	/* Commands for which no patch fits all nodes. Advice describes the required state
	 * instead. */
	{CONDITION_FIX_OFFLOAD("@"),
	 "# an EthernetConfig must turn off the tx-checksum features of $1"},
	{INSERT_RULE "*", "# Talos' firewall must accept this traffic: add a NetworkRuleConfig for "
			  "each TCP or UDP port that is needed"},
	{"nft insert rule @ @ @ *",
	 "# the program that owns chain $1 $2 $3 must accept this traffic"},
	{"@ -t mangle -A *", "# the TCP MSS must fit the path MTU: lower the pods' MTU"},
	{"@ -t @ -I @ *", "# the program that owns the $1 chain $3 must accept this traffic"},
	{"@ -I @ *", "# the program that owns the $1 chain $2 must accept this traffic"},
	{"nft delete table @ @", "# the table $1 $2 must be deleted" BY_REBOOT},
	{"ip link delete @", "# the interface $1 must be deleted" BY_REBOOT},
	{"ip address del @ dev @", "# the address $1 on $2 must be removed" BY_REBOOT},
	{"ip rule add to @ *", "# the routing rules must leave packets for $1 to the main table"},
	{"ip -6 rule add to @ *",
	 "# the routing rules must leave packets for $1 to the main table"},
	{"ip rule", "# no routing rule may divert these packets"},
	{"ip route add @ dev @", "# the node needs a route to $1 on $2"},
	{"ip link set dev @ up", "# the interface $1 must be up"},
	{"ip link set dev @ mtu @", "# the interface $1 must have MTU $2"},
	{"ip link set dev @ master @", "# the interface $1 must be a port of $2"},
	{"ip address replace @ dev @", "# the interface $2 must have the address $1"},
	{"ip neigh del @ dev @", "# the neighbour entry of $1 on $2 must be deleted" BY_REBOOT},
	{"conntrack -D *", "# that conntrack entry must expire: restart the client"},
	{"crictl pods *", "# each address in /var/lib/cni/networks must belong to a running pod"},
	{"mv -i @ *", "# the file $1 must be deleted: uninstall the program that has written it"},
	{"chmod 0755 @", "# the file $1 must be executable"},
	{"mount -o remount,@ *", "# that file system must be mounted with the option $1"},
	{"loden edit @ *", "# Talos writes $1: the machine configuration must have this setting"},
	{"hostnamectl set-hostname @", "# the machine configuration must set the hostname $1"},
	{"vi /var/lib/kubelet/*", "# its place is kubelet's part of the machine configuration"},
	/* Commands that only read. */
	{"ping *", ""},
	{"tcpdump *", "# capture these packets with talosctl pcap"},
	{"ip route*", TALOSCTL "get routes"},
	{"ip -6 route*", TALOSCTL "get routes"},
	{"ip address*", TALOSCTL "get addresses"},
	{"ip -@ address*", TALOSCTL "get addresses"},
	{"ip link show*", TALOSCTL "get links"},
	{"ip -@ link*", TALOSCTL "get links"},
	{"nft -a list chain inet talos *", TALOSCTL "get nftableschains -o yaml"},
	{"ss -ltun", TALOSCTL "netstat --listening"},
	{"ps *", TALOSCTL "processes"},
	{"du *", TALOSCTL "usage --humanize --depth 3 /var"},
	{"dmesg*", TALOSCTL "dmesg"},
	{"journalctl -k *", TALOSCTL "dmesg"},
	{"ausearch *", TALOSCTL "logs auditd"},
	{"timedatectl*", TALOSCTL "get timestatus"},
	{"cat @", TALOSCTL "read $1"},
	{"head /proc/pressure/*", TALOSCTL "dashboard"},
};

/* ---- one command ---- */

/* A word of these letters needs no quotes, in a shell or in YAML. */
#define PLAIN "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./:-"

struct captures {
	char words[4][128];
};

static bool match(const char *pattern, const char *command, struct captures *ret)
{
	for (size_t n_words = 0; *pattern && *pattern != '*'; pattern++) {
		const size_t n = strspn(command, PLAIN);

		if (*pattern != '@') {
			if (*command++ != *pattern)
				return false;
			continue;
		}
		if (n == 0 || n >= sizeof(ret->words[0]))
			return false;
		text_add(&TEXT(ret->words[n_words]), "%.*s", (int)n, command);
		n_words++;
		command += n;
	}
	return *pattern || !*command;
}

static void fill(const char *replacement, const struct captures *c, struct text *ret)
{
	for (; *replacement; replacement++) {
		if (*replacement == '$')
			text_add(ret, "%s", c->words[*++replacement - '1']);
		else
			text_add(ret, "%c", *replacement);
	}
}

/* The traffic that a Talos NetworkRuleConfig can accept. */
struct ingress_rule {
	char protocol[8], port[8];
	struct cidr source; /* unset = any */
};

/* Parses a command that opens a port in Talos' firewall. Returns false for any other command. */
static bool parse_ingress_rule(const char *command, struct ingress_rule *ret)
{
	const char *port;
	struct captures c;
	struct ip host;

	*ret = (struct ingress_rule){""};
	if (match(INSERT_RULE "@ @ saddr @ *", command, &c)) {
		if (ip_parse(c.words[2], &host))
			ret->source = (struct cidr){host, ip_is_v4(&host) ? 32 : 128};
		else if (!cidr_parse(c.words[2], &ret->source))
			return false;
	}
	port = strstr(command, " tcp dport ") ?: strstr(command, " udp dport ");
	return text_begins(command, INSERT_RULE) && port && match(" @ dport @ accept", port, &c) &&
	       text_copy(ret->protocol, sizeof(ret->protocol), c.words[0]) &&
	       text_copy(ret->port, sizeof(ret->port), c.words[1]);
}

/* Writes the patch for a NetworkRuleConfig. Its name contains the source, because a patch replaces
 * the sources of a rule with the same name. With the default action "accept", each rule drops all
 * other sources, so one port must not get two rules. */
static void add_ingress_rule(const struct ingress_rule *r, struct text *ret)
{
	char source[CIDR_STRLEN] = "any", subnets[CIDR_STRLEN + 16] = "";

	if (cidr_is_set(&r->source))
		text_add(&TEXT(subnets), "{subnet: \"%s\"}", cidr_format(&r->source, source));
	else
		text_add(&TEXT(subnets), "{subnet: \"0.0.0.0/0\"}, {subnet: \"::/0\"}");
	text_add(ret,
		 "# if %s port %s has a NetworkRuleConfig, add the source there. Otherwise%s:\n",
		 r->protocol, r->port,
		 cidr_is_set(&r->source) ? "" : " narrow these subnets, and run");
	text_add(ret,
		 PATCH("{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: \"%s-%s-from-%s\", "
		       "portSelector: {ports: [%s], protocol: %s}, ingress: [%s]}"),
		 r->protocol, r->port, source, r->port, r->protocol, subnets);
}

/* Writes what replaces the command on Talos. Returns false if the command is unknown. */
static bool replace(const char *command, struct text *ret)
{
	struct ingress_rule rule;
	struct captures c;

	if (parse_ingress_rule(command, &rule)) {
		add_ingress_rule(&rule, ret);
		return true;
	}
	for (const struct row *r = rows; r < rows + ARRAY_SIZE(rows); r++) {
		if (match(r->pattern, command, &c)) {
			fill(r->replacement, &c, ret);
			return true;
		}
	}
	return false;
}

/* ---- a whole fix ---- */

/* Appends whole lines or nothing, because a cut command could do something else. */
static void add_lines(const char *lines, struct text *ret)
{
	if (lines[0] && ret->len + strlen(lines) + sizeof("\n") <= ret->size_bytes)
		text_add(ret, "%s%s", lines, text_ends(lines, "\n") ? "" : "\n");
}

static bool has_command(const char *lines)
{
	struct remedy_step step;

	while (remedy_next(&lines, &step)) {
		if (step.kind != REMEDY_ADVICE)
			return true;
	}
	return false;
}

/* Removes the last line if it only introduces a command. */
static void drop_introduction(char *advice)
{
	size_t n = strlen(advice);

	if (!text_ends(advice, ":\n"))
		return;
	for (n--; n > 0 && advice[n - 1] != '\n';)
		n--;
	advice[n] = '\0';
}

/* Writes `advice`, and then the Talos replacement of `command`. Returns false if Talos has no
 * command for this step, which makes the following steps useless. */
static bool rewrite_command(char *advice, const char *command, struct text *ret)
{
	char lines[REMEDY_STEP_SIZE] = "";

	if (!replace(command, &TEXT(lines))) {
		add_lines(advice, ret);
		add_lines(NO_SHELL, ret);
		return false;
	}
	if (!has_command(lines))
		drop_introduction(advice);
	add_lines(advice, ret);
	if (!text_has_line(ret->buf, lines, strlen(lines)))
		add_lines(lines, ret);
	return has_command(lines) || !lines[0];
}

static void rewrite(const char *fix, struct text *ret)
{
	char advice[TALOS_FIX_SIZE] = "";
	struct remedy_step step;
	bool in_pod = false, is_replaced = false;

	while (remedy_next(&fix, &step)) {
		in_pod |= step.kind == REMEDY_IN_POD;
		if (step.kind == REMEDY_ADVICE) {
			struct text more = TEXT_MORE(advice);

			text_add(&more, "%s\n", step.text);
			continue;
		}
		is_replaced = step.kind == REMEDY_NODE && !in_pod;
		if (!is_replaced) {
			add_lines(advice, ret);
			add_lines(step.text, ret);
		} else if (!rewrite_command(advice, step.text, ret)) {
			return;
		}
		advice[0] = '\0';
	}
	/* Advice after a node command explains how to make the change persistent. Omit that advice
	 * if the command was replaced, because a patch is already persistent. */
	if (!is_replaced)
		add_lines(advice, ret);
}

static bool changes_talos_firewall(const char *fix)
{
	struct remedy_step step;

	while (remedy_next(&fix, &step)) {
		if (text_begins(step.text, INSERT_RULE))
			return true;
	}
	return false;
}

/* Adds the node's address to each talosctl command. If the address is unknown, the command becomes
 * advice, because it would go to the default nodes of the user's talosconfig. */
static void address_commands(const char *lines, const struct ip *node, struct text *ret)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	for (const char *line; (line = buffer_next_line(&copy, &lines));) {
		char addressed[TALOS_FIX_SIZE] = "", ip[IP_STRLEN];
		struct text t = TEXT(addressed);

		if (!text_begins(line, TALOSCTL) || text_begins(line, TALOSCTL "-n "))
			text_add(&t, "%s", line);
		else if (ip_is_set(node))
			text_add(&t, TALOSCTL "-n %s %s", ip_format(node, ip),
				 line + strlen(TALOSCTL));
		else
			text_add(&t, "# with -n and the node's address: %s", line);
		add_lines(addressed, ret);
	}
}

bool talos_is_kernel(const char *release)
{
	return text_ends(release, "-talos");
}

bool talos_rewrite(const char *fix, bool is_talos, const struct ip *node, struct text *ret)
{
	char lines[TALOS_FIX_SIZE] = "";

	if (!is_talos && !changes_talos_firewall(fix))
		return false;
	rewrite(fix, &TEXT(lines));
	address_commands(lines, node, ret);
	return true;
}

void talos_rewrite_conditions(struct conditions *list, bool is_talos, const struct ip *node)
{
	for (struct condition *c = list->first; c; c = c->next) {
		char fix[sizeof(c->remedy)] = "";

		if (talos_rewrite(c->remedy, is_talos, node, &TEXT(fix)))
			memcpy(c->remedy, fix, sizeof(fix));
	}
}
