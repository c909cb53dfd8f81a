/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_ADMIT_H
#define CNI_ADMIT_H
/* Waits until the agent has put a new pod's NetworkPolicies in force. The runtime starts no
 * container before ADD has ended, so the pod is closed from its first packet. */

#include "cni/call.h"

#define ADMIT_MS 5000

struct admit {
	const struct call *c;
	const struct flannel_env *env;
	char request[800]; /* that is under way; "" = none */
	int fd;		   /* for its answer, or -errno */
};

/* Asks ahead, so that the agent works while the plugin does. Call it when the node's end of the
 * pod's link is complete. `a` may be NULL. */
void admit_ask(struct admit *a, const char *link, const struct cni_result *result);

/* Returns 0, also for a container that is no pod of Kubernetes; or < 0 and c->error. If policies
 * are only audited, it tells the agent, and neither waits nor fails. */
int admit_pod(struct call *c, const struct cni_result *result);

#endif
