/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_KUBE_KUBE_PORTS_H
#define DIAG_WIRE_KUBE_KUBE_PORTS_H
/* Reads the ports of a Pod in protobuf. Field numbers are those of k8s.io/api/core/v1. */

#include "base/arena.h"
#include "diag/model/pod_ports.h"
#include "wire/pb.h"

/* Returns the pod's ports as text lists, allocated in `a`. Omits invalid ports, and ports that do
 * not fit into a list's 4 KiB. */
struct pod_ports kube_ports_decode(struct pb_bytes pod, struct arena *a);

#endif
