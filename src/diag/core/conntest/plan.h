/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_CONNTEST_PLAN_H
#define DIAG_CORE_CONNTEST_PLAN_H
/* Plans the connectivity test from the objects and results that are known so far. Each step of the
 * kubectl plugin plans again, so this module keeps no state. The choice of nodes depends only on
 * the Nodes and the namespace's name. */

#include "base/arena.h"
#include "diag/model/conntest.h"

#define CONNTEST_WHY_MAX 12 /* the most runs of `why` in one test; each run takes several seconds */

/* Chooses the nodes, and lists all checks with the results that are known so far. The result of the
 * test is the worst result of any check. */
void conntest_plan(const struct conntest_input *in, struct arena *a, struct conntest *ret);
/* Returns the item with this key, or an empty item if there is none. */
const struct conntest_item *conntest_plan_find(const struct conntest_input *in, const char *key);

#endif
