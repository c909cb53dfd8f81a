/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_CLOSING_H
#define DIAG_CORE_SUGGEST_CLOSING_H
/* Finds connections that policies would block in a namespace, but that no flow record shows.
 * `policy suggest` and `policy try` use this module. The results are in the arena of
 * `templates`. */

#include "core/netpol/judge.h"
#include "diag/core/suggest/templates.h"
#include "diag/model/suggestion.h"

struct closing {
	const char *namespace;
	const struct templates *templates;
	const struct netpol_service *services; /* of all namespaces */
	size_t n_services;
};

/* NetworkPolicies of the namespace. */
struct closing_policies {
	const struct netpol_policy **v;
	size_t n, room;
};

void closing_add_policy(struct closing_policies *all, const struct netpol_policy *p,
			struct arena *a);

/* Lists the Service ports and container ports of running pods that become closed. A port becomes
 * closed if the policies `before` admit some client to it, and the policies `after` admit none. */
struct suggestion_closed closing_ports(const struct closing *c,
				       const struct closing_policies *before,
				       const struct closing_policies *after);
/* Returns one line that lists the workloads that have started no pod since the time `from_s`, and
 * how to restart them. Returns NULL if there is no such workload. */
const char *closing_starts(const struct closing *c, uint32_t from_s);

#endif
