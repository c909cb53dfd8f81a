/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_MIGRATION_CALICO_H
#define KUBECTL_RUN_MIGRATION_CALICO_H
/* Checks whether Calico runs in the mode that the documented migration covers: VXLAN in each IP
 * pool, the iptables data plane, and no WireGuard. */

#include "kubectl/run/migration_check.h"

/* Checks Calico's mode. Adds the results to x->facts, and Calico's IP pools to x->pools. x->inv
 * must already have the DaemonSets, kinds and pods. */
void migration_calico_check(struct migration_check *x);

#endif
