/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_OWN_RULES_H
#define CORE_WANT_OWN_RULES_H
/* The rules that label Loden's own connections (model/firewall/own_traffic.h). They see only the
 * first packet of a connection. Their chains are optional, because a kernel may lack conntrack
 * labels. */

#include "core/want/input.h"

/* Appends the sets and chains to the firewall's table. */
void own_rules_want(const struct want_input *in, const struct nft_table *table, struct arena *a,
		    struct netstate *ret);

/* Matches a connection that has any of these labels. */
struct nft_match own_rules_match(uint8_t labels);
/* Adds the rule that undoes the decrement of a probe's hop limit. It skips packets to `subnet`,
 * which have reached their last node. */
void own_rules_keep_hops(struct nft_chain *c, const struct cidr *subnet, struct arena *a);

#endif
