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

/* A queue or a filter. */
struct between_tc {
	uint32_t ifindex;
	bool is_filter;
	char kind[16];	     /* "netem", "bpf" */
	char program[64];    /* of a filter; "" = none */
	uint16_t priority;   /* of a filter */
	uint32_t program_id; /* of a filter with an eBPF program; 0 = none */
	uint32_t n_drops;    /* of a queue, so far */
};

/* Decodes a qdisc or a filter. Also returns false for the head of a list of filters. */
bool between_decode_tc(const struct nl_msg *m, struct between_tc *ret);

struct between_link {
	uint32_t xdp;	   /* the id of its program; 0 = none */
	int32_t namespace; /* of its other end; -1 = this one */
	bool no_arp;	   /* IFF_NOARP: it neither sends nor answers ARP requests */
	bool stp, vlans;   /* whether a bridge runs STP, and whether it filters by VLAN */
	const char *held;  /* STP state of a port that is up but not forwarding; else NULL */
	bool locked;	   /* the port accepts only MAC addresses that are already in the FDB */
	bool unflooded;	   /* a port does not get broadcasts, or multicasts */
};

bool between_decode_link(const struct nl_msg *m, struct between_link *ret);

/* These two request the links and addresses of another network namespace, which needs
 * CAP_NET_ADMIN. `namespace` is its id in this namespace, as in struct between_link. */
bool between_get_links_in(struct nl_buf *b, uint32_t seq, int32_t namespace);
bool between_get_addresses_in(struct nl_buf *b, uint32_t seq, int32_t namespace, bool v6);

/* Decodes the name of an nf_tables table. Returns false unless its family is arp. */
bool between_decode_arp_table(const struct nl_msg *m, char *ret, size_t size_bytes);

/* Requests all IPsec policies. Send it on a NETLINK_XFRM socket. */
bool between_get_policies(struct nl_buf *b, uint32_t seq);

struct between_policy {
	struct cidr from, to;
	const char *direction; /* "in", "out", "fwd" */
	bool blocks;	       /* false = the policy requires encryption */
};

/* Also returns false for a policy that lets packets pass unchanged, and for a socket's policy. */
bool between_decode_policy(const struct nl_msg *m, struct between_policy *ret);

#endif
