/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_REPLAY_H
#define CORE_FLOWS_REPLAY_H
/* Evaluates recorded connections against other policies, for `loden policy try` and the report.
 * Each workload is represented by one of its pods. A workload without pods is represented by its
 * recorded labels, and has no named ports. */

#include "core/netpol/review.h"
#include "model/flows/flow_history.h"

/* Returns the pod that represents a workload: a pod from the store, or else a substitute allocated
 * in `a`. */
const struct netpol_item *replay_pod(const struct store *s, const struct workload *w,
				     struct arena *a);

/* Returns whether an answered connection cannot be judged, because a pod or port is unknown. */
bool replay_is_unknown(const struct flow_record *r);
/* Keeps in `h` only the connections that a policy change would break, and sets their `deniers`.
 * These are the answered connections and one-way UDP flows that `after` denies, and that `before`
 * or `unaudited` allows. The reviews share a store, which has a pod of each profile. */
void replay_keep_ending(struct flow_history *h, const struct review *before,
			const struct review *unaudited, const struct review *after);

/* Sets `deniers` of each record that is not FLOW_ALLOWED to the policies that deny it now, such as
 * "ingress: Admin/lan rule 1". The history does not record which policy dropped it. If no policy
 * denies it for any pod of its workloads, `is_allowed_now` is set. The texts are in the review's
 * arena. */
void replay_name_deniers(struct flow_history *h, const struct review *now);

#endif
