/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_MISSING_H
#define WIRE_NFT_MISSING_H
/* Finds the missing kernel module that made nf_tables refuse a change.
 *
 * nf_tables loads a module for some types of chains and some expressions of rules. If there is no
 * such module, it answers ENOENT, as for a table that does not exist. */

#include "wire/nl/nl.h"

#define NFT_MODULE_SIZE 32

/* Names the missing module. `sent` is the batch, and `ack` is the kernel's first error for that
 * batch. Returns false if the error has another cause. */
bool nft_missing(const struct nl_buf *sent, const struct nl_ack *ack,
		 char ret_module[NFT_MODULE_SIZE]);

#endif
