/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_REMEDIES_H
#define DIAG_CORE_WHY_REMEDIES_H
/* Commands that appear in the fixes of several hops. `kubectl loden why` runs the kubectl commands
 * that only read. */

#include "model/faults/shared.h"

#define WALK_ROUTES	 "ip route show table all"
#define WALK_DNS_SERVICE "kubectl -n kube-system get service -l k8s-app=kube-dns"
#define WALK_LISTEN	 "# list the open ports, in the pod or on the node:\nss -ltun"

/* The command that traces on both nodes, as a printf format for the two ends. */
#define WALK_BOTH "kubectl loden why %s %s"

/* The advice for overlapping subnets, as a printf format for an interface name. */
#define WALK_OTHER_NETWORK "# move %s to another subnet (Docker: bip, default-address-pools)"

#endif
