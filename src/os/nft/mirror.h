/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_MIRROR_H
#define OS_NFT_MIRROR_H
/* Copies of the elements of our sets, because the kernel needs seconds to list 250,000.
 *
 * A set is read once. Our own changes are then made in the copy, too. It is read again when a
 * notification shows that another program has changed it, or when notifications were lost. An
 * element takes the bytes of its key and data, plus 1 byte, or plus 129 in a set with comments.
 *
 * The sets of NetworkPolicies are not copied here, because core/netpol/elements.h has a copy.
 *
 * A transaction with thousands of changes overflows the queue of notifications. Small sets and
 * those of host ports are then read again at once, but a set with more than NFT_LARGE_SET elements
 * at most once in NFT_LARGE_SET_MS. */

#include "os/kernel/nlsock.h"
#include "os/kernel/ops.h"

/* A list; NULL = empty. */
struct nft_mirror;

void nft_mirror_free(struct nft_mirror *list);

/* Puts the copy of a set at the head of *list. It is taken from *old if that has one with the same
 * `identity`, which changes when the set or its table is made again. */
void nft_mirror_keep(struct nft_mirror **list, struct nft_mirror **old, const struct nft_set *set,
		     uint64_t identity);
/* Calls `fn` for each element, in the order of their keys. An element's `set` stays valid as long
 * as the list. */
int nft_mirror_dump(struct nft_mirror *list, struct nlsock *s, os_object_fn *fn, void *arg,
		    struct err *err);

/* Applies ops that the kernel has accepted to the copy. They must be alike (wire/nft/ops.h).
 * Returns false if there is no valid copy of their set. */
bool nft_mirror_apply(struct nft_mirror *list, const struct plan *plan);
/* Invalidates the copy of this set. */
void nft_mirror_forget(struct nft_mirror *list, const struct nft_set *set);
/* Marks all copies as possibly stale. Call it when notifications were lost. */
void nft_mirror_doubt(struct nft_mirror *list);

#endif
