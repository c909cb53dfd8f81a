/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_FLOWS_STORE_H
#define AGENT_FLOWS_STORE_H
/* Saves and loads the flow history in <state-dir>/flows, in the format of wire/flow_lines.h. */

#include <stdio.h>

#include "base/err.h"
#include "core/flows/ledger.h"

#define FLOWS_STORE_NAME "flows"

void flows_store_print(const struct ledger *l, FILE *out);
int flows_store_save(const struct ledger *l, const char *state_dir, struct err *err);
/* Loads the history. Skips damaged lines, and logs their number. */
void flows_store_load(struct ledger *l, const char *state_dir);

#endif
