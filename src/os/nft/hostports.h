/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_HOSTPORTS_H
#define OS_NFT_HOSTPORTS_H
/* Reads the tables for host ports (model/hostport.h). The socket and -ERESTART are as in
 * os/nft/list.h. */

#include "model/hostport.h"
#include "model/netstate.h"
#include "os/kernel/nlsock.h"

struct hostports_tables {
	struct hostport_table v[HOSTPORT_TABLES_MAX];
	size_t n;
};

/* Reads all host port tables, with their elements and rules. */
int hostports_read(struct nlsock *s, struct arena *a, struct hostports_tables *ret,
		   struct err *err);
/* Like hostports_read(), but retries a few times after -ERESTART. */
int hostports_read_again(struct nlsock *s, struct arena *a, struct hostports_tables *ret,
			 struct err *err);
/* Appends the elements from a netlink message about `set`. Their comments are allocated in `a`. */
void hostports_take(struct nl_bytes list, const struct nft_set *set, struct arena *a,
		    struct hostports *to);

/* hostports_remove() deletes all host port tables, and clears route_localnet where Loden has set
 * it. It calls `fn` with the result for each table. */
typedef void hostports_table_fn(void *arg, const char *table, bool v6, int r);
int hostports_remove(struct nlsock *s, hostports_table_fn *fn, void *arg, struct err *err);

/* These save and load the desired host ports, for the next agent. The file is in the run directory,
 * and holds the nf_tables messages that would create them. *hash is the file's hash; 0 = there is
 * no file. Failures are ignored. */
#define HOSTPORTS_NAME "hostports"
void hostports_save(const char *dir, const struct netstate *want, uint64_t *hash);
struct hostport_news hostports_load(const char *dir, struct arena *a);

/* These read and set an interface's sysctl route_localnet. */
bool hostports_localnet(const char *link);
int hostports_set_localnet(const char *link, bool on, struct err *err);

#endif
