/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_PACKET_H
#define WIRE_NFT_PACKET_H
/* What does a rule of nf_tables do with a given packet?
 *
 * The expressions of the rule are run as the kernel runs them, with registers of which some bits
 * may be unknown. model/firewall/fw_verdict.h puts rules together to the verdict of the packet.
 *
 * wire/nft/rule.h reads the meaning of a rule instead, for all packets of a kind.
 */

#include "model/firewall/fw_verdict.h"
#include "wire/nl/nl.h"

/* Is the key in this set of the rule's table? Yes, no, or FW_MEETS_UNREAD. In a map, *ret_data is
 * the element's NFTA_SET_ELEM_DATA, valid until the next call. */
struct nft_packet_sets {
	enum fw_meets (*look_up)(void *arg, const char *set, struct nl_bytes key,
				 struct nl_bytes *ret_data);
	void *arg;
	/* Does an element of the set have a limit or a quota? Needed only with `recorded`. */
	bool (*has_limits)(void *arg, const char *set);
};

/* `expressions` is the value of NFTA_RULE_EXPRESSIONS. Changes the packet's notes. */
void nft_packet_run(struct nl_bytes expressions, struct fw_packet *p, struct nft_packet_sets sets,
		    struct fw_act *ret);

/* A match or a target of xtables, as both kinds of iptables use them; `info` is its struct. */
void nft_packet_xt_match(const struct fw_packet *p, const char *name, unsigned revision,
			 struct nl_bytes info, struct fw_act *act);
void nft_packet_xt_target(struct fw_packet *p, const char *name, unsigned revision,
			  struct nl_bytes info, struct fw_act *act);

#endif
