/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_INSTANCES_H
#define DIAG_CORE_SUGGEST_INSTANCES_H
/* Handles programs such as JupyterHub and Spark, which start a pod without a controller for each
 * user or task. A selector that distinguishes these pods would miss the next one. */

#include "diag/core/suggest/draft.h"

/* Finds pods without a controller that are instances of one template, and marks the labels in which
 * they differ as varying. Instances have the same label keys, and the same values for keys such as
 * "app" and "role". They must have at least one key of that kind. */
void instances_mark_labels(struct draft *d);

#endif
