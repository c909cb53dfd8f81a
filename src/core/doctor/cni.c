/* SPDX-License-Identifier: Apache-2.0 */
#include "core/doctor/check.h"
#include "core/doctor/cni_found.h"

/* Loden's plugins take the place of all of the same names. */
#define INSTALL "loden install-cni --cni-replace --cni-bin-dir={dir}"

/* The agent writes the subnet and the CNI configuration. It can be a pod. */
#define CAUSES_OF_NO_AGENT \
	"runtime-down containerd-without-cri kubelet-not-running agent-not-ready agent-away"

static const struct check checks[] = {
	{
		.id = "disk-full",
		.severity = SEVERITY_FAULT,
		.pre = true,
		.found = cni_found_disk_full,
		.cause = "The disk with {dir} is full",
		.effect = "New pods do not start, and files that are written now are cut off",
		.remedy = "# what is big on that disk? If it is the journal: journalctl "
			  "--vacuum-size=100M\n"
			  "du -xhd 4 \"$(findmnt -no TARGET -T {dir})\" | sort -h | tail -n 20",
	},
	{
		.id = "inodes-used-up",
		.severity = SEVERITY_FAULT,
		.pre = true,
		.found = cni_found_inodes_used_up,
		.cause = "The disk with {dir} has too many files: no inode is free",
		.effect = "New pods do not start, although there seems to be space",
		.remedy = "# where they are:\n"
			  "du -x --inodes -d 4 \"$(findmnt -no TARGET -T {dir})\" | sort -n | tail "
			  "-n 20",
	},
	{
		.id = "disk-read-only",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = cni_found_disk_read_only,
		.cause = "The disk with {dir} is read-only",
		.effect = "No pod starts or ends",
		.remedy =
			"# the kernel does this after an error of the disk. Then it says so here:\n"
			"dmesg | grep -i -e 'I/O error' -e 'remounting'\n"
			"# only if it shows no error: mount -o remount,rw \"$(findmnt -no TARGET "
			"-T {dir})\"",
	},
	{
		.id = "runtime-down",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.after = "disk-read-only disk-full inodes-used-up",
		.found = cni_found_runtime_down,
		.cause = "The container runtime {service} does not run",
		.effect = "This node is NotReady, and no pod starts",
		.remedy = "systemctl enable --now {service}\n"
			  "# if it ends again, this says why:\n"
			  "journalctl -u {service} -n 20 --no-pager",
	},
	{
		.id = "containerd-without-cri",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = cni_found_without_cri,
		.cause = "containerd does not serve kubelet, because its plugin cri is disabled",
		.effect = "No pod starts, and kubeadm refuses this machine",
		.remedy = "loden edit {file} enable-cri\n"
			  "systemctl restart containerd",
	},
	{
		.id = "cgroup-drivers-differ",
		.severity = SEVERITY_FAULT,
		.found = cni_found_cgroup_drivers_differ,
		.cause =
			"containerd makes control groups (cgroups) itself, but kubelet leaves that "
			"to systemd",
		.effect = "Pods are killed and started again, every few minutes",
		.remedy = "loden edit {config} systemd-cgroup\n"
			  "systemctl restart containerd kubelet",
	},
	{
		.id = "cni-conf-elsewhere",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_conf_elsewhere,
		.cause =
			"The container runtime reads CNI configurations from {dir}, but Loden's is "
			"in /etc/cni/net.d",
		.effect = "This node is NotReady, and no pod starts",
		.remedy = "loden edit {config} cni-conf-dir /etc/cni/net.d\n"
			  "systemctl restart {service}",
	},
	{
		.id = "cni-folder-read-only",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_folder_read_only,
		.cause = "{dir} is read-only, and files are missing there",
		.effect = "Loden cannot put its CNI files there, so no pod starts",
		.remedy = "mount -o remount,rw \"$(findmnt -no TARGET -T {dir})\"",
	},
	{
		.id = "cni-conf-missing",
		.severity = SEVERITY_BROKEN,
		.after = "disk-read-only disk-full inodes-used-up cni-conf-elsewhere "
			 "cni-folder-read-only " CAUSES_OF_NO_AGENT,
		.found = cni_found_conf_missing,
		.cause = "There is no CNI configuration in {dir}",
		.effect = "This node is NotReady, and no pod starts",
		.remedy = "{kind=none}# the agent installs it when the network is ready. Is it?\n"
			  "{kind=none}loden status\n"
			  "{kind=none}# without --install-cni it does not. Then:\n"
			  "{kind=none}loden install-cni --cni-conf-dir={dir}\n"
			  "{kind=elsewhere}# Loden installs into /etc/cni/net.d. Give its agent "
			  "the runtime's directories, too:\n"
			  "{kind=elsewhere}loden install-cni --cni-conf-dir={dir} "
			  "--cni-bin-dir={plugins} "
			  "--cni-conf-file=/etc/cni/net.d/10-flannel.conflist",
	},
	{
		.id = "cni-conf-invalid",
		.severity = SEVERITY_BROKEN,
		.after = "disk-full inodes-used-up",
		.found = cni_found_conf_invalid,
		.cause = "The container runtime cannot read the CNI configuration {file}",
		.effect = "This node is NotReady, and no pod starts",
		.remedy = "# a runtime takes no notice of this name:\n"
			  "mv -i {file} {file}.off\n"
			  "loden install-cni --cni-conf-dir={dir}",
	},
	{
		.id = "cni-conf-of-others",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_other_first,
		.cause = "The container runtime uses {file} of another network, because its name "
			 "comes first",
		.effect = "New pods get addresses that other nodes do not reach",
		.remedy = "mv -i {file} {file}.off\n"
			  "# then restart the pods that have a wrong address",
	},
	{
		.id = "crio-uses-other-network",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_other_named,
		.cause = "CRI-O uses only the network {network}, {state}",
		.effect = "New pods do not start, or get addresses that other nodes do not reach",
		.remedy = "# if you do not want that network, take this setting out, and "
			  "restart CRI-O:\n"
			  "grep -rn cni_default_network /etc/crio",
	},
	{
		.id = "cni-plugins-elsewhere",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_plugins_elsewhere,
		.cause = "The container runtime looks for CNI plugins in {dir}, but Loden's are in "
			 "/opt/cni/bin",
		.effect = "No pod starts",
		.remedy = "loden edit {config} cni-bin-dir /opt/cni/bin\n"
			  "systemctl restart {service}",
	},
	{
		.id = "cni-plugin-missing",
		.severity = SEVERITY_BROKEN,
		.after = "disk-read-only disk-full inodes-used-up cni-plugins-elsewhere "
			 "cni-folder-read-only",
		.found = cni_found_plugin_missing,
		.cause = "CNI plugins are missing in {dir}: {plugin}",
		.effect = "No pod starts",
		.remedy = "loden install-cni --cni-bin-dir={dir}",
	},
	{
		.id = "cni-plugin-damaged",
		.severity = SEVERITY_BROKEN,
		.after = "disk-full inodes-used-up",
		.found = cni_found_plugin_damaged,
		.cause = "CNI plugins in {dir} are empty or cut off: {plugin}",
		.effect = "No pod starts",
		.remedy = INSTALL,
	},
	{
		.id = "cni-plugin-for-others",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_plugin_foreign,
		.cause = "CNI plugins in {dir} are for another processor: {plugin}",
		.effect = "No pod starts (\"exec format error\")",
		.remedy = INSTALL,
	},
	{
		.id = "cni-plugin-not-executable",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_plugin_not_executable,
		.cause = "CNI plugins in {dir} are not executable: {plugin}",
		.effect = "No pod starts (\"permission denied\")",
		.remedy = "chmod 0755 {dir}/{plugin}",
	},
	{
		.id = "cni-plugins-noexec",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_plugin_noexec,
		.cause = "The disk with {dir} is mounted with noexec",
		.effect = "No pod starts, because CNI plugins cannot run (\"permission denied\")",
		.remedy = "mount -o remount,exec \"$(findmnt -no TARGET -T {dir})\"\n"
			  "# and remove noexec from its line in /etc/fstab",
	},
	{
		.id = "portmap-lacks-iptables",
		.severity = SEVERITY_FAULT,
		.found = cni_found_portmap_lacks_tools,
		.cause = "The CNI plugin portmap finds neither iptables nor nft",
		.effect = "Pods with a hostPort do not start",
		.remedy = "# Loden's portmap needs neither:\n" INSTALL,
	},
	{
		.id = "subnet-missing",
		.severity = SEVERITY_BROKEN,
		.after = "disk-read-only disk-full inodes-used-up " CAUSES_OF_NO_AGENT,
		.found = cni_found_subnet_missing,
		.cause = "This node has no subnet for pods: there is no {file}",
		.effect = "No pod starts",
		.remedy = "# the agent writes it when it has a subnet. What does it wait for?\n"
			  "loden status",
	},
	{
		.id = "bridge-of-other-subnet",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_bridge_of_other_subnet,
		.cause = "The bridge {link} has the address {address}, but this node's subnet is "
			 "{subnet}",
		.effect = "New pods do not start, or other nodes do not reach them",
		.remedy = "{kind=pods}ip address del {address} dev {link}\n"
			  "{kind=pods}# then restart the pods that have an address of the old "
			  "subnet\n"
			  "{kind=uplink}# this node may need that address. Give pods a bridge of "
			  "their own, in the CNI configuration",
	},
	{
		.id = "subnet-on-two-bridges",
		.severity = SEVERITY_BROKEN,
		.found = cni_found_subnet_on_two_bridges,
		.cause = "The bridge {link} has this node's subnet, too, not only {ours}",
		.effect = "This node sends packets for pods to the wrong bridge",
		.remedy = "# give that bridge another network, or remove it where it is made. Who "
			  "uses it?\n"
			  "ip link show master {link}",
	},
	{
		.id = "pod-addresses-leaked",
		.severity = SEVERITY_RISK,
		.found = cni_found_addresses_leaked,
		.cause = "Most reserved addresses belong to pods that are gone",
		.effect = "When all {room} addresses are reserved, no new pod starts",
		.remedy =
			"systemctl stop kubelet\n"
			"crictl pods -q --no-trunc >/run/loden-pods && test -s /run/loden-pods &&\n"
			"  for i in /var/lib/cni/networks/{network}/*.*.*.*; do\n"
			"    head -n 1 \"$i\" | grep -qFf /run/loden-pods || rm \"$i\"\n"
			"  done\n"
			"systemctl start kubelet",
	},
	{
		.id = "pod-addresses-used-up",
		.severity = SEVERITY_FAULT,
		.after = "pod-addresses-leaked",
		.found = cni_found_addresses_used_up,
		.cause = "All {room} addresses of this node's subnet are in use",
		.effect = "No new pod starts",
		.remedy = "# let kubelet take fewer pods: set maxPods there to less than {room}\n"
			  "vi /var/lib/kubelet/config.yaml\n"
			  "systemctl restart kubelet",
	},
};

const struct check_group doctor_cni_checks = {"cni", checks, ARRAY_SIZE(checks)};
