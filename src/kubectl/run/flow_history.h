/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_FLOW_HISTORY_H
#define KUBECTL_RUN_FLOW_HISTORY_H

#include "kubectl/targets.h"

/* Runs `flows` on the flow history. That is the case if a flag such as --since or --dropped is
 * given. */
int run_flow_history(struct session *s);

#endif
