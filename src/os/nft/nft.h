/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_NFT_H
#define OS_NFT_NFT_H
/* The nf_tables part of os/kernel/ops.h: our tables and foreign chains (OBJECT_FW_TABLE,
 * OBJECT_FW_CHAIN), and the port guard (OBJECT_GUARD_PEER, OBJECT_GUARD).
 *
 * Only os/kernel uses it. It has a request socket and a watch socket (group NFNLGRP_NFTABLES).
 */

#include "os/kernel/ops.h"

struct nft;

/* Opens both sockets in the network namespace of this process. Succeeds in a kernel without
 * nf_tables, too: then dumps find nothing, and changes fail with the kernel's reason. If even
 * nfnetlink is missing, there is no socket to watch; each dump tries again to open it. `rx` is a
 * buffer of NLSOCK_RX_BYTES, which is borrowed and used only during calls. */
int nft_open(uint8_t *rx, struct nft **ret, struct err *err);
/* NULL is fine. */
void nft_close(struct nft *n);

/* Does this kernel have nf_tables? */
bool nft_is_there(struct nft *n);

/* Like kernel_dump, for the kinds of this file; others in `kinds` are ignored. */
int nft_dump(struct nft *n, const struct os_names *names, unsigned kinds, os_object_fn *fn,
	     void *arg, struct err *err);

/* What the last dump has found. Borrowed. */
const struct fw_exemptions *nft_exemptions(const struct nft *n);

/* Applies several ops on OBJECT_GUARD_PEER in one transaction: the first of `rest`, and those
 * behind it that fit. *ret_n is their number. They succeed or fail together, as in nft_apply(). */
int nft_apply_peers(struct nft *n, const struct os_names *names, const struct plan *rest,
		    size_t *ret_n, char text[OP_WHY_SIZE], struct err *err);

/* Applies one op of another kind, as one transaction. 0, or -errno with the reason in `text`. */
int nft_apply(struct nft *n, const struct os_names *names, const struct op *op,
	      char text[OP_WHY_SIZE], struct err *err);

/* The descriptor to watch, -1 = none; and kernel_watch_read for it. */
int nft_watch_fd(const struct nft *n);
int nft_watch_read(struct nft *n, struct os_notice *ret);

#endif
