/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_RUNTIME_H
#define DIAG_OS_DOCTOR_RUNTIME_H
/* Finds the container runtime of this node's kubelet: its process, its configuration, and its
 * directories for CNI. */

#include "diag/wire/cni/runtime.h"

struct runtime {
	/* The socket at which kubelet expects the runtime; "" = unknown, or there is no kubelet. */
	const char *socket;
	bool has_kubelet;
	/* "containerd", "crio" or "cri-dockerd"; NULL = the runtime is not running. */
	const char *name;
	/* The runtime's systemd service. NULL unless the distribution bundles the runtime. */
	const char *service;
	const char *config; /* the runtime's main configuration file; "" = none */
	const char *path;   /* PATH in the runtime's environment; NULL = unknown */
	const char *why;    /* why the runtime's configuration is unknown; NULL = it is known */
	/* Why the runtime's plugin directories are unknown; NULL = they are known. */
	const char *bins_why;
	bool has_default_bins; /* the plugin directories are the runtime's built-in default */
	/* True unless root is known to have started the runtime on the node itself (see
	 * program_is_of_node()). Doctor then must not run the programs that the runtime refers
	 * to. */
	bool is_unproven;
	const char *program; /* the path of containerd's executable; NULL = unknown */
	struct cni_runtime cni;
};

/* Finds kubelet's runtime. The strings are allocated in `a`. */
void runtime_find(struct arena *a, struct runtime *ret);

#endif
