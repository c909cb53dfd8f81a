/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_MISTAKES_H
#define CORE_NETPOL_MISTAKES_H
/* The usual mistakes in NetworkPolicies, as findings of doctor. The store has one pod of each
 * profile. */

#include "core/netpol/review.h"
#include "model/finding.h"

struct mistakes {
	struct review *review;
	const struct netpol_service *services;
	size_t n_services;
	const struct store *host_pods; /* those with hostNetwork */
	bool dns_cache;		       /* this node has NodeLocal DNSCache */
	/* Results; at most one for each policy and sort of mistake. */
	struct finding *v;
	size_t n, room;
};

void mistakes_find(struct mistakes *m, const struct netpol_item *policy);

#endif
