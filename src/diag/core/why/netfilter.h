/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_NETFILTER_H
#define DIAG_CORE_WHY_NETFILTER_H
/* Finds netfilter rules in the evidence, names them, and writes the fixes for them.
 *
 * In messages, "rule 2" is the line of `iptables --line-numbers`, and "rule handle 2" is the handle
 * of `nft -a`. */

#include "diag/core/why/track.h"

/* Returns the first rule on either node that applied `action` to the tracked packet or its reply,
 * or NULL. */
const struct rule_hit *netfilter_find(struct walk *w, enum rule_action action);
/* Returns the name and the fix of the rule that netfilter_find() finds. For RULE_SNAT, an unknown
 * rule has the name "NAT". */
struct why_rule netfilter_rule(struct walk *w, enum rule_action action);
/* Returns a copy of the rule with `node` set. The functions that describe a rule need this
 * field. */
struct rule_hit *netfilter_on(struct walk *node, const struct rule_hit *r);

/* Returns the rule's name with its comment, and its location unless that is this node's own network
 * namespace. */
const char *netfilter_name(struct walk *w, const struct rule_hit *r);
const char *netfilter_drops(struct walk *w, const struct rule_hit *r, const char *packets);
/* Returns the purpose of a kube-proxy rule, or "" for any other rule. */
const char *netfilter_purpose(const struct rule_hit *r);
const char *netfilter_show(struct walk *w, const struct rule_hit *r);
const char *netfilter_fix(struct walk *w, const struct rule_hit *r);
/* Adds the hop for a rule that drops the probes. */
enum hop_flow netfilter_blame(struct walk *w, const struct rule_hit *r, const char *fix,
			      const char *text);

/* The result of evaluating the firewall rules for packets that could not be traced. */
struct netfilter_prediction {
	const char *text, *fix;		/* NULL if no rule is suspected */
	const struct rule_hit *certain; /* the dropping rule; NULL = `text` is only a guess */
};

struct netfilter_prediction netfilter_predict(struct walk *w);

#endif
