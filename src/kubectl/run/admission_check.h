/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_ADMISSION_CHECK_H
#define KUBECTL_RUN_ADMISSION_CHECK_H
/* The part of `check` that looks in the API for the cases of docs/install/admission.md. */

#include "kubectl/session.h"

/* Returns the facts "admission" and "no-admission" of cli/check.h. `flannel` is flannel's
 * DaemonSet; NULL = the cluster has none. */
struct words admission_check_run(struct session *s, const struct listings_daemon_set *flannel);

#endif
