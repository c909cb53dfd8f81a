/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_HOSTPORTS_H
#define OS_NFT_HOSTPORTS_H
/* Reads the tables for host ports (model/hostport.h). What os/nft/list.h says holds here, too. */

#include "model/hostport.h"
#include "model/netstate.h"
#include "os/kernel/nlsock.h"

struct hostports_tables {
	struct hostport_table v[HOSTPORT_TABLES_MAX];
	size_t n;
};

/* All such tables, with their elements and rules. */
int hostports_read(struct nlsock *s, struct arena *a, struct hostports_tables *ret,
		   struct err *err);
/* The same, a few times if it must be. */
int hostports_read_again(struct nlsock *s, struct arena *a, struct hostports_tables *ret,
			 struct err *err);
/* Appends the elements in a message about `set`; their comments are in `a`. */
void hostports_take(struct nl_bytes list, const struct nft_set *set, struct arena *a,
		    struct hostports *to);

/* Deletes all of them, and clears route_localnet where Loden has set it. Calls `fn` for each. */
typedef void hostports_table_fn(void *arg, const char *table, bool v6, int r);
int hostports_remove(struct nlsock *s, hostports_table_fn *fn, void *arg, struct err *err);

/* The agent keeps the wanted host ports in a file of its run directory, for the next agent: as the
 * messages of nf_tables that would make them. *hash is that of the file; 0 = there is none.
 * Failures do not matter. */
#define HOSTPORTS_NAME "hostports"
void hostports_save(const char *dir, const struct netstate *want, uint64_t *hash);
struct hostport_news hostports_load(const char *dir, struct arena *a);

/* The sysctl route_localnet of a link. */
bool hostports_localnet(const char *link);
int hostports_set_localnet(const char *link, bool on, struct err *err);

#endif
