/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/model/facts_table.h"

#include <string.h>

#define ROUTE_WORDS                                                       \
	"none error unicast local dev by via src table mtu limit tunnel " \
	"rule main proto rejects on-link"

const struct facts_row facts_table[] = {
	/* Facts from the agent, or from its saved state. */
	{"network/ transport/",
	 "link port protocol encrypted direct unrouted overhead module subnet node uplink bridge",
	 "backend/node_of"},
	{"holder/ lease/", "subnet node mac ours", "backend/node_of model/lease"},
	{"saved", "", "diag/os/node/pod_network"},
	{"agent/silent agent/run-dir", "", "diag/os/node/agent"},
	{"agent/version agent/problem agent/flaw agent/change/from agent/change/stuck "
	 "agent/bad-configuration agent/note/ agent/one-way/",
	 "", "wire/status/status_facts agent/control/control"},
	{"agent/condition/ agent/condition-text/ agent/condition-remedy/",
	 "id name severity risk fault broken unready peer",
	 "model/health/condition_facts model/health/finding"},
	{"agent/flanneld agent/flanneld/rules-back agent/backend agent/backend/next agent/source "
	 "agent/saved-state/unused agent/lease agent/leases/shrank agent/leases/malformed "
	 "agent/bridge agent/bridge/shortcuts agent/refused agent/guard/source "
	 "agent/guard/unknown agent/guard/dropped agent/guard/dropped/age "
	 "agent/guard/pods agent/guard/pods/age agent/seal agent/seal/in agent/seal/in/age "
	 "agent/senders/overlay agent/senders/direct "
	 "agent/source/unreached agent/no-masq/",
	 "expired no nf_tables address port", "core/status/facts"},
	/* Facts about the kernel. */
	{"/proc/sys/", "none", "diag/os/doctor/kernel diag/os/node/collect"},
	{"/run/flannel/subnet.env/ kernel/release kernel/version module/", "forbidden by",
	 "diag/os/doctor/kernel"},
	{"kube-proxy/mode kube-proxy/pod kube-proxy/module/", "none forbidden by",
	 "diag/os/doctor/kernel diag/os/doctor/kube_proxy"},
	{"/lib/modules", "upgraded since the start", "diag/os/doctor/kernel", true},
	{"sysctl.d/ sysctl.conf-unread/", "line of", "diag/os/doctor/sysctl_files", true},
	{"/proc/pressure/", "*", "diag/os/doctor/load"},
	{"/proc/net/stat/ /proc/uptime /run/systemd/timesync/synchronized inotify/ killed/ "
	 "killed-in-pod/ clock/",
	 "used up on its own none last limit", "diag/os/doctor/load"},
	{"process/", "for", "diag/os/doctor/process"},
	/* Facts about interfaces and routes. */
	{"link/", "up down running mtu mac port external tunnel on", "diag/os/node/link_list"},
	{"networkd/", "by", "diag/os/doctor/links", true},
	{"handshake/ endpoint-of/to", "session unanswered at none",
	 "diag/os/node/handshakes diag/cmd/path"},
	{"udp/", "program process wireguard", "diag/os/doctor/udp_port"},
	{"uplink default-route/ addr/ way/ peer/ /proc/net/netstat/",
	 "on dynamic to direct subnet node " ROUTE_WORDS,
	 "diag/os/doctor/routing model/route_lookup"},
	{"other/agent-pods/ other/pins/", "", "diag/os/doctor/other_networks", true},
	{"other/filter/ other/route/", "program on hook pref to proto by inside local",
	 "diag/os/doctor/other_networks"},
	{"other/program/ other/lower/", "program id on hook passes by unused",
	 "diag/os/doctor/bpf_programs"},
	{"k3s/policies", "none agent enabled disabled edited in", "diag/os/doctor/k3s", true},
	/* Facts about firewalls. */
	{"firewall/",
	 "port from to network chain rule of zone packets hook handle selective text may "
	 "divert and protocol",
	 "diag/os/node/firewall_verdicts"},
	{"firewall/own-table/", "family table", "diag/os/node/firewall"},
	{"firewall/chains-of/ firewall/legacy-chains-of/ firewall/table-of/ firewall/unrecognized/",
	 "family table chain", "diag/os/node/firewall_names"},
	{"/etc/ufw/ufw.conf /etc/nftables.conf /etc/sysconfig/nftables.conf /etc/iptables/rules.v4 "
	 "/etc/iptables/rules.v6 /etc/sysconfig/iptables /etc/sysconfig/ip6tables",
	 "enabled no loaded-by flush-ruleset kubernetes tables input forward output",
	 "diag/os/node/firewall_files", true},
	{"host-port-left/", "protocol port at family table set", "diag/os/doctor/host_ports"},
	/* Facts about the disk space, addresses and CNI files that a new pod needs. */
	{"disk/", "ro rw free inodes", "diag/os/doctor/pod_needs", true},
	{"cni/reserved/ cni/untraced/ runtime/wrong-group", "", "diag/os/doctor/pod_needs", true},
	{"cni/pods-bridge cni/subnet cni/bridge/", "", "diag/os/doctor/pod_needs"},
	{"ptp/", "dev gateway unrouted", "diag/os/node/ptp_pods"},
	{"cni/conf/", "*", "diag/os/doctor/cni"},
	{"cni/conf-dir cni/bin-dir cni/network cni/network/in cni/plugin/ cni/installer "
	 "cni/read-only /etc/cni/net.d/10-flannel.conflist runtime/ kubelet/runtime",
	 "in default but-in only-there loden loopback disabled silent missing",
	 "diag/os/doctor/cni diag/os/doctor/runtime"},
	/* Facts about kubelet, the API server and Services. */
	{"kubelet/kubeconfig", "server", "diag/os/doctor/cluster", true},
	{"kubelet/ clock /proc/swaps /run/systemd/resolve/resolv.conf",
	 "from until of true is there",
	 "diag/os/doctor/cluster diag/os/doctor/certificate diag/wire/kube/kubelet_config"},
	{"api/", "answered not missing received unknown from until",
	 "diag/os/doctor/api diag/os/doctor/api_server diag/os/doctor/certificate "
	 "diag/os/node/client"},
	{"service/ kube-proxy/healthz", "port", "diag/os/doctor/service"},
	{"service/dns dns/", "rcode address search silent refused ingress",
	 "diag/os/doctor/dns diag/os/node/lookup diag/cmd/doctor_dns"},
	/* Facts about the path of one packet, for `loden why`. */
	{"way/from way/to way/port way/turned way/service way/inlet way/talos way/fast "
	 "connect/fast pod/from pod/to pod/unseen",
	 "mtu link port udp flows packets", "diag/cmd/path"},
	{"local/ route/ rule/ neighbour/ fdb/to port/from port/to masquerade",
	 "from to unreachable prohibit blackhole more permanent " ROUTE_WORDS,
	 "diag/os/why/tables model/route_lookup"},
	{"probe/ connect/to",
	 "answer error silent by packets which reactions reset rcode sent segment ping resent "
	 "fragmented outer-only via",
	 "diag/os/why/probe diag/core/why/ask"},
	{"seen/ traced/", "which from to port in out on mark reset for-others",
	 "diag/os/why/watch diag/os/why/place diag/os/why/nftrace"},
	{"met/",
	 "which counted probe place wrapped hook from to chain handle rule selective uses comment "
	 "text port passed sets ufw",
	 "diag/os/why/watch diag/os/why/place diag/os/why/nftrace diag/os/why/counters"},
	{"counted/ conntrack/ flows/", "", "diag/os/why/counters"},
	{"between/",
	 "xdp queue dropped program held locked isolated mtu "
	 "vlans noarp arp_ignore all tcx cgroup unmet",
	 "diag/os/why/obstacles diag/os/why/programs"},
	{"inside/", "address mtu", "diag/os/node/pod diag/cmd/path"},
	{"outer/in outer/out", "", "diag/os/why/outer"},
	{"listens/ gone/", "", "diag/os/why/endpoint"},
	{"dropped/", "packets which", "diag/os/why/reasons"},
	{"heard/", "answer for by in out on local", "diag/os/why/neighbours"},
	{"connect/whole connect/talk connect/bound connect/outside connect/near "
	 "connect/outside-name tls/node",
	 "answer refused stuck tls status small unconfirmed closed plain rcode silent "
	 "expired misnamed unasked",
	 "diag/os/why/connect diag/os/node/lookup diag/os/node/client diag/cmd/path"},
	{"arp/ far/", "on silent node", "diag/os/why/neighbours diag/cmd/path"},
	{"lookup/", "server domain rcode address tcp", "diag/os/node/lookup"},
	/* Facts about Pods, Nodes and Services, from the Kubernetes API. */
	{"pod/ node/ svc/ port/ endpoint/ door/ env/",
	 "ready ip4 ip6 node why zone name target protocol alias traffic proxy selector dns "
	 "ended internal host hostname subdomain pod deployment terminating sidecar",
	 "diag/wire/kube/kube_objects diag/model/kube_ref"},
	{"display/", "", "diag/cmd/names diag/cmd/follow"},
	{"here selected unselected", "node zone", "diag/cmd/names"},
	{"named/",
	 "on published external cidr4 cidr6 ip4 ip6 dns port NodePort balancer proxy-protocol "
	 "hostPort at host internal instead of",
	 "diag/cmd/follow diag/cmd/names diag/wire/kube/kube_objects"},
};

const size_t facts_table_n = ARRAY_SIZE(facts_table);

const struct facts_row *facts_table_find(const char *name)
{
	const struct facts_row *found = NULL;
	size_t longest = 0, n;

	for (size_t i = 0; i < ARRAY_SIZE(facts_table); i++) {
		for (const char *at = facts_table[i].names; *at; at += n + (at[n] == ' ')) {
			n = strcspn(at, " ");
			if (n > longest && strncmp(name, at, n) == 0 &&
			    (!name[n] || at[n - 1] == '/')) {
				found = &facts_table[i];
				longest = n;
			}
		}
	}
	return found;
}
