/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_JUDGMENTS_H
#define KUBECTL_JUDGMENTS_H
/* Lets an agent evaluate recorded drops against the current policies. The agent must read all Pods
 * and policies for that, so its answers are cached for the next round of --watch. */

#include "base/map.h"
#include "kubectl/session.h"
#include "model/flows/flow_history.h"

/* All zero = empty. */
struct judgments {
	struct map known;
	struct arena a;
	const char *failure; /* why no agent has answered, in the lasting arena; NULL = one has */
};

void judgments_fini(struct judgments *j);
/* Sets `deniers` and `is_allowed_now` of the dropped records. */
void judgments_apply(struct session *s, struct judgments *j, struct flow_history *h);

#endif
