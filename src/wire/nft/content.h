/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_CONTENT_H
#define WIRE_NFT_CONTENT_H
/* Converts between struct nft_rule and the expressions of a kernel rule
 * (linux/netfilter/nf_tables.h).
 *
 * A match is up to three steps: load the fields into registers, mask them, test them. Loden writes
 * forms that nft and iptables-nft both show correctly. It also reads the forms that these tools
 * produce when rules are saved and restored:
 *
 *	- For a /8, /16 or /24 they load only the bytes that they need. Loden does not write that,
 *	  because iptables-nft before 1.8.7 shows such a rule with a single host.
 *	- iptables writes a comment as the xt match "comment", and a name with only one zero. */

#include "model/firewall/nft_rule.h"
#include "wire/nft/msg.h"

/* Writes NFTA_RULE_EXPRESSIONS and NFTA_RULE_USERDATA into the open message. */
void nft_content_put(struct nl_buf *b, enum fw_family family, const struct nft_rule *rule);
/* Decodes a rule, and allocates its parts from `a`. An opaque rule is still decoded as far as
 * struct nft_rule can express it. A reject is decoded as a drop. */
struct nft_rule nft_content_get(const struct nft_msg_rule *msg, struct arena *a);

#endif
