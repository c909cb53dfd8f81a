/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/explain/faults.h"

#include "base/base.h"

const struct faults_row faults_rows[] = {
	/* The agent, leases and addresses. */
	{"agent-away agent-down", "pods-wait-for-agent leases-unknown"},
	{"agent-not-ready", "agent-waiting setup-incomplete cni-unusable"},
	{"source-unavailable source-silent datastore-unreachable", "peers-stale"},
	{"peer-without-agent peer-agent-missing"},
	{"peer-left-out lease-rejected"},
	{"backend-mismatch", "peer-backend-differs peer-vni-differs"},
	{"duplicate-host-ip", "node-ip-duplicate"},
	{"public-ip-stale public-ip-wrong public-ip-not-local"},
	{"lease-duplicate", "duplicate-public-ip"},
	{"node-identity-shared", "duplicate-public-ip node-address-shared pod-cidr-overlap"},
	{"address-conflict", "peer-ip-is-local subnet-on-two-bridges"},
	{"network-overlap", "host-network-shadowed"},
	{"pod-cidr-unused", "pod-cidr-outside-network"},
	/* Pods and CNI. */
	{"pods-outside-subnet pod-ip-outside-cidr"},
	{"pod-address-shared duplicate-pod-ip"},
	{"pod-interface-lost", "veth-down veth-detached"},
	{"veth-down", "ptp-link-down"},
	{"bridge-address-foreign", "bridge-of-other-subnet"},
	{"cni-unusable", "cni-folder-read-only"},
	{"cni-misconfigured",
	 "cni-conf-of-others old-cni-conf-left cni-plugin-missing portmap-lacks-iptables"},
	{"cni-plugin-invalid",
	 "cni-plugin-damaged cni-plugin-for-others cni-plugin-not-executable"},
	{"runtime-without-network",
	 "runtime-needs-restart cni-conf-elsewhere cni-conf-missing cni-conf-invalid"},
	{"stale-dnat-rule", "host-port-of-gone-pod"},
	/* The path between nodes. */
	{"forwarding-off forwarding-disabled", "uplink-forwarding-off"},
	{"pods-cut-off", "forwarding-off forwarding-disabled pods-not-forwarded"},
	{"some-nodes-lost all-nodes-lost", "overlay-no-reply peer-unreachable"},
	{"peer-unreachable", "peer-down"},
	{"peers-diverted", "rule-takes-packets tailscale-takes-packets"},
	{"ip-rule", "rule-takes-packets tailscale-takes-packets cloud-setup-takes-packets"},
	{"route-conflict", "route-hides-pods"},
	{"rp-filter", "answers-dropped other-way-back"},
	{"kernel-drop", "conntrack-full neighbours-full"},
	{"path-mtu-low mtu-too-large underlay-mtu", "uplink-mtu-mismatch overlay-fragments"},
	{"mtu-black-hole", "path-mtu-low underlay-mtu api-packets-lost"},
	{"checksum-offload-off checksum-offload"},
	{"handshake-missing no-handshake"},
	{"clear-packets-dropped unencrypted-dropped"},
	{"strangers-dropped unknown-tunnel-source"},
	/* Firewalls and policies. */
	{"firewall-drop",
	 "kube-firewall-damaged ufw-off-but-drops open-connections-dropped vxlan-port-closed "
	 "vxlan-sending-closed ipip-closed ipip-sending-closed pods-not-forwarded "
	 "node-to-pods-closed pods-to-node-closed dnat-dropped api-port-closed "
	 "kubelet-port-closed bridge-rules-drop"},
	{"firewall-may-drop", "vxlan-port-closed ipip-closed pods-not-forwarded"},
	{"overlay-input-dropped", "vxlan-port-closed ipip-closed"},
	{"policy-foreign-address source-spoofed"},
	{"dns-denied cluster-dns-denied policy-blocks-dns"},
	{"policy-denied", "dns-denied cluster-dns-denied policy-blocks-dns policy-without-dns "
			  "cluster-policy-blocks-dns cluster-policy-blocks-api-server"},
	/* Services and DNS. */
	{"pods-not-isolated bridge-netfilter-off"},
	{"services-unreachable", "service-address-dead"},
	{"kube-proxy-down", "kube-proxy-missing"},
	{"kube-proxy-rule-missing", "service-not-translated node-port-rule-missing"},
	{"conntrack-stale", "service-conntrack-stale"},
	{"connection-refused", "port-closed listen-address endpoint-refuses"},
	{"api-refuses", "api-server-not-listening"},
	{"api-unreachable api-server-unreachable"},
	{"dns-unanswered",
	 "cluster-dns-silent cluster-dns-refused cluster-dns-without-pods cluster-dns-no-record"},
	{"cluster-dns-no-record resolver-fails"},
	{"resolver-upstream",
	 "dns-outside-failing dns-inside-only cluster-dns-upstream dns-upstream-dead"},
	{"dns-outside-failing", "cluster-dns-upstream dns-upstream-dead"},
	{"dns-inside-only", "cluster-dns-upstream dns-upstream-dead"},
	{"dns-server-fails", "resolver-upstream"},
	{"cluster-dns-wrong-address dns-wrong-server"},
	{"dns-cache-dead", "node-local-dns-down node-local-dns-missing"},
	{"dns-asks-itself dns-server-loopback"},
	{"cluster-dns-unused dns-pod-policy"},
};

const size_t faults_n_rows = ARRAY_SIZE(faults_rows);
