/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_CAUSE_PATH_H
#define DIAG_CORE_WHY_CAUSE_PATH_H
/* Causes on the path between two addresses: name, id, stage, meaning, next step (cause.h). */

/* clang-format off */
#define WHY_PATH_CAUSES(X) \
	X(POD_IP_OUTSIDE_CIDR, "pod-ip-outside-cidr", "address", \
	  "A pod's IP is outside its node's podCIDR.", \
	  "Check that the runtime uses Loden's CNI configuration, and recreate the pod.") \
	X(POD_CIDR_OUTSIDE_NETWORK, "pod-cidr-outside-network", "address", \
	  "A node's podCIDR is outside Loden's Network.", \
	  "Set Network in net-conf.json to the --cluster-cidr.") \
	X(POD_CIDR_OVERLAP, "pod-cidr-overlap", "address", \
	  "Two nodes have overlapping podCIDRs.", "Recreate one of the Nodes.") \
	X(PEER_AGENT_MISSING, "peer-agent-missing", "agent", \
	  "No agent has registered the pod's node.", "Check the agent's pod there.") \
	X(DUPLICATE_PUBLIC_IP, "duplicate-public-ip", "address", \
	  "Two nodes share a public IP.", \
	  "On both nodes, set --iface to an interface that has a unique address and reaches the " \
	  "other node.") \
	X(MACVLAN_PARENT, "macvlan-parent", "interface", \
	  "A macvlan or ipvlan parent cannot reach the server.", \
	  "Use the pod IP, or give the node its own macvlan or ipvlan interface.") \
	X(PEER_IP_IS_LOCAL, "peer-ip-is-local", "address", \
	  "The other node's public IP is configured here, too.", \
	  "Remove it here. On kube-ipvs0, it is a Service's external IP.") \
	X(CLUSTER_IP_IN_POD_SUBNET, "cluster-ip-in-pod-subnet", "address", \
	  "The Service CIDR overlaps the pod network.", \
	  "Move --service-cluster-ip-range out of the pod network.") \
	X(LEASE_REJECTED, "lease-rejected", "address", \
	  "The other node's lease is rejected.", "See the reason: loden status") \
	X(AGENT_DOWN, "agent-down", "agent", \
	  "A node's agent is not running.", "Check its pod, or start its service.") \
	X(DATASTORE_UNREACHABLE, "datastore-unreachable", "source", \
	  "The API server or etcd sends no updates.", NEXT_CHECK_NODE) \
	X(NETWORK_OVERLAP, "network-overlap", "address", \
	  "A host subnet overlaps the server's network.", "Renumber one of the two.") \
	X(ADDRESS_UNALLOCATED, "address-unallocated", "address", \
	  "The address is in no node's subnet.", \
	  "Check that a pod has this address: kubectl get pods -A -o wide") \
	X(NODE_LOCAL_DNS_MISSING, "node-local-dns-missing", "address", \
	  "NodeLocal DNSCache is not set up.", \
	  "Run it on that node, or correct kubelet's clusterDNS.") \
	X(LEASES_UNKNOWN, "leases-unknown", "address", \
	  "A node has neither agent nor saved state.", "Start its agent.") \
	X(INTERFACE_MISSING, "interface-missing", "interface", \
	  "An interface on the path is missing.", NEXT_AGENT_REPAIRS) \
	X(INTERFACE_DOWN, "interface-down", "interface", \
	  "An interface on the path is down.", "Bring it up: ip link set dev INTERFACE up") \
	X(VTEP_MAC_MISMATCH, "vtep-mac-mismatch", "interface", \
	  "A node's VTEP MAC differs from its lease.", NEXT_AGENT_REPAIRS) \
	X(PTP_ROUTE_MISSING, "ptp-route-missing", "route", \
	  "A `ptp` pod's host route is missing.", "Recreate the pod.") \
	X(FORWARDING_DISABLED, "forwarding-disabled", "forwarding", \
	  "IP forwarding is off.", "Set the sysctl that `why` names to 1.") \
	X(IP_RULE, "ip-rule", "rule", \
	  "Policy routing diverts the traffic.", \
	  "Exempt cluster traffic from the rule that `why` names, unless a VPN must carry it.") \
	X(REJECT_ROUTE, "reject-route", "route", \
	  "A route discards the traffic.", "Unless that is intended, remove the route.") \
	X(NO_DEFAULT_ROUTE, "no-default-route", "route", \
	  "A node has no default route.", \
	  "Add one. For IPv6 router advertisements, set accept_ra to 2.") \
	X(RP_FILTER, "rp-filter", "rp_filter", \
	  "`rp_filter` drops the traffic.", "Set it to 2, or correct the return route.") \
	X(ROUTE_MISSING, "route-missing", "route", \
	  "A node lacks the route.", NEXT_CHECK_NODE) \
	X(ROUTE_UNKNOWN, "route-unknown", "route", \
	  "The route could not be read.", "Try it on the node: ip route get ADDRESS") \
	X(ROUTE_CONFLICT, "route-conflict", "route", \
	  "A route leads to the wrong interface.", \
	  "Correct the route that `why` names, unless a VPN must carry the traffic.") \
	X(NEXT_HOP_UNREACHABLE, "next-hop-unreachable", "neighbour", \
	  "The next hop ignores ARP or NDP.", "Check that host, and the route.") \
	X(VTEP_NEIGHBOUR, "vtep-neighbour", "neighbour", \
	  "The other node's neighbour entry is missing or wrong.", NEXT_AGENT_REPAIRS) \
	X(FDB_ENTRY, "fdb-entry", "FDB", \
	  "The other node's FDB entry is missing or wrong.", NEXT_AGENT_REPAIRS) \
	X(WIREGUARD_PEER_MISSING, "wireguard-peer-missing", "peer", \
	  "The other node is not a WireGuard peer.", NEXT_AGENT_REPAIRS) \
	X(UNENCRYPTED_DROPPED, "unencrypted-dropped", "encryption", \
	  "Loden drops unencrypted traffic.", \
	  "Check --ip-masq, and look for a leftover flannel.1 on the other node.") \
	X(SOURCE_SPOOFED, "source-spoofed", "policy", \
	  "Loden drops a pod's foreign source IP.", \
	  "If the pod is a router, exempt it. See docs/policies.md") \
	X(POLICY_DENIED, "policy-denied", "policy", \
	  "A NetworkPolicy or ClusterNetworkPolicy denies the traffic.", \
	  "If the connection should work, change the policies as `why` shows.") \
	X(UNKNOWN_TUNNEL_SOURCE, "unknown-tunnel-source", "guard", \
	  "The source of overlay packets is not a node's public IP.", \
	  "Set the sender's --iface, or behind NAT its annotation public-ip-overwrite.") \
	X(FIREWALL_DROP, "firewall-drop", "firewall", \
	  "A netfilter rule or chain policy blocks the traffic.", \
	  "Unless that is intended, allow it in the firewall that `why` names.") \
	X(NETFILTER_QUEUE, "netfilter-queue", "firewall", \
	  "A user-space filter holds the traffic.", "Check the program behind that queue.") \
	X(NDP_DROPPED, "ndp-dropped", "neighbour", \
	  "A firewall drops IPv6 neighbour discovery.", "Allow ICMPv6 types 135 and 136.") \
	X(FIREWALL_DROPS_LARGE, "firewall-drops-large", "size", \
	  "A node's firewall drops large packets.", "Correct the rule that `why` names.") \
	X(INBOUND_FILTERED, "inbound-filtered", "firewall", \
	  "The server's node filters the client's new connections.", \
	  "Check the rule that `why` names.") \
	X(UNEXPECTED_DNAT, "unexpected-dnat", "NAT", \
	  "A DNAT rule diverts the traffic.", "Exempt the traffic from that rule.") \
	X(INTERCEPTED, "intercepted", "NAT", \
	  "A sidecar or proxy intercepts the traffic.", "Check that it forwards the traffic.") \
	X(EGRESS_ROUTE, "egress-route", "route", \
	  "A separate egress route gets no reply.", \
	  "Check rp_filter and the return route of its next hop.") \
	X(NOT_MASQUERADED, "not-masqueraded", "masquerade", \
	  "The traffic is not masqueraded.", \
	  "Check the agent's --ip-masq and --no-masq, and rules that skip conntrack.") \
	X(SNAT_WRONG_SOURCE, "snat-wrong-source", "NAT", \
	  "The masquerade address gets no replies.", \
	  "Check the first address of the outgoing interface.") \
	X(KUBE_PROXY_BYPASSED, "kube-proxy-bypassed", "NAT", \
	  "A rule bypasses kube-proxy.", "Exempt Services from that rule.") \
	X(KUBE_PROXY_RULE_MISSING, "kube-proxy-rule-missing", "Service", \
	  "kube-proxy has no rule for the server.", NEXT_KUBE_PROXY) \
	X(NAT_NOT_REVERSED, "nat-not-reversed", "NAT", \
	  "NAT is not reversed for replies.", \
	  "Look for a rule that skips conntrack or kube-proxy's masquerading.") \
	X(BRIDGE_NETFILTER_OFF, "bridge-netfilter-off", "NAT", \
	  "Without `br_netfilter`, replies bypass NAT.", \
	  "Load that module, and set bridge-nf-call-iptables and -ip6tables to 1.") \
	X(REPLY_WRONG_SOURCE, "reply-wrong-source", "NAT", \
	  "The server replies from another address.", \
	  "Bind it to the requested address. Behind a router, enable hairpin NAT.") \
	X(DUPLICATE_POD_IP, "duplicate-pod-ip", "address", \
	  "A pod's IP is in use twice.", "Recreate the pod, or remove the other address.") \
	X(NEIGHBOUR_WAS_STALE, "neighbour-was-stale", "neighbour", \
	  "The probes refreshed a stale neighbour entry.", "Try the connection again.") \
	X(DUPLICATE_HOST_IP, "duplicate-host-ip", "address", \
	  "Two hosts on the path share an IP.", \
	  "Remove it from one. For a load balancer IP with IPVS, set strictARP.") \
	X(ARP_FAILED, "arp-failed", "neighbour", \
	  "ARP or NDP fails at a pod interface.", "Check its filters and the pod's routes.") \
	X(POD_IP_NOT_CONFIGURED, "pod-ip-not-configured", "address", \
	  "The pod lacks the IP that the API lists.", "Recreate the pod.") \
	X(NO_SUCH_POD, "no-such-pod", "neighbour", \
	  "No running pod has that address.", "Look up the pod's current address.") \
	X(STALE_DNAT_RULE, "stale-dnat-rule", "address", \
	  "A NAT rule leads to a missing pod.", "Remove it if the pod was deleted.") \
	X(ICMP_ERROR, "icmp-error", "route", \
	  "An ICMP error comes back.", "Check the firewall and routes of its sender.") \
	X(PUBLIC_IP_NOT_LOCAL, "public-ip-not-local", "address", \
	  "A node lacks the IP that it publishes.", \
	  "Restore the address, or restart the agent to publish the new one.") \
	X(TX_ERRORS, "tx-errors", "interface", \
	  "An interface fails to transmit.", \
	  "If it is a tunnel, check its peer, and the rules for its outer packets.") \
	X(WRONG_DESTINATION_MAC, "wrong-destination-mac", "interface", \
	  "Frames arrive with a wrong destination MAC.", "Check the sender's neighbour entries.") \
	X(KERNEL_DROP, "kernel-drop", "lost", \
	  "The kernel drops the packets, as a counter, drop reason or setting shows.", \
	  "Correct the setting, limit or filter that `why` names.") \
	X(LOST_IN_HOST, "lost-in-host", "lost", \
	  "Traffic is lost inside a node or pod.", \
	  "Check the filters and eBPF programs where `why` last saw it.") \
	X(OVERLAY_PORTS_FILTERED, "overlay-ports-filtered", "network", \
	  "Overlay packets are filtered by source port.", "Allow all source ports.") \
	X(SNAT_PORTS_FILTERED, "snat-ports-filtered", "NAT", \
	  "Connections time out with some SNAT ports.", \
	  "Allow replies to ports 1024-65535 in the external firewall.") \
	X(CHECKSUM_OFFLOAD, "checksum-offload", "checksum", \
	  "Checksum offload corrupts packets.", "Turn it off: ethtool -K INTERFACE tx off") \
	X(BACKEND_MISMATCH, "backend-mismatch", "overlay", \
	  "The nodes' backend settings differ.", "Give both the same configuration.") \
	X(UPLINK_MTU_MISMATCH, "uplink-mtu-mismatch", "size", \
	  "The nodes have different MTUs.", "Set Backend.MTU to the smaller one.") \
	X(PUBLIC_IP_WRONG, "public-ip-wrong", "underlay", \
	  "The other node publishes a wrong IP.", \
	  "Correct its public-ip-overwrite or --public-ip, and restart its agent.") \
	X(PEER_UNREACHABLE, "peer-unreachable", "underlay", \
	  "The other node is unreachable.", "Check that it is up, and the route to it.") \
	X(NEIGHBOUR_STALE, "neighbour-stale", "neighbour", \
	  "The other node's cached MAC address is stale.", "Delete it with `ip neigh del`.") \
	X(UNDERLAY_DROP, "underlay-drop", "network", \
	  "Packets are lost between the nodes.", \
	  "Allow the backend's traffic between them. For partial loss, check the NICs.") \
	X(UNDERLAY_MTU, "underlay-mtu", "network", \
	  "Large packets are lost between the nodes.", "Set Backend.MTU to the path MTU.") \
	X(PUBLIC_IP_UNREACHABLE, "public-ip-unreachable", "network", \
	  "A running node is unreachable at its public IP.", \
	  "Check its --iface and --public-ip, and the firewalls before it.") \
	X(KUBELET_TLS_STALLS, "kubelet-tls-stalls", "TCP", \
	  "The TLS handshake with kubelet stalls.", "Check the path's MTU and firewalls.") \
	X(OVERLAY_REJECTED, "overlay-rejected", "overlay", \
	  "Overlay packets are rejected.", "Check the other node's firewall and agent.") \
	X(WIREGUARD_NOT_DECRYPTED, "wireguard-not-decrypted", "overlay", \
	  "The other node does not decrypt the packets.", \
	  "Compare the PSK and keys of both nodes, and check their firewalls.") \
	X(OVERLAY_INPUT_DROPPED, "overlay-input-dropped", "overlay", \
	  "A node drops incoming overlay packets.", "Allow them in its firewall.") \
	X(OVERLAY_NO_REPLY, "overlay-no-reply", "overlay", \
	  "No pod traffic passes between the nodes.", NEXT_TRACE) \
	X(OVERLAY_FRAGMENTS, "overlay-fragments", "MTU", \
	  "The overlay MTU is too large for the uplink.", "Set Backend.MTU to the uplink's MTU.") \
	X(MTU_UNTESTED, "mtu-untested", "size", \
	  "Full-size packets could not be tested.", "Try them: ping -M do -s SIZE ADDRESS") \
	X(MTU_BLACK_HOLE, "mtu-black-hole", "size", \
	  "Large packets are lost silently.", \
	  "Between nodes, set Backend.MTU to the path MTU. Otherwise clamp the TCP MSS.") \
	X(NODE_IP_UNROUTED, "node-ip-unrouted", "network", \
	  "The network does not route a node's secondary address.", \
	  "Use the node's public IP, or add a route.") \
	X(PACKET_LOSS, "packet-loss", "loss", \
	  "Some probes are lost.", NEXT_TRACE) \
	X(CONNTRACK_STALE, "conntrack-stale", "conntrack", \
	  "A stale conntrack entry misdirects the traffic.", NEXT_CONNTRACK) \
	X(ROUTE_SOURCE_FILTERED, "route-source-filtered", "source", \
	  "The server ignores a node's default source IP.", \
	  "Allow that IP, or change the route's src.") \
	X(TRAFFIC_SHAPED, "traffic-shaped", "speed", \
	  "Traffic control applies to this path.", "If it is slow, see: tc -s qdisc") \
	X(PORT_SHADOWED, "port-shadowed", "NAT", \
	  "A NAT rule hides the listening process.", \
	  "Move the process, or the hostPort or NodePort, to another port.") \
	X(PROXY_PROTOCOL_BYPASSED, "proxy-protocol-bypassed", "NAT", \
	  "The client bypasses the load balancer's PROXY protocol.", \
	  "Set ipMode: Proxy or a hostname on the load balancer.") \
	X(POD_TO_POD_SNAT, "pod-to-pod-snat", "NAT", \
	  "SNAT hides the client's IP.", \
	  "If that matters, check the rule that `why` names, and --ip-masq.") \
	X(NESTED_BRIDGE_MTU, "nested-bridge-mtu", "MTU", \
	  "A bridge inside the client exceeds the pod's MTU.", \
	  "Lower the bridge's MTU, for example with dockerd --mtu.") \
	X(EGRESS_MTU, "egress-mtu", "MTU", \
	  "The route's MTU is smaller than the client's.", "Clamp the TCP MSS on each node.") \
	X(TRACE_UNAVAILABLE, "trace-unavailable", "trace", \
	  "Netfilter tracing is unavailable.", "Read the rules: nft list ruleset")
/* clang-format on */

#endif
