/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_REFUSALS_H
#define CORE_NETPOL_REFUSALS_H
/* Remembers the last pods that were refused their network, so that the status can name them. A
 * zeroed struct refusals is empty. */

#include "model/health/condition.h"

#define REFUSALS_MAX	  4
/* A pod is reported only after it has been refused for this long. Most pods wait only some
 * milliseconds for their rules. */
#define REFUSALS_AFTER_MS 3000
/* How long a refusal stays in the status. kubelet tries again after about 15 s. */
#define REFUSALS_SHOWN_MS 60000

struct refusals {
	struct refusal {
		uint64_t id; /* netpol_id() of the pod's namespace and name; 0 = unused entry */
		uint64_t first_ms, last_ms;
		char pod[130], why[130];
	} v[REFUSALS_MAX];
};

/* Records an answer to the CNI plugin. `why` is "" if the pod may start. */
void refusals_answer(struct refusals *r, const char *namespace, const char *name, const char *why,
		     uint64_t now_ms);
void refusals_conditions(const struct refusals *r, uint64_t now_ms, struct conditions *ret);

#endif
