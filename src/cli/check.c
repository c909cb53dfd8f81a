/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/check.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/options/conf.h"
#include "agent/options/iface_flags.h"
#include "agent/options/opts_notes.h"
#include "backend/backend.h"
#include "cli/cluster.h"
#include "core/planner/default_backend.h"
#include "diag/cmd/doctor.h"
#include "diag/cmd/kube_ask.h"
#include "diag/cmd/where.h"
#include "diag/os/doctor/distribution.h"
#include "diag/os/node/agent.h"
#include "diag/os/node/collect.h"
#include "diag/os/node/pod_network.h"
#include "model/other_network.h"
#include "os/file.h"
#include "os/kernel/kernel.h"
#include "os/proc.h"
#include "wire/kube/lease.h"
#include "wire/lines_json.h"
#include "wire/netconf.h"

#define NODES_NAMED 5 /* the most nodes with a bad lease that the report names */

#define VXLAN_PORT		8472
/* kube-proxy's metrics port, which shows that kube-proxy itself runs. The health port does not show
 * that, because Cilium can serve it instead. */
#define KUBE_PROXY_METRICS_PORT 10249

enum verdict {
	STOPS,
	UNKNOWN,
	DIFFERS,
	FITS,
	VERDICT__COUNT,
};

static const char *const ids[VERDICT__COUNT] = {"stops", "unknown", "differs", "ok"};

struct check {
	char lines[VERDICT__COUNT][8192];
	json_t *items; /* the results in `lines` as JSON, for --json; owned by this struct */
	char **facts;
	struct text settings; /* the flags to suggest for `helm install` */
	struct opts opts;
	bool knows_flags; /* `opts` has flannel's flags and variables */
	bool has_admission_obstacle;
	struct netconf net;
	size_t n_nodes, n_bad;
	struct kube_node own;
};

_printf_(3, 4) static void say(struct check *c, enum verdict v, const char *fmt, ...)
{
	static const char *const labels[VERDICT__COUNT] = {"STOPS", "?", "differs", "ok"};
	struct text t = TEXT_MORE(c->lines[v]);
	char line[2000];
	va_list args;

	va_start(args, fmt);
	vsnprintf(line, sizeof(line), fmt, args);
	va_end(args);
	json_array_append_new(c->items, json_pack("{s:s, s:o}", "result", ids[v], "text",
						  lines_json_string(line)));
	for (char *rest, *part = strtok_r(line, "\n", &rest); part;
	     part = strtok_r(NULL, "\n", &rest))
		text_add(&t, "%-8s %s\n", part == line ? labels[v] : "", part);
}

/* Returns the value of the first NAME=VALUE argument that has this name, and whose value contains
 * `part`. Returns NULL if there is none. */
static const char *fact(const struct check *c, const char *name, const char *part)
{
	const size_t n = strlen(name);

	for (char **f = c->facts; *f; f++) {
		if (strcspn(*f, "=") == n && text_begins(*f, name) && strstr(*f + n, part))
			return *f + n + ((*f)[n] == '=');
	}
	return NULL;
}

/* ---- the DaemonSet ---- */

static void check_shape(struct check *c)
{
	static const struct {
		const char *fact, *part;
		enum verdict verdict;
		const char *before, *after; /* the text around the fact's value */
	} rows[] = {
		{"beside", "calico", STOPS, "this is Canal (",
		 "): Loden does not do Calico's work. Keep Canal, or see "
		 "docs/install/from-flannel.md"},
		{"hook", "", STOPS, "flannel's container has a lifecycle hook with a command",
		 ", and Loden's image has no other programs"},
		{"twice", "", STOPS, "two DaemonSets of flannel have a pod on the node ",
		 ": delete the one that is left over"},
		{"other-cpu", "", STOPS, "the node ",
		 " has an architecture that the image lacks: build one with ./dev image --arch, "
		 "or give such nodes a DaemonSet of their own"},
		{"entry-point", "", UNKNOWN, "flannel's container has no command",
		 ": flags that the entry point of its image adds are not seen, and would be lost"},
		{"other-os", "", DIFFERS, "nodes without Linux, such as ", ", keep their flannel"},
		{"manager", "", DIFFERS, "",
		 " manages the DaemonSet, and would put flannel back: migrate there"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const char *value = fact(c, rows[i].fact, rows[i].part);

		if (value)
			say(c, rows[i].verdict, "%s%s%s", rows[i].before, TEXT_ESCAPED(value),
			    rows[i].after);
	}
}

/* Checks flannel's command and flags. Returns whether the other checks can run: the flags must be
 * valid, and include --kube-subnet-mgr. */
static bool check_flags(struct check *c, int argc, char *argv[])
{
	const char *program = strrchr(argv[0], '/') ? strrchr(argv[0], '/') + 1 : argv[0];
	const char *image = fact(c, "flannel", ""), *minor = image ? strstr(image, ":v0.") : NULL;
	char notes[1000] = "";
	struct text t = TEXT(notes);
	struct err err;
	int n = 0;

	if (strcmp(program, "flanneld") != 0) {
		say(c, UNKNOWN,
		    "flannel's command is %s, and Loden's image has only flanneld. To see "
		    "whether that is enough, run deploy/from-flannel/make-patch.sh",
		    TEXT_VALUE(argv[0]));
		return false;
	}
	for (int i = 0; i < argc; i++) { /* the migration removes the logtostderr flags */
		if (!strstr(argv[i], "logtostderr"))
			argv[n++] = argv[i];
	}
	if (opts_parse(n, argv, &c->opts, &err) < 0) {
		say(c, STOPS, "flannel's flags: %s", err.text);
		return false;
	}
	opts_env(environ, &c->opts, &t);
	c->knows_flags = true;
	opts_notes_variables(environ, &c->opts, &t);
	opts_notes_arguments(n, argv, &c->opts, &t);
	say(c, DIFFERS, "%s", notes);
	for (size_t i = 0; i < opts_table_n; i++) {
		if (c->opts.given & 1ull << i && opts_table[i].effect == OPTS_NO_EFFECT)
			say(c, DIFFERS, "--%s has no effect", opts_table[i].name);
	}
	say(c, FITS, "Loden accepts flannel's flags and variables");
	if (!c->opts.kube_subnet_mgr && minor && text_number(minor + strlen(":v0.")) < 18)
		say(c, STOPS, "flannel before 0.18 uses etcd's API v2, and Loden has only v3");
	else if (!c->opts.kube_subnet_mgr)
		say(c, UNKNOWN, "flannel has its configuration in etcd, which this does not read");
	return c->opts.kube_subnet_mgr;
}

/* ---- the network ---- */

/* Checks that Loden will start before flanneld deletes its WireGuard interface. The chart arranges
 * that by itself. */
static void check_handover(struct check *c)
{
	const bool is_by_helm = fact(c, "manager", "Helm");
	const char *obstacle = NULL;

	if (fact(c, "beside", ""))
		obstacle = "flannel's pod has other containers, so Loden cannot start beside it";
	else if (fact(c, "on-delete", "") && !is_by_helm)
		obstacle = "the DaemonSet's strategy is OnDelete, so Loden cannot start beside it";
	else if (!fact(c, "handover", "") && !is_by_helm)
		obstacle =
			"use the handover, as make-patch.sh and the kustomize component "
			"wireguard-handover do. Then repeat this check with --wireguard-handover";
	if (obstacle)
		say(c, STOPS,
		    "pod traffic would leave unencrypted from the end of flanneld until Loden "
		    "runs: %s. See \"WireGuard\" in docs/install/from-flannel.md",
		    obstacle);
	else
		say(c, DIFFERS,
		    "migrating a node pauses traffic briefly, because flanneld deletes its "
		    "interface. Loden starts beside it, so pod traffic never leaves unencrypted");
}

static void say_backend(struct check *c)
{
	const struct transport t = backend_transport(&c->net);

	if (backend_find(c->net.backend)->commands)
		say(c, STOPS,
		    "the backend runs commands: it needs an image with your programs, and "
		    "make-patch.sh --allow-extension");
	if (t.encrypted)
		check_handover(c);
	else if (t.protocol && t.kind != LINK_VXLAN && t.port[IPV4])
		say(c, DIFFERS, "each node is cut off from the end of flanneld until Loden runs");
	if (t.guarded && c->opts.vxlan_guard)
		say(c, DIFFERS,
		    "only the addresses that nodes publish may send through the overlay "
		    "(--vxlan-guard)");
	if (c->opts.ip_masq)
		say(c, DIFFERS,
		    "masquerading moves to the nf_tables table loden: an ACCEPT in iptables' nat "
		    "exempts no packet from it (--no-masq does)");
	say(c, DIFFERS,
	    "agents repair routes and rules that others change, send echo requests to 8 other "
	    "nodes, and have a page on port %lld",
	    (long long)(c->opts.healthz_port ? c->opts.healthz_port : 8081));
}

static void on_own_node(void *arg, const struct kube_node *n)
{
	struct check *c = arg;
	const char *node = fact(c, "node", "");
	struct lease l;
	struct err err;

	if (node && strcmp(node, n->name) == 0 &&
	    kube_lease_decode(n, &l, &err) == KUBE_LEASE_WHOLE)
		default_backend_set(&c->net, l.backend);
}

/* Chooses the backend if the configuration names none. As in the agent, the backend of this node's
 * lease is used. API errors are ignored here, because check_nodes() reports them. */
static void find_unnamed_backend(struct check *c)
{
	struct kube_ask *ask = NULL;
	struct err err;

	if (kube_ask_new(&c->opts, &ask, &err) == 0)
		kube_ask_nodes(ask, on_own_node, c, &err);
	kube_ask_free(ask);
	say(c, DIFFERS,
	    "the configuration has no Backend: Loden keeps the backend of each node's lease");
}

static bool check_network(struct check *c)
{
	const char *path = c->opts.net_config_path;
	char complaints[1500] = "";
	struct err err;
	uint8_t *json;
	size_t n;
	int n_bad;

	if (file_load(path, LIMIT_NETCONF_BYTES, &json, &n, &err) < 0) {
		say(c, UNKNOWN, "%s", err.text);
		return false;
	}
	n_bad = conf_decode_network(&c->opts, (char *)json, n, &c->net, &TEXT(complaints));
	free(json);
	if (n_bad) {
		say(c, STOPS, "%s: %s", TEXT_VALUE(path), complaints);
		return false;
	}
	if (c->net.backend_unnamed)
		find_unnamed_backend(c);
	say(c, FITS, "Loden accepts %s, with the backend %s", TEXT_VALUE(path),
	    backend_name(c->net.backend));
	say_backend(c);
	return true;
}

static void on_node(void *arg, const struct kube_node *n)
{
	struct check *c = arg;
	const bool v6 = netconf_leads6(&c->net);
	const char *node = fact(c, "node", "");
	struct err err = {"it has another backend"};
	struct lease l;
	int r = kube_lease_decode(n, &l, &err);

	if (r == KUBE_LEASE_IGNORED)
		return;
	c->n_nodes++;
	if (r == KUBE_LEASE_WHOLE || r == KUBE_LEASE_HALF)
		r = backend_is_alike(l.backend, c->net.backend) ? lease_check(&l, v6, &c->net, &err)
								: -1;
	if (r != 0 && c->n_bad++ < NODES_NAMED)
		say(c, STOPS, "Loden would ignore node %s: %s", TEXT_VALUE(n->name), err.text);
	if (node && strcmp(node, n->name) == 0)
		c->own = *n;
}

static void check_nodes(struct check *c)
{
	struct kube_ask *ask = NULL;
	struct err err;
	int r = kube_ask_new(&c->opts, &ask, &err);

	if (r == 0)
		r = kube_ask_nodes(ask, on_node, c, &err);
	kube_ask_free(ask);
	if (r < 0)
		say(c, UNKNOWN, "with flannel's ServiceAccount, Loden cannot list the Nodes: %s",
		    err.text);
	else if (c->n_bad > NODES_NAMED)
		say(c, STOPS, "and %zu more nodes", c->n_bad - NODES_NAMED);
	else if (!c->n_bad)
		say(c, FITS,
		    "Loden reads the Nodes with flannel's ServiceAccount, and accepts all %zu "
		    "leases",
		    c->n_nodes);
}

/* ---- this node ---- */

static int choose_uplink(struct check *c, struct uplink *ret, struct err *err)
{
	const bool v6 = netconf_leads6(&c->net);
	struct iface_flags flags = {0};
	struct arena arena = {0};
	struct os *os = NULL;
	struct ifaces ifaces;
	int r = iface_flags_init(&flags, &c->opts, err);

	memcpy(flags.uplink.enabled, c->net.enabled, sizeof(flags.uplink.enabled));
	memcpy(flags.uplink.internal, c->own.internal_ip, sizeof(flags.uplink.internal));
	flags.uplink.known[v6][0] = kube_lease_node_address(&c->own, v6);
	if (r == 0)
		r = kernel_open(&os, err);
	if (r == 0)
		r = kernel_ifaces(os, &flags.uplink.can_reach, &arena, &ifaces, err);
	if (r == 0)
		r = uplink_choose(&flags.uplink, &ifaces, ret, err);
	kernel_close(os);
	arena_fini(&arena);
	iface_flags_fini(&flags);
	return r;
}

static void check_uplink(struct check *c)
{
	const bool v6 = netconf_leads6(&c->net);
	const struct ip published = kube_lease_node_address(&c->own, v6);
	const unsigned by_hand = KUBE_ANN_BIT(KUBE_ANN_PUBLIC_IP_OVERWRITE + v6) |
				 KUBE_ANN_BIT(KUBE_ANN_NODE_PUBLIC_IP + v6);
	char ours[IP_STRLEN], theirs[IP_STRLEN];
	struct uplink u;
	struct err err;
	int r;

	if (c->own.anns.present & by_hand) {
		say(c, FITS, "an annotation gives this node its address, and Loden follows it");
		return;
	}
	r = choose_uplink(c, &u, &err);
	if (r != 0) {
		say(c, r == UPLINK_NONE ? STOPS : UNKNOWN, "the uplink of this node: %s", err.text);
		return;
	}
	ip_format(&u.public_ip[v6], ours);
	if (!ip_is_set(&published) || ip_eq(&u.public_ip[v6], &published))
		say(c, FITS, "on this node Loden takes %s and the address %s", TEXT_VALUE(u.name),
		    ours);
	else
		say(c, DIFFERS,
		    "on this node Loden takes %s and the address %s, but flannel has %s",
		    TEXT_VALUE(u.name), ours, ip_format(&published, theirs));
}

/* ---- another pod network ---- */

static void take_plugin_results(struct check *c)
{
	for (char **f = c->facts; *f; f++) {
		const char *value = strchr(*f, '=');

		for (enum verdict v = 0; value && v < VERDICT__COUNT; v++) {
			if (text_begins(*f, FACT_NAME("%s=", ids[v])))
				say(c, v, "%s", value + 1);
		}
		if (value && text_begins(*f, "set="))
			text_add(&c->settings, "--set %s ", value + 1);
	}
}

static void check_kube_proxy(struct check *c)
{
	if (fact(c, "kube-proxy", "") || proc_has_port(true, KUBE_PROXY_METRICS_PORT))
		say(c, FITS, "kube-proxy runs");
	else
		say(c, STOPS,
		    "Loden needs kube-proxy, which has no DaemonSet and no metrics port on this "
		    "node. With kubeadm: kubeadm init phase addon kube-proxy, with the "
		    "--config of your kubeadm init");
}

/* Reports if Calico uses its nftables data plane. With nftablesMode Auto, only the presence of
 * Calico's nftables table on a node shows which data plane is in use. */
static void check_calico_data_plane(struct check *c)
{
	static char facts[256u << 10];
	bool has_table = false;
	struct fact f;

	collect_within(collect_firewall, COLLECT_MS, &TEXT(facts));
	/* Ignores Calico's ARP table, because Felix also creates it with the iptables data
	 * plane. */
	for (const char *at = facts; facts_next(&at, "firewall/table-of/calico/", &f);)
		has_table |= !fact_says(&f, "family", "arp");
	if (has_table)
		say(c, UNKNOWN,
		    "Calico uses the nftables data plane on this node, which the migration does "
		    "not cover. Change that first, or see \"With an outage\" "
		    "in " OTHER_NETWORK_PAGE);
	else if (!facts_find(facts, "firewall/table-of/", &f) || f.value[0] == '?')
		say(c, UNKNOWN,
		    "Calico's data plane is not known, because this node's "
		    "nftables tables cannot be read");
}

/* Chooses a free UDP port for VXLAN, and makes the checks of `loden doctor` use that port. */
static void choose_port(struct check *c)
{
	char json[100], complaints[200] = "";
	uint16_t port = VXLAN_PORT;

	while (proc_has_port(false, port))
		port++;
	say(c, port == VXLAN_PORT ? FITS : DIFFERS,
	    "UDP port %u is free on this node. Firewalls must allow it between the nodes", port);
	text_add(&c->settings, "--set flannel.backendPort=%u", port);
	text_add(&TEXT(json),
		 "{\"Network\": \"10.244.0.0/16\", "
		 "\"Backend\": {\"Type\": \"vxlan\", \"Port\": %u}}",
		 port);
	agent_place.pre = true;
	if (netconf_decode_given(json, strlen(json), &c->net, &TEXT(complaints)) != 0)
		abort();
	c->net.network[IPV4] = (struct cidr){0};
	pod_network_suppose(&c->net);
}

/* ---- the admission policies ---- */

#define NO_ADMISSION "no-admission="

static void refuse_admission(struct check *c, const char *obstacle)
{
	say(c, DIFFERS, "do not add the admission policies yet: %s. See docs/install/admission.md",
	    obstacle);
	c->has_admission_obstacle = true;
}

/* Checks the cases of docs/install/admission.md that flannel's flags show. */
static void check_admission_flags(struct check *c)
{
	char prefix[KUBE_PREFIX_SIZE];

	if (c->opts.kubeconfig_file[0])
		refuse_admission(c, "they do not apply to agents that log in with a kubeconfig");
	if (kube_prefix_parse(c->opts.kube_annotation_prefix, prefix, NULL) < 0 ||
	    strcmp(prefix, "flannel.alpha.coreos.com/") != 0)
		refuse_admission(c, "they must first get the agents' --kube-annotation-prefix");
}

static void check_admission(struct check *c, bool has_flannel)
{
	if (!fact(c, "admission", ""))
		return;
	for (char **f = c->facts; *f; f++) {
		if (text_begins(*f, NO_ADMISSION))
			refuse_admission(c, *f + strlen(NO_ADMISSION));
	}
	if (fact(c, "other-os", ""))
		refuse_admission(c, "flannel on nodes without Linux may use a token that belongs "
				    "to no Node, and they would deny its writes");
	if (c->knows_flags)
		check_admission_flags(c);
	else if (has_flannel)
		refuse_admission(c, "flannel's flags are not known");
	if (!c->has_admission_obstacle)
		say(c, FITS,
		    "the admission policies fit. Add admission.yml, or with Helm set "
		    "loden.admissionPolicies=true");
	if (fact(c, "network", "") || fact(c, "manager", "Helm"))
		text_add(&c->settings, "%s--set loden.admissionPolicies=%s",
			 c->settings.len ? " " : "", c->has_admission_obstacle ? "false" : "true");
}

/* ---- the command ---- */

static const char *next_step(const struct check *c)
{
	_cleanup_(arena_fini) struct arena a = {0};

	if (fact(c, "network", ""))
		return "in " OTHER_NETWORK_PAGE;
	if (fact(c, "manager", "Helm"))
		return "helm upgrade (docs/install/from-flannel.md)";
	/* Talos would undo a patch of its own DaemonSet. */
	if (distribution_is_talos(&a))
		return "the migration in docs/install/talos.md";
	return "make-patch.sh (docs/install/from-flannel.md)";
}

static void print_text(const struct check *c, const char *network)
{
	char doctor[] = "doctor", pre[] = "--pre";

	if (*c->lines[STOPS])
		printf("Loden CANNOT replace %s as it is set up.\n", network);
	else if (*c->lines[UNKNOWN])
		printf("It is NOT KNOWN whether Loden can replace %s.\n", network);
	else
		printf("Loden %s fits. The next step is %s.\n", LODEN_VERSION, next_step(c));
	for (size_t i = 0; i < VERDICT__COUNT; i++)
		fputs(c->lines[i], stdout);
	if (c->settings.len)
		printf("\nThe chart values for this cluster:\n  %s\n", c->settings.buf);
	puts("\nThis node (loden doctor --pre):");
	fflush(stdout);
	doctor_main(2, (char *[]){doctor, pre, NULL});
}

static void print_json(const struct check *c)
{
	char doctor[] = "doctor", pre[] = "--pre", json[] = "--json";

	printf("{\"version\": 1, \"checks\": ");
	json_dumpf(c->items, stdout, JSON_INDENT(2));
	if (c->settings.len) {
		json_auto_t *settings = lines_json_string(c->settings.buf);

		printf(", \"helm_flags\": ");
		json_dumpf(settings, stdout, JSON_ENCODE_ANY);
	}
	printf(", \"doctor\": ");
	fflush(stdout);
	doctor_main(3, (char *[]){doctor, pre, json, NULL});
	puts("}");
}

int check_main(int argc, char *argv[])
{
	static struct check c;
	static char settings[500];
	int words = 1;

	while (words < argc && strcmp(argv[words], "--") != 0)
		words++;
	argv[words++] = NULL;
	c.facts = argv + 1;
	c.settings = TEXT(settings);
	c.items = json_array();
	check_shape(&c);
	take_plugin_results(&c);
	if (fact(&c, "network", "")) {
		say(&c, FITS, "the present pod network is %s", fact(&c, "network", ""));
		check_kube_proxy(&c);
		choose_port(&c);
		if (fact(&c, "network", other_network_table[OTHER_NETWORK_CALICO].name))
			check_calico_data_plane(&c);
	} else if (words >= argc) {
		say(&c, UNKNOWN,
		    "no pod of a DaemonSet runs flanneld, or another pod network that Loden "
		    "recognizes. For the flannel of k3s, Talos or systemd, docs/install has a page "
		    "each. For another network, see \"With an outage\" in " OTHER_NETWORK_PAGE);
	} else if (check_flags(&c, argc - words, argv + words) && check_network(&c)) {
		check_nodes(&c);
		check_uplink(&c);
	}
	check_admission(&c, words < argc);
	if (fact(&c, "json", ""))
		print_json(&c);
	else
		print_text(&c, fact(&c, "network", "")
				       ?: words < argc ? "flannel"
						       : "the present pod network");
	json_decref(c.items);
	return *c.lines[STOPS] ? 1 : *c.lines[UNKNOWN] ? CLUSTER_CANNOT : 0;
}
