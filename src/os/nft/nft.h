/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_NFT_H
#define OS_NFT_NFT_H
/* The nf_tables part of os/kernel/ops.h: our tables with all that is in them (OBJECT_NFT_KINDS),
 * and foreign chains (OBJECT_FW_CHAIN). Only os/kernel uses it.
 *
 * Two things can be long, and are not read again while no notification concerns them: the list of
 * all chains (os/nft/chains.h), and the elements of our sets (os/nft/mirror.h).
 */

#include "os/kernel/ops.h"

struct nft;

/* Opens the sockets in the network namespace of this process. Succeeds in a kernel without
 * nf_tables, too: then dumps find nothing, and changes fail with the kernel's reason. If even
 * nfnetlink is missing, there is no socket to watch; each dump tries again to open it. `rx` is a
 * buffer of NLSOCK_RX_BYTES, which is used only during calls. It and `names` are borrowed. */
int nft_open(uint8_t *rx, const struct os_names *names, struct nft **ret, struct err *err);
/* Closes the sockets. Accepts NULL. */
void nft_close(struct nft *n);

/* Returns whether this kernel has nf_tables. */
bool nft_is_there(struct nft *n);

/* For a dump, call nft_dump_begin() once, and then nft_dump() for each kind. With `only_elements`,
 * the kernel is not queried unless tables or sets may have changed. */
int nft_dump_begin(struct nft *n, bool only_elements, struct err *err);
int nft_dump(struct nft *n, enum object_kind kind, os_object_fn *fn, void *arg, struct err *err);

/* These return what the last dump has found. The exemptions are borrowed. */
const struct fw_exemptions *nft_exemptions(const struct nft *n);
unsigned nft_enforcers(const struct nft *n);

/* Applies the first op, and as many following ones as fit, in one transaction; *ret_n is their
 * number. Returns 0, or -errno with the reason in `why`. -EAGAIN means that another program has
 * changed their table since the dump, so the ops may be wrong. */
int nft_apply(struct nft *n, const struct plan *plan, size_t *ret_n, struct text *why);

/* Returns whether the elements of the policy table may have changed since the last call. */
enum nft_doubt nft_take_policy_doubt(struct nft *n);

/* Returns whether portmap has made changes that no notice has reported yet. Call it after a
 * dump. */
bool nft_hostports_ahead(struct nft *n);
/* Records the UDP host ports that the ops have changed. The next dump deletes their stale conntrack
 * entries. Call it after each slice of a plan. */
void nft_hostports_applied(struct nft *n, const struct plan *plan);

/* nft_watch_fd() returns the descriptor to watch; -1 = none. nft_watch_read() is
 * kernel_watch_read() for that descriptor. */
int nft_watch_fd(const struct nft *n);
int nft_watch_read(struct nft *n, struct os_notice *ret);

#endif
