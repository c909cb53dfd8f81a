/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/commands.h"

#include <string.h>

#include "kubectl/run.h"

const struct commands_flag commands_common_flags[] = {
	{"--output", "FORMAT", "json; --json is the same", .letter = "-o"},
	{"--namespace", "NAME", "the namespace of workloads and policies", .letter = "-n"},
	{"--all-namespaces", NULL,
	 "select the workloads of all namespaces, as flows does by default", .letter = "-A"},
	{"--loden-namespace", "NAME", "the namespace of Loden's DaemonSet; -n also accepts it"},
	{"--timeout", "DURATION", "the limit for each request, such as 30s or 2m; default 15s"},
	{"--allow-partial", NULL, "accept a result that lacks some nodes, such as one that is off"},
	{"-v", NULL, "print each call of kubectl"},
	{"--context", "NAME",
	 "as for kubectl, like --kubeconfig, --as and its other connection flags"},
	{0},
};

static const struct commands_flag status_flags[] = {
	{"--all", NULL, "list every node and every condition"},
	{"--wait", NULL,
	 "wait until no node needs attention or changes its backend; --timeout is then 5m in "
	 "total"},
	{"--for", "SETTING=VALUE",
	 "also wait for this backend, encryption, policies, cluster-policies, shortcut, "
	 "fast-path (the flow cache) or ipv6"},
	{0},
};

static const struct commands_flag test_flags[] = {
	{"--nodes", "LIST", "test only these nodes; by default all, or a sample of 6"},
	{"--target", "HOST:PORT",
	 "also connect to this TCP server; without it, nothing outside the cluster is "
	 "contacted"},
	{"--no-policy", NULL, "create no NetworkPolicy, and skip its checks"},
	{"--quick", NULL, "do not let `why` start privileged pods"},
	{0},
};

static const struct commands_flag why_flags[] = {
	{"--quick", NULL, "stop after the agents' verdict, and start no privileged pods"},
	{0},
};

static const struct commands_flag doctor_flags[] = {
	{"--all", NULL, "also list the checks that could not run, and more policy findings"},
	{"--facts", NULL, "print the collected data"},
	{"--pre", NULL, "check only what a node needs before it joins"},
	{"--fix", NULL, "preview the automatic fixes for NODE"},
	{"--yes", NULL, "with --fix, apply them"},
	{"--allow", "LIST",
	 "also apply fixes that affect other programs: firewall, bridge-netfilter, leftovers"},
	{0},
};

static const struct commands_flag nodes_flags[] = {
	{"--all", NULL, "probe all other nodes from NODE now"},
	{0},
};

static const struct commands_flag flows_flags[] = {
	{"--since", "DURATION", "what was last seen in this time, such as 30m, 8h or 7d"},
	{"--dropped", NULL,
	 "what policies have dropped, or would drop in audit mode, with their names"},
	{"--from", "SOURCE",
	 "such as web, shop/web, deploy/web, svc/web, node/NAME, an address or a CIDR"},
	{"--to", "TARGET", "the same for the target"},
	{"--port", "PORT", "such as 53, 53/udp or udp"},
	{"--all", NULL, "also probes, drops that policies allow now, and all gaps"},
	{"--watch", NULL, "keep printing new and changed records", .letter = "-w"},
	{0},
};

static const struct commands_flag policy_suggest_flags[] = {
	{"--since", "DURATION", "use only what was last seen in this time"},
	{"--internet", NULL,
	 "where a pod has reached a public address, allow the internet on that port"},
	{"--ranges", NULL, "where a port has many peers or a NodePort, allow a range of addresses"},
	{0},
};

static const struct commands_flag policy_allow_flags[] = {
	{"--from", "SOURCE", "choose the drops of this source, as for flows"},
	{"--to", "TARGET", "choose the drops to this target"},
	{"--port", "PORT", "only those to this port, such as 53, 53/udp or udp"},
	{"--since", "DURATION", "only those that were last seen in this time"},
	{"--internet", NULL,
	 "where a pod has tried a public address, allow the internet on that port"},
	{"--ranges", NULL, "where a port has many peers or a NodePort, allow a range of addresses"},
	{0},
};

static const struct commands_flag bundle_flags[] = {
	{"--keep-names", NULL, "keep the real names and addresses"},
	{0},
};

static const struct commands_flag policy_try_flags[] = {
	{"--filename", "FILE", "the same as FILE", .letter = "-f"},
	{"--recursive", NULL, "also read the subdirectories", .letter = "-R"},
	{"--since", "DURATION", "of the flow history, judge only what was last seen in this time"},
	{"--node", "NODE", "query only this node"},
	{0},
};

static const struct commands_flag plan_flags[] = {
	{"--filename", "FILE", "the same as FILE", .letter = "-f"},
	{"--node", "NODE", "query only this node"},
	{0},
};

static const struct commands_flag history_flags[] = {
	{"--since", "DURATION", "how far back, such as 30m, 8h or 7d; default 24h"},
	{0},
};

static const struct commands_flag rotate_key_flags[] = {
	{"--all", NULL, "rotate the keys of all nodes in turn, and stop at the first failure"},
	{0},
};

static const struct commands_flag report_flags[] = {
	{"--since", "DURATION", "map only what was last seen in this time"},
	{0},
};

static const struct commands_flag check_flags[] = {
	{"--allow-unenforced-policies", NULL,
	 "accept that a migration from Cilium or Calico suspends all policies"},
	{"--image", "IMAGE", "the image of Loden; required"},
	{"--image-pull-secret", "NAME", "a Secret for that image, in the namespace of flannel"},
	{"--wireguard-handover", NULL,
	 "you will start Loden beside flanneld, as make-patch.sh does"},
	{0},
};

const struct commands_row commands_table[] = {
	{
		.name = "status",
		.run = run_status,
		.operands = COMMANDS_NODE,
		.summary = "Show the health and the settings of the pod network, worst nodes "
			   "first.",
		.flags = status_flags,
		.examples = "kubectl loden status\n"
			    "kubectl loden status node-1 -o json\n"
			    "kubectl loden status --wait --for backend=wireguard --timeout "
			    "10m\n",
		.exit_codes = "0 no node needs attention, 1 some do.",
	},
	{
		.name = "test",
		.run = run_test,
		.summary = "Test the pod network from unprivileged pods in a temporary "
			   "namespace.",
		.details = "It checks pod to pod, full-size packets, Services, DNS, the API "
			   "server and NetworkPolicies. `why` explains failures.",
		.flags = test_flags,
		.examples = "kubectl loden test\n"
			    "kubectl loden test --nodes node-1,node-7 --target "
			    "example.org:443\n"
			    "kubectl loden test -o json\n",
		.exit_codes = "0 passed, 1 a check fails, 3 a check could not run.",
	},
	{
		.name = "why",
		.run = run_why,
		.operands = COMMANDS_ENDS,
		.needs_one_namespace = true,
		.summary = "Find out why A cannot reach B.",
		.details = "Both are pods, nodes, addresses, deploy/NAME or svc/NAME. B may also "
			   "be a DNS name.",
		.flags = why_flags,
		.examples = "kubectl loden why -n shop deploy/web svc/db:5432\n"
			    "kubectl loden why shop/web-7d9f node/node-1 --quick\n"
			    "kubectl loden why 203.0.113.5 node-1:30080\n",
		.exit_codes = "0 the connection works, 1 it fails, 3 unknown.",
	},
	{
		.name = "doctor",
		.run = run_doctor,
		.operands = COMMANDS_NODE,
		.summary = "Find problems on the nodes, and show their fixes.",
		.flags = doctor_flags,
		.examples = "kubectl loden doctor\n"
			    "kubectl loden doctor node-1 --fix --yes --allow firewall\n",
		.exit_codes = "0 nothing found, 1 risk, 3 fault, 4 pods are cut off.",
	},
	{
		.name = "nodes",
		.run = run_nodes,
		.operands = COMMANDS_NODE,
		.summary = "Show connectivity between nodes.",
		.flags = nodes_flags,
		.examples = "kubectl loden nodes\n"
			    "kubectl loden nodes node-1 --all\n",
		.exit_codes = "0 success, 1 a node reaches none of the nodes that it probes.",
	},
	{
		.name = "flows",
		.run = run_flows,
		.operands = COMMANDS_NODE,
		.summary = "List connections and their NetworkPolicy verdicts.",
		.details = "With any of its flags, it lists the flow history by workload. That "
			   "needs the key flow-history in the ConfigMap.",
		.flags = flows_flags,
		.examples = "kubectl loden flows -n shop\n"
			    "kubectl loden flows --since 7d --dropped\n"
			    "kubectl loden flows -n shop --to svc/db -w\n",
	},
	{
		.name = "policy suggest",
		.run = run_policy_suggest,
		.coverage = COMMANDS_EACH_NODE,
		.needs_one_namespace = true,
		.summary = "Print NetworkPolicies that allow a namespace's recorded connections, "
			   "and a default deny.",
		.details = "It applies nothing, and needs the key flow-history in the ConfigMap.",
		.flags = policy_suggest_flags,
		.examples = "kubectl loden policy suggest -n shop >shop.yaml\n"
			    "kubectl loden policy try shop.yaml\n",
	},
	{
		.name = "policy allow",
		.run = run_policy_allow,
		.coverage = COMMANDS_EACH_NODE,
		.needs_one_namespace = true,
		.summary = "Print a namespace's NetworkPolicies with new rules for chosen drops.",
		.details = "It applies nothing, and prints only the policies that change. It needs "
			   "--from or --to, and the key flow-history in the ConfigMap.",
		.flags = policy_allow_flags,
		.examples = "kubectl loden flows -n shop --dropped\n"
			    "kubectl loden policy allow -n shop --from deploy/reports --to svc/db "
			    ">fix.yaml\n",
	},
	{
		.name = "policy try",
		.run = run_policy_try,
		.coverage = COMMANDS_EACH_NODE,
		.operands = COMMANDS_FILES,
		.needs_one_namespace = true,
		.summary = "List the connections that new NetworkPolicies would deny.",
		.details = "It changes nothing. FILE is a manifest, a directory of manifests, or "
			   "- for standard input. Nodes get only its policies and Namespaces.",
		.flags = policy_try_flags,
		.examples = "kubectl loden policy try default-deny.yml -n shop\n"
			    "helm template shop ./chart | kubectl loden policy try -\n",
		.exit_codes = "0 no connection would end, 1 some would, 3 unknown.",
	},
	{
		.name = "plan",
		.run = run_plan,
		.operands = COMMANDS_FILE,
		.summary = "Preview what the agents would change, now or with another "
			   "net-conf.json.",
		.details = "It changes nothing. Lines labelled FIRST name what to fix "
			   "beforehand. FILE may be - for standard input.",
		.flags = plan_flags,
		.examples = "kubectl loden plan new-net-conf.json\n",
		.exit_codes = "0 no changes, 1 changes.",
	},
	{
		.name = "history",
		.run = run_history,
		.operands = COMMANDS_NODE,
		.summary = "Show past repairs, outages and restarts.",
		.flags = history_flags,
		.examples = "kubectl loden history --since 8h\n",
	},
	{
		.name = "explain",
		.run = run_explain,
		.operands = COMMANDS_TEXT,
		.summary = "Explain an error message, or an id from status, doctor or why.",
		.details = "With -, it reads a log from standard input. Without TEXT, it lists "
			   "all ids.",
		.examples = "kubectl loden explain 'cni plugin not initialized'\n"
			    "kubectl describe pod web | kubectl loden explain -\n",
		.exit_codes = "0 explained, 1 unknown message.",
	},
	{
		.name = "rotate-key",
		.run = run_rotate_key,
		.coverage = COMMANDS_EACH_NODE,
		.operands = COMMANDS_NODE,
		.summary = "Give a node a new WireGuard key.",
		.details = "Its pod traffic pauses until the other nodes have learned the key.",
		.flags = rotate_key_flags,
		.examples = "kubectl loden rotate-key node-1\n",
		.exit_codes = "0 done, 1 a key is not changed.",
	},
	{
		.name = "report",
		.run = run_report,
		.coverage = COMMANDS_ANY_NODE,
		.summary = "Print one HTML page with the nodes' health, their connectivity, and "
			   "a map of the workloads.",
		.details = "The map needs the key flow-history in the ConfigMap; -n limits it to "
			   "one namespace.",
		.flags = report_flags,
		.examples = "kubectl loden report >cluster.html\n",
	},
	{
		.name = "bundle",
		.run = run_bundle,
		.operands = COMMANDS_NODE,
		.summary = "Print a support bundle to attach to a bug report.",
		.details = "It has diagnostics, logs, flows and all network policies, but no keys, "
			   "tokens or passwords. Names and addresses are replaced.",
		.flags = bundle_flags,
		.examples = "kubectl loden bundle >bundle.txt\n",
	},
	{
		.name = "check",
		.run = run_check,
		.operands = COMMANDS_NODE,
		.summary = "Check before an installation or a migration whether Loden fits.",
		.flags = check_flags,
		.examples = "kubectl loden check --image registry.example.org/loden:" LODEN_VERSION
			    "\n",
		.exit_codes = "0 Loden fits, 1 it does not, 3 unknown.",
	},
	{
		.name = "version",
		.run = run_version,
		.summary = "Print the version of this plugin.",
		.examples = "kubectl loden version -o json\n",
	},
	{0},
};

const struct commands_row *commands_find(const char *name)
{
	for (const struct commands_row *c = commands_table; c->name; c++) {
		if (strcmp(c->name, name) == 0)
			return c;
	}
	return NULL;
}

const struct commands_flag *commands_find_flag(const struct commands_flag *list, const char *name)
{
	for (const struct commands_flag *f = list; f && f->name; f++) {
		if (strcmp(f->name, name) == 0 || (f->letter && strcmp(f->letter, name) == 0))
			return f;
	}
	return NULL;
}
