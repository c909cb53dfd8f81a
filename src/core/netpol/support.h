/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_SUPPORT_H
#define CORE_NETPOL_SUPPORT_H
/* Reports that the kernel refuses the policy rules. A kernel without nft_ct or without the
 * nftables bridge family does so. */

#include "core/netpol/tables.h"
#include "core/reconcile/retry.h"
#include "model/health/condition.h"
#include "model/netpol/netpol.h"
#include "model/netstate.h"

/* The kernel's last error messages for the IP tables and for the bridge table; "" = no error. */
struct support {
	char ip[OP_WHY_SIZE], bridge[OP_WHY_SIZE];
};

/* Records why the kernel has refused an op, if the op's object is required for policies. */
void support_refused(struct support *s, const struct op *op, const char *why);
/* Adds a condition if the kernel still refuses an object in `rules`, which holds the wanted tables,
 * sets and chains. Returns whether it does. */
bool support_conditions(const struct support *s, const struct netstate *rules,
			const struct retry *refused, const struct tables_conf *conf,
			struct conditions *ret);

#endif
