/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_RULE_H
#define WIRE_NFT_RULE_H
/* The content of an nf_tables rule: expressions ↔ struct fw_rule.
 *
 * A rule is a small program of expressions (linux/netfilter/nf_tables.h). Loden writes only forms
 * that nft and iptables-nft both show correctly: conditions (wire/nft/meaning.h), a counter, then
 * a verdict or masquerade. The comment is in the rule's user data. iptables writes a comment as the
 * xt match "comment", which is read, too: so our rules are recognised after iptables-save |
 * iptables-restore.
 *
 * Of a foreign rule only its effect on a packet matters (struct fw_step, model/fw_walk.h).
 */

#include "model/fw.h"
#include "model/fw_walk.h"
#include "wire/nl/nl.h"

/* Writes NFTA_RULE_EXPRESSIONS and NFTA_RULE_USERDATA into the open message. Addresses must have
 * the family of the table; in a table of family inet, all the same one. The rule must not be
 * opaque. */
void nft_rule_put(struct nl_buf *b, enum fw_family family, const struct fw_rule *rule);

/* Reads the values of NFTA_RULE_EXPRESSIONS and NFTA_RULE_USERDATA; both may be empty. An
 * expression for which struct fw_rule has no member makes ret_rule opaque. An unknown expression
 * counts as a condition. */
void nft_rule_get(enum fw_family family, struct nl_bytes expressions, struct nl_bytes userdata,
		  struct fw_rule *ret_rule, struct fw_step *ret_step);

#endif
