/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_HOSTPORT_RULES_H
#define CORE_CNI_HOSTPORT_RULES_H
/* The rules of a table for host ports. model/hostport.h has its sets.
 *
 *	chain prerouting, output {	(nat, after kube-proxy)
 *	    [1] ip daddr 127.0.0.0/8 return	(prerouting only)
 *		CONDITIONS fib daddr type local ip daddr != @services jump hostports
 *	}
 *	chain hostports {
 *		dnat ip to ip daddr . meta l4proto . th dport map @ports_at
 *		dnat ip to meta l4proto . th dport map @ports
 *	}
 *	chain postrouting {	(nat)
 *		ct status dnat ip saddr . ip daddr @hairpin masquerade
 *		ct status dnat ip daddr @masqueraded masquerade
 *	    [2] ct status dnat iifname . ip daddr @neighbours masquerade
 *	}
 *	chain loopback {	(before connection tracking; IPv4 only)
 *	    [2] iifname @guarded ip daddr 127.0.0.0/8 drop
 *	}
 *
 * Rule [1] exists while a port is bound to a loopback address, because other hosts could send to
 * that address. A rule [2] exists while its set has elements.
 *
 * The plugin of release 0.2.0 keeps a table that has as many rules as it would write: 7, or 6 for
 * IPv6. Otherwise it replaces the rules of these chains. The agent of 0.2.0 copies the last rule of
 * prerouting into output. So a table must not have any other chain, and it must not have 7 rules
 * unless one is the rule in the chain loopback.
 */

#include "model/hostport.h"

#define HOSTPORT_RULES_CHAINS 5

/* Returns an empty host port table whose rules have the conditions `c`. */
struct hostport_table hostport_rules_table(const struct hostport_conditions *c, bool v6,
					   struct arena *a);
/* Updates t->entry and t->guards_all from a rule that the kernel has in this table. */
void hostport_rules_learn(struct hostport_table *t, const char *chain, const struct nft_rule *rule,
			  struct arena *a);
/* Lists the chains that the table needs, and returns their number. The chains with conditions are
 * omitted if the conditions are unknown. A chain comes before those that jump to it. */
size_t hostport_rules_chains(const struct hostport_table *t, struct arena *a,
			     struct nft_chain ret[HOSTPORT_RULES_CHAINS]);
/* Returns whether the chain `c` has exactly the same rules in t->rules, which the kernel lists. */
bool hostport_rules_stand(const struct hostport_table *t, const struct nft_chain *c);

#endif
