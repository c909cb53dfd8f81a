/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_NFT_H
#define MODEL_FIREWALL_NFT_H
/* What Loden writes into nf_tables: tables, sets, elements and chains. model/firewall/nft_rule.h
 * has the rules. The agent compares them by content, and wire/nft/put.h writes them,
 * also for the CNI plugins.
 *
 * Unlike other objects these have pointers. What they point to is borrowed; the functions that take
 * an arena copy it there.
 */

#include "model/firewall/nft_rule.h"

/* What a table is for. Repairs are counted for each role. */
enum nft_role {
	NFT_ROLE_FIREWALL,   /* core/want/fw.h */
	NFT_ROLE_GUARD,	     /* core/want/guard.h */
	NFT_ROLE_LEAK_GUARD, /* core/want/leak_guard.h */
	NFT_ROLE_HOSTPORTS,  /* model/hostport.h */
	NFT_ROLE_POLICY,     /* core/netpol/tables.h */
	NFT_ROLE_FLOWS,	     /* core/want/flows.h */
	NFT_ROLE_OTHERS,     /* a table of flannel, or one that the CNI plugins share */
	NFT_ROLE__COUNT,
};

/* Returns the role of a table. `names` has our table's name for each role; "" = none. A `*` at the
 * end of a name matches any suffix. */
enum nft_role nft_role_of(const char names[NFT_ROLE_OTHERS][FW_NAME_SIZE], const char *table);

/* An nf_tables table. Its family and name identify it. */
struct nft_table {
	enum fw_family family;
	char name[FW_NAME_SIZE];
	enum nft_role role;  /* ignored in comparisons */
	const char *comment; /* only in the desired state; NULL = none */
	bool dormant;	     /* the kernel reports that somebody has disabled the table */
	bool nats, filters;  /* only for flannel's table: it has NAT chains, filter chains */
};

int nft_table_cmp(const struct nft_table *a, const struct nft_table *b);

/* An nf_tables set, or a map if `data` is set. Its table and name identify it. */
struct nft_set {
	struct nft_table table;
	const char *name;
	/* The types of the fields of the key and of the data. NFT_TYPE_NONE ends each list. */
	enum nft_type key[NFT_KEY_FIELDS], data[NFT_KEY_FIELDS];
	/* Rules add the set's elements, and the elements expire. They are not part of the desired
	 * state. */
	bool brief;
	bool opaque; /* the set in the kernel has types or flags that Loden never writes */
	/* The element timeout and size limit of a `brief` set, only in the desired state. 0 selects
	 * the defaults NFT_BRIEF_MS and NFT_BRIEF_MAX. */
	uint16_t timeout_ms, max_elements;
};

#define NFT_BRIEF_MS  2000
#define NFT_BRIEF_MAX 4096 /* the default size limit of a brief set, in elements */

/* Whether another program has changed a table. */
enum nft_doubt {
	NFT_DOUBT_NONE,
	NFT_DOUBT_LOST, /* unknown, because notifications were lost */
	NFT_DOUBT_CHANGED,
};

/* After lost notifications, a set with more elements than NFT_LARGE_SET is listed at most once in
 * NFT_LARGE_SET_MS. Lost notifications are nearly always about other tables, and the kernel needs
 * seconds to list 250,000 elements. */
#define NFT_LARGE_SET	 10000
#define NFT_LARGE_SET_MS 300000

int nft_set_cmp(const struct nft_set *a, const struct nft_set *b);
bool nft_set_eq(const struct nft_set *a, const struct nft_set *b);
/* Returns the length of a key or of data. If there are several fields, each is padded to a multiple
 * of four bytes. */
size_t nft_set_bytes(const enum nft_type types[NFT_KEY_FIELDS]);

/* An element of an nf_tables set, identified by its set and its key. The struct is small, because a
 * set may have 250,000 elements. */
struct nft_element {
	const struct nft_set *set;
	const uint8_t *bytes; /* key, data, and a comment with its terminator */
};

/* An element that NFT_TEST_COUNT has added, as the kernel lists it. */
struct nft_counted {
	uint8_t bytes[NFT_KEY_FIELDS * NFT_VALUE_MAX]; /* the element's key */
	uint64_t n_packets, expires_ms;
};

#define NFT_ELEMENT_MAX (2 * NFT_KEY_FIELDS * NFT_VALUE_MAX + NFT_COMMENT_SIZE)

/* Writes the bytes of an element, and returns their number. `values`: one for each field of the
 * key, and then of the data. */
size_t nft_element_write(const struct nft_set *set, const struct nft_value *values,
			 const char *comment, uint8_t *ret_bytes);
struct nft_element nft_element_make(const struct nft_set *set, const struct nft_value *values,
				    const char *comment, struct arena *a);
/* Returns the value of a field. The fields of the data are numbered after those of the key. */
struct nft_value nft_element_value(const struct nft_element *e, size_t field);
const char *nft_element_comment(const struct nft_element *e);
/* Returns the length of e->bytes. */
size_t nft_element_bytes(const struct nft_element *e);
int nft_element_cmp(const struct nft_element *a, const struct nft_element *b);
/* Returns whether two elements with the same key also have the same data and comment. */
bool nft_element_eq(const struct nft_element *a, const struct nft_element *b);

enum nft_chain_type {
	NFT_CHAIN_REGULAR, /* not a base chain, so only jumps lead to it */
	NFT_CHAIN_FILTER,
	NFT_CHAIN_NAT,
};

/* An nf_tables chain. Its table and name identify it. */
struct nft_chain {
	struct nft_table table;
	const char *name;
	enum nft_chain_type type;
	enum fw_hook hook;
	int32_t priority;
	bool policy_drop; /* only in chains read from the kernel */
	/* Only in the desired state: it is no error if the kernel refuses the chain. */
	bool optional;
	const char *comment; /* only in the desired state; NULL = none */
	struct nft_rule *rules;
	size_t n_rules, room;
};

/* Appends a copy of the rule. */
void nft_chain_add(struct nft_chain *c, struct arena *a, const struct nft_rule *rule);
/* Returns whether both chains have the same type, hook, priority and policy. If so, an update can
 * keep the chain and its hook, and replace only the rules. */
bool nft_chain_same_head(const struct nft_chain *a, const struct nft_chain *b);
/* Returns how many rules at the start of both chains are equal. */
size_t nft_chain_equal_rules(const struct nft_chain *a, const struct nft_chain *b);

/* Rules of one table, as the kernel lists them. */
struct nft_rules {
	struct nft_listed {
		const char *chain;
		struct nft_rule rule;
	} *v;

	size_t n, room;
};

#endif
