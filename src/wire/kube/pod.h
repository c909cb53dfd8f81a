/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_POD_H
#define WIRE_KUBE_POD_H
/* Decodes a Pod from protobuf into the struct of model/node_pod.h. Field numbers are those of
 * k8s.io/api, core/v1. */

#include "model/node_pod.h"
#include "wire/pb.h"

/* Decodes a Pod. An invalid object becomes NODE_POD_OTHER. */
struct node_pod kube_pod_decode(struct pb_bytes object);

#endif
