/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_BETWEEN_H
#define WIRE_NL_BETWEEN_H
/* Reads the kernel objects that can drop a packet without leaving a sign in a trace: tc filters and
 * qdiscs, XDP programs, and IPsec policies. Decoders return false for other messages, and for
 * invalid ones. */

#include "wire/nl/nl.h"

bool between_get_queues(struct nl_buf *b, uint32_t seq);
/* Requests a link's tc filters: for egress if `out`, otherwise for ingress. */
bool between_get_filters(struct nl_buf *b, uint32_t seq, uint32_t ifindex, bool out);

/* A qdisc or a tc filter. */
struct between_tc {
	uint32_t ifindex;
	bool is_filter;
	char kind[16];	     /* the type, such as "netem" or "bpf" */
	char program[64];    /* the name of a filter's eBPF program; "" = none */
	uint16_t priority;   /* set only for a filter */
	uint32_t program_id; /* the id of a filter's eBPF program; 0 = none */
	uint32_t n_drops;    /* packets that a qdisc has dropped so far */
};

/* Decodes a qdisc or a filter. Returns false for any other message, including the message that only
 * introduces a list of filters. */
bool between_decode_tc(const struct nl_msg *m, struct between_tc *ret);

struct between_link {
	uint32_t xdp;	   /* the id of the link's XDP program; 0 = none */
	int32_t namespace; /* netns id of the link's other end; -1 = the current namespace */
	bool no_arp;	   /* IFF_NOARP: the link neither sends nor answers ARP requests */
	bool stp, vlans;   /* whether a bridge runs STP, and VLAN filtering */
	const char *held;  /* STP state of a port that is up but not forwarding; else NULL */
	bool locked;	   /* the port accepts only MAC addresses that are already in the FDB */
	bool unflooded;	   /* the bridge does not flood broadcasts or multicasts to this port */
	bool generic_xdp;  /* an XDP program is attached in generic mode, and not in the driver */
};

bool between_decode_link(const struct nl_msg *m, struct between_link *ret);

/* These two functions request the links and addresses of another network namespace, which needs
 * CAP_NET_ADMIN. `namespace` is the netns id of the other namespace, as in struct between_link. */
bool between_get_links_in(struct nl_buf *b, uint32_t seq, int32_t namespace);
bool between_get_addresses_in(struct nl_buf *b, uint32_t seq, int32_t namespace, bool v6);

/* Requests one interface. `namespace` is a network namespace id, or -1 for the caller's. */
bool between_get_link_in(struct nl_buf *b, uint32_t seq, int32_t namespace, uint32_t ifindex);

/* Decodes the name of an nf_tables table. Returns false unless the table's family is arp. */
bool between_decode_arp_table(const struct nl_msg *m, char *ret, size_t size_bytes);

/* Requests all IPsec policies. Send the request on a NETLINK_XFRM socket. */
bool between_get_policies(struct nl_buf *b, uint32_t seq);

struct between_policy {
	struct cidr from, to;
	const char *direction; /* "in", "out", "fwd" */
	bool blocks; /* the policy drops packets; false = the policy requires encryption */
};

/* Decodes an IPsec policy. Returns false for other messages, for a policy that lets packets pass
 * unchanged, and for a per-socket policy. */
bool between_decode_policy(const struct nl_msg *m, struct between_policy *ret);

#endif
