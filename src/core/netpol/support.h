/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_SUPPORT_H
#define CORE_NETPOL_SUPPORT_H
/* Reports that the kernel refuses policy rules, as it does without nft_fib or the bridge family. */

#include "core/reconcile/retry.h"
#include "model/health/condition.h"
#include "model/netpol/netpol.h"
#include "model/netstate.h"

/* The kernel's last errors for the IP tables and for the bridge table. All zero = none. */
struct support {
	char ip[OP_WHY_SIZE], bridge[OP_WHY_SIZE];
};

/* Records the reason for a refused op, if policies need its object. */
void support_refused(struct support *s, const struct op *op, const char *why);
/* Adds a condition if the kernel still refuses one of `rules`, the wanted tables, sets and chains.
 * Returns whether it did. */
bool support_conditions(const struct support *s, const struct netstate *rules,
			const struct retry *refused, enum netpol_mode mode, struct conditions *ret);

#endif
