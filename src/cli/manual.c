/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/manual.h"

#include <string.h>

#include "backend/backend.h"
#include "cli/help.h"
#include "model/cni.h"
#include "wire/cni/keys.h"
#include "wire/netconf.h"

#define EXIT_USAGE 2

/* Writes the entry of one key: its name, the values that it takes, and its explanation. */
static void write_key(FILE *out, const char *key, const char *value, const char *help,
		      const char *fallback)
{
	fputs(".TP\n.BR ", out);
	help_roff(out, key);
	fputs(" \" (", out);
	for (; *value; value++) { /* an unescaped quote would end the argument of .BR */
		if (*value == '"')
			fputs("\\(dq", out);
		else
			fputc(*value, out);
	}
	fputs(")\"\n", out);
	help_entry(out, help, fallback);
}

/* --- net-conf.json(5) ------------------------------------------------------------------------- */

static const char netconf_head[] =
	".\\\" SPDX-License-Identifier: Apache-2.0\n"
	".\\\" Written by \"loden man net-conf.json\" from src/wire/netconf.c; do not edit.\n"
	".TH NET\\-CONF.JSON 5 \"\" \"loden\" \"File formats\"\n"
	".SH NAME\n"
	"net\\-conf.json \\- configuration of the pod network\n"
	".SH DESCRIPTION\n"
	"A JSON object with the configuration of the network, the same for all nodes of a\n"
	"cluster. flannel has the same format.\n"
	".PP\n"
	"On Kubernetes it is the file\n"
	".I /etc/kube\\-flannel/net\\-conf.json\n"
	"in the agent's pod, from the ConfigMap kube\\-flannel\\-cfg.\n"
	"With etcd it is the value of the key\n"
	".IR /coreos.com/network/config :\n"
	".PP\n"
	".RS\n"
	".nf\n"
	"etcdctl put /coreos.com/network/config \\(aq{\n"
	"  \"Network\": \"10.244.0.0/16\",\n"
	"  \"Backend\": {\"Type\": \"vxlan\"}\n"
	"}\\(aq\n"
	".fi\n"
	".RE\n"
	".PP\n"
	"Keys are not case\\-sensitive. Unknown keys are ignored.\n"
	"If values are wrong,\n"
	".B loden status\n"
	"and the log name all of them. A new node then waits until you have corrected them. A\n"
	"network that already works keeps its old configuration.\n"
	".SH KEYS\n";

static const char netconf_tail[] =
	".SH KEYS OF THE CONFIGMAP\n"
	"On Kubernetes, Loden's settings are in the ConfigMap\n"
	".BR kube\\-flannel\\-cfg .\n"
	"kubelet delivers a change to the agents within about two minutes.\n"
	".TP\n"
	".B net\\-conf.json\n"
	"The pod network and the backend. Running agents read changes.\n"
	".TP\n"
	".B cni\\-conf.json\n"
	"The CNI configuration that the agent installs on its node, see loden\\-cni(8). A change\n"
	"applies to new pods.\n"
	".TP\n"
	".B network\\-policy\n"
	"The NetworkPolicy mode: \"on\" enforces policies, \"audit\" only counts and logs what\n"
	"they would drop, and \"off\" ignores them. Write it in quotes. The manifests for a new\n"
	"cluster have \"on\"; without the key, the mode is \"audit\". A change needs no restart.\n"
	"While the value is invalid, the last valid one stays in use. \\-\\-network\\-policy\n"
	"overrides it.\n"
	".TP\n"
	".B cluster\\-network\\-policy\n"
	"The same for ClusterNetworkPolicies, with the same values and the same default. This\n"
	"mode is never stricter than the NetworkPolicy mode.\n"
	".TP\n"
	".B network\\-policy\\-routers\n"
	"Namespaces, separated by commas or spaces, in which a pod may use other addresses than\n"
	"its own, as a VPN gateway does. The pod also needs the annotation\n"
	".BR \"flannel.alpha.coreos.com/loden\\-router=true\" .\n"
	".TP\n"
	".B flow\\-history\n"
	"How long flow history keeps a connection after it was last seen: from 10m to 90d, such\n"
	"as 7d. Without the key, or with \"off\", nothing is recorded. A change needs no restart.\n"
	".TP\n"
	".B acceleration\n"
	"The level of eBPF acceleration: \"off\", \"shortcut\" or \"flow\\-cache\".\n"
	"The shortcut lets pod traffic skip the kernel's VXLAN code.\n"
	"The flow cache also lets busy connections skip the bridge, routing and netfilter.\n"
	"Both need the capability BPF, and are tested from Linux 6.12.\n"
	"The manifests for a new cluster have \"flow\\-cache\".\n"
	"Agents that have started with a lower level need a restart for it.\n"
	"Other changes need no restart.\n"
	"\\-\\-shortcut and \\-\\-fast\\-path override the key.\n"
	".TP\n"
	".B shortcut\n"
	"With \"off\", there is no acceleration, whatever the key acceleration says.\n"
	"With \"on\", the shortcut is on if that key is absent. Without both keys, it is off.\n"
	".TP\n"
	".BI FLANNELD_ FLAG\n"
	"Sets a flag of the agent: FLANNELD_IFACE sets \\-\\-iface. Write numbers and booleans in\n"
	"quotes. Agents read these keys only when they start, and flags in the DaemonSet override\n"
	"them. A DaemonSet that was patched from flannel's does not read them.\n"
	".TP\n"
	".I any other key\n"
	"Has no effect. The status names it, with the nearest known key.\n"
	".SH SEE ALSO\n"
	".BR loden (8)\n";

/* Returns a description of the values that the key accepts. */
static const char *key_values(const struct netconf_key *k)
{
	if (k->type == NETCONF_UINT32) /* the key's help text states the range */
		return "a whole number";
	return k->values ?: netconf_type_wants(k->type);
}

static void write_netconf_keys(FILE *out, const struct netconf_key *keys, size_t n)
{
	for (const struct netconf_key *k = keys; k < keys + n; k++)
		write_key(out, k->key, key_values(k), k->help, k->fallback);
}

static void write_netconf(FILE *out)
{
	size_t n;
	const struct netconf_key *keys = netconf_keys(&n);

	fputs(netconf_head, out);
	write_netconf_keys(out, keys, n);
	write_key(out, "Backend", "an object",
		  "How packets get to other nodes. Needs a Type. Without this key a node keeps the "
		  "type that it or the cluster already uses",
		  "{\"Type\":\"vxlan\"}");
	for (uint8_t i = BACKEND_NONE + 1; i < BACKEND__COUNT; i++) {
		const struct backend *b = backend_find(i);
		char type[LINK_NAME_SIZE + 2];

		fputs(".SH BACKEND ", out);
		for (const char *c = b->name; *c; c++)
			fputc(*c >= 'a' && *c <= 'z' ? *c - ('a' - 'A') : *c, out);
		snprintf(type, sizeof(type), "\"%s\"", b->name);
		fputc('\n', out);
		write_key(out, "Type", type, b->help, NULL);
		write_netconf_keys(out, b->keys, b->n_keys);
	}
	fputs(".SH CHANGING THE BACKEND\n"
	      "Among vxlan, host\\-gw, wireguard and ipip, change Type or VNI, and running agents\n"
	      "follow. Connections between pods survive. Other backends need a restart of each\n"
	      "agent.\n"
	      "To see what would happen, and what blocks it:\n"
	      ".B loden plan new\\-net\\-conf.json\n",
	      out);
	fputs(netconf_tail, out);
}

/* --- loden-cni(8) ----------------------------------------------------------------------------- */

static const char cni_head[] =
	".\\\" SPDX-License-Identifier: Apache-2.0\n"
	".\\\" Written by \"loden man loden-cni\" from src/wire/cni/keys.c; do not edit.\n"
	".TH LODEN\\-CNI 8 \"\" \"loden\" \"System administration\"\n"
	".SH NAME\n"
	"loden\\-cni \\- CNI plugins for the pod network\n"
	".SH DESCRIPTION\n"
	"A container runtime calls CNI plugins to connect a pod to the network, to check the\n"
	"connection, and to remove it. This program contains several plugins. The name by which\n"
	"it is called selects one; called as\n"
	".BR loden\\-cni ,\n"
	"the key\n"
	".B type\n"
	"of the configuration does.\n"
	".PP\n"
	"To install the plugins:\n"
	".B loden install\\-cni\n"
	".PP\n"
	"The plugins need no other programs. The plugin\n"
	".B flannel\n"
	"needs the file\n"
	".IR /run/flannel/subnet.env ,\n"
	"which the agent writes. Pods also start while the agent is down, unless it enforces\n"
	"NetworkPolicies and at least one exists: then a pod waits for its rules.\n"
	".PP\n"
	"You can replace the reference plugins of the same names while pods run, and roll back:\n"
	"results, errors, files and network setup are the same.\n";

static const char cni_tail[] =
	".SH ENVIRONMENT\n"
	".TP\n"
	".B CNI_COMMAND\n"
	"What to do: ADD, DEL, CHECK, GC, STATUS or VERSION. If it is not set, the program prints\n"
	"its version.\n"
	".TP\n"
	".BR CNI_CONTAINERID \", \" CNI_NETNS \", \" CNI_IFNAME\n"
	"The pod: its id, its network namespace, and the name of its interface.\n"
	".TP\n"
	".B CNI_ARGS\n"
	"Pairs of KEY=VALUE, separated by semicolons. The plugins know IP, GATEWAY, MAC and\n"
	"IgnoreUnknown.\n"
	".TP\n"
	".B CNI_PATH\n"
	"Directories with other plugins, separated by colons.\n"
	".SH FILES\n"
	".TP\n"
	".I /run/flannel/subnet.env\n"
	"This node's subnet and MTU, written by the agent.\n"
	".TP\n"
	".I /var/lib/cni/flannel\n"
	"For each pod, the configuration that flannel has passed to the next plugin.\n"
	".TP\n"
	".I /var/lib/cni/networks\n"
	"For each network, one file for each address in use.\n"
	".SH EXIT STATUS\n"
	"0: done; standard output has the result, if there is one. 1: failed; standard output has\n"
	"a JSON object with code, msg and details.\n"
	".SH SEE ALSO\n"
	".BR loden (8),\n"
	".I https://www.cni.dev/docs/spec\n";

static void write_cni(FILE *out)
{
	fputs(cni_head, out);
	fputs(".PP\nSupported CNI versions:", out);
	for (size_t i = 0; i < CNI_VERSION__COUNT; i++)
		fprintf(out, "%s %s", i ? "," : "", cni_version_names[i]);
	fputs(".\n.SH PLUGINS AND THEIR KEYS\n", out);
	for (enum cni_keys_plugin p = 0; p < CNI_KEYS__COUNT; p++) {
		fputs(".SS ", out);
		help_roff(out, cni_keys_plugin_names[p]);
		fputc('\n', out);
		help_entry(out, cni_keys_plugin_help[p], NULL);
		for (size_t i = 0; i < cni_keys_n; i++) {
			const struct cni_key *k = &cni_keys[i];

			if (k->plugin == p)
				write_key(out, k->key, k->value, k->help, k->fallback);
		}
	}
	fputs(cni_tail, out);
}

/* --- the command ------------------------------------------------------------------------------ */

const struct manual_page manual_pages[] = {
	{"loden", help_man},
	{"loden-cni", write_cni},
	{"net-conf.json", write_netconf},
	{"loden.conf", help_conf},
};
const size_t manual_pages_n = sizeof(manual_pages) / sizeof(manual_pages[0]);

int manual_main(int argc, char *argv[])
{
	const char *name = argc > 1 ? argv[1] : "loden";

	for (size_t i = 0; i < manual_pages_n; i++) {
		if (!strcmp(name, manual_pages[i].name)) {
			manual_pages[i].write(stdout);
			return 0;
		}
	}
	fputs("Usage: loden man [PAGE], where PAGE is one of:\n", stderr);
	for (size_t i = 0; i < manual_pages_n; i++)
		fprintf(stderr, "  %s\n", manual_pages[i].name);
	return EXIT_USAGE;
}
