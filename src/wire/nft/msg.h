/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_MSG_H
#define WIRE_NFT_MSG_H
/* nf_tables messages (nfnetlink subsystem 10): requests, answers and notifications.
 *
 * A change is a batch: begin, requests, end, in one send(). The kernel makes all changes of a batch
 * at once, or none. Each batch begins a new generation of the rules of the network namespace: as
 * long as the generation is the same, so are the rules. A batch may name the generation for which
 * it was made; if that is not the current one, the kernel refuses the batch (ERESTART).
 *
 * Numbers are big-endian, unlike in rtnetlink (linux/netfilter/nf_tables.h).
 */

#include "model/firewall/nft.h"
#include "wire/nl/nl.h"

#define NFT_NAME_SIZE 256 /* NFT_NAME_MAXLEN, with the terminator */

/* All functions that write return false if the buffer is too small. */

/* ---- requests ---- */

bool nft_msg_get_gen(struct nl_buf *b, uint32_t seq);
bool nft_msg_get_tables(struct nl_buf *b, uint32_t seq);
/* Requests one table. The kernel answers -ENOENT if there is no such table. */
bool nft_msg_get_table(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table);
bool nft_msg_get_chains(struct nl_buf *b, uint32_t seq);
/* Requests the rules of a table, or only those of `chain` if `chain` is not NULL. Old kernels
 * ignore both names, and send all rules. */
bool nft_msg_get_rules(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table,
		       const char *chain);
bool nft_msg_get_sets(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table);
/* Requests the elements of a set. If there is no such table or set, the answer is an error. */
bool nft_msg_get_elements(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table,
			  const char *set);
/* Requests one element. The kernel looks the key up as it does for a packet, also in ranges. The
 * answer is the element, or -ENOENT. An empty key requests the catch-all element. */
bool nft_msg_get_element(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table,
			 const char *set, struct nl_bytes key);

/* ---- answers and notifications ---- */

enum nft_msg_type {
	NFT_IS_TABLE,
	NFT_IS_CHAIN,
	NFT_IS_RULE,
	NFT_IS_GEN,
	NFT_IS_SET,
	NFT_IS_ELEMENTS,
	NFT_IS_OTHER, /* any other message, or a family that enum fw_family lacks */
	NFT_IS__COUNT,
};

struct nft_msg_table {
	enum fw_family family;
	bool dormant;
	bool owned;	     /* only the netlink socket that owns the table may change it */
	uint32_t owner_port; /* netlink port of the owning socket, usually the owner's pid */
	uint32_t use;	     /* number of chains, sets, objects and flowtables in the table */
	uint64_t handle;     /* changes when the table is recreated */
	char name[NFT_NAME_SIZE];
};

struct nft_msg_chain {
	enum fw_family family;
	bool base, nat, policy_drop;
	enum fw_hook hook; /* set only for a base chain */
	int32_t priority;
	uint32_t hook_number; /* the kernel's hook number; its meaning depends on the family */
	uint32_t use;	      /* number of the chain's rules, plus jumps to the chain */
	/* The interfaces that the chain is attached to, for nft_msg_has_link(). The bytes are
	 * borrowed from the message. */
	struct nl_bytes links;
	uint64_t n_packets; /* packets that reached the chain's policy, if counted */
	char table[NFT_NAME_SIZE], name[NFT_NAME_SIZE];
};

struct nft_msg_rule {
	enum fw_family family;
	uint64_t handle;
	/* Borrowed from the message, for wire/nft/content.h and wire/nft/packet.h. */
	struct nl_bytes expressions, userdata;
	char table[NFT_NAME_SIZE], chain[NFT_NAME_SIZE];
};

struct nft_msg_gen {
	uint32_t id;
	/* The process that changed the ruleset. The pid is 0 in answers to requests, and if the
	 * kernel reports no pid. */
	uint32_t pid;
	char comm[16]; /* the process name (TASK_COMM_LEN), which a process can choose freely */
};

/* A set, and below it a list of set elements. wire/nft/set.h decodes the details of both
 * structs. */
struct nft_msg_set {
	enum fw_family family;
	uint32_t flags, key_type, key_bytes, data_type, data_bytes;
	uint64_t handle; /* changes when the set is recreated */
	char table[NFT_NAME_SIZE], name[NFT_NAME_SIZE];
};

struct nft_msg_elements {
	enum fw_family family;
	struct nl_bytes list; /* borrowed from the message */
	char table[NFT_NAME_SIZE], set[NFT_NAME_SIZE];
};

struct nft_msg {
	enum nft_msg_type type;
	enum fw_family family;
	/* The table's name, which points into this struct; NULL for NFT_IS_GEN and NFT_IS_OTHER. */
	const char *in_table;
	bool deleted; /* the message reports that the object was deleted */

	union {
		struct nft_msg_table table;
		struct nft_msg_chain chain;
		struct nft_msg_rule rule;
		struct nft_msg_gen gen;
		struct nft_msg_set set;
		struct nft_msg_elements elements;
	};
};

/* Decodes a message. Returns false for an invalid nf_tables message. */
bool nft_msg_decode(const struct nl_msg *m, struct nft_msg *ret);
/* Like nft_msg_decode(), but also decodes the family netdev, which Loden does not use. */
bool nft_msg_decode_any(const struct nl_msg *m, struct nft_msg *ret);
/* Returns whether an ingress or egress chain with these `links` is attached to `link`. */
bool nft_msg_has_link(struct nl_bytes links, const char *link);
/* Returns NFTA_SET_ELEM_DATA of the first element; empty = the element has no data. */
struct nl_bytes nft_msg_first_data(const struct nft_msg_elements *e);
/* Returns whether an element has an expression that may decide a match, such as a limit. */
bool nft_msg_has_limits(const struct nft_msg_elements *e);

#endif
