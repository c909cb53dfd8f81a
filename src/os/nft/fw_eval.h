/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_FW_EVAL_H
#define OS_NFT_FW_EVAL_H
/* Simulates a packet's path through the firewalls of this node, from the incoming to the outgoing
 * interface. It evaluates nf_tables and iptables-legacy in the kernel's order
 * (model/firewall/fw_verdict.h). Nothing is sent. Bridge tables count only if the packet has bridge
 * ports, and DNAT chains only if its `nat` is set.
 *
 * The list of chains is read once, because the time for that grows with the square of their number.
 * The rules of a chain are read when the first packet reaches it. Sets are not copied. */

#include "base/arena.h"
#include "model/firewall/fw_verdict.h"
#include "os/kernel/nlsock.h"
#include "wire/nft/msg.h"

struct fw_eval {
	struct nlsock *sock; /* for NETLINK_NETFILTER; borrowed */
	struct arena *arena;
	/* These callbacks may be NULL. The first two get each table, and then each chain, of
	 * nf_tables. on_chain() is called with NULL whenever both lists start from the
	 * beginning. */
	void (*on_table)(void *arg, const struct nft_msg_table *table);
	void (*on_chain)(void *arg, const struct nft_msg_chain *chain);
	void (*on_arp_table)(void *arg, const char *name); /* ARP is not evaluated */
	void (*on_legacy_chain)(void *arg, bool v6, const char *table, const char *chain);
	void *arg;
	bool without_nat; /* skips iptables-legacy's table nat, which is the largest */

	/* Private; start with zero. */
	bool skips_unread; /* rules that cannot be evaluated do not match */
	struct fw_eval_table *tables;
	struct fw_eval_base *bases; /* in the order in which a packet meets them */
	struct nft_msg last;	    /* the last answer of the kernel */
};

/* List the base chains of nf_tables and of iptables-legacy, respectively. */
int fw_eval_list(struct fw_eval *f, struct err *err);
int fw_eval_list_legacy(struct fw_eval *f, struct err *err);
/* Opens f->sock with `rx`, a buffer of NLSOCK_RX_BYTES, and calls both list functions. The caller
 * closes the socket. */
int fw_eval_open(struct fw_eval *f, uint8_t *rx, struct err *err);

/* A base chain that drops the packet, or may drop it. */
struct fw_eval_answer {
	const char *family; /* as nft calls it; or "legacy", "legacy6" */
	const char *table, *chain, *hook;
	const char *owner;     /* "UFW", "firewalld", "iptables", "nftables", or a process */
	bool legacy, diverts;  /* `diverts` = it is a DNAT chain */
	bool before_conntrack; /* the chain runs before conntrack has seen the packet */
	bool before_dnat;      /* the chain sees the original destination of a forwarded packet */
	bool by_line;	       /* the owner's tool shows line numbers, not handles */
	struct fw_verdict verdict;
	/* The dropping rule, as far as fw_rule can express it. For a chain policy, only the counter
	 * is set. */
	struct fw_rule rule;
	uint16_t port; /* the UDP port that the rule matches; 0 = none */
};

typedef void fw_eval_fn(void *arg, const struct fw_eval_answer *answer);

void fw_eval_follow(struct fw_eval *f, const struct fw_packet *packet, fw_eval_fn *fn, void *arg);
/* Returns the worst result of all chains. With packet->nat only the chains for DNAT count, and
 * FW_PASSES means that no rule translates the packet. */
enum fw_result fw_eval_result(struct fw_eval *f, const struct fw_packet *packet);

/* Finds a rule of another program that must see every one of these packets (fw_verdict_watcher()).
 * A packet with bridge ports is evaluated only in bridge, ingress and egress chains. Returns 1 if a
 * rule is found, 0 if not, and -EAGAIN if the chain in `ret` cannot be read completely. */
int fw_eval_find_watcher(struct fw_eval *f, const struct fw_packet *packet,
			 struct fw_eval_answer *ret);

/* Evaluates one base chain for the packet; it needs no fw_eval_list(). FW_NOT_KNOWN means that the
 * chain drops the packet, unless a rule that cannot be evaluated accepts it. The verdict has no
 * rules. */
struct fw_verdict fw_eval_chain_drops(struct nlsock *sock, const char *table, const char *chain,
				      const struct fw_chain *c, const struct fw_packet *packet);

#endif
