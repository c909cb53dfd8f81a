/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_PACKET_H
#define WIRE_NFT_PACKET_H
/* Evaluates an nf_tables rule for a given packet.
 *
 * The expressions of the rule are run as the kernel runs them, with registers of which some bits
 * may be unknown. model/firewall/fw_verdict.h combines the results of the rules into a verdict.
 *
 * wire/nft/rule.h reads the meaning of a rule instead, for all packets of a kind. */

#include "model/firewall/fw_verdict.h"
#include "wire/nl/nl.h"

/* look_up() returns whether the key is in this set of the rule's table: yes, no, or
 * FW_MEETS_UNREAD. For a map, *ret_data is the element's NFTA_SET_ELEM_DATA, valid until the next
 * call. */
struct nft_packet_sets {
	enum fw_meets (*look_up)(void *arg, const char *set, struct nl_bytes key,
				 struct nl_bytes *ret_data);
	void *arg;
	/* Returns whether an element of the set has a limit or a quota. Only called if p->recorded
	 * is set. */
	bool (*has_limits)(void *arg, const char *set);
	/* Returns whether the elements of the ipset with this index begin with an IP address. Only
	 * called if p->recorded is set. */
	bool (*is_address_ipset)(void *arg, uint16_t index);
};

/* Evaluates a rule, whose NFTA_RULE_EXPRESSIONS are `expressions`. May change p->notes. */
void nft_packet_run(struct nl_bytes expressions, struct fw_packet *p, struct nft_packet_sets sets,
		    struct fw_act *ret);

/* These two functions evaluate an xtables match or target, as iptables-legacy and iptables-nft use
 * them. `info` is the extension's struct. */
void nft_packet_xt_match(const struct fw_packet *p, const char *name, unsigned revision,
			 struct nl_bytes info, struct nft_packet_sets sets, struct fw_act *act);
void nft_packet_xt_target(struct fw_packet *p, const char *name, unsigned revision,
			  struct nl_bytes info, struct fw_act *act);

#endif
