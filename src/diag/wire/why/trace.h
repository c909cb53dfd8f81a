/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_WHY_TRACE_H
#define DIAG_WIRE_WHY_TRACE_H
/* Encodes an nftables table that turns on tracing for some packets, and decodes the kernel's trace
 * messages about each rule that they match.
 *
 * In the inet family, the table has two chains at each hook, before and after all others. So the
 * trace also shows a packet that is lost in a hook, but outside nf_tables. In the bridge and netdev
 * families, the table only turns on tracing early enough. Its rules have no verdict, except that
 * they drop the packets of a sign with `stops`. */

#include "diag/wire/why/packet.h"
#include "model/firewall/nft.h"
#include "wire/nft/msg.h"

#define TRACE_HOOKS 5
/* The names of the netfilter hooks, indexed by the kernel's numbers. Loden's first trace chain at a
 * hook is named after the hook. The last chain has that name with "-end" appended. */
extern const char *const trace_hooks[TRACE_HOOKS];

struct trace_table {
	struct nft_table table;
	uint64_t until_s; /* the Unix time after which the trace rules match nothing */
	const struct packet_sign *signs;
	size_t n_signs;
	const char *link; /* the interface to trace; only for the netdev family */
};

#define TRACE_TABLE_BYTES (256u << 10)
/* Writes the netlink batch that creates the trace table. In the netdev family, each call adds the
 * chain for one interface. */
bool trace_put_table(struct nl_buf *b, uint32_t seq, const struct trace_table *t);

/* Requests the chains of the family netdev. */
bool trace_get_link_chains(struct nl_buf *b, uint32_t seq);

enum trace_verdict {
	TRACE_GOES_ON, /* evaluation continues in this base chain */
	TRACE_ACCEPTS,
	TRACE_DROPS,
	TRACE_QUEUES,
	TRACE_TAKES,
};

struct trace {
	uint32_t id; /* identifies the packet, but only within one netfilter hook */
	enum fw_family family;
	char table[NFT_NAME_SIZE], chain[NFT_NAME_SIZE];
	/* The handle of the matching rule; 0 = the packet reached the end of the chain. */
	uint64_t handle;
	enum trace_verdict verdict;
	/* The interfaces, mark and headers are set only in the first message of each base chain. */
	uint32_t in, out, mark;
	uint8_t head[80];
	size_t n_head;
};

/* Decodes a trace message. Returns false for any other message, or an invalid one. */
bool trace_decode(const struct nl_msg *m, struct trace *ret);

/* Requests the rule that the trace message names. If t->handle is 0, requests all rules of the
 * chain. */
bool trace_get_rule(struct nl_buf *b, uint32_t seq, const struct trace *t);

struct trace_rule {
	bool selective; /* the rule has a condition, so it does not match every packet */
	/* The rule's sets, matches and targets, separated by commas: "@banned,limit,REJECT". */
	char uses[200];
	char comment[NFT_COMMENT_SIZE];
	bool has_ipset;
	uint16_t ipset; /* the index of the ipset that the rule matches, if has_ipset is set */
};

void trace_read_rule(const struct nft_msg_rule *msg, struct trace_rule *ret);
/* Returns what a rule with these `uses` does to a packet: "translates", "untracks" or "queues";
 * otherwise NULL. */
const char *trace_verb(const char *uses);

#endif
