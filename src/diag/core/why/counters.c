/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the cause of a loss in the kernel's counters and drop reasons. */
#include <string.h>

#include "diag/core/why/obstacle.h"

/* The meaning of each counter and drop reason, from include/net/dropreason-core.h,
 * include/uapi/linux/snmp.h and the code that uses them. obstacle.c handles rules, filters and
 * programs. Drops on established TCP connections are left out, as they do not affect probes. */
static const struct meaning {
	/* Counter names and drop reasons, one on each line; a final "*" is a wildcard. */
	const char *names;
	/* The trace points at which a packet dropped for this reason is last seen. */
	enum trace_point points;
	const char *text, *fix;
	bool floods; /* the cause affects all traffic, so the counter may rise by any amount */
	bool tunnel_only, rp_filter, checksum;
	enum fault suspect;
} meanings[] = {
	{"IPReversePathFilter\nIP_RPFILTER", AT_ROUTING, "rp_filter rejects their source", NULL,
	 true, .rp_filter = true},
	{"IP_LOCAL_SOURCE", AT_ROUTING, "their source address is local",
	 "ip route show table local"},
	{"IP_INVALID_SOURCE\nIP_INVALID_DEST", AT_ROUTING, "they have a martian address",
	 "ip route show table local"},
	{"IP_LOCALNET", AT_ROUTING, "NAT targets 127.0.0.0/8, and route_localnet is off",
	 "sysctl -ar route_localnet"},
	{"InAddrErrors\nIp6InAddrErrors\nIP_INADDRERRORS", AT_ROUTING,
	 "forwarding is off on their interface", "sysctl -ar '[.]forwarding$'"},
	{"InNoRoutes\nIp6InNoRoutes\nIP_INNOROUTES", AT_ROUTING, "there is no route for them",
	 "ip rule; ip route show table all", true},
	{"OutNoRoutes\nIp6OutNoRoutes\nIP_OUTNOROUTES", AT_INPUT_END, "there is no return route",
	 "ip route", true},
	{"InHdrErrors\nIp6InHdrErrors\nIP_INHDR", AT_ROUTING, "bad IP header or expired TTL", NULL,
	 true},
	{"InTruncatedPkts\nIp6InTruncatedPkts\nPKT_TOO_SMALL", AT_INGRESS, "they are truncated"},
	{"IPV6DISABLED", AT_INGRESS | AT_TRANSMIT, "IPv6 is disabled on their interface",
	 "sysctl -ar disable_ipv6"},
	{"UNICAST_IN_L2_MULTICAST", AT_ROUTING, "drop_unicast_in_l2_multicast is on",
	 "sysctl -ar drop_unicast"},
	{"FragFails\nIp6FragFails\nIp6InTooBigErrors\nPKT_TOO_BIG",
	 AT_PREROUTING_END | AT_POSTROUTING_END, "they exceed the route's MTU, and DF is set",
	 "ip link; ip route show table all"},
	{"ReasmFails\nIp6ReasmFails\nFRAG_*\nDUP_FRAG",
	 AT_INGRESS | AT_PREROUTING | AT_PREROUTING_END, "fragment reassembly fails",
	 "sysctl -ar 'ip6?frag'"},
	{"InCsumErrors\nUdp6InCsumErrors\nIcmp6InCsumErrors\nIP_CSUM\nTCP_CSUM\nUDP_CSUM\n"
	 "ICMP_CSUM",
	 AT_INPUT_END | AT_INGRESS, "their checksum is wrong", NULL, true, .checksum = true},
	{"drop", AT_PREROUTING | AT_OUTPUT, "the conntrack table is full",
	 "# raise this limit:\nsysctl net.netfilter.nf_conntrack_max", true,
	 .suspect = FAULT_CONNTRACK_FULL},
	{"insert_failed", AT_INPUT_END | AT_POSTROUTING_END, "conntrack insertion fails", NULL,
	 true},
	{"table_fulls\nNEIGH_CREATEFAIL", AT_POSTROUTING_END, "the neighbour table is full",
	 "# raise these limits:\nsysctl -ar 'neigh.default.gc_thresh'", true,
	 .suspect = FAULT_NEIGHBOURS_FULL},
	{"ListenOverflows\nTCP_LISTEN_OVERFLOW", AT_INPUT_END, "the accept queue is full",
	 "# check Recv-Q:\nss -ltn", true},
	{"TCPReqQFullDrop", AT_INPUT_END, "the SYN backlog is full, and SYN cookies are off",
	 "sysctl -w net.ipv4.tcp_syncookies=1", true},
	{"RcvbufErrors\nUdp6RcvbufErrors\nTCPBacklogDrop\nSOCKET_RCVBUFF\nSOCKET_BACKLOG",
	 AT_INPUT_END, "the receive buffer is full", NULL, true},
	{"MemErrors\nUdp6MemErrors\nPFMemallocDrop\nPROTO_MEM\nPFMEMALLOC", AT_INPUT_END,
	 "socket memory is exhausted", "cat /proc/net/sockstat; sysctl -ar '(tcp|udp)_mem'", true},
	{"TCPMinTTLDrop\nTCP_MINTTL", AT_INPUT_END, "their TTL is below IP_MINTTL"},
	{"TCPMD5NotFound\nTCP_MD5NOTFOUND\nTCP_AONOTFOUND", AT_INPUT_END,
	 "the socket requires TCP-MD5 or TCP-AO"},
	{"NoPorts\nUdp6NoPorts", AT_INPUT_END, "nothing listens on the overlay's UDP port",
	 "ip -d link show type vxlan", .tunnel_only = true},
	{"VXLAN_VNI_NOT_FOUND", AT_INPUT_END, "no interface has their VNI",
	 "ip -d link show type vxlan", .tunnel_only = true},
	{"VXLAN_INVALID_HDR", AT_INPUT_END, "their VXLAN header has unknown flags",
	 "ip -d link show type vxlan", .tunnel_only = true},
	{"LOCAL_MAC", AT_INPUT_END, "both VTEPs have the same MAC address",
	 "ip link show type vxlan", .tunnel_only = true},
	{"IP_TUNNEL_ECN", AT_INPUT_END, "the outer header has an invalid ECN mark",
	 .tunnel_only = true},
	{"NO_TX_TARGET\nVXLAN_NO_REMOTE", AT_TRANSMIT, "the FDB entry is missing", "bridge fdb"},
	{"MAC_INVALID_SOURCE", AT_INGRESS, "their source MAC is invalid", "ip link"},
	{"RECURSION_LIMIT", AT_TRANSMIT, "they loop between interfaces", "ip route show table all"},
	{"CPU_BACKLOG", AT_TRANSMIT, "a CPU's backlog is full",
	 "# raise this limit:\nsysctl net.core.netdev_max_backlog"},
	{"FULL_RING", AT_TRANSMIT, "the interface's ring buffer is full"},
	{"SECURITY_HOOK", AT_INPUT_END, "an LSM such as SELinux denies them",
	 "ausearch -m avc -ts recent || dmesg | tail"},
	{"kept", AT_INGRESS | AT_EGRESS, "they are stuck in a netfilter queue",
	 "# find the process (usually column 2):\n"
	 "cat /proc/net/netfilter/nfnetlink_queue",
	 true},
	{"Xfrm*\nXFRM_POLICY", AT_ROUTING | AT_FORWARD_END | AT_INPUT_END | AT_POSTROUTING_END,
	 "IPsec rejects them", "ip xfrm policy; ip xfrm state", true},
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

/* Returns whether `n` counted drops fit the number of lost probes. `n` may be larger, because the
 * kernel counts drops of other traffic as well. */
static bool count_fits(const struct walk *w, unsigned n, bool floods)
{
	return n >= w->r.n_lost && (floods || n <= 4 * w->r.n_lost + 16);
}

static bool place_fits(const struct meaning *m, const struct sighting *s)
{
	if (m->tunnel_only && !s->encapsulated)
		return false;
	return s->point ? s->point & m->points : m->floods;
}

static struct obstacle_item describe(struct walk *w, const struct meaning *m, const char *proof)
{
	const struct sighting *s = &w->r.last;
	struct obstacle_item item = {
		.text = FMT(w, "%s (%s)", m->text, proof),
		.fix = m->fix ? m->fix : "",
		.proven = true,
		.changes = true,
		.summary = m->text,
		.suspect = m->suspect,
	};

	if (m->rp_filter)
		item.fix = phrase_fix_rp_filter(s->node, s->in[0] ? s->in : "all");
	if (m->rp_filter && s->encapsulated)
		item.suspect = FAULT_OTHER_WAY_BACK;
	if (m->checksum && s->encapsulated) {
		item.text = FMT(w, "%s. With offload, %s leaves the checksum to its NIC", item.text,
				s->node == w ? FMT(w, "node %s", phrase_peer(w)) : "this node");
		item.fix = phrase_run_at(w, s->node == w ? NULL : w, NETNS_NODE,
					 phrase_fix_offload(w));
	}
	return item;
}

static void explain(struct walk *w, const char *name, unsigned n, const char *proof,
		    struct obstacle_list *list)
{
	for (const struct meaning *m = meanings;
	     !list->proven && m < meanings + ARRAY_SIZE(meanings); m++) {
		if (!has_name(m->names, name) || !count_fits(w, n, m->floods) ||
		    !place_fits(m, &w->r.last))
			continue;
		list->proven = true;
		list->v[list->n++] = describe(w, m, proof);
	}
}

static bool is_about_probes(const struct walk *w, const struct drop_count *reason)
{
	if (w->r.n_lost < 2 || w->r.reset || SAME(reason->name, "NOT_SPECIFIED"))
		return false;
	if (w->r.n_lost <= 3 && SAME(reason->name, "NO_SOCKET"))
		return false;
	/* Loden's own rule drops the resets that answer follow-up packets. */
	if (w->r.later && SAME(reason->name, "NETFILTER_DROP"))
		return false;
	return (reason->which & w->r.lost) == w->r.lost && count_fits(w, reason->n, false);
}

void obstacle_add_counters(struct walk *w, struct obstacle_list *list)
{
	const struct sighting *s = &w->r.last;

	FOR_EACH(c, s->node->e.counters)
		if (c->netns == s->netns)
			explain(w, c->counter, c->n, FMT(w, "%s rose by %u", c->counter, c->n),
				list);
	FOR_EACH(c, s->node->e.drop_reasons) {
		if (!is_about_probes(w, c))
			continue;
		list->reason = list->reason ? FMT(w, "%s, %s", list->reason, c->name) : c->name;
		if (s->point)
			explain(w, c->name, w->r.n_lost, FMT(w, "drop reason %s", c->name), list);
	}
}
