/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_CONNTEST_EXCUSE_H
#define DIAG_CORE_CONNTEST_EXCUSE_H
/* Excuses failures that a ClusterNetworkPolicy causes, because they are no fault of the network. */

#include "base/arena.h"
#include "diag/model/conntest.h"

/* Marks the checks that have failed because of a ClusterNetworkPolicy as skipped. Pod-to-pod checks
 * become unknown instead, because the test proves nothing without them. */
void conntest_excuse(struct conntest *test, struct arena *a);

#endif
