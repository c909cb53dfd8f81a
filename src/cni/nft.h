/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_NFT_H
#define CNI_NFT_H
/* Changes nf_tables for a plugin. Other programs may change the ruleset at the same time. So a
 * change is a callback that reads the current ruleset, and then writes one batch. The callback is
 * called again if the ruleset has changed in between. */

#include "os/nft/list.h"
#include "wire/nft/put.h"

struct nft_change {
	struct nlsock *s;
	struct arena *a;
	uint32_t generation; /* the ruleset's generation before the callback began to read */
	struct nl_buf b;
	struct nft_batch t;
};

typedef int nft_change_fn(struct nft_change *c, void *arg, struct err *err);

/* Calls `fn`, and sends the batch that `fn` has written. Repeats both steps after a conflict with
 * another program. Call it in the host's namespace. */
int nft_change(struct arena *a, nft_change_fn *fn, void *arg, struct err *err);
/* Begins the batch. The callback of nft_change() calls this function. With `exact`, the kernel
 * refuses the batch if anything in the ruleset has changed since the callback began to read. */
struct nft_batch *nft_change_batch(struct nft_change *c, bool exact);
/* Returns this process's nf_tables socket, which is open after nft_change(). */
struct nlsock *nft_socket(void);
/* Closes the nf_tables socket at the end of the process. After a recent deletion, close() takes 10
 * ms, because the kernel waits until no CPU uses the deleted objects (nft_rcv_nl_event() in
 * net/netfilter). Nothing depends on that wait. So after a deletion, a child process keeps the
 * socket open, and closes it after the plugin has exited. */
void nft_end(void);

/* Returns whether the error means that the kernel has no nf_tables, and so no rules to delete. */
bool nft_is_unsupported(int r);

#endif
