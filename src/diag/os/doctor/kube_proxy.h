/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_DOCTOR_KUBE_PROXY_H
#define DIAG_OS_DOCTOR_KUBE_PROXY_H
/* Finds the mode of this node's kube-proxy, and the kernel modules that kube-proxy's rules use. */

#include "model/health/facts.h"

/* Writes the fact "kube-proxy/mode": the mode of the running kube-proxy, or, if none runs, the
 * mode that is configured for kubeadm's kube-proxy pod. The value is "none" if no mode is found.
 *
 * Returns the kernel modules that the mode needs, as an array that ends with NULL. For "none", it
 * returns the modules of the default mode. */
const char *const *kube_proxy_add_mode(struct text *facts);

#endif
