/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_APPS_H
#define CORE_FLOWS_APPS_H
/* Merges pods without a controller into one workload, their app. Schedulers start such a pod for
 * each task, and give each another name. Pods belong to one app if they have the same label "app"
 * or "app.kubernetes.io/name", and the same roles. A single pod keeps its name. */

#include "core/flows/workloads.h"

/* Writes the app that `w` belongs to, or `w` itself if it is an app. Returns false if there is no
 * app. The strings of *ret are borrowed from `w`, or allocated in `a`. */
bool apps_of(const struct workload *w, struct arena *a, struct workload *ret);
bool apps_is_app(const struct workload *w);

/* Replaces the pods of each app that has several pods with that app, except pods with `keeps_name`.
 * It removes their entries from `entries`, and sums them under their new keys in *ret. Returns the
 * number of entries in *ret. */
size_t apps_merge(struct workloads *w, struct map *entries, struct arena *a,
		  struct flow_entry **ret);

#endif
