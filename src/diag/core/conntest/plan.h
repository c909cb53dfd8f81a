/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_CONNTEST_PLAN_H
#define DIAG_CORE_CONNTEST_PLAN_H
/* Derives the whole test from what is known so far. Each step of the plugin calls this again, so no
 * state is kept. The choice of nodes depends only on the Nodes and the namespace's name. */

#include "base/arena.h"
#include "diag/model/conntest.h"

#define CONNTEST_WHY_MAX 12 /* runs of `why`, which take several seconds each */

void conntest_plan(const struct conntest_input *in, struct arena *a, struct conntest *ret);

#endif
