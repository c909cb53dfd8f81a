/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_KUBELET_H
#define DIAG_OS_DOCTOR_KUBELET_H
/* How this node's kubelet is configured: its kubeconfig and its settings. */

#include "base/text.h"
#include "diag/os/doctor/distribution.h"
#include "diag/wire/kube/kubelet_config.h"
#include "wire/kube/kubeconfig.h"

struct kubelet {
	struct distribution of;
	struct kubelet_config settings;
	bool has_files;		/* it has files with settings */
	struct err err;		/* why settings are not known */
	struct kubeconfig conf; /* its server has no user and no password */
};

/* The result is about `conf`; the rest of `ret` is set in each case. KUBELET_NONE: this node has no
 * kubelet that has ever joined a cluster. */
#define KUBELET_NONE 1
int kubelet_read(struct arena *a, struct kubelet *ret, struct err *err);

/* The name in its client certificate, "system:node:a"; "" = none that can be read. It also writes a
 * fact about the certificate, unless `facts` is NULL. */
const char *kubelet_identity(const struct kubelet *k, struct arena *a, struct text *facts);

#endif
