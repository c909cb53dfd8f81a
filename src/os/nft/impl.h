/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_IMPL_H
#define OS_NFT_IMPL_H
/* Internal declarations of the files that implement os/nft/nft.h. */

#include "os/nft/foreign.h"
#include "os/nft/list.h"
#include "os/nft/mirror.h"
#include "os/nft/nft.h"

/* The size of the request buffer. It holds our longest chain: 38 rules of at most 420 bytes
 * each. */
#define NFT_TX_BYTES 20480

/* A table of Loden or flannel that a dump has found. */
struct nft_found {
	struct nft_table table;
	uint64_t handle;
};

/* Host port changes, collected from notifications. Only the last message of a transaction names the
 * process that has made the changes. */
struct nft_heard {
	struct arena arena;
	struct hostport_change *v;
	size_t n, room;
	/* Counts of leading entries in `v`. The first n_told changes were already reported to the
	 * agent. The first n_ended changes belong to completed transactions. */
	size_t n_told, n_ended;
	uint32_t generation; /* all notifications up to this generation were received */
	bool lost;	     /* notifications were lost since changes were last reported */
	struct hostport_news news;
};

/* The UDP host ports that a plan has changed, whose conntrack entries may be stale. `all` is set if
 * a table or chain has changed, which may affect any port. */
struct nft_misled {
	struct arena arena;
	struct hostports ports[IPV__COUNT];
	bool all[IPV__COUNT];
};

struct nft {
	const struct os_names *names;
	/* `watch` receives only the last message of each transaction, so it never misses which
	 * process has made a transaction. `details` receives each change by another program, and
	 * overflows if there are many. */
	struct nlsock request, watch, details;
	uint32_t generation; /* the last generation read from `details`; 0 = unknown */
	/* A bit for each nft_role whose table another program has changed since the dump. */
	unsigned outdated;
	struct os_notice news;	  /* the changes read from `details` that were not reported yet */
	bool in_ours;		  /* the transaction being received has changed our tables */
	struct nft_found *tables; /* the tables that the current dump has found */
	size_t n_tables, room;
	uint64_t tables_hash; /* a hash of the handles of all tables */
	struct nft_mirror *mirrors;
	bool sets_known; /* `mirrors` has a copy of each set, unless `outdated` is set */
	enum nft_doubt policy_doubt;
	struct nft_heard heard;
	struct nft_misled misled;
	uint8_t *rx;
	struct nft_foreign foreign;
	uint8_t tx[NFT_TX_BYTES];
};

/* Opens the sockets if nft_open() could not, because the kernel module may have been loaded
 * since. */
int nft_ensure_open(struct nft *n, struct err *err);
/* Returns whether the table is one of os_names.tables, or flannel's. If so, *ret gets its key and
 * role. */
bool nft_find_table(const struct nft *n, enum fw_family family, const char *name,
		    struct nft_table *ret);
/* Invalidates the cached list of chains. */
void nft_forget_chains(struct nft *n);

int nft_watch_open(struct nft *n, struct err *err);
/* Reads the socket `details`, and invalidates the caches that its notifications affect. */
void nft_watch_details(struct nft *n);

/* hostports_agent.c: nft_hostports_hear() records a message about a host port table, and
 * nft_hostports_end() records the end of a transaction. nft_hostports_tell() returns the changes
 * that were not reported yet, or NULL. `by_plugin` means that portmap has made a transaction since
 * the last call, or may have. */
void nft_hostports_hear(struct nft_heard *h, const struct nft_table *table,
			const struct nft_msg *msg);
void nft_hostports_end(struct nft_heard *h, const struct nft_msg_gen *gen);
const struct hostport_news *nft_hostports_tell(struct nft_heard *h, bool by_plugin);
/* Deletes the stale conntrack entries of the changed host ports in n->misled. */
void nft_hostports_forget(struct nft *n);

#endif
