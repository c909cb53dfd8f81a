/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_PEERS_H
#define OS_NFT_PEERS_H
/* Reads the sets in which the port guard has the addresses of its peers. They are kept until the
 * rules change: 20 kB for 5,000 peers. Part of os/nft/nft.h. */

#include "os/nft/read.h"

/* nft_dump() for OBJECT_GUARD_PEER. */
int nft_peers_dump(struct nft_read *rd, const struct os_names *names, os_object_fn *fn, void *arg,
		   struct err *err);

#endif
