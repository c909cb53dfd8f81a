/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_IMPL_H
#define OS_NFT_IMPL_H
/* What the files behind os/nft/nft.h share. Not for other files. */

#include "os/nft/foreign.h"
#include "os/nft/list.h"
#include "os/nft/mirror.h"
#include "os/nft/nft.h"

#define NFT_TX_BYTES 20480 /* the longest chain: 38 rules of at most 420 bytes */

/* A table of ours, or flannel's. */
struct nft_found {
	struct nft_table table;
	uint64_t handle;
};

/* Changes of host ports, from notifications. Only the end of a transaction says who has made it. */
struct nft_heard {
	struct arena arena;
	struct hostport_change *v;
	size_t n, room;
	size_t n_told, n_ended; /* the first ones: in notices; of transactions that have ended */
	uint32_t generation;	/* up to which all is heard */
	bool lost;		/* notifications, since the last notice */
	struct hostport_news news;
};

/* The UDP host ports that a plan has changed; after a change of rules all. */
struct nft_misled {
	struct arena arena;
	struct hostports ports[IPV__COUNT];
	bool all[IPV__COUNT];
};

struct nft {
	const struct os_names *names;
	/* `watch` hears only the end of each transaction, so it never misses who made one.
	 * `details` hears what others change, and overflows if that is much. */
	struct nlsock request, watch, details;
	uint32_t generation;	  /* up to which `details` was read; 0 = not known */
	unsigned outdated;	  /* bits of enum nft_role: others have changed it since the dump */
	struct os_notice news;	  /* what `details` has shown since the last notice */
	bool in_ours;		  /* the transaction that is being heard has changed our tables */
	struct nft_found *tables; /* of this dump */
	size_t n_tables, room;
	uint64_t tables_hash; /* of all tables */
	struct nft_mirror *mirrors;
	bool sets_known; /* `mirrors` has each set, unless `outdated` says otherwise */
	enum nft_doubt policy_doubt;
	struct nft_heard heard;
	struct nft_misled misled;
	uint8_t *rx;
	struct nft_foreign foreign;
	uint8_t tx[NFT_TX_BYTES];
};

/* Opens the sockets if nft_open() could not: a module may have been loaded since. */
int nft_ensure_open(struct nft *n, struct err *err);
/* Is it one of os_names.tables, or flannel's? Then *ret has its key and role. */
bool nft_find_table(const struct nft *n, enum fw_family family, const char *name,
		    struct nft_table *ret);
/* The list of chains must be read again. */
void nft_forget_chains(struct nft *n);

int nft_watch_open(struct nft *n, struct err *err);
/* Reads `details`, and forgets what it outdates. */
void nft_watch_details(struct nft *n);

/* hostports_agent.c: a message about such a table; the end of a transaction; and what is to be told
 * of all that (NULL = nothing). `by_plugin`: portmap has made a transaction since the last call. */
void nft_hostports_hear(struct nft_heard *h, const struct nft_table *table,
			const struct nft_msg *msg);
void nft_hostports_end(struct nft_heard *h, const struct nft_msg_gen *gen);
const struct hostport_news *nft_hostports_tell(struct nft_heard *h, bool by_plugin);
/* Forgets the connections of `misled`. */
void nft_hostports_forget(struct nft *n);

#endif
