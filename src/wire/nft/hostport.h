/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_HOSTPORT_H
#define WIRE_NFT_HOSTPORT_H
/* The nf_tables tables for host ports: ip and ip6 loden_hostports.
 *
 *	map ports { type inet_proto . inet_service : ipv4_addr . inet_service }
 *	map ports_at { type ipv4_addr . inet_proto . inet_service : ipv4_addr . inet_service }
 *	set hairpin { type ipv4_addr . ipv4_addr }
 *	set masqueraded { type ipv4_addr }
 *	set services { type ipv4_addr }
 *	chain prerouting, output {	(nat, after kube-proxy)
 *		CONDITIONS fib daddr type local ip daddr != @services jump hostports
 *	}
 *	chain hostports {
 *		dnat ip to ip daddr . meta l4proto . th dport map @ports_at
 *		dnat ip to meta l4proto . th dport map @ports
 *	}
 *	chain postrouting {	(nat)
 *		ct status dnat ip saddr . ip daddr @hairpin masquerade
 *		ct status dnat ip daddr @masqueraded masquerade
 *	}
 *	chain loopback {	(before connection tracking; IPv4 only)
 *		iifname != "lo" ip daddr 127.0.0.0/8 drop
 *	}
 *
 * Pods are only elements, so a new pod changes no rule. A configuration with conditions has a table
 * of its own, whose name ends with a hash of them. The last chain is there because route_localnet
 * would otherwise let pods reach what listens on the node's 127.0.0.1.
 *
 * nft 0.9.8 and later can list the tables.
 */

#include "model/hostport.h"
#include "wire/nft/msg.h"

#define NFT_HOSTPORT_TABLE	"loden_hostports"
#define NFT_HOSTPORT_TABLE_SIZE 32
#define NFT_HOSTPORT_ENTRY	"prerouting" /* the chain whose rule has the conditions */

/* "loden_hostports", or "loden_hostports_1a2b3c4d" with conditions. */
void nft_hostport_table(const struct hostport_conditions *c, char ret[NFT_HOSTPORT_TABLE_SIZE]);

/* Requests the elements of a set. The answer is -ENOENT if there is no such table or set. */
bool nft_hostport_get(struct nl_buf *b, uint32_t seq, const char *table, bool v6,
		      enum hostport_set set);
/* Takes the next element off the answer's list. False at the end. Its owner is in `owner`. */
bool nft_hostport_next(struct nl_bytes *rest, enum hostport_set set, bool v6, struct hostport *ret,
		       char owner[HOSTPORT_OWNER_SIZE]);

/* The number of rules that the table has. */
unsigned nft_hostport_table_rules(bool v6);

/* One batch: first deletes elements, then adds others. */
struct nft_hostport_change {
	const char *table;
	bool v6;
	uint32_t generation; /* in which `gone` was read; 0 = any */
	/* Makes the table complete; its elements stay. */
	bool with_table;
	const struct hostport_conditions *conditions; /* for with_table, unless there is `entry` */
	/* The expressions of the rule in NFT_HOSTPORT_ENTRY, as they were in a former table. */
	struct nl_bytes entry;
	const struct hostport *gone, *new; /* sorted */
	size_t n_gone, n_new;
};

/* False: it does not fit. */
bool nft_hostport_put(struct nl_buf *b, uint32_t seq, const struct nft_hostport_change *c);
/* At least as many bytes as the batch needs. */
size_t nft_hostport_bytes(const struct nft_hostport_change *c);

#endif
