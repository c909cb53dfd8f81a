/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_FW_EVAL_H
#define OS_NFT_FW_EVAL_H
/* Simulates a packet's path through the firewalls of this node, from the incoming to the outgoing
 * interface. It evaluates nf_tables and iptables-legacy in the kernel's order
 * (model/firewall/fw_verdict.h). Nothing is sent. Bridge tables count only if the packet has bridge
 * ports, and address translation only if the packet's `nat` is set.
 *
 * The list of chains is read once, because the time to list them grows with the square of their
 * number. The rules of a chain are read when the first packet reaches the chain. Sets are not
 * copied. */

#include "base/arena.h"
#include "model/firewall/fw_verdict.h"
#include "os/kernel/nlsock.h"
#include "wire/nft/msg.h"

struct fw_eval {
	struct nlsock *sock; /* a socket for NETLINK_NETFILTER, which the caller owns */
	struct arena *arena;
	/* These callbacks may be NULL. on_table() gets each table of nf_tables, and then on_chain()
	 * gets each chain. Whenever the listing starts from the beginning, on_chain() is called
	 * with NULL. */
	void (*on_table)(void *arg, const struct nft_msg_table *table);
	void (*on_chain)(void *arg, const struct nft_msg_chain *chain);
	/* Gets each ARP table, whose rules are not evaluated. */
	void (*on_arp_table)(void *arg, const char *name);
	void (*on_legacy_chain)(void *arg, bool v6, const char *table, const char *chain);
	void *arg;
	bool without_nat; /* skips iptables-legacy's table nat, which is the largest */

	/* The remaining fields are private, and must be zero at first. */
	bool skips_unread; /* treat rules that cannot be evaluated as not matching */
	struct fw_eval_table *tables;
	/* The base chains, in the order in which a packet passes them. */
	struct fw_eval_base *bases;
	struct fw_eval_ipset *ipsets;
	struct nft_msg last; /* the last answer of the kernel */
};

/* These functions list the base chains of nf_tables and of iptables-legacy, respectively. */
int fw_eval_list(struct fw_eval *f, struct err *err);
int fw_eval_list_legacy(struct fw_eval *f, struct err *err);
/* Opens f->sock with `rx`, a buffer of NLSOCK_RX_BYTES, and calls fw_eval_list() and
 * fw_eval_list_legacy(). The caller closes the socket. */
int fw_eval_open(struct fw_eval *f, uint8_t *rx, struct err *err);

/* A base chain that drops the packet, or may drop it. */
struct fw_eval_answer {
	const char *family; /* the table's family as nft names it, or "legacy" or "legacy6" */
	const char *table, *chain, *hook;
	/* What manages the table: "UFW", "firewalld", "iptables", "nftables" or a process. */
	const char *owner;
	/* `legacy`: the chain is in iptables-legacy. `diverts`: the chain is a DNAT chain. */
	bool legacy, diverts;
	bool before_conntrack; /* the chain runs before conntrack has seen the packet */
	bool before_dnat;      /* the chain sees the original destination of a forwarded packet */
	/* The tool that manages the chain identifies rules by line number, not by handle. */
	bool by_line;
	struct fw_verdict verdict;
	/* The dropping rule, as far as fw_rule can express it. For a chain policy, only the counter
	 * is set. */
	struct fw_rule rule;
	uint16_t port; /* the UDP port that the rule matches; 0 = none */
};

typedef void fw_eval_fn(void *arg, const struct fw_eval_answer *answer);

void fw_eval_follow(struct fw_eval *f, const struct fw_packet *packet, fw_eval_fn *fn, void *arg);
/* Evaluates the packet in all chains, and returns the worst result. If packet->nat is set, only the
 * chains for DNAT count, and FW_PASSES means that no rule translates the packet. */
enum fw_result fw_eval_result(struct fw_eval *f, const struct fw_packet *packet);

/* Finds a rule of another program that must see every packet like `packet` (fw_verdict_watcher()).
 * A packet with bridge ports is evaluated only in bridge, ingress and egress chains. Returns 1 if a
 * rule is found, 0 if not, and -EAGAIN if the chain in `ret` cannot be read completely. */
int fw_eval_find_watcher(struct fw_eval *f, const struct fw_packet *packet,
			 struct fw_eval_answer *ret);

/* Evaluates one base chain for the packet. fw_eval_list() need not be called first. FW_NOT_KNOWN
 * means that the chain drops the packet, unless a rule that cannot be evaluated accepts the packet.
 * The returned verdict points to no rules. */
struct fw_verdict fw_eval_chain_drops(struct nlsock *sock, const char *table, const char *chain,
				      const struct fw_chain *c, const struct fw_packet *packet);

#endif
