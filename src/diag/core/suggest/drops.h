/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_DROPS_H
#define DIAG_CORE_SUGGEST_DROPS_H
/* Writes the rules that allow dropped connections, for `policy allow`. A rule is added only where a
 * NetworkPolicy isolates the pod already, so the result denies nothing that works now. */

#include "core/flows/view.h"
#include "diag/core/suggest/suggest.h"

/* Returns the policies, possibly none, that allow the dropped connections that the filter `chosen`
 * selects in its namespace. Each policy has only the new rules. Its `extends` is set if the cluster
 * already has the policy. `managed` has a line for each policy that must not be extended. The
 * result is allocated in `a`, and borrows from the arguments. */
struct suggestion *drops_allow(const struct flow_history *h, const struct suggest_cluster *c,
			       const struct view_filter *chosen, const char *managed,
			       struct arena *a);

#endif
