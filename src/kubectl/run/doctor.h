/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_DOCTOR_H
#define KUBECTL_RUN_DOCTOR_H

#include "kubectl/targets.h"

/* Runs doctor on the targets. With `on_hosts`, doctor first runs in temporary privileged pods.
 * Without --fix, each target that still has no result then runs doctor in its agent pod. */
int run_doctor_on(struct session *s, struct targets *t, struct words flags, bool on_hosts);
/* Prints the merged findings, with the reasons why agents do not run. */
void run_doctor_print(struct session *s, struct targets *t, struct merge_conf conf);

#endif
