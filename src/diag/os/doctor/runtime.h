/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_RUNTIME_H
#define DIAG_OS_DOCTOR_RUNTIME_H
/* Finds the container runtime of this node's kubelet: its process, its configuration, and its
 * directories for CNI. */

#include "diag/wire/cni/runtime.h"

struct runtime {
	/* Where kubelet expects the runtime; "" = unknown, or there is no kubelet. */
	const char *socket;
	bool has_kubelet;
	const char *name;      /* "containerd", "crio" or "cri-dockerd"; NULL = it does not run */
	const char *service;   /* its systemd service, if the distribution bundles it; else NULL */
	const char *config;    /* its main configuration file; "" = none */
	const char *path;      /* its variable PATH; NULL = unknown */
	const char *why;       /* why its configuration is unknown; NULL = it is known */
	const char *bins_why;  /* the same, only for its plugin directories */
	bool has_default_bins; /* these directories are its built-in default */
	/* Root may not have started this process, so doctor must not run the programs that it
	 * refers to (diag/os/doctor/program.h). */
	bool is_unproven;
	const char *program; /* the path of containerd's executable; NULL = unknown */
	struct cni_runtime cni;
};

/* Finds kubelet's runtime. The strings are allocated in `a`. */
void runtime_find(struct arena *a, struct runtime *ret);

#endif
