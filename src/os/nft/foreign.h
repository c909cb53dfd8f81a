/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_FOREIGN_H
#define OS_NFT_FOREIGN_H
/* Reads the foreign chains that affect us: all base chains at the forward hook, those at the input
 * hook while there is an overlay, and flannel's leftovers. Part of os/nft/nft.h.
 *
 * Reading takes several dumps: one of the tables, and for each such chain one of the rules that a
 * packet may reach (chosen by model/firewall/fw_walk.h). The result is valid if the ruleset's
 * generation is the same before and after the dumps. The result is cached until the generation
 * changes. */

#include "model/firewall/fw_walk.h"
#include "os/kernel/nlsock.h"
#include "os/kernel/ops.h"
#include "os/nft/chains.h"

struct nft_foreign_chain;

/* The cached foreign chains. To initialize the struct, set `sock` and zero all other fields. */
struct nft_foreign {
	struct nlsock *sock; /* a socket for NETLINK_NETFILTER, which the caller owns */
	struct nft_chains chains;
	bool valid; /* the cached results are valid for the generation and the settings below */
	uint32_t generation;
	char tables[NFT_ROLE_OTHERS][FW_NAME_SIZE], fw_comment[FW_COMMENT_SIZE];
	struct cidr networks[2];
	struct fw_arrival arrival;
	char dev[DEV__COUNT][LINK_NAME_SIZE];
	bool masquerades;
	struct fw_exemptions exemptions;
	/* A bit for each other NetworkPolicy enforcer (fw_enforcers) that was found. */
	unsigned enforcers;
	bool ufw[FW__COUNT]; /* for each family: whether table filter has chains of UFW */
	struct nft_foreign_chain *v;
	size_t n, room;
	struct nft_msg msg; /* the message that is being handled */
};

void nft_foreign_fini(struct nft_foreign *rd);

/* Finds the current and the correct position of our accept rules in the foreign chain `c`. The
 * result is valid for rd->generation. A missing chain is treated as empty, so the rules belong at
 * its end. */
int nft_foreign_place(struct nft_foreign *rd, const struct os_names *names,
		      const struct fw_chain *c, struct fw_place *ret, struct err *err);

/* Implements nft_dump() for OBJECT_FW_CHAIN: calls `fn` for each foreign chain that affects us. */
int nft_foreign_dump(struct nft_foreign *rd, const struct os_names *names, os_object_fn *fn,
		     void *arg, struct err *err);

#endif
