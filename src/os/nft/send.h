/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_SEND_H
#define OS_NFT_SEND_H
/* Sends changes of nf_tables, and explains a refusal. */

#include "os/kernel/nlsock.h"

/* Sends a batch of nf_tables changes. Returns -EOPNOTSUPP if a kernel module is missing, and `err`
 * then names the module. Returns -ENOENT if an object that the batch deletes does not exist. */
int nft_send(struct nlsock *s, struct nl_buf *b, struct err *err);

#endif
