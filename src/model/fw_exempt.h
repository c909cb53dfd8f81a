/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FW_EXEMPT_H
#define MODEL_FW_EXEMPT_H
/* Finds rules in iptables' nat that exempt pods from flannel's masquerading.
 *
 * flannel's rules are the last ones of the chain POSTROUTING. An ACCEPT in front of them ends that
 * chain, and so does a RETURN in the chain itself or in flannel's. VPNs and Submariner use that.
 * Our rules are in a base chain of their own, which no such rule ends.
 *
 * How to use it: begin, then feed the rules of each chain that fw_exempt_next() returns.
 */

#include "model/fw_walk.h"

#define LIMIT_FW_EXEMPT_CHAINS 64 /* jumps that are followed */
#define LIMIT_FW_EXEMPTIONS    (2 * FW_NO_MASQ_MAX)

struct fw_exemption {
	bool v6, legacy;
	char chain[FW_NAME_SIZE];
	struct cidr to; /* unset: the rule does not name its destinations by address */
};

struct fw_exemptions {
	size_t n;
	struct fw_exemption v[LIMIT_FW_EXEMPTIONS];
};

struct fw_exempt {
	struct cidr pods;
	struct fw_exemptions *found;
	size_t n, at;

	struct {
		struct fw_exemption packets; /* that get there */
		bool return_ends;
	} chains[LIMIT_FW_EXEMPT_CHAINS];
};

/* `pods` is the cluster's network. What is found is added to `found`. */
void fw_exempt_begin(struct fw_exempt *w, const struct cidr *pods, bool legacy,
		     struct fw_exemptions *found);
/* The name of the next chain in table nat; NULL at the end. */
const char *fw_exempt_next(struct fw_exempt *w);
void fw_exempt_rule(struct fw_exempt *w, const struct fw_rule *rule, const struct fw_step *step);

#endif
