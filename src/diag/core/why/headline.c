/* SPDX-License-Identifier: Apache-2.0 */
/* The one-line summary of each cause, with the names that the user typed. */
#include <string.h>

#include "diag/core/why/hop.h"

static const char *const templates[] = {
	[CAUSE_POD_IP_OUTSIDE_CIDR] = "the IP of {subject} is outside its node's podCIDR",
	[CAUSE_POD_CIDR_OUTSIDE_NETWORK] = "a node's podCIDR is outside Loden's Network",
	[CAUSE_POD_CIDR_OVERLAP] = "two nodes have overlapping podCIDRs",
	[CAUSE_PEER_AGENT_MISSING] = "no agent has registered the node of {subject}",
	[CAUSE_DUPLICATE_PUBLIC_IP] = "{here} and another node have the same public IP",
	[CAUSE_MACVLAN_PARENT] = "a macvlan or ipvlan parent cannot reach {to}",
	[CAUSE_PEER_IP_IS_LOCAL] = "the public IP of {peer} is also configured on {here}",
	[CAUSE_CLUSTER_IP_IN_POD_SUBNET] = "the Service CIDR overlaps the pod network",
	[CAUSE_LEASE_REJECTED] = "{here} rejects the lease of {peer}",
	[CAUSE_AGENT_DOWN] = "the agent on {here} is not running",
	[CAUSE_DATASTORE_UNREACHABLE] = "{here} gets no updates from the API server or etcd",
	[CAUSE_NETWORK_OVERLAP] = "a subnet on {here} overlaps the network of {to}",
	[CAUSE_ADDRESS_UNALLOCATED] = "{to} is in the pod network, but in no node's subnet",
	[CAUSE_NODE_LOCAL_DNS_MISSING] = "NodeLocal DNSCache is not set up on {here}",
	[CAUSE_LEASES_UNKNOWN] = "{here} has no running agent and no saved state",
	[CAUSE_INTERFACE_MISSING] = "interface {subject} is missing on {here}",
	[CAUSE_INTERFACE_DOWN] = "interface {subject} is down on {here}",
	[CAUSE_VTEP_MAC_MISMATCH] = "the VTEP MAC of {here} differs from its lease",
	[CAUSE_VETH_DOWN] = "the interface of {subject} is down",
	[CAUSE_PTP_ROUTE_MISSING] = "the host route to {subject} is missing",
	[CAUSE_VETH_DETACHED] = "{subject} is not attached to the pod bridge",
	[CAUSE_VETH_MTU_MISMATCH] = "a veth MTU mismatch drops large packets of {subject}",
	[CAUSE_FORWARDING_DISABLED] = "IP forwarding is disabled on {here}",
	[CAUSE_IP_RULE] = "policy routing on {here} diverts traffic to {to}",
	[CAUSE_REJECT_ROUTE] = "a route on {here} discards the traffic",
	[CAUSE_NO_DEFAULT_ROUTE] = "{here} has no default route to reach {to}",
	[CAUSE_RP_FILTER] = "rp_filter on {here} drops the traffic",
	[CAUSE_ROUTE_MISSING] = "{here} lacks the route to {to}",
	[CAUSE_ROUTE_UNKNOWN] = "the route to {to} could not be read",
	[CAUSE_ROUTE_CONFLICT] = "a route {where} sends the traffic to the wrong interface",
	[CAUSE_NEXT_HOP_UNREACHABLE] = "the next hop to {to} does not reply to ARP or NDP",
	[CAUSE_VTEP_NEIGHBOUR] = "{here} has no valid neighbour entry for {peer}",
	[CAUSE_FDB_ENTRY] = "{here} has no valid FDB entry for {peer}",
	[CAUSE_WIREGUARD_PEER_MISSING] = "{here} has no WireGuard peer for {peer}",
	[CAUSE_UNENCRYPTED_DROPPED] = "Loden drops unencrypted traffic between {from} and {to}",
	[CAUSE_SOURCE_SPOOFED] = "Loden drops packets whose source is not the pod's own IP",
	[CAUSE_POLICY_DENIED] = "a NetworkPolicy denies {traffic} from {from} to {to}",
	[CAUSE_UNKNOWN_TUNNEL_SOURCE] =
		"overlay packets come from an address that is no node's public IP",
	[CAUSE_FIREWALL_DROP] = "{subject} {where} blocks {blocked}",
	[CAUSE_NETFILTER_QUEUE] = "a user-space filter {where} holds {traffic} to {to}",
	[CAUSE_NDP_DROPPED] = "a firewall {where} drops IPv6 neighbour discovery",
	[CAUSE_FIREWALL_DROPS_LARGE] = "a firewall on {here} drops large packets",
	[CAUSE_CONNECTION_REFUSED] = "{server} gives \"connection refused\" on {traffic}",
	[CAUSE_INBOUND_FILTERED] = "a rule on {here} matches new connections from {to}",
	[CAUSE_UNEXPECTED_DNAT] = "a DNAT rule diverts the traffic to {to}",
	[CAUSE_INTERCEPTED] = "a sidecar or proxy intercepts {traffic} to {to}",
	[CAUSE_EGRESS_ROUTE] = "{from} uses a separate egress route, and gets no reply",
	[CAUSE_NOT_MASQUERADED] = "traffic from {from} to {to} is not masqueraded",
	[CAUSE_SNAT_WRONG_SOURCE] = "{here} masquerades to an address that gets no replies",
	[CAUSE_KUBE_PROXY_BYPASSED] = "a rule on {here} bypasses kube-proxy for {to}",
	[CAUSE_KUBE_PROXY_RULE_MISSING] = "kube-proxy on {here} has no rule for {to}",
	[CAUSE_FORWARDED_NO_REPLY] = "{to} forwards to an endpoint, but no reply returns",
	[CAUSE_NAT_NOT_REVERSED] = "NAT is not reversed for the replies from {to}",
	[CAUSE_BRIDGE_NETFILTER_OFF] = "br_netfilter is off on {here}, so replies bypass NAT",
	[CAUSE_REPLY_WRONG_SOURCE] = "{to} replies from another address",
	[CAUSE_DUPLICATE_POD_IP] = "the IP of {subject} is in use twice",
	[CAUSE_NEIGHBOUR_WAS_STALE] = "the probes refreshed a stale neighbour entry for {to}",
	[CAUSE_DUPLICATE_HOST_IP] = "two hosts use the same IP on the path to {to}",
	[CAUSE_ARP_FAILED] = "ARP or NDP fails at a pod interface between {from} and {to}",
	[CAUSE_POD_IP_NOT_CONFIGURED] = "{to} does not have the IP that the API lists",
	[CAUSE_NO_SUCH_POD] = "no running pod has the address of {to}",
	[CAUSE_STALE_DNAT_RULE] = "a stale NAT rule forwards {traffic} to a missing pod",
	[CAUSE_POD_ROUTE_MISSING] = "a route is missing inside {subject}",
	[CAUSE_POD_PATH_UNTRACED] = "the client pod does not use the pod network for {to}",
	[CAUSE_POD_ROUTE_CONFLICT] = "a route inside {subject} bypasses the pod network",
	[CAUSE_SOURCE_PORTS_EXHAUSTED] = "{from} has run out of ephemeral ports",
	[CAUSE_PORT_ON_OTHER_ADDRESS] = "{traffic} is exposed only on another address of the node",
	[CAUSE_HOST_PORT_RULE_MISSING] = "the hostPort rule for {traffic} is missing {where}",
	[CAUSE_NODE_LOCAL_DNS_DOWN] = "NodeLocal DNSCache is not running on {here}",
	[CAUSE_NODE_PORT_RULE_MISSING] = "kube-proxy {where} has no rule for {traffic}",
	[CAUSE_PORT_CLOSED] = "{server} does not listen on {port}",
	[CAUSE_SIDECAR_NOT_LISTENING] = "traffic is redirected {where} to a closed proxy port",
	[CAUSE_LISTEN_ADDRESS] = "{server} listens on {port}, but on another address",
	[CAUSE_API_SERVER_NOT_LISTENING] =
		"the API server does not listen at its advertised address",
	[CAUSE_ICMP_ERROR] = "{subject} for {traffic} to {to}",
	[CAUSE_POD_GATEWAY_MAC] = "{from} sends to a MAC address that is not its gateway's",
	[CAUSE_HAIRPIN_OFF] = "{from} cannot reach itself via a Service without hairpin mode",
	[CAUSE_PUBLIC_IP_NOT_LOCAL] = "the public IP is not configured {where}",
	[CAUSE_TX_ERRORS] = "an interface on {here} fails to transmit to {to}",
	[CAUSE_WRONG_DESTINATION_MAC] = "frames arrive {where} with the wrong destination MAC",
	[CAUSE_SLOW_REPLY] = "{to} takes about a second or more to reply",
	[CAUSE_KERNEL_DROP] = "packets are dropped {where}: {subject}",
	[CAUSE_LOST_IN_HOST] = "traffic between {from} and {to} is lost {where}",
	[CAUSE_OVERLAY_PORTS_FILTERED] = "overlay packets to {peer} are filtered by source port",
	[CAUSE_SNAT_PORTS_FILTERED] =
		"{loss} connections to {to} time out, depending on the SNAT port",
	[CAUSE_CHECKSUM_OFFLOAD] = "checksum offload on {here} corrupts packets to {to}",
	[CAUSE_BACKEND_MISMATCH] = "{here} and {peer} use different backend settings",
	[CAUSE_UPLINK_MTU_MISMATCH] =
		"large packets are lost: {here} and {peer} have different MTUs",
	[CAUSE_PUBLIC_IP_WRONG] = "{peer} publishes the wrong public IP",
	[CAUSE_PEER_UNREACHABLE] = "{peer} is unreachable from {here}",
	[CAUSE_NEIGHBOUR_STALE] = "{here} has a stale MAC address for {peer}",
	[CAUSE_UNDERLAY_DROP] = "packets are lost between {here} and {peer}",
	[CAUSE_UNDERLAY_MTU] = "large packets are lost between {here} and {peer}",
	[CAUSE_PUBLIC_IP_UNREACHABLE] = "{peer} is up, but unreachable at its public IP",
	[CAUSE_KUBELET_TLS_STALLS] = "the TLS handshake with kubelet on {peer} stalls",
	[CAUSE_OVERLAY_REJECTED] = "overlay packets to {peer} are rejected",
	[CAUSE_WIREGUARD_NOT_DECRYPTED] = "{peer} does not decrypt packets from {here}",
	[CAUSE_OVERLAY_INPUT_DROPPED] = "{here} drops incoming overlay packets",
	[CAUSE_OVERLAY_NO_REPLY] = "no pod traffic passes between {here} and {peer}",
	[CAUSE_OVERLAY_FRAGMENTS] = "the overlay MTU on {here} is too large for the uplink",
	[CAUSE_MTU_UNTESTED] = "full-size packets could not be tested",
	[CAUSE_MTU_BLACK_HOLE] = "large packets between {from} and {to} are lost silently",
	[CAUSE_ESTABLISHED_UNTESTED] = "only the TCP handshake with {to} is confirmed",
	[CAUSE_FOLLOW_UP_LOST] = "{to} replies to first packets, but not to later or larger ones",
	[CAUSE_PING_IGNORED] = "{to} is configured to ignore pings",
	[CAUSE_DELIVERED_NO_REPLY] = "packets for {server} are delivered {where}, but get no reply",
	[CAUSE_POD_NO_REPLY] = "packets reach the interface of {server}, but get no reply",
	[CAUSE_POD_SOURCE_FILTERED] = "{to} is reachable from {here}, but not from {from}",
	[CAUSE_NO_REPLY] = "{from} gets no reply from {to} ({traffic})",
	[CAUSE_TCP_FILTERED] = "TCP to {to} and its node times out, although pings pass",
	[CAUSE_PORT_FILTERED] = "{to} replies to pings, but {traffic} times out",
	[CAUSE_NODE_IP_UNROUTED] = "the network does not route the node address {to}",
	[CAUSE_EXTERNAL_NO_REPLY] = "{to}, outside the cluster, does not reply ({traffic})",
	[CAUSE_PACKET_LOSS] = "{loss} probes from {from} to {to} are lost",
	[CAUSE_API_SERVER_UNREACHABLE] = "the API server's advertised address does not reply",
	[CAUSE_CLIENT_SILENT] = "{from} does not react to replies from {to}",
	[CAUSE_CLIENT_ROUTE_MISSING] = "external host {from} cannot reach the pod network",
	[CAUSE_ASYMMETRIC_ROUTING] = "replies to {from} take another path than its requests",
	[CAUSE_UPSTREAM_UNTESTED] = "{here} accepts {traffic}; the path from {from} is untested",
	[CAUSE_ADDRESS_NOT_ANNOUNCED] = "no other host replies to ARP for {to}",
	[CAUSE_CONNTRACK_STALE] = "a stale conntrack entry on {here} misdirects {traffic}",
	[CAUSE_ROUTE_SOURCE_FILTERED] = "{to} does not reply to the default source IP of {here}",
	[CAUSE_CONNECT_FAILS] = "probes reach {to}, but real connections fail",
	[CAUSE_LARGE_PINGS_LOST] = "{to} is reachable, but full-size pings are lost",
	[CAUSE_LARGE_PINGS_UNTESTED] = "the full-size ping test did not finish",
	[CAUSE_CGROUP_PROGRAM] = "probes bypass a cgroup BPF program of {from}",
	[CAUSE_TRAFFIC_SHAPED] = "traffic control on {here} applies to this path",
	[CAUSE_NOT_PROBED] = "the path from {from} to {to} could not be probed",
	[CAUSE_PORT_SHADOWED] = "a NAT rule hides the process on {traffic} of {to}",
	[CAUSE_PROXY_PROTOCOL_BYPASSED] =
		"{from} bypasses the load balancer and its PROXY protocol",
	[CAUSE_POD_TO_POD_SNAT] = "{to} replies, but SNAT hides the IP of {from}",
	[CAUSE_NESTED_BRIDGE_MTU] = "a bridge inside {from} has a larger MTU than the pod",
	[CAUSE_EGRESS_MTU] = "the route to {to} has a smaller MTU than {from}",
	[CAUSE_RESOLVER_REFUSES] = "DNS server {to} refuses the query",
	[CAUSE_RESOLVER_FAILS] = "DNS server {to} fails to resolve cluster names",
	[CAUSE_CLUSTER_DNS_UNUSED] = "the dnsPolicy of {from} does not use cluster DNS",
	[CAUSE_RESOLVER_UPSTREAM] = "cluster DNS resolves cluster names, but not external ones",
	[CAUSE_TLS_CERTIFICATE] = "{to} is reachable, but its certificate is invalid",
	[CAUSE_HTTP_ERROR] = "{to} is reachable, but returns an HTTP server error",
	[CAUSE_HTTP_FORBIDDEN] = "{to} returns HTTP 403 to a masqueraded client",
	[CAUSE_NOT_TLS] = "{to} does not speak TLS on {traffic}",
	[CAUSE_PAYLOAD_FILTERED] = "connections to {to} open, but their data is dropped",
	[CAUSE_CONNECTION_CLOSED] = "connections to {to} are closed without a response",
	[CAUSE_REQUEST_TIMEOUT] = "{to} accepts connections, but does not respond within 1 s",
	[CAUSE_RESPONDER_UNKNOWN] = "{to} replies, but was not traced",
	[CAUSE_TRACE_UNAVAILABLE] = "netfilter tracing is unavailable on {here}",
	[CAUSE_POD_NOT_ENTERED] = "the network namespace of {from} was not inspected",
};

static const char *port_name(struct walk *w, unsigned port)
{
	return port ? FMT(w, "%s port %u", w->q.udp || w->e.reverse_udp ? "UDP" : "TCP", port)
		    : "ping";
}

/* The lost probes came from the node, because they could not take the pod's path. */
static bool is_from_node(const struct walk *w)
{
	return w->r.unsure && w->r.lossy && !w->r.on_path;
}

static const char *blocked_traffic(struct walk *w)
{
	const char *to = phrase_name(w, &w->q.to);

	if (w->r.overlay_blocked)
		return "the overlay traffic";
	if (w->e.reversed)
		return FMT(w, "the return path to %s (probed by ping)", to);
	return FMT(w, "%s to %s", port_name(w, w->q.port), to);
}

/* Expands one variable of a template. `name` is the text after its "{". */
static const char *value_of(struct walk *w, const char *name)
{
	const struct sighting *s = &w->r.last;
	const bool other_end = w->e.reversed && !w->r.lossy;
	const struct ip *server = w->r.dnat.netns == NETNS_NODE ? &w->r.dnat.to : &w->q.to;
	const struct walk *node = w->r.site ? w->r.site : s->node;
	const char *const values[][2] = {
		{"from}", is_from_node(w) ? w->here : phrase_name(w, &w->q.from)},
		{"to}", phrase_name(w, &w->q.to)},
		{"server}", phrase_name(w, other_end ? &w->q.from : server)},
		{"here}", w->here},
		{"peer}", FMT(w, "node %s", phrase_peer(w))},
		{"where}",
		 phrase_place(w, node ? node : w, w->r.site ? w->r.site_netns : s->netns)},
		{"traffic}", port_name(w, other_end ? w->e.reverse_port : w->q.port)},
		{"port}", port_name(w, s->port)},
		{"blocked}", blocked_traffic(w)},
		{"loss}", FMT(w, "%u of %u", w->r.n_lost, w->r.n_sent)},
	};

	for (size_t i = 0; i < ARRAY_SIZE(values); i++)
		if (text_begins(name, values[i][0]))
			return values[i][1];
	return w->r.subject ? w->r.subject : "?";
}

const char *hop_headline(struct walk *w, enum why_cause cause)
{
	const char *rest = templates[cause], *done = "";

	for (const char *open; (open = strchr(rest, '{')); rest = strchr(open, '}') + 1)
		done = FMT(w, "%s%.*s%s", done, (int)(open - rest), rest, value_of(w, open + 1));
	return FMT(w, "%s%s%s", done, rest, is_from_node(w) ? " (not tested from the pod)" : "");
}
