/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_CONNTEST_PLAN_H
#define DIAG_CORE_CONNTEST_PLAN_H
/* Derives the whole test from what is known so far. Each step of the plugin calls this again, so no
 * state is kept. The choice of nodes depends only on the Nodes and the namespace's name. */

#include "base/arena.h"
#include "diag/model/conntest.h"

#define CONNTEST_WHY_MAX 12 /* runs of `why`, which take several seconds each */

/* Chooses the nodes, and lists all checks with the results that are known. The result of the test
 * is the worst of these. */
void conntest_plan(const struct conntest_input *in, struct arena *a, struct conntest *ret);
/* Returns the item with this key, or an empty one. */
const struct conntest_item *conntest_plan_find(const struct conntest_input *in, const char *key);

#endif
