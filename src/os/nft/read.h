/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NFT_READ_H
#define OS_NFT_READ_H
/* Reads the part of the host's nf_tables that matters to us: our own tables, all base chains at
 * hook forward, those at hook input while there is a VXLAN link, and what flannel has left. Part of
 * os/nft/nft.h, which writes and watches.
 *
 * One reading takes several dumps: chains, tables, our rules, and of each foreign chain the rules
 * that a packet may reach (model/fw_walk.h chooses them). The kernel counts changes of its rules as
 * generations. A reading is valid if the generation is the same before and after it, and it is kept
 * until the generation changes.
 */

#include "model/fw_walk.h"
#include "os/kernel/nlsock.h"
#include "os/kernel/ops.h"
#include "wire/nft/msg.h"

/* Rules of ours that one transaction can delete from a foreign chain. The next deletes the rest. */
#define LIMIT_NFT_HANDLES 64
#define NFT_REQUEST_BYTES 640 /* a dump request with two names of NFT_NAME_SIZE */

/* Where our accepts are in a foreign chain, and where they belong, in this generation. */
struct nft_place {
	uint32_t generation;
	size_t n_handles;
	uint64_t handles[LIMIT_NFT_HANDLES]; /* our accepts, or the jumps to a chain of flannel's */
	/* The rule that they belong before: the first blanket drop (model/fw_walk.h). 0 = none. */
	uint64_t before;
};

struct nft_foreign;

/* The table of the port guard, as it is in the kernel. */
struct nft_guard {
	bool have_table, dormant;
	bool have_chain, chain_altered; /* altered: it is not as we make it */
	unsigned n_rules, n_ours; /* all rules in the chain; those that are as we write them */
	struct guard rule;	  /* port and VNI, if n_ours > 0 */
	uint64_t n_dropped;	  /* packets, as of the last dump */
};

/* The port guard's sets of peers, all of one generation. */
struct nft_peers {
	bool valid;
	uint32_t generation;
	char table[FW_NAME_SIZE];

	struct nft_addresses {
		uint8_t *bytes; /* `n` addresses of 4 or 16 bytes, sorted */
		size_t n, room;
	} of[FW__COUNT];
};

struct nft_read {
	struct nlsock *sock; /* borrowed */
	bool valid;	     /* all below was read in `generation`, and for these names */
	uint32_t generation;
	char fw_table[FW_NAME_SIZE], fw_comment[FW_COMMENT_SIZE];
	struct cidr networks[2];
	struct fw_arrival arrival;
	bool masquerades;
	struct fw_exemptions exemptions;
	bool ufw[FW__COUNT]; /* table filter has chains of UFW */
	char guard_table[FW_NAME_SIZE];
	struct nft_guard guard[FW__COUNT];
	struct nft_peers peers;
	enum fw_family family; /* of the set being read */
	struct nft_foreign *foreign;
	size_t n_foreign, n_space;

	struct nft_own {
		bool have;
		uint32_t use; /* number of its chains */
		struct fw_table table;
	} own[FW__COUNT], flannel[FW__COUNT]; /* read whole: our tables, and flannel's */
	struct fw_walk walk;
	struct nft_msg msg; /* the message that is being handled */
};

void nft_read_init(struct nft_read *rd, struct nlsock *sock);
void nft_read_fini(struct nft_read *rd);

/* The current generation. -EOPNOTSUPP if this kernel has no nf_tables. */
int nft_read_generation(struct nft_read *rd, uint32_t *ret, struct err *err);

/* Where our accepts are now in the chain with c's key, and where they belong. If there is no such
 * chain, there are none, and they belong at the end. */
int nft_read_place(struct nft_read *rd, const struct os_names *names, const struct fw_chain *c,
		   struct nft_place *ret, struct err *err);

/* nft_dump() for all kinds but OBJECT_GUARD_PEER (os/nft/peers.h). */
int nft_read_dump(struct nft_read *rd, const struct os_names *names, unsigned kinds,
		  os_object_fn *fn, void *arg, struct err *err);

#endif
