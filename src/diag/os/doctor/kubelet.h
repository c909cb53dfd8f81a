/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_KUBELET_H
#define DIAG_OS_DOCTOR_KUBELET_H
/* Reads the kubeconfig and the settings of this node's kubelet. */

#include "base/text.h"
#include "diag/os/doctor/distribution.h"
#include "diag/wire/kube/kubelet_config.h"
#include "wire/kube/kubeconfig.h"

struct kubelet {
	struct distribution of;
	struct kubelet_config settings;
	bool has_files; /* kubelet has configuration files */
	struct err err; /* why `settings` could not be read */
	/* kubelet's kubeconfig, without the user and password in the server URL. */
	struct kubeconfig conf;
};

/* Reads kubelet's kubeconfig and settings. An error means only that ret->conf is missing. The other
 * members of `ret` are always set. Returns KUBELET_NONE if this node has no kubelet that has ever
 * joined a cluster. */
#define KUBELET_NONE 1
int kubelet_read(struct arena *a, struct kubelet *ret, struct err *err);

/* Returns the common name in kubelet's client certificate, such as "system:node:a", or "" if the
 * certificate cannot be read. Also adds a fact about the certificate, unless `facts` is NULL. */
const char *kubelet_identity(const struct kubelet *k, struct arena *a, struct text *facts);

#endif
