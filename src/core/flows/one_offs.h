/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_ONE_OFFS_H
#define CORE_FLOWS_ONE_OFFS_H
/* Finds the one-offs: workloads that have run once and are gone. A full history forgets them first.
 * A one-off is not of a lasting kind (workloads_is_lasting()), has no pod, and had all its
 * connections within one day. `entries` are those of the ledger. */

#include "core/flows/workloads.h"

/* Updates `is_one_off` and `n_one_offs`. */
void one_offs_mark(struct workloads *w, const struct map *entries);
/* Forgets up to `n` one-offs: the oldest ones in the namespaces that have the most. The caller must
 * remove their entries. */
void one_offs_forget(struct workloads *w, const struct map *entries, size_t n);

#endif
