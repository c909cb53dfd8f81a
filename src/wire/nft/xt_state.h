/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_XT_STATE_H
#define WIRE_NFT_XT_STATE_H
/* The conntrack match of iptables, for the tests NFT_TEST_XT_…. */

#include "wire/nft/batch.h"
#include "wire/nft/content.h"

/* Writes the attributes of a `match` expression. */
void xt_state_put(struct nl_buf *b, enum nft_test test);
/* Reads the data of a conntrack match. Returns false if it has a form that Loden never writes. */
bool xt_state_get(struct nl_bytes info, enum nft_test *ret);

#endif
