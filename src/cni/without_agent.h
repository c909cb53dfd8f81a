/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_WITHOUT_AGENT_H
#define CNI_WITHOUT_AGENT_H
/* Lets pods start in quarantine once they have waited long for an agent that does not run
 * (core/cni/quarantine.h). */

#include "cni/call.h"

/* Records that a pod has found no agent at `socket`. Returns whether the first such pod is
 * QUARANTINE_AFTER_MS old. */
bool without_agent_is_due(const char *socket);

/* Isolates the pod behind `link`, and records its netpol_id() for the next agent. Fails if the pod
 * is on no bridge, or if the kernel refuses the rules. Call it in the node's network namespace. */
int without_agent_isolate(struct call *c, const char *link, uint64_t id,
			  const struct cni_result *pod, struct err *err);

#endif
