/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_BACKLOG_H
#define CORE_NETPOL_BACKLOG_H
/* Records the pods for which a large update still has ops (core/netpol/sync.h). Updates of other
 * namespaces may overtake these ops, because a cell concerns only one pod. */

#include "core/netpol/elements.h"
#include "core/netpol/local_pods.h"

/* All zero = no backlog. */
struct backlog {
	bool exists;
	/* Identifies the waiting ops by address, interface name or port set number. Each key is a
	 * struct nft_value. */
	struct map keys;
	/* The namespaces of the backlog's pods that have changed. A pod of which only the peers
	 * have changed does not count. */
	struct map namespaces;
};

/* Records all ops that the kernel still needs as the backlog. `own` is the snapshot of local pods
 * from which these ops were computed. */
void backlog_take(struct backlog *b, const struct elements *e, const struct local_pods *own);
void backlog_fini(struct backlog *b);

bool backlog_has_namespace(const struct backlog *b, const struct local_pod *p);
/* Returns whether the backlog has ops for the pod's address or interface name. The ops may be for
 * an earlier pod with the same address or name. */
bool backlog_has_pod(const struct backlog *b, const struct local_pod *p);
bool backlog_has_portset(const struct backlog *b, uint32_t number);

#endif
