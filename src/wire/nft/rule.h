/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_RULE_H
#define WIRE_NFT_RULE_H
/* Interprets another program's rule. Converts its content (wire/nft/content.h) to struct fw_rule,
 * and its effect on a packet to struct fw_step (model/firewall/fw_walk.h).
 *
 * iptables writes a comment as the xt match "comment", which is read, too. So our accept rules are
 * recognised after iptables-save | iptables-restore. */

#include "model/firewall/fw.h"
#include "model/firewall/fw_walk.h"
#include "wire/nl/nl.h"

/* Reads the values of NFTA_RULE_EXPRESSIONS and NFTA_RULE_USERDATA; both may be empty. An
 * expression for which struct fw_rule has no member makes ret_rule opaque. An unknown expression
 * counts as a condition. */
void nft_rule_get(enum fw_family family, struct nl_bytes expressions, struct nl_bytes userdata,
		  struct fw_rule *ret_rule, struct fw_step *ret_step);

#endif
