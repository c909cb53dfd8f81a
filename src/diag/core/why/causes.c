/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the cause of a loss in the kernel's counters and drop reasons. */
#include <string.h>

#include "diag/core/why/between.h"

#define SOCKET "input-end"
#define SENT   "postrouting-end\nout"

/* From include/net/dropreason-core.h, include/uapi/linux/snmp.h, and the places that use them.
 * Those for rules, filters and programs are not here: between.c names these. Nor are those of an
 * open TCP connection, which no probe has. */
static const struct cause {
	const char *names;  /* of counters and reasons, a line each. "*" ends a prefix */
	const char *points; /* where a packet is last seen before; "wrapped" = only such a one */
	const char *text, *remedy;
	bool floods; /* all packets meet it, so the counter may rise by any number */
} causes[] = {
	{"IPReversePathFilter\nIP_RPFILTER", WALK_ROUTING, "rp_filter refuses their source", NULL,
	 true},
	{"IP_LOCAL_SOURCE", WALK_ROUTING, "their source is an address of that machine itself",
	 "ip route show table local"},
	{"IP_INVALID_SOURCE\nIP_INVALID_DEST", WALK_ROUTING,
	 "one of their addresses is a broadcast address, or no valid one",
	 "ip route show table local"},
	{"IP_LOCALNET", WALK_ROUTING,
	 "NAT has given them an address of 127.0.0.0/8, and route_localnet is off",
	 "sysctl -ar route_localnet"},
	{"InAddrErrors\nIp6InAddrErrors\nIP_INADDRERRORS", WALK_ROUTING,
	 "they are for another machine, and forwarding is off on their link",
	 "sysctl -ar '[.]forwarding$'"},
	{"InNoRoutes\nIp6InNoRoutes\nIP_INNOROUTES", WALK_ROUTING, "there is no route for them",
	 "ip rule; ip route show table all", true},
	{"OutNoRoutes\nIp6OutNoRoutes\nIP_OUTNOROUTES", SOCKET, "there is no route for the answers",
	 "ip route", true},
	{"InHdrErrors\nIp6InHdrErrors\nIP_INHDR", WALK_ROUTING,
	 "their IP header is not valid, or their TTL has run out", NULL, true},
	{"InTruncatedPkts\nIp6InTruncatedPkts\nPKT_TOO_SMALL", "in",
	 "they are shorter than their header says"},
	{"IPV6DISABLED", "in\n" SENT, "IPv6 is turned off on their link",
	 "sysctl -ar disable_ipv6"},
	{"UNICAST_IN_L2_MULTICAST", WALK_ROUTING,
	 "they come to a multicast MAC address, and drop_unicast_in_l2_multicast is on",
	 "sysctl -ar drop_unicast"},
	{"FragFails\nIp6FragFails\nIp6InTooBigErrors\nPKT_TOO_BIG",
	 "prerouting-end\npostrouting-end",
	 "they are larger than the MTU of their route, and must not be cut",
	 "ip link; ip route show table all"},
	{"ReasmFails\nIp6ReasmFails\nFRAG_*\nDUP_FRAG", "in\nprerouting\nprerouting-end",
	 "they come in fragments, which the kernel cannot put together", "sysctl -ar 'ip6?frag'"},
	{"InCsumErrors\nUdp6InCsumErrors\nIcmp6InCsumErrors\nIP_CSUM\nTCP_CSUM\nUDP_CSUM\n"
	 "ICMP_CSUM",
	 SOCKET "\nin", "their checksum is wrong", NULL, true},
	{"drop", "prerouting\noutput", "the table of conntrack is full",
	 "# raise this limit:\nsysctl net.netfilter.nf_conntrack_max", true},
	{"insert_failed", "input-end\npostrouting-end", "conntrack cannot add their connection",
	 NULL, true},
	{"table_fulls\nNEIGH_CREATEFAIL", "postrouting-end", "the table of neighbours is full",
	 "# raise these limits:\nsysctl -ar 'neigh.default.gc_thresh'", true},
	{"ListenOverflows\nTCP_LISTEN_OVERFLOW", SOCKET,
	 "the program does not accept connections fast enough",
	 "# in the pod or on the node, Recv-Q has those that wait:\nss -ltn", true},
	{"TCPReqQFullDrop", SOCKET, "too many connections are half open, and SYN cookies are off",
	 "sysctl -w net.ipv4.tcp_syncookies=1", true},
	{"RcvbufErrors\nUdp6RcvbufErrors\nTCPBacklogDrop\nSOCKET_RCVBUFF\nSOCKET_BACKLOG", SOCKET,
	 "the program does not read them fast enough", NULL, true},
	{"MemErrors\nUdp6MemErrors\nPFMemallocDrop\nPROTO_MEM\nPFMEMALLOC", SOCKET,
	 "the kernel has no memory left for sockets",
	 "cat /proc/net/sockstat; sysctl -ar '(tcp|udp)_mem'", true},
	{"TCPMinTTLDrop\nTCP_MINTTL", SOCKET,
	 "the socket takes only packets with more hops left (IP_MINTTL)"},
	{"TCPMD5NotFound\nTCP_MD5NOTFOUND\nTCP_AONOTFOUND", SOCKET,
	 "the socket takes only signed segments from this address"},
	{"NoPorts\nUdp6NoPorts", "wrapped\n" SOCKET, "no link takes the overlay's UDP port there",
	 "ip -d link show type vxlan"},
	{"VXLAN_VNI_NOT_FOUND", "wrapped\n" SOCKET, "no link has their VNI",
	 "ip -d link show type vxlan"},
	{"VXLAN_INVALID_HDR", "wrapped\n" SOCKET,
	 "their VXLAN header has flags that the link does not know", "ip -d link show type vxlan"},
	{"LOCAL_MAC", "wrapped\n" SOCKET,
	 "the overlay's links of both nodes have the same MAC address", "ip link show type vxlan"},
	{"IP_TUNNEL_ECN", "wrapped\n" SOCKET,
	 "a device on the way has marked them as congested, though they do not use ECN"},
	{"NO_TX_TARGET\nVXLAN_NO_REMOTE", SENT, "the link's FDB has no entry for their MAC address",
	 "bridge fdb"},
	{"MAC_INVALID_SOURCE", "in", "the MAC address of their sender is not valid", "ip link"},
	{"RECURSION_LIMIT", SENT, "they go round in a loop of links", "ip route show table all"},
	{"CPU_BACKLOG", SENT, "the queue of a processor is full",
	 "# raise this limit:\nsysctl net.core.netdev_max_backlog"},
	{"FULL_RING", SENT, "the program behind their link does not read them"},
	{"SECURITY_HOOK", SOCKET, "a security module, such as SELinux, refuses them",
	 "dmesg | tail"},
	{"kept/*", "in\nout", "they wait in a netfilter queue, whose program does not answer",
	 "# the first number is the queue, the second most often the process:\n"
	 "cat /proc/net/netfilter/nfnetlink_queue",
	 true},
	{"Xfrm*\nXFRM_POLICY", WALK_ROUTING "\nforward-end\ninput-end\npostrouting-end",
	 "IPsec refuses them", "ip xfrm policy; ip xfrm state", true},
};

static bool has_name(const char *names, const char *name)
{
	for (const char *at = names; *at; at += *at == '\n') {
		const size_t n = strcspn(at, "*\n");

		if (strncmp(at, name, n) == 0 && (at[n] == '*' || !name[n]))
			return true;
		at += strcspn(at, "\n");
	}
	return false;
}

/* Other packets are lost, too. So it must be said as often as ours are, and of their place. */
static void add_cause(struct walk *w, const char *name, uint64_t n, const char *proof,
		      struct kube_objects *ret)
{
	const struct sighting *s = &w->last;
	const char *in = walk_after(w, &s->fact, "in");

	for (const struct cause *c = causes; !ret->proven && c < causes + ARRAY_SIZE(causes); c++) {
		const bool by_card = s->wrapped && text_begins(c->names, "InCsumErrors");

		if (!has_name(c->names, name) || n < w->n_lost ||
		    (s->point ? !walk_is_at(s, c->points) : !c->floods) ||
		    (!s->wrapped && text_begins(c->points, "wrapped")) ||
		    (!c->floods && n > 4 * w->n_lost + 16))
			continue;
		ret->proven = true;
		text_add(&TEXT(ret->said), "%s (%s)%s", c->text, proof,
			 by_card ? WALK_TEXT(w,
					     ". Unless offload is off, %s leaves that checksum to "
					     "its network card",
					     s->node == w ? WALK_TEXT(w, "node %s", w->node)
							  : "this node")
				 : "");

		text_add(&TEXT(ret->remedy), "%s",
			 c == causes ? walk_loosen(s->node, in[0] ? in : "all")
			 : by_card   ? walk_there(w, s->node == w ? NULL : w, "node",
						  walk_no_offload(w))
			 : c->remedy ? c->remedy
				     : "");
	}
}

/* A reason counts if it fits each lost packet, and few others. Our own rule drops the resets to
 * later packets. */
static bool is_ours(const struct walk *w, const char *name, const struct fact *f)
{
	return w->n_lost > 1 && !w->reset && walk_is_of_all_lost(w, f) &&
	       fact_number(f, "packets") >= w->n_lost &&
	       fact_number(f, "packets") <= 4 * w->n_lost + 16 &&
	       strcmp(name, "NOT_SPECIFIED") != 0 &&
	       (w->n_lost > 3 || strcmp(name, "NO_SOCKET") != 0) &&
	       !(w->later && strcmp(name, "NETFILTER_DROP") == 0);
}

void between_add_causes(struct walk *w, struct kube_objects *ret)
{
	const char *list = WALK_TEXT(w, "counted/%s/", w->last.place);
	struct text reasons = TEXT(ret->reason);
	struct fact f;

	for (const char *at = w->last.node->facts; facts_next(&at, "dropped/", &f);) {
		const char *name = f.name + strlen("dropped/");

		if (is_ours(w, name, &f))
			text_add(&reasons, "%s%s", reasons.len ? ", " : "", name);
	}
	for (const char *at = w->last.node->facts; facts_next(&at, list, &f);) {
		const char *name = f.name + strlen(list);

		add_cause(w, name, text_number(f.value),
			  WALK_TEXT(w, "%s rose by %s", name, f.value), ret);
	}
	for (const char *at = w->last.node->facts; facts_next(&at, "dropped/", &f);) {
		const char *name = f.name + strlen("dropped/");

		if (is_ours(w, name, &f) && w->last.point)
			add_cause(w, name, w->n_lost,
				  WALK_TEXT(w, "the kernel gives the reason %s", name), ret);
	}
}
