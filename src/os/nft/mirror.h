/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_MIRROR_H
#define OS_NFT_MIRROR_H
/* Copies of the elements of our sets, because the kernel needs seconds to list 250,000 elements.
 *
 * A set is read once. Our own changes are then made in the copy, too. The set is read again after
 * another program has changed it, or when notifications were lost. An element takes the bytes of
 * its key and data, plus 1 byte, or plus 129 in a set with comments.
 *
 * The sets of NetworkPolicies are not copied here, because core/netpol/elements.h has a copy.
 *
 * A transaction with thousands of changes overflows the queue of notifications. Small sets and
 * those of host ports are then read again at once, but a set with more than NFT_LARGE_SET elements
 * at most once in NFT_LARGE_SET_MS. */

#include "os/kernel/nlsock.h"
#include "os/kernel/ops.h"

/* A linked list of copies, one for each set. NULL is the empty list. */
struct nft_mirror;

void nft_mirror_free(struct nft_mirror *list);

/* Puts a copy of `set` at the head of *list. If *old has a copy with the same `identity`, that copy
 * is reused. The identity changes when the set or its table is recreated. */
void nft_mirror_keep(struct nft_mirror **list, struct nft_mirror **old, const struct nft_set *set,
		     uint64_t identity);
/* Calls `fn` for each element of each set, in the order of the keys. An element's `set` stays valid
 * as long as the list. */
int nft_mirror_dump(struct nft_mirror *list, struct nlsock *s, os_object_fn *fn, void *arg,
		    struct err *err);

/* Updates the copy of a set with ops that the kernel has accepted. The ops must be able to share a
 * batch (nft_ops_alike() in wire/nft/ops.h). Returns false if there is no valid copy of the set. */
bool nft_mirror_apply(struct nft_mirror *list, const struct plan *plan);
/* Invalidates the copy of this set. */
void nft_mirror_forget(struct nft_mirror *list, const struct nft_set *set);
/* Marks all copies as possibly stale. Call it when notifications were lost. */
void nft_mirror_doubt(struct nft_mirror *list);

#endif
