/* SPDX-License-Identifier: Apache-2.0 */
/* Links and routes, and other programs that change them. */
#include <stdio.h>
#include <string.h>

#include "core/doctor/check.h"
#include "core/doctor/others.h"
#include "core/doctor/ways.h"

/* A VXLAN link for all VNIs, as Cilium has, needs its port alone while it is up. */
static bool link_holds_port(struct ask *a)
{
	char ours[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact link;
	bool found = false;

	if (!ask_network(a, "port", ours))
		return false;
	while (ask_next(a, &at, "link/", &link)) {
		if (!fact_has(&link, "external") || !fact_has(&link, "up") ||
		    !fact_says(&link, "port", ours))
			continue;
		ask_prove(a, &link);
		ask_word(a, "link", link.name + strlen("link/"));
		found = true;
	}
	ask_word(a, "port", ours);
	return found;
}

/* Value: "by program dnsmasq process 812". */
static bool program_holds_port(struct ask *a)
{
	char ours[FACT_VALUE_SIZE], word[FACT_VALUE_SIZE];
	struct fact user;

	if (!ask_network(a, "port", ours) || !ask_fact(a, FACT_NAME("udp/%s", ours), &user) ||
	    !fact_has(&user, "program"))
		return false;
	ask_prove(a, &user);
	ask_word(a, "port", ours);
	ask_word(a, "program", fact_after(&user, "program", word));
	ask_word(a, "process", fact_after(&user, "process", word));
	return true;
}

static const struct check checks[] = {
	{
		.id = "uplink-no-carrier",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = ways_end_without_carrier,
		.cause = "This node sends its packets to {link}, which has no connection",
		.effect = "This node reaches neither other nodes nor the internet",
		.remedy = "# plug the cable in. Or give another link the default route with the "
			  "lowest metric:\n"
			  "ip route show default",
	},
	{
		.id = "port-held-by-link",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.after = "old-network-left",
		.found = link_holds_port,
		.cause = "The VXLAN link {link} of another network uses our UDP port {port}",
		.effect = "Loden cannot make the link of its overlay, so pods reach no other node",
		.remedy = "# remove that network, or set another Port in our Backend. This shows "
			  "the link:\n"
			  "ip -details link show dev {link}",
	},
	{
		.id = "port-held-by-program",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = program_holds_port,
		.cause = "The program {program} uses our UDP port {port}",
		.effect = "Loden cannot make the link of its overlay, so pods reach no other node",
		.remedy = "# give that program another port, or end it. This shows what it is:\n"
			  "ps -fp {process}",
	},
	{
		.id = "two-links-one-network",
		.severity = SEVERITY_RISK,
		.pre = true,
		.after = "dhcpcd-takes-pod-links nm-takes-pod-links",
		.found = ways_cross_in_one_network,
		.cause = "The links {link} and {other} are in the same network",
		.effect = "Packets to {link} are answered by {other}, and this node can change its "
			  "address at a restart",
		.remedy =
			"# give one of them another network, where it is configured. Keep the one "
			"that has the\n"
			"# default route. Bridges called br-... are Docker's: docker network ls\n"
			"ip route show default",
	},
	{
		.id = "answers-dropped",
		.severity = SEVERITY_FAULT,
		.pre = true,
		.after = "two-links-one-network",
		.found = ways_cross_and_drop,
		.cause = "The kernel drops packets that arrive on {link}",
		.effect = "Nobody in its network reaches the address of {link}",
		.remedy = "sysctl -w net/ipv4/conf/{link}/rp_filter=2\n"
			  "echo net/ipv4/conf/{link}/rp_filter=2 "
			  ">>/etc/sysctl.d/99-zz-loden-rp-filter.conf",
	},
	{
		.id = "other-way-back",
		.severity = SEVERITY_BROKEN,
		.found = ways_back_differ,
		.cause = "The kernel drops packets from the node {peer}: they arrive on {link}, "
			 "and answers leave by {other}",
		.effect = "Pods of this node and that one do not reach each other",
		.remedy = "sysctl -w net/ipv4/conf/{link}/rp_filter=2\n"
			  "echo net/ipv4/conf/{link}/rp_filter=2 "
			  ">>/etc/sysctl.d/99-zz-loden-rp-filter.conf\n"
			  "# or correct the route by {other}, which this shows:\n"
			  "ip route get {peer}",
	},
	{
		.id = "tailscale-takes-packets",
		.severity = SEVERITY_BROKEN,
		.found = ways_lead_into_tailscale,
		.cause = "Tailscale takes packets that belong to this cluster",
		.effect = "Packets to pods or to other nodes get lost in the VPN",
		.remedy = "# until the next start, keep these packets out of the VPN:\n"
			  "ip rule add to {network} lookup main priority 10\n"
			  "# for good, unless this node needs the routes or the exit node of "
			  "others:\n"
			  "# tailscale set --accept-routes=false --exit-node=",
	},
	{
		.id = "cloud-setup-takes-packets",
		.severity = SEVERITY_FAULT,
		.found = ways_follow_cloud_setup,
		.cause = "The service nm-cloud-setup sends answers to pods out of the node",
		.effect = "Pods cannot reach services of their own node, such as its API server",
		.remedy = "systemctl disable --now nm-cloud-setup.timer nm-cloud-setup.service\n"
			  "# then reboot, which removes its rules",
	},
	{
		.id = "rule-takes-packets",
		.severity = SEVERITY_FAULT,
		.found = ways_follow_other_table,
		.cause = "A routing rule of this node sends packets for pods to {link}",
		.effect = "These packets do not arrive",
		.remedy = "# this shows the rules:\n"
			  "ip rule\n"
			  "# until the next start, leave pods out of them:\n"
			  "ip rule add to {network} lookup main priority 10",
	},
	{
		.id = "mtu-too-large",
		.severity = SEVERITY_FAULT,
		.found = ways_are_narrow,
		.cause = "The way to the node {peer} takes packets of at most {mtu} bytes, and "
			 "ours are larger",
		.effect = "Large packets to pods there are split or lost",
		.remedy = "# in net-conf.json, write \"MTU\": {mtu} into Backend:\n"
			  "kubectl -n kube-flannel edit configmap kube-flannel-cfg\n"
			  "kubectl -n kube-flannel rollout restart daemonset kube-flannel-ds\n"
			  "# then restart the pods, which keep their MTU",
	},
	{
		.id = "networkd-takes-pod-links",
		.fix = "",
		.severity = SEVERITY_RISK,
		.found = others_have_networkd,
		.cause = "systemd-networkd configures links of pods, because of {file}",
		.effect = "It can take a pod off the network, or send packets of this node there",
		.remedy = "printf '[Match]\\nName=cni* flannel* veth*\\n[Link]\\nUnmanaged=yes\\n' "
			  ">/etc/systemd/network/00-loden-pods.network\n"
			  "networkctl reload",
	},
	{
		.id = "dhcpcd-takes-pod-links",
		.severity = SEVERITY_FAULT,
		.found = others_have_dhcpcd,
		.cause = "The DHCP client dhcpcd gives addresses to links of pods, such as {link}",
		.effect = "Packets of this node can go to a pod instead of the router",
		.remedy = "# make this the first line of /etc/dhcpcd.conf, then reboot:\n"
			  "# denyinterfaces cni* flannel* veth*",
	},
	{
		.id = "nm-takes-pod-links",
		.fix = "",
		.severity = SEVERITY_FAULT,
		.found = others_have_network_manager,
		.cause = "NetworkManager gives addresses to links of pods, such as {link}",
		.effect = "Packets of this node can go to a pod instead of the router",
		.remedy = "printf '[keyfile]\\nunmanaged-devices+=interface-name:cni*;"
			  "interface-name:flannel*;interface-name:veth*\\n' "
			  ">/etc/NetworkManager/conf.d/loden-pods.conf\n"
			  "systemctl reload NetworkManager",
	},
	{
		.id = "old-network-left",
		.fix = "leftovers",
		.severity = SEVERITY_RISK,
		.pre = true,
		.found = others_left_links,
		.cause = "Links of {maker} are still there, but {maker} does not run here",
		.effect = "Its routes and rules can take packets away from pods",
		.remedy = "{kind=gone}ip link delete {link}\n" OTHERS_MAY_RETURN
			  "# a reboot removes all that is left, such as firewall rules",
	},
};

const struct check_group doctor_links_checks = {"links", checks, ARRAY_SIZE(checks)};
