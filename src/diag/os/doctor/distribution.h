/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_DISTRIBUTION_H
#define DIAG_OS_DOCTOR_DISTRIBUTION_H
/* Finds which distribution of Kubernetes runs this node's kubelet, and with which flags. */

#include "diag/os/doctor/program.h"

struct distribution {
	/* kubelet's flags. If kubelet is embedded in another program or is not running, this holds
	 * the flags that the distribution would pass to kubelet. */
	struct program kubelet;
	const char *kubeconfig;
	/* The systemd service that runs kubelet, such as "k3s-agent"; "talos" on Talos. */
	const char *service;
	const char *dir; /* the directory of the distribution's own files */
	/* These describe the containerd that the distribution bundles; NULL = none is bundled. */
	const char *containerd_config, *containerd_socket, *containerd_service;
};

/* Finds this node's Kubernetes distribution. If the node shows no sign of Kubernetes, the result is
 * kubeadm, with paths that do not exist. */
void distribution_find(struct arena *a, struct distribution *ret);
/* Returns whether the node runs Talos, judging by the kernel release or by kubelet's files. */
bool distribution_is_talos(struct arena *a);

#endif
