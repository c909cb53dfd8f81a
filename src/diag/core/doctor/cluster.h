/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_CLUSTER_H
#define DIAG_CORE_DOCTOR_CLUSTER_H
/* What several checks of kubelet, API server and Services ask. */

#include "diag/core/doctor/ask.h"

/* Has this node joined a cluster? Gives {service} the name of the service that runs kubelet. */
bool cluster_joined(struct ask *a);
/* The same, and it was set up by kubeadm: kubelet is a service of its own. */
bool cluster_by_kubeadm(struct ask *a);
/* Has Loden or flannel given this node a subnet? */
bool cluster_has_pod_network(const struct ask *a);
/* Is this node in a Kubernetes cluster, or can it be about to join one? A node that has a pod
 * network and no kubelet is neither. */
bool cluster_is_expected(const struct ask *a);
/* Is it certain that the component runs neither by itself, nor embedded in k3s or MicroK8s? */
bool cluster_lacks(struct ask *a, const char *component);

/* Is the fact known, with a value that begins so? Then it is a proof. */
bool cluster_begins(struct ask *a, const char *name, const char *value);

/* The word after `word` in a fact; "" = there is none, or the fact is not known. */
const char *cluster_word(struct ask *a, const char *name, const char *word,
			 char ret[FACT_VALUE_SIZE]);

/* The remedy that restarts kubelet, after cluster_joined(). */
#define CLUSTER_RESTART \
	"{init=systemd}systemctl restart {service}\n{init=talos}talosctl service kubelet restart"

#endif
