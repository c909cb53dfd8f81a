/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_READ_NODE_H
#define WIRE_KUBE_READ_NODE_H
/* The part of wire/kube/read.h that interprets the entries of a Node's maps and lists. Each
 * function takes one complete entry from `raw`, and stores in `node` what Loden needs of it. */

#include "wire/kube/read.h"

void kube_read_node_label(const struct kube_read_raw *raw, struct kube_node *node);
void kube_read_node_allocatable(const struct kube_read_raw *raw, struct kube_node *node);
void kube_read_node_condition(const struct kube_read_raw *raw, struct kube_node *node);
void kube_read_node_address(const struct kube_read_raw *raw, struct kube_node *node);
void kube_read_node_pod_cidr(const struct kube_read_raw *raw, struct kube_node *node);

#endif
