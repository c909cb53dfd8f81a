/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_DROPS_H
#define DIAG_CORE_SUGGEST_DROPS_H
/* Writes the rules that allow dropped connections, for `policy allow`. A rule is added only where a
 * NetworkPolicy isolates the pod already, so the result denies nothing that works now. */

#include "core/flows/view.h"
#include "diag/core/suggest/suggest.h"

/* Returns the policies that allow the drops that `chosen` selects, in its namespace. There may be
 * none. Each policy has only the new rules, and `extends` is set if the cluster already has it.
 * `managed` has a line for each policy that must not be extended. The result is in `a`, and borrows
 * from the arguments. */
struct suggestion *drops_allow(const struct flow_history *h, const struct suggest_cluster *c,
			       const struct view_filter *chosen, const char *managed,
			       struct arena *a);

#endif
