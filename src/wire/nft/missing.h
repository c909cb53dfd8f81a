/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_MISSING_H
#define WIRE_NFT_MISSING_H
/* Did nf_tables refuse a change because a kernel module is missing? Which one?
 *
 * nf_tables loads a module for some types of chains and some expressions of rules. If there is no
 * such module, it answers ENOENT, as for a table that does not exist. */

#include "wire/nl/nl.h"

#define NFT_MODULE_SIZE 32

/* `sent` is the batch, `ack` its first error. False: the cause is another one. */
bool nft_missing(const struct nl_buf *sent, const struct nl_ack *ack,
		 char ret_module[NFT_MODULE_SIZE]);

#endif
