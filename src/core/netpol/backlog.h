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
	struct map keys; /* addresses, interface names and port sets, as struct nft_value */
	/* The namespaces of the pods that have changed themselves, and not only their peers. */
	struct map namespaces;
};

/* Records all remaining ops as the backlog. `own` is the snapshot that they implement. */
void backlog_take(struct backlog *b, const struct elements *e, const struct local_pods *own);
void backlog_fini(struct backlog *b);

bool backlog_has_namespace(const struct backlog *b, const struct local_pod *p);
/* Returns whether the backlog has ops for the pod's address or interface, even an earlier pod's. */
bool backlog_has_pod(const struct backlog *b, const struct local_pod *p);
bool backlog_has_portset(const struct backlog *b, uint32_t number);

#endif
