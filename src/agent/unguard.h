/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_UNGUARD_H
#define AGENT_UNGUARD_H
/* Removes the port guard when the agent stops, for --vxlan-guard-stays=false.
 *
 * Only the agent adds nodes to the guard. If flanneld comes after it, a guard that stays drops the
 * packets of each node that joins later, and nothing says so. */

#include "os/kernel/ops.h"

/* `os` must know the name of the guard's table. Failures are logged. */
void unguard(struct os *os, struct arena *a);

#endif
