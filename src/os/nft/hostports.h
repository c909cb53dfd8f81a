/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_HOSTPORTS_H
#define OS_NFT_HOSTPORTS_H
/* Reads the tables for host ports (model/hostport.h). `s` is a socket for NETLINK_NETFILTER.
 * -ERESTART means that the ruleset has changed meanwhile, so the caller should read again. */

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
/* Decodes the elements of `set` from the netlink attribute `list`, and appends them to `to`. The
 * elements' comments are allocated in `a`. */
void hostports_take(struct nl_bytes list, const struct nft_set *set, struct arena *a,
		    struct hostports *to);

/* hostports_remove() deletes all host port tables, and clears route_localnet on the interfaces
 * where Loden has turned it on. It calls `fn` with the result for each table. */
typedef void hostports_table_fn(void *arg, const char *table, bool v6, int r);
int hostports_remove(struct nlsock *s, hostports_table_fn *fn, void *arg, struct err *err);

/* hostports_save() writes the desired host ports to a file in the run directory, and the next agent
 * reads them with hostports_load(). The file holds the nf_tables messages that would create the
 * ports. *hash is the hash of the saved content, or 0 if there is no file. Failures are ignored. */
#define HOSTPORTS_NAME "hostports"
void hostports_save(const char *dir, const struct netstate *want, uint64_t *hash);
struct hostport_news hostports_load(const char *dir, struct arena *a);

/* These read and set an interface's sysctl route_localnet. */
bool hostports_localnet(const char *link);
int hostports_set_localnet(const char *link, bool on, struct err *err);

#endif
