/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_LIST_H
#define OS_NFT_LIST_H
/* Reads nf_tables without caching. `s` is a socket for NETLINK_NETFILTER. -ERESTART means that the
 * ruleset has changed meanwhile, so the caller should read again. */

#include "model/firewall/nft.h"
#include "os/kernel/nlsock.h"
#include "wire/nft/msg.h"

/* Reads the ruleset's generation. Returns -EOPNOTSUPP if the kernel has no nf_tables. */
int list_generation(struct nlsock *s, uint32_t *ret, struct err *err);

struct list_chain {
	enum fw_family family;
	const char *table, *chain; /* if `chain` is NULL, all chains of the table are listed */
	void (*fn)(void *arg, const struct nft_msg_rule *rule);
	void *arg;
};

/* Passes the chain's rules to `fn`. Returns the same values as nlsock_dump(). */
int list_each_rule(struct nlsock *s, struct list_chain c, struct err *err);
/* Sends a dump request, and passes the replies to `fn`. A missing table counts as empty. */
int list_nft(struct nlsock *s, struct nl_buf *b, nlsock_msg_fn *fn, void *arg, struct err *err);
/* Appends the rules of a chain to `to`. If `chain` is NULL, it appends the rules of the whole
 * table. */
int list_rules(struct nlsock *s, const struct nft_table *table, const char *chain, struct arena *a,
	       struct nft_rules *to, struct err *err);
void list_add_rule(struct nft_rules *to, const struct nft_msg_rule *rule, struct arena *a);

/* The state for reading a set's elements in parts, because a large set takes seconds. Initialize
 * the struct with {NLSOCK_CLOSED}, and close `socket` at the end. */
struct list_elements {
	struct nlsock socket;
	bool reading;
	void (*fn)(void *arg, const uint8_t *bytes);
	void *arg;
	/* If set, this callback is used instead of `fn`, for elements that have a counter. */
	void (*counted)(void *arg, const struct nft_set *set, const struct nft_counted *e);
};

/* Passes the next part of the set's elements to l->fn. If `continues` is false, it starts from the
 * beginning. Returns 1 if more follow, 0 at the end, or -errno. A missing set counts as empty. */
int list_elements(struct list_elements *l, const struct nft_set *set, bool continues);

#endif
