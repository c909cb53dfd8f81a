/* SPDX-License-Identifier: Apache-2.0 */
#include "model/other_network.h"

#include <string.h>

#include "base/text.h"

/* The rows are in the order of enum other_network_id. */
const struct other_network other_network_table[OTHER_NETWORK__COUNT] = {
	{
		.name = "Cilium",
		.id = "cilium",
		.daemon_sets = {"cilium"},
		.container = "cilium-agent",
		.taint = "node.cilium.io/agent-not-ready",
		.programs = {"cilium-agent"},
		.health_port = 9879,
		.plugin = "cilium-cni",
		/* cilium_net is the other end of cilium_host, and is deleted with it. */
		.links = "cilium_host\ncilium_vxlan\ncilium_geneve\ncilium_wg0\n"
			 "cilium_ipip4\ncilium_ipip6",
		.pod_links = "lxc",
		.chains = {"CILIUM_", "OLD_CILIUM_"},
		.pins = "/sys/fs/bpf/cilium",
		.bpf_programs = "cil_",
	},
	{
		.name = "Calico",
		.id = "calico",
		.daemon_sets = {"calico-node", "canal"},
		.container = "calico-node",
		.programs = {"calico-node", "calico-felix", "canal"},
		.health_port = 9099,
		.plugin = "calico",
		.links = "vxlan.calico\nvxlan-v6.calico\nwireguard.cali\nwg-v6.cali",
		.pod_links = "cali",
		.chains = {"cali-"},
		.tables = "calico\ncalico-arp",
		.bpf_programs = "cali",
		.route_protocol = 80,
	},
	{
		.name = "Weave Net",
		.id = "weave",
		.daemon_sets = {"weave-net"},
		.container = "weave",
		.programs = {"weaver", "weave-npc"},
		.plugin = "weave-net",
		.links = "weave\nvethwe-bridge",
		.pod_links = "vethwepl",
		.chains = {"WEAVE"},
	},
	{
		.name = "kube-router",
		.id = "kube-router",
		.daemon_sets = {"kube-router"},
		.container = "kube-router",
		.programs = {"kube-router"},
		.plugin = "kuberouter",
		.links = "kube-bridge\nkube-dummy-if",
		.chains = {"KUBE-ROUTER-", "KUBE-POD-FW-", "KUBE-NWPLCY-"},
		.tables = "kube-router-filter-ipv4\nkube-router-filter-ipv6",
	},
	{
		.name = "Antrea",
		.id = "antrea",
		.daemon_sets = {"antrea-agent"},
		.container = "antrea-agent",
		.programs = {"antrea-agent"},
		.plugin = "antrea",
		.links = "antrea-gw0\nantrea-tun0",
		.chains = {"ANTREA-"},
	},
};

bool other_network_has_link(const struct other_network *n, const char *link)
{
	return text_has_line(n->links, link, strlen(link));
}

bool other_network_has_pod_link(const struct other_network *n, const char *link)
{
	if (!n->pod_links || !text_begins(link, n->pod_links))
		return false;
	link += strlen(n->pod_links);
	return *link && !link[strspn(link, "0123456789abcdef")];
}
