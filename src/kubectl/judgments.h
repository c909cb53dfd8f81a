/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_JUDGMENTS_H
#define KUBECTL_JUDGMENTS_H
/* Lets an agent evaluate recorded drops against the current policies. The evaluation needs to read
 * all Pods and policies, so the results are cached for the next round of --watch. */

#include "base/map.h"
#include "kubectl/session.h"
#include "model/flows/flow_history.h"

/* The cache of the agent's judgments. A zeroed struct is empty. */
struct judgments {
	struct map known;
	struct arena a;
	/* Why no agent has answered; NULL = no failure. The string is allocated in s->lasting. */
	const char *failure;
};

void judgments_fini(struct judgments *j);
/* Sets `deniers` and `is_allowed_now` of the dropped records. */
void judgments_apply(struct session *s, struct judgments *j, struct flow_history *h);

#endif
