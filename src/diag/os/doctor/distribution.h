/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_DISTRIBUTION_H
#define DIAG_OS_DOCTOR_DISTRIBUTION_H
/* Which distribution of Kubernetes runs this node's kubelet, and with which flags. */

#include "diag/os/doctor/program.h"

struct distribution {
	/* kubelet's flags. If kubelet is embedded in another program or does not run, these are the
	 * flags that the distribution would give it. */
	struct program kubelet;
	const char *kubeconfig;
	/* The systemd service that runs kubelet, such as "k3s-agent"; "talos" on Talos. */
	const char *service;
	const char *dir; /* of the distribution's own files */
	/* The containerd that the distribution bundles; NULL = it bundles none. */
	const char *containerd_config, *containerd_socket, *containerd_service;
};

/* Finds the distribution. Without any sign of Kubernetes it assumes kubeadm, whose files are
 * absent. */
void distribution_find(struct arena *a, struct distribution *ret);
/* Returns whether the node runs Talos, as its kernel or its kubelet shows. */
bool distribution_is_talos(struct arena *a);

#endif
