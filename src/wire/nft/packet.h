/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_PACKET_H
#define WIRE_NFT_PACKET_H
/* What does a rule of nf_tables do with a given packet?
 *
 * The expressions of the rule are run as the kernel runs them, with registers of which some bytes
 * may be unknown. A condition on something that is not known matches perhaps (FW_MEETS_MAYBE). One
 * that is not understood is FW_MEETS_UNREAD. model/fw_walk.h puts rules together to the fate of the
 * packet.
 *
 * wire/nft/rule.h reads the meaning of a rule instead, for all packets of a kind.
 */

#include "model/fw_walk.h"
#include "wire/nl/nl.h"

#define NFT_KEY_MAX 64 /* all registers */

/* A key that is looked up in a set, and what was found there. */
struct nft_lookup {
	uint8_t key[NFT_KEY_MAX];
	size_t n;

	enum fw_meets found;
	struct fw_step step; /* the verdict that belongs to the key, if the set is a map */

	/* Private. */
	bool intervals;
	enum fw_meets equal;

	struct nft_bound {
		bool set, end;
		uint8_t key[NFT_KEY_MAX];
		struct fw_step step;
	} below; /* the greatest bound that is not above the key */
};

/* Reads elements of the set; several messages may have them. */
void nft_lookup_feed(struct nft_lookup *l, struct nl_bytes elements);
/* There are no more elements: sets `found` and `step`. */
void nft_lookup_end(struct nft_lookup *l);

/* Looks a key up in a set of the rule's table. If the set cannot be read, l->found
 * stays as it is. */
typedef void nft_lookup_fn(void *arg, const char *set, struct nft_lookup *l);

struct nft_run {
	const struct fw_packet *packet;
	enum fw_family family; /* of the table */
	nft_lookup_fn *lookup;
	void *lookup_arg;

	/* The result. */
	enum fw_meets meets;
	struct fw_step step; /* only `effect` and `chain` */
	bool marks;	     /* the rule gives the packet a mark */
};

/* `expressions` is the value of NFTA_RULE_EXPRESSIONS. */
void nft_run(struct nft_run *run, struct nl_bytes expressions);

/* A match of xtables, as iptables uses it; `info` is its struct. */
enum fw_meets nft_packet_xt_match(const struct fw_packet *p, const char *name, unsigned revision,
				  struct nl_bytes info);

#define NFT_SOURCE_PORT 40000 /* of all packets: one that the kernel chooses */

#endif
