/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_ONE_OFFS_H
#define CORE_FLOWS_ONE_OFFS_H
/* Finds the workloads that have run once and are gone, which a full history forgets first. Such a
 * workload is of no lasting kind, has no pod, and had all its connections within one day.
 * `entries` are those of the ledger. */

#include "core/flows/workloads.h"

/* Updates `is_one_off` and `n_one_offs`. */
void one_offs_mark(struct workloads *w, const struct map *entries);
/* Forgets up to `n` of them: the oldest of the namespaces that have the most. The caller must
 * remove their entries. */
void one_offs_forget(struct workloads *w, const struct map *entries, size_t n);

#endif
