/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/explain/explain.h"

static const struct explain_row rows[] = {
	{
		.texts = "nf_conntrack_max: no such file or directory",
		.means = "kube-proxy does not start, because the kernel module nf_conntrack is "
			 "not loaded.",
		.next = "modprobe nf_conntrack && echo nf_conntrack "
			">/etc/modules-load.d/nf_conntrack.loden.conf",
	},
	{
		.texts = "nf_conntrack_max: permission denied",
		.means = "kube-proxy does not start, because it may not change a limit of the "
			 "kernel. This happens where the node itself is a container (LXC, kind, "
			 "rootless).",
		.next = "# write conntrack: maxPerCore: 0 and min: 0 into its configuration, and "
			"restart its pods\n"
			"kubectl -n kube-system edit configmap kube-proxy",
	},
	{
		.texts = "revision 0 not supported, missing kernel module\n"
			 "Table does not exist (do you need to insmod?)\n"
			 "Couldn't load match\n"
			 "No chain/target/match by that name",
		.means = "iptables needs a kernel module that is not there, so kube-proxy or a "
			 "CNI plugin cannot write its rules, and Services do not work.",
		.causes = "The kernel was updated, and the modules of the running one were "
			  "deleted. Then the directory below does not exist: reboot.\n"
			  "The module is not installed. RHEL 10 and its derivatives have it in the "
			  "package kernel-modules-extra.\n"
			  "The kernel was built without it. kube-proxy can use nftables instead: "
			  "mode: nftables.",
		.next = "ls -d /lib/modules/$(uname -r)\n"
			"dnf install kernel-modules-extra-$(uname -r)",
	},
	{
		.texts = "Failed to execute iptables-restore\n"
			 "iptables-restore: line ... failed",
		.means = "kube-proxy cannot write its rules, so new Services do not work. The "
			 "lines after this one say why.",
		.causes = "Another program changed the same rules at that moment. Then the next "
			  "attempt works.\n"
			  "Kernel modules of iptables are missing.",
		.next = "kubectl -n kube-system logs -l k8s-app=kube-proxy | loden explain -",
		.vague = EXPLAIN_GENERAL,
	},
	{
		.texts = "Another app is currently holding the xtables lock\n"
			 "iptables ... Resource temporarily unavailable",
		.means = "Two programs change iptables rules at the same time, and one waits. It "
			 "tries again, so this is harmless now and then.",
		.causes = "Often: there are many thousand rules, or a program hangs and holds the "
			  "lock.",
		.next = "fuser -v /run/xtables.lock",
	},
	{
		.texts = "Could not fetch rule set generation id\n"
			 "Permission denied (you must be root)",
		.means = "iptables cannot talk to nf_tables in the kernel.",
		.causes = "\"Permission denied\": it runs without root, or its container lacks "
			  "NET_ADMIN.\n"
			  "Otherwise the kernel has no nf_tables: the command then fails.",
		.next = "modprobe nf_tables",
	},
	{
		.texts = "Could not process rule: No such file or directory",
		.means = "nftables refuses a rule.",
		.causes = "The kernel was built without a part that the rule needs, such as "
			  "\"fib\". The log shows the rule below this text.\n"
			  "The rule names a table or chain that another program has deleted.",
		.next = "grep NFT_ /boot/config-$(uname -r)",
	},
	{
		.texts = "Failed to load kernel module ip_vs\n"
			 "modprobe ip_vs failed with message\n"
			 "Ipvs not supported\n"
			 "required kernel modules are not loaded: ... ip_vs",
		.means = "The kernel modules for kube-proxy's mode ipvs are not loaded. If "
			 "kube-proxy uses iptables or nftables, this is harmless.",
		.next = "kubectl -n kube-system get configmap kube-proxy -o yaml | grep mode:\n"
			"# only if it says ipvs:\n"
			"modprobe -a ip_vs ip_vs_rr ip_vs_wrr ip_vs_sh",
	},
	{
		.texts = "Kube-proxy configuration may be incomplete or incorrect",
		.means = "kube-proxy only notes that Services of type NodePort answer on all "
			 "addresses of the node. Nothing is broken.",
		.next = "# to change this, set nodePortAddresses: [primary]\n"
			"kubectl -n kube-system edit configmap kube-proxy",
	},
	{
		.texts = "Failed to retrieve node info",
		.means = "kube-proxy does not find its Node in the API server.",
		.causes = "The machine has another name than its Node: compare the two. kube-proxy "
			  "then needs --hostname-override.\n"
			  "kube-proxy cannot reach the API server: the end of the line says so.",
		.next = "hostname; kubectl get nodes",
	},
};

const struct explain_group explain_proxy = {"kube-proxy, iptables", rows, ARRAY_SIZE(rows)};
