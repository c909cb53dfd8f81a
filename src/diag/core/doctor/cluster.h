/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_CLUSTER_H
#define DIAG_CORE_DOCTOR_CLUSTER_H
/* Functions that the checks of kubelet, the API server and Services share. */

#include "diag/core/doctor/ask.h"

/* Returns whether this node has joined a cluster. Sets {service} to the system service that runs
 * kubelet. */
bool cluster_joined(struct ask *a);
/* Returns whether this node has joined a cluster with kubeadm, so that kubelet is a system service
 * of its own. */
bool cluster_by_kubeadm(struct ask *a);
/* Returns whether Loden or flannel has given this node a subnet. */
bool cluster_has_pod_network(const struct ask *a);
/* Returns whether this node is in a Kubernetes cluster, or may be about to join a cluster. Returns
 * false for a node that has a pod network but no kubelet. */
bool cluster_is_expected(const struct ask *a);
/* Returns whether the component is known not to run, either as its own process or inside k3s or
 * MicroK8s. */
bool cluster_lacks(struct ask *a, const char *component);

/* Returns whether the fact's value begins with `value`. If so, the fact is kept as a proof. */
bool cluster_begins(struct ask *a, const char *name, const char *value);

/* Returns the word after `word` in a fact. Returns "" if no word follows, or the fact is not
 * known. */
const char *cluster_word(struct ask *a, const char *name, const char *word,
			 char ret[FACT_VALUE_SIZE]);

#endif
