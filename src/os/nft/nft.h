/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_NFT_H
#define OS_NFT_NFT_H
/* The nf_tables part of os/kernel/ops.h: our tables with all that is in them (OBJECT_NFT_KINDS),
 * and foreign chains (OBJECT_FW_CHAIN). Only os/kernel uses it.
 *
 * Two lists can be long, so they are cached until a notification reports a change: the list of all
 * chains (os/nft/chains.h), and the elements of our sets (os/nft/mirror.h). */

#include "os/kernel/ops.h"

struct nft;

/* Opens the sockets in the network namespace of this process. Also succeeds if the kernel has no
 * nf_tables. Dumps then find nothing, and changes fail with the kernel's error. If nfnetlink is
 * missing too, there is no socket to watch, and each dump tries to open the sockets again. `rx` is
 * a buffer of NLSOCK_RX_BYTES, which is used only during calls. The caller owns `rx` and
 * `names`. */
int nft_open(uint8_t *rx, const struct os_names *names, struct nft **ret, struct err *err);
/* Closes the sockets. Accepts NULL. */
void nft_close(struct nft *n);

/* Returns whether this kernel has nf_tables. */
bool nft_is_there(struct nft *n);

/* For a dump, call nft_dump_begin() once, and then nft_dump() for each kind. With `only_elements`,
 * the kernel is not queried unless tables or sets may have changed. */
int nft_dump_begin(struct nft *n, bool only_elements, struct err *err);
int nft_dump(struct nft *n, enum object_kind kind, os_object_fn *fn, void *arg, struct err *err);

/* These return the masquerade exemptions and the other NetworkPolicy enforcers that the last dump
 * has found. The exemptions belong to `n`. */
const struct fw_exemptions *nft_exemptions(const struct nft *n);
unsigned nft_enforcers(const struct nft *n);

/* Applies the first op, and as many following ones as fit, in one transaction. *ret_n is the number
 * of these ops. Returns 0, or -errno with the reason in `why`. -EAGAIN means that another program
 * has changed the ops' table since the dump, so the ops may be wrong. */
int nft_apply(struct nft *n, const struct plan *plan, size_t *ret_n, struct text *why);

/* Returns whether the elements of the policy table may have changed since the last call. */
enum nft_doubt nft_take_policy_doubt(struct nft *n);

/* Returns whether the portmap plugin has made changes that nft_watch_read() has not reported yet.
 * Call it after a dump. */
bool nft_hostports_ahead(struct nft *n);
/* Records the UDP host ports that the ops have changed. The next dump deletes the stale conntrack
 * entries of these ports. Call it after each part of a plan was applied. */
void nft_hostports_applied(struct nft *n, const struct plan *plan);

/* nft_watch_fd() returns the descriptor to watch, or -1. nft_watch_read() implements
 * kernel_watch_read() for that descriptor. */
int nft_watch_fd(const struct nft *n);
int nft_watch_read(struct nft *n, struct os_notice *ret);

#endif
