/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_CHAINS_H
#define OS_NFT_CHAINS_H
/* A cache of the list of chains. The kernel can only list all chains, and kube-proxy makes 90,000
 * in a large cluster. So the cache keeps only base chains, and the chains of Loden, flannel, UFW
 * and other NetworkPolicy enforcers.
 *
 * The list is read again when a table or one of these chains is added or deleted, and when
 * notifications were lost. */

#include "os/kernel/nlsock.h"
#include "wire/nft/msg.h"

/* The cached chains. A zeroed struct is an empty cache that has not been read yet. */
struct nft_chains {
	bool valid;
	uint8_t *bodies; /* the chains' netlink messages; each message is preceded by its length */
	size_t n_bytes;
};

void nft_chains_fini(struct nft_chains *c);
/* Returns whether the chain belongs in the cache. */
bool nft_chains_has(const struct nft_msg_chain *chain);
/* Calls `fn` for each cached chain, as nlsock_dump() would. It queries the kernel only if the cache
 * is invalid. `fn` may use the socket. */
int nft_chains_each(struct nft_chains *c, struct nlsock *s, nlsock_msg_fn *fn, void *arg,
		    struct err *err);

#endif
