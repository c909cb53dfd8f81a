/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OUTCOME_ADD_ON_PROBER_H
#define AGENT_OUTCOME_ADD_ON_PROBER_H
/* Runs the probe rounds of core/outcome/add_ons.h, while this node has pods. */

#include "agent/outcome/prober.h"
#include "core/outcome/add_ons.h"
#include "os/probe/kube_proxy.h"

struct add_on_prober {
	struct add_ons add_ons;
	/* Private. */
	/* Borrowed. It provides the event loop, the planner, the Pods and the files. */
	struct prober *prober;
	struct loop_watch *send, *collect;
	uint64_t sent_ms;
	struct kube_proxy_check proxy;
};

void add_on_prober_open(struct add_on_prober *p, struct prober *prober);
/* Stops the prober. `p` may be all zero. */
void add_on_prober_close(struct add_on_prober *p);

#endif
