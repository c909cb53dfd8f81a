/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_NFT_H
#define CNI_NFT_H
/* Changes nf_tables for a plugin. Other programs do so at the same time, so a change is a function
 * that reads what is there, and then writes one batch. It is called again if that was outdated.
 */

#include "os/nft/list.h"
#include "wire/nft/put.h"

struct nft_change {
	struct nlsock *s;
	struct arena *a;
	uint32_t generation; /* before the function began to read */
	struct nl_buf b;
	struct nft_batch t;
};

typedef int nft_change_fn(struct nft_change *c, void *arg, struct err *err);

/* Runs `fn` until its batch is made. Call it in the host's namespace. */
int nft_change(struct arena *a, nft_change_fn *fn, void *arg, struct err *err);
/* For `fn`: begins the batch. `exact`: it is only right if nothing at all has changed since. */
struct nft_batch *nft_change_batch(struct nft_change *c, bool exact);
/* The one socket of this process, after nft_change(). */
struct nlsock *nft_socket(void);
/* Closes it, at the end. If something was deleted lately, the kernel then waits until no processor
 * uses that any more, which takes 10 ms (nft_rcv_nl_event() in net/netfilter), and changes nothing
 * that can be seen. So after a deletion a child process closes it, after this one has ended. */
void nft_end(void);

/* Does the kernel answer so because it has no nf_tables? Then it has no rules to delete. */
bool nft_is_unsupported(int r);

#endif
