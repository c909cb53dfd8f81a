/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_NFT_H
#define CNI_NFT_H
/* Changes nf_tables for a plugin. Other programs do so at the same time, so a change is a function
 * that reads the current state, and then writes one batch. The function is called again if the
 * state has changed in between. */

#include "os/nft/list.h"
#include "wire/nft/put.h"

struct nft_change {
	struct nlsock *s;
	struct arena *a;
	uint32_t generation; /* of the ruleset, before the function began to read */
	struct nl_buf b;
	struct nft_batch t;
};

typedef int nft_change_fn(struct nft_change *c, void *arg, struct err *err);

/* Calls `fn` and sends its batch, and retries after a conflict. Call it in the host's namespace. */
int nft_change(struct arena *a, nft_change_fn *fn, void *arg, struct err *err);
/* Begins the batch; `fn` calls this. With `exact`, the kernel refuses the batch if anything in the
 * ruleset has changed since `fn` began to read. */
struct nft_batch *nft_change_batch(struct nft_change *c, bool exact);
/* Returns this process's nf_tables socket, which is open after nft_change(). */
struct nlsock *nft_socket(void);
/* Closes the socket at the end of the process. After a recent deletion, close() takes 10 ms: the
 * kernel waits until no CPU uses the deleted objects (nft_rcv_nl_event() in net/netfilter). That
 * has no visible effect, so a child process then closes the socket after this one has exited. */
void nft_end(void);

/* Returns whether the error means that the kernel has no nf_tables, and so no rules to delete. */
bool nft_is_unsupported(int r);

#endif
