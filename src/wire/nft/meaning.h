/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_MEANING_H
#define WIRE_NFT_MEANING_H
/* The conditions of a foreign rule → those of struct fw_rule. Used by wire/nft/rule.h.
 *
 * A condition is two or three expressions: load a field into a register, mask it, compare it.
 */

#include "model/fw_walk.h"
#include "wire/nl/nl.h"

#define NFT_MEANING_FIELD_MAX 16 /* bytes of the longest field */

enum nft_meaning_field {
	NFT_MEANING_FIELD_NONE, /* unknown */
	NFT_MEANING_FIELD_SADDR,
	NFT_MEANING_FIELD_DADDR,
	NFT_MEANING_FIELD_IIF,
	NFT_MEANING_FIELD_OIF,
	NFT_MEANING_FIELD_LINK, /* an interface, but not its name */
	NFT_MEANING_FIELD_MARK,
	NFT_MEANING_FIELD_NFPROTO,
	NFT_MEANING_FIELD_L4PROTO,
	NFT_MEANING_FIELD_DPORT,
	NFT_MEANING_FIELD__COUNT,
};

extern const char *const nft_meaning_field_names[NFT_MEANING_FIELD__COUNT];

/* The state while a rule is read, expression by expression. */
struct nft_meaning {
	enum fw_family table;	      /* of the table */
	enum fw_family packet;	      /* of the packets that match so far; FW_INET = both */
	enum nft_meaning_field field; /* in the register */
	uint32_t len;		      /* bytes of that field */
	enum fw_scope scope;	      /* of the conditions so far */
	bool vague;		      /* a condition is not stored: struct fw_step is not exact */
	bool udp;
	uint16_t port;
	bool masked;
	uint8_t mask[NFT_MEANING_FIELD_MAX];
};

void nft_meaning_init(struct nft_meaning *m, enum fw_family family);
/* Each reads NFTA_EXPR_DATA of the expression that it is named after. False: struct fw_rule has no
 * member for this condition. */
bool nft_meaning_payload(struct nft_meaning *m, struct nl_bytes attrs);
bool nft_meaning_meta(struct nft_meaning *m, struct nl_bytes attrs);
bool nft_meaning_bitwise(struct nft_meaning *m, struct nl_bytes attrs);
bool nft_meaning_cmp(struct nft_meaning *m, struct nl_bytes attrs, struct fw_rule *rule);
/* The xt match "addrtype"; `info` is a struct xt_addrtype_info_v1. */
void nft_meaning_xt_addrtype(struct nft_meaning *m, struct nl_bytes info);
/* The xt match "udp"; `info` is a struct xt_udp. */
void nft_meaning_xt_udp(struct nft_meaning *m, struct nl_bytes info);
/* Any other expression: the content of the register is then unknown. */
void nft_meaning_forget(struct nft_meaning *m);
/* Any other condition. */
void nft_meaning_narrow(struct nft_meaning *m);
/* Call it after the last condition. False: there is a condition on the family, but no address. */
bool nft_meaning_complete(struct nft_meaning *m, const struct fw_rule *rule);

#endif
