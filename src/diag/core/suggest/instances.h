/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_INSTANCES_H
#define DIAG_CORE_SUGGEST_INSTANCES_H
/* Handles programs such as JupyterHub and Spark, which start a pod without a controller for each
 * user or task. A selector that distinguishes these pods would miss the next one. */

#include "diag/core/suggest/draft.h"

/* Marks the labels in which such pods differ as varying. Pods are instances of one template if they
 * have the same label keys, and the same values for keys such as "app" and "role". They must have
 * at least one such key. */
void instances_mark_labels(struct draft *d);

#endif
