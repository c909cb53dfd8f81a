/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_FOREIGN_H
#define OS_NFT_FOREIGN_H
/* Reads the foreign chains that affect us: all base chains at the forward hook, those at the input
 * hook while there is an overlay, and flannel's leftovers. Part of os/nft/nft.h.
 *
 * One reading takes several dumps: the tables, and for each such chain the rules that a packet may
 * reach (model/firewall/fw_walk.h chooses them). A reading is valid if the ruleset's generation is
 * the same before and after it. It is cached until the generation changes. */

#include "model/firewall/fw_walk.h"
#include "os/kernel/nlsock.h"
#include "os/kernel/ops.h"
#include "os/nft/chains.h"

struct nft_foreign_chain;

/* Start with `sock`, and all else zero. */
struct nft_foreign {
	struct nlsock *sock; /* borrowed */
	struct nft_chains chains;
	bool valid; /* the results below are for this generation and these names */
	uint32_t generation;
	char tables[NFT_ROLE_OTHERS][FW_NAME_SIZE], fw_comment[FW_COMMENT_SIZE];
	struct cidr networks[2];
	struct fw_arrival arrival;
	char dev[DEV__COUNT][LINK_NAME_SIZE];
	bool masquerades;
	struct fw_exemptions exemptions;
	unsigned enforcers;  /* a set of fw_enforcers */
	bool ufw[FW__COUNT]; /* table filter has chains of UFW */
	struct nft_foreign_chain *v;
	size_t n, room;
	struct nft_msg msg; /* the message that is being handled */
};

void nft_foreign_fini(struct nft_foreign *rd);

/* Finds where our accept rules are in the chain with the key of `c`, and where they belong. The
 * result is valid for rd->generation. If the chain does not exist, it has no such rules, and they
 * belong at the end. */
int nft_foreign_place(struct nft_foreign *rd, const struct os_names *names,
		      const struct fw_chain *c, struct fw_place *ret, struct err *err);

/* nft_dump() for OBJECT_FW_CHAIN. */
int nft_foreign_dump(struct nft_foreign *rd, const struct os_names *names, os_object_fn *fn,
		     void *arg, struct err *err);

#endif
