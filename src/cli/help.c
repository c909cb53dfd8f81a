/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/help.h"

#include <string.h>

#include "agent/options/opts.h"
#include "wire/status/metrics.h"

#define WIDTH 79 /* the output width: 80 columns, less one for a final full stop */

static void write_plain(FILE *out, const char *text, size_t n)
{
	fwrite(text, 1, n, out);
}

/* Writes text for a man page. It escapes the characters that roff would read as a request, a hyphen
 * or an escape sequence. */
static void write_roff(FILE *out, const char *text, size_t n)
{
	if (n > 0 && (*text == '.' || *text == '\''))
		fputs("\\&", out);
	for (size_t i = 0; i < n; i++) {
		if (text[i] == '-')
			fputs("\\-", out);
		else if (text[i] == '\\')
			fputs("\\e", out);
		else
			fputc(text[i], out);
	}
}

/* Writes `text` in lines of at most WIDTH columns, with `indent` in front of each. */
static void write_wrapped(FILE *out, const char *indent, const char *text,
			  void (*put)(FILE *out, const char *text, size_t n))
{
	size_t column = 0;

	for (size_t n; *text; text += n) {
		text += strspn(text, " ");
		n = strcspn(text, " ");
		if (column && column + 1 + n <= WIDTH) {
			fputc(' ', out);
			column++;
		} else {
			fprintf(out, "%s%s", column ? "\n" : "", indent);
			column = strlen(indent);
		}
		put(out, text, n);
		column += n;
	}
}

/* Returns whether the flag is a setting: it has an effect, and is not --version or --help. */
static bool is_setting(const struct opts_row *row)
{
	return row->effect == OPTS_WORKS && row->offset != offsetof(struct opts, version) &&
	       row->offset != offsetof(struct opts, help);
}

/* Returns the default to print. Returns NULL if the flag has no default, or if its help text
 * describes the default. */
static const char *default_of(const struct opts_row *row)
{
	if (!is_setting(row) || row->follows)
		return NULL;
	return row->fallback ? row->fallback : row->type == OPTS_BOOL ? "false" : NULL;
}

/* --- loden agent --help ----------------------------------------------------------------------- */

void help_agent(FILE *out)
{
	fputs("Usage: loden agent [FLAG]...\n"
	      "Sets up this node's part of the pod network, and repairs it if it changes.\n"
	      "\n"
	      "Write a flag as --flag=value or --flag value. Turn a flag on with --flag, off\n"
	      "with --flag=false. The flags are those of flanneld, and some more. Each can also\n"
	      "be set in the environment: FLANNELD_ETCD_PREFIX sets --etcd-prefix.\n",
	      out);
	for (size_t i = 0; i < opts_table_n; i++) {
		const struct opts_row *row = &opts_table[i];

		if (row->section)
			fprintf(out, "\n%s:\n", row->section);
		fprintf(out, "  --%s%s%s\n", row->name, row->arg ? " " : "",
			row->arg ? row->arg : "");
		write_wrapped(out, "        ", row->help, write_plain);
		fputs(".\n", out);
		if (default_of(row))
			fprintf(out, "        Default: %s\n", default_of(row));
	}
}

/* --- loden(8) --------------------------------------------------------------------------------- */

static const char man_head[] =
	".\\\" SPDX-License-Identifier: Apache-2.0\n"
	".\\\" Written by \"loden man\" from src/agent/options/opts.c, src/wire/status/metrics.c;"
	" do not edit.\n"
	".TH LODEN 8 \"\" \"loden\" \"System administration\"\n"
	".SH NAME\n"
	"loden \\- pod network that repairs itself, compatible with flannel\n"
	".SH SYNOPSIS\n"
	".B loden agent\n"
	".RI [ flag ]...\n"
	".br\n"
	".B loden status\n"
	".RB [ \\-\\-json ]\n"
	".br\n"
	".B loden doctor\n"
	".RB [ \\-\\-pre ]\n"
	".RB [ \\-\\-json \" | \" \\-\\-all \" | \" \\-\\-facts ]\n"
	".br\n"
	".B loden doctor \\-\\-fix\n"
	".RB [ \\-\\-yes \"] [\" \\-\\-allow= \\fIwords\\fR]\n"
	".br\n"
	".B loden flows\n"
	".RB [ \\-\\-json ]\n"
	".br\n"
	".B loden policy try\n"
	".RB [ \\-f ]\n"
	".IR file ...\n"
	".RB [ \\-\\-namespace= \\fIname\\fR]\n"
	".RB [ \\-\\-since= \\fItime\\fR]\n"
	".br\n"
	".B loden history\n"
	".RB [ \\-\\-since=8h ]\n"
	".RB [ \\-\\-json ]\n"
	".br\n"
	".B loden explain\n"
	".RI [ text \" | \" id \" | \" \\- ]\n"
	".br\n"
	".B loden plan\n"
	".RI [ file ]\n"
	".br\n"
	".B loden rotate\\-key\n"
	".br\n"
	".B loden alive\n"
	".br\n"
	".B loden why\n"
	".RI [ from ] \" to\" [: port ]\n"
	".RB [ \\-\\-json \" | \" \\-\\-facts ]\n"
	".br\n"
	".B loden nodes\n"
	".RB [ \\-\\-all \"] [\" \\-\\-json ]\n"
	".br\n"
	".B loden bundle\n"
	".RB [ \\-\\-keep\\-names ]\n"
	".br\n"
	".B loden install\\-cni\n"
	".RB [ \\-\\-cni\\-replace ]\n"
	".RB [ \\-\\-optional ]\n"
	".RB [ \\-\\-undo ]\n"
	".br\n"
	".B loden uninstall\n"
	".RB [ \\-\\-all ]\n"
	".RB [ \\-\\-cni ]\n"
	".RB [ \\-\\-host ]\n"
	".RB [ \\-\\-lease ]\n"
	".br\n"
	".B flanneld\n"
	".RI [ flag ]...\n"
	".SH DESCRIPTION\n"
	"Pods on all nodes of a cluster can reach each other: each node has a subnet for its\n"
	"pods, and an agent that knows the subnets of the other nodes. The agent sets up what the\n"
	"kernel needs to reach them: a tunnel, addresses, routes, neighbours, firewall rules,\n"
	"sysctls and the bridge of the pods. It also writes the file\n"
	".IR subnet.env ,\n"
	"which tells the CNI plugins the subnet. When another program changes any of this, the\n"
	"agent repairs it, and logs which program it was.\n"
	".PP\n"
	"Loden takes the flags, variables and files of flanneld.\n"
	"Called as\n"
	".BR flanneld ,\n"
	"it is the agent.\n"
	".PP\n"
	"To see Loden's routes:\n"
	".B ip route show proto 102\n"
	".SH COMMANDS\n"
	".TP\n"
	".B agent\n"
	"Runs the agent in the foreground, until SIGTERM, SIGINT or SIGHUP. The network stays\n"
	"when the agent ends: pods can still reach each other, and the next agent continues with\n"
	"it.\n"
	".TP\n"
	".B status\n"
	"Shows whether this node's pod network works. The first line gives the cause of a fault,\n"
	"and lines labelled\n"
	".B do\n"
	"give the fix. If pod traffic to other nodes fails, the output of\n"
	".B loden nodes\n"
	"follows. Exit code 0: ready, 1: not ready, 2: no agent answers.\n"
	"A ready node with a fault prints \"READY, BUT\".\n"
	".B \\-\\-json\n"
	"prints JSON; each condition has the fields id, severity, text, remedy and peer.\n"
	".br\n"
	"With Kubernetes, a node is also not ready if it is cut off from all others: no node\n"
	"answers any more, and at least three of them run Loden and are Ready. With etcd nobody\n"
	"knows whether other nodes are Ready, so such a node stays ready; the first line says\n"
	"that pod traffic fails.\n"
	".TP\n"
	".B doctor\n"
	"Finds problems on this node, and shows how to fix them. Changes the node only with\n"
	"\\-\\-fix \\-\\-yes. It traces a packet to an unreachable node, as why does. Exit code "
	"0:\n"
	"nothing found or only hints, 1: a risk, 3: a fault, 4: pods are cut off.\n"
	".br\n"
	".B \\-\\-pre\n"
	"is for a machine that is not in a cluster yet.\n"
	".B \\-\\-json\n"
	"prints JSON.\n"
	".B \\-\\-all\n"
	"also lists the checks that could not run.\n"
	".B \\-\\-facts\n"
	"prints the collected data.\n"
	".br\n"
	".B \\-\\-fix\n"
	"previews the automatic fixes;\n"
	".B \\-\\-fix \\-\\-yes\n"
	"applies them. Fixes that affect other programs must be allowed, with\n"
	".B \\-\\-allow=firewall\n"
	"(rules of the host's firewall),\n"
	".B \\-\\-allow=bridge\\-netfilter\n"
	"(which can cut off virtual machines on other bridges) or\n"
	".B \\-\\-allow=leftovers\n"
	"(interfaces and rules of other pod networks, and host ports of deleted pods). With\n"
	"\\-\\-yes the exit code is 3 if a fix fails or is not allowed, or if there is a fault\n"
	"and nothing to run. loden uninstall removes the files\n"
	"that this has written.\n"
	".br\n"
	"If the agent has \\-\\-run\\-dir, \\-\\-state\\-dir or \\-\\-instance, give the same to "
	"doctor,\n"
	"why and bundle.\n"
	".TP\n"
	".B flows\n"
	"Lists this node's pod connections by name, with their NetworkPolicy verdicts: the\n"
	"connections in conntrack, and those that were denied in the last ten minutes.\n"
	"Exit code 0: shown, 2: usage error, 3: not known.\n"
	".br\n"
	"With \\-\\-since, \\-\\-dropped, \\-\\-from, \\-\\-to, \\-\\-port, "
	"\\-\\-namespace or \\-\\-all,\n"
	"it lists the flow history instead; see loden flows \\-\\-help.\n"
	".TP\n"
	".B policy try\n"
	"Lists the connections of this node that would be denied by the NetworkPolicies and\n"
	"ClusterNetworkPolicies in\n"
	".IR file .\n"
	"That is a manifest, a directory of manifests, or \\- for standard input.\n"
	"Changes nothing. Exit code 0: none, 1: some, 2: usage error or invalid file, 3: not\n"
	"known.\n"
	".TP\n"
	".B history\n"
	"Shows this node's past events: what was repaired and who had\n"
	"changed it, which nodes and servers did not answer and for how long, when and why the\n"
	"node was not ready, and why the agent restarted. Needs no running agent. The times are\n"
	"local.\n"
	".br\n"
	"Shows the last 24 hours, or with\n"
	".B \\-\\-since\n"
	"another time, such as 30m, 8h or 7d.\n"
	".B \\-\\-json\n"
	"prints JSON. Exit code 0: shown, 1: the history cannot be read, 2: usage error.\n"
	".TP\n"
	".B explain\n"
	"Explains an error message: its meaning, its usual causes, and the next command. Paste\n"
	"the text in quotes. It can be from kubelet, containerd, CRI\\-O, CNI plugins, flannel,\n"
	"kube\\-proxy, the kernel, kubectl, kubeadm, CoreDNS or Loden. Needs no network.\n"
	".br\n"
	"With an\n"
	".IR id ,\n"
	"which status, doctor and why print in brackets, it shows the meaning, the next step and\n"
	"other ids of the same fault; without arguments, it lists all ids. With\n"
	"\\-, it reads a log, and explains each text in it once:\n"
	".B journalctl \\-u kubelet \\-b | loden explain \\-\n"
	".br\n"
	"Exit code 0: explained, 1: not known, 2: usage error.\n"
	".TP\n"
	".B plan\n"
	"Shows what the agent would change in the kernel now, and changes nothing. Exit code 0:\n"
	"nothing to change, 1: something to change, 2: no agent answers.\n"
	".br\n"
	"With a\n"
	".IR file ,\n"
	"a net-conf.json (\\- is standard input), it shows what this node would change if the\n"
	"network had that configuration. Lines labelled FIRST name what to fix beforehand, such\n"
	"as a closed port. Notes name the nodes that could not follow the change, or could not be\n"
	"reached afterwards. Exit code 2 also means that the file is invalid.\n"
	".TP\n"
	".B rotate\\-key\n"
	"Gives this node a new WireGuard key, and prints the public key. Pod traffic pauses until\n"
	"the other nodes have learned it. The command refuses while etcd or the API server does\n"
	"not answer. Exit code 0: done, 1: the key is not changed, 2: no agent answers.\n"
	".TP\n"
	".B alive\n"
	"Checks that the agent answers, for liveness probes. Exit code 0: yes, 2: no.\n"
	".TP\n"
	".B why\n"
	"Finds out why a connection fails. Sends packets from the source to the target, traces\n"
	"them, and shows where they are dropped and how to fix it.\n"
	".br\n"
	"With one address or name, the source is this node. The packets are pings; with :PORT,\n"
	"TCP; with :PORT/udp, DNS queries. The command briefly adds nftables tables that mark\n"
	"only these packets.\n"
	".br\n"
	"Besides addresses, it takes names:\n"
	".IR web\\-7d9f ,\n"
	"a pod in the namespace default or a node;\n"
	".IR shop/web\\-7d9f ,\n"
	"a pod in the namespace shop. The second can be a Service:\n"
	".IR shop/cart:80 ,\n"
	".IR cart.shop ,\n"
	".IR cart.shop.svc.cluster.local .\n"
	"Then it says why there is no endpoint, or which endpoints answer, and whether the\n"
	"Service's own address leads to them. If a name means several things, write\n"
	".IR pod/shop/cart ,\n"
	".I svc/shop/cart\n"
	"or\n"
	".IR node/cart .\n"
	".br\n"
	"Names are looked up in the Kubernetes API, with the kubeconfig or the ServiceAccount of\n"
	"the agent on this node, or with\n"
	".BR \\-\\-kubeconfig\\-file .\n"
	"It needs RBAC permissions to get and list pods and services, and to list\n"
	"endpointslices; deploy/kube-loden.yml grants them. Addresses need no API.\n"
	".br\n"
	"If the target is another node, or that node does not reply, it also makes a TLS\n"
	"handshake with that node's kubelet, port 10250. Nothing else in Loden does so.\n"
	".br\n"
	".B \\-\\-facts\n"
	"prints the collected data.\n"
	".B \\-\\-json\nprints the result as JSON.\n"
	"Exit code 0: the connection works, 1: it fails, 2: usage error, or no such name, 3: not\n"
	"known.\n"
	".TP\n"
	".B nodes\n"
	"Shows connectivity to other nodes. Each node sends echo requests to up to 8\n"
	"others every 20 seconds. With dual-stack it probes 6 nodes by IPv4, and 4 of these also\n"
	"by IPv6. A node that has never answered may just ignore the requests. MTU is the largest\n"
	"packet that makes the round trip. VERSION is that node's Loden version. It is not known\n"
	"with etcd, or for nodes that do not publish it.\n"
	".br\n"
	".B \\-\\-all\n"
	"probes all nodes now. It sends 20 packets a second: 5,000 nodes take about\n"
	"ten minutes.\n"
	".B \\-\\-json\n"
	"prints JSON.\n"
	"Exit code 0: shown, 2: no agent answers.\n"
	".TP\n"
	".B bundle\n"
	"Prints the output of all diagnostic commands, to attach to a bug report. It has no\n"
	"keys, tokens or passwords. Names and addresses are replaced, unless\n"
	"\\-\\-keep\\-names is given.\n"
	".TP\n"
	".B install\\-cni\n"
	"Copies the CNI plugins and the CNI configuration to where the container runtime looks\n"
	"for them. With the flag\n"
	".B \\-\\-install\\-cni\n"
	"the agent does this itself.\n"
	".B \\-\\-optional\n"
	"only adds and updates Loden's plugins, and does not fail if that is impossible.\n"
	".B \\-\\-undo\n"
	"restores the files that Loden has replaced, for a rollback.\n"
	".TP\n"
	".B uninstall\n"
	"Removes everything that Loden has set up on this node. Lists what it removes, and what\n"
	"it leaves and why. Stop the agent first, and give the same flags as to the agent. Exit\n"
	"code 0: done, 1: something could not be removed; it is named, and you can run the\n"
	"command again.\n"
	".br\n"
	"A bridge with pods on it stays. With\n"
	".B \\-\\-all\n"
	"it is removed, too.\n"
	".br\n"
	"With\n"
	".B \\-\\-cni\n"
	"the CNI configuration and Loden's plugins are removed, too, unless pods or another\n"
	"configuration need them. It changes nothing on a node where flannel runs. In a\n"
	"container,\n"
	".B \\-\\-host\n"
	"says that the node's root directory is at /host, as in the pods of kubectl debug.\n"
	".br\n"
	"The lease of the node's subnet stays in etcd, so that a node that comes back gets the\n"
	"same subnet. With\n"
	".B \\-\\-lease\n"
	"it is deleted there, if it is still this node's. The agent has saved the address of\n"
	"etcd; to use another one, give \\-\\-etcd\\-endpoints and \\-\\-etcd\\-prefix.\n"
	".TP\n"
	".BR version \", \" help\n"
	"Print the versions of Loden and its libraries, or the list of commands.\n";

static const char man_flags[] =
	".SH FLAGS OF THE AGENT\n"
	"Write a flag with one dash or two, as \\-\\-flag=value or as two words.\n"
	"Turn a flag on with \\-\\-flag, off with \\-\\-flag=false. An empty value\n"
	"(\\-\\-flag=) means the default.\n"
	".PP\n"
	"Flags end at the first word that is not a flag. As flanneld does, the agent ignores that\n"
	"word and all after it;\n"
	".B loden status\n"
	"then says so. Other commands refuse such a word.\n"
	".PP\n"
	"flannel does not have the flags that are marked with an asterisk.\n";

static const char man_tail[] =
	".SH ENVIRONMENT\n"
	".TP\n"
	".BI FLANNELD_ FLAG\n"
	"Sets a flag that is not on the command line: FLANNELD_ETCD_PREFIX sets\n"
	"\\-\\-etcd\\-prefix. An empty variable counts as unset. A bad value and a misspelled\n"
	"name are logged, and the default is used.\n"
	".TP\n"
	".BR NODE_NAME \", \" POD_NAME \", \" POD_NAMESPACE\n"
	"With Kubernetes: the name of this Node. Without NODE_NAME, the agent reads it from its\n"
	"own Pod, which the other two name.\n"
	".TP\n"
	".B WIREGUARD_KEY_FILE\n"
	"The file with this node's private WireGuard key, in place of /run/flannel/wgkey.\n"
	".TP\n"
	".B WIREGUARD_PSK_FILE\n"
	"A file that overrides WireGuard's PSK, such as a mounted Secret. With Kubernetes, a\n"
	"change applies at once; with etcd, restart the agent.\n"
	".TP\n"
	".BR NO_COLOR \", \" TERM\n"
	"On a terminal, commands wrap their output and colour its labels. NO_COLOR=1 or\n"
	"TERM=dumb turns colour off. The flag \\-\\-terminal=COLUMNS[,color] gives a pipe the "
	"same\n"
	"layout; 0 columns turns wrapping off.\n"
	".TP\n"
	".B NOTIFY_SOCKET\n"
	"Set by systemd. The agent reports when the network is ready for the first time\n"
	"(READY=1), what is wrong (STATUS=), and when it stops.\n"
	".TP\n"
	".B JOURNAL_STREAM\n"
	"systemd sets this variable. If standard error is the journal, each log line has a\n"
	"priority. To see only warnings and errors:\n"
	".B journalctl \\-p warning \\-u loden\n"
	".TP\n"
	".BR WATCHDOG_USEC \", \" WATCHDOG_PID\n"
	"systemd sets these variables if the unit has WatchdogSec=.\n"
	"The agent then reports twice in this time that it does not hang.\n"
	".SH FILES\n"
	".TP\n"
	".I /etc/loden/loden.conf\n"
	"Variables for the agent. systemd reads this file, not the agent itself.\n"
	".TP\n"
	".I /run/flannel/subnet.env\n"
	"This node's subnet and MTU, for the CNI plugins.\n"
	".TP\n"
	".I /run/loden/lock\n"
	"Locked by the running agent. Contains its process id.\n"
	".TP\n"
	".I /run/loden/loden.sock\n"
	"Socket through which\n"
	".B loden status\n"
	"and other commands ask the agent; mode 0660.\n"
	".TP\n"
	".I /run/loden/last\\-exit\n"
	"Who stopped the last agent, and when. Missing after a crash.\n"
	".TP\n"
	".I /run/loden/ports\n"
	"The ports of the pods' bridge, so that the agent can repair them.\n"
	".TP\n"
	".I /run/loden/hostports\n"
	"The host ports of pods, so that the next agent can restore them.\n"
	".TP\n"
	".I /var/lib/loden/peers\n"
	"Saved state: the configuration of the network and the subnets of all nodes. The agent\n"
	"starts from it while etcd or the API server does not answer. If the directory is not\n"
	"writable, the file is in /run/loden.\n"
	".TP\n"
	".I /var/lib/loden/api\\-servers\n"
	"Addresses of the Kubernetes API servers, one IP:PORT per line. An agent in a pod learns\n"
	"them from the servers, and uses them when the service network does not work. You can add\n"
	"lines.\n"
	".TP\n"
	".IR /var/lib/loden/history \", \" /var/lib/loden/history.old\n"
	"What has happened on this node, for\n"
	".BR \"loden history\" .\n"
	"Each has at most 128 KiB.\n"
	".TP\n"
	".I /var/lib/loden/policies\n"
	"The NetworkPolicies and the pods that they need, for a start without the API server.\n"
	".TP\n"
	".I /var/lib/loden/flows\n"
	"The flow history, if the ConfigMap turns it on.\n"
	".TP\n"
	".I /var/lib/loden/lease.env\n"
	"The lease of this node's subnet and the address of etcd, for\n"
	".BR \"loden uninstall \\-\\-lease\" .\n"
	".SH EXIT STATUS\n"
	"0: done, or stopped by a signal. 1: cannot run: another agent runs, or the capability\n"
	"NET_ADMIN is missing. 2: a bad flag (flanneld exits with 0 then).\n"
	".PP\n"
	"The agent does not exit because of a fault that you can repair while it runs. It waits,\n"
	"and\n"
	".B loden status\n"
	"names the fault.\n"
	".SH SEE ALSO\n"
	".BR net\\-conf.json (5),\n"
	".BR loden\\-cni (8),\n"
	".BR ip (8),\n"
	".BR nft (8)\n";

void help_roff(FILE *out, const char *text)
{
	write_roff(out, text, strlen(text));
}

void help_entry(FILE *out, const char *help, const char *fallback)
{
	write_wrapped(out, "", help, write_roff);
	fputs(".\n", out);
	if (fallback) {
		fputs(".br\nDefault: ", out);
		help_roff(out, fallback);
		fputc('\n', out);
	}
}

static void write_metrics(FILE *out)
{
	fputs(".SH METRICS\n"
	      "With \\-\\-healthz\\-port, the agent serves these metrics at /metrics.\n"
	      ".B loden status \\-\\-json\n"
	      "has the same values.\n",
	      out);
	for (size_t i = 0; i < metrics_table_n; i++) {
		const struct metrics_row *row = &metrics_table[i];

		fputs(".TP\n.BR ", out);
		help_roff(out, row->name);
		if (row->labels)
			fprintf(out, " {%s}", row->labels);
		fprintf(out, " \" (%s)\"\n", row->type);
		help_entry(out, row->help, NULL);
	}
}

void help_man(FILE *out)
{
	fputs(man_head, out);
	fputs(man_flags, out);
	for (size_t i = 0; i < opts_table_n; i++) {
		const struct opts_row *row = &opts_table[i];

		if (row->section)
			fprintf(out, ".SS %s\n", row->section);
		fputs(".TP\n.B ", out);
		help_roff(out, "--");
		help_roff(out, row->name);
		if (row->arg) {
			fputc(' ', out);
			help_roff(out, row->arg);
		}
		fputs(row->ours ? " *\n" : "\n", out);
		help_entry(out, row->help, default_of(row));
	}
	write_metrics(out);
	fputs(man_tail, out);
}

/* --- loden.conf.example ----------------------------------------------------------------------- */

static const char conf_head[] =
	"# SPDX-License-Identifier: Apache-2.0\n"
	"# Written by \"loden man loden.conf\" from src/agent/options/opts.c; do not edit.\n"
	"#\n"
	"# /etc/loden/loden.conf: settings of the agent, if systemd runs it (loden.service).\n"
	"# To change a setting, remove the # in front of it and edit the value. Then run:\n"
	"# systemctl restart loden. Pods keep running.\n"
	"#\n"
	"# Where a text names a flag, such as --etcd-prefix, use its variable here:\n"
	"# FLANNELD_ETCD_PREFIX.\n"
	"#\n"
	"# Below /usr and /etc, the unit lets the agent write only to the usual CNI\n"
	"# directories. For another one run: systemctl edit loden, and add these lines:\n"
	"#   [Service]\n"
	"#   ReadWritePaths=/usr/local/lib/cni\n";

void help_conf(FILE *out)
{
	fputs(conf_head, out);
	for (size_t i = 0; i < opts_table_n; i++) {
		const struct opts_row *row = &opts_table[i];
		char name[OPTS_ENV_NAME_SIZE];

		if (row->section)
			fprintf(out, "\n# --- %s\n", row->section);
		if (!is_setting(row))
			continue;
		opts_env_name(row, name);
		fputc('\n', out);
		write_wrapped(out, "# ", row->help, write_plain);
		fprintf(out, ".\n#%s=%s\n", name, default_of(row) ? default_of(row) : "");
	}
}
