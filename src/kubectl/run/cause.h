/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_CAUSE_H
#define KUBECTL_RUN_CAUSE_H
/* Finds the cause of a symptom that `status` reports (docs/design/plugin.md). */

#include "kubectl/session.h"
#include "view/cause.h"

/* Traces the symptom's failed probe, using the agent pods. If the trace ends at CoreDNS or
 * kube-proxy, reads that add-on's log. Returns within ten seconds. */
struct cause run_cause_find(struct session *s, const struct symptom *symptom);

#endif
