/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_HOSTPORTS_H
#define OS_NFT_HOSTPORTS_H
/* Reads and changes the nf_tables tables for host ports (wire/nft/hostport.h).
 *
 * Other programs change nf_tables at the same time. A reading has the generation of the rules, and
 * a change that deletes something is only made in that generation: else the caller reads again.
 */

#include "base/arena.h"
#include "os/kernel/nlsock.h"
#include "wire/nft/hostport.h"

struct hostports_view {
	uint32_t generation;
	uint64_t table;	       /* its handle; 0 = there is no table */
	bool complete;	       /* the table exists, with all its rules */
	struct nl_bytes entry; /* for struct nft_hostport_change; n = 0: there is no such rule */
	struct hostport *v;
	size_t n;
};

/* Reads one family's table. No table is no error: then there are no elements. `s` is a socket for
 * NETLINK_NETFILTER. */
int hostports_read(struct nlsock *s, const char *table, bool v6, struct arena *a,
		   struct hostports_view *ret, struct err *err);

/* All such tables: of each family, one for each set of conditions. */
#define HOSTPORTS_TABLES_MAX 64 /* others are left alone */

struct hostports_tables {
	struct hostports_table {
		char name[NFT_HOSTPORT_TABLE_SIZE];
		bool v6;
		uint64_t handle; /* another one after the table was made again */
	} v[HOSTPORTS_TABLES_MAX];

	size_t n;
};

int hostports_tables(struct nlsock *s, struct hostports_tables *ret, struct err *err);

/* Deletes all of them. Calls `fn` for each. */
typedef void hostports_table_fn(void *arg, const char *table, bool v6, int r);
int hostports_remove(struct nlsock *s, hostports_table_fn *fn, void *arg, struct err *err);

/* HOSTPORTS_OUTDATED: something has changed since `c` was made. */
#define HOSTPORTS_OUTDATED 1
int hostports_change(struct nlsock *s, const struct nft_hostport_change *c, struct arena *a,
		     struct err *err);

#endif
