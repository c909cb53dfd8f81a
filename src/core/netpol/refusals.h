/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_REFUSALS_H
#define CORE_NETPOL_REFUSALS_H
/* Remembers the last pods that were refused their network, for the status. All zero = none. */

#include "model/health/condition.h"

#define REFUSALS_MAX	  4
#define REFUSALS_AFTER_MS 3000	/* most pods only wait some milliseconds for their rules */
#define REFUSALS_SHOWN_MS 60000 /* kubelet tries again after about 15 s */

struct refusals {
	struct refusal {
		uint64_t id; /* netpol_id() of the pod's namespace and name; 0 = free */
		uint64_t first_ms, last_ms;
		char pod[130], why[130];
	} v[REFUSALS_MAX];
};

/* Records an answer to the CNI plugin. `why` is "" if the pod may start. */
void refusals_answer(struct refusals *r, const char *namespace, const char *name, const char *why,
		     uint64_t now_ms);
void refusals_conditions(const struct refusals *r, uint64_t now_ms, struct conditions *ret);

#endif
